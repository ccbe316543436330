#include "app/backtest/output/summary_json.hpp"

#include <boost/json.hpp>

#include "app/backtest/output/summary_text.hpp"
#include "files/time_text.hpp"
#include "messages/json_codec.hpp"

namespace tally::backtest {

namespace json = boost::json;

json::value time_json(const std::optional<Time>& time) {
  return time ? json::value(exact_iso_time(*time)) : json::value(nullptr);
}

namespace {

json::array periods_json(const std::vector<statistics::PeriodReturn>& periods) {
  json::array all;
  for (const statistics::PeriodReturn& period : periods) {
    json::object one{{"year", period.year}};
    if (period.month != 0) one["month"] = period.month;
    one["return"] = period.earned;
    all.push_back(std::move(one));
  }
  return all;
}

json::array drawdown_list_json(const std::vector<statistics::Fall>& falls) {
  json::array all;
  for (const statistics::Fall& drawdown : falls) {
    json::object one{{"depth", drawdown.depth},
                     {"peak_date", drawdown.peak ? date_text(*drawdown.peak) : "start"},
                     {"trough_date", date_text(drawdown.trough)},
                     {"recovered_date", nullptr},
                     {"days", drawdown.days}};
    if (drawdown.recovered) one["recovered_date"] = date_text(*drawdown.recovered);
    all.push_back(std::move(one));
  }
  return all;
}

json::array gaps_json(const std::vector<DataGaps>& gaps) {
  json::array all;
  for (const DataGaps& one : gaps) {
    json::array longest;
    for (const bars::SessionGap& gap : one.found.longest)
      longest.push_back(
          json::object{{"from", iso_time({gap.from_ns})}, {"until", iso_time({gap.until_ns})}, {"bars", gap.missing}});
    all.push_back(json::object{{"product", one.product},
                               {"places", one.found.places},
                               {"missing_bars", one.found.missing},
                               {"longest", std::move(longest)}});
  }
  return all;
}

json::array rolls_json(const std::vector<Roll>& rolls) {
  const auto name_or_null = [](ProductId id) { return id.empty() ? json::value(nullptr) : json::value(id.text()); };
  json::array all;
  for (const Roll& roll : rolls)
    all.push_back(json::object{{"strategy", roll.strategy.text()},
                               {"role", roll.role},
                               {"from", roll.from.text()},
                               {"to", name_or_null(roll.to)},
                               {"decided_at", exact_iso_time(roll.decided_at)},
                               {"left_at", time_json(roll.left_at)},
                               {"entered_at", time_json(roll.entered_at)},
                               {"left", roll.left.text()},
                               {"entered", roll.entered.text()},
                               {"fees", roll.fees.text()},
                               {"spread_and_slippage", roll.spread_and_slippage.text()}});
  return all;
}

json::array no_contracts_json(const std::vector<NoContract>& all) {
  json::array rows;
  for (const NoContract& failure : all)
    rows.push_back(json::object{{"underlying", failure.underlying.text()},
                                {"rule_id", failure.rule.text()},
                                {"times", failure.times},
                                {"last_at", exact_iso_time(failure.at)},
                                {"reason", failure.reason}});
  return rows;
}

json::object stop_breaches_json(const StopBreaches& breaches) {
  json::object object{{"positions", breaches.positions},       {"breached", breaches.breached},
                      {"still_open", breaches.still_open},     {"closed_beyond", breaches.closed_beyond},
                      {"mean_excess", breaches.mean_excess()}, {"worst", nullptr}};
  if (const auto& worst = breaches.worst)
    object["worst"] = json::object{{"strategy", worst->key.strategy},
                                   {"product", worst->key.symbol},
                                   {"opened_at", exact_iso_time(worst->opened_at)},
                                   {"stop_loss_ratio", worst->stop_ratio},
                                   {"adverse_move", worst->adverse_move},
                                   {"still_open", breaches.worst_is_open}};
  return object;
}

json::array open_positions_json(const std::vector<FinalPosition>& positions) {
  json::array all;
  for (const FinalPosition& position : positions) {
    const RoundTrip& trip = position.open.trip;
    all.push_back(json::object{{"strategy", trip.key.strategy},
                               {"product", trip.key.symbol},
                               {"position", position.open.position.text()},
                               {"opened_at", exact_iso_time(trip.opened_at)},
                               {"entry_price", trip.entry_price},
                               {"mark", position.mark.text()},
                               {"pnl_gross", position.pnl.text()},
                               {"beyond_stop", is_beyond_stop(trip)}});
  }
  return all;
}

}  // namespace

json::object summary_object(const Summary& summary) {
  json::object income;
  for (const IncomeLine& line : summary.income) income[boost::describe::enum_to_string(line.kind, "")] = line.amount.text();
  json::array warnings(summary.plan_notices.begin(), summary.plan_notices.end()), notices;
  warnings.insert(warnings.end(), summary.warnings.begin(), summary.warnings.end());
  for (const RunNotice& notice : notices_of(summary)) notices.emplace_back(notice.line);
  return {{"backtest", summary.name},
          {"run_id", summary.run_id},
          {"complete", summary.complete},
          {"first_bar_opened", summary.first},
          {"last_bar_closed", summary.last},
          {"currency", summary.currency},
          {"initial_equity", summary.initial_equity},
          {"final_equity", summary.final_equity},
          {"fees", summary.fees},
          {"turnover", summary.turnover},
          {"no_statistics", summary.no_statistics},
          {"happened", state_json(summary.happened)},
          {"denials", state_json(summary.denials)},
          {"trading_stopped", state_json(summary.stops)},
          {"data_gaps", gaps_json(summary.gaps)},
          {"rolls", rolls_json(summary.rolls)},
          {"no_contracts", no_contracts_json(summary.no_contracts)},
          {"last_fill", summary.last_fill},
          {"months", periods_json(summary.months)},
          {"years", periods_json(summary.years)},
          {"drawdowns", drawdown_list_json(summary.falls)},
          {"warnings", std::move(warnings)},
          {"stop_breaches", stop_breaches_json(summary.stop_breaches)},
          {"open_positions", open_positions_json(summary.open_positions)},
          {"income", std::move(income)},
          {"notices", std::move(notices)}};
}

std::string summary_json(const Summary& summary, const std::string& directory) {
  json::object object = summary_object(summary);
  object["directory"] = directory;
  std::string text = json::serialize(object);
  text.back() = ',';
  return text + "\"statistics\":" + json_of(summary.figures) + '}';
}

}  // namespace tally::backtest
