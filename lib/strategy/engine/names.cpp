#include "strategy/engine/names.hpp"

#include <charconv>
#include <cmath>

#include "strategy/indicators/number_text.hpp"
#include "messages/nearest_name.hpp"

namespace tally::strategy {
namespace {

using indicators::Kind;
using indicators::Spec;

double double_of(ParameterValue value) {
  const std::string text = value.text();
  double number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// "high" or "leader.high"
std::optional<Field> plain_field_of(const Expression& of) {
  const bool plain = of.kind == Expression::Kind::reference && !of.called && of.names.size() <= 2 && !of.timeframe;
  return plain && of.bars_back.empty() ? field_of(of.names.back().text) : std::nullopt;
}

bool reads_series(const Expression& of) {
  const std::vector<const Expression*> chain = chain_of(of);
  if (chain.empty()) return of.kind == Expression::Kind::reference || std::ranges::any_of(of.operands, reads_series);
  return reads_series(chain.front()->operands[0]) ||
         std::ranges::any_of(chain, [](const Expression* link) { return reads_series(link->operands[1]); });
}

[[noreturn]] void no_such_function(const Word& head) {
  std::vector<std::string_view> known(function_names.begin(), function_names.end());
  known.insert(known.end(), unreserved_functions.begin(), unreserved_functions.end());
  for (const Kind& kind : indicators::kinds()) known.push_back(kind.name);
  std::string better = nearest_name(head.text, known);
  try {
    Spec::parse(head.text);
  } catch (const indicators::SpecError& error) {
    if (better.empty()) better = error.suggestion;
  }
  throw ExpressionError(head.at, quoted(head.text) + " is neither a function nor an indicator", better);
}

}  // namespace

const Kind* kind_named(std::string_view name) {
  for (const Kind& kind : indicators::kinds())
    if (kind.name == name) return &kind;
  return nullptr;
}

std::optional<std::uint32_t> Names::role_named(const Word& word) const {
  const auto& roles = definition_.roles;
  const auto found = std::find(roles.begin(), roles.end(), word.text);
  if (found == roles.end()) return std::nullopt;
  return static_cast<std::uint32_t>(found - roles.begin());
}

void Names::unknown(const Word& word, bool may_be_role) const {
  if (!role_named(word) && (kind_named(word.text) || is_function(word.text)))
    throw ExpressionError(word.at, quoted(word.text) + " requires arguments",
                          kind_named(word.text) ? Spec::parse(word.text).text()
                                                : word.text + (is_among(function_names, word.text) ? "(a, b)" : "(x)"));
  if (may_be_role && role_named(word))
    throw ExpressionError(word.at, quoted(word.text) + " is a role (a strategy's name for a product), not a price "
        "series", word.text + ".close");
  for (const StrategyParameter& parameter : definition_.parameters)
    if (parameter.name == word.text) throw ExpressionError(word.at, quoted(word.text) + " is not defined", '$' + word.text);
  std::vector<std::string_view> known(field_names.begin(), field_names.end());
  for (const StrategyIndicator& indicator : definition_.indicators) known.push_back(indicator.name);
  if (may_be_role) known.insert(known.end(), definition_.roles.begin(), definition_.roles.end());
  known.insert(known.end(), position_names.begin(), position_names.end());
  known.insert(known.end(), clock_names.begin(), clock_names.end());
  known.push_back(session_vwap_name);
  throw ExpressionError(word.at, quoted(word.text) + " is not defined", nearest_name(word.text, known));
}

std::string Names::timeframe_of(const Expression& of) const {
  const StrategyDefinition& definition = definition_;
  if (!of.timeframe) return reading_.timeframe.empty() ? definition.anchor : reading_.timeframe;
  if (of.timeframe->text == definition.anchor) return definition.anchor;
  if (is_among(definition.timeframes, of.timeframe->text)) return of.timeframe->text;
  std::vector<std::string_view> known(definition.timeframes.begin(), definition.timeframes.end());
  known.push_back(definition.anchor);
  throw ExpressionError(of.timeframe->at, quoted(of.timeframe->text) + " is not listed under timeframes",
                        nearest_name(of.timeframe->text, known));
}

// [ role "." ] kind "(" [ input "," ] numbers ")" [ "@" timeframe ] [ "." output ], whether it is used or only named.
Meant Names::meant_by_call(const Expression& of, std::uint32_t role) const {
  if (of.names.size() > 2) throw ExpressionError(of.names[1].at, "expected an indicator or role.indicator before '('");
  if (of.names.size() == 2) {
    const auto named = role_named(of.names[0]);
    if (!named) {
      const std::vector<std::string_view> known(definition_.roles.begin(), definition_.roles.end());
      throw ExpressionError(of.names[0].at, quoted(of.names[0].text) + " is not a product name (role) listed under 'universe' "
          "in the strategy file",
                            nearest_name(of.names[0].text, known));
    }
    role = *named;
  }
  const Word& head = of.names.back();
  const Kind* kind = kind_named(head.text);
  if (!kind) no_such_function(head);
  const Expression* const input = !of.operands.empty() && reads_series(of.operands[0]) ? &of.operands[0] : nullptr;
  if (input && !reads_one_series(kind->name))
    throw ExpressionError(input->at, quoted(kind->name) + " uses whole bars and takes no series argument", kind->shape());
  Meant meant{role, timeframe_of(of), spec_of(*kind, of, input ? 1 : 0)};
  if (input) {
    const auto field = plain_field_of(*input);
    const auto owner = !field ? std::nullopt : input->names.size() == 2 ? role_named(input->names[0]) : std::optional(role);
    if (owner) meant.role = *owner, meant.input = *field;
    else meant.argument = input;
  }
  if (of.output) choose_output(meant, *of.output);
  return meant;
}

// The library reads its own spec; a mistake in one of the numbers is told where that number stands.
Spec Names::spec_of(const Kind& kind, const Expression& of, std::size_t first) const {
  std::string text = std::string(kind.name) + '(';
  std::vector<std::size_t> columns;  // in `text`, of each argument
  for (std::size_t i = first; i < of.operands.size(); ++i) {
    if (i > first) text += ',';
    columns.push_back(text.size() + 1);
    text += indicators::number_text(constant(of.operands[i]));
  }
  try {
    return Spec::parse(text + ')');
  } catch (const indicators::SpecError& error) {
    for (std::size_t i = 0; i < columns.size(); ++i)
      if (columns[i] == error.column) throw ExpressionError(of.operands[first + i].at, error.problem, error.suggestion);
    throw ExpressionError(of.names.back().at, error.problem, error.suggestion);
  }
}

void Names::choose_output(Meant& meant, const Word& word) const {
  const auto outputs = outputs_of(meant.spec.kind().name);
  if (outputs.empty() || meant.output_chosen)
    throw ExpressionError(word.at, "this indicator has a single value and no named outputs");
  const auto found = std::find(outputs.begin(), outputs.end(), word.text);
  if (found == outputs.end())
    throw ExpressionError(word.at, quoted(word.text) + " is not an output of " + std::string(meant.spec.kind().name),
                          nearest_name(word.text, outputs));
  meant.output = static_cast<std::uint32_t>(found - outputs.begin());
  meant.output_chosen = true;
}

double Names::parameter(const Expression& of) const {
  std::vector<std::string_view> known;
  for (const StrategyParameter& parameter : definition_.parameters) {
    if (parameter.name == of.name) return double_of(parameter.value);
    known.push_back(parameter.name);
  }
  const std::string nearest = nearest_name(of.name, known);
  throw ExpressionError(of.at, "'$" + of.name + "' is not a parameter of this strategy", nearest.empty() ? "" : '$' + nearest);
}

double Names::constant(const Expression& of) const {
  if (of.kind == Expression::Kind::number) return of.number;
  if (of.kind == Expression::Kind::parameter) return parameter(of);
  if (of.kind == Expression::Kind::unary && of.op == Operator::negate) return -constant(of.operands[0]);
  const std::vector<const Expression*> chain = chain_of(of);
  if (!chain.empty() && std::ranges::all_of(chain, [](const Expression* link) { return link->op <= Operator::divide; })) {
    double value = constant(chain.front()->operands[0]);
    for (const Expression* link : chain) {
      const double right = constant(link->operands[1]);
      if (link->op == Operator::add) value += right;
      else if (link->op == Operator::subtract) value -= right;
      else value = link->op == Operator::multiply ? value * right : value / right;
    }
    return value;
  }
  throw ExpressionError(of.at, "expected a number or a parameter, not " + quoted(written(of)));
}

std::uint32_t Names::bars_back(const Expression& of) const {
  if (of.bars_back.empty()) return 0;
  const double back = constant(of.bars_back[0]);
  if (back >= 0 && back <= bars_back_max && back == std::floor(back)) return static_cast<std::uint32_t>(back);
  throw ExpressionError(of.bars_back[0].at, "the lookback must be a whole number from 0 to " + std::to_string(bars_back_max) +
                                                ", not " + indicators::number_text(back));
}

}  // namespace tally::strategy
