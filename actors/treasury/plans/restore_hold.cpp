#include "actors/treasury/plans/restore_hold.hpp"

#include <algorithm>
#include <ranges>

#include "actors/treasury/fees/delayed_fees.hpp"
#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/fees/fee_formula.hpp"
#include "actors/treasury/fees/fee_history.hpp"
#include "actors/treasury/fees/fee_restatement.hpp"
#include "actors/treasury/order_conditions.hpp"
#include "actors/treasury/plans/lost_flows.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

auto bookings_of_restore(const TreasuryState& state) {
  return std::ranges::subrange(state.bookings.kept.upper_bound(state.restore.bookings_before), state.bookings.kept.end());
}

struct LostEntry {
  Time at;
  Money capital;  // the least that it needed
  const SubscriptionBook* book = nullptr;
  int direction = 0;

  bool follows(const SourceDirection& open) const {
    return open.source == book->source && open.product == book->product && open.direction.value == direction;
  }
};

// The investor's shares of lost fills that have opened or increased a position, oldest first.
std::vector<LostEntry> lost_entries(const TreasuryState& state, InvestorId investor) {
  std::vector<LostEntry> entries;
  for (const auto& [serial, booking] : bookings_of_restore(state)) {
    if (!booking.drift || booking.reversed_by) continue;
    for (auto row = booking.rows.lower_bound({investor, {}}); row != booking.rows.end() && row->first.first == investor; ++row) {
      const BookedRow& share = row->second;
      if (sign(share.quantity) * sign(share.position_after) <= 0) continue;
      const SubscriptionBook& book = state.book_of(row->first.second);
      if (book.product != share.product) continue;
      const Quantity opened = abs(share.position_after) < abs(share.quantity) ? share.position_after : share.quantity;
      entries.push_back({booking.drift->origin.last_at,
                         required_equity(stake_of(state, book), opened, booking.drift->price, book.leverage_max), &book,
                         sign(opened)});
    }
  }
  std::ranges::stable_sort(entries, {}, [](const LostEntry& entry) { return std::pair(entry.at, entry.capital); });
  return entries;
}

Money capital_of_entries(const std::vector<LostEntry>& entries) {
  Money sum;
  for (const LostEntry& entry : entries) sum += entry.capital;
  return sum;
}

// Losses can take a short or leveraged position beyond its limit, so it counts half. Costs and fees can take 2 % more.
bool holds_more_than_funded(const TreasuryState& state, InvestorIndex investor) {
  Money needed;
  for (const SubscriptionId name : state.accounts[investor].subscriptions) {
    const SubscriptionBook& book = state.book_of(name);
    const Stake stake = stake_of(state, book);
    const Ratio leverage = std::max(book.leverage_max, Ratio::whole(1));
    const bool borrows = stake.position < Quantity{} || leverage > Ratio::whole(1);
    needed +=
        Money::from_units(required_equity(stake, stake.position, mark_of(state, book), leverage).units() / (borrows ? 2 : 1));
  }
  const Money owned = equity_of(state, investor) - std::min(state.accounts[investor].unpaid, Money{});
  return needed > Money{} && (needed - owned).units() > needed.units() / 50;
}

bool is_posted_deposit_of(const TreasuryState& state, const WaitingInvestment& waiting, InvestorId investor) {
  return waiting.investor == investor && waiting.step == InvestmentStep::deposit &&
         !state.plans.unposted.contains({investor, waiting.key});
}

// A deposit that was recorded during the first hold without a date may be of any lost day.
Time earliest_time_of(const TreasuryState& state, const WaitingInvestment& waiting) {
  for (const auto& [serial, booking] : bookings_of_restore(state))
    if (booking.key == waiting.key && booking.rows.contains({waiting.investor, {}}))
      return booking.value_at.value_or(serial <= state.restore.bookings_until.value_or(serial) ? Time{} : waiting.at);
  return waiting.at;
}

