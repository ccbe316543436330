// What an account did not do, and why: its denials by rule, and when trading stopped. Folded from its entries, whole or one
// answer.
//
// Ours only: what the risk authority denied, what a subscription could not size, what a book does not order since the venue would
// refuse it, and commands. What a venue refused was rejected.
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
  std::string reason;  // of the last, in English
};
BOOST_DESCRIBE_STRUCT(DenialsOfRule, (), (rule, count, first, last, reason))

struct TradingStop {
  Time at;
  RuleId rule;
  std::string reason;
  OperatorId by;              // empty: the account itself
  TradingScope scope;         // whose openings
  std::optional<Time> until;  // absent: it stands
};
BOOST_DESCRIBE_STRUCT(TradingStop, (), (at, rule, reason, by, scope, until))

class Denials {
 public:
  static constexpr std::size_t stops_max = 1'000;  // later ones are not kept

  // Whether a message can change anything here: an entry without one need not be folded.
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

// "OPEN_LIMIT_EXCEEDED: 3 open and 0 pending of 3 allowed", and how often where it was more than once.
std::string text_of(const DenialsOfRule& denied);
// "2024-01-03T10:00:00Z DRAWDOWN_EXCEEDED: ..., until ..."
std::string text_of(const TradingStop& stop);

}  // namespace tally
