#include <boost/json.hpp>
#include <iostream>

#include "app/commands/accounting/currency_unit.hpp"
#include "app/commands/current_reads.hpp"
#include "app/commands/listing.hpp"
#include "app/commands/submit.hpp"
#include "app/trace_labels.hpp"
#include "files/staged_file.hpp"
#include "files/time_text.hpp"
#include "messages/money_text.hpp"
#include "node/views/orders.hpp"
#include "node/views/trace_export.hpp"

namespace tally {
namespace {

namespace json = boost::json;

void list_orders(const CommandLine& line, bool open_only) {
  const OpenedJournal opened = open_journal(line.where);
  Listing listing(line, {{"ORDER"},
                         {"TIME"},
                         {"PRODUCT"},
                         {"SIDE"},
                         {"QUANTITY", true},
                         {"FILLED", true},
                         {"REMAINING", true},
                         {"AVG PRICE", true},
                         {"FEES", true},
                         {"STATUS"},
                         {"REASON"}});
  const Money unit = currency_unit(opened);
  const auto cells_of = [unit](const OrderView& order) {
    return std::vector<std::string>{
        std::string(order.order.text()), iso_time(order.commanded_at), std::string(order.batch.product.text()),
        std::string(shape::enumerator_name(order.side)), order.quantity.text(), order.cumulative.text(),
        order.leaves.text(), order.average_price ? order.average_price->text() : "-", money_text(order.fees, unit),
        order.status, order.reason};
  };
  for (const OrderView& order : open_only ? open_orders(*opened.journal, opened.account)
                                          : orders(*opened.journal, opened.account, data_directory(line.where).journal()))
    listing.row([&] { return state_json(order); }, [&] { return cells_of(order); });
  listing.end();
}

struct TraceAsked {
  std::string intent;
  bool all = false;
  std::string file;
};

void export_traces(const std::vector<IntentTrace>& found, const std::string& file) {
  StagedFile out(file);
  const bool page = file.ends_with(".html");
  out.stream() << (page ? anonymous_page(found) : json::serialize(anonymous_traces(found)) + "\n");
  out.finish();
  out.commit();
}

void print_trace(const IntentTrace& trace) {
  std::cout << "Intent " << text_of(trace.intent) << " of " << trace.investor.text() << ", " << trace.product.text() << ": "
            << status_label(trace) << '\n';
  for (const TraceStage& stage : trace.stages) {
    std::cout << "  " << stage.stage << ' ' << stage_label(stage) << (stage.records.empty() ? ": -" : "") << '\n';
    for (const TraceRecord& record : stage.records)
      std::cout << "      " << record.offset << "  " << iso_time(record.at) << "  " << record.what << ": " << record.text
                << (record.note.empty() ? "" : " (" + record.note + ")") << '\n';
  }
}

void print_overview(const CommandLine& line, const std::vector<IntentTrace>& found) {
  Table table(
      {{"INTENT"}, {"PRODUCT"}, {"TARGET", true}, {"FILLED", true}, {"RESIDUAL", true}, {"RISK"}, {"BROKER"}, {"STATUS"}});
  json::array rows;
  for (const IntentTrace& trace : found) {
    rows.push_back(state_json(trace));
    table.row({text_of(trace.intent), std::string(trace.product.text()), trace.desired_position.text(), trace.filled.text(),
               trace.residual.text(), trace.risk_decision, trace.provider_callback, trace.operator_flag});
  }
  print(line, rows, table);
}

void trace(const CommandLine& line, const TraceAsked& asked) {
  if (asked.all == !asked.intent.empty()) throw CommandFailed(exit_usage, "specify either one intent id, or --all to list all "
      "intents");
  std::optional<IntentId> only;
  if (!asked.all) only = parsed<IntentId>(asked.intent, "INTENT");
  const OpenedJournal opened = open_journal(line.where);
  const std::vector<IntentTrace> found =
      only ? indexed_trace(*opened.journal, opened.account, *only, {data_directory(line.where).journal()})
           : traces(*opened.journal, opened.account, only);
  if (only && found.empty())
    throw CommandFailed(exit_not_found, "there is no intent '" + asked.intent + "'. `tally trace --all` lists all intents.");
  if (!asked.file.empty()) return export_traces(found, asked.file);
  if (asked.all) return print_overview(line, found);
  if (line.json) return print_json(state_json(found.front()));
  print_trace(found.front());
}

struct CorrectionAsked {
  std::string order, execution, reason, price, key;
};

void correct(const CommandLine& line, const CorrectionAsked& asked) {
  CorrectFill command;
  command.key = key_or_fresh(asked.key);
  command.by = parsed<OperatorId>(line.by, "--by");
  command.reason = asked.reason;
  command.order = parsed<ClientOrderId>(asked.order, "ORDER");
  command.execution = parsed<ExecutionId>(asked.execution, "EXECUTION");
  command.price = parsed_if<Price>(asked.price, "--price");
  submit_and_print(line, command);
}

std::shared_ptr<CorrectionAsked> add_correction(Command one, CommandLine& line) {
  const auto asked = std::make_shared<CorrectionAsked>();
  one.add_option("ORDER", asked->order, "Order id, as shown by `tally order list`").required();
  one.add_option("EXECUTION", asked->execution, "Execution id of the fill, as shown by `tally table exec_report_history`")
      .required();
  one.add_option("--reason", asked->reason, "Reason to record, such as the reference of the venue's notice").required();
  add_key(one, line, asked->key);
  one.callback([asked, &line] { correct(line, *asked); });
  return asked;
}

}  // namespace

void add_order_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "order", "List the netted orders sent to the venue, and reverse (bust) or correct fills");
  group.example("tally order list --open");
  Command list = add_account_command(group, "list", "List orders with their status and filled quantity, oldest first", line);
  list.example("tally order list")
      .example("tally order list --open --json");
  const auto open_only = std::make_shared<bool>(false);
  list.add_flag("--open", *open_only, "List only open orders");
  list.callback([open_only, current = add_current(list), &line] {
    await_current(*current, line.where);
    list_orders(line, *open_only);
  });

  Command bust = add_account_command(
      group, "bust", "Reverse a fill that the venue cancelled. The position and cash of every investor who shared the fill are "
          "adjusted.", line);
  bust.example("tally order bust ORDER_ID EXECUTION_ID --reason 'notice 4711'");
  add_correction(bust, line);
  Command price = add_account_command(
      group, "correct",
      "Book the venue's correction of a fill price. The position and cash of every investor who shared the fill are "
          "adjusted.", line);
  price.example("tally order correct ORDER_ID EXECUTION_ID --price 42013.5 --reason 'notice 4712'");
  price.add_option("--price", add_correction(price, line)->price, "Corrected price").required();

  Command one = add_account_command(app, "trace",
                                    "Trace one trade from its signal through netting, risk checks, execution and allocation. "
                                        "The command follows an intent, which is the position change that a signal requests for "
                                        "one investor.", line);
  one.example("tally trace 'ann-btc#1'")
      .example("tally trace --all --export traces.html");
  const auto asked = std::make_shared<TraceAsked>();
  one.add_option("INTENT", asked->intent, "Intent id in the form SUBSCRIPTION#NUMBER, e.g. ann-btc#12");
  one.add_flag("--all", asked->all, "List all intents (requested position changes), one per line");
  one.add_option("--export", asked->file,
                 "Write an anonymized copy to FILE.html or FILE.json. The copy omits real symbols, venues and accounts.");
  one.callback([asked, &line] { trace(line, *asked); });
}

}  // namespace tally
