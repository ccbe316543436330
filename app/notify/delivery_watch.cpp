// The node's monitor of its notifier processes, which deliver alerts. It turns their periodic reports into health problems, and
// has them warn about open positions at shutdown.
#include "app/notify/delivery_watch.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <set>

#include "actors/subscription/subscription.hpp"
#include "actors/subscription/wishes.hpp"
#include "app/notify/settings.hpp"
#include "messages/codes.hpp"
#include "node/core/request_fields.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/protection.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds shutdown_notice_timeout{10};

ShutdownNotice shutdown_notice(const Journal& journal, Symbol account, const std::string& node) {
  constexpr std::size_t listed_bytes_max = 200;
  std::set<std::string> products;
  bool is_routine = true;
  try {
    ShardReading reading(journal, account);
    std::map<SubscriptionId, Quantity> resting;
    for (const PositionStop& stop : position_stops(reading, account, {})) resting[stop.subscription] = stop.resting;
    reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
      if (state.position == Quantity{} && !wishes::works(state)) return;
      products.emplace(state.product.text());
      const bool is_covered = state.source == holding_source() || resting[SubscriptionId(name)] == abs(state.position);
      is_routine = is_routine && is_covered && !state.loss_limit && !wishes::works(state) && !unwanted(state);
    });
  } catch (const std::exception& error) {
    return {std::string("tallyd is stopping, and cannot read the positions: ") + error.what()};
  }
  std::string list;
  for (const std::string& product : products)
    if (!list.ends_with("...")) list.append(list.empty() ? "" : ", ").append(list.size() < listed_bytes_max ? product : "...");
  if (list.empty()) return {};
  const char* consequence = !node.empty() ? "Exits are sent only while a majority of the nodes is running."
                            : is_routine  ? "Any protective stop stays at the broker. Other exits wait until you start it again."
                                          : "It sends no exit, not even for a stop-loss, until you start it again.";
  return {fmt::format("tallyd{} is stopping with open positions or orders in {}. {}", node.empty() ? "" : " on node " + node,
                      list, consequence),
          is_routine};
}

}  // namespace

void DeliveryWatch::expect(Symbol account, bool is_configured) {
  const std::lock_guard lock(mutex_);
  const Key key{std::string(account.text()), ""};
  if (is_configured)
    reports_.try_emplace(key, Report{});
  else
    reports_.erase(key);
}

boost::json::object DeliveryWatch::take_report(const boost::json::object& request) {
  const Key key{std::string(text_at(request, "account")), std::string(text_at(request, "cursor"))};
  Report report{Clock::now(), boost::json::value_to<std::map<std::string, std::string>>(request.at("failures")),
                request.at("tells_operator").as_bool(), request.at("has_announced").as_bool()};
  for (DeliveryHealth& row : health_in(request).deliveries) report.sent[row.destination] = std::move(row.sent);
  const std::lock_guard lock(mutex_);
  std::erase_if(reports_, [&](const auto& one) { return !one.first.is_run_by_tallyd() && is_silent(one.second); });
  if (!key.is_run_by_tallyd() || reports_.contains(key)) reports_.insert_or_assign(key, std::move(report));
  reported_.notify_all();
  const auto notice = notices_.find(key.account);
  if (notice == notices_.end()) return {};
  return {{"shutdown", notice->second.text}, {"is_routine", notice->second.is_routine}};
}

std::vector<DeliveryHealth> DeliveryWatch::deliveries(const std::string& node) const {
  const std::lock_guard lock(mutex_);
  std::vector<DeliveryHealth> rows;
  for (const auto& [key, report] : reports_) {
    if (!is_silent(report))
      for (const auto& [destination, failure] : report.failures)
        rows.push_back({node, key.account, destination, failure,
                        report.sent.contains(destination) ? report.sent.at(destination) : std::vector<SentAlert>{}});
    else if (key.is_run_by_tallyd())
      rows.push_back({node, key.account, "", "the notifier does not respond"});
  }
  return rows;
}

std::vector<HealthProblem> DeliveryWatch::problems(Symbol account) const {
  std::vector<HealthProblem> problems;
  for (const DeliveryHealth& row : deliveries("")) {
    if (row.account != account.text() || row.failure.empty()) continue;
    const bool is_switch = row.destination == DeadMansSwitch::name;
    const std::string target = is_switch                 ? "the dead man's switch"
                               : row.destination.empty() ? "any destination"
                                                         : "'" + row.destination + "'";
    problems.push_back(problem_of(
        is_switch ? ProblemCode(Code::SWITCH_FAILING) : ProblemCode(Code::ALERTS_UNDELIVERED),
        fmt::format("The notifier of {} cannot reach {}: {}.", row.account, target, row.failure), "",
        fmt::format("Check the URL, the network and the notifier's log on that machine. `tally notify setup` there tests "
                    "{} and asks for a missing secret.",
                    target)));
  }
  return problems;
}

void DeliveryWatch::report_to(NodeHealth& health) const {
  std::ranges::move(deliveries(health.node), std::back_inserter(health.deliveries));
  const std::lock_guard lock(mutex_);
  for (AccountHealth& account : health.accounts) {
    const auto reaches_operator = [&](const auto& one) {
      return one.first.account == account.account && one.second.notifies_operator &&
             (one.first.is_run_by_tallyd() || !is_silent(one.second));
    };
    if ((account.hosted.mode == "real" || account.hosted.mode == "dry_run") && std::ranges::none_of(reports_, reaches_operator))
      account.hosted.tasks.push_back(
          problem_of(Code::NO_NOTIFIER,
                     "Nobody is told if trading stops, because the account has neither a notifier nor a dead man's switch.", "",
                     "Set up a phone on the console's Alerts screen, or run `tally notify setup` in a terminal."));
  }
}

void DeliveryWatch::announce_shutdown(const Journal& journal, const std::string& node) {
  std::map<std::string, ShutdownNotice> notices;
  std::unique_lock lock(mutex_);
  for (const auto& [key, report] : reports_)
    if (!is_silent(report)) notices.try_emplace(key.account);
  lock.unlock();
  for (auto& [account, notice] : notices) notice = shutdown_notice(journal, Symbol(account), node);
  std::erase_if(notices, [](const auto& one) { return one.second.text.empty(); });
  lock.lock();
  notices_ = std::move(notices);
  const auto is_awaited = [&](const auto& one) {
    return notices_.contains(one.first.account) && !one.second.has_announced && !is_silent(one.second);
  };
  if (!reported_.wait_for(lock, shutdown_notice_timeout, [&] { return std::ranges::none_of(reports_, is_awaited); }))
    spdlog::warn("stopping with open positions, although the notifier has not reported that to every destination");
}

HealthProblem disk_low_problem(bool leads) {
  return problem_of(
      Code::DISK_LOW, critical_if(leads),
      "Its free disk space is below storage.diskReserveMb. As a leader it refuses entries and most commands, and it stops "
      "when the disk is full.");
}

}  // namespace tally
