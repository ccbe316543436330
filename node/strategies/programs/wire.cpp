// Encodes and decodes the JSON lines between the node and a strategy program. A role is the strategy's name for one of its
// products, and evidence is the set of values that explains a signal.
#include "node/strategies/programs/wire.hpp"

#include <boost/json.hpp>
#include <charconv>
#include <unordered_map>

#include "files/time_text.hpp"
#include "messages/utf8.hpp"

namespace tally::program_wire {
namespace {

namespace json = boost::json;

constexpr std::size_t evidence_length_max = 64;

// The shortest decimal that reads back as `value`, without an exponent.
void append_decimal(std::string& line, double value) {
  std::array<char, 400> digits;
  line += '"';
  line.append(digits.data(), std::to_chars(digits.begin(), digits.end(), value, std::chars_format::fixed).ptr);
  line += '"';
}

void append_step(std::string& line, const std::vector<std::string>& roles, const strategy::TimeStep& step) {
  line += R"({"at":")" + exact_iso_time(Time{step.at}) + R"(","bars":{)";
  for (std::size_t role = 0; role < roles.size(); ++role) {
    const auto& bar = step.bars[role];
    if (!bar) continue;
    line += roles[role] + ":[";
    for (const double value : {bar->open, bar->high, bar->low, bar->close, bar->volume}) {
      append_decimal(line, value);
      line += ',';
    }
    line.back() = ']';
    line += ',';
  }
  if (line.back() == ',') line.pop_back();
  line += '}';
  if (!step.actions.empty()) {
    line += R"(,"actions":[)";
    for (const auto& [role, action] : step.actions)
      line += R"({"role":)" + roles[role] + R"(,"new":)" + std::to_string(action.new_shares) + R"(,"old":)" +
              std::to_string(action.old_shares) + R"(,"dividend":")" + action.dividend.text() + R"("},)";
    line.back() = ']';
  }
  line += '}';
}

// The random seed depends only on the parameters, so that a backtest and a live node use the same seed.
std::uint64_t seed_of(const strategy::Program& program) {
  constexpr int hexadecimal = 16;
  const std::string_view hash = program.params_hash.text();
  std::uint64_t seed = 0;
  std::from_chars(hash.begin(), hash.end(), seed, hexadecimal);
  return seed;
}

json::object response_of(std::string_view line, std::string_view op) {
  constexpr std::size_t shown_max = 120;
  boost::system::error_code error;
  json::value value = json::parse(line, error);
  const json::value* found = !error && value.is_object() ? value.get_object().if_contains("op") : nullptr;
  if (!found || !found->is_string() || found->get_string() != op)
    throw InvalidResponse("expected one JSON line with \"op\":\"" + std::string(op) +
                          "\", but received: " + as_utf8(std::string(line.substr(0, std::min(line.find('\n'), shown_max)))));
  return std::move(value.get_object());
}

std::string_view string_field(const json::object& object, std::string_view key) {
  const json::value* value = object.if_contains(key);
  if (!value || !value->is_string()) throw InvalidResponse("the field '" + std::string(key) + "' must be a string");
  return value->get_string();
}

std::optional<double> ratio_field(const json::object& signal, std::string_view key) {
  const json::value* value = signal.if_contains(key);
  if (!value || value->is_null()) return std::nullopt;
  const std::string_view text = string_field(signal, key);
  double number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  if (error != std::errc() || end != text.end()) throw InvalidResponse("the field '" + std::string(key) + "' must be a decimal");
  return number;
}

// An unreadable ratio becomes 0, which blocks the entry. Treating it as a program failure would block the exit too.
std::optional<double> stop_ratio_field(const json::object& signal) try {
  const json::value* value = signal.if_contains("stop_loss_ratio");
  return value && value->is_number() ? value->to_number<double>() : ratio_field(signal, "stop_loss_ratio");
} catch (const InvalidResponse&) {
  return 0.0;
}

std::vector<StrategyReading> evidence_field(const json::object& signal) {
  const json::value* evidence = signal.if_contains("evidence");
  if (!evidence) return {};
  if (!evidence->is_object() || evidence->get_object().size() > strategy::Evaluator::evidence_max)
    throw InvalidResponse("the evidence of a signal must be an object of at most " +
                          std::to_string(strategy::Evaluator::evidence_max) + " values");
  std::vector<StrategyReading> readings;
  for (const auto& entry : evidence->get_object()) {
    readings.push_back({std::string(entry.key()), std::string(string_field(evidence->get_object(), entry.key()))});
    if (std::max(readings.back().name.size(), readings.back().value.size()) > evidence_length_max)
      throw InvalidResponse("a name or value in the evidence is longer than " + std::to_string(evidence_length_max) + " bytes");
  }
  return readings;
}

int direction_field(const json::object& signal) {
  const json::value* direction = signal.if_contains("direction");
  if (!direction || !direction->is_int64() || direction->get_int64() < -1 || direction->get_int64() > 1)
    throw InvalidResponse("the direction of a signal must be -1, 0 or 1");
  return static_cast<int>(direction->get_int64());
}

// The index of the time step at time `at`, searching from index `from`.
std::size_t step_index(std::string_view at, std::span<const strategy::TimeStep> steps, std::size_t from) {
  std::optional<Time> time;
  try {
    time = time_of_iso(at);
  } catch (const TimeError&) {
    throw InvalidResponse("a signal's time must be that of its time step");
  }
  while (from < steps.size() && steps[from].at != time->ns) ++from;
  if (from == steps.size())
    throw InvalidResponse("the signal at " + iso_time(*time) + " is out of order, or belongs to no time step of the request");
  return from;
}

}  // namespace

std::string init_line(const strategy::Program& program, std::string_view state, bool audit) {
  const StrategyDefinition& definition = program.definition;
  json::object parameters;
  for (const StrategyParameter& parameter : definition.parameters) parameters[parameter.name] = parameter.value.text();
  std::string line = json::serialize(json::object{{"op", "init"},
                                                  {"protocol", 1},
                                                  {"roles", json::array(definition.roles.begin(), definition.roles.end())},
                                                  {"anchor", definition.anchor},
                                                  {"lookback", program.extensions.program->lookback},
                                                  {"parameters", std::move(parameters)},
                                                  {"seed", std::to_string(seed_of(program))},
                                                  {"audit", audit}});
  line.pop_back();
  return line + R"(,"state":)" + (state.empty() ? "null" : std::string(state)) + "}\n";
}

std::string steps_line(const strategy::Program& program, std::span<const strategy::TimeStep> steps, bool save_state) {
  std::vector<std::string> roles;
  for (const std::string& role : program.definition.roles) roles.push_back(json::serialize(json::string(role)));
  std::string line = R"({"op":"steps","steps":[)";
  for (const strategy::TimeStep& step : steps) {
    append_step(line, roles, step);
    line += ',';
  }
  if (line.back() == ',') line.pop_back();
  return line + (save_state ? R"(],"save_state":true})" : "]}") + '\n';
}

std::string runtime_in(std::string_view line) {
  constexpr std::size_t length_max = 500;
  return as_utf8(std::string(string_field(response_of(line, "ready"), "runtime").substr(0, length_max)));
}

void append_signals(std::string_view line, const strategy::Program& program, std::span<const strategy::TimeStep> steps,
                    std::vector<strategy::ProgramSignal>& signals) {
  const json::object result = response_of(line, "result");
  if (!steps.empty() && string_field(result, "through") != exact_iso_time(Time{steps.back().at}))
    throw InvalidResponse("'through' must be the time of the request's last step");
  const json::value* listed = result.if_contains("signals");
  if (!listed || !listed->is_array()) throw InvalidResponse("the field 'signals' must be an array");
  std::unordered_map<std::string_view, std::uint32_t> roles;
  for (const std::string& role : program.definition.roles) roles.emplace(role, static_cast<std::uint32_t>(roles.size()));
  std::vector<std::size_t> next_step(roles.size());  // the first step for which a role has no signal yet
  std::size_t step = 0;
  for (const json::value& value : listed->get_array()) {
    if (!value.is_object()) throw InvalidResponse("each signal must be an object");
    const json::object& signal = value.get_object();
    const std::string_view name = string_field(signal, "role");
    const auto role = roles.find(name);
    if (role == roles.end())
      throw InvalidResponse("a signal names the role '" + std::string(name.substr(0, evidence_length_max)) +
                            "', which is not in the strategy's universe");
    step = step_index(string_field(signal, "at"), steps, step);
    if (std::exchange(next_step[role->second], step + 1) > step)
      throw InvalidResponse("the role '" + std::string(name) + "' has two signals in one time step");
    signals.push_back({step, role->second, direction_field(signal), stop_ratio_field(signal), ratio_field(signal, "confidence"),
                       evidence_field(signal)});
  }
}

// The state is kept as the text of a JSON string, so that its numbers pass through no parser of ours.
std::string state_in(std::string_view line) {
  return json::serialize(json::string(string_field(response_of(line, "result"), "state")));
}

}  // namespace tally::program_wire
