// A loopback TCP port that is set aside for a process that listens on it later, and may restart. The reservation is the UDP port
// of the same number, so only other reservations respect it.
#pragma once

#include <string>

namespace tally {

class PortReservation {
 public:
  // Takes `preferred` (127.0.0.1:PORT) if it is free, and otherwise a port below the ephemeral range. Throws Failure.
  explicit PortReservation(const std::string& preferred = {});
  ~PortReservation();
  PortReservation(const PortReservation&) = delete;
  PortReservation& operator=(const PortReservation&) = delete;

  const std::string& address() const { return address_; }

 private:
  bool reserve(unsigned long port);

  int lock_ = -1;
  std::string address_;
};

}  // namespace tally
