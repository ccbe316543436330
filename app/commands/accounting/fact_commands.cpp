// `tally fact`: lists, imports and reverses facts, which are corporate actions and non-trade payments.
#include <boost/json.hpp>
#include <iostream>

#include "app/commands/current_reads.hpp"
#include "app/commands/accounting/fact_import.hpp"
#include "app/commands/accounting/fact_kinds.hpp"
#include "app/commands/submit.hpp"
#include "app/commands/table_options.hpp"
#include "node/client/accounting_answers.hpp"
#include "node/client/state_after.hpp"
#include "node/views/accounting_rows.hpp"
#include "app/commands/row_table.hpp"

namespace tally {
namespace {

std::string fact_cash_text(const FactListing& row) {
  return money_for_people(row.broker_cash) + (row.fact.currency.empty() ? "" : ' ' + row.fact.currency);
}

ListColumns<FactListing> fact_columns() {
  return {{{"FACT", true}, &FactListing::number},
          {{"EFFECTIVE"}, [](const auto& row) { return fact_time_text(row.fact.effective_at); }},
          {{"KIND"}, [](const auto& row) { return fact_kind_text(row.fact.kind); }},
          {{"PRODUCT"}, [](const auto& row) { return row.fact.product; }},
          {{"STATUS"}, &FactListing::status},
          {{"ACCOUNT CASH", true}, fact_cash_text},
          {{"DETAILS"}, [](const auto& row) { return fact_details_text(row.fact); }}};
}

struct FactFilter {
  std::string product, kind;
  bool scheduled = false;
};

void list_facts(const CommandLine& line, const FactFilter& filter) {
  const std::optional<FactKind> kind = filter.kind.empty() ? std::nullopt : fact_kind_named(filter.kind);
  if (!filter.kind.empty() && !kind)
    throw CommandFailed(exit_usage, "--kind: '" + filter.kind + "' is not a kind of fact. See `tally fact --help`.");
  const OpenedJournal opened = open_journal(line.where);
  const AccountBooks books = account_books(*opened.journal, opened.account, {});
  print_rows(line, fact_listings(books, {filter.product, filter.scheduled ? "scheduled" : "", kind}), fact_columns());
}

void show_fact(const CommandLine& line, std::uint64_t number) {
  const OpenedJournal opened = open_journal(line.where);
  const auto facts = fact_listings(account_books(*opened.journal, opened.account, {}));
  const auto found = std::ranges::find(facts, number, &FactListing::number);
  if (found == facts.end())
    throw CommandFailed(exit_not_found, "there is no fact " + std::to_string(number) + ". `tally fact list` lists them.");
  const std::vector<FactShare> shares = fact_shares(*opened.journal, opened.account, number).rows();
  if (line.json) {
    boost::json::object fact = state_json(*found).as_object();
    fact["rows"] = state_json(shares);
    return print_json(fact);
  }
  print_rows(line, std::vector{*found}, fact_columns());
  Table table({{"INVESTOR"},
               {"SUBSCRIPTION"},
               {"POSITION", true},
               {"AFTER", true},
               {"AMOUNT", true},
               {"UNPAID", true},
               {"TAX", true},
               {"FEE", true},
               {"DELIVERED"}});
  const auto if_any = [](Money amount) { return amount == Money{} ? std::string() : allocated_amount_text(amount); };
  for (const FactShare& share : shares)
    table.row({std::string(share.investor.text()), std::string(share.subscription.text()), share.position.text(),
               (share.position + share.position_change).text(), allocated_amount_text(share.amount), if_any(share.unpaid),
               if_any(share.tax), if_any(share.fee),
               share.receiver.empty() ? "" : share.delivered.text() + " to " + std::string(share.receiver.text())});
  if (table.empty()) return;
  std::cout << '\n';
  table.print(std::cout, on_terminal());
}

void add_fact_import(Command group, CommandLine& line) {
  Command command = add_account_command(
      group, "import",
      "Preview the facts in a CSV file, and record them with --book. If one line is denied, nothing is recorded. Importing a "
      "file "
      "again changes nothing. The columns are date, product, kind, new, old, amount, pay_date, to and others: see "
      "docs/reference/accounting-rules.md.",
      line);
  command.example("tally fact import facts.csv").example("tally fact import facts.csv --book");
  struct ImportOptions {
    std::filesystem::path file;
    TableOptions table;
    bool book = false;
  };
  const auto options = std::make_shared<ImportOptions>();
  command.add_option("FILE", options->file, "File with one fact per line, or PRODUCT=FILE for a vendor's list").required();
  command.add_flag("--book,--yes", options->book, "Record the new facts (default: only show what would happen)");
  add_as_typed(command, line);
  command.add_option("--by", line.by, "Name to record as the sender of the command (default: $USER)");
  add_table_options(command, options->table);
  command.callback([options, &line] {
    const std::vector<FactRow> rows = read_imported_facts(line, options->file.string(), options->table);
    import_facts(line, rows, options->book);
  });
}

void add_fact_reverse(Command group, CommandLine& line) {
  Command command = add_account_command(group, "reverse",
                                        "Cancel a scheduled fact, or reverse a booked one. To correct a fact, reverse it and "
                                        "book it again.",
                                        line);
  command.example("tally fact reverse 3 --reason 'wrong amount'");
  struct ReverseOptions {
    std::uint64_t fact = 0;
    std::string reason, key;
  };
  const auto options = std::make_shared<ReverseOptions>();
  command.add_option("FACT", options->fact, "Number of the fact, as shown by `tally fact list`").required();
  command.add_option("--reason", options->reason, "Reason to record in the journal").required();
  add_key(command, line, options->key);
  command.callback([options, &line] {
    submit_and_print(
        line, ReverseFact{key_or_fresh(options->key), parsed<OperatorId>(line.by, "--by"), options->fact, options->reason});
  });
}

}  // namespace

void add_fact_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "fact",
                            "Book dividends, splits, funding, interest, charges, expiry and other facts. A fact moves money or "
                            "positions without a trade. It is allocated to those who held the product at its effective time.");
  group.example("tally fact dividend SPY 0.50 --date 2026-03-20 --pay-date 2026-04-30")
      .example("tally fact split SPY 7:1 --date 2026-06-09")
      .example("tally fact list");
  add_fact_kind_commands(group, line);

  Command list = add_account_command(group, "list", "List booked and scheduled facts", line);
  list.example("tally fact list").example("tally fact list --product SPY --kind dividend");
  const auto filter = std::make_shared<FactFilter>();
  list.add_option("--product", filter->product, "Show only this product");
  list.add_option("--kind", filter->kind, "Show only this kind, e.g. dividend");
  list.add_flag("--scheduled", filter->scheduled, "Show only facts whose time has not come");
  list.callback([filter, current = add_current(list), &line] {
    await_current(*current, line.where);
    list_facts(line, *filter);
  });

  Command show =
      add_account_command(group, "show", "Show one fact with each holder's part of it, including later corrections", line);
  show.example("tally fact show 3");
  const auto number = std::make_shared<std::uint64_t>();
  show.add_option("FACT", *number, "Number of the fact, as shown by `tally fact list`").required();
  show.callback([number, current = add_current(show), &line] {
    await_current(*current, line.where);
    show_fact(line, *number);
  });

  add_fact_import(group, line);
  add_fact_reverse(group, line);
  group.list_under("Register", {"list", "show", "import", "reverse"});
}

}  // namespace tally
