// Every reason for which the risk authority says no, in one table. docs/reference/risk-rules.md is this table; a test compares.
//
// The ladder of openings: a batch's rules are asked in the table's order and the first that is broken denies *all*
// openings of the offending direction; then the ladder begins again with what is left, because the rest may net
// differently. Which direction offends: the one that the batch's net order would trade for measures of size, each opening's
// own for the trade picker, both for what concerns the account. What is asked by source denies that source's openings of the
// offending direction and nobody else's. A rule denies each side of each source at most once, so there are at most two
// denials for the account and two a source.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/risk_authority/exposure.hpp"

namespace tally {

// Openings by direction.
struct Sides {
  bool buy = false;
  bool sell = false;

  bool any() const { return buy || sell; }
  friend Sides operator&(Sides a, Sides b) { return {a.buy && b.buy, a.sell && b.sell}; }
};

// What is asked on each side, counted > 0; openings that were denied left out.
struct SideQuantities {
  Quantity buy_close;
  Quantity buy_open;
  Quantity sell_close;
  Quantity sell_open;

  void count(const BatchRow& row) {
    if (row.close > Quantity{}) buy_close += row.close;
    else sell_close -= row.close;
    if (row.open > Quantity{}) buy_open += row.open;
    else sell_open -= row.open;
  }
  void add(const SideQuantities& other) {
    buy_close += other.buy_close;
    buy_open += other.buy_open;
    sell_close += other.sell_close;
    sell_open += other.sell_open;
  }
  Sides openings() const { return {buy_open > Quantity{}, sell_open > Quantity{}}; }
  Quantity buy() const { return buy_close + buy_open; }
  Quantity sell() const { return sell_close + sell_open; }
  Quantity net() const { return buy() - sell(); }   // of the order that would leave
  void deny(Sides sides) {
    if (sides.buy) buy_open = {};
    if (sides.sell) sell_open = {};
  }
};

// One source's part of a batch, and what it has of the product without it.
struct SourceCase {
  SourcePart part;
  SideQuantities asked;
};

// A batch as the ladder sees it.
struct BatchCase {
  const RiskState& state;
  const ProductRisk& product;
  const NettingBatchFormed& batch;
  Time now;
  SideQuantities asked;              // all sources together
  std::vector<SourceCase> sources;   // ascending; empty where no rule asks by source

  BatchCase(const RiskState& state, const NettingBatchFormed& batch, Time now);

  Sides openings() const { return asked.openings(); }
  Quantity net() const { return asked.net(); }
  void deny(Sides sides);                              // everybody's
  void deny(std::size_t source, Sides sides);
  std::size_t place_of(SignalSourceId source) const;   // in `sources`, of one that is there

 private:
  // Where in `sources`, ascending by the symbol's number: texts are compared once a source, not once a row.
  std::vector<std::pair<std::uint32_t, std::size_t>> places_;
};

struct OpeningRule {
  std::string_view id;
  std::string_view meaning;                     // for the reference page
  Sides (*broken)(const BatchCase&);            // by which openings; masked by those that are there
  std::string (*reason)(const BatchCase&);      // English, for a person; called only on denial
  Sides (*broken_by)(const BatchCase&, const SourceCase&) = nullptr;          // the same asked by source
  std::string (*reason_of)(const BatchCase&, const SourceCase&) = nullptr;
};

// By whom a rule is broken: openings of the whole batch, or of some of its sources.
struct Breach {
  const OpeningRule* rule = nullptr;            // none: all may pass
  Sides of_all;
  std::vector<Sides> of_sources;                // as long as BatchCase::sources, or empty
};

// Ascending by precedence.
std::span<const OpeningRule> opening_rules();

// The first rule broken by an opening of the case. A measure that does not fit its number breaks MEASURE_OVERFLOW.
Breach first_broken(const BatchCase& asked);

// Why a command is refused, or an alert raised.
struct NamedRule {
  std::string_view id;
  std::string_view meaning;
};
std::span<const NamedRule> command_rules();
std::span<const NamedRule> alert_rules();

// The names of the limits that are not set, joined by ", ".
std::string missing_limits(const RiskLimits& limits);
// The limits with each fraction converted to an amount at this equity. A limit is missing only if it is not set here.
RiskLimits limits_at_equity(RiskLimits limits, const EquityLimits& fractions, Money equity = {});

// A limit that cannot be meant: a field of RiskLimits, and what is wrong with it.
struct InvalidLimit {
  const char* field;
  const char* why;
};
// The first one; none where all make sense.
std::optional<InvalidLimit> invalid_limit(const RiskLimits& limits);
std::optional<InvalidLimit> invalid_equity_limit(const EquityLimits& limits);

// What the budgets would be after a change; throws std::invalid_argument with what makes no sense.
std::vector<SourceBudget> changed_budgets(const RiskState& state, const ChangeBudgets& change);

// docs/reference/risk-rules.md
std::string rules_page();

// A batch is judged in the cascade that formed it. One that comes later waited for a stopped entity.
constexpr std::int64_t batch_age_ms_max = 5'000;
constexpr std::int64_t reject_alert_count_max = 10'000;   // bounds RiskState::rejections

}  // namespace tally
