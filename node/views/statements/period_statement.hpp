// One investor's statement for a period.
//
// The amounts of `lines` are rounded to the currency's minimum unit, and opening + lines == closing exactly.
#pragma once

#include <vector>

#include "actors/rules/tables/income_lines.hpp"
#include "node/views/statements/returns.hpp"

namespace tally {

// A change of equity: a cost is negative.
struct StatementLine {
  LineSection section = LineSection::other;
  std::string key;  // stable, such as "dividends" or "management_fee"
  std::string label;
  Money amount;
};
BOOST_DESCRIBE_STRUCT(StatementLine, (), (section, key, label, amount))

struct StatementPosition {
  SubscriptionId subscription;
  ProductId product;
  std::string currency;
  Quantity quantity;
  Price mark;
  Time mark_at;
  Money cost;   // signed, in the product's currency
  Money value;  // this and the next are in the account's currency
  Money unrealized;
};
BOOST_DESCRIBE_STRUCT(StatementPosition, (), (subscription, product, currency, quantity, mark, mark_at, cost, value, unrealized))

// A trade, or another change of a position. Amounts are in `currency`.
struct StatementTrade {
  Time at;
  SubscriptionId subscription;
  ProductId product;
  std::string type;  // "market", "internal cross", "correction", "reconciliation", or a FactKind such as "split"
  Quantity quantity;
  Price price;
  std::string currency;
  Money amount;  // the change of cash, before the commission
  Money commission;
  Money realized;
};
BOOST_DESCRIBE_STRUCT(StatementTrade, (),
                      (at, subscription, product, type, quantity, price, currency, amount, commission, realized))

// A deposit, withdrawal, income, cost or fee.
struct StatementPosting {
  Time at;  // the effective time, which precedes the period if it was booked late
  std::string key;
  std::string label;
  ProductId product;
  std::string currency;
  Money amount;
};
BOOST_DESCRIBE_STRUCT(StatementPosting, (), (at, key, label, product, currency, amount))

struct DayEquity {
  Time at;
  Money equity;
};
BOOST_DESCRIBE_STRUCT(DayEquity, (), (at, equity))

enum class FeeStep : std::uint8_t { daily, accrued_before, charged, accrued, corrected };
BOOST_DESCRIBE_ENUM(FeeStep, daily, accrued_before, charged, accrued, corrected)

// One step in the calculation of a fee.
struct StatementFee {
  FactKind kind = FactKind::management_fee;
  SignalSourceId source;  // set for a provider's share
  std::string recipient;
  Ratio rate;
  FeeStep step = FeeStep::daily;
  Money amount;  // a cost is negative
  Money base{};  // the average equity over `days`, or the gain above `high_water_mark`
  std::int64_t days = 0;
  Money high_water_mark{};
  Time at{};  // set for a charge or a correction
  std::optional<Ratio> hurdle_rate{};
  std::optional<Money> hurdle{};  // also deducted to get `base`. Unset for a delayed charge
};
BOOST_DESCRIBE_STRUCT(StatementFee, (),
                      (kind, source, recipient, rate, step, amount, base, days, high_water_mark, at, hurdle_rate, hurdle))

struct StatementCorrection {
  Time at;
  std::string description;
  std::string reason;
  bool operator==(const StatementCorrection&) const = default;
};
BOOST_DESCRIBE_STRUCT(StatementCorrection, (), (at, description, reason))

struct LaterPayout {
  Time at;
  Money amount;
};
BOOST_DESCRIBE_STRUCT(LaterPayout, (), (at, amount))

// Closed periods are sealed with the bytes of their files. A change of the output needs a new layout, and the old ones must stay.
//   1  the first
//   2  late amounts count when they were earned; the manager, the fee calculation, money held back, and cash flows in the chart
//   3  the reasons of corrections, reversed flows in the chart, paper accounts, and the status "final"
//   4  fee income counts as a cash flow, the fills of the period's last bar belong to it, and the chart has the console's colours
//   5  interest and charges that are posted in arrears are shown apart from corrections
inline constexpr std::uint16_t statement_layout = 6;

struct PeriodStatement {
  AccountId account;
  InvestorId investor;
  std::string name;  // the display name; empty: none
  std::string currency;
  Money minimum_unit;
  std::string period;
  std::string time_zone;
  Time from;
  Time to;
  bool closed = false;  // exactly this period is sealed
  Offset last_entry = 0;
  std::string entry_hash;
  std::string note;

  Money opening;
  std::vector<StatementLine> lines;
  Money closing;
  std::vector<StatementLine> holdings;  // cash, positions, receivables and payables; they add up to `closing`
  std::optional<Money> high_water_mark;

  PeriodReturns period_return;
  PeriodReturns year_return;
  PeriodReturns inception_return;

  std::vector<StatementPosition> positions;
  std::vector<StatementTrade> trades;
  std::vector<StatementPosting> postings;
  std::vector<DayEquity> curve;

  std::uint16_t layout = statement_layout;  // the fields below are empty in layout 1
  std::string manager;
  Money held_back;  // the part of closing equity held back for other investors' negative equity
  std::vector<StatementFee> fees;
  std::optional<Time> investor_closed_at;

  bool paper = false;  // these two are empty before layout 3
  std::vector<StatementCorrection> corrections{};

  // These two apply to an investor who has left, and are never part of a sealed statement.
  Money reserve{};  // closing equity reserved for unposted costs. Known only if the statement reaches the present
  std::vector<LaterPayout> later_payouts{};

  Money in_arrears{};        // the part of period_return.corrections that is ordinary interest and charges. Zero before layout 5
  bool days_closed = false;  // each day belongs to a closed period, as in a year of closed months
};
BOOST_DESCRIBE_STRUCT(PeriodStatement, (),
                      (account, investor, name, currency, minimum_unit, period, time_zone, from, to, closed, last_entry,
                       entry_hash, note, opening, lines, closing, holdings, high_water_mark, period_return, year_return,
                       inception_return, positions, trades, postings, curve, layout, manager, held_back, fees, investor_closed_at,
                       paper, corrections, reserve, later_payouts, in_arrears, days_closed))

enum class StatementFormat : std::uint8_t { text, csv, html };
BOOST_DESCRIBE_ENUM(StatementFormat, text, csv, html)

std::string statement_file(const PeriodStatement& statement, StatementFormat format);

}  // namespace tally
