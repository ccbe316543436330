// Periodic tests that a standby node could take over an account: its strategy programs must start, and its broker API keys must
// work. Failed tests are repeated with a back-off.
#include "app/service/standby_check.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>

#include "app/service/broker_setup.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/core/failure.hpp"
#include "node/strategies/strategy_file_source.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds standby_check_every{5};
constexpr std::chrono::minutes standby_retest_interval{10};
constexpr std::chrono::seconds program_retest_pause_max{30}, outage_retest_pause_max{10};
constexpr std::chrono::minutes key_retest_pause_max{1};  // a broker may lock a key after many failed logins

}  // namespace

bool StandbyCheck::Test::is_due(Clock::duration interval_max) const {
  const Clock::duration retest_interval = failures == 0 ? Clock::duration(standby_retest_interval)
                                                        : Clock::duration(std::chrono::seconds(1 << std::min(failures, 10)));
  return !ran_at || Clock::now() - *ran_at >= std::min(retest_interval, interval_max);
}

void StandbyCheck::Test::record(std::string reason) {
  ran_at = Clock::now();
  failures = reason.empty() ? 0 : failures + 1;
  failure = std::move(reason);
}

void StandbyCheck::start(std::function<bool()> leads, ControlServer::Operation broker_status) {
  const auto step = [this, leads = std::move(leads), broker_status = std::move(broker_status)] {
    if (!reload_profile()) return;
    test_programs(leads());
    publish();
    test_keys(leads, broker_status);
    publish();
  };
  worker_.start({.name = "readiness",
                 .account = std::string(account_.text()),
                 .step = step,
                 .interval = standby_check_every,
                 .silence_limit = std::chrono::seconds(150),  // each request to the broker may time out
                 .consequence = "it is unknown whether this node could take over"});
}

void StandbyCheck::stop() {
  worker_.request_stop();
  cancel_key_test();
  worker_.stop();
}

void StandbyCheck::cancel_key_test() { std::stop_source(*key_test_stop_.get()).request_stop(); }

// Returns false until the node has received a configuration.
bool StandbyCheck::reload_profile() {
  const std::filesystem::path file = unpacked_file(ConfigDirectory(data_, account_).current(), bundled_profile);
  const std::optional<std::string> text = read_if_there(file);
  if (!text || *text == profile_text_) return text.has_value();
  profile_ = profile_in_force(data_, account_);
  const Profile named = read_profile(file);
  programs_.clear();
  for (std::size_t i = 0; i < named.strategies.size(); ++i) {
    const std::string& name = named.strategies[i].file;
    programs_.push_back({profile_.strategies.at(i)});
    programs_.back().setting.source = std::make_shared<StrategyFileSource>(
        StrategyFileSource{name, std::filesystem::absolute(local_file(data_, name)).parent_path()});
  }
  profile_text_ = *text;
  return true;
}

void StandbyCheck::test_programs(bool leads) {
  for (auto& [setting, watch, test] : programs_) {
    if (leads && test.failures == 0) {
      test = {};  // retest as soon as this node is a standby again
      continue;
    }
    try {
      if (!watch) watch.emplace(setting.file, setting.parameters);
    } catch (const StrategyFileError&) {
      continue;  // the leader reports an invalid strategy
    }
    if (!watch->poll() && !test.is_due(test.failures > 0 ? program_retest_pause_max : standby_retest_interval)) continue;
    const strategy::Program& program = *watch->program();
    const auto evaluator = program.extensions.program
                               ? evaluator_factory(setting, {worker_.stop_token(), [this] { worker_.beat(); }})(program)
                               : nullptr;
    const strategy::EvaluatorFailure failure = evaluator ? evaluator->start({}) : std::nullopt;
    // The last line of a traceback names the cause.
    test.record(failure ? fmt::format("the program of strategy {} does not start: {}", program.definition.strategy.text(),
                                      failure->substr(failure->rfind('\n') + 1))
                        : "");
  }
}

std::optional<StandbyCheck::Leader> StandbyCheck::query_leader(const ControlServer::Operation& broker_status) const {
  try {
    const boost::json::object response =
        broker_status({{"op", "broker_status"}, {"account", account_.text()}, {"wait_for_leader", false}, {"key_marks", true}});
    const boost::json::object& status = response.at("status").as_object();
    const boost::json::value* failing = status.if_contains("failing_ms");
    Leader leader{status.at("connected").as_bool() && (!failing || !failing->is_number() || *failing == 0)};
    if (const boost::json::value* marks = response.if_contains("key_marks"))
      for (const boost::json::value& mark : marks->as_array()) leader.keys.insert(mark.to_number<std::uint16_t>());
    return leader;
  } catch (const Failure& failure) {
    spdlog::debug("cannot query the leader's connection to the broker: {}", failure.what());
    return std::nullopt;
  }
}

void StandbyCheck::test_keys(const std::function<bool()>& leads, const ControlServer::Operation& broker_status) {
  const std::stop_source stop;
  key_test_stop_.set(stop);
  const bool is_leader = leads();
  const bool has_keys = !profile_.service.broker_file.empty();
  const std::optional<Leader> leader =
      has_keys && (!is_leader || key_test_state_.failures > 0) ? query_leader(broker_status) : std::nullopt;
  if (is_leader || !leader || leader->connected) reaches_broker_while_leader_cannot_ = false;
  if (!has_keys || (is_leader && (key_test_state_.failures == 0 || (leader && leader->connected)))) key_test_state_ = {};
  if (is_leader || !leader || worker_.stopping()) return;
  const BrokerSetup setup = inspect_broker(data_, profile_);
  if (const std::pair inputs(setup.inputs, leader->keys); std::exchange(key_inputs_, inputs) != inputs)
    key_test_state_.ran_at.reset();
  if (!std::exchange(leader_was_connected_, leader->connected) && leader->connected)
    key_test_state_.failures = std::min(key_test_state_.failures, 2);
  // While the leader is disconnected from the broker, this result decides whether the account fails over.
  const bool is_urgent = !leader->connected && (reached_broker_ || key_test_state_.failures > 0);
  const Clock::duration interval_max = is_urgent                      ? outage_retest_pause_max
                                       : key_test_state_.failures > 0 ? key_retest_pause_max
                                                                      : standby_retest_interval;
  if (!setup.missing.empty() || !key_test_state_.is_due(interval_max)) return;
  const KeyCheck result = check_keys(service_broker_config(data_, profile_), leader->keys, stop.get_token());
  if (stop.stop_requested()) return;
  key_test_state_.record(result.failure);
  // The first success after a failure may only mean that the broker is back, and that the leader has yet to reconnect.
  reaches_broker_while_leader_cannot_ =
      std::exchange(reached_broker_, result.reached_broker) && result.reached_broker && !leader->connected;
}

void StandbyCheck::publish() {
  Verdict next{.reaches_broker_while_leader_cannot = reaches_broker_while_leader_cannot_};
  for (const Program& program : programs_)
    if (next.programs.empty()) next.programs = program.test.failure;
  // A single failure may be only a lost packet.
  if (key_test_state_.failures > 1) next.keys = "its test of the broker connection fails: " + key_test_state_.failure;
  verdict_.set(std::move(next));
}

}  // namespace tally
