// The command-line options for the type, prices and timeout of the orders that open a subscription's positions.
#include "app/commands/investors/entry_options.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <utility>

namespace tally {
namespace {

constexpr std::pair<const char*, OrderType> order_type_option_names[] = {
    {"market", OrderType::market}, {"limit", OrderType::limit}, {"stop", OrderType::stop}, {"stop-limit", OrderType::stop_limit}};
// The standard names come first, so that output uses them.
constexpr std::pair<const char*, TimeInForce> time_in_force_option_names[] = {{"gtc", TimeInForce::until_cancelled},
                                                                              {"ioc", TimeInForce::immediate},
                                                                              {"fok", TimeInForce::whole_or_none},
                                                                              {"until-cancelled", TimeInForce::until_cancelled},
                                                                              {"day", TimeInForce::day},
                                                                              {"immediate", TimeInForce::immediate},
                                                                              {"whole-or-none", TimeInForce::whole_or_none}};

// Larger timeouts would overflow as milliseconds. The subscription denies anything above one day.
constexpr std::int64_t entry_timeout_s_max = std::numeric_limits<std::int64_t>::max() / 1'000;

template <class Words>
auto entry_value_named(const Words& names, const std::string& word) {
  for (const auto& [name, value] : names)
    if (word == name) return value;
  return names[0].second;  // not reached, because the parser accepts only the listed words
}

template <class Words, class Value>
const char* entry_name_for_value(const Words& names, Value value) {
  for (const auto& [name, candidate] : names)
    if (candidate == value) return name;
  return "";
}

std::int64_t parse_entry_integer(const std::string& text, const char* option) {
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size())
    throw CommandFailed(exit_usage, std::string(option) + " must be an integer, not '" + text + "'");
  return value;
}

std::string signed_ticks(std::int64_t ticks) {
  return (ticks < 0 ? "" : "+") + std::to_string(ticks) + (ticks == 1 || ticks == -1 ? " tick" : " ticks");
}

}  // namespace

void add_entry_options(Command command, EntryOptions& entry) {
  command
      .add_option("--order-type,--enter", entry.type,
                  "Order type for entry orders. Limit and stop orders are priced --enter-ticks away from the mark price.")
      .one_of({"market", "limit", "stop", "stop-limit"});
  command.add_option("--enter-ticks", entry.ticks,
                     "Offset of the limit or stop price from the mark price, in ticks. A positive offset such as 2 gives a worse "
                     "price (higher for a buy), and a negative offset gives a better price.");
  command.add_option("--enter-limit-ticks", entry.limit_ticks,
                     "For stop-limit orders, the offset of the limit price from the stop price, in ticks");
  command.add_option("--timeout", entry.patience, "Seconds that a limit or stop entry order may stay open, at most 86400");
  command
      .add_option("--give-up", entry.gives_up,
                  "Action after the timeout: true cancels the unfilled quantity, false sends it as a market order")
      .one_of({"true", "false"});
  command.add_option("--time-in-force", entry.time_in_force, "Time in force of the entry order")
      .one_of({"gtc", "day", "ioc", "fok"}, {"until-cancelled", "immediate", "whole-or-none"});
}

// Returns `before` with the options applied, or nullopt for market orders.
std::optional<EntryTerms> changed(std::optional<EntryTerms> before, const EntryOptions& options) {
  EntryTerms entry = before.value_or(EntryTerms{});
  if (!options.type.empty()) entry.type = entry_value_named(order_type_option_names, options.type);
  if (!options.ticks.empty()) entry.ticks = parse_entry_integer(options.ticks, "--enter-ticks");
  if (!options.limit_ticks.empty()) entry.limit_ticks = parse_entry_integer(options.limit_ticks, "--enter-limit-ticks");
  if (!options.patience.empty())
    entry.patience_ms =
        std::clamp<std::int64_t>(parse_entry_integer(options.patience, "--timeout"), -1, entry_timeout_s_max) * 1'000;
  if (!options.gives_up.empty()) entry.gives_up = options.gives_up == "true";
  if (!options.time_in_force.empty()) entry.time_in_force = entry_value_named(time_in_force_option_names, options.time_in_force);
  if (entry.type != OrderType::market) return entry;
  if (!options.ticks.empty() || !options.limit_ticks.empty() || !options.patience.empty())
    throw CommandFailed(exit_usage,
                        "--enter-ticks, --enter-limit-ticks and --timeout require --order-type limit, stop or stop-limit");
  return std::nullopt;
}

std::string text_of(const std::optional<EntryTerms>& entry) {
  if (!entry) return "market";
  std::string text =
      std::string(entry_name_for_value(order_type_option_names, entry->type)) + " at mark " + signed_ticks(entry->ticks);
  if (entry->type == OrderType::stop_limit) text += ", limit " + signed_ticks(entry->limit_ticks);
  if (entry->time_in_force != TimeInForce::until_cancelled)
    text += std::string(", ") + entry_name_for_value(time_in_force_option_names, entry->time_in_force);
  if (entry->patience_ms > 0) text += " for " + std::to_string(entry->patience_ms / 1'000) + " s";
  return text + (entry->gives_up ? ", then cancel" : ", then market");
}

}  // namespace tally
