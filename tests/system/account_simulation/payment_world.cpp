// The payment simulation: a real account, a slow bank and a simulated operator run through weeks of deposits and payouts. Prices
// are constant, so only payments change equity, and the books must end equal to the bank's record.
#include "tests/system/account_simulation/payment_world.hpp"

#include <algorithm>
#include <utility>

#include "actors/host/deterministic/verify.hpp"
#include "actors/programs.hpp"
#include "actors/reconciliation/requests.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/formats.hpp"
#include "node/operations/operator_tasks.hpp"
#include "tests/system/account_simulation/payment_operator.hpp"

namespace tally::account_simulation {
namespace {

constexpr Price constant_price = Price::whole(100);

InvestorId plan_follower() { return universe().investors[2]; }

const ProductDefined& traded_stock() { return universe().definition(ProductId("ACME")); }

}  // namespace

// ---- a run

void PaymentWorld::run() {
  open_account();
  for (const Step& step : scenario_.steps) {
    random_ = Random(step.seed);
    payment_generators()[step.generator].generate(*this, random_);
  }
  random_ = Random(scenario_.seed);
  settle();
  if (scenario_.seed % 8 == 0 && verify_replay(account_program(), node_.journal(), node_.shard(), checked_through_).first)
    violate("a replay makes the same decisions", "with pending transfers");
}

// The first two investors are almost fully invested.
void PaymentWorld::open_account() {
  const ProductId product = traded_stock().product;
  node_.submit(ShardStarted{"node", "simulation", now_, 0, newest_rules});
  node_.submit(AccountConfigured{universe().account, VenueId("broker"), "USD", one_cent});
  node_.submit(traded_stock());
  publish_market();
  command(ChangeLimits{next_key(), universe().operator_name, generous_limits()});
  if (scenario_.plans) offer_plan();
  for (const InvestorId investor : universe().investors) {
    Movement& deposit = bank_.add({MovementKind::deposit, investor, Money::whole(investor == manager() ? 160'000 : 40'000)});
    move_now(deposit);
    if (scenario_.plans && investor == plan_follower())
      command(FollowPlan{.key = next_key(),
                         .by = universe().operator_name,
                         .investor = investor,
                         .plan = PlanId("main"),
                         .deposit = deposit.amount},
              &deposit);
    else
      command(DepositFunds{next_key(), investor, deposit.amount}, &deposit);
  }
  const SubscriptionTerms terms{Ratio::parse("0.1"), Ratio::whole(1), {}, Money::whole(100'000), false, true};
  for (const std::size_t i : {0U, 1U})
    command(AddSubscription{next_key(), universe().subscriptions[i], universe().investors[i], universe().sources[0], product,
                            Money::whole(39'200), terms});
  command(SendSignal{next_key(), universe().sources[0], product, {1}, Ratio::parse("0.1")});
  if (scenario_.seed % 3 == 0) command(SetTransferPolicy{next_key(), universe().operator_name, {true}});
  pass_hours(1);
  log_.text.clear();
}

// The plan has 60 % in the stock, 20 % with a flat source, and 20 % in cash.
void PaymentWorld::offer_plan() {
  const SubscriptionTerms terms{Ratio::parse("0.1"), Ratio::whole(1), {}, {}, false, true};
  const PlanPart held{universe().sources[0], {traded_stock().product}, Ratio::parse("0.6"), terms};
  const PlanPart flat{universe().sources[1], {traded_stock().product}, Ratio::parse("0.2"), terms};
  command(SetPlan{next_key(), universe().operator_name, {PlanId("main"), {held, flat}}});
}

void PaymentWorld::settle() {
  constexpr int rounds_max = 30;
  const auto is_open = [](const Movement& movement) {
    return movement.pending || movement.announced || (movement.due && !movement.moved);
  };
  log_.note("the operator catches up");
  for (int round = 0; round < rounds_max; ++round) {
    reconcile();
    work_on_tasks(*this, 100);
    if (tasks().empty() && std::ranges::none_of(bank_.movements(), is_open) && !is_weekend() && round > 0) return check_settled();
    pass_hours(72);
  }
  std::string open_tasks;
  for (const HealthProblem& task : tasks()) open_tasks += sentence("\n", task.text, task.remedy);
  violate("the remedies end every task and every transfer", open_tasks);
}

// ---- actions

std::optional<CommandDenied> PaymentWorld::command(Message command, Movement* subject) {
  denial_.reset();
  if (!node_.admit_input(command)) violate("a valid command is admitted", "the node refused one");
  command_movement_ = subject;
  submit(command);
  command_movement_ = nullptr;
  deliver_reports();
  return denial_ && denial_->key == command_key(command) ? denial_ : std::nullopt;
}

void PaymentWorld::reconcile() { command(RequestReconciliation{next_key(), "operator"}); }

void PaymentWorld::pass_hours(std::int64_t hours) {
  log_.note("hours pass:", std::to_string(hours));
  for (const Time until = now_ + hours * 3'600 * ns_per_s; now_ < until;) {
    Time next = std::min(until, Time{(now_.ns / ns_per_day + 1) * ns_per_day});
    if (const auto deadline = node_.next_deadline()) next = std::min(next, deadline->at);
    if (next.ns / ns_per_day > now_.ns / ns_per_day) end_day();
    now_ = std::max(now_, next);
    bank_.move_due(now_, log_);
    publish_market();
    node_.run_due_inputs();
    check_new_entries();
    deliver_reports();
  }
}

// An investor is in debit if an invested deposit was reversed.
void PaymentWorld::end_day() {
  for (const InvestorStatement& line : read_model_.statement().investors) {
    Money debit = -line.virtual_capital;
    for (const SubscriptionStatement& part : line.subscriptions) debit += notional(constant_price, part.position);
    reserves_.end_day(line.investor, {std::max(debit, Money{})});
  }
}

void PaymentWorld::publish_market() {
  const ProductDefined& stock = traded_stock();
  if (!is_weekend() || !is_market_closed_) node_.publish_price(stock.product, constant_price, BookState::two_sided);
  if (std::exchange(is_market_closed_, is_weekend()) == is_weekend()) return;
  if (is_weekend()) submit(MarketHoursReported{stock.product, {now_, Time{(now_.ns / ns_per_day + 2) * ns_per_day}}, now_});
  submit(InstrumentReported{stock.product, universe().account, stock.lot, stock.tick, {}, {}, {}, !is_weekend(), "", now_});
}

void PaymentWorld::move_now(Movement& movement) {
  movement.due = now_;
  bank_.move_due(now_, log_);
}

void PaymentWorld::send_through_bank(Movement& transfer) {
  transfer.due = now_ + (random_.chance(25) ? 0 : random_.below(9 * ns_per_day));
  if (const auto fee = scenario_.wire_fees && random_.chance(25) ? bank_.distinct_amount(random_, 40) : std::nullopt)
    transfer.fee = &bank_.add({MovementKind::wire_fee, transfer.owner, -*fee});
  bank_.move_due(now_, log_);
}

void PaymentWorld::set_broker_reachable(bool is_reachable) {
  log_.note(is_reachable ? "the broker is back" : "the broker is unreachable");
  is_reachable_ = is_reachable;
  if (is_reachable) reconcile();
}

void PaymentWorld::submit(const Message& input) {
  now_ = now_ + 1'000;
  log_.record_input(input);
  node_.submit(input);
  check_new_entries();
}

void PaymentWorld::deliver_reports() {
  constexpr int reports_max = 200;
  for (int count = 0; !inputs_.empty() || (query_ && is_reachable_); ++count) {
    if (count == reports_max) violate("the account comes to rest", "it keeps sending requests to the broker");
    if (inputs_.empty()) {
      VenueStateReported state{std::exchange(query_, {})->request, true, {}, {}, {}, now_, universe().account};
      state.positions.push_back({traded_stock().product, position_});
      state.cash = bank_.balance() - notional(constant_price, position_);
      inputs_.emplace_back(std::move(state));
    }
    const Message input = std::move(inputs_.front());
    inputs_.pop_front();
    submit(input);
  }
}

void PaymentWorld::fill(const OrderCommanded& order) {
  ExecutionReported report;
  report.order = order.order;
  report.execution = ExecutionId(next_key().text());
  report.type = ExecutionType::trade;
  report.product = order.batch.product;
  report.side = order.side;
  report.last_quantity = report.cumulative_quantity = order.quantity;
  report.last_price = constant_price;
  report.at = now_;
  report.account = universe().account;
  position_ += order.side == Side::buy ? order.quantity : -order.quantity;
  inputs_.emplace_back(std::move(report));
}

// ---- state

std::vector<HealthProblem> PaymentWorld::tasks() { return account_tasks(read_model_.states(), node_.shard(), {}, now_); }

InvestorStatement PaymentWorld::statement_for(InvestorId investor) {
  return *std::ranges::find(read_model_.statement().investors, investor, &InvestorStatement::investor);
}

Movement& PaymentWorld::movement_of(std::uint64_t transfer) const {
  const auto found = transfers_.find(transfer);
  if (found == transfers_.end()) violate("every transfer stands for a payment", "transfer", std::to_string(transfer));
  return *found->second;
}

// ---- checks

void PaymentWorld::check_new_entries() {
  const std::vector<EntryPtr> entries = node_.journal().read(node_.shard(), checked_through_ + 1, 1'000'000);
  checked_through_ += entries.size();
  read_model_.follow(checked_through_);
  for (const EntryPtr& entry : entries)
    for (const Event& event : entry->events) log_.record_event(event);
  node_.report_state_violation();
  for (const EntryPtr& entry : entries)
    for (const Event& event : entry->events) on_event(event.body);
  if (!payouts_without_transfer_.empty())
    violate("every booked payout has a transfer", (*payouts_without_transfer_.begin())->owner, "has none");
  if (std::exchange(cash_was_reconciled_, false)) check_reconciliation();
  if (!node_.consume_crash_flag()) return;
  log_.note("crash");
  query_.reset();
  submit(ShardStarted{"node", "simulation", now_, 0, newest_rules});
}

void PaymentWorld::on_event(const Message& event) {
  if (const auto* stopped = get_if<EntityStopped>(&event))
    violate("no entity fails by itself", text_of(stopped->entity), stopped->cause);
  if (const auto* denial = get_if<CommandDenied>(&event)) denial_ = *denial;
  if (const auto* query = get_if<VenueStateRequested>(&event)) query_ = *query;
  if (const auto* order = get_if<OrderCommanded>(&event)) fill(*order);
  if (const auto* booked = get_if<InvestorLedgerUpdated>(&event)) on_booking(*booked);
  if (const auto* updated = get_if<TransferUpdated>(&event)) on_transfer(*updated);
  if (const auto* due = get_if<InvestmentDue>(&event); due && due->step == InvestmentStep::deposit) check_investment(*due);
  if (const auto* settled = get_if<WithdrawalSettled>(&event);
      settled && settled->investor == plan_follower())  // the proceeds of a sale that a hold keeps from being paid stay cash
    unplanned_ +=
        !settled->immediate ? settled->paid : std::min(settled->asked - settled->paid, statement_for(plan_follower()).unallotted);
  if (const auto* closing = get_if<InvestorClosingStarted>(&event)) departed_investors_.insert(closing->investor);
  if (const auto* completed = get_if<ReconciliationCompleted>(&event)) {
    cash_was_reconciled_ = completed->cash.has_value();
    reconciled_equity_ = {};
    for (const Movement& movement : bank_.movements()) reconciled_equity_ += movement.booked;
    was_explained_ = bank_.is_balance_explained();
    if (completed->cash) suspense_max_ = bank_.suspense_max();
    if (completed->cash && was_explained_) income_.clear();
  }
  if (const auto* cash = get_if<CashAttributed>(&event)) {
    if (command_movement_) command_movement_->booked += cash->broker_cash;
    for (const CashRow& row : cash->rows) unplanned_ += row.investor == plan_follower() ? abs(row.amount()) : Money{};
    for (const CashRow& row : cash->rows) income_[row.investor] += std::max(row.amount(), Money{});
    if (cash->kind == FactKind::interest)
      for (const CashRow& row : cash->rows) bank_.share_interest(row.investor, row.amount());
  }
  reserves_.on_event(event);
  if (const auto* settled = get_if<WithdrawalSettled>(&event)) check_payout(*settled);
  const auto* alert = get_if<AlertTriggered>(&event);
  if (alert && alert->rule == Code::VENUE_UNREACHABLE && !is_reachable_) return;
  if (alert && alert->severity == Severity::critical && alert->rule != Code::CASH_MISSING && alert->rule != Code::NEGATIVE_EQUITY)
    violate("payments raise no other critical alert", alert->text);
}

void PaymentWorld::on_booking(const InvestorLedgerUpdated& booked) {
  const bool is_payout = booked.reason == LedgerReason::withdrawal;
  Movement* movement = !is_payout || booked.value_at ? command_movement_ : payouts_[booked.key];
  if (!movement && !is_payout) violate("one payment is booked once", booked.investor, "was credited without a payment");
  if (!movement) movement = &bank_.add({MovementKind::payout, booked.investor, booked.amount});
  if (movement->owner != booked.investor || (movement->booked != Money{} && movement->booked != -booked.amount))
    violate("one payment is booked once", booked.investor, "has", booked.amount, "after", movement->booked);
  movement->booked += booked.amount;
  // A confirmation with --amount credits the deposit less its fee.
  if (!is_payout && movement->fee && movement->booked == movement->amount + movement->fee->amount) {
    movement->booked = movement->amount;
    movement->fee->booked += movement->fee->amount;
  }
  if (movement == command_movement_) inputs_.emplace_back(RequestReconciliation{next_key(), reconciling::booking_cause});
  if (booked.amount > Money{}) departed_investors_.erase(booked.investor);  // a deposit reopens the investor
  if (booked.investor == plan_follower()) {
    std::erase_if(uninvested_, [&](const auto& deposit) { return deposit.second == movement; });  // it is reversed
    if (!is_payout && booked.amount > Money{}) uninvested_[booked.key] = movement;
    if (is_payout ? booked.value_at || booked.reverses : booked.reverses && !movement->pending) unplanned_ += abs(booked.amount);
  }
  if (!is_payout) return;
  payouts_[booked.key] = movement;
  movement->left_early = movement->moved && !booked.value_at;
  payouts_without_transfer_.insert(movement);
}

void PaymentWorld::on_transfer(const TransferUpdated& updated) {
  const Transfer& transfer = updated.transfer;
  const bool is_payout = transfer.kind == TransferKind::withdrawal;
  Movement* payment = is_payout ? payouts_[transfer.key] : command_movement_;
  if (transfer.kind > TransferKind::withdrawal || (is_payout && (!payment || payment->booked == Money{}))) return;
  if (payment) transfers_.try_emplace(transfer.number, payment);
  Movement& movement = movement_of(transfer.number);
  (is_payout || transfer.is_recorded_deposit() ? movement.pending : movement.announced) = transfer.is_open();
  open_transfers_.insert(transfer.number);
  if (!transfer.is_open()) open_transfers_.erase(transfer.number);
  if (is_payout && transfer.status > TransferStatus::confirmed) payouts_without_transfer_.insert(&movement);
  if (transfer.status == TransferStatus::confirmed && updated.by.empty()) {
    log_.coverage.count("posted by the balance");
    if (!movement.moved || movement.is_mistyped())
      violate("the balance posts only transfers that have moved", "transfer", std::to_string(transfer.number), "has not");
  }
  if (!transfer.is_open() || payouts_without_transfer_.erase(&movement) == 0 || movement.due ||
      bank_.claim_amount(movement.amount))
    return;
  // The account has chosen an amount that could coincide with a fee or a loss. Move it now, before a reconciliation sees it.
  move_now(movement);
  inputs_.emplace_front(AdvanceTransfer{next_key(), universe().operator_name, transfer.number, TransferAction::confirm});
}

void PaymentWorld::check_reconciliation() {
  const AccountStatement& statement = read_model_.statement();
  check_holds(statement);
  if (!was_explained_) return;
  log_.coverage.count("balance explained by transfers");
  constexpr std::string_view invariant = "transfers alone raise no warning, and hold back only their own amount";
  for (const HealthProblem& task : tasks())
    if (task.code == "CASH_MISSING" || task.code == "CASH_UNASSIGNED" ||
        (task.code == "TRANSFER_OPEN" && task.severity != "info"))
      violate(invariant, task.text);
  for (const InvestorStatement& line : statement.investors)
    if (line.withdrawal_hold == "CASH_MISSING" || line.unconfirmed_income > Money{})
      violate(invariant, line.investor, "is held:", line.withdrawal_hold, line.unconfirmed_income);
}

// Booked income is unconfirmed as far as cash may be missing.
HoldCauses PaymentWorld::hold_causes() {
  HoldCauses causes{.shared = suspense_max_};
  for (const InvestorStatement& line : read_model_.statement().investors)
    causes.investors[line.investor] = {line.virtual_capital,
                                       reserves_.reserve_max(line.investor) + std::min(income_[line.investor], suspense_max_)};
  for (const Movement& movement : bank_.movements())
    if (movement.kind == MovementKind::deposit && movement.pending) causes.investors[movement.owner].own += movement.booked;
  return causes;
}

// Compares the equity that a payout leaves with the bank's record: it covers the deposits that have not arrived, and if the
// payout falls short, it is no more than may be held back.
void PaymentWorld::check_payout(const WithdrawalSettled& settled) {
  const Money left = statement_for(settled.investor).virtual_capital;
  Money unreceived;
  for (const Movement& movement : bank_.movements())
    if (movement.kind == MovementKind::deposit && movement.owner == settled.investor &&
        (!movement.moved || movement.is_mistyped()))
      unreceived += movement.booked;
  if (settled.paid > Money{} && left < unreceived)
    violate("a deposit is held back from its investor until it is posted", settled.investor, "keeps", left, "of", unreceived);
  if (settled.paid == settled.asked || has_left(settled.investor)) return;
  const Money held_back_max = hold_causes().held_back_max(settled.investor);
  if (left >= held_back_max + Money::whole(1))
    violate("a withdrawal is paid in full unless money is held back", settled.investor, "got", settled.paid, "and keeps", left,
            "instead of at most", held_back_max);
  if (held_back_max > Money{}) log_.coverage.count("reduced payout checked");
}

// Checks that the bank balance covers everything that the investors could withdraw. An unrecorded credit or a payout that was
// confirmed early can hide a loss from any reconciliation, so both count towards that balance.
void PaymentWorld::check_holds(const AccountStatement& statement) {
  Money covering_cash = bank_.balance(), claims, suspense, uncovered;
  std::map<InvestorId, Money> unreceived_deposits, pending;
  for (const Movement& movement : bank_.movements()) {
    if (movement.kind == MovementKind::payout && !movement.moved && movement.pending) covering_cash += movement.booked;
    if (movement.kind != MovementKind::deposit) continue;
    if (movement.moved && movement.announced && movement.booked == Money{}) covering_cash -= movement.amount;
    if (!movement.moved || movement.is_mistyped()) unreceived_deposits[movement.owner] += movement.booked;
    if (movement.pending) pending[movement.owner] += movement.booked;
  }
  const HoldCauses causes = hold_causes();
  for (const InvestorStatement& line : statement.investors) {
    causes.check(line.investor, line.held_back);
    const Money claim = std::max(line.virtual_capital - line.held_back, Money{});
    if (claim > std::max(line.virtual_capital - unreceived_deposits[line.investor], Money{}) ||
        line.pending_deposits > pending[line.investor])
      violate("a deposit is held back from its investor until it is posted", line.investor, "could withdraw", claim);
    if (line.withdrawal_hold != "CASH_MISSING") claims += claim;
    suspense += line.suspense;
    uncovered += pending[line.investor] - line.pending_deposits;
  }
  if (claims > covering_cash) violate("the holds cover every loss", "investors could withdraw", claims, "of", covering_cash);
  if (was_explained_ && suspense >= uncovered + one_cent) violate("transfers alone cause no suspense", suspense, "is held back");
  const bool payouts_stopped = !statement.investors.empty() && statement.investors.front().withdrawal_hold == "CASH_MISSING";
  const bool is_large = statement.cash_missing > fraction_of(reconciled_equity_, 1, 100);
  const bool has_grown = statement.cash_missing > std::exchange(previous_cash_missing_, statement.cash_missing);
  if (payouts_stopped ? !is_large : is_large && has_grown)
    violate("payouts stop exactly if more than 1 % is missing", statement.cash_missing, "of", reconciled_equity_);
  if (statement.cash_missing > Money{}) log_.coverage.count(payouts_stopped ? "large loss" : "small loss");
}

void PaymentWorld::check_investment(const InvestmentDue& due) {
  const auto deposit = uninvested_.extract(due.key);
  if (!deposit || !deposit.mapped()->moved || deposit.mapped()->is_mistyped())
    violate("a deposit is invested once, after it has arrived", due.key);
}

void PaymentWorld::check_follower() {
  const PlanRegister& plans = node_.state<Treasury>(node_.shard()).plans;
  if (!plans.followers.contains(plan_follower())) return;
  do pass_hours(1);
  while (is_weekend() || node_.has_open_intents());
  if (!uninvested_.empty()) violate("a deposit is invested once, after it has arrived", uninvested_.begin()->first, "is left");
  const InvestorStatement line = statement_for(plan_follower());
  Money invested;
  for (const SubscriptionStatement& part : line.subscriptions) invested += notional(constant_price, part.position);
  const Money slack = fraction_of(line.virtual_capital, 2, 100) + notional(constant_price, traded_stock().lot) + unplanned_;
  if (abs(invested - fraction_of(line.virtual_capital, 6, 10)) > slack)
    violate("payments leave a follower near the weights", invested, "of", line.virtual_capital, "is invested");
  log_.coverage.count("follower checked");
}

void PaymentWorld::check_settled() {
  constexpr std::string_view invariant = "after the remedies, the books equal the oracle's";
  for (const auto& [investor, equity] : bank_.equities()) {
    const InvestorStatement line = statement_for(investor);
    const Money held = line.suspense + line.pending_deposits + line.unconfirmed_income + line.shortfall_share;
    if (line.virtual_capital != equity || held != Money{} || line.pending_withdrawal)
      violate(invariant, investor, "has", line.virtual_capital, "of", equity, "with a hold of", held);
    if (has_left(investor) && equity >= Money::whole(1))
      violate("one closing pays a leaver everything", investor, "keeps", equity);
  }
  if (const Money total = read_model_.statement().totals.equity; total != bank_.balance())
    violate(invariant, "the investors own", total, "of", bank_.balance());
  bank_.release_amounts();
  check_follower();
}

}  // namespace tally::account_simulation
