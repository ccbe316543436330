#include <boost/json.hpp>
#include <iostream>

#include "app/commands/command_line.hpp"
#include "app/commands/table_options.hpp"
#include "app/noun_count.hpp"
#include "files/lots/book_files.hpp"
#include "messages/money_text.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct LotsAsked {
  std::string fills, out;
  bool negative_prices = false;
  bool ignore_mismatches = false;
  TableOptions words;
};

json::object rollup_json(const BookKey& key, const Rollup& total) {
  return {{"account_id", key.account},
          {"strategy_id", key.strategy},
          {"symbol", key.symbol},
          {"currency", total.currency},
          {"trades", total.trades},
          {"matches", total.matches},
          {"winning_matches", total.winning},
          {"losing_matches", total.losing},
          {"zero_matches", total.zero},
          {"realized_gross", total.realized.text()},
          {"fees", total.fees.text()},
          {"realized_net", total.net().text()},
          {"final_position", total.position.text()},
          {"last_trade_price", total.last_price.text()},
          {"unrealized_at_last_price", total.unrealized().text()}};
}

// A file of fills does not specify its currency's smallest unit. Amounts in a currency that is not listed here stay exact.
std::string lot_amount_text(const Written<Money>& amount, std::string_view currency) {
  for (const std::string_view in_cents : {"USD", "EUR", "GBP", "CHF", "CAD", "AUD", "NOK", "SEK", "DKK", "USDT", "USDC"})
    if (currency == in_cents) return money_text(amount.value);
  return with_thousands_separators(amount.text());
}

void lots(const CommandLine& line, const LotsAsked& asked) {
  BookFilesReport report;
  try {
    report = write_book_files(asked.fills, asked.out, asked.negative_prices, asked.words, asked.ignore_mismatches);
  } catch (const InputError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
  Table table({{"ACCOUNT"}, {"STRATEGY"}, {"SYMBOL"}, {"TRADES", true}, {"MATCHES", true}, {"POSITION", true}, {"REALIZED", true},
               {"FEES", true}, {"NET", true}, {"UNREALIZED", true}, {"CURRENCY"}});
  json::array rollup;
  for (const auto& [key, total] : report.rollups) {
    table.row({key.account, key.strategy, key.symbol, std::to_string(total.trades), std::to_string(total.matches),
               total.position.text(), lot_amount_text(total.realized, total.currency),
               lot_amount_text(total.fees, total.currency), lot_amount_text(total.net(), total.currency),
               lot_amount_text(total.unrealized(), total.currency), total.currency});
    rollup.push_back(rollup_json(key, total));
  }
  json::array unread(report.unread_columns.begin(), report.unread_columns.end());
  json::object other_fees;
  for (const auto& [asset, amount] : report.other_fees) other_fees[asset] = amount.text();
  print(line,
        json::object{{"list", report.list},
                     {"trades", report.trades},
                     {"repeats", report.repeats},
                     {"matches", report.matches},
                     {"open_lots", report.open_lots},
                     {"checked", report.checked},
                     {"mismatches", report.mismatches},
                     {"unread_columns", std::move(unread)},
                     {"other_fees", std::move(other_fees)},
                     {"rollup", std::move(rollup)}},
        table);
  if (line.json) return;
  std::cout << noun_count(report.trades, "trade") << ", " << noun_count(report.repeats, "duplicate") << " skipped, "
            << noun_count(report.matches, "match", "matches") << ", " << noun_count(report.open_lots, "open lot")
            << ". Files written to " << asked.out << '\n';
  for (const std::string& column : report.unread_columns) std::cout << "column '" << column << "' was ignored\n";
  for (const auto& [asset, amount] : report.other_fees)
    std::cout << "Fees of " << amount.text() << ' ' << asset << " are in a third asset and are not included above.\n";
}

}  // namespace

void add_lots_command(Command app, CommandLine& line) {
  Command command =
      app.add_subcommand("lots", "Match fills into FIFO lots and write the matches, open lots and totals as CSV files");
  const auto asked = std::make_shared<LotsAsked>();
  command.add_option("--fills", asked->fills,
                     "CSV file of fills, or a statement of Interactive Brokers, Coinbase or Binance. See docs/reference/broker-statements.md")
      .required();
  command.add_option("--out", asked->out, "Output directory for matches.csv, after_each_trade.csv, open_lots.csv and rollup.csv")
      .required();
  command.add_flag("--negative-prices", asked->negative_prices, "Accept negative prices");
  command.add_flag("--ignore-mismatches", asked->ignore_mismatches,
                   "Write the lots even if they disagree with the statement's own totals, or a row cannot be booked");
  command.add_flag("--json", line.json, "Print JSON instead of a table");
  add_table_options(command, asked->words);
  command.example("tally lots --fills fills.csv --out lots/");
  command.callback([asked, &line] { lots(line, *asked); });
}

}  // namespace tally
