// PeriodLedger builds all investors' books for one reporting period in a single pass over the journal. period_folds.cpp books
// each event, and period_statement.cpp turns the result into statements.
//
// `index` is the account's books as of the end of the journal. A period's seal records its bounds, its last journal entry and its
// layout, which is the version of the statement format.
#include "node/views/statements/period_ledger.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <utility>

#include "market/lots/ledger_changes.hpp"
#include "market/boundary/possible.hpp"
#include "messages/hex.hpp"
#include "messages/json.hpp"
#include "node/core/failure.hpp"
#include "node/core/trade_origins.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/views/statements/fee_steps.hpp"
#include "persistence/sha256.hpp"
#include "node/views/statements/accrual_window.hpp"

namespace tally {
namespace {

constexpr std::size_t ledger_read_count = 256;
constexpr std::int64_t zone_shift_max_ns = 26 * 3'600 * ns_per_s;
// A close records at most this many bars for deposits and charts. Further valuations use the account's own marks.
constexpr std::size_t earlier_bars_max = 2'000;
constexpr std::size_t optional_bars_max = 5'000;

// Calls visit(entry) for the entries from `next` to `last`, until it returns false.
template <class Visit>
void read_entries_while(const ReportSource& source, Offset next, Offset last, Visit visit) {
  while (next <= last) {
    const auto entries = source.journal->read(source.account, next, std::min<Offset>(ledger_read_count, last - next + 1));
    if (entries.empty()) return;
    for (const EntryPtr& entry : entries)
      if (!visit(*entry)) return;
    next = entries.back()->offset + 1;
  }
}

std::vector<ClosedPeriod> periods_through(const AccountBooks& index, const ClosedPeriod* last) {
  return {index.periods.data(), last ? last + 1 : index.periods.data() + index.periods.size()};
}

std::vector<ValuationPrice> recorded_prices(const ReportSource& source, const std::vector<ClosedPeriod>& periods,
                                            std::map<Time, Offset>& read_through) {
  std::vector<ValuationPrice> prices;
  for (const ClosedPeriod& period : periods) {
    const ClosePeriod command = close_command_of(source, period);
    prices.insert(prices.end(), command.prices.begin(), command.prices.end());
    read_through[command.seal.to] = command.read_through;
  }
  return prices;
}

// Whether the account was a paper account as of entry `last`. Later entries are ignored, because they must not change a sealed
// statement. An account that has used only the built-in exchange has no recorded connection.
bool is_paper_through(const ReportSource& source, Offset last) {
  using History = std::pair<TradeOrigins, std::vector<Offset>>;  // the offsets at which the result flipped
  const auto history =
      folded<History>(*source.journal, source.account, "paper-history/1", [](History& state, const Entry& entry) {
        auto& [origins, changes] = state;
        for (const Event& event : entry.events) origins.fold(event.body);
        const bool paper = !origins.real && (origins.connection ? origins.connection->simulated : !origins.unclassified_fills);
        if (paper != (changes.size() % 2 == 0)) changes.push_back(entry.offset);
      });
  return std::ranges::count_if(history.second, [&](Offset change) { return change <= last; }) % 2 == 0;
}

PeriodSeal open_seal(const AccountBooks& index, const PeriodRequest& request) {
  const ReportPeriod period = resolve_period(index, request.period);
  return {period.label, account_zone(index).name(), period.from, period.to, 0, {}, request.layout, request.note, {}};
}

}  // namespace

Zone account_zone(const AccountBooks& index) { return Zone(index.account.time_zone.empty() ? "UTC" : index.account.time_zone); }

const ClosedPeriod* find_closed(const AccountBooks& index, std::string_view label) {
  const auto found =
      std::ranges::find_if(index.periods, [&](const ClosedPeriod& one) { return one.closed.seal.period == label; });
  return found == index.periods.end() ? nullptr : &*found;
}

// If the account's time zone has changed, a period still begins where the closed one before it ended.
ReportPeriod resolve_period(const AccountBooks& index, std::string_view text) {
  ReportPeriod period = report_period(text, account_zone(index));
  if (!period.closable) return period;
  for (const ClosedPeriod& one : index.periods)
    for (Time* bound : {&period.from, &period.to})
      if (std::abs(*bound - one.closed.seal.to) <= zone_shift_max_ns) *bound = one.closed.seal.to;
  return period;
}

ClosePeriod close_command_of(const ReportSource& source, const ClosedPeriod& closed) {
  if (closed.command > 0)
    for (const EntryPtr& entry : source.journal->read(source.account, closed.command, 1))
      for (const Event& event : entry->events)
        if (const auto* command = std::get_if<ClosePeriod>(&event.body); command && command->seal == closed.closed.seal)
          return *command;
  throw Damaged("the command that closed " + closed.closed.seal.period + " is not in the journal. Run `tally journal verify`");
}

std::uint16_t layout_at(std::span<const ClosedPeriod> periods, Time day_end) {
  std::uint16_t layout = statement_layout;
  for (const ClosedPeriod& one : periods)
    if (day_end <= one.closed.seal.to) layout = std::min(layout, one.closed.seal.layout);
  return layout;
}

Time BookingClock::advance(const Entry& entry) {
  for (; passed_ < periods_.size() && entry.offset > periods_[passed_].closed.seal.last_entry; ++passed_)
    now_ = std::max(now_, periods_[passed_].closed.seal.to);
  if (!boundary::is_future(entry.at, entry.recorded_at)) now_ = std::max(now_, corrected_time(corrections_, entry));
  return now_;
}

PeriodLedger::PeriodLedger(const ReportSource& source, const AccountBooks& index, const PeriodRequest& request)
    : source_(source),
      index_(index),
      request_(request),
      closed_(find_closed(index, request.period)),
      earlier_(periods_through(index, closed_)),
      through_(index.offset),
      seal_(closed_ ? closed_->closed.seal : open_seal(index, request)),
      zone_(seal_.time_zone),
      start_(index.started_at),
      prices_(books_, recorded_prices(source, earlier_, read_through_), closed_ ? nullptr : source.bars.get()),
      lots_(LotMatching::subscription, [this](const LedgerChange& change) { fold_change(change); }),
      late_(
          books_, prices_,
          [this](InvestorId investor) { return investors_.contains(investor) ? &investors_.at(investor) : nullptr; },
          seal_.layout >= 4 ? FeeIncome::cash_flow : FeeIncome::gain) {
  if (seal_.layout > statement_layout)
    throw Failure("the period " + seal_.period + " was closed by a newer version of Tallystick. Use that version to read it");
  if (start_ == Time{})
    throw BadRequest("the account has no dates yet, because it has seen no price. `tally statement` shows its present state");
  if (closed_) through_ = read_through_.at(seal_.to);
  if (seal_.from == Time{}) seal_.from = start_;
  if (seal_.to <= start_)
    throw BadRequest("the period " + seal_.period + " ends before the account's first day, " + zone_.date(start_.ns));
  now_ = year_from_ = data_end_ = start_;
  opened_ = seal_.from <= start_;
  next_boundary_ = boundary_after(start_);
  if (!is_first_layout()) start_from_last_close();
  if (!index.splits.empty()) prices_.expect_splits(*source.journal, source.account, next_entry_);
  if (!closed_) prices_.read_closing_marks(*source.journal, source.account);
  read_journal();
  cache_running();
  finish();
  if (is_first_layout()) return;
  share_shortfalls();
  read_later_bookings();
  // An investor whose only activity in the period is a backdated flow gets no statement for it.
  std::erase_if(investors_, [this](const auto& one) {
    const PeriodBook& book = one.second;
    return book.portfolio.balances.empty() && !book.flows.empty() && !index_.value_dates.empty();
  });
  if (seal_.layout >= 3 && request.purpose != LedgerPurpose::returns) paper_ = is_paper_through(source, through_);
}

// Returns since inception can start from the last close too. They need only the valuations at cash flows, which its cached state
// includes.
void PeriodLedger::start_from_last_close() {
  const Time latest = opened_ && request_.purpose == LedgerPurpose::returns ? seal_.to + -1 : seal_.from;
  for (; settled_ < earlier_.size() && earlier_[settled_].closed.seal.to <= latest; ++settled_)
    settled_end_ = earlier_[settled_].closed.seal.to;
  if (resume_running()) return;
  for (std::size_t count = settled_; count > 0; --count)
    if (resume_from(count - 1)) return;
}

// Amounts booked after the period but earned within it count towards its returns, until the period is closed.
void PeriodLedger::read_later_bookings() {
  account_.end = {{}, account_.flows.size(), seal_.to};
  for (auto& [investor, book] : investors_) book.end = {{}, book.flows.size(), seal_.to};
  const auto record_late_change = [this](const LedgerChange& change) {
    const auto book = investors_.find(change.investor);
    if (book == investors_.end() || change.cause == ChangeCause::transfer) return;
    if (change.moves_position()) book->second.flat_since.reset();
    late_.take(change, lots_.multiplier(change.product), book->second);
  };
  read_entries_while(source_, next_entry_, through_, [&](const Entry& entry) {
    for (std::size_t i = 0; i < entry.events.size(); ++i) {
      const Message& event = entry.events[i].body;
      if (pulled_.contains({entry.offset, i})) continue;
      if (std::holds_alternative<FactRecorded>(event)) books_.fold(event);
      if (const auto* flow = std::get_if<InvestorLedgerUpdated>(&event); flow && investors_.contains(flow->investor))
        for (PeriodBook* book : {&investors_.at(flow->investor), &account_}) book->restate_flow(*flow);
      late_.begin(event, entry.offset);
      for_each_ledger_change(event, record_late_change);
      late_.finish(account_);
    }
    return true;
  });
}

void PeriodLedger::read_journal() {
  BookingClock clock(now_, earlier_, index_.clock.corrections);
  read_entries_while(source_, next_entry_, through_, [&](const Entry& entry) {
    const Time at = clock.advance(entry);
    cache_checkpoint(at);
    data_end_ = std::min(at, seal_.to);
    if (!cross_boundaries(at)) return false;
    now_ = at;
    prices_.replay(at);
    books_.offset = entry.offset;
    for (std::size_t i = 0; i < entry.events.size(); ++i)
      if (pulled_.empty() || pulled_.erase({entry.offset, i}) == 0) fold(entry.events[i].body);
    revalue_flows();
    add_fee_flows();
    if (opened_ && request_.purpose != LedgerPurpose::returns) corrections_.take(entry, at);
    if (corrected_time(index_.clock.corrections, entry) != entry.at) books_.date_prices_by(at);
    next_entry_ = entry.offset + 1;
    return true;
  });
}

// Returns false once the period has ended.
bool PeriodLedger::cross_boundaries(Time until) {
  while (now_ < seal_.to && next_boundary_ <= until) {
    pass_value_dates(next_boundary_);
    cross(next_boundary_);
    next_boundary_ = boundary_after(now_);
  }
  if (now_ >= seal_.to) return false;
  pass_value_dates(until);
  return true;
}

// Records a valuation at the value date of each backdated cash flow before `until`.
void PeriodLedger::pass_value_dates(Time until) {
  for_each_value_date(index_.value_dates, through_, start_, now_, until, [this](Time at, InvestorId investor) {
    update_prices(at, false);
    late_.keep_prices(at);
    for (PeriodBook* book : {&investors_[investor], &account_}) book->add_valuation(at, next_entry_, prices_);
    now_ = at + 1;
  });
}

// Continues with bars after the last journal entry. A period that is still running ends at the last entry or bar, whichever is
// later.
void PeriodLedger::finish() {
  const bool complete = closed_ || request_.purpose == LedgerPurpose::closing;
  while (now_ < seal_.to) {
    data_end_ = std::max(data_end_, prices_.bars_end(next_boundary_));
    if (!complete && data_end_ < next_boundary_) break;
    cross_boundaries(next_boundary_);
  }
  if (now_ < seal_.to) {
    if (!opened_)
      throw BadRequest("the period " + seal_.period + " has not begun. The account's records end on " + zone_.date(data_end_.ns));
    seal_.to = now_ = data_end_;
    update_prices(now_, true);
    add_curve_points(now_);
  }
  if (closed_) return;
  seal_.last_entry = next_entry_ - 1;
  const std::string entry =
      boost::json::serialize(to_json(*source_.journal->read(source_.account, seal_.last_entry, 1).at(0), source_.account));
  seal_.entry_hash = to_hex(sha256(std::as_bytes(std::span(entry))));
}

// The next time at which all investors are valued.
Time PeriodLedger::boundary_after(Time at) const {
  const bool daily = at >= seal_.from && request_.purpose != LedgerPurpose::returns;
  Time next = std::min(daily ? Time{zone_.day_end(at.ns)} : next_month_start(at, zone_), at < seal_.from ? seal_.from : seal_.to);
  if (const auto closed_end = read_through_.upper_bound(at); closed_end != read_through_.end())
    next = std::min(next, closed_end->first);
  return next;
}

bool PeriodLedger::is_closed_end(Time at) const { return read_through_.contains(at); }

// Values all investors at a boundary, and records their opening values if a year or the period starts there.
void PeriodLedger::cross(Time at) {
  if (at == settled_end_ && at != cached_end_) cache_close(settled_ - 1);
  const bool new_year = at == year_start(at, zone_), is_period_bound = at == seal_.from || at == seal_.to;
  if (is_period_bound || is_closed_end(at) || at == next_month_start(at + -1, zone_)) pull_accruals(at);
  now_ = at;
  update_prices(at, is_period_bound || at == year_start(seal_.from, zone_));
  add_fee_flows();
  if (is_period_bound || new_year) late_.keep_prices(at, true);
  const auto restart = [&](PeriodBound PeriodBook::*start) {
    account_.*start = {account_.portfolio.value(prices_), account_.flows.size(), at};
    for (auto& [investor, book] : investors_) book.*start = {book.portfolio.value(prices_), book.flows.size(), at};
  };
  if (new_year && at < seal_.to) {
    year_from_ = at;
    restart(&PeriodBook::year);
  }
  if (at == seal_.from) {
    opened_ = true;
    restart(&PeriodBook::period);
    for (auto& [investor, book] : investors_) open_fee_steps(book, books_.account.minimum_unit);
  }
  add_curve_points(at);
}

// The last journal entry that may affect a valuation at this time.
Offset PeriodLedger::horizon_at(Time at) const {
  const auto closed_end = read_through_.lower_bound(at);
  return closed_end == read_through_.end() ? through_ : closed_end->second;
}

// Reads ahead for accruals that were booked after the boundary `at` but cover the time before it, and applies them now.
void PeriodLedger::pull_accruals(Time at) {
  AccrualWindow window(at, std::min(seal_.layout, layout_at(earlier_, at)));
  bool is_open = true;
  read_entries_while(source_, next_entry_, horizon_at(at), [&](const Entry& entry) {
    is_open = window.enter(entry);
    if (!is_open) return false;
    for (std::size_t i = 0; i < entry.events.size(); ++i)
      if (window.take(entry.events[i].body) && pulled_.emplace(entry.offset, i).second) fold(entry.events[i].body);
    return true;
  });
  awaits_accruals_ = awaits_accruals_ || (is_open && horizon_at(at) == through_);
}

// Bars are applied only once per point in time, so that replaying the recorded bars gives every valuation the same prices.
void PeriodLedger::update_prices(Time at, bool essential) {
  prices_.replay(at);
  prices_.set_horizon(horizon_at(at));
  if (closed_ || at == priced_at_ || is_closed_end(at) || at < settled_end_) return;
  const bool closing = request_.purpose == LedgerPurpose::closing;
  if (closing && !read_through_.empty() && at < read_through_.rbegin()->first) return;
  priced_at_ = at;
  const std::set<ProductId>& disputable = late_.state().disputable;
  std::vector<ProductId> products(disputable.begin(), disputable.end());
  for (const auto& [product, count] : held_)
    if (count > 0 && !disputable.contains(product)) products.push_back(product);
  const std::vector<ValuationPrice> bars = prices_.newer_bars(at, products);
  if (closing && !essential && used_bars_.size() + bars.size() > (opened_ ? optional_bars_max : earlier_bars_max)) return;
  for (const ValuationPrice& bar : bars) prices_.apply(bar);
  if (closing) used_bars_.insert(used_bars_.end(), bars.begin(), bars.end());
}

bool PeriodLedger::has_details(InvestorId investor) const {
  return opened_ && request_.purpose != LedgerPurpose::returns && (!request_.only || *request_.only == investor);
}

void PeriodLedger::add_curve_points(Time at) {
  for (auto& [investor, book] : investors_) {
    if (!has_details(investor)) continue;
    if (!book.curve.empty() && book.curve.back().at == at) book.curve.pop_back();
    book.curve.push_back({at, book.portfolio.value(prices_).equity()});
  }
}

}  // namespace tally
