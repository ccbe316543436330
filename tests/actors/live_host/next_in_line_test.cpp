// Who runs an actor: whoever woke it, and nobody is forgotten over it.
#include "actors/host/live/next_in_line.hpp"

#include <caf/all.hpp>
#include <future>
#include <set>
#include <thread>

#include "tests/support/catch.hpp"

using tally::live::NextInLine;

namespace {

struct Configuration : caf::actor_system_config {
  explicit Configuration(std::size_t threads) {
    load<caf::scheduler::coordinator<NextInLine>>();
    set("scheduler.max-threads", threads);
  }
};

constexpr std::chrono::seconds patience(60);  // more than any machine needs; without it a broken law would never end

// Sends what is left of a count back to who sent it, and says when nothing is.
caf::behavior counting(caf::event_based_actor* self, std::set<std::thread::id>* threads, std::promise<void>* done) {
  return {[=](int left) {
    threads->insert(std::this_thread::get_id());
    if (left == 0) return done->set_value();
    self->send(caf::actor_cast<caf::actor>(self->current_sender()), left - 1);
  }};
}

// With an argument: for a function without any CAF goes through a null pointer.
template <caf::spawn_options Options = caf::no_spawn_options, class Behave>
caf::actor actor_of(caf::actor_system& system, Behave behave) {
  return system.spawn<Options>([](caf::event_based_actor* self, Behave how) { return how(self); }, behave);
}

}  // namespace

TEST_CASE("Two actors that wake each other stay on one thread") {
  Configuration configuration(2);
  caf::actor_system system(configuration);
  std::set<std::thread::id> threads;
  std::promise<void> done;
  // Lazy, or the second thread might still be initializing one of them, and would then take its message.
  const caf::actor one = system.spawn<caf::lazy_init>(counting, &threads, &done);
  const caf::actor other = system.spawn<caf::lazy_init>(counting, &threads, &done);
  caf::send_as(one, other, int{NextInLine::row_max} - 1);
  REQUIRE(done.get_future().wait_for(patience) == std::future_status::ready);
  CHECK(threads.size() == 1);
  caf::anon_send_exit(one, caf::exit_reason::kill);
  caf::anon_send_exit(other, caf::exit_reason::kill);
}

TEST_CASE("Two actors that wake each other without end do not keep the only thread from a third") {
  Configuration configuration(1);
  caf::actor_system system(configuration);
  const auto endless = [](caf::event_based_actor* self) -> caf::behavior {
    return {[=](int turn) { self->send(caf::actor_cast<caf::actor>(self->current_sender()), turn); }};
  };
  const caf::actor one = actor_of(system, endless);
  const caf::actor other = actor_of(system, endless);
  caf::send_as(one, other, 1);
  std::promise<void> heard;
  const caf::actor third =
      actor_of(system, [&heard](caf::event_based_actor*) -> caf::behavior { return {[&heard](int) { heard.set_value(); }}; });
  caf::anon_send(third, 1);
  CHECK(heard.get_future().wait_for(patience) == std::future_status::ready);
  for (const caf::actor& actor : {one, other, third}) caf::anon_send_exit(actor, caf::exit_reason::kill);
}

TEST_CASE("Of more actors than a thread has places, woken at once, others run the rest") {
  Configuration configuration(2);
  caf::actor_system system(configuration);
  std::promise<void> last_ran;
  const std::shared_future<void> last = last_ran.get_future().share();
  std::promise<bool> first_ran;
  std::vector<caf::actor> crowd;
  // The first keeps its thread until the last has run: behind it in the same places, the last never would. Nobody is at work
  // before he is woken, or another thread might take his turn.
  crowd.push_back(actor_of<caf::lazy_init>(system, [&](caf::event_based_actor*) -> caf::behavior {
    return {[&](int) { first_ran.set_value(last.wait_for(patience) == std::future_status::ready); }};
  }));
  while (crowd.size() < NextInLine::places)
    crowd.push_back(actor_of<caf::lazy_init>(system, [](caf::event_based_actor*) -> caf::behavior { return {[](int) {}}; }));
  crowd.push_back(actor_of<caf::lazy_init>(system,
      [&](caf::event_based_actor*) -> caf::behavior { return {[&](int) { last_ran.set_value(); }}; }));
  const caf::actor caller = actor_of(system, [&crowd](caf::event_based_actor* self) -> caf::behavior {
    return {[&crowd, self](int) {
      for (const caf::actor& member : crowd) self->send(member, 1);
    }};
  });
  caf::anon_send(caller, 1);
  CHECK(first_ran.get_future().get());
  for (const caf::actor& actor : crowd) caf::anon_send_exit(actor, caf::exit_reason::kill);
  caf::anon_send_exit(caller, caf::exit_reason::kill);
}

TEST_CASE("Each of a thousand actors that are woken at once runs exactly once") {
  constexpr int count = 1'001;  // not a whole number of batches
  std::vector<std::atomic<int>> runs(count);
  std::atomic<int> left{count};
  std::promise<void> all_ran;
  {
    Configuration configuration(2);
    caf::actor_system system(configuration);
    std::vector<caf::actor> crowd;
    while (crowd.size() < count)
      crowd.push_back(actor_of<caf::lazy_init>(system, [&](caf::event_based_actor*) -> caf::behavior {
        return {[&](int number) {
          ++runs[number];
          if (--left == 0) all_ran.set_value();
        }};
      }));
    const caf::actor caller = actor_of(system, [&crowd](caf::event_based_actor* self) -> caf::behavior {
      return {[&crowd, self](int) {
        for (int number = 0; number < count; ++number) self->send(crowd[number], number);
      }};
    });
    caf::anon_send(caller, 1);
    CHECK(all_ran.get_future().wait_for(patience) == std::future_status::ready);
    for (const caf::actor& actor : crowd) caf::anon_send_exit(actor, caf::exit_reason::kill);
    caf::anon_send_exit(caller, caf::exit_reason::kill);
  }
  CHECK(std::ranges::all_of(runs, [](const std::atomic<int>& times) { return times == 1; }));
}
