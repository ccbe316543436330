// Reads and writes the `entry` section of a subscription in a backtest configuration: the type, prices and timeout of the orders
// that open its positions.
#include "app/backtest/config/config_entry.hpp"

#include <algorithm>
#include <array>

#include "app/backtest/config/config_terms.hpp"

namespace tally::backtest {
namespace {

template <class Value>
using EntryNames = std::array<std::pair<std::string_view, Value>, 4>;

constexpr EntryNames<OrderType> entry_type_names{{{"market", OrderType::market},
                                                  {"limit", OrderType::limit},
                                                  {"stop", OrderType::stop},
                                                  {"stop-limit", OrderType::stop_limit}}};
constexpr EntryNames<TimeInForce> time_in_force_names{{{"gtc", TimeInForce::until_cancelled},
                                                       {"day", TimeInForce::day},
                                                       {"ioc", TimeInForce::immediate},
                                                       {"fok", TimeInForce::whole_or_none}}};

// Accepts the command line's names, and those of the API.
template <class Value>
Value read_entry_name(YamlSection& section, std::string_view key, const EntryNames<Value>& names) {
  const auto text = section.value<std::string>(key);
  std::string listed;
  for (const auto& [name, value] : names) {
    if (text == name || text == boost::describe::enum_to_string(value, "")) return value;
    listed.append(listed.empty() ? "" : ", ").append(name);
  }
  section.refuse(key, "'" + text + "' is not one of " + listed);
}

template <class Value>
std::string entry_name_of(Value value, const EntryNames<Value>& names) {
  return std::string(std::ranges::find(names, value, &EntryNames<Value>::value_type::second)->first);
}

// Parses a number of seconds, or a duration such as 5m.
std::int64_t entry_timeout_ms(const std::string& text) {
  const bool has_unit = !text.empty() && (text.back() < '0' || text.back() > '9');
  std::int64_t seconds = 0;
  if (has_unit)
    seconds = window_of(text) / ns_per_s;
  else if (!yaml_text::read_number(text, seconds))
    throw std::invalid_argument("'" + text + "' is not a number of seconds");
  if (seconds < 1 || seconds > ns_per_day / ns_per_s) throw std::invalid_argument("must be from one second to one day");
  return seconds * 1'000;
}

}  // namespace

std::optional<EntryTerms> read_entry_terms(YamlSection section, bool in_book) {
  EntryTerms entry;
  entry.type = read_entry_name(section, "type", entry_type_names);
  if (entry.type == OrderType::market) {
    for (const std::string& key : section.keys())
      if (key != "type") section.refuse(key, "requires type limit, stop or stop-limit");
    return std::nullopt;
  }
  if (section.has("ticks")) entry.ticks = section.value<std::int64_t>("ticks");
  if (section.has("limitTicks")) {
    if (entry.type != OrderType::stop_limit) section.refuse("limitTicks", "requires type stop-limit");
    entry.limit_ticks = section.value<std::int64_t>("limitTicks");
  }
  if (section.has("timeout"))
    entry.patience_ms = read_at(section, "timeout", entry_timeout_ms);
  else if (section.has("patienceMs"))
    entry.patience_ms = section.value<std::int64_t>("patienceMs");
  if (section.has("giveUp"))
    entry.gives_up = section.value<bool>("giveUp");
  else if (section.has("givesUp"))
    entry.gives_up = section.value<bool>("givesUp");
  if (section.has("timeInForce")) entry.time_in_force = read_entry_name(section, "timeInForce", time_in_force_names);
  section.finish();
  const bool gtc = entry.time_in_force == TimeInForce::until_cancelled;
  if (gtc && entry.patience_ms == 0) section.refuse("type", "needs a 'timeout' such as 5m, or a 'timeInForce' other than gtc");
  if (in_book && (has_stop(entry.type) || !gtc))
    section.refuse("type",
                   "a recorded order book supports only GTC limit entries. Use those, or remove the product from 'books'");
  return entry;
}

std::string entry_terms_text(const EntryTerms& entry) {
  std::string text = "{type: " + entry_name_of(entry.type, entry_type_names) + ", ticks: " + std::to_string(entry.ticks);
  if (entry.type == OrderType::stop_limit) text += ", limitTicks: " + std::to_string(entry.limit_ticks);
  if (entry.patience_ms != 0) text += ", timeout: " + std::to_string(entry.patience_ms / 1'000);
  return text + ", giveUp: " + (entry.gives_up ? "true" : "false") +
         ", timeInForce: " + entry_name_of(entry.time_in_force, time_in_force_names) + '}';
}

}  // namespace tally::backtest
