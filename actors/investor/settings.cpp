// Merges a partial change into a subscription's settings, and checks them against the upper limits (ceiling) set by an operator.
#include "actors/investor/settings.hpp"

#include <algorithm>
#include <boost/mp11/algorithm.hpp>

#include "actors/investor/investor.hpp"
#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

// Unlike merged_entry(), this does not turn a market entry into nullopt, so it keeps every field that the change sets.
EntryTerms merged_entry_fields(EntryTerms entry, const ChangeSubscription& change) {
  const EntryTerms given = change.entry.value_or(EntryTerms{});
  if (changes_field(change, SubscriptionField::entry_type)) entry.type = given.type;
  if (changes_field(change, SubscriptionField::entry_ticks)) entry.ticks = given.ticks;
  if (changes_field(change, SubscriptionField::entry_limit_ticks)) entry.limit_ticks = given.limit_ticks;
  if (changes_field(change, SubscriptionField::entry_patience_ms)) entry.patience_ms = given.patience_ms;
  if (changes_field(change, SubscriptionField::entry_gives_up)) entry.gives_up = given.gives_up;
  if (changes_field(change, SubscriptionField::entry_time_in_force)) entry.time_in_force = given.time_in_force;
  return entry;
}

CeilingBreach above_ceiling(const char* setting, const std::string& ceiling) {
  return {Code::CEILING_EXCEEDED,
          std::string(setting) + " must be at most " + ceiling + ". Only an operator can raise this ceiling"};
}

bool exceeds_cap(const std::optional<Money>& chosen, Money cap) { return !chosen || *chosen > cap; }

}  // namespace

bool changes_field(const ChangeSubscription& change, SubscriptionField field) {
  if (change.only) return std::ranges::find(*change.only, field) != change.only->end();
  return field != SubscriptionField::loss_limit || change.loss_limit.has_value();
}

SubscriptionTerms merged_terms(SubscriptionTerms terms, const ChangeSubscription& change) {
  const SubscriptionTerms& given = change.terms;
  if (changes_field(change, SubscriptionField::risk_fraction)) terms.risk_fraction = given.risk_fraction;
  if (changes_field(change, SubscriptionField::leverage_max)) terms.leverage_max = given.leverage_max;
  if (changes_field(change, SubscriptionField::loss_max)) terms.loss_max = given.loss_max;
  if (changes_field(change, SubscriptionField::notional_max)) terms.notional_max = given.notional_max;
  if (changes_field(change, SubscriptionField::stop_required)) terms.stop_required = given.stop_required;
  if (changes_field(change, SubscriptionField::active)) terms.active = given.active;
  return terms;
}

std::optional<EntryTerms> merged_entry(const std::optional<EntryTerms>& entry, const ChangeSubscription& change) {
  if (!change.only) return change.entry;
  const EntryTerms before = entry.value_or(EntryTerms{});
  const EntryTerms after = merged_entry_fields(before, change);
  if (after == before) return entry;
  return after.type == OrderType::market ? std::nullopt : std::optional(after);
}

std::optional<LossLimit> merged_loss_limit(const std::optional<LossLimit>& limit, const ChangeSubscription& change) {
  if (!changes_field(change, SubscriptionField::loss_limit)) return limit;
  return change.loss_limit ? std::optional(LossLimit{*change.loss_limit, change.minimum_unit}) : std::nullopt;
}

std::uint64_t change_digest(const ChangeSubscription& change) {
  if (!change.only && !change.loss_limit && !change.auto_convert) return 0;
  Investor::Content content;
  content.product = change.product.value_or(ProductId{});
  content.amount = merged_loss_limit({}, change).value_or(LossLimit{}).level;
  content.terms = merged_terms({}, change);
  content.entry = merged_entry_fields({}, change);
  std::string text = content.text();
  boost::mp11::mp_for_each<boost::describe::describe_enumerators<SubscriptionField>>(
      [&](auto field) { text += changes_field(change, field.value) ? '1' : '0'; });
  if (change.auto_convert) text += *change.auto_convert ? " converts" : " borrows";
  return fingerprint_of(text) | 1U;
}

std::optional<CeilingBreach> ceiling_breach(const SubscriptionTerms& terms, const SubscriptionTerms& ceiling) {
  if (terms.active && !ceiling.active)
    return CeilingBreach{Code::OPERATOR_REQUIRED,
                         "an operator deactivated this subscription, so only an operator can activate it"};
  if (terms.leverage_max > ceiling.leverage_max) return above_ceiling("leverage_max", ceiling.leverage_max.text());
  if (terms.risk_fraction > ceiling.risk_fraction) return above_ceiling("risk_fraction", ceiling.risk_fraction.text());
  if (ceiling.loss_max && exceeds_cap(terms.loss_max, *ceiling.loss_max))
    return above_ceiling("loss_max", recorded_money_text(*ceiling.loss_max));
  if (ceiling.notional_max && exceeds_cap(terms.notional_max, *ceiling.notional_max))
    return above_ceiling("notional_max", recorded_money_text(*ceiling.notional_max));
  return std::nullopt;
}

}  // namespace tally
