// The treasury's deadlines: the end of each day, the ex-dates and pay dates of "facts" (corporate actions and payments that are
// not trades), and the expiry of contracts.
//
// Days that a node missed are accrued one by one when it starts. On the live clock, each waits for its closing marks
// (waiting_days.hpp).
#include "actors/treasury/periods/calendar.hpp"

#include <algorithm>
#include <cstdlib>

#include "actors/rules/epoch.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/treasury/fees/delayed_fees.hpp"
#include "actors/treasury/facts/fact_announcements.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/protection/instructions.hpp"
#include "actors/treasury/payouts/fractions.hpp"
#include "actors/treasury/payouts/leavers.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/interest/postings.hpp"
#include "actors/rules/wording.hpp"
#include "market/calendar/civil_day.hpp"
#include "market/calendar/zone.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr int expiry_warning_weekdays = 3;

// Empty for UTC. The node validates the zone name, so an unknown name means that this machine's tzdata lacks it.
std::optional<Zone> zone_of(const TreasuryState& state) {
  try {
    return state.time_zone.empty() ? std::nullopt : std::optional(Zone(state.time_zone));
  } catch (const ZoneError&) {
    return std::nullopt;
  }
}

std::int64_t day_in_utc(const TreasuryState& state, Time at) {
  return trades_before_1970(state.rules) ? utc_day_number(at) : at.ns / ns_per_day;
}

std::int64_t local_day_number(const TreasuryState& state, Time at) {
  const std::optional<Zone> zone = zone_of(state);
  return zone ? zone->day_number(at.ns) : day_in_utc(state, at);
}

Time weekdays_before(Time at, int weekdays) {
  while (weekdays > 0) {
    at = at + -ns_per_day;
    if ((at.ns / ns_per_day + 3) % 7 < 5) --weekdays;  // 1 January 1970 was a Thursday
  }
  return at;
}

// Books the month's accruals as a fact (a non-trade payment). The broker's posting confirms it later.
void post_accruals(const TreasuryState& state, Time month_end, TreasuryDraft& draft) {
  for (const auto& [key, accrual] : state.facts.accruals) {
    FactRecord record{{}, {key.kind, month_end, key.product, key.currency}, FactStatus::booked};
    move_accruals_to_record(accrual, record);
    record.paid = !state.awaits_postings;
    const std::uint64_t number = draft.next_fact();
    record.key = IdempotencyKey(std::string(month_accrual_prefix) + std::to_string(number));
    book_change(state, {number, std::nullopt, std::move(record)}, draft);
    if (state.facts.accrued.began) draft(AccrualsRecorded{draft.now(), {}, {estimate_span(state, number, key, month_end)}});
  }
}

// Whether this day may charge a fee. Other days only accrue fees, which needs just the current balances.
bool fees_need_history(const TreasuryState& state, Time day_end) {
  const auto has_outflow = [](const auto& payer) {
    return std::ranges::any_of(payer.second.lines, [](const FeeLine& line) { return line.outflow != Money{}; });
  };
  return !state.fees.delayed.empty() || month_number(state, day_end) != month_number(state, state.fees.charged_until) ||
         std::ranges::any_of(state.fees.balances, has_outflow);
}

void accrue_day(Time at, const ClosingMarksRecorded* close, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  const bool waited = state.waiting.ends.contains(at), has_fees = !state.fees.terms.empty();
  if (end_of_day(state, at + -1) == at) {  // otherwise the clock was reset, or the time zone has changed
    const bool accrues = state.facts.accrued.began || !state.facts.accruals.empty();
    const bool ends_month = month_number(state, at) != month_number(state, at + -1);
    if (close || (waited && !state.waiting.overflowed()))
      accrue_holding_costs(books_at_close(state, close ? *close : ClosingMarksRecorded{at, {}}), at, draft);
    else
      accrue_holding_costs(state, at, draft);
    const bool is_posted = is_posted_ahead(draft.base(), at);
    if (is_posted) rebook_accruals(at + -1, draft, at);
    if (ends_month) post_accruals(is_posted ? draft.state() : draft.present_books(), at, draft);
    if (has_fees && (is_posted || ends_month || waited || close || !accrues || fees_need_history(state, at)))
      assess_fees_at_day_end(draft.state(), at, draft, close);
    else if (has_fees)
      assess_fees_at_day_end(draft.present_books(), at, draft, close);
  }
  if (waited) draft(DayAccrued{at});
}

