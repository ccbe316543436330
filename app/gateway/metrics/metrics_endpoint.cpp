#include "app/gateway/metrics/metrics_endpoint.hpp"

#include <prometheus/counter.h>
#include <prometheus/registry.h>
#include <prometheus/summary.h>
#include <prometheus/text_serializer.h>
#include <spdlog/spdlog.h>

#include <chrono>
#include <mutex>

#include "app/gateway/http/http_server.hpp"
#include "app/gateway/metrics/account_metrics.hpp"
#include "app/gateway/metrics/health_metrics.hpp"
#include "app/gateway/status/readiness.hpp"
#include "node/storage/starting_point.hpp"

namespace tally {
namespace {

prometheus::MetricFamily exported(const MetricFamilyOf& family) {
  const bool counts = family.kind == MetricFamilyOf::Kind::counter;
  prometheus::MetricFamily out;
  out.name = family.name;
  out.help = family.help;
  out.type = counts ? prometheus::MetricType::Counter : prometheus::MetricType::Gauge;
  for (const MetricSample& sample : family.samples) {
    prometheus::ClientMetric& metric = out.metric.emplace_back();
    for (const auto& [name, value] : sample.labels) metric.label.push_back({name, value});
    if (counts)
      metric.counter.value = sample.value;
    else
      metric.gauge.value = sample.value;
  }
  return out;
}

// What one account has to say, from its journal and its venue's: what was committed since is folded when it is asked.
class OfAccount {
 public:
  OfAccount(std::shared_ptr<const Journal> journal, MetricsEndpoint::Shards shards, std::size_t top_symbols,
            std::function<Time()> now, MetricsEndpoint::Prices prices, std::int64_t lateness_ns)
      : journal_(std::move(journal)),
        shards_(shards),
        now_(std::move(now)),
        prices_(std::move(prices)),
        metrics_(top_symbols, lateness_ns) {}

  std::vector<MetricFamilyOf> look() {
    constexpr Offset cache_every = 4'096;
    if (journal_->committed(shards_.account) / cache_every != (next_of_account_ - 1) / cache_every)
      metrics_.update_cache(*journal_, shards_.account);
    if (next_of_account_ == 1 && next_of_venue_ == 1) resume();
    const auto follow = [this](Symbol shard, Offset& next, auto fold) {
      for_each_entry(*journal_, shard, next, journal_->committed(shard), [&](const Entry& entry) {
        fold(entry);
        next = entry.offset + 1;
      });
    };
    follow(shards_.venue, next_of_venue_, [this](const Entry& entry) { metrics_.fold_venue(entry); });
    follow(shards_.account, next_of_account_, [this](const Entry& entry) { metrics_.fold_account(entry); });
    if (prices_) metrics_.see(prices_());
    metrics_.pass(now_());
    return metrics_.at(now_());
  }

 private:
  void resume() {
    next_of_account_ = metrics_.resume(*journal_, shards_.account) + 1;
    const StartingPoint venue = starting_point(*journal_, shards_.venue);
    Entry newest;
    for (const auto& [product, bar] : venue.bars) {
      newest.events.push_back({EntityRef{}, 0, bar});
      newest.recorded_at = std::max(newest.recorded_at, bar.closed_at);
    }
    metrics_.fold_venue(newest);
    next_of_venue_ = venue.folded + 1;
  }

  const std::shared_ptr<const Journal> journal_;
  const MetricsEndpoint::Shards shards_;
  const std::function<Time()> now_;
  const MetricsEndpoint::Prices prices_;
  AccountMetrics metrics_;
  Offset next_of_account_ = 1;
  Offset next_of_venue_ = 1;
};

std::vector<MetricFamilyOf> of_journal(const Journal& journal, const MetricsEndpoint::Shards& shards) {
  MetricFamilyOf behind{
      "tally_commit_lag_entries", "Journal entries sequenced but not yet durable", MetricFamilyOf::Kind::gauge, {}};
  for (const Symbol shard : {shards.account, shards.venue})
    behind.samples.push_back(
        {{{"shard", std::string(shard.text())}}, static_cast<double>(journal.end(shard) - journal.committed(shard))});
  return {std::move(behind),
          {"tally_accepts_commands",
           "1 if the node accepts commands, 0 while free disk space is below the reserve",
           MetricFamilyOf::Kind::gauge,
           {{{}, journal.accepts_commands() ? 1.0 : 0.0}}}};
}

// Each scrape sees what is committed by then. What cannot be read keeps nothing else from being told.
class Collector {
 public:
  explicit Collector(std::vector<MetricsEndpoint::Source> sources) : sources_(std::move(sources)) {}

