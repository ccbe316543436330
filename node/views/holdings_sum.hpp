// The rows that lead from an investor's subscriptions to their total equity and P&L.
//
// Every amount is rounded to the currency's minimum unit, and each column adds up to `total` exactly.
#pragma once

#include "messages/plan_terms.hpp"
#include "node/views/statement.hpp"

namespace tally {

struct HoldingAmounts {
  Money equity;
  Money pnl;
};
BOOST_DESCRIBE_STRUCT(HoldingAmounts, (), (equity, pnl))

struct SubscriptionAmounts {
  SubscriptionId subscription;
  Money equity;
  Money pnl;  // before fees, because a fee is paid from whichever subscription has cash
};
BOOST_DESCRIBE_STRUCT(SubscriptionAmounts, (), (subscription, equity, pnl))

struct HoldingsSum {
  std::vector<SubscriptionAmounts> subscriptions;
  Money cash;             // free cash, which has no P&L
  HoldingAmounts fees;    // the investor's own unpaid fees and costs, and all fees so far
  HoldingAmounts income;  // the investor's own unpaid income, and the P&L that belongs to no subscription
  HoldingAmounts rounding;
  HoldingAmounts total;
};
BOOST_DESCRIBE_STRUCT(HoldingsSum, (), (subscriptions, cash, fees, income, rounding, total))

HoldingsSum holdings_sum(const InvestorStatement& investor, Money unit);

struct ProductHolding {
  ProductId product;
  Quantity quantity{};
  Money value{};                                // the market value
  Money pnl{};                                  // before fees
  std::optional<Ratio> weight{};                // of the equity, if that is positive
  std::optional<Ratio> target{};                // in the investor's plan. A rotation's products have none
  std::vector<SubscriptionId> subscriptions{};  // those with a position or capital
};
BOOST_DESCRIBE_STRUCT(ProductHolding, (), (product, quantity, value, pnl, weight, target, subscriptions))

// The same total by product. `equity` of the other rows is outside the positions.
struct ProductHoldings {
  std::vector<ProductHolding> products;
  Money cash;  // free cash, and that of the subscriptions in any currency
  std::optional<Ratio> cash_weight;
  std::optional<Ratio> cash_target;
  Money former_pnl;       // of the products that have no row any longer
  HoldingAmounts fees;    // all unpaid fees and costs, and all fees so far
  HoldingAmounts income;  // all unpaid income, and the P&L that belongs to no product
  HoldingAmounts rounding;
  HoldingAmounts total;
};
BOOST_DESCRIBE_STRUCT(ProductHoldings, (), (products, cash, cash_weight, cash_target, former_pnl, fees, income, rounding, total))

// `plan` is null if the investor follows none.
ProductHoldings holdings_by_product(const InvestorStatement& investor, const InvestmentPlan* plan, Money unit);

}  // namespace tally
