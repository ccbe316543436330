// Tests that everyday operations do not read much more data as an account ages, and that caches do not change their results.
#include <boost/json/serialize.hpp>
#include <fstream>

#include "app/gateway/metrics/led_accounts.hpp"
#include "node/account/admission/fact_holders.hpp"
#include "node/account/admission/recorded_fill.hpp"
#include "node/account/bundle/bundle_log.hpp"
#include "node/operations/cache_keeper.hpp"
#include "node/operations/status_fold.hpp"
#include "node/views/statements/closing.hpp"
#include "node/views/statements/equity_history.hpp"
#include "node/storage/closing_marks.hpp"
#include "node/storage/observed_journal.hpp"
#include "node/storage/starting_point.hpp"
#include "node/strategies/strategy_index.hpp"
#include "node/venue/bar_archive.hpp"
#include "node/venue/observed_tape.hpp"
#include "tests/actors/treasury/accounting/fact_account.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
using namespace tally::account;

namespace {

constexpr std::int64_t aged_bar_ns = ns_per_day / 96;

template <class T>
std::string json_of(const T& value) {
  return boost::json::serialize(json_codec::write(value));
}

// A journal that reports nothing as committed, so that nothing is cached or summarized.
struct UnsummarizedJournal : ObservedJournal {
  explicit UnsummarizedJournal(const Journal& journal) : ObservedJournal(journal, [](std::size_t) {}) {}
  Offset committed(Symbol) const override { return 0; }
};

// Each day has a trade, a deposit, a checkpoint, closing marks, 96 bars and about 120 entries.
class AgedAccount : public FactAccount {
 public:
  const TemporaryDirectory directory;
  const std::array<SignalSourceId, 1> strategies{SignalSourceId("trend")};
  const std::shared_ptr<BarArchive> bars = std::make_shared<BarArchive>(directory.path(), Symbol());
  std::vector<EntryPtr> late_bars;
  std::size_t read = 0;  // the number of entries and bars read
  const ObservedJournal journal{rig.journal(), [this](std::size_t entries) { read += entries; }};

