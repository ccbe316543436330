// Caches the state of a PeriodLedger, so that a statement need not replay the whole journal. There are two caches:
// - The state at the end of each closed period. It depends only on that close and on the value dates before it, so a report is
//   identical with and without it.
// - The "running" state, for returns since inception. It is used only if no later booking has changed its past.
#include <algorithm>

#include "node/views/statements/period_ledger.hpp"
#include "persistence/wire.hpp"
#include "persistence/sha256.hpp"

namespace tally {

struct StateAtClose {
  AccountBooks books;
  LotLedger::State lots;
  std::map<InvestorId, PeriodBook> investors;
  PeriodBook account;
  std::map<ProductId, int> held;
  OpenShortfalls shortfalls;
  Time now;
  Time year_from;
  Offset next_entry = 1;
  std::set<std::pair<Offset, std::size_t>> pulled;
  ValuationPrices::TapePosition tape;
  LateAmountsState late;
};
BOOST_DESCRIBE_STRUCT(StateAtClose, (),
                      (books, lots, investors, account, held, shortfalls, now, year_from, next_entry, pulled, tape, late))

namespace {

constexpr std::size_t cached_closes_max = 13;  // a year's report starts twelve closes back

struct RunningReturns {
  StateAtClose ledger;
  PriceProgress prices;
  Offset horizon = 0;
  Time next_boundary;
  Time priced_at;
};
BOOST_DESCRIBE_STRUCT(RunningReturns, (), (ledger, prices, horizon, next_boundary, priced_at))

// A cached StateAtClose, split over several rows because a node limits the size of the cache rows that readers send. Row 0 has
// the size and hash of the state, and the other rows have its parts.
class CachedClose {
 public:
  CachedClose(const ReportSource& source, std::size_t number, const ClosedPeriod& period, const std::string& version)
      : source_(source),
        slot_(number % cached_closes_max),
        offset_(period.command),
        version_("/1/" + period.closed.seal.root + version) {
    kept_fold::add_layout<StateAtClose>(version_);
  }

  std::optional<StateAtClose> read() const {
    const auto head = kept_fold::find(*source_.journal, source_.account, row_name(0));
    if (!head) return std::nullopt;
    const auto [size, hash] = read_state<Head>(head->state);
    Bytes bytes;
    for (std::size_t at = 0; at < size; at += part_bytes) {
      const auto part = kept_fold::find(*source_.journal, source_.account, row_name(1 + at / part_bytes));
      if (!part) return std::nullopt;
      bytes.insert(bytes.end(), part->state.begin(), part->state.end());
    }
    return state_hash(bytes) == hash ? std::optional(read_state<StateAtClose>(bytes)) : std::nullopt;
  }

  void write(const StateAtClose& state) const {
    const Bytes bytes = store_state(state);
    for (std::size_t at = 0; at < bytes.size(); at += part_bytes) {
      const auto part = std::span(bytes).subspan(at, std::min(part_bytes, bytes.size() - at));
      kept_fold::keep(*source_.journal, source_.account, row_name(1 + at / part_bytes), {offset_, {part.begin(), part.end()}});
    }
    kept_fold::keep(*source_.journal, source_.account, row_name(0),
                    {offset_, store_state(Head(bytes.size(), state_hash(bytes)))});
  }

 private:
  using Head = std::pair<std::uint64_t, std::uint64_t>;
  static constexpr std::size_t part_bytes = 300'000;

  std::string row_name(std::size_t row) const { return "close" + std::to_string(slot_) + '.' + std::to_string(row) + version_; }