  std::vector<prometheus::MetricFamily> collect() const {
    std::lock_guard lock(mutex_);
    std::vector<prometheus::MetricFamily> out;
    for (const MetricsEndpoint::Source& source : sources_) {
      try {
        for (const MetricFamilyOf& family : source()) out.push_back(exported(family));
      } catch (const std::exception& error) {
        ++failures_;
        if (said_ != error.what()) spdlog::error("metrics: {}", said_ = error.what());
      }
    }
    out.push_back(exported({"tally_metrics_failures_total",
                            "Failures to read a metrics source. See the log for details",
                            MetricFamilyOf::Kind::counter,
                            {{{}, failures_}}}));
    return out;
  }

 private:
  const std::vector<MetricsEndpoint::Source> sources_;
  mutable std::mutex mutex_;
  mutable double failures_ = 0;
  mutable std::string said_;
};

}  // namespace

class MetricsEndpoint::Listener {
 public:
  Listener(const std::string& address, std::vector<Source> sources, Health health)
      : collector_(std::move(sources)),
        health_(std::move(health)),
        bytes_(prometheus::BuildCounter().Name("exposer_transferred_bytes_total").Help("Bytes served").Register(own_).Add({})),
        scrapes_(
            prometheus::BuildCounter().Name("exposer_scrapes_total").Help("Number of scrapes served").Register(own_).Add({})),
        latencies_(prometheus::BuildSummary()
                       .Name("exposer_request_latencies")
                       .Help("Scrape duration in microseconds")
                       .Register(own_)
                       .Add({}, prometheus::Summary::Quantiles{{0.5, 0.05}, {0.9, 0.01}, {0.99, 0.001}})) {
    collector_.collect();  // so that the first answer is quick
    server_ = std::make_unique<HttpServer>(
        address, std::nullopt, HttpServer::Bounds{},
        [this](const HttpRequest& request, const HttpServer::Respond& respond) { respond(answer(request)); });
  }
  int port() const { return server_->port(); }

 private:
  HttpAnswer answer(const HttpRequest& request) {
    if (request.path == "/healthz") return {200, "text/plain", "ok\n"};
    if (request.path == "/readyz" && health_) return readiness_response(why_not_ready(health_(), probed_account(request)));
    if (request.path != "/metrics") return {404, "text/plain; charset=utf-8", "metrics are at /metrics\n"};
    const auto began = std::chrono::steady_clock::now();
    std::vector<prometheus::MetricFamily> all = collector_.collect();
    for (prometheus::MetricFamily& family : own_.Collect()) all.push_back(std::move(family));
    HttpAnswer answer{200, "text/plain; version=0.0.4; charset=utf-8", prometheus::TextSerializer().Serialize(all)};
    bytes_.Increment(static_cast<double>(answer.body.size()));
    scrapes_.Increment();
    latencies_.Observe(std::chrono::duration<double, std::micro>(std::chrono::steady_clock::now() - began).count());
    return answer;
  }

  const Collector collector_;
  const Health health_;
  prometheus::Registry own_;
  prometheus::Counter& bytes_;
  prometheus::Counter& scrapes_;
  prometheus::Summary& latencies_;
  std::unique_ptr<HttpServer> server_;  // last: it asks the others
};

MetricsEndpoint::MetricsEndpoint(const std::string& address, std::vector<Source> sources, Health health) {
  if (health) sources.emplace_back([health] { return health_metrics(health()); });
  try {
    listener_ = std::make_unique<Listener>(address, std::move(sources), std::move(health));
  } catch (const std::exception& error) {
    throw std::runtime_error(std::string("metrics: ") + error.what());
  }
}

MetricsEndpoint::~MetricsEndpoint() = default;

int MetricsEndpoint::port() const { return listener_->port(); }

std::vector<MetricsEndpoint::Source> MetricsEndpoint::of_account(std::shared_ptr<const Journal> journal, const Shards& shards,
                                                                 std::size_t top_symbols, std::function<Time()> now,
                                                                 Prices prices, std::int64_t lateness_ns) {
  const auto account = std::make_shared<OfAccount>(journal, shards, top_symbols, std::move(now), std::move(prices), lateness_ns);
  return {[account] { return account->look(); }, [journal, shards] { return of_journal(*journal, shards); }};
}

}  // namespace tally
