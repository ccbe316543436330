// Account simulation checks of investment plans (model portfolios), with an independent model of which deposits must be invested
// and which trades they may cause.
//
// A plan divides an investor's money among weighted parts. Each part is one subscription, or a group that shares a pool of cash.
#include "tests/system/account_simulation/plan_checks.hpp"

#include <algorithm>

#include "actors/rules/given_back.hpp"
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/rules/keys/transfer_keys.hpp"
#include "actors/treasury/treasury.hpp"

namespace tally::account_simulation {

void PlanChecks::on_event(const Message& event) {
  if (!scenario_.plans) return;
  if (std::holds_alternative<EntityStopped>(event)) entity_has_stopped_ = true;
  if (entity_has_stopped_) note_completed_exits();  // check_between_inputs() may be skipped until a bust has undone one
  track_membership(event);
  track_deposits(event);
  track_capital(event);
  track_signals(event);
  track_stops(event);
  if (const auto* command = get_if<RebalanceInvestors>(&event)) rebalances_.try_emplace(command->key, *command);
  track_income(event);
  track_fee_sales(event);
  if (const auto* due = get_if<InvestmentDue>(&event)) on_investment(*due);
  if (const auto* converted = get_if<PositionsConverted>(&event); converted && converted->kind == FactKind::cash_in_lieu) {
    has_settled_fractions_ = true;
    log_.coverage.count("fraction settled");
  }
  if (const auto* moved = get_if<LotsMoved>(&event)) check_move(*moved->move);
  if (const auto* deferred = get_if<ResizeDeferred>(&event)) log_.coverage.count(sentence("resize waits:", deferred->obstacle));
  if (const auto* ended = get_if<ResizeEnded>(&event); ended && !ended->refusal.empty())
    log_.coverage.count(sentence("resize refused:", ended->refusal));
  if (const auto* intent = get_if<IntentCreated>(&event); intent && intent->reason != IntentReason::conversion) {
    if (intent->close != Quantity{}) check_sale(*intent);
    if (intent->open != Quantity{}) check_purchase(*intent);
  }
}

void PlanChecks::check_between_inputs() {
  has_settled_fractions_ = false;
  for (const auto& [step, allocation] : std::exchange(allocations_, {})) check_allocation(allocation);
  note_completed_exits();
}

void PlanChecks::note_completed_exits() {
  for (auto& [subscription, holding] : holdings_) {
    if (holding.exit_side == 0 || holding.exit_side == side_of(subscription)) continue;
    if (side_of(subscription) != 0) holding.stop_ratio.reset();  // a fee in the coin made the exit pass through zero
    holding.exit_side = 0;
  }
}

bool PlanChecks::holds_only_dust(SubscriptionId subscription) const {
  return dust_.is_dust(subscription, holdings_.at(subscription).terms.product, ledger_.position(subscription));
}

std::string PlanChecks::first_unfinished_work(SimulatedNode& node) const {
  for (const auto& [subscription, holding] : holdings_) {
    const Subscription::State& state = node.state<Subscription>(subscription.symbol());
    if (is_resizing(state)) return sentence("the resize of", subscription, state.resize->obstacle);
    if (holding.exit_side != 0 && (held(state) != Quantity{} || !holds_only_dust(subscription)))
      return sentence("the exit of", subscription);
  }
  if (const auto& open = node.state<Treasury>(node.shard()).plans.rebalances; !open.empty())
    return sentence("the rebalance", open.begin()->second.key);
  for (const auto& [key, deposit] : deposits_)
    if (deposit.awaits_investment) return sentence("the deposit", key.second);
  return "";
}

// ---- which deposits are invested

void PlanChecks::cancel_deposits(InvestorId investor) {
  for (auto& [key, deposit] : deposits_)
    if (key.first == investor) deposit.awaits_investment = false;
}

void PlanChecks::track_membership(const Message& event) {
  const auto leave = [&](InvestorId investor) {
    followers_.erase(investor);
    cancel_deposits(investor);
  };
  if (const auto* ceiling = get_if<InvestorCeilingSet>(&event); ceiling && ceiling->risk_fraction > Ratio{})
    risk_ceilings_[ceiling->investor] = *ceiling->risk_fraction;
  if (const auto* reported = get_if<CommissionsReported>(&event))
    for (const Commission& row : reported->rows) smallest_purchases_[row.product] = row.purchase_min;
  if (const auto* set = get_if<PlanSet>(&event)) {
    plans_[set->plan.name] = set->plan;
    if (set->action == PlanAction::remove) plans_.erase(set->plan.name);
  }
  if (const auto* closing = get_if<InvestorClosingStarted>(&event); closing && !closing->by.empty()) leave(closing->investor);
  const auto* followed = get_if<PlanFollowed>(&event);
  if (!followed) return;
  if (followed->plan.name.empty()) return leave(followed->investor);
  followers_[followed->investor] = followed->plan.name;
  for (auto& [key, deposit] : deposits_)
    if (key.first == followed->investor && !deposit.has_arrived && !kept_as_cash_.contains(key)) deposit.awaits_investment = true;
}

void PlanChecks::track_deposits(const Message& event) {
  const auto* booked = get_if<InvestorLedgerUpdated>(&event);
  if (booked && booked->reason == LedgerReason::deposit && booked->amount > Money{}) {
    const DepositKey key{booked->investor, booked->key};
    deposits_[key] = {booked->amount, !scenario_.reports_cash || transfer_of_deposit_key(booked->key) != 0,
                      followers_.contains(booked->investor) && !kept_as_cash_.contains(key)};
  }
  if (const auto* opened = get_if<InvestorOpened>(&event)) deposits_.erase({opened->investor, opened->key});
  if (const auto* declared = get_if<PaymentDeclared>(&event); declared && declared->keep_cash)
    track_deposits(CashKept{{}, {}, declared->investor, declared->key, 0, {}});
  if (const auto* released = get_if<CapitalReleased>(&event); released && is_plan_step(released->key))
    for (auto& [key, deposit] : deposits_) deposit.gathered += deposit.gather_step == released->key ? released->amount : Money{};
  if (const auto* command = get_if<KeepCash>(&event))
    for (auto& [key, deposit] : deposits_) deposit.later_commands.insert(command->key);
  if (const auto* kept = get_if<CashKept>(&event)) {
    kept_as_cash_.insert({kept->investor, kept->deposit});
    for (auto& [key, deposit] : deposits_) {
      if (key.first != kept->investor ||
          (kept->deposit.empty() ? !deposit.later_commands.contains(kept->key) : key.second != kept->deposit))
        continue;
      kept_as_cash_.insert(key);
      deposit.awaits_investment = false;
    }
  }
  if (const auto* completed = get_if<ReconciliationCompleted>(&event); completed && completed->range)
    for (const PendingTransfer& posted : completed->range->posted) deposits_[{posted.investor, posted.key}].has_arrived = true;
  if (const auto* step = get_if<TransferUpdated>(&event)) {
    const Transfer& transfer = step->transfer;
    const DepositKey key{transfer.investor,
                         transfer.is_recorded_deposit() ? transfer.key : deposit_key_of(transfer.number, false)};
    if (transfer.status == TransferStatus::confirmed) deposits_[key].has_arrived = true;
    if (transfer.status == TransferStatus::reversed) deposits_.erase(key);
  }
  if (const auto* undone = get_if<BookingReversed>(&event); undone && undone->booking.kind == BookingKind::deposit)
    std::erase_if(deposits_,
                  [&](const auto& one) { return one.first.first == undone->investor && one.second.amount == -undone->amount; });
}

void PlanChecks::on_investment(const InvestmentDue& due) {
  log_.coverage.count(sentence("investment:", boost::describe::enum_to_string(due.step, "")));
  for (const InvestmentRow& row : due.rows) {
    investments_.insert({row.investor, due.key});
    for (auto& [subscription, holding] : holdings_)  // a rebalance makes a held part enter again
      if (due.digest != 0 && due.step != InvestmentStep::fee_sale && holding.terms.investor == row.investor &&
          holding.terms.source == holding_source())
        holding.stays_flat = false;
    if (due.step == InvestmentStep::purchase && flattened_rebalances_.contains({row.investor, due.key}))
      violate("a rebalance buys nothing after its investor was flattened", due.key, row.investor);
    for (auto& [key, deposit] : deposits_)
      if (due.step == InvestmentStep::cancel && key.first == row.investor && deposit.has_arrived)
        deposit.awaits_investment = false;
    if (due.step != InvestmentStep::sale) continue;
    const RebalanceInvestors& command = rebalances_[due.key];
    const bool follows = followers_.contains(row.investor) && followers_.at(row.investor) == command.plan;
    const bool is_repeated = !rebalanced_.insert({row.investor, due.key}).second && !has_settled_fractions_;
    if ((!follows && command.investor != row.investor) || is_repeated)
      violate("a rebalance acts once, on the investors that it names", due.key, row.investor);
  }
  if (due.step == InvestmentStep::move) marks_of_moves_[due.number] = due.marks;
  if (due.step == InvestmentStep::restore)
    for (const SourceDirection& open : due.sources) open_at_payout_.emplace(due.key, open.source, open.product);
  if (due.step == InvestmentStep::gather) deposits_[{due.rows.front().investor, due.key}].gather_step = plan_step_key(due.number);
  if (due.step != InvestmentStep::deposit) return;
  const InvestmentRow& row = due.rows.front();
  Deposit& deposit = deposits_[{row.investor, due.key}];
  if (!deposit.has_arrived) violate("a deposit is invested only when it is posted", due.key);
  if (!std::exchange(deposit.awaits_investment, false) || deposit.amount != row.amount ||
      followers_.at(row.investor) != due.plan.name)
    violate("a follower's deposit is invested once, unless it is kept as cash", due.key, row.amount);
  DepositAllocation& allocation = allocations_[plan_step_key(due.number)] = {row.investor, row.amount + deposit.gathered};
  for (const auto& [key, other] : deposits_)
    if (key.first == row.investor && (other.awaits_investment || !other.has_arrived)) allocation.reserved += other.amount;
  for (const PlanPart& part : due.plan.parts)
    allocation.shares.push_back({part, {}, {}, smallest_orders(due, part, true), smallest_orders(due, part, false)});
  record_starting_equities(allocation);
}

// ---- where a deposit goes

std::optional<std::vector<SubscriptionId>> PlanChecks::members_of(InvestorId investor, const PlanPart& part) const {
  std::vector<SubscriptionId> members;
  for (const auto& [subscription, holding] : holdings_) {
    const SubscriptionUpdated& held = holding.terms;
    if (held.investor != investor || held.group.has_value() != (part.slots > 0)) continue;
    if (held.group && held.source == delivery_source()) return std::nullopt;
    if (held.source != part.source) continue;
    if (holding.has_rolled) return std::nullopt;
    if (!held.group && held.product != part.products.front()) continue;
    const bool is_second = !members.empty() && (!held.group || held.group != holdings_.at(members.front()).terms.group);
    if (is_second || !held.terms.active) return std::nullopt;
    members.push_back(subscription);
  }
  return members;
}

std::optional<Money> PlanChecks::equity_of(InvestorId investor, const PlanPart& part) const {
  const auto members = members_of(investor, part);
  const auto group = members && !members->empty() ? holdings_.at(members->front()).terms.group : std::nullopt;
  if (!members || (group && !pools_.at(*group).is_known)) return std::nullopt;
  Money equity = group ? pools_.at(*group).cash : Money{};
  for (const SubscriptionId member : *members) equity += std::max(ledger_.equity(member), Money{});  // free cash covers a debt
  return equity;
}

// An entry's value is at most its capital times the risk fraction over the stop ratio. A tenth is added for costs and reserves.
Money PlanChecks::smallest_orders(const InvestmentDue& due, const PlanPart& part, bool with_commission) const {
  Ratio risk = part.terms.risk_fraction;
  if (const auto ceiling = risk_ceilings_.find(due.rows.front().investor); ceiling != risk_ceilings_.end() && !part.is_held())
    risk = std::min(risk, ceiling->second);
  for (const auto& [subscription, holding] : holdings_)
    if (holding.terms.investor == due.rows.front().investor && holding.terms.source == part.source)
      risk = std::min(risk, holding.terms.terms.risk_fraction);
  Money capital;
  for (const SourceDirection& open : due.sources) {
    if (open.source != part.source || std::ranges::count(part.products, open.product) == 0) continue;
    const LotTerms& lot = *std::ranges::find(due.lots, open.product, &LotTerms::product);
    Money order = fraction_of(lot.value, lot.lots_min, 1);
    if (const auto purchase = smallest_purchases_.find(open.product); with_commission && purchase != smallest_purchases_.end())
      while (lot.value > Money{} && order < purchase->second) order += lot.value;
    capital += fraction_of(fraction_of(order, 11, 10), std::max(open.stop_ratio_max, risk).units(), risk.units());
  }
  return capital;
}

Money PlanChecks::unpooled_cash(InvestorId investor) const {
  Money cash = ledger_.free_cash(investor);
  for (const auto& [group, pool] : pools_)
    if (pool.investor == investor) cash -= pool.cash;
  return cash;
}

// Records the investor's free cash and each part's equity before the deposit is divided. An unknown figure is left empty.
void PlanChecks::record_starting_equities(DepositAllocation& allocation) const {
  allocation.cash = unpooled_cash(allocation.investor) - allocation.reserved;
  for (const auto& [group, pool] : pools_)
    if (pool.investor == allocation.investor && !pool.is_known) allocation.cash.reset();
  for (const auto& [subscription, holding] : holdings_)
    if (holding.terms.investor == allocation.investor &&
        (ledger_.equity(subscription) < Money{} || holding.terms.source == delivery_source()))
      allocation.cash.reset();
  for (PartAllocation& share : allocation.shares) {
    share.equity = equity_of(allocation.investor, share.part);
    if (share.equity)  // new money buys nothing with income that is only announced
      for (const SubscriptionId member : members_of(allocation.investor, share.part).value_or(std::vector<SubscriptionId>()))
        *share.equity -= std::clamp(ledger_.equity(member), Money{}, ledger_.receivables(member));
    for (const auto& [subscription, holding] : holdings_) {  // such lots count for the part if they may move into it
      const SubscriptionUpdated& other = holding.terms;
      const auto is_its_part = [&](const PartAllocation& one) {
        return one.part.source == other.source && (one.part.slots > 0) == other.group.has_value() &&
               std::ranges::count(one.part.products, other.product) > 0;
      };
      if (other.investor == allocation.investor && ledger_.position(subscription) != Quantity{} &&
          std::ranges::count(share.part.products, other.product) > 0 && std::ranges::none_of(allocation.shares, is_its_part))
        share.equity.reset();
    }
    if (!share.equity) allocation.cash.reset();
  }
}

// Records that a part received `amount` of a deposit. `product` is empty for a group. The equities are read again at the first
// allotment, because an earlier deposit of the same journal entry may have changed them.
void PlanChecks::record_allotment(const IdempotencyKey& step, SignalSourceId source, ProductId product, Money amount) {
  const auto found = allocations_.find(step);
  if (found == allocations_.end()) return;
  DepositAllocation& allocation = found->second;
  if (!std::exchange(allocation.has_begun, true)) record_starting_equities(allocation);
  allocation.added += amount;
  for (PartAllocation& share : allocation.shares)
    if (share.part.source == source && product == (share.part.slots > 0 ? ProductId{} : share.part.products.front()))
      share.added += amount;
  for (auto& [key, other] : allocations_)
    if (other.investor == allocation.investor && !other.has_begun) other.cash.reset();
}

void PlanChecks::track_capital(const Message& event) {
  if (const auto* payout = get_if<PayoutRequested>(&event); payout && payout->immediate)
    payouts_.insert({payout->investor, payout->key});
  const auto* closing = get_if<InvestorClosingStarted>(&event);
  for (auto& [group, pool] : pools_)
    if (pool.is_known && ((closing && closing->investor == pool.investor) || unpooled_cash(pool.investor) < Money{}))
      pool.is_known = false;
  if (const auto* group = get_if<GroupUpdated>(&event)) {
    record_allotment(group->key, group->source, {}, group->capital);
    pools_.try_emplace(group->group, Pool{group->investor}).first->second.cash += group->capital;
  }
  if (const auto* in = get_if<CapitalAllotted>(&event)) {
    const SubscriptionUpdated& held = holdings_.at(in->subscription).terms;
    if (held.group)
      pools_.at(*held.group).cash -= std::min(pools_.at(*held.group).cash, in->amount);
    else
      record_allotment(in->key, held.source, held.product, in->amount);
  }
  if (const auto* out = get_if<CapitalReleased>(&event);
      out && out->amount != Money{} && !payouts_.contains({out->investor, out->key}))
    if (const auto& group = holdings_.at(out->subscription).terms.group) pools_.at(*group).cash += out->amount;
}

// A part that received money must not end with a higher ratio of equity to weight than any other part. Free cash counts as a part
// with the remaining weight. A part may give up less than its smallest order, so that another one buys a lot with it.
void PlanChecks::check_allocation(const DepositAllocation& allocation) const {
  constexpr std::string_view invariant = "a deposit goes to the parts that are furthest below their weight";
  constexpr Money rounding = Money::whole(1);  // the oracle's figures include the buffer, which is below a cent for each booking
  if (allocation.added > allocation.amount)
    violate(invariant, allocation.investor, "invests", allocation.added, "of", allocation.amount);
  if (entity_has_stopped_) return;
  std::vector<PartAllocation> shares = allocation.shares;
  if (allocation.cash) {
    const Money amount = std::clamp(*allocation.cash, Money{}, allocation.amount);
    if (allocation.added > amount + rounding)
      violate(invariant, allocation.investor, "invests", allocation.added, "but has", amount);
    PartAllocation cash{{SignalSourceId("cash"), {}, Ratio::whole(1), {}},
                        std::max(*allocation.cash - amount, Money{}),
                        amount - allocation.added};
    for (const PartAllocation& share : shares) cash.part.weight -= share.part.weight;
    shares.push_back(cash);
    log_.coverage.count("whole division checked");
  }
  // Money that waits for the minimum commission goes only to a part that lacks more, and so has a larger smallest order.
  const auto lendable = [&](const PartAllocation& share) {
    Money largest;
    for (const PartAllocation& buyer : shares)
      if (&buyer != &share && buyer.added > Money{}) largest = std::max(largest, buyer.order);
    return std::clamp(largest, share.lot_order, share.order);
  };
  Money remainders;
  for (const PartAllocation& share : shares) remainders += lendable(share);
  for (const PartAllocation& funded : shares)
    for (const PartAllocation& other : shares) {
      const Money slack = rounding + (funded.order > Money{} ? remainders : Money{});
      if (!funded.equity || !other.equity || funded.added <= slack || other.part.weight == Ratio{}) continue;
      const Money equity_max = fraction_of(*other.equity + other.added + lendable(other) + rounding, funded.part.weight.units(),
                                           other.part.weight.units());
      if (*funded.equity + funded.added > equity_max + slack)
        violate(invariant, allocation.investor, "adds", funded.added, "to", *funded.equity, "in", funded.part.source, "but",
                other.added, "to", *other.equity, "in", other.part.source);
    }
}

// ---- trades

int PlanChecks::side_of(SubscriptionId subscription) const {
  return sign(multiple_of(ledger_.position(subscription), universe_.definition(holdings_.at(subscription).terms.product).lot));
}

void PlanChecks::hold_flat(SubscriptionId subscription) {
  Holding& holding = holdings_.at(subscription);
  holding.stays_flat = true;
  entered_by_operator_.erase(subscription);
  holding.exit_side = side_of(subscription);
}

void PlanChecks::on_signal(const SignalReceived& signal, SubscriptionId subscription) {
  Holding& holding = holdings_.at(subscription);
  if (holding.terms.product != signal.product) return;
  if (signal.roll && signal.direction.value != 0) {  // a roll back into the old contract keeps what has not exited yet
    if (side_of(subscription) == signal.direction.value && !holding.stays_flat) holding.exit_side = 0;
    return;
  }
  holding.signal_ratio = signal.stop_loss_ratio;
  if (std::exchange(holding.direction, signal.direction.value) == -signal.direction.value) holding.stop_ratio.reset();
  holding.exit_side = side_of(subscription) == holding.direction ? 0 : side_of(subscription);
  if (!signal.roll) holding.stays_flat = false;
  if (side_of(subscription) != holding.direction) holding.must_keep_stop_level = false;
}

void PlanChecks::on_flatten(const FlattenPositions& flatten) {
  for (const SubscriptionId subscription : flatten.subscriptions) hold_flat(subscription);
  if (flatten.subscriptions.empty()) return;
  for (const DepositKey& rebalance : rebalanced_)
    if (flatten.scope == TradingScope{} || flatten.scope == TradingScope{ScopeKind::investor, rebalance.first.symbol()})
      flattened_rebalances_.insert(rebalance);
}

void PlanChecks::track_signals(const Message& event) {
  if (const auto* updated = get_if<SubscriptionUpdated>(&event)) {
    Holding& holding = holdings_.try_emplace(updated->subscription, Holding{*updated}).first->second;
    if (holding.terms.investor != updated->investor) return;  // another investor owns this subscription name
    if (is_plan_step(updated->key) && !holding.terms.terms.active) holding.stays_flat = false;    // it joins a plan again
    if (updated->previous_product && side_of(updated->subscription) == 0) holding.exit_side = 0;  // the roll's exit is complete
    holding.has_rolled = holding.has_rolled || updated->previous_product;
    holding.terms = *updated;
  }
  if (const auto* signal = get_if<SignalReceived>(&event)) {
    directions_[{signal->source, signal->product}] = signal->direction.value;
    stopped_out_.erase({signal->source, signal->product});
    for (const SubscriptionId subscription : signal->subscriptions) {
      on_signal(*signal, subscription);
      entered_by_operator_.erase(subscription);
      holdings_.at(subscription).must_keep_stop_level = false;
    }
  }
  if (const auto* late = get_if<LateEntryGranted>(&event)) {
    on_signal(late->signal, late->subscription);
    entered_by_operator_.insert(late->subscription);
  }
  if (const auto* expired = get_if<EntryExpired>(&event)) entered_by_operator_.erase(expired->subscription);
  if (const auto* flatten = get_if<FlattenPositions>(&event); flatten && flattens_.insert(flatten->key).second)
    on_flatten(*flatten);
  if (const auto* accepted = get_if<MissedEntryAccepted>(&event); accepted && side_of(accepted->subscription) == 0)
    hold_flat(accepted->subscription);
}

// Dust that becomes a lot takes the last signal's stop ratio. That of a position which a split opens after an exit is unknown.
void PlanChecks::track_converted_stop(const PositionsConverted& converted, const ConvertedRow& row) {
  Holding& holding = holdings_.at(row.subscription);
  const Quantity lot = universe_.definition(converted.product).lot;
  const bool completes_lot = abs(row.before) < lot && abs(row.after) >= lot;
  const bool was_dust = row.before != Quantity{} && row.before == holding.dust;
  const bool follows_signal = holding.terms.terms.active && !holding.stays_flat && sign(row.after) == holding.direction;
  holding.dust = was_dust && !completes_lot ? row.after : Quantity{};
  if (completes_lot && was_dust && follows_signal && (converted.kind == FactKind::cash_in_lieu || converted.ends_dust))
    holding.stop_ratio = holding.signal_ratio;
  else if (completes_lot || sign(row.before) != sign(row.after))
    holding.stop_ratio.reset();
}

void PlanChecks::track_stops(const Message& event) {
  if (const auto* trigger = get_if<StopTriggered>(&event))
    for (const SubscriptionId subscription : trigger->subscriptions) {
      if (holdings_.at(subscription).direction != trigger->direction.value) continue;
      hold_flat(subscription);
      stopped_out_.emplace(trigger->source, trigger->product);
    }
  if (std::holds_alternative<InstructionsApplied>(event) || std::holds_alternative<PositionsConverted>(event))
    for (auto& [subscription, holding] : holdings_) holding.must_keep_stop_level = false;
  // An assigned reconciliation break or a corrected fill can open a position without an entry order, so its stop ratio is
  // unknown.
  if (const auto* drift = get_if<DriftResolved>(&event); drift && drift->subscription && drift->kind == DriftKind::position)
    holdings_.at(*drift->subscription).stop_ratio.reset();
  if (const auto* corrected = get_if<FillCorrected>(&event))
    for (const CorrectedRow& row : corrected->rows) holdings_.at(row.intent.subscription).stop_ratio.reset();

  if (const auto* released = get_if<IntentReleased>(&event); released && given_back::is_dust(released->rule))
    if (const SubscriptionId owner = released->intent.subscription; released->quantity == -ledger_.position(owner))
      holdings_.at(owner).dust = ledger_.position(owner);
  if (const auto* converted = get_if<PositionsConverted>(&event))
    for (const ConvertedRow& row : converted->rows) track_converted_stop(*converted, row);
  const auto* stop = get_if<PositionProtected>(&event);
  if (!stop) return;
  Holding& holding = holdings_.at(stop->subscription);
  const std::optional<Price> level = stop->terms ? stop->terms->level : std::nullopt;
  if (holding.must_keep_stop_level && side_of(stop->subscription) != 0 && level != holding.stop_level)
    violate("a position that grows keeps its stop ratio and level", stop->subscription, "had a stop at", *holding.stop_level);
  holding.stop_level = level;
  holding.must_keep_stop_level = level.has_value();
}

void PlanChecks::check_sale(const IntentCreated& intent) const {
  constexpr std::string_view invariant =
      "a deposit sells nothing, and only a payout or an operator's rebalance or fee collection reduces a position";
  const SubscriptionId subscription = intent.intent.subscription;
  if (intent.reason == IntentReason::rebalance) {
    if (fee_sales_.contains({intent.investor, intent.signal})) return log_.coverage.count("position reduced for fees");
    if (payouts_.contains({intent.investor, intent.signal})) return log_.coverage.count("weight restored after a payout");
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
  if (payouts_.contains({intent.investor, intent.signal}) &&
      open_at_payout_.contains({intent.signal, intent.source, intent.product}))
    violate("a payout buys nothing", subscription, intent.signal);
  if (!grows && intent.source == holding_source() && !holding.stays_flat)
    holding.exit_side = 0;                                     // it enters again, although its exit has left dust
  if (side_of(subscription) == 0) holding.stop_ratio.reset();  // a fee in the coin may have left a fraction of a lot
  if (entity_has_stopped_) return;                             // a stopped entity may have decided on an older state
  holding.direction = static_cast<std::int8_t>(sign(intent.open));
  if (!grows) holding.signal_ratio = intent.stop_loss_ratio;
  if (!grows) holding.stop_ratio = side_of(subscription) == 0 ? intent.stop_loss_ratio : std::nullopt;
  if (!investments_.contains({intent.investor, intent.signal})) return;
  log_.coverage.count(!grows ? "position joined" : holding.must_keep_stop_level ? "protected position grown" : "position grown");
  const bool is_stopped = stopped_out_.contains({intent.source, intent.product}) && !entered_by_operator_.contains(subscription);
  if (!grows && (holding.stays_flat || is_stopped))
    violate("no plan enters for a subscription that is flat by choice or after a stop", subscription, intent.signal);
  if (grows && holding.stop_ratio && intent.stop_loss_ratio != holding.stop_ratio)
    violate("a position that grows keeps its stop ratio and level", subscription, "had a ratio of", *holding.stop_ratio);
}

}  // namespace tally::account_simulation
