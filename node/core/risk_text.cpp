#include "node/core/risk_text.hpp"

#include <stdexcept>

#include "actors/risk_authority/partial_limits.hpp"
#include "actors/risk_authority/rules.hpp"
#include "files/yaml_section.hpp"

namespace tally {
namespace {

// What the trading system's document names, keeps its name.
std::string limit_name(std::string_view field) { return field == "open_positions_max" ? "maxOpenPositions" : camel_case(field); }

template <class T>
std::string as_text(const T& value) {
  if constexpr (shape::AnyOptional<T>) return value ? as_text(*value) : "none";
  else if constexpr (std::same_as<T, bool>) return value ? "true" : "false";
  else return field_text(value);
}

template <class T>
void from_text(const std::string& text, T& out) {
  if constexpr (shape::AnyOptional<T>) {
    if (text == "none") out.reset();
    else from_text(text, out.emplace());
  } else if constexpr (std::same_as<T, bool>) {
    if (!yaml_text::read_bool(text, out)) throw std::invalid_argument("'" + text + "' is neither true nor false");
  } else if constexpr (shape::Number<T>) {
    if (!yaml_text::read_number(text, out) || out < 0) throw std::invalid_argument("'" + text + "' is not a whole number");
  } else if constexpr (shape::Enumeration<T>) {
    if (boost::describe::enum_from_string(text.c_str(), out)) return;
    std::string names;
    boost::mp11::mp_for_each<boost::describe::describe_enumerators<T>>(
        [&](auto e) { names += names.empty() ? e.name : std::string(", ") + e.name; });
    throw std::invalid_argument("'" + text + "' is not one of " + names);
  } else {
    out = json_codec::parse_text<T>(text);
    if constexpr (shape::AnyDecimal<T>)
      if (out < T{}) throw std::invalid_argument("'" + text + "' must not be negative");
  }
}

constexpr const char* picker_key_name = "tradepickerKey";

std::pair<std::string, std::string> name_and_value(const std::string& assignment) {
  const auto equals = assignment.find('=');
  if (equals == std::string::npos) throw std::invalid_argument("'" + assignment + "' is not of the form name=value");
  return {assignment.substr(0, equals), assignment.substr(equals + 1)};
}

template <class T>
void read_value(const std::string& name, const std::string& text, T& out) {
  try {
    from_text(text, out);
  } catch (const std::exception& error) {
    throw std::invalid_argument(name + ": " + error.what());
  }
}

}  // namespace

std::vector<std::pair<std::string, std::string>> limits_as_text(const RiskLimits& limits, PickerKey key) {
  std::vector<std::pair<std::string, std::string>> rows;
  shape::for_each_member<RiskLimits>(
      [&](auto member) { rows.emplace_back(limit_name(member.name), as_text(limits.*(member.pointer))); });
  rows.emplace_back(picker_key_name, as_text(key));
  return rows;
}

std::vector<std::pair<std::string, std::string>> limits_as_text(const RiskLimits& limits, const EquityLimits& equity_limits,
                                                                PickerKey key, bool all) {
  auto rows = limits_as_text(limits, key);
  shape::for_each_member<EquityLimits>([&](auto member) {
    if (const auto& value = equity_limits.*(member.pointer); all || value) rows.emplace_back(limit_name(member.name), as_text(value));
  });
  return rows;
}

const char* doubt_about_drawdown(const RiskLimits& limits) {
  if (!limits.drawdown_max || *limits.drawdown_max <= Ratio::whole(1)) return nullptr;
  return "is a fraction of peak equity and must be at most 1 (0.5 means 50%)";
}

void set_limit(ChangeLimits& change, const std::string& assignment) {
  const auto [name, value] = name_and_value(assignment);
  bool known = false;
  std::string names;
  const auto offer = [&](const std::string& this_name, std::string_view field, auto& limit) {
    names += (names.empty() ? "" : ", ") + this_name;
    if (this_name != name) return;
    known = true;
    read_value(name, value, limit);
    change.only.emplace_back(field);
  };
  shape::for_each_member<RiskLimits>(
      [&](auto member) { offer(limit_name(member.name), member.name, change.limits.*(member.pointer)); });
  shape::for_each_member<EquityLimits>(
      [&](auto member) { offer(limit_name(member.name), member.name, change.equity_limits.*(member.pointer)); });
  if (const auto wrong = invalid_equity_limit(change.equity_limits)) throw std::invalid_argument(name + ": " + wrong->why);
  PickerKey key{};
  offer(picker_key_name, picker_key_field, key);
  if (!known) throw std::invalid_argument("unknown limit '" + name + "'. Valid limits: " + names);
  if (name == picker_key_name) change.picker_key = key;
  if (const char* doubt = doubt_about_drawdown(change.limits); doubt && name == "drawdownMax")
    throw std::invalid_argument(name + ": " + doubt);
}

BudgetChange budget_change(const std::string& assignment) {
  const auto [name, value] = name_and_value(assignment);
  BudgetChange change;
  read_value("the source", name, change.source);
  if (change.source.empty()) throw std::invalid_argument("'" + assignment + "' does not specify a source");
  read_value(name, value, change.weight);
  if (change.weight && *change.weight > Ratio::whole(1))
    throw std::invalid_argument(name + ": " + value + " is greater than 1. "
                                "A weight is a fraction of grossNotionalMax (0.4 means 40%)");
  return change;
}

}  // namespace tally
