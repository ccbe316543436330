// The part of BrokerNode that records and serves bars. The two show() overloads validate and record bars from a feed and from the
// adapter.
#include <spdlog/spdlog.h>

#include "actors/host/shard/inlet.hpp"
#include "market/boundary/possible.hpp"
#include "node/broker/broker_node.hpp"
#include "node/core/log_budget.hpp"

namespace tally {

std::vector<BarObserved> BrokerNode::newest_bars() const {
  std::lock_guard lock(mutex_);
  std::vector<BarObserved> bars;
  for (const auto& [product, bar] : record_.newest_bars()) bars.push_back(bar);
  return bars;
}

void BrokerNode::show(std::span<const BarObserved> bars, const std::string& source, Done done) {
  for (const BarObserved& bar : bars)
    if (const auto why = boundary::refusal(bar, {options_.products, wall_clock()}))
      return done(refused_with(why->rule.text(), why->text()));
  if (options_.bars_shown) options_.bars_shown(bars);  // the fills that these bars trigger must be recorded first
  Offset offset = 0;
  {
    std::lock_guard lock(mutex_);
    offset = record({bars.begin(), bars.end()}, source);
  }
  journal_->wait_committed(shard_, offset);
  done({true, {}, offset, {}});
}

void BrokerNode::show(std::vector<BarObserved> bars) {
  std::erase_if(bars, [&](const BarObserved& bar) {
    const auto why = boundary::refusal(bar, {options_.products, wall_clock()});
    if (why && adapter_log_budget().admit()) spdlog::warn("skipped a bar of {}: {}", bar.product.text(), why->text());
    return why.has_value();
  });
  std::lock_guard lock(mutex_);
  if (!bars.empty()) bars_end_ = record({bars.begin(), bars.end()}, producer_name_ + ":bar-close");
}

void BrokerNode::report_bars(const BarProgress& progress) {
  {
    std::lock_guard lock(mutex_);
    bar_progress_ = progress;
    bar_progress_.offset = bars_end_;
  }
  std::lock_guard lock(listener_mutex_);
  if (listener_.recorded) listener_.recorded();
}

BarProgress BrokerNode::bar_progress() const {
  std::lock_guard lock(mutex_);
  return bar_progress_;
}

HistoryReply BrokerNode::history(const BarQuery& query) {
  HistoryReply reply = adapter_.history(query);
  if (reply.status != QueryStatus::unsupported || !options_.other_history) return reply;
  return options_.other_history(query).value_or(reply);
}

}  // namespace tally
