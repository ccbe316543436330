// Status problems for drifts, which are differences between the broker's position and the books. Each problem includes the
// command that resolves it.
#include "node/operations/drift_problems.hpp"

#include <fmt/format.h>

#include "actors/netting_book/held_exits.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/rules/price_jump.hpp"
#include "files/time_text.hpp"
#include "messages/codes.hpp"
#include "node/account/admission/pro_rata.hpp"

namespace tally {
namespace {

// Returns the option of `tally drift resolve` that names the owners. It has a placeholder if they cannot be inferred.
std::string drift_remedy_owners(ShardReading& reading, const OpenDrift& drift) {
  std::vector<Symbol> followers;
  std::vector<Symbol> matches;  // subscriptions whose whole position or last exit equals the drift
  std::set<SignalSourceId> holding_sources;
  Quantity net;
  bool has_flat_follower = false;
  bool may_repeat_exit = false;  // the drift may be a late duplicate exit, which is not the remaining holders' trade
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    const bool has_position = state.position != Quantity{} && abs(state.position) >= state.lot;
    const Quantity last_exit = !has_position && state.intent ? state.intent->close : Quantity{};
    if (state.product != drift.product || (!has_position && !state.terms.active && last_exit != drift.difference)) return;
    may_repeat_exit = may_repeat_exit || (sign(last_exit) == sign(drift.difference) && abs(drift.difference) <= abs(last_exit));
    if (drift.difference == (has_position ? -state.position : last_exit)) matches.push_back(name);
    followers.push_back(name);
    has_flat_follower = has_flat_follower || !has_position;
    if (!has_position) return;
    net += state.position;
    holding_sources.insert(state.source);
  });
  if (followers.size() == 1) return "--assign " + std::string(followers.front().text());
  const bool belongs_to_holders = holding_sources.size() == 1 && (sign(drift.difference) == -sign(net) || !has_flat_follower);
  if (!may_repeat_exit && (belongs_to_holders || drift.difference == -net)) return "--pro-rata";
  return "--assign " + std::string(matches.size() == 1 ? matches.front().text() : "SUBSCRIPTION");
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

// Whether the drift is a surplus that is too small to sell. Beside a position in shares, such a fraction may come from a split.
bool is_dust_drift(ShardReading& reading, Symbol account, const OpenDrift& drift, Price price) {
  const auto& positions = reading.state<Reconciliation>(account).positions;
  const auto& products = reading.state<RiskAuthority>(account).products;
  if (drift.difference < Quantity{} || !positions.contains(drift.product) || !products.contains(drift.product)) return false;
  const ComparedPosition& position = positions.at(drift.product);
  ProductRisk priced = products.at(drift.product);
  priced.mark = price;
  return (position.remainder.is_coin || position.ours == Quantity{}) && !priced.is_position(drift.difference);
}

// Returns a subscription of the earliest investor who holds the product, or else of the earliest who follows it. An active
// subscription is preferred, because its next exit sells the dust.
std::string dust_owner(ShardReading& reading, const TreasuryState& treasury, ProductId product) {
  std::optional<SubscriptionId> follower;
  for (const InvestorAccount& investor : treasury.accounts) {
    std::optional<SubscriptionId> active, holder;
    for (const SubscriptionId name : investor.subscriptions) {
      const Subscription::State& state = reading.state<Subscription>(name.symbol());
      if (state.product == product && state.terms.active) active = name;
      if (state.product == product && state.position > Quantity{}) holder = name;
    }
    if (holder) return std::string(active.value_or(*holder).text());
    if (!follower) follower = active;
  }
  return std::string(follower ? follower->text() : "SUBSCRIPTION");
}

// The owner buys the dust at the price of its trades, or else at the mark.
HealthProblem dust_problem(std::uint64_t number, const OpenDrift& drift, const NettingBook::State& book, const std::string& owner,
                           Price mark) {
  const std::string name(drift.product.text());
  const Price price = book.drift_cash && netting::price_of_drift(book) > Price{} ? netting::price_of_drift(book) : mark;
  return problem_of(
      Code::DRIFT_OPEN,
      fmt::format("The broker holds {0} {1} more than the books. This is dust, which is too small to sell. Entries in {1} "
                  "are denied until it has an owner.",
                  drift.difference.text(), name),
      name,
      fmt::format("Run `tally drift resolve {} --assign {} --price {} --reason dust`.", number, owner,
                  price == Price{} ? "PRICE" : price.text()));
}

}  // namespace

void add_drift_problems(ShardReading& reading, Symbol account, const MarketView& market, Time now, AccountCondition& condition) {
  const ReconciliationState& reconciliation = reading.state<Reconciliation>(account);
  for (const auto& [number, drift] : reconciliation.drifts) {
    if (drift.kind != DriftKind::position) continue;
    const std::string name(drift.product.text());
    const NettingBook::State& book = reading.state<NettingBook>(drift.product.symbol());
    const bool blocks_exit = !netting::held_exits(book, now).empty();
    const std::string assignment = blocks_exit ? netting::assignment_command(book, now)
                                               : drift_assignment(number, drift_remedy_owners(reading, drift), book);
    std::string remedy = "Reverse the trade at the broker, or assign it with `" + assignment + "`.";
    if (!book.drift_cash)
      remedy = untraded_drift_remedy(split_command(reading.state<Treasury>(account), drift.product, book), assignment);
    else if (blocks_exit)
      remedy = held_exit_remedy(reading, book, drift, now);
    if (blocks_exit) {
      condition.problems.push_back(problem_of(
          Code::EXIT_HELD,
          fmt::format("An exit in {} is held back, because the broker's position differs by {}.", name, drift.difference.text()),
          name, remedy));
      condition.failed_exits.erase(drift.product);
      for (PositionGap& gap : condition.gaps)
        if (gap.row.product == drift.product && sign(gap.exit) == sign(drift.difference)) gap.remedy = remedy;
    }
    if (const Price mark = market.mark(drift.product).value_or(MarkCaptured{}).price;
        !blocks_exit && is_dust_drift(reading, account, drift, mark)) {
      const std::string owner = dust_owner(reading, reading.state<Treasury>(account), drift.product);
      condition.problems.push_back(dust_problem(number, drift, book, owner, mark));
      continue;
    }
    condition.problems.push_back(problem_of(
        Code::DRIFT_OPEN,
        "The broker's position in " + name + " differs from the books, so its entries are denied and its exits may wait.", name,
        remedy));
  }
}

}  // namespace tally