  const ReportSource& source_;
  std::size_t slot_;
  Offset offset_;
  std::string version_;
};

}  // namespace

// The version includes the number of value dates, because a new one needs a valuation that the cached state lacks.
std::string PeriodLedger::cache_version(Time until) const {
  std::size_t count = 0;
  for_each_value_date(latest_books_.value_dates, last_entry_to_read_, start_, start_, until,
                      [&count](Time, InvestorId) { ++count; });
  return seal_.time_zone + ':' + std::to_string(count) + ':' + std::to_string(seal_.layout);
}

bool PeriodLedger::resume_from(std::size_t number) {
  const ClosedPeriod& period = closed_periods_[number];
  std::optional<StateAtClose> cached;
  try {
    cached = CachedClose(source_, number, period, cache_version(period.closed.seal.to)).read();
  } catch (const StoredError&) {  // written by another version
    return false;
  }
  if (!cached) return false;
  next_boundary_ = period.closed.seal.to;
  if (prices_.skip_to(cached->tape)) cached_end_ = next_boundary_;
  restore(*std::move(cached));
  return true;
}

void PeriodLedger::restore(StateAtClose&& state) {
  books_ = std::move(state.books);
  lots_.restore(state.lots);
  late_.restore(std::move(state.late));
  investors_ = {state.investors.begin(), state.investors.end()};
  account_ = std::move(state.account);
  open_position_counts_ = std::move(state.held);
  shortfalls_ = std::move(state.shortfalls);
  now_ = data_end_ = state.now;
  year_from_ = state.year_from;
  next_entry_ = state.next_entry;
  applied_early_ = std::move(state.pulled);
  prices_.replay(now_);
}

StateAtClose PeriodLedger::state() const {
  return {books_,
          lots_.state(),
          {investors_.begin(), investors_.end()},
          account_,
          open_position_counts_,
          shortfalls_,
          now_,
          year_from_,
          next_entry_,
          applied_early_,
          {},
          late_.state()};
}

void PeriodLedger::cache_close(std::size_t number) {
  const ClosedPeriod& period = closed_periods_[number];
  StateAtClose at_close = state();
  at_close.tape = prices_.tape_position(period.closed.seal.to);
  CachedClose(source_, number, period, cache_version(period.closed.seal.to)).write(at_close);
}

// The name changes with each period close, stock split and clock correction, because these change earlier valuations.
std::string PeriodLedger::running_cache_name() const {
  if (request_.purpose != LedgerPurpose::returns || request_.period != "all" || source_.journal_directory.empty() ||
      source_.venue_down)
    return {};
  Offset changed_at = closed_periods_.empty() ? 0 : closed_periods_.back().command;
  for (const auto& [product, bookings] :
       latest_books_.splits.empty() ? SplitBookings() : split_bookings(*source_.journal, source_.account))
    for (const auto& [split, entry] : bookings)
      if (entry <= last_entry_to_read_) changed_at = std::max(changed_at, entry);
  std::string name = "returns/3/" + std::to_string(changed_at) + '/' + std::to_string(start_.ns) + '/' + seal_.time_zone;
  name += wire::text_of(store_state(latest_books_.clock.corrections));
  kept_fold::add_layout<RunningReturns>(name);
  return name;
}

bool PeriodLedger::resume_running() {
  const std::string name = running_cache_name();
  const auto try_restore = [this](const kept_fold::Row& row) {
    return row.offset <= last_entry_to_read_ && restore_running(row);
  };
  return !name.empty() && ReportCache{source_, name, latest_books_.value_dates}.resume(try_restore);
}

bool PeriodLedger::restore_running(const kept_fold::Row& row) {
  auto cached = read_state<RunningReturns>(row.state);
  if (!prices_.resume(std::move(cached.prices), *source_.journal, source_.account)) return false;
  const auto extended = [&](Offset horizon) { return horizon == row.offset ? last_entry_to_read_ : horizon; };
  const auto extend = [&](auto& all) {
    for (auto& [subject, series] : all)
      for (PastPrice& point : series.points) point.horizon = extended(point.horizon);
  };
  extend(cached.ledger.late.prices);
  extend(cached.ledger.late.rates);
  prices_.set_horizon(extended(cached.horizon));
  restore(std::move(cached.ledger));
  next_boundary_ = cached.next_boundary;
  priced_at_ = cached.priced_at;
  resumed_at_ = next_entry_ + prices_.progress().tape_next;
  return true;
}

void PeriodLedger::cache_running() {
  if (running_cache_name().empty() || next_entry_ != last_entry_to_read_ + 1) return;
  prices_.bars_end(now_);
  const PriceProgress& prices = prices_.progress();
  if (next_entry_ + prices.tape_next < resumed_at_ + kept_fold::worth_keeping) return;
  if (prices.awaits_bars() && now_ < prices.valued_at + price_delay_ns) return;
  save_running({newest_report_slot});
}

// No checkpoint is needed up to the last period close, because the cached states at the closes serve that purpose.
void PeriodLedger::cache_checkpoint(Time next) {
  if (next_entry_ + prices_.progress().tape_next < kept_fold::worth_keeping) return;
  if (!closed_periods_.empty() && next_entry_ <= closed_periods_.back().command) return;
  if (const ReportSlots slots = checkpoint_slots(now_, next, latest_books_.at); !slots.empty()) save_running(slots);
}

void PeriodLedger::save_running(const ReportSlots& slots) {
  const ReportCache cache{source_, running_cache_name(), latest_books_.value_dates};
  if (cache.name.empty() || awaits_accruals_) return;
  const RunningReturns running{state(), prices_.progress(), prices_.horizon(), next_boundary_, priced_at_};
  cache.save(slots, start_, now_, {last_entry_to_read_, store_state(running)});
}

}  // namespace tally
