// The moves of an investor's capital that a restored journal has lost (messages/restores.hpp).
//
// The broker knows nothing of them. Once the lost payments and fills are booked, a deposit is still free cash while its purchases
// have overdrawn their subscriptions, and the opposite holds for a payout. These steps even that out, and trade nothing.
//
// The treasury orders one step for each lost flow (actors/treasury/plans/lost_flows.hpp). The step's weights include each part's
// profit since that flow, so a later exit keeps its gain or loss.
#include <algorithm>

#include "actors/investor/plan_step.hpp"
#include "actors/investor/weights.hpp"

namespace tally {
namespace {

// The idle cash, or, below zero, the capital that lost trades have spent. Fees that have only accrued need no cash yet.
Money capital_surplus(const Investor::State& state, SubscriptionId name, Money unit) {
  const Investor::Holding& holding = state.holdings.at(name);
  Stake stake = holding.stake;
  stake.payable = {};
  const Price mark = mark_of(state, holding.product);
  const Ratio leverage = std::max(holding.terms.leverage_max, Ratio::whole(1));
  const Money surplus = equity(stake, mark) - receivables(stake) - required_equity(stake, stake.position, mark, leverage);
  if (surplus < Money{}) return state.lost_traders.contains(name) ? whole_units(surplus, unit).whole : Money{};
  return holding.loss_limit || holding.group ? Money{}
                                             : whole_units(free_cash(stake, stake.position, mark, leverage), unit).whole;
}

// A lost purchase has reset its part's count of income, so that part's idle cash counts instead.
Money income_of_parts(const Investor::State& state) {
  Money sum;
  for (const auto& [name, holding] : state.holdings)
    sum += state.lost_traders.contains(name) ? std::max(holding.stake.cash, Money{}) : holding.income;
  return sum;
}

// Plans the moves between the free cash and the pockets. A pocket is a group, or a subscription outside any group.
class CapitalMoves {
 public:
  struct Pocket {
    SubscriptionId subscription{};
    std::optional<GroupId> group{};
    Money equity{};   // before the moves, as is `surplus`
    Money surplus{};  // as in capital_surplus()
    bool has_traded = false;
    bool is_dropped = false;  // from the plan
    Ratio weight{};
    Money added{};
  };

  CapitalMoves(const Investor::State& state, const PlanPortfolio& portfolio, Money unit)
      : unit_(unit), cash_(whole_units(state.unallotted - pooled_cash(state), unit).whole) {
    for (const auto& [name, group] : state.groups)
      pockets_.push_back({{}, name, group.pool, whole_units(group.pool, unit).whole});
    for (const auto& [name, holding] : state.holdings) {
      Pocket& pocket = holding.group ? pocket_of(holding.group, {}) : pockets_.emplace_back(Pocket{name});
      pocket.equity += equity(holding.stake, mark_of(state, holding.product));
      pocket.surplus += capital_surplus(state, name, unit);
      pocket.has_traded = pocket.has_traded || state.lost_traders.contains(name);
    }
    for (const PlanPortfolio::Part& part : portfolio.parts)
      if (part.is_active && (part.group || part.members.front().holding))
        pocket_of(part.group, part.members.front().subscription).weight = part.planned->weight;
      else
        inactive_ += std::max(part.equity, Money{});
    for (const PlanPortfolio::Member& other : portfolio.others)
      if (other.is_dropped()) pocket_of(other.holding->group, other.subscription).is_dropped = true;
  }

  // Takes a payout from the parts and the cash that were furthest above their weights. The free cash has paid all of it so far.
  void repeat_payout(Money amount, Money reserved) {
    std::vector<WeightedPart> parts = plan_parts();
    parts.push_back({cash_weight(), std::max(cash_ - reserved + amount, Money{}) + inactive_, {}, inactive_});
    if (cash_ <= std::max(reserved, Money{})) refill_pools(parts);
    drain_by_weight(parts, whole_units(amount, unit_).whole, unit_);
    add_all(parts);
    limit_additions();
  }

  // Divides all idle cash by the weights.
  void repeat_rebalance(Money reserved) {
    std::vector<WeightedPart> parts = plan_parts();
    for (std::size_t i = 0; i < pockets_.size(); ++i) {
      add(pockets_[i], parts[i].locked - parts[i].equity);
      parts[i].equity = parts[i].locked;
    }
    parts.push_back({cash_weight(), inactive_});
    fill_by_weight(parts, whole_units(std::max(cash_ - reserved, Money{}), unit_).whole, unit_);
    add_all(parts);
  }

  void fund_purchases() {
    for (Pocket& pocket : pockets_) add(pocket, -std::min(pocket.surplus, Money{}));
  }

  // The purchases beyond the lost deposits were paid with the other parts' income, and not with the free cash.
  void take_income(Money income, Money deposits) {
    for (const Pocket& pocket : pockets_) deposits -= pocket.added;
    take_surplus(whole_units(std::min(income, -deposits), unit_).whole, false);
  }

  // A pocket outside the plan that has not traded gives last.
  void cover_overdraft() {
    for (const bool takes_from_all : {false, true}) take_surplus(-cash_, takes_from_all);
  }

  // Frees a deposit again, after the purchases that had spent it were undone.
  void recall(Money amount) {
    for (const Pocket& pocket : pockets_) amount += std::min(pocket.added, Money{});
    take_surplus(amount, false);
  }

  // A rest of up to 1 % is commissions, which a subscription carries as after any entry.
  void carry_overdraft() {
    limit_additions();
    for (Pocket& pocket : pockets_)
      if (pocket.has_traded && !pocket.group && cash_ < Money{} && -cash_.units() < pocket.equity.units() / 100)
        add(pocket, cash_);
  }

