// A PeriodLedger's state at the end of a closed period, in the journal's cache. The state depends only on what that close has
// recorded, so a report gives the same bytes with and without it.
#include <algorithm>

#include "node/statements/period_ledger.hpp"
#include "node/storage/cached_fold.hpp"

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
};
BOOST_DESCRIBE_STRUCT(StateAtClose, (),
                      (books, lots, investors, account, held, shortfalls, now, year_from, next_entry, pulled, tape))

std::string close_cache_name(std::size_t number, const ClosedPeriod& period, const std::string& time_zone) {
  std::string name = "close" + std::to_string(number % cached_closes_max) + "/1/" + period.closed.seal.root + time_zone;
  kept_fold::add_layout<StateAtClose>(name);
  return name;
}

}  // namespace

bool PeriodLedger::resume_from(std::size_t number) {
  const ClosedPeriod& period = earlier_[number];
  const auto row = kept_fold::find(*source_.journal, source_.account, close_cache_name(number, period, seal_.time_zone));
  if (!row) return false;
  StateAtClose state;
  try {
    state = read_state<StateAtClose>(row->state);
  } catch (const StoredError&) {  // written by another version
    return false;
  }
  books_ = std::move(state.books);
  lots_.restore(state.lots);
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
  const StateAtClose state{
      books_,      lots_.state(), {investors_.begin(), investors_.end()},      account_, held_, shortfalls_, now_, year_from_,
      next_entry_, pulled_,       prices_.tape_position(period.closed.seal.to)};
  kept_fold::keep(*source_.journal, source_.account, close_cache_name(number, period, seal_.time_zone),
                  {period.command, store_state(state)});
}

}  // namespace tally
