#include "node/account/fact_holders.hpp"

#include <algorithm>

#include "actors/subscription/subscription.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/treasury/valuation.hpp"
#include "node/account/position_trail.hpp"

namespace tally {
namespace {

constexpr std::int64_t funding_tolerance_ns = 60 * ns_per_s;
constexpr std::size_t nearby_holders_max = 16;
constexpr std::int64_t weighted_days_max = 3'660;
constexpr int consistent_reads_max = 4;

using HeldPositions = std::map<SubscriptionId, Quantity>;

std::vector<FactHolder> fact_holders_of(const HeldPositions& positions, ShardReading& reading) {
  std::vector<FactHolder> holders;
  for (const auto& [subscription, position] : positions)
    if (position != Quantity{})
      holders.push_back({reading.state<Subscription>(subscription.symbol()).investor, subscription, position});
  sort_holders(holders);
  return holders;
}

// The time whose holders the fact belongs to. None if the treasury takes them from an earlier fact.
std::optional<Time> holding_time_of(const AccountFact& fact) {
  if (fact.kind == FactKind::withholding_tax) return fact.period_from;
  if (fact.kind == FactKind::cash_in_lieu || fact.kind == FactKind::ticker_change || fact.product.empty()) return std::nullopt;
  return fact.effective_at;
}

// Undoes the changes since `at`. For funding, it also notes the positions between the fills within a minute of `at`.
void write_past_holders(BookFact& command, Time at, const PositionTrail& trail, ShardReading& reading) {
  HeldPositions positions;
  reading.for_each<Subscription>([&](Symbol key, const Subscription::State& state) {
    if (state.product == command.fact->product) positions[SubscriptionId(key)] = state.position;
  });
  const std::int64_t tolerance = command.fact->kind == FactKind::funding ? funding_tolerance_ns : 0;
  const auto note_nearby = [&] {
    if (command.nearby_holders.size() < nearby_holders_max) command.nearby_holders.push_back(fact_holders_of(positions, reading));
  };
  for (const PositionChange& change : trail.changes()) {
    const std::int64_t after = change.when.first - at;
    if (after < -tolerance) break;
    if (after < 0 && !command.holders) command.holders = fact_holders_of(positions, reading);
    if (tolerance > 0 && after >= 0 && after <= tolerance) note_nearby();
    for (const DriftHolder& row : change.rows) positions[row.subscription] -= row.position;
    if (after < 0) note_nearby();
  }
  if (!command.holders) command.holders = fact_holders_of(positions, reading);
}

// Whether `entry` is the first input after the moment `sample`. The deadlines up to then still belong to it, with their prices.
bool follows_sample(const Entry& entry, Time sample) {
  const auto is_due = [sample](const Event& event) {
    const auto* deadline = std::get_if<DeadlineReached>(&event.body);
    return deadline && deadline->at <= sample;
  };
  return entry.is_input() && entry.at >= sample && std::ranges::none_of(entry.events, is_due);
}

using HolderWeights = std::map<std::pair<InvestorId, SubscriptionId>, Money>;

void add_day_weights(const AccountFact& fact, const TreasuryState& state, HolderWeights& weights) {
  if (fact.kind == FactKind::interest) {
    for (const FactHolder& holder : interest_balances(state, fact.currency == state.currency ? "" : fact.currency))
      weights[{holder.investor, holder.subscription}] += holder.weight;
    return;
  }
  for (const auto& [investor, index] : state.account_index) weights[{investor, {}}] += std::max(equity_of(state, index), Money{});
}

// Each investor's equity added up, or their cash balance averaged, over the ends of the period's days. Empty if nobody had any.
std::vector<FactHolder> weighted_investors(const AccountFact& fact, const Journal& journal, Symbol account, Offset end) {
  const Time from = std::min(fact.period_from.value_or(fact.effective_at), fact.effective_at);
  const Int128 span = Int128{fact.effective_at.ns} - from.ns;
  const auto days = static_cast<std::int64_t>(std::clamp<Int128>((span + ns_per_day / 2) / ns_per_day, 1, weighted_days_max));
  ShardReading reading(journal, account, ShardReading::FromNothing{});
  HolderWeights weights;
  std::int64_t day = 1;
  const auto sample_time = [&] { return Time{static_cast<std::int64_t>(from.ns + span * day / days)}; };
  const auto sample = [&] {
    add_day_weights(fact, reading.state<Treasury>(account), weights);
    ++day;
  };
  for (Offset next = 1; next <= end && day <= days;) {
    const std::vector<EntryPtr> entries = journal.read(account, next, 1'024);
    if (entries.empty()) break;
    for (const EntryPtr& entry : entries) {
      while (day <= days && follows_sample(*entry, sample_time())) sample();
      reading.follow({&entry, 1});
    }
    next += entries.size();
  }
  while (day <= days) sample();
  std::vector<FactHolder> holders;
  for (const auto& [holder, weight] : weights)
    if (weight != Money{})
      holders.push_back(
          {holder.first, holder.second, {}, fact.kind == FactKind::interest ? Money::from_units(weight.units() / days) : weight});
  return holders;
}

bool is_shared_by_weight(const AccountFact& fact) {
  return !fact.investor && (fact.kind == FactKind::account_charge || fact.kind == FactKind::interest);
}

}  // namespace

void complete_fact(BookFact& command, const Journal& journal, Symbol account, Time now, ShardReading& reading, Offset end,
                   std::span<const Entry> unrecorded) {
  AccountFact& fact = *command.fact;
  command.holders.reset();
  command.nearby_holders.clear();
  const bool immediate = fact.effective_at == Time{};
  if (immediate) fact.effective_at = now;
  if (fact.effective_at > now) return;
  if (is_shared_by_weight(fact)) {
    if (immediate && !fact.period_from) return;
    if (auto holders = weighted_investors(fact, journal, account, end); !holders.empty()) command.holders = std::move(holders);
    return;
  }
  const std::optional<Time> at = holding_time_of(fact);
  const bool by_trade = fact.kind == FactKind::broker_fee && !fact.trade.empty();
  if (!at || (immediate && *at == now && !by_trade)) return;

  PositionTrail trail(fact.product);
  const auto take = [&](const Entry& entry) {
    for (auto event = entry.events.rbegin(); event != entry.events.rend(); ++event) trail.take(entry, event->body);
    return by_trade ? !trail.trade(fact.trade) : entry.at + venue_clock_lead_ns >= *at;
  };
  std::for_each(unrecorded.rbegin(), unrecorded.rend(), take);
  for_each_entry_backwards(journal, account, end, take);
  if (!by_trade) return write_past_holders(command, *at, trail, reading);
  HeldPositions parts;
  if (const auto* rows = trail.trade(fact.trade))
    for (const DriftHolder& row : *rows) parts[row.subscription] += row.position;
  command.holders = fact_holders_of(parts, reading);
}

// The present positions and the trail must end at the same entry, so the read is repeated if the journal grew meanwhile.
void complete_fact(BookFact& command, const Journal& journal, Symbol account, Time now) {
  if (command.fact->effective_at > now) {
    command.holders.reset();
    return command.nearby_holders.clear();
  }
  for (int attempt = 1;; ++attempt) {
    const Offset end = journal.end(account);
    ShardReading reading(journal, account);
    if (journal.end(account) == end || attempt == consistent_reads_max)
      return complete_fact(command, journal, account, now, reading, end, {});
  }
}

}  // namespace tally
