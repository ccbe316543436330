// The account's measures: what it holds, what it may come to hold, what it is worth and what it lost. Exact integers;
// a share is compared without rounding.
#pragma once

#include <optional>

#include "actors/risk_authority/state.hpp"

namespace tally {

// What approved batches of a product can still add on each side, each batch netted.
struct Pending {
  Quantity buy;
  Quantity sell;
};
Pending pending_of(const ProductRisk& product);

// A position of the account, or of any source where the account's nets to zero. Fills that the book has not divided yet
// may be of sources that hold against each other, so they count as a position until it has.
bool is_open(const ProductRisk& product);
// Not open, but an approved opening is under way.
bool is_pending(const ProductRisk& product);

// position x mark x multiplier in the account's currency, signed.
Money market_value(const ProductRisk& product, Quantity position);
// A position's exposure, in the account's currency. A written option counts by its potential cost, not its premium.
Money counted_value(const ProductRisk& product, Quantity position);

// The largest notional that the product can come to when pending orders and one more net order (signed) are carried out
// in any order and to any part.
Money exposure(const ProductRisk& product, Quantity net = {});

// What one source holds of a product and can still get of it.
struct SourcePart {
  SignalSourceId source;
  Quantity position{};       // net, of all its subscriptions
  bool holds = false;        // and it is more than dust
  Quantity buy{};            // of approved batches, not divided yet
  Quantity sell{};
  bool opens = false;        // these hold openings
  bool undivided = false;    // some of these are filled, and how much is this source's is not known yet

  bool is_open() const { return holds || undivided; }
  bool is_pending() const { return !is_open() && opens; }
};
SourcePart part_of(const ProductRisk& product, SignalSourceId source);

// The largest |position| that the source can come to when what is approved is carried out in any order and to any part.
Quantity furthest(const SourcePart& part);
// Its counted value. It is zero for a currency pair.
Money exposure(const ProductRisk& product, const SourcePart& part);
// The same over all products: approvals that name no source count as this one's.
Money exposed_of(const RiskState& state, SignalSourceId source);
// What the product adds to RiskState::unattributed.
SourceTotals unattributed_of(const ProductRisk& product);

// The lower of a fixed amount and a fraction of the equity; nothing if neither is set.
std::optional<Money> lower_limit(const std::optional<Money>& amount, const std::optional<Ratio>& fraction, Money equity);
// The limits in force, as amounts.
std::optional<Money> order_limit(const RiskState& state);
std::optional<Money> gross_limit(const RiskState& state);
std::optional<Money> daily_loss_limit(const RiskState& state);

// weight x gross_limit(), rounded down; nothing where either is not set.
std::optional<Money> budget_of(const RiskState& state, SignalSourceId source);

Money equity(const RiskState& state);
// What carries positions: equity without the cash that investors have given to no subscription.
Money carrying_equity(const RiskState& state);
// The sum of |position| x mark x multiplier, without what pending orders can add. Walks the products.
Money gross_notional(const RiskState& state);
// Lost since the highest equity, and since the UTC day began; negative where the account gained.
Money drawdown(const RiskState& state);
Money daily_loss(const RiskState& state);

// whole x ratio, rounded down; the largest Money where that does not fit. For whole, ratio >= 0, an integral `amount`
// is greater than this exactly when amount > whole x ratio.
Money share_of(Money whole, Ratio ratio);
// floor(whole x part / total) without overflow in between. 0 <= whole, 0 <= part, 0 < total; throws DecimalError where
// the result does not fit.
Money scaled(Money whole, Money part, Money total);

// Losses beyond their limits; false where the limit is not set.
bool drawdown_exceeded(const RiskState& state);
bool daily_loss_exceeded(const RiskState& state);

// Changes one product and keeps the totals true. Returns the product.
template <class Change>
const ProductRisk& change_product(RiskState& state, ProductId id, Change&& change);
// Sums the totals by source up anew, or drops them where no rule asks by source: after a change of the limits.
void recount_sources(RiskState& state);

// ---- detail ----
AccountTotals contribution(const ProductRisk& product);
void add(AccountTotals& totals, const AccountTotals& part);
void subtract(AccountTotals& totals, const AccountTotals& part);
struct SourceContributions {
  std::vector<std::pair<SignalSourceId, SourceTotals>> of;   // ascending
  SourceTotals unattributed;
};
SourceContributions contributions_by_source(const ProductRisk& product);
void replace_sources(RiskState& state, const SourceContributions& before, const SourceContributions& after);

template <class Change>
const ProductRisk& change_product(RiskState& state, ProductId id, Change&& change) {
  const auto known = state.products.find(id);
  ProductRisk& product = known != state.products.end() ? known->second : state.products[id];
  subtract(state.totals, contribution(product));
  std::optional<SourceContributions> before;
  if (asks_by_source(state)) before = contributions_by_source(product);
  change(product);
  add(state.totals, contribution(product));
  if (before) replace_sources(state, *before, contributions_by_source(product));
  return product;
}

}  // namespace tally
