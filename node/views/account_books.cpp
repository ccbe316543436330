#include "node/views/account_books.hpp"

#include "actors/rules/stake_changes.hpp"
#include "market/boundary/possible.hpp"
#include "node/core/market_view.hpp"
#include "node/storage/cached_fold.hpp"

namespace tally {

namespace {

void fold(AccountBooks& books, const InvestorLedgerUpdated& moved) {
  books.joined.try_emplace(moved.investor, books.offset);
  InvestorFlows& flows = books.flows[moved.investor];
  if (moved.reason != LedgerReason::deposit && (moved.amount < Money{} || moved.reverses)) flows.withdrawals -= moved.amount;
  else flows.deposits += moved.amount;
  books.cash += moved.amount;
  note_value_date(books.value_dates, moved, books.offset);
}

Money& broker_cash(AccountBooks& books, const std::string& currency) {
  return currency.empty() ? books.cash : books.foreign_cash[currency];
}

// Bought quantity costs, sold quantity pays; a fee always costs. A quantity of a currency pair is cash.
void trade(AccountBooks& books, ProductId product, Quantity quantity, Price price, Money fee, Multiplier multiplier) {
  const auto defined = books.products.find(product);
  const bool known = defined != books.products.end();
  (known ? broker_cash(books, defined->second.currency) : books.cash) -= notional(price, quantity, multiplier) + fee;
  if (known && !defined->second.base_currency.empty())
    books.foreign_cash[defined->second.base_currency] += pair_amount(quantity);
  else
    books.positions[product] += quantity;
}

void fold(AccountBooks& books, const OrderFilled& fill) {
  const ProductId product = fill.batch.product;
  const auto defined = books.products.find(product);
  trade(books, product, fill.change(), fill.last_price, fill.fee,
        defined == books.products.end() ? Multiplier(1) : multiplier_of(defined->second));
}

void fold(AccountBooks& books, const DriftDetected& seen) {
  books.drifts[seen.drift] = {
      seen.drift, seen.kind, seen.product, seen.expected, seen.reported, seen.difference, seen.at, seen.playbook,
      {},         {},        {},           seen.amount,   seen.currency, seen.cause,      {}};
}

void fold(AccountBooks& books, const DriftResolved& resolved) {
  DriftView& drift = books.drifts[resolved.drift];
  drift.resolution = resolved.resolution;
  drift.assigned_to = resolved.subscription;
  drift.given_to = resolved.investor;
  drift.reason = resolved.reason;
  if (resolved.resolution != DriftResolution::assigned) return;
  if (resolved.kind == DriftKind::cash)
    broker_cash(books, resolved.cash_currency) += resolved.amount;
  else
    trade(books, resolved.product, resolved.quantity, resolved.price, Money{}, multiplier_of(resolved));
  if (resolved.kind == DriftKind::cash && resolved.investor && !resolved.subscription)
    books.income[{*resolved.investor, {}}][{LineKind::adjustments, resolved.cash_currency}] += resolved.amount;
}

void fold(AccountBooks& books, const FillCorrected& corrected) {
  books.corrections[{corrected.order, corrected.execution}] = corrected.price;
  trade(books, corrected.product, -corrected.quantity, corrected.was, corrected.fee, multiplier_of(corrected));
  if (corrected.price) trade(books, corrected.product, corrected.quantity, *corrected.price, Money{}, multiplier_of(corrected));
}

void see(std::map<ProductId, MarkCaptured>& marks, const MarkCaptured& mark) {
  MarkCaptured& known = marks[mark.product];
  if (known.product.empty() || known.at <= mark.at) known = mark;
}

void see_exchange_rate(AccountBooks& books, const std::string& currency, const ExchangeRate& rate) {
  if (currency.empty() || rate.price <= Price{}) return;
  ExchangeRate& known = books.rates[currency];
  if (known.at <= rate.at) known = rate;
}

void see_product_rate(AccountBooks& books, ProductId product, const std::optional<ExchangeRate>& rate) {
  if (!rate) return;
  if (const auto defined = books.products.find(product); defined != books.products.end())
    see_exchange_rate(books, defined->second.currency, *rate);
}

void fold(AccountBooks& books, const MarkCaptured& mark) {
  see(books.marks, mark);
  see_product_rate(books, mark.product, mark.rate);
  if (const auto quote = books.rate_quotes.find(mark.product); quote != books.rate_quotes.end() && mark.price > Price{})
    see_exchange_rate(books, quote->second.currency,
                      {exchange_rate_of(mark.price, quote->second.inverted), mark.source, mark.at});
}

void fold(AccountBooks& books, const ProductDefined& product) {
  books.products[product.product] = product;
  if (!product.rate_product.empty())
    books.rate_quotes[product.rate_product] = {product.currency, product.rate_inverted};
  else if (!product.base_currency.empty())
    books.rate_quotes.try_emplace(product.product, RateQuote{product.base_currency, false});
}

void fold(AccountBooks& books, const FactRecorded& recorded) {
  books.facts[recorded.number] = recorded;
  if (FactTotal& total = books.fact_totals[recorded.number]; total.first_key.empty()) total.first_key = recorded.key;
}

template <class Booking>
void add_fact_cash(AccountBooks& books, const Booking& event) {
  broker_cash(books, event.currency) += event.broker_cash;
  if (event.fact != 0) books.fact_totals[event.fact].broker_cash += event.broker_cash;
}

void fold(AccountBooks& books, const CashAttributed& event) {
  add_fact_cash(books, event);
  if (event.kind == FactKind::conversion) return;  // no income
  // Earned fees are not the recipient's performance, so they raise their own mark.
  for (const CashRow& row : event.rows)
    if (row.earned && books.high_water_marks.contains(row.investor)) books.high_water_marks[row.investor] += row.amount();
  for (const CashRow& row : event.rows)
    for_each_line(event.kind, row, [&](LineKind line, Money amount) {
      if (!changes_trading_pnl(line)) books.income[{row.investor, row.subscription}][{line, event.currency}] += amount;
    });
}

void fold_opening_lots(AccountBooks& books, const PositionsConverted& event) {
  const ConvertedRow& row = event.rows.at(0);
  Money& earlier = books.income[{row.investor, row.subscription}][{LineKind::gains_before_import, event.currency}];
  earlier = event.reversal ? Money{} : earlier + row.cash;
  for (const OpeningLot& lot : event.lots) earlier += lot.cost;
  if (MarkCaptured& mark = books.marks[event.product]; mark.price != event.mark)
    mark = {event.product, event.mark, "opening balance", event.effective_at, {}};
}

void fold(AccountBooks& books, const PositionsConverted& event) {
  if (event.kind == FactKind::opening_balance) fold_opening_lots(books, event);
  add_fact_cash(books, event);
  for (const ConvertedRow& row : event.rows) {
    books.positions[event.product] += row.after - row.before;
    if (row.delivered != Quantity{}) books.positions[event.into] += row.delivered;
  }
  note_split(books.splits, event);
  if (const auto mark = books.marks.find(event.product); mark != books.marks.end()) {
    mark->second.price = price_after_conversion(event, mark->second.price, mark->second.at);
    if (event.reversal && event.mark != Price{} && mark->second.at <= event.effective_at + 1) mark->second.price = event.mark;
    if (event.kind == FactKind::spin_off && !event.reversal) mark->second.at = std::max(mark->second.at, event.effective_at + 1);
  }
  if (!event.into.empty())
    books.marks.try_emplace(event.into, MarkCaptured{event.into, event.price, "delivery", event.effective_at, {}});
}

void fold(AccountBooks& books, const PositionsSettled& event) {
  add_fact_cash(books, event);
  for (const SettledRow& row : event.rows) books.positions[event.product] += row.quantity;
}

// The gain up to the move belongs to the giver, although the receiver's lots show it.
void fold(AccountBooks& books, const LotsMoved& moved) {
  const LotMove& move = *moved.move;
  const ProductDefined& product = books.products.at(move.product);
  Money gain = notional(move.mark, move.quantity, multiplier_of(product));
  for (const TransferredLot& lot : move.lots) gain -= lot.cost;
  books.income[{move.investor, move.from}][{LineKind::moved_gains, product.currency}] += gain;
  books.income[{move.investor, move.to}][{LineKind::moved_gains, product.currency}] -= gain;
}

void fold(AccountBooks& books, const FeesAssessed& assessed) {
  for (const FeeBalance& row : assessed.rows) {
    if (row.kind == FactKind::provider_share) books.provider_shares[row.source] += row.charged;
    if (row.kind != FactKind::performance_fee) continue;
    if (row.rate == Ratio{})
      books.high_water_marks.erase(row.investor);
    else
      books.high_water_marks[row.investor] = row.high_water_mark;
  }
}

void fold(AccountBooks& books, const PeriodClosed& closed) {
  const auto command = books.closing.extract(std::string(closed.key.text()));
  books.periods.push_back({closed, command ? command.mapped() : 0});
}

void fold(AccountBooks& books, const CommandDenied& denied) {
  if (!books.closing.empty()) books.closing.erase(std::string(denied.key.text()));
}

template <class M>
void fold(AccountBooks& books, const M& body) {
  if constexpr (std::same_as<M, AccountConfigured>) books.account = body;
  else if constexpr (std::same_as<M, InvestorNamed>) books.names[body.investor][books.offset] = body.name;
  else if constexpr (std::same_as<M, PayerAssigned>) books.payers[books.offset] = body;
  else if constexpr (std::same_as<M, ClosePeriod>) books.closing.try_emplace(std::string(body.key.text()), books.offset);
  else if constexpr (std::same_as<M, PriceReached> || std::same_as<M, SignalReceived>)
    see_product_rate(books, body.product, body.rate);
}

}  // namespace

std::string size_of(const DriftView& drift, const std::string& currency) {
  if (drift.kind != DriftKind::cash) return drift.difference.text();
  return drift.amount.text() + ' ' + (drift.currency.empty() ? currency : drift.currency);
}

void AccountBooks::fold(const Entry& entry) {
  offset = entry.offset;
  at = entry.at;
  if (started_at == Time{} && !boundary::is_future(entry.at, entry.recorded_at)) started_at = entry.at;
  if (clock.fold(entry)) {
    date_prices_by(at);
    if (periods.empty() && started_at > at) started_at = started_at + -clock.corrections.back().ahead_ns;
  }
  for (const Event& event : entry.events) fold(event.body);
}

void AccountBooks::date_prices_by(Time now) {
  for (auto& [product, mark] : marks) mark.at = std::min(mark.at, now);
  for (auto& [currency, rate] : rates) rate.at = std::min(rate.at, now);
}

void AccountBooks::fold(const Message& event) {
  visit_message([&](const auto& body) { tally::fold(*this, body); }, event);
}

void AccountBooks::see(const MarkCaptured& mark) {
  MarkCaptured adjusted = mark;
  adjusted.price = split_adjusted(splits, mark.product, mark.price, mark.at);
  record(adjusted);
}

void AccountBooks::record(const MarkCaptured& mark) { tally::fold(*this, mark); }

Price AccountBooks::rate_of(const std::string& currency) const {
  if (currency.empty()) return Price::whole(1);
  const auto rate = rates.find(currency);
  return rate == rates.end() ? Price{} : rate->second.price;
}

std::string AccountBooks::name_of(InvestorId investor, Offset as_of) const {
  const auto history = names.find(investor);
  if (history == names.end()) return {};
  const auto later = history->second.upper_bound(as_of);
  return later == history->second.begin() ? std::string() : std::prev(later)->second;
}

void note_value_date(ValueDates& dates, const InvestorLedgerUpdated& moved, Offset entry) {
  if (moved.value_at && !moved.reverses) dates[*moved.value_at].try_emplace(moved.investor, entry);
}

AccountBooks account_books(const Journal& journal, Symbol account, Symbol venue) {
  auto books =
      folded<AccountBooks>(journal, account, "books/7", [](AccountBooks& known, const Entry& entry) { known.fold(entry); });
  if (venue.empty()) return books;
  using Marks = std::map<ProductId, MarkCaptured>;
  const auto marks = folded<Marks>(journal, venue, "marks/1", [](Marks& known, const Entry& entry) {
    for (const Event& event : entry.events)
      if (const auto* bar = get_if<BarObserved>(&event.body))
        see(known, MarkCaptured{bar->product, bar->close, "venue:bar-close", bar->closed_at, {}});
  });
  for (const auto& [product, mark] : marks) books.see(mark);
  return books;
}

}  // namespace tally
