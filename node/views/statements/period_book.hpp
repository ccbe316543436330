// An investor's history, or the account's: the portfolio, and the valuations between which returns are measured.
//
// An amount that is booked late restates the valuations since it was earned. It is therefore measured against the equity that
// earned it, and never against the remainder that a withdrawal left.
#pragma once

#include "node/views/statements/period_statement.hpp"
#include "node/views/statements/portfolio.hpp"

namespace tally {

// Orders an amount and a cash flow that have the same time. Income comes before a withdrawal, and the other kinds keep the
// journal's order.
enum class EarningKind : std::uint8_t { holding, income, fee };
BOOST_DESCRIBE_ENUM(EarningKind, holding, income, fee)

// The interval over which an amount was earned. It is an instant if `from` equals `to`.
struct EarningTime {
  Time from{};
  Time to{};
  Offset entry = 0;  // the journal entry of the first booking
  EarningKind kind = EarningKind::holding;
  std::uint64_t fact = 0;  // the number of the cash fact (such as a dividend or interest), or 0
  bool reverses = false;   // this booking reverses that fact
  bool operator==(const EarningTime&) const = default;
};
BOOST_DESCRIBE_STRUCT(EarningTime, (), (from, to, entry, kind, fact, reverses))

struct EarnedAmount {
  Money amount{};
  EarningTime earned{};
};
BOOST_DESCRIBE_STRUCT(EarnedAmount, (), (amount, earned))

// A gain (> 0) or a cost in the account's currency, at the prices of a past valuation.
using ValueAt = std::function<Money(Time)>;

// The valuation at the start or the end of a period.
struct PeriodBound {
  PortfolioValue value{};
  std::uint64_t flows = 0;  // the number of cash flows before this valuation
  Time at{INT64_MIN};
  Money late{};   // the amount earned before this valuation but booked after it
  Money later{};  // the part of `late` that was booked after the report's end
};
BOOST_DESCRIBE_STRUCT(PeriodBound, (), (value, flows, at, late, later))

using ValuationId = std::pair<Time, Offset>;  // the Offset is a flow's journal entry, or a PeriodBound's index

struct PeriodBook {
  Portfolio portfolio;
  std::vector<CashFlow> flows;  // since inception
  PeriodBound period;
  PeriodBound year;
  PeriodBound end;
  FeeBalance performance_fee{};
  std::vector<FeeBalance> fees;    // the last assessment of each kind of fee
  bool awaits_assessment = false;  // fees are not yet assessed for the last flow
  std::optional<Time> flat_since;  // unset while a position is open, or if there never was one
  std::optional<Time> closed_at;   // none: never closed, or deposited since
  EarnedAmount unassessed{};       // late income on which a signal provider's share is still to accrue
  // How much each recent cash fact added to each valuation in its span. The parts depend on equity at the time, so a reversal
  // cannot recompute them.
  std::map<std::uint64_t, std::map<ValuationId, Money>> fact_parts{};
  // The exchange rates at which facts were booked, by number and currency. Number 0 is the opening balance.
  std::map<std::pair<std::uint64_t, std::string>, Price> booking_rates{};
  std::vector<LaterPayout> later_payouts{};  // not cached, because a statement lists only those of its period
  Money new_fee_income{};                    // fees received in the current entry, until add_fee_flow()

  // The details of one period. They are not cached.
  std::map<LineKind, Money> lines;  // at the rates of their booking dates
  std::vector<StatementTrade> trades;
  // By fact, line, product and currency, so that an accrual and its payment are one posting.
  std::map<std::tuple<std::uint64_t, LineKind, ProductId, std::string>, StatementPosting> postings;
  std::vector<StatementPosting> transfers;  // deposits, withdrawals and assigned drift
  std::vector<DayEquity> curve;
  std::vector<StatementFee> fee_steps;
  Money in_arrears{};  // the part of `period.late` that ordinary postings of interest and charges have added

  // Lets an owner that keeps further valuations restate them. It receives the change in equity as a function of time after
  // `from`.
  std::function<void(const EarningTime&, const ValueAt&)> on_restated{};

  // Equity less the performance fee on the gain since the last assessment.
  Money net_equity(const ValuationPrices& prices) const;
  // A further gain less the performance fee on it.
  Money net_gain(Money gain, const ValuationPrices& prices) const;
  // Books a deposit, a withdrawal or the reversal of one.
  void add_flow(Time at, Offset entry, const InvestorLedgerUpdated& moved, const ValuationPrices& prices);
  // Books the fees just received as a cash flow, because they are not a return on capital. Call it at the end of their entry.
  void add_fee_flow(Time at, Offset entry, const ValuationPrices& prices);
  // Equity below zero makes the time-weighted return undefined, even between two cash flows.
  void add_shortfall(Time at, Offset entry, Money amount);
  // Records the equity on a value date, for a backdated flow that appears later in the journal.
  void add_valuation(Time at, Offset entry, const ValuationPrices& prices);
  // Removes a reversed flow from the returns, or inserts a flow at its value date. Returns false if the flow counts from its
  // booking time instead.
  bool restate_flow(const InvestorLedgerUpdated& moved);
  // Returns true if it assesses the flow that was just booked. Call revalue_flow() at the end of that entry.
  bool add_assessment(const FeeBalance& row, FeeOccasion occasion, Time at);
  // Moves the fees that the treasury assesses just after a flow to before that flow. Otherwise a large deposit would dilute them,
  // and their rounding would be measured against the remainder of a withdrawal.
  void revalue_flow(Offset entry, const ValuationPrices& prices);
  // Returns 1 if the change opened a position, -1 if it closed one, and otherwise 0.
  int add_change(const LedgerChange& change, Multiplier multiplier);
  // Adds a late amount to the valuations since it was earned. Call it before the amount is booked. Returns false if no valuation
  // changed.
  bool restate(EarningTime earned, const ValueAt& value);
  void close(const InvestorClosed& closed);
  void add_late(PeriodBound& bound, Money amount) const;
};
BOOST_DESCRIBE_STRUCT(PeriodBook, (),
                      (portfolio, flows, year, performance_fee, fees, awaits_assessment, flat_since, closed_at, unassessed,
                       booking_rates, fact_parts))

}  // namespace tally
