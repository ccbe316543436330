// Matches an investor's subscriptions (holdings) with the weighted parts of an investment plan (a model portfolio). A holding's
// PlanLink records that it belongs to the plan, and the limits that were set on it manually.
#include "actors/investor/portfolio.hpp"

#include <algorithm>

#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/stake_changes.hpp"

namespace tally {
namespace {

// Returns the lower of two caps. An unset cap is unlimited.
std::optional<Money> lower_cap(const std::optional<Money>& one, const std::optional<Money>& other) {
  return one && other ? std::min(one, other) : std::max(one, other);
}

// Records manual changes as limits that the plan must respect. A lowered setting becomes a limit. A raised setting remains a
// limit only if it is below its ceiling.
void note_chosen_terms(SubscriptionTerms& limits, const SubscriptionTerms& before, const SubscriptionTerms& after,
                       const SubscriptionTerms& ceiling) {
  const SubscriptionTerms unlimited = Investor::PlanLink{}.limits;
  for (const auto ratio : {&SubscriptionTerms::risk_fraction, &SubscriptionTerms::leverage_max})
    if (after.*ratio != before.*ratio)
      limits.*ratio = (after.*ratio < std::max(before.*ratio, ceiling.*ratio) ? after : unlimited).*ratio;
  for (const auto cap : {&SubscriptionTerms::loss_max, &SubscriptionTerms::notional_max})
    if (after.*cap != before.*cap) limits.*cap = after.*cap;
  for (const auto flag : {&SubscriptionTerms::stop_required, &SubscriptionTerms::active})
    if (after.*flag != before.*flag) limits.*flag = after.*flag;
}

// Before rules 5, an ordinary release could reuse the addition's key, so the holding must also be empty.
bool is_denied_addition(const Investor::Holding& holding) {
  return holding.was_refunded && holding.allotted == Money{} && holding.stake.cash == Money{} &&
         holding.stake.position == Quantity{};
}

// Matches each holding with at most one part.
class PartMatcher {
 public:
  explicit PartMatcher(const Investor::State& state) : state_(state), is_taken_(state.holdings.size()) {
    for (std::size_t i = 0; i < is_taken_.size(); ++i) {
      const Investor::Holding& holding = at(i);
      candidates_.emplace_back(holding.group ? 0 : key_of(holding.product), i);
      if (!holding.group && holding.plan && !holding.plan->rolled_from.empty())
        candidates_.emplace_back(key_of(holding.plan->rolled_from), i);
    }
    std::sort(candidates_.begin(), candidates_.end());
  }

  PlanPortfolio::Part match(const PlanPart& planned) {
    PlanPortfolio::Part part{&planned};
    const auto best = best_match(planned);
    if (best && planned.slots > 0) {
      match_group(*at(*best).group, part);
    } else if (best) {
      part.members.push_back(claim(*best, true));
    } else {
      for (const ProductId product : planned.products) part.members.push_back({{}, product});
    }
    part.equity = part.pool;
    for (const PlanPortfolio::Member& member : part.members) {
      part.equity += member.equity;
      part.is_active = part.is_active || (member.is_listed && member.is_active() && (member.holding || !best));
    }
    // A deactivated group stays inactive if products are added, but becomes active if all its products are replaced.
    if (std::ranges::none_of(part.members,
                             [](const PlanPortfolio::Member& member) { return member.holding && member.is_listed; }))
      part.is_active = true;
    return part;
  }

  std::vector<PlanPortfolio::Member> claim_unmatched() {
    std::vector<PlanPortfolio::Member> others;
    for (std::size_t i = 0; i < is_taken_.size(); ++i)
      if (!is_taken_[i]) others.push_back(claim(i, false));
    return others;
  }

 private:
  using Candidate = std::pair<std::uint32_t, std::size_t>;  // a product's key, or 0 for a group, and the index of a holding

  static std::uint32_t key_of(ProductId product) { return product.symbol().index() + 1; }

  const Investor::Holding& at(std::size_t index) const { return state_.holdings.nth(index)->second; }

  PlanPortfolio::Member claim(std::size_t index, bool is_listed) {
    is_taken_[index] = true;
    const auto& [subscription, holding] = *state_.holdings.nth(index);
    return {subscription, holding.product, &holding, equity(holding.stake, mark_of(state_, holding.product)), is_listed};
  }

