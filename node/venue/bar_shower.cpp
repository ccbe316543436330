#include "node/venue/bar_shower.hpp"

#include "node/core/failure.hpp"

namespace tally {

namespace protocol = venue_protocol;

BarShower::BarShower(const std::string& address, int answer_seconds) : address_(address), answer_seconds_(answer_seconds) {
  try {
    if (!connect()) throw NotFound("no venue is listening on " + address + ". Start one with `tally venue run`");
  } catch (const SocketError& error) {
    throw BadRequest(error.what());
  }
}

bool BarShower::connect() {
  auto socket = LineSocket::connect_tcp(address_, protocol::connect_seconds);
  if (!socket) return false;
  socket_ = std::move(*socket);
  socket_.give_up_after(answer_seconds_);
  last_used_ = std::chrono::steady_clock::now();
  return true;
}

protocol::FromVenue BarShower::ask(const protocol::ToVenue& line) {
  constexpr const char* lost = "lost the connection to the venue. Check that `tally venue run` is running, then try again";
  try {
    // The venue closes an idle connection. Over TCP the next write would still succeed, so the connection is replaced early.
    const auto now = std::chrono::steady_clock::now();
    if (now - last_used_ > std::chrono::seconds(protocol::silence_seconds / 2) && !connect()) throw Unreachable(lost);
    last_used_ = now;
    socket_.write_line(protocol::text_of(line));
    const auto answer = socket_.read_line(LineSocket::line_max);
    if (!answer) throw Unreachable(lost);
    protocol::FromVenue said = protocol::read_from_venue(*answer);
    if (const auto* failed = std::get_if<protocol::Failed>(&said)) throw Failure("the venue reported an error: " + failed->error);
    return said;
  } catch (const SocketError& error) {
    throw Unreachable(error.what());
  } catch (const protocol::BadLine& error) {
    throw Failure(std::string("invalid response from the venue: ") + error.what());
  }
}

void BarShower::show(std::span<const BarObserved> bars, const std::string& source) {
  send({++number_, source, {bars.begin(), bars.end()}});
}

void BarShower::play(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes, const std::string& source,
                     bool closes_step) {
  send({++number_, source, {bars.begin(), bars.end()}, closes_step, true, {quotes.begin(), quotes.end()}});
}

void BarShower::send(const protocol::Show& request) {
  const protocol::FromVenue said = [&] {
    try {
      return ask(request);
    } catch (const Unreachable& gone) {
      throw OutcomeUnknown(std::string(gone.what()) + ". It is safe to send the same bars again");
    }
  }();
  const auto* taken = std::get_if<protocol::Taken>(&said);
  if (!taken || taken->number != number_)
    throw Failure("unexpected response from the venue. Check that it runs the same version of Tallystick");
  if (!taken->accepted) throw Refused("the venue refused the bars: " + taken->refusal, taken->code);
}

Offset BarShower::end() {
  const protocol::FromVenue said = ask(protocol::Ping{});
  const auto* pong = std::get_if<protocol::Pong>(&said);
  if (!pong) throw Failure("unexpected response from the venue. Check that it runs the same version of Tallystick");
  return pong->number;
}

}  // namespace tally
