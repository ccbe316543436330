// `tally backtest --model`: precomputes the predictions of trained models that filter a strategy's entry signals (its `damper`),
// and compares the backtest with and without them.
#include "app/backtest/advised.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cmath>
#include <sstream>

#include "strategy/advice/adviser.hpp"
#include "strategy/engine/anchor_bars.hpp"
#include "app/backtest/output/chart.hpp"
#include "app/backtest/prices/market_feed.hpp"
#include "app/exit_code.hpp"
#include "files/time_text.hpp"
#include "node/config/models/model_files.hpp"

namespace tally::backtest {
namespace {

namespace json = boost::json;

constexpr std::size_t prediction_chunk_bars = 4'096;

ModelOfRun model_of(const std::string& text, const std::filesystem::path& directory) {
  const std::size_t equals = text.find('=');
  if (equals == 0 || equals == std::string::npos || equals + 1 == text.size())
    throw CommandFailed(exit_usage, "--model: '" + text + "' is not in the form NAME=HASH, e.g. calm=a1b2c3");
  const std::string hash_prefix = text.substr(equals + 1);
  const std::vector<ModelHash> matches = models_like(directory, hash_prefix);
  if (matches.empty())
    throw CommandFailed(exit_not_found, "no model in " + directory.string() + " has a hash that starts with '" + hash_prefix +
                                            "'. Use the hash that `tally model train` printed.");
  if (matches.size() > 1)
    throw CommandFailed(exit_usage, "--model: '" + hash_prefix + "' matches " + std::to_string(matches.size()) +
                                        " models. Pass more characters of the hash.");
  try {
    return {text.substr(0, equals), load_model(directory, matches.front())};
  } catch (const advice::ModelError& error) {
    throw CommandFailed(exit_differs, error.what());
  }
}

bool is_filtered_by(const StrategyChoice& choice, const std::string& model) {
  return choice.program->damper && choice.program->damper->model == model;
}

// One model's state on one bar series. It exists if a strategy that uses the model trades the series.
struct SeriesPredictor {
  const ModelOfRun* named_model;
  ProductId product;
  advice::Adviser adviser;
  std::optional<Ratio> last_prediction{};
  bool would_be_suspended = false;
};

std::vector<std::vector<SeriesPredictor>> predictors_by_series(const Config& config) {
  std::vector<std::vector<SeriesPredictor>> all(config.bars.size());
  for (const ModelOfRun& model : config.advised_by) {
    bool is_used = false;
    for (const StrategyChoice& choice : config.strategies)
      for (const StrategyBinding& bound : choice.bind)
        for (std::size_t series = 0; series < config.bars.size(); ++series) {
          if (!is_filtered_by(choice, model.name) || config.bars[series].product != bound.product) continue;
          is_used = true;
          const auto same = [&](const SeriesPredictor& predictor) { return predictor.named_model == &model; };
          if (std::ranges::none_of(all[series], same))
            all[series].push_back({&model, bound.product, advice::Adviser(model.model)});
        }
    if (!is_used)
      throw CommandFailed(exit_usage, "--model: no strategy uses model '" + model.name +
                                          "'. Add to the strategy file: damper: {model: " + model.name + ", least: 0.45}");
    if (model.model->features()->anchor_ns() != config.timeframe_ns)
      throw CommandFailed(exit_usage, "--model: " + model.name + " needs timeframe " +
                                          model.model->features()->definition().anchor + ", but the backtest uses " +
                                          config.timeframe + ". Use bars of the model's timeframe.");
  }
  return all;
}

void require_out_of_sample(const ModelOfRun& named_model, const BarObserved& bar) {
  const advice::ModelFacts& facts = named_model.model->facts();
  if (bar.closed_at > facts.seen_until) return;
  throw CommandFailed(exit_denied, "MODEL_HAS_SEEN: " + named_model.name + " was trained on bars up to " + iso_time(facts.until) +
                                       ". Including its label horizon and embargo, it has seen data up to " +
                                       iso_time(facts.seen_until) + ". Pass --from " + iso_time(facts.seen_until));
}

std::string two_decimal_text(Money money) { return grouped(number_of(money), 2); }

}  // namespace

// Loads the models and their predictions into `config`. Returns the points (StepBack) at which a live model would be suspended.
std::vector<StepBack> be_advised(Config& config, const std::vector<std::string>& models, const std::filesystem::path& directory) {
  std::vector<StepBack> suspensions;
  for (const std::string& text : models) config.advised_by.push_back(model_of(text, directory));
  std::vector<std::vector<SeriesPredictor>> predictors = predictors_by_series(config);
  const auto book = std::make_shared<strategy::AdviceBook>();
  Config with_history = config;  // the features warm up on the bars before the run's start
  with_history.from.reset();
  MarketFeed feed(with_history);
  for (MarketChunk chunk; feed.next(chunk, prediction_chunk_bars);)
    for (std::size_t i = 0; i < chunk.bars.size(); ++i)
      for (SeriesPredictor& predictor : predictors[chunk.series[i]]) {
        const BarObserved& bar = chunk.bars[i];
        const bool in_run = !config.from || bar.opened_at >= *config.from;
        if (in_run) require_out_of_sample(*predictor.named_model, bar);
        const auto prediction = predictor.adviser.take(bar.closed_at.ns, strategy::anchor_bar_of(bar, 0).bar,
                                                       in_run && !predictor.would_be_suspended);
        if (const auto suspension_reason = predictor.would_be_suspended ? std::nullopt : predictor.adviser.doubt()) {
          predictor.would_be_suspended = true;
          suspensions.push_back({predictor.named_model->name, predictor.product, bar.closed_at, *suspension_reason});
        }
        if (prediction == predictor.last_prediction) continue;
        predictor.last_prediction = prediction;
        const advice::Model& model = *predictor.named_model->model;
        book->write(predictor.named_model->name, predictor.product,
                    {bar.closed_at.ns, prediction, true, model.label().has_sides(), strategy::short_name(model.hash())});
      }
  config.advice = book;
  return suspensions;
}

Comparison::Comparison(const Config& config, std::vector<StepBack> suspensions, const std::string& run_id, std::size_t chunk_size,
                       const std::function<bool()>& stop)
    : config_(config), suspensions_(std::move(suspensions)) {
  Config without_models = config;
  without_models.advice = nullptr;
  Run::Listeners listeners;
  listeners.record.trip = [this](const RoundTrip& trip) { trips_.push_back(trip); };
  listeners.stop = stop;
  without_ = outcome_of(without_models, run_id, chunk_size, std::move(listeners));
}

// Collects the results of the run with the models.
void Comparison::take(Run& advised) {
  with_ = outcome_of(advised);
  const StrategySet& strategies = advised.engine().strategies();
  for (std::size_t i = 0; i < strategies.size(); ++i)
    if (const strategy::Damping* damping = strategies.at(i).damping())
      count_blocked_entries(*damping, std::string(config_.strategies[i].source().text()));
}

// Counts the blocked entry signals, and the trades that they led to in the run without models. A trade belongs to a blocked
// signal if it has the same direction, and opened between that signal and the product's next record in `missed`.
void Comparison::count_blocked_entries(const strategy::Damping& damping, const std::string& strategy) {
  const std::vector<strategy::Missed>& missed = damping.missed();
  for (std::size_t i = 0; i < missed.size(); ++i) {
    const strategy::Missed& entry = missed[i];
    if (entry.direction == 0) continue;
    ++blocked_.signals;
    std::int64_t ends_at = INT64_MAX;
    for (std::size_t later = i + 1; later < missed.size() && ends_at == INT64_MAX; ++later)
      if (missed[later].role == entry.role) ends_at = missed[later].closed_at;
    for (const RoundTrip& trip : trips_) {
      if (trip.key.strategy != strategy || trip.key.symbol != entry.product.text() || trip.bought != (entry.direction > 0))
        continue;
      if (trip.opened_at.ns < entry.closed_at || trip.opened_at.ns >= ends_at) continue;
      ++blocked_.trades;
      blocked_.earned += trip.net();
    }
  }
}

json::object Comparison::json() const {
  json::array models;
  for (const ModelOfRun& model : config_.advised_by)
    models.push_back(json::object{
        {"model", model.name}, {"hash", model.model->hash().text()}, {"seen_until", iso_time(model.model->facts().seen_until)}});
  json::array suspensions;
  for (const StepBack& suspension : suspensions_)
    suspensions.push_back(json::object{{"model", suspension.model},
                                       {"product", suspension.product.text()},
                                       {"at", iso_time(suspension.at)},
                                       {"why", suspension.why}});
  return {
      {"models", std::move(models)},
      {"steps_back", std::move(suspensions)},
      {"without", outcome_json(without_)},
      {"with", outcome_json(with_)},
      {"withheld",
       json::object{{"openings", blocked_.signals}, {"trades", blocked_.trades}, {"would_have_earned", blocked_.earned.text()}}}};
}

std::string Comparison::text() const {
  std::ostringstream out;
  std::string names;
  for (const ModelOfRun& model : config_.advised_by) names += (names.empty() ? "" : ", ") + model.name;
  const std::string& currency = config_.profile.account.currency;
  out << outcomes_text("MODEL " + names, currency, without_, with_);
  if (blocked_.signals == 0) {
    out << "The model blocked no entry signals.\n";
  } else {
    out << blocked_.signals << (blocked_.signals == 1 ? " entry was" : " entries were")
        << " blocked. Without the model, this gave " << blocked_.trades
        << (blocked_.trades == 1 ? " trade, which " : " trades, which ") << (blocked_.earned < Money{} ? "lost " : "earned ")
        << two_decimal_text(abs(blocked_.earned)) << ' ' << currency << " after fees. Blocking "
        << (blocked_.earned < Money{} ? "saved" : "cost") << " that amount.\n";
  }
  for (const ModelOfRun& model : config_.advised_by) {
    const advice::ModelFacts& facts = model.model->facts();
    out << model.name << " (" << strategy::short_name(model.model->hash()).text() << ") was trained on data up to "
        << iso_time(facts.seen_until) << ". This backtest is out of sample.";
    if (facts.verdict != advice::Verdict::edge) out << ' ' << facts.why;
    out << '\n';
  }
  for (const StepBack& suspension : suspensions_)
    out << "In live trading, " << suspension.model << " would have been suspended automatically at " << iso_time(suspension.at)
        << ": " << suspension.why << " (" << suspension.product.text() << ").\n";
  return out.str();
}

}  // namespace tally::backtest
