// Requests for history and quotes to a venue process. Any thread may call, and each request has a connection of its own.
// A failure is a reply's status, never an exception.
#pragma once

#include <mutex>
#include <set>

#include "node/core/control/line_socket.hpp"
#include "node/venue/venue_protocol.hpp"

namespace tally {

using venue_protocol::ClockReply;

class VenueQueries {
 public:
  static constexpr int timeout_seconds = 60;

  explicit VenueQueries(std::string address) : address_(std::move(address)) {}

  HistoryReply history(const BarQuery& query);
  QuoteReply quote(ProductId product);
  HoursReply hours();
  ClockReply clock();
  void stop();  // fails the current requests and all later ones

 private:
  template <class Reply>
  Reply request(const std::string& line, int seconds = timeout_seconds);
  std::optional<std::string> exchange(const std::string& line, int seconds);

  const std::string address_;
  std::mutex mutex_;  // guards the two members below
  std::set<LineSocket*> waiting_;
  bool stopped_ = false;
};

}  // namespace tally
