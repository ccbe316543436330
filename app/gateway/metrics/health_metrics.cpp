#include "app/gateway/metrics/health_metrics.hpp"

#include <algorithm>
#include <map>

#include "actors/host/live/time_authority.hpp"

namespace tally {
namespace {

// Without a backup, the age counts from 1970, so that every threshold is exceeded.
MetricFamilyOf backup_age_metric(const NodeHealth& health) {
  MetricFamilyOf age{"tally_backup_age_seconds", "Age of this node's last verified backup", MetricFamilyOf::Kind::gauge, {}};
  for (const BackupHealth& row : health.backups)
    if (row.node == health.node) age.samples.push_back({{}, static_cast<double>(wall_clock().ns - row.at) / ns_per_s});
  return age;
}

}  // namespace

std::vector<MetricFamilyOf> health_metrics(const NodeHealth& health) {
  constexpr auto gauge = MetricFamilyOf::Kind::gauge;
  MetricFamilyOf ok{"tally_status_ok", "1 if the account's status shows no problem", gauge, {}};
  MetricFamilyOf problems{"tally_status_problems", "Current problems in the account's status", gauge, {}};
  MetricFamilyOf prices{
      "tally_prices_current", "1 if no price is overdue, given market hours and the length of the bars", gauge, {}};
  MetricFamilyOf step{
      "tally_catch_up_step", "The current catch-up step from 1 to 4, or 0 once the account has caught up", gauge, {}};
  MetricFamilyOf warm_up{"tally_warm_up_bars_missing", "Bars that a strategy still needs for its warm-up", gauge, {}};
  MetricFamilyOf mismatches{"tally_position_mismatches", "Subscriptions whose position differs from their source", gauge, {}};
  for (const AccountHealth& account : health.accounts) {
    if (account.leader != health.node) continue;
    const HostedHealth& hosted = account.hosted;
    const auto add = [&](MetricFamilyOf& family, double value, std::vector<std::pair<std::string, std::string>> labels = {}) {
      labels.emplace(labels.begin(), "account", account.account);
      family.samples.push_back({std::move(labels), value});
    };
    add(ok, hosted.problems.empty() ? 1 : 0);
    if (hosted.clock == "live") add(prices, hosted.stale_products.empty() && !is_status_unknown(hosted) ? 1 : 0);
    add(step, catch_up_number(hosted.catch_up));
    std::map<std::pair<std::string, std::string>, double> counts;
    for (const HealthProblem& problem : hosted.problems) ++counts[{problem.code, problem.severity}];
    for (const auto& [kind, count] : counts) add(problems, count, {{"code", kind.first}, {"level", kind.second}});
    for (const StrategyHealth& row : hosted.strategies)
      add(warm_up, row.warmup_needed - std::min(row.warmup_bars, row.warmup_needed), {{"strategy", row.strategy}});
    add(mismatches, hosted.mismatch_counts.working, {{"status", "working"}});
    add(mismatches, hosted.mismatch_counts.pending, {{"status", "pending"}});
    add(mismatches, hosted.mismatch_counts.missed, {{"status", "missed"}});
  }
  return {ok, problems, prices, step, warm_up, mismatches, backup_age_metric(health)};
}

}  // namespace tally
