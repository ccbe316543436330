// Settles a seller's fraction of a lot with the product's other holders.
#include "actors/treasury/payouts/fractions.hpp"

#include <algorithm>
#include <tuple>

#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "actors/treasury/order_conditions.hpp"
#include "actors/treasury/payouts/leavers.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/valuation.hpp"
#include "market/market_data/market_hours.hpp"

namespace tally {
namespace {

struct FractionChange {
  FactHolder holder;
  Quantity quantity;
};
using FractionChanges = std::vector<FractionChange>;

bool is_lot_fraction(const HeldMarket& market, Quantity position) {
  return position != Quantity{} && abs(position) < market.terms.lot;
}

Quantity beyond_whole_lots(const HeldMarket& market, Quantity position) {
  return Quantity::from_units(abs(position).units() % market.terms.lot.units());
}

bool can_be_sold(const TreasuryState& state, const SubscriptionBook& book) {
  const LotTerms terms = current_lot_terms(state, book.product);
  return terms.lot > Quantity{} && abs(stake_of(state, book).position).units() / terms.lot.units() >= terms.lots_min;
}

class FractionSale {
 public:
  FractionSale(const TreasuryState& state, const FactHolder& seller)
      : state_(state), seller_(seller), market_(state.markets.at(state.book_of(seller.subscription).product)) {
    for (const FactHolder& holder : present_holders(state, market_.terms.product))
      if (holder.subscription != seller.subscription)
        (sign(holder.position) == sign(seller.position) ? others_ : opposite_).push_back(holder);
  }

  // Empty if the fraction cannot be settled.
  FractionChanges changes(bool may_sell_others) const {
    FractionChanges found = take_fractions([&](const FactHolder& other) { return is_seller(other); });
    if (found.empty()) found = cross();
    if (found.empty() && may_sell_others) found = take_fractions([&](const FactHolder& other) { return !is_buying(other); });
    return found;
  }

 private:
  bool is_seller(const FactHolder& holder) const {
    const SubscriptionBook& book = state_.book_of(holder.subscription);
    return is_lot_fraction(market_, holder.position) &&
           (is_leaver_without_orders(state_, holder.investor) || (book.is_retired && book.rebalance == 0));
  }

  bool is_buying(const FactHolder& holder) const { return market_.holders.at(holder.subscription).awaited != Quantity{}; }

  // Whether the holder wants the product, and has no trade under way that needs its cash.
  bool may_buy(const FactHolder& holder) const {
    const SubscriptionBook& book = state_.book_of(holder.subscription);
    const auto source = state_.plans.sources.find({book.source, book.product});
    const bool is_imported = book.source == delivery_source() && !book.is_retired;
    const bool is_long = book.is_active && (source == state_.plans.sources.end() || source->second.direction.value > 0);
    return holder.position >= market_.terms.lot && (is_imported || is_long) && !is_buying(holder) &&
           !state_.leavers.contains(holder.investor) && !state_.payouts.contains(holder.investor) &&
           !state_.insolvent.contains(book.investor) && !has_open_rebalance(state_, holder.investor);
  }

  // In the product's currency. A follower's free cash counts too, unless it is kept as cash or belongs to a group's pool.
  Money cash_of(const FactHolder& holder) const {
    const SubscriptionBook& book = state_.book_of(holder.subscription);
    if (!market_.terms.currency.empty()) return book.foreign.cash - book.foreign.payable;
    const InvestorAccount& account = state_.accounts[book.investor];
    Money free = unallotted_cash(state_, account);
    if (const auto reserved = reserved_.find(holder.investor); reserved != reserved_.end()) free -= reserved->second;
    bool may_use_free = plan_of(state_, holder.investor) && !state_.plans.kept.contains(holder.investor);
    for (const SubscriptionId subscription : account.subscriptions) {
      const SubscriptionBook& other = state_.book_of(subscription);
      may_use_free = may_use_free && !other.in_group;
      if (subscription != holder.subscription) free += std::min(other.cash - other.payable, Money{});
    }
    return book.cash - book.payable + (may_use_free ? std::max(free, Money{}) : Money{});
  }

  // Fractions on the opposite side cancel the seller's without an order. Those on the same side complete a lot.
  FractionChanges take_fractions(const auto& may_give) const {
    FractionChanges netted = collect(abs(seller_.position), opposite_, may_give);
    if (!netted.empty()) return netted;
    if (current_lot_terms(state_, market_.terms.product).lots_min > 1) return {};  // one lot could not be sold either
    return collect(market_.terms.lot - abs(seller_.position), others_, may_give);
  }

  FractionChanges collect(Quantity missing, const std::vector<FactHolder>& holders, const auto& may_give) const {
    FractionChanges changes;
    for (const FactHolder& other : holders) {
      const Quantity taken = std::min(beyond_whole_lots(market_, other.position), missing);
      if (taken <= Quantity{} || !may_give(other)) continue;
      changes.push_back({other, other.position > Quantity{} ? -taken : taken});
      missing -= taken;
    }
    return missing == Quantity{} ? changes : FractionChanges{};
  }