void end_day(const TreasuryState& state, Time at, TreasuryDraft& draft) {
  // A bar-driven clock reads zero until the first bar. The days before that bar are skipped.
  if (at.ns <= 2 * ns_per_day && draft.now().ns > 365 * ns_per_day)
    return draft.set_deadline(std::string(treasury_deadline::day_end), end_of_day(state, draft.now()));
  if (!state.waiting.ends.contains(at)) {
    accrue_waiting_days(at, draft);
    accrue_day(at, nullptr, draft);
  } else if (state.waiting.ends.size() > waiting_days_max) {
    accrue_waiting_days(*state.waiting.ends.begin(), draft);
  }
  draft.set_deadline(std::string(treasury_deadline::day_end), end_of_day(state, at));
}

// A scheduled fact that can no longer be booked is cancelled.
bool book_scheduled(const TreasuryState& state, std::uint64_t number, TreasuryDraft& draft) {
  FactChange change{number, state.facts.records.at(number), state.facts.records.at(number)};
  // If the fact is booked on time, use the current holders: a trade with the same timestamp was made at the preceding close.
  if (change.after.fact.effective_at == draft.now()) change.after.holders.reset();
  const std::optional<FactRefusal> refused = book_due_fact(state, change, draft);
  if (!refused) return true;
  change.after.status = FactStatus::reversed;
  book_change(state, change, draft);
  draft.alert(Code::FACT_NOT_BOOKED, Severity::critical, change.after.fact.product.text(),
              "Scheduled fact " + std::to_string(number) + " was cancelled: " + refused->reason + ".");
  return false;
}

void handle_fact_deadline(const TreasuryState& state, const DeadlineReached& reached, TreasuryDraft& draft) {
  const std::uint64_t number = std::strtoull(reached.name.c_str() + reached.name.rfind(':') + 1, nullptr, 10);
  if (!state.facts.open.contains(number)) return;
  const FactRecord& record = state.facts.records.at(number);
  const bool is_scheduled = record.status == FactStatus::scheduled;
  const std::optional<Time> due = is_scheduled ? record.fact.effective_at : record.fact.pay_at;
  if (!due) return;
  if (*due > draft.now()) return draft.set_deadline(reached.name, *due);
  if (is_scheduled) return void(book_scheduled(state, number, draft));
  if (is_announced_dividend(record.fact)) return await_dividend_posting(state, number, reached, draft);
  FactChange payment{number, record, record};
  payment.after.paid = true;
  book_change(state, payment, draft);
}

void expire_contract(ProductId product, Time expires_at, TreasuryDraft& draft) {
  const std::uint64_t reported = find_fact(draft.state().facts, product, [&](const FactRecord& record) {
    return record.status == FactStatus::scheduled && ends_product(record.fact) && record.fact.effective_at <= expires_at;
  });
  if (reported != 0 && book_scheduled(draft.state(), reported, draft)) return;
  const TreasuryState& state = draft.state();
  const HeldMarket& market = state.markets.at(product);
  const std::uint64_t number = draft.next_fact();
  const FactRecord record{IdempotencyKey("expiry:" + std::to_string(number)),
                          {FactKind::expiry, expires_at, product, market.terms.currency}};
  const std::string name(product.text());
  if (const auto refused = book_due_fact(state, {number, std::nullopt, record}, draft))
    return draft.alert(Code::FACT_NOT_BOOKED, Severity::critical, name, name + " has expired, but " + refused->reason + ".");
  if (market.open > 0)
    draft.alert(Code::CONTRACT_EXPIRED, Severity::warning, name,
                name +
                    " has expired, and was settled by the last known prices. If the broker's price or fee differs, book it with "
                    "`tally fact expiry`.");
}

void warn_of_delivery(const TreasuryState& state, const HeldMarket& market, TreasuryDraft& draft) {
  const ContractTerms& contract = *market.terms.contract;
  AccountFact outcome{FactKind::expiry, contract.expires_at, market.terms.product};
  decide_exercise(state, outcome);
  if (contract.kind == ContractKind::future || contract.cash_settled || (outcome.kind == FactKind::expiry && outcome.price))
    return;
  std::map<InvestorId, Money> costs;
  for (const FactHolder& holder : present_holders(state, outcome.product))
    costs[holder.investor] += abs(notional(contract.strike, holder.position, market.multiplier));
  for (const auto& [investor, cost] : costs) {
    const Money value = market.terms.currency.empty() ? cost : in_account_currency(cost, rate_of(state, market.terms.currency));
    if (value <= equity_of(state, state.account_index.at(investor))) continue;
    draft.alert(Code::DELIVERY_UNAFFORDABLE, Severity::critical, investor.text(),
                "The expiry of " + std::string(outcome.product.text()) + " would deliver shares for " +
                    recorded_money_text(value) + " to " + std::string(investor.text()) +
                    ", which is more than their equity. Close the position before then.");
  }
}

