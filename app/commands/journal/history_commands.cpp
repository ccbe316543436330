// `tally history`: pages of an account's history, from the index that the console uses.
#include <boost/json.hpp>
#include <iostream>

#include "app/commands/accounting/currency_unit.hpp"
#include "app/commands/current_reads.hpp"
#include "app/commands/listing.hpp"
#include "app/commands/submit.hpp"
#include "files/time_text.hpp"
#include "messages/money_text.hpp"
#include "node/views/history/history_index.hpp"

namespace tally {
namespace {

constexpr std::size_t history_rows_max = 100'000;

using HistoryCells = std::vector<std::string>;

struct HistoryOptions {
  std::string investor, subscription, source, product, name, from, to, cursor;
  bool external = false;
  std::size_t limit = 50;
};

std::optional<std::string> history_filter(const std::string& text) { return text.empty() ? std::nullopt : std::optional(text); }

std::optional<Time> history_bound(const std::string& text, const std::string& option) {
  if (text.empty()) return std::nullopt;
  try {
    return time_of_iso(text.find('T') == std::string::npos ? text + "T00:00:00Z" : text);
  } catch (const TimeError&) {
    throw CommandFailed(exit_usage, option + ": '" + text + "' is not a UTC time. Write 2024-01-02 or 2024-01-02T03:04:05Z");
  }
}

HistoryQuery history_query_of(const HistoryOptions& options) {
  if (options.limit == 0 || options.limit > history_rows_max)
    throw CommandFailed(exit_usage,
                        "--limit must be from 1 to " + std::to_string(history_rows_max) + ". Use --cursor for more rows");
  HistoryQuery query{.limit = options.limit,
                     .investor = history_filter(options.investor),
                     .subscription = history_filter(options.subscription),
                     .source = history_filter(options.source),
                     .product = history_filter(options.product),
                     .name = history_filter(options.external ? PaymentRow::external : options.name),
                     .from = history_bound(options.from, "--from"),
                     .to = history_bound(options.to, "--to"),
                     .cursor = options.cursor};
  if (query.from && query.to && *query.to < *query.from)
    throw CommandFailed(exit_usage, "--from is later than --to. Swap the two times");
  if (!query.cursor.empty()) RowPosition::of_cursor(query.cursor);  // validates it before the slow first indexing
  return query;
}

std::string history_cell(const auto& value) {
  if constexpr (std::is_enum_v<std::remove_cvref_t<decltype(value)>>)
    return std::string(shape::enumerator_name(value));
  else
    return std::string(value.text());
}

// Amounts in another currency have their own minimum unit, so they are shown exactly.
std::string history_amount(Money amount, const std::string& currency, Money unit) {
  return currency.empty() ? money_text(amount, unit) : amount.text() + ' ' + currency;
}

HistoryCells history_cells(const FillRow& row, Money unit) {
  return {iso_time(row.at),
          history_cell(row.investor),
          history_cell(row.subscription),
          history_cell(row.product),
          history_cell(row.kind),
          row.quantity.text(),
          row.price.text(),
          history_amount(row.fee, row.currency, unit),
          history_amount(row.cash, row.currency, unit)};
}
HistoryCells history_cells(const IntentRow& row, Money) {
  return {iso_time(row.at),  text_of(row.intent), history_cell(row.investor), history_cell(row.product),
          row.wanted.text(), row.filled.text(),   history_cell(row.state),    history_cell(row.rule)};
}
HistoryCells history_cells(const PaymentRow& row, Money unit) {
  return {iso_time(row.at), history_cell(row.investor), history_cell(row.kind), history_cell(row.subscription),
          money_text(row.amount, unit)};
}
HistoryCells history_cells(const SignalRow& row, Money) {
  return {iso_time(row.at), history_cell(row.source),    history_cell(row.product), std::to_string(row.direction.value),
          row.price.text(), std::to_string(row.intents), history_cell(row.key),     history_cell(row.outcome)};
}
HistoryCells history_cells(const IndexedOrder& row, Money) {
  const OrderView& order = row.view;
  return {iso_time(order.commanded_at),
          history_cell(order.order),
          history_cell(order.batch.product),
          history_cell(order.side),
          order.quantity.text(),
          order.cumulative.text(),
          order.average_price ? order.average_price->text() : "-",
          order.status};
}
HistoryCells history_cells(const BookingRow& row, Money unit) {
  return {iso_time(row.at),          history_cell(row.investor), history_cell(row.kind),
          history_cell(row.product), row.position_change.text(), history_amount(row.cash, row.currency, unit)};
}
HistoryCells history_cells(const AlertRow& row, Money) {
  return {iso_time(row.at), history_cell(row.severity), history_cell(row.rule), row.subject, row.text};
}

boost::json::value history_json(const auto& row) { return state_json(row); }
boost::json::value history_json(const IndexedOrder& row) {
  boost::json::value order = state_json(row.view);
  order.as_object()["cursor"] = row.cursor;
  return order;
}

template <class Row>
void print_history(const CommandLine& line, HistoryQuery query, const std::vector<Column>& columns) {
  const OpenedJournal opened = open_journal(line.where);
  query.upto = opened.journal->committed(opened.account);
  const HistoryPage<Row> page =
      HistoryIndex(*opened.journal, opened.account, data_directory(line.where)).page<Row>(std::move(query));
  const Money unit = line.json ? Money{} : currency_unit(opened);
  Listing listing(line, columns);
  for (const Row& row : page.rows) listing.row([&] { return history_json(row); }, [&] { return history_cells(row, unit); });
  listing.end();
  if (!page.next.empty() && !line.json) std::cerr << "There are older rows. To see them, add --cursor " << page.next << '\n';
}

struct HistoryCommand {
  Command command;
  std::shared_ptr<HistoryOptions> options;

