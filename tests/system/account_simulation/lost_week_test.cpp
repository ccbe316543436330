// Random weeks that a restored backup loses. The week itself is the oracle: the operator copies its payments, and either copies
// its allocations or confirms the proposed ones.
#include <numeric>
#include <random>

#include "actors/investor/invariants.hpp"
#include "actors/subscription/invariants.hpp"
#include "node/account/admission/lost_fill_shares.hpp"
#include "node/client/lost_owners.hpp"
#include "tests/actors/treasury/plans/restored_account.hpp"
#include "tests/persistence/simulation/seeds.hpp"

using namespace tally;

namespace {

class LostWeek : public account::RestoredAccount {
 public:
  explicit LostWeek(std::uint64_t seed) : RestoredAccount(seed % 2 == 0 ? 0 : 1'000), random_(seed) {
    PlanPart held = part("A", "0.5");
    held.source = {};
    if (draw(2) == 0) change({held, draw(2) == 0 ? rotation("0.4") : part("B", "0.4")});
    rebalance();
    back_up();
    for (int day = 0; day < 6; ++day) play_day();
  }

  void check_recovery(bool as_proposed) {
    const auto expected = positions_and_cash();
    const InvestorAmounts lost_equities = equities();
    const std::vector<FillSplit> splits = rig.all<FillSplit>();
    const std::size_t trades = rig.venue.execution_count();
    restore();
    for (const auto& [name, amount, date] : payments_) REQUIRE(record(name, amount, date) == "");
    std::map<SubscriptionId, Quantity> errors;  // of the positions so far
    for (const LostFill& fill : open_fills()) {
      if (draw(6) == 0) restart();
      ResolveDrift command{key(), ada, fill.number, "restore", {}, {}};
      const BatchId batch = rig.venue.orders().at(fill.order).command.batch;
      for (const SplitRow& row : std::ranges::find(splits, batch, &FillSplit::batch)->rows)
        command.shares.push_back({row.intent.subscription, row.quantity, {}});
      if (AdmissionContext context{&rig.journal(), rig.shard()}; as_proposed) {
        const ProposedOwners owners = propose_owners(fill, {}, context);
        REQUIRE(owners.problem + owners.doubt == "");
        for (const auto* shares : {&std::as_const(command.shares), &owners.shares}) {
          for (const DriftShare& share : *shares)
            report_ += std::string(share.subscription.text()) + '=' + share.quantity->text() + ' ';
          report_ += shares == &owners.shares ? "\n" : "-> ";
        }
        std::map<SubscriptionId, Quantity> before = errors;
        for (const DriftShare& share : command.shares) errors[share.subscription] += *share.quantity;
        for (const DriftShare& share : owners.shares) errors[share.subscription] -= *share.quantity;
        INFO(report_);
        // A rebalance depends on lost quotes. Four shares are a twentieth of the smallest investor's equity.
        const bool is_rebalance = rebalance_days_.contains(fill.at.ns / ns_per_day);
        for (const auto& [name, error] : errors)
          CHECK(abs(error) <= (is_rebalance ? Quantity::whole(4) : abs(before[name]) + Quantity::whole(1)));
        command.shares = owners.shares;
      }
      REQUIRE(run(command) == "");
    }
    reconcile();
    pass(60);
    INFO(report_);
    CHECK_FALSE(is_on_hold());
    CHECK(rig.venue.execution_count() == trades);
    CHECK((as_proposed || positions_and_cash() == expected));
    for (const auto& [investor, equity] : equities()) {
      CAPTURE(investor.text(), equity.text(), lost_equities.at(investor).text());
      CHECK(abs(equity - lost_equities.at(investor)) <= Money::whole(20));
    }
    check_capital(positions_and_cash() == expected ? one_cent : Money::whole(105));
    check_settled();
  }

 private:
  std::int64_t draw(std::uint64_t count) { return static_cast<std::int64_t>(random_() % count); }

