#include "node/venue/remote_bar_tape.hpp"

#include <algorithm>

#include "messages/stored.hpp"
#include "node/venue/venue_protocol.hpp"

namespace tally {

namespace protocol = venue_protocol;

namespace {

bool same_entry(const Entry& a, const Entry& b) {
  std::vector<std::byte> left, right;
  store_entry(a, left);
  store_entry(b, right);
  return left == right;
}

}  // namespace

struct RemoteBarTape::Answer {
  protocol::FromVenue said;
};

std::optional<Offset> RemoteBarTape::end() {
  const std::int64_t end = end_.load();
  return end < 0 ? std::nullopt : std::optional<Offset>(static_cast<Offset>(end));
}

void RemoteBarTape::told(Offset end) {
  std::int64_t known = end_.load();
  while (known < static_cast<std::int64_t>(end) && !end_.compare_exchange_weak(known, static_cast<std::int64_t>(end))) {
  }
  more();
}

void RemoteBarTape::take_end(Offset end) {
  const bool is_shorter = static_cast<std::int64_t>(end) < end_.load();
  if (is_shorter) end_ = -1;  // nobody may pair the old end with the new generation
  if (unverifiable_.exchange(false) || is_shorter) ++generation_;
  told(end);
}

void RemoteBarTape::welcomed(Offset end) {
  take_progress({});  // a new session reports only progress that differs from the default
  take_end(end);
}

BarProgress RemoteBarTape::progress() const {
  std::lock_guard lock(progress_mutex_);
  BarProgress progress = progress_;
  if (facts_after_ && std::chrono::steady_clock::now() < facts_deadline_) progress.phase = BarPhase::awaiting_facts;
  return progress;
}

void RemoteBarTape::take_progress(BarProgress progress) {
  {
    std::lock_guard lock(progress_mutex_);
    progress_ = std::move(progress);
  }
  more();
}

// Repeated requests do not extend a wait, so that they cannot keep the strategies from their exits.
void RemoteBarTape::await_facts(Offset end) {
  const auto now = std::chrono::steady_clock::now();
  std::lock_guard lock(progress_mutex_);
  if (!facts_after_ || now > facts_deadline_ + facts_timeout) facts_deadline_ = now + facts_timeout;
  facts_after_ = end;
}

bool RemoteBarTape::awaits_state(Offset report) const {
  std::lock_guard lock(progress_mutex_);
  return facts_after_ && report > *facts_after_;
}

void RemoteBarTape::state_recorded() {
  {
    std::lock_guard lock(progress_mutex_);
    facts_after_.reset();
  }
  more();
}

void RemoteBarTape::stop() {
  queries_.stop();
  std::lock_guard lock(socket_mutex_);
  stopped_ = true;
  if (connected_) socket_.shut_down();
}

void RemoteBarTape::connect() {
  auto socket = LineSocket::connect_tcp(address_, protocol::connect_seconds);
  if (!socket) throw TapeUnavailable("no venue is listening on " + address_);
  socket->give_up_after(answer_seconds);
  std::lock_guard lock(socket_mutex_);
  if (stopped_) throw TapeUnavailable("stopped");
  socket_ = std::move(*socket);
  connected_ = true;
}

RemoteBarTape::Answer RemoteBarTape::ask(const std::string& line) {
  socket_.write_line(line);
  const auto answer = socket_.read_line(LineSocket::line_max);
  if (!answer) throw SocketError("the connection closed or timed out. Check the network and that the other process is running");
  return {protocol::read_from_venue(*answer)};
}

// A venue closes what was silent for some seconds: that is found out by asking.
RemoteBarTape::Answer RemoteBarTape::ask_again(const std::string& line) {
  const bool was_connected = connected_;
  try {
    if (was_connected) {
      try {
        return ask(line);
      } catch (const SocketError&) {
        std::lock_guard lock(socket_mutex_);
        connected_ = false;
        socket_.close();
      }
    }
    connect();
    check_last();
    return ask(line);
  } catch (const SocketError& error) {
    std::lock_guard lock(socket_mutex_);
    connected_ = false;
    socket_.close();
    throw TapeUnavailable("the venue at " + address_ + ": " + error.what());
  } catch (const protocol::BadLine& error) {
    std::lock_guard lock(socket_mutex_);
    connected_ = false;
    socket_.close();
    throw TapeUnavailable("the venue at " + address_ + " sent an invalid response: " + error.what());
  }
}

void RemoteBarTape::check_last() {
  if (last_generation_ != generation_) last_ = nullptr;
  if (!last_) return;
  const Answer answer = ask(protocol::text_of(protocol::ToVenue(protocol::ReadTape{last_->offset})));
  const auto* taped = std::get_if<protocol::Taped>(&answer.said);
  if (!taped) throw protocol::BadLine("expected a page of bars");
  if (!taped->entries.empty() && same_entry(*taped->entries.front(), *last_)) return;
  last_ = nullptr;
  if (static_cast<std::int64_t>(taped->end) < end_.load()) end_ = static_cast<std::int64_t>(taped->end);
  ++generation_;
  more();
}

BarTape::Piece RemoteBarTape::read(Offset from) {
  std::lock_guard lock(reading_);
  const std::uint64_t generation = generation_;
  const Offset end = this->end().value_or(0);
  Piece piece{{}, from - 1};
  if (from > end) return piece;
  const Answer answer = ask_again(protocol::text_of(protocol::ToVenue(protocol::ReadTape{from})));
  if (generation != generation_) throw TapeUnavailable("the venue at " + address_ + " has a new journal. Try again");
  if (const auto* failed = std::get_if<protocol::Failed>(&answer.said))
    throw TapeUnavailable("the venue at " + address_ + ": " + failed->error);
  const auto* taped = std::get_if<protocol::Taped>(&answer.said);
  if (!taped || taped->venue != venue_.text())
    throw TapeUnavailable("the venue at " + address_ + " has no bar history for " + std::string(venue_.text()));
  for (const EntryPtr& entry : taped->entries) {
    if (entry->offset < from || entry->offset > taped->through)
      throw TapeUnavailable("the venue at " + address_ + " returned journal entries outside the requested range. Check that it "
          "runs the same version of Tallystick");
    if (entry->offset > end) break;
    piece.entries.push_back(entry);
  }
  piece.through = std::min(std::max(taped->through, from - 1), end);
  if (piece.through < from)
    throw TapeUnavailable("the venue at " + address_ + " has journal entries only up to " + std::to_string(taped->end) +
                          ", but earlier reported " + std::to_string(end));
  if (std::exchange(last_generation_, generation) != generation) last_ = nullptr;
  if (!piece.entries.empty() && (!last_ || last_->offset < piece.entries.back()->offset)) last_ = piece.entries.back();
  unverifiable_ = !last_;
  return piece;
}

void RemoteBarTape::ask_end() {
  std::lock_guard lock(reading_);
  const Answer answer = ask_again(protocol::text_of(protocol::ToVenue(protocol::Ping{})));
  const auto* pong = std::get_if<protocol::Pong>(&answer.said);
  if (!pong) throw TapeUnavailable("the venue at " + address_ + " sent an unexpected response. Check that it runs the same "
      "version of Tallystick");
  take_end(pong->number);
}

}  // namespace tally
