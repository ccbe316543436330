// The yearly tax export of realized gains and income. It reads the journal in the effective order, and matches each investor's
// lots across their subscriptions.
#include <algorithm>

#include "actors/rules/capital.hpp"
#include "node/core/failure.hpp"
#include "node/storage/effective_order.hpp"
#include "node/views/statements/period_ledger.hpp"

namespace tally {
namespace {

// Gives all ledger changes of the event to one investor. The rows of a trade then share their lots, and those of a cross cancel
// out.
Message with_one_owner(Message event) {
  const InvestorId owner("account");
  const auto take_over_rows = [&](auto* found) {
    if (!found) return;
    for (auto& row : found->rows) row.investor = owner;
  };
  take_over_rows(get_if<FillSplit>(&event));
  take_over_rows(get_if<InternalNettingSettled>(&event));
  take_over_rows(get_if<FillCorrected>(&event));
  take_over_rows(get_if<CashAttributed>(&event));
  take_over_rows(get_if<PositionsConverted>(&event));
  take_over_rows(get_if<PositionsSettled>(&event));
  if (auto* drift = get_if<DriftResolved>(&event)) drift->investor = owner;
  return event;
}

// Without splits and drifts, no event moves, and the journal need not be searched.
EffectiveOrder tax_order(const Journal& journal, Symbol account, const AccountBooks& latest_books) {
  return {journal, account, latest_books.splits.empty() && latest_books.drifts.empty() ? 0 : latest_books.offset};
}

class TaxYear {
 public:
  TaxYear(const AccountBooks& latest_books, EffectiveOrder order, std::optional<InvestorId> only, ReportPeriod period)
      : latest_books_(latest_books),
        order_(std::move(order)),
        investor_filter_(only),
        period_(std::move(period)),
        zone_(account_zone(latest_books)),
        clock_(latest_books.started_at, latest_books.periods, latest_books.clock.corrections),
        lots_(LotMatching::tax, [this](const LedgerChange& change) { apply_change(change); }) {}

  void fold(const Entry& entry, bool has_one_owner = false) {
    now_ = clock_.advance(entry);
    const auto apply = [&](const Message& event) {
      has_one_owner ? apply_with_corrections(with_one_owner(event)) : apply_with_corrections(event);
    };
    for (const Event& event : entry.events) {
      books_.fold(event.body);
      order_.take(entry, event.body, std::cref(apply));
    }
  }

  YearlyExport result() && {
    YearlyExport year{period_.label, latest_books_.account.currency, std::move(gains_), {}};
    std::erase_if(year.gains, [](const RealizedGain& gain) { return gain.investor.empty(); });
    std::ranges::stable_sort(year.gains, {}, &RealizedGain::investor);
    for (auto& [key, total] : income_)
      if (total.amount != Money{}) year.income.push_back(std::move(total));
    for (auto& [key, row] : dividends_)
      if (row.gross != Money{} || row.tax != Money{}) year.dividends.push_back(std::move(row));
    std::ranges::stable_sort(year.dividends, {}, [](const DividendPayment& row) { return std::tie(row.investor, row.pay_date); });
    return year;
  }

 private:
  // A fill counts at its corrected price, and a busted fill is skipped. The correction event then contributes only its fee
  // change.
  void apply_with_corrections(const Message& event) {
    if (const auto* lot = get_if<PositionsConverted>(&event); lot && lot->corrected_lot) correct_cost_of_closed_lots(*lot);
    if (const auto* correction = get_if<FillCorrected>(&event)) {
      if (!latest_books_.corrections.at({correction->order, correction->execution})) return;
      FillCorrected fees = *correction;
      for (CorrectedRow& row : fees.rows) row.quantity = {};
      return lots_.fold(fees);
    }
    const auto* fill = get_if<FillSplit>(&event);
    const auto price = fill ? latest_books_.corrections.find({fill->order, fill->execution}) : latest_books_.corrections.end();
    if (price == latest_books_.corrections.end()) return lots_.fold(event);
    if (!price->second) return;
    FillSplit corrected = *fill;
    corrected.price = *price->second;
    lots_.fold(corrected);
  }