// The deposits that counted as spent when the hold last ended, except those that have since been undone or kept in cash.
SpentDeposits spent_earlier(const TreasuryState& state, InvestorId investor) {
  const auto found = state.restore.spent.find(investor);
  if (found == state.restore.spent.end()) return {};
  SpentDeposits spent = found->second;
  std::erase_if(spent.deposits, [&](const WaitingInvestment& deposit) {
    const auto undoes = [&](const auto& kept) {
      return kept.second.reversed_by && kept.second.key == deposit.key && kept.second.rows.contains({investor, {}});
    };
    return is_kept_deposit(state.plans, investor, deposit.key) || std::ranges::any_of(state.bookings.kept, undoes);
  });
  return spent;
}

// The least that the plan's purchases take of `amount`: the weights of its open parts, less a cash reserve and an order each.
Money least_investment(const TreasuryState& state, const InvestmentPlan& plan, Money amount) {
  Money sum;
  const std::vector<SourceDirection> sources = open_sources(state, plan);
  for (const PlanPart& part : plan.parts) {
    const std::int64_t slots = std::max<std::int64_t>(part.slots, 1);
    std::int64_t used = 0;
    for (const SourceDirection& open : sources) {
      if (open.source != part.source || std::ranges::count(part.products, open.product) == 0 || ++used > slots) continue;
      const LotTerms lot = current_lot_terms(state, open.product);
      const Money capital = scaled(amount, part.weight, Ratio::whole(slots), Rounding::down);
      const Money by_risk = scaled(scaled(capital, part.terms.risk_fraction, open.stop_ratio_max, Rounding::down),
                                   Ratio::whole(1), part.terms.leverage_max, Rounding::down);
      sum += Money::from_units(std::min(capital, by_risk).units() / 50 * 49 - lot.value.units() * lot.lots_min);
    }
  }
  return sum;
}

// The part of the deposits that later lost entries have spent. A deposit that has bought all it could counts in full. An entry
// whose source has left since says nothing about the other parts, and counts only while its exit is still to come. If all sources
// are flat, there is nothing left to buy.
Money spent_part(const TreasuryState& state, const InvestmentPlan& plan, const std::vector<WaitingInvestment>& deposits,
                 std::vector<LostEntry> entries) {
  const std::vector<SourceDirection> sources = open_sources(state, plan);
  const auto is_wanted = [&](const LostEntry& entry) {
    return std::ranges::any_of(sources, [&](const SourceDirection& open) { return entry.follows(open); });
  };
  std::erase_if(entries, [&](const LostEntry& entry) {
    const bool has_left = !sources.empty() && sign(stake_of(state, *entry.book).position) != entry.direction;
    return !is_wanted(entry) && (has_left || std::ranges::count(plan.parts, entry.book->source, &PlanPart::source) == 0);
  });
  Money spent;
  for (const WaitingInvestment& deposit : deposits) {
    const Time from = earliest_time_of(state, deposit);
    const auto take = [&](bool wanted, Money most) {
      Money taken;
      for (LostEntry& entry : entries) {
        const Money part = entry.at >= from && is_wanted(entry) == wanted ? std::min(entry.capital, most - taken) : Money{};
        taken += part;
        entry.capital -= part;
      }
      return taken;
    };
    const Money least = std::clamp(least_investment(state, plan, deposit.amount), state.minimum_unit, deposit.amount);
    const Money taken = take(true, least), leaving = take(false, deposit.amount - taken);
    const auto is_bought = [&](const SourceDirection& open) {
      return std::ranges::any_of(entries, [&](const LostEntry& entry) { return entry.at >= from && entry.follows(open); });
    };
    // The cash and the flat parts take more than their weights if the prices have risen since the previous deposit.
    const bool is_complete = sources.empty()
                                 ? leaving > Money{}
                                 : taken == least || (taken + taken >= least && std::ranges::all_of(sources, is_bought));
    spent += is_complete ? deposit.amount : whole_units(taken + leaving, state.minimum_unit).whole;
  }
  return spent;
}

