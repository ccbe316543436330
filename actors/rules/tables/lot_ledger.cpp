// Maintains FIFO lots from an account's events, and adds the cost basis and the realized P&L to each ledger change.
#include "actors/rules/tables/lot_ledger.hpp"

#include <algorithm>
#include <utility>

#include "actors/rules/tables/income_lines.hpp"
#include "messages/assert.hpp"

namespace tally {
namespace {

template <class TradeRow>
void add_holder_row(TradeRow& sum, const TradeRow& row) {
  sum.quantity += row.quantity;
  sum.cash += row.cash;
  sum.fee += row.fee;
  if constexpr (requires { row.residual; }) sum.residual += row.residual;
}

void add_holder_row(CashRow& sum, const CashRow& row) {
  sum.position += row.position;
  sum.cash += row.amount();
}

void add_holder_row(ConvertedRow& sum, const ConvertedRow& row) {
  sum.before += row.before;
  sum.after += row.after;
  sum.delivered += row.delivered;
  sum.cash += row.cash;
  sum.residual += row.residual;
  if (sum.receiver.empty()) sum.receiver = row.receiver;
}

bool is_trading_fact(FactKind kind) { return changes_trading_pnl(line_of_row(kind, {})); }

// Returns the event with its rows summed per investor, so that a trade between one investor's subscriptions realizes no P&L.
template <class... WithRows>
std::optional<Message> summed_by_investor(const Message& event) {
  if (const auto* cash = get_if<CashAttributed>(&event); cash && !is_trading_fact(cash->kind)) return std::nullopt;
  std::optional<Message> summed;
  const auto sum_rows = [&](const auto* found) {
    if (!found) return;
    auto body = *found;
    std::map<InvestorId, typename decltype(body.rows)::value_type> sums;
    for (const auto& row : std::exchange(body.rows, {}))
      if (const auto [sum, first] = sums.try_emplace(row.investor, row); !first) add_holder_row(sum->second, row);
    for (const auto& sum : sums) body.rows.push_back(sum.second);
    summed.emplace(std::move(body));
  };
  (sum_rows(std::get_if<WithRows>(&event)), ...);
  if (auto* converted = summed ? get_if<PositionsConverted>(&*summed) : nullptr)
    for (ConvertedRow& row : converted->rows) row.fee = {};
  return summed;
}

}  // namespace

// Applies the event's ledger changes to the lots, and passes each change to `visit`.
void LotLedger::fold(const Message& event, const Visit& visit) {
  if (const auto* product = get_if<ProductDefined>(&event)) multipliers_[product->product] = multiplier_of(*product);
  // A subscription name belongs to the first investor who used it.
  if (const auto* added = get_if<SubscriptionUpdated>(&event)) owners_.try_emplace(added->subscription, added->investor);
  if (const auto* restated = get_if<LotsRestated>(&event)) return visit(restate(*restated));
  const std::optional<Message> summed = matching_ == LotMatching::tax
                                            ? summed_by_investor<FillSplit, InternalNettingSettled, FillCorrected, CashAttributed,
                                                                 PositionsConverted, PositionsSettled>(event)
                                            : std::nullopt;
  const Message& decoded = summed ? *summed : event;
  LotConversion conversion;  // carries lots from a row's subscription to its receiver
  const auto add_lots = [&](LedgerChange change) {
    if (change.cause == ChangeCause::transfer) return;
    if (change.investor.empty()) change.investor = owners_[change.subscription];
    if (change.base_currency.empty() && change.cause != ChangeCause::cash_drift) apply(decoded, change, conversion);
    visit(change);
  };
  for_each_ledger_change(decoded, std::cref(add_lots));
}

Multiplier LotLedger::multiplier(ProductId product) const {
  const auto found = multipliers_.find(product);
  return found == multipliers_.end() ? Multiplier(1) : found->second;
}

const Lots& LotLedger::lots(ProductId product, SubscriptionId subscription) const {
  static const Lots none;
  const auto holders = positions_.find(product);
  if (holders == positions_.end()) return none;
  const auto position = holders->second.find(subscription);
  return position == holders->second.end() ? none : position->second.lots;
}

LotLedger::State LotLedger::state() const {
  State saved{owners_, {multipliers_.begin(), multipliers_.end()}};
  for (const auto& [product, holders] : positions_) saved.positions[product].insert(holders.begin(), holders.end());
  return saved;
}

void LotLedger::restore(const State& state) {
  owners_ = state.owners;
  multipliers_ = {state.multipliers.begin(), state.multipliers.end()};
  positions_.clear();
  for (const auto& [product, holders] : state.positions) positions_[product].insert(holders.begin(), holders.end());
}

LotLedger::Position& LotLedger::position_for(const LedgerChange& change) {
  return positions_[change.product]
                   [matching_ == LotMatching::tax ? SubscriptionId(change.investor.symbol()) : change.subscription];
}

void LotLedger::apply(const Message& event, LedgerChange& change, LotConversion& conversion) {
  if (change.row) {
    if (!is_trading_fact(change.kind)) return;
    change.realized =
        trading_pnl_of(position_for(change).lots, std::get<CashAttributed>(event), *change.row, multiplier(change.product));
    change.basis = change.realized - change.row->amount();
    return;
  }
  if (change.cause == ChangeCause::fill || change.cause == ChangeCause::cross) multipliers_[change.product] = change.multiplier;
  if (change.is_move && matching_ == LotMatching::subscription)
    return apply_move(std::get<InternalNettingSettled>(event), change, conversion.delivered);
  if (change.intent) return apply_trade(change);
  if (change.converted) change.multiplier = multiplier(change.product);
  if (change.reversal) return apply_reversal(change);
  Position& position = position_for(change);
  if (const auto* converted = get_if<PositionsConverted>(&event); converted && converted->corrected_lot) {
    for (LotCheckpoint& kept : position.checkpoints.lot_checkpoints)
      convert_lots(kept.before, *converted, *change.converted, change.multiplier);
    return apply_conversion(*converted, change, conversion);
  }
  Lots before = position.lots;
  if (change.converted)
    apply_conversion(std::get<PositionsConverted>(event), change, conversion);
  else
    apply_trade(change);
  keep_lots(position.checkpoints, change.execution, std::move(before), position.lots, change.cash + change.fee - change.realized,
            change.multiplier);
}

// Either side may come first. The giver is the one whose row reduces its position.
void LotLedger::apply_move(const InternalNettingSettled& cross, LedgerChange& change, Lots& moved) {
  auto& holders = positions_[change.product];
  const auto gives = [&](const SplitRow& row) {
    return sign(position_of(holders[row.intent.subscription].lots)) == -sign(row.quantity);
  };
  if (const auto giver = std::ranges::find_if(cross.rows, gives); moved.empty() && giver != cross.rows.end())
    moved = remove_lots(holders[giver->intent.subscription].lots, -giver->quantity, change.multiplier);
  const bool receives = sign(change.quantity) == sign(position_of(moved));
  if (receives) merge_lots(position_for(change).lots, moved);
  change.basis = receives ? cost_basis(moved, change.multiplier) : -cost_basis(moved, change.multiplier);
}

void LotLedger::apply_trade(LedgerChange& change) {
  Lots& open_lots = position_for(change).lots;
  LotFill fill{change.quantity, change.price, change.multiplier, change.execution, change.at};
  Money cost = notional(fill.price, fill.quantity, fill.multiplier);
  if (matching_ == LotMatching::tax) fill.cost = cost += std::exchange(change.fee, {});
  if (matching_ != LotMatching::subscription) change.matches = matches_of(open_lots, fill);
  if (fill.quantity != Quantity{})
    change.realized = take(open_lots, fill);
  else if (open_lots.empty())
    change.realized = -cost;
  else if (cost != Money{})  // part of the order's minimum commission was reallocated
    set_cost_basis(open_lots.back(), cost_basis(open_lots.back(), fill.multiplier) + cost, fill.multiplier);
  change.basis = cost + change.realized;
}

void LotLedger::apply_conversion(const PositionsConverted& event, LedgerChange& change, LotConversion& conversion) {
  const Multiplier size = change.multiplier;
  Lots& open_lots = position_for(change).lots;
  const Money before = cost_basis(open_lots, size);
  ConvertedRow row = *change.converted;
  // The row has the position at the time of the booking, but tax lots are converted at the split's effective time.
  if (matching_ == LotMatching::tax && event.kind == FactKind::split) {
    row.after += position_of(open_lots) - row.before;
    row.before = position_of(open_lots);
  }
  if (!change.delivery) conversion = convert_lots(open_lots, event, row, size, multiplier(event.into));
  if (change.delivery || change.converted->receiver.empty()) {
    change.realized = conversion.realized;
    change.matches = std::move(conversion.matches);
  }
  for (std::size_t i = 0; change.delivery && i < conversion.delivered.size(); ++i) {
    const Lot& lot = conversion.delivered[i];
    const LotFill fill{lot.quantity, lot.price, size, lot.execution, lot.opened_at, cost_basis(lot, size)};
    if (matching_ == LotMatching::tax)
      for (const TradeMatch& match : matches_of(open_lots, fill)) change.matches.push_back(match);
    change.realized += take(open_lots, fill);
  }
  change.basis = cost_basis(open_lots, size) - before;
}

LedgerChange LotLedger::restate(const LotsRestated& restated) {
  TALLY_ASSERT(matching_ != LotMatching::tax);  // such lots are kept in the effective order, which has no restatements
  LedgerChange change{ChangeCause::position_fact, restated.investor, restated.subscription,
                      restated.product,           restated.currency, restated.at};
  change.kind = FactKind::split;
  change.restates = true;
  change.realized = change.basis = replace_lots(position_for(change).lots, restated.lots, multiplier(restated.product));
  return change;
}

void LotLedger::apply_reversal(LedgerChange& change) {
  Position& position = position_for(change);
  const Money before = cost_basis(position.lots, change.multiplier);
  change.realized =
      restore_lots(position.checkpoints, position.lots,
                   {change.quantity, change.price, change.multiplier, change.execution, change.at, -change.cash - change.fee});
  change.basis = cost_basis(position.lots, change.multiplier) - before;
}

}  // namespace tally
