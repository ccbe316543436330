// Old events keep their meaning. states/RELEASE.jsonl has each entity's state after each journal of that release, as 0.5.0
// computed it. A state may gain fields. Remove a field from those files only if it has left the state, and never change a value.
// With TALLY_RECORD_STATES=1, the test writes the file of a new release.
#include <boost/json.hpp>
#include <fstream>
#include <map>

#include "persistence/memory_journal.hpp"
#include "tests/system/old_journals/old_journals.hpp"

using namespace tally;
namespace json = boost::json;

namespace {

// By journal and entity.
using States = std::map<std::string, json::value>;

// Replaces each long list or map, such as the closed orders, with its size and its last three members.
void abridge(json::value& value) {
  constexpr std::size_t size_max = 24, kept = 3;
  if (auto* list = value.if_array()) {
    const std::size_t size = list->size();
    if (size > size_max) list->erase(list->begin(), list->end() - kept);
    for (json::value& member : *list) abridge(member);
    if (size > size_max) value = json::object{{"size", size}, {"last", *list}};
  } else if (auto* map = value.if_object()) {
    const std::size_t size = map->size();
    if (size > size_max && std::ranges::all_of(*map, [](const auto& member) { return member.value().is_object(); }))
      value = json::object{{"size", size}, {"last", json::object(map->end() - kept, map->end())}};
    for (auto& member : value.as_object()) abridge(member.value());
  }
}

void add_states(const test::OldJournal& old, States& states) {
  MemoryJournal journal;
  journal.append(old.shard, 1, old.entries);
  DeterministicHost host(old.program(), old.shard, nullptr, &journal);
  test::follow_cascades(old, host, [](auto) {});
  host.for_each_cell([&](const AnyCell& cell) { abridge(states[old.name + " " + text_of(cell.ref())] = cell.state_as_json()); });
}

void check_kept(const json::value& recorded, const json::value& actual, const std::string& path) {
  if (recorded.is_object() && actual.is_object()) {
    for (const auto& [key, value] : recorded.as_object()) {
      const json::value* field = actual.as_object().if_contains(key);
      check_kept(value, field != nullptr ? *field : json::value("(missing)"), path + "." + std::string(key));
    }
  } else if (recorded.is_array() && actual.is_array() && recorded.as_array().size() == actual.as_array().size()) {
    for (std::size_t i = 0; i < recorded.as_array().size(); ++i)
      check_kept(recorded.at(i), actual.at(i), path + "[" + std::to_string(i) + "]");
  } else if (recorded != actual) {
    FAIL_CHECK(path << " is " << json::serialize(actual) << ", and was " << json::serialize(recorded));
  }
}

}  // namespace

TEST_CASE("The journals of every release give the same states as before") {
  std::map<std::string, States> releases;
  for (const test::OldJournal& old : test::old_journals()) add_states(old, releases[old.release]);
  for (auto& [release, states] : releases) {
    CAPTURE(release);
    const auto file = std::filesystem::path(TALLY_SOURCE_DIR) / "tests/system/old_journals/states" / (release + ".jsonl");
    if (std::getenv("TALLY_RECORD_STATES") != nullptr && !std::filesystem::exists(file)) {
      std::ofstream out(file);
      for (const auto& [name, state] : states) out << json::object{{"entity", name}, {"state", state}} << '\n';
    }
    std::ifstream in(file);
    std::size_t count = 0;
    for (std::string line; std::getline(in, line); ++count) {
      const json::value recorded = json::parse(line);
      const std::string name(recorded.at("entity").as_string());
      check_kept(recorded.at("state"), states[name], name);
    }
    CHECK(count == states.size());
  }
}
