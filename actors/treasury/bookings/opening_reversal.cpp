// The reversal of one investor's opening balance. It is possible while the investor owns exactly what was imported.
#include <algorithm>
#include <ranges>

#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/facts/position_reversal.hpp"
#include "actors/treasury/interest/postings.hpp"
#include "actors/treasury/bookings/reversal.hpp"
#include "market/lots/lots.hpp"
#include "messages/codes.hpp"

namespace tally {

std::optional<FactRefusal> check_opening_reversal(const TreasuryState& state, const Booking& opening) {
  const InvestorId investor = opening.rows.begin()->second.investor;
  const std::string name(investor.text());
  for (const auto& [serial, later] : std::views::reverse(state.bookings.kept)) {
    if (later.id == opening.id) break;
    if (!later.reversed_by && investors_in(later).contains(investor))
      return reverse_first(later.id, "has changed the balances of " + name + " since");
  }
  if (auto refused = check_positions_unchanged(state, opening)) return refused;
  Money cash = state.accounts[state.account_index.at(investor)].cash;
  for (const auto& [place, row] : opening.rows)
    cash -= row.converted + (row.product.empty() || state.markets.at(row.product).terms.currency.empty() ? row.amount : Money{});
  const auto has_entered = [&](SubscriptionId subscription) {
    const auto row = opening.rows.find({investor, subscription});
    return stake_of(state, state.book_of(subscription)).position !=
           (row == opening.rows.end() ? Quantity{} : row->second.quantity);
  };
  if (abs(cash) >= state.minimum_unit ||
      std::ranges::any_of(state.accounts[state.account_index.at(investor)].subscriptions, has_entered))
    return FactRefusal{Code::TRADED_SINCE, name + " has traded or earned money since " + booking_name(opening.id) +
                                               ". Book the difference as a deposit or a withdrawal, or assign it as a drift"};
  return std::nullopt;
}

void emit_opening_reversal(const TreasuryState& state, const Booking& opening, TreasuryDraft& draft) {
  std::vector<accounting::DatedChange> changes;
  const auto emit = [&](auto event) {
    const auto at_once = [](std::uint64_t) { return std::optional<Time>(); };
    std::ranges::copy(accounting::dated_changes(event, opening.at, {}, at_once), std::back_inserter(changes));
    draft(std::move(event));
  };
  for (const auto& [place, row] : opening.rows) {
    if (place.second.empty()) continue;
    const SubscriptionBook& book = state.book_of(place.second);
    const HeldMarket& market = state.markets.at(book.product);
    if (row.quantity != Quantity{}) {
      PositionsConverted event;
      event.sequence = draft.next_sequence();
      event.kind = FactKind::opening_balance;
      event.product = row.product;
      event.currency = market.terms.currency;
      event.price = prorated(Price::whole(1), -row.amount, notional(Price::whole(1), row.quantity, market.multiplier));
      event.mark = market.price.value_or(Price{});
      event.effective_at = opening.at;
      event.at = draft.now();
      event.broker_cash = -row.amount;
      event.rows = {{row.investor, book.subscription, row.quantity, {}, {}, {}, -row.amount}};
      event.reversal = true;
      emit(std::move(event));
    }
    if (row.converted == Money{}) continue;
    for (const auto& [currency, amount] :
         {std::pair{std::string(), -row.converted}, {market.terms.currency, row.amount - book.foreign.cash}})
      emit(CashAttributed{draft.next_sequence(),
                          0,
                          FactKind::conversion,
                          {},
                          currency,
                          opening.at,
                          amount,
                          {{row.investor, book.subscription, {}, amount}},
                          draft.now()});
  }
  restate_accrued_days(accrual_ledger_corrections(state, changes, {}, draft.now()), draft);
}

}  // namespace tally
