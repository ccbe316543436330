// Compares a strategy's live P&L with a backtest of the same period, bars and capital. The backtest is queued as a background job
// (a Run). The live figures come from the mirror, which is the console's copy of the account's state.
#include "app/gateway/strategies/live_comparison.hpp"

#include <spdlog/spdlog.h>

#include <charconv>

#include "actors/host/live/time_authority.hpp"
#include "actors/investor/investor.hpp"
#include "actors/subscription/subscription.hpp"
#include "app/gateway/charts/chart_rows.hpp"
#include "app/gateway/strategies/strategy_backtest.hpp"
#include "node/views/statement_sums.hpp"

namespace tally {
namespace {

constexpr const char* live_period_file = "live.json";
constexpr std::size_t compared_signals_max = 20'000;  // only the newest signals are compared
constexpr std::size_t compared_subscriptions_max = 500;
constexpr std::size_t revalued_products_max = 16;  // each uses an entry in the price chart cache
constexpr std::int64_t comparison_lifetime_ns = 300 * ns_per_s;

struct SignalledBar {
  Offset offset = 0;  // journal offset of the bar's first signal
  Time closed_at{};
};

struct ComparedSignals {
  SignalledBar first{}, last{};
  std::uint32_t count = 0;  // 0 if no subscription has acted on a signal
};

// Finds the range of signals to compare, starting at the first one that a subscription acted on. A signal's key begins with the
// strategy version and ends with the close time of its bar (see signal_key_of()).
ComparedSignals compared_signals(HistoryIndex& history, HistoryQuery query, std::uint64_t version) {
  query.limit = compared_signals_max;
  const std::string prefix = fmt::format("v{}-", version);
  const HistoryPage<SignalRow> page = history.page<SignalRow>(query);
  ComparedSignals signals;
  std::uint32_t count = 0;
  for (const SignalRow& signal : page.rows) {
    const std::string_view key = signal.key.text();
    Time closed_at;
    if (!key.starts_with(prefix) ||
        std::from_chars(key.data() + key.rfind('-') + 1, key.data() + key.size(), closed_at.ns).ec != std::errc())
      continue;
    if (++count == 1 || signals.last.closed_at == closed_at) signals.last = {signal.offset, closed_at};
    if (signal.intents == 0 && signals.first.closed_at != closed_at) continue;
    signals.first = {signal.offset, closed_at};
    signals.count = count;
  }
  return signals;
}

// The subscriptions that followed the strategy when the period began.
struct ComparedCohort {
  std::map<SubscriptionId, SubscriptionStatement> lines{};
  std::map<SubscriptionId, SubscriptionTerms> terms{};
  std::vector<BacktestAllocation> allocations{};
};

ComparedCohort cohort_of(AccountMirror& mirror, const CompiledDraft& running) {
  ComparedCohort cohort;
  for (const InvestorStatement& investor : mirror.statement().investors) {
    if (cohort.lines.size() >= compared_subscriptions_max) break;
    std::map<GroupId, BacktestAllocation> groups;
    for (const SubscriptionStatement& line : investor.subscriptions) {
      const bool is_bound = std::ranges::count(running.setting.bind, line.product, &StrategyBinding::product) > 0;
      if (line.source.text() != running.name || !line.active || !is_bound) continue;
      const Subscription::State& state = mirror.states().state<Subscription>(line.subscription.symbol());
      cohort.lines[line.subscription] = line;
      cohort.terms[line.subscription] = state.terms;
      BacktestAllocation& allocation = state.slot ? groups[state.slot->group] : cohort.allocations.emplace_back();
      allocation.products.push_back(line.product);
      allocation.capital += line.virtual_capital;
      allocation.terms = state.terms;
      allocation.entry = state.entry;
      allocation.auto_convert = state.auto_convert;
    }
    for (auto& [name, allocation] : groups) {
      const Investor::Group& group = mirror.states().state<Investor>(investor.investor.symbol()).groups.at(name);
      allocation.capital += group.pool;
      allocation.slots = group.slots;
      allocation.same_open = group.same_open;
      cohort.allocations.push_back(std::move(allocation));
    }
  }
  return cohort;
}

void add_live_result(AccountMirror& mirror, const std::vector<MarkCaptured>& closes, const ComparedCohort& cohort,
                     const std::string& strategy, LivePeriod& period) {
  AccountBooks books = mirror.books();
  for (const MarkCaptured& close : closes) books.see(close);
  const AccountStatement statement = statement_of(mirror.states(), books);
  std::set<std::string> notes;
  for (const InvestorStatement& investor : statement.investors)
    for (const SubscriptionStatement& line : investor.subscriptions) {
      if (line.source.text() != strategy) continue;
      if (!cohort.lines.contains(line.subscription)) {
        if (line.active) notes.emplace("Some subscriptions are left out, such as those that were added during the period.");
        continue;
      }
      const SubscriptionStatement& start = cohort.lines.at(line.subscription);
      const Subscription::State& state = mirror.states().state<Subscription>(line.subscription.symbol());
      const Money pnl = line.result.value_or(Money{}) - start.result.value_or(Money{});
      period.live.pnl += pnl + investor_fees_of(line) - investor_fees_of(start);
      period.live.commissions += line.in_account(line.fees - start.fees);
      const Money flow = line.virtual_capital - start.virtual_capital - pnl;
      const bool is_resized = !state.slot && std::max(flow, -flow).units() > start.virtual_capital.units() / 100;
      if (is_resized || state.terms != cohort.terms.at(line.subscription))
        notes.emplace("The capital or the terms of a subscription have changed. The backtest keeps those of the start.");
      if (line.position != Quantity{} && std::ranges::count(closes, line.product, &MarkCaptured::product) == 0)
        notes.emplace("Some live positions are valued at an earlier price than the last close.");
      if (start.position != Quantity{}) notes.emplace("A position was open at the start. The backtest starts flat.");
    }
  period.notes.assign(notes.begin(), notes.end());
}

class ComparisonRuns {
 public:
  ComparisonRuns(const RequestContext& context, std::string strategy)
      : context_(context), account_(account_from_path(context)), name_(std::move(strategy)) {
    const auto source =
        context.mirrors.journal().ask({{"op", "strategy_source"}, {"strategy", name_}}, std::string(account_.text()));
    version_ = source.at("version").to_number<std::uint64_t>();
    strategy_key_ = fmt::format("live\n{}\n{}\n", account_.text(), name_);  // client keys never contain a newline
    version_key_ = fmt::format("{}{}\n", strategy_key_, version_);
  }

