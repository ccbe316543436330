// What an entity waits for in the market: between which bounds prices give it nothing to decide.
//
// It says so as a pure function of its state, in `static void watches(const State&, PriceWatch&)`. Nothing is recorded of what it
// says: a host keeps it (host/shard/price_watches.hpp), and records PriceReached, an input, when prices leave the bounds. So bars
// in which nothing happens cost no entry, however many entities wait.
//
// Where that takes long, `static auto watch_basis(const State&)` says what it follows from: while that is equal, nobody asks
// again.
//
// Law: once it was told of prices, an entity says bounds that hold these prices, or leaves the broken ones out.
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
  Price mark;  // the newest that the entity knows
  // If the bounds are in the account's currency and the product is not: the newest exchange rate that the entity knows. The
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

// A bound on gross worth / (cash + worth).
struct LeverageBound {
  Ratio most{};
  Money cash{};
  bool operator==(const LeverageBound&) const = default;
};

// A new member must also be compared in same_but_for_marks() (host/shard/price_watches.cpp).
// Bounds are of what is held: its worth is the sum of price x quantity x multiplier, its gross worth that of the sizes. Each is
// within them where it equals one.
struct PriceWatch {
  boost::container::small_vector<Watched, 1> held;  // ascending by product; empty: no price matters
  std::optional<Money> worth_least;
  std::optional<Money> worth_most;
  std::optional<Money> gross_most;
  std::optional<Ratio> leverage_most;  // gross worth / (cash + worth)
  Money cash;
  std::optional<Money> stale_most;                     // it judges others by this worth: so far its marks may be off when it does
  std::vector<RecentSplit> splits{};                   // only the risk authority lists them
  std::optional<Time> newest_at{};                     // any later price of the first product is beyond the bounds
  std::optional<LeverageBound> gross_fraction_most{};  // like `leverage_most`, but with other cash
  std::optional<Ratio> move_most{};                    // of each price and rate, as a fraction of the one in `held`; below 1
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
