#include "app/commands/entry_options.hpp"

#include <charconv>
#include <utility>

namespace tally {
namespace {

constexpr std::pair<const char*, OrderType> types[] = {
    {"market", OrderType::market}, {"limit", OrderType::limit}, {"stop", OrderType::stop}, {"stop-limit", OrderType::stop_limit}};
constexpr std::pair<const char*, TimeInForce> times[] = {{"until-cancelled", TimeInForce::until_cancelled},
                                                         {"day", TimeInForce::day},
                                                         {"immediate", TimeInForce::immediate},
                                                         {"whole-or-none", TimeInForce::whole_or_none}};

template <class Words>
auto meant(const Words& words, const std::string& word) {
  for (const auto& [name, value] : words)
    if (word == name) return value;
  return words[0].second;  // the options take no other word
}

template <class Words, class Value>
const char* word_of(const Words& words, Value value) {
  for (const auto& [name, known] : words)
    if (known == value) return name;
  return "";
}

std::int64_t whole(const std::string& text, const char* option) {
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size())
    throw CommandFailed(exit_usage, std::string(option) + " is a whole number, not '" + text + "'");
  return value;
}

std::string signed_ticks(std::int64_t ticks) { return (ticks < 0 ? "" : "+") + std::to_string(ticks) + " ticks"; }

}  // namespace

void add_entry_options(Command command, EntryOptions& entry) {
  command
      .add_option("--enter", entry.type,
                  "How openings enter: at the market at once, or by an order that waits at --enter-ticks from the mark")
      .one_of({"market", "limit", "stop", "stop-limit"});
  command.add_option("--enter-ticks", entry.ticks,
                     "Ticks from the mark to the limit or stop, above zero towards the worse price, e.g. 2 or -1");
  command.add_option("--enter-limit-ticks", entry.limit_ticks, "Of a stop-limit: ticks from the stop to its limit");
  command.add_option("--patience", entry.patience, "Seconds that such an order may wait, at most a day");
  command.add_option("--give-up", entry.gives_up, "Afterwards: true gives the rest up, false goes to the market")
      .one_of({"true", "false"});
  command.add_option("--time-in-force", entry.time_in_force, "How long it works at the venue")
      .one_of({"until-cancelled", "day", "immediate", "whole-or-none"});
}

std::optional<EntryTerms> changed(std::optional<EntryTerms> before, const EntryOptions& asked) {
  EntryTerms entry = before.value_or(EntryTerms{});
  if (!asked.type.empty()) entry.type = meant(types, asked.type);
  if (!asked.ticks.empty()) entry.ticks = whole(asked.ticks, "--enter-ticks");
  if (!asked.limit_ticks.empty()) entry.limit_ticks = whole(asked.limit_ticks, "--enter-limit-ticks");
  if (!asked.patience.empty()) entry.patience_ms = whole(asked.patience, "--patience") * 1'000;
  if (!asked.gives_up.empty()) entry.gives_up = asked.gives_up == "true";
  if (!asked.time_in_force.empty()) entry.time_in_force = meant(times, asked.time_in_force);
  if (entry.type != OrderType::market) return entry;
  if (!asked.ticks.empty() || !asked.limit_ticks.empty() || !asked.patience.empty())
    throw CommandFailed(exit_usage, "--enter-ticks and --patience belong to --enter limit, stop or stop-limit");
  return std::nullopt;
}

std::string text_of(const std::optional<EntryTerms>& entry) {
  if (!entry) return "at the market";
  std::string text = std::string(word_of(types, entry->type)) + " at the mark " + signed_ticks(entry->ticks);
  if (entry->type == OrderType::stop_limit) text += ", limit " + signed_ticks(entry->limit_ticks);
  if (entry->time_in_force != TimeInForce::until_cancelled) text += std::string(", ") + word_of(times, entry->time_in_force);
  if (entry->patience_ms > 0) text += " for " + std::to_string(entry->patience_ms / 1'000) + " s";
  return text + (entry->gives_up ? ", then given up" : ", then at the market");
}

}  // namespace tally
