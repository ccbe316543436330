// Builds the status that every console screen shows: each account's leader, data age and current problems. It combines the node's
// health report, the leader's report on the account (`hosted`) and the console's own copy of the account (the mirror).
#include "app/gateway/status/console_status.hpp"

#include <algorithm>

#include "actors/risk_authority/scopes.hpp"
#include "messages/codes.hpp"
#include "node/core/remedies.hpp"

namespace tally {
namespace {

constexpr std::int64_t mirror_lag_ms_max = 5'000;  // beyond this, the console reports that it is catching up

std::optional<Time> time_if_known(std::int64_t ns) { return ns == 0 ? std::nullopt : std::optional(Time{ns}); }

std::int64_t milliseconds_since(std::chrono::steady_clock::time_point then) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - then).count();
}

// The age of the console's mirror or of the node's replica, whichever is older.
std::optional<std::uint32_t> data_age_ms(const NodeStatus& node, const AccountHealth* health, const MirrorStatus& mirror) {
  if (!mirror.complete_at || !health || health->age_ms < 0) return std::nullopt;
  std::int64_t age = milliseconds_since(*mirror.complete_at);
  if (!node.health->cluster.empty()) age = std::max(age, health->age_ms + milliseconds_since(node.received));
  return static_cast<std::uint32_t>(std::min<std::int64_t>(age, UINT32_MAX));
}

// Collects the problems of one account for one reader.
class ProblemWriter {
 public:
  ProblemWriter(NoticeWriter notices, RemedyOptions options, const Principal& who, const AccountHealth* health)
      : notices_(std::move(notices)), options_(std::move(options)), is_detailed_(sees_everything(who)), health_(health) {}

  StatusProblem reported(HealthProblem problem) const {
    const Severity severity = problem.is_critical()        ? Severity::critical
                              : problem.severity == "info" ? Severity::info
                                                           : Severity::warning;
    StatusProblem shown{problem.code, severity, problem.text, time_if_known(problem.since)};
    if (!is_detailed_) {
      shown.notice = notices_.task(problem.code, problem.text, {});
      return shown;
    }
    problem.remedy = completed_remedy(problem.code, problem.remedy, options_);
    shown.notice = notices_.task(problem.code, problem.text_phrase(), problem.remedy_phrase());
    std::tie(shown.remedy, shown.subject, shown.more, shown.is_alert) =
        std::tie(problem.remedy, problem.subject, problem.more, problem.is_alert);
    if (!problem.subscriptions.empty()) shown.subscriptions = problem.subscriptions;
    return shown;
  }

  // A problem that the console finds itself. It prefers the leader's remedy, which names the halt's scope or the stopped actor.
  StatusProblem found(ProblemCode code, std::string text, std::int64_t since = 0) const {
    HealthProblem problem = problem_of(code, std::move(text));
    problem.since = since;
    if (health_)
      if (const auto own = std::ranges::find(health_->hosted.problems, problem.code, &HealthProblem::code);
          own != health_->hosted.problems.end() && !own->remedy.empty())
        problem.set_remedy(own->remedy_phrase());
    return reported(std::move(problem));
  }

 private:
  NoticeWriter notices_;
  RemedyOptions options_;
  bool is_detailed_;
  const AccountHealth* health_;
};

void add_leader_reported_problems(AccountStatus& status, const AccountHealth& health, const ProblemWriter& writer,
                                  bool detailed) {
  status.broker = health.hosted.broker;
  status.clock = health.hosted.clock;
  for (HealthProblem& problem : problems_of(health)) {
    // add_trading_problems() takes these from the mirror, which also knows whom they concern.
    if (problem.code == Code::TRADING_HALTED || problem.code == Code::ACTOR_STOPPED || problem.code == Code::NOT_RECONCILED)
      continue;
    if (!detailed) problem.text = public_text_of(problem.row(), problem.is_critical());
    if (!problem.text.empty() && std::ranges::count(status.problems, problem.text, &StatusProblem::text) == 0)
      status.problems.push_back(writer.reported(std::move(problem)));
  }
  if (!detailed) return;
  if (!health.hosted.catch_up.step.empty()) status.catch_up = health.hosted.catch_up;
  status.strategies.emplace();
  for (const StrategyHealth& row : health.hosted.strategies)
    status.strategies->push_back({row.strategy, row.state, row.detail, row.warmup_bars, row.warmup_needed});
  status.mismatches = health.hosted.mismatch_counts;
}

void add_operator_tasks(AccountStatus& status, const NodeHealth& node, const AccountHealth& health, const ProblemWriter& writer) {
  status.tasks.emplace();
  for (const HealthProblem& task : tasks_of(node, health)) status.tasks->push_back(writer.reported(task));
  status.ended_causes = ended_causes(node, health);
  status.alerts_checked_through = time_if_known(health.hosted.alerts_checked_through);
}

std::string halt_text(const ActiveHalt& halt, const Principal& who) {
  const bool is_account_wide = halt.scope.kind == ScopeKind::account;
  if (!sees_everything(who))
    return std::string(is_account_wide || who.role == Role::provider ? "New entries are halted."
                                                                     : "New entries are halted for some or all "
                                                                       "of your subscriptions.") +
           " Positions are kept, and exits are still allowed.";
  return halted_text(text_of(halt.scope), halt.by, halt.reason);
}