  // A corporate action or payment (a fact) that is booked late counts in the year in which it took effect. A daily accrual is
  // stamped at the following midnight, so it is moved back into its day.
  void apply_change(const LedgerChange& change) {
    if (investor_filter_ && *investor_filter_ != change.investor) return;
    const std::string currency(change.currency);
    const Time at = change.at == Time{} ? now_ : change.at + (change.row && change.fact == 0 ? -1 : 0);
    if (!currency.empty() && change.quantity != Quantity{}) rates_[currency][at] = books_.rate_of(currency);
    if (change.cause == ChangeCause::drift && change.reversal) return drop_gains(change.execution);
    if (!is_taxable(change) || at < period_.from || at >= period_.to) return;
    if (change.row && amend_gains(change)) return;
    Money unmatched = change.realized;
    for (const TradeMatch& match : change.matches) {
      if (change.fact != 0) gains_by_fact_[{change.investor, change.fact}].push_back(gains_.size());
      if (change.cause == ChangeCause::drift) gains_by_drift_[change.execution].push_back(gains_.size());
      gains_by_lot_[match.opening].push_back(gains_.size());
      add_gain(change, match, at);
      unmatched -= match.realized;
    }
    if (unmatched != Money{}) add_gain(change, {{}, {}, {}, {}, {}, at, at, unmatched, {}}, at);
    if (change.cause == ChangeCause::cash_drift) add_income(change, LineKind::adjustments, change.cash);
    if (change.row && change.kind == FactKind::dividend) add_income(change, LineKind::dividends, {}, change.row->from_issuer);
    if (!change.base_currency.empty()) add_income(change, LineKind::commissions, -change.fee);
    if (change.row)
      for_each_line(change.kind, *change.row, [&](LineKind line, Money amount) { add_income(change, line, amount); });
  }

  bool is_taxable(const LedgerChange& change) const {
    if (change.kind == FactKind::opening_balance || change.kind == FactKind::conversion) return false;
    const auto fact = latest_books_.facts.find(change.fact);
    return fact == latest_books_.facts.end() || fact->second.status != FactStatus::reversed;
  }

  void correct_cost_of_closed_lots(const PositionsConverted& correction) {
    for (const std::size_t row : gains_by_lot_[*correction.corrected_lot]) {
      RealizedGain& gain = gains_[row];
      const bool is_short = gain.quantity < Quantity{};
      const Money cost = is_short ? -gain.proceeds : gain.cost, change = corrected_cost(correction, cost, gain.quantity) - cost;
      (is_short ? gain.proceeds : gain.cost) += is_short ? -change : change;
      gain.gain -= change;
      gain.account_gain -= in_account_currency(change, gain.open_rate);
    }
  }

  // Drops the gains of a reversed reconciliation adjustment. It only marks them, so that indices stay valid until result().
  void drop_gains(const ExecutionId& drift) {
    for (const std::size_t row : gains_by_drift_[drift]) gains_[row].investor = {};
  }

  // Spreads a corrected settlement price, or a late fee, over the lots that the same corporate action closed.
  bool amend_gains(const LedgerChange& change) {
    const auto rows = gains_by_fact_.find({change.investor, change.fact});
    if (rows == gains_by_fact_.end() || change.basis != Money{}) return false;
    Money remaining = change.row->amount();
    Quantity quantity;
    for (const std::size_t row : rows->second) quantity += abs(gains_[row].quantity);
    for (const std::size_t row : rows->second) {
      RealizedGain& gain = gains_[row];
      const Money part = prorated(remaining, abs(gain.quantity), quantity);
      remaining -= part;
      quantity -= abs(gain.quantity);
      if (gain.quantity < Quantity{})
        gain.cost -= part;
      else
        gain.proceeds += part;
      gain.gain += part;
      gain.account_gain += in_account_currency(part, gain.close_rate);
    }
    return true;
  }

