// Pro rata allocation of a drift (a reconciliation break) among subscriptions, by their positions in the product.
#include "node/account/admission/pro_rata.hpp"

#include <algorithm>
#include <map>

#include "actors/reconciliation/restore.hpp"
#include "actors/rules/drift_facts.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/netting_book/split.hpp"
#include "actors/rules/proportion.hpp"
#include "market/boundary/possible.hpp"
#include "node/account/admission/drift_history.hpp"
#include "node/account/admission/lost_fill_shares.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

Quantity net_position_of_holders(const std::vector<DriftHolder>& holders) {
  Quantity sum;
  for (const DriftHolder& holder : holders) sum += holder.position;
  return sum;
}

// Each holder's position in whole lots, and their total.
struct HeldLots {
  std::vector<Share> rows;
  std::vector<std::int64_t> lots_per_holder;
  std::int64_t total_lots = 0;

  HeldLots(const OpenDrift& drift, const std::vector<DriftHolder>& holders, Quantity lot) {
    const std::string tie_break_seed = std::to_string(drift.first_seen.ns);
    for (const DriftHolder& holder : holders) {
      total_lots += lots_per_holder.emplace_back(static_cast<std::int64_t>(abs(holder.position).units() / lot.units()));
      rows.push_back({lots_per_holder.back(), 0, tie_of(tie_break_seed, holder.subscription.text())});
    }
  }
};

std::vector<Quantity> allocate_drift_in_whole_lots(Quantity whole, const std::vector<DriftHolder>& holders, const HeldLots& held,
                                                   Quantity lot) {
  std::vector<std::int64_t> lots(holders.size());
  allot(held.rows, held.total_lots, static_cast<std::int64_t>(whole.units() / lot.units()), lots);
  const bool is_entire_position = whole == abs(net_position_of_holders(holders));
  std::vector<Quantity> sizes;
  std::size_t largest_remaining = 0;
  const auto remaining_position = [&](std::size_t i) { return abs(holders[i].position) - sizes[i]; };
  for (std::size_t i = 0; i < holders.size(); ++i) {
    whole -= sizes.emplace_back(is_entire_position ? abs(holders[i].position) : Quantity::from_units(lot.units() * lots[i]));
    if (remaining_position(i) > remaining_position(largest_remaining)) largest_remaining = i;
  }
  sizes[largest_remaining] += whole;
  return sizes;
}

}  // namespace

std::vector<DriftShare> pro_rata(const OpenDrift& drift, std::vector<DriftHolder> holders, Quantity lot) {
  const int side = sign(net_position_of_holders(holders));
  std::erase_if(holders, [&](const DriftHolder& holder) { return sign(holder.position) != side; });
  if (std::max(abs(net_position_of_holders(holders)), abs(drift.difference)).units() / lot.units() > INT64_MAX / 2) return {};
  const HeldLots held(drift, holders, lot);
  std::vector<DriftShare> shares;
  if (held.total_lots == 0) return shares;
  if (drift.kind == DriftKind::cash) {
    std::vector<Money> amounts(holders.size());
    share_out(drift.amount, held.lots_per_holder, held.total_lots, held.rows, amounts);
    for (std::size_t i = 0; i < holders.size(); ++i)
      if (amounts[i] != Money{}) shares.push_back({holders[i].subscription, {}, amounts[i]});
    return shares;
  }
  const std::vector<Quantity> sizes = allocate_drift_in_whole_lots(abs(drift.difference), holders, held, lot);
  for (std::size_t i = 0; i < holders.size(); ++i)
    if (sizes[i] != Quantity{})
      shares.push_back({holders[i].subscription, drift.difference > Quantity{} ? sizes[i] : -sizes[i], {}});
  return shares;
}