void add_trading_problems(AccountStatus& status, const TradingState& trading, const Principal& who, const ProblemWriter& writer) {
  const auto concerns = [&](const ActiveHalt& halt) { return halt.concerns(who); };
  if (const auto halt = std::ranges::find_if(trading.halts, concerns); halt != trading.halts.end()) {
    status.halted = true;
    std::string text = halt_text(*halt, who);
    if (sees_everything(who) && trading.halts.size() > 1) text += " (and " + std::to_string(trading.halts.size() - 1) + " more)";
    status.problems.push_back(writer.found(Code::TRADING_HALTED, std::move(text)));
  }
  if (trading.stopped_actors > 0 && sees_everything(who))
    status.problems.push_back(writer.found(Code::ACTOR_STOPPED, stopped_actors_text(trading.stopped_actors)));
  else if (trading.shared_actor_stopped || (who.role == Role::investor && trading.stopped_investors.contains(who.of)))
    status.problems.push_back(writer.found(
        Code::ACTOR_STOPPED, "A component of the server has stopped. Requests may be queued until an operator resumes it."));
  if (!trading.reconciled) status.problems.push_back(writer.found(Code::NOT_RECONCILED, std::string(not_reconciled_text)));
}

AccountStatus account_status(const Mirrors& mirrors, const NodeStatus& node, Symbol account, const Principal& who) {
  const MirrorStatus mirror = mirrors.status(account);
  const AccountHealth* health = node.health->find(account.text());
  const RemedyOptions options{mirrors.node().data_directory().string(),
                              std::string(node.health->accounts.size() > 1 ? account.text() : ""), who.name};
  const ProblemWriter writer({mirror.trading ? mirror.trading->names : nullptr, who}, options, who, health);
  AccountStatus status{AccountId(account)};
  status.age_ms = data_age_ms(node, health, mirror);
  if (health && !health->hosted.mode.empty()) status.mode = health->hosted.mode;
  if (!node.reachable || !mirrors.connected()) {
    status.problems.push_back(writer.found(
        Code::NODE_UNREACHABLE, "The console cannot reach its node. The figures are the last known ones, and commands fail."));
  } else if (health && health->leader.empty()) {
    status.problems.push_back(writer.found(Code::NO_LEADER,
                                           sees_everything(who)
                                               ? no_leader_text(*health)
                                               : "The account has no leader, so nothing is traded and no request is "
                                                 "accepted. The figures are the last known ones.",
                                           health->leader_lost_at));
  } else {
    status.current = health && health->current() && !mirror.behind && status.age_ms && *status.age_ms <= mirror_lag_ms_max;
    if (!status.current)
      status.problems.push_back(
          writer.found(Code::CATCHING_UP, "This console is catching up with the journal. Its figures are not current yet."));
    if (health) status.leader = health->leader;
    if (health) add_leader_reported_problems(status, *health, writer, sees_everything(who));
    if (health && sees_everything(who)) add_operator_tasks(status, *node.health, *health, writer);
  }
  if (mirror.trading) status.prices_at = mirror.trading->prices_at;
  if (mirror.trading) add_trading_problems(status, *mirror.trading, who, writer);
  if (sees_everything(who) && node.reachable)
    for (const HealthProblem& problem : problems_of(*node.health)) status.problems.push_back(writer.reported(problem));
  std::ranges::stable_sort(status.problems, std::greater(), &StatusProblem::severity);
  return status;
}

}  // namespace

ConsoleStatus console_status(const Mirrors& mirrors, const Principal& who) {
  const NodeStatus node = mirrors.node().latest();
  ConsoleStatus status{node.health->node, !node.health->cluster.empty(), node.health->nodes};
  for (ClusterNodeRow& row : status.nodes) {
    if (!row.self) continue;
    row.reachable = node.reachable;
    row.console = mirrors.node().console();
  }
  for (const Symbol account : mirrors.accounts())  // the router's own query has no user
    if (who.name.empty() || may_access(who, account.text()))
      status.accounts.push_back(account_status(mirrors, node, account, who));
  if (!sees_everything(who)) return status;
  status.backups.emplace();
  for (const BackupHealth& row : node.health->backups)
    status.backups->push_back(
        {row.node, !row.folder.empty(), time_if_known(row.at), row.same_disk, row.running, !row.failure.empty(), row.encrypted});
  return status;
}

std::string console_not_ready(const Mirrors& mirrors, std::string_view account) {
  const NodeStatus node = mirrors.node().latest();
  if (!node.reachable) return std::string(text_of(Code::NODE_UNREACHABLE));
  if (std::string why = why_not_ready(*node.health, account); !why.empty()) return why;
  const std::vector<Symbol> mirrored = mirrors.accounts();
  for (const AccountHealth& one : node.health->accounts) {
    if (!account.empty() && one.account != account) continue;
    const auto name = std::ranges::find(mirrored, one.account, &Symbol::text);
    if (name == mirrored.end() || !account_status(mirrors, node, *name, Principal{}).current)
      return std::string(text_of(Code::CATCHING_UP));
  }
  return "";
}

}  // namespace tally
