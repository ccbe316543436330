// How actors get to their threads: one queue for all, and at each thread a few places for what its own actors wake.
//
// A cascade is a chain: shard, kind, entity and back, one of them at work at a time. Over the queue for all, every link would
// wake another thread, which costs several times what the link does. So a thread itself runs, next, whom its actor has woken; who
// finds no place there, as most of the thousands that a large step concerns, is for whoever is free.
//
// Laws
//  - A thread that had `row_max` of its own in a row gives all of them up to the end of the queue for all: nobody there is
//  forgotten.
//  - What stands in a thread's places was woken there since it last took from the queue for all: it is of one chain, which would
//    have to wait for its slowest link on any thread.
//  - Jobs enter and leave a long queue in batches, so that a wide step does not take the lock for each actor.
#pragma once

#include <array>
#include <caf/event_based_actor.hpp>
#include <caf/logger.hpp>
#include <caf/policy/unprofiled.hpp>
#include <caf/resumable.hpp>
#include <caf/scheduler/coordinator.hpp>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <utility>
#include <vector>

#include "actors/host/live/prefetch.hpp"

namespace tally::live {

// A policy of CAF's scheduler, as its work_sharing is.
class NextInLine : public caf::policy::unprofiled {
 public:
  static constexpr std::size_t places = 8;
  static constexpr std::size_t row_max = 256;
  static constexpr std::size_t batch_max = 32;

  struct coordinator_data {
    explicit coordinator_data(caf::scheduler::abstract_coordinator*) {}
    std::mutex mutex;
    std::condition_variable arrived;
    std::deque<caf::resumable*> queue;
  };
  struct worker_data {
    explicit worker_data(caf::scheduler::abstract_coordinator*) {}
    std::array<caf::resumable*, places> own{};   // a ring
    std::size_t taken = 0;                       // from it, ever
    std::size_t given = 0;                       // to it, ever
    std::size_t row = 0;
    std::vector<caf::resumable*> overflow;       // woken by the running actor, and not yet in the queue for all
    std::vector<caf::resumable*> batch;          // taken from that queue; the next one is last

    bool empty() const { return taken == given; }
    bool full() const { return given - taken == places; }
    void give(caf::resumable* job) { own[given++ % places] = job; }
    caf::resumable* take() { return own[taken++ % places]; }
  };

  template <class Coordinator>
  void central_enqueue(Coordinator* all, caf::resumable* job) {
    {
      std::lock_guard lock(d(all).mutex);
      d(all).queue.push_back(job);
    }
    d(all).arrived.notify_one();
  }
  template <class Worker>
  void external_enqueue(Worker* worker, caf::resumable* job) {
    central_enqueue(worker->parent(), job);
  }
  template <class Worker>
  void internal_enqueue(Worker* worker, caf::resumable* job) {
    if (!d(worker).full()) return d(worker).give(job);
    d(worker).overflow.push_back(job);
    if (d(worker).overflow.size() == batch_max) share_overflow(worker);
  }
  template <class Worker>
  void share_overflow(Worker* worker) {
    coordinator_data& all = d(worker->parent());
    {
      std::lock_guard lock(all.mutex);
      all.queue.insert(all.queue.end(), d(worker).overflow.begin(), d(worker).overflow.end());
    }
    d(worker).overflow.clear();
    all.arrived.notify_all();
  }
  template <class Worker>
  void resume_job_later(Worker* worker, caf::resumable* job) {
    central_enqueue(worker->parent(), job);
  }

  // Runs actors itself, and returns only other jobs. CAF's own loop spends a dynamic_cast on each job for its log, which is off.
  template <class Worker>
  caf::resumable* dequeue(Worker* worker) {
    caf::logger::set_current_actor_system(nullptr);  // with a logger, each job takes a lock that all threads share
    for (;;) {
      caf::resumable* job = next_job(worker);
      if (job->subtype() != caf::resumable::scheduled_actor) return job;
      if (job->resume(worker, worker->parent()->max_throughput()) == caf::resumable::resume_later) resume_job_later(worker, job);
      else intrusive_ptr_release(job);
    }
  }

  template <class Worker>
  caf::resumable* next_job(Worker* worker) {
    worker_data& mine = d(worker);
    if (!mine.overflow.empty()) share_overflow(worker);
    if (!mine.batch.empty()) {
      caf::resumable* job = mine.batch.back();
      mine.batch.pop_back();
      // The job is a base class in the middle of its actor, which follows its control block.
      constexpr std::size_t before = CAF_CACHE_LINE_SIZE + sizeof(caf::local_actor);
      if (!mine.batch.empty())
        prefetch(reinterpret_cast<const char*>(mine.batch.back()) - before, CAF_CACHE_LINE_SIZE + sizeof(caf::event_based_actor));
      return job;
    }
    if (!mine.empty() && ++mine.row <= row_max) return mine.take();
    mine.row = 0;
    coordinator_data& all = d(worker->parent());
    std::unique_lock lock(all.mutex);
    const bool gives = !mine.empty();
    while (!mine.empty()) all.queue.push_back(mine.take());
    all.arrived.wait(lock, [&] { return !all.queue.empty(); });
    caf::resumable* job = all.queue.front();
    all.queue.pop_front();
    if (all.queue.size() >= 4 * batch_max) {
      mine.batch.assign(all.queue.rend() - batch_max, all.queue.rend());
      all.queue.erase(all.queue.begin(), all.queue.begin() + batch_max);
    }
    const bool others = gives && !all.queue.empty();
    lock.unlock();
    if (others) all.arrived.notify_one();
    return job;
  }

  // At the end, when no thread runs any more.
  template <class Worker, class Visit>
  void foreach_resumable(Worker* worker, Visit visit) {
    while (!d(worker).empty()) visit(d(worker).take());
    for (auto* jobs : {&d(worker).overflow, &d(worker).batch})
      for (caf::resumable* job : std::exchange(*jobs, {})) visit(job);
  }
  template <class Coordinator, class Visit>
  void foreach_central_resumable(Coordinator* all, Visit visit) {
    for (; !d(all).queue.empty(); d(all).queue.pop_front()) visit(d(all).queue.front());
  }
};

}  // namespace tally::live