  Price rate_when_opened(const std::string& currency, Time at) const {
    const auto history = rates_.find(currency);
    if (history == rates_.end()) return books_.rate_of(currency);
    const auto later = history->second.upper_bound(at);
    return (later == history->second.begin() ? later : std::prev(later))->second;
  }

  void add_gain(const LedgerChange& change, const TradeMatch& match, Time at) {
    const std::string currency(change.currency);
    const auto product = latest_books_.products.find(change.product);
    const bool is_short = match.quantity < Quantity{};
    const Money exit_value = match.cost + match.realized;
    RealizedGain gain;
    gain.investor = change.investor;
    gain.product = change.product;
    if (product != latest_books_.products.end()) gain.isin = product->second.isin;
    gain.quantity = match.quantity;
    gain.opened = zone_.date(match.opened_at.ns);
    gain.closed = zone_.date(at.ns);
    gain.days_held = zone_.day_number(at.ns) - zone_.day_number(match.opened_at.ns);
    gain.currency = currency.empty() ? latest_books_.account.currency : currency;
    gain.proceeds = is_short ? -match.cost : exit_value;
    gain.cost = is_short ? -exit_value : match.cost;
    gain.gain = match.realized;
    gain.open_rate = rate_when_opened(currency, match.opened_at);
    gain.close_rate = books_.rate_of(currency);
    gain.account_gain = in_account_currency(exit_value, gain.close_rate) - in_account_currency(match.cost, gain.open_rate);
    gains_.push_back(std::move(gain));
  }

  // A settlement adjustment is already among the gains.
  void add_income(const LedgerChange& change, LineKind line, Money amount, Money from_issuer = {}) {
    if (line == LineKind::settlement_adjustment) return;
    const std::string currency(change.currency);
    IncomeTotal& total = income_[{change.investor, line, change.product, currency}];
    total.investor = change.investor;
    total.kind = key_of(line);
    total.product = change.product;
    total.currency = currency.empty() ? latest_books_.account.currency : currency;
    total.amount += amount;
    total.from_issuer += from_issuer;
    total.account_amount += in_account_currency(amount, books_.rate_of(currency));
    const bool is_of_dividend =
        change.kind == FactKind::dividend || (change.kind == FactKind::withholding_tax && !change.product.empty());
    if (!change.row || !is_of_dividend || !latest_books_.facts.contains(change.fact)) return;
    DividendPayment& row = dividend_row(change, total.currency);
    (line == LineKind::withholding_tax ? row.tax : row.gross) += amount;
    row.net += amount;
    row.from_issuer += from_issuer;
    row.account_amount += in_account_currency(amount, books_.rate_of(currency));
  }

  // Tax that the broker reports separately joins the dividend of its ex-date.
  DividendPayment& dividend_row(const LedgerChange& change, const std::string& currency) {
    const AccountFact& fact = *latest_books_.facts.at(change.fact).fact;
    const bool is_tax = fact.kind == FactKind::withholding_tax;
    const std::string ex_date = zone_.date((is_tax ? fact.period_from.value_or(fact.effective_at) : fact.effective_at).ns);
    const std::tuple day(change.investor, change.product, ex_date, currency);
    if (const auto taxed = dividends_.lower_bound({day, 0}); is_tax && taxed != dividends_.end() && taxed->first.first == day)
      return taxed->second;
    DividendPayment& row = dividends_[{day, change.fact}];
    std::tie(row.investor, row.product, row.ex_date, row.currency) = day;
    if (latest_books_.products.contains(row.product)) row.isin = latest_books_.products.at(row.product).isin;
    row.pay_date = zone_.date(fact.pay_at.value_or(fact.effective_at).ns);
    return row;
  }

