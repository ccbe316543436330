// Maps the dates in a universe file (daily snapshots of an option chain) to trading sessions. Each snapshot is dated after the
// session whose prices it holds.
#include "app/backtest/prices/universe_sessions.hpp"

#include <utility>

#include "files/tables/column_names.hpp"
#include "files/tables/table_file.hpp"

namespace tally::backtest {
namespace {

constexpr instruments::Day session_gap_days_max = 5;  // from Thursday to Tuesday, as at Easter

bool falls_on_weekend(instruments::Day day) { return ((day + 3) % 7 + 7) % 7 >= 5; }  // day 0 was a Thursday

// A contract selection rule that uses the last session's option chain while the market is closed.
class RuleBetweenSessions final : public instruments::ContractRule {
 public:
  RuleBetweenSessions(std::shared_ptr<const ContractRule> rule, std::string underlying, UniverseSessions sessions)
      : ContractRule(std::move(underlying), rule->text(), rule->zone(), rule->holidays()),
        rule_(std::move(rule)),
        sessions_(std::move(sessions)) {}

  // Selects the contract to trade at `at`.
  instruments::Answer meant(Time at) const override {
    const auto file_date = sessions_.file_date_on(today(at));
    if (!file_date || *file_date == today(at)) return rule_->meant(at);
    instruments::Answer answer = rule_->meant(Time{zone_.start_of(*file_date)});
    std::visit([at](auto& fact) { fact.at = at; }, answer);
    return answer;
  }
  bool stays(std::string_view contract, Time at) const override { return rule_->stays(contract, at); }
  std::optional<std::string> read_at(Time at) const override { return rule_->read_at(at); }

 private:
  std::shared_ptr<const ContractRule> rule_;
  UniverseSessions sessions_;
};

}  // namespace

UniverseSessions::UniverseSessions(std::set<Day> file_dates, instruments::Holidays holidays)
    : file_dates_(std::move(file_dates)), holidays_(std::move(holidays)) {}

UniverseSessions UniverseSessions::of_file(const std::filesystem::path& universe, const instruments::Holidays& holidays) {
  TableFile rows(universe, chain_table, {});
  const std::size_t column = rows.required_column("file_date");
  std::set<Day> dates;
  while (rows.next()) dates.insert(rows.day_of(column));
  return {std::move(dates), holidays};
}

// Returns the trading day whose prices the snapshot of `file_date` holds.
UniverseSessions::Day UniverseSessions::session_of(Day file_date) const {
  if (const auto next = file_dates_.lower_bound(file_date); next != file_dates_.begin()) {
    const Day previous = *std::prev(next);
    const bool adjacent = file_date - previous <= (holidays_.empty() ? session_gap_days_max : 1);
    if (adjacent && !holidays_.contains(previous)) return previous;
  }
  Day session = file_date - 1;
  while (falls_on_weekend(session) || holidays_.contains(session)) --session;
  return session;
}

// Returns the date of the snapshot that holds the last session before `today`, if the file has it.
std::optional<UniverseSessions::Day> UniverseSessions::file_date_on(Day today) const {
  const auto next = file_dates_.lower_bound(today);
  return next != file_dates_.end() && session_of(*next) < today ? std::optional(*next) : std::nullopt;
}

std::shared_ptr<const instruments::ContractRule> with_last_session_fallback(std::shared_ptr<const instruments::ContractRule> rule,
                                                                            std::string underlying, UniverseSessions sessions) {
  return std::make_shared<RuleBetweenSessions>(std::move(rule), std::move(underlying), std::move(sessions));
}

}  // namespace tally::backtest
