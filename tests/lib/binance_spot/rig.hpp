// An account at the tests' venue, in one of two ways: in virtual time without a socket, or over TLS on loopback. What is tried is
// said once, and holds for both.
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
  // The process ends without a word, and another begins with the same record.
  virtual void restart() = 0;
  // Lets time pass until then; false after so many seconds.
  virtual bool until(const std::function<bool()>& condition, int seconds = 15) = 0;

  ClientOrderId place(const OrderCommanded& order);
  ClientOrderId buy(const std::string& quantity, const std::string& limit = {});
  ClientOrderId sell(const std::string& quantity, const std::string& limit = {});
  void cancel(const ClientOrderId& order);
  void change(const ClientOrderId& order, std::uint32_t number, const std::string& limit);  // empty: to the market
  void pass(int ms);
  bool ends(const ClientOrderId& order, const std::string& how);
  // Asks the venue for everything: the answer is whole, and says what the desk's messages add up to, to the last unit; no order
  // was placed twice, and both know of the same open ones.
  void agree();
  VenueStateReported ask();
  virtual HoursReply hours() { return {}; }

 protected:
  virtual void send(const OrderCommanded& order) = 0;
  virtual void send(const OrderCancelCommanded& cancel, const DeskOrder& order) = 0;
  virtual void send(const OrderChangeCommanded& change, const DeskOrder& order) = 0;
  virtual void send(const VenueStateRequested& question) = 0;

 private:
  int orders_ = 0;
  std::uint64_t questions_ = 0;
};

std::unique_ptr<Rig> virtual_rig(const BinanceSettings& settings = quick_settings());
std::unique_ptr<Rig> loopback_rig(const BinanceSettings& settings = quick_settings());

}  // namespace tally::test
