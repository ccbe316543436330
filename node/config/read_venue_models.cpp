#include "node/config/read_venue_models.hpp"

#include <algorithm>

#include "actors/simulated_exchange/queue.hpp"
#include "files/tables/table_file.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

constexpr std::int64_t ns_per_us = 1'000;
constexpr std::int64_t units_per_ns = 1'000'000;  // 1e-9 of a microsecond in a nanosecond

// A key that says something about a model which was not chosen.
void refuse_without(YamlSection& section, std::string_view key, const std::string& goes_with) {
  if (section.has(key)) section.refuse(key, "requires " + goes_with);
}

void read_impact(YamlSection& section, VenueModelsConfigured& models) {
  if (section.has("impact")) models.impact = section.value<ImpactModel>("impact");
  if (models.impact == ImpactModel::none) {
    refuse_without(section, "impactCoefficient", "impact: volume_share or square_root");
    refuse_without(section, "impactShareMax", "impact: volume_share or square_root");
    return;
  }
  models.impact_coefficient = section.value<Ratio>("impactCoefficient");
  models.impact_share_max = models.impact == ImpactModel::volume_share ? Ratio::parse("0.025") : Ratio::whole(1);
  if (section.has("impactShareMax")) models.impact_share_max = section.value<Ratio>("impactShareMax");
  if (models.impact_coefficient <= Ratio{} || models.impact_coefficient > Ratio::whole(10))
    section.refuse("impactCoefficient", "must be above 0 and at most 10");
  if (models.impact_share_max <= Ratio{} || models.impact_share_max > Ratio::whole(1))
    section.refuse("impactShareMax", "must be above 0 and at most 1");
}

void read_latency(YamlSection& section, VenueModelsConfigured& models) {
  if (section.has("latency")) models.latency = section.value<LatencyModel>("latency");
  if (models.latency == LatencyModel::recorded)
    section.refuse("latency", "recorded is available only in a backtest, with latencies: FILE");
  if (models.latency == LatencyModel::constant) return refuse_without(section, "latencySpreadMs", "latency: uniform or normal");
  models.latency_spread_ms = section.value<std::int64_t>("latencySpreadMs");
  if (models.latency_spread_ms < 0 || models.latency_spread_ms > latency_ms_max)
    section.refuse("latencySpreadMs", "must be from 0 to " + std::to_string(latency_ms_max));
}

Time time_of(YamlSection& section, std::string_view key) {
  const auto text = section.value<std::string>(key);
  try {
    return time_of_iso(text.size() == 10 ? text + "T00:00:00Z" : text);
  } catch (const TimeError& error) {
    section.refuse(key, error.what());
  }
}

void read_halts(YamlSection& section, VenueModelsConfigured& models) {
  if (!section.has("halts")) return;
  for (YamlSection& one : section.list("halts")) {
    VenueHalt halt;
    if (one.has("product")) halt.product = one.value<ProductId>("product");
    halt.from = time_of(one, "from");
    halt.until = time_of(one, "until");
    if (one.has("orders")) halt.orders = one.value<HaltedOrders>("orders");
    one.finish();
    if (halt.from >= halt.until) one.refuse("until", "must be later than from");
    models.halts.push_back(halt);
  }
  if (models.halts.size() > halts_max) section.refuse("halts", "must have at most " + std::to_string(halts_max) + " items");
}

void read_queue(YamlSection& section, VenueModelsConfigured& models) {
  if (section.has("queue")) models.queue = section.value<QueueModel>("queue");
  if (models.queue != QueueModel::probability) return refuse_without(section, "queuePower", "queue: probability");
  if (section.has("queuePower")) models.queue_power = section.value<std::uint32_t>("queuePower");
  if (models.queue_power < 1 || models.queue_power > queue::power_max)
    section.refuse("queuePower", "must be from 1 to " + std::to_string(queue::power_max));
}

}  // namespace

std::optional<VenueModelsConfigured> read_venue_models(YamlSection& section, VenueId venue) {
  const auto keys = {"impact", "impactCoefficient", "impactShareMax", "latency",
                     "latencySpreadMs", "halts", "queue", "queuePower"};
  if (std::none_of(keys.begin(), keys.end(), [&](const char* key) { return section.has(key); })) return std::nullopt;
  VenueModelsConfigured models;
  models.venue = venue;
  read_impact(section, models);
  read_latency(section, models);
  read_halts(section, models);
  read_queue(section, models);
  return models;
}

void check_halts(YamlSection& section, std::string_view key, const VenueModelsConfigured& models,
                 const std::vector<ProductDefined>& products) {
  for (const VenueHalt& halt : models.halts)
    if (!halt.product.empty() && std::none_of(products.begin(), products.end(),
                                              [&](const ProductDefined& known) { return known.product == halt.product; }))
      section.refuse(key, "cannot halt unknown product '" + std::string(halt.product.text()) + "'");
}

std::vector<std::int64_t> read_latencies(const std::filesystem::path& file) {
  TableFile rows(file);
  const std::size_t column = rows.required_column("latency_us");
  std::vector<std::int64_t> latencies;
  while (rows.next()) {
    const Ratio microseconds = rows.number<Ratio>(column).value;  // exact to 1e-9 of one
    if (microseconds < Ratio{} || microseconds > Ratio::whole(latency_ms_max * (ns_per_ms / ns_per_us)))
      rows.fail(InputProblem::out_of_range, "latency_us must be between 0 and one hour");
    if (microseconds.units() % units_per_ns != 0)
      rows.fail(InputProblem::out_of_range, "latency_us must be whole nanoseconds: at most three decimals");
    if (latencies.size() == latencies_max)
      rows.fail(InputProblem::out_of_range, "more than " + std::to_string(latencies_max) + " latencies");
    latencies.push_back(microseconds.units() / units_per_ns);
  }
  if (latencies.empty()) rows.fail(InputProblem::no_value, "the file contains no latencies");
  return latencies;
}

}  // namespace tally
