// Groups a feed's bars into time steps (bars that close at the same time). Each step carries the offset in the feed's recording
// from which a restart would rebuild it.
#include "node/account/feeds/feed_steps.hpp"

#include <algorithm>

#include "market/bars/timeframe.hpp"

namespace tally {
namespace {

std::vector<ProductId> followed_products(const FeedSetting& setting) {
  std::vector<ProductId> products(setting.products.size());
  std::ranges::transform(setting.products, products.begin(), &FeedProduct::product);
  return products;
}

std::int64_t shortest_followed_bar_ns(const FeedSetting& setting) {
  std::int64_t shortest = INT64_MAX;
  for (const FeedProduct& product : setting.products) shortest = std::min(shortest, bars::bar_length_of(product.bars));
  return shortest;
}

}  // namespace

FeedSteps::FeedSteps(const FeedSetting& setting, std::map<ProductId, Time> newest_closes)
    : setting_(setting),
      products_(followed_products(setting)),
      shortest_ns_(shortest_followed_bar_ns(setting)),
      wait_ns_(std::max(bars::default_step_wait_ns(shortest_ns_), setting.lateness_ms * ns_per_ms)),
      assembler_(products_, wait_ns_),
      newest_(std::move(newest_closes)) {}

void FeedSteps::add(const BarObserved& bar, Offset record, Time received_at) {
  const auto [newest, is_first] = newest_.try_emplace(bar.product, bar.closed_at);
  if (!is_first && bar.closed_at <= newest->second) return;
  newest->second = bar.closed_at;
  assembler_.add(bar, received_at);
  if (first_record_.try_emplace(bar.closed_at, record).second) records_.insert(record);
}

bool FeedSteps::may_still_get_bar(const FeedProduct& product, Time step, Time now) const {
  // The product had no tick in this bar.
  if (product.from != FeedBarsFrom::venue && now > step + setting_.lateness_ms * ns_per_ms) return false;
  const auto newest = newest_.find(product.product);
  if (newest != newest_.end() && newest->second >= step) return false;
  const std::int64_t length = bars::bar_length_of(product.bars);
  return length == shortest_ns_ || (step - (newest == newest_.end() ? Time{} : newest->second)) % length == 0;
}

std::optional<FeedStep> FeedSteps::next(Time now) {
  const auto step = assembler_.oldest();
  if (!step) return std::nullopt;
  for (const FeedProduct& product : setting_.products)
    if (assembler_.awaits(product.product) && !may_still_get_bar(product, step->closed_at, now))
      assembler_.pass(product.product, step->closed_at);
  if (now < step->deadline && !assembler_.is_complete()) return std::nullopt;
  FeedStep ready{assembler_.pop(), *records_.begin(), assembler_.closed_through()};
  records_.erase(records_.find(first_record_.at(step->closed_at)));
  first_record_.erase(step->closed_at);
  return ready;
}

}  // namespace tally
