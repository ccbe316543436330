// PeriodLedger builds all investors' books for one reporting period in a single pass over the journal. period_folds.cpp books
// each event, and period_statement.cpp turns the result into statements.
//
// A PeriodSeal records the period's bounds, its last journal entry and the version of the statement format (layout).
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

std::vector<ClosedPeriod> periods_through(const AccountBooks& latest_books, const ClosedPeriod* last) {
  return {latest_books.periods.data(), last ? last + 1 : latest_books.periods.data() + latest_books.periods.size()};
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

PeriodSeal open_seal(const AccountBooks& latest_books, const PeriodRequest& request) {
  const ReportPeriod period = resolve_period(latest_books, request.period);
  return {period.label, account_zone(latest_books).name(), period.from, period.to, 0, {}, request.layout, request.note, {}};
}

}  // namespace

Zone account_zone(const AccountBooks& latest_books) {
  return Zone(latest_books.account.time_zone.empty() ? "UTC" : latest_books.account.time_zone);
}

const ClosedPeriod* find_closed(const AccountBooks& latest_books, std::string_view label) {
  const auto found =
      std::ranges::find_if(latest_books.periods, [&](const ClosedPeriod& one) { return one.closed.seal.period == label; });
  return found == latest_books.periods.end() ? nullptr : &*found;
}

// If the account's time zone has changed, a period still begins where the closed one before it ended.
ReportPeriod resolve_period(const AccountBooks& latest_books, std::string_view text) {
  ReportPeriod period = report_period(text, account_zone(latest_books));
  if (!period.closable) return period;
  for (const ClosedPeriod& one : latest_books.periods)
    for (Time* bound : {&period.from, &period.to})
      if (std::abs(*bound - one.closed.seal.to) <= zone_shift_max_ns) *bound = one.closed.seal.to;
  return period;
}

ClosePeriod close_command_of(const ReportSource& source, const ClosedPeriod& closed) {
  if (closed.command > 0)
    for (const EntryPtr& entry : source.journal->read(source.account, closed.command, 1))
      for (const Event& event : entry->events)
        if (const auto* command = get_if<ClosePeriod>(&event.body); command && command->seal == closed.closed.seal)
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

PeriodLedger::PeriodLedger(const ReportSource& source, const AccountBooks& latest_books, const PeriodRequest& request)
    : source_(source),
      latest_books_(latest_books),
      request_(request),
      closed_period_(find_closed(latest_books, request.period)),
      closed_periods_(periods_through(latest_books, closed_period_)),
      last_entry_to_read_(latest_books.offset),
      seal_(closed_period_ ? closed_period_->closed.seal : open_seal(latest_books, request)),
      zone_(seal_.time_zone),
      start_(latest_books.started_at),
      prices_(books_, recorded_prices(source, closed_periods_, read_through_), closed_period_ ? nullptr : source.bars.get()),
      lots_(LotMatching::subscription, [this](const LedgerChange& change) { apply_change(change); }),
      late_(
          books_, prices_,
          [this](InvestorId investor) { return investors_.contains(investor) ? &investors_.at(investor) : nullptr; },
          seal_.layout >= 4 ? FeeIncome::cash_flow : FeeIncome::gain) {
  if (seal_.layout > statement_layout)
    throw Failure("the period " + seal_.period + " was closed by a newer version of Tallystick. Use that version to read it");
  if (start_ == Time{})
    throw BadRequest("the account has no dates yet, because it has seen no price. `tally statement` shows its present state");
  if (closed_period_) last_entry_to_read_ = read_through_.at(seal_.to);
  if (seal_.from == Time{}) seal_.from = start_;
  if (seal_.to <= start_)
    throw BadRequest("the period " + seal_.period + " ends before the account's first day, " + zone_.date(start_.ns));
  now_ = year_from_ = data_end_ = start_;
  in_period_ = seal_.from <= start_;
  next_boundary_ = boundary_after(start_);
  if (!is_first_layout()) start_from_last_close();
  if (!latest_books.splits.empty()) prices_.expect_splits(*source.journal, source.account, next_entry_);
  if (!closed_period_) prices_.read_closing_marks(*source.journal, source.account);
  read_journal();
  cache_running();
  finish();
  if (is_first_layout()) return;
  share_shortfalls();
  read_later_bookings();
  // An investor whose only activity in the period is a backdated flow gets no statement for it.
  std::erase_if(investors_, [this](const auto& one) {
    const PeriodBook& book = one.second;
    return book.portfolio.balances.empty() && !book.flows.empty() && !latest_books_.value_dates.empty();
  });
  if (seal_.layout >= 3 && request.purpose != LedgerPurpose::returns) paper_ = is_paper_through(source, last_entry_to_read_);
}

// Returns since inception can start from the last close too. They need only the valuations at cash flows, which its cached state
// includes.
void PeriodLedger::start_from_last_close() {
  const Time latest = in_period_ && request_.purpose == LedgerPurpose::returns ? seal_.to + -1 : seal_.from;
  for (; settled_ < closed_periods_.size() && closed_periods_[settled_].closed.seal.to <= latest; ++settled_)
    settled_end_ = closed_periods_[settled_].closed.seal.to;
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
    late_.apply_change(change, lots_.multiplier(change.product), book->second);
  };
  read_entries_while(source_, next_entry_, last_entry_to_read_, [&](const Entry& entry) {
    for (std::size_t i = 0; i < entry.events.size(); ++i) {
      const Message& event = entry.events[i].body;
      if (applied_early_.contains({entry.offset, i})) continue;
      if (std::holds_alternative<FactRecorded>(event)) books_.fold(event);
      if (const auto* flow = get_if<InvestorLedgerUpdated>(&event); flow && investors_.contains(flow->investor))
        for (PeriodBook* book : {&investors_.at(flow->investor), &account_}) book->restate_flow(*flow);
      late_.begin(event, entry.offset);
      for_each_ledger_change(event, record_late_change);
      late_.finish(account_);
    }
    return true;
  });
}

