#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "app/commands/journal/entry_out.hpp"
#include "app/commands/operations/status_command.hpp"
#include "app/commands/submit.hpp"
#include "app/commands/operations/tree_command.hpp"
#include "node/operations/entity_history.hpp"
#include "node/views/resting_tree.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

namespace json = boost::json;

void print_state(std::ostream& out, const json::value& value, const std::string& indent) {
  if (value.is_object()) {
    for (const auto& [key, field] : value.as_object()) {
      const bool nested = (field.is_object() && !field.as_object().empty()) || (field.is_array() && !field.as_array().empty());
      out << indent << key << (nested ? ":\n" : "  ");
      if (nested) print_state(out, field, indent + "  ");
      else out << (field.is_string() ? std::string(field.as_string()) : json::serialize(field)) << '\n';
    }
  } else if (value.is_array()) {
    for (const json::value& element : value.as_array()) out << indent << "- " << json::serialize(element) << '\n';
  }
}

void show(const CommandLine& line, const std::string& name) {
  const EntityRef entity = parsed<EntityRef>(name, "ENTITY");
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, entity.kind == EntityKind::simulated_exchange ? opened.venue : opened.account);
  const json::value state = reading.state_json_of(entity);
  if (state.is_null())
    throw CommandFailed(exit_not_found,
                        "there is no entity '" + name + "'. Use a name that `tally tree` lists, e.g. subscription/ann-btc.");
  if (line.json) return print_json(state);
  print_state(std::cout, state, "");
}

// Entries one by one: those between them are nobody's business here.
void history(const CommandLine& line, const std::string& name, std::size_t count) {
  const EntityRef entity = parsed<EntityRef>(name, "ENTITY");
  const OpenedJournal opened = open_journal(line.where);
  const Symbol shard = entity.kind == EntityKind::simulated_exchange ? opened.venue : opened.account;
  const std::vector<Offset> offsets = newest_entries(opened, line.where, shard, entity, count);
  if (offsets.empty())
    throw CommandFailed(exit_not_found,
                        "no journal entries involve '" + name + "'. Use a name that `tally tree` lists, e.g. "
                        "subscription/ann-btc.");
  for (const Offset offset : offsets)
    for (const EntryPtr& entry : opened.journal->read(shard, offset, 1)) print_entry(line, *entry, shard);
}

struct EntityAsked {
  std::string entity, key, cause;
  Offset input = 0;
  std::uint32_t times = 1;
};

EntityRef known_entity(NodeAccess& node, const std::string& text) {
  const EntityRef entity = parsed<EntityRef>(text, "ENTITY");
  const auto is_it = [&](const TreeRow& row) { return row.path.ends_with('/' + text_of(entity)); };
  // One that never heard anything is in the running node's tree alone.
  if (std::ranges::any_of(resting_tree(*node.journal(), node.account()), is_it) ||
      std::ranges::any_of(node.tree(node.account()), is_it))
    return entity;
  throw CommandFailed(exit_not_found, "there is no entity '" + text + "'. Use a name that `tally tree` lists, e.g. "
                      "subscription/ann-btc.");
}

void refuse_unless_waiting(NodeAccess& node, const EntityRef& entity, Offset input) {
  ShardReading reading(*node.journal(), node.account());
  const auto& stopped = reading.core().stopped;
  const auto it = stopped.find(entity);
  if (it == stopped.end())
    throw CommandFailed(exit_not_found, text_of(entity) + " is not stopped, so it has no queued input to quarantine. Run `tally "
                        "tree` to find stopped entities.");
  std::string waiting;
  for (const Offset offset : it->second) {
    if (offset == input) return;
    waiting += (waiting.empty() ? "" : ", ") + std::to_string(offset);
  }
  throw CommandFailed(exit_not_found,
                      "journal entry " + std::to_string(input) + " is not queued for " + text_of(entity) +
                      ". Queued journal entries: " + waiting);
}

void resume(const CommandLine& line, const EntityAsked& asked) {
  const auto node = open_account(line.where);
  submit_and_print(
      line, *node,
      EntityResumed{key_or_fresh(asked.key), parsed<OperatorId>(line.by, "--by"), known_entity(*node, asked.entity)});
}

