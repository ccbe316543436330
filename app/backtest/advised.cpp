#include "app/backtest/advised.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cmath>
#include <sstream>

#include "strategy/advice/adviser.hpp"
#include "strategy/engine/anchor_bars.hpp"
#include "app/backtest/chart.hpp"
#include "app/backtest/market_feed.hpp"
#include "app/exit_code.hpp"
#include "files/time_text.hpp"
#include "node/config/models/model_files.hpp"

namespace tally::backtest {
namespace {

namespace json = boost::json;

constexpr std::size_t bars_at_once = 4'096;

ModelOfRun model_of(const std::string& text, const std::filesystem::path& directory) {
  const std::size_t equals = text.find('=');
  if (equals == 0 || equals == std::string::npos || equals + 1 == text.size())
    throw CommandFailed(exit_usage, "--model: '" + text + "' is not in the form NAME=HASH, e.g. calm=a1b2c3");
  const std::string beginning = text.substr(equals + 1);
  const std::vector<ModelHash> meant = models_like(directory, beginning);
  if (meant.empty())
    throw CommandFailed(exit_not_found, "no model in " + directory.string() + " has a hash that starts with '" + beginning +
                                            "'. Use the hash that `tally model train` printed.");
  if (meant.size() > 1)
    throw CommandFailed(exit_usage, "--model: '" + beginning + "' matches " + std::to_string(meant.size()) +
                                        " models. Pass more characters of the hash.");
  try {
    return {text.substr(0, equals), load_model(directory, meant.front())};
  } catch (const advice::ModelError& error) {
    throw CommandFailed(exit_differs, error.what());
  }
}

bool damped_by(const StrategyChoice& choice, const std::string& model) {
  return choice.program->damper && choice.program->damper->model == model;
}

// A model and a series that a strategy damped by it trades.
struct AdviceRequest {
  const ModelOfRun* of;
  ProductId product;
  advice::Adviser adviser;
  std::optional<Ratio> said{};
  bool doubted = false;
};

std::vector<std::vector<AdviceRequest>> asked_by_series(const Config& config) {
  std::vector<std::vector<AdviceRequest>> all(config.bars.size());
  for (const ModelOfRun& model : config.advised_by) {
    bool damps = false;
    for (const StrategyChoice& choice : config.strategies)
      for (const StrategyBinding& bound : choice.bind)
        for (std::size_t series = 0; series < config.bars.size(); ++series) {
          if (!damped_by(choice, model.name) || config.bars[series].product != bound.product) continue;
          damps = true;
          const auto same = [&](const AdviceRequest& asked) { return asked.of == &model; };
          if (std::ranges::none_of(all[series], same))
            all[series].push_back({&model, bound.product, advice::Adviser(model.model)});
        }
    if (!damps)
      throw CommandFailed(exit_usage, "--model: no strategy uses model '" + model.name +
                                          "'. Add to the strategy file: damper: {model: " + model.name + ", least: 0.45}");
    if (model.model->features()->anchor_ns() != config.timeframe_ns)
      throw CommandFailed(exit_usage, "--model: " + model.name + " needs timeframe " +
                                          model.model->features()->definition().anchor + ", but the backtest uses " +
                                          config.timeframe + ". Use bars of the model's timeframe.");
  }
  return all;
}

void refuse_seen(const ModelOfRun& of, const BarObserved& bar) {
  const advice::ModelFacts& facts = of.model->facts();
  if (bar.closed_at > facts.seen_until) return;
  throw CommandFailed(exit_denied, "MODEL_HAS_SEEN: " + of.name + " was trained on bars up to " + iso_time(facts.until) +
                                       ". Including its label horizon and embargo, it has seen data up to " +
                                       iso_time(facts.seen_until) + ". Pass --from " + iso_time(facts.seen_until));
}

std::string in_cents(Money money) { return grouped(number_of(money), 2); }

}  // namespace

std::vector<StepBack> be_advised(Config& config, const std::vector<std::string>& models, const std::filesystem::path& directory) {
  std::vector<StepBack> steps_back;
  for (const std::string& text : models) config.advised_by.push_back(model_of(text, directory));
  std::vector<std::vector<AdviceRequest>> asked = asked_by_series(config);
  const auto book = std::make_shared<strategy::AdviceBook>();
  Config whole = config;  // features begin with the bars before the run
  whole.from.reset();
  MarketFeed feed(whole);
  for (MarketChunk chunk; feed.next(chunk, bars_at_once);)
    for (std::size_t i = 0; i < chunk.bars.size(); ++i)
      for (AdviceRequest& one : asked[chunk.series[i]]) {
        const BarObserved& bar = chunk.bars[i];
        const bool of_run = !config.from || bar.opened_at >= *config.from;
        if (of_run) refuse_seen(*one.of, bar);
        const auto said = one.adviser.take(bar.closed_at.ns, strategy::anchor_bar_of(bar, 0).bar, of_run && !one.doubted);
        if (const auto doubt = one.doubted ? std::nullopt : one.adviser.doubt()) {
          one.doubted = true;
          steps_back.push_back({one.of->name, one.product, bar.closed_at, *doubt});
        }
        if (said == one.said) continue;
        one.said = said;
        const advice::Model& model = *one.of->model;
        book->write(one.of->name, one.product,
                    {bar.closed_at.ns, said, true, model.label().has_sides(), strategy::short_name(model.hash())});
      }
  config.advice = book;
  return steps_back;
}

Comparison::Comparison(const Config& config, std::vector<StepBack> steps_back, const std::string& run_id, std::size_t chunk_size,
                       const std::function<bool()>& stop)
    : config_(config), steps_back_(std::move(steps_back)) {
  Config plain = config;
  plain.advice = nullptr;
  Run::Listeners listeners;
  listeners.record.trip = [this](const RoundTrip& trip) { trips_.push_back(trip); };
  listeners.stop = stop;
  without_ = outcome_of(plain, run_id, chunk_size, std::move(listeners));
}

void Comparison::take(Run& advised) {
  with_ = outcome_of(advised);
  const StrategySet& strategies = advised.engine().strategies();
  for (std::size_t i = 0; i < strategies.size(); ++i)
    if (const strategy::Damping* damping = strategies.at(i).damping())
      weigh(*damping, std::string(config_.strategies[i].source().text()));
}

// A trade of the run without advice came of an opening that was withheld where it began before the rules were through with that.
void Comparison::weigh(const strategy::Damping& damping, const std::string& strategy) {
  const std::vector<strategy::Missed>& missed = damping.missed();
  for (std::size_t i = 0; i < missed.size(); ++i) {
    const strategy::Missed& opening = missed[i];
    if (opening.direction == 0) continue;
    ++withheld_.openings;
    std::int64_t over = INT64_MAX;
    for (std::size_t later = i + 1; later < missed.size() && over == INT64_MAX; ++later)
      if (missed[later].role == opening.role) over = missed[later].closed_at;
    for (const RoundTrip& trip : trips_) {
      if (trip.key.strategy != strategy || trip.key.symbol != opening.product.text() || trip.bought != (opening.direction > 0))
        continue;
      if (trip.opened_at.ns < opening.closed_at || trip.opened_at.ns >= over) continue;
      ++withheld_.trades;
      withheld_.earned += trip.net();
    }
  }
}

json::object Comparison::json() const {
  json::array models;
  for (const ModelOfRun& model : config_.advised_by)
    models.push_back(json::object{
        {"model", model.name}, {"hash", model.model->hash().text()}, {"seen_until", iso_time(model.model->facts().seen_until)}});
  json::array steps_back;
  for (const StepBack& step : steps_back_)
    steps_back.push_back(
        json::object{{"model", step.model}, {"product", step.product.text()}, {"at", iso_time(step.at)}, {"why", step.why}});
  return {{"models", std::move(models)},
          {"steps_back", std::move(steps_back)},
          {"without", outcome_json(without_)},
          {"with", outcome_json(with_)},
          {"withheld",
           json::object{
               {"openings", withheld_.openings}, {"trades", withheld_.trades}, {"would_have_earned", withheld_.earned.text()}}}};
}

std::string Comparison::text() const {
  std::ostringstream out;
  std::string names;
  for (const ModelOfRun& model : config_.advised_by) names += (names.empty() ? "" : ", ") + model.name;
  const std::string& currency = config_.profile.account.currency;
  out << outcomes_text("MODEL " + names, currency, without_, with_);
  if (withheld_.openings == 0) {
    out << "The model blocked no entry signals.\n";
  } else {
    out << withheld_.openings << (withheld_.openings == 1 ? " entry was" : " entries were")
        << " blocked. Without the model, this gave " << withheld_.trades
        << (withheld_.trades == 1 ? " trade, which " : " trades, which ") << (withheld_.earned < Money{} ? "lost " : "earned ")
        << in_cents(abs(withheld_.earned)) << ' ' << currency << " after fees. Blocking "
        << (withheld_.earned < Money{} ? "saved" : "cost") << " that amount.\n";
  }
  for (const ModelOfRun& model : config_.advised_by) {
    const advice::ModelFacts& facts = model.model->facts();
    out << model.name << " (" << strategy::short_name(model.model->hash()).text() << ") was trained on data up to "
        << iso_time(facts.seen_until) << ". This backtest is out of sample.";
    if (facts.verdict != advice::Verdict::edge) out << ' ' << facts.why;
    out << '\n';
  }
  for (const StepBack& step : steps_back_)
    out << "In live trading, " << step.model << " would have been suspended automatically at " << iso_time(step.at) << ": "
        << step.why << " (" << step.product.text() << ").\n";
  return out.str();
}

}  // namespace tally::backtest
