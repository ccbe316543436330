// The account simulation's broker, which keeps the true cash and positions. It records every balance change, and whether the
// change has been reported to the account. Reports wait in an outbox, so that they can be delayed, reordered, repeated or lost.
//
// An "account state" is the broker's response to a reconciliation query. A fact reports a change that belongs to no order.
#pragma once

#include <map>
#include <set>

#include "tests/system/account_simulation/market_record.hpp"
#include "tests/system/account_simulation/scenario.hpp"

namespace tally::account_simulation {

using BookingKey = std::pair<InvestorId, IdempotencyKey>;  // identifies a deposit or a payout

struct Balances {
  Money cash;
  std::map<ProductId, Quantity> positions;

  Quantity position(ProductId product) const;
  void add(ProductId product, Quantity quantity, Money amount);
};

struct BrokerOrder {
  OrderCommanded command;
  Quantity filled;
  ExecutionType status = ExecutionType::accepted;  // `trade` once it is filled completely
  bool is_too_far = false;                         // a protective stop that was rejected by the price band

  bool open() const { return status == ExecutionType::accepted; }
  Quantity leaves() const { return command.quantity - filled; }
};

struct BrokerTrade {
  ExecutionReported report;  // as first reported
  Quantity fee_in_kind;
  Money foreign_fee;  // the value of a fee in another asset
  Price price;        // after corrections
  bool busted = false;
  bool is_from_account_order = true;
  std::size_t change = 0;  // the index of its balance change

  Quantity gross() const { return report.side == Side::buy ? report.last_quantity : -report.last_quantity; }
};

struct BrokerReport {
  Message body;
  std::optional<std::size_t> change{};  // the balance change that it reports
  ExecutionId trade{};                  // reports on one trade keep their order
  std::size_t changes_before = 0;       // account states only: the number of balance changes included
  bool overtakes = false;               // account states only: may arrive before earlier facts and revisions
  bool lost = false;                    // trades only: is reported only as part of an account state
  std::uint64_t delivery = 0;           // identifies it while its predecessors are delivered
};

enum class FeeKind : std::uint8_t { cash, in_kind, other_asset };

class ModelBroker {
 public:
  static constexpr const char* other_asset = "BNB";
  static constexpr std::int64_t other_asset_price = 600;
  static constexpr std::int64_t slippage_ticks_max = 2;

  // Every action advances `clock` a little, so that no two have the same timestamp.
  ModelBroker(const Scenario& scenario, Time& clock);

  // ---- the market
  Price price(ProductId product) const { return prices_.at(product); }
  void set_price(ProductId product, Price price) { market_.offer(product, prices_[product] = price, clock_); }
  // Orders are queued meanwhile. The opening price values positions only once set_price() has published it.
  void close_market(ProductId product, const MarketClosure& closure, Price opening_price) {
    market_.close(product, closure);
    market_.offer(product, opening_price, closure.opens_at);
  }
  const MarketRecord& market() const { return market_; }
  bool is_within_stop_band(ProductId product, Price level) const;
  void remove_stop_band() { stop_band_percent_ = 0; }

  // ---- requests from the account, which fail at random unless `reliable` is set
  void place(const OrderCommanded& command, Random& random, bool reliable);
  void cancel(const OrderCancelCommanded& command, Random& random, bool reliable);
  void change(const OrderChangeCommanded& command, Random& random, bool reliable);
  void query(const VenueStateRequested& request) { queries_.push_back(request); }

