// The driver of the account simulation. It runs a scenario's random steps against a real account and an unreliable model broker.
// After every input, it passes the new journal events to the oracle (an independent ledger) and to each invariant check.
#include "tests/system/account_simulation/world.hpp"

#include <algorithm>
#include <utility>

#include "actors/host/deterministic/verify.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/programs.hpp"
#include "actors/reconciliation/requests.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/fees/price_doubt.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/formats.hpp"
#include "tests/system/account_simulation/exit_checks.hpp"
#include "tests/system/account_simulation/generators.hpp"
#include "tests/system/account_simulation/plan_generators.hpp"
#include "tests/system/account_simulation/stop_generators.hpp"

namespace tally::account_simulation {

namespace {

PlanLedger plan_ledger_of(const Oracle& oracle) {
  return {
      [&](SubscriptionId id) { return oracle.subscriptions().at(id).balances.position(oracle.subscriptions().at(id).product); },
      [&](SubscriptionId id) { return oracle.equity(oracle.subscriptions().at(id)); },
      [&](InvestorId id) { return oracle.investors().at(id).cash; }};
}

}  // namespace

World::World(const Scenario& scenario, HistoryLog& log)
    : scenario_(scenario),
      log_(log),
      broker_(scenario, now_),
      node_(now_),
      oracle_(broker_),
      mandates_(broker_, oracle_),
      balances_(broker_, oracle_, transfers_),
      solvency_(broker_, oracle_, transfers_),
      isolation_(oracle_),
      views_(node_.journal(), node_.mirror(), oracle_),
      plans_(scenario, universe(), plan_ledger_of(oracle_), dust_, log) {}

// ---- a run

void World::run() {
  start();
  for (const Step& step : scenario_.steps) {
    Random random(step.seed);
    random_ = Random(random());
    advance((1 + random.below(random.chance(70) ? 100 : 1'000)) * ns_per_ms);
    const bool prompt = random.chance(scenario_.promptness);
    generators()[step.generator].generate(*this, random);
    if (scenario_.checks_bookings && std::exchange(cash_booked_, false))
      submit(RequestReconciliation{next_key(), reconciling::booking_cause});
    if (prompt) let_broker_catch_up();
  }
  end_faults_and_settle();
  finish_plans(*this);
  finish_stops(*this);
  check_exports();
  if (scenario_.seed % 8 != 0) return;
  const ReplayReport replay = verify_replay(account_program(), node_.journal(), node_.shard(), checked_through_);
  if (replay.first)
    violate("a replay makes the same decisions", replay.first->recorded, "was replayed as", replay.first->decided);
}

void World::start() {
  const std::size_t text_before = log_.text.size();
  broker_is_reliable_ = true;
  AccountConfigured account{
      universe().account, VenueId("broker"), "USD", one_cent, scenario_.reconcile_every_ms, scenario_.reconcile_overlap_ms};
  if (scenario_.has_guarantor) account.guarantor = universe().investors.front();
  account.needs_cover = {scenario_.needs_cover, scenario_.needs_cover};
  node_.submit(ShardStarted{"node", "simulation", now_, 0, newest_rules, true});
  node_.submit(account);
  for (const ProductDefined& product : universe().products) {
    node_.submit(product);
    node_.publish_price(product.product, broker_.price(product.product), BookState::two_sided);
  }
  submit(ChangeLimits{next_key(), universe().operator_name, generous_limits()});
  if (scenario_.closes_out)
    submit(SetInstructions{
        next_key(), universe().operator_name, {}, true, fraction_of(Ratio::whole(1), CloseOutChecks::level_percent, 100)});
  if (scenario_.spot) submit(VenuePermissionsReported{universe().account, false, false});
  let_broker_catch_up();
  broker_is_reliable_ = false;
  log_.text.resize(text_before);  // the setup is the same in every history
}

bool World::is_settled() {
  const auto waits = [](const InvestorStatement& investor) { return investor.pending_withdrawal.has_value(); };
  const auto unassigned = [](const auto& drift) { return drift.second.kind != DriftKind::target_residual; };
  const bool is_posted = transfers_.pending_deposits() + transfers_.pending_payouts() == Money{} || !scenario_.reports_cash;
  return fully_reconciled_ && is_posted && std::ranges::none_of(oracle_.open_drifts(), unassigned) &&
         std::ranges::none_of(statement().investors, waits);
}

void World::end_faults_and_settle() {
  constexpr int rounds_max = 30;
  log_.note("all faults end");
  broker_is_reliable_ = true;
  random_ = Random(scenario_.seed);
  while (!node_.stopped().empty()) resume(EntityRef(node_.stopped().begin()->first));
  node_.end_injected_failure();
  for (const auto& [booking, amount] : std::map(broker_.in_transit())) broker_.complete_transfer(booking);

  // After a rejection as too large, an exit takes many orders, and the broker fills only a few in each round.
  const auto is_capped = [&](const ProductDefined& definition) {
    return node_.state<NettingBook>(definition.product.symbol()).order_cap_until > now_;
  };
  const auto fill_capped_orders = [&] {
    while (!broker_.open_orders().empty() && std::ranges::any_of(universe().products, is_capped)) {
      let_broker_catch_up();
      advance(2 * ns_per_s);
    }
  };
  for (int round = 0; round < rounds_max; ++round) {
    if (round >= 10) fill_capped_orders();
    let_broker_catch_up();
    confirm_moved_transfers();
    fully_reconciled_ = false;
    command(RequestReconciliation{next_key(), "operator"});
    let_broker_catch_up();
    if (is_settled() && !close_outs_.has_open_exit()) return;
    assign_every_drift(*this);
    // A broker that held nothing at a price jump cannot rule out a split, so the operator does.
    const auto jumps = node_.state<Treasury>(node_.shard()).jumps;
    for (const auto& [product, jump] : jumps)
      if (jump.request == needs_operator_confirmation) command(ConfirmPrice{next_key(), universe().operator_name, product});
    if (round == 1) open_every_market(*this);
    // A withdrawal may retry a refused sale for two minutes, in each of several rounds.
    advance((round < 3 ? 2 : round < 10 ? 30 : 130) * ns_per_s);
  }
  // A quarantined input may be the one that a withdrawal was waiting for.
  if (!oracle_.input_was_quarantined())
    violate("every drift can be assigned and every withdrawal and close-out ends",
            fully_reconciled_ ? "one is left" : "no reconciliation completes");
}

void World::check_exports() {
  if (!node_.stopped().empty()) return;
  log_.coverage.count("exports checked");
  statement();
  views_.check_ledger_export();
  views_.check_api();
  entry_checks_.check_mismatch_list(node_);
}

// ---- actions

IdempotencyKey World::next_key(std::string_view prefix) {
  return IdempotencyKey(std::string(prefix) + std::to_string(++key_count_));
}

void World::submit(const Message& input) {
  now_ = now_ + 1'000;
  log_.record_input(input);
  node_.submit(input);
  check_new_entries(&input);
}

void World::command(Message command) {
  commands_.push_back(command);
  if (node_.admit_input(command)) submit(command);
}

void World::submit_without_admission(const Message& command) { submit(command); }

void World::report(Message report) {
  broker_.outbox().push_back({std::move(report)});
  deliver(broker_.outbox().size() - 1);
}

void World::deliver(std::size_t outbox_index) {
  if (scenario_.confirms_early) confirm_payouts_early();
  // Delivering an earlier report adds and removes outbox elements, so this report gets an id by which it is found again.
  const std::uint64_t delivery_id = broker_.outbox()[outbox_index].delivery = ++deliveries_;
  while (const std::optional<std::size_t> earlier = broker_.predecessor_of(outbox_index)) {
    deliver(*earlier);
    outbox_index = static_cast<std::size_t>(std::ranges::find(broker_.outbox(), delivery_id, &BrokerReport::delivery) -
                                            broker_.outbox().begin());
  }
  const std::optional<std::size_t> change = broker_.outbox()[outbox_index].change;
  const bool already_reconciled = change && broker_.is_verified(*change);
  const BrokerReport report = broker_.pop_report(outbox_index);
  if (already_reconciled) solvency_.mark_books_unverified();
  if (const auto* fact = get_if<VenueFactReported>(&report.body); fact && !already_reconciled)
    solvency_.on_unassigned_payment(*fact);
  delivered_.push_back(report);
  submit_report(report);
}

void World::submit_report(const BrokerReport& report) {
  if (const auto* state = get_if<VenueStateReported>(&report.body); state && state->complete)
    change_count_by_query_[state->request] = report.changes_before;
  const auto* revision = get_if<TradeRevisionReported>(&report.body);
  if (!revision && !std::holds_alternative<CorrectFill>(report.body)) return submit(report.body);

  const IdempotencyKey key = revision ? IdempotencyKey(revision->revision.text()) : command_key(report.body);
  revisions_[key] = *report.change;
  if (revision && !revision->price) revisions_[IdempotencyKey(revision->execution.text())] = *report.change;
  if (revision) log_.record_input(report.body);
  Message correction = report.body;
  if (node_.admit_input(correction)) return submit(correction);
  on_unapplied_revision(key);
  command(RequestReconciliation{next_key(), "the venue revised an unknown trade"});
}

// Notifies the checks that the account could not apply this trade bust or price correction, so its books may differ from the
// broker's.
void World::on_unapplied_revision(const IdempotencyKey& key) {
  const auto revision = revisions_.find(key);
  if (revision == revisions_.end()) return;
  log_.note("revision not applied", key);
  balances_.on_unapplied_revision();
  solvency_.mark_books_unverified();
  broker_.mark_unknown(revision->second);
}

// Confirms every collected payout, even if the money has not left. A payment still in transit must then show as a drift.
void World::confirm_payouts_early() {
  if (!node_.stopped().empty()) return;
  for (const auto& [number, transfer] : std::map(node_.state<Transfers>(node_.shard()).open)) {
    if (transfer.status != TransferStatus::collected) continue;
    if (broker_.in_transit().contains({transfer.investor, transfer.key})) balances_.expect_drift();
    submit(AdvanceTransfer{next_key(), universe().operator_name, number, TransferAction::confirm});
  }
}

void World::confirm_moved_transfers() {
  if (!node_.stopped().empty()) return;
  for (const auto& [number, transfer] : std::map(node_.state<Transfers>(node_.shard()).open))
    if (transfer.status >= TransferStatus::collected && !broker_.in_transit().contains({transfer.investor, transfer.key}))
      submit(AdvanceTransfer{next_key(), universe().operator_name, number, TransferAction::confirm});
}

void World::let_broker_catch_up() {
  constexpr int rounds_max = 8;
  const auto deliverable = [](const BrokerReport& report) { return !report.lost; };
  for (int round = 0; round < rounds_max; ++round) {
    for (const ClientOrderId& id : broker_.open_orders()) broker_.fill(id, broker_.order(id).leaves(), random_);
    while (broker_.has_queries()) broker_.respond_to_query(true, false);
    std::vector<BrokerReport>& outbox = broker_.outbox();
    const auto waiting = std::ranges::count_if(outbox, deliverable);
    if (waiting == 0) return;
    for (auto remaining = waiting; remaining > 0; --remaining)
      if (const auto next = std::ranges::find_if(outbox, deliverable); next != outbox.end())
        deliver(static_cast<std::size_t>(next - outbox.begin()));
  }
}

void World::set_price(ProductId product, Price price, BookState book) {
  now_ = now_ + 1'000;
  if (price != broker_.price(product)) log_.note("price", product, price);
  broker_.set_price(product, price);
  node_.publish_price(product, price, book);
  check_new_entries(nullptr);
}

void World::jump_price(ProductId product, Price price) {
  solvency_.on_price_jump(product, broker_.price(product));
  set_price(product, price);
}

void World::advance(std::int64_t ns) {
  const Time until = now_ + ns;
  if (ns > ns_per_s) log_.note("seconds pass:", std::to_string(ns / ns_per_s));
  for (auto deadline = node_.next_deadline(); deadline && deadline->at <= until; deadline = node_.next_deadline()) {
    now_ = std::max(now_, deadline->at);
    node_.run_due_inputs();
    check_new_entries(nullptr);
  }
  now_ = std::max(now_, until);
}

void World::restart(bool from_new_snapshot) {
  log_.note(from_new_snapshot ? "restart from a new snapshot" : "restart from an older snapshot or the journal");
  node_.restart(from_new_snapshot);
  submit(ShardStarted{"node", "simulation", now_, 0, newest_rules});
}

void World::resume(const EntityRef& entity) {
  node_.end_injected_failure();
  submit(EntityResumed{next_key(), universe().operator_name, entity});
}

// ---- checks

void World::check_new_entries(const Message* input) {
  const std::size_t changes_before = broker_.change_count();
  const std::vector<EntryPtr> entries = node_.journal().read(node_.shard(), checked_through_ + 1, 1'000'000);
  checked_through_ += entries.size();
  std::vector<const Message*> events;
  for (const EntryPtr& entry : entries)
    for (const Event& event : entry->events) {
      log_.record_event(event);
      events.push_back(&event.body);
    }
  node_.report_state_violation();
  bool tables_changed = false;
  for (const EntryPtr& entry : entries) {
    for (const Event& event : entry->events) on_event(event.body, entry->at);
    tables_changed = views_.apply_entry(*entry) || tables_changed;
  }

  if (node_.stopped().empty()) {
    const auto* state = input ? get_if<VenueStateReported>(input) : nullptr;
    if (state && state->complete && change_count_by_query_.at(state->request) == changes_before)
      check_reconciliation(*state, events);
    const AccountStatement& current = statement();
    views_.check_statement(current);
    if (!entries.empty()) views_.check_tables_and_topics(current);
    transfers_.check_between_inputs();
    balances_.check_against_reports();
    solvency_.check_statement(current);
    mandates_.check_loss_limits();
    if (scenario_.closes_out) close_outs_.check_between_inputs();
    entry_checks_.check_between_inputs(node_);
    plans_.check_between_inputs();
    if (scenario_.has_stops) stops_.check_between_inputs(node_);
    if (!oracle_.input_was_quarantined()) check_exits(node_, log_, now_);
    if (!oracle_.input_was_quarantined()) dust_.forget_earlier_minimums();
    halt_checks_.forget_earlier_losses();
    isolation_.check(input, events, current, tables_changed);
  } else {
    isolation_.skip();
  }
  for (const Message* event : events) forward_to_broker(*event);
  if (!node_.consume_crash_flag()) return;
  log_.note("crash");
  submit(ShardStarted{"node", "simulation", now_, 0, newest_rules});
}

void World::on_event(const Message& event, Time at) {
  if (const auto* stopped = get_if<EntityStopped>(&event); stopped && stopped->cause != SimulatedNode::injected_failure)
    violate("no entity fails by itself", text_of(stopped->entity), stopped->cause);
  plans_.on_event(event);
  oracle_.on_event(event, at);
  broker_.market().check(event, at, log_);
  if (const auto* transfer = get_if<InvestorLedgerUpdated>(&event)) broker_.transfer(transfer->amount);
  if (const auto* completed = get_if<ReconciliationCompleted>(&event); completed && completed->cash)
    broker_.mark_verified(change_count_by_query_.at(completed->request));
  if (std::holds_alternative<InputQuarantined>(event)) broker_.forget_unverified();
  if (const auto* denial = get_if<CommandDenied>(&event)) on_unapplied_revision(denial->key);
  if (const auto* alert = get_if<AlertTriggered>(&event); alert && alert->rule.text() == "CONTRACT_LEFT")
    on_unapplied_revision(IdempotencyKey(alert->subject));
  prices_.on_event(event);
  dust_.on_event(event);
  halt_checks_.on_event(event, now_);
  transfers_.on_event(event);
  mandates_.on_event(event);
  if (scenario_.closes_out) close_outs_.on_event(event);
  if (scenario_.has_stops) stops_.on_event(event);
  entry_checks_.on_event(event, at);
  balances_.on_event(event);
  solvency_.on_event(event);

  if (std::holds_alternative<DepositFunds>(event) || std::holds_alternative<AdvanceTransfer>(event)) cash_booked_ = true;
  if (const auto* query = get_if<VenueStateRequested>(&event); query && query->cause == reconciling::booking_cause)
    log_.coverage.count("reconciliation after a booking");
  if (const auto* halted = get_if<TradingHalted>(&event)) halts_.insert(halted->scope);
  if (const auto* resumed = get_if<TradingRearmed>(&event)) halts_.erase(resumed->scope);
  if (const auto* request = get_if<RearmRequested>(&event)) last_resume_request_ = request->request;
}

// The broker's state report was still current when it arrived, so the reconciled books must match the broker's true balances.
void World::check_reconciliation(const VenueStateReported& state, std::span<const Message* const> events) {
  const ReconciliationCompleted* completed = nullptr;
  for (const Message* event : events) {
    const auto* alert = get_if<AlertTriggered>(event);
    if (alert && alert->rule.text() == "RECONCILIATION_UNSETTLED") return;
    if (const auto* one = get_if<ReconciliationCompleted>(event); one && one->request == state.request) completed = one;
  }
  if (!completed) return;
  log_.coverage.count("books compared with the true balances");
  balances_.check_against_broker_balances(completed->cash.has_value());
  if (completed->cash) solvency_.check_cash_comparison(*completed);
  fully_reconciled_ = completed->cash || !scenario_.reports_cash;
}

void World::forward_to_broker(const Message& event) {
  if (const auto* order = get_if<OrderCommanded>(&event)) broker_.place(*order, random_, broker_is_reliable_);
  if (const auto* cancel = get_if<OrderCancelCommanded>(&event)) broker_.cancel(*cancel, random_, broker_is_reliable_);
  if (const auto* change = get_if<OrderChangeCommanded>(&event)) broker_.change(*change, random_, broker_is_reliable_);
  if (const auto* request = get_if<VenueStateRequested>(&event)) broker_.query(*request);
  const auto* transfer = get_if<InvestorLedgerUpdated>(&event);
  if (transfer && scenario_.slow_transfers && !broker_is_reliable_ && random_.chance(25)) {
    log_.note("transfer in transit", transfer->amount);
    broker_.delay_transfer({transfer->investor, transfer->key}, transfer->amount);
  }
}

}  // namespace tally::account_simulation