void PeriodLedger::read_journal() {
  BookingClock clock(now_, closed_periods_, latest_books_.clock.corrections);
  read_entries_while(source_, next_entry_, last_entry_to_read_, [&](const Entry& entry) {
    const Time at = clock.advance(entry);
    cache_checkpoint(at);
    data_end_ = std::min(at, seal_.to);
    if (!cross_boundaries(at)) return false;
    now_ = at;
    prices_.replay(at);
    books_.offset = entry.offset;
    fold_entry(entry);
    revalue_flows();
    add_fee_flows();
    if (in_period_ && request_.purpose != LedgerPurpose::returns) corrections_.record(entry, at);
    if (corrected_time(latest_books_.clock.corrections, entry) != entry.at) books_.date_prices_by(at);
    next_entry_ = entry.offset + 1;
    return true;
  });
}

// Returns false once the period has ended.
bool PeriodLedger::cross_boundaries(Time until) {
  while (now_ < seal_.to && next_boundary_ <= until) {
    value_backdated_flows(next_boundary_);
    cross_boundary(next_boundary_);
    next_boundary_ = boundary_after(now_);
  }
  if (now_ >= seal_.to) return false;
  value_backdated_flows(until);
  return true;
}

// Records a valuation at the value date of each backdated cash flow before `until`.
void PeriodLedger::value_backdated_flows(Time until) {
  for_each_value_date(latest_books_.value_dates, last_entry_to_read_, start_, now_, until, [this](Time at, InvestorId investor) {
    update_prices(at, false);
    late_.record_valuation_prices(at);
    for (PeriodBook* book : {&investors_[investor], &account_}) book->add_valuation(at, next_entry_, prices_);
    now_ = at + 1;
  });
}