  // Prefers a holding that already belongs to the plan, then an active holding, and then a holding with capital.
  std::optional<std::size_t> best_match(const PlanPart& planned) const {
    const ProductId product = planned.products.front();
    const auto rank = [&](std::size_t i) {
      return std::tuple(at(i).plan.has_value(), at(i).terms.active, at(i).product == product,
                        !at(i).plan || at(i).plan->rolled_from.empty(),
                        at(i).stake.cash != Money{} || at(i).stake.position != Quantity{});
    };
    std::optional<std::size_t> best;
    const std::uint32_t key = planned.slots > 0 ? 0 : key_of(product);
    for (const auto& [its_key, i] : std::ranges::equal_range(candidates_, key, {}, &Candidate::first)) {
      if (is_taken_[i] || at(i).source != planned.source || is_denied_addition(at(i))) continue;
      if (!best || rank(i) > rank(*best)) best = i;
    }
    return best;
  }

  void match_group(GroupId group, PlanPortfolio::Part& part) {
    part.group = group;
    part.pool = state_.groups.at(group).pool;
    boost::container::flat_set<ProductId> missing(part.planned->products.begin(), part.planned->products.end());
    for (std::size_t i = 0; i < is_taken_.size(); ++i) {
      const Investor::Holding& holding = at(i);
      if (holding.group != group) continue;
      const bool is_listed = holding.is_member_of(group) && (missing.erase(holding.product) > 0 ||
                                                             (holding.plan && missing.erase(holding.plan->rolled_from) > 0));
      part.members.push_back(claim(i, is_listed));
    }
    for (const ProductId product : missing) part.members.push_back({{}, product});
  }

