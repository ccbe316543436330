#include "node/account/complete_command.hpp"

#include "actors/risk_authority/partial_limits.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "node/account/full_change.hpp"
#include "node/account/pro_rata.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

template <class GroupCommand>
void complete_group(GroupCommand& command, const Journal& journal, Symbol account, SubscriptionNames& names) {
  std::vector<SubscriptionId> members;
  try {
    for (const ProductId product : command.products) members.push_back(member_of_group(command.group, product));
  } catch (const NameError&) {  // the investor entity denies a name that is too long
  }
  command.name_taken = names.is_taken(journal, account, command.investor, members);
}

}  // namespace

void complete_command(Message& command, const Journal& journal, Symbol account, std::span<const ProductDefined> products,
                      SubscriptionNames& names) {
  if (auto* add = std::get_if<AddSubscription>(&command)) add->name_taken = names.is_taken(journal, account, *add);
  if (auto* group = std::get_if<AddGroup>(&command)) complete_group(*group, journal, account, names);
  if (auto* group = std::get_if<ChangeGroup>(&command)) complete_group(*group, journal, account, names);
  if (auto* flatten = std::get_if<FlattenPositions>(&command)) {
    ShardReading reading(journal, account);
    const RiskState& risk = reading.state<RiskAuthority>(account);
    flatten->subscriptions = subscriptions_in(risk, flatten->scope);
    if (was_recorded(risk, *flatten)) flatten->subscriptions.clear();
  }
  if (auto* resolve = std::get_if<ResolveDrift>(&command); resolve && resolve->pro_rata && resolve->shares.empty()) {
    resolve->shares = pro_rata(journal, account, *resolve, products);
    resolve->among.reset();
  }
}

std::string refusal_of_contract_change(const Message& command, const Journal& journal, Symbol account) {
  const auto* change = std::get_if<ChangeSubscription>(&command);
  if (!change || !change->product) return "";
  const ShardReading reading(journal, account);
  for (const auto& [entity, waiting] : reading.core().stopped)
    if (entity.kind == EntityKind::netting_book)
      return "ENTITY_STOPPED: " + text_of(entity) +
             " is stopped and may hold a fill of this subscription. Resume it first (see `tally tree`)";
  return "";
}

void express_for_older_nodes(Message& command, const Journal& journal, Symbol account) {
  if (auto* change = std::get_if<ChangeSubscription>(&command)) complete_for_older_nodes(*change, journal, account);
  if (auto* add = std::get_if<AddSubscription>(&command)) add->name_taken = false;  // the subscription entity denies it instead
  if (auto* correction = std::get_if<CorrectFill>(&command)) correction->kept = {};
  if (auto* signal = std::get_if<SendSignal>(&command)) signal->roll = false;
  if (auto* state = std::get_if<VenueStateReported>(&command)) state->unverified = false;
  if (auto* limits = std::get_if<ChangeLimits>(&command); limits && !unknown_limit_field(*limits)) {
    limits->limits = merged_limits(ShardReading(journal, account).state<RiskAuthority>(account).limits, *limits);
    limits->only.clear();
  }
}

}  // namespace tally
