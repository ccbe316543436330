// Describes a deployed model's status for `tally model list`: the entry signals that it blocked, and the gain or loss from that.
#include "app/commands/strategies/model_text.hpp"

#include <boost/json.hpp>
#include <cmath>
#include <cstdio>

namespace tally {
namespace {

namespace json = boost::json;

std::string text_at(const json::object& row, std::string_view key) { return std::string(row.at(key).as_string()); }
std::uint64_t count_at(const json::object& row, std::string_view key) { return row.at(key).to_number<std::uint64_t>(); }

std::string entry_count_text(std::uint64_t count) { return std::to_string(count) + (count == 1 ? " entry" : " entries"); }

// "12 entries, which would have lost 1.84 % of the price in total, before costs (1 still open)". Empty if there were none.
std::string blocked_entries_text(const json::object& row, const std::string& key) {
  const std::uint64_t count = count_at(row, key), open = count_at(row, key + "_open");
  const double price_move = row.at(key + "_moved").to_number<double>();
  if (count == 0) return {};
  std::string text = entry_count_text(count) + ", which would have " + (price_move < 0 ? "lost " : "earned ") +
                     share_text(price_move) + " of the price in total, before costs";
  if (open != 0) text += " (" + std::to_string(open) + " still open)";
  return text;
}

std::string strategy_blocking_summary(const json::object& strategy) {
  const std::string name = text_at(strategy, "strategy"), confidence_min = text_at(strategy, "least");
  const std::string blocked = blocked_entries_text(strategy, "withheld"),
                    shadow_blocked = blocked_entries_text(strategy, "would_withhold");
  if (blocked.empty() && shadow_blocked.empty()) return name + ": no entries with confidence below " + confidence_min + " so far";
  std::string text = name + ": ";
  if (!blocked.empty())
    text +=
        "blocked " + blocked +
        (strategy.at("withheld_moved").to_number<double>() < 0 ? ". Blocking avoided this loss" : ". Blocking missed this gain");
  if (!shadow_blocked.empty())
    text += (blocked.empty() ? "" : ". ") + std::string("In shadow mode the model would have blocked ") + shadow_blocked;
  return text;
}

}  // namespace

std::string share_text(double share) {
  char text[32];
  std::snprintf(text, sizeof text, "%.2f %%", std::fabs(share) * 100);
  return text;
}

std::vector<std::string> model_status_sentences(const json::object& model) {
  std::vector<std::string> all;
  const std::string name = text_at(model, "model");
  if (const std::string error = text_at(model, "trouble"); !error.empty())
    all.push_back("The model is not making predictions on this node: " + error + ". Strategies trade without it.");
  if (const json::value* switched = model.if_contains("switched"); switched && switched->at("by").as_string().empty())
    all.push_back("Switched to shadow mode automatically: " + std::string(switched->at("why").as_string()));
  for (const json::value& product : model.at("products").as_array())
    if (const json::value* warning = product.as_object().if_contains("doubt"))
      all.push_back(std::string(product.at("product").as_string()) + ": " + std::string(warning->as_string()));
  const json::array& strategies = model.at("strategies").as_array();
  if (strategies.empty())
    all.push_back("No running strategy uses this model. To use it, add this to a strategy file: damper: {model: " + name +
                  ", least: 0.45}");
  for (const json::value& strategy : strategies) all.push_back(strategy_blocking_summary(strategy.as_object()));
  return all;
}

}  // namespace tally
