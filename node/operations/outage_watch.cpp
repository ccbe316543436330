// Compares the time with the last one at which the account was served, and records the outages between them.
#include "node/operations/outage_watch.hpp"

#include <fmt/format.h>

#include "actors/signal/signal.hpp"
#include "files/time_text.hpp"
#include "node/operations/idle_subscriptions.hpp"
#include "node/storage/served_time.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/strategies/strategy_runner.hpp"

namespace tally {
namespace {

constexpr std::int64_t outage_ns_min = 30 * ns_per_s;

// It includes the sources whose entry is still waiting, because that may be filled after the lost exit.
std::set<SignalSourceId> outside_sources_in_position(AccountNode& node) {
  ShardReading reading(node.journal(), node.account());
  std::set<SignalSourceId> sources;
  for (const auto& [source, holders] : read_followed_sources(reading).holders)
    if (source != holding_source() && source != delivery_source()) sources.insert(source);
  reading.for_each<Signal>([&](Symbol, const Signal::State& state) {
    for (const auto& [source, signal] : state.directions)
      if (state.subscribers.contains(source)) sources.insert(source);
  });
  if (const StrategyRunner* runner = node.strategies())
    for (const SignalSourceId strategy : runner->names()) sources.erase(strategy);
  return sources;
}

}  // namespace

OutageWatch::OutageWatch(AccountNode& node, DataDirectory data)
    : node_(node), data_(std::move(data)), served_at_(read_served_time(data_, node.account()).value_or(node.resumed_from())) {
  worker_.start({.name = "outages",
                 .account = std::string(node.account().text()),
                 .step = [this] { step(); },
                 .interval = std::chrono::milliseconds(served_time_interval_ns / ns_per_ms),
                 .consequence = "exits that are lost during an outage are not reported"});
  worker_.flush(std::chrono::seconds(2));
}

void OutageWatch::step() {
  if (!node_.may_act()) return worker_.wake_after(std::chrono::milliseconds(100));
  const Time now = wall_clock();
  if (now - served_at_ >= outage_ns_min && !record_outage(now)) return;
  served_at_ = now;
  write_served_time(data_, node_.account(), now);
}

// Returns false if the journal has not accepted every alert.
bool OutageWatch::record_outage(Time until) {
  const std::string cause = served_at_ == served_before_restore
                                ? "The account was restored from a backup that ends at " + iso_time(node_.resumed_from())
                                : fmt::format("No node ran the account from {} to {}", iso_time(served_at_), iso_time(until));
  return std::ranges::all_of(outside_sources_in_position(node_), [&](SignalSourceId source) {
    const std::string name(source.text()), text = fmt::format("{}, so an exit of {} may be lost.", cause, name);
    return node_.record(Code::SIGNALS_MAY_BE_LOST, Severity::info, name, text).accepted;
  });
}

}  // namespace tally
