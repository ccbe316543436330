#include "node/account/pro_rata.hpp"

#include <algorithm>

#include "actors/netting_book/split.hpp"
#include "actors/subscription/subscription.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

Quantity held_by(const std::vector<DriftHolder>& holders) {
  Quantity sum;
  for (const DriftHolder& holder : holders) sum += holder.position;
  return sum;
}

// Whole lots of each.
struct HeldLots {
  std::vector<Share> rows;
  std::vector<std::int64_t> each;
  std::int64_t all = 0;

  HeldLots(const OpenDrift& drift, const std::vector<DriftHolder>& holders, Quantity lot) {
    const std::string occasion = std::to_string(drift.first_seen.ns);
    for (const DriftHolder& holder : holders) {
      all += each.emplace_back(static_cast<std::int64_t>(abs(holder.position).units() / lot.units()));
      rows.push_back({each.back(), 0, tie_of(occasion, holder.subscription.text())});
    }
  }
};

std::vector<Quantity> sizes_by_lots(Quantity whole, const std::vector<DriftHolder>& holders, const HeldLots& held, Quantity lot) {
  std::vector<std::int64_t> lots(holders.size());
  allot(held.rows, held.all, static_cast<std::int64_t>(whole.units() / lot.units()), lots);
  const bool all = whole == abs(held_by(holders));
  std::vector<Quantity> sizes;
  std::size_t richest = 0;
  const auto left_of = [&](std::size_t i) { return abs(holders[i].position) - sizes[i]; };
  for (std::size_t i = 0; i < holders.size(); ++i) {
    whole -= sizes.emplace_back(all ? abs(holders[i].position) : Quantity::from_units(lot.units() * lots[i]));
    if (left_of(i) > left_of(richest)) richest = i;
  }
  sizes[richest] += whole;
  return sizes;
}

}  // namespace

std::vector<DriftShare> pro_rata(const OpenDrift& drift, std::vector<DriftHolder> holders, Quantity lot) {
  const int side = sign(held_by(holders));
  std::erase_if(holders, [&](const DriftHolder& holder) { return sign(holder.position) != side; });
  if (std::max(abs(held_by(holders)), abs(drift.difference)).units() / lot.units() > INT64_MAX / 2) return {};
  const HeldLots held(drift, holders, lot);
  std::vector<DriftShare> shares;
  if (held.all == 0) return shares;
  if (drift.kind == DriftKind::cash) {
    std::vector<Money> amounts(holders.size());
    share_out(drift.amount, held.each, held.all, held.rows, amounts);
    for (std::size_t i = 0; i < holders.size(); ++i)
      if (amounts[i] != Money{}) shares.push_back({holders[i].subscription, {}, amounts[i]});
    return shares;
  }
  const std::vector<Quantity> sizes = sizes_by_lots(abs(drift.difference), holders, held, lot);
  for (std::size_t i = 0; i < holders.size(); ++i)
    if (sizes[i] != Quantity{})
      shares.push_back({holders[i].subscription, drift.difference > Quantity{} ? sizes[i] : -sizes[i], {}});
  return shares;
}

std::vector<DriftShare> pro_rata(const Journal& journal, Symbol account, std::uint64_t drift,
                                 std::span<const ProductDefined> products) {
  ShardReading reading(journal, account);
  const auto drifts = reading.state<Reconciliation>(account).drifts;
  const auto open = drifts.find(drift);
  if (open == drifts.end()) return {};
  const auto product = std::ranges::find(products, open->second.product, &ProductDefined::product);
  if (product == products.end()) return {};
  std::vector<DriftHolder> holders;
  reading.for_each<Subscription>([&](Symbol key, const Subscription::State& state) {
    if (state.product == product->product) holders.push_back({SubscriptionId(key), state.position});
  });
  std::ranges::sort(holders, {}, &DriftHolder::subscription);
  return pro_rata(open->second, std::move(holders), product->lot);
}

}  // namespace tally
