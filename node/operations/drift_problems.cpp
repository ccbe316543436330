#include "node/operations/drift_problems.hpp"

#include <fmt/format.h>

#include "actors/netting_book/held_exits.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "node/admission/pro_rata.hpp"

namespace tally {
namespace {

// A placeholder if only the operator can tell for whom the trade was made.
std::string drift_remedy_owners(ShardReading& reading, const OpenDrift& drift) {
  std::vector<Symbol> followers;
  std::set<SignalSourceId> holding_sources;
  Quantity net;
  bool one_is_flat = false;
  bool may_repeat_exit = false;  // an order that filled after its grace time is no trade of the remaining holders
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    const bool holds = state.position != Quantity{} && abs(state.position) >= state.lot;
    const Quantity last_exit = !holds && state.intent ? state.intent->close : Quantity{};
    if (state.product != drift.product || (!holds && !state.terms.active && last_exit != drift.difference)) return;
    may_repeat_exit = may_repeat_exit || sign(last_exit) == sign(drift.difference);
    followers.push_back(name);
    one_is_flat = one_is_flat || !holds;
    if (!holds) return;
    net += state.position;
    holding_sources.insert(state.source);
  });
  if (followers.size() == 1) return "--assign " + std::string(followers.front().text());
  const bool is_for_holders = holding_sources.size() == 1 && (sign(drift.difference) == -sign(net) || !one_is_flat);
  return !may_repeat_exit && (is_for_holders || drift.difference == -net) ? "--pro-rata" : "--assign SUBSCRIPTION";
}

// Without a reported trade, the difference may be a split, so no price is suggested.
std::string drift_remedy(std::uint64_t number, const std::string& owners, const NettingBook::State& book) {
  return fmt::format("{} `tally drift resolve {} {} --price {} --reason 'traded at the broker'`.",
                     book.drift_cash ? "Reverse the trade at the broker, or assign it with"
                                     : "If it is a split, book that. If it is a trade, assign it with",
                     number, owners, book.drift_cash ? netting::price_of_drift(book).text() : "PRICE");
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

void add_drift_problems(ShardReading& reading, Symbol account, Time now, AccountCondition& condition) {
  const ReconciliationState& books = reading.state<Reconciliation>(account);
  for (const auto& [number, drift] : books.drifts) {
    if (drift.kind != DriftKind::position) continue;
    const std::string name(drift.product.text());
    const NettingBook::State& book = reading.state<NettingBook>(drift.product.symbol());
    std::string remedy = drift_remedy(number, drift_remedy_owners(reading, drift), book);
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