  // ---- the broker's own actions
  std::vector<ClientOrderId> open_orders() const;
  const BrokerOrder& order(const ClientOrderId& id) const { return orders_.at(id); }
  // Trades up to `quantity` if the market allows it. A cash venue cancels an order that the balances do not cover.
  void fill(const ClientOrderId& id, Quantity quantity, Random& random);
  void close(const ClientOrderId& id, ExecutionType final_status);
  // Trades without an order of the account, and reports it as a fact or as the trade of an unknown order.
  void liquidate(ProductId product, Quantity quantity, Price price, Money fee, bool as_fact);
  void book_cash(ProductId product, Money amount, const std::string& cause);
  // Busts a trade or corrects its price. `entered_by_operator`: an operator enters it. False if a cash venue could not reverse
  // it.
  bool revise(const ExecutionId& execution, std::optional<Price> price, bool entered_by_operator);
  // Changes the balances without a report.
  void change_silently(ProductId product, Quantity quantity, Money amount);
  bool has_queries() const { return !queries_.empty(); }
  void respond_to_query(bool complete, bool overtakes);

  // ---- deposits (positive) and withdrawals
  void transfer(Money amount);
  void delay_transfer(const BookingKey& booking, Money amount);  // hides the transfer just made from the balance
  void complete_transfer(const BookingKey& booking);
  const std::map<BookingKey, Money>& in_transit() const { return in_transit_; }
  // Whether an unreported change happens to have the amount of this transfer in transit.
  bool has_unreported_change_of_same_amount(const BookingKey& booking) const {
    return silent_amounts_.contains(abs(in_transit_.at(booking)));
  }

  // ---- reports
  std::vector<BrokerReport>& outbox() { return outbox_; }
  // Returns the index of a report that must be delivered before the one at `index`, if there is one.
  std::optional<std::size_t> predecessor_of(std::size_t index) const;
  // Removes a report from the outbox for delivery.
  BrokerReport pop_report(std::size_t index);
  void lose_report(std::size_t index);

  // ---- the broker's true records
  const Balances& balances() const { return balances_; }
  const Balances& reported() const { return reported_; }  // the sum of the changes that were reported to the account
  const std::vector<BrokerTrade>& trades() const { return trades_; }
  const BrokerTrade* trade(const ExecutionId& execution) const;
  const std::vector<VenueFactReported>& facts() const { return facts_; }
  std::size_t change_count() const { return changes_.size(); }
  // Whether anything happened that the account's own orders and the reports delivered in order do not explain.
  bool has_cause_for_drift() const { return cause_for_drift_; }

  // ---- the balance changes that the account can know of
  // The account's equity, before losses that it cannot know of yet.
  Money knowable_equity() const;
  bool is_verified(std::size_t change) const { return change < verified_count_; }
  void mark_unknown(std::size_t change) { changes_[change].known_to_account = false; }
  void mark_verified(std::size_t changes);  // a reconciliation covered this many changes
  void forget_unverified();                 // the account has lost an input

 private:
  struct BalanceChange {
    ProductId product;
    Quantity quantity;
    Money cash;
    bool reported = false;
    bool known_to_account = false;  // the account could have learned of it, from a report or a reconciliation
  };

  Time next_timestamp();
  std::size_t apply_change(ProductId product, Quantity quantity, Money cash);
  void mark_reported(std::size_t change);
  ExecutionReported report_on(const BrokerOrder& order, ExecutionType type);
  std::optional<Price> trade_price(const BrokerOrder& order, Random& random) const;
  ExecutionId next_id(const char* prefix) { return ExecutionId(prefix + std::to_string(changes_.size())); }

  const Scenario& scenario_;
  Time& clock_;
  std::int64_t stop_band_percent_ = scenario_.stop_band_percent;
  std::map<ProductId, Price> prices_;
  MarketRecord market_;
  Balances balances_;
  Balances reported_;
  std::vector<BalanceChange> changes_;
  std::size_t verified_count_ = 0;
  std::map<ClientOrderId, BrokerOrder> orders_;
  std::vector<BrokerTrade> trades_;
  std::vector<VenueFactReported> facts_;
  std::vector<VenueStateRequested> queries_;
  std::map<BookingKey, Money> in_transit_;
  std::set<Money> silent_amounts_;
  std::vector<BrokerReport> outbox_;
  std::vector<BrokerReport> lost_stop_ends_;  // reported again after the next account state, as an adapter's lookup does
  bool cause_for_drift_ = false;
};

}  // namespace tally::account_simulation
