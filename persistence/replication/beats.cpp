#include "persistence/replication/beats.hpp"

#include <utility>

#include "persistence/replication/frame_head.hpp"

namespace tally::replication {
namespace {

using namespace consensus;

constexpr std::uint8_t beats_format = 2;

enum class Row : std::uint8_t { heartbeat, answer, suspect_answer };

void put_row(std::string& to, const GroupFrame& frame, Row row, std::initializer_list<std::uint64_t> numbers) {
  wire::append_be(to, static_cast<std::uint8_t>(row));
  wire::append_be(to, static_cast<std::uint8_t>(frame.shard.text().size()));
  to += frame.shard.text();
  wire::append_be(to, frame.generation);
  wire::append_varint(to, frame.term);
  for (const std::uint64_t number : numbers) wire::append_varint(to, number);
}

// A row has no room for a vote hold.
bool is_beat(const GroupFrame& frame) {
  const auto* body = std::get_if<Body>(&frame.body);
  const auto* beat = std::get_if<Heartbeat>(body);
  const auto* answer = std::get_if<HeartbeatReply>(body);
  return (beat && beat->hold == 0) || (answer && answer->held_until == 0);
}

void put_beat(std::string& to, const GroupFrame& frame) {
  const Body& body = std::get<Body>(frame.body);
  if (const auto* beat = std::get_if<Heartbeat>(&body))
    return put_row(to, frame, Row::heartbeat, {beat->round, beat->commit, beat->cleared});
  const auto& answer = std::get<HeartbeatReply>(body);
  const Row row = answer.soundness.suspect ? Row::suspect_answer : Row::answer;
  put_row(to, frame, row, {answer.round, answer.matched, answer.soundness.doubt});
}

std::optional<GroupFrame> take_row(wire::Reader& from) {
  const auto kind = from.be<std::uint8_t>();
  const std::string_view shard = from.take(from.be<std::uint8_t>());
  GroupFrame frame;
  frame.generation = from.be<std::uint64_t>();
  frame.term = from.varint();
  const std::uint64_t round = from.varint(), index = from.varint(), doubt = from.varint();
  if (!from.ok() || shard.empty() || kind > static_cast<std::uint8_t>(Row::suspect_answer)) return std::nullopt;
  try {
    frame.shard = Symbol(shard);
  } catch (const NameError&) {
    return std::nullopt;
  }
  const Row row{kind};
  if (row == Row::heartbeat) frame.body = Body(Heartbeat{round, index, doubt});
  else frame.body = Body(HeartbeatReply{round, index, {doubt, row == Row::suspect_answer}});
  return frame;
}

std::vector<GroupFrame> beats_in(const Frame& bytes) {
  auto opened = opened_frame(bytes, beats_format);
  if (!opened) return {};
  wire::Reader& text = *opened;
  const auto from = text.be<std::uint64_t>(), to = text.be<std::uint64_t>();
  std::vector<GroupFrame> frames;
  while (text.ok() && !text.at_end()) {
    auto frame = take_row(text);
    if (!frame) return {};
    frame->from = from;
    frame->to = to;
    frames.push_back(std::move(*frame));
  }
  return frames;
}

thread_local Beats::Pass* current = nullptr;

}  // namespace

Beats::Pass::Pass(Beats& beats) : beats_(beats), around_(std::exchange(current, this)) {}

Beats::Pass::~Pass() {
  current = around_;
  for (auto& [to, text] : frames_) beats_.send_(to, Lane::votes, finished_frame(std::move(text)));
}

void Beats::send(NodeId to, const GroupFrame& frame) {
  if (current && &current->beats_ == this && is_beat(frame)) {
    std::string& text = current->frames_[to];
    if (text.empty()) {
      text = begun_frame(beats_format);
      wire::append_be(text, frame.from);
      wire::append_be(text, frame.to);
    }
    return put_beat(text, frame);
  }
  send_(to, lane_of(frame), encode_frame(frame));
}

std::vector<GroupFrame> frames_in(const Frame& bytes) {
  if (!bytes.empty() && bytes.front() == std::byte{beats_format}) return beats_in(bytes);
  std::vector<GroupFrame> frames;
  if (auto frame = decode_frame(bytes)) frames.push_back(std::move(*frame));
  return frames;
}

}  // namespace tally::replication
