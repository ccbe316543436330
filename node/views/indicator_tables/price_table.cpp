// Builds the rows of the price history table from bars, optionally resampled to one timeframe. take() adds a bar and returns the
// rows that it completes. advance_to() returns unfinished rows that have waited longer than the freshness bound.
#include "node/views/indicator_tables/price_table.hpp"

#include "strategy/indicators/state.hpp"

namespace tally {
namespace {

tables::Price1mHistory merged_price_row(ProductId product, const bars::CoarserBar<Price, Quantity>& bar) {
  return {product, Time{bar.bucket.end}, bar.open, bar.high, bar.low, bar.close, bar.volume};
}

}  // namespace

PriceTable::PriceTable(const std::string& timeframe) {
  if (!timeframe.empty()) timeframe_ = bars::Timeframe::parse(timeframe);
}

std::vector<tables::Price1mHistory> PriceTable::take(const BarObserved& bar) {
  if (!timeframe_) return {{bar.product, bar.closed_at, bar.open, bar.high, bar.low, bar.close, bar.volume}};
  if (bar.closed_at.ns > timeframe_->bucket_of(bar.opened_at.ns).end) return {};
  BarMerger& open = open_.try_emplace(bar.product, *timeframe_).first->second;
  std::vector<tables::Price1mHistory> rows;
  const auto add = [&](const std::optional<BarMerger::Coarser>& ended) {
    if (ended) rows.push_back(merged_price_row(bar.product, *ended));
  };
  arrived_[bar.product] = now_;
  add(open.add({bar.opened_at.ns, bar.open, bar.high, bar.low, bar.close, bar.volume}));
  add(open.pass(bar.closed_at.ns));
  return rows;
}

std::vector<tables::Price1mHistory> PriceTable::advance_to(Time now) {
  std::vector<tables::Price1mHistory> rows;
  if (freshness_ns_ == 0 || now <= now_) return rows;
  now_ = now;
  for (auto& [product, merging] : open_) {
    if (!merging.open()) continue;
    const std::int64_t end = merging.open()->bucket.end;
    if (now.ns < std::max(end, arrived_[product].ns) + freshness_ns_) continue;
    if (const auto ended = merging.pass(end)) rows.push_back(merged_price_row(product, *ended));
  }
  return rows;
}

std::string PriceTable::state() const {
  indicators::StateWriter write;
  write(now_.ns);
  for (const auto& [product, merging] : open_) write(std::string(product.text()), arrived_.at(product).ns, merging);
  return write.take();
}

void PriceTable::resume(std::string_view state) {
  indicators::StateReader read(state);
  read(now_.ns);
  while (timeframe_ && read.left() > 0) {
    std::string name;
    read(name);
    const ProductId product(name);
    read(arrived_[product].ns, open_.try_emplace(product, *timeframe_).first->second);
  }
  read.finish();
}

}  // namespace tally