// Holders on the side opposite to the account's net position get the same amount per unit, with the opposite sign. The net side's
// share grows by that amount.
std::vector<DriftShare> pro_rata(const OpenDrift& drift, const std::vector<DriftHolder>& holders, Quantity lot,
                                 ProRataBasis basis) {
  const Quantity net = net_position_of_holders(holders);
  std::vector<DriftHolder> opposite = holders;
  std::erase_if(opposite, [&](const DriftHolder& holder) { return sign(holder.position) * sign(net) >= 0; });
  if (basis == ProRataBasis::net_side || opposite.empty()) return pro_rata(drift, holders, lot);

  const auto as_money = [](Quantity quantity) { return Money::from_units(quantity.units()); };
  const auto opposite_part = [&](Money whole) {
    const Money size = proportion_of(abs(whole), abs(net_position_of_holders(opposite)).units(), abs(net).units());
    return whole < Money{} ? size : -size;
  };
  if (boundary::beyond_measure([&] { return opposite_part(drift.amount) + opposite_part(as_money(drift.difference)); }))
    return {};
  OpenDrift opposite_drift = drift, net_drift = drift;
  opposite_drift.amount = opposite_part(drift.amount);
  opposite_drift.difference = Quantity::from_units(opposite_part(as_money(drift.difference)).units() / lot.units() * lot.units());
  std::vector<DriftShare> shares = pro_rata(opposite_drift, opposite, lot);
  if (!shares.empty()) {
    net_drift.amount -= opposite_drift.amount;
    net_drift.difference -= opposite_drift.difference;
  }
  const std::vector<DriftShare> net_shares = pro_rata(net_drift, holders, lot);
  if (net_shares.empty()) return {};
  shares.insert(shares.end(), net_shares.begin(), net_shares.end());
  return shares;
}

std::vector<DriftShare> pro_rata(const ResolveDrift& command, AdmissionContext& context) {
  ShardReading& reading = context.reading();
  const std::span<const ProductDefined> products = context.products;
  const auto drifts = reading.state<Reconciliation>(context.account).drifts;
  const auto open = drifts.find(command.drift);
  if (open == drifts.end()) {
    const ReconciliationState& state = reading.state<Reconciliation>(context.account);
    const LostFill* fill = reconciling::lost_fill(state, command.drift);
    const bool follows_request = fill && state.second_approval && fill != reconciling::oldest_open_fill(state, fill->product);
    return fill && !follows_request ? pro_rata_shares(*fill, {}, context) : std::vector<DriftShare>();
  }
  const ProductId product = open->second.product;
  const auto configured = std::ranges::find(products, product, &ProductDefined::product);
  const Quantity lot = configured != products.end() ? configured->lot : reading.state<NettingBook>(product.symbol()).lot;
  if (lot <= Quantity{}) return {};

  std::map<SubscriptionId, std::pair<Quantity, Money>> sums;
  for (const DriftPart& part : drift_history(context, command.drift, product)) {
    if (part.quantity == Quantity{} && part.amount == Money{}) continue;
    OpenDrift partial_drift = open->second;
    partial_drift.difference = part.quantity;
    partial_drift.amount = part.amount;
    const ProRataBasis by_reason = infer_pro_rata_basis(command.reason).value_or(ProRataBasis::net_side);
    const auto shares =
        pro_rata(partial_drift, part.holders, lot, command.among.value_or(infer_pro_rata_basis(part.cause).value_or(by_reason)));
    if (shares.empty() && part.is_of_manual_trade)
      context.notes.emplace_back(
          "the drift includes the fee or P&L of a manual trade that has no owner, and other positions in the product do not "
          "count. Assign that trade first, if its drift is open. Otherwise pass --investor NAME for the whole amount, or "
          "--share SUBSCRIPTION=AMOUNT for each owner");
    if (shares.empty()) return {};
    for (const DriftShare& share : shares) {
      sums[share.subscription].first += share.quantity.value_or(Quantity{});
      sums[share.subscription].second += share.amount.value_or(Money{});
    }
  }
  std::vector<DriftShare> shares;
  for (const auto& [subscription, sum] : sums) {
    if (sum.first != Quantity{}) shares.push_back({subscription, sum.first, {}});
    if (sum.second != Money{}) shares.push_back({subscription, {}, sum.second});
  }
  return shares;
}

std::vector<DriftShare> pro_rata(const Journal& journal, Symbol account, const ResolveDrift& command,
                                 std::span<const ProductDefined> products) {
  AdmissionContext context{.journal = &journal, .account = account, .products = products};
  return pro_rata(command, context);
}

std::vector<DriftShare> pro_rata(const Journal& journal, Symbol account, std::uint64_t drift,
                                 std::span<const ProductDefined> products) {
  ResolveDrift command;
  command.drift = drift;
  return pro_rata(journal, account, command, products);
}

}  // namespace tally