  // Divides the rest of the deposits and of the proceeds by the plan's weights. `reserved` stays free cash.
  void allot_rest(Money deposits, Money reserved) {
    std::vector<WeightedPart> parts;
    for (const Pocket& pocket : pockets_) {
      parts.push_back({pocket.weight, pocket.equity + pocket.added});
      deposits -= pocket.added;
    }
    const Money amount = whole_units(std::min(deposits, cash_ - reserved), unit_).whole;
    if (amount <= Money{}) return;
    parts.push_back({cash_weight(), cash_ - reserved - amount + inactive_});
    fill_by_weight(parts, amount, unit_);
    add_all(parts);
  }

  // Returns the pockets, those that give first.
  std::vector<Pocket> finish() {
    std::ranges::stable_sort(pockets_, {}, &Pocket::added);
    return std::move(pockets_);
  }

 private:
  Pocket& pocket_of(const std::optional<GroupId>& group, SubscriptionId subscription) {
    return *std::ranges::find_if(
        pockets_, [&](const Pocket& pocket) { return group ? pocket.group == group : pocket.subscription == subscription; });
  }
  Ratio cash_weight() const {
    Ratio weight = Ratio::whole(1);
    for (const Pocket& pocket : pockets_) weight -= pocket.weight;
    return weight;
  }
  // By pocket. Only the idle cash of the plan's present and dropped parts can leave.
  std::vector<WeightedPart> plan_parts() const {
    std::vector<WeightedPart> parts;
    for (const Pocket& pocket : pockets_) {
      const Money value = std::max(pocket.equity, Money{});
      const Money idle = pocket.weight > Ratio{} || pocket.is_dropped ? std::clamp(pocket.surplus, Money{}, value) : Money{};
      parts.push_back({pocket.weight, value, {}, value - whole_units(idle, unit_).whole});
    }
    return parts;
  }
  // A recorded payout that exceeds the free cash has also emptied pools (fit_pools()). So they share the last part, the cash.
  void refill_pools(std::vector<WeightedPart>& parts) const {
    std::vector<WeightedPart> shares = parts;
    for (std::size_t i = 0; i < pockets_.size(); ++i)
      if (!pockets_[i].group) shares[i].weight = {};
    shares.back().equity = inactive_;
    fill_by_weight(shares, whole_units(parts.back().equity - inactive_, unit_).whole, unit_);
    for (std::size_t i = 0; i < pockets_.size(); ++i) {
      parts[i].added = shares[i].added;
      parts.back().equity -= shares[i].added;
    }
  }
  // No addition may overdraw the free cash.
  void limit_additions() {
    for (Pocket& pocket : pockets_) add(pocket, -std::max(std::min(pocket.added, -cash_), Money{}));
  }
  void take_surplus(Money amount, bool takes_from_all) {
    if (amount <= Money{}) return;
    std::vector<WeightedPart> parts;
    for (const Pocket& pocket : pockets_) {
      const bool gives = takes_from_all || pocket.has_traded || pocket.weight > Ratio{};
      const Money value = std::max(pocket.equity + pocket.added, Money{});
      parts.push_back({pocket.weight, value, {}, value - (gives ? std::min(pocket.surplus + pocket.added, value) : Money{})});
    }
    drain_by_weight(parts, amount, unit_);
    add_all(parts);
  }
  void add(Pocket& pocket, Money amount) {
    pocket.added += amount;
    cash_ -= amount;
  }
  void add_all(const std::vector<WeightedPart>& parts) {
    for (std::size_t i = 0; i < pockets_.size(); ++i) add(pockets_[i], parts[i].added);
  }

  Money unit_;
  Money cash_;      // the free cash after the moves
  Money inactive_;  // the equity of the inactive parts, which counts as cash
  std::vector<Pocket> pockets_;
};

}  // namespace

void PlanStep::enrol() {
  for (Part& part : portfolio_.parts)
    if (part.is_active) create_members(part, {});
}

void PlanStep::settle_lost_trades() {
  CapitalMoves moves(state_, portfolio_, due_.minimum_unit);
  const Money reserved = row_.reserved + state_.payable + (state_.withdrawal ? state_.withdrawal->asked : Money{});
  if (due_.key.empty()) {
    moves.fund_purchases();
    if (row_.amount >= Money{}) moves.take_income(income_of_parts(state_), row_.amount);
    moves.cover_overdraft();
    moves.carry_overdraft();
    row_.amount < Money{} ? moves.recall(-row_.amount) : moves.allot_rest(row_.amount, reserved);
  } else {
    row_.amount > Money{} ? moves.repeat_payout(row_.amount, row_.reserved) : moves.repeat_rebalance(reserved);
  }
  std::map<GroupId, Money> pools;
  for (const CapitalMoves::Pocket& pocket : moves.finish()) {
    if (pocket.group) pools[*pocket.group] = round_down_cash(state_.groups.at(*pocket.group).pool + pocket.added);
    if (pocket.added == Money{}) continue;
    if (pocket.group)
      change_pool(*pocket.group, nullptr, pocket.added);
    else
      out_(CapitalAllotted{key_, row_.investor, pocket.subscription, pocket.added, moment_.now});
  }
  for (const auto& [name, holding] : state_.holdings) {
    if (!holding.group) continue;
    const Money amount = std::min(-capital_surplus(state_, name, due_.minimum_unit), pools.at(*holding.group));
    pools.at(*holding.group) -= amount;
    allot({name, holding.product}, amount);
  }
}

}  // namespace tally
