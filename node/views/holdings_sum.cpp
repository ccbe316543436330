#include "node/views/holdings_sum.hpp"

#include <algorithm>

#include "node/views/rounded_money.hpp"
#include "node/views/statement_sums.hpp"

namespace tally {
namespace {

// Rounds a row, and takes it from what is left of the total.
HoldingAmounts rounded_row(Money equity, Money pnl, Money unit, HoldingAmounts& rest) {
  const HoldingAmounts shown{rounded_to_unit(equity, unit), rounded_to_unit(pnl, unit)};
  rest.equity -= shown.equity;
  rest.pnl -= shown.pnl;
  return shown;
}

}  // namespace

HoldingsSum holdings_sum(const InvestorStatement& investor, Money unit) {
  HoldingsSum sum;
  sum.total = {rounded_to_unit(investor.virtual_capital, unit), rounded_to_unit(investor.result, unit)};
  sum.rounding = sum.total;
  const auto row = [&](Money equity, Money pnl) { return rounded_row(equity, pnl, unit, sum.rounding); };
  const Money fees = investor_fees_of(investor);
  Money payable = investor.payable, receivable = investor.receivable, other_pnl = investor.result + fees;
  for (const SubscriptionStatement& line : investor.subscriptions) {
    const Money pnl = pnl_before_fees_of(line);
    const HoldingAmounts shown = row(line.virtual_capital, pnl);
    sum.subscriptions.push_back({line.subscription, shown.equity, shown.pnl});
    payable -= line.payable;
    receivable -= line.receivable;
    other_pnl -= pnl;
  }
  sum.cash = row(investor.unallotted, {}).equity;
  sum.fees = row(-payable, -fees);
  sum.income = row(receivable, other_pnl);
  return sum;
}

ProductHoldings holdings_by_product(const InvestorStatement& investor, const InvestmentPlan* plan, Money unit) {
  std::map<ProductId, ProductHolding> products;
  const Money fees = investor_fees_of(investor);
  Money cash = investor.virtual_capital - investor.receivable + investor.payable, other_pnl = investor.result + fees;
  for (const SubscriptionStatement& line : investor.subscriptions) {
    ProductHolding& row = products.try_emplace(line.product, ProductHolding{line.product}).first->second;
    row.quantity += line.position;
    row.value += line.market_value;
    row.pnl += pnl_before_fees_of(line);
    if (line.position != Quantity{} || abs(line.virtual_capital - line.buffer) >= unit)
      row.subscriptions.push_back(line.subscription);
    cash -= line.market_value;
    other_pnl -= pnl_before_fees_of(line);
  }

  ProductHoldings sum;
  sum.total = sum.rounding = {rounded_to_unit(investor.virtual_capital, unit), rounded_to_unit(investor.result, unit)};
  const auto row = [&](Money equity, Money pnl) { return rounded_row(equity, pnl, unit, sum.rounding); };
  if (plan) {
    sum.cash_target = Ratio::whole(1);
    for (const PlanPart& part : plan->parts) {
      *sum.cash_target -= part.weight;
      if (part.slots > 0) continue;
      std::optional<Ratio>& target =
          products.try_emplace(part.products.front(), ProductHolding{part.products.front()}).first->second.target;
      target = target.value_or(Ratio{}) + part.weight;
    }
  }
  for (auto& [product, holding] : products) {
    if (holding.subscriptions.empty() && !holding.target) {
      sum.former_pnl += holding.pnl;
      continue;
    }
    holding.weight = money_ratio(holding.value, investor.virtual_capital);
    const HoldingAmounts shown = row(holding.value, holding.pnl);
    std::tie(holding.value, holding.pnl) = std::tie(shown.equity, shown.pnl);
    sum.products.push_back(std::move(holding));
  }
  std::ranges::stable_sort(sum.products, std::greater(), [](const ProductHolding& holding) { return abs(holding.value); });
  sum.cash = row(cash, {}).equity;
  sum.cash_weight = money_ratio(cash, investor.virtual_capital);
  sum.former_pnl = row({}, sum.former_pnl).pnl;
  sum.fees = row(-investor.payable, -fees);
  sum.income = row(investor.receivable, other_pnl);
  return sum;
}

}  // namespace tally
