// A PeriodLedger's state at the end of a closed period, in the journal's cache. The state depends only on what that close has
// recorded, so a report gives the same bytes with and without it.
#include <algorithm>

#include "node/statements/period_ledger.hpp"
#include "node/storage/cached_fold.hpp"
#include "persistence/sha256.hpp"

namespace tally {
namespace {

constexpr std::size_t cached_closes_max = 13;  // a year's report starts twelve closes back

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

// A node accepts cache rows of a limited size from its readers. Row 0 has the size and hash of the state, and the others its
// parts.
class CachedClose {
 public:
  CachedClose(const ReportSource& source, std::size_t number, const ClosedPeriod& period, const std::string& time_zone)
      : source_(source),
        slot_(number % cached_closes_max),
        offset_(period.command),
        version_("/1/" + period.closed.seal.root + time_zone) {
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

bool PeriodLedger::resume_from(std::size_t number) {
  const ClosedPeriod& period = earlier_[number];
  std::optional<StateAtClose> cached;
  try {
    cached = CachedClose(source_, number, period, seal_.time_zone).read();
  } catch (const StoredError&) {  // written by another version
    return false;
  }
  if (!cached) return false;
  StateAtClose& state = *cached;
  books_ = std::move(state.books);
  lots_.restore(state.lots);
  late_.restore(std::move(state.late));
  investors_ = {state.investors.begin(), state.investors.end()};
  account_ = std::move(state.account);
  held_ = std::move(state.held);
  shortfalls_ = std::move(state.shortfalls);
  now_ = data_end_ = state.now;
  year_from_ = state.year_from;
  next_entry_ = state.next_entry;
  pulled_ = std::move(state.pulled);
  next_boundary_ = period.closed.seal.to;
  prices_.replay(now_);
  if (prices_.skip_to(state.tape)) cached_end_ = next_boundary_;
  return true;
}

void PeriodLedger::cache_close(std::size_t number) {
  const ClosedPeriod& period = earlier_[number];
  const StateAtClose state{books_,
                           lots_.state(),
                           {investors_.begin(), investors_.end()},
                           account_,
                           held_,
                           shortfalls_,
                           now_,
                           year_from_,
                           next_entry_,
                           pulled_,
                           prices_.tape_position(period.closed.seal.to),
                           late_.state()};
  CachedClose(source_, number, period, seal_.time_zone).write(state);
}

}  // namespace tally
