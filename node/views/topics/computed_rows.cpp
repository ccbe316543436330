// Derives PnlUpdated and IndicatorUpdated events, which no journal stores, from the journal's events.
#include "node/views/topics/computed_rows.hpp"

#include <algorithm>

#include "actors/rules/tables/income_lines.hpp"
#include "actors/rules/tables/split_history.hpp"

namespace tally {
namespace {

// Whether the change needs a new PnlUpdated. Income is not part of that event, and a corporate action also lists flat
// subscriptions, which are skipped.
bool changes_pnl_row(const LedgerChange& change) {
  if (change.restates) return true;
  if (change.row) return changes_trading_pnl(line_of_row(change.kind, *change.row)) && change.row->amount() != Money{};
  if (const ConvertedRow* row = change.converted)
    return row->before != Quantity{} || row->after != Quantity{} || !row->receiver.empty();
  return change.base_currency.empty() && (change.cause != ChangeCause::position_fact || change.quantity != Quantity{});
}

}  // namespace

ComputedRows::ComputedRows(const TopicFilter& wanted, const std::vector<IndicatorSetting>& indicators)
    : pnl_(wanted.takes(Message(PnlUpdated{}))) {
  const auto is_wanted = [&](std::string_view topic) { return wanted.takes_topic(topic); };
  const bool any_wanted = wanted.takes(Message(IndicatorUpdated{})) || std::ranges::any_of(indicator_topics(), is_wanted);
  if (!indicators.empty() && any_wanted) indicators_.emplace(indicators);
}

std::vector<Message> ComputedRows::take(const Message& event) {
  std::vector<Message> rows;
  kind_topics_.clear();
  if (const auto* bar = get_if<BarObserved>(&event); bar && indicators_) {
    std::vector<tables::Change> changes;
    indicators_->take(*bar, changes);
    for (const tables::Change& change : changes)
      if (const auto* value = std::get_if<tables::IndicatorHistory>(&change.row)) {
        rows.emplace_back(IndicatorUpdated{value->symbol, value->timeframe, value->indicator, value->value, true, value->ts});
        kind_topics_.push_back(value->version);
      }
  }
  if (!pnl_) return rows;
  if (const auto* added = get_if<SubscriptionUpdated>(&event)) {
    add_holding({added->subscription, added->investor, added->source, added->product, {}, {}});
    follow_roll(holding_index_.at(added->subscription), *added);
  }
  if (const auto* converted = get_if<PositionsConverted>(&event)) convert_marks(*converted);
  if (const auto* mark = get_if<MarkCaptured>(&event)) update_mark(mark->product, mark->price, mark->at, rows);
  lots_.fold(event, [&](const LedgerChange& change) { book(event, change, rows); });
  return rows;
}

void ComputedRows::add_holding(const Holding& holding) {
  if (!holding_index_.try_emplace(holding.subscription, holdings_.size()).second) return;
  by_product_[holding.product].push_back(holdings_.size());
  holdings_.push_back(holding);
}

// Moves the holding to its new product after a contract roll. An update from another investor is ignored, because it is a denied
// attempt to use the same subscription name.
void ComputedRows::follow_roll(std::size_t index, const SubscriptionUpdated& updated) {
  Holding& holding = holdings_[index];
  if (updated.investor != holding.investor || updated.product == holding.product) return;
  std::erase(by_product_[holding.product], index);
  holding.product = updated.product;
  by_product_[holding.product].push_back(index);
}

void ComputedRows::convert_marks(const PositionsConverted& event) {
  auto& [mark, marked_at] = marks_[event.product];
  mark = price_after_conversion(event, mark, marked_at);
  if (!event.into.empty()) marks_.try_emplace(event.into, event.price, event.effective_at);
}

// A subscription that receives delivered shares is added here, because its SubscriptionUpdated comes after the delivery.
void ComputedRows::book(const Message& event, const LedgerChange& change, std::vector<Message>& rows) {
  if (change.delivery) add_holding({change.subscription, change.investor, delivery_source(), change.product, {}, {}});
  const auto index = holding_index_.find(change.subscription);
  if (index == holding_index_.end() || !changes_pnl_row(change)) return;
  Holding& holding = holdings_[index->second];
  holding.realized += change.realized;
  holding.fees += change.cause == ChangeCause::cash_drift ? -change.cash : change.fee;
  auto& [mark, marked_at] = marks_[holding.product];
  Time at = change.at;
  if (change.row)
    at = std::get<CashAttributed>(event).at;
  else if (change.converted)
    at = std::get<PositionsConverted>(event).at;
  else if (change.cause != ChangeCause::cash_drift && !change.restates && change.product == holding.product && at >= marked_at)
    std::tie(mark, marked_at) = std::pair(change.price, at);
  repricing_ = change.reprices && !repricing_;
  if (!repricing_) rows.emplace_back(row_of(holding, mark, at));
}

void ComputedRows::update_mark(ProductId product, Price price, Time at, std::vector<Message>& rows) {
  auto& [last_price, last_price_at] = marks_[product];
  if (at < last_price_at || price == last_price) return;
  last_price = price;
  last_price_at = at;
  for (const std::size_t index : by_product_[product])
    if (!lots_.lots(product, holdings_[index].subscription).empty()) rows.emplace_back(row_of(holdings_[index], price, at));
}

PnlUpdated ComputedRows::row_of(const Holding& holding, Price mark, Time at) const {
  const Lots& lots = lots_.lots(holding.product, holding.subscription);
  const Multiplier multiplier = lots_.multiplier(holding.product);
  const Money unrealized = notional(mark, position_of(lots), multiplier) - cost_basis(lots, multiplier);
  return {holding.subscription, holding.investor,
          holding.source,       holding.product,
          position_of(lots),    mark,
          holding.realized,     unrealized,
          holding.fees,         at};
}

}  // namespace tally
