// Status tasks and alerts for API tokens that expire soon, and for positions whose signal provider has no token to send an exit.
// For a provider's user or token, the field `of` names the signal source.
#include "node/operations/token_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "files/time_text.hpp"
#include "messages/codes.hpp"
#include "node/storage/users/provider_sources.hpp"
#include "node/storage/secret.hpp"

namespace tally {
namespace {

HealthProblem expiring_token_task(const StoredUser& user, const StoredToken& token) {
  const std::string id = id_of_secret(token.hash);
  std::string text = fmt::format("The API token '{}' of {} expires on {}.", token.what, user.name, iso_date(token.expires));
  if (stored_role(token.role) == Role::provider) text += " It can then send no signal for " + token.of + ", not even an exit.";
  return problem_of(
      Code::TOKEN_EXPIRING, text, id,
      "Create a new token on the Users screen, and put it wherever the old one is used. Then revoke token " + id + '.');
}

HealthProblem tokenless_provider_task(const std::string& source, const std::vector<SubscriptionId>& holders, bool had_token) {
  constexpr std::size_t named_max = 10;
  std::string names;
  for (std::size_t i = 0; i < std::min(holders.size(), named_max); ++i)
    names.append(i == 0 ? "" : ", ").append(holders[i].text());
  if (holders.size() > named_max) names += fmt::format(" and {} more", holders.size() - named_max);
  return problem_of(
      Code::PROVIDER_WITHOUT_TOKEN, had_token ? Severity::critical : Severity::info,
      "The provider of " + source + " has no working token, so no webhook can close the positions of " + names + '.', source,
      "Create a token for the provider on the Users screen, or send the exit yourself on the Strategies screen.");
}

}  // namespace

void TokenWatch::load(const UserLog::Contents& log, std::string_view account) {
  if (users_ && users_->log() == log) return;
  users_.emplace(log);
  sources_with_history_.clear();
  for (const UserRecordPtr& record : log->records)
    if (record->token && role_of(record->token->role) == Role::provider &&
        login_covers(record->extension.account.value_or(""), account))
      sources_with_history_.insert(record->token->of);
}

TokenWatch::Findings TokenWatch::check(const UserLog::Contents& log, std::string_view account, const FollowedSources& followed,
                                       const std::vector<StrategyProgress>& strategies, Time now) {
  if (log) load(log, account);
  Findings found;
  if (!users_) return found;
  const std::set<std::string> before = std::exchange(alerted_, {});
  const auto raise = [&](const HealthProblem& task, Severity severity) {
    if (!before.contains(*alerted_.insert(task.code + task.subject).first))
      found.alerts.push_back({RuleId(task.code), severity, task.subject, task.text + ' ' + task.remedy, now});
  };
  std::set<std::string> with_provider, with_token;
  for (const auto& [name, user] : users_->users()) {
    if (user.role == Role::provider && login_covers(user.account, account)) with_provider.insert(user.of);
    for (const StoredToken& token : user.tokens) {
      if (!log || token.expires <= now || !login_covers(account_of_token(user, token), account)) continue;
      if (stored_role(token.role) == Role::provider) with_token.insert(token.of);
      if (token.expires - now <= notice_ns) raise(found.tasks.emplace_back(expiring_token_task(user, token)), Severity::warning);
    }
  }
  for (const auto& [source, holders] : followed.holders) {
    const std::string name(source.text());
    if (with_token.contains(name) || std::ranges::count(strategies, source, &StrategyProgress::strategy) > 0) continue;
    const bool had_token = sources_with_history_.contains(name);
    if (had_token || with_provider.contains(name)) found.tasks.push_back(tokenless_provider_task(name, holders, had_token));
    if (had_token) raise(found.tasks.back(), Severity::critical);
  }
  return found;
}

}  // namespace tally
