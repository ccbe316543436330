#include <boost/json.hpp>
#include <iostream>

#include "actors/netting_book/split_table.hpp"
#include "app/commands/command_line.hpp"
#include "app/commands/parser/parsed.hpp"
#include "app/commands/table_options.hpp"
#include "files/tables/table_file.hpp"

namespace tally {
namespace {

namespace json = boost::json;

std::vector<WeightRow> read_weights(const std::string& file, const TableOptions& words) {
  std::vector<WeightRow> weights;
  try {
    TableFile rows(file, weight_table, words);
    const std::size_t subscription = rows.required_column("subscription"), weight = rows.required_column("weight");
    while (rows.next()) weights.push_back({std::string(rows.cell(subscription)), rows.number<Quantity>(weight).value});
  } catch (const InputError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
  return weights;
}

struct SplitAsked {
  std::string quantity, step, weights, fill_id;
  TableOptions words;
};

void split(const CommandLine& line, const SplitAsked& asked) {
  const Quantity quantity = parsed<Quantity>(asked.quantity, "--quantity");
  const Quantity step = parsed<Quantity>(asked.step, "--step");
  const std::vector<WeightRow> rows = read_weights(asked.weights, asked.words);
  std::vector<Allocation> allocations;
  try {
    allocations = split_table(quantity, step, rows, asked.fill_id);
  } catch (const SplitError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
  Table table({{"SUBSCRIPTION"}, {"WEIGHT", true}, {"QUANTITY", true}});
  json::array out;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    table.row({allocations[i].subscription, rows[i].weight.text(), allocations[i].quantity.text()});
    out.push_back(json::object{{"subscription", allocations[i].subscription},
                               {"weight", rows[i].weight.text()},
                               {"quantity", allocations[i].quantity.text()}});
  }
  print(line,
        json::object{
            {"fill_id", asked.fill_id}, {"quantity", quantity.text()}, {"step", step.text()}, {"allocations", std::move(out)}},
        table);
}

}  // namespace

void add_split_command(Command app, CommandLine& line) {
  Command command =
      app.add_subcommand("split", "Divide a quantity pro rata by weight, in the same way that fills are allocated to investors");
  command.example("tally split --quantity 11 --step 1 --weights weights.csv --fill-id f1");
  const auto asked = std::make_shared<SplitAsked>();
  command.add_option("--quantity", asked->quantity, "Quantity to allocate. Use a negative value for a sale.").required();
  command.add_option("--step", asked->step, "Lot size. Every allocated quantity is a multiple of this lot size.").required();
  command.add_option("--weights", asked->weights, "CSV file with the columns subscription,weight").required();
  command.add_option("--fill-id", asked->fill_id, "Fill id, which breaks ties when the rounding remainder is "
      "allocated").required();
  command.add_flag("--json", line.json, "Print JSON instead of text");
  add_table_options(command, asked->words);
  command.callback([asked, &line] { split(line, *asked); });
}

}  // namespace tally
