// Statements, returns and yearly exports for any period. Each function reads the account's committed entries once. Statements
// and returns start from the cached state of the last close, and returns since inception from that of the last
// report. Without a cache they read the whole journal, so never call them on a thread that trades.
//
// `period` is text for report_period. The functions throw BadRequest for a malformed period or one that has not begun, and
// NotFound for an investor who had no account in it.
#pragma once

#include <functional>

#include "messages/periods.hpp"
#include "node/account/access/node_access.hpp"
#include "node/views/statements/period_statement.hpp"
#include "node/views/statements/yearly_export.hpp"

namespace tally {

class BarTape;

struct ReportSource {
  const Journal* journal = nullptr;
  Symbol account;
  std::shared_ptr<BarTape> bars{};            // the venue's bars. If null, only the journal's prices are used
  bool venue_down = false;                    // the bars are at a venue that is unreachable
  std::filesystem::path journal_directory{};  // where the cache files are. If empty, they are not used
};

// `opened` must outlive the result.
ReportSource report_source(const OpenedJournal& opened, const Where& where);

// The sealed statement if exactly this period is closed, and otherwise an unsealed one.
PeriodStatement period_statement(const ReportSource& source, InvestorId investor, std::string_view period);
// Calls `visit` for each investor who had an account in the period, in order of their ids.
void for_each_statement(const ReportSource& source, std::string_view period,
                        const std::function<void(const PeriodStatement&)>& visit);

struct InvestorReturns {
  InvestorId investor;
  std::string name;
  PeriodReturns returns;
};
BOOST_DESCRIBE_STRUCT(InvestorReturns, (), (investor, name, returns))

struct ReturnsReport {
  std::string period;
  std::string currency;
  Money minimum_unit;
  std::optional<PeriodReturns> account;  // none if one investor was requested
  std::vector<InvestorReturns> investors;
  bool days_closed = false;  // as in PeriodStatement
};
BOOST_DESCRIBE_STRUCT(ReturnsReport, (), (period, currency, minimum_unit, account, investors, days_closed))

ReturnsReport returns_report(const ReportSource& source, const std::optional<InvestorId>& only, std::string_view period);

// The gain that these fills would add to each investor's yearly export, in the account's currency. It reads the whole journal.
std::map<InvestorId, Money> gains_of_fills(const Journal& journal, Symbol account, const std::vector<FillSplit>& fills);

YearlyExport yearly_export(const ReportSource& source, const std::optional<InvestorId>& only, std::string_view period);
AccountGains account_gains(const ReportSource& source, std::string_view period);

}  // namespace tally
