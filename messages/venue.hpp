// How a simulated venue behaves. A setting of the simulation, recorded like every other, so that a replay of the
// venue's shard needs nothing but its journal.
#pragma once

#include <vector>

#include "messages/configuration.hpp"
#include "messages/market.hpp"

namespace tally {

// At which price of a bar a market order trades:
//   next_open      the open of the first bar that opens after the order arrived
//   same_close     the close of the first bar that closes then, a bar that closes at that very moment included
//   next_close     the close of the first bar that closes later than that
//   high_low_path  where the bar's path is when the order arrives: from the open to the extreme that is nearer to it (the low
//                  where both are as near), to the other one, to the close, a third of the bar's time each
enum class FillModel : std::uint8_t { next_open, same_close, next_close, high_low_path };
BOOST_DESCRIBE_ENUM(FillModel, next_open, same_close, next_close, high_low_path)

struct VenueConfigured {
  static constexpr About about{14, 2, Layer::system, "system.venue", "venue", 1, Speaker::shard, 6, {{{1, 12}}}};
  VenueId venue;
  std::uint64_t seed = 1;               // of every draw
  FillModel fills = FillModel::next_open;
  std::int64_t latency_ms = 0;          // from command to arrival, orders and cancels alike
  std::int64_t half_spread_ticks = 1;   // of the book's top around the last price; 0 would be a locked book
  std::int64_t slippage_ticks = 0;      // a market order trades this much worse than the book's top ...
  Ratio slippage{};                     // ... and this share of the price, rounded up to whole ticks
  Ratio participation{};                // of a bar's volume that one order may take, at least one lot; 0: all it asks for
  Ratio reject_probability{};
  Ratio duplicate_probability{};        // that a report comes twice
  Ratio taker_fee{};                    // of the notional
  Ratio maker_fee{};                    // < 0 is a rebate
  // Amounts are in each product's currency.
  Money per_unit{};                     // commission per share or contract, on top of the two fees; not for currency pairs
  Money per_order_min{};                // the least that an order costs in all, once it has a fill
  Ratio per_order_share_max{};          // the most, as a share of its filled notional; overrides the minimum. 0: no cap
};
BOOST_DESCRIBE_STRUCT(VenueConfigured, (),
                      (venue, seed, fills, latency_ms, half_spread_ticks, slippage_ticks, slippage, participation,
                       reject_probability, duplicate_probability, taker_fee, maker_fee, per_unit, per_order_min,
                       per_order_share_max))

// What an order of this share of a bar's volume costs above the spread and the slippage (actors/simulated_exchange/impact.hpp).
enum class ImpactModel : std::uint8_t { none, volume_share, square_root };
BOOST_DESCRIBE_ENUM(ImpactModel, none, volume_share, square_root)

// How long an order or a cancel is under way (actors/simulated_exchange/latency.hpp).
enum class LatencyModel : std::uint8_t { constant, uniform, normal, recorded };
BOOST_DESCRIBE_ENUM(LatencyModel, constant, uniform, normal, recorded)

// What becomes of an order that arrives during a halt: the venue refuses it, or takes it and lets it wait.
enum class HaltedOrders : std::uint8_t { rejected, held };
BOOST_DESCRIBE_ENUM(HaltedOrders, rejected, held)

// Nothing trades from `from` until before `until`. Cancels go through.
struct VenueHalt {
  ProductId product;  // empty: the whole venue
  Time from;
  Time until;
  HaltedOrders orders = HaltedOrders::rejected;
};
BOOST_DESCRIBE_STRUCT(VenueHalt, (), (product, from, until, orders))

// What moves an order forward in the queue at its price (actors/simulated_exchange/queue.hpp).
//   risk_averse  trades at its price only
//   probability  a share of the cancels too, by how much stands ahead of it and behind
enum class QueueModel : std::uint8_t { risk_averse, probability };
BOOST_DESCRIBE_ENUM(QueueModel, risk_averse, probability)

// The models of a simulated venue beyond VenueConfigured. A venue that was never told of any has none of them, which is what
// every field says at its default.
struct VenueModelsConfigured {
  static constexpr About about{15, 1, Layer::system, "system.venue", "venue", 1};
  VenueId venue;
  ImpactModel impact = ImpactModel::none;
  Ratio impact_coefficient{};
  Ratio impact_share_max{};                // a larger share of the volume counts as this one
  LatencyModel latency = LatencyModel::constant;
  std::int64_t latency_spread_ms = 0;      // uniform: the widest; normal: the standard deviation
  std::vector<std::int64_t> latencies_ns;  // recorded: one of them each
  std::vector<VenueHalt> halts;
  QueueModel queue = QueueModel::risk_averse;
  std::uint32_t queue_power = 1;           // of probability
  std::vector<ProductId> books;            // products that trade in a recorded book, not in bars
};
BOOST_DESCRIBE_STRUCT(VenueModelsConfigured, (),
                      (venue, impact, impact_coefficient, impact_share_max, latency, latency_spread_ms, latencies_ns, halts,
                       queue, queue_power, books))

// A bar that has begun. Until its BarObserved, the simulated venue fills market orders as they arrive instead of at the bar's end.
// Only the venue receives it, so no strategy and no account learns the later prices early.
struct BarOpened {
  static constexpr About about{380, 1, Layer::market, "system.venue", "product closed_at", all_fields, Speaker::shard, 7};
  ProductId product;
  QuoteBar prices;
  Quantity volume;
  Time opened_at;
  Time closed_at;
};
BOOST_DESCRIBE_STRUCT(BarOpened, (), (product, prices, volume, opened_at, closed_at))

}  // namespace tally
