// Holds back exits if someone may already have closed the position manually at the broker. Such a trade appears as a position
// drift (reconciliation break), whose lots are matched with the exits in its direction, oldest first. A member's `wish` holds its
// requested exit (`close`) and entry (`open`) quantities.
#include "actors/netting_book/held_exits.hpp"

#include <algorithm>

#include "actors/rules/given_back.hpp"
#include "actors/netting_book/execution.hpp"
#include "market/market_data/market_hours.hpp"

namespace tally::netting {
namespace {

// A subscription retries an exit within this much open-market time. If it does not, a newer signal has cancelled the exit.
constexpr std::int64_t exit_retry_ns_max = 180 * ns_per_s;
constexpr std::int64_t halted_exit_retry_ns_max = 1'020 * ns_per_s;

constexpr const char* hold_deadline = "hold";

struct MatchedExit {
  std::uint64_t age = 0;  // the exit's sequence number. Lower is older
  SubscriptionId subscription{};
  Quantity size{};                 // > 0
  const Member* member = nullptr;  // null while the exit waits for a retry
  const Batch* batch = nullptr;    // null if it is in no batch
  Side side = Side::sell;

  Quantity quantity() const { return side == Side::sell ? -size : size; }
};

// The exit part of an intent's unfilled quantity `rest`. An intent's exit is filled before its entry, and returned after it.
Quantity unfilled_exit_quantity(const Member& member, Quantity rest) {
  return abs(rest) > abs(member.wish.open) ? rest - member.wish.open : Quantity{};
}

bool is_still_retried(const NettingBook::State& state, const NettingBook::ReturnedExit& exit, Time now) {
  const bool halted = state.bounds && !state.bounds->trades;
  return open_time_between(exit.tried_at, now, state.closure) <= (halted ? halted_exit_retry_ns_max : exit_retry_ns_max);
}

// Matches the drift with the exits in its direction, oldest first, and returns the matched quantity of each exit.
std::vector<MatchedExit> matched_exits(const NettingBook::State& state, Time now) {
  std::vector<MatchedExit> parts;
  if (!has_unassigned_trades(state) || state.lot == Quantity{} || !state.base_currency.empty()) return parts;
  const auto add = [&](MatchedExit part) {
    part.side = part.size < Quantity{} ? Side::sell : Side::buy;
    if (part.size == Quantity{} || unassigned_quantity(state, part.side) == Quantity{}) return;
    part.size = abs(part.size);
    parts.push_back(part);
  };
  for (const NettingBook::Lane* lane : {&state.shared, &state.withdrawals})
    for (const Member& member : lane->waiting) add({member.age, member.wish.intent.subscription, member.wish.close, &member});
  for (const Batch& batch : state.open)
    for (std::size_t i = 0; i < batch.members.size() && !batch.voided; ++i) {
      const Member& member = batch.members[i];
      add({member.age, member.wish.intent.subscription, unfilled_exit_quantity(member, unfilled(batch, i)), &member, &batch});
    }
  std::set<SubscriptionId> exiting;  // a held part is retried only after the rest of its exit
  for (const MatchedExit& part : parts) exiting.insert(part.subscription);
  for (const auto& [subscription, exit] : state.returned_exits)
    if (exiting.contains(subscription) || is_still_retried(state, exit, now)) add({exit.age, subscription, exit.quantity});
  std::ranges::stable_sort(parts, {}, [](const MatchedExit& part) { return std::pair(part.age, part.member != nullptr); });
  Quantity bought = unassigned_quantity(state, Side::buy), sold = unassigned_quantity(state, Side::sell);
  for (MatchedExit& part : parts) {
    Quantity& unmatched = part.side == Side::buy ? bought : sold;
    if (part.size > unmatched) part.size = Quantity::from_units(unmatched.units() - unmatched.units() % state.lot.units());
    if (part.size < state.lot) part.size = {};
    unmatched -= part.size;
  }
  std::erase_if(parts, [](const MatchedExit& part) { return part.size == Quantity{}; });
  return parts;
}

// During a restore, the risk check lets the other holders' entries wait. The entry of a held reversal waits with them.
bool keeps_entry_pending(const NettingBook::State& state, const Member& member) {
  return state.lost != LostTrades{} && member.wish.open != Quantity{};
}

std::string held_exit_reason(const NettingBook::State& state) {
  if (state.lost != LostTrades{}) return "a trade that the restored backup lacks may be this exit";
  if (!state.drift_cash) return "the broker's position differs by " + state.drift.text() + ", and it has reported no such trade";
  return "an unassigned trade of " + state.drift.text() + " at the broker may be this exit, made by hand";
}

}  // namespace

Quantity unassigned_quantity(const NettingBook::State& state, Side side) {
  return side == Side::buy ? std::max(state.drift, state.lost.bought) : std::max(-state.drift, state.lost.sold);
}

std::vector<HeldExit> held_exits(const NettingBook::State& state, Time now) {
  std::vector<HeldExit> held;
  for (const MatchedExit& part : matched_exits(state, now)) {
    if (held.empty() || held.back().subscription != part.subscription) held.push_back({part.subscription, {}});
    held.back().quantity += part.quantity();
  }
  return held;
}

Price price_of_drift(const NettingBook::State& state) {
  const Int128 per_unit = notional(Price::whole(1), state.drift, state.multiplier).units() / Price::whole(1).units();
  if (!state.drift_cash || per_unit == 0) return state.mark;
  const Int128 units = -state.drift_cash->units() / per_unit;
  return units > 0 && units < INT64_MAX ? Price::from_units(static_cast<std::int64_t>(units)) : state.mark;
}

std::string assignment_command(const NettingBook::State& state, Time now) {
  std::vector<HeldExit> held = held_exits(state, now);
  Quantity rest = state.drift;
  for (const HeldExit& exit : held) rest -= exit.quantity;
  if (held.empty()) return "tally status";
  held.back().quantity += rest;
  std::string command = "tally drift resolve " + std::to_string(state.drift_number);
  for (const HeldExit& exit : held) {
    command.append(held.size() == 1 ? " --assign " : " --share ").append(exit.subscription.text());
    if (held.size() > 1) command.append("=").append(exit.quantity.text());
  }
  return command + " --price " + (state.drift_cash ? price_of_drift(state).text() : "PRICE") +
         " --reason 'exit made at the broker'";
}

bool contains_held_exit(const NettingBook::State& state, const Batch& batch, Time now) {
  if (!has_unassigned_trades(state)) return false;
  return std::ranges::count(matched_exits(state, now), &batch, &MatchedExit::batch) > 0;
}

std::optional<NettingBook::State> hold_back_exits(const NettingBook::State& state, const Moment& moment, Output& out) {
  const std::vector<MatchedExit> parts = matched_exits(state, moment.now);
  if (parts.empty()) return std::nullopt;
  // A restore has its own alert, and renumbers the drift with each fill that is assigned.
  if (state.alerted_drift != state.drift_number && state.lost == LostTrades{})
    out(AlertTriggered{exit_held, Severity::critical, std::string(moment.self.text()),
                       "An exit of " + std::string(parts.front().subscription.text()) + " is held back, because " +
                           held_exit_reason(state) + ". `tally status` shows how to book it.",
                       moment.now});
  std::map<const Member*, Quantity> sizes;
  for (const MatchedExit& part : parts) sizes[part.member] = part.quantity();
  std::optional<NettingBook::State> updated_state;
  const auto hold = [&](BatchKind kind, const NettingBook::Lane& lane, const RuleId& why, const std::string& reason) {
    const NettingBook::State& latest = updated_state ? *updated_state : state;
    const std::uint64_t number = (kind == BatchKind::shared ? latest.shared : latest.withdrawals).returns + 1;
    IntentsReturned returned{{ProductId(moment.self), kind, 0}, why, reason, {}, number, OrderCause::unassigned_trade};
    for (const Member& member : lane.waiting)
      if (const auto size = sizes.find(&member);
          size != sizes.end() && keeps_entry_pending(state, member) == (why == Code::NOT_RECONCILED))
        returned.rows.push_back({member.wish.intent, member.wish.open + size->second});
    if (returned.rows.empty()) return;
    std::ranges::sort(returned.rows, {}, &ReturnedRow::intent);
    if (!updated_state) updated_state = state;
    NettingBook::evolve(*updated_state, returned);
    out(std::move(returned));
  };
  hold(BatchKind::shared, state.shared, Code::NOT_RECONCILED, held_exit_reason(state));
  hold(BatchKind::shared, state.shared, drift_open, held_exit_reason(state));
  hold(BatchKind::withdrawal, state.withdrawals, given_back::order_unfilled, "DRIFT_OPEN: " + held_exit_reason(state));
  if (!updated_state) return updated_state;
  DeadlineSet hold_expiry{{NettingBook::kind, moment.self}, hold_deadline, moment.now + exit_retry_ns_max + 1};
  NettingBook::evolve(*updated_state, hold_expiry);
  out(std::move(hold_expiry));
  return updated_state;
}

void record_exit_age(NettingBook::State& state, Member& created) {
  if (created.wish.close != Quantity{}) created.age = ++state.exits;
  if (state.returned_exits.empty()) return;
  const auto earlier = state.returned_exits.extract(created.wish.intent.subscription);
  if (earlier && sign(earlier.mapped().quantity) == sign(created.wish.close)) created.age = earlier.mapped().age;
}

// `tried_at` is unset if the quantity was held back instead of being ordered.
void record_returned_exit(NettingBook::State& state, const Member& member, Quantity unfilled, std::optional<Time> tried_at) {
  const Quantity quantity = unfilled_exit_quantity(member, unfilled);
  if (abs(quantity) < state.lot) return;
  NettingBook::ReturnedExit& exit = state.returned_exits[member.wish.intent.subscription];
  exit = {member.age, exit.quantity + quantity, tried_at.value_or(exit.tried_at), exit.held || !tried_at};
}

void record_hold_time(NettingBook::State& state, const DeadlineSet& set) {
  if (set.name != hold_deadline) return;
  for (auto& [subscription, exit] : state.returned_exits)
    if (exit.held && exit.tried_at == Time{}) exit.tried_at = set.at + -(exit_retry_ns_max + 1);
}

}  // namespace tally::netting
