// Event handlers that maintain the state of investment plans (model portfolios): who follows each plan, which deposits wait to be
// invested, and which rebalances are in progress.
#include <algorithm>

#include "actors/rules/epoch.hpp"
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/keys/transfer_keys.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/plans/moved_deposits.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/plans/restore_hold.hpp"

namespace tally {
namespace {

constexpr Ratio plan_weight_tolerance = Ratio::from_units(50'000'000);  // five percentage points

void record_plan_command_key(TreasuryState& state, const IdempotencyKey& key, std::uint32_t digest) {
  const std::uint64_t fingerprint = fingerprint_of(key.text());
  // The key is already known if the command was held for approval.
  if (!state.bookings.keys.find(fingerprint)) state.bookings.keys.add(fingerprint, digest);
}

// Whether a subscription of the signal's source already holds a lot in its direction.
bool is_direction_held(const TreasuryState& state, const SignalReceived& signal) {
  const auto market = state.markets.find(signal.product);
  if (signal.direction.value == 0 || market == state.markets.end() || market->second.open == 0) return false;
  return std::ranges::any_of(market->second.holders, [&](const auto& one) {
    const ProductHolder& holder = one.second;
    return sign(holder.position) == signal.direction.value && abs(holder.position) >= signal.lot &&
           state.subscriptions[holder.book].source == signal.source;
  });
}

// Whether the broker never reports a cash balance. Returns false until the first reconciliation has shown that.
bool broker_reports_no_cash(const TreasuryState& state) {
  return state.proof.compared > 0 && !state.balance_reported && !state.proof.doubt;
}

bool lists_deposits(const TreasuryState& state) { return lists_unposted_deposits(state.rules) || !state.plans.offered.empty(); }

void keep_deposit_in_cash(PlanRegister& plans, InvestorId investor, const IdempotencyKey& deposit) {
  std::vector<IdempotencyKey>& keys = plans.kept[investor].keys;
  if (keys.size() == kept_deposits_max) keys.erase(keys.begin());
  keys.push_back(deposit);
}

// Returns whether a waiting investment was removed.
bool drop_waiting_investment(PlanRegister& plans, InvestorId investor, const IdempotencyKey& key) {
  return std::erase_if(plans.waiting,
                       [&](const WaitingInvestment& waiting) { return waiting.investor == investor && waiting.key == key; }) > 0;
}

// One waiting investment covers all of an investor's income.
void queue_income(PlanRegister& plans, InvestorId investor, std::uint64_t number, Time at) {
  const auto is_queued = [&](const WaitingInvestment& waiting) {
    return waiting.investor == investor && waiting.step == InvestmentStep::reinvest && !waiting.gathered;
  };
  if (std::ranges::none_of(plans.waiting, is_queued))
    plans.waiting.push_back({investor, numbered_key(income_key_prefix, number), InvestmentStep::reinvest, {}, at});
}

// `investors` must be sorted.
void drop_from_rebalances(PlanRegister& plans, const std::vector<InvestorId>& investors) {
  for (auto& [number, rebalance] : plans.rebalances) {
    std::vector<InvestorId> rest;
    std::ranges::set_difference(rebalance.investors, investors, std::back_inserter(rest));
    rebalance.investors = std::move(rest);
  }
  std::erase_if(plans.rebalances, [](const auto& open) { return open.second.investors.empty(); });
}

// The deposits that have waited only for a cancelled rebalance must not buy in its place. `investors` must be sorted.
void await_next_rebalance(TreasuryState& state, const std::vector<InvestorId>& investors) {
  PlanRegister& plans = state.plans;
  std::erase_if(plans.waiting, [&](const WaitingInvestment& waiting) {
    return waiting.step == InvestmentStep::deposit && std::ranges::binary_search(investors, waiting.investor) &&
           !plans.unposted.contains({waiting.investor, waiting.key}) &&
           !(allocates_lots(state.rules) && holder_of_moved_deposit(state, waiting));
  });
  for (const InvestorId investor : investors)
    if (const auto follower = plans.followers.find(investor); follower != plans.followers.end()) follower->second.differs = true;
}

// Records which rebalance waits for this subscription's sale (0 for none), and updates the rebalances' counts of open sales.
void set_open_sale(TreasuryState& state, SubscriptionBook& book, std::uint64_t rebalance) {
  auto& open = state.plans.rebalances;
  if (const auto before = open.find(std::exchange(book.rebalance, rebalance)); before != open.end()) --before->second.open_sales;
  if (const auto after = open.find(rebalance); after != open.end()) ++after->second.open_sales;
}

// The other investors in the rebalance must not wait for this investor's sales, because a later request may replace them.
void forget_open_sales(TreasuryState& state, InvestorId investor) {
  if (state.plans.rebalances.empty() || !state.account_index.contains(investor)) return;
  for (const SubscriptionId subscription : state.accounts[state.account_index.at(investor)].subscriptions)
    set_open_sale(state, state.subscriptions[state.subscription_index.at(subscription)], 0);
}

// A restoring step without an amount replaces the sales of an undone payout that still wait for their market.
void cancel_restoring_sales(TreasuryState& state, const BookingReversed& reversed) {
  const IdempotencyKey key = find_booking(state.bookings, reversed.booking)->key;
  const auto is_its_sale = [&](const auto& open) {
    return open.second.restores() && open.second.key == key && open.second.investors.front() == reversed.investor;
  };
  if (allocates_lots(state.rules)) drop_waiting_investment(state.plans, reversed.investor, key);
  if (std::erase_if(state.plans.rebalances, is_its_sale) > 0)
    state.plans.waiting.push_back({reversed.investor, key, InvestmentStep::restore, {}, reversed.at});
}

// The collection stays open for the investors who still have to sell.
void record_fee_sale(TreasuryState& state, const InvestmentDue& due) {
  PlanRegister& plans = state.plans;
  record_plan_command_key(state, due.key, due.digest);
  OpenRebalance collection{due.key, due.by, due.plan, {}, 0, due.at, InvestmentStep::fee_sale, {}, 1};
  std::vector<InvestorId> investors;
  for (const InvestmentRow& row : due.rows) {
    investors.push_back(row.investor);
    forget_open_sales(state, row.investor);
    if (row.amount > Money{}) collection.investors.push_back(row.investor);
  }
  for (const auto& [number, open] : plans.rebalances)
    if (!investors.empty() && std::ranges::binary_search(open.investors, investors.front()))
      collection.fee_sales += open.fee_sales;
  drop_from_rebalances(plans, investors);
  if (!collection.investors.empty()) plans.rebalances[due.number] = std::move(collection);
}

void record_deposits_in_transit(TreasuryState& state) {
  for (const auto& [serial, booking] : state.bookings.kept) {
    if (booking.id.kind != BookingKind::deposit || booking.reversed_by || (!booking.pending && state.proof.compared > 0))
      continue;
    const auto& row = booking.rows.begin()->second;
    state.plans.unposted[{row.investor, booking.key}] = row.amount;
  }
}

// A strategy's first roll moves from the underlying to a contract, whose name is the underlying's name plus a suffix.
bool is_contract_roll(const TreasuryState& state, ProductId from, ProductId to) {
  const auto is_contract = [&](ProductId product) {
    return state.markets.contains(product) && state.markets.at(product).terms.contract;
  };
  return is_contract(to) && (is_contract(from) || to.text().starts_with(std::string(from.text()) + '-'));
}

// Whether the investor holds too much of any component (PlanPart) of the plan. Each component is compared with total equity. A
// single-product component (slots == 0) is also compared with the sum of all such components. The uninvested capital of a
// multi-product component counts as free cash.
bool has_overweight_part(const TreasuryState& state, InvestorIndex investor, const InvestmentPlan& plan) {
  std::vector<Money> equities;
  Money single_product_equity;
  Ratio single_product_weight;
  for (const PlanPart& part : plan.parts) {
    Money& sum = equities.emplace_back();
    for (const SubscriptionId subscription : state.accounts[investor].subscriptions)
      if (const SubscriptionBook& book = state.book_of(subscription);
          book.source == part.source &&
          (part.slots > 0 ? book.in_group : !book.in_group && book.product == part.products.front()))
        sum += std::max(equity(stake_of(state, book), mark_of(state, book)), Money{});
    if (part.slots > 0) continue;
    single_product_equity += sum;
    single_product_weight += part.weight;
  }
  const Money total = std::max(equity_of(state, investor), single_product_equity);
  for (std::size_t i = 0; i < equities.size(); ++i) {
    const Ratio weight_max = plan.parts[i].weight + plan_weight_tolerance;
    if (equities[i] > scaled(total, weight_max, Ratio::whole(1), Rounding::up)) return true;
    if (plan.parts[i].slots == 0 && weight_max < single_product_weight &&
        equities[i] > scaled(single_product_equity, weight_max, single_product_weight, Rounding::up))
      return true;
  }
  return false;
}

}  // namespace

void leave_plan(PlanRegister& plans, InvestorId investor) {
  plans.followers.erase(investor);
  std::erase_if(plans.waiting, [&](const WaitingInvestment& waiting) { return waiting.investor == investor; });
  drop_from_rebalances(plans, {investor});
}

// Queues a follower's deposit for investment. A negative deposit is a reversal, and queues a recall of the invested money. So
// does a withdrawal that is moved to the follower.
void update_plan_register(TreasuryState& state, const InvestorLedgerUpdated& update) {
  PlanRegister& plans = state.plans;
  const bool is_moved_payout = update.reason == LedgerReason::withdrawal && update.rebooked && update.amount < Money{};
  if (is_moved_payout && corrects_invested_payments(state.rules) && plans.followers.contains(update.investor))
    plans.waiting.push_back({update.investor, update.key, InvestmentStep::recall, {}, update.at});
  if (!lists_deposits(state) || update.reason != LedgerReason::deposit || state.opening.contains(update.investor)) return;
  const bool follows = plans.followers.contains(update.investor);
  if (update.amount < Money{}) {
    if (follows && !is_kept_deposit(plans, update.investor, update.key))
      plans.waiting.push_back({update.investor, update.key, InvestmentStep::recall, {}, update.at});
    return;
  }
  if (follows) request_enrolment(state, update.investor);
  const bool is_confirmed = transfer_of_deposit_key(update.key) != 0;
  if (!is_confirmed && !broker_reports_no_cash(state)) plans.unposted[{update.investor, update.key}] = update.amount;
  if (follows && !is_kept_deposit(plans, update.investor, update.key))
    plans.waiting.push_back({update.investor, update.key, InvestmentStep::deposit, update.amount, update.at});
}

void update_plan_register(TreasuryState& state, const TransferUpdated& updated) {
  const Transfer& transfer = updated.transfer;
  if (transfer.kind != TransferKind::deposit || transfer.is_open()) return;
  const IdempotencyKey key = transfer.is_recorded_deposit() ? transfer.key : deposit_key_of(transfer.number, false);
  state.plans.unposted.erase({transfer.investor, key});
  if (transfer.status == TransferStatus::reversed) drop_waiting_investment(state.plans, transfer.investor, key);
}

void update_plan_register(TreasuryState& state, const ReconciliationCompleted& completed) {
  state.restore.differs = state.restore.active;
  // The comparison may not know the newest deposits.
  if (lists_unposted_deposits(state.rules) && completed.range && completed.request <= state.proof.before_booking) {
    for (const PendingTransfer& posted : completed.range->posted) state.plans.unposted.erase({posted.investor, posted.key});
    return;
  }
  if (completed.range || broker_reports_no_cash(state)) state.plans.unposted.clear();
  if (!completed.range || !lists_deposits(state)) return;
  for (const PendingTransfer& pending : completed.range->pending)
    if (pending.kind == PendingKind::deposit) state.plans.unposted[{pending.investor, pending.key}] = pending.amount;
}

// A deposit that is only moved to another date is not invested a second time.
void update_plan_register(TreasuryState& state, const BookingReversed& reversed) {
  if (reversed.booking.kind == BookingKind::withdrawal && reversed.rebooked_to != reversed.investor)
    cancel_restoring_sales(state, reversed);
  if (!lists_deposits(state) || reversed.booking.kind != BookingKind::deposit) return;
  const IdempotencyKey key = find_booking(state.bookings, reversed.booking)->key;
  state.plans.unposted.erase({reversed.investor, key});
  const bool was_waiting = drop_waiting_investment(state.plans, reversed.investor, key);
  if (!was_waiting && !state.plans.offered.empty() && reversed.rebooked_to == reversed.investor)
    keep_deposit_in_cash(state.plans, reversed.investor, reversed.key);
}

// After a contract roll, a plan switches to the new contract once all its followers, or all investors, have left the old one.
void update_plan_register(TreasuryState& state, const SubscriptionUpdated& update) {
  if (!update.previous_product || !is_contract_roll(state, *update.previous_product, update.product)) return;
  for (auto& [name, plan] : state.plans.offered) {
    InvestmentPlan rolled = plan;
    for (PlanPart& part : rolled.parts)
      if (part.source == update.source) std::ranges::replace(part.products, *update.previous_product, update.product);
    const auto follows = [&, this_plan = &plan](InvestorId investor) { return plan_of(state, investor) == this_plan; };
    const auto remains_in_old_contract = [&](const SubscriptionBook& book) {
      return book.source == update.source && book.product == update.previous_product &&
             (book.cash != Money{} || book.foreign.cash != Money{} || stake_of(state, book).position != Quantity{}) &&
             (!follows(update.investor) || follows(state.accounts[book.investor].investor));
    };
    if (rolled != plan && std::ranges::none_of(state.subscriptions, remains_in_old_contract) && !check_plan(state, rolled))
      plan = std::move(rolled);
  }
}

void update_plan_register(TreasuryState& state, const FillSplit& fill) {
  for (const SplitRow& row : fill.rows) {
    const auto payout = state.payouts.find(row.investor);
    if (payout == state.payouts.end() || !fill.base_currency.empty()) continue;
    const Money value = fill.currency.empty() ? abs(row.cash) : in_account_currency(abs(row.cash), rate_of(state, fill.currency));
    const Ratio leverage = std::max(state.book_of(row.intent.subscription).leverage_max, Ratio::whole(1));
    payout->second.sold += scaled(value, Ratio::whole(1), leverage, Rounding::down);  // the capital that the sale has freed
  }
}

// The part of a payout that came from cash may have left the positions above their weights.
void update_plan_register(TreasuryState& state, const WithdrawalSettled& settled) {
  const auto payout = state.payouts.find(settled.investor);
  if (!allocates_lots(state.rules) || !settled.immediate || payout == state.payouts.end() ||
      !state.plans.followers.contains(settled.investor))
    return;
  Money from_cash = settled.paid - payout->second.sold;
  for (const auto& [number, open] : state.plans.rebalances) {  // it may have replaced the waiting sales of an earlier payout
    if (!open.restores() || open.investors.front() != settled.investor) continue;
    for (const auto& [serial, booking] : state.bookings.kept)
      if (const auto row = booking.rows.find({settled.investor, {}}); booking.key == open.key && row != booking.rows.end())
        from_cash += abs(row->second.amount);
  }
  if (from_cash > Money{})
    state.plans.waiting.push_back({settled.investor, settled.key, InvestmentStep::restore, from_cash, settled.at});
}

// Interest that is credited daily is invested once a week.
void update_plan_register(TreasuryState& state, const CashAttributed& cash) {
  PlanRegister& plans = state.plans;
  if (plans.reinvests.empty() || !is_reinvestable(cash.kind) || (cash.fact == 0 && utc_day_number(cash.effective_at) % 7 != 0))
    return;
  for (const CashRow& row : cash.rows)
    if (const auto follower = plans.followers.find(row.investor);
        row.cash > Money{} && follower != plans.followers.end() && reinvestment_of(plans, follower->second.plan) == true)
      queue_income(plans, row.investor, cash.sequence, cash.at);
}

void Treasury::evolve(State& state, const ReinvestmentChosen& chosen) {
  PlanRegister& plans = state.plans;
  record_plan_command_key(state, chosen.key, chosen.digest);
  if (chosen.when != Reinvestment::once) plans.reinvests[chosen.plan] = chosen.when == Reinvestment::always;
  for (const auto& [investor, follower] : plans.followers) {
    if (follower.plan != chosen.plan || !state.account_index.contains(investor)) continue;
    if (chosen.when != Reinvestment::never)
      queue_income(plans, investor, fingerprint_of(chosen.key.text()), chosen.at);
    else
      std::erase_if(plans.waiting, [own = investor](const WaitingInvestment& waiting) {
        return waiting.investor == own && waiting.step == InvestmentStep::reinvest && !waiting.gathered;
      });
  }
}

void Treasury::evolve(State& state, const SignalReceived& signal) {
  PlanRegister& plans = state.plans;
  const std::pair key(signal.source, signal.product);
  SourceDirection& source = plans.sources[key];
  const Ratio ratio = signal.stop_loss_ratio.value_or(Ratio::whole(1));
  if (source.direction != signal.direction) {
    const auto ended = [&](Direction direction) -> auto& { return direction.value > 0 ? plans.ended_longs : plans.ended_shorts; };
    if (source.direction.value != 0) ended(source.direction)[key] = source;
    source = {signal.source, signal.product, signal.direction, ratio, ratio};
    // A position whose exit was not filled keeps its stop ratio, so the earlier ratios stay in the range.
    if (const auto earlier = ended(signal.direction).find(key);
        earlier != ended(signal.direction).end() && is_direction_held(state, signal))
      source = earlier->second;
  }
  source.stop_ratio_min = std::min(source.stop_ratio_min, ratio);
  source.stop_ratio_max = std::max(source.stop_ratio_max, ratio);
}

void Treasury::evolve(State& state, const PlanSet& set) {
  PlanRegister& plans = state.plans;
  record_plan_command_key(state, set.key, set.digest);
  plans.older.erase(set.plan.name);
  if (set.action == PlanAction::remove) {
    plans.reinvests.erase(set.plan.name);
    return void(plans.offered.erase(set.plan.name));
  }
  if (!completes_plan_trades(state.rules)) plans.older.insert(set.plan.name);
  if (plans.offered.empty()) record_deposits_in_transit(state);
  if (std::exchange(plans.offered[set.plan.name], set.plan).parts == set.plan.parts) return;
  for (auto& [investor, follower] : plans.followers) {
    if (follower.plan != set.plan.name) continue;
    follower.differs = true;
    request_enrolment(state, investor);
  }
}

// The investor's deposits that are still in transit are invested under the plan too.
void Treasury::evolve(State& state, const PlanFollowed& followed) {
  PlanRegister& plans = state.plans;
  const InvestorId investor = followed.investor;
  record_plan_command_key(state, followed.key, followed.digest);
  plans.first_deposits.erase({investor, followed.key});
  if (followed.plan.name.empty()) return leave_plan(plans, investor);
  request_enrolment(state, investor);
  const auto [follower, is_new] = plans.followers.try_emplace(investor);
  if (follower->second.plan == followed.plan.name) return;
  follower->second = {followed.plan.name, followed.at, !is_new};
  if (!is_new) return;
  if (const auto index = state.account_index.find(investor); index != state.account_index.end())
    follower->second.differs = has_overweight_part(state, index->second, followed.plan);
  for (auto deposit = plans.unposted.lower_bound({investor, {}});
       deposit != plans.unposted.end() && deposit->first.first == investor; ++deposit)
    if (!is_kept_deposit(plans, investor, deposit->first.second))
      plans.waiting.push_back({investor, deposit->first.second, InvestmentStep::deposit, deposit->second, followed.at});
}

void Treasury::evolve(State& state, const CashKept& kept) {
  PlanRegister& plans = state.plans;
  record_plan_command_key(state, kept.key, kept.digest);
  if (kept.deposit.empty())
    plans.kept[kept.investor].until = kept.at;
  else
    keep_deposit_in_cash(plans, kept.investor, kept.deposit);
  for (const auto& [deposit, amount] : plans.unposted)  // otherwise a plan that the investor joins later would invest them
    if (kept.deposit.empty() && deposit.first == kept.investor) keep_deposit_in_cash(plans, kept.investor, deposit.second);
  std::erase_if(plans.waiting, [&](const WaitingInvestment& waiting) {
    return waiting.investor == kept.investor && waiting.step == InvestmentStep::deposit &&
           (kept.deposit.empty() || is_kept_deposit(plans, waiting.investor, waiting.key));
  });
}

void Treasury::evolve(State& state, const PaymentDeclared& declared) {
  // The date must not change while a second operator is asked to approve it.
  const bool is_held = std::ranges::count(state.bookings.held, declared.key, &BookingHeld::key) > 0;
  if (auto& dates = state.plans.first_deposits; !declared.date.empty() && !is_held) {
    if (dates.size() == deposit_rows_max) dates.erase(dates.begin());
    dates[{declared.investor, declared.key}] = declared.date;
  }
  if (!declared.keep_cash) return;
  keep_deposit_in_cash(state.plans, declared.investor, declared.key);
  drop_waiting_investment(state.plans, declared.investor, declared.key);
}

void Treasury::evolve(State& state, const InvestmentDue& due) {
  PlanRegister& plans = state.plans;
  plans.steps = due.number;
  if (due.step == InvestmentStep::enrol) return void(state.restore.to_enrol.erase(due.rows.front().investor));
  if (due.step == InvestmentStep::settle && !due.key.empty()) return;  // a lost payout or rebalance
  if (due.step == InvestmentStep::settle) return drop_spent_deposits(state, due.rows.front().investor, due.rows.front().amount);
  if (due.step == InvestmentStep::deposit || due.step == InvestmentStep::reinvest || due.step == InvestmentStep::recall)
    return void(drop_waiting_investment(plans, due.rows.front().investor, due.key));
  if (due.step == InvestmentStep::fee_sale) return record_fee_sale(state, due);
  if (is_gathering_step(due.step)) {
    const auto is_this = [&](const WaitingInvestment& waiting) {
      return waiting.investor == due.rows.front().investor && waiting.key == due.key;
    };
    return void(std::ranges::find_if(plans.waiting, is_this)->gathered = true);
  }
  std::vector<InvestorId> investors;
  for (const InvestmentRow& row : due.rows) investors.push_back(row.investor);
  drop_from_rebalances(plans, investors);
  if (due.step == InvestmentStep::cancel) await_next_rebalance(state, investors);
  if (due.step == InvestmentStep::restore) {
    drop_waiting_investment(plans, investors.front(), due.key);
    plans.rebalances[due.number] = {due.key, {}, due.plan, investors, 0, due.at, InvestmentStep::refill};
  }
  const bool sells = due.step == InvestmentStep::sale, pauses = due.step == InvestmentStep::pause;
  if (!sells && !pauses && due.step != InvestmentStep::move) return;
  record_plan_command_key(state, due.key, due.digest);
  for (const InvestorId investor : investors) forget_open_sales(state, investor);
  for (auto& [investor, follower] : plans.followers)
    if (follower.differs && sells && std::ranges::binary_search(investors, investor) &&
        plans.offered.at(follower.plan) == due.plan)
      follower.differs = false;
  const InvestmentStep next = sells ? InvestmentStep::purchase : pauses ? InvestmentStep::move : InvestmentStep::sale;
  plans.rebalances[due.number] = {due.key, due.by, due.plan, std::move(investors), 0, due.at, next};
}

void Treasury::evolve(State& state, const ResizeRequested& sales) {
  for (const ResizeRow& row : sales.rows)
    if (row.kind != ResizeKind::readmit)
      set_open_sale(state, state.subscriptions[state.subscription_index.at(row.subscription)], sales.number);
}

void Treasury::evolve(State& state, const ResizeEnded& sale) {
  SubscriptionBook& book = state.subscriptions[state.subscription_index.at(sale.subscription)];
  if (book.rebalance == sale.number) set_open_sale(state, book, 0);
}

}  // namespace tally
