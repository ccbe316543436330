// Whoever shows bars to a venue process.
#pragma once

#include <chrono>
#include <span>
#include <string>

#include "node/core/control/line_socket.hpp"
#include "node/venue/venue_protocol.hpp"

namespace tally {

class BarShower {
 public:
  // Throws Failure where no venue listens. What takes longer than so many seconds is given up.
  explicit BarShower(const std::string& address, int answer_seconds = 60);

  // Bars that closed at one time; returns when the venue has recorded and traded on them. Throws Refused, or OutcomeUnknown where
  // the venue went away: the same bars again change nothing.
  void show(std::span<const BarObserved> bars, const std::string& source);
  // The same in lock step with the venue's accounts (lock_step.hpp). `closes_step`: no other product has a bar of this time.
  void play(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes, const std::string& source, bool closes_step);

  // Of the venue's records, those of the bars shown so far included. Throws Failure.
  Offset end();

 private:
  bool connect();  // false if no venue listens
  void send(const venue_protocol::Show& request);
  venue_protocol::FromVenue ask(const venue_protocol::ToVenue& line);

  std::string address_;
  int answer_seconds_;
  LineSocket socket_;
  std::chrono::steady_clock::time_point last_used_;
  std::uint64_t number_ = 0;
};

}  // namespace tally