void quarantine(const CommandLine& line, const EntityAsked& asked) {
  const auto node = open_account(line.where);
  const EntityRef entity = known_entity(*node, asked.entity);
  refuse_unless_waiting(*node, entity, asked.input);
  submit_and_print(line, *node, InputQuarantined{entity, asked.input, line.by + ": " + asked.cause});
}

void fail(const CommandLine& line, const EntityAsked& asked) {
  const auto node = open_account(line.where);
  const EntityRef entity = known_entity(*node, asked.entity);
  node->fail(entity, asked.times, asked.cause);
  const std::string text =
      text_of(entity) + " will fail on its next " + std::to_string(asked.times) +
          " attempts to process an input. Watch it with `tally tree`.";
  if (line.json) print_json(json::object{{"entity", text_of(entity)}, {"times", asked.times}, {"cause", asked.cause}});
  else std::cout << text << '\n';
}

}  // namespace

void add_supervision_commands(Command app, CommandLine& line) {
  add_account_status_command(app, line);
  add_tree_command(app, line);

  Command group = add_group(app, "entity", "Inspect, resume or test one entity (a running component of the account, such as its "
      "risk checks)");
  group.example("tally entity show subscription/ann-btc");
  Command one = add_account_command(group, "show", "Print the full state of an entity (a component listed by `tally "
      "tree`)", line);
  one.example("tally entity show subscription/ann-btc");
  const auto shown = std::make_shared<std::string>();
  one.add_option("ENTITY", *shown, "Entity as kind/key, e.g. subscription/ann-btc").required();
  one.callback([shown, &line] { show(line, *shown); });

  Command past = add_account_command(group, "history", "Print the latest journal entries that involve an entity (a component "
      "listed by `tally tree`)", line);
  past.example("tally entity history subscription/ann-btc --count 5");
  const auto count = std::make_shared<std::uint64_t>(20);
  past.add_option("ENTITY", *shown, "Entity as kind/key, e.g. subscription/ann-btc").required();
  past.add_option("--count", *count, "Number of journal entries").shows_default();
  past.callback([shown, count, &line] { history(line, *shown, *count); });

  Command go_on = add_account_command(group, "resume",
                                      "Restart an entity (a component listed by `tally tree`) that stopped after repeated "
                                          "failures, and process its queued messages. Queued entry signals that are too old are "
                                          "denied with the code STALE.", line);
  go_on.example("tally entity resume subscription/ann-btc");
  const auto asked = std::make_shared<EntityAsked>();
  go_on.add_option("ENTITY", asked->entity, "Entity as kind/key, e.g. subscription/ann-btc").required();
  add_key(go_on, line, asked->key);
  go_on.callback([asked, &line] { resume(line, *asked); });

  Command drill = add_account_command(
      group, "fail", "Make an entity (a component listed by `tally tree`) of a running node fail, to test its recovery", line);
  drill.example("tally entity fail subscription/ann-btc --times 1");
  drill.add_option("ENTITY", asked->entity, "Entity as kind/key, e.g. subscription/ann-btc").required();
  drill.add_option("--times", asked->times, "Number of failures. After three failures in a row, the component is stopped "
      "instead of restarted.").shows_default();
  asked->cause = "drill";
  drill.add_option("--cause", asked->cause, "Error message of the injected failure (default: drill)");
  drill.callback([asked, &line] { fail(line, *asked); });

  Command aside = add_account_command(group, "quarantine", "Permanently skip a queued message that makes an entity (a component "
      "listed by `tally tree`) fail", line);
  aside.example("tally entity quarantine subscription/ann-btc 1042 --cause 'crashes on this signal'");
  aside.add_option("ENTITY", asked->entity, "Entity as kind/key, e.g. subscription/ann-btc").required();
  aside.add_option("INPUT", asked->input, "Journal offset of the input").required();
  aside.add_option("--cause", asked->cause, "Reason to record in the journal").required();
  add_key(aside, line, asked->key);
  aside.callback([asked, &line] { quarantine(line, *asked); });
}

}  // namespace tally
