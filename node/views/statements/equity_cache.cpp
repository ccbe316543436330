// Saves and restores an EquityHistory in the journal's cache, so that after a restart the console reads only new entries and
// bars.
#include "node/views/statements/equity_history.hpp"
#include "node/storage/stored_forms.hpp"
#include "persistence/wire.hpp"

namespace tally {
namespace {

constexpr std::size_t cached_valuations_max = 1'500'000;  // about 50 MiB

// Stored in front of the history's Boost.Describe members.
struct EquityCacheHead {
  PriceProgress prices;
  LotLedger::State lots;
  LateAmountsState late;
};
BOOST_DESCRIBE_STRUCT(EquityCacheHead, (), (prices, lots, late))

ReportCache equity_cache(const ReportSource& source, const ClockHistory& clock, const ValueDates& dates) {
  std::string name = "equity-history/5/" + std::string(wire::text_of(store_state(clock.corrections)));
  kept_fold::add_layout<EquityCacheHead>(name);
  kept_fold::add_layout<EquityHistory>(name);
  return {source, name, dates};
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
  equity_cache(source, clock_history_, value_dates_).resume([&](const kept_fold::Row& row) {
    if (EquityHistory trial; !prices_.resume(read_equity_cache(row.state, trial).prices, *source.journal, source.account))
      return false;
    EquityCacheHead head = read_equity_cache(row.state, *this);
    lots_.restore(head.lots);
    late_.restore(std::move(head.late));
    samples_.set_zone(account_zone(books_));
    for (std::size_t index = 0; index < all_.size(); ++index) subscribe_to_restatements(index);
    return true;
  });
}

void EquityHistory::save(const ReportSource& source, const ReportSlots& slots) const {
  if (slots.empty() || books_.offset == 0 || samples_.all().size() * all_.size() > cached_valuations_max) return;
  StoreWriter out;
  stored::store(EquityCacheHead{prices_.progress(), lots_.state(), late_.state()}, out);
  stored::store(*this, out);
  kept_fold::Row row{std::max(books_.offset, prices_.progress().closes_read), {}};  // closing marks are read ahead
  out.append_to(row.state);
  equity_cache(source, clock_history_, value_dates_).save(slots, started_at_, now_, row);
}

}  // namespace tally
