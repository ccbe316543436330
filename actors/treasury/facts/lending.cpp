// Returns the weights for allocating securities lending income. Only the account's net long position can be lent, so its market
// value is divided among the long holders in proportion to their positions.
// If `product` is empty, the weights are summed per investor over all products except derivatives and margined products.
#include "actors/treasury/facts/lending.hpp"

#include <algorithm>

#include "actors/rules/capital.hpp"
#include "actors/treasury/valuation.hpp"
#include "market/lots/lots.hpp"

namespace tally {

std::vector<FactHolder> lent_values(const TreasuryState& books, ProductId product) {
  std::map<std::pair<InvestorId, SubscriptionId>, Money> values;
  for (const auto& [id, market] : books.markets) {
    if (product.empty() ? market.terms.contract || market.terms.margin : id != product) continue;
    const std::vector<FactHolder> holders = present_holders(books, id);
    Quantity net, longs;
    for (const FactHolder& holder : holders) {
      net += holder.position;
      longs += std::max(holder.position, Quantity{});
    }
    Money value = notional(market.price > Price{} ? *market.price : Price::whole(1), net, market.multiplier);
    if (product.empty() && !market.terms.currency.empty())
      value = in_account_currency(value, rate_of(books, market.terms.currency));
    for (const FactHolder& holder : holders)
      if (value > Money{} && holder.position > Quantity{})
        values[{holder.investor, product.empty() ? SubscriptionId{} : holder.subscription}] +=
            prorated(value, holder.position, longs);
  }
  std::vector<FactHolder> holders;
  holders.reserve(values.size());
  for (const auto& [owner, value] : values) holders.push_back({owner.first, owner.second, {}, value});
  return holders;
}

}  // namespace tally
