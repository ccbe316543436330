// Calculates how much of each investor's equity may be withdrawn after holding back possible costs and other investors'
// shortfalls (negative equity), and whether a payout must wait entirely.
#include "actors/treasury/payouts/solvency.hpp"

#include <algorithm>
#include <numeric>

#include "actors/rules/capital.hpp"
#include "actors/rules/proportion.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/treasury/payouts/cash_doubt.hpp"
#include "actors/treasury/payouts/cash_proof.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/legacy/legacy_cash_holds.hpp"
#include "actors/treasury/fees/price_doubt.hpp"
#include "actors/treasury/payouts/reserves.hpp"
#include "actors/treasury/plans/restore_hold.hpp"
#include "messages/assert.hpp"

namespace tally {
namespace {

// The investors to whom an operator may assign a drift (reconciliation break), sorted. If nobody held its product, all investors.
std::vector<InvestorIndex> liable_investors(const TreasuryState& state, const UnassignedDrift& drift) {
  std::set<InvestorIndex> holders;
  if (const auto market = state.markets.find(drift.product); market != state.markets.end())
    for (const auto& [subscription, holder] : market->second.holders)
      if (holder.held_since(drift.origin.first_at)) holders.insert(holder.investor);
  if (!holders.empty()) return {holders.begin(), holders.end()};
  std::vector<InvestorIndex> everybody(state.accounts.size());
  std::iota(everybody.begin(), everybody.end(), InvestorIndex{0});
  return everybody;
}

// The price of a foreign currency, from a recorded rate or from a product that quotes it in the account's currency.
std::optional<Price> exchange_rate(const TreasuryState& state, const std::string& currency) {
  if (state.rates.contains(currency)) return rate_of(state, currency);
  for (const auto& [product, market] : state.markets)
    for (const char* separator : {"-", "/", ""})
      if (market.price > Price{} && product.text() == currency + separator + state.currency) return market.price;
  return std::nullopt;
}

// The expected cost of assigning the drift, >= 0; none if the cost is unknown.
std::optional<Money> expected_cost(const TreasuryState& state, const UnassignedDrift& drift) {
  const auto loss = [](Money result) { return std::max(-result, Money{}); };
  if (drift.kind == DriftKind::position) {
    const Money value = value_of_drift(state, drift);
    return drift.origin.cash ? loss(*drift.origin.cash + value) : std::max(abs(value), loss(drift.amount));
  }
  if (drift.charges > Money{}) return drift.charges;
  if (drift.currency.empty()) return loss(drift.amount - drift.origin.unexplained);  // CashCheck covers the unexplained part
  if (drift.amount >= Money{}) return Money{};
  if (const auto rate = exchange_rate(state, drift.currency))
    return scaled(-drift.amount, Ratio::from_units(rate->units()), Ratio::whole(1), Rounding::up);
  return drift.origin.cash ? std::optional(loss(*drift.origin.cash)) : std::nullopt;
}

// An operator may assign the whole cost to one investor, so it is held back in full from each candidate. Returns the uncovered
// rest.
Money hold_back_cost(const TreasuryState& state, const UnassignedDrift& drift, Solvencies& solvencies) {
  const Money cost = expected_cost(state, drift).value_or(Money{});
  if (cost == Money{} && drift.payable.empty()) return {};
  Money uncovered = cost;
  for (const InvestorIndex candidate : liable_investors(state, drift)) {
    const auto payable = drift.payable.find(candidate);
    const Money amount = payable == drift.payable.end() ? cost : std::max(cost, payable->second);
    uncovered -= std::min(uncovered, hold_back(solvencies[candidate], amount));
  }
  return uncovered;
}

// Holds back as much of `amount` as the investor's equity covers, adds that to the field `category`, and returns it.
Money hold_back_into(InvestorSolvency& investor, Money InvestorSolvency::*category, Money amount) {
  const Money covered = hold_back(investor, amount);
  investor.*category += covered;
  return covered;
}

// Shares are rounded up. Returns the amount left over because some shares exceeded their investors' available equity.
Money hold_back_by_weights(Money amount, const std::vector<Money>& weights, Money InvestorSolvency::*category,
                           Solvencies& solvencies) {
  const Money total = std::accumulate(weights.begin(), weights.end(), Money{});
  if (amount == Money{} || total == Money{}) return amount;
  Money remaining = amount;
  for (std::size_t i = 0; i < solvencies.size(); ++i)
    remaining -= std::min(remaining, hold_back_into(solvencies[i], category,
                                                    amount - proportion_of(amount, (total - weights[i]).units(), total.units())));
  return remaining;
}

// Holds back a shortfall from the guarantor first, and then from all investors in proportion to their equity. With
// `counts_flows`, deposits and withdrawals since the shortfall began are ignored. Otherwise each withdrawal would shift part of
// the loss to the others, and the last investor to leave would bear it all.
void hold_back_shortfall(const TreasuryState& state, Money shortfall, bool counts_flows, Solvencies& solvencies) {
  if (shortfall == Money{}) return;
  const auto guarantor = state.guarantor ? state.account_index.find(*state.guarantor) : state.account_index.end();
  if (guarantor != state.account_index.end())
    shortfall -= hold_back_into(solvencies[guarantor->second], &InvestorSolvency::shortfall_share, shortfall);

  std::vector<Money> weights(solvencies.size());
  std::ranges::transform(solvencies, weights.begin(), &InvestorSolvency::available);
  if (counts_flows)
    for (const auto& [investor, flow] : state.flows) weights[investor] = std::max(weights[investor] - flow, Money{});
  hold_back_pro_rata(shortfall, std::move(weights), &InvestorSolvency::shortfall_share, solvencies);
}

// Holds back from the others the unbilled borrowing costs that an investor's equity cannot cover. These costs become a shortfall
// only when the broker bills them. Until then they stay out of `shortfall_share`, which a write-off would book.
void hold_back_uncovered_reserves(const TreasuryState& state, Money uncovered, Solvencies& solvencies) {
  if (uncovered == Money{}) return;
  Solvencies after = solvencies;
  hold_back_shortfall(state, uncovered, /*counts_flows=*/true, after);
  for (std::size_t i = 0; i < solvencies.size(); ++i) solvencies[i].available = after[i].available;
}

// Holds back each investor's unconfirmed income, unbilled borrowing costs and written-off debt. This runs after the shortfall is
// shared, so that it does not change the shares.
void apply_individual_holds(const TreasuryState& state, Time now, Solvencies& solvencies) {
  const auto solvency_for = [&](InvestorId investor) -> InvestorSolvency& {
    return solvencies[state.account_index.at(investor)];
  };
  for (const auto& [investor, amount] : state.proof.doubted_income)
    solvency_for(investor).unconfirmed = hold_back(solvency_for(investor), unconfirmed_income(state.proof, investor));
  Money uncovered;
  for (const auto& [investor, amount] : reserves_of(state, now)) {
    solvency_for(investor).reserve = hold_back(solvency_for(investor), amount);
    uncovered += whole_units(amount - solvency_for(investor).reserve, state.minimum_unit).whole;
  }
  for (const auto& [investor, amount] : state.shortfalls.recoverable) hold_back(solvency_for(investor), amount);
  hold_back_uncovered_reserves(state, uncovered, solvencies);
}

std::optional<PayoutHold> hold_for_open_drift(const TreasuryState& state, InvestorIndex investor) {
  for (const auto& [number, drift] : state.drifts)
    if (drift.kind == DriftKind::position && has_held_since(state, investor, drift.product, drift.origin.first_at))
      return PayoutHold{payout_rule::drift_open, "the broker's position in " + std::string(drift.product.text()) +
                                                     " differs from the books, so the investor's equity may be overstated. An "
                                                     "operator must resolve the drift first (see `tally drift list`)"};
  for (const auto& [number, drift] : state.drifts)
    if (!expected_cost(state, drift) && std::ranges::binary_search(liable_investors(state, drift), investor))
      return PayoutHold{payout_rule::cost_unpriced, "the broker charged a cost in " + drift.currency +
                                                        " that the investor may have to bear, and its value is unknown. An "
                                                        "operator must assign it first (see `tally drift list`)"};
  return std::nullopt;
}

// Once the books differ, a new withdrawal is denied, because the operator may mean one that was paid. Earlier ones keep waiting.
PayoutHold hold_for_restore(const TreasuryState& state, InvestorIndex investor) {
  const FactRefusal refusal = restore_refusal();
  const auto payout = state.payouts.find(state.accounts[investor].investor);
  if (state.restore.differs && (payout == state.payouts.end() || payout->second.hold.empty()))
    return {refusal.rule, refusal.reason + ". To record a withdrawal that was paid already, give its date"};
  return {refusal.rule, refusal.reason, BrokerDoubt{{}, state.proof.requested}};
}

// A withdrawal changes the high-water mark permanently, so the equity must be reliable.
std::optional<PayoutHold> hold_for_fee_valuation(const TreasuryState& state, InvestorIndex investor, Time now) {
  const auto fees = state.fees.balances.find(state.accounts[investor].investor);
  const auto has_high_water_mark = [](const FeeLine& line) {
    return line.balance.kind != FactKind::management_fee && line.balance.rate > Ratio{};
  };
  if (fees == state.fees.balances.end() || std::ranges::none_of(fees->second.lines, has_high_water_mark)) return std::nullopt;
  for (const auto& [product, market] : state.markets)
    if (may_have_split(state, product, now) && has_held_since(state, investor, product, market.last_jump->at))
      return PayoutHold{payout_rule::price_jump,
                        "the price of " + std::string(product.text()) +
                            " jumped as it would in a stock split, and fees depend on it. An operator must "
                            "book the split or confirm the price first (see `tally price confirm`)"};
  return std::nullopt;
}

}  // namespace

std::optional<PayoutHold> payout_hold(const TreasuryState& state, InvestorIndex investor, Time now) {
  if (state.restore.active) return hold_for_restore(state, investor);
  if (state.proof.awaits_review)
    return PayoutHold{Code::INVARIANT_BROKEN,
                      "an internal check of the books has failed. An operator must review them first (see `tally status`)"};
  if (must_wait(state, TreasuryCommand::payout))
    return PayoutHold{payout_rule::entity_stopped,
                      "a part of the account is stopped, so the books may be out of date. An operator must resume it first (see "
                      "`tally tree`)"};
  if (state.cash_check.missing > Money{} && missing_cash_stops_payouts(state))
    return PayoutHold{payout_rule::cash_missing,
                      "the broker's cash balance is lower than the books. An operator must explain the difference first (see "
                      "`tally drift list`)",
                      state.unverified};
  if (auto hold = hold_for_open_drift(state, investor)) return hold;
  if (auto hold = hold_for_fee_valuation(state, investor, now)) return hold;
  for (const auto& [product, jump] : state.jumps)
    if (has_held_since(state, investor, product, jump.at))
      return PayoutHold{
          payout_rule::price_jump,
          "the price of " + std::string(product.text()) + " jumped as it would in a stock split. " +
              (jump.request == needs_operator_confirmation ? "An operator must first book the split, or confirm "
                                                           : "The broker must confirm the position first, or an operator ") +
              "the price (see `tally price confirm`)",
          jump};
  if (const auto currency = stale_currency(state, investor, now))
    return PayoutHold{payout_rule::rate_stale,
                      "the exchange rate of " + *currency + " is missing or stale, so the investor's equity is not known"};
  if (state.unverified)
    return PayoutHold{payout_rule::reconciliation_pending, "the books must first be reconciled with the broker",
                      state.unverified};
  const auto payout = state.payouts.find(state.accounts[investor].investor);
  const auto check = payout == state.payouts.end() ? std::nullopt : awaited_cash_check(state, payout->second.requested_after);
  if (check && payout->second.request.raised)
    return PayoutHold{payout_rule::reconciliation_pending, "the broker must first confirm the account's cash", check};
  if (check || !missing_cash_stops_payouts(state)) return std::nullopt;
  return PayoutHold{payout_rule::cash_missing,
                    "the broker's cash balance is lower than the books and the open position drifts explain. An operator must "
                    "resolve them first (see `tally drift list`)"};
}

void hold_back_pro_rata(Money amount, std::vector<Money> weights, Money InvestorSolvency::*category, Solvencies& solvencies) {
  amount = hold_back_by_weights(amount, weights, category, solvencies);
  std::ranges::transform(solvencies, weights.begin(), &InvestorSolvency::available);
  amount = hold_back_by_weights(amount, weights, category, solvencies);
  TALLY_ASSERT(amount == Money{} ||
               std::ranges::all_of(solvencies, [](const auto& solvency) { return solvency.available == Money{}; }));
}

Solvencies solvency_of(const TreasuryState& state, Time now) {
  Solvencies solvencies(state.accounts.size());
  for (InvestorIndex i = 0; i < solvencies.size(); ++i) {
    solvencies[i].equity = equity_of(state, i);
    solvencies[i].available = std::max(solvencies[i].equity, Money{});
  }
  const Money uncovered_deposits = state.proof.doubt ? hold_back_pending_deposits(state, solvencies) : Money{};
  Money uncovered = state.proof.doubt ? Money{} : hold_back_deposits(state, solvencies);
  for (const auto& [number, drift] : state.drifts) uncovered += hold_back_cost(state, drift, solvencies);
  for (InvestorSolvency& investor : solvencies) hold_back(investor, uncovered);
  Money shortfall;
  for (const InvestorSolvency& investor : solvencies) shortfall += investor.shortfall();
  // If nobody is insolvent, `state.flows` was recorded for an uncovered reserve and must not weight the shortfall.
  hold_back_shortfall(state, shortfall, !state.insolvent.empty(), solvencies);
  if (reserves_accrued_costs(state.rules)) apply_individual_holds(state, now, solvencies);
  if (state.proof.doubt) {
    hold_back_accrued_fees(state, solvencies);
    hold_back_suspense(state, uncovered_deposits, solvencies);
  } else {
    hold_back_hidden_deficit(state, solvencies);
  }
  for (const InvestorSolvency& solvency : solvencies)
    TALLY_ASSERT(solvency.available >= Money{} && solvency.shortfall_share + solvency.reserve + solvency.unconfirmed +
                                                          solvency.pending_deposits + solvency.suspense <=
                                                      solvency.held_back());
  return solvencies;
}

}  // namespace tally
