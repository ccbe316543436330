// The trading sessions of a universe file (daily snapshots of an option chain). The rows of one `file_date` hold the prices of
// the session before that date.
//
// After a weekend or a holiday, that session is several days earlier. If it were dated later, an order decided on the session's
// close could trade at the same session's open.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <set>

#include "market/instrument_resolver/contract_rule.hpp"

namespace tally::backtest {

class UniverseSessions {
 public:
  using Day = instruments::Day;

  // Without `holidays`, a short gap between two file dates counts as days on which the market was closed.
  UniverseSessions(std::set<Day> file_dates, instruments::Holidays holidays);
  // Reads the file's dates. Throws InputError.
  static UniverseSessions of_file(const std::filesystem::path& universe, const instruments::Holidays& holidays);

  Day session_of(Day file_date) const;
  // The file date that describes the last session before `today`; none if the file lacks it.
  std::optional<Day> file_date_on(Day today) const;

 private:
  std::set<Day> file_dates_;
  instruments::Holidays holidays_;
};

// Wraps `rule` so that, while the market is closed, it selects from the option chain of the last session.
std::shared_ptr<const instruments::ContractRule> with_last_session_fallback(std::shared_ptr<const instruments::ContractRule> rule,
                                                                            std::string underlying, UniverseSessions sessions);

}  // namespace tally::backtest
