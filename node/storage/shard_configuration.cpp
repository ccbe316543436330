#include "node/storage/shard_configuration.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <future>

#include "actors/risk_authority/risk_authority.hpp"
#include "messages/catalog.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/failure.hpp"
#include "node/config/profile.hpp"
#include "node/storage/operator_overrides.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

// Whether the profile asked for the same the last time, whatever the key was then.
template <class M>
bool same_but_for_key(const std::optional<M>& before, M wanted) {
  if (!before) return false;
  wanted.key = before->key;
  return same_content(*before, wanted);
}

// What a person set since, and the profile says nothing new of. Tells how limits change.
std::optional<Message> what_stays(const Journal& journal, Symbol account, const StartingPoint& point, const Message& wanted) {
  const bool of_limits = std::holds_alternative<ChangeLimits>(wanted) && point.limits;
  if (!of_limits && !(std::holds_alternative<ChangeBudgets>(wanted) && point.budgets)) return std::nullopt;
  const RiskState before = ShardReading(journal, account).state<RiskAuthority>(account);
  auto keep = overrides_to_keep(before, point, wanted);
  const std::string changed = of_limits ? changed_limits(before, std::get<ChangeLimits>(keep ? *keep : wanted)) : "";
  if (!changed.empty())
    spdlog::warn("{}: the profile has changed since the last start. Changed limits: {}", account.text(), changed);
  return keep;
}

}  // namespace

bool is_configured(const StartingPoint& point, const Message& wanted) {
  if (const auto* account = get_if<AccountConfigured>(&wanted))
    return point.account && same_content(*point.account, *account);
  if (const auto* venue = get_if<VenueConfigured>(&wanted)) return point.venue && same_content(*point.venue, *venue);
  if (const auto* models = get_if<VenueModelsConfigured>(&wanted))
    return point.venue_models && same_content(*point.venue_models, *models);
  if (const auto* product = get_if<ProductDefined>(&wanted)) {
    const auto it = point.products.find(product->product);
    return it != point.products.end() && same_content(it->second, *product);
  }
  if (const auto* limits = get_if<ChangeLimits>(&wanted)) {
    ChangeLimits said = *limits;   // an older program's record says nothing of the picker's key, and means the account
    if (point.limits && !point.limits->picker_key && said.picker_key == PickerKey::account) said.picker_key.reset();
    return same_but_for_key(point.limits, said);
  }
  if (const auto* budgets = get_if<ChangeBudgets>(&wanted))
    return point.budgets ? same_but_for_key(point.budgets, *budgets) : changes_nothing_at_first(*budgets);
  return false;
}

void configure_shard(Node& node, const Journal& journal, Symbol shard, const StartingPoint& point, std::vector<Message> wanted) {
  const auto of_models = [](const Message& message) { return std::holds_alternative<VenueModelsConfigured>(message); };
  if (point.venue_models && std::none_of(wanted.begin(), wanted.end(), of_models)) {
    VenueModelsConfigured none;  // a profile that says nothing of them has none
    none.venue = point.venue_models->venue;
    wanted.push_back(std::move(none));
  }
  for (Message& message : wanted) {
    if (is_configured(point, message)) continue;
    const IdempotencyKey key = key_of(message);
    const std::string_view what = row_of(message).name;
    std::vector<Message> said;
    auto stays = what_stays(journal, shard, point, message);
    said.push_back(std::move(message));
    if (stays) said.push_back(std::move(*stays));
    const auto answer = std::make_shared<std::promise<Outcome>>();
    node.submit(shard, std::move(said), std::string(profile_producer), [answer](const Outcome& told) { answer->set_value(told); });
    const Outcome outcome = answer->get_future().get();
    if (!outcome.accepted) throw Refused("the configuration was refused: " + outcome.refusal);
    if (const auto denied = denial_in(outcome.cascade, key); denied && !key.empty())
      throw ProfileError("the account denied the profile's " + std::string(what) + " (" + std::string(denied->rule.text()) +
                         "): " + denied->reason);
    for (const Waiting& waiting : outcome.waits)
      spdlog::warn("the profile's {} cannot be applied yet: {} is stopped and keeps its previous settings until it is resumed",
                   what, text_of(waiting.entity));
  }
}

}  // namespace tally
