// The splits and dividends of price files that are replayed into a running node. Each is booked just before its bar, as in a
// backtest.
//
// An action is skipped if the account already has one of the same kind, product and day, from any origin and even if it was
// reversed.
#pragma once

#include "app/commands/command_line.hpp"
#include "app/job/bar_moments.hpp"
#include "node/core/control/control_client.hpp"

namespace tally {

class PlayedActions {
 public:
  // All arguments must outlive this object. `actions` is in time order.
  PlayedActions(const CommandLine& line, ControlClient& node, std::span<const job::PlayedAction> actions)
      : line_(line), node_(node), waiting_(actions) {}

  void skip_before(Time close);
  void book_before(Time close);  // throws Denied
  std::size_t booked() const { return booked_; }

 private:
  bool is_known(const job::PlayedAction& action) const;
  void book(const job::PlayedAction& action);

  const CommandLine& line_;
  ControlClient& node_;
  std::span<const job::PlayedAction> waiting_;
  std::size_t booked_ = 0;
};

}  // namespace tally
