#include "app/backtest/output/models_text.hpp"

#include "app/noun_count.hpp"
#include "files/time_text.hpp"

namespace tally::backtest {
namespace {

std::string impact_text(const VenueModelsConfigured& models) {
  return std::string(boost::describe::enum_to_string(models.impact, "")) + ", coefficient " + models.impact_coefficient.text() +
         ", volume share capped at " + models.impact_share_max.text();
}

std::string latency_text(const VenueModelsConfigured& models) {
  switch (models.latency) {
    case LatencyModel::constant: break;
    case LatencyModel::uniform: return "uniform, 0 to " + std::to_string(models.latency_spread_ms) + " ms added";
    case LatencyModel::normal: return "normal, with a spread of " + std::to_string(models.latency_spread_ms) + " ms";
    case LatencyModel::recorded:
      return "sampled from " + noun_count(models.latencies_ns.size(), "recorded latency", "recorded latencies");
  }
  return "constant";
}

std::string halt_text(const VenueHalt& halt) {
  return (halt.product.empty() ? "all" : std::string(halt.product.text())) + " " + exact_iso_time(halt.from) + " to " +
         exact_iso_time(halt.until) + ", orders " + boost::describe::enum_to_string(halt.orders, "");
}

std::string book_text(const BookSource& book) {
  std::string text(book.product.text());
  if (book.generated) return text + ", generated";
  text += book.depth.empty() ? " from quotes" : " from depth";
  return book.trades.empty() ? text : text + " and trades";
}

}  // namespace

std::vector<std::pair<std::string, std::string>> models_text(const Config& config) {
  std::vector<std::pair<std::string, std::string>> rows;
  if (!config.profile.venue_models) return rows;
  const VenueModelsConfigured& models = *config.profile.venue_models;
  if (models.impact != ImpactModel::none) rows.emplace_back("impact", impact_text(models));
  if (models.latency != LatencyModel::constant) rows.emplace_back("latency model", latency_text(models));
  for (const VenueHalt& halt : models.halts) rows.emplace_back("halt", halt_text(halt));
  for (const BookSource& book : config.books) rows.emplace_back("recorded book", book_text(book));
  if (config.books.empty()) return rows;
  rows.emplace_back("queue", models.queue == QueueModel::risk_averse
                                 ? "risk-averse"
                                 : "probability, power " + std::to_string(models.queue_power));
  return rows;
}

}  // namespace tally::backtest
