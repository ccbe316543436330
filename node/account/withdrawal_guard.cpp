#include "node/account/withdrawal_guard.hpp"

#include <algorithm>

#include "actors/investor/investor.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

std::string unpriced_refusal(ProductId product) {
  return "PRICE_UNKNOWN: the price of " + std::string(product.text()) +
         " is stale, and the broker has not delivered a current one. Check `tally status`, then retry";
}

std::string worth_in_doubt(const Journal& journal, Symbol account, const WithdrawFunds& withdrawal, bool prices_known,
                           const std::set<ProductId>& unpriced) {
  ShardReading reading(journal, account);
  const Investor::State& investor = reading.state<Investor>(withdrawal.investor.symbol());
  if (investor.answered.look({{}, withdrawal.key}, {}) != KeyMatch::no) return "";  // it is told what became of it
  for (const auto& [name, holding] : investor.holdings)
    if (prices_known && holding.stake.position != Quantity{} && unpriced.contains(holding.product))
      return unpriced_refusal(holding.product);
  const auto& drifts = reading.state<Reconciliation>(account).drifts;
  const auto doubted = std::ranges::find_if(investor.holdings, [&](const auto& holding) {
    const auto of_it = [&](const auto& drift) {
      return drift.second.kind == DriftKind::position && drift.second.product == holding.second.product;
    };
    return holding.second.stake.position != Quantity{} && (!prices_known || std::ranges::any_of(drifts, of_it));
  });
  if (doubted == investor.holdings.end()) return "";
  const std::string whose(withdrawal.investor.text()), product(doubted->second.product.text());
  if (!prices_known)
    return "PRICE_UNKNOWN: the venue is unreachable, and the amount that " + whose +
           " can withdraw depends on the current price of " + product + ". Retry when the venue is connected";
  return "DRIFT_OPEN: the broker's position in " + product + " differs from the books, so the equity of " + whose +
         " may be overstated. Resolve the drift (see tally drift list), then retry";
}

}  // namespace tally
