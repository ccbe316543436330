// Test fixture: the Binance adapter connected to the mock venue, either in virtual time without a socket or over TLS on loopback.
// Both variants have this interface, so each test is written once.
#pragma once

#include <memory>

#include "tests/lib/binance_spot/desk.hpp"
#include "tests/lib/binance_spot/venue.hpp"
#include "venues/binance_spot/settings.hpp"

namespace tally::test {

BinanceSettings quick_settings();
OrderCommanded order_of(const std::string& id, Side side, const std::string& quantity, const std::string& limit = {});

class Rig {
 public:
  virtual ~Rig() = default;

  SpotVenue venue;

  virtual MemoryDesk& desk() = 0;
  // Simulates a crash and restart of the broker process, which keeps its order records.
  virtual void restart() = 0;
  // Runs until the condition holds. Returns false if it does not within `seconds`.
  virtual bool run_until(const std::function<bool()>& condition, int seconds = 15) = 0;

  ClientOrderId place(const OrderCommanded& order);
  ClientOrderId buy(const std::string& quantity, const std::string& limit = {});
  ClientOrderId sell(const std::string& quantity, const std::string& limit = {});
  void cancel(const ClientOrderId& order);
  void change(const ClientOrderId& order, std::uint32_t number, const std::string& limit);  // an empty limit means a market order
  void advance_ms(int ms);
  // Waits for the order to end, and checks its final status.
  bool ends_with_status(const ClientOrderId& order, const std::string& expected_status);
  // Queries the venue's state and checks that it is complete and exactly matches the totals of the adapter's reports. Also checks
  // that no order was placed twice, and that both sides have the same open orders.
  void check_books_match();
  // Queries the account's state at the venue through the adapter.
  VenueStateReported query_state();
  virtual HoursReply hours() { return {}; }

 protected:
  virtual void send(const OrderCommanded& order) = 0;
  virtual void send(const OrderCancelCommanded& cancel, const DeskOrder& order) = 0;
  virtual void send(const OrderChangeCommanded& change, const DeskOrder& order) = 0;
  virtual void send(const VenueStateRequested& state_request) = 0;

 private:
  int orders_ = 0;
  std::uint64_t state_requests_ = 0;
};

std::unique_ptr<Rig> virtual_rig(const BinanceSettings& settings = quick_settings());
std::unique_ptr<Rig> loopback_rig(const BinanceSettings& settings = quick_settings());

}  // namespace tally::test
