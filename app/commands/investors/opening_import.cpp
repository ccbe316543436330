// `tally investor import`: previews the investors' opening balances, compares them with the broker, and books them.
#include "app/commands/investors/opening_import.hpp"

#include "actors/treasury/bookings/opening_balances.hpp"
#include "app/commands/submit.hpp"
#include "app/commands/table_dialog.hpp"
#include "app/commands/table_options.hpp"
#include "app/commands/typed_yes.hpp"
#include "files/lots/opening_file.hpp"
#include "messages/money_text.hpp"
#include "node/client/investor_ids.hpp"

namespace tally {
namespace {

void print_opening_preview(const OpeningPreview& preview) {
  print_table_reading(preview.reading, std::cout);
  const auto shown = [&](Money amount) { return money_text(amount, preview.minimum_unit); };
  Table investors({{"INVESTOR"}, {"EQUITY " + preview.currency, true}, {"HIGH-WATER MARK", true}});
  Table holdings({{"INVESTOR"},
                  {"PRODUCT"},
                  {"SUBSCRIPTION"},
                  {"QUANTITY", true},
                  {"CURRENCY"},
                  {"PRICE", true},
                  {"VALUE", true},
                  {"COST", true}});
  bool has_lots = false;
  for (const OpeningBalance& balance : preview.investors) {
    const std::string name(balance.investor.text());
    investors.row({name, shown(balance.equity), shown(balance.high_water_mark)});
    for (const OpeningHolding& holding : balance.holdings) {
      if (holding.lots.empty()) continue;
      has_lots = true;
      Money cost;
      for (const OpeningLot& lot : holding.lots) cost += lot.cost;
      holdings.row({name, std::string(holding.product.text()), std::string(holding.subscription.text()),
                    opening_position(holding).text(), holding.currency.empty() ? preview.currency : holding.currency,
                    holding.price.text(), shown(holding.market_value), shown(cost)});
    }
  }
  Table comparison({{"HOLDING"}, {"AFTER IMPORT", true}, {"AT THE BROKER", true}, {"DIFFERENCE", true}});
  for (const OpeningComparison& one : preview.comparison) {
    const auto size = [&](Money amount) { return one.is_cash ? shown(amount) : amount.text(); };
    comparison.row({one.is_cash ? "Cash " + one.name : one.name, size(one.books), one.broker ? size(*one.broker) : "not reported",
                    one.differs ? size(one.broker.value_or(Money{}) - one.books) : ""});
  }
  for (const Table* table : {&investors, &holdings, &comparison}) {
    if (table == &holdings && !has_lots) continue;
    table->print(std::cout, on_terminal());
    std::cout << '\n';
  }
  for (const std::string& question : preview.questions) std::cout << "Warning: " << question << ".\n";
}

// Releases the data directory while it asks.
OpeningFile opening_file_with_answers(const CommandLine& line, OpeningImport options, std::unique_ptr<NodeAccess>& node) {
  for (;;) try {
      node = open_node(line.where);
      return read_opening_file(options.table, options.format,
                               opening_account_of(account_books(*node->journal(), node->account(), {})));
    } catch (const UnclearTable& unclear) {
      node.reset();
      if (!ask_about_table(unclear, options.table, options.format)) throw;
    }
}

}  // namespace

void import_opening_balances(const CommandLine& line, const OpeningImport& options) {
  std::unique_ptr<NodeAccess> node;
  OpeningFile file = opening_file_with_answers(line, options, node);
  const DataDirectory data = data_directory(line.where);
  if (options.prepare) options.prepare(file.rows);
  // If the caller fetched the broker's holdings, the node cannot repeat the comparison, so it is told to allow a difference.
  const ImportBalances command{key_or_fresh(options.key), parsed<OperatorId>(line.by, "--by"), file.rows,
                               options.allow_difference || options.broker.has_value()};
  OpeningPreview preview = preview_opening(*node, data, command, line.producer(), options.broker);
  std::ranges::copy(file.questions, std::back_inserter(preview.questions));
  const Doubts doubts = preview.questions;
  std::ranges::copy(file.notes, std::back_inserter(preview.questions));
  preview.reading = file.reading;
  if (!line.json && !preview.repeated) print_opening_preview(preview);
  if (options.dry_run) {
    if (line.json) return print_json(state_json(preview));
    std::cout << (preview.differs ? "The table differs from the broker. " : "") << "Dry run: nothing was imported.\n";
    return;
  }
  if (!options.allow_difference) require_agreement(preview, "--allow-difference");
  if (options.yes && !preview.repeated) settle_doubts(line, doubts);
  if (!options.yes && !preview.repeated) {
    node.reset();  // releases the data directory, so that a node can start during the prompt
    require_typed_yes("book these balances");
    node = open_node(line.where);
    preview = preview_opening(*node, data, command, line.producer(), options.broker);  // the account may have traded meanwhile
  }
  book_opening(*node, command, line.producer(), preview);
  if (preview.booked) name_imported_investors(*node, command, file, line.producer());
  if (line.json) return print_json(state_json(preview));
  const std::size_t count = preview.investors.size();
  if (!preview.booked)
    std::cout << "Nothing is imported until a second operator approves it: tally transfer approve " << preview.transfer << '\n';
  else if (preview.repeated)
    std::cout << "This table was already imported. Nothing was changed.\n";
  else
    std::cout << "Imported the opening balances of " << count << (count == 1 ? " investor.\n" : " investors.\n");
  if (!preview.booked && !file.names.empty())
    std::cout << "To set the full names afterwards, repeat this command with --key " << command.key.text() << '\n';
}

void add_investor_import_command(Command group, CommandLine& line) {
  Command command = add_account_command(group, "import",
                                        "Import opening balances: the cash, lots and high-water marks that investors already "
                                        "have. The table is compared with the broker, and booked completely or not at all.",
                                        line);
  command.example("tally investor import opening.csv --dry-run").example("tally investor import opening.csv");
  const auto options = std::make_shared<OpeningImport>();
  command
      .add_option("FILE", options->table,
                  "A table with the columns investor, cash, product, quantity, cost (per unit) and date. Optional: currency, "
                  "total_cost, price, subscription, high_water_mark")
      .required();
  command.add_flag("--dry-run", options->dry_run, "Show the preview, and import nothing");
  command.add_flag("--yes", options->yes, "Do not ask for confirmation");
  command.add_flag("--allow-difference", options->allow_difference,
                   "Import although the broker holds something else. The difference remains a drift");
  add_table_options(command, options->format);
  add_key(command, line, options->key);
  command.callback([options, &line] { import_opening_balances(line, *options); });
}

}  // namespace tally
