#include "tests/system/account_simulation/plan_checks.hpp"

#include <algorithm>

#include "actors/plan_keys.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/transfer_keys.hpp"
#include "actors/treasury/treasury.hpp"

namespace tally::account_simulation {

void PlanChecks::take(const Message& event) {
  if (!scenario_.plans) return;
  if (std::holds_alternative<EntityStopped>(event)) entity_has_stopped_ = true;
  take_membership(event);
  take_deposits(event);
  take_capital(event);
  take_signals(event);
  take_stops(event);
  if (const auto* command = std::get_if<RebalanceInvestors>(&event)) rebalances_.try_emplace(command->key, *command);
  if (const auto* due = std::get_if<InvestmentDue>(&event)) take_investment(*due);
  if (const auto* deferred = std::get_if<ResizeDeferred>(&event))
    log_.coverage.count(sentence("resize waits:", deferred->obstacle));
  if (const auto* ended = std::get_if<ResizeEnded>(&event); ended && !ended->refusal.empty())
    log_.coverage.count(sentence("resize refused:", ended->refusal));
  if (const auto* intent = std::get_if<IntentCreated>(&event); intent && intent->reason != IntentReason::conversion) {
    if (intent->close != Quantity{}) check_sale(*intent);
    if (intent->open != Quantity{}) check_purchase(*intent);
  }
}

void PlanChecks::check_at_rest() {
  for (const auto& [step, division] : std::exchange(divisions_, {})) check_division(division);
  for (auto& [subscription, holding] : holdings_)
    if (holding.exit_side != side_of(subscription)) holding.exit_side = 0;
}

std::string PlanChecks::unfinished(SimulatedNode& node) const {
  for (const auto& [subscription, holding] : holdings_) {
    const Subscription::State& state = node.state<Subscription>(subscription.symbol());
    if (is_resizing(state)) return sentence("the resize of", subscription, state.resize->obstacle);
    if (holding.exit_side != 0 && held(state) != Quantity{}) return sentence("the exit of", subscription);
  }
  if (const auto& open = node.state<Treasury>(node.shard()).plans.rebalances; !open.empty())
    return sentence("the rebalance", open.begin()->second.key);
  for (const auto& [key, deposit] : deposits_)
    if (deposit.is_due) return sentence("the deposit", key.second);
  return "";
}

// ---- which deposits are invested

void PlanChecks::cancel_deposits(InvestorId investor) {
  for (auto& [key, deposit] : deposits_)
    if (key.first == investor) deposit.is_due = false;
}

void PlanChecks::take_membership(const Message& event) {
  const auto leave = [&](InvestorId investor) {
    followers_.erase(investor);
    cancel_deposits(investor);
  };
  if (const auto* set = std::get_if<PlanSet>(&event)) {
    plans_[set->plan.name] = set->plan;
    if (set->action == PlanAction::remove) plans_.erase(set->plan.name);
  }
  if (const auto* closing = std::get_if<InvestorClosingStarted>(&event); closing && !closing->by.empty())
    leave(closing->investor);
  const auto* followed = std::get_if<PlanFollowed>(&event);
  if (!followed) return;
  if (followed->plan.name.empty()) return leave(followed->investor);
  followers_[followed->investor] = followed->plan.name;
  for (auto& [key, deposit] : deposits_)
    if (key.first == followed->investor && !deposit.is_posted && !kept_.contains(key)) deposit.is_due = true;
}

void PlanChecks::take_deposits(const Message& event) {
  const auto* booked = std::get_if<InvestorLedgerUpdated>(&event);
  if (booked && booked->reason == LedgerReason::deposit && booked->amount > Money{}) {
    const DepositKey key{booked->investor, booked->key};
    deposits_[key] = {booked->amount, !scenario_.reports_cash || transfer_of_deposit_key(booked->key) != 0,
                      followers_.contains(booked->investor) && !kept_.contains(key)};
  }
  if (const auto* kept = std::get_if<CashKept>(&event)) {
    kept_.insert({kept->investor, kept->deposit});
    for (auto& [key, deposit] : deposits_) {
      if (key.first != kept->investor || (!kept->deposit.empty() && key.second != kept->deposit)) continue;
      kept_.insert(key);
      deposit.is_due = false;
    }
  }
  if (const auto* completed = std::get_if<ReconciliationCompleted>(&event); completed && completed->range)
    for (const PendingTransfer& posted : completed->range->posted) deposits_[{posted.investor, posted.key}].is_posted = true;
  if (const auto* step = std::get_if<TransferUpdated>(&event)) {
    const Transfer& transfer = step->transfer;
    const DepositKey key{transfer.investor,
                         transfer.is_recorded_deposit() ? transfer.key : deposit_key_of(transfer.number, false)};
    if (transfer.status == TransferStatus::confirmed) deposits_[key].is_posted = true;
    if (transfer.status == TransferStatus::reversed) deposits_.erase(key);
  }
  if (const auto* undone = std::get_if<BookingReversed>(&event); undone && undone->booking.kind == BookingKind::deposit)
    std::erase_if(deposits_,
                  [&](const auto& one) { return one.first.first == undone->investor && one.second.amount == -undone->amount; });
}

void PlanChecks::take_investment(const InvestmentDue& due) {
  log_.coverage.count(sentence("investment:", boost::describe::enum_to_string(due.step, "")));
  for (const InvestmentRow& row : due.rows) {
    investments_.insert({row.investor, due.key});
    if (due.step != InvestmentStep::sale) continue;
    const RebalanceInvestors& command = rebalances_[due.key];
    const bool follows = followers_.contains(row.investor) && followers_.at(row.investor) == command.plan;
    if ((!follows && command.investor != row.investor) || !rebalanced_.insert({row.investor, due.key}).second)
      violate("a rebalance acts once, on the investors that it names", due.key, row.investor);
  }
  if (due.step != InvestmentStep::deposit) return;
  const InvestmentRow& row = due.rows.front();
  Deposit& deposit = deposits_[{row.investor, due.key}];
  if (!deposit.is_posted) violate("a deposit is invested only when it is posted", due.key);
  if (!std::exchange(deposit.is_due, false) || deposit.amount != row.amount || followers_.at(row.investor) != due.plan.name)
    violate("a follower's deposit is invested once, unless it is kept as cash", due.key, row.amount);
  Division& division = divisions_[plan_step_key(due.number)] = {row.investor, row.amount};
  for (const auto& [key, other] : deposits_)
    if (key.first == row.investor && (other.is_due || !other.is_posted)) division.reserved += other.amount;
  for (const PlanPart& part : due.plan.parts) division.shares.push_back({part});
  value(division);
}

// ---- where a deposit goes

std::optional<std::vector<SubscriptionId>> PlanChecks::members_of(InvestorId investor, const PlanPart& part) const {
  std::vector<SubscriptionId> members;
  for (const auto& [subscription, holding] : holdings_) {
    const SubscriptionUpdated& held = holding.terms;
    if (held.investor != investor || held.group.has_value() != (part.slots > 0)) continue;
    if (held.group && held.source == delivery_source()) return std::nullopt;
    if (held.source != part.source) continue;
    if (holding.has_moved) return std::nullopt;
    if (!held.group && held.product != part.products.front()) continue;
    const bool is_second = !members.empty() && (!held.group || held.group != holdings_.at(members.front()).terms.group);
    if (is_second || !held.terms.active) return std::nullopt;
    members.push_back(subscription);
  }
  return members;
}

Money PlanChecks::unpooled_cash(InvestorId investor) const {
  Money cash = ledger_.free_cash(investor);
  for (const auto& [group, pool] : pools_)
    if (pool.investor == investor) cash -= pool.cash;
  return cash;
}

void PlanChecks::value(Division& division) const {
  division.cash = unpooled_cash(division.investor) - division.reserved;
  for (const auto& [group, pool] : pools_)
    if (pool.investor == division.investor && !pool.is_known) division.cash.reset();
  for (const auto& [subscription, holding] : holdings_)
    if (holding.terms.investor == division.investor &&
        (ledger_.equity(subscription) < Money{} || holding.terms.source == delivery_source()))
      division.cash.reset();
  for (Share& share : division.shares) {
    const auto members = members_of(division.investor, share.part);
    const auto group = members && !members->empty() ? holdings_.at(members->front()).terms.group : std::nullopt;
    if (!members || (group && !pools_.at(*group).is_known)) {
      division.cash.reset();
      share.equity.reset();
      continue;
    }
    Money equity = group ? pools_.at(*group).cash : Money{};
    for (const SubscriptionId member : *members) equity += ledger_.equity(member);
    share.equity = std::max(equity, Money{});
  }
}

// `product` is empty for a group. An earlier deposit of the same journal entry may have changed the equities.
void PlanChecks::add(const IdempotencyKey& step, SignalSourceId source, ProductId product, Money amount) {
  const auto found = divisions_.find(step);
  if (found == divisions_.end()) return;
  Division& division = found->second;
  if (division.added == Money{}) value(division);
  division.added += amount;
  for (Share& share : division.shares)
    if (share.part.source == source && product == (share.part.slots > 0 ? ProductId{} : share.part.products.front()))
      share.added += amount;
  for (auto& [key, other] : divisions_)
    if (other.investor == division.investor && other.added == Money{}) other.cash.reset();
}

void PlanChecks::take_capital(const Message& event) {
  const auto* withdrawal = std::get_if<WithdrawalRequested>(&event);
  const auto* closing = std::get_if<InvestorClosingStarted>(&event);
  for (auto& [group, pool] : pools_)
    if (pool.is_known && ((withdrawal && withdrawal->investor == pool.investor) ||
                          (closing && closing->investor == pool.investor) || unpooled_cash(pool.investor) < Money{}))
      pool.is_known = false;
  if (const auto* group = std::get_if<GroupUpdated>(&event)) {
    add(group->key, group->source, {}, group->capital);
    pools_.try_emplace(group->group, Pool{group->investor}).first->second.cash += group->capital;
  }
  if (const auto* in = std::get_if<CapitalAllotted>(&event)) {
    const SubscriptionUpdated& held = holdings_.at(in->subscription).terms;
    if (held.group)
      pools_.at(*held.group).cash -= std::min(pools_.at(*held.group).cash, in->amount);
    else
      add(in->key, held.source, held.product, in->amount);
  }
  if (const auto* out = std::get_if<CapitalReleased>(&event); out && out->amount != Money{})
    if (const auto& group = holdings_.at(out->subscription).terms.group) pools_.at(*group).cash += out->amount;
}

// No part that got money may end with more equity for its weight than another. The cash is a part too.
void PlanChecks::check_division(const Division& division) const {
  constexpr std::string_view invariant = "a deposit goes to the parts that are furthest below their weight";
  constexpr Money rounding = Money::whole(1);  // the oracle's figures include the buffer, which is below a cent for each booking
  if (division.added > division.amount) violate(invariant, division.investor, "invests", division.added, "of", division.amount);
  if (entity_has_stopped_) return;
  std::vector<Share> shares = division.shares;
  if (division.cash) {
    const Money amount = std::clamp(*division.cash, Money{}, division.amount);
    if (division.added > amount + rounding) violate(invariant, division.investor, "invests", division.added, "but has", amount);
    Share cash{
        {SignalSourceId("cash"), {}, Ratio::whole(1), {}}, std::max(*division.cash - amount, Money{}), amount - division.added};
    for (const Share& share : shares) cash.part.weight -= share.part.weight;
    shares.push_back(cash);
    log_.coverage.count("whole division checked");
  }
  for (const Share& raised : shares)
    for (const Share& other : shares) {
      if (!raised.equity || !other.equity || raised.added <= rounding || other.part.weight == Ratio{}) continue;
      const Money most =
          fraction_of(*other.equity + other.added + rounding, raised.part.weight.units(), other.part.weight.units());
      if (*raised.equity + raised.added > most + rounding)
        violate(invariant, division.investor, "adds", raised.added, "to", *raised.equity, "in", raised.part.source, "but",
                other.added, "to", *other.equity, "in", other.part.source);
    }
}

// ---- trades

int PlanChecks::side_of(SubscriptionId subscription) const {
  return sign(multiple_of(ledger_.position(subscription), names_.definition(holdings_.at(subscription).terms.product).lot));
}

void PlanChecks::hold_flat(SubscriptionId subscription) {
  Holding& holding = holdings_.at(subscription);
  holding.stays_flat = true;
  holding.exit_side = side_of(subscription);
}

void PlanChecks::take_signal(const SignalReceived& signal, SubscriptionId subscription) {
  Holding& holding = holdings_.at(subscription);
  if (holding.terms.product != signal.product || (signal.roll && signal.direction.value != 0)) return;
  holding.direction = signal.direction.value;
  holding.exit_side = side_of(subscription) == holding.direction ? 0 : side_of(subscription);
  if (!signal.roll) holding.stays_flat = false;
  if (side_of(subscription) != holding.direction) holding.keeps_level = false;
}

void PlanChecks::take_signals(const Message& event) {
  if (const auto* updated = std::get_if<SubscriptionUpdated>(&event)) {
    Holding& holding = holdings_.try_emplace(updated->subscription, Holding{*updated}).first->second;
    if (holding.terms.investor != updated->investor) return;                                    // the name is taken
    if (is_plan_step(updated->key) && !holding.terms.terms.active) holding.stays_flat = false;  // it joins a plan again
    if (updated->previous_product && side_of(updated->subscription) == 0) holding.exit_side = 0;  // the roll's exit is complete
    holding.has_moved = holding.has_moved || updated->previous_product;
    holding.terms = *updated;
  }
  if (const auto* signal = std::get_if<SignalReceived>(&event)) {
    stopped_.erase({signal->source, signal->product});
    for (const SubscriptionId subscription : signal->subscriptions) {
      take_signal(*signal, subscription);
      holdings_.at(subscription).keeps_level = false;
    }
  }
  if (const auto* late = std::get_if<LateEntryGranted>(&event)) take_signal(late->signal, late->subscription);
  if (const auto* flatten = std::get_if<FlattenPositions>(&event); flatten && flattens_.insert(flatten->key).second)
    for (const SubscriptionId subscription : flatten->subscriptions) hold_flat(subscription);
  if (const auto* accepted = std::get_if<MissedEntryAccepted>(&event); accepted && side_of(accepted->subscription) == 0)
    hold_flat(accepted->subscription);
}

void PlanChecks::take_stops(const Message& event) {
  if (const auto* trigger = std::get_if<StopTriggered>(&event))
    for (const SubscriptionId subscription : trigger->subscriptions) {
      if (holdings_.at(subscription).direction != trigger->direction.value) continue;
      hold_flat(subscription);
      stopped_.emplace(trigger->source, trigger->product);
    }
  if (std::holds_alternative<InstructionsApplied>(event) || std::holds_alternative<PositionsConverted>(event))
    for (auto& [subscription, holding] : holdings_) holding.keeps_level = false;
  // These may begin a position that no entry has sized.
  if (const auto* drift = std::get_if<DriftResolved>(&event); drift && drift->subscription && drift->kind == DriftKind::position)
    holdings_.at(*drift->subscription).stop_ratio.reset();
  if (const auto* corrected = std::get_if<FillCorrected>(&event))
    for (const CorrectedRow& row : corrected->rows) holdings_.at(row.intent.subscription).stop_ratio.reset();

  const auto* stop = std::get_if<PositionProtected>(&event);
  if (!stop) return;
  Holding& holding = holdings_.at(stop->subscription);
  const std::optional<Price> level = stop->terms ? stop->terms->level : std::nullopt;
  if (holding.keeps_level && side_of(stop->subscription) != 0 && level != holding.stop_level)
    violate("a position that grows keeps its stop ratio and level", stop->subscription, "had a stop at", *holding.stop_level);
  holding.stop_level = level;
  holding.keeps_level = level.has_value();
}

void PlanChecks::check_sale(const IntentCreated& intent) const {
  constexpr std::string_view invariant = "a deposit sells nothing, and only an operator's rebalance reduces a position";
  const SubscriptionId subscription = intent.intent.subscription;
  if (intent.reason == IntentReason::rebalance) {
    if (!rebalanced_.contains({intent.investor, intent.signal}) || intent.by != rebalances_.at(intent.signal).by)
      violate(invariant, subscription, "sells for", intent.signal);
    return log_.coverage.count("position reduced by a rebalance");
  }
  if (intent.reason == IntentReason::signal && investments_.contains({intent.investor, intent.signal}) &&
      sign(intent.close) == -holdings_.at(subscription).direction && !entity_has_stopped_)
    violate(invariant, subscription, "sells for", intent.signal);
}

void PlanChecks::check_purchase(const IntentCreated& intent) {
  const SubscriptionId subscription = intent.intent.subscription;
  Holding& holding = holdings_.at(subscription);
  const bool grows = abs(intent.target) > abs(intent.open);
  if (entity_has_stopped_) return;  // it may have decided on an older state
  holding.direction = static_cast<std::int8_t>(sign(intent.open));
  if (!grows) holding.stop_ratio = side_of(subscription) == 0 ? intent.stop_loss_ratio : std::nullopt;
  if (!investments_.contains({intent.investor, intent.signal})) return;
  log_.coverage.count(!grows ? "position joined" : holding.keeps_level ? "protected position grown" : "position grown");
  if (!grows && (holding.stays_flat || stopped_.contains({intent.source, intent.product})))
    violate("no plan enters for a subscription that is flat by choice or after a stop", subscription, intent.signal);
  if (grows && holding.stop_ratio && intent.stop_loss_ratio != holding.stop_ratio)
    violate("a position that grows keeps its stop ratio and level", subscription, "had a ratio of", *holding.stop_ratio);
}

}  // namespace tally::account_simulation
