#include "node/views/paper/scoreboard.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

#include "strategy/statistics/score.hpp"
#include "strategy/statistics/weights.hpp"

namespace tally {
namespace {

double number_of_money(Money value) { return static_cast<double>(static_cast<long double>(value.units()) / 1e18L); }
double number_of_ratio(Ratio value) { return static_cast<double>(value.units()) / 1e9; }

// To the nearest 1e-9; nothing where it is no number, or too large to be one of these.
std::optional<Ratio> rounded(double value) {
  constexpr double largest = 9e9;
  if (!std::isfinite(value) || std::fabs(value) > largest) return std::nullopt;
  return Ratio::from_units(std::llround(value * 1e9));
}

std::uint64_t bits_of(double number) { return std::bit_cast<std::uint64_t>(number); }
double from_bits(std::uint64_t bits) { return std::bit_cast<double>(bits); }

// The same record with its numbers as `convert` gives them.
template <class To, class From, class Convert>
To converted(const From& from, Convert convert) {
  To to;
  std::ranges::transform(from.returns, std::back_inserter(to.returns), convert);
  to.paid_in = from.paid_in;
  to.equity = from.equity;
  to.index = convert(from.index);
  to.peak = convert(from.peak);
  to.deepest = convert(from.deepest);
  if (from.weight) to.weight = convert(*from.weight);
  return to;
}

}  // namespace

std::map<SignalSourceId, Scoreboard::Known> Scoreboard::known() const {
  std::map<SignalSourceId, Known> all;
  for (const auto& [strategy, record] : records_) all[strategy] = converted<Known>(record, bits_of);
  return all;
}

void Scoreboard::know(const std::map<SignalSourceId, Known>& records) {
  for (const auto& [strategy, known] : records) records_[strategy] = converted<Record>(known, from_bits);
}

void Scoreboard::add_return(Record& record, double change) {
  record.returns.push_back(change);
  record.index *= 1 + change;
  record.peak = std::max(record.peak, record.index);
  record.deepest = std::min(record.deepest, record.index / record.peak - 1);
}

// If there are older days, the first of `days` only gives the base of the second.
void Scoreboard::restate(SignalSourceId strategy, const std::vector<PaperDay>& days) {
  if (days.empty()) return;
  Record& record = records_.at(strategy);
  const std::size_t older = record.returns.size() - days.size(), skipped = older > 0 ? 1 : 0;
  Record again;
  again.weight = record.weight;
  for (std::size_t i = 0; i < older + skipped; ++i) add_return(again, record.returns[i]);
  for (std::size_t i = 0; i < days.size(); ++i) {
    if (i >= skipped) add_day(again, {{}, days[i].paid_in, days[i].equity, {}});
    again.paid_in = days[i].paid_in;
    again.equity = days[i].equity;
  }
  record = std::move(again);
}

// Against what was there and what was paid in meanwhile. An account that has nothing left returns nothing more.
void Scoreboard::add_day(Record& record, const PaperClose& close) const {
  const double base = number_of_money(record.equity + (close.paid_in - record.paid_in));
  const double change = base > 0 ? number_of_money(close.equity) / base - 1 : 0;
  add_return(record, change);
  record.equity = close.equity;
  record.paid_in = close.paid_in;
}

double Scoreboard::score_of(const Record& record) const {
  const double score = statistics::shrunk_sharpe(record.returns, static_cast<double>(settings_.periods_per_year),
                                                 static_cast<double>(settings_.prior_days));
  return std::isfinite(score) ? score : 0;
}

tables::StrategyPerfLatest Scoreboard::perf_of(SignalSourceId strategy, const Record& record, const PaperClose& close,
                                               Time end) const {
  tables::StrategyPerfLatest row;
  row.runTag = paper_run_tag;
  row.strategyId = strategy;
  row.accountId = close.account;
  row.ts = end;
  row.days = record.returns.size();
  row.capital = close.paid_in;
  row.equity = close.equity;
  row.pnlNet = close.equity - close.paid_in;
  row.fees = close.fees;
  row.fills = close.fills;
  row.totalReturn = rounded(record.index - 1);
  row.maxDrawdown = rounded(record.deepest);
  row.sharpe = rounded(statistics::sharpe_ratio(record.returns, static_cast<double>(settings_.periods_per_year)));
  row.shrunkSharpe = rounded(score_of(record));
  row.tStat = rounded(statistics::t_statistic(record.returns));
  return row;
}

void Scoreboard::close_day(Time end, const std::map<SignalSourceId, PaperClose>& closes, std::vector<tables::Change>& out) {
  if (closes.empty()) return;
  const auto upsert = [&](tables::Row row) { out.push_back({tables::Change::What::upserted, std::move(row)}); };
  std::vector<statistics::Candidate> candidates;
  for (const auto& [strategy, close] : closes) {
    Record& record = records_[strategy];
    add_day(record, close);
    upsert(perf_of(strategy, record, close, end));
    candidates.push_back({score_of(record), record.weight});
  }
  // Of few strategies the cap could not reach the whole, of many the floors would be more than it.
  const double equal = 1 / static_cast<double>(candidates.size());
  const statistics::WeightLimits limits{std::min(number_of_ratio(settings_.weight_floor), equal),
                                        std::max(number_of_ratio(settings_.weight_cap), equal),
                                        number_of_ratio(settings_.weight_change)};
  const std::vector<double> weights = statistics::weights_of(candidates, limits);
  std::size_t i = 0;
  for (const auto& [strategy, close] : closes) {
    tables::StrategyWeightsLatest row;
    row.runTag = paper_run_tag;
    row.strategyId = strategy;
    row.ts = end;
    row.weight = rounded(weights[i]).value_or(Ratio{});
    if (candidates[i].previous) row.previousWeight = rounded(*candidates[i].previous);
    row.score = rounded(candidates[i].score).value_or(Ratio{});
    upsert(std::move(row));
    records_[strategy].weight = weights[i];
    ++i;
  }
}

}  // namespace tally
