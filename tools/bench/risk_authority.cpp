// What one verdict costs: the ladder over a batch of n openings, with a thousand products open, without and with denial; and
// the same with budgets, for openings of one source or of many.
#include <benchmark/benchmark.h>

#include "actors/risk_authority/risk_authority.hpp"

using namespace tally;

namespace {

constexpr Time now{1'700'000'000 * ns_per_s};

RiskLimits limits(bool tight) {
  RiskLimits l;
  l.position_max = Quantity::whole(tight ? 1 : 1'000'000);
  l.order_quantity_max = Quantity::whole(1'000'000);
  l.order_notional_max = Money::whole(1'000'000'000);
  l.gross_notional_max = Money::whole(1'000'000'000);
  l.leverage_max = Ratio::whole(1'000);
  l.drawdown_max = Ratio::whole(1);
  l.daily_loss_max = Money::whole(1'000'000'000);
  l.open_positions_max = 5'000;
  return l;
}

SignalSourceId source(std::int64_t i) { return SignalSourceId(i == 0 ? "alpha" : "source-" + std::to_string(i)); }

// `sources` of them have a budget, or with 0 nobody asks by source.
RiskState account(std::int64_t products, bool tight, std::int64_t sources = 0) {
  RiskState state;
  LimitsChanged changed{{}, OperatorId("ada"), 1, limits(tight)};
  changed.budgets_on = sources > 0;
  for (std::int64_t i = 0; i < sources; ++i) changed.budgets.push_back({source(i), Ratio::whole(1)});
  RiskAuthority::evolve(state, changed);
  RiskAuthority::evolve(state, ReconciliationCompleted{1, true, 0});
  RiskAuthority::evolve(state, InvestorLedgerUpdated{{}, {}, {}, LedgerReason::deposit, Money::whole(1'000'000), now});
  for (std::int64_t i = 0; i < products; ++i) {
    const BatchId batch{ProductId("P" + std::to_string(i)), BatchKind::shared, 1};
    RiskAuthority::evolve(state, MarkCaptured{batch.product, Price::whole(10), "bench", now, {}});
    RiskAuthority::evolve(state, OrderFilled{{}, batch, {}, Side::buy, Quantity::whole(1), Price::whole(10), {}, {}, {}, now});
  }
  return state;
}

NettingBatchFormed batch(std::int64_t rows, std::int64_t sources = 1) {
  NettingBatchFormed formed{{ProductId("P7"), BatchKind::shared, 2}, now, Price::whole(10), now, 1, {}};
  for (std::int64_t i = 0; i < rows; ++i)
    formed.rows.push_back(
        {{SubscriptionId("sub-" + std::to_string(i)), 1}, InvestorId("ann"), source(i % sources), {}, Quantity::whole(2)});
  return formed;
}

void verdict(benchmark::State& run, bool tight, std::int64_t sources = 0) {
  const RiskState state = account(1'000, tight, sources);
  const NettingBatchFormed asked = batch(run.range(0), std::max<std::int64_t>(sources, 1));
  const Moment moment{now, Symbol("acct")};
  std::vector<Event> decided;
  decided.reserve(4);
  std::uint64_t sequence = 0;
  for (auto _ : run) {
    decided.clear();
    Out<RiskAuthority::Events> out({RiskAuthority::kind, moment.self}, sequence, decided);
    RiskAuthority::decide(state, asked, moment, out);
    benchmark::DoNotOptimize(decided.data());
  }
  run.SetItemsProcessed(run.iterations() * run.range(0));
}

// The floor: reading each row's two quantities once.
void sum_of_rows(benchmark::State& run) {
  const NettingBatchFormed asked = batch(run.range(0));
  for (auto _ : run) {
    std::int64_t sum = 0;
    for (const BatchRow& row : asked.rows) sum += row.close.units() + row.open.units();
    benchmark::DoNotOptimize(sum);
  }
  run.SetItemsProcessed(run.iterations() * run.range(0));
}

// The folds that come with every signal and fill.
void mark_and_fill(benchmark::State& run, std::int64_t sources = 0) {
  RiskState state = account(1'000, false, sources);
  const BatchId id{ProductId("P7"), BatchKind::shared, 2};
  FillSplit split{{id, {}, {}, Price::whole(10), Quantity::whole(sources), {}, 1, {}, {}, now}};
  for (std::int64_t i = 0; i < sources; ++i) split.sources.push_back({source(i), Quantity::whole(1)});
  if (sources > 0) RiskAuthority::evolve(state, split);
  std::int64_t price = 10;
  for (auto _ : run) {
    price = 21 - price;
    RiskAuthority::evolve(state, MarkCaptured{id.product, Price::whole(price), {}, now, {}});
    RiskAuthority::evolve(
        state,
        OrderFilled{{}, id, {}, price > 10 ? Side::buy : Side::sell, Quantity::whole(1), Price::whole(price), {}, {}, {}, now});
    benchmark::DoNotOptimize(state.totals);
  }
}

BENCHMARK(sum_of_rows)->Arg(1)->Arg(10'000);
BENCHMARK_CAPTURE(verdict, approved, false)->Arg(1)->Arg(10'000);
BENCHMARK_CAPTURE(verdict, denied, true)->Arg(1)->Arg(10'000);
BENCHMARK_CAPTURE(verdict, one_budget, false, 1)->Arg(1)->Arg(10'000);
BENCHMARK_CAPTURE(verdict, ten_budgets, false, 10)->Arg(10)->Arg(10'000);
BENCHMARK_CAPTURE(verdict, thousand_budgets, false, 1'000)->Arg(10'000);
BENCHMARK_CAPTURE(mark_and_fill, nobody_asks_by_source, 0);
BENCHMARK_CAPTURE(mark_and_fill, one_budget, 1);
BENCHMARK_CAPTURE(mark_and_fill, ten_budgets, 10);
BENCHMARK_CAPTURE(mark_and_fill, hundred_budgets, 100);

}  // namespace

BENCHMARK_MAIN();
