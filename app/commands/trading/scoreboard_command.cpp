// tally scoreboard: what each strategy did on paper, beside its weight.
#include "app/commands/trading/scoreboard_command.hpp"

#include <boost/json.hpp>
#include <map>

#include "actors/rules/tables/row_text.hpp"
#include "app/commands/accounting/currency_unit.hpp"
#include "files/time_text.hpp"
#include "messages/money_text.hpp"
#include "node/views/table_source.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct ScoreboardRow {
  tables::StrategyPerfLatest perf;
  tables::StrategyWeightsLatest weight;
};

// For people; --json has all digits.
std::string figure_text(const std::optional<Ratio>& value) {
  constexpr std::int64_t digit_4 = 100'000;   // of the nine that a ratio has
  return value ? Ratio::from_units(value->units() / digit_4 * digit_4).text() : "-";
}

void show_scoreboard(const CommandLine& line) {
  std::map<SignalSourceId, ScoreboardRow> rows;
  const OpenedJournal opened = open_journal(line.where);
  const Money unit = currency_unit(opened);
  table_source(tables::Row(tables::StrategyPerfLatest{}).index(), line.where)
      ->catch_up(opened, [&](const tables::Change& change) {
        if (const auto* perf = std::get_if<tables::StrategyPerfLatest>(&change.row)) rows[perf->strategyId].perf = *perf;
        if (const auto* weight = std::get_if<tables::StrategyWeightsLatest>(&change.row))
          rows[weight->strategyId].weight = *weight;
      });
  Table table({{"STRATEGY"},
               {"ACCOUNT"},
               {"DAYS", true},
               {"CAPITAL", true},
               {"NET P&L", true},
               {"FEES", true},
               {"FILLS", true},
               {"RETURN", true},
               {"DRAWDOWN", true},
               {"SHARPE", true},
               {"SHRUNK SHARPE", true},
               {"T-STAT", true},
               {"WEIGHT", true},
               {"OLD WEIGHT", true},
               {"AS OF"}});
  json::array out;
  for (const auto& [strategy, row] : rows) {
    const tables::StrategyPerfLatest& perf = row.perf;
    table.row({std::string(strategy.text()), std::string(perf.accountId.text()), std::to_string(perf.days),
               money_text(perf.capital, unit), money_text(perf.pnlNet, unit), money_text(perf.fees, unit),
               std::to_string(perf.fills), figure_text(perf.totalReturn),
               figure_text(perf.maxDrawdown), figure_text(perf.sharpe), figure_text(perf.shrunkSharpe), figure_text(perf.tStat),
               figure_text(row.weight.weight), figure_text(row.weight.previousWeight), iso_date(perf.ts)});
    json::object one = tables::json_of(perf);
    one["weight"] = row.weight.weight.text();
    one["previousWeight"] = row.weight.previousWeight ? json::value(row.weight.previousWeight->text()) : json::value();
    out.push_back(std::move(one));
  }
  print(line, out, table);
}

}  // namespace

void add_scoreboard_command(Command app, CommandLine& line) {
  add_account_command(app, "scoreboard",
                      "Show each strategy's paper-trading performance and the weight that `tally allocate` gives it. Results "
                      "are net of fees and are updated once a day. See docs/reference/scoreboard.md.", line)
      .example("tally scoreboard")
      .callback([&line] { show_scoreboard(line); });
}

}  // namespace tally
