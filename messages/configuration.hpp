// Configuration enters a shard as an event with its content, so that a replay needs no file.
#pragma once

#include <optional>

#include "messages/market.hpp"

namespace tally {

inline constexpr Ratio default_price_jump_factor = Ratio::from_units(1'500'000'000);
inline constexpr std::int64_t default_cash_transit_ms = 5 * (ns_per_day / ns_per_ms);
inline constexpr std::int64_t default_rate_age_ms_max = 4 * (ns_per_day / ns_per_ms);  // covers a long weekend
inline constexpr std::int64_t default_mark_age_ms_max = 5 * (ns_per_day / ns_per_ms);

// The broker's yearly rates on the account's balance in one currency.
struct InterestTerms {
  static constexpr std::size_t required = 0;  // in JSON
  std::string currency{};                     // empty: the account's
  Ratio credit_rate{};
  Ratio debit_rate{};
  Money threshold{};  // only the balance above this earns interest
  std::int64_t days_per_year = 360;
  bool operator==(const InterestTerms&) const = default;
};
BOOST_DESCRIBE_STRUCT(InterestTerms, (), (currency, credit_rate, debit_rate, threshold, days_per_year))

// The positions with which an investor can lose more than their equity. They are loans from the other investors.
struct LoanKinds {
  bool shorts = false;
  bool leverage = false;

  bool any() const { return shorts || leverage; }
  bool operator==(const LoanKinds&) const = default;
};
BOOST_DESCRIBE_STRUCT(LoanKinds, (), (shorts, leverage))

struct AccountConfigured {
  static constexpr About about{
      10, 4, Layer::system, "system.account", "account", 5, Speaker::shard, 12, {{{1, 5}, {2, 6}, {6, 15}}}};
  AccountId account;
  VenueId venue;
  std::string currency;      // e.g. "USD"
  Money minimum_unit;        // smallest amount that can be paid out, e.g. 0.01
  std::int64_t reconcile_every_ms = 0;   // 0: only on start, reconnect and request
  std::int64_t reconcile_overlap_ms = 0; // asks for executions since the last clean comparison less this; 0: for all each time
  std::optional<InvestorId> guarantor{};                   // bears other investors' shortfalls first
  Ratio price_jump_factor = default_price_jump_factor;     // a move by this factor may be a stock split
  std::int64_t cash_transit_ms = default_cash_transit_ms;  // how long a transfer may take to show in the broker's balance
  std::int64_t rate_age_ms_max = default_rate_age_ms_max;  // an older exchange rate denies entries and withdrawals
  std::int64_t mark_age_ms_max = default_mark_age_ms_max;  // an older price of a held product delays the charging of fees
  std::string time_zone{};                                 // of days, months and statements; empty: UTC
  std::vector<InterestTerms> interest{};                   // accrues daily
  bool awaits_postings = false;             // accrued interest and borrow fees wait for the broker's amount; false: paid monthly
  std::optional<InvestorId> charges_to{};   // bears account charges alone, usually the manager
  LoanKinds needs_cover{};                  // the investors do not share their shortfall, so they need the close-out or a guarantor
};
BOOST_DESCRIBE_STRUCT(AccountConfigured, (),
                      (account, venue, currency, minimum_unit, reconcile_every_ms, reconcile_overlap_ms, guarantor,
                       price_jump_factor, cash_transit_ms, rate_age_ms_max, mark_age_ms_max, time_zone, interest, awaits_postings,
                       charges_to, needs_cover))

enum class ContractKind : std::uint8_t { future, call, put };
BOOST_DESCRIBE_ENUM(ContractKind, future, call, put)

// The end of a future or an option.
struct ContractTerms {
  static constexpr std::size_t required = 2;  // in JSON
  ContractKind kind = ContractKind::future;
  Time expires_at;
  ProductId underlying{};     // of an option
  Price strike{};
  bool cash_settled = false;  // an option that is in the money pays its intrinsic value instead of delivering
  bool operator==(const ContractTerms&) const = default;
};
BOOST_DESCRIBE_STRUCT(ContractTerms, (), (kind, expires_at, underlying, strike, cash_settled))

// The broker debits no notional for the product. Each subscription covers the larger of these amounts for its own position.
struct MarginTerms {
  static constexpr std::size_t required = 0;  // in JSON
  Money per_contract{};
  Ratio fraction{};  // of the notional
  bool operator==(const MarginTerms&) const = default;
};
BOOST_DESCRIBE_STRUCT(MarginTerms, (), (per_contract, fraction))

// Reaches the product's signal and netting book, the risk authority and the venue. A book's own settings stand here,
// because what one account has of them is one a product (a topology names entities, it cannot enumerate them).
struct ProductDefined {
  static constexpr About about{11, 3, Layer::system, "system.product", "product", 8, Speaker::shard, 6, {{{1, 8}, {3, 9}}}};
  ProductId product;
  Quantity lot;              // smallest quantity step the venue accepts
  Price tick;
  std::int64_t multiplier = 1;  // currency units per price point and unit of quantity
  Money minimum_unit;           // of the currency it settles in, e.g. 0.01
  std::int64_t netting_window_ms = 0;    // netting.windowMs; 0 nets what one entry brings
  std::int64_t mid_wait_ms = 5'000;      // netting.midWaitMs
  std::int64_t mid_age_ms_max = 5'000;   // an older mid is stale
  bool negative_prices = false;          // it may trade at zero and below, as oil and power do
  std::int64_t dedupe_ttl_days = 7;      // dedupe.ttlDays: how long signal keys and executions are remembered
  Ratio contract_size{};                 // a multiplier that is not whole (messages/multiplier.hpp)
  std::string currency{};                // of its prices; empty: the account's
  std::string base_currency{};           // set for a currency pair: a position in it is cash in this currency
  std::optional<MarginTerms> margin{};
  std::optional<ContractTerms> contract{};
  std::optional<Ratio> borrow_rate{};    // per year; the fee accrues daily while the account is net short
  std::string isin{};
  ProductId conversion_pair{};           // the pair that converts its currency; empty: none
  Quantity conversion_lot{};
  ProductId rate_product{};              // its price is the exchange rate of `currency`
  bool rate_inverted = false;            // that price is the account's currency in `currency`
};
BOOST_DESCRIBE_STRUCT(ProductDefined, (),
                      (product, lot, tick, multiplier, minimum_unit, netting_window_ms, mid_wait_ms, mid_age_ms_max,
                       negative_prices, dedupe_ttl_days, contract_size, currency, base_currency, margin, contract, borrow_rate,
                       isin, conversion_pair, conversion_lot, rate_product, rate_inverted))

// The account's hard limits. A limit that is not set denies every opening it would have judged.
struct RiskLimits {
  static constexpr std::size_t required = 0;       // in JSON; each may be absent
  std::optional<Quantity> position_max;            // |net position| of the account per product
  std::optional<Quantity> order_quantity_max;
  std::optional<Money> order_notional_max;
  std::optional<Money> gross_notional_max;         // sum over products of |position| x mark
  std::optional<Ratio> leverage_max;               // gross notional / equity
  std::optional<Ratio> drawdown_max;               // of the highest equity, deposits taken out
  std::optional<Money> daily_loss_max;             // realized and unrealized, per UTC day
  std::optional<std::int64_t> open_positions_max;  // tradepicker.maxOpenPositions
  bool sell_requires_long = false;                 // tradepicker.sellRequiresLong
  bool allow_short = true;                         // tradepicker.allowShort
  bool reserve_on_open = true;                     // tradepicker.reserveOnOpen
  std::int64_t reservation_ttl_ms = 300'000;       // tradepicker.reservationTtlMs
  std::int64_t mark_age_ms_max = 120'000;          // an opening on an older mark is denied
  std::int64_t reject_alert_count = 10;            // this many rejections ...
  std::int64_t reject_alert_window_ms = 60'000;    // ... within this raise an alert
};
BOOST_DESCRIBE_STRUCT(RiskLimits, (),
                      (position_max, order_quantity_max, order_notional_max, gross_notional_max, leverage_max, drawdown_max,
                       daily_loss_max, open_positions_max, sell_requires_long, allow_short, reserve_on_open,
                       reservation_ttl_ms, mark_age_ms_max, reject_alert_count, reject_alert_window_ms))

// What the trade picker counts open products for: the account, or each signal source of it by itself.
enum class PickerKey : std::uint8_t { account, account_and_source };
BOOST_DESCRIBE_ENUM(PickerKey, account, account_and_source)

// What a signal source may have open in the whole account, over all investors: weight x gross_notional_max.
struct SourceBudget {
  SignalSourceId source;
  Ratio weight;              // >= 0
};
BOOST_DESCRIBE_STRUCT(SourceBudget, (), (source, weight))
inline constexpr std::size_t budgets_max = 1'000;   // sources of an account that have one

// A command was understood and refused. Nothing else came of it.
struct CommandDenied {
  static constexpr About about{12, 1, Layer::system, "system.denied", "key"};
  IdempotencyKey key;
  RuleId rule;
  std::string reason;  // English, for a person
};
BOOST_DESCRIBE_STRUCT(CommandDenied, (), (key, rule, reason))

enum class Severity : std::uint8_t { info, warning, critical };
BOOST_DESCRIBE_ENUM(Severity, info, warning, critical)

struct AlertTriggered {
  static constexpr About about{13, 1, Layer::system, "system.alert", "rule subject at"};
  RuleId rule;
  Severity severity = Severity::warning;
  std::string subject;   // what it is about, e.g. a product or an order
  std::string text;      // English, for a person
  Time at;
};
BOOST_DESCRIBE_STRUCT(AlertTriggered, (), (rule, severity, subject, text, at))

}  // namespace tally
