// Produces the rows of the indicator tables from the venue's recorded bars (the tape). The first call resumes from a cached
// state, and later calls process only new bars.
#include "node/views/indicator_source.hpp"

namespace tally {
namespace {

struct CachedIndicatorState {
  BarsPlace bars;
  std::string tables;
  std::vector<tables::IndicatorLatest> rows;
};
BOOST_DESCRIBE_STRUCT(CachedIndicatorState, (), (bars, tables, rows))

}  // namespace

void IndicatorSource::catch_up(const OpenedJournal& opened, const Visit& visit) {
  BarTape& tape = bars_.upto_now(opened);
  const bool has_begun = next_offset_ > 1 || last_offset_ > 0;
  if (bars_.was_replaced()) next_offset_ = 1;
  if (has_begun)
    advance(tape, visit);
  else if (latest_only_)
    start_from_cache<NoHistory>(opened, tape, "indicators/2", {}, visit);
  else
    start_from_cache(opened, tape, "indicator_history/1", newest_rows<tables::IndicatorHistory>(), visit);
}

Offset IndicatorSource::advance(BarTape& tape, const Visit& visit) {
  const Offset before = next_offset_;
  std::vector<tables::Change> changes;
  next_offset_ = read_tape(tape, next_offset_, [&](const Entry& entry) {
    changes.clear();
    last_offset_ = entry.offset;
    for (const Event& event : entry.events)
      if (const auto* bar = get_if<BarObserved>(&event.body)) tables_.take(*bar, changes, entry.at);
    for (const tables::Change& change : changes) {
      if (const auto* row = std::get_if<tables::IndicatorLatest>(&change.row); row && latest_only_)
        latest_rows_.insert_or_assign({row->symbol, row->timeframe, row->indicator}, *row);
      visit(change);
    }
  });
  return next_offset_ - before;
}

template <class R>
void IndicatorSource::start_from_cache(const OpenedJournal& opened, BarTape& tape, const char* name, const NewestRows<R>& newest,
                                       const Visit& visit) {
  const auto resume = [&](const CachedIndicatorState& cached) {
    IndicatorTables resumed(settings_);
    try {
      resumed.resume(cached.tables);
    } catch (const indicators::StateError& error) {
      throw StoredError(error.what());
    }
    tables_ = std::move(resumed);
    next_offset_ = cached.bars.next;
    last_offset_ = cached.bars.last;
    for (const tables::IndicatorLatest& row : cached.rows) {
      latest_rows_.emplace(std::tuple(row.symbol, row.timeframe, row.indicator), row);
      visit({tables::Change::What::upserted, row});
    }
  };
  const auto state = [&] {
    CachedIndicatorState cached{place_in(tape, next_offset_, last_offset_), tables_.state(), {}};
    for (const auto& [key, row] : latest_rows_) cached.rows.push_back(row);
    return cached;
  };
  read_bar_table<CachedIndicatorState>(
      opened, bars_, tape, name, settings_, newest, visit, resume, [&](const Visit& emit) { return advance(tape, emit); }, state);
}

}  // namespace tally
