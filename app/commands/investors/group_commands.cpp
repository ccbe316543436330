// `tally group`: manages groups, in which subscriptions to one signal source share a pool of capital.
#include <boost/json.hpp>
#include <sstream>

#include "actors/investor/investor.hpp"
#include "app/commands/accounting/currency_unit.hpp"
#include "app/commands/investors/entry_options.hpp"
#include "app/commands/submit.hpp"
#include "app/commands/trading/cover_question.hpp"
#include "messages/money_text.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/accounting_rows.hpp"
#include "app/commands/row_table.hpp"

namespace tally {
namespace {

constexpr const char* same_open_help =
    "On replayed bars, buy at the same open as the sale that frees the slot. With a broker, a group always does.";

struct GroupOptions {
  std::string group, investor, source, capital, risk = "1", leverage = "1", stop_required = "false", active, key;
  std::vector<std::string> products;
  std::optional<std::int64_t> slots;
  std::int64_t window_ms = GroupTiming{}.window_ms;
  bool auto_convert = false, same_open = false, no_same_open = false;
  EntryOptions entry;
};

std::vector<ProductId> group_products(const std::vector<std::string>& lists) {
  std::vector<ProductId> products;
  for (const std::string& list : lists) {
    std::istringstream names(list);
    for (std::string name; std::getline(names, name, ',');) products.push_back(parsed<ProductId>(name, "--products"));
  }
  return products;
}

void create_group(const CommandLine& line, const GroupOptions& options) {
  AddGroup command;
  command.key = key_or_fresh(options.key);
  command.group = parsed<GroupId>(options.group, "NAME");
  command.investor = parsed<InvestorId>(options.investor, "--investor");
  command.source = parsed<SignalSourceId>(options.source, "--source");
  command.products = group_products(options.products);
  command.capital = parsed<Money>(options.capital, "--capital");
  command.slots = options.slots.value_or(1);
  command.terms.risk_fraction = parsed<Ratio>(options.risk, "--risk");
  command.terms.leverage_max = parsed<Ratio>(options.leverage, "--leverage");
  command.terms.stop_required = options.stop_required == "true";
  command.entry = changed({}, options.entry);
  command.auto_convert = options.auto_convert;
  command.same_open = options.same_open;
  command.timing.window_ms = options.window_ms;
  submit_and_print(line, command);
  ask_who_covers(line, {command.source});
}

void change_group(const CommandLine& line, const GroupOptions& options) {
  if (options.same_open && options.no_same_open) throw CommandFailed(exit_usage, "pass either --same-open or --no-same-open.");
  const bool sets_same_open = options.same_open || options.no_same_open;
  if (!sets_same_open && options.capital.empty() && !options.slots && options.active.empty() && options.products.empty())
    throw CommandFailed(exit_usage, "pass --capital, --slots, --active, --products, --same-open or --no-same-open.");
  const auto node = open_account(line.where);
  ChangeGroup command{key_or_fresh(options.key), parsed<GroupId>(options.group, "NAME"), {}};
  ShardReading(*node->journal(), node->account()).for_each<Investor>([&](Symbol key, const Investor::State& state) {
    if (!state.groups.contains(command.group) || (!options.investor.empty() && key.text() != options.investor)) return;
    if (!command.investor.empty())
      throw CommandFailed(exit_usage, "several investors have a group of this name. Pass --investor.");
    command.investor = InvestorId(key);
  });
  if (command.investor.empty())
    throw CommandFailed(exit_not_found, "there is no group '" + options.group + "'. `tally group list` lists them.");
  command.capital = parsed_if<Money>(options.capital, "--capital").value_or(Money{});
  command.slots = options.slots;
  if (sets_same_open) command.same_open = options.same_open;
  if (!options.active.empty()) command.active = options.active == "true";
  command.products = group_products(options.products);
  submit_and_print(line, *node, command);
}

std::string group_positions_text(const GroupRow& row) {
  std::string text;
  for (std::size_t i = 0; i < row.held.size(); ++i)
    text.append(i == 0 ? "" : ", ").append(row.positions[i].text()).append(" ").append(row.held[i].text());
  return text;
}

void list_groups(const CommandLine& line) {
  const OpenedJournal opened = open_journal(line.where);
  const Money unit = currency_unit(opened);
  ShardReading reading(*opened.journal, opened.account);
  print_rows(line, group_list(reading, {}),
             {{{"GROUP"}, &GroupRow::group},
              {{"INVESTOR"}, &GroupRow::investor},
              {{"SOURCE"}, &GroupRow::source},
              {{"PRODUCTS", true}, [](const auto& row) { return row.products.size(); }},
              {{"SLOTS", true}, &GroupRow::slots},
              {{"POOL CASH", true}, [&](const auto& row) { return money_text(row.pool, unit); }},
              {{"POSITIONS"}, group_positions_text}});
}

void add_group_creation(Command parent, CommandLine& line) {
  Command command = add_account_command(
      parent, "add",
      "Set up a rotation. Each entry gets the group's equity divided by its slots, and an entry is skipped if no slot is free. "
      "Each product becomes a subscription named NAME.PRODUCT.",
      line);
  command.example("tally group add etfs --investor ann --source momentum --products SPY,EFA,TLT --capital 30000 --slots 2");
  const auto options = std::make_shared<GroupOptions>();
  command.add_option("NAME", options->group, "Name of the new group").required();
  command.add_option("--investor", options->investor, "Investor who owns the group").required();
  command.add_option("--source", options->source, "Signal source to follow").required();
  command.add_option("--products", options->products, "Products, separated by commas").required();
  command.add_option("--capital", options->capital, "Capital to reserve from the investor's free cash").required();
  command.add_option("--slots", options->slots, "Number of positions that can be open at once").required();
  command.add_option("--risk", options->risk, "Risk fraction for sizing within a slot, as in `tally subscription add`")
      .shows_default();
  command.add_option("--leverage", options->leverage, "Maximum notional of a position divided by its slot's capital")
      .shows_default();
  command.add_option("--stop-required", options->stop_required, "Whether entry signals must specify a stop distance")
      .one_of({"true", "false"})
      .shows_default();
  command.add_flag("--auto-convert", options->auto_convert,
                   "Buy a foreign product's currency before an entry, and sell it after the exit");
  command.add_flag("--same-open", options->same_open, same_open_help);
  command.add_option("--window-ms", options->window_ms, "Signals within this time of the first entry count as one rebalancing")
      .shows_default();
  add_entry_options(command, options->entry);
  add_key(command, line, options->key);
  command.callback([options, &line] { create_group(line, *options); });
}

}  // namespace

void add_group_commands(Command app, CommandLine& line) {
  Command parent = add_group(app, "group",
                             "Manage rotations. In a group, one investor follows one signal source over many products, with one "
                             "pool of capital and a number of slots.");
  parent.example("tally group list");
  add_group_creation(parent, line);

  Command change =
      add_account_command(parent, "change", "Change a group's capital, slots or products. Open positions are not resized.", line);
  change.example("tally group change etfs --capital 5000 --slots 3").example("tally group change etfs --active false");
  const auto options = std::make_shared<GroupOptions>();
  change.add_option("NAME", options->group, "Group name").required();
  change.add_option("--investor", options->investor, "Owner of the group, if several investors use this name");
  change.add_option("--capital", options->capital,
                    "Amount to add to the pool. A negative amount returns to the investor's free cash.");
  change.add_option("--slots", options->slots, "Number of positions that can be open at once");
  change.add_option("--active", options->active, "Whether to follow entry signals. Exit signals are always followed.")
      .one_of({"true", "false"});
  change.add_option("--products", options->products, "Products to add, separated by commas");
  change.add_flag("--same-open", options->same_open, same_open_help);
  change.add_flag("--no-same-open", options->no_same_open, "On replayed bars, buy one bar after the sale");
  add_key(change, line, options->key);
  change.callback([options, &line] { change_group(line, *options); });

  add_account_command(parent, "list", "List groups with their slots, uninvested cash and positions", line)
      .example("tally group list")
      .callback([&line] { list_groups(line); });
}

}  // namespace tally