// How much more of the investor's deposits is spent than at the hold's previous end. It is negative after an undone entry.
Money newly_spent(const TreasuryState& state, InvestorId investor, const std::vector<LostEntry>& entries) {
  const InvestmentPlan* plan = plan_of(state, investor);
  if (!plan) return {};
  SpentDeposits earlier = spent_earlier(state, investor);
  const Money change = capital_of_entries(entries) - earlier.entries;
  Money counted;
  for (const WaitingInvestment& deposit : earlier.deposits) counted += deposit.amount;
  for (const WaitingInvestment& waiting : state.plans.waiting)
    if (is_posted_deposit_of(state, waiting, investor)) earlier.deposits.push_back(waiting);
  const Money more = spent_part(state, *plan, earlier.deposits, entries) - counted;
  return sign(more) == sign(change) ? more : Money{};  // the sources may have changed, which reopens nothing
}

// Moves `amount` of the deposits that satisfy `may_move` to the other list, oldest first.
void move_deposits(std::vector<WaitingInvestment>& from, std::vector<WaitingInvestment>& to, Money amount, const auto& may_move) {
  for (WaitingInvestment& deposit : from) {
    const Money part = may_move(deposit) ? std::min(amount, deposit.amount) : Money{};
    if (part <= Money{}) continue;
    auto same = std::ranges::find_if(to, [&](const WaitingInvestment& other) {
      return other.investor == deposit.investor && other.key == deposit.key && other.step == deposit.step;
    });
    if (same == to.end()) same = to.insert(same, {deposit.investor, deposit.key, deposit.step, {}, deposit.at});
    same->amount += part;
    deposit.amount -= part;
    amount -= part;
  }
  std::erase_if(from, [&](const WaitingInvestment& deposit) { return may_move(deposit) && deposit.amount == Money{}; });
}

// The bank dates a payout days after the lost node had booked it. A leaver paid no management fee for those days, so the newest
// days lose their fee as far as it has overdrawn them. Their last trade and the backup are the limits.
void refund_fees_after_leaving(InvestorId investor, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  const InvestorIndex index = state.account_index.at(investor);
  Money overdraft = -equity_of(state, index);
  Time earliest = state.restore.since.value_or(Time{});
  bool was_paid = false;
  for (const auto& [serial, booking] : bookings_of_restore(state)) {
    const auto row = booking.rows.lower_bound({investor, {}});
    if (booking.reversed_by || row == booking.rows.end() || row->first.first != investor) continue;
    was_paid = was_paid || booking.id.kind == BookingKind::withdrawal;
    if (booking.drift && row->second.quantity != Quantity{}) earliest = std::max(earliest, booking.drift->origin.last_at);
  }
  if (!was_paid || overdraft <= Money{}) return;
  std::set<std::uint64_t> days;
  const std::vector<const FeeBasisRecorded*> history = assessments_in_order(state.fees.history);
  for (auto day = history.rbegin(); day != history.rend() && (*day)->effective_at > earliest; ++day)
    for (const FeeBasis& row : std::ranges::equal_range((*day)->rows, investor, {}, &FeeBasis::investor)) {
      if (row.kind != FactKind::management_fee || (*day)->occasion != FeeOccasion::day_end) continue;
      const Money fee = daily_management_fee(row.equity, row.rate);
      if (fee <= Money{} || fee > overdraft + overdraft) continue;
      overdraft -= fee;
      days.insert((*day)->assessment);
    }
  if (days.empty()) return;
  const auto waive = [&days](const FeeBasisRecorded& basis, FeeBasis& row) {
    if (row.kind == FactKind::management_fee && days.contains(basis.assessment)) row.rate = {};
  };
  book_restated_fees(replay_fees(state, {.revision = {.payers = {investor}, .revise = waive, .from = draft.now()}}), nullptr,
                     draft);
  draft.review();
}

// Otherwise the deposits that have paid these fees on the lost node would be invested before the next day's end.
void charge_delayed_fees(TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  FeeAssessment assessment(state, {FeeOccasion::valuation, draft.now()});
  for (const auto& [investor, periods] : state.fees.delayed)
    if (!check_valuation(state, state.account_index.at(investor), draft.now())) assessment.add(investor);
  assessment.emit(draft);
}

}  // namespace

FactRefusal restore_refusal() {
  return {Code::RESTORE_INCOMPLETE,
          "the account was restored from a backup, and its books do not agree with the broker yet. Follow the steps in `tally "
          "drift list` first"};
}

