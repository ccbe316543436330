#include "node/account/typo_warnings.hpp"

#include "actors/treasury/treasury.hpp"
#include "messages/nearest_name.hpp"
#include "node/account/admission/admit.hpp"
#include "node/account/admission/command_parties.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

std::vector<std::string> unknown_source_notes(const Message& command, const HeardSources& sources) {
  std::vector<std::string> warnings;
  for (const SignalSourceId source : command_parties(command).named_sources) warnings.push_back(sources.typo_warning(source));
  std::erase(warnings, "");
  return warnings;
}

std::string refusal_of_plan_sources(const Message& command, const HeardSources& sources, AdmissionContext& context) {
  if (!std::holds_alternative<SetPlan>(command)) return "";
  std::set<SignalSourceId> known = sources.all();
  for (const SubscriptionBook& book : context.reading().state<Treasury>(context.account).subscriptions) known.insert(book.source);
  for (const SignalSourceId source : command_parties(command).named_sources) {
    if (known.contains(source)) continue;
    std::vector<std::string_view> names;
    names.reserve(known.size());
    for (const SignalSourceId& name : known) names.push_back(name.text());
    const std::string nearest = nearest_name(source.text(), names);
    return "PLAN_INVALID: the account has no signal source '" + std::string(source.text()) + "'. " +
           (nearest.empty() ? "" : "Did you mean " + nearest + "? ") +
           "If the source is new, first add its strategy or its provider's login, or send a flat signal with `tally signal "
           "send`. To hold the product, omit the source";
  }
  return "";
}

}  // namespace tally
