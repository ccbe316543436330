#include "node/strategies/strategy_file.hpp"

#include <boost/json.hpp>

namespace tally {
namespace {

namespace json = boost::json;

constexpr std::string_view word = "^[A-Za-z_][A-Za-z0-9_]*$";
constexpr std::string_view timeframe = "^([1-9][0-9]*[smh]|1d|1w|1mo)$";
constexpr std::string_view decimal = "^[+-]?[0-9]+(\\.[0-9]+)?$";

json::object text_of(std::string_view description) {
  return {{"type", "string"}, {"minLength", 1}, {"description", description}};
}

json::object object_of(json::object properties, json::array required = {}) {
  return {{"type", "object"},
          {"properties", std::move(properties)},
          {"required", std::move(required)},
          {"additionalProperties", false}};
}

// A mapping of names that the strategy chooses.
json::object named(json::value of, std::string_view description) {
  return {{"type", "object"},
          {"propertyNames", {{"pattern", word}}},
          {"additionalProperties", std::move(of)},
          {"description", description}};
}

// YAML's numbers come as numbers or, where they must be exact, as text.
json::object number_of(std::string_view description) {
  return {{"oneOf", json::array{json::object{{"type", "number"}}, json::object{{"type", "string"}, {"pattern", decimal}}}},
          {"description", description}};
}

json::object expression_of(std::string_view description) {
  return {{"oneOf", json::array{json::object{{"type", "string"}, {"minLength", 1}}, json::object{{"type", "number"}}}},
          {"description", description}};
}

json::object list_of(json::object items) { return {{"type", "array"}, {"items", std::move(items)}}; }

json::object exits_schema() {
  json::object stop = expression_of("Stop-loss as a fraction of the entry price, or true to use stop_loss_ratio.");
  stop["oneOf"].as_array().push_back(json::object{{"const", true}});
  return object_of({{"stop", std::move(stop)},
                    {"take", expression_of("Take-profit as a fraction of the entry price.")},
                    {"trail", expression_of("Trailing stop as a fraction of the best close since the entry.")},
                    {"bars", expression_of("Time limit, in anchor bars after the entry.")}});
}

json::object calendar_schema() {
  return object_of({{"open", text_of("Local time at which the market opens, such as 09:30.")},
                    {"close", text_of("Local time at which the market closes.")},
                    {"days", list_of(text_of("Trading day, monday to sunday. Default: monday to friday."))},
                    {"sessions", text_of("CSV file with the hours of each weekday, instead of open, close and days.")},
                    {"holidays", text_of("CSV file with holidays, early closes and late opens.")},
                    {"market", text_of("The market to read from those files.")}});
}

json::object program_schema() {
  return object_of({{"run", list_of(text_of("The command and its arguments."))},
                    {"files", list_of(text_of("A file whose content is part of the strategy's version."))},
                    {"lookback", {{"type", "integer"}, {"minimum", 1}, {"maximum", 100'000}}}},
                   {"run", "files", "lookback"});
}

json::array requiring(const char* one, const char* other) {
  return json::array{json::object{{"required", json::array{one}}}, json::object{{"required", json::array{other}}}};
}

}  // namespace

std::string strategy_schema() {
  const json::object timeframe_text{{"type", "string"}, {"pattern", timeframe}};
  json::object rules = object_of(
      {{"long", expression_of("Condition for a long position.")},
       {"short", expression_of("Condition for a short position.")},
       {"exit", expression_of("Condition for closing the position, unless long or short calls for another position.")},
       {"flat", expression_of("Condition for closing the position. It overrides all other conditions.")},
       {"stop_loss_ratio", expression_of("Stop distance as a fraction of the price, above 0 and at most 1. "
                                         "It only sizes the position and places no stop order.")},
       {"size_hint", expression_of("Sizing hint passed on with the signal, above 0.")},
       {"confidence", expression_of("Confidence of the signal, from 0 to 1.")},
       {"exits", exits_schema()}});
  rules.emplace("anyOf", requiring("long", "short"));
  json::object rules_by_role = named(std::move(rules), "Rules for each role. \"*\" stands for every role without its own.");
  rules_by_role["propertyNames"] = json::object{{"pattern", std::string(word) + "|^\\*$"}};
  json::object schema = object_of(
      {{"strategy",
        {{"type", "string"},
         {"pattern", "^[A-Za-z0-9._:/@-]{1,63}$"},
         {"description", "Strategy name, also used as the source of its signals."}}},
       {"description", text_of("Free-text description.")},
       {"universe",
        {{"type", "array"},
         {"items", {{"type", "string"}, {"pattern", word}}},
         {"minItems", 1},
         {"maxItems", strategy::roles_max},
         {"uniqueItems", true},
         {"description", "Roles that the strategy uses. The configuration binds each role to a product."}}},
       {"timeframes",
        object_of({{"anchor", timeframe_text},
                   {"coarser", {{"type", "array"}, {"items", timeframe_text}, {"uniqueItems", true}}},
                   {"zone", text_of("IANA time zone that defines days, weeks, months and times of day. Default: UTC.")}},
                  {"anchor"})},
       {"parameters", named(object_of({{"default", number_of("Value used unless it is overridden.")},
                                       {"min", number_of("Minimum value.")},
                                       {"max", number_of("Maximum value.")}},
                                      {"default", "min", "max"}),
                            "Numeric parameters. Expressions refer to them as $name.")},
       {"indicators", named(text_of("Indicator call or numeric expression, such as ema(close, $fast)@5m."), "Named indicators.")},
       {"rules", std::move(rules_by_role)},
       {"exits", exits_schema()},
       {"calendar", calendar_schema()},
       {"program", program_schema()},
       {"rate_limit", object_of({{"openings", {{"type", "integer"}, {"minimum", 1}, {"maximum", 100'000}}},
                                 {"per", {{"type", "string"}, {"pattern", "^[1-9][0-9]*[smh]$"}}}},
                                {"openings", "per"})},
       {"damper", object_of({{"model", {{"type", "string"}, {"pattern", "^[A-Za-z0-9._:/@-]{1,63}$"}}},
                             {"least", number_of("Minimum model confidence for an entry, above 0 and below 1.")}},
                            {"model", "least"})}},
      {"strategy", "universe", "timeframes"});
  schema.emplace("oneOf", requiring("rules", "program"));
  schema.emplace("$schema", "https://json-schema.org/draft/2020-12/schema");
  schema.emplace("title", "Tallystick strategy");
  return json::serialize(schema);
}

}  // namespace tally