  // The buyers complete their own lots if that is enough. Otherwise one of them takes everything.
  FractionChanges cross() const {
    FractionChanges changes;
    Quantity rest = seller_.position;
    const auto can_pay = [&](const FactHolder& buyer, Quantity quantity) {
      return may_buy(buyer) && market_value(market_, quantity) <= cash_of(buyer);
    };
    for (const FactHolder& buyer : others_) {
      const Quantity fraction = beyond_whole_lots(market_, buyer.position);
      const Quantity taken = fraction == Quantity{} ? Quantity{} : std::min(market_.terms.lot - fraction, rest);
      const bool has_bought = !changes.empty() && changes.back().holder.investor == buyer.investor;
      if (taken <= Quantity{} || has_bought || !can_pay(buyer, taken)) continue;
      changes.push_back({buyer, taken});
      rest -= taken;
    }
    if (rest == Quantity{}) return changes;
    for (const FactHolder& buyer : others_)
      if (can_pay(buyer, seller_.position)) return {{buyer, seller_.position}};
    return {};
  }

  const TreasuryState& state_;
  const FactHolder& seller_;
  const HeldMarket& market_;
  const InvestorAmounts reserved_ = reserved_deposits(state_.plans);
  std::vector<FactHolder> others_;  // on the seller's side
  std::vector<FactHolder> opposite_;
};

bool lacks_session_price(const HeldMarket& market, Time now) {
  return !market.ended && !is_of_open_session(market.priced_at, market.closure, now);
}

// Deadlines with the same time are merged.
void await_session_price(const HeldMarket& market, TreasuryDraft& draft) {
  const std::int64_t poll_ns = (lacks_session_price(market, draft.now()) ? 10 : 300) * ns_per_s;
  draft.set_deadline(std::string(fraction_deadline_prefix).append(market.terms.product.text()),
                     std::max(market.closure.opens_at, Time{(draft.now().ns / poll_ns + 1) * poll_ns}));
}

bool has_crossing_price(const TreasuryState& state, const HeldMarket& market, Time now) {
  return market.price && !market.ended && !lacks_session_price(market, now) && !is_mark_stale(state, market.terms.product, now);
}

// Books the changes at the mark, with `counterparty` on their other side.
void transfer_fractions(const HeldMarket& market, const FactHolder& counterparty, const FractionChanges& changes,
                        TreasuryDraft& draft) {
  PositionsConverted moved;
  const auto add_row = [&](const FactHolder& holder, Quantity quantity, Money cash) {
    const WholeUnits parts = whole_units(cash, market.terms.minimum_unit);
    moved.rows.push_back(
        {holder.investor, holder.subscription, holder.position, holder.position + quantity, {}, {}, parts.whole, parts.residual});
  };
  Quantity sum;
  Money paid;
  for (const auto& [holder, quantity] : changes) {
    const Money value = market_value(market, -quantity);
    add_row(holder, quantity, value);
    sum += quantity;
    paid += value;
  }
  add_row(counterparty, -sum, -paid);
  std::ranges::sort(moved.rows, {}, [](const ConvertedRow& row) { return std::tuple(row.investor, row.subscription); });
  moved.sequence = draft.next_sequence();
  moved.kind = FactKind::cash_in_lieu;
  moved.product = market.terms.product;
  moved.currency = market.terms.currency;
  moved.price = moved.mark = *market.price;
  moved.effective_at = moved.at = draft.now();
  draft(std::move(moved));
}

// Returns the market value that has become cash or a whole lot.
Money settle_fraction(InvestorId investor, SubscriptionId subscription, bool may_sell_others, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  const SubscriptionBook& book = state.book_of(subscription);
  const FactHolder seller{investor, subscription, stake_of(state, book).position};
  if (seller.position == Quantity{} || can_be_sold(state, book)) return {};
  const HeldMarket& market = state.markets.at(book.product);
  if (!has_crossing_price(state, market, draft.now()) || *market.price <= Price{}) return {};
  const FractionChanges changes = FractionSale(state, seller).changes(may_sell_others);
  if (changes.empty()) return {};
  const Money value = converted(stake_of(state, book), abs(market_value(market, seller.position)));
  transfer_fractions(market, seller, changes, draft);
  return std::max(value, Money::from_units(1));
}

// Checked first, because the draft copies the state.
bool holds_unsellable_position(const TreasuryState& state, const SubscriptionBook& book) {
  return stake_of(state, book).position != Quantity{} && !can_be_sold(state, book);
}

// A suspended product may get no price for months, so a stale mark ends the wait.
bool fraction_awaits_open(const TreasuryState& state, const SubscriptionBook& book, Time now) {
  return holds_unsellable_position(state, book) && lacks_session_price(state.markets.at(book.product), now) &&
         !is_mark_stale(state, book.product, now);
}

// Holds the payout if one of these subscriptions' fractions could be settled but for its price.
bool hold_until_open(const TreasuryState& state, const OpenPayout& payout, const std::vector<SubscriptionId>& sellers,
                     bool may_sell_others, TreasuryDraft& draft) {
  const PayoutRequested& request = payout.request;
  for (const SubscriptionId subscription : sellers) {
    const SubscriptionBook& book = state.book_of(subscription);
    const FactHolder seller{request.investor, subscription, stake_of(state, book).position};
    if (!fraction_awaits_open(state, book, draft.now()) || FractionSale(state, seller).changes(may_sell_others).empty()) continue;
    await_session_price(state.markets.at(book.product), draft);
    if (payout.hold != Code::MARKET_CLOSED)
      draft(PayoutHeld{request.key, request.investor, Code::MARKET_CLOSED, "a fraction of a lot waits for the market to open",
                       PayoutHoldAction::wait});
    return true;
  }
  return false;
}

}  // namespace

// `state` may be the draft's own, which each settlement updates in place.
bool settle_fractions_for_payout(const TreasuryState& state, const OpenPayout& payout, TreasuryDraft& draft) {
  const PayoutRequested& request = payout.request;
  const InvestorAccount& account = state.accounts[state.account_index.at(request.investor)];
  const auto leaver = state.leavers.find(request.investor);
  const bool closes = leaver != state.leavers.end() && !leaver->second;
  if (!request.immediate || request.deniable) return true;
  std::vector<SubscriptionId> sellers;
  for (const SubscriptionId subscription : account.subscriptions) {
    const SubscriptionBook& book = state.book_of(subscription);
    if (!closes && can_be_sold(state, book)) return true;
    const bool raises_cash = stake_of(state, book).position > Quantity{};
    if (holds_unsellable_position(state, book) && (closes || raises_cash)) sellers.push_back(subscription);
  }
  const bool is_operators = !is_supplementary_payout(request.key) && (closes || request.key != account.own_withdrawal);
  Money missing = request.amount - payable_to_leaver(state, state.account_index.at(request.investor), {}), settled;
  if ((closes || missing > Money{}) && hold_until_open(state, payout, sellers, is_operators, draft)) return false;
  for (const SubscriptionId subscription : sellers)
    if (closes || settled < missing) settled += settle_fraction(request.investor, subscription, is_operators, draft);
  if (closes && settled == Money{}) pool_cash_fractions(state, request.investor, draft);
  return true;
}

bool has_waiting_fraction(const TreasuryState& state, InvestorId investor, Time now) {
  return std::ranges::any_of(state.accounts[state.account_index.at(investor)].subscriptions, [&](SubscriptionId subscription) {
    const SubscriptionBook& book = state.book_of(subscription);
    return book.is_retired && fraction_awaits_open(state, book, now);
  });
}

// Any fraction may come to wait, because its part is not retired or sold yet, and its market may close meanwhile.
void await_open_for_rebalances(TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  std::set<ProductId> products;
  for (const auto& [number, rebalance] : state.plans.rebalances)
    for (const InvestorId investor : rebalance.investors)
      for (const SubscriptionId subscription : state.accounts[state.account_index.at(investor)].subscriptions) {
        const SubscriptionBook& book = state.book_of(subscription);
        const Quantity position = stake_of(state, book).position;
        if (position == Quantity{}) continue;
        const HeldMarket& market = state.markets.at(book.product);
        if (market.closure == MarketClosure{}) continue;
        if (!can_be_sold(state, book) || beyond_whole_lots(market, position) != Quantity{}) products.insert(book.product);
      }
  for (const ProductId product : products) await_session_price(state.markets.at(product), draft);
}

bool settle_dropped_fractions(const std::vector<InvestorId>& investors, TreasuryDraft& draft) {
  const TreasuryState& state = draft.base();
  Money settled;
  for (const InvestorId investor : investors) {
    const InvestorIndex index = state.account_index.at(investor);
    for (const SubscriptionId subscription : state.accounts[index].subscriptions)
      if (const SubscriptionBook& book = state.book_of(subscription);
          book.is_retired && holds_unsellable_position(state, book) && !check_positions(state, index, draft.now()))
        settled += settle_fraction(investor, subscription, true, draft);
  }
  return settled > Money{};
}

void Treasury::evolve(State& state, const IntentCreated& purchase) {
  auto& holders = state.markets[purchase.product].holders;
  if (const auto holder = holders.find(purchase.intent.subscription); holder != holders.end())
    holder->second.awaited = purchase.target;
}

void Treasury::evolve(State& state, const IntentReleased& unbought) {
  const auto market = state.markets.find(unbought.product);
  if (market == state.markets.end()) return;
  if (const auto holder = market->second.holders.find(unbought.intent.subscription); holder != market->second.holders.end())
    holder->second.awaited = {};
}

}  // namespace tally
