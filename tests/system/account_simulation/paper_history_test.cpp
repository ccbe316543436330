// The first weeks at a paper account: self-tests, newcomers whom another investor funds, and after-hours quotes beyond the stops.
#include "actors/host/deterministic/verify.hpp"
#include "actors/programs.hpp"
#include "actors/rules/payments/paper_funding.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/formats.hpp"
#include "node/account/marks/broker_prices.hpp"
#include "node/core/command_intake.hpp"
#include "node/operations/operator_tasks.hpp"
#include "tests/persistence/simulation/seeds.hpp"
#include "tests/support/catch.hpp"
#include "tests/system/account_simulation/generators.hpp"
#include "tests/system/account_simulation/paper_broker.hpp"

using namespace tally;
using namespace tally::account_simulation;

namespace {

constexpr std::int64_t night_ns = 16 * 3'600 * ns_per_s;

// Everybody follows a plan with 60 % in the stock and 30 % in the coin. Each product has its own signal source, with stops.
class PaperHistory {
 public:
  PaperHistory(std::uint64_t seed, HistoryLog& log) : random_(seed), log_(log), queues_orders_(seed % 2 == 0) {}

  void run() {
    open_account();
    for (int steps = 0; steps < 24; ++steps) {
      const std::int64_t kind = random_.below(10);
      if (kind < 2)
        run_selftest();
      else if (kind < 4)
        fund(record_deposit());
      else if (kind < 6)
        pass_night();
      else if (kind < 9)
        signal(any_product(), random_.chance(70));
      else
        fall_through_stop();
      check_at_rest();
      for (auto& [product, price] : broker_.prices) price = moved(price, 995 + random_.below(11));
      advance(3'600 * ns_per_s);
      publish_prices();
    }
    if (verify_replay(account_program(), node_.journal(), node_.shard(), checked_through_).first)
      violate("a replay makes the same decisions", "at a paper account");
  }

  // The first investor funds a deposit as large as her equity, which the fees of her sales then reduce.
  void check_short_funding() {
    open_account();
    signal(broker_.stock, true);
    const Funding funding{first_, InvestorId("bob"), multiple_of(equity(books().at(first_)), Money::whole(1)) - Money::whole(1)};
    send(FollowPlan{key(), by_, funding.depositor, plan_, funding.amount});
    reconcile();
    allows_warnings_ = true;
    send(withdrawal_for(funding));
    advance(120 * ns_per_s);
    const std::vector<HealthProblem> open = tasks();
    CHECK(std::ranges::count(open,
                             "No pending deposit has this amount, so nothing was funded. Give it back with "
                             "`tally undo withdrawal 1 --reason 'not funded'`.",
                             &HealthProblem::remedy) == 1);
    send(ReverseBooking{key(), by_, BookingKind::withdrawal, 1, "not funded"});
    send(ReverseBooking{key(), by_, BookingKind::deposit, 2, "too large"});
    check_at_rest();
  }

 private:
  struct Holdings {
    Money cash;
    boost::container::flat_map<ProductId, Quantity> positions;
    bool operator==(const Holdings&) const = default;
  };
  using Books = std::map<InvestorId, Holdings>;
  struct Funding {
    InvestorId payer, depositor;
    Money amount;
  };

  static Price moved(Price price, std::int64_t per_mille) {
    return multiple_of(fraction_of(price, per_mille, 1'000), Price::parse("0.01"));
  }
  IdempotencyKey key() { return IdempotencyKey("k" + std::to_string(++key_count_)); }
  const ProductDefined& any_product() { return random_.one_of(names_.products); }
  void reconcile() { send(RequestReconciliation{key(), "operator"}); }
  void signal(const ProductDefined& defined, bool is_long) {
    const Direction direction{static_cast<std::int8_t>(is_long)};
    send(SendSignal{key(), SignalSourceId(defined.product.symbol()), defined.product, direction, Ratio::parse("0.05")});
    advance(30 * ns_per_s);
  }

  Books books() {
    Books all;
    for (const InvestorAccount& account : node_.state<Treasury>(node_.shard()).accounts)
      all[account.investor] = {account.cash, account.positions};
    return all;
  }
  Money equity(const Holdings& holdings) const {
    Money sum = holdings.cash;
    for (const auto& [product, position] : holdings.positions) sum += notional(broker_.prices.at(product), position);
    return sum;
  }

  // ---- steps

  void open_account() {
    node_.submit(ShardStarted{"node", "simulation", now_, 0, newest_rules});
    node_.submit(AccountConfigured{names_.account, VenueId("broker"), "USD", one_cent});
    SetPlan offer{key(), by_, {plan_, {}}};
    SetInstructions instructions{key(), by_};
    for (const ProductDefined& defined : names_.products) {
      node_.submit(defined);
      const SignalSourceId source(defined.product.symbol());
      const Ratio weight = Ratio::parse(defined.product == broker_.stock.product ? "0.6" : "0.3");
      offer.plan.parts.push_back({source, {defined.product}, weight, {Ratio::whole(1), Ratio::whole(1), {}, {}, false, true}});
      instructions.stops.push_back({source, Ratio::whole(1)});
    }
    publish_prices();
    send(ChangeLimits{key(), by_, generous_limits()});
    send(std::move(instructions));
    send(std::move(offer));
    send(FollowPlan{key(), by_, first_, plan_, broker_.cash});
    broker_.run_selftest(any_product(), random_, now_);  // between `tally init` and the first start
    is_connected_ = true;
    restart();
    send(VenueConnected{VenueId("broker"), "", true, now_});
    report_market(true);
    reconcile();
    check_at_rest();
  }

  void run_selftest() {
    const ProductDefined& tested = any_product();
    if (broker_.position(tested.product) != Quantity{}) signal(tested, false);
    Books expected = books();
    const Money cash = broker_.cash;
    broker_.run_selftest(tested, random_, now_);
    node_.restart(random_.chance(50));
    if (random_.chance(50)) node_.crash_after(1 + random_.below(12));
    send(ShardStarted{"node", "simulation", now_, 0, newest_rules});
    if (random_.chance(50)) broker_.post_selftest_fee(fraction_of(one_cent, 1 + random_.below(5), 1), now_);
    reconcile();
    node_.cancel_crash();
    expected.at(first_).cash += broker_.cash - cash;
    if (books() != expected) violate("the first investor alone bears a self-test, exactly once", tested.product);
    if (expected.size() > 1) log_.note("self-test beside other investors");
  }

  Funding record_deposit() {
    const Books before = books();
    std::vector<InvestorId> investors;
    for (const auto& [investor, holdings] : before) investors.push_back(investor);
    Funding funding{random_.one_of(investors), random_.one_of(investors), {}};
    funding.amount = multiple_of(fraction_of(equity(before.at(funding.payer)), 5 + random_.below(45), 100), one_cent);
    const std::size_t fills = broker_.fills();
    if (funding.depositor == funding.payer) {
      funding.depositor = InvestorId("newcomer" + std::to_string(investors.size()));
      send(FollowPlan{key(), by_, funding.depositor, plan_, funding.amount});
    } else {
      send(DepositFunds{key(), funding.depositor, funding.amount});
    }
    reconcile();
    advance(30 * ns_per_s);
    if (broker_.fills() != fills) violate("an unfunded deposit buys nothing", funding.depositor);
    return funding;
  }

  WithdrawFunds withdrawal_for(const Funding& funding) {
    return {key(), funding.payer, funding.amount, true, one_cent, by_, paper_payee(funding.depositor)};
  }

  // Trades cost only their fees, because the prices stand still. `before` includes the recorded deposit.
  void check_funded(const Funding& funding, const Books& before, Money account_equity) {
    constexpr std::string_view invariant = "a funding moves exactly its amount, and each side pays only its own fees";
    Money fees;
    for (const auto& [investor, holdings] : books()) {
      const Money cost = equity(before.at(investor)) - equity(holdings) - (investor == funding.payer ? funding.amount : Money{});
      const bool takes_part = investor == funding.payer || investor == funding.depositor;
      if (takes_part ? cost != commissions_[investor] : holdings != before.at(investor)) violate(invariant, investor, cost);
      fees += cost;
    }
    if (fees != account_equity - equity_at_broker()) violate(invariant, "the investors paid", fees);
    if (books().at(funding.payer).positions != before.at(funding.payer).positions) log_.note("funding with a sale");
  }

  void fund(const Funding& funding) {
    const Books before = books();
    const Money account_equity = equity_at_broker();
    commissions_.clear();
    if (random_.chance(50)) node_.crash_after(1 + random_.below(12));
    send(withdrawal_for(funding));
    advance(120 * ns_per_s);
    node_.cancel_crash();
    send(withdrawal_for(funding), Code::TRANSFER_STATE);  // the operator repeats the command
    check_funded(funding, before, account_equity);
  }

  // The only price of the night is one trade far below the stock's stop. The market opens where it has closed.
  void pass_night() {
    const ProductId stock = broker_.stock.product;
    const std::optional<Funding> funding = random_.chance(40) ? std::optional(record_deposit()) : std::nullopt;
    const Books before = books();
    const Money account_equity = equity_at_broker();
    commissions_.clear();
    const bool has_stop = !broker_.open_orders(stock).empty();
    const std::uint64_t crossings = log_.coverage.of("StopLevelCrossed");
    const MarketClosure night{now_ + ns_per_s, now_ + night_ns};
    advance(ns_per_s);
    report_market(false);
    send(MarketHoursReported{stock, night, now_});
    advance(quote_time(night.closed_at + 1, night.closed_at + 1, night, {}, 0) - now_);
    node_.publish_price(stock, moved(broker_.prices.at(stock), 890), BookState::two_sided);
    for (const MarkCaptured& mark : node_.marks()) send(mark);  // as any command that needs prices would
    if (random_.chance(30)) restart();
    if (funding) send(withdrawal_for(*funding));
    advance(night.opens_at - now_);
    report_market(true);
    publish_prices();
    advance(120 * ns_per_s);
    if (log_.coverage.of("StopLevelCrossed") != crossings || (!funding && books() != before))
      violate("an after-hours quote triggers no stop", stock);
    if (funding) check_funded(*funding, before, account_equity);
    if (has_stop) log_.note(funding ? "funding at night" : "after-hours quote beyond a stop");
  }

  void fall_through_stop() {
    const ProductId product = any_product().product;
    const std::vector<OrderCommanded> stops = broker_.open_orders(product);
    if (stops.empty()) return;
    broker_.prices.at(product) = moved(stops.front().stop, 995);
    publish_prices();
    advance(30 * ns_per_s);
    if (broker_.position(product) != Quantity{}) violate("a price in the session triggers a stop", product);
    log_.note("stop filled");
  }

  // ---- checks

  Money equity_at_broker() const {
    Holdings all{broker_.cash, {}};
    for (const ProductDefined& defined : names_.products) all.positions[defined.product] = broker_.position(defined.product);
    return equity(all);
  }

  std::vector<HealthProblem> tasks() { return account_tasks(node_.mirror().states(), node_.shard(), {}, now_); }

  void check_at_rest() {
    advance(30 * ns_per_s);
    reconcile();
    Holdings sum;
    for (const auto& [investor, holdings] : books()) {
      sum.cash += holdings.cash;
      for (const auto& [product, position] : holdings.positions) sum.positions[product] += position;
    }
    constexpr std::string_view owned = "the investors own the broker's balances, except for the self-tests' dust";
    if (sum.cash != broker_.cash) violate(owned, sum.cash, "of", broker_.cash);
    for (const ProductDefined& defined : names_.products) {
      if (sum.positions[defined.product] != broker_.position(defined.product)) violate(owned, defined.product);
      Quantity resting;
      for (const OrderCommanded& order : broker_.open_orders(defined.product)) resting += order.quantity;
      if (resting != broker_.position(defined.product)) violate("a stop rests for every position", defined.product, resting);
    }
    if (!node_.state<Transfers>(node_.shard()).open.empty()) violate("no transfer stays pending", "at a paper account");
    if (!node_.state<Treasury>(node_.shard()).plans.waiting.empty()) violate("a funded deposit is invested", "under its plan");
    for (const HealthProblem& task : tasks()) violate("no task remains", task.text);
  }

  void check(const Message& event) {
    if (const auto* drift = get_if<DriftDetected>(&event))
      violate("no break appears", drift->product, drift->difference, drift->amount, drift->cause);
    if (const auto* alert = get_if<AlertTriggered>(&event); alert && alert->severity != Severity::info && !allows_warnings_)
      violate("no warning appears", alert->rule, alert->text);
    if (const auto* fill = get_if<FillSplit>(&event))
      for (const SplitRow& row : fill->rows)
        commissions_[row.investor] +=
            abs(fraction_of(notional(fill->price, row.quantity), PaperBroker::fee_millionths, 1'000'000));
    if (const auto* denied = get_if<CommandDenied>(&event)) denial_ = denied->rule;
    if (const auto* settled = get_if<SelftestSettled>(&event); settled && settled->dust > Quantity{}) log_.note("dust");
  }

  // ---- the node

  void report_market(bool is_open) {
    broker_.is_stock_market_open = is_open;
    const ProductDefined& stock = broker_.stock;
    send(InstrumentReported{
        stock.product, names_.account, stock.lot, stock.tick, {}, {}, {}, is_open || queues_orders_, "", now_});
  }

  void publish_prices() {
    broker_.match(now_);
    settle();
    run_feed();
    settle();
  }

  // Internal crosses need a recent mid price.
  void run_feed() {
    for (const auto& [product, price] : broker_.prices)
      if (broker_.is_stock_market_open || product != broker_.stock.product)
        node_.publish_price(product, price, BookState::two_sided);
  }

  void restart() {
    node_.restart(random_.chance(50));
    send(ShardStarted{"node", "simulation", now_, 0, newest_rules});
  }

  void send(Message input, RuleId denial = {}) {
    now_ = now_ + 1'000;
    denial_ = {};
    run_feed();
    submit(std::move(input));
    settle();
    if (denial_ != denial) violate("a command has its expected outcome", denial_, "instead of", denial);
  }

  // The sender repeats an input during which the node has crashed.
  void submit(Message input) {
    log_.record_input(input);
    if (Message admitted = input; node_.admit_input(admitted))
      node_.submit(std::move(admitted));
    else if (is_command(input))
      violate("a command has its expected outcome", "admission refused it");
    if (restart_after_crash()) submit(std::move(input));
  }

  bool restart_after_crash() {
    if (!node_.consume_crash_flag()) return false;
    log_.note("crash");
    node_.submit(ShardStarted{"node", "simulation", now_, 0, newest_rules});
    return true;
  }

  void advance(std::int64_t ns) {
    const Time until = now_ + ns;
    for (auto deadline = node_.next_deadline(); deadline && deadline->at <= until; deadline = node_.next_deadline()) {
      now_ = std::max(now_, deadline->at);
      run_feed();
      node_.run_due_inputs();
      restart_after_crash();
      settle();
    }
    now_ = until;
  }

  void settle() {
    for (;; broker_.reports.pop_front()) {
      for (const EntryPtr& entry : node_.journal().read(node_.shard(), checked_through_ + 1, 1'000'000)) {
        checked_through_ = entry->offset;
        for (const Event& event : entry->events) {
          log_.record_event(event);
          check(event.body);
          if (is_connected_) broker_.perform(event.body, now_);
        }
      }
      node_.report_state_violation();
      if (broker_.reports.empty()) return;
      submit(broker_.reports.front());
    }
  }

  Random random_;
  HistoryLog& log_;
  bool queues_orders_;
  bool is_connected_ = false;
  bool allows_warnings_ = false;
  PaperBroker broker_;
  const OperatorId by_ = universe().operator_name;
  Universe names_{universe().account, by_, {broker_.stock, broker_.coin}, {}, {}, {}, {}, {}};
  const InvestorId first_{"zoe"};  // not the first by name
  const PlanId plan_{"main"};
  Time now_{1'704'153'600 * ns_per_s};
  SimulatedNode node_{now_, names_};
  std::map<InvestorId, Money> commissions_;  // of the present funding
  RuleId denial_;
  Offset checked_through_ = 0;
  std::uint64_t key_count_ = 0;
};

}  // namespace

TEST_CASE("Paper histories: self-tests, funded deposits and after-hours quotes cost nobody else anything", "[histories]") {
  constexpr std::uint64_t seeds_by_default = 12;
  const bool has_one_seed = simulation::number_from("TALLY_SEED", 0) != 0;
  const std::uint64_t first = seed_rotation::first_seed();
  const std::uint64_t count = has_one_seed ? 1 : simulation::number_from("TALLY_SIMULATION_SEEDS", seeds_by_default);
  Coverage coverage;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    HistoryLog log(has_one_seed ? LogDetail::everything : LogDetail::none);
    try {
      PaperHistory(seed, log).run();
      SUCCEED();
    } catch (const Violation& violation) {
      FAIL_CHECK(log.text << violation.invariant << ": " << violation.detail << ". Repeat with TALLY_SEED=" << seed);
    }
    coverage.add(log.coverage);
  }
  if (count < seeds_by_default) return;
  for (const char* situation : {"self-test beside other investors", "dust", "funding with a sale", "funding at night",
                                "after-hours quote beyond a stop", "stop filled", "crash"}) {
    INFO(situation);
    CHECK(coverage.of(situation) >= 1);
  }
}

TEST_CASE("If fees leave a paper funding short, its task says how to give the money back") {
  HistoryLog log(LogDetail::money);
  try {
    PaperHistory(1, log).check_short_funding();
  } catch (const Violation& violation) {
    FAIL(log.text << violation.invariant << ": " << violation.detail);
  }
}

TEST_CASE("A paper funding completes although a purchase's fee has overdrawn a part of its payer's plan") {
  HistoryLog log(LogDetail::money);
  try {
    PaperHistory(1140054, log).run();
  } catch (const Violation& violation) {
    FAIL(log.text << violation.invariant << ": " << violation.detail);
  }
  CHECK(log.coverage.of("WithdrawalSettled") > 0);
}
