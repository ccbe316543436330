// Entry points for investor statements and return reports, and the choice of the bars that value their positions.
#include "node/views/statements/reports.hpp"

#include "actors/treasury/payouts/solvency.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/config/profile.hpp"
#include "node/core/shard_names.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/statements/period_ledger.hpp"
#include "node/venue/journal_bar_tape.hpp"
#include "node/venue/remote_bar_tape.hpp"
#include "node/views/archived_bars.hpp"

namespace tally {
namespace {

// Adds the reserve for a departed investor's unposted costs. It is never booked, so only the treasury's current state has it.
// `reading` is created on first use.
PeriodStatement with_reserve(PeriodStatement statement, const ReportSource& source, const AccountBooks& index,
                             std::optional<ShardReading>& reading) {
  if (statement.closed || !statement.investor_closed_at || statement.closing <= Money{} || statement.last_entry < index.offset)
    return statement;
  if (!reading) reading.emplace(*source.journal, source.account);
  const TreasuryState& treasury = reading->state<Treasury>(source.account);
  const Money reserve = solvency_of(treasury, index.at)[treasury.account_index.at(statement.investor)].reserve;
  statement.reserve = std::min(reserve, statement.closing);
  return statement;
}

}  // namespace

ReportSource report_source(const OpenedJournal& opened, const Where& where) {
  ReportSource source{opened.journal.get(), opened.account};
  source.journal_directory = data_directory(where).journal();
  source.bars = open_bar_archive(where, opened.account);
  if (source.bars) return source;
  if (!opened.venue.empty()) {
    source.bars = std::make_shared<JournalBarTape>(opened.journal, opened.venue);
    return source;
  }
  try {
    const Profile profile = read_profile(profile_file(where.profile, data_directory(where).path, where.account));
    if (profile.venue_reach.address.empty()) return source;
    source.venue_down = true;
    auto tape = std::make_shared<RemoteBarTape>(profile.venue_reach.address, venue_shard_of(profile.venue.venue));
    tape->ask_end();
    source.venue_down = false;
    source.bars = std::move(tape);
    return source;
  } catch (const std::runtime_error&) {  // no profile, or the venue is down. Statements show the time of each mark
    return source;
  }
}

PeriodStatement period_statement(const ReportSource& source, InvestorId investor, std::string_view period) {
  const AccountBooks index = account_books(*source.journal, source.account, {});
  const PeriodLedger ledger(source, index, {period, LedgerPurpose::statements, investor});
  std::optional<ShardReading> reading;
  return with_reserve(ledger.statement(investor), source, index, reading);
}

void for_each_statement(const ReportSource& source, std::string_view period,
                        const std::function<void(const PeriodStatement&)>& visit) {
  const AccountBooks index = account_books(*source.journal, source.account, {});
  const PeriodLedger ledger(source, index, {period});
  std::optional<ShardReading> reading;
  for (const InvestorId investor : ledger.investors()) visit(with_reserve(ledger.statement(investor), source, index, reading));
}

ReturnsReport returns_report(const ReportSource& source, const std::optional<InvestorId>& only, std::string_view period) {
  const AccountBooks index = account_books(*source.journal, source.account, {});
  const PeriodLedger ledger(source, index, {period, LedgerPurpose::returns});
  ReturnsReport report{std::string(period), ledger.account().currency, ledger.account().minimum_unit, {}, {}};
  report.days_closed = ledger.are_days_closed();
  if (!only) report.account = ledger.account_returns();
  for (const InvestorId investor : only ? std::vector{*only} : ledger.investors())
    report.investors.push_back({investor, index.name_of(investor, index.offset), ledger.returns(investor)});
  return report;
}

}  // namespace tally