void handle_contract_deadline(const TreasuryState& state, const DeadlineReached& reached, TreasuryDraft& draft) {
  const std::string name = reached.name.substr(reached.name.find(':') + 1);
  const HeldMarket& market = state.markets.at(ProductId(name));
  if (market.ended || !market.terms.contract) return;
  const Time expires_at = market.terms.contract->expires_at;
  if (reached.name.starts_with(treasury_deadline::expiry))
    return expires_at <= draft.now() ? expire_contract(market.terms.product, expires_at, draft)
                                     : draft.set_deadline(reached.name, expires_at);
  if (market.open == 0 || expires_at <= draft.now()) return;
  draft.alert(
      Code::EXPIRY_APPROACHING, Severity::warning, name,
      name + " expires on " + date_text(expires_at.ns / ns_per_day) + ". Positions that are still open then will be settled.");
  warn_of_delivery(state, market, draft);
}

}  // namespace

std::int64_t month_number(const TreasuryState& state, Time at) {
  const CivilDay day = civil_day(local_day_number(state, at));
  return std::int64_t{day.year} * 12 + day.month - 1;
}

Time end_of_day(const TreasuryState& state, Time at) {
  const std::optional<Zone> zone = zone_of(state);
  return {zone ? zone->day_end(at.ns) : (day_in_utc(state, at) + 1) * ns_per_day};
}

Time start_of_date(const TreasuryState& state, std::int64_t day_number) {
  const std::optional<Zone> zone = zone_of(state);
  return {zone ? zone->start_of(day_number) : day_number * ns_per_day};
}

Time start_of_day(const TreasuryState& state, Time at) { return start_of_date(state, local_day_number(state, at)); }

Time start_of_month(const TreasuryState& state, Time at) {
  const std::int64_t day = local_day_number(state, at);
  return start_of_date(state, day - std::int64_t{civil_day(day).day} + 1);
}

Time end_of_month(const TreasuryState& state, Time at) {
  return start_of_month(state, start_of_month(state, at) + 32 * ns_per_day);
}

std::string local_date_text(const TreasuryState& state, Time at) { return date_text(local_day_number(state, at)); }

void start_daily_accruals(const TreasuryState& state, TreasuryDraft& draft) {
  if (!state.day_end) draft.set_deadline(std::string(treasury_deadline::day_end), end_of_day(state, draft.now()));
}

void accrue_waiting_days(Time until, TreasuryDraft& draft) {
  const std::set<Time>& ends = draft.state().waiting.ends;
  for (const Time day_end : std::vector(ends.begin(), ends.upper_bound(until))) accrue_day(day_end, nullptr, draft);
}

void Treasury::decide(const State& state, const ClosingMarksRecorded& close, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  revalue_delayed_fees(close, draft);
  if (!state.waiting.ends.contains(close.day_end)) return;
  accrue_waiting_days(close.day_end + -1, draft);
  accrue_day(close.day_end, state.waiting.overflowed() ? nullptr : &close, draft);
  draft.review();
}

void Treasury::decide(const State& state, const AccountConfigured& account, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  if (!account.interest.empty()) start_daily_accruals(state, draft);
}

void Treasury::decide(const State& state, const ProductDefined& product, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  send_stop_instructions(state, product.product, out);
  if (product.borrow_rate) start_daily_accruals(state, draft);
  const HeldMarket& market = state.markets.at(product.product);
  if (!product.contract || market.ended || market.expiry_deadline == product.contract->expires_at) return;
  const std::string name(product.product.text());
  draft.set_deadline(std::string(treasury_deadline::expiry) + name, product.contract->expires_at);
  if (const Time warning = weekdays_before(product.contract->expires_at, expiry_warning_weekdays); warning > moment.now)
    draft.set_deadline(std::string(treasury_deadline::warning) + name, warning);
}

void Treasury::decide(const State& state, const DeadlineReached& reached, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  if (reached.name == investment_deadline) return make_due_investments(draft);
  if (reached.name == move_deadline) return await_market_for_moves(draft);
  if (reached.name == treasury_deadline::day_end)
    end_day(state, reached.at, draft);
  else if (reached.name.starts_with(treasury_deadline::fact))
    handle_fact_deadline(state, reached, draft);
  else if (reached.name.starts_with(treasury_deadline::expiry) || reached.name.starts_with(treasury_deadline::warning))
    handle_contract_deadline(state, reached, draft);
  else if (reached.name.starts_with(fraction_deadline_prefix))
    await_open_for_rebalances(draft);
  else
    handle_payout_deadline(reached.name, draft);
  draft.review();
}

}  // namespace tally
