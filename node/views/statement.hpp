// The statement: what each investor has, where it lies, and the proof that nothing is missing.
//
// Everything comes from committed entries: the places from the entities' replayed states, the account's own sums from the
// provider's fills (account_books). Values at a mark are exact; only average_price is rounded, down, to 1e-9.
#pragma once

#include <functional>
#include <set>

#include "node/access/node_access.hpp"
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
};
BOOST_DESCRIBE_STRUCT(SubscriptionStatement, (),
                      (subscription, source, product, active, position, average_price, mark, mark_at, realized, unrealized, fees,
                       cash, buffer, virtual_capital, loss_limit, ceiling, income, receivable, payable, foreign_cash, currency,
                       rate))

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
};
BOOST_DESCRIBE_STRUCT(InvestorStatement, (),
                      (investor, deposits, withdrawals, unallotted, buffer, realized, unrealized, fees, virtual_capital,
                       withdrawable, result, subscriptions, shortfall, held_back, shortfall_share, pending_withdrawal,
                       withdrawal_hold, withdrawal_hold_reason, leverage_ceiling, risk_ceiling, name, income, fx_effect,
                       receivable, payable, foreign_cash, high_water_mark, pooled))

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
};
BOOST_DESCRIBE_STRUCT(AccountStatement, (),
                      (account, currency, offset, at, investors, conservation, drifts, shortfall, cash_missing, guarantor))

// `prices` answers with newer ones than the journal's, of what the account held (present_prices.hpp).
using PricesOf = std::function<std::vector<MarkCaptured>(const std::set<ProductId>& held)>;
AccountStatement account_statement(const Journal& journal, Symbol account, Symbol venue, const PricesOf& prices = nullptr);
// Of states that are read already, and the books as of the same entry.
AccountStatement statement_of(ShardReading& reading, const AccountBooks& books);
// At the prices of now.
AccountStatement present_statement(const OpenedJournal& opened, const Where& where);

}  // namespace tally
