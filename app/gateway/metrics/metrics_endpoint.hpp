// An HTTP endpoint, /metrics, for Prometheus, with /healthz and /readyz.
// It follows the journal when it is asked and owns no thread that works between.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "node/core/health.hpp"
#include "node/core/metric_family.hpp"
#include "persistence/journal.hpp"

namespace tally {

class MetricsEndpoint {
 public:
  // Tells what there is at the time of a scrape, on a thread of the endpoint; one call at a time. What it throws is logged and
  // counted, and the other sources are told.
  using Source = std::function<std::vector<MetricFamilyOf>()>;
  using Health = std::function<NodeHealth()>;  // without it, there is no /readyz
  struct Shards {
    Symbol account;
    Symbol venue;
  };
  // The newest, where they are not all in the journal.
  using Prices = std::function<std::vector<MarkCaptured>()>;
  // Of an account that runs alone.
  static std::vector<Source> of_account(std::shared_ptr<const Journal> journal, const Shards& shards, std::size_t top_symbols,
                                        std::function<Time()> now, Prices prices = nullptr, std::int64_t lateness_ns = 0);

  // Listens on `address`, e.g. "127.0.0.1:9464". Throws std::runtime_error where the address cannot be had.
  MetricsEndpoint(const std::string& address, std::vector<Source> sources, Health health = nullptr);
  ~MetricsEndpoint();

  int port() const;

 private:
  class Listener;
  std::unique_ptr<Listener> listener_;
};

}  // namespace tally
