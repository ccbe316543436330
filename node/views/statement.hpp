// The statement: what each investor has, where it lies, and the proof that nothing is missing.
//
// Everything comes from committed entries: the places from the entities' replayed states, the account's own sums from the
// provider's fills (account_books). Values at a mark are exact; only average_price is rounded, down, to 1e-9.
#pragma once

#include <functional>
#include <set>

#include "messages/instructions.hpp"
#include "node/account/access/node_access.hpp"
#include "node/views/account_books.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

// The total of one kind of income, cost or fee, in the account's currency at the present rate. A cost is negative.
struct KindAmount {
  std::string key;
  std::string label;
  Money amount;
};
BOOST_DESCRIBE_STRUCT(KindAmount, (), (key, label, amount))

struct CurrencyAmount {
  std::string currency;
  Money amount;
};
BOOST_DESCRIBE_STRUCT(CurrencyAmount, (), (currency, amount))

struct OpenLotLine {
  Quantity quantity;
  Price price;
  Time opened_at;
  std::optional<Money> unrealized{};  // in the product's currency; none without a mark
};
BOOST_DESCRIBE_STRUCT(OpenLotLine, (), (quantity, price, opened_at, unrealized))

struct AllocationLine {
  ProductId product;             // empty: cash and all other balances
  Money value;                   // signed, in the account's currency
  std::optional<Ratio> share{};  // of equity; none unless equity is positive
};
BOOST_DESCRIBE_STRUCT(AllocationLine, (), (product, value, share))

struct SubscriptionStatement {
  SubscriptionId subscription;
  SignalSourceId source;
  ProductId product;
  bool active = false;
  Quantity position;
  std::optional<Price> average_price;   // of the open lots
  std::optional<Price> mark;
  std::optional<Time> mark_at;
  Money realized;                       // before fees
  Money unrealized;                     // at the mark; zero where there is none
  Money fees;
  Money cash;
  Money buffer;                         // its share of the investor's buffer
  Money virtual_capital;                // cash + marked position + buffer
  std::optional<Money> loss_limit{};    // the equity below which it is closed and withdrawn
  SubscriptionTerms ceiling{};          // the most that the investor may choose
  std::vector<KindAmount> income{};
  Money receivable{};                   // this and the next are in the account's currency
  Money payable{};
  std::vector<CurrencyAmount> foreign_cash{};
  std::string currency{};               // of the prices, `realized`, `unrealized` and `fees`; empty: the account's
  std::optional<Price> rate{};          // of that currency
  std::optional<Money> result{};        // net P&L in the account's currency; none without a rate
  Money market_value{};                 // of the position, signed, in the account's currency
  std::vector<OpenLotLine> lots{};

  Money in_account(Money amount) const;  // converts from `currency`
};
BOOST_DESCRIBE_STRUCT(SubscriptionStatement, (),
                      (subscription, source, product, active, position, average_price, mark, mark_at, realized, unrealized, fees,
                       cash, buffer, virtual_capital, loss_limit, ceiling, income, receivable, payable, foreign_cash, currency,
                       rate, result, market_value, lots))

struct InvestorStatement {
  InvestorId investor;
  Money deposits;
  Money withdrawals;
  Money unallotted;
  Money buffer;
  Money realized;
  Money unrealized;
  Money fees;
  Money virtual_capital;    // unallotted + buffer + cash and marked positions of the subscriptions
  Money withdrawable;       // at once, without touching a subscription
  Money result;             // virtual_capital - deposits + withdrawals
  std::vector<SubscriptionStatement> subscriptions;
  Money shortfall{};        // by how much this investor's equity is below zero
  Money held_back{};        // equity that cannot be withdrawn: for unassigned costs, deposits in transit and others' shortfalls
  Money shortfall_share{};  // the part of held_back that covers others' shortfalls
  std::optional<Money> pending_withdrawal{};  // requested and not paid yet
  std::string withdrawal_hold{};              // the rule by which nothing is paid now; empty: none
  std::string withdrawal_hold_reason{};
  std::optional<Ratio> leverage_ceiling{};    // as set for the investor; each subscription also has its own
  std::optional<Ratio> risk_ceiling{};
  std::string name{};                         // the display name
  std::vector<KindAmount> income{};           // result == realized + unrealized - fees + income + fx_effect
  Money fx_effect{};
  Money receivable{};
  Money payable{};
  std::vector<CurrencyAmount> foreign_cash{};
  std::optional<Money> high_water_mark{};
  Money pooled{};                             // the part of `unallotted` that is reserved for groups
  Money held_for_costs{};                     // held_back less shortfall_share, reserve and unconfirmed_income
  std::vector<AllocationLine> allocation{};   // adds up to the equity
  Money reserve{};                            // the part of held_back for borrow fees and interest that are not posted yet
  Money unconfirmed_income{};                 // the part that the broker's balance has not confirmed
  Money pending_deposits{};                   // the part of held_for_costs that may not have reached the broker
  Money suspense{};                           // the part of held_for_costs that covers an unexplained difference
  Money fee_income{};                         // the part of `result` that was received as a manager or signal provider
  Money withdrawable_without_sales{};         // `withdrawable` with the idle cash of the subscriptions and groups
};
BOOST_DESCRIBE_STRUCT(InvestorStatement, (),
                      (investor, deposits, withdrawals, unallotted, buffer, realized, unrealized, fees, virtual_capital,
                       withdrawable, result, subscriptions, shortfall, held_back, shortfall_share, pending_withdrawal,
                       withdrawal_hold, withdrawal_hold_reason, leverage_ceiling, risk_ceiling, name, income, fx_effect,
                       receivable, payable, foreign_cash, high_water_mark, pooled, held_for_costs, allocation, reserve,
                       unconfirmed_income, pending_deposits, suspense, fee_income, withdrawable_without_sales))

