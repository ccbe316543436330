// What nodes ask each other for people: one JSON object there, one back, over the transport's lane of calls.
//
// A question that is not answered in time, or whose peer went away, ends as UNKNOWN: it may have been done. Bounded: questions
// that wait here for an answer, and questions of others that wait to be answered; beyond, they are refused at once.
// Safe from any thread.
#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <thread>
#include <vector>

#include "persistence/replication/transport.hpp"

namespace tally {

class NodeCalls {
 public:
  static constexpr std::size_t asked_max = 256;
  static constexpr std::size_t waiting_max = 256;
  static constexpr std::size_t threads = 16;
  static constexpr std::size_t bytes_max = std::size_t{24} << 20;   // of a question or an answer; links carry 32 MiB at once
  static constexpr std::chrono::milliseconds patience_among_nodes{500};   // for what another node knows by itself

  using NodeId = replication::NodeId;
  // Runs on a thread of this class; what it throws becomes the error.
  using Answer = std::function<boost::json::object(NodeId from, const boost::json::object& request)>;

  NodeCalls(replication::Transport& transport, Answer answer);
  ~NodeCalls() { stop(); }

  // Throws Failure: what the other node said, or UNKNOWN. Every timeout is extended by link_delay().
  boost::json::object ask(NodeId to, const boost::json::object& request,
                          std::chrono::milliseconds patience = patience_among_nodes);
  // Asks every reachable node at once. Returns each response or failure, for throw_if_failed().
  std::map<NodeId, boost::json::object> ask_all(const boost::json::object& request);
  // Everybody who can be reached. Who does not answer has not heard it.
  void tell_all(const boost::json::object& words) { ask_all(words); }
  // The time that the slowest link adds to a request, which the other node may have to commit.
  std::chrono::nanoseconds link_delay() const;

  std::set<NodeId> reachable() const;
  bool reaches(NodeId peer) const;

  // From the transport's threads.
  void received(NodeId from, const replication::Frame& frame);
  void came(NodeId peer);
  void went_away(NodeId peer);

  void stop();

 private:
  struct Question {
    NodeId to = 0;
    std::uint64_t number = 0;
    std::condition_variable changed;
    bool done = false;
    boost::json::object answer;
  };
  struct Waiting {
    NodeId from;
    std::uint64_t number;
    boost::json::object request;
  };

  std::shared_ptr<Question> send_question(NodeId to, const boost::json::object& request);
  boost::json::object await_answer(Question& question, std::chrono::steady_clock::time_point until);
  void work();
  void send(NodeId to, const boost::json::object& call, bool may_compress = false);

  replication::Transport& transport_;
  Answer answer_;
  mutable std::mutex mutex_;
  std::condition_variable wake_;
  std::set<NodeId> reachable_;
  std::uint64_t asked_ = 0;
  std::map<std::uint64_t, std::shared_ptr<Question>> questions_;
  std::deque<Waiting> waiting_;
  bool stopping_ = false;
  std::vector<std::thread> workers_;
};

}  // namespace tally
