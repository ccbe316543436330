// Produces the rows of the indicator tables from the venue's recorded bars (the tape). The first call resumes from a cached
// state, and later calls process only new bars. `latest_` selects the table of latest values instead of the history.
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
  const bool has_begun = next_ > 1 || last_ > 0;
  if (bars_.was_replaced()) next_ = 1;
  if (has_begun)
    advance(tape, visit);
  else if (latest_)
    begin<NoHistory>(opened, tape, "indicators/2", {}, visit);
  else
    begin(opened, tape, "indicator_history/1", newest_rows<tables::IndicatorHistory>(), visit);
}

Offset IndicatorSource::advance(BarTape& tape, const Visit& visit) {
  const Offset before = next_;
  std::vector<tables::Change> changes;
  next_ = read_tape(tape, next_, [&](const Entry& entry) {
    changes.clear();
    last_ = entry.offset;
    for (const Event& event : entry.events)
      if (const auto* bar = std::get_if<BarObserved>(&event.body)) tables_.take(*bar, changes, entry.at);
    for (const tables::Change& change : changes) {
      if (const auto* row = std::get_if<tables::IndicatorLatest>(&change.row); row && latest_)
        newest_.insert_or_assign({row->symbol, row->timeframe, row->indicator}, *row);
      visit(change);
    }
  });
  return next_ - before;
}

template <class R>
void IndicatorSource::begin(const OpenedJournal& opened, BarTape& tape, const char* name, const NewestRows<R>& newest,
                            const Visit& visit) {
  const auto resume = [&](const CachedIndicatorState& cached) {
    IndicatorTables resumed(settings_);
    try {
      resumed.resume(cached.tables);
    } catch (const indicators::StateError& error) {
      throw StoredError(error.what());
    }
    tables_ = std::move(resumed);
    next_ = cached.bars.next;
    last_ = cached.bars.last;
    for (const tables::IndicatorLatest& row : cached.rows) {
      newest_.emplace(std::tuple(row.symbol, row.timeframe, row.indicator), row);
      visit({tables::Change::What::upserted, row});
    }
  };
  const auto state = [&] {
    CachedIndicatorState cached{place_in(tape, next_, last_), tables_.state(), {}};
    for (const auto& [key, row] : newest_) cached.rows.push_back(row);
    return cached;
  };
  read_bar_table<CachedIndicatorState>(
      opened, bars_, tape, name, settings_, newest, visit, resume, [&](const Visit& take) { return advance(tape, take); }, state);
}

}  // namespace tally