// The sum over the investors' places against the account's own track.
struct PositionCheck {
  ProductId product;
  Quantity subscriptions;
  Quantity account;         // confirmed by the provider or assigned
};
BOOST_DESCRIBE_STRUCT(PositionCheck, (), (product, subscriptions, account))

struct ForeignCashCheck {
  std::string currency;
  Money subscriptions;
  Money account;
};
BOOST_DESCRIBE_STRUCT(ForeignCashCheck, (), (currency, subscriptions, account))

struct Conservation {
  Money places;             // unallotted + buffers + subscriptions' cash
  Money account_cash;       // deposits - withdrawals + what the provider's fills paid and cost
  Money difference;
  std::vector<PositionCheck> positions;
  bool holds = false;       // to the last unit, in money and in every product
  std::vector<ForeignCashCheck> currencies{};
};
BOOST_DESCRIBE_STRUCT(Conservation, (), (places, account_cash, difference, positions, holds, currencies))

// The sums over all investors.
struct StatementTotals {
  Money equity;
  Money deposits;
  Money withdrawals;
  Money result;
};
BOOST_DESCRIBE_STRUCT(StatementTotals, (), (equity, deposits, withdrawals, result))

struct ProductPosition {
  ProductId product;
  Quantity subscriptions{};
  Quantity account{};                // in our books: confirmed fills, and assigned drift
  std::optional<Price> mark{};
  std::optional<Time> mark_at{};
  std::optional<Money> value{};      // of `account`, signed, in the account's currency
  std::uint64_t multiplier = 1;
  Ratio contract_size{};             // replaces `multiplier` if it is not zero
  std::string currency{};            // of the mark; empty: the account's
  Quantity drift{};                  // open
  std::optional<Quantity> broker{};  // account + drift; none if the broker reports no positions
  bool differs = false;              // subscriptions != account + drift
  Money unrealized{};                // of all subscriptions, in the account's currency
  std::uint32_t holders = 0;         // investors with a position
};
BOOST_DESCRIBE_STRUCT(ProductPosition, (),
                      (product, subscriptions, account, mark, mark_at, value, multiplier, contract_size, currency, drift, broker,
                       differs, unrealized, holders))

// The sums over the subscriptions that follow one source, in the account's currency at the present rates.
struct SourcePnl {
  SignalSourceId source;
  std::uint32_t subscriptions = 0;
  std::uint32_t open_positions = 0;
  Money equity;
  Money realized;
  Money unrealized;
  Money fees;
  Money income;  // dividends, funding and other facts, without the manager's and providers' fees; a cost is negative
  Money net;     // realized + unrealized - fees + income
};
BOOST_DESCRIBE_STRUCT(SourcePnl, (), (source, subscriptions, open_positions, equity, realized, unrealized, fees, income, net))

struct AccountStatement {
  AccountId account;
  std::string currency;
  Offset offset = 0;        // of the last entry it stands on
  Time at;
  std::vector<InvestorStatement> investors;
  Conservation conservation;
  std::vector<DriftView> drifts;   // open ones: the account's own line, on no investor
  Money minimum_unit = one_cent;   // of the currency, for display; not part of the JSON form
  Money shortfall{};               // the sum of all negative equity
  Money cash_missing{};            // at the broker, as of the last reconciliation
  std::optional<InvestorId> guarantor{};
  StatementTotals totals{};
  std::vector<ProductPosition> positions{};
  std::vector<SourcePnl> sources{};
  StandingInstructions instructions{};
};
BOOST_DESCRIBE_STRUCT(AccountStatement, (),
                      (account, currency, offset, at, investors, conservation, drifts, shortfall, cash_missing, guarantor,
                       totals, positions, sources, instructions))

// `prices` answers with newer ones than the journal's, of what the account held (present_prices.hpp).
using PricesOf = std::function<std::vector<MarkCaptured>(const std::set<ProductId>& held)>;
AccountStatement account_statement(const Journal& journal, Symbol account, Symbol venue, const PricesOf& prices = nullptr);
// Of states that are read already, and the books as of the same entry.
AccountStatement statement_of(ShardReading& reading, const AccountBooks& books);
// At the prices of now.
AccountStatement present_statement(const OpenedJournal& opened, const Where& where);
// The books that present_statement() uses. `reading` is of the same journal.
AccountBooks present_books(const OpenedJournal& opened, const Where& where, ShardReading& reading);

}  // namespace tally