  const AccountBooks& latest_books_;
  EffectiveOrder order_;
  std::optional<InvestorId> investor_filter_;
  ReportPeriod period_;
  Zone zone_;
  BookingClock clock_;
  Time now_;
  AccountBooks books_;
  LotLedger lots_;
  std::map<std::string, std::map<Time, Price>> rates_;  // at each trade in a foreign currency
  std::vector<RealizedGain> gains_;
  std::map<std::pair<InvestorId, std::uint64_t>, std::vector<std::size_t>>
      gains_by_fact_;  // these three hold indices into gains_
  std::map<ExecutionId, std::vector<std::size_t>> gains_by_drift_;
  std::map<ExecutionId, std::vector<std::size_t>> gains_by_lot_;
  std::map<std::tuple<InvestorId, LineKind, ProductId, std::string>, IncomeTotal> income_;
  // By investor, product, ex-date and currency, and then by fact.
  std::map<std::pair<std::tuple<InvestorId, ProductId, std::string, std::string>, std::uint64_t>, DividendPayment> dividends_;
};

}  // namespace

std::map<InvestorId, Money> gains_of_fills(const Journal& journal, Symbol account, const std::vector<FillSplit>& fills) {
  const AccountBooks latest_books = account_books(journal, account, {});
  ReportPeriod future;  // no recorded trade falls into it
  future.from = Time{INT64_MAX / 10 * 9};
  future.to = future.from + 1;
  TaxYear year(latest_books, tax_order(journal, account, latest_books), std::nullopt, future);
  for_each_entry(journal, account, 1, latest_books.offset, [&](const Entry& entry) { year.fold(entry); });
  Entry unrecorded;
  for (FillSplit fill : fills) {
    fill.at = future.from;
    unrecorded.events.push_back({{}, 0, std::move(fill)});
  }
  year.fold(unrecorded);
  std::map<InvestorId, Money> gains;
  for (const RealizedGain& gain : std::move(year).result().gains) gains[gain.investor] += gain.account_gain;
  return gains;
}

YearlyExport yearly_export(const ReportSource& source, const std::optional<InvestorId>& only, std::string_view period) {
  const AccountBooks latest_books = account_books(*source.journal, source.account, {});
  const auto has_income = [&](const auto& totals) { return totals.first.first == *only; };
  if (only && !latest_books.flows.contains(*only) && std::ranges::none_of(latest_books.income, has_income))
    throw NotFound("there is no investor '" + std::string(only->text()) + "'. `tally statement` lists all investors.");
  TaxYear year(latest_books, tax_order(*source.journal, source.account, latest_books), only,
               resolve_period(latest_books, period));
  for_each_entry(*source.journal, source.account, 1, latest_books.offset, [&](const Entry& entry) { year.fold(entry); });
  return std::move(year).result();
}

AccountGains account_gains(const ReportSource& source, std::string_view period) {
  const AccountBooks latest_books = account_books(*source.journal, source.account, {});
  const ReportPeriod resolved = resolve_period(latest_books, period);
  const EffectiveOrder order = tax_order(*source.journal, source.account, latest_books);
  TaxYear of_investors(latest_books, order, std::nullopt, resolved), of_account(latest_books, order, std::nullopt, resolved);
  for_each_entry(*source.journal, source.account, 1, latest_books.offset, [&](const Entry& entry) {
    of_investors.fold(entry);
    of_account.fold(entry, /*has_one_owner=*/true);
  });
  AccountGains year{resolved.label, latest_books.account.currency, std::move(of_account).result().gains};
  std::map<ProductId, GainComparison> products;
  for (RealizedGain& gain : year.gains) {
    gain.investor = {};
    products[gain.product].account_total += gain.account_gain;
  }
  for (const RealizedGain& gain : std::move(of_investors).result().gains)
    products[gain.product].investors_total += gain.account_gain;
  for (const auto& [product, sums] : products) {
    year.products.push_back({product, sums.account_total, sums.investors_total, sums.account_total - sums.investors_total});
    year.total.account_total += sums.account_total;
    year.total.investors_total += sums.investors_total;
  }
  year.total.difference = year.total.account_total - year.total.investors_total;
  return year;
}

}  // namespace tally
