// Weeks of trading at a coin exchange that rounds, pays rewards without a report, and takes some fees in a third coin.
#include <deque>

#include "actors/host/deterministic/verify.hpp"
#include "actors/programs.hpp"
#include "messages/formats.hpp"
#include "node/broker/external/report_translation.hpp"
#include "node/views/ledger_export.hpp"
#include "tests/system/account_simulation/generators.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/simulation/seeds.hpp"

using namespace tally;
using namespace tally::account_simulation;

namespace {

const Universe& coin_universe() {
  static const Universe names = [] {
    Universe all = universe();
    all.products = {{ProductId("COIN"), Quantity::parse("0.00000001"), Price::parse("0.1"), 1, one_cent, 0}};
    return all;
  }();
  return names;
}

Money exactly(Quantity quantity) { return notional(Price::whole(1), quantity); }

// The exchange keeps coins with 18 decimals, and truncates its cash to four decimals after each fill.
struct NoisyExchange {
  Money cash, coins;
  std::optional<Money> accrued;  // fees on sales that have left the cash, and are charged later
  Price price = Price::parse("51858.3");
  int fills = 0;
  SymbolTable symbols{{{coin_universe().products.front(), "COIN"}}, "USDT"};
  std::deque<Message> reports;

  void fill(const OrderCommanded& order, Quantity quantity, bool fee_in_bnb, Time now) {
    const bool buys = order.side == Side::buy;
    const Money value = notional(price, quantity);
    VenueBalance fee{buys ? "COIN" : "USDT", fraction_of(buys ? exactly(quantity) : value, 1, 1'000)};
    if (fee_in_bnb) fee = {"BNB", fraction_of(value, 1, 800'000)};
    coins += (buys ? exactly(quantity) : -exactly(quantity)) - (fee.currency == "COIN" ? fee.amount : Money{});
    cash = multiple_of(cash + (buys ? -value : value) - (fee.currency == "USDT" ? fee.amount : Money{}), Money::parse("0.0001"));
    if (accrued && !buys) {
      *accrued += one_cent;
      cash -= one_cent;
    }
    if (coins < Money{}) violate("an exit never exceeds the broker's balance", coins);
    const adapter_wire::WireFill wire{
        std::to_string(++fills), word(order.order), "", "COIN", order.side, quantity, price, now, {fee}};
    for (Message& report : fill_reports(wire, order.order, symbols)) reports.push_back(std::move(report));
  }

  void report_state(const VenueStateRequested& request, Time now) {
    VenueStateReported state{request.request, true, {}, {}, {}, now, request.account};
    adapter_wire::WireAccount account;
    account.balances.push_back({"USDT", cash});
    account.positions.push_back({"COIN", Quantity::from_units((coins.units() + 500'000'000) / 1'000'000'000), {}, {}, {}});
    account.accrued_fees = accrued.value_or(Money{});
    add_account(state, account, symbols);
    reports.emplace_back(std::move(state));
  }
};

class NoisyHistory {
 public:
  NoisyHistory(std::uint64_t seed, HistoryLog& log) : random_(seed), log_(log), pays_rewards_(seed % 3 != 0) {}

  void run() {
    open_account();
    if (!pays_rewards_) exchange_.accrued.emplace();
    while (exchange_.fills < 1'000) step();
    charge_accrued_fees();
    for (std::size_t i = 0; i < traders; ++i) signal(i, 1);
    for (int week = 0; week < 3; ++week) {
      reconcile();
      advance(7 * ns_per_day);
    }
    reconcile();
    check_losses_are_found(check_everything_is_owned());
    if (verify_replay(account_program(), node_.journal(), node_.shard(), checked_through_).first)
      violate("a replay makes the same decisions", "with remainders");
  }

  // The first two traders sell before a reward arrives, and the third buys afterwards.
  std::map<InvestorId, Money> income_of_late_reward() {
    open_account();
    for (const int direction : {1, 0})
      for (const std::size_t trader : {0U, 1U}) signal(trader, static_cast<std::int8_t>(direction));
    exchange_.coins += Money::parse("0.0005");
    reconcile();
    node_.restart(true);
    start();
    signal(2, 1);
    reconcile();
    check_everything_is_owned();
    return rewards_;
  }

 private:
  static constexpr std::size_t traders = 3;  // the fourth investor only holds cash

  IdempotencyKey key() { return IdempotencyKey("k" + std::to_string(++key_count_)); }
  void reconcile() { send(RequestReconciliation{key(), "operator"}); }
  void start() { send(ShardStarted{"node", "simulation", now_, 0, newest_rules}); }

  void open_account() {
    adapter_wire::WireInstrument instrument;
    instrument.symbol = instrument.base = "COIN";
    exchange_.symbols.update(instrument);
    exchange_.cash = Money::parse("0.0056");
    node_.submit(ShardStarted{"node", "simulation", now_, 0, newest_rules});
    node_.submit(AccountConfigured{universe().account, VenueId("broker"), "USDT", one_cent});
    node_.submit(coin_universe().products.front());
    send(ChangeLimits{key(), universe().operator_name, generous_limits()});
    for (const InvestorId investor : universe().investors) send(DepositFunds{key(), investor, Money::whole(50'000)});
    for (std::size_t i = 0; i < traders; ++i) {
      const SubscriptionId name = universe().subscriptions[i];
      const SubscriptionTerms terms{Ratio::parse("0.05"), Ratio::whole(1), {}, Money::whole(100'000), false, true};
      send(AddSubscription{key(), name, universe().investors[i], SignalSourceId(name.symbol()), coin_,
                           Money::whole(10'000 + random_.below(30'000)), terms});
    }
    reconcile();
  }

  void signal(std::size_t trader, std::int8_t direction) {
    node_.publish_price(coin_, exchange_.price, BookState::two_sided);
    send(SendSignal{key(), SignalSourceId(universe().subscriptions[trader].symbol()), coin_, {direction}, Ratio::parse("0.1")});
    advance(ns_per_s);
  }

  void charge_accrued_fees() {
    if (exchange_.accrued.value_or(Money{}) == Money{}) return;
    AccountFact charge{FactKind::account_charge, now_};
    charge.broker_amount = -std::exchange(*exchange_.accrued, {});
    charge.investor = universe().investors.front();
    charge.reference = key().text();
    send(BookFact{key(), universe().operator_name, charge});
    log_.coverage.count("accrued fees charged");
  }

  void step() {
    if (key_count_ > 5'000) violate("the account keeps trading", std::to_string(exchange_.fills), "fills");
    advance(random_.below(ns_per_day / 3));
    exchange_.price = multiple_of(fraction_of(exchange_.price, 990 + random_.below(21), 1'000), Price::parse("0.1"));
    const auto trader = static_cast<std::size_t>(random_.below(traders));
    signal(trader, static_cast<std::int8_t>(random_.below(2)));
    if (pays_rewards_ && random_.chance(10)) exchange_.coins += fraction_of(exchange_.coins, 1, 3'001);
    if (pays_rewards_ && random_.chance(10)) exchange_.cash += fraction_of(exchange_.cash, 1, 30'001);
    if (random_.chance(5)) {
      const Money before = exchange_.cash;
      send(WithdrawFunds{key(), universe().investors[trader], Money::whole(200)});
      if (exchange_.cash != before - Money::whole(200)) violate("noise holds no withdrawal", universe().investors[trader]);
    }
    if (random_.chance(25)) reconcile();
    if (random_.chance(10)) charge_accrued_fees();
    if (!random_.chance(2)) return;
    node_.restart(random_.chance(70));
    start();
  }

  void send(Message input) {
    now_ = now_ + 1'000;
    log_.record_input(input);
    if (!node_.admit_input(input)) violate("noise needs no operator", "admission refused a command");
    node_.submit(std::move(input));
    settle();
  }

  void advance(std::int64_t ns) {
    const Time until = now_ + ns;
    for (auto deadline = node_.next_deadline(); deadline && deadline->at <= until; deadline = node_.next_deadline()) {
      now_ = std::max(now_, deadline->at);
      node_.run_due_inputs();
      settle();
    }
    now_ = until;
  }

  void settle() {
    for (;; exchange_.reports.pop_front()) {
      for (const EntryPtr& entry : node_.journal().read(node_.shard(), checked_through_ + 1, 1'000'000)) {
        checked_through_ = entry->offset;
        for (const Event& event : entry->events) {
          log_.record_event(event);
          check(event.body);
          perform(event.body);
        }
      }
      if (exchange_.reports.empty()) return;
      node_.submit(exchange_.reports.front());
    }
  }

  void perform(const Message& event) {
    if (const auto* transfer = get_if<InvestorLedgerUpdated>(&event)) exchange_.cash += transfer->amount;
    if (const auto* request = get_if<VenueStateRequested>(&event)) exchange_.report_state(*request, now_);
    const auto* order = get_if<OrderCommanded>(&event);
    if (!order) return;
    const Quantity lot = coin_universe().products.front().lot;
    for (Quantity left = order->quantity; left > Quantity{};) {
      const Quantity part = std::clamp(multiple_of(fraction_of(order->quantity, random_.below(200), 1'000), lot), lot, left);
      exchange_.fill(*order, part, random_.chance(10), now_);
      left -= part;
    }
  }

  void check(const Message& event) {
    if (const auto* drift = get_if<DriftDetected>(&event)) {
      if (!has_lost_) violate("noise opens no break", drift->difference, drift->amount, drift->cause);
      drift_ = *drift;
    }
    if (const auto* alert = get_if<AlertTriggered>(&event); alert && alert->severity != Severity::info && !has_lost_)
      violate("noise needs no operator", alert->rule, alert->text);
    if (const auto* cash = get_if<CashAttributed>(&event)) {
      log_.coverage.count(boost::describe::enum_to_string(cash->kind, ""));
      if (cash->kind == FactKind::broker_fee)
        for (const CashRow& row : cash->rows) rewards_[row.investor] += row.amount();
      if (cash->kind != FactKind::interest &&
          std::ranges::count(cash->rows, universe().investors[traders], &CashRow::investor) > 0)
        violate("a remainder goes to its owners", "an investor who never traded has a share");
    }
    if (const auto* reward = get_if<PositionsConverted>(&event)) check_reward(*reward);
  }

  static void check_reward(const PositionsConverted& reward) {
    Int128 held = 0, paid = 0;
    for (const ConvertedRow& row : reward.rows) {
      held += row.before.units();
      paid += (row.after - row.before).units();
    }
    for (const ConvertedRow& row : reward.rows)
      if (abs(row.after - row.before - Quantity::from_units(paid * row.before.units() / held)).units() > 2)
        violate("a remainder goes to its owners", row.subscription, "has", row.after, "after", row.before);
  }

  // Returns the coins that are left from rounding, and have no owner yet.
  Money check_everything_is_owned() {
    constexpr std::string_view invariant = "the investors own the broker's balances to within a cent";
    AccountMirror mirror(node_.journal(), node_.shard());
    mirror.follow(checked_through_);
    const Conservation& books = mirror.statement().conservation;
    if (!books.holds || abs(books.places - exchange_.cash) >= one_cent) violate(invariant, books.places, "of", exchange_.cash);
    const Money coins = exchange_.coins - exactly(books.positions.at(0).subscriptions);
    if (coins < Money{} || coins > Money::parse("0.0000003")) violate(invariant, coins, "coins have no owner");
    ledger_balances(ledger_export(node_.journal(), node_.shard(), std::nullopt), invariant);
    return coins;
  }

  void check_losses_are_found(Money unowned_coins) {
    has_lost_ = true;
    exchange_.cash -= Money::parse("0.02");
    reconcile();
    if (drift_.amount > -one_cent) violate("a real loss is found", "two cents are missing");
    const Quantity lot = coin_universe().products.front().lot;
    exchange_.coins -= unowned_coins;  // otherwise the loss could be just these, and leave the broker equal to the books
    reconcile();
    exchange_.coins -= exactly(lot);
    reconcile();
    if (drift_.difference != -lot) violate("a real loss is found", "one lot is missing, but the drift is", drift_.difference);
  }

  Random random_;
  HistoryLog& log_;
  bool pays_rewards_;
  bool has_lost_ = false;
  ProductId coin_{"COIN"};
  Time now_{1'704'153'600 * ns_per_s};
  SimulatedNode node_{now_, coin_universe()};
  NoisyExchange exchange_;
  DriftDetected drift_;
  std::map<InvestorId, Money> rewards_;
  Offset checked_through_ = 0;
  std::uint64_t key_count_ = 0;
};

}  // namespace

TEST_CASE("Noise opens no break in 1,000 fills with restarts, and a real loss is still found", "[histories]") {
  const std::uint64_t only = simulation::number_from("TALLY_SEED", 0);
  const std::uint64_t first = seed_rotation::first_seed();
  const std::uint64_t count = only != 0 ? 1 : simulation::number_from("TALLY_SIMULATION_SEEDS", 3);
  Coverage coverage;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    HistoryLog log(only != 0 ? LogDetail::money : LogDetail::none);
    try {
      NoisyHistory(seed, log).run();
      SUCCEED();
    } catch (const Violation& violation) {
      FAIL_CHECK(log.text << violation.invariant << ": " << violation.detail << ". Repeat with TALLY_SEED=" << seed);
    }
    coverage.add(log.coverage);
  }
  if (count < 3) return;
  for (const char* situation :
       {"REWARD_BOOKED", "FEE_OUTSIDE_BOOKS", "PositionsConverted", "interest", "account_charge", "accrued fees charged"}) {
    INFO(situation);
    CHECK(coverage.of(situation) >= 3);
  }
}

TEST_CASE("A reward that arrives while nobody holds the coin is income of its previous holders") {
  HistoryLog log(LogDetail::none);
  auto income = NoisyHistory(1, log).income_of_late_reward();
  const Money first = income[universe().investors[0]], second = income[universe().investors[1]];
  CHECK(std::min(first, second) > Money::whole(5));
  CHECK(abs(first + second - Money::parse("25.93")) < one_cent);
  CHECK(income[universe().investors[2]] < one_cent);
}
