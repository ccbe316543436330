// Emits the events for corporate actions that change positions: stock splits, share deliveries and contract settlements. Each
// action is stored as an AccountFact, and `number` is its id.
#include <algorithm>
#include <tuple>

#include "actors/rules/accounting/exchange_terms.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "market/lots/lots.hpp"

namespace tally {
namespace {

// The subscription that receives delivered shares. Its name is "SUBSCRIPTION.PRODUCT", or a hashed name if that is too long or
// taken.
SubscriptionId receiving_subscription(const TreasuryState& state, const ConvertedRow& row, ProductId into) {
  std::string name = std::string(row.subscription.text()) + '.' + std::string(into.text());
  for (;; name = "delivery-" + std::to_string(fingerprint_of(name) % 1'000'000'000'000)) {
    if (name.size() > Symbol::length_max) continue;
    const auto index = state.subscription_index.find(SubscriptionId(name));
    if (index == state.subscription_index.end()) return SubscriptionId(name);
    const SubscriptionBook& book = state.subscriptions[index->second];
    if (book.is_receiver && book.product == into && state.accounts[book.investor].investor == row.investor)
      return book.subscription;
  }
}

ProductId delivered_product(const TreasuryState& state, const AccountFact& fact) {
  const bool is_option = fact.kind == FactKind::exercise || fact.kind == FactKind::assignment;
  return is_option ? state.markets.at(fact.product).terms.contract->underlying : fact.into;
}

Quantity position_now(const HeldMarket& market, SubscriptionId subscription) {
  const auto holder = market.holders.find(subscription);
  return holder == market.holders.end() ? Quantity{} : holder->second.position;
}

// Applies each row's change to the current position. If the action is booked late, that position may have changed since.
std::vector<ConvertedRow> rows_at_current_positions(const TreasuryState& state, const AccountFact& fact,
                                                    std::vector<ConvertedRow> rows, bool include_flat) {
  const HeldMarket& market = state.markets.at(fact.product);
  std::set<SubscriptionId> listed;
  for (ConvertedRow& row : rows) {
    const Quantity change = row.after - row.before;
    row.before = position_now(market, row.subscription);
    row.after = row.before + change;
    if (row.delivered != Quantity{}) row.receiver = receiving_subscription(state, row, delivered_product(state, fact));
    listed.insert(row.subscription);
  }
  for (const SubscriptionBook& book : state.subscriptions)
    if (include_flat && book.product == fact.product && !listed.contains(book.subscription) &&
        position_now(market, book.subscription) == Quantity{})
      rows.push_back({state.accounts[book.investor].investor, book.subscription, {}, {}});
  std::ranges::sort(rows, [](const ConvertedRow& a, const ConvertedRow& b) {
    return std::tie(a.investor, a.subscription) < std::tie(b.investor, b.subscription);
  });
  return rows;
}

// Adjusts a mark price that predates the action. A split scales the price, and a spin-off subtracts the new shares' value.
Price mark_after_action(const HeldMarket& market, const AccountFact& fact) {
  const Price mark = market.price.value_or(Price{});
  if (market.priced_at > fact.effective_at) return mark;
  if (fact.kind == FactKind::split) return price_after_split(mark, fact.new_shares, fact.old_shares);
  if (fact.kind != FactKind::spin_off) return mark;
  const Int128 remaining_units =
      mark.units() - prorated_units(fact.price.value_or(Price{}).units(), fact.new_shares, fact.old_shares);
  return remaining_units > 0 ? Price::from_units(static_cast<std::int64_t>(remaining_units)) : mark;
}

// The fraction of the cost basis that moves to the delivered shares. A cash-and-stock merger divides the basis by value.
Ratio delivered_cost_share(const AccountFact& fact) {
  if (fact.kind == FactKind::split || fact.kind == FactKind::cash_offer) return {};
  if (fact.kind == FactKind::spin_off) return fact.rate.value_or(Ratio{});
  if (fact.kind != FactKind::share_exchange || !fact.per_unit || !fact.price || fact.quantity) return Ratio::whole(1);
  const Int128 sold = prorated_units(Ratio::whole(1).units(), accounting::cash_per_share(fact).units(), fact.price->units());
  return Ratio::whole(1) - Ratio::from_units(static_cast<std::int64_t>(sold));
}

// A conversion that has no ratio and no rows yet.
PositionsConverted blank_conversion_event(std::uint64_t number, const AccountFact& fact, TreasuryDraft& draft) {
  PositionsConverted event;
  event.sequence = draft.next_sequence();
  event.fact = number;
  event.kind = fact.kind;
  event.product = fact.product;
  event.currency = fact.currency;
  event.price = has_share_ratio(fact.kind) ? accounting::fraction_price(fact) : fact.price.value_or(Price{});
  event.effective_at = fact.effective_at;
  event.at = draft.now();
  event.ends_dust = fact.kind == FactKind::split;
  return event;
}

void emit_settlement(const TreasuryState& state, std::uint64_t number, const AccountFact& fact,
                     const accounting::PositionAllocation& allocation, TreasuryDraft& draft) {
  PositionsSettled event{
      draft.next_sequence(),  number, fact.kind,  fact.product, fact.currency, *fact.price, 1, {}, fact.effective_at,
      allocation.broker_cash, {},     draft.now()};
  set_multiplier(event, state.markets.at(fact.product).multiplier);
  for (const ConvertedRow& row : rows_at_current_positions(state, fact, allocation.rows, true))
    event.rows.push_back({row.investor, row.subscription, row.after - row.before, row.cash, row.residual, row.fee});
  draft(std::move(event));
}

std::vector<CashRow> cash_rows_of(const TreasuryState& state, const AccountFact& fact, const std::vector<ConvertedRow>& rows,
                                  bool fees_only) {
  std::vector<CashRow> cash;
  for (const ConvertedRow& row : rows) {
    const SubscriptionId payee =
        row.delivered == Quantity{} ? row.subscription : receiving_subscription(state, row, delivered_product(state, fact));
    cash.push_back({row.investor, payee, row.before, fees_only ? -row.fee : row.cash + row.residual + row.fee});
  }
  return cash;
}

// Reallocates shares among the holders if the issuer rounded the account's fractional share differently than we booked it, or if
// a lost fill has changed the holders.
void emit_rounding_correction(const TreasuryState& state, std::uint64_t number, const AccountFact& fact,
                              const accounting::PositionAllocation& before, const accounting::PositionAllocation& after,
                              TreasuryDraft& draft) {
  PositionsConverted event = blank_conversion_event(number, fact, draft);
  event.broker_cash = after.broker_cash - before.broker_cash;
  event.mark = state.markets.at(event.product).price.value_or(event.price);
  std::map<SubscriptionId, std::pair<ConvertedRow, ConvertedRow>> versions;
  for (const ConvertedRow& row : before.rows) versions[row.subscription] = {row, {row.investor, row.subscription, {}, {}}};
  for (const ConvertedRow& row : after.rows) versions[row.subscription].second = row;
  std::vector<ConvertedRow> rows;
  for (const auto& [subscription, version] : versions) {
    const auto& [booked, corrected] = version;
    const WholeUnits cash =
        whole_units(corrected.cash + corrected.residual - booked.cash - booked.residual, allocation_terms(state, fact).unit);
    rows.push_back({corrected.investor,
                    corrected.subscription,
                    booked.after - booked.before,
                    corrected.after - corrected.before,
                    {},
                    {},
                    cash.whole,
                    cash.residual,
                    corrected.fee - booked.fee});
  }
  event.rows = rows_at_current_positions(state, fact, std::move(rows), false);
  draft(std::move(event));
}

}  // namespace

void emit_positions(const TreasuryState& state, std::uint64_t number, const AccountFact& fact,
                    const accounting::PositionAllocation& allocation, TreasuryDraft& draft) {
  const HeldMarket& market = state.markets.at(fact.product);
  draft.may_cause_shortfall = draft.may_cause_shortfall || !allocation.rows.empty();
  if (is_settlement(fact.kind) && ends_product(fact)) return emit_settlement(state, number, fact, allocation, draft);
  PositionsConverted event = blank_conversion_event(number, fact, draft);
  event.into = delivered_product(state, fact);
  if (has_share_ratio(fact.kind)) std::tie(event.new_shares, event.old_shares) = std::pair(fact.new_shares, fact.old_shares);
  event.cost_share = delivered_cost_share(fact);
  event.ended = ends_product(fact);
  event.broker_cash = allocation.broker_cash;
  event.mark = mark_after_action(market, fact);
  // Flat subscriptions need no conversion once a post-split price has arrived, because they then hold no pre-split data.
  const bool converts_flat = fact.kind == FactKind::split && market.priced_at <= fact.effective_at;
  event.rows = rows_at_current_positions(state, fact, allocation.rows, event.ended || converts_flat);
  draft(std::move(event));
}

// Books the difference between the original and the corrected allocation of an action.
void emit_position_correction(const TreasuryState& state, std::uint64_t number, const AccountFact& fact,
                              const accounting::PositionAllocation& before, const accounting::PositionAllocation& after,
                              TreasuryDraft& draft) {
  const auto same_position = [](const ConvertedRow& a, const ConvertedRow& b) {
    return a.subscription == b.subscription && a.before == b.before && a.after == b.after;
  };
  if (!std::ranges::equal(before.rows, after.rows, same_position))
    return emit_rounding_correction(state, number, fact, before, after, draft);
  for (const bool fees_only : {false, true}) {
    AccountFact line = fact;
    line.kind = fees_only ? FactKind::broker_fee : has_share_ratio(fact.kind) ? FactKind::cash_in_lieu : fact.kind;
    emit_cash(state, number, line,
              accounting::row_differences(cash_rows_of(state, fact, before.rows, fees_only),
                                          cash_rows_of(state, fact, after.rows, fees_only), allocation_terms(state, fact).unit),
              draft);
  }
}

// Books a fee that the broker took in kind, such as in coins, as a sale by the holders of that asset.
void emit_fee_asset_sale(const TreasuryState& state, std::uint64_t number, const AccountFact& fact, TreasuryDraft& draft) {
  AccountFact sale = fact;
  sale.product = fact.into;
  std::vector<FactHolder> owners = present_holders(state, sale.product);
  std::erase_if(owners, [&](const FactHolder& holder) { return fact.investor && holder.investor != *fact.investor; });
  accounting::PositionAllocation sold =
      accounting::allocate_fee_asset(*fact.quantity, *fact.price, owners, allocation_terms(state, sale));
  PositionsConverted event = blank_conversion_event(number, sale, draft);
  event.broker_cash = sold.broker_cash;
  event.mark = state.markets.at(sale.product).price.value_or(event.price);
  event.rows = std::move(sold.rows);
  draft(std::move(event));
}

}  // namespace tally