  HistoryCommand& filter(const std::string& name, std::string HistoryOptions::*value) {
    command.add_option("--" + name, (*options).*value, "Only rows of this " + name);
    return *this;
  }
};

template <class Row>
HistoryCommand add_history_list(Command group, const std::string& name, const std::string& what, const std::string& example,
                                CommandLine& line, std::vector<Column> columns) {
  Command command = add_account_command(group, name, what + ", newest first", line);
  command.example("tally history " + name + ' ' + example);
  const auto options = std::make_shared<HistoryOptions>();
  command.add_option("--from", options->from, "Only rows at or after this UTC date or time");
  command.add_option("--to", options->to, "Only rows before this UTC date or time");
  command.add_option("--limit", options->limit, "Number of rows (default 50)");
  command.add_option("--cursor", options->cursor, "Continue after the row with this cursor");
  command.callback([options, current = add_current(command), columns = std::move(columns), &line] {
    HistoryQuery query = history_query_of(*options);
    await_current(*current, line.where);
    print_history<Row>(line, std::move(query), columns);
  });
  return {command, options};
}

}  // namespace

void add_history_commands(Command app, CommandLine& line) {
  using Options = HistoryOptions;
  Command group = add_group(app, "history", "List past fills, intents, payments, signals, orders, bookings and alerts");
  group.example("tally history fills --investor ann");
  const auto by_subscription = [](HistoryCommand list) {
    list.filter("investor", &Options::investor).filter("subscription", &Options::subscription);
    list.filter("source", &Options::source).filter("product", &Options::product);
  };
  by_subscription(add_history_list<FillRow>(group, "fills", "List each subscription's share of the fills",
                                            "--investor ann --from 2024-01-01 --to 2024-02-01", line,
                                            {{"TIME"},
                                             {"INVESTOR"},
                                             {"SUBSCRIPTION"},
                                             {"PRODUCT"},
                                             {"KIND"},
                                             {"QUANTITY", true},
                                             {"PRICE", true},
                                             {"FEE", true},
                                             {"CASH", true}}));
  by_subscription(add_history_list<IntentRow>(
      group, "intents", "List intents and their outcomes", "--subscription ann-btc", line,
      {{"TIME"}, {"INTENT"}, {"INVESTOR"}, {"PRODUCT"}, {"QUANTITY", true}, {"FILLED", true}, {"STATE"}, {"RULE"}}));
  HistoryCommand payments = add_history_list<PaymentRow>(
      group, "payments", "List deposits, withdrawals and moves of capital to and from subscriptions", "--investor ann --external",
      line, {{"TIME"}, {"INVESTOR"}, {"KIND"}, {"SUBSCRIPTION"}, {"AMOUNT", true}});
  payments.filter("investor", &Options::investor);
  payments.command.add_flag("--external", payments.options->external, "Only deposits and withdrawals");
  add_history_list<SignalRow>(
      group, "signals", "List signals", "--source trend --limit 10", line,
      {{"TIME"}, {"SOURCE"}, {"PRODUCT"}, {"DIRECTION", true}, {"PRICE", true}, {"INTENTS", true}, {"KEY"}, {"OUTCOME"}})
      .filter("source", &Options::source)
      .filter("product", &Options::product);
  add_history_list<IndexedOrder>(
      group, "orders", "List the orders sent to the broker", "--product BTC-USD --json", line,
      {{"TIME"}, {"ORDER"}, {"PRODUCT"}, {"SIDE"}, {"QUANTITY", true}, {"FILLED", true}, {"AVG PRICE", true}, {"STATUS"}})
      .filter("product", &Options::product);
  add_history_list<BookingRow>(group, "bookings", "List the allocations of dividends, splits, fees and other facts",
                               "--investor ann", line,
                               {{"TIME"}, {"INVESTOR"}, {"KIND"}, {"PRODUCT"}, {"POSITION CHANGE", true}, {"CASH", true}})
      .filter("investor", &Options::investor);
  add_history_list<AlertRow>(group, "alerts", "List alerts", "--from 2024-01-02", line,
                             {{"TIME"}, {"SEVERITY"}, {"RULE"}, {"SUBJECT"}, {"TEXT"}})
      .filter("rule", &Options::name);
}

}  // namespace tally
