// Standing instructions: protective stops and the margin close-out (forced liquidation). The system closes no position on its own
// unless a named operator has recorded such an instruction. Each resulting exit is attributed to that operator.
#pragma once

#include <algorithm>

#include "messages/ledger.hpp"

namespace tally {

struct StopInstruction {
  SignalSourceId source;
  Ratio multiple;  // stop distance as a multiple of the entry signal's stop ratio; > 0
  OperatorId by;
  bool operator==(const StopInstruction&) const = default;
};
BOOST_DESCRIBE_STRUCT(StopInstruction, (), (source, multiple, by))

// Both levels are fractions of an investor's margin requirement.
struct CloseOutInstruction {
  bool enabled = false;
  Ratio level = Ratio::from_units(500'000'000);
  Ratio warning_level = Ratio::from_units(750'000'000);
  OperatorId by{};
  bool operator==(const CloseOutInstruction&) const = default;
};
BOOST_DESCRIBE_STRUCT(CloseOutInstruction, (), (enabled, level, warning_level, by))

struct StandingInstructions {
  std::vector<StopInstruction> stops{};  // ascending by source
  CloseOutInstruction close_out{};

  const StopInstruction* stop_of(SignalSourceId source) const {
    const auto found = std::ranges::find(stops, source, &StopInstruction::source);
    return found == stops.end() ? nullptr : &*found;
  }
  bool operator==(const StandingInstructions&) const = default;
};
BOOST_DESCRIBE_STRUCT(StandingInstructions, (), (stops, close_out))

// ---- commands ----
struct StopSetting {
  SignalSourceId source;
  Ratio multiple;  // zero removes the instruction
  bool operator==(const StopSetting&) const = default;
};
BOOST_DESCRIBE_STRUCT(StopSetting, (), (source, multiple))

// Changes the standing instructions. Omitted sources and fields are unchanged.
struct SetInstructions {
  static constexpr About about{560, 1, Layer::command, "risk.limits", "key", 2, Speaker::person, 8};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  std::vector<StopSetting> stops{};
  std::optional<bool> close_out{};
  std::optional<Ratio> close_out_level{};
  std::optional<Ratio> warning_level{};
};
BOOST_DESCRIBE_STRUCT(SetInstructions, (), (key, by, stops, close_out, close_out_level, warning_level))

// ---- events ----
// All instructions in force. They are sent to every product when a stop instruction changes, and to each new product while any
// stop instruction exists.
struct InstructionsApplied {
  static constexpr About about{561, 1, Layer::risk, "risk.limits", "number", all_fields, Speaker::shard, 8};
  std::uint64_t number = 0;  // sequence number within the account
  StandingInstructions instructions;
  std::vector<ProductId> products{};  // ascending
  IdempotencyKey key{};               // key, by and digest identify the causing command, if any
  OperatorId by{};
  std::uint32_t digest = 0;
};
BOOST_DESCRIBE_STRUCT(InstructionsApplied, (), (number, instructions, products, key, by, digest))

enum class MarginStatus : std::uint8_t { sufficient, low, awaits_price, closed_out };
BOOST_DESCRIBE_ENUM(MarginStatus, sufficient, low, awaits_price, closed_out)

// The prefix of IntentCreated::signal for the exits of a close-out.
inline constexpr std::string_view close_out_key_prefix = "close-out:";

// An investor's equity has crossed a level of the close-out. The listed subscriptions are deactivated and close their positions.
struct MarginUpdated {
  static constexpr About about{562, 1, Layer::ledger, "pnl.shortfall", "investor key", all_fields, Speaker::shard, 8};
  IdempotencyKey key;
  InvestorId investor;
  MarginStatus status = MarginStatus::sufficient;
  Money equity;
  Money requirement;
  Time at;
  OperatorId by{};                              // `by` and `subscriptions` are set only for `closed_out`
  std::vector<SubscriptionId> subscriptions{};  // ascending
};
BOOST_DESCRIBE_STRUCT(MarginUpdated, (), (key, investor, status, equity, requirement, at, by, subscriptions))

}  // namespace tally