  explicit AgedAccount(int age) {
    hold({{"ann", "5001"}, {"bob", "-1003"}});
    join("cat", 100'000);
    live(age);
  }

  void live(int count, bool archives = true) {
    for (int day = 0; day < count; ++day)
      for (int bar = 0; bar < 96; ++bar) step(bar);
    if (archives) bars->append(std::exchange(late_bars, {}), [this] { return flow_times(journal, rig.shard()); });
  }

  ReportSource source(bool cached = true) {
    return {&journal, rig.shard(), std::make_shared<ObservedTape>(bars, [this] { read += 256; }), false,
            cached ? directory.path() : ""};
  }
  std::string returns(bool cached = true) { return json_of(returns_report(source(cached), std::nullopt, "all")); }
  std::string performance(bool cached = true) {
    EquityHistory history;
    history.follow(source(cached), false);
    return json_of(history.performance({})) + json_of(history.performance({InvestorId("ann")})) +
           json_of(history.performance({.source = SignalSourceId("cat")})) +
           json_of(history.performance({.source = SignalSourceId("ann")}));
  }
  void deposit_dated(const char* investor, int days_ago) {
    const std::string date = Zone("UTC").date(rig.now.ns - days_ago * ns_per_day);
    REQUIRE(submit(AmendBooks{key(), OperatorId("ada"), BookingKind::deposit, InvestorId(investor), money("500000"), date}) ==
            "");
  }
  AccountFact cost(FactKind kind, int from_days_ago) const {
    return {.kind = kind,
            .effective_at = rig.now + -ns_per_s,
            .product = kind == FactKind::borrow_fee ? product : ProductId(),
            .period_from = rig.now + -from_days_ago * ns_per_day,
            .broker_amount = money("-50")};
  }
  BookFact completed(const AccountFact& reported, const Journal& from) const {
    ShardReading reading(rig.journal(), rig.shard());
    BookFact command{IdempotencyKey("cost"), OperatorId("ada"), reported};
    AdmissionContext context{.journal = &from, .account = rig.shard(), .now = rig.now, .entities = &reading};
    complete_fact(command, context);
    return command;
  }

 private:
  void step(int bar) {
    rig.advance(aged_bar_ns - rig.now.ns % aged_bar_ns);
    BarObserved observed;
    observed.product = product;
    observed.close = Price::whole(95 + ++steps_ % 11);
    const auto entry = std::make_shared<Entry>();
    entry->at = entry->recorded_at = observed.closed_at = rig.now;
    entry->events.push_back({EntityRef{}, 0, observed});
    late_bars.push_back(entry);
    rig.market[product].mark = observed.close;
    rig.submit(AdviceGiven{"model", {}, {}, product, rig.now, {}});
    if (bar == 10)
      rig.submit(SendSignal{key(), SignalSourceId("cat"), product, {static_cast<std::int8_t>(steps_ / 96 % 2)}, Ratio::whole(1)});
    if (bar == 30) rig.submit(DepositFunds{key(), InvestorId("ann"), Money::whole(90'000)});
    if (bar == 50) rig.submit(StrategyCheckpointed{.strategy = strategies[0], .through = rig.now, .state = "state"});
    if (rig.now.ns % ns_per_day == 0) rig.submit(ClosingMarksRecorded{rig.now, {{product, observed.close, rig.now}}});
    settle();
  }

  int steps_ = 0;
};

std::map<std::string, std::size_t> reads_at_age(int age) {
  AgedAccount aged(age);
  const Symbol shard = aged.rig.shard();
  const Journal& journal = aged.journal;
  aged.down_for_days(0);  // takes snapshots
  update_caches(journal, shard);
  update_metrics_cache(journal, shard);
  aged.returns();
  aged.performance();
  aged.live(3);

  std::map<std::string, std::size_t> reads;
  const auto count = [&](const char* name, const std::function<void()>& operation) {
    aged.read = 0;
    operation();
    reads[name] = aged.read;
  };
  count("start or takeover", [&] {
    starting_point(journal, shard);
    BundleLog().follow(journal, shard);
    StatusProjection().advance(journal, shard);
    const ShardReading entities(journal, shard);
  });
  count("closing marks", [&] { for_each_current_closing_marks(journal, shard, aged.rig.now, [](const auto&) {}); });
  count("strategy", [&] { recovery_facts(journal, shard, aged.strategies, FactLookback::recent); });
  count("contracts", [&] { for_each_contract_fact(journal, shard, aged.strategies[0], [](const Message&) {}); });
  count("interest", [&] { CHECK(aged.completed(aged.cost(FactKind::interest, 15), journal).period); });
  count("late dividend", [&] {
    AccountFact late = aged.dividend("1");
    late.effective_at = late.effective_at + -9 * ns_per_day;
    CHECK(aged.completed(late, journal).holders.value().size() >= 2);
  });
  count("unknown fill", [&] { CHECK_FALSE(recorded_fill(journal, shard, ClientOrderId("none"), ExecutionId("none"))); });
  const FillSplit first = aged.rig.all<FillSplit>().at(0);
  count("first fill", [&] { CHECK(recorded_fill(journal, shard, first.order, first.execution).value().at == first.at); });
  count("metrics", [&] { LedAccounts({aged.bars, &journal}, 5).at({shard}, aged.rig.now); });
  count("returns", [&] { aged.returns(); });
  count("chart", [&] { aged.performance(); });
  aged.deposit_dated("ann", 3);
  count("returns after a value date", [&] { aged.returns(); });
  count("chart after a value date", [&] { aged.performance(); });
  return reads;
}

}  // namespace

TEST_CASE("At ten times the age, no everyday operation reads more than twice as much") {
  const auto young = reads_at_age(20), old = reads_at_age(200);
  for (const auto& [operation, entries] : old) {
    CAPTURE(operation);
    CHECK(entries <= 2 * young.at(operation));
  }
}

TEST_CASE("A cost period from a summary equals one from the whole journal") {
  AgedAccount aged(5);
  aged.rig.submit(MarkCaptured{aged.product, Price::whole(77), "ahead", aged.rig.now + 40 * ns_per_day + ns_per_s, {}});
  for (int round = 0; round < 4; ++round) {
    AccountFact dividend = aged.dividend("2");
    dividend.pay_at = aged.rig.now + 15 * ns_per_day;
    REQUIRE(aged.book(round == 1 ? aged.split(2, 1) : dividend).empty());
    aged.live(12);
    aged.down_for_days(0);  // takes snapshots
    for (const FactKind kind : {FactKind::interest, FactKind::borrow_fee, FactKind::account_charge})
      for (const int days : {1, 9, 30}) {
        const BookFact whole = aged.completed(aged.cost(kind, days), UnsummarizedJournal(aged.rig.journal()));
        REQUIRE(whole.period);
        CHECK(json_of(*aged.completed(aged.cost(kind, days), aged.journal).period) == json_of(*whole.period));
      }
    Cache& cache = aged.journal.cache();
    CacheRow damaged = cache.read_prefix("fold/ledger").at(0);
    damaged.value.back() ^= 1;
    cache.write({&damaged, 1}, {});
  }
}

TEST_CASE("Cached returns and charts equal those from the whole journal, whatever changes the past") {
  const std::string change = GENERATE("nothing", "late dividend", "late split", "close", "late bars", "damage");
  CAPTURE(change);
  AgedAccount aged(30);
  aged.live(3, change != "late bars");
  aged.returns();
  aged.performance();
  AccountFact late = change == "late split" ? aged.split(2, 1) : aged.dividend("3");
  late.effective_at = late.effective_at + -5 * ns_per_day;
  if (change == "late dividend" || change == "late split") REQUIRE(aged.submit(aged.completed(late, aged.journal)).empty());
  if (change == "close") {
    ClosePeriod close = prepare_close(aged.source(), "2024-01");
    close.key = aged.key();
    close.by = OperatorId("ada");
    REQUIRE(aged.submit(close).empty());
  }
  if (change == "damage")
    for (const auto& file : std::filesystem::directory_iterator(aged.directory.path() / "cache" / "rows"))
      std::fstream(file.path()).seekp(200) << "damage";
  aged.live(2);
  CHECK(aged.returns() == aged.returns(false));
  CHECK(aged.performance() == aged.performance(false));
}

TEST_CASE("After each value date, returns and charts from a checkpoint equal those from the whole journal") {
  AgedAccount aged(40);
  aged.returns();
  aged.performance();
  for (const auto& [investor, days_ago] : {std::pair{"ann", 2}, {"zoe", 15}, {"ann", 7}, {"bob", 41}, {"ann", 1}}) {
    aged.deposit_dated(investor, days_ago);
    aged.live(1);
    CHECK(aged.returns() == aged.returns(false));
    CHECK(aged.performance() == aged.performance(false));
  }
}

TEST_CASE("Statements stay the same when the archive removes their bars") {
  AgedAccount aged(32);
  const auto january = [&](const ReportSource& source) {
    return statement_file(period_statement(source, InvestorId("ann"), "2024-01"), StatementFormat::csv);
  };
  const std::string with_all_bars = january(aged.source());
  REQUIRE(january({&aged.journal, aged.rig.shard()}) != with_all_bars);
  aged.bars->set_limits({2'000, 2});
  aged.live(3);
  REQUIRE(aged.bars->read(1).through > 3'000);
  CHECK(january(aged.source()) == with_all_bars);
}

TEST_CASE("A strategy's recovery gets its newest checkpoints, and the advice that was in force at the first of them") {
  const AgedAccount aged(12);
  const auto facts = [&](FactLookback lookback) {
    return recovery_facts(aged.journal, aged.rig.shard(), aged.strategies, lookback);
  };
  const RecoveryFacts recent = facts(FactLookback::recent);
  CHECK(recent.partial.contains(aged.strategies[0]));
  const auto& checkpoints = recent.recorded.checkpoints.at(aged.strategies[0]).full;
  REQUIRE(checkpoints.size() == 2);
  for (const auto& [checkpoint, before] : checkpoints)
    CHECK(std::get<AdviceGiven>(recent.recorded.facts.at(before - 1)).anchor_closed_at == checkpoint.through);
  CHECK(facts(FactLookback::weeks).recorded.checkpoints.at(aged.strategies[0]).full.size() == 12);
  CHECK(facts(FactLookback::all).recorded.facts.size() == 12 * 96);
}

TEST_CASE("Metrics from the cache equal those from the whole journal") {
  AgedAccount aged(12);
  update_metrics_cache(aged.journal, aged.rig.shard());
  aged.live(2);
  const auto values = [&](bool cached) {
    AccountMetrics metrics(5);
    const Offset before = cached ? metrics.resume(aged.journal, aged.rig.shard()) : 0;
    CHECK((before > 0) == cached);
    for_each_entry(aged.journal, aged.rig.shard(), before + 1, UINT64_MAX,
                   [&](const Entry& entry) { metrics.fold_account(entry); });
    std::vector<double> all;
    for (const MetricFamilyOf& family : metrics.at(aged.rig.now))
      for (const MetricSample& sample : family.samples) all.push_back(sample.value);
    return all;
  };
  CHECK(values(true) == values(false));
}
