// Reduces bars to each day's closing prices (marks), and tracks which days have yet to be recorded in the journal.
#include "node/account/marks/daily_closes.hpp"

#include "node/core/market_view.hpp"

namespace tally {
namespace {

void keep_newer_close(std::map<ProductId, ClosingMark>& marks, const ClosingMark& mark) {
  if (ClosingMark& known = marks[mark.product]; known.at <= mark.at) known = mark;
}

}  // namespace

DailyCloses::DailyCloses(Zone zone, Time start, std::span<const ProductDefined> products)
    : zone_(zone), start_(start), recorded_through_(start) {
  for (const ProductDefined& product : products) products_[product.product] = &product;
}

void DailyCloses::take(const BarObserved& bar) {
  if (!products_.contains(bar.product) || bar.closed_at <= Time{}) return;
  if (LastBar& last = last_bars_[bar.product]; last.closed_at < bar.closed_at)
    last = {bar.closed_at, bar.closed_at - bar.opened_at};
  if (const auto known = recorded_.find(bar.product); known != recorded_.end() && bar.closed_at <= known->second.at) return;
  const Time day_end{zone_.day_end(std::max(bar.closed_at + -1, start_).ns)};  // midnight belongs to the day that it ends
  keep_newer_close(unrecorded_[day_end], {bar.product, bar.close, bar.closed_at});
}

void DailyCloses::take(const ClosingMarksRecorded& recorded) {
  for (const ClosingMark& mark : recorded.marks)
    if (products_.contains(mark.product)) keep_newer_close(recorded_, mark);
  unrecorded_.erase(recorded.day_end);
  recorded_through_ = std::max(recorded_through_, recorded.day_end);
}

Time DailyCloses::next_day_end() const {
  const Time next{zone_.day_end(recorded_through_.ns)};
  return unrecorded_.empty() ? next : std::min(next, unrecorded_.begin()->first);
}

ClosingMarksRecorded DailyCloses::marks_at(Time day_end) const {
  Marks marks = recorded_;
  std::erase_if(marks, [day_end](const auto& mark) { return mark.second.at > day_end; });
  if (const auto day = unrecorded_.find(day_end); day != unrecorded_.end())
    for (const auto& [product, mark] : day->second) keep_newer_close(marks, mark);
  ClosingMarksRecorded close{day_end, {}};
  for (const auto& [product, mark] : marks) {
    close.marks.push_back(mark);
    const ProductDefined& terms = *products_.at(product);
    if (const auto rate = marks.find(terms.rate_product); rate != marks.end() && rate->second.price > Price{})
      close.marks.back().rate = ExchangeRate{exchange_rate_of(rate->second.price, terms.rate_inverted), "close", rate->second.at};
  }
  return close;
}

}  // namespace tally
