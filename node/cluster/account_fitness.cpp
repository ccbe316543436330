// A leader that cannot trade yields its account to a ready node (fitness.hpp). If there is none, it continues as a single node
// would: on a full disk it refuses new commands, but accepts reports, exits and halts.
#include <spdlog/spdlog.h>

#include "node/account/service_hooks.hpp"
#include "node/cluster/fitness.hpp"
#include "node/cluster/hosting.hpp"
#include "node/strategies/strategy_runner.hpp"

namespace tally {
namespace {

using namespace std::chrono_literals;
using consensus::Refusal;
using replication::NodeId;

constexpr auto pause_between_rounds = 1s;
constexpr auto strategy_down_max = 10s;  // enough for three restarts of its program

struct LeaderFault {
  std::string text;
  std::string cause;  // empty if it cannot follow the account to another node
};

std::vector<LeaderFault> faults_of_strategies(const StrategyRunner* runner) {
  std::vector<LeaderFault> faults;
  if (!runner) return faults;
  const auto now = std::chrono::steady_clock::now();
  for (const StrategyProgress& strategy : runner->progress())
    if ((strategy.on || strategy.has_position) && now - strategy.down_since.value_or(now) >= strategy_down_max) {
      const std::string cause = "strategy " + std::string(strategy.strategy.text());
      faults.push_back({cause + " does not run on this node", cause});
    }
  return faults;
}

}  // namespace

void HostedAccount::hand_over_unfit() {
  const std::uint64_t term = leading();
  const auto now = std::chrono::steady_clock::now();
  if (term == 0 || now < successor_sought_at_ + pause_between_rounds) return;
  const bool is_live = here_.fitness && hosting_ && hosting_->node->profile().clock == ClockChoice::live;
  std::vector<LeaderFault> faults = faults_of_strategies(is_live ? hosting_->node->strategies() : nullptr);
  if (const std::string unfit = here_.unfit(); !unfit.empty()) {
    const bool may_follow = here_.fitness && here_.fitness->unfit().empty() &&
                            here_.service->broker_reach(account_) == ServiceHooks::BrokerReach::lost;
    faults.insert(faults.begin(), {unfit, may_follow ? Fitness::broker_cause : ""});
  }
  if (faults.empty()) return;
  successor_sought_at_ = now;
  NodeId successor = consensus::nobody;
  std::string why;
  for (auto fault = faults.begin(); fault != faults.end() && successor == consensus::nobody; ++fault) {
    why = fault->text;
    successor = fault->cause.empty() ? here_.successor(account_) : here_.fitness->successor(account_, fault->cause);
  }
  if (successor == consensus::nobody) {
    if (now < std::exchange(unfit_until_, now + 10 * pause_between_rounds)) return;  // logged once per episode
    return spdlog::warn("{}: {}, but no other node can be the leader, or the account has just moved for that cause. This node "
                        "remains the leader", account_.text(), why);
  }
  spdlog::warn("{}: {}. Transferring leadership to {:016x}", account_.text(), why, successor);
  for (const LeaderFault& fault : faults)
    if (!fault.cause.empty()) here_.fitness->announce_yield(account_, fault.cause);
  give_up(term);
  stop_hosting();
  if (here_.journal->transfer(account_, successor, true) != Refusal::none) take_back(term);
}

}  // namespace tally
