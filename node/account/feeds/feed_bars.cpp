#include "node/account/feeds/feed_bars.hpp"

#include "market/boundary/possible.hpp"

namespace tally {

FeedBars::FeedBars(const FeedSetting& setting) : source_("tape:" + setting.feed) {
  for (const FeedProduct& one : setting.products) {
    Product& product = products_[one.seen_as];
    product.setting = one;
    product.ticks = market::TickFeed(market::TickFeed::stale_after_default_ns, one.negative_prices);
    if (one.from != FeedBarsFrom::venue)
      product.building.emplace(bars::Timeframe::parse(one.bars), setting.lateness_ms * ns_per_ms);
  }
}

void FeedBars::knows(ProductId product, Time closed_at) {
  for (auto& [name, of] : products_)
    if (of.setting.product == product && (!of.known || *of.known < closed_at)) of.known = closed_at;
}

std::optional<Time> FeedBars::built_from() const {
  std::optional<Time> from;
  for (const auto& [name, product] : products_) {
    if (!product.building || !product.known) continue;
    const Time begin = *product.known + -read_before_ns;
    if (!from || begin < *from) from = begin;
  }
  return from;
}

void FeedBars::take(const Message& message, Time received_at, Out& out) {
  if (!first_) first_ = received_at;
  now_ = received_at;
  ++counters_.records;
  const auto of = [&](const auto& said) {
    const auto it = products_.find(said.product);
    if (it != products_.end()) take(it->second, said, out);
  };
  if (const auto* bar = get_if<MarketBar>(&message)) of(*bar);
  else if (const auto* trade = get_if<TradeTick>(&message)) of(*trade);
  else if (const auto* quote = get_if<QuoteTick>(&message)) of(*quote);
  else if (const auto* update = get_if<DepthUpdate>(&message)) of(*update);
  else if (const auto* snapshot = get_if<DepthSnapshot>(&message)) of(*snapshot);
  else if (const auto* report = get_if<FeedReported>(&message)) take(*report, out);
  pass(received_at, out);
}

void FeedBars::pass(Time now, Out& out) {
  now_ = now;
  for (auto& [name, product] : products_)
    if (product.building) product.building->pass(now.ns, [&](const TickBars::Bar& bar) { built(product, bar, out); });
}

void FeedBars::take(Product& product, const MarketBar& bar, Out& out) {
  if (product.building || !bar.final || bar.of != BarOf::trades) return;
  if (bar.timeframe != product.setting.bars) {
    ++counters_.other_timeframe;
    return;
  }
  emit(product, {product.setting.product, bar.open, bar.high, bar.low, bar.close, bar.volume, bar.opened_at, bar.closed_at}, out);
}

void FeedBars::take(Product& product, const TradeTick& trade, Out& out) {
  if (!product.ticks.take(trade)) return;
  out.marks.push_back({product.setting.product, trade.price, source_, trade.at, {}});
  if (product.setting.from == FeedBarsFrom::trades) add(product, trade.at, trade.price, trade.size, out);
}

void FeedBars::take(Product& product, const DepthUpdate& update, Out& out) { take_book(product, update, out); }
void FeedBars::take(Product& product, const DepthSnapshot& snapshot, Out& out) { take_book(product, snapshot, out); }

// A book that has a gap is missing until the next quote.
template <class OfBook>
void FeedBars::take_book(Product& product, const OfBook& said, Out& out) {
  if (!product.depth) {
    market::DepthLimits limits;
    limits.negative_prices = product.setting.negative_prices;
    product.depth.emplace(limits);
  }
  const bool had_book = product.has_book();
  product.depth->take(said);
  if (had_book || product.has_book()) out.tops.push_back(product.depth->mid(product.setting.product, source_));
}

void FeedBars::take(Product& product, const QuoteTick& quote, Out& out) {
  if (!product.ticks.take(quote)) return;
  const Time at = quote.at == Time{} ? quote.received_at : quote.at;   // venues state no time of a quote
  MidPriceCaptured top;
  top.product = product.setting.product;
  top.state = product.ticks.state();
  if (const auto& bid = product.ticks.bid()) top.bid = bid->price;
  if (const auto& ask = product.ticks.ask()) top.ask = ask->price;
  const auto mid = product.ticks.mid();
  if (mid) top.mid = *mid;
  top.source = source_;
  top.book_hash = quote.update_id;
  top.at = at;
  if (!product.has_book()) out.tops.push_back(std::move(top));
  if (mid && product.setting.from == FeedBarsFrom::quotes) add(product, at, *mid, {}, out);
}

// What stood before is not known to stand.
void FeedBars::take(const FeedReported& report, Out& out) {
  if (report.event == FeedEvent::gap || report.event == FeedEvent::dropped) ++counters_.gaps;
  const bool lost =
      report.event == FeedEvent::started || report.event == FeedEvent::disconnected || report.event == FeedEvent::stopped;
  if (!lost && report.event != FeedEvent::stale) return;
  for (auto& [name, product] : products_) {
    if (!report.product.empty() && report.product != name) continue;
    if (!lost && !report.stream.empty() && report.stream != (product.has_book() ? "depth" : "quote")) continue;
    if (lost) product.ticks.restart();
    if (lost && product.depth) product.depth->restart();
    MidPriceCaptured top;
    top.product = product.setting.product;
    top.state = BookState::missing;
    top.source = source_;
    top.at = report.received_at;
    out.tops.push_back(std::move(top));
  }
}

void FeedBars::add(Product& product, Time at, Price price, Quantity size, Out& out) {
  const std::uint64_t late = product.building->late();
  product.building->add(at.ns, price, size, [&](const TickBars::Bar& bar) { built(product, bar, out); });
  counters_.late_ticks += product.building->late() - late;
}

void FeedBars::built(Product& product, const TickBars::Bar& bar, Out& out) {
  if (product.known && bar.bucket.end <= product.known->ns) {
    ++counters_.known;
    return;
  }
  if (bar.bucket.start < first_->ns) {
    ++counters_.not_whole;
    return;
  }
  emit(
      product,
      {product.setting.product, bar.open, bar.high, bar.low, bar.close, bar.volume, Time{bar.bucket.start}, Time{bar.bucket.end}},
      out);
}

void FeedBars::emit(Product& product, const BarObserved& bar, Out& out) {
  ProductDefined defined;
  defined.product = bar.product;
  defined.negative_prices = product.setting.negative_prices;
  if (auto why = boundary::refusal(bar, {{&defined, 1}, now_})) {
    ++counters_.without_price;
    out.refused.push_back(*std::move(why));
    return;
  }
  if (product.known && bar.closed_at <= *product.known) {
    ++counters_.known;
    return;
  }
  product.known = bar.closed_at;
  ++counters_.bars;
  out.bars.push_back(bar);
}

}  // namespace tally
