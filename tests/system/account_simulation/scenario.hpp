// One simulated history: the account's settings and its steps, all drawn from one seed.
//
// A step is a generator with a seed of its own. It chooses its arguments from the state that it finds, so any subset of the steps
// is a valid history too. Shrinking relies on that.
#pragma once

#include <string>
#include <vector>

#include "messages/message.hpp"
#include "tests/actors/account/history.hpp"

namespace tally::account_simulation {

using account::Random;

struct Step {
  std::size_t generator = 0;  // index in generators(), accounting_generators() or payment_generators()
  std::uint64_t seed = 0;
};

struct Scenario {
  std::uint64_t seed = 0;
  // Run the accounting simulation: weeks of corporate actions and fees at a reliable broker. It ignores the venue's settings.
  bool accounting = false;
  bool payments = false;        // run the payment simulation, which uses only `wire_fees` and `plans`
  bool spot = false;            // a cash venue, which allows neither shorts nor credit; otherwise a margin venue
  bool reports_cash = true;     // the broker's account state includes its balance
  bool slow_transfers = false;  // deposits and withdrawals may reach the broker late
  bool wire_fees = false;
  bool confirms_early = false;         // the operator confirms each payout at once, even if it has not left
  bool has_guarantor = false;          // the first investor covers the others' negative equity
  bool closes_out = false;             // the margin close-out is enabled
  bool needs_cover = false;            // the investors do not share a shortfall
  bool checks_bookings = false;        // a reconciliation follows each step that books cash
  bool plans = false;                  // the steps include investment plans
  bool has_stops = false;              // the steps include protective stops
  int promptness = 100;                // percentage of steps after which the broker fills and reports everything
  std::int64_t stop_band_percent = 0;  // the broker rejects a protective stop that is further from the price. Zero: no limit
  std::int64_t reconcile_every_ms = 0;
  std::int64_t reconcile_overlap_ms = 0;
  std::vector<Step> steps;
};

Scenario scenario_of(std::uint64_t seed);
// Like scenario_of(), but at a margin broker, with the close-out enabled and more price gaps.
Scenario close_out_scenario_of(std::uint64_t seed);
// Like scenario_of(), but markets close, and open after a gap.
Scenario night_scenario_of(std::uint64_t seed);
// Like scenario_of(), but at a margin broker, where only a guarantor allows shorts and leverage.
Scenario cover_scenario_of(std::uint64_t seed);
// Like scenario_of(), but the host reports broken invariants instead of failures. The last step accepts them.
Scenario findings_scenario_of(std::uint64_t seed);
// As on a live node, a deposit or a confirmed payout requests a reconciliation. Transfers are slow.
Scenario booking_scenario_of(std::uint64_t seed);

// The names that all scenarios use.
struct Universe {
  AccountId account;
  OperatorId operator_name;
  std::vector<ProductDefined> products;  // a coin, a stock, and three futures on one underlying
  std::vector<Price> first_prices;       // in the order of `products`
  std::vector<ProductId> futures;
  std::vector<InvestorId> investors;  // the first one is the guarantor, if there is one
  std::vector<SignalSourceId> sources;
  std::vector<SubscriptionId> subscriptions;

  const ProductDefined& definition(ProductId product) const;
};

const Universe& universe();

// Price x quantity x the product's multiplier, computed without the code under test.
Money market_value(ProductId product, Price price, Quantity quantity);

// `value` x `numerator` / `denominator`, rounded towards zero.
template <class Number>
Number fraction_of(Number value, std::int64_t numerator, std::int64_t denominator) {
  return Number::from_units(static_cast<typename Number::rep>(Int128{value.units()} * numerator / denominator));
}

// `value` rounded towards zero to a multiple of `step`.
template <class Number>
Number multiple_of(Number value, Number step) {
  return Number::from_units(value.units() - value.units() % step.units());
}

// Thrown by the first check that fails.
struct Violation {
  std::string invariant;
  std::string detail;
};

inline std::string word(std::string_view text) { return std::string(text); }
template <class Value>
requires requires(const Value& value) { value.text(); }
std::string word(const Value& value) { return std::string(value.text()); }

// The arguments' texts, separated by spaces.
template <class... Values>
std::string sentence(const Values&... values) {
  std::string text;
  ((text += (text.empty() ? "" : " ") + word(values)), ...);
  return text;
}

template <class... Values>
[[noreturn, gnu::cold, gnu::noinline]] void violate(std::string_view invariant, const Values&... detail) {
  throw Violation{std::string(invariant), sentence(detail...)};
}

}  // namespace tally::account_simulation
