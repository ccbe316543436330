// Computes and caches the console's equity and price charts. Each cache entry is updated on its own thread, from the journal and
// the venue's recorded bars.
#include "app/gateway/charts/charts.hpp"

#include <algorithm>
#include <list>

#include "app/gateway/charts/background_fold.hpp"
#include "app/gateway/charts/candle_series.hpp"
#include "node/core/failure.hpp"
#include "node/core/shard_names.hpp"
#include "node/storage/remote_journal.hpp"
#include "node/venue/observed_tape.hpp"

namespace tally {
namespace {

constexpr int chart_node_timeout_seconds = 10;
constexpr std::size_t candle_series_max = 24;
constexpr std::ptrdiff_t candle_series_loading_max = 3;

// A snapshot of an account's journal and of its venue's recorded bars.
struct ChartSource {
  ChartSource(const std::filesystem::path& data, Symbol account, const std::atomic<bool>& cancelled) {
    const auto journal = std::make_shared<RemoteJournal>(DataDirectory{data}.socket(), chart_node_timeout_seconds);
    journal->look();
    opened = {journal, account, {}, true};
    for (const Symbol shard : journal->shards())
      if (is_venue_shard(shard)) opened.venue = shard;
    report = report_source(opened, {data, {}, std::string(account.text())});
    if (report.bars)
      report.bars = std::make_shared<ObservedTape>(report.bars, [&cancelled] {
        if (cancelled) throw TapeUnavailable("the console is stopping");
      });
  }

  OpenedJournal opened;
  ReportSource report;
};

struct AccountEquity {
  std::unique_ptr<EquityHistory> history = std::make_unique<EquityHistory>();
  BackgroundUpdater updater;
};

// The inputs of a candle series.
struct CandleRecipe {
  ProductId product;
  std::optional<bars::Timeframe> timeframe{};
  std::optional<StrategyVersionAdopted> strategy{};
  std::map<ProductId, SplitHistory> splits{};
  std::string key{};  // the cache key, which covers all the fields above

  CandleSeries series(std::shared_ptr<const ChartHistory> history = std::make_shared<ChartHistory>()) const {
    return {product, timeframe, strategy ? std::optional(StrategyIndicators(*strategy, product, splits)) : std::nullopt,
            std::move(history)};
  }
};

struct CachedCandles {
  explicit CachedCandles(CandleRecipe from) : recipe(std::move(from)), series(recipe.series()) {}

  const CandleRecipe recipe;
  CandleSeries series;
  std::optional<ChartWarmUp> warm_up;
  std::optional<Time> loaded_until;
  BackgroundUpdater updater;
};

void add_chart_strategy(CandleRecipe& recipe, const EquityHistory& history, const std::string& name) {
  for (const auto& [id, version] : history.strategies())
    if (id.text() == name) recipe.strategy = version;
  if (!recipe.strategy) throw NotFound("strategy '" + name.substr(0, 64) + "' not found. `tally strategy list` lists them");
  recipe.splits = history.books().splits;
  std::size_t splits = 0;
  for (const auto& [product, booked] : recipe.splits) splits += booked.size();
  recipe.key += '\n' + name + '\n' + std::to_string(recipe.strategy->version) + '\n' + std::to_string(splits);
}

void add_chart_timeframe(CandleRecipe& recipe, std::string text) {
  if (text.empty() && recipe.strategy) text = recipe.strategy->definition.anchor;
  if (text.empty()) return;
  try {
    recipe.timeframe = bars::Timeframe::of_strategy(text, recipe.strategy ? recipe.strategy->definition.zone : "");
  } catch (const bars::TimeframeError&) {
    throw BadRequest("the parameter 'timeframe' must divide a day, such as 5m or 4h, or be 1d, 1w or 1mo");
  }
  recipe.key += '\n' + recipe.timeframe->name();
}

}  // namespace

class Charts::State {
 public:
  explicit State(std::filesystem::path data) : data_(std::move(data)) {}

