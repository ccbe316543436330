// Status of a broker process, as shown by `tally broker status`.
#pragma once

#include <string>
#include <vector>

#include "venues/broker.hpp"

namespace tally {

struct StandingOrder {
  ClientOrderId order;
  VenueOrderId venue_order;
  ProductId product;
  Side side = Side::buy;
  OrderType type = OrderType::market;
  Price limit;
  Quantity quantity;
  Quantity filled;
  Time commanded_at;
};
BOOST_DESCRIBE_STRUCT(StandingOrder, (), (order, venue_order, product, side, type, limit, quantity, filled, commanded_at))

struct BrokerStatus {
  std::string venue;
  AccountId account;
  bool running = false;
  bool live = false;  // false in a dry run, which sends no orders
  bool connected = false;
  Time since;                             // when `connected` last changed; zero if the process is not running
  std::string why;                        // reason for being disconnected
  Time last_report;                       // zero if the broker has sent no report
  std::vector<StandingOrder> orders;      // open orders
  std::vector<VenuePosition> positions;   // sum of the recorded fills
  std::vector<AlertTriggered> notes;      // the most recent alerts, oldest first
  std::optional<CatchUpStep> catch_up{};  // this field and the following are absent if the process is not running
  std::optional<std::vector<StuckProduct>> stuck{};
  std::optional<std::string> low_margin{};         // the text of the alert MARGIN_LOW while it applies, or else empty
  std::optional<std::string> key_expires{};        // an ISO time; empty if the API key does not expire
  std::optional<std::int64_t> failing_ms{};        // how long all queries have been failing
  std::optional<std::int64_t> nightly_pause_ms{};  // these two as in AdapterTerms
  std::optional<std::int64_t> fact_delay_ms{};
};
BOOST_DESCRIBE_STRUCT(BrokerStatus, (),
                      (venue, account, running, live, connected, since, why, last_report, orders, positions, notes, catch_up,
                       stuck, low_margin, key_expires, failing_ms, nightly_pause_ms, fact_delay_ms))

std::vector<StandingOrder> standing_orders(const std::vector<DeskOrder>& open);

}  // namespace tally
