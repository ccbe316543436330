#include "app/job/bar_moments.hpp"

#include <algorithm>
#include <charconv>

#include "files/bars/bar_file.hpp"
#include "files/bars/bar_generator.hpp"
#include "app/backtest/prices/bars_argument.hpp"
#include "app/backtest/prices/market_feed.hpp"
#include "app/backtest/inputs/scheduled_inputs.hpp"
#include "app/exit_code.hpp"
#include "market/market_data/step_assembler.hpp"
#include "market/bars/timeframe.hpp"

namespace tally::job {
namespace {

ProductDefined product_in(const std::vector<ProductDefined>& products, const std::string& name) {
  for (const ProductDefined& product : products)
    if (product.product.text() == name) return product;
  throw CommandFailed(exit_usage, "--bars: the profile does not define product '" + name + "'. Use a product from the profile's "
                      "'products' section.");
}

std::uint64_t number_of(const std::string& text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size())
    throw CommandFailed(exit_usage, "--bars: '" + text + "' is not a whole number");
  return number;
}

// PRODUCT=FILE, PRODUCT=generate:COUNT:SEED or PRODUCT=trending:COUNT:SEED.
struct PlayedSource {
  ProductDefined product;
  std::string from;
  std::optional<std::int64_t> bar_ns{};

  bool is_file() const { return !from.starts_with("trending:") && !from.starts_with("generate:"); }
};

PlayedSource played_source(const std::vector<ProductDefined>& products, const std::string& given,
                           const PlaybackOptions& options) {
  const std::size_t equals = given.find('=');
  if (equals == std::string::npos)
    throw CommandFailed(exit_usage, "--bars " + given + ": expected PRODUCT=FILE or PRODUCT=generate:COUNT:SEED");
  PlayedSource source{product_in(products, given.substr(0, equals)), given.substr(equals + 1)};
  if (!source.is_file()) return source;
  if (options.timeframe.empty()) {
    source.bar_ns = inferred_bar_length(source.from, source.product.product, options.words);
    return source;
  }
  try {
    source.bar_ns = bars::bar_length_of(options.timeframe);
  } catch (const bars::TimeframeError& error) {
    throw CommandFailed(exit_usage, std::string("--timeframe: ") + error.what());
  }
  return source;
}

// A backtest reads a file more than once, and refuses a timeframe that is shorter than the usual distance of the bars.
bool suits_backtest(const std::string& file, ProductId product, TableOptions words, std::int64_t bar_ns) {
  if (std::error_code unreadable; !std::filesystem::is_regular_file(file, unreadable)) return false;
  words.say = {};
  words.product = product.text();
  return BarRows(file, std::nullopt, words).usual_length_ns().value_or(0) <= bar_ns;
}

// Adds the file's quotes and actions to `playback`.
std::vector<BarObserved> played_file_bars(const PlayedSource& source, std::int64_t bar_ns, const PlaybackOptions& options,
                                          Playback& playback) {
  if (bar_ns == ns_per_minute && !suits_backtest(source.from, source.product.product, options.words, bar_ns))
    return read_bars(source.from, source.product, options.count_max, options.words).series.bars;
  backtest::Config config;
  config.profile.products = {source.product};
  config.timeframe_ns = bar_ns;
  backtest::BarSource& file = config.bars.emplace_back();
  file.product = source.product.product;
  file.file = source.from;
  file.words = options.words;
  file.adjusted = options.adjusted;
  if (std::filesystem::is_regular_file(source.from)) backtest::load_scheduled_inputs(config);
  for (const backtest::ScheduledFact& action : config.facts) playback.actions.push_back({action.fact, action.origin, bar_ns});
  file.adjusted = PriceAdjustment::all;  // no warning about price jumps: the account may know the split, and checks that itself
  backtest::MarketChunk chunk;
  if (options.count_max > 0) backtest::MarketFeed(config).next(chunk, options.count_max);
  for (const BarQuoted& quotes : chunk.quotes)
    if (!quotes.product.empty()) playback.quotes[quotes.closed_at].push_back(quotes);
  return std::move(chunk.bars);
}

std::vector<BarObserved> synthetic_bars(const ProductDefined& product, const std::string& from, std::size_t count) {
  const std::string given = std::string(product.product.text()) + '=' + from;
  const bool trending = from.starts_with("trending:");
  const std::size_t colon = from.find(':', 9);
  if (colon == std::string::npos)
    throw CommandFailed(exit_usage, "--bars " + given + ": expected " + from.substr(0, 8) + ":COUNT:SEED");
  const std::uint64_t wanted = number_of(from.substr(9, colon - 9)), seed = number_of(from.substr(colon + 1));
  try {
    const std::size_t minutes = std::min<std::size_t>(wanted, count);
    return (trending ? generate_trending_bars(product, seed, minutes) : generate_bars(product, seed, minutes)).bars;
  } catch (const std::invalid_argument& error) {
    throw CommandFailed(exit_usage, std::string("--bars: ") + error.what());
  }
}

}  // namespace

std::span<const BarQuoted> Playback::quotes_of(const Moment& step) const {
  const auto found = quotes.find(step.front().closed_at);
  return found == quotes.end() ? std::span<const BarQuoted>() : std::span<const BarQuoted>(found->second);
}

std::optional<std::int64_t> inferred_bar_length(const std::string& file, ProductId product, const TableOptions& words) {
  if (std::error_code unreadable; !std::filesystem::is_regular_file(file, unreadable)) return std::nullopt;
  try {
    const std::int64_t length = backtest::measured_bars(std::string(product.text()) + '=' + file, words, 0).distance_ns;
    return length % ns_per_s == 0 && suits_backtest(file, product, words, length) ? std::optional(length) : std::nullopt;
  } catch (const CommandFailed&) {  // fewer than two bars
    return std::nullopt;
  }
}

Playback read_playback(const std::vector<ProductDefined>& products, const std::vector<std::string>& given,
                       const PlaybackOptions& options) {
  std::vector<PlayedSource> sources;
  std::optional<std::int64_t> shortest;  // serves a file that has no length of its own
  for (const std::string& one : given)
    if (const auto length = sources.emplace_back(played_source(products, one, options)).bar_ns)
      shortest = std::min(*length, shortest.value_or(*length));
  Playback playback;
  std::vector<BarObserved> all;
  for (const PlayedSource& source : sources) {
    if (std::ranges::count(playback.products, source.product.product) == 0) playback.products.push_back(source.product.product);
    const std::int64_t bar_ns = source.bar_ns.value_or(shortest.value_or(ns_per_minute));
    const auto read = source.is_file() ? played_file_bars(source, bar_ns, options, playback)
                                       : synthetic_bars(source.product, source.from, options.count_max);
    all.insert(all.end(), read.begin(), read.end());
  }
  playback.steps = bars::time_steps_of(std::move(all));
  std::ranges::stable_sort(playback.actions, {}, [](const PlayedAction& action) { return action.fact.effective_at; });
  return playback;
}

std::vector<Moment> moments_of(const std::vector<ProductDefined>& products, const std::vector<std::string>& given,
                               std::size_t count_max, const TableOptions& words) {
  return read_playback(products, given, {count_max, words}).steps;
}

}  // namespace tally::job
