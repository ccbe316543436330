// The netting book's record of protective stops. It exists only in a product that has had a stop instruction.
#pragma once

#include <map>

#include "actors/netting_book/batch.hpp"
#include "messages/stops.hpp"

namespace tally {

struct StopHolder {
  InvestorId investor{};
  SignalSourceId source{};
  Quantity position{};
  bool is_dust = false;
  bool stop_filled = false;  // a stop has reduced the position, so a waiting exit may now exceed it
};
BOOST_DESCRIBE_STRUCT(StopHolder, (), (investor, source, position, is_dust, stop_filled))

// The stop of one source and direction. It lasts while a subscription holds such a position.
struct SourceStop {
  SignalSourceId source{};
  StopTerms terms{};
  std::optional<Time> crossed_at{};  // timestamp of the price that crossed the level. Unset while it is not crossed
  bool triggered = false;
  bool was_placed = false;
  std::optional<Time> unrested_since{};  // when the quantity resting at the broker fell below its target
  std::optional<Time> retry_at{};
  std::uint32_t failures = 0;        // retries since an order last ended without a rejection
  bool refused = false;              // a rejection has raised an alert since `failures` was reset
  std::optional<Time> noticed_at{};  // time of the first check after the crossing
  bool deferred = false;             // too far from the price to rest (distant_stops.hpp)
};
BOOST_DESCRIBE_STRUCT(SourceStop, (),
                      (source, terms, crossed_at, triggered, was_placed, unrested_since, retry_at, failures, refused, noticed_at,
                       deferred))

struct StopOrder {
  Batch batch{};  // its members are the subscriptions that the order protects
  SignalSourceId source{};
  Price level{};
  OperatorId by{};
  Time decided_at{};  // as in StopTerms
  bool accepted = false;

  Direction direction() const { return {static_cast<std::int8_t>(batch.side == Side::sell ? 1 : -1)}; }
  Quantity leaves() const { return quantity_of(batch.leaves(), batch.lot); }
  bool rests() const { return accepted && !batch.in_doubt; }
  bool has_stalled() const { return batch.stalled || batch.in_doubt; }
};
BOOST_DESCRIBE_STRUCT(StopOrder, (), (batch, source, level, by, decided_at, accepted))

struct StopBook {
  ProductId product{};
  std::map<SubscriptionId, StopHolder> holders{};
  std::map<SignalSourceId, StopTerms> offered{};  // the stop terms for each source's next position
  std::vector<SourceStop> stops{};
  std::vector<StopOrder> orders{};  // open orders. A source has several only if its position has grown
  std::vector<StopOrder> ended{};   // kept for late fills, oldest first
  std::uint64_t planned = 0;        // batch number of the last stop order
  std::uint64_t triggers = 0;       // number of StopTriggered events
  bool unsupported = false;         // the venue does not accept stop orders
  bool settling = false;            // subscriptions may respond with an intent, so no stop is placed before the next deadline
  Price quote{};                    // the broker's quote for checking waiting entries, or zero
  std::optional<Time> check_at{};   // time of the next check
  std::optional<Time> asked_at{};   // time of the last StopLevelCrossed, which requests confirmation of the price
  std::uint32_t asks = 0;           // number of consecutive StopLevelCrossed events
  Time refused_until{};             // the market open that follows the last exit rejected outside trading hours
};
BOOST_DESCRIBE_STRUCT(StopBook, (),
                      (product, holders, offered, stops, orders, ended, planned, triggers, unsupported, settling, quote, check_at,
                       asked_at, asks, refused_until))

}  // namespace tally
