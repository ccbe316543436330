// Serializes a node's health report, and derives its list of problems and their messages for operators.
#include "node/core/health.hpp"

#include <algorithm>
#include <boost/describe/members.hpp>
#include <boost/json.hpp>
#include <boost/mp11/algorithm.hpp>

#include "node/core/remedies.hpp"

namespace tally {
namespace {

constexpr std::size_t stale_products_named_max = 5;

struct CatchUpStepName {
  std::string_view step;
  std::string_view activity;
};
constexpr CatchUpStepName catch_up_steps[] = {{"orders", "looking up open orders"},
                                              {"reconciliation", "fetching fills and reconciling"},
                                              {"bars", "fetching missed bars"},
                                              {"strategies", "evaluating the strategies"}};

template <class T>
using HealthMembers = boost::describe::describe_members<T, boost::describe::mod_public>;

template <class T>
boost::json::value health_value(const T& value) {
  if constexpr (boost::describe::has_describe_members<T>::value) {
    boost::json::object out;
    boost::mp11::mp_for_each<HealthMembers<T>>([&](auto member) { out[member.name] = health_value(value.*member.pointer); });
    return out;
  } else if constexpr (std::is_arithmetic_v<T> || std::same_as<T, std::string>) {
    return boost::json::value_from(value);
  } else {
    boost::json::array out;
    for (const auto& element : value) out.push_back(health_value(element));
    return out;
  }
}

template <class T>
void read_health_value(const boost::json::value& json, T& value) {
  if constexpr (boost::describe::has_describe_members<T>::value) {
    boost::mp11::mp_for_each<HealthMembers<T>>([&](auto member) {
      if (const auto* field = json.as_object().if_contains(member.name)) read_health_value(*field, value.*member.pointer);
    });
  } else if constexpr (std::is_arithmetic_v<T> || std::same_as<T, std::string>) {
    value = boost::json::value_to<T>(json);
  } else {
    for (const boost::json::value& element : json.as_array()) read_health_value(element, value.emplace_back());
  }
}

HealthProblem problem_since(HealthProblem problem, std::int64_t since) {
  problem.since = since;
  return problem;
}

std::vector<HealthProblem> account_problems(const AccountHealth& account) {
  if (account.leader.empty() && account.hosted.problems.empty())
    return {problem_since(problem_of(Code::NO_LEADER, no_leader_text(account)), account.leader_lost_at)};
  const HostedHealth& hosted = account.hosted;
  if (hosted.problems.empty() && hosted.clock.empty())
    return {problem_of(Code::STATUS_UNKNOWN, Severity::warning, "The account's leader has not reported its status.")};
  return hosted.problems;
}

std::vector<HealthProblem> with_remedies(std::vector<HealthProblem> problems) {
  for (HealthProblem& problem : problems)
    if (problem.remedy.empty()) problem.set_remedy(remedy_for(problem.code, problem.subject));
  return problems;
}

}  // namespace

Phrase HealthProblem::remedy_phrase() const {
  Phrase words = either(remedy, plain_remedy);
  words.actions = actions;
  return words;
}

void HealthProblem::set_remedy(Phrase words) {
  remedy = std::move(words.terminal);
  plain_remedy = std::move(words.plain);
  actions = std::move(words.actions);
}

HealthProblem problem_of(ProblemCode code, Phrase text, std::string subject, Phrase remedy) {
  return problem_of(code, row_of_code(code.code).problem.severity, std::move(text), std::move(subject), std::move(remedy));
}

HealthProblem problem_of(ProblemCode code, Severity severity, Phrase text, std::string subject, Phrase remedy) {
  HealthProblem problem{std::string(text_of(code.code)), boost::describe::enum_to_string(severity, ""), std::move(text.terminal),
                        std::move(subject)};
  if (text.plain != problem.text) problem.plain_text = std::move(text.plain);
  problem.set_remedy(remedy.empty() ? remedy_for(problem.code, problem.subject) : std::move(remedy));
  return problem;
}

const AccountHealth* NodeHealth::find(std::string_view account) const {
  const auto found = std::ranges::find(accounts, account, &AccountHealth::account);
  return found == accounts.end() ? nullptr : &*found;
}

boost::json::object health_json(const NodeHealth& health) { return std::move(health_value(health).as_object()); }

NodeHealth health_in(const boost::json::object& response) {
  NodeHealth health;
  read_health_value(response, health);
  return health;
}

std::vector<HealthProblem> problems_of(const AccountHealth& account) { return with_remedies(account_problems(account)); }

std::vector<HealthProblem> problems_of(const NodeHealth& health) {
  std::vector<HealthProblem> problems;
  const auto is_explained = [&](const ClusterNodeRow& node) {
    return std::ranges::any_of(health.problems, [&](const HealthProblem& problem) {
      return problem.code == Code::NODE_LOST && problem.subject == node.name;
    });
  };
  for (const ClusterNodeRow& node : health.nodes)
    if (node.is_lost() && !is_explained(node))
      problems.push_back(
          problem_of(Code::NODE_LOST, "Node " + node.name + " is unreachable, so it cannot take over.", node.name));
  problems.insert(problems.end(), health.problems.begin(), health.problems.end());
  return with_remedies(std::move(problems));
}

bool is_status_unknown(const HostedHealth& hosted) {
  return std::ranges::contains(hosted.problems, text_of(Code::STATUS_UNKNOWN), &HealthProblem::code);
}

int catch_up_number(const CatchUpHealth& catch_up) {
  const auto found = std::ranges::find(catch_up_steps, catch_up.step, &CatchUpStepName::step);
  return found == std::end(catch_up_steps) ? 0 : static_cast<int>(found - catch_up_steps) + 1;
}

std::string catch_up_text(const CatchUpHealth& catch_up) {
  const int number = catch_up_number(catch_up);
  if (number == 0) return catch_up.step;
  std::string text = "step " + std::to_string(number) + " of 4, " + std::string(catch_up_steps[number - 1].activity);
  if (catch_up.total > 0) text += " (" + std::to_string(catch_up.done) + " of " + std::to_string(catch_up.total) + ')';
  return text;
}

std::string halted_text(const std::string& scope, std::string_view by, const std::string& reason) {
  return "New entries for " + scope + " are halted by " + std::string(by.empty() ? "a risk check" : by) + ": " + reason;
}

std::string stopped_actors_text(std::size_t count) {
  return "Actors that stopped after repeated failures: " + std::to_string(count) +
         ". Their messages are queued until you resume them.";
}

std::string no_leader_text(const AccountHealth& account) {
  return "The account has no leader, so no order is sent or cancelled and no command is accepted. " + account.leader_detail;
}

std::string broker_lost_text(const HostedHealth& hosted) {
  return "The broker is disconnected, so no order is sent or cancelled and fills may be missing. Cause: " + hosted.broker_detail;
}

std::string stale_prices_text(const HostedHealth& hosted) {
  std::string names;
  const std::size_t named = std::min(hosted.stale_products.size(), stale_products_named_max);
  for (std::size_t i = 0; i < named; ++i) names.append(i == 0 ? "" : ", ").append(hosted.stale_products[i]);
  if (named < hosted.stale_products.size()) names += " and " + std::to_string(hosted.stale_products.size() - named) + " more";
  return "There is no recent price for " + names +
         ", so entries may be denied there and equity may be out of date. If the market is open, check the price feed.";
}

std::string why_not_ready(const NodeHealth& health, std::string_view account) {
  if (account.empty() ? health.accounts.empty() : !health.find(account)) return std::string(text_of(Code::NO_ACCOUNT));
  for (const AccountHealth& candidate : health.accounts) {
    if (!account.empty() && candidate.account != account) continue;
    if (candidate.leader.empty()) return std::string(text_of(Code::NO_LEADER));
    if (is_status_unknown(candidate.hosted)) return std::string(text_of(Code::STATUS_UNKNOWN));
    if (candidate.hosted.broker != "connected") return std::string(text_of(Code::BROKER_DISCONNECTED));
    if (!candidate.current()) return std::string(text_of(Code::CATCHING_UP));
  }
  return "";
}

}  // namespace tally