  void play_day() {
    wait_seconds(86'400);
    for (const char* product : {"A", "B"}) move(product, std::to_string(95 + draw(11)));
    const char* name = std::array{"bob", "cy", "dee"}.at(static_cast<std::size_t>(draw(3)));
    const std::int64_t action = draw(4);
    if (action == 0) rebalance_days_.insert(rig.now.ns / ns_per_day);
    if (action == 0) return void(rebalance());
    const std::int64_t amount = action == 1 || !knows(InvestorId(name)) ? 8'000 + draw(9'000) : -300 - draw(1'000);
    amount > 0 ? pay_in(name, amount) : pay_out(name, -amount);
    payments_.emplace_back(name, amount, today());
  }

  InvestorAmounts equities() {
    InvestorAmounts amounts;
    for (const auto& [investor, index] : treasury().account_index) {
      amounts[investor] = treasury().accounts[index].cash;
      for (const auto& [product, position] : treasury().accounts[index].positions)
        amounts[investor] += notional(rig.market[product].mark, position, 1);
    }
    return amounts;
  }

  std::vector<std::string> positions_and_cash() {
    std::vector<std::string> rows;
    for (const InvestorAccount& owner : treasury().accounts) {
      std::string& row = rows.emplace_back(std::string(owner.investor.text()) + ' ' + owner.cash.text());
      for (const auto& [product, position] : owner.positions) row.append(" ").append(product.text()).append(position.text());
    }
    return rows;
  }

  // Only commissions can overdraw a subscription, or the price of one estimated share.
  void check_capital(Money overdraft_max) {
    for (const SubscriptionBook& book : treasury().subscriptions) {
      const Subscription::State& state = of(std::string(book.subscription.text()));
      const Investor::State& owner = rig.state<Investor>(state.investor.text());
      Money commissions;
      for (const auto& [name, holding] : owner.holdings) commissions += of(std::string(name.text())).fees;
      CAPTURE(book.subscription.text(), state.cash.text());
      CHECK(std::string(broken_invariant(state)) + std::string(broken_invariant(owner)) == "");
      CHECK(owner.unallotted >= Money{});
      CHECK(state.cash >= -commissions - overdraft_max);
    }
  }

  std::mt19937_64 random_;
  std::set<std::int64_t> rebalance_days_;
  std::string report_;  // the original and the proposed shares of each fill
  std::vector<std::tuple<const char*, std::int64_t, std::string>> payments_;
};

// Three followers whose weights have drifted apart.
class LostPlanTrades : public account::RestoredAccount {
 public:
  explicit LostPlanTrades(std::uint64_t seed) : RestoredAccount(seed % 2 == 0 ? 0 : 1'000), random_(seed) {
    for (const char* name : {"cy", "dee"}) {
      pay_in(name, 8'000 + draw(50'000));
      move_prices();
    }
    back_up();
    wait_seconds(86'400);
  }

  std::int64_t draw(std::uint64_t count) { return static_cast<std::int64_t>(random_() % count); }
  void move_prices() {
    for (const char* product : {"A", "B"}) move(product, std::to_string(80 + draw(41)));
  }
  std::string positions() {
    std::set<std::string> rows;
    for (const SubscriptionBook& book : treasury().subscriptions)
      rows.insert(std::string(book.subscription.text()) + '=' + stake_of(treasury(), book).position.text() + ' ');
    return std::accumulate(rows.begin(), rows.end(), std::string());
  }

