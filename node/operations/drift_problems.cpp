// Status problems for drifts, which are differences between the broker's position and the books. Each problem includes the
// command that resolves it.
#include "node/operations/drift_problems.hpp"

#include <fmt/format.h>

#include "actors/netting_book/held_exits.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/rules/price_jump.hpp"
#include "files/time_text.hpp"
#include "messages/codes.hpp"
#include "node/account/admission/pro_rata.hpp"

namespace tally {
namespace {

constexpr const char* unknown_owner = "--assign SUBSCRIPTION";

// Returns the option of `tally drift resolve` that names the owners, or a placeholder if somebody else could own the trade. Only
// the holders can have reduced a position, but anybody's cash can have paid for a purchase.
std::string drift_remedy_owners(ShardReading& reading, const TreasuryState& treasury, const OpenDrift& drift) {
  std::vector<Symbol> followers;
  std::set<SignalSourceId> holding_sources;
  Quantity net;
  bool may_repeat_exit = false;  // the drift may be a late duplicate exit, which is not the remaining holders' trade
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    const bool has_position = state.position != Quantity{} && abs(state.position) >= state.lot;
    const Quantity last_exit = !has_position && state.intent ? state.intent->close : Quantity{};
    if (state.product != drift.product || (!has_position && !state.terms.active && last_exit != drift.difference)) return;
    may_repeat_exit = may_repeat_exit || (sign(last_exit) == sign(drift.difference) && abs(drift.difference) <= abs(last_exit));
    followers.push_back(name);
    if (!has_position) return;
    net += state.position;
    holding_sources.insert(state.source);
  });
  const bool reduces = sign(drift.difference) == -sign(net) && abs(drift.difference) <= abs(net);
  if (followers.size() == 1 && (reduces || may_repeat_exit || treasury.accounts.size() == 1))
    return "--assign " + std::string(followers.front().text());
  return reduces && !may_repeat_exit && (holding_sources.size() == 1 || drift.difference == -net) ? "--pro-rata" : unknown_owner;
}

// Returns the command that books a stock split. It includes the ratio only if the position difference and the last price jump
// agree on one.
std::string split_command(const TreasuryState& treasury, ProductId product, const NettingBook::State& book) {
  constexpr std::int64_t ratio_max = 100;
  constexpr Ratio price_tolerance = Ratio::from_units(1'250'000'000);
  const auto market = treasury.markets.find(product);
  const auto jump = market == treasury.markets.end() ? std::nullopt : market->second.last_jump;
  std::vector<std::string> ratios;
  for (std::int64_t factor = 2; jump && factor <= ratio_max; ++factor) {
    const std::int64_t new_shares = jump->to < jump->from ? factor : 1, old_shares = factor / new_shares;
    const Quantity converted = Quantity::from_units(book.position.units() * new_shares / old_shares);
    if (abs(book.position + book.drift - converted) < book.lot &&
        !is_price_jump(price_after_split(jump->from, new_shares, old_shares), jump->to, price_tolerance))
      ratios.push_back(fmt::format("{}:{} --date {}", new_shares, old_shares, iso_time(jump->at + -1).substr(0, 10)));
  }
  return ratios.size() == 1 ? fmt::format("tally fact split {} {}", product.text(), ratios.front()) : "tally fact split --help";
}

// The remedy for a drift without a reported trade. The assignment command therefore has a placeholder for the price.
std::string untraded_drift_remedy(const std::string& split, const std::string& assignment) {
  return fmt::format(
      "The broker has reported no such trade, so check its statement. Book a split with `{}`. Move a transfer back. Only if it "
      "was a trade, assign it at its price with `{}`.",
      split, assignment);
}

std::string drift_assignment(std::uint64_t number, const std::string& owners, const NettingBook::State& book) {
  return fmt::format("tally drift resolve {} {} --price {} --reason 'traded at the broker'", number, owners,
                     book.drift_cash ? netting::price_of_drift(book).text() : "PRICE");
}

// Returns the advice for exits that a drift blocks. If the broker's trade exceeds those exits, it offers two commands. The first
// gives the excess to an exiting subscription, and the second divides it among the other holders.
std::string held_exit_remedy(ShardReading& reading, const NettingBook::State& book, OpenDrift excess, Time now) {
  std::map<SubscriptionId, Quantity> shares;
  const std::vector<netting::HeldExit> exits = netting::held_exits(book, now);
  for (const netting::HeldExit& exit : exits) {
    shares[exit.subscription] += exit.quantity;
    excess.difference -= exit.quantity;
  }
  std::string remedy = "If that trade was the exit, run `" + netting::assignment_command(book, now) + "`.";
  if (abs(excess.difference) < book.lot) return remedy;
  remedy += fmt::format(" It exceeds the exit by {0}, which goes to {1} and is traded back if {1} is to be flat.",
                        abs(excess.difference).text(), exits.back().subscription.text());
  std::vector<DriftHolder> holders;
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    if (state.product == excess.product && sign(state.position) == -sign(excess.difference) && !unwanted(state))
      holders.push_back({SubscriptionId(name), state.position});
  });
  const std::vector<DriftShare> others = pro_rata(excess, holders, book.lot);
  for (const DriftShare& share : others) shares[share.subscription] += share.quantity.value_or(Quantity{});
  if (others.empty()) return remedy;
  std::string owners;
  for (const auto& [name, quantity] : shares) owners += fmt::format(" --share {}={}", name.text(), quantity.text());
  return remedy + " To reduce the other holders instead, run `" + drift_assignment(book.drift_number, owners.substr(1), book) +
         "`.";
}

}  // namespace

