// Daily accrual of interest and borrow fees. The AccrualLedger stores each day's balance changes, prices and rates, so that the
// day can be recomputed after a backdated change. A holder's `weight` carries the accrued amount.
#include "actors/treasury/interest/accrued_days.hpp"

#include <algorithm>

#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "actors/treasury/fees/fee_history.hpp"

namespace tally {
namespace {

// Beyond this many changes and marks, or after booking_age_max_ns, the oldest month is dropped.
constexpr std::size_t accrued_rows_max = 150'000;
constexpr std::size_t accrued_days_min = 93;
constexpr std::size_t days_between_row_counts = 16;
// Marks of a settled product are kept this long, because reversing the settlement restores their price.
constexpr std::int64_t ended_mark_age_ns = 7 * ns_per_day;

using VisitAmounts = std::function<void(const AccrualKey&, const std::vector<FactHolder>&)>;

void compute_accruals(const TreasuryState& books, const VisitAmounts& visit) {
  const auto report_amounts = [&](const AccountFact& fact, std::vector<FactHolder> holders, const std::vector<Money>& amounts) {
    for (std::size_t i = 0; i < holders.size(); ++i) holders[i].weight = amounts[i];
    visit({fact.kind, fact.product, fact.currency}, holders);
  };
  for (const auto& [product, market] : books.markets) {
    if (!market.terms.borrow_rate || market.open == 0 || !market.price) continue;
    const AccountFact fact{FactKind::borrow_fee, {}, product, market.terms.currency};
    const std::vector<FactHolder> holders = present_holders(books, product);
    report_amounts(
        fact, holders,
        accounting::daily_borrow_fee(holders, *market.price, *market.terms.borrow_rate, allocation_terms(books, fact)));
  }
  for (const InterestTerms& terms : books.interest) {
    if (terms.days_per_year <= 0) continue;
    const AccountFact fact{FactKind::interest, {}, {}, terms.currency == books.currency ? "" : terms.currency};
    const std::vector<FactHolder> holders = interest_balances(books, fact.currency);
    report_amounts(fact, holders, accounting::daily_interest(holders, terms, allocation_terms(books, fact).unit));
  }
}

// Cash in the account's currency is summed per investor, because it bears interest whichever subscription holds it.
void add_balance_rows(const accounting::DatedChange& change, std::vector<PeriodChange>& rows) {
  if (change.quantity != Quantity{})
    rows.push_back({0, 0, change.investor, change.subscription, change.product, {}, change.quantity});
  if (change.cash != Money{})
    rows.push_back({0,
                    0,
                    change.investor,
                    change.currency.empty() ? SubscriptionId{} : change.subscription,
                    {},
                    change.currency,
                    {},
                    change.cash});
}

// Merges `more` into `rows`, leaving one row per non-zero balance.
void merge_balance_rows(std::vector<PeriodChange>& rows, const std::vector<PeriodChange>& more, bool subtracts = false) {
  std::map<std::tuple<InvestorId, SubscriptionId, ProductId, std::string>, PeriodChange> sums;
  const auto add = [&](PeriodChange row, bool negated) {
    const Quantity quantity = std::exchange(row.quantity, {});
    const Money cash = std::exchange(row.cash, {});
    PeriodChange& sum = sums.try_emplace({row.investor, row.subscription, row.product, row.currency}, row).first->second;
    sum.quantity += negated ? -quantity : quantity;
    sum.cash += negated ? -cash : cash;
  };
  for (const PeriodChange& row : std::exchange(rows, {})) add(row, false);
  for (const PeriodChange& row : more) add(row, subtracts);
  for (const auto& [place, sum] : sums)
    if (sum.quantity != Quantity{} || sum.cash != Money{}) rows.push_back(sum);
}

// Builds a day's ledger record: its prices, its rates, and the balance changes since the previous day.
AccruedDay build_accrued_day(const TreasuryState& books, Time end) {
  AccruedDay day{.end = end, .interest = books.interest, .bookings = books.bookings.count};
  const std::vector<PeriodChange>& before = books.facts.accrued.balances;
  day.changes.reserve(before.size());
  for (const InvestorAccount& account : books.accounts)
    add_balance_rows({.investor = account.investor, .cash = account.cash}, day.changes);
  for (const SubscriptionBook& book : books.subscriptions)
    if (const auto market = books.markets.find(book.product);
        market != books.markets.end() && !market->second.terms.currency.empty())
      add_balance_rows({{},
                        books.accounts[book.investor].investor,
                        book.subscription,
                        {},
                        market->second.terms.currency,
                        {},
                        book.foreign.cash},
                       day.changes);
  for (const auto& [product, market] : books.markets) {
    if (market.ended && market.open == 0 && (market.holders.empty() || end - market.priced_at > ended_mark_age_ns)) continue;
    if (market.price) day.marks.push_back(present_mark(books, product));
    if (market.terms.borrow_rate) day.borrow_rates.push_back({product, *market.terms.borrow_rate});
    for (const FactHolder& holder : present_holders(books, product))
      add_balance_rows({{}, holder.investor, holder.subscription, product, {}, holder.position}, day.changes);
  }
  const auto is_unchanged = [&before](const PeriodChange& row) {
    auto kept = std::ranges::lower_bound(before, row.investor, {}, &PeriodChange::investor);
    while (kept != before.end() && kept->investor == row.investor && *kept != row) ++kept;
    return kept != before.end() && kept->investor == row.investor;
  };
  if (day.changes.size() == before.size() && std::ranges::all_of(day.changes, is_unchanged))
    day.changes = std::vector<PeriodChange>();
  else
    merge_balance_rows(day.changes, before, true);
  return day;
}

// Whether to record the day in the accrual ledger. A month that began accruing under an earlier rules version finishes without
// it.
bool uses_accrual_ledger(const TreasuryState& books) {
  const auto has_rate = [](const auto& market) { return market.second.terms.borrow_rate.has_value(); };
  return books.facts.accrued.began ||
         (books.facts.accruals.empty() && (!books.interest.empty() || std::ranges::any_of(books.markets, has_rate)));
}

void drop_old_month(TreasuryState& state) {
  AccrualLedger& ledger = state.facts.accrued;
  if (ledger.days.size() <= accrued_days_min) return;
  std::size_t rows = 0;
  if (ledger.days.size() % days_between_row_counts == 0)
    for (const auto& [end, day] : ledger.days) rows += day.changes.size() + day.marks.size();
  const Time until = end_of_month(state, ledger.days.begin()->first + -1);
  if (rows <= accrued_rows_max && ledger.days.rbegin()->first - until <= booking_age_max_ns) return;
  std::vector<PeriodChange> dropped;
  for (auto day = ledger.days.begin(); day->first <= until; day = ledger.days.erase(day))
    std::ranges::copy(day->second.changes, std::back_inserter(dropped));
  merge_balance_rows(ledger.days.begin()->second.changes, dropped);
  std::erase_if(ledger.spans, [until](const auto& span) { return span.second.to <= until; });
  ledger.from = until;
}

void store_accrued_day(TreasuryState& state, const AccruedDay& day) {
  AccrualLedger& ledger = state.facts.accrued;
  if (!ledger.began) {
    ledger.from = accruals_fixed_until(state, day.end + -1);
    ledger.began = start_of_day(state, day.end + -1);
  }
  if (!day.changes.empty()) merge_balance_rows(ledger.balances, day.changes);
  const auto [kept, is_new] = ledger.days.try_emplace(day.end, day);
  if (is_new) return drop_old_month(state);
  merge_balance_rows(kept->second.changes, day.changes);
  for (const PeriodMark& mark : day.marks) std::ranges::replace(kept->second.marks, mark.product, mark, &PeriodMark::product);
  std::ranges::copy(day.carried, std::back_inserter(kept->second.carried));
}

}  // namespace

// Each holder's accruals are netted into one receivable or one payable, depending on the sign of their sum.
void add_open_accruals(const TreasuryState& state, const AccrualKey& key, Time at, const std::vector<FactHolder>& amounts,
                       TreasuryDraft& draft) {
  const auto open = state.facts.accruals.find(key);
  std::vector<CashRow> before, after;
  for (const FactHolder& holder : amounts) {
    Money sum;
    if (open != state.facts.accruals.end())
      if (const auto own = open->second.amounts.find({holder.investor, holder.subscription}); own != open->second.amounts.end())
        sum = own->second;
    before.push_back(accounting::unpaid_row(holder, sum));
    after.push_back(accounting::unpaid_row(holder, sum + holder.weight));
  }
  const AccountFact fact{key.kind, at, key.product, key.currency};
  emit_cash(state, 0, fact, accounting::row_differences(before, after, allocation_terms(state, fact).unit), draft);
}

void accrue_holding_costs(const TreasuryState& books, Time day_end, TreasuryDraft& draft) {
  if (uses_accrual_ledger(books)) draft(AccrualsRecorded{draft.now(), {build_accrued_day(books, day_end)}});
  compute_accruals(books, [&](const AccrualKey& key, const std::vector<FactHolder>& amounts) {
    add_open_accruals(books, key, day_end, amounts, draft);
  });
}

// Returns a function that rebuilds and visits the books of each recorded day that ends in (from, to].
DailyBooks recorded_daily_books(const TreasuryState& state, Time from, Time to) {
  return [&state, from, to](const VisitDay& visit) {
    TreasuryState books = empty_books(state);
    for (const auto& [end, day] : state.facts.accrued.days) {
      if (end > to) return;
      for (const PeriodChange& change : day.changes) book_period_change(state, change, books);
      // A product that had ended keeps its last price and rate, in case its settlement is reversed.
      for (const PeriodMark& mark : day.marks) {
        books.markets[mark.product].price = mark.price;
        books.markets[mark.product].terms.borrow_rate.reset();
      }
      for (const BorrowRate& borrowed : day.borrow_rates) books.markets[borrowed.product].terms.borrow_rate = borrowed.rate;
      books.interest = day.interest;
      if (end > from) visit(books, end);
    }
  };
}

AccrualsByKey accrued_amounts(const TreasuryState& state, Time from, Time to) {
  AccrualsByKey all;
  recorded_daily_books(state, from, to)([&](const TreasuryState& books, Time end) {
    const auto keep = [&](const AccrualKey& key, const std::vector<FactHolder>& amounts) {
      for (const FactHolder& holder : amounts)
        if (holder.weight != Money{}) all[key][end].push_back(holder);
    };
    compute_accruals(books, keep);
    keep({}, state.facts.accrued.days.at(end).carried);
  });
  return all;
}

// Returns the ledger updates for backdated changes and price corrections.
AccrualsRecorded accrual_ledger_corrections(const TreasuryState& state, std::span<const accounting::DatedChange> changes,
                                            std::span<const Repricing> prices, Time now) {
  const auto& days = state.facts.accrued.days;
  std::map<Time, AccruedDay> changed;
  for (const accounting::DatedChange& change : changes)
    if (const auto day = days.upper_bound(change.at); day != days.end()) add_balance_rows(change, changed[day->first].changes);
  for (const Repricing& repricing : prices)
    for (const auto& [end, day] : days) {
      const auto before = std::ranges::find(day.marks, repricing.product, &PeriodMark::product);
      if (before == day.marks.end()) continue;
      PeriodMark after = *before;
      repricing.change({0, FeeOccasion::day_end, end, day.bookings}, after);
      if (after != *before) changed[end].marks.push_back(after);
    }
  AccrualsRecorded recorded{now};
  for (auto& [end, day] : changed) {
    day.end = end;
    merge_balance_rows(day.changes, {});
    if (!day.changes.empty() || !day.marks.empty()) recorded.days.push_back(std::move(day));
  }
  return recorded;
}

std::optional<Time> accruals_fixed_until(const TreasuryState& state, Time now) {
  const FactRegister& facts = state.facts;
  if (facts.accrued.began) return facts.accrued.from;
  if (!facts.accruals.empty()) return start_of_day(state, now);
  std::optional<Time> until;
  for (const auto& [number, record] : facts.records)
    if (record.accrued) until = std::max(until, std::optional(start_of_day(state, record.fact.effective_at)));
  return until;
}

void Treasury::evolve(State& state, const AccrualsRecorded& recorded) {
  AccrualLedger& ledger = state.facts.accrued;
  for (const AccruedDay& day : recorded.days) store_accrued_day(state, day);
  for (const AccrualSpan& span : recorded.spans) {
    ledger.spans.erase(span.fact);
    if (span.from < span.to) ledger.spans.emplace(span.fact, span);
  }
  if (recorded.drops_future_fees) drop_future_fees(state, recorded.at);
  if (!recorded.drops_future_days) return;
  for (auto day = ledger.days.upper_bound(recorded.at); day != ledger.days.end(); day = ledger.days.erase(day))
    merge_balance_rows(ledger.balances, day->second.changes, true);
}

}  // namespace tally