  // Ann follows the source of A outside the plan, and risks less than its followers. All are flat in the backup.
  void back_up_with_outsider() {
    signal("A", 0);
    AddSubscription own = subscription("A", 9'000);
    own.terms.risk_fraction = Ratio::parse("0.05");
    REQUIRE(run(own) == "");
    pass(600);
    back_up();
    wait_seconds(86'400);
  }

  // Leaves A flat. A stop ratio of 0.1 then limits its entries to half of their capital.
  void size_by_risk(bool as_group = false) {
    signal("A", 0);
    PlanPart risky = part("A", "0.6");
    risky.terms.risk_fraction = Ratio::parse("0.05");
    if (as_group) risky = {source, {ProductId("A"), ProductId("C")}, risky.weight, risky.terms, 1};
    REQUIRE(change({risky, part("B", "0.4")}) == "");
    REQUIRE(rebalance() == "");
    pass(600);
  }
  // Each order's owners, with their quantities.
  std::map<ClientOrderId, std::map<SubscriptionId, Quantity>> shares_by_order() {
    std::map<ClientOrderId, std::map<SubscriptionId, Quantity>> shares;
    for (const FillSplit& split : rig.all<FillSplit>())
      for (const auto& [name, order] : rig.venue.orders())
        for (const SplitRow& row : split.rows)
          if (order.command.batch == split.batch) shares[name][row.intent.subscription] += row.quantity;
    return shares;
  }

  ProposedOwners proposal(const LostFill& fill, const OwnerChoice& choice = {}) {
    AdmissionContext context{&rig.journal(), rig.shard()};
    return propose_owners(fill, choice, context);
  }

  // Returns whether any division was an estimate.
  bool assign(const OwnerChoice& choice = {}) {
    bool is_estimate = false;
    for (const LostFill& fill : open_fills()) {
      const ProposedOwners planned = proposal(fill, choice);
      REQUIRE(planned.problem + planned.doubt == "");
      ResolveDrift command{key(), ada, fill.number, "restore", {}, {}};
      command.shares = planned.shares;
      REQUIRE(run(command) == "");
      is_estimate = is_estimate || planned.is_estimate;
    }
    CHECK_FALSE(is_on_hold());
    return is_estimate;
  }

 private:
  std::mt19937_64 random_;
};

}  // namespace

TEST_CASE("Lost weeks: after a restore, each investor ends with the same positions and cash, without a trade", "[histories]") {
  const std::uint64_t first = seed_rotation::first_seed();
  const std::uint64_t count =
      simulation::number_from("TALLY_SEED", 0) != 0 ? 1 : simulation::number_from("TALLY_SIMULATION_SEEDS", 8);
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    INFO("Repeat with TALLY_SEED=" << seed);
    for (const bool as_proposed : {false, true}) {
      CAPTURE(as_proposed);
      LostWeek(seed).check_recovery(as_proposed);
    }
  }
}

TEST_CASE("A plan's lost orders get their original shares from the plan alone") {
  const std::uint64_t seed = GENERATE(range(1U, 9U));
  const std::string trade = GENERATE("rebalance", "partial fills", "entry", "reversal", "deposits");
  CAPTURE(seed, trade);
  LostPlanTrades club(seed);
  const std::string date = club.today();
  std::vector<std::pair<const char*, std::int64_t>> deposits;
  if (trade == "rebalance") club.rebalance();
  if (trade == "partial fills") {
    club.unfilled = {"A", "B"};
    club.rebalance();
    for (int round = 0; round < 4; ++round) {
      for (const ClientOrderId& order : club.rig.venue.open_orders())
        club.fill(order, round % 2 == 0 ? Quantity::whole(1) : club.rig.venue.orders().at(order).leaves());
      club.pass(5);
    }
    club.unfilled.clear();
    club.pass(5);
  }
  if (trade == "entry") {
    club.signal("A", 0);
    club.pass(600);
    club.move("A", "90");
    club.signal("A", 1, "0.1");
  }
  if (trade == "reversal") club.signal("A", -1, "0.1");
  if (trade == "deposits") {
    for (const char* name : {"cy", "dee", "eve"}) deposits.emplace_back(name, 5'000 + club.draw(9'000));
    for (const auto& [name, amount] : deposits)
      club.knows(InvestorId(name)) ? club.run(DepositFunds{club.key(), InvestorId(name), Money::whole(amount)})
                                   : club.add(name, amount);
    for (const auto& [name, amount] : deposits) *club.balance += Money::whole(amount);
    club.reconcile();
  }
  const auto expected = club.positions();
  club.restore();
  for (const auto& [name, amount] : deposits) REQUIRE(club.record(name, amount, date) == "");
  CHECK_FALSE(club.assign());
  CHECK(club.positions() == expected);
}

TEST_CASE("A source's lost orders get their original shares, inside and outside the plan") {
  const std::string option = GENERATE("none", "source", "plan");
  const std::string trade = GENERATE("entry", "partial fills", "exit", "reversal");
  CAPTURE(option, trade);
  LostPlanTrades club(2);
  club.back_up_with_outsider();
  if (trade == "partial fills") club.unfilled = {"A"};
  club.signal("A", 1, "0.1");
  for (const ClientOrderId& order : club.rig.venue.open_orders()) {
    for (int round = 0; round < 3; ++round) club.fill(order, Quantity::whole(7));
    club.fill(order, club.rig.venue.orders().at(order).leaves());
  }
  club.unfilled.clear();
  club.pass(600);
  REQUIRE(club.position("A") != "0");
  const auto direction = static_cast<std::int8_t>(trade == "exit" ? 0 : trade == "reversal" ? -1 : 1);
  if (direction != 1) {
    club.back_up();
    club.signal("A", direction, "0.1");
  }
  const auto expected = club.positions();
  club.restore();
  club.signal("A", direction, "0.1");
  for (const InvestorId investor : {club.ann, club.bob})
    CHECK(club.proposal(club.open_fills().front(), {.investor = investor}).problem.contains("Other investors would have traded"));
  CHECK_FALSE(club.assign(option == "source" ? OwnerChoice{.source = club.source}
                          : option == "plan" ? OwnerChoice{.plan = club.main}
                                             : OwnerChoice{}));
  CHECK(club.positions() == expected);
}

TEST_CASE("Neither a reversal nor an exit in two fills is taken for a lost rebalance") {
  const bool reverses = GENERATE(false, true);
  CAPTURE(reverses);
  LostPlanTrades club(2);
  club.move("B", "140");
  club.back_up_with_outsider();
  club.unfilled = {"B"};
  club.signal("B", reverses ? -1 : 0, "0.1");
  const ClientOrderId order = club.rig.venue.open_orders().at(0);
  if (!reverses) club.fill(order, Quantity::whole(7));
  club.fill(order, club.rig.venue.orders().at(order).leaves());
  club.wait_seconds(86'400);
  club.signal("A", 1, "0.1");
  const auto expected = club.positions();
  club.restore();
  club.signal("A", 1, "0.1");
  club.assign();
  CHECK(club.positions() == expected);
}

TEST_CASE("An exit that needed a second order is not taken for a lost rebalance") {
  LostPlanTrades club(2);
  club.move("B", "140");
  club.back_up_with_outsider();
  club.unfilled = {"B"};
  club.signal("B", 0, "0.1");
  const ClientOrderId order = club.rig.venue.open_orders().at(0);
  club.fill(order, Quantity::whole(7));
  club.unfilled.clear();
  club.submit(club.rig.venue.cancel(order, club.rig.now));
  club.pass(120);
  REQUIRE(club.rig.venue.position(ProductId("B")) == Quantity{});
  club.wait_seconds(86'400);
  club.signal("A", 1, "0.1");
  const auto expected = club.positions();
  club.restore();
  club.signal("A", 1, "0.1");
  REQUIRE(club.run(club.assignment(club.open_fills().front(), "bob")) == "");
  club.assign();
  CHECK(club.positions() == expected);
}

TEST_CASE("A plan's lost orders get their original shares, whatever the source has signalled since") {
  const std::uint64_t seed = GENERATE(1U, 2U, 3U);
  const bool is_entry_lost = GENERATE(false, true);
  const bool is_short = GENERATE(false, true);
  const auto direction = static_cast<std::int8_t>(is_short ? -1 : 1);
  const std::string since = GENERATE("lost exit", "exit", "reversal", "round trip", "other stop");
  CAPTURE(seed, is_entry_lost, is_short, since);
  LostPlanTrades club(seed);
  club.size_by_risk(seed == 3);
  if (is_entry_lost) club.back_up();
  club.wait_seconds(86'400);
  club.signal("A", direction, "0.1");
  club.pass(5);
  if (!is_entry_lost) club.back_up();
  club.wait_seconds(86'400);
  club.move("A", "70");
  REQUIRE(club.rebalance() == "");
  club.wait_seconds(86'400);
  const std::string date = club.today();
  club.pay_in("eve", 20'000);
  club.wait_seconds(86'400);
  if (since == "lost exit") club.signal("A", 0);
  const auto original = club.shares_by_order();

  club.restore();
  if (since != "other stop") club.signal("A", static_cast<std::int8_t>(since == "reversal" ? -direction : 0), "0.25");
  if (since == "round trip" || since == "other stop") {
    if (since == "other stop") club.signal("A", direction, "0.1");
    club.signal("A", direction, "0.25");
  }
  REQUIRE(club.record("eve", 20'000, date) == "");
  const std::vector<LostFill> fills = club.open_fills();
  REQUIRE(fills.size() >= 4);
  std::set<ProductId> estimated;  // a later trade inherits the error
  for (const LostFill& fill : fills) {
    CAPTURE(fill.product.text(), fill.quantity.text());
    club.reconcile();  // an assignment may have led to an exit
    const ProposedOwners planned = club.proposal(fill);
    REQUIRE(planned.problem + planned.doubt == "");
    if (planned.is_estimate) estimated.insert(fill.product);
    std::map<SubscriptionId, Quantity> errors = original.at(fill.order);
    for (const DriftShare& share : planned.shares) errors[share.subscription] -= *share.quantity;
    for (const auto& [name, error] : errors) {
      CAPTURE(name.text(), error.text(), planned.is_estimate);
      CHECK(abs(error) <=
            Quantity::whole(is_entry_lost && estimated.contains(fill.product) ? 1 : 0));  // its stop ratio is lost too
    }
    ResolveDrift command{club.key(), club.ada, fill.number, "restore", {}, {}};
    command.shares = planned.shares;
    REQUIRE(club.run(command) == "");
  }
}

TEST_CASE("A lost purchase for a source that is flat now is still in doubt while a payment is missing") {
  const bool is_entry_lost = GENERATE(false, true);
  LostPlanTrades club(2);
  club.size_by_risk();
  if (is_entry_lost) club.back_up();
  club.wait_seconds(86'400);
  club.signal("A", 1, "0.1");
  if (!is_entry_lost) club.back_up();
  club.wait_seconds(86'400);
  club.pay_in("eve", 40'000);
  club.restore();
  club.signal("A", 0);
  if (!is_entry_lost) CHECK(club.proposal(club.open_fills().front()).doubt.contains("Reconcile first"));
  club.reconcile();
  std::string refusal;
  for (const LostFill& fill : club.open_fills()) {
    if (fill.product != ProductId("A")) continue;
    const ProposedOwners planned = club.proposal(fill);
    refusal = planned.doubt;
    ResolveDrift command{club.key(), club.ada, fill.number, "restore", {}, {}};
    command.shares = planned.shares;
    if (refusal.empty()) REQUIRE(club.run(command) == "");
  }
  CAPTURE(is_entry_lost, refusal);
  CHECK(refusal.contains("40,000.00 EUR more"));
}

TEST_CASE("The other options also find the owners after the source has left its direction during the hold") {
  const std::string option = GENERATE("source", "investor", "pro rata");
  const bool returns = GENERATE(false, true);
  CAPTURE(option, returns);
  LostPlanTrades club(2);
  club.size_by_risk();
  club.back_up();
  club.signal("A", 1, "0.1");
  club.pass(600);
  if (option != "source") club.back_up();
  const std::string date = club.today();
  if (option == "investor") club.pay_in("eve", 20'000);
  if (option == "pro rata") club.signal("A", 0);
  const auto original = club.shares_by_order();
  club.restore();
  club.signal("A", -1, "0.25");
  if (returns) club.signal("A", 1, "0.25");
  if (option == "investor") REQUIRE(club.record("eve", 20'000, date) == "");
  const std::vector<LostFill> fills = club.open_fills();
  const LostFill fill = *std::ranges::find(fills, ProductId("A"), &LostFill::product);
  AdmissionContext context{&club.rig.journal(), club.rig.shard()};
  if (option == "investor") {
    CHECK(club.proposal(fill, {.investor = InvestorId("eve")}).problem == "");
    return;
  }
  std::map<SubscriptionId, Quantity> shares;
  for (const DriftShare& share :
       option == "source" ? club.proposal(fill, {.source = club.source}).shares : pro_rata_shares(fill, {}, context))
    shares[share.subscription] = *share.quantity;
  CHECK(shares == original.at(fill.order));
}

TEST_CASE("A lost entry is in doubt while one of its owners is missing") {
  LostPlanTrades club(2);
  club.back_up_with_outsider();
  const std::string date = club.today();
  club.pay_in("eve", 40'000);
  club.signal("A", 1, "0.1");
  club.restore();
  club.signal("A", 1, "0.1");
  const auto fills = club.open_fills();
  const LostFill fill = *std::ranges::find(fills, ProductId("A"), &LostFill::product);
  CHECK(club.proposal(fill).doubt.contains("40,000.00 EUR more"));
  REQUIRE(club.record("eve", 40'000, date) == "");
  CHECK(club.proposal(fill).shares.size() == 5);
}

TEST_CASE("A lost sale is in doubt while a payout is missing, however small its sale") {
  const std::int64_t amount = GENERATE(300, 7'000);
  LostPlanTrades club(2);
  club.rebalance();
  club.back_up();
  club.wait_seconds(86'400);
  club.pay_out("dee", amount);  // which the operator does not record
  club.restore();
  const LostFill fill = club.open_fills().front();
  CHECK(club.proposal(fill, {.plan = PlanId("other")}).problem.contains("a plan named other"));
  CHECK(club.proposal(fill).doubt.contains("EUR less"));
}