void request_enrolment(TreasuryState& state, InvestorId investor) {
  if (state.restore.active) state.restore.to_enrol.insert(investor);
}

bool is_enrolment_due(const TreasuryState& state) { return state.restore.differs && !state.restore.to_enrol.empty(); }

void enrol_followers(TreasuryDraft& draft) {
  if (!is_enrolment_due(draft.base())) return;
  const TreasuryState& state = draft.base();
  std::uint64_t number = state.plans.steps;
  for (const InvestorId investor : std::set(state.restore.to_enrol)) {
    InvestmentDue due = next_investment(state, InvestmentStep::enrol, plan_of(state, investor), draft.now());
    due.number = ++number;
    due.rows = {{investor}};
    draft(std::move(due));
  }
}

std::optional<LostEntriesChecked> check_lost_entries(const TreasuryState& state) {
  LostEntriesChecked checked{state.restore.checked.number + 1, {}};
  for (const auto& [investor, index] : state.account_index)
    if (!lost_entries(state, investor).empty() && holds_more_than_funded(state, index)) checked.unfunded.push_back(investor);
  return checked.unfunded == state.restore.checked.unfunded ? std::nullopt : std::optional(checked);
}

void drop_spent_deposits(TreasuryState& state, InvestorId investor, Money spent) {
  SpentDeposits record = spent_earlier(state, investor);
  record.entries = capital_of_entries(lost_entries(state, investor));
  move_deposits(state.plans.waiting, record.deposits, spent,
                [&](const WaitingInvestment& waiting) { return is_posted_deposit_of(state, waiting, investor); });
  move_deposits(record.deposits, state.plans.waiting, -spent, [](const WaitingInvestment&) { return true; });
  state.restore.spent[investor] = std::move(record);
}

void Treasury::evolve(State& state, const LostEntriesChecked& checked) { state.restore.checked = checked; }

// The capital moves within this input, so no waiting entry can spend it first.
void Treasury::decide(const State& state, const RestoreEnded&, const Moment& moment, Out<Events>& out) {
  std::set<InvestorId> investors;
  for (const auto& [serial, booking] : bookings_of_restore(state))
    if (booking.id.kind == BookingKind::drift || booking.id.kind == BookingKind::withdrawal)
      for (const auto& [owner, row] : booking.rows) investors.insert(owner.first);
  InvestorAmounts reserved = reserved_deposits(state.plans);
  std::vector<InvestmentDue> steps;
  for (const InvestorId investor : investors) {
    const Money spent = newly_spent(state, investor, lost_entries(state, investor));
    for (const LostFlow& flow : lost_flows(state, investor, spent, reserved[investor])) {
      InvestmentDue due =
          next_investment(state, InvestmentStep::settle, plan_of(state, investor) ? &flow.plan : nullptr, moment.now);
      due.number += steps.size();
      due.key = flow.key;
      due.rows = {flow.row};
      steps.push_back(std::move(due));
    }
  }
  TreasuryDraft draft(state, moment, out);
  for (InvestmentDue& due : steps) draft(std::move(due));
  for (const InvestorId investor : investors) refund_fees_after_leaving(investor, draft);
  if (!state.fees.delayed.empty()) charge_delayed_fees(draft);
}

// If an undo has started the hold again, the owners of the undone assignment need their capital moved too.
void Treasury::evolve(State& state, const RestoreBegan& began) {
  if (state.restore.since != began.since)
    state.restore = {.since = began.since, .bookings_before = state.bookings.count, .checked = state.restore.checked};
  state.restore.active = true;
  for (const WaitingInvestment& waiting : state.plans.waiting) request_enrolment(state, waiting.investor);
  for (const auto& [number, rebalance] : state.plans.rebalances)
    for (const InvestorId investor : rebalance.investors) request_enrolment(state, investor);
}

void Treasury::evolve(State& state, const RestoreEnded&) {
  state.restore.active = state.restore.differs = false;
  state.restore.to_enrol.clear();
  if (!state.restore.bookings_until) state.restore.bookings_until = state.bookings.count;
}

}  // namespace tally
