#include "strategy/engine/definition_check.hpp"

#include <algorithm>
#include <set>

#include "market/bars/timeframe.hpp"
#include "strategy/engine/trading_calendar.hpp"
#include "strategy/engine/program.hpp"
#include "strategy/engine/role_copies.hpp"
#include "messages/nearest_name.hpp"

namespace tally::strategy {
namespace {

template <class Names>
bool holds(const Names& names, std::string_view name) {
  return std::find(std::begin(names), std::end(names), name) != std::end(names);
}

class Check {
 public:
  Check(const StrategyDefinition& definition, const StrategyExtensions& extensions)
      : definition_(definition), extensions_(extensions) {}

  std::vector<Mistake> all() {
    if (definition_.strategy.empty()) wrong("strategy", "a strategy needs a name");
    roles();
    timeframes();
    parameters();
    indicators();
    if (extensions_.program) program(*extensions_.program);
    else rules();
    calendar();
    if (definition_.rate_limit.openings > 0 && definition_.rate_limit.per_ns <= 0)
      wrong("rate_limit.per", "must be a positive duration");
    return std::move(found_);
  }

 private:
  void wrong(std::string place, std::string problem, std::string suggestion = {}) {
    found_.push_back({std::move(place), 0, std::move(problem), std::move(suggestion)});
  }

  // A name that expressions may use.
  void name(const std::string& place, const std::string& text, std::set<std::string>& taken) {
    const auto letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; };
    const auto good = [&](char c) { return letter(c) || (c >= '0' && c <= '9'); };
    if (text.empty() || !letter(text.front()) || !std::all_of(text.begin(), text.end(), good))
      wrong(place, "'" + text + "' is not a valid name. Use letters, digits and '_', and do not start with a digit");
    else if (!taken.insert(text).second)
      wrong(place, "'" + text + "' is already defined");
  }
  // One that stands there without '$', and must not be what other words are.
  void bare_name(const std::string& place, const std::string& text) {
    if (holds(reserved_words, text) || holds(field_names, text) || holds(function_names, text))
      wrong(place, "'" + text + "' is reserved and cannot be used as a name");
    else
      name(place, text, names_);
  }

  void roles() {
    if (definition_.roles.empty()) wrong("universe", "a universe needs at least one role");
    if (definition_.roles.size() > roles_max)
      wrong("universe", "a universe can have at most " + std::to_string(roles_max) + " roles");
    // No expression names the roles of a program, so they may be products such as BTC-USD.
    const auto is_free = [this](const std::string& role) { return is_copy(role) || (extensions_.program && !role.empty()); };
    for (std::size_t i = 0; i < definition_.roles.size(); ++i)
      if (!is_free(definition_.roles[i]) || !names_.insert(definition_.roles[i]).second)
        bare_name("universe[" + std::to_string(i) + ']', definition_.roles[i]);
  }

  void timeframes() {
    std::int64_t anchor = 0;
    try {
      const std::int64_t length = bars::bar_length_of(definition_.anchor);
      if (length <= ns_per_day) bars::Timeframe::parse(definition_.anchor);  // it must divide a day
      anchor = length;
    } catch (const bars::TimeframeError& error) {
      wrong("timeframes.anchor", error.what());
    }
    std::optional<Zone> zone;
    try {
      if (!definition_.zone.empty()) zone.emplace(definition_.zone);
    } catch (const ZoneError& error) {
      wrong("timeframes.zone", error.what());
    }
    std::set<std::string> taken{definition_.anchor};
    for (std::size_t i = 0; i < definition_.timeframes.size(); ++i) {
      const std::string& text = definition_.timeframes[i];
      const std::string place = "timeframes.coarser[" + std::to_string(i) + ']';
      try {
        bars::Timeframe::of_strategy(text, "");
        const std::int64_t length = bars::bar_length_of(text);
        if (!taken.insert(text).second) wrong(place, "'" + text + "' is listed twice");
        else if (anchor > 0 && (length <= anchor || length % anchor != 0 || anchor > ns_per_day))
          wrong(place, "'" + text + "' must be a higher multiple of the anchor timeframe " + definition_.anchor);
      } catch (const bars::TimeframeError& error) {
        wrong(place, error.what());
      }
    }
  }

  void parameters() {
    std::set<std::string> taken;
    for (const StrategyParameter& parameter : definition_.parameters) {
      const std::string place = "parameters." + parameter.name;
      name(place, parameter.name, taken);
      if (parameter.maximum < parameter.minimum)
        wrong(place + ".max", "must not be less than min, which is " + parameter.minimum.text());
      else if (parameter.value < parameter.minimum || parameter.maximum < parameter.value)
        wrong(place + ".default",
              parameter.value.text() + " is outside the range " + parameter.minimum.text() + " to " + parameter.maximum.text());
    }
  }

  void indicators() {
    constexpr std::size_t indicators_max = 10'000;
    if (definition_.indicators.size() > indicators_max)
      return wrong("indicators", "a strategy can have at most " + std::to_string(indicators_max) + " indicators");
    for (const StrategyIndicator& indicator : definition_.indicators) bare_name("indicators." + indicator.name, indicator.name);
  }

  void rules() {
    if (definition_.rules.empty()) wrong("rules", "a strategy needs at least one rule");
    std::set<std::string> taken;
    for (const StrategyRules& rules : definition_.rules) {
      const std::string place = "rules." + rules.role;
      if (rules.role != every_role && !holds(definition_.roles, rules.role)) {
        const std::vector<std::string_view> known(definition_.roles.begin(), definition_.roles.end());
        wrong(place, "'" + rules.role + "' is not a product name (role) listed under 'universe' in the strategy "
            "file", nearest_name(rules.role, known));
      } else if (!taken.insert(rules.role).second) {
        wrong(place, "'" + rules.role + "' has more than one set of rules");
      } else if (rules.long_when.empty() && rules.short_when.empty()) {
        wrong(place, "has neither a long nor a short rule, so it would never enter a position");
      }
    }
  }

  void program(const StrategyProgram& program) {
    constexpr std::size_t window_max = 2'000'000;
    if (!definition_.rules.empty()) wrong("rules", "a strategy has either rules or a program. Remove one of them");
    if (!definition_.indicators.empty()) wrong("indicators", "a program computes its own indicators. Remove these");
    if (!definition_.timeframes.empty()) wrong("timeframes.coarser", "a program receives only anchor bars. Resample them in it");
    if (!extensions_.exits.empty()) wrong("exits", "exits apply only to rules. Let the program signal 0 instead");
    if (program.run.empty()) wrong("program.run", "must name a command, such as [python3, -m, tallystick, my.py]");
    if (program.lookback == 0 || program.lookback * definition_.roles.size() > window_max)
      wrong("program.lookback", "must be at least 1, and lookback x roles must be at most " + std::to_string(window_max));
  }

  void calendar() {
    try {
      static_cast<void>(TradingCalendar(extensions_.calendar));
    } catch (const ZoneError& error) {
      wrong("calendar", error.what());
    }
  }

  const StrategyDefinition& definition_;
  const StrategyExtensions& extensions_;
  std::vector<Mistake> found_;
  std::set<std::string> names_;  // roles and indicators
};

}  // namespace

std::vector<Mistake> check_definition(const StrategyDefinition& definition, const StrategyExtensions& extensions) {
  return Check(definition, extensions).all();
}

}  // namespace tally::strategy
