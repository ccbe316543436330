#include <boost/json.hpp>
#include <iostream>

#include "app/commands/current_reads.hpp"
#include "app/commands/listing.hpp"
#include "app/commands/submit.hpp"
#include "files/staged_file.hpp"
#include "files/time_text.hpp"
#include "node/operations/entity_history.hpp"
#include "node/views/intent_place.hpp"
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
                         {"CUMULATIVE", true},
                         {"LEAVES", true},
                         {"AVERAGE", true},
                         {"FEES", true},
                         {"STATUS"},
                         {"REASON"}});
  const auto cells_of = [](const OrderView& order) {
    return std::vector<std::string>{
        std::string(order.order.text()), iso_time(order.commanded_at), std::string(order.batch.product.text()),
        std::string(shape::enumerator_name(order.side)), order.quantity.text(), order.cumulative.text(),
        order.leaves.text(), order.average_price ? order.average_price->text() : "-", order.fees.text(), order.status,
        order.reason};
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
            << trace.operator_flag << '\n';
  for (const TraceStage& stage : trace.stages) {
    std::cout << "  " << stage.stage << ' ' << stage.name << (stage.records.empty() ? ": -" : "") << '\n';
    for (const TraceRecord& record : stage.records)
      std::cout << "      " << record.offset << "  " << iso_time(record.at) << "  " << record.what << ": " << record.text
                << (record.note.empty() ? "" : " (" + record.note + ")") << '\n';
  }
}

void print_overview(const CommandLine& line, const std::vector<IntentTrace>& found) {
  Table table(
      {{"INTENT"}, {"PRODUCT"}, {"TARGET", true}, {"FILLED", true}, {"RESIDUAL", true}, {"RISK"}, {"PROVIDER"}, {"OPERATOR"}});
  json::array rows;
  for (const IntentTrace& trace : found) {
    rows.push_back(state_json(trace));
    table.row({text_of(trace.intent), std::string(trace.product.text()), trace.desired_position.text(), trace.filled.text(),
               trace.residual.text(), trace.risk_decision, trace.provider_callback, trace.operator_flag});
  }
  print(line, rows, table);
}

std::vector<IntentTrace> one_trace(const CommandLine& line, const OpenedJournal& opened, const IntentId& intent) {
  const EntityRef subscription{EntityKind::subscription, intent.subscription.symbol()};
  return trace_of(*opened.journal, opened.account, intent,
                  newest_entries(opened, line.where, opened.account, subscription, std::size_t{1} << 32));
}

void trace(const CommandLine& line, const TraceAsked& asked) {
  if (asked.all == !asked.intent.empty()) throw CommandFailed(exit_usage, "name one INTENT, or say --all");
  std::optional<IntentId> only;
  if (!asked.all) only = parsed<IntentId>(asked.intent, "INTENT");
  const OpenedJournal opened = open_journal(line.where);
  const std::vector<IntentTrace> found = only ? one_trace(line, opened, *only) : traces(*opened.journal, opened.account, only);
  if (only && found.empty()) throw CommandFailed(exit_not_found, "there is no intent '" + asked.intent + "'");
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
  one.add_option("ORDER", asked->order, "Our id of the order").required();
  one.add_option("EXECUTION", asked->execution, "The fill's execution id, as tally table exec_report_history shows it")
      .required();
  one.add_option("--reason", asked->reason, "The venue's notice").required();
  add_key(one, line, asked->key);
  one.callback([asked, &line] { correct(line, *asked); });
  return asked;
}

}  // namespace

void add_order_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "order", "Net orders as the venue knows them");
  Command list = add_account_command(group, "list", "Orders, oldest first: status, cumulative and leaves quantity", line);
  const auto open_only = std::make_shared<bool>(false);
  list.add_flag("--open", *open_only, "Only those that still work");
  list.callback([open_only, current = add_current(list), &line] {
    await_current(*current, line.where);
    list_orders(line, *open_only);
  });

  add_correction(
      add_account_command(group, "bust", "The venue cancelled a trade: take it back from everybody who had a part of it", line),
      line);
  Command price = add_account_command(
      group, "correct", "The venue corrected a trade's price: book it right for everybody who had a part of it", line);
  price.add_option("--price", add_correction(price, line)->price, "The right one").required();

  Command one = add_account_command(app, "trace", "An intent from S01 execution intent to S07 operator view", line);
  const auto asked = std::make_shared<TraceAsked>();
  one.add_option("INTENT", asked->intent, "e.g. sub-7#12");
  one.add_flag("--all", asked->all, "Every intent, one line each");
  one.add_option("--export", asked->file,
                 "Write a static anonymised copy: FILE.html or FILE.json, without live symbols, venues or accounts");
  one.callback([asked, &line] { trace(line, *asked); });
}

}  // namespace tally
