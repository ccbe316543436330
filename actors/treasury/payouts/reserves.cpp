// Reserves for borrow fees and debit interest that the broker has not posted (billed) yet. A reserve is 1.5 times the estimated
// cost of an investor's unbilled days, less the amount already accrued, and is held back from withdrawals.
// Days are UTC day numbers. A span is a run of days with the same borrowings.
#include "actors/treasury/payouts/reserves.hpp"

#include <algorithm>
#include <ranges>

#include "actors/rules/denial.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "actors/treasury/payouts/leavers.hpp"
#include "market/lots/lots.hpp"

namespace tally {
namespace {

constexpr std::int64_t borrowing_days_max = 400;
constexpr std::int64_t unbilled_days_max = 75;  // a month, plus the broker's longest billing delay
constexpr std::size_t borrowing_rows_max = 200'000;
constexpr std::int64_t reserve_days_per_year = 360;
constexpr Ratio assumed_borrowing_rate = Ratio::from_units(100'000'000);  // 10 % a year
constexpr std::int64_t borrowing_rate_max = 10;                           // 1,000 % a year

using BorrowingSpans = std::vector<const BorrowingSpan*>;

// A posting is dated at midnight in the account's time zone.
std::int64_t nearest_utc_day(Time at) { return (at.ns + ns_per_day / 2) / ns_per_day; }

std::map<AccrualKey, Borrowing> current_borrowings(const TreasuryState& state) {
  std::map<AccrualKey, Borrowing> borrowings;
  const auto add = [&](const AccrualKey& key, const std::vector<FactHolder>& balances) {
    Borrowing borrowing;
    for (const FactHolder& holder : balances) {
      borrowing.net -= holder.weight;
      if (holder.weight >= Money{}) continue;
      borrowing.amounts[holder.investor] -= holder.weight;
      borrowing.gross -= holder.weight;
    }
    borrowing.net = std::max(borrowing.net, Money{});
    if (!borrowing.amounts.empty()) borrowings[key] = std::move(borrowing);
  };
  std::set<std::string> currencies{""};
  for (const auto& [product, market] : state.markets) {
    currencies.insert(market.terms.currency);
    const bool has_borrow_cost = market.terms.borrow_rate || (!market.terms.contract && !market.terms.margin);
    if (market.open == 0 || !has_borrow_cost) continue;
    std::vector<FactHolder> holders = present_holders(state, product);
    for (FactHolder& holder : holders) holder.weight = market_value(market, holder.position);
    add({FactKind::borrow_fee, product, market.terms.currency}, holders);
  }
  for (const std::string& currency : currencies) add({FactKind::interest, {}, currency}, interest_balances(state, currency));
  return borrowings;
}

// The broker's postings for its latest billing period, summed.
struct LastPosting {
  std::int64_t from = 0;
  std::int64_t until = 0;
  Money cost{};
  bool is_for_one_product = true;
};

LastPosting last_posting(const TreasuryState& state, const AccrualKey& key) {
  LastPosting last;
  const auto add_posting = [&](const FactRecord& record) {
    const AccountFact& fact = record.fact;
    const Money cost = -fact.broker_amount.value_or(Money{});
    if (!is_booked(record) || fact.kind != key.kind || fact.currency != key.currency || fact.investor || cost <= Money{})
      return false;
    const std::int64_t until = nearest_utc_day(record.period ? record.period->to : fact.effective_at);
    const std::int64_t from = nearest_utc_day(record.period ? record.period->from : fact.period_from.value_or(fact.effective_at));
    if (until > last.until) last = {from, until};
    if (until == last.until) last = {std::min(from, last.from), until, last.cost + cost, !fact.product.empty()};
    return false;
  };
  find_fact(state.facts, key.product, add_posting);
  if (!key.product.empty()) find_fact(state.facts, {}, add_posting);
  return last;
}

struct ReserveTerms {
  std::int64_t posted_until = 0;
  Ratio rate = assumed_borrowing_rate;
  bool uses_net_borrowing = false;  // only the investor's share of the account's net borrowing counts
};

// Derives the annual rate from the last posting: its cost divided by the amount borrowed in its period. A broker may charge
// interest even if the account as a whole has cash, so interest uses the net debit only if a posting has shown that.
ReserveTerms terms_from_last_posting(const TreasuryState& state, const AccrualKey& key, const BorrowingSpans& spans) {
  const LastPosting last = last_posting(state, key);
  Int128 net = 0, gross = 0;
  for (const BorrowingSpan* span : spans) {
    const std::int64_t days = std::min(span->until, last.until) - std::max(span->from, last.from);
    if (days <= 0) continue;
    for (const auto& [other, borrowing] : span->borrowings) {
      if (other.kind != key.kind || other.currency != key.currency || (last.is_for_one_product && other != key)) continue;
      net += borrowing.net.units() / reserve_days_per_year * days;
      gross += borrowing.gross.units() / reserve_days_per_year * days;
    }
  }
  if (gross == 0 || last.from < state.reserves.kept_from)
    return {last.until, assumed_borrowing_rate, key.kind == FactKind::borrow_fee};
  const Int128 basis = std::max(net > 0 ? net : gross, last.cost.units() / borrowing_rate_max);
  return {last.until, prorated(Ratio::whole(1), last.cost, Money::from_units(basis)), net > 0};
}

Ratio configured_accrual_rate(const TreasuryState& state, const AccrualKey& key) {
  if (key.kind == FactKind::borrow_fee) return state.markets.at(key.product).terms.borrow_rate.value_or(Ratio{});
  for (const InterestTerms& terms : state.interest)
    if ((terms.currency == state.currency ? "" : terms.currency) == key.currency) return terms.debit_rate;
  return {};
}

// An investor's borrowing on days not yet billed. `basis` is the amount that would cost the same if borrowed for a year.
struct UnbilledBorrowing {
  Money basis{};
  std::int64_t expiry_day = 0;
};

void add_reserves(const TreasuryState& state, const AccrualKey& key, const BorrowingSpans& spans, std::int64_t today,
                  InvestorAmounts& reserves) {
  const ReserveTerms terms = terms_from_last_posting(state, key, spans);
  const std::int64_t days_max = reserves_recent_days(state.rules) ? unbilled_days_max : borrowing_days_max;
  std::map<InvestorId, UnbilledBorrowing> unposted;
  for (const BorrowingSpan* span : spans) {
    const auto found = span->borrowings.find(key);
    if (span->until <= terms.posted_until || found == span->borrowings.end()) continue;
    for (const auto& [investor, amount] : found->second.amounts) {
      const auto released = state.reserves.released.find(investor);
      const std::int64_t from = std::max(
          {span->from, terms.posted_until, today - days_max, released == state.reserves.released.end() ? 0 : released->second});
      const Money share = terms.uses_net_borrowing ? prorated(amount, found->second.net, found->second.gross) : amount;
      if (from >= span->until || share == Money{}) continue;
      UnbilledBorrowing& unbilled = unposted[investor];
      if (unbilled.expiry_day <= from) unbilled.basis = {};
      unbilled.basis += Money::from_units(prorated_units(share.units(), span->until - from, reserve_days_per_year));
      unbilled.expiry_day = span->until + reserve_days;
    }
  }
  const Ratio rate = std::max(Ratio::from_units(terms.rate.units() * 3 / 2) - configured_accrual_rate(state, key), Ratio{});
  for (const auto& [investor, unbilled] : unposted) {
    const Money reserve = unbilled.expiry_day > today ? accounting::at_rate(unbilled.basis, rate) : Money{};
    reserves[investor] += key.currency.empty() ? reserve : in_account_currency(reserve, rate_of(state, key.currency));
  }
}

void drop_old_spans(ReserveRegister& reserves) {
  std::size_t rows = 0;
  for (auto span = reserves.spans.rbegin(); span != reserves.spans.rend(); ++span) {
    if (rows > borrowing_rows_max || span->until + borrowing_days_max < reserves.today) {
      reserves.kept_from = span->until;
      reserves.spans.erase(reserves.spans.begin(), span.base());
      return;
    }
    for (const auto& [key, borrowing] : span->borrowings) rows += borrowing.amounts.size();
  }
}

std::uint32_t release_digest(InvestorId investor) {
  return static_cast<std::uint32_t>(fingerprint_of("release " + std::string(investor.text())));
}

}  // namespace

void record_ended_days(TreasuryState& state, Time now) {
  ReserveRegister& reserves = state.reserves;
  if (!has_postings(state) || now.ns / ns_per_day <= reserves.today) return;
  BorrowingSpan span{reserves.today, now.ns / ns_per_day, current_borrowings(state)};
  reserves.today = span.until;
  if (span.from == 0 || span.borrowings.empty()) return;
  if (!reserves.spans.empty() && reserves.spans.back().until == span.from && reserves.spans.back().borrowings == span.borrowings)
    reserves.spans.back().until = span.until;
  else
    reserves.spans.push_back(std::move(span));
  drop_old_spans(reserves);
}

void forget_days_after(ReserveRegister& reserves, Time now) {
  reserves.today = std::min(reserves.today, now.ns / ns_per_day);
  std::erase_if(reserves.spans, [&](const BorrowingSpan& span) { return span.from >= reserves.today; });
  for (BorrowingSpan& span : reserves.spans) span.until = std::min(span.until, reserves.today);
  for (auto& [investor, day] : reserves.released) day = std::min(day, reserves.today);
}

InvestorAmounts reserves_of(const TreasuryState& state, Time now) {
  InvestorAmounts reserves;
  if (!reserves_accrued_costs(state.rules) || state.reserves.today == 0) return reserves;
  BorrowingSpan unrecorded{state.reserves.today, std::max(state.reserves.today, now.ns / ns_per_day)};
  if (unrecorded.from < unrecorded.until) unrecorded.borrowings = current_borrowings(state);
  BorrowingSpans spans;
  for (const BorrowingSpan& span : state.reserves.spans) spans.push_back(&span);
  spans.push_back(&unrecorded);
  std::set<AccrualKey> keys;
  for (const BorrowingSpan* span : spans)
    if (span->until + reserve_days > unrecorded.until)
      for (const auto& [key, borrowing] : span->borrowings) keys.insert(key);
  for (const AccrualKey& key : keys) add_reserves(state, key, spans, unrecorded.until, reserves);
  for (auto& [investor, reserve] : reserves) reserve = accounting::nearest_unit(reserve, state.minimum_unit);
  std::erase_if(reserves, [](const auto& reserve) { return reserve.second == Money{}; });
  return reserves;
}

InvestorAmounts uncovered_reserves(const TreasuryState& state, Time now) {
  InvestorAmounts reserves = reserves_of(state, now);
  for (auto& [investor, reserve] : reserves) reserve -= std::max(equity_of(state, state.account_index.at(investor)), Money{});
  std::erase_if(reserves, [&](const auto& reserve) { return reserve.second < state.minimum_unit; });
  return reserves;
}

// Whether the debtor's negative equity comes from a cost that was reserved for. That cost is either interest or a borrow fee
// booked just now, or a daily accrual after the debtor's earlier debt was written off.
bool is_reserved_shortfall(const TreasuryState& state, InvestorId debtor, Time now) {
  for (const auto& [serial, booking] : std::views::reverse(state.bookings.kept)) {
    if (booking.at != now) break;
    const auto record = state.facts.records.find(booking.id.number);
    if (booking.id.kind != BookingKind::fact || record == state.facts.records.end()) continue;
    const FactKind kind = record->second.fact.kind;
    const auto belongs_to_debtor = [&](const auto& row) { return row.first.first == debtor; };
    if ((kind == FactKind::borrow_fee || kind == FactKind::interest) && std::ranges::any_of(booking.rows, belongs_to_debtor))
      return true;
  }
  return state.shortfalls.recoverable.contains(debtor) && uncovered_reserves(state, now).contains(debtor);
}

// `state.flows` holds the net deposits since a shortfall or an uncovered reserve began. Clears it once neither remains.
void drop_settled_flows(TreasuryState& state, Time now) {
  if (!state.flows.empty() && state.insolvent.empty() && uncovered_reserves(state, now).empty()) state.flows.clear();
}

void Treasury::decide(const State& state, const ReleaseReserve& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  const IdempotencyStatus standing = standing_in(state.confirmed, command.key, release_digest(command.investor));
  if (!passes_command_checks(TreasuryCommand::other, standing, command.key, command.by, draft)) return;
  const Money reserve = reserves_of(state, moment.now)[command.investor];
  if (reserve == Money{})
    return deny(command.key, Code::NO_RESERVE,
                "nothing is reserved for '" + std::string(command.investor.text()) +
                    "'. Check the name. `tally status` names the reserves that delay a closing",
                out);

  draft(ReserveReleased{command.key, command.by, command.investor, reserve, moment.now});
  start_supplementary_payouts(draft.state(), draft);
}

void Treasury::evolve(State& state, const ReserveReleased& released) {
  state.reserves.released[released.investor] = std::max(state.reserves.today, released.at.ns / ns_per_day);
  state.confirmed.add(fingerprint_of(released.key.text()), release_digest(released.investor));
}

void Treasury::evolve(State& state, const VenueConnected& venue) {
  state.reserves.real_broker = !venue.simulated;
  state.costs.remote = venue.address.empty() ? std::nullopt : std::optional(venue.venue);
}

}  // namespace tally
