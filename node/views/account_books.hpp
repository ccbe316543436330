// What the journal's facts say of an account as a whole, summed without any entity: the other side of every check.
//
// Two independent tracks. Money: what investors paid in and took out, and what the *provider's* fills (OrderFilled) and an
// operator's assignments moved. Positions: the same fills. Splits and crosses are not looked at: if an entity lost or invented
// a unit, these sums and the entities' states would differ. A fact, such as a dividend, counts with the broker's amount.
#pragma once

#include <map>

#include "actors/rules/tables/income_lines.hpp"
#include "actors/rules/tables/split_history.hpp"
#include "messages/json_codec.hpp"
#include "node/views/clock_history.hpp"
#include "persistence/journal.hpp"

namespace tally {

struct InvestorFlows {
  Money deposits;
  Money withdrawals;       // > 0
};
BOOST_DESCRIBE_STRUCT(InvestorFlows, (), (deposits, withdrawals))

struct DriftView {
  std::uint64_t drift = 0;
  DriftKind kind = DriftKind::position;
  ProductId product;
  Quantity expected;
  Quantity reported;
  Quantity difference;
  Time first_seen;
  std::string playbook;
  std::optional<DriftResolution> resolution;   // none: open
  std::optional<SubscriptionId> assigned_to;
  std::string reason;
  Money amount{};                              // of a cash drift: what the provider added (> 0) or took
  std::string currency{};                      // of the amount; empty: the account's
  std::string cause{};
  std::optional<InvestorId> given_to{};
};
BOOST_DESCRIBE_STRUCT(DriftView, (),
                      (drift, kind, product, expected, reported, difference, first_seen, playbook, resolution, assigned_to,
                       reason, amount, currency, cause, given_to))

// How much it is, for a person: "-5", or money with its currency.
std::string size_of(const DriftView& drift, const std::string& currency);

struct ClosedPeriod {
  PeriodClosed closed;
  Offset command = 0;  // the entry of its ClosePeriod
};
BOOST_DESCRIBE_STRUCT(ClosedPeriod, (), (closed, command))

// The currency whose exchange rate a product quotes.
struct RateQuote {
  std::string currency;
  bool inverted = false;
};
BOOST_DESCRIBE_STRUCT(RateQuote, (), (currency, inverted))

// Totals by line and currency (empty: the account's). A cost is negative.
using IncomeTotals = std::map<std::pair<LineKind, std::string>, Money>;

struct FactTotal {
  IdempotencyKey first_key;
  Money broker_cash;  // over all bookings and corrections
};
BOOST_DESCRIBE_STRUCT(FactTotal, (), (first_key, broker_cash))

// The value dates of deposits and withdrawals, each with its investors and the first entry that used it.
using ValueDates = std::map<Time, std::map<InvestorId, Offset>>;
void note_value_date(ValueDates& dates, const InvestorLedgerUpdated& moved, Offset entry);

struct AccountBooks {
  Offset offset = 0;
  Time at;
  AccountConfigured account;
  Money cash;                                   // of the account
  std::map<ProductId, Quantity> positions;      // confirmed by the provider or assigned by an operator
  std::map<ProductId, ProductDefined> products;
  std::map<ProductId, MarkCaptured> marks;      // the newest
  std::map<InvestorId, InvestorFlows> flows;
  std::map<std::uint64_t, DriftView> drifts;    // by number
  Time started_at{};                            // the first time that the account knew
  std::map<std::string, Money> foreign_cash{};
  std::map<std::string, ExchangeRate> rates{};  // the newest of each currency
  std::map<ProductId, RateQuote> rate_quotes{};
  std::map<ProductId, SplitHistory> splits{};
  std::map<std::uint64_t, FactRecorded> facts{};  // the newest status of each
  std::map<std::pair<InvestorId, SubscriptionId>, IncomeTotals> income{};  // an empty subscription: the investor's own
  std::map<InvestorId, Money> high_water_marks{};                          // of the performance fee
  std::map<InvestorId, std::map<Offset, std::string>> names{};             // display names, by the entry that set them
  std::vector<ClosedPeriod> periods{};                                     // oldest first
  std::map<std::pair<ClientOrderId, ExecutionId>, std::optional<Price>> corrections{};  // of fills; none: busted
  std::map<std::string, Offset> closing{};  // undecided ClosePeriod commands, by key
  std::map<std::uint64_t, FactTotal> fact_totals{};
  std::map<SignalSourceId, Money> provider_shares{};  // charged so far, less refunds
  ClockHistory clock{};
  ValueDates value_dates{};
  std::map<Offset, PayerAssigned> payers{};  // by entry
  std::map<InvestorId, Offset> joined{};     // the entry of each investor's first deposit

  void fold(const Entry& entry);
  void fold(const Message& event);        // one event of the entry at `offset`
  void see(const MarkCaptured& mark);     // a price as the venue quoted it, before any split. The newer one counts
  void record(const MarkCaptured& mark);  // a price from the account's journal, which is already adjusted for splits
  void date_prices_by(Time now);           // after a clock ran ahead, so that later prices count
  Price rate_of(const std::string& currency) const;  // 1 for an empty currency; zero if no rate is known
  std::string name_of(InvestorId investor, Offset as_of) const;
};
BOOST_DESCRIBE_STRUCT(AccountBooks, (),
                      (offset, at, account, cash, positions, products, marks, flows, drifts, started_at, foreign_cash, rates,
                       rate_quotes, splits, facts, income, high_water_marks, names, periods, corrections, closing,
                       fact_totals, provider_shares, clock, value_dates, payers, joined))

// Reads the whole shard. `venue` empty: marks are what the account captured; else its bars count as marks, too.
AccountBooks account_books(const Journal& journal, Symbol account, Symbol venue);

}  // namespace tally