  // Queues a new backtest if the comparison is stale: after a new fill, or after comparison_lifetime_ns. Throws BadRequest if no
  // comparison is possible.
  void update() const {
    if (std::ranges::any_of(context_.runs.all(version_key_),
                            [](const Run& run) { return !run.ended_at && run.state != RunState::lost; }))
      return;
    context_.mirrors.require_loaded(account_);
    HistoryQuery query{.limit = 1, .source = name_, .timeout = std::chrono::seconds(3)};
    Time now;
    const auto history = context_.mirrors.with(account_, {}, [&](AccountMirror& mirror) {
      query.upto = mirror.offset();
      now = recorded_market(mirror.books()).until;
      return mirror.history();
    });
    const std::vector<FillRow> fills = history->page<FillRow>(query).rows;
    const std::string key = fmt::format("{}{} {} {}\n", version_key_, fills.empty() ? 0 : fills.front().offset,
                                        now.ns / comparison_lifetime_ns, wall_clock().ns / comparison_lifetime_ns);
    if (!context_.runs.all(key).empty()) return;
    const ComparedSignals signals = compared_signals(*history, query, version_);
    if (signals.count == 0) throw BadRequest("the comparison begins when a subscription acts on a signal of the running version");
    context_.runs.start_prepared(prepare(signals, now), "the console", key);
  }

  LiveComparison newest() const {
    LiveComparison comparison;
    const std::vector<Run> runs_of_version = context_.runs.all(version_key_);
    for (const Run& run : context_.runs.all(strategy_key_)) {
      if (comparison.run || std::ranges::count(runs_of_version, run.id, &Run::id) == 0)
        context_.runs.remove(run.id);
      else if (run.state == RunState::waiting || run.state == RunState::running)
        comparison.updating = true;
      else
        read_result(context_.runs.detail(run.id), comparison);
    }
    return comparison;
  }

 private:
  // The close of the last finished bar.
  MarkCaptured last_close(const CompiledDraft& running, ProductId product, Time now) const {
    const CandleChart chart =
        context_.mirrors.charts().candles(account_, {product, backtest_timeframe(*running.program), name_, {}, 3});
    MarkCaptured close;
    for (const ChartCandle& candle : chart.candles)
      if (candle.closed_at <= now) close = {product, candle.close, "bar-close", candle.closed_at, {}};
    return close;
  }

