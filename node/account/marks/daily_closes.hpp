// Reduces bars to each day's closing marks. It does no I/O.
//
// Days are handed out in order, each with the last close of every product. A bar that arrives after its day was recorded makes
// that day due again.
#pragma once

#include <map>
#include <span>

#include "market/market_data/market_hours.hpp"
#include "market/calendar/zone.hpp"
#include "messages/configuration.hpp"

namespace tally {

class DailyCloses {
 public:
  // The days up to `start` need no marks. `products` outlives this object.
  DailyCloses(Zone zone, Time start, std::span<const ProductDefined> products);

  void take(const BarObserved& bar);
  void take(const ClosingMarksRecorded& recorded);

  Time recorded_through() const { return recorded_through_; }
  Time next_day_end() const;
  ClosingMarksRecorded marks_at(Time day_end) const;
  const std::map<ProductId, LastBar>& last_bars() const { return last_bars_; }

 private:
  using Marks = std::map<ProductId, ClosingMark>;

  Zone zone_;
  Time start_;
  Time recorded_through_;
  std::map<ProductId, const ProductDefined*> products_;
  Marks recorded_;
  std::map<Time, Marks> unrecorded_;  // by the day's end
  std::map<ProductId, LastBar> last_bars_;
};

}  // namespace tally
