// Random steps of the account simulation that import investors with existing holdings, close investors' accounts, and write off
// their debts. The oracle is the simulation's independent ledger.
#include "actors/treasury/payouts/reserves.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/investor/first_deposit.hpp"
#include "node/views/statements/reports.hpp"
#include "tests/system/account_simulation/accounting_world.hpp"
#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {
namespace {

// Adds an imported lot to the broker's positions, and returns the equity that it adds, in dollars. The model broker books a
// future against cash at its full notional, so a future adds none.
Money deliver_to_broker(AccountingWorld& world, const OpeningRow& lot) {
  const Money value = traded_value(lot.product, world.broker().price(lot.product), lot.quantity);
  const bool margined = accounting_universe().definition(lot.product).margin.has_value();
  world.broker().book(lot.product, lot.quantity, margined ? -value : Money{});
  return margined ? Money{} : lot.product == euro_share ? world.oracle().in_dollars(value) : value;
}

std::vector<OpeningRow> some_opening_lots(AccountingWorld& world, InvestorId investor, Random& random) {
  std::vector<OpeningRow> lots;
  for (const ProductId product : {acme, euro_share, future, beta_call}) {
    const std::int64_t side = product == acme && random.chance(30) ? -1 : 1;
    for (std::int64_t count = random.below(3); count > 0 && !world.oracle().has_ended(product); --count) {
      OpeningRow& lot = lots.emplace_back(OpeningRow{investor, {}, {}, product});
      lot.quantity = Quantity::whole(accounting_universe().definition(product).contract ? 1 : side * (1 + random.below(40)));
      lot.cost = fraction_of(world.broker().price(product), 50 + random.below(100), 100);
      lot.opened_at = accounting_start + -random.below(900) * ns_per_day;
    }
  }
  return lots;
}

// Has a second operator approve the import if it needs that. Returns whether the import is booked.
bool approve_import(AccountingWorld& world, const ImportBalances& command, Random& random) {
  if (!world.newest_manual_transfer() || world.newest_manual_transfer()->key != command.key) return true;
  const std::uint64_t number = world.newest_manual_transfer()->number;
  const InvestorId investor = command.rows.front().investor;
  if (random.chance(20)) world.command(CancelTransfer{world.next_key(), command.by, number});
  world.command(command);
  world.command(AdvanceTransfer{world.next_key(), command.by, number});
  if (world.oracle().investors().contains(investor))
    violate("an import waits for a second operator", investor, "was booked by one");
  return world.command(AdvanceTransfer{world.next_key(), OperatorId("import-approver"), number});
}

void import_newcomer(AccountingWorld& world, Random& random) {
  world.fill_and_deliver();
  world.publish_all_prices();
  ImportBalances command{world.next_key(), universe().operator_name, {}};
  const InvestorId investor("n" + word(command.key));
  const std::vector<OpeningRow> lots = some_opening_lots(world, investor, random);
  const Money cash = Money::whole(40'000) + some_amount(random, 9'000);
  const Money euros = Money::whole(random.below(3) * 500 - 500);
  command.rows = lots;
  command.rows.insert(command.rows.end(), {{investor, cash}, {investor, euros, euro}});

  ImportBalances invalid = command;
  invalid.key = world.next_key();
  invalid.rows.push_back({InvestorId("other"), -cash});
  if (world.command(invalid) || world.oracle().investors().contains(investor))
    violate("opening balances are booked completely or not at all", investor, "was booked from an invalid table");
  if (!world.command(command) || !approve_import(world, command, random)) return;

  Money in_kind = world.oracle().in_dollars(euros);
  for (const OpeningRow& lot : lots) in_kind += deliver_to_broker(world, lot);
  world.broker().book(euro_share, {}, euros);
  world.broker().book({}, {}, -in_kind);  // the broker booked the whole deposit as cash
  world.command(command);
  if (abs(world.oracle().equity(investor) - cash - in_kind) > conversion_tolerance)
    violate("an investor opens with the value of their holdings", investor, "has", world.oracle().equity(investor));
  const ReturnsReport report = returns_report({&world.journal(), universe().account.symbol()}, investor, "all");
  if (report.investors.front().returns.time_weighted != Ratio{}) violate("returns start at zero", "those of", investor, "do not");
  if (world.command(DepositFunds{first_deposit_key(command.key), investor, cash}))
    violate("a first deposit never credits an existing investor", investor, "was credited");
  world.reconcile();
  world.log().coverage.count("opening balances checked");
}

// The fees that other investors have paid to this one since the closing. A later payout includes them.
Money fees_earned_since_closing(const AccountingWorld& world, InvestorId investor, Offset from) {
  Money earned;
  for (const EntryPtr& entry : world.journal().read(universe().account.symbol(), from, 100'000))
    for (const Event& event : entry->events) {
      if (const auto* done = get_if<InvestorClosed>(&event.body); done && done->investor == investor) earned = {};
      if (const auto* cash = get_if<CashAttributed>(&event.body))
        for (const CashRow& row : cash->rows) earned += row.investor == investor && row.earned ? row.cash : Money{};
    }
  return earned;
}

constexpr Money leaver_dust_max = Money::whole(20);  // parts of lots remain

void check_closed(AccountingWorld& world, InvestorId investor, Money earned, Money paid) {
  constexpr std::string_view invariant = "a closed investor keeps no position, currency debt or free cash";
  Money spendable = world.oracle().equity(investor);  // a fraction of a euro cannot be sold, because it is below the pair's lot
  for (const auto& [id, holding] : world.oracle().subscriptions())
    if (holding.investor == investor && holding.euros > Money{} && holding.euros < Money::whole(1))
      spendable -= world.oracle().in_dollars(holding.euros);
  for (const auto& [id, holding] : world.oracle().subscriptions()) {
    if (holding.investor != investor) continue;
    if (abs(holding.position) >= accounting_universe().definition(holding.product).lot)
      violate(invariant, id, "holds", holding.position);
    const bool can_buy_a_euro = spendable >= world.oracle().in_dollars(Money::whole(1));
    const bool is_covered_dust = (holding.euros > -one_cent || !can_buy_a_euro) &&
                                 (paid == Money{} ||  // a correction after an earlier closing may have used up the cover
                                  world.oracle().equity(investor) >= world.oracle().in_dollars(-holding.euros));
    if (holding.euros < Money{} && !is_covered_dust) violate(invariant, id, "has euros of", holding.euros);
  }
  const auto is_insolvent = [&](const auto& other) { return world.oracle().equity(other.first) < Money{}; };
  const Money remaining = world.oracle().equity(investor) - world.oracle().receivables(investor) - earned;
  if (remaining > leaver_dust_max && std::ranges::none_of(world.oracle().investors(), is_insolvent))
    violate(invariant, investor, "is left with", remaining);
  world.log().coverage.count("closed investor checked");
}

// A reserve that its owner cannot cover, as after a write-off, is held back from the others until it is released.
void release_uncovered_reserves(AccountingWorld& world) {
  for (const auto& [owner, reserve] : reserves_of(world.node().state<Treasury>(world.node().shard()), world.now())) {
    if (reserve - world.oracle().equity(owner) < Money::whole(1)) continue;
    world.command(ReleaseReserve{world.next_key(), universe().operator_name, owner});
    world.reconcile();
    for (int round = 0; round < 4; ++round) world.fill_and_deliver();
  }
}

// Sometimes the closure is still in progress during later steps.
void close_investor(AccountingWorld& world, InvestorId investor, Random& random) {
  const Symbol account = universe().account.symbol();
  const Offset from = world.journal().end(account) + 1;
  world.publish_all_prices();
  if (!world.command(CloseInvestor{world.next_key(), universe().operator_name, investor}) || random.chance(30)) return;
  std::optional<Money> paid;
  for (int round = 0; round < 4 && !paid; ++round) {
    world.fill_and_deliver();
    for (const EntryPtr& entry : world.journal().read(account, from, 100'000))
      for (const Event& event : entry->events)
        if (const auto* done = get_if<InvestorClosed>(&event.body); done && done->investor == investor) paid = done->paid;
  }
  if (!paid) return;
  if (world.command(ReleaseReserve{world.next_key(), universe().operator_name, investor})) {
    for (int round = 0; round < 4; ++round) world.fill_and_deliver();
    if (world.oracle().equity(investor) > leaver_dust_max) {  // after a recent fee, the payout waits for the next reconciliation
      world.reconcile();
      for (int round = 0; round < 4; ++round) world.fill_and_deliver();
    }
  }
  if (world.oracle().equity(investor) > leaver_dust_max) release_uncovered_reserves(world);
  check_closed(world, investor, fees_earned_since_closing(world, investor, from), *paid);
}

void close_some_investor(AccountingWorld& world, Random& random) {
  const auto& investors = world.oracle().investors();
  if (!investors.empty()) close_investor(world, std::next(investors.begin(), random.below(std::ssize(investors)))->first, random);
}

// Three members own 30 shares in tenths. Some follow the plan, and then one may leave or withdraw nearly everything.
void import_club(AccountingWorld& world, Random& random) {
  world.fill_and_deliver();
  world.publish_all_prices();
  if (world.oracle().has_ended(acme)) return;
  ImportBalances command{world.next_key(), universe().operator_name, {}};
  std::int64_t tenths_left = 300;
  for (const char* name : {"p", "q", "r"}) {
    const std::int64_t tenths = command.rows.size() == 2 ? tenths_left : 1 + random.below(120);
    tenths_left -= tenths;
    command.rows.push_back({InvestorId(name + word(command.key)), Money::whole(random.chance(50) ? 0 : random.below(200)), "",
                            acme, fraction_of(Quantity::whole(1), tenths, 10), world.broker().price(acme), accounting_start});
  }
  if (!world.command(command) || !approve_import(world, command, random)) return;
  for (const OpeningRow& lot : command.rows) world.broker().book({}, {}, -deliver_to_broker(world, lot));
  world.reconcile();
  for (const OpeningRow& lot : command.rows)
    if (random.chance(70)) world.command(FollowPlan{world.next_key(), universe().operator_name, lot.investor, PlanId("main")});
  const InvestorId seller = random.one_of(command.rows).investor;
  if (const std::int64_t dice = random.below(100); dice < 40) {
    close_investor(world, seller, random);
  } else if (dice < 70) {
    const Money amount = whole_units(fraction_of(world.oracle().equity(seller), 98, 100), one_cent).whole;
    world.command(WithdrawFunds{world.next_key(), seller, amount, true});
  }
}

// Creates an investor, usually charges them more than they have, and checks the write-off of the debt.
void write_off_debtor(AccountingWorld& world, Random& random) {
  world.fill_and_deliver();
  world.publish_all_prices();
  if (!world.is_idle() || !world.try_reserve_fact_time(FactKind::account_charge, {}, ns_per_day)) return;
  const InvestorId debtor("d" + word(world.next_key()));
  world.command(DepositFunds{world.next_key(), debtor, Money::whole(10)});
  AccountFact charge{.kind = FactKind::account_charge, .effective_at = world.now() + 1, .investor = debtor};
  charge.broker_amount = -Money::whole(5 + random.below(900));
  world.broker().book({}, {}, *charge.broker_amount);
  world.book(charge, true);
  const Money total = world.oracle().total_equity(), owed = -world.oracle().equity(debtor);
  const WriteOffShortfall command{world.next_key(), universe().operator_name, debtor, "cannot be collected"};
  if (!world.command(command)) return;
  if (world.newest_manual_transfer() && world.newest_manual_transfer()->key == command.key)
    world.command(AdvanceTransfer{world.next_key(), OperatorId("write-off-approver"), world.newest_manual_transfer()->number});
  world.command(command);
  if (owed <= Money{} || world.oracle().total_equity() != total || (total > owed && world.oracle().equity(debtor) != Money{}))
    violate("a write-off moves exactly the shortfall to the other investors", debtor, "owed", owed, "and has",
            world.oracle().equity(debtor));
}

}  // namespace

// Columns: name, relative frequency, the message types that the step covers, and its function.
std::vector<AccountingGenerator> lifecycle_generators() {
  return {{"import opening balances", 2, {"ImportBalances"}, import_newcomer},
          {"close an investor", 2, {"CloseInvestor", "ReleaseReserve"}, close_some_investor},
          {"write off a shortfall", 1, {"WriteOffShortfall"}, write_off_debtor},
          {"import a club", 0, {}, import_club}};
}

}  // namespace tally::account_simulation
