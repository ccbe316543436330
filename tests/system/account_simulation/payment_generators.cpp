// Random steps of a payment history, which simulates deposits and payouts through a slow bank.
#include <algorithm>

#include "market/calendar/zone.hpp"
#include "tests/system/account_simulation/payment_operator.hpp"

namespace tally::account_simulation {
namespace payment_steps {
namespace {

Money round_amount(Random& random) {
  return fraction_of(PaymentBank::round_amount, 1 + random.below(random.chance(50) ? 3 : 25), 1);
}

InvestorId some_depositor(const PaymentWorld& world, Random& random) {
  const InvestorId investor = random.one_of(universe().investors);
  return world.has_left(investor) ? PaymentWorld::manager() : investor;
}

// The account cannot protect money that an operator has paid out without recording it, so such an investor is not chosen again.
std::optional<InvestorId> some_payee(PaymentWorld& world, Random& random) {
  const InvestorId investor = universe().investors[static_cast<std::size_t>(random.below(3))];
  const auto is_unrecorded = [&](const Movement& movement) {
    return movement.owner == investor && movement.kind == MovementKind::payout && movement.booked == Money{};
  };
  if (world.has_left(investor) || world.statement_for(investor).pending_withdrawal ||
      std::ranges::any_of(world.bank().movements(), is_unrecorded))
    return std::nullopt;
  return investor;
}

Movement& new_deposit(PaymentWorld& world, Random& random, Money amount) {
  return world.bank().add({MovementKind::deposit, some_depositor(world, random), amount});
}

// The operator records the deposit. The amount that they type may be wrong.
void record(PaymentWorld& world, Movement& deposit, Money typed) {
  std::string line = sentence("investor deposit", deposit.owner, typed);
  if (deposit.moved && !world.statement_for(deposit.owner).pending_withdrawal && world.random().chance(30))
    line = sentence(line, "--date", date_text(deposit.due->ns / ns_per_day));
  // A restart would reconcile first, and no balance tells an unrecorded round amount from pending transfers with that sum.
  if (deposit.moved) world.node().cancel_crash();
  run_command_line(world, line, &deposit);
}

void announce(PaymentWorld& world, Movement& deposit) {
  world.command(AnnounceDeposit{world.next_key(), OperatorId(deposit.owner.text()), deposit.owner, deposit.amount}, &deposit);
}

void do_operator_tasks(PaymentWorld& world, Random& random) {
  world.reconcile();
  work_on_tasks(world, 1 + random.below(8));
}

void pass_time(PaymentWorld& world, Random& random) {
  world.pass_hours(1 + random.below(70));
  if (random.chance(70)) world.reconcile();
}

void slow_deposit(PaymentWorld& world, Random& random) {
  Movement& deposit = new_deposit(world, random, round_amount(random));
  if (random.chance(85)) world.send_through_bank(deposit);
  if (random.chance(70)) return record(world, deposit, deposit.amount);
  announce(world, deposit);
}

void announce_and_record(PaymentWorld& world, Random& random) {
  Movement& deposit = new_deposit(world, random, round_amount(random));
  world.send_through_bank(deposit);
  const bool announces_first = random.chance(60);
  announces_first ? announce(world, deposit) : record(world, deposit, deposit.amount);
  pass_time(world, random);
  if (random.chance(60)) do_operator_tasks(world, random);
  announces_first ? record(world, deposit, deposit.amount) : announce(world, deposit);
}

void mistyped_deposit(PaymentWorld& world, Random& random) {
  const std::optional<Money> amount = world.bank().distinct_amount(random, 5'000);
  if (!amount) return;
  Movement& deposit = new_deposit(world, random, *amount);
  world.send_through_bank(deposit);
  record(world, deposit, round_amount(random));
}

void unrecorded_deposit(PaymentWorld& world, Random& random) {
  if (const auto amount = world.bank().distinct_amount(random, 9'000)) world.move_now(new_deposit(world, random, *amount));
}

void request_payout(PaymentWorld& world, Random& random, Money amount) {
  const std::optional<InvestorId> investor = some_payee(world, random);
  if (!investor) return;
  if (random.chance(40)) world.node().crash_after(1 + random.below(25));
  world.command(WithdrawFunds{world.next_key(), *investor, amount, true, one_cent, universe().operator_name});
}

void withdrawal(PaymentWorld& world, Random& random) {
  request_payout(world, random, random.chance(10) ? Money::whole(400'000) : round_amount(random));
}

void opposite_transfers(PaymentWorld& world, Random& random) {
  Movement& deposit = new_deposit(world, random, round_amount(random));
  world.send_through_bank(deposit);
  record(world, deposit, deposit.amount);
  request_payout(world, random, deposit.amount);
}

// The operator pays from free cash, either without a withdrawal or while it waits for the broker.
void early_payout(PaymentWorld& world, Random& random) {
  const std::optional<InvestorId> investor = some_payee(world, random);
  const std::optional<Money> amount = investor ? world.bank().distinct_amount(random, 7'000) : std::nullopt;
  if (!amount || world.statement_for(*investor).withdrawable < fraction_of(*amount, 2, 1) + Money::whole(400)) return;
  const auto may_be_reversed = [&](const Movement& other) {
    return other.owner == *investor && other.kind == MovementKind::deposit && other.pending &&
           (!other.due || other.is_mistyped());
  };
  if (std::ranges::any_of(world.bank().movements(), may_be_reversed)) return;
  Movement& payout = world.bank().add({MovementKind::payout, *investor, -*amount});
  world.move_now(payout);
  if (random.chance(40)) return;
  const WithdrawFunds request{world.next_key(), *investor, *amount, false, one_cent, universe().operator_name};
  world.expect_payout(request.key, payout);
  world.set_broker_reachable(false);
  world.command(request);
  if (random.chance(50)) world.pass_hours(1);
  world.set_broker_reachable(true);
}

// The operator confirms a payout when it is ordered, and not when it has left.
void confirm_early(PaymentWorld& world, Random& random) {
  const Money amount = some_amount(random, 7'000);
  if (multiple_of(amount, PaymentBank::round_amount) == amount) return;
  request_payout(world, random, amount);
  for (const std::uint64_t transfer : std::set(world.open_transfers())) {
    Movement& payout = world.movement_of(transfer);
    if (payout.amount != -amount || payout.due) continue;
    world.log().note("payout confirmed early");
    world.send_through_bank(payout);
    run_command_line(world, "transfer confirm " + std::to_string(transfer), &payout);
  }
}

void close_an_investor(PaymentWorld& world, Random& random) {
  const std::optional<InvestorId> investor = some_payee(world, random);
  if (!investor) return;
  if (random.chance(40)) world.node().crash_after(1 + random.below(40));
  world.command(CloseInvestor{world.next_key(), universe().operator_name, *investor});
}

void move_unreported(PaymentWorld& world, MovementKind kind, InvestorId owner, std::int64_t most) {
  if (const auto amount = world.bank().distinct_amount(world.random(), most))
    world.move_now(world.bank().add({kind, owner, kind == MovementKind::loss ? -*amount : *amount}));
}

void interest(PaymentWorld& world, Random&) { move_unreported(world, MovementKind::interest, {}, 90); }

void loss(PaymentWorld& world, Random& random) {
  move_unreported(world, MovementKind::loss, PaymentWorld::manager(), random.chance(50) ? 30 : 12'000);
}

void late_income(PaymentWorld& world, Random&) {
  for (const InvestorId investor : universe().investors)
    if (world.has_left(investor)) move_unreported(world, MovementKind::refund, investor, 60);
}

void catch_up(PaymentWorld& world, Random&) { world.settle(); }

}  // namespace
}  // namespace payment_steps

const std::vector<PaymentGenerator>& payment_generators() {
  using enum Usage;
  // Columns: relative frequency, which scenarios use the step, and the step. `off_book` steps make the bank and the books differ.
  static const std::vector<PaymentGenerator> all{
      {10, always, payment_steps::pass_time},
      {8, always, payment_steps::do_operator_tasks},
      {1, always, payment_steps::catch_up},
      {6, always, payment_steps::slow_deposit},
      {7, always, payment_steps::withdrawal},
      {3, sometimes, payment_steps::announce_and_record},
      {2, sometimes, payment_steps::opposite_transfers},
      {2, sometimes, payment_steps::close_an_investor},
      {2, off_book, payment_steps::mistyped_deposit},
      {2, off_book, payment_steps::unrecorded_deposit},
      {2, off_book, payment_steps::confirm_early},
      {8, off_book, payment_steps::early_payout},
      {2, off_book, payment_steps::interest},
      {3, off_book, payment_steps::loss},
      {2, off_book, payment_steps::late_income},
  };
  return all;
}

Scenario payment_scenario_of(std::uint64_t seed) {
  constexpr int steps = 30;
  Random random(seed);
  Scenario scenario;
  scenario.seed = seed;
  scenario.payments = true;
  scenario.plans = seed % 2 == 1;
  const bool off_book = random.chance(80);
  scenario.wire_fees = off_book && random.chance(50);
  std::vector<std::size_t> weighted_choices;
  for (std::size_t i = 0; i < payment_generators().size(); ++i) {
    const PaymentGenerator& generator = payment_generators()[i];
    if (generator.usage == Usage::always || (random.chance(60) && (off_book || generator.usage == Usage::sometimes)))
      weighted_choices.insert(weighted_choices.end(), static_cast<std::size_t>(generator.weight), i);
  }
  for (int i = 0; i < steps; ++i) scenario.steps.push_back({random.one_of(weighted_choices), random()});
  return scenario;
}

}  // namespace tally::account_simulation
