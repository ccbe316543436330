#include "node/topics/computed_rows.hpp"

#include <algorithm>

#include "actors/tables/income_lines.hpp"
#include "actors/tables/split_history.hpp"
#include "market/lots/conversion.hpp"
#include "market/lots/correction.hpp"

namespace tally {

ComputedRows::ComputedRows(const TopicFilter& wanted, const std::vector<IndicatorSetting>& indicators)
    : pnl_(wanted.takes(Message(PnlUpdated{}))) {
  const auto is_wanted = [&](std::string_view topic) { return wanted.takes_topic(topic); };
  const bool any_wanted = wanted.takes(Message(IndicatorUpdated{})) || std::ranges::any_of(indicator_topics(), is_wanted);
  if (!indicators.empty() && any_wanted) indicators_.emplace(indicators);
}

std::vector<Message> ComputedRows::take(const Message& event) {
  std::vector<Message> rows;
  kind_topics_.clear();
  if (const auto* bar = std::get_if<BarObserved>(&event); bar && indicators_) {
    std::vector<tables::Change> changes;
    indicators_->take(*bar, changes);
    for (const tables::Change& change : changes)
      if (const auto* value = std::get_if<tables::IndicatorHistory>(&change.row)) {
        rows.emplace_back(IndicatorUpdated{value->symbol, value->timeframe, value->indicator, value->value, true, value->ts});
        kind_topics_.push_back(value->version);
      }
  }
  if (!pnl_) return rows;
  if (const auto* added = std::get_if<SubscriptionUpdated>(&event)) {
    const auto [place, is_new] = places_.try_emplace(added->subscription, holdings_.size());
    if (!is_new) {
      follow_roll(place->second, *added);
      return rows;
    }
    holdings_.push_back({added->subscription, added->investor, added->source, added->product, {}, 1, {}, {}});
    of_product_[added->product].push_back(place->second);
  } else if (const auto* split = std::get_if<FillSplit>(&event); split && split->base_currency.empty()) {
    for (const SplitRow& row : split->rows)
      trade(row.intent.subscription, {row.quantity, split->price, multiplier_of(*split), split->execution, split->at}, row.fee,
            rows);
  } else if (const auto* cross = std::get_if<InternalNettingSettled>(&event); cross && cross->base_currency.empty()) {
    for (const SplitRow& row : cross->rows)
      trade(row.intent.subscription, {row.quantity, cross->mid, multiplier_of(*cross), cross->execution, cross->mid_at}, row.fee,
            rows);
  } else if (const auto* corrected = std::get_if<FillCorrected>(&event); corrected && corrected->base_currency.empty()) {
    for (const CorrectedRow& row : corrected->rows) {
      if (correct_former_contract(*corrected, row, rows)) continue;
      Money fee = row.fee;
      std::vector<Message> each;  // of a price that was taken back and booked anew, what came of it counts
      for (const LotFill& fill : trades_of(*corrected, row.quantity))
        trade(row.intent.subscription, fill, std::exchange(fee, {}), each);
      if (!each.empty()) rows.push_back(std::move(each.back()));
    }
  } else if (const auto* drift = std::get_if<DriftResolved>(&event); drift && drift->base_currency.empty()) {
    if (drift->kind == DriftKind::cash && drift->resolution == DriftResolution::assigned && drift->subscription)
      if (const auto place = places_.find(*drift->subscription); place != places_.end()) {
        Holding& holding = holdings_[place->second];
        holding.fees -= drift->amount;
        rows.emplace_back(row_of(holding, marks_[holding.product].first, drift->at));
      }
    if (drift->kind != DriftKind::position || drift->resolution != DriftResolution::assigned || !drift->subscription) return rows;
    trade(*drift->subscription,
          {drift->quantity, drift->price, multiplier_of(*drift), ExecutionId("drift:" + std::to_string(drift->drift)), drift->at},
          {}, rows);
  } else if (const auto* cash = std::get_if<CashAttributed>(&event)) {
    adjust(*cash, rows);
  } else if (const auto* converted = std::get_if<PositionsConverted>(&event)) {
    convert(*converted, rows);
  } else if (const auto* settled = std::get_if<PositionsSettled>(&event)) {
    for (const SettledRow& row : settled->rows)
      if (row.quantity != Quantity{}) trade(row.subscription, settlement_fill(*settled, row), row.fee, rows);
  } else if (const auto* product = std::get_if<ProductDefined>(&event)) {
    multipliers_[product->product] = multiplier_of(*product);
  } else if (const auto* mark = std::get_if<MarkCaptured>(&event)) {
    see(mark->product, mark->price, mark->at, rows);
  }
  return rows;
}

// An update from another investor is a denied attempt to use the same name.
void ComputedRows::follow_roll(std::size_t place, const SubscriptionUpdated& updated) {
  Holding& holding = holdings_[place];
  if (updated.investor != holding.investor || updated.product == holding.product) return;
  std::erase(of_product_[holding.product], place);
  holding.product = updated.product;
  of_product_[holding.product].push_back(place);
}

// A corrected price in a contract that the subscription has left changes its totals, but not its current lots or mark.
bool ComputedRows::correct_former_contract(const FillCorrected& corrected, const CorrectedRow& row, std::vector<Message>& rows) {
  const auto place = places_.find(row.intent.subscription);
  if (corrected.rules < 6 || place == places_.end() || holdings_[place->second].product == corrected.product) return false;
  Holding& holding = holdings_[place->second];
  holding.realized += row.cash + row.fee;
  holding.fees += row.fee;
  rows.emplace_back(row_of(holding, marks_[holding.product].first, corrected.at));
  return true;
}

void ComputedRows::trade(SubscriptionId subscription, const LotFill& fill, Money fee, std::vector<Message>& rows) {
  const auto place = places_.find(subscription);
  if (place == places_.end()) return;
  Holding& holding = holdings_[place->second];
  holding.multiplier = fill.multiplier;
  holding.realized += tally::take(holding.lots, fill);
  holding.fees += fee;
  auto& [price, at] = marks_[holding.product];
  if (fill.at >= at) price = fill.price, at = fill.at;
  rows.emplace_back(row_of(holding, price, fill.at));
}

ComputedRows::Holding* ComputedRows::find(SubscriptionId subscription) {
  const auto place = places_.find(subscription);
  return place == places_.end() ? nullptr : &holdings_[place->second];
}

// Income is not part of PnlUpdated, so only a row that changes the cost basis or the realized P&L counts.
void ComputedRows::adjust(const CashAttributed& event, std::vector<Message>& rows) {
  for (const CashRow& row : event.rows) {
    if (!changes_trading_pnl(line_of_row(event.kind, row)) || row.amount() == Money{}) continue;
    Holding* holding = find(row.subscription);
    if (!holding) continue;
    Lots none;
    holding->realized +=
        trading_pnl_of(holding->product == event.product ? holding->lots : none, event, row, holding->multiplier);
    rows.emplace_back(row_of(*holding, marks_[holding->product].first, event.at));
  }
}

// A receiver is added here, because its SubscriptionUpdated follows the delivery.
void ComputedRows::convert(const PositionsConverted& event, std::vector<Message>& rows) {
  auto& [mark, marked_at] = marks_[event.product];
  mark = price_after_conversion(event, mark, marked_at);
  const Multiplier delivered_size = multipliers_[event.into];
  if (!event.into.empty()) marks_.try_emplace(event.into, event.price, event.effective_at);
  for (const ConvertedRow& row : event.rows) {
    if (!row.receiver.empty() && places_.try_emplace(row.receiver, holdings_.size()).second) {
      of_product_[event.into].push_back(holdings_.size());
      holdings_.push_back({row.receiver, row.investor, delivery_source(), event.into, {}, delivered_size, {}, {}});
    }
    Holding* holding = find(row.subscription);
    if (!holding || (row.before == Quantity{} && row.after == Quantity{} && row.receiver.empty())) continue;
    const LotConversion conversion = convert_lots(holding->lots, event, row, holding->multiplier, delivered_size);
    Holding& paid = row.receiver.empty() ? *holding : *find(row.receiver);
    paid.realized += conversion.realized + receive_lots(paid.lots, conversion.delivered, delivered_size);
    paid.fees += row.fee;
    rows.emplace_back(row_of(*holding, marks_[event.product].first, event.at));
    if (&paid != holding) rows.emplace_back(row_of(paid, marks_[event.into].first, event.at));
  }
}

void ComputedRows::see(ProductId product, Price price, Time at, std::vector<Message>& rows) {
  auto& [known, known_at] = marks_[product];
  if (at < known_at || price == known) return;
  known = price;
  known_at = at;
  for (const std::size_t place : of_product_[product])
    if (!holdings_[place].lots.empty()) rows.emplace_back(row_of(holdings_[place], price, at));
}

PnlUpdated ComputedRows::row_of(const Holding& holding, Price mark, Time at) const {
  const Money unrealized =
      notional(mark, position_of(holding.lots), holding.multiplier) - cost_basis(holding.lots, holding.multiplier);
  return {holding.subscription,
          holding.investor,
          holding.source,
          holding.product,
          position_of(holding.lots),
          mark,
          holding.realized,
          unrealized,
          holding.fees,
          at};
}

}  // namespace tally
