// The part of PeriodLedger, the builder of investor statements, that applies each journal event to its books.
#include <algorithm>

#include "actors/rules/capital.hpp"
#include "messages/money_text.hpp"
#include "node/views/statements/fee_steps.hpp"
#include "node/views/statements/period_ledger.hpp"

namespace tally {
namespace {

std::string change_type(const LedgerChange& change) {
  if (change.restates) return "late split";
  if (change.cause == ChangeCause::cross) return change.is_move ? "move" : "internal cross";
  if (change.cause == ChangeCause::correction) return "correction";
  if (change.cause == ChangeCause::drift) return "reconciliation";
  if (change.cause == ChangeCause::fill) return change.base_currency.empty() ? "market" : "conversion";
  std::string type(shape::enumerator_name(change.kind));
  std::ranges::replace(type, '_', ' ');
  return type;
}

// Tax authorities may treat the part of a dividend that came from other investors' short positions differently.
std::optional<std::string> dividend_source(const LedgerChange& change, Money unit) {
  const Money from_others = change.cash - change.row->tax - change.row->from_issuer;
  if (change.kind != FactKind::dividend || change.row->position <= Quantity{} || from_others < unit) return std::nullopt;
  return "Dividend paid: " + money_text(change.row->from_issuer, unit) + " from the issuer, " + money_text(from_others, unit) +
         " from other investors";
}

StatementPosting posting_of(Time at, LineKind line, ProductId product, std::string currency, Money amount) {
  return {at, std::string(key_of(line)), std::string(title_of(line).label), product, std::move(currency), amount};
}

void note_booking_rate(PeriodBook& book, const LedgerChange& change, const AccountBooks& books) {
  if (change.currency.empty() || change.reversal) return;
  const std::string currency(change.currency);
  if (change.fact != 0) book.booking_rates.try_emplace({change.fact, currency}, books.rate_of(currency));
  if (change.kind == FactKind::opening_balance) book.booking_rates[{0, currency}] = books.rate_of(currency);
}

// A reversal counts at the rate of its booking. At the present rate, the two would leave a false FX effect.
Price line_rate(const PeriodBook& book, const LedgerChange& change, bool reversal, const AccountBooks& books) {
  const std::string currency(change.currency);
  const auto booked = book.booking_rates.find({change.fact, currency});
  const bool is_known = booked != book.booking_rates.end() && (change.fact != 0 || change.kind == FactKind::opening_balance);
  return reversal && is_known ? booked->second : books.rate_of(currency);
}

// Whether the entry only posts interest or periodic charges, with the fees on them. Brokers post these after the days that they
// cover, so they correct nothing.
bool posts_in_arrears(const Entry& entry) {
  bool posts = false;
  for (const Event& event : entry.events) {
    if (std::holds_alternative<BookingReversed>(event.body) || std::holds_alternative<BooksAmended>(event.body)) return false;
    const auto* recorded = get_if<FactRecorded>(&event.body);
    if (!recorded) continue;
    const FactKind kind = recorded->fact->kind;
    posts = kind == FactKind::interest || kind == FactKind::borrow_fee || is_holding_income(kind) ||
            (kind == FactKind::account_charge && recorded->fact->period_from);
    if (!posts || recorded->status == FactStatus::reversed) return false;
  }
  return posts;
}

}  // namespace

void PeriodLedger::fold_entry(const Entry& entry) {
  std::vector<std::pair<PeriodBook*, Money>> late_before;
  if (in_period_ && seal_.layout >= 5 && posts_in_arrears(entry))
    for (auto& [investor, book] : investors_) late_before.emplace_back(&book, book.period.late);
  for (std::size_t i = 0; i < entry.events.size(); ++i)
    if (applied_early_.empty() || applied_early_.erase({entry.offset, i}) == 0) fold(entry.events[i].body);
  for (const auto& [book, late] : late_before) book->in_arrears += book->period.late - late;
}

void PeriodLedger::fold(const Message& event) {
  books_.fold(event);
  prices_.note_booked_split(event);
  if (!is_first_layout()) late_.begin(event, books_.offset);
  lots_.fold(event);
  late_.finish(account_);
  if (const auto* flow = get_if<InvestorLedgerUpdated>(&event)) return apply_flow(*flow);
  if (const auto* reached = get_if<PriceReached>(&event))
    return books_.record({reached->product, reached->price, reached->source, reached->at, {}});
  if (const auto* assessed = get_if<FeesAssessed>(&event)) return apply_assessment(*assessed);
  if (const auto* shortfall = get_if<ShortfallUpdated>(&event)) return apply_shortfall(*shortfall);
  if (const auto* closed = get_if<InvestorClosed>(&event)) return investors_[closed->investor].close(*closed);
  if (const auto* imported = get_if<BalancesImported>(&event)) import_key_ = imported->key;
}

void PeriodLedger::apply_shortfall(const ShortfallUpdated& shortfall) {
  if (shortfall.amount > Money{}) {
    late_.record_valuation_prices(now_);
    investors_[shortfall.investor].add_shortfall(now_, books_.offset, shortfall.amount);
    shortfalls_.insolvent.insert(shortfall.investor);
  } else {
    shortfalls_.insolvent.erase(shortfall.investor);
  }
  if (shortfalls_.insolvent.empty()) shortfalls_.flows.clear();
}

void PeriodLedger::apply_assessment(const FeesAssessed& assessed) {
  for (const FeeBalance& row : assessed.rows) {
    PeriodBook& book = investors_[row.investor];
    if (collects_details(row.investor)) add_fee_step(book, row, assessed, books_.account.minimum_unit);
    if (book.add_assessment(row, assessed.occasion, now_)) assessed_flows_.push_back(&book);
  }
}

// The treasury assessed the fee without knowing of splits that were booked later. If it later restates that fee, the fee estimate
// here must ignore those splits too.
void PeriodLedger::revalue_flows() {
  const Offset horizon = prices_.horizon();
  for (PeriodBook* book : assessed_flows_) {
    const Money equity = book->portfolio.value(prices_).equity();
    if (!late_.state().assessments.empty()) prices_.set_horizon(0);
    book->revalue_flow(books_.offset, prices_);
    book->flows.back().equity += equity - book->portfolio.value(prices_).equity();
    prices_.set_horizon(horizon);
  }
  assessed_flows_.clear();
}

void PeriodLedger::add_fee_flows() {
  for (PeriodBook* book : fee_recipients_) book->add_fee_flow(now_, books_.offset, prices_);
  fee_recipients_.clear();
}

void PeriodLedger::apply_flow(const InvestorLedgerUpdated& flow) {
  update_prices(now_, false);
  late_.record_valuation_prices(now_);
  PeriodBook& book = investors_[flow.investor];
  for (PeriodBook* one : {&book, &account_}) one->add_flow(now_, books_.offset, flow, prices_);
  if (is_first_layout() && flow.amount < Money{}) book.awaits_assessment = false;
  if (!shortfalls_.insolvent.empty()) shortfalls_.flows[flow.investor] += flow.amount;
  if (!collects_details(flow.investor)) return;
  const bool withdrawal = flow.reason != LedgerReason::deposit && (flow.amount < Money{} || flow.reverses);
  const LineKind line = withdrawal ? LineKind::withdrawals : LineKind::deposits;
  book.lines[line] += flow.amount;
  book.transfers.push_back(posting_of(now_, line, {}, books_.account.currency, flow.amount));
  std::string& label = book.transfers.back().label;
  label = withdrawal ? "Withdrawal" : !import_key_.empty() && flow.key == import_key_ ? "Opening balance" : "Deposit";
  if (flow.reverses) label += " of " + zone_.date(flow.reverses->ns);
  if (withdrawal == (flow.amount > Money{})) label += " reversed";
  if (flow.value_at && !flow.reverses) label += ", value date " + zone_.date(flow.value_at->ns);
}

void PeriodLedger::apply_change(const LedgerChange& change) {
  PeriodBook& book = investors_[change.investor];
  const Multiplier multiplier = lots_.multiplier(change.product);
  if (!is_first_layout()) late_.apply_change(change, multiplier, book);
  if (book.new_fee_income != Money{}) fee_recipients_.push_back(&book);
  if (const int opened = book.add_change(change, multiplier); opened != 0) {
    open_position_counts_[change.product] += opened;
    // A trade's price values the position only until the first mark.
    if (!books_.marks.contains(change.product)) books_.record({change.product, change.price, "trade", change.at, {}});
  }
  account_.portfolio.apply(change, {}, multiplier);
  note_booking_rate(book, change, books_);
  if (collects_details(change.investor)) add_details(book, change);
}

void PeriodLedger::add_details(PeriodBook& book, const LedgerChange& change) {
  const std::string currency = change.currency.empty() ? books_.account.currency : std::string(change.currency);
  const auto fact = books_.facts.find(change.fact);
  const bool reversal =
      change.reversal || (!is_first_layout() && fact != books_.facts.end() && fact->second.status == FactStatus::reversed);
  const auto add = [&](LineKind line, Money amount) {
    if (amount == Money{}) return;
    book.lines[line] += change.currency.empty() ? amount : in_account_currency(amount, line_rate(book, change, reversal, books_));
  };
  // The payment of an accrued fact has the fact's effective time, but its tax and rounding belong to the pay date.
  const bool payment =
      change.row && change.fact != 0 && change.cash != Money{} && change.row->receivable + change.row->payable < Money{};
  const Time at = change.at == Time{} || payment ? now_ : change.at;
  const bool imported = change.kind == FactKind::opening_balance;
  const char* suffix = reversal ? " reversed" : "";
  add(imported ? LineKind::gains_before_import : LineKind::realized_pnl, change.realized);
  add(LineKind::commissions, -change.fee);
  if (change.cause == ChangeCause::cash_drift) {
    add(LineKind::adjustments, change.cash);
    book.transfers.push_back(posting_of(at, LineKind::adjustments, change.product, currency, change.cash));
    book.transfers.back().label += suffix;
  } else if (change.row) {
    if (const auto source = dividend_source(change, std::min(books_.account.minimum_unit, one_cent)))
      book.transfers.push_back({at, "dividend_source", *source, change.product, currency, {}});
    for_each_line(change.kind, *change.row, [&](LineKind line, Money amount) {
      if (!changes_trading_pnl(line)) add(line, amount);
      if (reversal || change.kind == FactKind::conversion) {
        StatementPosting& own = book.transfers.emplace_back(posting_of(now_, line, change.product, currency, amount));
        own.label = reversal ? own.label + " of " + zone_.date(change.at.ns) + suffix : "Opening balance in its own currency";
        return;
      }
      // A daily accrual is dated on the day that it covers, not at the following midnight.
      const bool covers_day = change.fact == 0 && at > seal_.from && at.ns == zone_.day_start(at.ns);
      StatementPosting& posting = book.postings[{change.fact, line, change.product, currency}];
      const bool keeps_date = payment && posting.at != Time{};
      posting = posting_of(keeps_date ? posting.at : at + (covers_day ? -1 : 0), line, change.product, currency,
                           posting.amount + amount);
      if (is_holding_income(change.kind)) posting.label = change.kind == FactKind::coupon ? "Bond interest" : "Lending income";
    });
  } else if (change.quantity != Quantity{} || change.cash != Money{} || (change.restates && change.realized != Money{})) {
    book.trades.push_back({reversal ? now_ : at, change.subscription, change.product, change_type(change) + suffix,
                           change.quantity, change.price, currency, change.cash + change.fee, change.fee,
                           imported ? Money{} : change.realized});
  }
}

}  // namespace tally
