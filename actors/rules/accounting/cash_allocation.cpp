// Allocation of the account's dividends, taxes, interest and fees among investors. Such a payment is called a "fact".
#include "actors/rules/accounting/cash_allocation.hpp"

#include <algorithm>
#include <map>

#include "messages/assert.hpp"
#include "market/lots/lots.hpp"

namespace tally::accounting {
namespace {

constexpr std::int64_t broker_days_per_year = 360;
constexpr Ratio collateral_factor = Ratio::from_units(1'020'000'000);

// The amount that each holder would get in a brokerage account of their own. If the broker's total differs, the difference is
// shared by `difference_weights`.
struct Entitlements {
  std::vector<Money> standalone;
  Weights difference_weights;
  bool differs_only_by_rounding = false;  // a difference of more than one unit means that a rate or a position is wrong
};

std::vector<Int128> weights_of(std::span<const FactHolder> holders) {
  std::vector<Int128> weights;
  for (const FactHolder& holder : holders) weights.push_back(holder.weight.units());
  return weights;
}

Money interest_on(Money balance, Ratio rate, std::int64_t span_ns, std::int64_t days_per_year) {
  return Money::from_units(prorated_units(at_rate(balance, rate).units(), span_ns, Int128{days_per_year} * ns_per_day));
}

Money amount_for_position(const AccountFact& fact, Quantity position, Quantity net, Multiplier multiplier) {
  if (fact.per_unit) return prorated(*fact.per_unit, underlying_quantity(position, multiplier), Quantity::whole(1));
  if (fact.kind == FactKind::funding && fact.rate)
    return -at_rate(notional(fact.price.value_or(Price{}), position, multiplier), *fact.rate);
  return net == Quantity{} ? Money{} : prorated(fact.broker_amount.value_or(Money{}), position, net);
}

Entitlements entitlements_of(const AccountFact& fact, std::span<const FactHolder> holders, bool accrued, Multiplier multiplier) {
  Entitlements result{std::vector<Money>(holders.size()), {}, false};
  const std::vector<Int128> positions = positions_of(holders);
  if (accrued) {
    std::ranges::transform(holders, result.standalone.begin(), &FactHolder::weight);
    result.difference_weights = net_side_of(weights_of(holders));
    return result;
  }
  switch (fact.kind) {
    case FactKind::withholding_tax:
      result.difference_weights = side_of(positions, 1);
      break;
    case FactKind::borrow_fee:
      result.difference_weights = has_weight(weights_of(holders)) ? side_of(weights_of(holders), 1) : side_of(positions, -1);
      break;
    case FactKind::lending_income:
      result.difference_weights = side_of(has_weight(weights_of(holders)) ? weights_of(holders) : positions, 1);
      break;
    case FactKind::broker_fee:
      result.difference_weights = net_side_of(positions);
      break;
    case FactKind::account_charge:
      result.difference_weights = side_of(weights_of(holders), 1);
      break;
    case FactKind::interest:
      result.difference_weights = net_side_of(weights_of(holders));
      if (!fact.rate || !fact.period_from) break;
      for (std::size_t i = 0; i < holders.size(); ++i)
        result.standalone[i] =
            interest_on(holders[i].weight, *fact.rate, fact.effective_at - *fact.period_from, broker_days_per_year);
      break;
    default:
      const Quantity net = net_position(holders);
      for (std::size_t i = 0; i < holders.size(); ++i)
        result.standalone[i] = amount_for_position(fact, holders[i].position, net, multiplier);
      result.difference_weights = net_side_of(positions);
      result.differs_only_by_rounding = true;
  }
  return result;
}

// Returns the broker's amount if the allocation rules can explain it, and otherwise the amount that the rules expect.
Money explained_amount(const AccountFact& fact, const Entitlements& entitled, Money unit) {
  const Money exact = total_of(entitled.standalone);
  if (!fact.broker_amount || !has_weight(entitled.difference_weights)) return nearest_unit(exact, unit);
  if (entitled.differs_only_by_rounding && abs(*fact.broker_amount - exact) > unit) return nearest_unit(exact, unit);
  return *fact.broker_amount;
}

void set_cash(CashRow& row, Money amount, Money unit) {
  const WholeUnits parts = whole_units(amount, unit);
  row.cash = parts.whole;
  row.residual = parts.residual;
}

}  // namespace

CashRow unpaid_row(const FactHolder& holder, Money amount) {
  CashRow row{holder.investor, holder.subscription, holder.position};
  (amount > Money{} ? row.receivable : row.payable) = abs(amount);
  return row;
}

CashAllocation allocate_cash(const AccountFact& fact, std::span<const FactHolder> holders, bool accrued, bool paid,
                             const AllocationTerms& terms) {
  const Entitlements entitled = entitlements_of(fact, holders, accrued, terms.multiplier);
  const Money gross = explained_amount(fact, entitled, terms.unit);
  const std::vector<Money> difference_shares = shares_of(gross - total_of(entitled.standalone), entitled.difference_weights);
  CashAllocation result;
  if (!paid) {
    const bool shares_difference = !entitled.differs_only_by_rounding;  // the broker's rounding is shared on the pay date
    for (std::size_t i = 0; i < holders.size(); ++i)
      result.rows.push_back(
          unpaid_row(holders[i], entitled.standalone[i] + (shares_difference ? difference_shares[i] : Money{})));
    return result;
  }

  const Money from_issuer = fact.kind == FactKind::dividend ? std::max(gross, Money{}) : Money{};
  const Money tax = fact.broker_tax.value_or(nearest_unit(at_rate(from_issuer, fact.rate.value_or(Ratio{})), terms.unit));
  const Weights longs = side_of(positions_of(holders), 1);
  const std::vector<Money> taxes = shares_of(-tax, longs), issuer_parts = shares_of(from_issuer, longs);
  for (std::size_t i = 0; i < holders.size(); ++i) {
    CashRow row{holders[i].investor, holders[i].subscription, holders[i].position};
    set_cash(row, entitled.standalone[i] + difference_shares[i] + taxes[i], terms.unit);
    row.tax = taxes[i];
    row.rounding = entitled.differs_only_by_rounding ? difference_shares[i] : Money{};
    row.from_issuer = issuer_parts[i];
    result.broker_cash += row.amount();
    result.rows.push_back(row);
  }
  TALLY_ASSERT(!has_weight(entitled.difference_weights) || result.broker_cash == gross + total_of(taxes));
  result.unexplained = fact.broker_amount.value_or(gross) - tax - result.broker_cash;
  return result;
}

std::vector<Money> daily_interest(std::span<const FactHolder> holders, const InterestTerms& terms, Money unit) {
  Money net;
  for (const FactHolder& holder : holders) net += holder.weight;
  const Ratio rate = net < Money{} ? terms.debit_rate : terms.credit_rate;
  const auto one_day = [&](Money balance) { return interest_on(balance, rate, ns_per_day, terms.days_per_year); };
  const Money paid = nearest_unit(one_day(net < Money{} ? net : std::max(net - terms.threshold, Money{})), unit);
  std::vector<Money> amounts;
  for (const FactHolder& holder : holders) amounts.push_back(one_day(holder.weight));
  const std::vector<Money> shared_difference = shares_of(paid - total_of(amounts), net_side_of(weights_of(holders)));
  for (std::size_t i = 0; i < amounts.size(); ++i) amounts[i] += shared_difference[i];
  return amounts;
}

std::vector<Money> daily_borrow_fee(std::span<const FactHolder> holders, Price price, Ratio rate, const AllocationTerms& terms) {
  const Quantity borrowed = std::max(-net_position(holders), Quantity{});
  const Money marked_up = at_rate(notional(std::max(price, Price{}), Quantity::whole(1)), collateral_factor);
  const Money per_share = -whole_units(-marked_up, Money::whole(1)).whole;
  const Money collateral = prorated(per_share, underlying_quantity(borrowed, terms.multiplier), Quantity::whole(1));
  const Money fee = nearest_unit(interest_on(collateral, rate, ns_per_day, broker_days_per_year), terms.unit);
  return shares_of(-fee, side_of(positions_of(holders), -1));
}

std::vector<CashRow> row_differences(const std::vector<CashRow>& before, const std::vector<CashRow>& after, Money unit) {
  static constexpr Money CashRow::*amounts[] = {&CashRow::cash, &CashRow::residual, &CashRow::receivable, &CashRow::payable,
                                                &CashRow::tax,  &CashRow::rounding, &CashRow::from_issuer};
  std::map<std::pair<InvestorId, SubscriptionId>, CashRow> changes;
  const auto add = [&](const CashRow& row, bool is_after) {
    CashRow& change =
        changes.try_emplace({row.investor, row.subscription}, CashRow{row.investor, row.subscription}).first->second;
    change.position = row.position;
    for (const auto amount : amounts) change.*amount += is_after ? row.*amount : -(row.*amount);
  };
  for (const CashRow& row : before) add(row, false);
  for (const CashRow& row : after) add(row, true);

  std::vector<CashRow> rows;
  for (auto& entry : changes) {
    CashRow& change = entry.second;
    set_cash(change, change.cash + change.residual, unit);
    if (std::ranges::any_of(amounts, [&](auto amount) { return change.*amount != Money{}; })) rows.push_back(change);
  }
  return rows;
}

}  // namespace tally::accounting