  std::vector<MarkCaptured> closes_of_positions(const CompiledDraft& running, const AsOf& end, Time until) const {
    std::set<ProductId> held;
    context_.mirrors.with(account_, end, [&](AccountMirror& mirror) {
      mirror.states().for_each<Subscription>([&](Symbol, const Subscription::State& state) {
        if (state.source.text() == name_ && state.position != Quantity{} && held.size() < revalued_products_max)
          held.insert(state.product);
      });
    });
    std::vector<MarkCaptured> closes;
    for (const ProductId product : held)
      if (MarkCaptured close = last_close(running, product, until); !close.product.empty()) closes.push_back(std::move(close));
    return closes;
  }

  PreparedRun prepare(const ComparedSignals& signals, Time now) const {
    const ConfigSnapshot config(context_);
    const CompiledDraft running = compile_draft(config, {config.strategy(name_).text, name_});
    const std::int64_t half_bar = running.program->anchor_ns / 2;
    LivePeriod period{signals.first.closed_at,
                      std::max(signals.last.closed_at, last_close(running, running.setting.bind.front().product, now).at)};
    period.live.signals = signals.count;

    // A live bar's own fills are recorded a moment after its close. The orders that follow from its signal belong to the next
    // bar.
    const bool is_live = config.profile().clock == ClockChoice::live;
    AsOf end{{}, period.until + (is_live ? std::min(half_bar, 5 * ns_per_s) : 0)};
    if (is_live && signals.last.closed_at == period.until) end = {signals.last.offset};
    const std::vector<MarkCaptured> closes = closes_of_positions(running, end, period.until);
    const ComparedCohort cohort = context_.mirrors.with(account_, {signals.first.offset},
                                                        [&](AccountMirror& mirror) { return cohort_of(mirror, running); });

    // Start the backtest so that the first bar it evaluates is that of the first signal, even if days do not begin at midnight
    // UTC.
    BacktestScope scope{name_ + ", live period", cohort.allocations, period.from + half_bar * (half_bar > ns_per_day ? -1 : -3)};
    context_.mirrors.with(account_, end, [&](AccountMirror& mirror) {
      scope.recorded = recorded_market(mirror.books());
      scope.allows_short = account_allows_short(mirror);
      scope.stops = account_stops(mirror);
      add_live_result(mirror, closes, cohort, name_, period);
    });
    scope.recorded->until = period.until;
    for (BacktestAllocation& allocation : scope.allocations) {
      period.capital += allocation.capital;
      allocation.same_open = allocation.same_open || is_live;
    }
    PreparedRun run = prepare_backtest(config, running, scope);
    run.put_json(live_period_file, period);
    return run;
  }

  void read_result(const RunDetail& detail, LiveComparison& comparison) const {
    comparison.run = detail.run.id;
    comparison.period = parse_run_input<LivePeriod>(context_.runs.input(detail.run.id, live_period_file));
    if (detail.run.state != RunState::done || !detail.result) {
      comparison.problem = detail.run.outcome;
      return;
    }
    const auto amount = [&](const char* name) { return Money::parse(std::string(detail.result->at(name).as_string())); };
    comparison.backtest = ComparedResult{amount("final_equity") - amount("initial_equity"), amount("fees"),
                                         detail.result->at("happened").at("signals").to_number<std::uint32_t>()};
    comparison.difference = comparison.period->live.pnl - comparison.backtest->pnl;
  }

  const RequestContext& context_;
  const Symbol account_;
  const std::string name_;
  std::uint64_t version_ = 0;
  std::string strategy_key_, version_key_;  // prefixes of the runs' keys
};

}  // namespace

LiveComparison live_comparison(const RequestContext& context, const std::string& strategy) {
  static std::timed_mutex mutex;  // another request could delete the run that this one reads
  const std::unique_lock lock(mutex, std::chrono::seconds(1));
  if (!lock) throw TryAgain("another comparison is being prepared. Try again in a moment");
  const ComparisonRuns runs(context, strategy);
  try {
    runs.update();
  } catch (const BadRequest& error) {
    return {false, error.what()};
  }
  return runs.newest();
}

}  // namespace tally
