// Produces the rows of the price history table from the venue's recorded bars (the tape). The first call resumes from a cached
// state, and later calls process only new bars.
#include "node/views/price_source.hpp"

#include "files/wall_time.hpp"
#include "node/views/indicator_tables/price_table.hpp"
#include "strategy/indicators/state.hpp"

namespace tally {
namespace {

struct CachedPrices {
  BarsPlace bars;
  std::string table;
};
BOOST_DESCRIBE_STRUCT(CachedPrices, (), (bars, table))

class PriceSource final : public TableSource {
 public:
  PriceSource(const Profile& profile, VenueBars bars)
      : settings_(profile.prices_timeframe + '/' + std::to_string(profile.price_freshness_ns)),
        live_clock_(profile.clock == ClockChoice::live),
        bars_(std::move(bars)),
        table_(profile.prices_timeframe) {
    table_.limit_staleness(profile.price_freshness_ns);
  }

  void catch_up(const OpenedJournal& opened, const Visit& visit) override {
    const Time began = wall_time();
    BarTape& tape = bars_.upto_now(opened);
    const bool has_begun = next_ > 1 || last_ > 0;
    if (bars_.was_replaced()) next_ = 1;
    if (has_begun)
      advance(tape, visit);
    else
      begin(opened, tape, visit);
    if (live_clock_) append(table_.advance_to(began), visit);  // depends on the clock, so it is not cached
  }

 private:
  static void append(const std::vector<tables::Price1mHistory>& rows, const Visit& visit) {
    for (const tables::Price1mHistory& row : rows) visit({tables::Change::What::appended, row});
  }

  Offset advance(BarTape& tape, const Visit& visit) {
    const Offset before = next_;
    next_ = read_tape(tape, next_, [&](const Entry& entry) {
      last_ = entry.offset;
      append(table_.advance_to(entry.at), visit);
      for (const Event& event : entry.events)
        if (const auto* bar = get_if<BarObserved>(&event.body)) append(table_.take(*bar), visit);
    });
    return next_ - before;
  }

  void resume(const CachedPrices& cached) try {
    PriceTable resumed = table_;
    resumed.resume(cached.table);
    table_ = std::move(resumed);
    next_ = cached.bars.next;
    last_ = cached.bars.last;
  } catch (const indicators::StateError& error) {
    throw StoredError(error.what());
  }

  void begin(const OpenedJournal& opened, BarTape& tape, const Visit& visit) {
    const auto state = [&] { return CachedPrices{place_in(tape, next_, last_), table_.state()}; };
    read_bar_table<CachedPrices>(
        opened, bars_, tape, "price_1m_history/1", settings_, newest_rows<tables::Price1mHistory>(), visit,
        [&](const CachedPrices& cached) { resume(cached); }, [&](const Visit& take) { return advance(tape, take); }, state);
  }

  const std::string settings_;
  const bool live_clock_;
  VenueBars bars_;
  PriceTable table_;
  Offset next_ = 1;
  Offset last_ = 0;
};

}  // namespace

std::unique_ptr<TableSource> price_source(const Profile& profile, VenueBars bars) {
  return std::make_unique<PriceSource>(profile, std::move(bars));
}

}  // namespace tally
