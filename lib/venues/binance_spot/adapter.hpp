// Broker adapter for Binance spot. Orders go through the WebSocket API. Queries fall back to REST while it is disconnected. See
// docs/reference/brokers-binance.md.
#pragma once

#include <map>
#include <memory>
#include <mutex>

#include "venues/binance_spot/networks.hpp"
#include "venues/binance_spot/requests.hpp"
#include "venues/broker.hpp"

namespace tally {

class BinanceSpot : public BrokerAdapter {
 public:
  // `products` come from the account's profile and are used by check(). Throws std::invalid_argument if the settings list a
  // product or symbol twice.
  BinanceSpot(BinanceSettings settings, binance_spot::ApiKey key, std::vector<ProductDefined> products);
  ~BinanceSpot() override;

  void start(BrokerDesk& desk) override;
  void stop() override;
  std::string preview(const OrderCommanded& order) const override;
  std::optional<std::string> place(const OrderCommanded& order) override;
  void cancel(const OrderCancelCommanded& cancel, const DeskOrder& order) override;
  void change(const OrderChangeCommanded& change, const DeskOrder& order) override;
  void proceed(const PlacementDecided& decided) override;
  void restore(const JournalExtracted& extract) override;
  AdapterTerms terms() const override { return {settings_.rules.recv_window_ms}; }
  void ask(const VenueStateRequested& state_request) override;
  HoursReply hours() override;
  std::vector<BrokerCheck> check() override;
  VenueTraits traits() const override { return {is_test_network(settings_.hosts), false, false}; }

 private:
  struct Running;

  const BinanceProduct* product_of(ProductId product) const;

  const BinanceSettings settings_;
  const binance_spot::ApiKey key_;
  const std::vector<ProductDefined> products_;
  std::mutex fee_rates_mutex_;
  std::map<ProductId, std::optional<Ratio>> fee_rates_;
  std::unique_ptr<Running> running_;
};

}  // namespace tally
