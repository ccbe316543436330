// An EquityHistory in a file of the journal's cache, so that the console reads only the newest entries and bars after a start.
#include "node/statements/equity_history.hpp"
#include "node/storage/cached_rows.hpp"
#include "node/storage/stored_forms.hpp"
#include "persistence/sha256.hpp"

namespace tally {
namespace {

constexpr std::size_t cached_valuations_max = 1'500'000;  // about 50 MiB

// It precedes the described members of the history.
struct EquityCacheHead {
  PriceProgress prices;
  LotLedger::State lots;
  LateAmountsState late;
};
BOOST_DESCRIBE_STRUCT(EquityCacheHead, (), (prices, lots, late))

CachedRows equity_cache_file(const ReportSource& source, const ClockHistory& clock, const ValueDates& dates) {
  std::string name = "equity-history/1/" + std::string(wire::text_of(store_state(clock.corrections)));
  name += std::to_string(state_hash(store_state(dates)));
  kept_fold::add_layout<EquityCacheHead>(name);
  kept_fold::add_layout<EquityHistory>(name);
  return {source.journal_directory, source.account, name};
}

EquityCacheHead read_equity_cache(const Bytes& bytes, EquityHistory& history) {
  StoreReader in(bytes);
  auto head = stored::read_new<EquityCacheHead>(in);
  stored::read(in, history);
  in.finish();
  return head;
}

}  // namespace

void EquityHistory::resume(const ReportSource& source) {
  const auto row = equity_cache_file(source, clock_history_, value_dates_).end(*source.journal);
  if (!row) return;
  try {
    EquityHistory trial;
    if (!prices_.resume(read_equity_cache(row->state, trial).prices, *source.journal, source.account)) return;
  } catch (const StoredError&) {  // written by another version
    return;
  }
  EquityCacheHead head = read_equity_cache(row->state, *this);
  lots_.restore(head.lots);
  late_.restore(std::move(head.late));
  samples_.set_zone(account_zone(books_));
  for (std::size_t index = 0; index < all_.size(); ++index) watch_book(index);
}

void EquityHistory::save(const ReportSource& source) const {
  if (books_.offset == 0 || samples_.all().size() * all_.size() > cached_valuations_max) return;
  CachedRows file = equity_cache_file(source, clock_history_, value_dates_);
  if (!file.begin_anew()) return;
  StoreWriter out;
  stored::store(EquityCacheHead{prices_.progress(), lots_.state(), late_.state()}, out);
  stored::store(*this, out);
  kept_fold::Row row{books_.offset, {}};
  out.append_to(row.state);
  file.finish(*source.journal, row);
}

}  // namespace tally