  const Investor::State& state_;
  boost::container::small_vector<bool, 16> is_taken_;
  boost::container::small_vector<Candidate, 16> candidates_;  // sorted
};

std::uint64_t price_digest(const InvestmentDue& due) {
  std::uint64_t digest = 0;
  const auto add = [&](auto number) { digest = (digest ^ static_cast<std::uint64_t>(number.units())) * 1'099'511'628'211U + 1; };
  for (const LotTerms& lot : due.lots) add(lot.value);
  for (const PlanPart& part : due.plan.parts)
    for (const Ratio setting : {part.weight, part.terms.risk_fraction, part.terms.leverage_max, Ratio::whole(part.slots)})
      add(setting);
  return digest;
}

void link_matching_holdings(Investor::State& state, const InvestmentPlan& plan) {
  if (std::ranges::all_of(state.holdings,
                          [](const auto& entry) { return entry.second.plan && entry.second.plan->rolled_from.empty(); }))
    return;
  const PlanPortfolio portfolio = portfolio_of(state, plan);
  for (const PlanPortfolio::Part& part : portfolio.parts)
    for (const PlanPortfolio::Member& member : part.members) {
      if (member.holding && member.holding->plan && !member.holding->stake.contract &&
          std::ranges::count(part.planned->products, member.product) > 0)
        state.holdings.at(member.subscription).plan->rolled_from = {};  // the plan now lists the holding's current product
      if (!member.is_listed || !member.holding || member.holding->plan) continue;
      // The plan's risk fraction and leverage override those set by an operator. Lower caps are kept, and so is any setting that
      // was chosen below the ceiling.
      Investor::Holding& holding = state.holdings.at(member.subscription);
      SubscriptionTerms& limits = holding.plan.emplace().limits;
      note_chosen_terms(limits, holding.ceiling, holding.terms, holding.ceiling);
      for (const auto cap : {&SubscriptionTerms::loss_max, &SubscriptionTerms::notional_max})
        if (lower_cap(holding.terms.*cap, part.planned->terms.*cap) != part.planned->terms.*cap) limits.*cap = holding.terms.*cap;
      limits.active = holding.terms.active;
    }
}

}  // namespace

PlanPortfolio portfolio_of(const Investor::State& state, const InvestmentPlan& plan) {
  PlanPortfolio portfolio;
  PartMatcher matcher(state);
  for (const PlanPart& planned : plan.parts) portfolio.parts.push_back(matcher.match(planned));
  portfolio.others = matcher.claim_unmatched();
  for (const PlanPortfolio::Member& other : portfolio.others)
    if (const auto& group = other.holding->group;
        group && other.is_dropped() && std::ranges::count(portfolio.dropped_groups, *group) == 0)
      portfolio.dropped_groups.push_back(*group);
  return portfolio;
}

PlanPortfolio without_receivables(PlanPortfolio portfolio) {
  for (PlanPortfolio::Part& part : portfolio.parts)
    for (PlanPortfolio::Member& member : part.members) {
      const Money unpaid = member.holding ? receivables(member.holding->stake) : Money{};
      member.equity -= unpaid;
      part.equity -= unpaid;
    }
  return portfolio;
}

SubscriptionTerms planned_ceiling(const Investor::State& state, const PlanPart& part) {
  SubscriptionTerms ceiling = part.terms;
  // A held part has no stop, so a ceiling of 2 % on the loss at a stop would leave 98 % of it in cash.
  if (!part.is_held()) ceiling.risk_fraction = state.risk_ceiling.value_or(ceiling.risk_fraction);
  ceiling.leverage_max = state.leverage_ceiling.value_or(ceiling.leverage_max);
  return ceiling;
}

SubscriptionTerms planned_terms(const Investor::State& state, const PlanPart& part, const Investor::Holding* holding) {
  const SubscriptionTerms ceiling = planned_ceiling(state, part);
  const SubscriptionTerms limits = holding && holding->plan ? holding->plan->limits : Investor::PlanLink{}.limits;
  return {std::min({part.terms.risk_fraction, ceiling.risk_fraction, limits.risk_fraction}),
          std::min({part.terms.leverage_max, ceiling.leverage_max, limits.leverage_max}),
          lower_cap(part.terms.loss_max, limits.loss_max),
          lower_cap(part.terms.notional_max, limits.notional_max),
          part.terms.stop_required || limits.stop_required,
          true};
}

void note_in_link(Investor::Holding& holding, const SubscriptionUpdated& updated) {
  if (is_plan_step(updated.key)) {
    if (!holding.plan) holding.plan.emplace();
    holding.plan->retired = !updated.terms.active;
    return;
  }
  if (!holding.plan) return;
  if (holding.plan->retired && updated.terms.active) return holding.plan.reset();  // reactivated by hand, so it leaves the plan
  const bool is_switched_off = holding.ceiling.active && !updated.ceiling.value_or(updated.terms).active;  // by an operator
  if (is_switched_off && !holding.terms.active) holding.plan->limits.active = false;
  // A plan is updated only when a contract rolls. If a stock is replaced several times, the plan still lists the first stock.
  if (updated.previous_product && (holding.stake.contract || holding.plan->rolled_from.empty()))
    holding.plan->rolled_from = *updated.previous_product;
  note_chosen_terms(holding.plan->limits, holding.terms, updated.terms, updated.ceiling.value_or(updated.terms));
}

void note_denied_addition(Investor::State& state, const CapitalReleased& released) {
  const Investor::Content* command = state.answered.find({released.subscription.symbol(), released.key});
  if (command && command->what == Investor::Asked::subscription) state.holdings.at(released.subscription).was_refunded = true;
}

void Investor::evolve(State& state, const PlanFollowed& followed) {
  if (!followed.plan.name.empty()) return link_matching_holdings(state, followed.plan);
  for (auto& [subscription, holding] : state.holdings)
    if (holding.plan && !holding.plan->retired) holding.plan.reset();
}

void Investor::evolve(State& state, const InvestmentDue& due) {
  for (auto& [subscription, holding] : state.holdings) {
    const auto mark = std::ranges::lower_bound(due.marks, holding.product, {}, &ProductMark::product);
    if (mark == due.marks.end() || mark->product != holding.product) continue;
    state.marks[holding.product] = mark->price;
    if (!holding.currency_differs) see_rate(holding.stake, mark->rate);
  }
  link_matching_holdings(state, due.plan);
  if (due.step == InvestmentStep::purchase) state.income = {};
  if (!is_gathering_step(due.step) && due.step != InvestmentStep::move && !is_sale_step(due.step)) return;
  PlanProgress& progress = state.progress ? *state.progress : state.progress.emplace();
  if (is_gathering_step(due.step)) {
    progress = {due.key, plan_step_key(due.number)};
    if (due.step == InvestmentStep::income) progress.gathered = std::exchange(state.income, {});
    return;
  }
  if (due.step == InvestmentStep::restore) progress = {.gather_step = plan_step_key(due.number), .sources = due.sources};
  if (due.step != InvestmentStep::move) progress.moves.clear();
  if (const std::uint64_t prices = price_digest(due); std::exchange(progress.prices, prices) != prices)
    progress.settled_distance = {};
  progress.keeps_lots = due.step == InvestmentStep::restore;  // until it requests a sale
}

void Investor::evolve(State& state, const ResizeRequested& request) {
  if (!is_sale_step(request.step) || request.step == InvestmentStep::pause || !state.progress) return;
  state.progress->keeps_lots = request.keeps_lots;
  if (!request.keeps_lots) state.progress->settled_distance = request.settled_distance;
}

}  // namespace tally
