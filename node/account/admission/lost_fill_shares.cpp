#include "node/account/admission/lost_fill_shares.hpp"

#include <algorithm>

#include "actors/investor/investor.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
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

using Quantities = std::map<SubscriptionId, Quantity>;

// The other investors' parts of the lost purchases that were divided, and so may be estimates.
Quantities others_purchases(const TreasuryState& treasury, const LostFill& fill, InvestorId investor) {
  Quantities bought;
  for (const auto& [serial, booking] : treasury.bookings.kept)
    if (serial > treasury.restore.bookings_before && assigns_lost_fill(booking) && !booking.reversed_by &&
        booking.drift->product == fill.product && booking.rows.size() > 1)
      for (const auto& [owner, row] : booking.rows)
        if (owner.first != investor) bought[owner.second] += std::max(row.quantity, Quantity{});
  return bought;
}

// The largest suppliers give first. Empty if they have too little.
std::vector<DriftShare> shares_from(const Quantities& suppliers, Quantity missing) {
  std::vector<std::pair<Quantity, SubscriptionId>> by_size;
  for (const auto& [name, quantity] : suppliers) by_size.emplace_back(-quantity, name);
  std::ranges::stable_sort(by_size, {}, &decltype(by_size)::value_type::first);
  std::vector<DriftShare> shares;
  for (const auto& [most, name] : by_size) {
    if (missing == Quantity{} || most >= Quantity{}) break;
    shares.push_back({name, std::max(most, -missing), {}});
    missing += *shares.back().quantity;
  }
  return missing == Quantity{} ? shares : std::vector<DriftShare>{};
}

}  // namespace

std::vector<DriftShare> investor_shares(const LostFill& fill, InvestorId investor, AdmissionContext& context) {
  const TreasuryState& treasury = context.reading().state<Treasury>(context.account);
  if (!treasury.account_index.contains(investor) || !treasury.markets.contains(fill.product)) return {};
  Quantities positions = positions_before(fill, context);
  std::vector<SubscriptionId> own;
  const auto& holdings = context.reading().state<Investor>(investor.symbol()).holdings;
  for (const auto& [name, holding] : holdings)
    if (holding.product == fill.product) own.push_back(name);
  if (own.size() > 1)
    std::erase_if(own, [&](SubscriptionId name) { return !holdings.at(name).terms.active && positions[name] == Quantity{}; });
  if (own.size() != 1) return {};
  const Quantity held = std::exchange(positions[own.front()], {}), missing = -fill.quantity - held;
  std::vector<DriftShare> shares;
  if (const Quantity lot = treasury.markets.at(fill.product).terms.lot; held > Quantity{} && missing > Quantity{}) {
    Quantities suppliers = missing.units() * 20 <= held.units() ? others_purchases(treasury, fill, investor) : Quantities{};
    for (const auto& [name, position] : positions)
      suppliers[name] =
          std::min(missing < lot ? Quantity::from_units(position.units() % lot.units()) : suppliers[name], position);
    std::erase_if(suppliers, [&](const auto& supplier) { return !positions.contains(supplier.first); });
    shares = shares_from(suppliers, missing);
  }
  shares.insert(shares.begin(), {own.front(), shares.empty() ? fill.quantity : -held, {}});
  return shares;
}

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
