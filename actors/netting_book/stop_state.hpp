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
  bool stop_filled = false;  // so its waiting exit may exceed the position
};
BOOST_DESCRIBE_STRUCT(StopHolder, (), (investor, source, position, is_dust, stop_filled))

// The stop of one source and direction. It lasts while a subscription holds such a position.
struct SourceStop {
  SignalSourceId source{};
  StopTerms terms{};
  std::optional<Time> crossed_at{};  // since when the price is beyond the level
  bool triggered = false;
  bool was_placed = false;
  std::optional<Time> unrested_since{};  // since when less rests than should
  std::optional<Time> retry_at{};
  std::uint32_t failures = 0;        // since an order last ended without a rejection
  bool refused = false;              // the same, and an alert was raised
  std::optional<Time> noticed_at{};  // of the first check since `crossed_at`, which is the time of a price
};
BOOST_DESCRIBE_STRUCT(SourceStop, (),
                      (source, terms, crossed_at, triggered, was_placed, unrested_since, retry_at, failures, refused, noticed_at))

struct StopOrder {
  Batch batch{};  // its members are the owners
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
  std::map<SignalSourceId, StopTerms> offered{};  // for each source's next position
  std::vector<SourceStop> stops{};
  std::vector<StopOrder> orders{};  // that may still fill; at most one per source
  std::vector<StopOrder> ended{};   // kept for late fills, oldest first
  std::uint64_t planned = 0;
  std::uint64_t triggers = 0;
  bool unsupported = false;        // the venue takes no stops
  bool settling = false;           // subscriptions may respond with an intent, so no stop is placed before the next deadline
  Price quote{};                   // the broker's, for the waiting entries; zero: none
  std::optional<Time> check_at{};  // of the next deadline
  std::optional<Time> asked_at{};  // of the last StopLevelCrossed
  std::uint32_t asks = 0;          // in a row
  Time refused_until{};            // the end of the last closure in which the broker refused an exit
};
BOOST_DESCRIBE_STRUCT(StopBook, (),
                      (product, holders, offered, stops, orders, ended, planned, triggers, unsupported, settling, quote, check_at,
                       asked_at, asks, refused_until))

}  // namespace tally
