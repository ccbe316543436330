// The simulated broker of the accounting histories. It keeps the true positions and one balance per currency, and charges
// commissions with a minimum and a cap. It applies facts (corporate actions and payments) to its net position by its own
// arithmetic. It loses no report, so any drift (reconciliation break) is a bug.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "tests/system/account_simulation/scenario.hpp"

namespace tally::account_simulation {

// The products of accounting_universe().
inline const ProductId acme("ACME"), beta_share("BETA"), newco("NEWCO"), beta_call("BETA-C"), beta_put("BETA-P"), future("FUT"),
    perpetual("PERP"), euro_share("SAP"), euro_pair("EURUSD"), fee_coin("BNB");
inline const std::string euro = "EUR";
inline constexpr Time accounting_start{1'705'327'200 * ns_per_s};  // 2024-01-15 14:00 UTC

const Universe& accounting_universe();

// Price x quantity x multiplier in the product's currency, computed without the code under test.
Money traded_value(ProductId product, Price price, Quantity quantity);
// Rounds to the nearest cent, with halves away from zero.
Money nearest_cent(Money amount);
inline Money times_ratio(Money amount, Ratio ratio) { return fraction_of(amount, ratio.units(), Ratio::whole(1).units()); }

class AccountingBroker {
 public:
  struct Order {
    OrderCommanded command;
    Quantity filled{};
    Money value{};
    Money commission{};
    bool open = true;
  };

  explicit AccountingBroker(Time& clock);

  Price price(ProductId product) const { return prices_.at(product); }
  void set_price(ProductId product, Price price) { prices_[product] = price; }
  Quantity position(ProductId product) const { return positions_.at(product); }
  Money equity() const;

  // Applies an event from the account: an order, a cancel, a state query, or a deposit or withdrawal.
  void on_account_event(const Message& event);
  std::vector<ClientOrderId> open_orders() const;
  const Order& order(const ClientOrderId& id) const { return orders_.at(id); }
  void fill(const ClientOrderId& id, Quantity quantity, Random& random);
  void cancel_orders(ProductId product);
  const ExecutionReported* trade(const ExecutionId& execution) const;
  // Corrects a random trade. Returns nullopt if that trade was already corrected.
  std::optional<TradeRevisionReported> correct_some_trade(Random& random);

  // Books a change in the product's currency, or in the account's if `product` is empty.
  void book(ProductId product, Quantity quantity, Money cash);

  bool has_pending_query() const { return !queries_.empty() && !holds_queries_; }
  void hold_queries(bool holds) { holds_queries_ = holds; }
  // The oldest report that was not delivered. A response to a query comes after all others, so it is always current.
  std::optional<Message> next_report();

 private:
  ExecutionReported report_on(const Order& order, ExecutionType type);
  void cancel(Order& order);
  VenueStateReported state_for(const VenueStateRequested& request);

  Time& clock_;
  std::map<ProductId, Price> prices_;
  std::map<ProductId, Quantity> positions_;
  std::map<std::string, Money> cash_;  // with futures at their full notional
  std::map<ClientOrderId, Order> orders_;
  std::vector<ExecutionReported> trades_;
  std::deque<Message> reports_;
  std::deque<VenueStateRequested> queries_;
  std::set<ExecutionId> corrected_;
  bool holds_queries_ = false;
};

}  // namespace tally::account_simulation
