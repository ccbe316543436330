// Fills in the fields of a command that the entity handling it cannot see, from the journal. A fact is a corporate action or a
// payment that is not a trade.
#include "node/account/admission/complete_command.hpp"

#include "actors/broker_session/broker_session.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/command_gate.hpp"
#include "node/core/market_view.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "node/account/admission/cost_period.hpp"
#include "node/account/admission/pro_rata.hpp"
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

bool is_booked_key(const BookFact& command, AdmissionContext& context) {
  return context.reading().state<Treasury>(context.account).facts.keys.find(fingerprint_of(command.key.text())).has_value();
}

}  // namespace

void complete_command(Message& command, AdmissionContext& context) {
  const Journal& journal = *context.journal;
  const Symbol account = context.account;
  SubscriptionNames uncached;
  SubscriptionNames& names = context.names ? *context.names : uncached;
  if (auto* add = get_if<AddSubscription>(&command)) add->name_taken = names.is_taken(journal, account, *add);
  if (auto* group = get_if<AddGroup>(&command)) complete_group(*group, journal, account, names);
  if (auto* group = get_if<ChangeGroup>(&command)) complete_group(*group, journal, account, names);
  if (auto* amendment = get_if<AmendBooks>(&command)) write_fee_period(*amendment, context);
  if (auto* flatten = get_if<FlattenPositions>(&command)) {
    const RiskState& risk = context.reading().state<RiskAuthority>(account);
    flatten->subscriptions = subscriptions_in(risk, flatten->scope);
    if (was_recorded(risk, *flatten)) flatten->subscriptions.clear();
  }
  if (auto* resolve = get_if<ResolveDrift>(&command); resolve && resolve->pro_rata && resolve->shares.empty()) {
    resolve->shares = pro_rata(*resolve, context);
    resolve->among.reset();
  }
  if (auto* conversion = get_if<ConvertCash>(&command); conversion && context.market)
    conversion->rate = context.market->rate(context.reading().state<Subscription>(conversion->subscription.symbol()).product);
}

// The treasury checks its own commands against stopped entities. The commands here must be refused earlier, because admission
// completes them from the current books.
std::string refusal_by_stopped_entity(const Message& command, AdmissionContext& context) {
  const auto* change = get_if<ChangeSubscription>(&command);
  const auto* booking = get_if<BookFact>(&command);
  const bool imports = std::holds_alternative<ImportBalances>(command);
  if (!booking && !imports && (!change || !change->product)) return "";
  const auto& stopped = context.reading().core().stopped;
  for (const auto& [entity, waiting] : stopped) {
    const char* pending_input = imports && must_wait_for(TreasuryCommand::other, entity.kind) ? "a trade or a transfer" : nullptr;
    if (change && entity.kind == EntityKind::netting_book) pending_input = "a fill of this subscription";
    if (booking && entity.kind == EntityKind::treasury && !is_booked_key(*booking, context))
      pending_input = "a fact on which this one depends";
    if (pending_input)
      return "ENTITY_STOPPED: " + text_of(entity) + " is stopped and may hold " + pending_input +
             ". Resume it first (see `tally tree`)";
  }
  return "";
}

void note_uncorrected_part(const CorrectFill& correction, AdmissionContext& context) {
  const Order* order = context.reading().state<BrokerSession>(context.account).find(correction.order);
  const ToldTrade* trade = order ? order->judged(correction.execution) : nullptr;
  if (!trade || trade->booked == abs(trade->quantity)) return;
  const auto& corrections = context.reading().state<NettingBook>(correction.fill.batch.product.symbol()).corrections;
  const auto previous = corrections.find({correction.order, correction.execution});
  if (previous != corrections.end() &&
      std::ranges::find(previous->second, correction.key, &Correction::key) != previous->second.end())
    return;
  context.notes.push_back("the venue traded " + abs(trade->quantity).text() + " in " + std::string(correction.execution.text()) +
                          ", but the fill was booked as " + trade->booked.text() +
                          " (whole lots). Only the booked fill is corrected. " +
                          "For the difference, see tally drift list and docs/operations.md#position-drift");
}

}  // namespace tally
