// Runs one random history of the accounting simulation: a node and a simulated broker over several weeks. Every journal event
// goes to independent models ("oracles") and invariant checks. A "fact" is a corporate action or a non-trade payment.
#include "tests/system/account_simulation/accounting_world.hpp"

#include <algorithm>
#include <ranges>

#include "actors/host/deterministic/verify.hpp"
#include "actors/programs.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/fees/price_doubt.hpp"
#include "actors/treasury/treasury.hpp"
#include "market/lots/conversion.hpp"
#include "messages/formats.hpp"
#include "node/account/lot_keeper.hpp"
#include "tests/system/account_simulation/generators.hpp"
#include "tests/system/account_simulation/plan_generators.hpp"
#include "tests/system/account_simulation/report_checks.hpp"

namespace tally::account_simulation {
namespace {

PlanLedger plan_ledger_of(const AccountingOracle& oracle) {
  return {[&](SubscriptionId id) { return oracle.subscriptions().at(id).position; },
          [&](SubscriptionId id) { return oracle.equity(oracle.subscriptions().at(id)); },
          [&](InvestorId id) {
            return oracle.investors().contains(id) ? oracle.investors().at(id).cash - oracle.investors().at(id).receivable
                                                   : Money{};
          },
          [&](SubscriptionId id) {
            return oracle.subscriptions().at(id).receivable + oracle.in_dollars(oracle.subscriptions().at(id).receivable_euros);
          },
          [&](SubscriptionId id) { return oracle.in_dollars(oracle.subscriptions().at(id).receivable_euros); }};
}

}  // namespace

AccountingWorld::AccountingWorld(const Scenario& scenario, HistoryLog& log)
    : scenario_(scenario),
      log_(log),
      broker_(now_),
      node_(now_, accounting_universe()),
      oracle_(broker_),
      fees_(oracle_, accrues() ? &accruals_ : nullptr),
      views_(node_.journal(), node_.mirror(), oracle_),
      plans_(scenario, accounting_universe(), plan_ledger_of(oracle_), dust_, log) {}

// ---- a run

void AccountingWorld::run() {
  start();
  for (const Step& step : scenario_.steps) {
    Random random(step.seed);
    random_ = Random(random());
    advance((1 + random.below(300)) * ns_per_ms);
    const bool prompt = random.chance(scenario_.promptness);
    accounting_generators()[step.generator].generate(*this, random);
    if (prompt) fill_and_deliver();
  }
  finish();
  if (scenario_.seed % 8 != 0) return;
  const ReplayReport replay = verify_replay(account_program(), node_.journal(), node_.shard(), checked_through_);
  if (replay.first)
    violate("a replay makes the same decisions", replay.first->recorded, "was replayed as", replay.first->decided);
}

void AccountingWorld::start() {
  node_.submit(ShardStarted{"node", "simulation", now_, 0, newest_rules});
  AccountConfigured account{universe().account, VenueId("broker"), "USD", one_cent};
  if (accrues()) account.interest = AccrualOracle::interest_terms();
  if (scenario_.has_guarantor) account.guarantor = universe().investors.front();
  node_.submit(account);
  for (ProductDefined product : accounting_universe().products) {
    if (accrues()) product.borrow_rate = AccrualOracle::borrow_rate(product.product);
    node_.submit(product);
  }
  publish_all_prices();
  RiskLimits limits = generous_limits();
  limits.mark_age_ms_max = 10 * ns_per_day / ns_per_ms;
  command(ChangeLimits{next_key(), universe().operator_name, limits});
  deliver_reports();
  schedule_expiries(*this);
  log_.text.clear();  // the setup is the same in every history
}

void AccountingWorld::finish() {
  log_.note("the history ends");
  random_ = Random(scenario_.seed);
  fill_and_deliver();
  advance(6 * ns_per_day);  // every dividend is paid
  for (int round = 0; round == 0 || has_open_withdrawal(); ++round) {
    if (round == 20) violate("every withdrawal ends", "one is left");
    for (const ProductDefined& defined : accounting_universe().products)  // a flat broker cannot rule out a split
      if (const auto& jumps = node_.state<Treasury>(node_.shard()).jumps;
          round == 10 && jumps.contains(defined.product) && jumps.at(defined.product).request == needs_operator_confirmation)
        command(ConfirmPrice{next_key(), universe().operator_name, defined.product});
    advance(130 * ns_per_s);
    publish_all_prices();
    fill_and_deliver();
    reconcile();
  }
  finish_plans(*this);
  restate_lots();
  const Money unposted = accrued_[""] + oracle_.in_dollars(accrued_[euro]);
  if (abs(oracle_.total_equity() - unposted - broker_.equity()) > conversion_tolerance)
    violate("the investors' equity adds up to the broker's", oracle_.total_equity(), "against", broker_.equity());
  oracle_.check_commissions();
  views_.check_ledger_export();
  views_.check_period_statements();
  check_reports(node_.journal(), oracle_, fees_, broker_);
  if (scenario_.plans) check_gains_by_fifo(node_.journal(), log_);
  if (scenario_.seed % 8 == 1) check_history_index(node_.journal(), oracle_);
  log_.coverage.count("exports checked");
}

// ---- actions

void AccountingWorld::restate_lots() {
  for (const LotsReplayed& lots : replayed_lots(node_.journal(), node_.shard())) {
    submit(lots);
    const auto& state = node_.state<Subscription>(lots.subscription.symbol());
    if (transferred_lots(state.lots, state.multiplier) != lots.lots)
      violate("a late split gives the lots of one that is booked on time", lots.subscription, "has declined them");
    log_.coverage.count("lots restated");
  }
}

bool AccountingWorld::submit(const Message& input) {
  now_ = now_ + 1'000;
  log_.record_input(input);
  node_.submit(input);
  return check_new_entries();
}

bool AccountingWorld::command(Message command) {
  if (!std::holds_alternative<FactReported>(command))
    commands_.push_back(command);
  else
    log_.record_input(command);
  charge_deferred_ = false;
  return node_.admit_input(command) && submit(command);
}

void AccountingWorld::book(const AccountFact& fact, bool by_broker) {
  oracle_.expect(fact);
  const std::uint64_t orders_before = order_count_;
  const bool was_idle = broker_.open_orders().empty() && !node_.has_open_intents();
  const bool accepted = by_broker ? command(FactReported{ExecutionId(next_key().text()), universe().account, fact})
                                  : command(BookFact{next_key(), universe().operator_name, fact});
  const std::string_view kind = boost::describe::enum_to_string(fact.kind, "?");
  if (!accepted) violate("a valid fact is booked", "the", kind, "was denied");
  if (was_idle && order_count_ != orders_before) violate("no fact sends an order", "the", kind, "did");
  log_.coverage.count(kind);
}

void AccountingWorld::deliver_reports() {
  constexpr int reports_max = 500;
  for (int count = 0; count < reports_max; ++count) {
    const std::optional<Message> report = broker_.next_report();
    if (!report) return;
    submit(*report);
  }
  violate("the account comes to rest", "it keeps sending requests to the broker");
}

void AccountingWorld::fill_and_deliver() {
  for (int round = 0; round < 4; ++round) {
    advance(101 * ns_per_ms);  // a netting window
    for (const ClientOrderId& id : broker_.open_orders())
      broker_.fill(id, broker_.order(id).command.quantity - broker_.order(id).filled, random_);
    deliver_reports();
    if (!node_.has_open_intents()) return;
  }
}

void AccountingWorld::publish_price(ProductId product, Price price) {
  now_ = now_ + 1'000;
  if (price != broker_.price(product)) log_.note("price", product, price);
  broker_.set_price(product, price);
  oracle_.record_price(product, price, now_);
  market_.offer(product, price, now_);
  node_.publish_price(product, price, BookState::two_sided);
  check_new_entries();
}

void AccountingWorld::publish_all_prices() {
  for (const ProductDefined& definition : accounting_universe().products | std::views::reverse)  // the exchange rate first
    if (!oracle_.has_ended(definition.product)) publish_price(definition.product, broker_.price(definition.product));
  prices_outdated_ = false;
}

void AccountingWorld::run_deadlines(Time until, bool broker_responds) {
  for (auto deadline = node_.next_deadline(); deadline && deadline->at <= until; deadline = node_.next_deadline()) {
    now_ = std::max(now_, deadline->at);
    node_.run_due_inputs();
    check_new_entries();
    if (broker_responds && broker_.has_pending_query()) deliver_reports();
  }
  now_ = std::max(now_, until);
}

void AccountingWorld::advance(std::int64_t ns) {
  constexpr std::int64_t lead_ns = 50 * ns_per_ms;  // the deliveries before an action take a little time
  const Time until = now_ + ns;
  if (ns > 60 * ns_per_s) log_.note("hours pass:", std::to_string(ns / 3'600 / ns_per_s));
  for (;;) {
    const Time midnight{(now_.ns / ns_per_day + 1) * ns_per_day};
    const bool has_scheduled_action = !schedule_.empty() && schedule_.begin()->first < midnight;
    const Time next = has_scheduled_action ? schedule_.begin()->first : midnight;
    if (next + -lead_ns > until) return run_deadlines(until, true);
    run_deadlines(next + -lead_ns, true);
    deliver_reports();
    publish_all_prices();
    if (has_scheduled_action) {
      const std::function<void()> action = std::move(schedule_.extract(schedule_.begin()).mapped());
      run_deadlines(next + -1, true);
      now_ = std::max(now_, next);
      action();
    } else {
      if (midnight <= reconciles_until_) reconcile();
      if (!accrues() || !fees_.awaits_closing_prices()) accruals_.check();
      accruals_.end_day(midnight);
      fees_.end_day(midnight);
      for (const auto& [investor, book] : oracle_.investors())
        reserves_.end_day(investor, oracle_.borrowed_max(investor, prices_.current()));
      if (std::exchange(awaits_closing_marks_, false)) {  // a node records this together with the day's end
        run_deadlines(next + -ns_per_ms, true);
        submit(ClosingMarksAwaited{midnight});
      }
      run_deadlines(next, true);
    }
  }
}

void AccountingWorld::restart(bool from_new_snapshot) {
  deliver_reports();
  log_.note(from_new_snapshot ? "restart from a new snapshot" : "restart from an older snapshot or the journal");
  node_.restart(from_new_snapshot);
  submit(ShardStarted{"node", "simulation", now_, 0, newest_rules});
  deliver_reports();
}

// A reconciliation request records every current price, so the equity in the risk checks must then equal the oracle's.
void AccountingWorld::reconcile() {
  deliver_reports();
  command(RequestReconciliation{next_key(), "operator"});
  const Money measured = equity(node_.state<RiskAuthority>(node_.shard()));
  if (abs(measured - oracle_.total_equity()) > conversion_tolerance)
    violate("the risk limits measure the account's true equity", measured, "instead of", oracle_.total_equity());
  deliver_reports();
  log_.coverage.count("books compared with the true balances");
}

const Transfer* AccountingWorld::newest_manual_transfer() const {
  const auto automatic = transfers_.lower_bound(first_automatic_transfer);
  return automatic == transfers_.begin() ? nullptr : &std::prev(automatic)->second;
}

bool AccountingWorld::is_idle() { return !node_.has_open_intents() && !has_open_withdrawal(); }

bool AccountingWorld::has_open_withdrawal() {
  const auto waits = [](const InvestorStatement& investor) { return investor.pending_withdrawal.has_value(); };
  return std::ranges::any_of(views_.statement().investors, waits);
}

// The broker is reliable, so no cash is missing and no cost is unassigned.
HoldCauses AccountingWorld::hold_causes() const {
  HoldCauses causes;
  for (const auto& [investor, book] : oracle_.investors())
    causes.investors[investor] = {oracle_.equity(investor), reserves_.reserve_max(investor, broker_.price(euro_pair))};
  for (const auto& [investor, amount] : written_off_) causes.investors[investor].own += std::max(amount, Money{});
  for (const auto& [number, transfer] : transfers_)
    if (transfer.is_recorded_deposit() && transfer.is_open()) causes.investors[transfer.investor].own += transfer.amount;
  return causes;
}

// Reserves the present time for a fact. Returns false if the product has ended, or had this kind of fact within `spacing_ns`.
bool AccountingWorld::try_reserve_fact_time(FactKind kind, ProductId product, std::int64_t spacing_ns) {
  Time& newest = newest_facts_[{kind, product}];
  if (oracle_.has_ended(product) || now_ - newest < spacing_ns) return false;
  newest = now_;
  return true;
}

// ---- checks

bool AccountingWorld::check_new_entries() {
  const std::vector<EntryPtr> entries = node_.journal().read(node_.shard(), checked_through_ + 1, 1'000'000);
  checked_through_ += entries.size();
  bool accepted = true;
  for (const EntryPtr& entry : entries)
    for (const Event& event : entry->events) log_.record_event(event);
  node_.report_state_violation();
  for (const EntryPtr& entry : entries)
    for (const Event& event : entry->events) {
      fees_.on_event(event.body);
      plans_.on_event(event.body);
      oracle_.on_event(event.body, entry->at);
      market_.check(event.body, entry->at, log_);
      accruals_.on_event(event.body, entry->at);
      prices_.on_event(event.body);
      dust_.on_event(event.body);
      halt_checks_.on_event(event.body, now_);
      reserves_.on_event(event.body);
      check_event(event.body);
      entry_checks_.on_event(event.body, entry->at);
      broker_.on_account_event(event.body);
      accepted = accepted && !std::holds_alternative<CommandDenied>(event.body);
    }
  if (entries.empty()) return true;
  for (const EntryPtr& entry : entries) views_.apply_entry(*entry);
  views_.check_statement(node_.marks(), !prices_outdated_);
  check_slots();
  entry_checks_.check_between_inputs(node_);
  plans_.check_between_inputs();
  dust_.forget_earlier_minimums();
  halt_checks_.forget_earlier_losses();
  return accepted;
}

void AccountingWorld::check_event(const Message& event) {
  if (const auto* stopped = get_if<EntityStopped>(&event))
    violate("no entity fails by itself", text_of(stopped->entity), stopped->cause);
  if (const auto* drift = get_if<DriftDetected>(&event); drift && drift->kind != DriftKind::target_residual)
    violate("the books equal the broker's balances", drift->product, drift->difference, drift->amount, drift->currency,
            drift->cause);
  if (const auto* intent = get_if<IntentCreated>(&event)) check_entry(*intent);
  if (const auto* transfer = get_if<InvestorLedgerUpdated>(&event)) check_transfer(*transfer);
  if (const auto* written = get_if<ShortfallWrittenOff>(&event)) written_off_[written->investor] += written->amount;
  if (const auto* deposit = get_if<InvestorLedgerUpdated>(&event);
      deposit && deposit->reason == LedgerReason::deposit && deposit->amount > Money{})
    written_off_.erase(deposit->investor);
  if (const auto* cleared = get_if<PayoutCleared>(&event)) hold_causes().check(cleared->investor, cleared->held_back);
  // A fact may trigger an investor's own loss limit, whose exit is ordered like a withdrawal's.
  if (const auto* order = get_if<OrderCommanded>(&event); order && order->batch.kind == BatchKind::shared) ++order_count_;
  if (const auto* attributed = get_if<CashAttributed>(&event); attributed && accrues()) on_accrual(*attributed);
  if (const auto* alert = get_if<AlertTriggered>(&event); alert && splitting_ && alert->rule.text() == "STOP_LOSS_CROSSED")
    violate("a split crosses no stop", alert->subject);
  if (const auto* reached = get_if<LossLimitReached>(&event); reached && !prices_outdated_) {
    const Money equity = oracle_.equity(oracle_.subscriptions().at(reached->subscription));
    if (equity >= loss_limits_.at(reached->subscription))
      violate("a loss limit acts only below its level", reached->subscription, "was closed at an equity of", equity);
  }
  if (const auto* add = get_if<AddSubscription>(&event)) loss_limits_[add->subscription] = add->loss_limit.value_or(Money{});
  track_dust(event);
  if (const auto* converted = get_if<PositionsConverted>(&event); converted && !converted->into.empty()) prices_outdated_ = true;
  if (const auto* assessed = get_if<FeesAssessed>(&event)) charge_deferred_ = assessed->deferred;
  if (const auto* updated = get_if<SubscriptionUpdated>(&event)) {
    leverage_[updated->subscription] = updated->terms.leverage_max;
    if (updated->group && updated->source != delivery_source()) members_[updated->subscription] = *updated->group;
  }
  if (const auto* group = get_if<GroupUpdated>(&event)) {
    groups_[group->group] = *group;
    peak_slot_limits_[group->group] = std::max(peak_slot_limits_[group->group], group->slots);
  }
  if (const auto* resume = get_if<RearmRequested>(&event)) last_resume_request_ = resume->request;
  if (const auto* applied = get_if<TransferPolicyApplied>(&event)) policy_ = applied->policy;
  if (const auto* updated = get_if<TransferUpdated>(&event)) transfers_[updated->transfer.number] = updated->transfer;
  if (const auto* step = get_if<AdvanceTransfer>(&event); step && step->action == TransferAction::approve)
    approvers_[step->transfer].insert(step->by);
  const auto* request = get_if<WithdrawFunds>(&event);
  if (request && policy_.enabled && policy_.approval_above && request->amount > *policy_.approval_above &&
      request->key == IdempotencyKey("k" + std::to_string(key_count_)))
    needs_approval_.try_emplace(request->key, request->by);
}

// Copies a booking of interest or a borrow fee to the broker's cash. AccrualOracle checks the amounts.
void AccountingWorld::on_accrual(const CashAttributed& attributed) {
  if (attributed.kind != FactKind::interest && attributed.kind != FactKind::borrow_fee) return;
  for (const CashRow& row : attributed.rows) accrued_[attributed.currency] += row.receivable - row.payable;
  broker_.book(attributed.currency.empty() ? ProductId{} : euro_share, {}, attributed.broker_cash);
  log_.coverage.count("daily accrual");
}

// A written option counts at its strike. A future needs its margin even if another subscription offsets it.
void AccountingWorld::check_entry(const IntentCreated& intent) const {
  if (intent.open == Quantity{}) return;
  const SubscriptionId subscription = intent.intent.subscription;
  const ProductDefined& product = accounting_universe().definition(intent.product);
  const AccountingOracle::Holding& holding = oracle_.subscriptions().at(subscription);

  const bool writes_option = product.contract && product.contract->kind != ContractKind::future && intent.target < Quantity{};
  Money exposure = abs(traded_value(intent.product, writes_option ? product.contract->strike : intent.price, intent.target));
  if (intent.product == euro_share) exposure = oracle_.in_dollars(exposure);
  Money needed = fraction_of(exposure, Ratio::whole(1).units(), leverage_.at(subscription).units());
  if (product.margin)
    needed = std::max({needed, times_ratio(exposure, product.margin->fraction),
                       fraction_of(product.margin->per_contract, std::stoll(abs(intent.target).text()), 1)});
  // A signal may have waited for an exit or a conversion while the price moved.
  if (const Money equity = oracle_.equity(holding); needed > fraction_of(equity, 11, 10) + Money::whole(1))
    violate("an entry stays within the subscription's own margin", subscription, "needs", needed, "on an equity of", equity);
}

void AccountingWorld::check_transfer(const InvestorLedgerUpdated& transfer) {
  if (transfer.reason != LedgerReason::withdrawal) return;
  if (transfer.value_at) log_.coverage.count("dated withdrawal");
  const Money paid_in_cash = oracle_.equity(transfer.investor) - oracle_.receivables(transfer.investor);
  if (paid_in_cash < -one_cent)
    violate("nobody withdraws a receivable, or more than their equity", transfer.investor, "was paid", -transfer.amount,
            "and is left with", paid_in_cash);
  Money debts;
  for (const auto& [id, holding] : oracle_.subscriptions())
    if (holding.investor == transfer.investor && holding.position == Quantity{}) debts -= std::min(holding.euros, Money{});
  if (transfer.amount < Money{} && paid_in_cash + one_cent < oracle_.in_dollars(debts))
    violate("no withdrawal leaves a currency debt to the others", transfer.investor, "owes", debts, "and keeps", paid_in_cash);
  const auto request = needs_approval_.find(transfer.key);
  if (request == needs_approval_.end()) return;
  for (const auto& [number, tracked] : transfers_)
    if (tracked.key == transfer.key &&
        std::ranges::any_of(approvers_[number], [&](OperatorId by) { return by != request->second; }))
      return log_.coverage.count("withdrawal approved by a second operator");
  violate("a large withdrawal needs a second operator", transfer.investor, "was paid", -transfer.amount);
}

// Dust that becomes a lot was not entered. If other holders' fractions have completed the lot, its sale must follow at once.
void AccountingWorld::track_dust(const Message& event) {
  if (const auto* converted = get_if<PositionsConverted>(&event))
    for (const ConvertedRow& row : converted->rows) {
      if (abs(row.before) >= accounting_universe().definition(converted->product).lot) continue;
      if (converted->kind == FactKind::split) grown_dust_.insert(row.subscription);
      if (converted->kind == FactKind::cash_in_lieu) pooled_dust_.insert(row.subscription);
    }
  if (const auto* intent = get_if<IntentCreated>(&event)) {
    const SubscriptionId subscription = intent->intent.subscription;
    if (pooled_dust_.erase(subscription) > 0 && intent->target == Quantity{}) grown_dust_.insert(subscription);
    if (intent->open != Quantity{}) grown_dust_.erase(subscription);
  }
}

void AccountingWorld::check_slots() const {
  std::map<GroupId, std::int64_t> held;
  for (const auto& [subscription, group] : members_) {
    const AccountingOracle::Holding& member = oracle_.subscriptions().at(subscription);
    const bool takes_slot = abs(member.position) >= accounting_universe().definition(member.product).lot;  // dust takes none
    if (takes_slot && !grown_dust_.contains(subscription) && ++held[group] > peak_slot_limits_.at(group))
      violate("a group holds no more products than it has slots", group, "holds", std::to_string(held[group]));
  }
}

}  // namespace tally::account_simulation
