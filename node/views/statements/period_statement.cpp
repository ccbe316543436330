// Builds investor statements and returns from a finished PeriodLedger. `seal_` holds the period's bounds and its layout, which is
// the version of the statement format.
#include "node/views/statements/period_statement.hpp"

#include <algorithm>

#include "actors/rules/capital.hpp"
#include "actors/treasury/books.hpp"
#include "actors/treasury/payouts/solvency.hpp"
#include "messages/money_text.hpp"
#include "node/core/failure.hpp"
#include "node/views/statements/fee_steps.hpp"
#include "node/views/statements/period_ledger.hpp"
#include "node/views/statements/statement_tables.hpp"

namespace tally {
namespace {

StatementLine statement_line(LineKind line, Money amount) {
  return {title_of(line).section, std::string(key_of(line)), std::string(title_of(line).label), amount};
}

Money sum_of_lines(const std::vector<StatementLine>& lines) {
  Money sum;
  for (const StatementLine& line : lines) sum += line.amount;
  return sum;
}

void add_rounding_line(std::vector<StatementLine>& lines, Money total) {
  if (const Money rest = total - sum_of_lines(lines); rest != Money{}) lines.push_back(statement_line(LineKind::rounding, rest));
}

// Income and realized P&L are converted at the exchange rate of their day, and unrealized P&L at the rates at the period's start
// and end. The remaining change in equity is the FX effect, which is zero with a single currency.
void add_equity_lines(PeriodStatement& statement, const PeriodBook& book, const PortfolioValue& closing) {
  std::map<LineKind, Money> exact = book.lines;
  exact[LineKind::unrealized_pnl] = closing.unrealized - book.period.value.unrealized;
  Money rest = closing.equity() - book.period.value.equity();
  for (const auto& [line, amount] : exact) rest -= amount;
  const bool foreign = std::ranges::any_of(book.portfolio.balances, [](const auto& one) { return !one.first.empty(); });
  exact[foreign ? LineKind::fx_effect : LineKind::adjustments] += rest;
  for (const LineKind always : {LineKind::deposits, LineKind::withdrawals, LineKind::realized_pnl}) exact.try_emplace(always);
  for (const auto& [line, amount] : exact) {
    const Money shown = rounded_to_unit(amount, statement.minimum_unit);
    if (shown != Money{} || line <= LineKind::fx_effect) statement.lines.push_back(statement_line(line, shown));
  }
  add_rounding_line(statement.lines, statement.closing - statement.opening);
}

void add_holdings_lines(PeriodStatement& statement, const PeriodBook& book, const PortfolioValue& closing,
                        const ValuationPrices& prices) {
  const auto add = [&](std::string key, std::string label, Money amount) {
    const Money shown = rounded_to_unit(amount, statement.minimum_unit);
    if (shown != Money{} || key == "cash")
      statement.holdings.push_back({LineSection::other, std::move(key), std::move(label), shown});
  };
  const auto& balances = book.portfolio.balances;
  add("cash", "Cash", balances.contains("") ? balances.at("").cash : Money{});
  for (const auto& [currency, balance] : balances)
    if (!currency.empty())
      add("cash_" + currency,
          "Cash " + money_text(balance.cash, display_unit(statement, currency)) + ' ' + currency + " at " +
              prices.rate(currency).text(),
          in_account_currency(balance.cash, prices.rate(currency)));
  Money positions;
  for (const StatementPosition& position : statement.positions)
    positions += rounded_to_unit(position.value, statement.minimum_unit);
  add("positions", "Positions", positions);
  add("receivables", "Receivables", closing.balances.receivable);
  add("payables", "Payables and accrued fees", -closing.balances.payable);
  add_rounding_line(statement.holdings, statement.closing);
}

std::vector<StatementPosting> postings_by_time(const PeriodBook& book) {
  std::vector<StatementPosting> postings = book.transfers;
  for (const auto& [key, posting] : book.postings)
    if (posting.amount != Money{}) postings.push_back(posting);
  std::ranges::stable_sort(postings, {}, &StatementPosting::at);
  return postings;
}

}  // namespace

std::vector<InvestorId> PeriodLedger::investors() const {
  std::vector<InvestorId> ids;
  for (const auto& [investor, book] : investors_) ids.push_back(investor);
  std::ranges::sort(ids);
  return ids;
}

const PeriodBook& PeriodLedger::book_of(InvestorId investor) const {
  const auto book = investors_.find(investor);
  if (book == investors_.end())
    throw NotFound("there is no investor '" + std::string(investor.text()) + "' in the period " + seal_.period +
                   ". `tally statement` lists all investors.");
  return book->second;
}

// Rates of return use equity restated for `late` amounts, which were booked after they were earned. The reported amounts stay as
// they were booked.
PeriodReturns PeriodLedger::returns_since(const PeriodBook& book, const PeriodBound& start, Time from) const {
  CashFlow opening{std::max(from, start_), start.value.equity() + start.late, {}};
  if (start.flows > 0 && book.flows[start.flows - 1].role == FlowRole::final_payout) opening.role = FlowRole::final_payout;
  std::optional<Time> flat_since;
  if (!is_first_layout() && book.portfolio.positions.empty()) flat_since = book.flat_since.value_or(start_);
  const auto ending_with = [&](Money equity) {
    return period_returns(opening, std::span(book.flows).subspan(start.flows), {seal_.to, equity + book.end.late, {}},
                          books_.account.minimum_unit, zone_, flat_since);
  };
  PeriodReturns returns = ending_with(book.portfolio.value(prices_).equity());
  returns.opening -= start.late;
  returns.closing -= book.end.late;
  returns.profit += start.late - book.end.late;
  returns.corrections = start.late - start.later;
  returns.booked_later = book.end.late - start.later;
  // Within a day the fee is not accrued yet, unless a deposit has caused an assessment.
  if (book.performance_fee.rate != Ratio{} && seal_.to.ns != zone_.day_start(seal_.to.ns))
    returns.time_weighted = ending_with(book.net_equity(prices_)).time_weighted;
  return returns;
}

PeriodReturns PeriodLedger::returns(InvestorId investor) const {
  const PeriodBook& book = book_of(investor);
  return returns_since(book, book.period, seal_.from);
}

PeriodReturns PeriodLedger::account_returns() const { return returns_since(account_, account_.period, seal_.from); }

bool PeriodLedger::are_days_closed() const {
  if (closed_period_) return true;
  if (closed_periods_.empty()) return false;
  const Time from = std::max(seal_.from, account_.flows.empty() ? start_ : account_.flows.front().at);
  const Time to = resolve_period(latest_books_, seal_.period).to;  // the seal of a running period ends with the records
  return closed_periods_.front().closed.seal.from <= from && to <= closed_periods_.back().closed.seal.to;
}

std::optional<std::pair<std::string, Time>> PeriodLedger::oldest_price() const {
  std::optional<std::pair<std::string, Time>> oldest;
  const auto consider = [&](std::string_view name, Time at) {
    if (!oldest || at < oldest->second) oldest.emplace(name, at);
  };
  for (const auto& [product, count] : open_position_counts_)
    if (count > 0) consider(product.text(), prices_.price(product).at);
  for (const auto& [currency, balance] : account_.portfolio.balances)
    if (!currency.empty() && balance.cash != Money{}) consider(currency, prices_.dated_rate(currency).at);
  return oldest;
}

void PeriodLedger::add_positions(PeriodStatement& statement, const PeriodBook& book) const {
  for (const auto& [key, position] : book.portfolio.positions) {
    const DatedPrice mark = prices_.price(key.first);
    const Price rate = prices_.rate(position.currency);
    const Money value = notional(mark.price, position.quantity, position.multiplier);
    statement.positions.push_back({key.second, key.first, position.currency.empty() ? statement.currency : position.currency,
                                   position.quantity, mark.price, mark.at, position.cost, in_account_currency(value, rate),
                                   in_account_currency(value - position.cost, rate)});
  }
}

// Apportions negative equity among the other investors with the treasury's own rule, at the period's closing prices.
void PeriodLedger::share_shortfalls() {
  TreasuryState treasury;
  treasury.guarantor = books_.account.guarantor;
  for (const InvestorId investor : investors())
    book_cash(treasury, open_account(treasury, investor), book_of(investor).portfolio.value(prices_).equity());
  for (const auto& [investor, index] : treasury.account_index)
    if (shortfalls_.insolvent.contains(investor)) treasury.insolvent.insert(index);
  for (const auto& [investor, flow] : shortfalls_.flows) treasury.flows[treasury.account_index.at(investor)] = flow;
  const std::vector<InvestorSolvency> solvency = solvency_of(treasury);
  for (const auto& [investor, index] : treasury.account_index) held_back_[investor] = solvency[index].shortfall_share;
}

// The manager is the recipient of the investor's fees, or else the investor named `manager`.
void PeriodLedger::add_fees(PeriodStatement& statement, const PeriodBook& book) const {
  statement.manager = latest_books_.name_of(InvestorId("manager"), last_entry_to_read_);
  statement.fees = closed_fee_steps(book, statement.minimum_unit);
  for (StatementFee& fee : statement.fees) {
    if (std::string name = latest_books_.name_of(InvestorId(fee.recipient), last_entry_to_read_); !name.empty())
      fee.recipient = std::move(name);
    if (fee.kind != FactKind::provider_share) statement.manager = fee.recipient;
  }
}

PeriodStatement PeriodLedger::statement(InvestorId investor) const {
  const PeriodBook& book = book_of(investor);
  const PortfolioValue closing = book.portfolio.value(prices_);
  PeriodStatement statement;
  statement.account = AccountId(source_.account);
  statement.investor = investor;
  statement.name = latest_books_.name_of(investor, last_entry_to_read_);
  statement.currency = books_.account.currency;
  statement.minimum_unit = books_.account.minimum_unit;
  statement.period = seal_.period;
  statement.time_zone = seal_.time_zone;
  statement.from = seal_.from;
  statement.to = seal_.to;
  statement.closed = closed_period_ || request_.purpose == LedgerPurpose::closing;
  statement.days_closed = statement.closed || are_days_closed();
  statement.last_entry = seal_.last_entry;
  statement.entry_hash = seal_.entry_hash;
  statement.note = seal_.note;

  statement.opening = rounded_to_unit(book.period.value.equity(), statement.minimum_unit);
  statement.closing = rounded_to_unit(closing.equity(), statement.minimum_unit);
  add_equity_lines(statement, book, closing);
  add_positions(statement, book);
  add_holdings_lines(statement, book, closing, prices_);
  if (const auto mark = books_.high_water_marks.find(investor); mark != books_.high_water_marks.end())
    statement.high_water_mark = mark->second;
  statement.period_return = returns_since(book, book.period, seal_.from);
  statement.year_return = returns_since(book, book.year, year_from_);
  statement.inception_return = returns_since(book, {}, start_);
  statement.trades = book.trades;
  statement.postings = postings_by_time(book);
  statement.curve = book.curve;
  statement.layout = seal_.layout;
  if (is_first_layout()) return statement;
  add_fees(statement, book);
  statement.held_back = rounded_to_unit(held_back_.at(investor), statement.minimum_unit);
  statement.investor_closed_at = book.closed_at;
  statement.paper = paper_;
  statement.in_arrears = book.in_arrears;
  if (seal_.layout >= 3) statement.corrections = corrections_.of(investor);
  for (const LaterPayout& payout : book.later_payouts)
    if (!statement.closed && payout.at >= seal_.from) statement.later_payouts.push_back(payout);
  return statement;
}

}  // namespace tally