void add_drift_problems(ShardReading& reading, Symbol account, Time now, AccountCondition& condition) {
  const ReconciliationState& reconciliation = reading.state<Reconciliation>(account);
  for (const auto& [number, drift] : reconciliation.drifts) {
    if (drift.kind != DriftKind::position) continue;
    const std::string name(drift.product.text());
    const NettingBook::State& book = reading.state<NettingBook>(drift.product.symbol());
    if (book.lost != LostTrades{}) continue;  // the restore's steps list its fills
    const bool blocks_exit = !netting::held_exits(book, now).empty();
    const bool knows_investors = !reconciliation.is_restoring();
    const std::string owners =
        knows_investors ? drift_remedy_owners(reading, reading.state<Treasury>(account), drift) : unknown_owner;
    const std::string assignment =
        blocks_exit && knows_investors ? netting::assignment_command(book, now) : drift_assignment(number, owners, book);
    std::string remedy = "Reverse the trade at the broker, or assign it with `" + assignment + "`.";
    if (!book.drift_cash)
      remedy = untraded_drift_remedy(split_command(reading.state<Treasury>(account), drift.product, book), assignment);
    else if (blocks_exit && knows_investors)
      remedy = held_exit_remedy(reading, book, drift, now);
    Phrase advice = remedy;  // the console has the catalogue's text, and a dialog for the owners and the price
    advice.actions = mention(ActionKind::ASSIGN_DRIFT, number, owners, "traded at the broker").actions;
    if (blocks_exit) {
      condition.problems.push_back(problem_of(
          Code::EXIT_HELD,
          fmt::format("An exit in {} is held back, because the broker's position differs by {}.", name, drift.difference.text()),
          name, advice));
      condition.failed_exits.erase(drift.product);
      for (PositionGap& gap : condition.gaps)
        if (gap.row.product == drift.product && sign(gap.exit) == sign(drift.difference)) gap.remedy = advice;
    }
    condition.problems.push_back(problem_of(
        Code::DRIFT_OPEN,
        "The broker's position in " + name + " differs from the books, so its entries are denied and its exits may wait.", name,
        advice));
  }
}

}  // namespace tally
