// Lookups by product in a backtest's configuration. A large universe calls them often, so they are kept apart from the
// configuration's parser, which is compiled without optimization.
#include <algorithm>

#include "app/backtest/config/config.hpp"

namespace tally::backtest {
namespace {

bool has_plan_part(const Config& config, const auto& matches) {
  return std::ranges::any_of(config.plans, [&](const FollowedPlan& one) { return std::ranges::any_of(one.plan.parts, matches); });
}

}  // namespace

const ProductDefined* Config::product(ProductId id) const {
  for (const auto* products : {&profile.products, &contracts})
    for (const ProductDefined& defined : *products)
      if (defined.product == id) return &defined;
  return nullptr;
}

const BarSource* Config::bars_of(ProductId id) const {
  const auto found = std::ranges::find(bars, id, &BarSource::product);
  return found == bars.end() ? nullptr : &*found;
}

bool Config::is_traded(ProductId id) const {
  return is_traded_on_signals(id) ||
         has_plan_part(*this, [&](const PlanPart& part) { return std::ranges::count(part.products, id) != 0; });
}

bool Config::is_traded_on_signals(ProductId id) const {
  const auto lists = [&](const auto& one) { return std::ranges::count(one.products, id) != 0; };
  return std::ranges::count(subscriptions, id, &AddSubscription::product) != 0 || std::ranges::any_of(groups, lists) ||
         has_plan_part(*this, [&](const PlanPart& part) { return !part.is_held() && lists(part); });
}

bool Config::has_held_parts() const { return has_plan_part(*this, &PlanPart::is_held); }

bool Config::has_groups() const {
  return !groups.empty() || has_plan_part(*this, [](const PlanPart& part) { return part.slots > 0; });
}

bool Config::is_investable(const BarSource& source) const {
  const bool supplies_rate = std::ranges::count(profile.products, source.product, &ProductDefined::rate_product) != 0;
  return source.of == BarsOf::product && product(source.product)->base_currency.empty() && !supplies_rate;
}

bool Config::has_signals(SignalSourceId source, ProductId id) const {
  for (const StrategyChoice& choice : strategies)
    if (choice.source() == source && std::ranges::count(choice.bind, id, &StrategyBinding::product) != 0) return true;
  return std::ranges::any_of(signal_files, [&](const SignalFileSource& file) {
    return file.source == source && (file.product.empty() ? bars_of(id) != nullptr : file.product == id);
  });
}

}  // namespace tally::backtest
