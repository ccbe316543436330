// A price watch: the bounds within which price changes need no decision from an entity.
//
// An entity computes its watch as a pure function of its state, in `static void watches(const State&, PriceWatch&)`. Watches are
// not journaled. The host keeps them (host/shard/price_watches.hpp), and records a PriceReached input when prices leave the
// bounds. Uneventful bars therefore cost no journal entry, however many entities are watching.
//
// If watches() is expensive, the entity can define `static auto watch_basis(const State&)` to return the values that the watch
// depends on. The host recomputes the watch only when they change.
//
// Invariant: after an entity has received prices, its new watch either contains these prices or omits the breached bounds.
#pragma once

#include <boost/container/small_vector.hpp>
#include <concepts>
#include <optional>
#include <vector>

#include "messages/market.hpp"

namespace tally {

struct Watched {
  ProductId product;
  Quantity quantity;  // signed
  Multiplier multiplier;
  Price mark;  // the newest price that the entity has received
  // The entity's newest exchange rate. It is set only if the bounds are in the account's currency and the product is not. The
  // market value is then (price x quantity x multiplier + foreign_cash) x rate, at the rate that comes with each price.
  Price rate{};
  Money foreign_cash{};
  bool operator==(const Watched&) const = default;
};

// The newest split of a product. The host converts each price up to its effective time before an entity receives it.
struct RecentSplit {
  ProductId product;
  Time effective_at;
  std::int64_t new_shares = 1;
  std::int64_t old_shares = 1;
  bool operator==(const RecentSplit&) const = default;
};
BOOST_DESCRIBE_STRUCT(RecentSplit, (), (product, effective_at, new_shares, old_shares))

// An upper bound on gross exposure / (cash + net market value).
struct LeverageBound {
  Ratio most{};
  Money cash{};
  bool operator==(const LeverageBound&) const = default;
};

// Inclusive bounds on the holdings. "Worth" is their net market value, the sum of price x quantity x multiplier. "Gross" is the
// sum of the absolute values.
// A new member must also be compared in same_but_for_marks() (host/shard/price_watches.cpp).
struct PriceWatch {
  boost::container::small_vector<Watched, 1> held;  // sorted by product. If empty, no price is watched
  std::optional<Money> worth_least;
  std::optional<Money> worth_most;
  std::optional<Money> gross_most;
  std::optional<Ratio> leverage_most;  // limit on gross exposure / (cash + net market value)
  Money cash;
  std::optional<Money> stale_most;                     // the valuation error from stale marks that the entity's checks tolerate
  std::vector<RecentSplit> splits{};                   // only the risk authority lists them
  std::optional<Time> newest_at{};                     // any later price of the first product is beyond the bounds
  std::optional<LeverageBound> gross_fraction_most{};  // like `leverage_most`, but with its own cash amount
  std::optional<Ratio> move_most{};  // largest relative move of a price or rate from its value in `held`. Below 1
  bool operator==(const PriceWatch&) const = default;
};

template <class E>
concept HasWatchBasis = requires(const typename E::State& state) {
  E::watch_basis(state);
};
template <class E>
concept WatchesPrices = requires(const typename E::State& state, PriceWatch& out) {
  E::watches(state, out);
};

}  // namespace tally
