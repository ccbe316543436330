#include "node/cluster/node_calls.hpp"

#include <boost/json.hpp>

#include "node/core/failure.hpp"
#include "persistence/frame_compression.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr std::size_t compressed_answer_bytes_min = 16 << 10;

json::object unknown(const std::string& why) { return failure_json(OutcomeUnknown(why)); }

}  // namespace

NodeCalls::NodeCalls(replication::Transport& transport, Answer answer) : transport_(transport), answer_(std::move(answer)) {
  for (std::size_t i = 0; i < threads; ++i) workers_.emplace_back([this] { work(); });
}

std::shared_ptr<NodeCalls::Question> NodeCalls::send_question(NodeId to, const json::object& request) {
  const auto question = std::make_shared<Question>();
  question->to = to;
  std::unique_lock lock(mutex_);
  if (stopping_ || questions_.size() >= asked_max)
    throw Refused("too many requests to other nodes are pending. Try again in a moment");
  const std::uint64_t number = question->number = ++asked_;
  questions_[number] = question;
  lock.unlock();
  try {
    send(to, {{"ask", number}, {"body", request}});
  } catch (...) {
    lock.lock();
    questions_.erase(number);
    throw;
  }
  return question;
}

json::object NodeCalls::await_answer(Question& question, std::chrono::steady_clock::time_point until) {
  std::unique_lock lock(mutex_);
  const bool answered = question.changed.wait_until(lock, until, [&] { return question.done; });
  questions_.erase(question.number);
  return answered ? std::move(question.answer) : unknown("the request to the other node timed out");
}

json::object NodeCalls::ask(NodeId to, const json::object& request, std::chrono::milliseconds patience) {
  const auto question = send_question(to, request);
  json::object answer = await_answer(*question, std::chrono::steady_clock::now() + patience + link_delay());
  throw_if_failed(answer);
  return answer;
}

std::map<replication::NodeId, json::object> NodeCalls::ask_all(const json::object& request) {
  std::map<NodeId, json::object> answers;
  std::vector<std::shared_ptr<Question>> pending;
  for (const NodeId other : reachable()) {
    try {
      pending.push_back(send_question(other, request));
    } catch (const Failure& failed) {
      answers[other] = failure_json(failed);
    }
  }
  const auto until = std::chrono::steady_clock::now() + patience_among_nodes + link_delay();
  for (const auto& question : pending) answers[question->to] = await_answer(*question, until);
  return answers;
}

std::chrono::nanoseconds NodeCalls::link_delay() const {
  std::chrono::nanoseconds slowest{};
  for (const auto& [peer, round_trip] : transport_.round_trips()) slowest = std::max(slowest, std::chrono::nanoseconds(round_trip));
  return 3 * std::min<std::chrono::nanoseconds>(slowest, std::chrono::seconds(2));
}

std::set<replication::NodeId> NodeCalls::reachable() const {
  std::lock_guard lock(mutex_);
  return reachable_;
}

bool NodeCalls::reaches(NodeId peer) const {
  std::lock_guard lock(mutex_);
  return reachable_.contains(peer);
}

void NodeCalls::received(NodeId from, const replication::Frame& frame) {
  json::object call;
  std::uint64_t number = 0;
  const char* kind = nullptr;
  try {
    const replication::Frame plain = replication::decompressed(frame);
    call = json::parse({reinterpret_cast<const char*>(plain.data()), plain.size()}).as_object();
    kind = call.contains("ask") ? "ask" : "answer";
    number = call.at(kind).to_number<std::uint64_t>();
    call = std::move(call.at("body").as_object());
  } catch (const std::exception&) {
    return;  // it will time out there
  }
  std::lock_guard lock(mutex_);
  if (std::string_view(kind) == "ask") {
    if (stopping_ || waiting_.size() >= waiting_max) return;
    waiting_.push_back({from, number, std::move(call)});
    wake_.notify_one();
    return;
  }
  const auto found = questions_.find(number);
  if (found == questions_.end() || found->second->to != from || found->second->done || !call.contains("ok")) return;
  found->second->answer = std::move(call);
  found->second->done = true;
  found->second->changed.notify_all();
}

void NodeCalls::came(NodeId peer) {
  std::lock_guard lock(mutex_);
  reachable_.insert(peer);
}

void NodeCalls::went_away(NodeId peer) {
  std::lock_guard lock(mutex_);
  reachable_.erase(peer);
  for (auto& [number, question] : questions_) {
    if (question->to != peer || question->done) continue;
    question->answer = unknown("lost the connection to the other node before it responded");
    question->done = true;
    question->changed.notify_all();
  }
}

void NodeCalls::stop() {
  {
    std::lock_guard lock(mutex_);
    stopping_ = true;
    for (auto& [number, question] : questions_) {
      if (!question->done) question->answer = unknown("this node is shutting down");
      question->done = true;
      question->changed.notify_all();
    }
  }
  wake_.notify_all();
  for (std::thread& worker : workers_)
    if (worker.joinable()) worker.join();
}

void NodeCalls::work() {
  std::unique_lock lock(mutex_);
  for (;;) {
    wake_.wait(lock, [&] { return stopping_ || !waiting_.empty(); });
    if (stopping_) return;
    const Waiting next = std::move(waiting_.front());
    waiting_.pop_front();
    lock.unlock();
    json::object answer;
    try {
      answer = answer_(next.from, next.request);
      answer["ok"] = true;
    } catch (const std::exception& error) {
      answer = failure_json(error);
    }
    try {
      send(next.from, {{"answer", next.number}, {"body", std::move(answer)}}, /*may_compress=*/true);
    } catch (const std::exception& error) {
      send(next.from, {{"answer", next.number}, {"body", failure_json(error)}});
    }
    lock.lock();
  }
}

void NodeCalls::send(NodeId to, const json::object& call, bool may_compress) {
  const std::string text = json::serialize(call);
  if (text.size() > bytes_max)
    throw Failure("a message of " + std::to_string(text.size() >> 20) + " MiB is too large to send between nodes. "
                  "Run the command on the leader");
  const auto* bytes = reinterpret_cast<const std::byte*>(text.data());
  replication::Frame frame(bytes, bytes + text.size());
  if (may_compress && frame.size() >= compressed_answer_bytes_min)
    if (auto packed = replication::compressed(frame)) frame = *std::move(packed);
  transport_.send(to, replication::Lane::calls, std::move(frame));
}

}  // namespace tally
