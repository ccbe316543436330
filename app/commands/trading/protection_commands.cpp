// `tally protection`: the standing instructions for protective stops and the close-out, and the choice of who covers a shortfall.
#include "app/commands/trading/protection_commands.hpp"

#include <iostream>

#include "actors/rules/capital.hpp"
#include "app/commands/current_reads.hpp"
#include "app/commands/parser/parsed.hpp"
#include "app/commands/row_table.hpp"
#include "app/commands/submit.hpp"
#include "app/commands/trading/cover_question.hpp"
#include "app/setup/prompt.hpp"
#include "messages/money_text.hpp"
#include "node/views/protection.hpp"
#include "node/views/statement.hpp"

namespace tally {
namespace {

struct ProtectionOptions {
  std::string source, multiple, level, warning_level, investor, key;
  bool off = false;
};

void show_protection(const CommandLine& line) {
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  const AccountBooks books = present_books(opened, line.where, reading);
  const ProtectionView view = protection_view(reading, books);
  if (line.json) return print_json(state_json(view));
  for (const std::string& sentence : instruction_sentences(view.instructions)) std::cout << sentence << ".\n";
  if (view.instructions.stops.empty()) std::cout << "No source has a protective stop.\n";
  if (!view.instructions.close_out.enabled) std::cout << "The close-out is off.\n";
  if (view.guarantor) std::cout << "The guarantor " << view.guarantor->text() << " bears a shortfall first.\n";
  if (view.shares_shortfall) std::cout << "All investors share a shortfall.\n";
  if (view.denied.shorts) std::cout << "Short entries are denied, because nobody covers a shortfall.\n";
  if (view.denied.leverage) std::cout << "Leveraged entries are denied, because nobody covers a shortfall.\n";
  const Money unit = books.account.minimum_unit;
  const ListColumns<PositionStop> positions{
      {{"SUBSCRIPTION"}, &PositionStop::subscription},
      {{"PRODUCT"}, &PositionStop::product},
      {{"POSITION", true}, &PositionStop::quantity},
      {{"PRICE", true}, &PositionStop::price},
      {{"STOP", true}, [](const auto& row) { return row.level ? row.level->text() : "none"; }},
      {{"DISTANCE", true}, [](const auto& row) { return row.distance ? ratio_as_percent(*row.distance) : "-"; }},
      {{"LOSS", true}, [unit](const auto& row) { return row.loss ? money_text(*row.loss, unit) : "-"; }},
      {{"RESTING", true}, &PositionStop::resting},
      {{"WATCHED", true}, &PositionStop::watched},
      {{"NOTE"}, &PositionStop::note}};
  const ListColumns<MarginRow> margins{
      {{"INVESTOR"}, &MarginRow::investor},
      {{"EQUITY", true}, [unit](const auto& row) { return money_text(row.equity, unit); }},
      {{"REQUIREMENT", true}, [unit](const auto& row) { return money_text(row.requirement, unit); }},
      {{"STATUS"}, &MarginRow::status}};
  if (!view.positions.empty()) row_table(view.positions, positions).print(std::cout << '\n', on_terminal());
  if (!view.margins.empty()) row_table(view.margins, margins).print(std::cout << '\n', on_terminal());
}

void set_protective_stop(const CommandLine& line, const ProtectionOptions& options) {
  if (options.off && !options.multiple.empty()) throw CommandFailed(exit_usage, "--off cannot be combined with --multiple.");
  const Ratio multiple = options.multiple.empty() ? Ratio::whole(1) : parsed<Ratio>(options.multiple, "--multiple");
  if (multiple <= Ratio{}) throw CommandFailed(exit_usage, "--multiple must be above 0. To remove the stop, pass --off.");
  submit_and_print(line, SetInstructions{key_or_fresh(options.key),
                                         parsed<OperatorId>(line.by, "--by"),
                                         {{parsed<SignalSourceId>(options.source, "SOURCE"), options.off ? Ratio{} : multiple}}});
}

// Prompts for confirmation if an investor is already below the close-out level, as can happen with an imported futures position.
void confirm_immediate_close_out(const CommandLine& line, const SetInstructions& command) {
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  const ProtectionView view = protection_view(reading, present_books(opened, line.where, reading));
  const Ratio level = std::max(command.close_out_level.value_or(view.instructions.close_out.level), Ratio{});
  std::string names;
  for (const MarginRow& row : view.margins)
    if (row.equity < scaled(row.requirement, level, Ratio::whole(1), Rounding::up))
      names.append(names.empty() ? "" : ", ").append(row.investor.text());
  if (names.empty()) return;
  bool confirmed = false;
  answer_question({"", "This closes out " + names + " at once. Continue (yes or no)", "no"}, "", true,
                  [&](const std::string& answer) { confirmed = answer == "yes"; });
  if (!confirmed) throw CommandFailed(exit_failed, "nothing was changed. `tally protection show` lists the requirements.");
}

SetInstructions close_out_change(const CommandLine& line, const ProtectionOptions& options) {
  SetInstructions command{key_or_fresh(options.key), parsed<OperatorId>(line.by, "--by"), {}, !options.off};
  if (!options.level.empty()) command.close_out_level = parsed<Ratio>(options.level, "--level");
  if (!options.warning_level.empty()) command.warning_level = parsed<Ratio>(options.warning_level, "--warning-level");
  return command;
}

}  // namespace

void set_close_out(const CommandLine& line, const SetInstructions& command) {
  if (command.close_out == true && can_prompt() && data_directory(line.where).has_journal())
    confirm_immediate_close_out(line, command);
  submit_and_print(line, command);
}

void add_protection_commands(Command app, CommandLine& line) {
  Command group =
      add_group(app, "protection", "Record protective stops and the close-out, and choose who covers an investor's shortfall");
  group.example("tally protection stop trend").example("tally protection show");
  const auto options = std::make_shared<ProtectionOptions>();

  Command show = add_account_command(group, "show", "Show the instructions, each position's stop, and margin requirements", line);
  show.example("tally protection show");
  show.callback([current = add_current(show), &line] {
    await_current(*current, line.where);
    show_protection(line);
  });

  Command stop = add_account_command(group, "stop",
                                     "Protect a source's positions with stop orders. They rest at the broker if it supports "
                                     "that, and otherwise the node watches the level. A gap can still lose more.",
                                     line);
  stop.example("tally protection stop trend --multiple 2 --by maria").example("tally protection stop trend --off");
  stop.add_option("SOURCE", options->source, "Signal source or strategy").required();
  stop.add_option("--multiple", options->multiple,
                  "Distance from the entry signal's price, as a multiple of its stop ratio (default: 1)");
  stop.add_flag("--off", options->off, "Remove the instruction, and cancel its orders");
  add_key(stop, line, options->key);
  stop.callback([options, &line] { set_protective_stop(line, *options); });

  Command close_out = add_account_command(group, "close-out",
                                          "Close an investor's short, leveraged and margined positions before their loss reaches "
                                          "other investors. It works only while a node runs.",
                                          line);
  close_out.example("tally protection close-out --by maria").example("tally protection close-out --level 0.6");
  close_out.add_option("--level", options->level,
                       "Close if the equity falls below this fraction of the margin requirement (at first 0.5)");
  close_out.add_option("--warning-level", options->warning_level, "Raise an alert below this fraction (at first 0.75)");
  close_out.add_flag("--off", options->off, "Turn the close-out off");
  add_key(close_out, line, options->key);
  close_out.callback([options, &line] { set_close_out(line, close_out_change(line, *options)); });

  Command guarantor = add_account_command(
      group, "guarantor", "Name the investor who bears another's shortfall first. This allows shorts and leverage.", line);
  guarantor.example("tally protection guarantor maria").example("tally protection guarantor --off");
  guarantor.add_option("INVESTOR", options->investor, "Investor name, usually the manager's");
  guarantor.add_flag("--off", options->off, "Remove the guarantor");
  guarantor.add_option("--by", line.by, "Operator who makes this choice (default: $USER)");
  guarantor.callback([options, &line] {
    if (options->off != options->investor.empty()) throw CommandFailed(exit_usage, "pass either INVESTOR or --off.");
    set_guarantor(line, options->off ? std::nullopt : std::optional(options->investor));
  });

  Command share = add_account_command(
      group, "share", "Let all investors share a shortfall, even those who hold only cash. This allows shorts and leverage.",
      line);
  share.example("tally protection share");
  share.add_flag("--off", options->off, "Withdraw this choice, even if the profile's limits allow shorts or leverage");
  share.add_option("--by", line.by, "Operator who makes this choice (default: $USER)");
  share.callback([options, &line] { set_shared_shortfall(line, !options->off); });
}

}  // namespace tally
