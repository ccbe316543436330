// Messages for importing investors' opening balances and for closing an investor's account. They move no money themselves. The
// deposits, allotments, PositionsConverted events and withdrawals that follow them do.
#pragma once

#include "messages/accounting.hpp"

namespace tally {

inline constexpr std::size_t opening_rows_max = 2'000;  // keeps the command below the control socket's limit

// One row of the import table: cash, a tax lot, a high-water mark, or several of these.
struct OpeningRow {
  static constexpr std::size_t required = 1;  // number of leading fields that JSON requires
  InvestorId investor;
  Money cash{};
  std::string currency{};  // currency of `cash`, or empty for the account currency
  ProductId product{};     // empty: the row has no lot
  Quantity quantity{};     // < 0: short
  Price cost{};            // per unit, in the product's currency
  Time opened_at{};
  std::optional<Price> price{};   // values the product if the account has no recent mark
  SubscriptionId subscription{};  // takes over the lot; empty: it is kept outside every strategy
  std::optional<Money> high_water_mark{};
  std::optional<Money> total_cost{};  // unsigned cost of the whole lot. It overrides `cost`
};
BOOST_DESCRIBE_STRUCT(OpeningRow, (),
                      (investor, cash, currency, product, quantity, cost, opened_at, price, subscription, high_water_mark,
                       total_cost))

// ---- commands ----
// Books the assets that investors already own at the broker. The whole import is denied if any row is invalid.
struct ImportBalances {
  static constexpr About about{450, 1, Layer::command, "pnl.ledger", "key", 3, Speaker::person, 7};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  std::vector<OpeningRow> rows;
  // Skips reconciliation with the broker. Any difference remains as a drift (reconciliation break).
  bool allow_difference = false;
};
BOOST_DESCRIBE_STRUCT(ImportBalances, (), (key, by, rows, allow_difference))

// Deactivates the investor's subscriptions, exits their positions, charges their fees and pays out the rest.
struct CloseInvestor {
  static constexpr About about{451, 1, Layer::command, "pnl.ledger", "investor key", 3, Speaker::person, 7};
  static constexpr CommandNeeds needs{PriceScope::investor, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  Money minimum_unit = one_cent;
};
BOOST_DESCRIBE_STRUCT(CloseInvestor, (), (key, by, investor, minimum_unit))

// ---- events ----
// The opening balance of one subscription. Amounts are in `currency`, except for `capital`.
struct OpeningHolding {
  SubscriptionId subscription;
  ProductId product;
  std::string currency{};          // empty: the account's
  std::vector<OpeningLot> lots{};  // oldest first
  Price price{};
  Money market_value{};
  Money foreign_value{};  // position plus foreign cash. Zero for a holding in the account currency
  Money capital{};        // the part of the investor's equity that is allotted to it
};
BOOST_DESCRIBE_STRUCT(OpeningHolding, (), (subscription, product, currency, lots, price, market_value, foreign_value, capital))

struct OpeningBalance {
  InvestorId investor;
  Money equity{};
  Money high_water_mark{};  // at least the equity
  std::vector<OpeningHolding> holdings{};
};
BOOST_DESCRIBE_STRUCT(OpeningBalance, (), (investor, equity, high_water_mark, holdings))

// The treasury (the entity that books non-trade cash flows) has accepted and valued the whole import table.
struct BalancesImported {
  static constexpr About about{452, 1, Layer::system, "pnl.ledger", "key", all_fields, Speaker::shard, 7};
  IdempotencyKey key;
  OperatorId by;
  std::uint64_t digest = 0;          // hash of the command, to recognize a retry
  std::vector<OpeningBalance> rows;  // ascending by investor
  Time at;
};
BOOST_DESCRIBE_STRUCT(BalancesImported, (), (key, by, digest, rows, at))

// The investor has the equity as cash, and a subscription for each holding. The treasury then books the lots.
struct InvestorOpened {
  static constexpr About about{453, 1, Layer::system, "pnl.ledger", "investor key", all_fields, Speaker::shard, 7};
  IdempotencyKey key;
  InvestorId investor;
  OpeningBalance balance;
};
BOOST_DESCRIBE_STRUCT(InvestorOpened, (), (key, investor, balance))

// Starts closing an investor. It is emitted again, without an operator, if departing investors' fractional positions were pooled
// into a whole lot that must now be sold.
struct InvestorClosingStarted {
  static constexpr About about{454, 1, Layer::system, "pnl.ledger", "investor key", all_fields, Speaker::shard, 7};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  std::vector<SubscriptionId> subscriptions;
  Money minimum_unit = one_cent;
  Time at;
};
BOOST_DESCRIBE_STRUCT(InvestorClosingStarted, (), (key, by, investor, subscriptions, minimum_unit, at))

// A closing investor's subscription has no position left that can be traded.
struct SubscriptionExited {
  static constexpr About about{455, 1, Layer::system, "pnl.ledger", "subscription key", all_fields, Speaker::shard, 7};
  IdempotencyKey key;
  InvestorId investor;
  SubscriptionId subscription;
};
BOOST_DESCRIBE_STRUCT(SubscriptionExited, (), (key, investor, subscription))

struct InvestorClosed {
  static constexpr About about{456, 1, Layer::system, "pnl.ledger", "investor key", all_fields, Speaker::shard, 7};
  IdempotencyKey key;
  InvestorId investor;
  Money paid;
  Money remaining;  // equity that could not be paid yet, and is still the investor's; < 0: the investor owes it
  Time at;
};
BOOST_DESCRIBE_STRUCT(InvestorClosed, (), (key, investor, paid, remaining, at))

// A closed investor is owed more money, because their cost reserve was released or late income arrived. The closing procedure
// runs again under this key.
struct LeaverPayoutDue {
  static constexpr About about{570, 1, Layer::system, "pnl.payout", "investor key", all_fields, Speaker::shard, 9};
  IdempotencyKey key;
  InvestorId investor;
  Money minimum_unit = one_cent;
};
BOOST_DESCRIBE_STRUCT(LeaverPayoutDue, (), (key, investor, minimum_unit))

}  // namespace tally
