// A summary of an account's denials by rule, and of its trading halts. It is built from the whole journal, or from the entries of
// one command's response.
//
// It counts only Tallystick's own refusals: failed risk checks, entries that could not be sized, orders that were not sent
// because the venue would reject them, and denied commands. Rejections by the venue are not counted.
#pragma once

#include <concepts>
#include <map>
#include <optional>
#include <vector>

#include "messages/entry.hpp"

namespace tally {

struct DenialsOfRule {
  RuleId rule;
  std::uint64_t count = 0;
  Time first;
  Time last;
  std::string reason;  // the human-readable reason of the last denial
};
BOOST_DESCRIBE_STRUCT(DenialsOfRule, (), (rule, count, first, last, reason))

struct TradingStop {
  Time at;
  RuleId rule;
  std::string reason;
  OperatorId by;              // empty for an automatic halt
  TradingScope scope;         // the scope in which new entries are blocked
  std::optional<Time> until;  // unset while the halt has no end
};
BOOST_DESCRIBE_STRUCT(TradingStop, (), (at, rule, reason, by, scope, until))

class Denials {
 public:
  static constexpr std::size_t stops_max = 1'000;  // further halts are dropped

  // Whether fold() uses this message type. An entry without any such message can be skipped.
  template <class M>
  static constexpr bool concerns =
      std::same_as<M, RiskRejected> || std::same_as<M, CommandDenied> || std::same_as<M, IntentReleased> ||
      std::same_as<M, TradingHalted> || std::same_as<M, TradingRearmed>;

  void fold(const Entry& entry);

  std::vector<DenialsOfRule> by_rule() const;  // the most frequent first
  const std::vector<TradingStop>& stops() const { return stops_; }

 private:
  void count(RuleId rule, const std::string& reason, Time at);

  std::map<RuleId, DenialsOfRule> rules_;
  std::vector<TradingStop> stops_;
};

// Formats as "OPEN_LIMIT_EXCEEDED: 3 open and 0 pending of 3 allowed", followed by the count if it is above one.
std::string text_of(const DenialsOfRule& denied);
// Formats as "2024-01-03T10:00:00Z DRAWDOWN_EXCEEDED: ..., until ...".
std::string text_of(const TradingStop& stop);

}  // namespace tally