// Continues with bars after the last journal entry. A period that is still running ends at the last entry or bar, whichever is
// later.
void PeriodLedger::finish() {
  const bool complete = closed_period_ || request_.purpose == LedgerPurpose::closing;
  while (now_ < seal_.to) {
    data_end_ = std::max(data_end_, prices_.bars_end(next_boundary_));
    if (!complete && data_end_ < next_boundary_) break;
    cross_boundaries(next_boundary_);
  }
  if (now_ < seal_.to) {
    if (!in_period_)
      throw BadRequest("the period " + seal_.period + " has not begun. The account's records end on " + zone_.date(data_end_.ns));
    seal_.to = now_ = data_end_;
    update_prices(now_, true);
    add_curve_points(now_);
  }
  if (closed_period_) return;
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
void PeriodLedger::cross_boundary(Time at) {
  if (at == settled_end_ && at != cached_end_) cache_close(settled_ - 1);
  const bool new_year = at == year_start(at, zone_), is_period_bound = at == seal_.from || at == seal_.to;
  if (is_period_bound || is_closed_end(at) || at == next_month_start(at + -1, zone_)) apply_accruals_early(at);
  now_ = at;
  update_prices(at, is_period_bound || at == year_start(seal_.from, zone_));
  add_fee_flows();
  if (is_period_bound || new_year) late_.record_valuation_prices(at, true);
  const auto restart = [&](PeriodBound PeriodBook::*start) {
    account_.*start = {account_.portfolio.value(prices_), account_.flows.size(), at};
    for (auto& [investor, book] : investors_) book.*start = {book.portfolio.value(prices_), book.flows.size(), at};
  };
  if (new_year && at < seal_.to) {
    year_from_ = at;
    restart(&PeriodBook::year);
  }
  if (at == seal_.from) {
    in_period_ = true;
    restart(&PeriodBook::period);
    for (auto& [investor, book] : investors_) open_fee_steps(book, books_.account.minimum_unit);
  }
  add_curve_points(at);
}

// The last journal entry that may affect a valuation at this time.
Offset PeriodLedger::horizon_at(Time at) const {
  const auto closed_end = read_through_.lower_bound(at);
  return closed_end == read_through_.end() ? last_entry_to_read_ : closed_end->second;
}

// Reads ahead for accruals that were booked after the boundary `at` but cover the time before it, and applies them now.
void PeriodLedger::apply_accruals_early(Time at) {
  AccrualWindow window(at, std::min(seal_.layout, layout_at(closed_periods_, at)));
  bool is_open = true;
  read_entries_while(source_, next_entry_, horizon_at(at), [&](const Entry& entry) {
    is_open = window.advance_to(entry);
    if (!is_open) return false;
    for (std::size_t i = 0; i < entry.events.size(); ++i)
      if (window.belongs_to_day(entry.events[i].body) && applied_early_.emplace(entry.offset, i).second)
        fold(entry.events[i].body);
    return true;
  });
  awaits_accruals_ = awaits_accruals_ || (is_open && horizon_at(at) == last_entry_to_read_);
}

// Bars are applied only once per point in time, so that replaying the recorded bars gives every valuation the same prices.
void PeriodLedger::update_prices(Time at, bool essential) {
  prices_.replay(at);
  prices_.set_horizon(horizon_at(at));
  if (closed_period_ || at == priced_at_ || is_closed_end(at) || at < settled_end_) return;
  const bool closing = request_.purpose == LedgerPurpose::closing;
  if (closing && !read_through_.empty() && at < read_through_.rbegin()->first) return;
  priced_at_ = at;
  const std::set<ProductId>& disputable = late_.state().disputable;
  std::vector<ProductId> products(disputable.begin(), disputable.end());
  for (const auto& [product, count] : open_position_counts_)
    if (count > 0 && !disputable.contains(product)) products.push_back(product);
  const std::vector<ValuationPrice> bars = prices_.newer_bars(at, products);
  if (closing && !essential && used_bars_.size() + bars.size() > (in_period_ ? optional_bars_max : earlier_bars_max)) return;
  for (const ValuationPrice& bar : bars) prices_.apply(bar);
  if (closing) used_bars_.insert(used_bars_.end(), bars.begin(), bars.end());
}

bool PeriodLedger::collects_details(InvestorId investor) const {
  return in_period_ && request_.purpose != LedgerPurpose::returns && (!request_.only || *request_.only == investor);
}

void PeriodLedger::add_curve_points(Time at) {
  for (auto& [investor, book] : investors_) {
    if (!collects_details(investor)) continue;
    if (!book.curve.empty() && book.curve.back().at == at) book.curve.pop_back();
    book.curve.push_back({at, book.portfolio.value(prices_).equity()});
  }
}

}  // namespace tally