  void with_history(Symbol account, const std::function<void(const EquityHistory&, bool stale)>& read, bool may_wait = true) {
    AccountEquity& equity = equity_of(account);
    equity.updater.with(
        [this, account, &equity](const std::atomic<bool>& cancelled) {
          const ChartSource source(data_, account, cancelled);
          if (equity.history->is_outdated(source.report)) equity.history = std::make_unique<EquityHistory>();
          equity.history->follow(source.report, cancelled);
        },
        [&](bool stale) { read(*equity.history, stale); }, may_wait);
  }

  CandleChart candles(Symbol account, CandleRecipe recipe, std::optional<Time> to, std::size_t count) {
    const std::shared_ptr<CachedCandles> cached = series_of(std::move(recipe));
    std::optional<CandleChart> chart;
    cached->updater.with(
        [this, account, to, count, entry = cached.get()](const std::atomic<bool>& cancelled) {
          const ChartSource source(data_, account, cancelled);
          if (!source.report.bars) throw TapeUnavailable("the venue is down, or the profile has no venue.address");
          if (entry->recipe.strategy && !entry->warm_up)
            entry->warm_up.emplace(data_, account, *entry->recipe.strategy, entry->recipe.splits);
          const bool has_new_history = entry->warm_up && entry->warm_up->update(*source.report.bars, cancelled);
          if (has_new_history || !entry->series.can_serve(to, count))
            entry->series = entry->warm_up ? entry->recipe.series(entry->warm_up->history()) : entry->recipe.series();
          entry->series.follow(*source.report.bars, to);
          entry->loaded_until = to;
        },
        [&](bool stale) {
          // The update covered another request's range.
          if (cached->loaded_until < to || !cached->series.can_serve(to, count)) return;
          chart = cached->series.chart(to, count);
          chart->stale = stale;
        });
    if (!chart) throw TryAgain("these candles are not loaded yet. Try again in a moment");
    return std::move(*chart);
  }

 private:
  AccountEquity& equity_of(Symbol account) {
    const std::lock_guard lock(mutex_);
    return equity_[account];
  }

  std::shared_ptr<CachedCandles> series_of(CandleRecipe recipe) {
    std::shared_ptr<CachedCandles> evicted;  // destroyed without the lock, because that waits for its update
    const std::lock_guard lock(mutex_);
    const auto found = std::ranges::find_if(series_, [&](const auto& one) { return one->recipe.key == recipe.key; });
    if (found != series_.end()) {
      series_.splice(series_.begin(), series_, found);
      return series_.front();
    }
    if (std::ranges::count_if(series_, [](const auto& one) { return one->updater.running(); }) >= candle_series_loading_max)
      throw TryAgain("other price charts are being computed. Try again in a moment");
    series_.push_front(std::make_shared<CachedCandles>(std::move(recipe)));
    if (series_.size() > candle_series_max) {
      evicted = series_.back();
      series_.pop_back();
    }
    return series_.front();
  }

  const std::filesystem::path data_;
  std::mutex mutex_;
  std::map<Symbol, AccountEquity> equity_;
  std::list<std::shared_ptr<CachedCandles>> series_;  // most recently used first
};

Charts::Charts(std::filesystem::path data_directory) : state_(std::make_unique<State>(std::move(data_directory))) {}
Charts::~Charts() = default;

EquityChart Charts::equity(Symbol account, const EquityQuery& query) {
  EquityChart chart;
  state_->with_history(account, [&](const EquityHistory& history, bool stale) { chart = {history.points(query), {}, stale}; });
  return chart;
}

void Charts::read_history(Symbol account, bool may_wait, const std::function<void(const EquityHistory&)>& read) {
  state_->with_history(
      account, [&](const EquityHistory& history, bool) { read(history); }, may_wait);
}

CandleChart Charts::candles(Symbol account, const CandleQuery& query) {
  CandleRecipe recipe{query.product};
  // Historical requests get a separate series, so that they do not rewind the live one.
  recipe.key = std::string(account.text()) + '\n' + std::string(query.product.text()) + (query.to ? "\npast" : "\nlive");
  if (!query.strategy.empty())
    state_->with_history(account,
                         [&](const EquityHistory& history, bool) { add_chart_strategy(recipe, history, query.strategy); });
  add_chart_timeframe(recipe, query.timeframe);
  return state_->candles(account, std::move(recipe), query.to, query.count);
}

}  // namespace tally
