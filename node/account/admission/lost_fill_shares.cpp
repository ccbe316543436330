#include "node/account/admission/lost_fill_shares.hpp"

#include <algorithm>

#include "actors/treasury/treasury.hpp"
#include "messages/stop_order_id.hpp"
#include "node/account/admission/position_history.hpp"
#include "node/account/admission/pro_rata.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

// They include the fills of the same moment that have their owners already.
std::map<SubscriptionId, Quantity> positions_before(const LostFill& fill, AdmissionContext& context) {
  std::map<SubscriptionId, Quantity> positions;
  for (const FactHolder& holder : position_history(context, fill.product, fill.at).holders_at(fill.at + 1))
    positions[holder.subscription] = holder.position;
  return positions;
}

bool is_source_short(const TreasuryState& treasury, SignalSourceId source, ProductId product) {
  const auto found = treasury.plans.sources.find({source, product});
  return found != treasury.plans.sources.end() && found->second.direction.value < 0;
}

}  // namespace

std::vector<DriftShare> pro_rata_shares(const LostFill& fill, SignalSourceId source, AdmissionContext& context) {
  const TreasuryState& treasury = context.reading().state<Treasury>(context.account);
  std::vector<DriftHolder> holders;
  std::set<SignalSourceId> sources;
  Quantity total;
  for (const auto& [name, position] : positions_before(fill, context)) {
    const SignalSourceId followed = treasury.book_of(name).source;
    if (sign(position) != -sign(fill.quantity) || (!source.empty() && followed != source)) continue;
    if (is_stop_id(fill.order.text()) && !treasury.instructions.in_force.stop_of(followed)) continue;
    holders.push_back({name, position});
    sources.insert(followed);
    total += position;
  }
  if (sources.size() > 1 && total != -fill.quantity) return {};
  const Quantity lot = treasury.markets.contains(fill.product) ? treasury.markets.at(fill.product).terms.lot : Quantity{};
  if (lot == Quantity{}) return {};
  return pro_rata({DriftKind::position, fill.product, fill.quantity, fill.at}, std::move(holders), lot);
}

std::string oversold_share_error(const LostFill& fill, const ResolveDrift& command, AdmissionContext& context) {
  const TreasuryState& treasury = context.reading().state<Treasury>(context.account);
  std::vector<DriftShare> shares = command.shares;
  for (const SubscriptionBook& book : treasury.subscriptions)
    if (book.product == fill.product &&
        (book.subscription == command.subscription || treasury.accounts[book.investor].investor == command.investor))
      shares.push_back({book.subscription, fill.quantity, {}});
  if (command.investor && shares.size() > 1) return "";  // the account denies it
  std::map<SubscriptionId, Quantity> positions = positions_before(fill, context);
  for (const DriftShare& share : shares) {
    const Quantity held = positions[share.subscription], sold = -share.quantity.value_or(Quantity{});
    if (held < Quantity{} || sold <= held || !treasury.subscription_index.contains(share.subscription)) continue;
    const SubscriptionBook& book = treasury.book_of(share.subscription);
    if (book.product == fill.product && !is_source_short(treasury, book.source, fill.product))
      return std::string(share.subscription.text()) + " held only " + held.text() + " at that time, and would sell " +
             sold.text();
  }
  return "";
}

}  // namespace tally
