#include "actors/tables/lot_ledger.hpp"

#include <utility>

#include "actors/tables/income_lines.hpp"
#include "market/lots/conversion.hpp"
#include "market/lots/correction.hpp"

namespace tally {
namespace {

template <class Row>
void add_trade_row(Row& sum, const Row& row) {
  sum.quantity += row.quantity;
  sum.cash += row.cash;
  sum.fee += row.fee;
  if constexpr (requires { row.residual; }) sum.residual += row.residual;
}

void add_converted_row(ConvertedRow& sum, const ConvertedRow& row) {
  sum.before += row.before;
  sum.after += row.after;
  sum.delivered += row.delivered;
  sum.cash += row.cash;
  sum.residual += row.residual;
  sum.fee += row.fee;
  if (sum.receiver.empty()) sum.receiver = row.receiver;
}

// Visits each row, or for tax lots each investor's sum. A trade between two of their own subscriptions then realizes nothing.
template <class Row, class Add, class Visit>
void for_each_holder(LotMatching matching, const std::vector<Row>& rows, Add add, Visit visit) {
  if (matching == LotMatching::subscription) {
    for (const Row& row : rows) visit(row);
    return;
  }
  std::map<InvestorId, Row> sums;
  for (const Row& row : rows)
    if (const auto [sum, first] = sums.try_emplace(row.investor, row); !first) add(sum->second, row);
  for (const auto& [investor, sum] : sums) visit(sum);
}

}  // namespace

void LotLedger::fold(const Message& event) {
  if (const auto* fill = std::get_if<FillSplit>(&event)) return fold_fill(*fill);
  if (const auto* cross = std::get_if<InternalNettingSettled>(&event)) return fold_cross(*cross);
  if (const auto* corrected = std::get_if<FillCorrected>(&event)) return fold_correction(*corrected);
  if (const auto* drift = std::get_if<DriftResolved>(&event)) return fold_drift(*drift);
  if (const auto* cash = std::get_if<CashAttributed>(&event)) return fold_cash(*cash);
  if (const auto* converted = std::get_if<PositionsConverted>(&event)) return fold_conversion(*converted);
  if (const auto* settled = std::get_if<PositionsSettled>(&event)) return fold_settlement(*settled);
  if (const auto* product = std::get_if<ProductDefined>(&event)) multipliers_[product->product] = multiplier_of(*product);
  // A name belongs to the investor who added it first.
  if (const auto* added = std::get_if<SubscriptionUpdated>(&event)) owners_.try_emplace(added->subscription, added->investor);
}

Multiplier LotLedger::multiplier(ProductId product) const {
  const auto found = multipliers_.find(product);
  return found == multipliers_.end() ? Multiplier(1) : found->second;
}

Lots& LotLedger::lots_of(const LedgerChange& change) {
  return lots_[change.product][matching_ == LotMatching::tax ? SubscriptionId(change.investor.symbol()) : change.subscription];
}

// `change` has its cash and fee.
void LotLedger::trade(LedgerChange& change, LotFill fill) {
  change.quantity = fill.quantity;
  change.price = fill.price;
  change.realized = change.basis = {};
  change.matches.clear();
  if (!change.base_currency.empty()) return visit_(change);
  Lots& lots = lots_of(change);
  Money cost = notional(fill.price, fill.quantity, fill.multiplier);
  if (matching_ == LotMatching::tax) {
    fill.cost = cost += std::exchange(change.fee, {});
    change.matches = matches_of(lots, fill);
  }
  if (fill.quantity != Quantity{})
    change.realized = take(lots, fill);
  else if (lots.empty())
    change.realized = -cost;
  else if (cost != Money{})  // a part of the order's minimum commission has moved
    set_cost_basis(lots.back(), cost_basis(lots.back(), fill.multiplier) + cost, fill.multiplier);
  change.basis = cost + change.realized;
  visit_(change);
}

void LotLedger::trade_rows(LedgerChange change, LotFill fill, const std::vector<SplitRow>& rows) {
  multipliers_[change.product] = fill.multiplier;
  for_each_holder(matching_, rows, add_trade_row<SplitRow>, [&](const SplitRow& row) {
    change.investor = row.investor;
    change.subscription = row.intent.subscription;
    change.cash = row.cash + row.residual;
    change.fee = row.fee;
    fill.quantity = row.quantity;
    trade(change, fill);
  });
}

void LotLedger::fold_fill(const FillSplit& fill) {
  LedgerChange change{ChangeCause::fill, {}, {}, fill.batch.product, fill.currency, fill.at};
  change.base_currency = fill.base_currency;
  trade_rows(std::move(change), {{}, fill.price, multiplier_of(fill), fill.execution, fill.at}, fill.rows);
}

void LotLedger::fold_cross(const InternalNettingSettled& cross) {
  LedgerChange change{ChangeCause::cross, {}, {}, cross.batch.product, cross.currency, cross.mid_at};
  change.base_currency = cross.base_currency;
  trade_rows(std::move(change), {{}, cross.mid, multiplier_of(cross), cross.execution, cross.mid_at}, cross.rows);
}

void LotLedger::fold_correction(const FillCorrected& corrected) {
  for_each_holder(matching_, corrected.rows, add_trade_row<CorrectedRow>, [&](const CorrectedRow& row) {
    LedgerChange change{ChangeCause::correction, row.investor,       row.intent.subscription,
                        corrected.product,       corrected.currency, corrected.at};
    change.base_currency = corrected.base_currency;
    Money fee = row.fee;
    for (const LotFill& fill : trades_of(corrected, row.quantity)) {
      change.fee = std::exchange(fee, {});
      change.cash = -notional(fill.price, fill.quantity, fill.multiplier) - change.fee;
      trade(change, fill);
    }
  });
}

void LotLedger::fold_drift(const DriftResolved& drift) {
  if (drift.resolution != DriftResolution::assigned || (drift.kind != DriftKind::cash && !drift.subscription)) return;
  const InvestorId investor = drift.subscription ? owners_[*drift.subscription] : drift.investor.value_or(InvestorId{});
  LedgerChange change{ChangeCause::drift,  investor, drift.subscription.value_or(SubscriptionId{}), drift.product,
                      drift.cash_currency, drift.at};
  if (drift.kind == DriftKind::cash) {
    change.cause = ChangeCause::cash_drift;
    change.cash = drift.amount;
    return visit_(change);
  }
  change.base_currency = drift.base_currency;
  change.cash = -notional(drift.price, drift.quantity, multiplier_of(drift));
  trade(change,
        {drift.quantity, drift.price, multiplier_of(drift), ExecutionId("drift:" + std::to_string(drift.drift)), drift.at});
}

void LotLedger::fold_cash(const CashAttributed& event) {
  LedgerChange change{ChangeCause::cash_fact, {}, {}, event.product, event.currency, event.effective_at};
  change.kind = event.kind;
  change.fact = event.fact;
  const bool trading = changes_trading_pnl(line_of_row(event.kind, {}));
  const auto add = [](CashRow& sum, const CashRow& row) {
    sum.position += row.position;
    sum.cash += row.amount();
  };
  for_each_holder(trading ? matching_ : LotMatching::subscription, event.rows, add, [&](const CashRow& row) {
    change.investor = row.investor;
    change.subscription = row.subscription;
    change.cash = row.cash + row.residual;
    change.row = &row;
    if (trading) {
      change.realized = trading_pnl_of(lots_of(change), event, row, multiplier(event.product));
      change.basis = change.realized - row.amount();
    }
    visit_(change);
  });
}

// `change` names the receiver and the delivered product.
void LotLedger::deliver(LedgerChange& change, const Lots& delivered) {
  const Multiplier size = multiplier(change.product);
  Lots& lots = lots_of(change);
  const Money before = cost_basis(lots, size);
  for (const Lot& lot : delivered) {
    const LotFill fill{lot.quantity, lot.price, size, lot.execution, lot.opened_at, cost_basis(lot, size)};
    if (matching_ == LotMatching::tax)
      for (const TradeMatch& match : matches_of(lots, fill)) change.matches.push_back(match);
    change.realized += take(lots, fill);
  }
  change.basis = cost_basis(lots, size) - before;
  visit_(change);
}

void LotLedger::fold_conversion(const PositionsConverted& event) {
  for_each_holder(matching_, event.rows, add_converted_row, [&](ConvertedRow row) {
    if (matching_ == LotMatching::tax) row.fee = {};
    LedgerChange change{ChangeCause::position_fact, row.investor,          row.subscription, event.product, event.currency,
                        event.effective_at,         row.after - row.before};
    change.kind = event.kind;
    change.fact = event.fact;
    const Multiplier size = multiplier(event.product);
    Lots& lots = lots_of(change);
    const Money before = cost_basis(lots, size);
    LotConversion conversion = convert_lots(lots, event, row, size, multiplier(event.into));
    change.basis = cost_basis(lots, size) - before;
    if (!row.receiver.empty()) {
      visit_(change);
      change.subscription = row.receiver;
      change.product = event.into;
      change.quantity = row.delivered;
    }
    change.price = event.price;
    change.cash = row.cash + row.residual;
    change.fee = row.fee;
    change.realized = conversion.realized;
    change.matches = std::move(conversion.matches);
    if (row.receiver.empty()) return visit_(change);
    deliver(change, conversion.delivered);
  });
}

void LotLedger::fold_settlement(const PositionsSettled& event) {
  for_each_holder(matching_, event.rows, add_trade_row<SettledRow>, [&](const SettledRow& row) {
    LedgerChange change{ChangeCause::position_fact, row.investor, row.subscription, event.product, event.currency,
                        event.effective_at};
    change.kind = event.kind;
    change.fact = event.fact;
    change.cash = row.cash + row.residual;
    change.fee = row.fee;
    trade(change, settlement_fill(event, row));
  });
}

}  // namespace tally
