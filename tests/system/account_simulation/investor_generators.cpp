// Random steps of the account simulation: commands about one investor's money and subscriptions, including invalid and repeated
// ones. `World` is the simulated account, and its oracle is an independent ledger of the expected balances.
#include <algorithm>

#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {
namespace {

InvestorStatement statement_for(World& world, InvestorId investor) {
  const std::vector<InvestorStatement>& all = world.statement().investors;
  const auto found = std::ranges::find(all, investor, &InvestorStatement::investor);
  return found == all.end() ? InvestorStatement{} : *found;
}

// A random investor, usually the subscription's owner.
InvestorId some_owner(const World& world, Random& random, SubscriptionId subscription) {
  const InvestorId anybody = random.one_of(universe().investors);
  const auto found = world.oracle().subscriptions().find(subscription);
  return random.chance(10) || found == world.oracle().subscriptions().end() ? anybody : found->second.investor;
}

Money subscription_equity(const World& world, SubscriptionId subscription) {
  const auto found = world.oracle().subscriptions().find(subscription);
  return found == world.oracle().subscriptions().end() ? Money{} : world.oracle().equity(found->second);
}

// All of `available`, a part of it, slightly more, or an invalid amount.
Money amount_around(Random& random, Money available) {
  const Money whole = multiple_of(available, one_cent);
  const std::int64_t dice = random.below(100);
  if (dice < 25) return whole;
  if (dice < 35) return whole + one_cent;
  if (dice < 38) return whole + fraction_of(one_cent, 1, 2);
  return multiple_of(fraction_of(whole, 5 + random.below(60), 100), one_cent);
}

SubscriptionTerms some_terms(Random& random) {
  SubscriptionTerms terms;
  terms.risk_fraction = fraction_of(Ratio::whole(1), 1 + random.below(20), 100);
  terms.leverage_max = Ratio::whole(std::array{1, 1, 1, 2, 3, 5, 10, 20}[static_cast<std::size_t>(random.below(8))]);
  if (random.chance(10)) terms.loss_max = Money::whole(200);
  if (random.chance(10)) terms.notional_max = Money::whole(20'000);
  terms.stop_required = random.chance(50);
  terms.active = !random.chance(5);
  return terms;
}

std::optional<EntryTerms> some_entry(Random& random) {
  if (random.chance(70)) return std::nullopt;
  EntryTerms entry;
  entry.type = static_cast<OrderType>(1 + random.below(3));
  entry.ticks = random.below(9) - 4;
  entry.limit_ticks = random.below(5);
  entry.patience_ms = 500 * (1 + random.below(20));
  entry.gives_up = random.chance(30);
  if (random.chance(25)) entry.time_in_force = static_cast<TimeInForce>(random.below(4));
  return entry;
}

void deposit(World& world, Random& random) {
  InvestorId investor = random.one_of(universe().investors);
  const auto is_new = [&](InvestorId one) { return !world.oracle().investors().contains(one); };
  if (const auto first = std::ranges::find_if(universe().investors, is_new);
      !is_new(investor) && first != universe().investors.end())
    investor = *first;
  world.command(DepositFunds{world.next_key(), investor, Money::whole(2'000) + some_amount(random, 40'000)});
}

void withdraw(World& world, Random& random) {
  const InvestorId investor = random.one_of(universe().investors);
  const InvestorStatement line = statement_for(world, investor);
  const bool immediate = random.chance(55);
  const Money available = immediate ? line.virtual_capital : random.chance(50) ? line.withdrawable : line.unallotted;
  world.command(WithdrawFunds{world.next_key(), investor, amount_around(random, available), immediate});
}

void crash_during_payout(World& world, Random& random) {
  world.node().crash_after(1 + random.below(25));
  withdraw(world, random);
}

void withdraw_everything(World& world, Random& random) {
  for (const InvestorId investor : universe().investors)
    if (random.chance(70)) world.command(WithdrawFunds{world.next_key(), investor, Money::whole(10'000'000), true});
}

void cancel_withdrawal(World& world, Random& random) {
  InvestorId investor = random.one_of(universe().investors);
  for (const InvestorStatement& line : world.statement().investors)
    if (line.pending_withdrawal && (!line.withdrawal_hold.empty() || random.chance(30))) investor = line.investor;
  world.command(CancelWithdrawal{world.next_key(), investor});
}

void add_subscription(World& world, Random& random) {
  AddSubscription add;
  add.key = world.next_key();
  add.subscription = random.one_of(universe().subscriptions);
  const auto is_free = [&](SubscriptionId name) { return !world.oracle().subscriptions().contains(name); };
  const auto free_name = std::ranges::find_if(universe().subscriptions, is_free);
  if (random.chance(88) && !is_free(add.subscription) && free_name != universe().subscriptions.end())
    add.subscription = *free_name;
  add.investor = random.one_of(universe().investors);
  add.source = random.one_of(universe().sources);
  add.product = universe().products[static_cast<std::size_t>(random.below(3))].product;
  const Money free_cash = statement_for(world, add.investor).unallotted;
  add.capital = amount_around(random, random.chance(75) ? fraction_of(free_cash, 2, 3) : free_cash);
  add.terms = some_terms(random);
  add.entry = some_entry(random);
  if (random.chance(20)) add.loss_limit = multiple_of(fraction_of(add.capital, 80 + random.below(22), 100), one_cent);
  add.by_investor = random.chance(20);
  if (add.by_investor && random.chance(50)) add.terms.leverage_max = Ratio::whole(1);
  if (random.chance(30))
    world.submit_without_admission(add);
  else
    world.command(add);
}

void change_subscription(World& world, Random& random) {
  ChangeSubscription change;
  change.key = world.next_key();
  change.subscription = some_subscription(world, random);
  change.investor = some_owner(world, random, change.subscription);
  change.terms = some_terms(random);
  change.terms.active = random.chance(65);
  change.entry = some_entry(random);
  change.by_investor = random.chance(55);
  if (random.chance(25))
    change.loss_limit =
        multiple_of(fraction_of(subscription_equity(world, change.subscription), 85 + random.below(17), 100), one_cent);
  if (random.chance(75)) {
    using enum SubscriptionField;
    const std::array common{leverage_max, risk_fraction, active, active};
    change.only = {change.loss_limit ? loss_limit : random.one_of(common)};
    if (random.chance(30)) change.only->push_back(static_cast<SubscriptionField>(random.below(static_cast<int>(loss_limit) + 1)));
  }
  world.command(change);
}

void allot_capital(World& world, Random& random) {
  const SubscriptionId subscription = some_subscription(world, random);
  const InvestorId investor = some_owner(world, random, subscription);
  world.command(
      AllotCapital{world.next_key(), investor, subscription, amount_around(random, statement_for(world, investor).unallotted)});
}

void release_capital(World& world, Random& random) {
  const SubscriptionId subscription = some_subscription(world, random);
  const InvestorId investor = some_owner(world, random, subscription);
  world.command(
      ReleaseCapital{world.next_key(), investor, subscription, amount_around(random, subscription_equity(world, subscription))});
}

// Sends an earlier command again, sometimes with another amount under the same key.
void repeat_command(World& world, Random& random) {
  if (world.commands().empty()) return;
  Message command = random.one_of(world.commands());
  if (auto* in = get_if<DepositFunds>(&command); in && random.chance(40)) in->amount += one_cent;
  if (auto* out = get_if<WithdrawFunds>(&command); out && random.chance(40)) out->amount += one_cent;
  world.command(std::move(command));
}

}  // namespace

// Columns: name, relative frequency, which scenarios use the step, the message types that it covers, and its function.
std::vector<Generator> investor_generators() {
  return {
      {"deposit", 5, Usage::always, {"DepositFunds"}, deposit},
      {"withdraw", 12, Usage::always, {"WithdrawFunds"}, withdraw},
      {"crash during a payout", 2, Usage::sometimes, {}, crash_during_payout},
      {"withdraw everything", 1, Usage::sometimes, {"WithdrawFunds"}, withdraw_everything},
      {"cancel a withdrawal", 3, Usage::always, {"CancelWithdrawal"}, cancel_withdrawal},
      {"add a subscription", 3, Usage::always, {"AddSubscription"}, add_subscription},
      {"change a subscription", 8, Usage::sometimes, {"ChangeSubscription"}, change_subscription},
      {"allot", 6, Usage::always, {"AllotCapital"}, allot_capital},
      {"release", 4, Usage::sometimes, {"ReleaseCapital"}, release_capital},
      {"repeat a command", 4, Usage::sometimes, {}, repeat_command},
  };
}

}  // namespace tally::account_simulation
