#include "node/operations/drift_problems.hpp"

#include <fmt/format.h>

#include "actors/netting_book/held_exits.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "node/admission/pro_rata.hpp"

namespace tally {
namespace {

// Empty if only the operator can tell.
std::string drift_remedy_owners(ShardReading& reading, ProductId product) {
  std::vector<Symbol> followers;
  Quantity net;
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    if (state.product != product) return;
    followers.push_back(name);
    if (abs(state.position) >= state.lot) net += state.position;
  });
  if (followers.size() == 1) return "--assign " + std::string(followers.front().text());
  return net == Quantity{} ? "" : "--pro-rata";
}

std::string drift_remedy(std::uint64_t number, const OpenDrift& drift, const std::string& owners, Price price) {
  if (owners.empty() || price == Price{})
    return "Reverse the trade at the broker and run `tally reconcile`, or assign it as `tally drift resolve --help` describes.";
  const bool is_trade = drift.origin && drift.origin->cash;
  return fmt::format(
      "{} `tally drift resolve {} {} --price={} --reason 'traded at the broker'`.",
      is_trade ? "To assign the trade, run" : "If it is a split, book that. To assign it at the last price instead, run", number,
      owners, price.text());
}

// If the trade exceeds the exits, the other holders bear the rest pro rata. Without any, the last exit bears it.
std::string held_exit_remedy(ShardReading& reading, const NettingBook::State& book, OpenDrift rest, Time now) {
  std::map<SubscriptionId, Quantity> shares;
  const std::vector<netting::HeldExit> exits = netting::held_exits(book, now);
  for (const netting::HeldExit& exit : exits) {
    shares[exit.subscription] += exit.quantity;
    rest.difference -= exit.quantity;
  }
  if (abs(rest.difference) < book.lot) return "If that trade was the exit, run `" + netting::assignment_command(book, now) + "`.";
  std::vector<DriftHolder> holders;
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    if (state.product == rest.product && sign(state.position) == -sign(rest.difference) && !unwanted(state))
      holders.push_back({SubscriptionId(name), state.position});
  });
  const std::vector<DriftShare> others = pro_rata(rest, holders, book.lot);
  for (const DriftShare& share : others) shares[share.subscription] += share.quantity.value_or(Quantity{});
  if (others.empty()) shares[exits.back().subscription] += rest.difference;
  std::string owners;
  for (const auto& [name, quantity] : shares) owners += fmt::format(" --share {}={}", name.text(), quantity.text());
  return fmt::format(
      "The trade exceeds the exit by {}. Reverse that part at the broker, or assign all of it with "
      "`tally drift resolve {}{} --price={} --reason 'traded at the broker'`.",
      abs(rest.difference).text(), book.drift_number, owners, netting::price_of_drift(book).text());
}

}  // namespace

void add_drift_problems(ShardReading& reading, Symbol account, const MarketView& market, Time now, AccountCondition& condition) {
  const ReconciliationState& books = reading.state<Reconciliation>(account);
  for (const auto& [number, drift] : books.drifts) {
    if (drift.kind != DriftKind::position) continue;
    const std::string name(drift.product.text());
    const NettingBook::State& book = reading.state<NettingBook>(drift.product.symbol());
    const auto mark = book.drift_cash ? std::nullopt : market.mark(drift.product);
    std::string remedy = drift_remedy(number, drift, drift_remedy_owners(reading, drift.product),
                                      mark ? mark->price : netting::price_of_drift(book));
    if (!netting::held_exits(book, now).empty()) {
      remedy = held_exit_remedy(reading, book, drift, now);
      condition.problems.push_back({"EXIT_HELD", "critical",
                                    fmt::format("An exit in {} is held back, because an unassigned trade of {} may be that exit.",
                                                name, drift.difference.text()),
                                    name, 0, remedy});
      condition.failed_exits.erase(drift.product);
      for (PositionGap& gap : condition.gaps)
        if (gap.row.product == drift.product && sign(gap.exit) == sign(drift.difference)) gap.remedy = remedy;
    }
    condition.problems.push_back(
        {"DRIFT_OPEN", "warning",
         "The broker's position in " + name + " differs from the books, so entries are denied and exits may wait.", name, 0,
         remedy});
  }
}

}  // namespace tally
