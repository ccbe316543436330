#include "node/views/topics/topic_stream.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "messages/event_line.hpp"
#include "messages/json.hpp"
#include "node/views/topics/position_rows.hpp"

namespace tally {
namespace {

namespace json = boost::json;

json::object gap(Symbol shard, Offset from, Offset to, const char* why) {
  return {{"gap", json::object{{"shard", shard.text()}, {"from", from}, {"to", to}, {"why", why}}}};
}

// What is read out of an event stands beside it: the same place in the log, and a number of its own there.
json::object derived_line(const Entry& entry, Symbol shard, std::size_t event, std::size_t row, Message message) {
  Entry alone = entry;
  alone.events.clear();
  alone.events.push_back({entry.events[event].stream, entry.events[event].stream_sequence, std::move(message)});
  json::object line = event_line(to_json(alone, shard), 0);
  line["event"] = event;
  line["row"] = row;
  return line;
}

}  // namespace

std::uint64_t entry_mark(const Journal& journal, Symbol shard, Offset offset) {
  if (offset == 0 || offset > journal.committed(shard)) return 0;
  const auto entries = journal.read(shard, offset, 1);
  return entries.empty() ? 0 : place_mark(*entries.front());
}

TopicStream::TopicStream(TopicFilter filter, std::vector<TopicPlace> places, bool until_end, TopicStreamSettings settings,
                         Clock::time_point now)
    : filter_(std::move(filter)), settings_(settings), until_end_(until_end), took_at_(now) {
  positions_ = filter_.takes(PositionUpdated{});
  const bool computes = ComputedRows(filter_, settings_.indicators).any();
  for (const TopicPlace& place : places) {
    logs_.push_back({place.shard, place.offset + 1, place.mark});
    if (computes) logs_.back().computed = std::make_shared<ComputedRows>(filter_, settings_.indicators);
  }
}

void TopicStream::add_line(std::string line, std::size_t log, Offset offset) {
  out_ += line;
  out_ += '\n';
  lines_.push_back({out_.size(), log, offset});
}

// A log whose entry is another one than the consumer has seen is another history: an operator had one disk go on alone.
bool TopicStream::check_mark(const Journal& journal, std::size_t at) {
  Log& log = logs_[at];
  if (log.checked) return true;
  if (log.next - 1 > journal.committed(log.shard)) return false;   // this node is behind: it will come
  log.checked = true;
  if (log.mark == 0 || entry_mark(journal, log.shard, log.next - 1) == log.mark) return true;
  add_line(
      json::serialize(gap(log.shard, log.next - 1, log.next - 1, "another history: this journal lacks the entries read so far")),
      no_log, 0);
  ended_ = true;
  return false;
}

// What is computed follows from the whole log: a piece of what stands before the follower's place. True: there is more of it.
bool TopicStream::fold_before(const Journal& journal, Log& log) const {
  if (!log.computed || log.folded + 1 >= log.next) return false;
  for (const EntryPtr& entry : journal.read(log.shard, log.folded + 1, std::min<Offset>(settings_.piece, log.next - 1 - log.folded))) {
    for (const Event& event : entry->events) log.computed->take(event.body);
    log.folded = entry->offset;
  }
  return true;
}

bool TopicStream::fill_from(const Journal& journal, std::size_t at) {
  if (!check_mark(journal, at)) return false;
  Log& log = logs_[at];
  if (log.next - 1 <= journal.committed(log.shard) && fold_before(journal, log)) return true;
  const Offset last = until_end_ ? log.last : journal.committed(log.shard);
  if (log.next > last) return false;
  for (const EntryPtr& entry : journal.read(log.shard, log.next, std::min<Offset>(settings_.piece, last - log.next + 1))) {
    if (out_.size() - taken_ >= settings_.waiting_max) return true;
    json::value whole;
    for (std::size_t i = 0; i < entry->events.size(); ++i) {
      if (filter_.takes(entry->events[i].body)) {
        if (whole.is_null()) whole = to_json(*entry, log.shard);
        add_line(json::serialize(event_line(whole, i)), at, entry->offset);
      }
      if (!positions_ && !log.computed) continue;
      std::size_t row = 0;   // of both kinds, whichever are asked for
      for (const PositionUpdated& position : positions_in(entry->events[i].body)) {
        if (positions_) add_line(json::serialize(derived_line(*entry, log.shard, i, row, position)), at, entry->offset);
        ++row;
      }
      if (!log.computed) continue;
      const std::vector<Message> computed = log.computed->take(entry->events[i].body);
      for (const Message& message : computed) {
        if (filter_.takes(message))
          add_line(json::serialize(derived_line(*entry, log.shard, i, row, message)), at, entry->offset);
        ++row;
      }
      const std::vector<std::string>& kind_topics = log.computed->kind_topics();
      for (std::size_t k = 0; k < kind_topics.size(); ++k) {
        if (filter_.takes(computed[k]) || !filter_.takes_topic(kind_topics[k])) continue;  // a reader gets each value once
        json::object line = derived_line(*entry, log.shard, i, row + k, computed[k]);
        line["topic"] = kind_topics[k];
        add_line(json::serialize(line), at, entry->offset);
      }
    }
    log.next = entry->offset + 1;
    log.folded = entry->offset;
  }
  return log.next <= last;
}

// Of logs that moved since it was said last.
void TopicStream::say_reached() {
  json::object reached;
  for (Log& log : logs_)
    if (log.next - 1 > log.said) reached[log.shard.text()] = log.said = log.next - 1;
  if (!reached.empty()) add_line(json::serialize(json::object{{"reached", std::move(reached)}}), no_log, 0);
}

bool TopicStream::fill(const Journal& journal, Clock::time_point now) {
  if (ended_) return false;
  if (!std::exchange(begun_, true))
    for (Log& log : logs_) log.last = std::max(journal.committed(log.shard), log.next - 1), log.said = log.next - 1;
  if (waiting().empty()) took_at_ = now;
  if (now - took_at_ > settings_.patience) {
    cut_off(journal, now);
    return false;
  }
  if (waiting().size() >= settings_.waiting_max) return false;
  bool more = false;
  for (std::size_t at = 0; at < logs_.size() && !ended_; ++at) more |= fill_from(journal, at);
  if (ended_) return false;
  if (waiting().size() < settings_.waiting_max) say_reached();
  const bool all = std::all_of(logs_.begin(), logs_.end(), [](const Log& log) { return log.next > log.last; });
  if (until_end_ && all) {
    add_line(json::serialize(json::object{{"end", true}}), no_log, 0);
    ended_ = true;
  }
  return more;
}

void TopicStream::took(std::size_t bytes, Clock::time_point now) {
  taken_ += bytes;
  took_at_ = now;
  std::size_t whole = 0;
  while (!lines_.empty() && lines_.front().end <= taken_) {
    whole = lines_.front().end;
    lines_.pop_front();
  }
  if (whole == 0) return;
  out_.erase(0, whole);
  taken_ -= whole;
  for (Line& line : lines_) line.end -= whole;
}

void TopicStream::cut_off(const Journal& journal, Clock::time_point now) {
  std::vector<Offset> from;
  for (const Log& log : logs_) from.push_back(log.next);
  while (!lines_.empty() && (lines_.size() > 1 || taken_ == 0)) {   // one that was begun is ended
    const Line& line = lines_.back();
    if (line.log != no_log) from[line.log] = std::min(from[line.log], line.offset);
    lines_.pop_back();
  }
  out_.resize(lines_.empty() ? 0 : lines_.front().end);
  for (std::size_t at = 0; at < logs_.size(); ++at) {
    const Offset to = std::max(journal.committed(logs_[at].shard), logs_[at].next - 1);
    if (from[at] <= to)
      add_line(json::serialize(gap(logs_[at].shard, from[at], to, "slow: the consumer stopped reading for too long")), no_log, 0);
  }
  ended_ = true;
  cut_at_ = now;
}

bool TopicStream::over(Clock::time_point now) const {
  if (!ended_) return false;
  return waiting().empty() || (cut_at_ && now - *cut_at_ > settings_.linger);
}

}  // namespace tally
