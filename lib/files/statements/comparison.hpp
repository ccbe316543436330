// Reconciliation of a broker's statement with an account's books. It reports the bookings that are needed and has no side
// effects.
//
// A "fact" is a corporate action or a payment that is not a trade. Once the missing and unconfirmed facts are booked, comparing
// the same statement again finds nothing to book.
#pragma once

#include "files/statements/broker_statement.hpp"
#include "market/lots/transfer_fee.hpp"
#include "messages/configuration.hpp"

namespace tally {

// The totals of one product's trades, in the product's currency.
struct TradeTotals {
  Quantity bought, sold;
  Money amount;  // received minus paid, before fees
  Money fees;
  std::int64_t count = 0;

  void add(Quantity change, Money cost, Money fee);
};

struct RegisteredFact {
  AccountFact fact;
  bool reversed = false;
  Money broker_cash{};  // total cash that the fact's events moved at the broker
  std::uint64_t number = 0;
  bool from_broker = false;  // reported by the broker adapter
};

// A broker dates a fact in its own time zone, and may date it on the business day before or after.
inline constexpr std::int64_t fact_dates_apart_max = 4 * ns_per_day;

inline Time paid_time_of(const AccountFact& fact) { return fact.pay_at.value_or(fact.effective_at); }
// Returns the nanoseconds between the effective times or between the payment times, whichever is less.
std::int64_t fact_dates_apart(const AccountFact& a, const AccountFact& b);

struct ComparedFill {
  ExecutionId execution;
  Time at;
  Quantity change;
};

// One product's history in the account.
struct ComparedHistory {
  std::vector<ComparedFill> fills{};
  std::map<Time, Quantity> changes{};  // changes of the net position
  std::map<Time, Price> marks{};       // the last mark of each day
};

// The account at the end of the statement's period, and its activity within it.
struct ComparedBooks {
  std::string currency;
  Money minimum_unit;
  std::map<ProductId, ProductDefined> products;
  std::map<ProductId, Quantity> positions;
  std::map<std::string, Money> cash;  // by currency
  std::map<ProductId, TradeTotals> trades;
  std::vector<RegisteredFact> facts;  // not limited to the period
  std::map<ProductId, ComparedHistory> histories{};
  std::vector<BookedTransfer> transfers{};  // not limited to the period, excluding reversed transfers

  std::string currency_of(const AccountFact& fact) const;  // never empty
};

struct ComparedPeriod {
  Time from, to;  // `to` is exclusive

  bool contains(Time at) const { return from <= at && at < to; }
};

// The period that the statement declares, or else the UTC days from its first row to its last.
ComparedPeriod compared_period(const BrokerStatement& statement);

enum class FactComparison : std::uint8_t {
  booked,
  missing,      // to be booked
  unconfirmed,  // the account has it without the broker's amounts, which are to be booked
  differs,      // the account has other terms or amounts
  reversed,     // an operator reversed it, so it is not booked again
  unknown_product,
  not_in_statement,  // only the account has it
  superseded,        // the broker reversed it, so it is to be reversed in the account
  unknown_owner,     // an operator must book it
};
BOOST_DESCRIBE_ENUM(FactComparison, booked, missing, unconfirmed, differs, reversed, unknown_product, not_in_statement,
                    superseded, unknown_owner)

struct ComparedFact {
  FactComparison status = FactComparison::missing;
  AccountFact fact;  // as it would be booked
  std::size_t line = 0;
  std::string symbol{};
  std::string note{};
  std::uint64_t number = 0;          // the fact's number in the account, if it is superseded
  std::vector<AccountFact> parts{};  // if there are any, they are booked instead of `fact`

  bool is_bookable() const {
    return status == FactComparison::missing || status == FactComparison::unconfirmed || status == FactComparison::superseded;
  }
};

struct ComparedAmount {
  std::string item;  // "position", "cash", "bought", "sold", "transferred", "proceeds" or "fees"
  std::string name;  // a product, a currency, or a symbol that is not a product
  std::string books, statement, difference;
  bool agrees = true;
};

struct StatementComparison {
  std::vector<ComparedFact> facts;  // superseded facts, then the statement's in time order, then those only in the account
  std::vector<ComparedAmount> amounts;
  std::vector<StatementMismatch>
      unexplained_cash_balances{};  // ending cash that neither the statement's rows nor the books explain

  std::size_t differences() const;
};

// `symbols` maps the broker's symbols to products. An unmapped symbol is matched by ISIN, name or new ticker. Name matching
// ignores case and separators, and also tries the symbol with the account's currency appended.
StatementComparison compare_statement(const BrokerStatement& statement, const ComparedBooks& books,
                                      const std::map<std::string, ProductId>& symbols = {});

}  // namespace tally
