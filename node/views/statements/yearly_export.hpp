// Realized gains and income of a year, for a tax adviser. Lots are matched FIFO per investor, across all subscriptions.
#pragma once

#include <optional>
#include <vector>

#include "messages/decimal.hpp"
#include "messages/ids.hpp"

namespace tally {

// One closed part of a lot. For a short, `proceeds` are those of the opening sale.
struct RealizedGain {
  InvestorId investor;
  ProductId product;
  std::string isin;
  Quantity quantity;   // < 0: a short
  std::string opened;  // local dates
  std::string closed;
  std::int64_t days_held = 0;
  std::string currency;
  Money proceeds;  // less fees
  Money cost;      // including fees
  Money gain;
  Price open_rate;  // the exchange rate of `currency` to the account's currency
  Price close_rate;
  Money account_gain;  // proceeds and cost, each at the rate of its date
};
BOOST_DESCRIBE_STRUCT(RealizedGain, (),
                      (investor, product, isin, quantity, opened, closed, days_held, currency, proceeds, cost, gain, open_rate,
                       close_rate, account_gain))

// The year's total of one kind of income, tax, cost or fee.
struct IncomeTotal {
  InvestorId investor;
  std::string kind;  // StatementLine::key
  ProductId product;
  std::string currency;
  Money amount;
  Money from_issuer;     // the part of a dividend that did not come from other investors
  Money account_amount;  // at the rates of the booking dates
};
BOOST_DESCRIBE_STRUCT(IncomeTotal, (), (investor, kind, product, currency, amount, from_issuer, account_amount))

// One investor's part of one dividend. Tax that matches no dividend of the year has a row of its own.
struct DividendPayment {
  InvestorId investor;
  ProductId product;
  std::string isin;
  std::string ex_date;  // local dates
  std::string pay_date;
  std::string currency;
  Money gross;  // < 0: paid by a short
  Money tax;    // < 0: withheld
  Money net;
  Money from_issuer;
  Money account_amount;  // `net`, at the rates of the booking dates
};
BOOST_DESCRIBE_STRUCT(DividendPayment, (),
                      (investor, product, isin, ex_date, pay_date, currency, gross, tax, net, from_issuer, account_amount))

struct YearlyExport {
  std::string period;
  std::string currency;  // the account's
  std::vector<RealizedGain> gains;
  std::vector<IncomeTotal> income;
  std::vector<DividendPayment> dividends{};  // by investor and pay date
};
BOOST_DESCRIBE_STRUCT(YearlyExport, (), (period, currency, gains, income, dividends))

// The year's realized gain in the account's currency, by both ways of matching lots.
struct GainComparison {
  ProductId product{};  // empty in the total
  Money account_total{};
  Money investors_total{};
  Money difference{};  // the account's less the investors'
};
BOOST_DESCRIBE_STRUCT(GainComparison, (), (product, account_total, investors_total, difference))

// The gains as the broker sees them: lots are matched FIFO across all investors, and internal crosses are no trades.
struct AccountGains {
  std::string period{};
  std::string currency{};
  std::vector<RealizedGain> gains{};  // without an investor
  std::vector<GainComparison> products{};
  GainComparison total{};
};
BOOST_DESCRIBE_STRUCT(AccountGains, (), (period, currency, gains, products, total))

std::string gains_csv(const YearlyExport& year);
// A row for each lot, and then one for each product. They fill different columns, so each column can be summed.
std::string account_gains_csv(const AccountGains& year);
std::string income_csv(const YearlyExport& year);
std::string dividends_csv(const YearlyExport& year);

}  // namespace tally
