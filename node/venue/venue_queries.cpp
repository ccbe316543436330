// Requests history, quotes, market hours and the time from a venue process. Each request has its own connection.
#include "node/venue/venue_queries.hpp"

#include <chrono>

#include "node/venue/venue_protocol.hpp"

namespace tally {

std::optional<std::string> VenueQueries::exchange(const std::string& line, int seconds) {
  auto socket = LineSocket::connect_tcp(address_, venue_protocol::connect_seconds);
  if (!socket) return std::nullopt;
  socket->give_up_after(seconds);
  {
    std::lock_guard lock(mutex_);
    if (stopped_) return std::nullopt;
    waiting_.insert(&*socket);
  }
  const auto unregister = [this](LineSocket* finished) {
    std::lock_guard lock(mutex_);
    waiting_.erase(finished);
  };
  const std::unique_ptr<LineSocket, decltype(unregister)> registered(&*socket, unregister);
  socket->write_line(line);
  return socket->read_line(LineSocket::line_max);
}

template <class Reply>
Reply VenueQueries::request(const std::string& line, int seconds) {
  const std::string venue = "the venue at " + address_;
  try {
    const auto text = exchange(line, seconds);
    if (!text) return {QueryStatus::try_again, venue + " did not respond"};
    venue_protocol::FromVenue response = venue_protocol::read_from_venue(*text);
    if (auto* reply = std::get_if<Reply>(&response)) return std::move(*reply);
    if (const auto* failed = std::get_if<venue_protocol::Failed>(&response))
      return {QueryStatus::try_again, venue + ": " + failed->error};
    return {QueryStatus::unsupported, venue + " does not support this request"};
  } catch (const std::runtime_error& error) {
    return {QueryStatus::try_again, venue + ": " + error.what()};
  }
}

HistoryReply VenueQueries::history(const BarQuery& query) {
  return request<HistoryReply>(venue_protocol::text_of(venue_protocol::ToVenue(query)));
}

QuoteReply VenueQueries::quote(ProductId product) {
  return request<QuoteReply>(venue_protocol::text_of(venue_protocol::ToVenue(venue_protocol::QuoteQuery{product})));
}

HoursReply VenueQueries::hours() {
  return request<HoursReply>(venue_protocol::text_of(venue_protocol::ToVenue(venue_protocol::HoursQuery{})));
}

ClockReply VenueQueries::clock() {
  const std::string line = venue_protocol::text_of(venue_protocol::ToVenue(venue_protocol::ClockQuery{}));
  const std::chrono::seconds timeout(venue_protocol::silence_seconds - 1);  // a session may be waiting for it
  const auto began = std::chrono::steady_clock::now();
  ClockReply reply = request<ClockReply>(line, static_cast<int>(timeout.count()));
  if (reply.status != QueryStatus::try_again || 2 * (std::chrono::steady_clock::now() - began) < timeout) return reply;
  // After a timeout, retry with a ping behind the request. Responses come in order, so if the ping's comes first, the venue does
  // not support clock queries.
  return request<ClockReply>(line + '\n' + venue_protocol::text_of(venue_protocol::ToVenue(venue_protocol::Ping{})), 1);
}

void VenueQueries::stop() {
  std::lock_guard lock(mutex_);
  stopped_ = true;
  for (LineSocket* socket : waiting_) socket->shut_down();
}

}  // namespace tally
