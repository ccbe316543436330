#include "node/views/indicator_tables/indicator_tables.hpp"

#include <cmath>

#include "strategy/indicators/number_text.hpp"
#include "strategy/engine/anchor_bars.hpp"

namespace tally {

IndicatorTables::IndicatorTables(const std::vector<IndicatorSetting>& settings) {
  for (const IndicatorSetting& setting : settings) {
    const bars::Timeframe timeframe = bars::Timeframe::parse(setting.bars);
    Series& series = series_.emplace_back(Series{setting.product, setting.bars, timeframe, Coarsener(timeframe), {}});
    for (const std::string& text : setting.specs) {
      const indicators::Spec spec = indicators::Spec::parse(text);
      One& one = series.all.emplace_back(One{spec.make(), {}});
      for (std::string& column : spec.columns()) one.columns.push_back({std::move(column), spec.kind().id()});
    }
  }
}

void IndicatorTables::take(const BarObserved& bar, std::vector<tables::Change>& out, std::optional<Time> recorded) {
  for (Series& series : series_) {
    if (series.product != bar.product) continue;
    const bars::Bucket bucket = series.timeframe.bucket_of(bar.opened_at.ns);
    if (bar.closed_at.ns > bucket.end) continue;   // longer than what is asked for
    const Coarsener::Finer finer{bar.opened_at.ns, bar.open, bar.high, bar.low, bar.close, bar.volume};
    if (const auto ended = series.bars.add(finer)) update(series, *ended, recorded, out);
    if (const auto ended = series.bars.pass(bar.closed_at.ns)) update(series, *ended, recorded, out);
  }
}

template <class Self, class Visitor>
void IndicatorTables::fields(Self& self, Visitor& visit) {
  for (auto& series : self.series_) {
    visit(series.bars);
    for (auto& one : series.all) {
      if constexpr (Visitor::reads) one.indicator->read_state(visit);
      else one.indicator->write_state(visit);
    }
  }
}

std::string IndicatorTables::state() const {
  indicators::StateWriter state;
  fields(*this, state);
  return state.take();
}

void IndicatorTables::resume(std::string_view bytes) {
  indicators::StateReader state(bytes);
  fields(*this, state);
  state.finish();
}

void IndicatorTables::update(Series& series, const Coarsener::Coarser& bar, std::optional<Time> recorded,
                             std::vector<tables::Change>& out) {
  using What = tables::Change::What;
  const BarObserved as_seen{series.product,      bar.open, bar.high, bar.low, bar.close, bar.volume, Time{bar.bucket.start},
                            Time{bar.bucket.end}};
  const indicators::Bar numbers = strategy::anchor_bar_of(as_seen, 0).bar;
  for (One& one : series.all) {
    one.indicator->update(numbers);
    const auto values = one.indicator->values();
    for (std::size_t i = 0; i < values.size(); ++i) {
      if (!std::isfinite(values[i])) continue;
      const Column& column = one.columns[i];
      const std::string text = indicators::number_text(values[i]);
      const Time closed = as_seen.closed_at;
      out.push_back({What::appended,
                     tables::IndicatorHistory{series.product, series.timeframe_text, column.name, column.version, closed, text,
                                              closed, bar.final, recorded, column.version}});
      out.push_back({What::upserted,
                     tables::IndicatorLatest{series.product, series.timeframe_text, column.name, column.version, closed, text,
                                             closed, bar.final, recorded, column.version}});
    }
  }
}

}  // namespace tally
