// The state of a running strategy, for the account's status.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <memory>
#include <string>
#include <string_view>

#include "messages/strategies.hpp"

namespace tally {

namespace strategy {
struct Program;
}

struct StrategyProgress {
  enum class State : std::uint8_t {
    running,
    warming_up,   // its rules have too few bars; the exits of open positions work
    catching_up,  // it is loading its state, fetching history or evaluating missed bars
    paused,       // it cannot read bars or record signals, or its program is down
    stalled,      // its bars have a length that it cannot use, or the evaluation hangs
  };
  struct Product {
    ProductId product{};
    Time last_bar{};          // the close of its last usable bar, or the start of the runner if that is later
    std::int64_t bar_ns = 0;  // the length of that bar, or else the strategy's base timeframe
  };

  SignalSourceId strategy{};
  State state = State::catching_up;
  std::string text{};      // "warming up, 12 of 200 bars", the cause and its remedy, or why an edit was refused
  std::uint64_t done = 0;  // bars of the warm-up, or records of the catch-up
  std::uint64_t total = 0;
  bool on = true;
  bool has_position = false;
  Time evaluated_through{INT64_MIN};
  std::int64_t anchor_ns = 0;  // the length of the strategy's base timeframe
  std::vector<Product> products{};
  std::shared_ptr<const strategy::Program> program{};                 // null until it has started
  std::optional<std::chrono::steady_clock::time_point> down_since{};  // when its program or worker failed

  bool is_stopped() const { return state == State::paused || state == State::stalled; }
  std::string_view state_name() const {
    constexpr std::string_view names[] = {"running", "warming_up", "catching_up", "paused", "stalled"};
    return names[static_cast<std::size_t>(state)];
  }
};

}  // namespace tally
