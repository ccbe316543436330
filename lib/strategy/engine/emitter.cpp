// Compiles expressions of the strategy language into stack machine code, and checks their types.
#include "strategy/engine/emitter.hpp"

namespace tally::strategy {

static_assert(2 * (depth_max + 1) < stack_max, "each level of nesting holds at most two values on the stack");

Emitter::Emitter(Program& program, const NamedSeries& named)
    : program_(program), named_(named), names_(program.definition), layout_(program) {}

Routine Emitter::compile(const std::string& text, ValueType expected_type, std::uint32_t role, std::set<std::uint32_t>& roles,
                         std::string_view position_error) {
  Routine routine;
  context_ = {&routine, &roles, role, position_error};
  names_.read(text);
  emit_expecting(parse_expression(text), expected_type);
  context_ = {};
  return routine;
}

void Emitter::emit_expecting(const Expression& expression, ValueType expected_type) {
  if (emit(expression) == expected_type) return;
  throw ExpressionError(expression.at, expected_type == ValueType::condition
                                           ? "expected a condition, but " + quoted(source_text(expression)) + " is a number"
                                           : "expected a number, but " + quoted(source_text(expression)) + " is a condition");
}

// Emits a load and registers it, so that its value appears in an intent's evidence.
void Emitter::load(const Expression& expression, Instruction from) {
  push(from);
  std::vector<Read>& reads = context_.routine->reads;
  if (std::ranges::find(reads, source_text(expression), &Read::name) == reads.end())
    reads.push_back({std::string(source_text(expression)), from});
}

// Bounds the memory and the time of a compilation, because "*" and rank() multiply an expression by the number of roles.
void Emitter::count_term() {
  constexpr std::size_t terms_max = 1'000'000, series_max = 100'000;
  if (++terms_ <= terms_max && program_.slots.size() + program_.advices.size() <= series_max) return;
  throw Mistakes({{"rules",
                   0,
                   "the rules have more than " + std::to_string(terms_max) + " terms or " + std::to_string(series_max) +
                       " series over all roles. Use fewer roles or shorter rules",
                   {}}});
}

ValueType Emitter::emit(const Expression& expression) {
  count_term();
  switch (expression.kind) {
    case Expression::Kind::number:
      return push({Code::constant, 0, 0, expression.number}), ValueType::number;
    case Expression::Kind::parameter:
      return push({Code::constant, 0, 0, names_.parameter(expression)}), ValueType::number;
    case Expression::Kind::text:
      throw ExpressionError(expression.at, "a string is allowed only in advice(\"name\", default)");
    case Expression::Kind::unary: {
      const bool negates = expression.op == Operator::negate;
      const ValueType type = negates ? ValueType::number : ValueType::condition;
      emit_operand(expression.operands[0], type, negates ? "-" : "not");
      return push({negates ? Code::negate : Code::not_}), type;
    }
    case Expression::Kind::binary:
      return emit_binary(expression);
    case Expression::Kind::reference:
      return emit_reference(expression);
  }
  __builtin_unreachable();
}

void Emitter::emit_operand(const Expression& expression, ValueType expected_type, std::string_view operation) {
  require_type(expression, emit(expression), expected_type, operation);
}

void Emitter::require_type(const Expression& expression, ValueType found, ValueType expected_type,
                           std::string_view operation) const {
  if (found == expected_type) return;
  const bool expects_numbers = expected_type == ValueType::number;
  throw ExpressionError(expression.at,
                        quoted(operation) + (expects_numbers ? " takes numbers, but " : " takes conditions, but ") +
                            quoted(source_text(expression)) + (expects_numbers ? " is a condition" : " is a number"));
}

ValueType Emitter::emit_binary(const Expression& expression) {
  struct OperatorRule {
    Operator op;
    std::string_view written;
    ValueType operand_type, result_type;
    Code code;
  };
  static constexpr OperatorRule rows[] = {
      {Operator::add, "+", ValueType::number, ValueType::number, Code::add},
      {Operator::subtract, "-", ValueType::number, ValueType::number, Code::subtract},
      {Operator::multiply, "*", ValueType::number, ValueType::number, Code::multiply},
      {Operator::divide, "/", ValueType::number, ValueType::number, Code::divide},
      {Operator::less, "<", ValueType::number, ValueType::condition, Code::less},
      {Operator::less_or_equal, "<=", ValueType::number, ValueType::condition, Code::less_or_equal},
      {Operator::greater, ">", ValueType::number, ValueType::condition, Code::greater},
      {Operator::greater_or_equal, ">=", ValueType::number, ValueType::condition, Code::greater_or_equal},
      {Operator::equal, "==", ValueType::number, ValueType::condition, Code::equal},
      {Operator::unequal, "!=", ValueType::number, ValueType::condition, Code::unequal},
      {Operator::and_, "and", ValueType::condition, ValueType::condition, Code::and_},
      {Operator::or_, "or", ValueType::condition, ValueType::condition, Code::or_},
  };
  const std::vector<const Expression*> chain = chain_of(expression);
  ValueType type = emit(chain.front()->operands[0]);
  for (const Expression* link : chain) {
    const OperatorRule& row = *std::ranges::find(rows, link->op, &OperatorRule::op);
    require_type(link->operands[0], type, row.operand_type, row.written);
    emit_operand(link->operands[1], row.operand_type, row.written);
    push({row.code == Code::divide && context_.in_branch ? Code::divide_in_branch : row.code});
    type = row.result_type;
  }
  return type;
}

ValueType Emitter::emit_reference(const Expression& expression) {
  if (expression.called && expression.names.size() == 1 && is_function(expression.names[0].text))
    return emit_function(expression);
  const std::uint32_t bars_back = names_.bars_back(expression);
  if (expression.called && expression.names.back().text == session_vwap_name) {
    if (!expression.operands.empty()) throw ExpressionError(expression.operands[0].at, "'session_vwap' takes no arguments");
  } else if (expression.called) {
    const Meant resolved = names_.meant_by_call(expression, context_.role);
    load(expression, {Code::slot, bars_back, slot_of(resolved, stream_of(resolved), bars_back, expression)});
    return ValueType::number;
  }
  const auto named_role = expression.names.size() > 1 ? names_.role_named(expression.names[0]) : std::nullopt;
  return emit_name(expression, named_role ? 1 : 0, named_role.value_or(context_.role), bars_back);
}

ValueType Emitter::emit_function(const Expression& expression) {
  struct Function {
    std::string_view name;
    std::size_t arguments;
    Code code;
  };
  static constexpr Function functions[] = {
      {"abs", 1, Code::absolute}, {"log", 1, Code::logarithm},  {"sqrt", 1, Code::square_root},
      {"min", 2, Code::smaller},  {"max", 2, Code::greater_of}, {"crosses_above", 2, Code::crosses_above},
      {"if", 3, Code::choose},    {"rank", 1, Code::slot},      {"crosses_below", 2, Code::crosses_below},
  };
  const std::string& name = expression.names[0].text;
  if (expression.timeframe) throw ExpressionError(expression.timeframe->at, "only a series or an indicator can have a timeframe");
  if (expression.output) throw ExpressionError(expression.output->at, quoted(name) + " has no outputs");
  if (!expression.bars_back.empty() && name != "rank")
    throw ExpressionError(expression.bars_back[0].at, "only a series or an indicator can have a lookback, as in close[1]");
  if (name == "advice") return emit_advice(expression);
  const Function& function = *std::ranges::find(functions, name, &Function::name);
  if (expression.operands.size() != function.arguments)
    throw ExpressionError(expression.at, quoted(name) + " takes " + std::to_string(function.arguments) +
                                             (function.arguments == 1 ? " argument, not " : " arguments, not ") +
                                             std::to_string(expression.operands.size()));
  if (name == "rank") return emit_rank(expression);
  if (name == "if") return emit_if(expression);
  for (const Expression& operand : expression.operands) emit_operand(operand, ValueType::number, name);
  if (!name.starts_with("crosses_")) return push({function.code}), ValueType::number;
  if (context_.in_series)
    throw ExpressionError(expression.at,
                          quoted(name) + " cannot be used in an indicator or a rank. Write a > b and a[1] <= b[1]");
  const std::uint32_t crossing = layout_.crossing();
  push({function.code, 0, crossing});
  context_.routine->crossings.push_back(
      {std::string(source_text(expression.operands[0])), std::string(source_text(expression.operands[1])), crossing});
  return ValueType::condition;
}

// Both branches have the type of the first one.
ValueType Emitter::emit_if(const Expression& expression) {
  emit_expecting(expression.operands[0], ValueType::condition);
  const bool was_in_branch = std::exchange(context_.in_branch, true);
  const ValueType type = emit(expression.operands[1]);
  emit_expecting(expression.operands[2], type);
  context_.in_branch = was_in_branch;
  push({Code::choose});
  program_.stepwise = true;
  return type;
}

ValueType Emitter::emit_advice(const Expression& expression) {
  const bool is_valid = expression.operands.size() == 2 && expression.operands[0].kind == Expression::Kind::text &&
                        !expression.operands[0].name.empty();
  if (!is_valid) throw ExpressionError(expression.at, "advice takes a name and a default value", "advice(\"name\", 0)");
  load(expression, {Code::advice, 0, layout_.advice(expression.operands[0].name, names_.constant(expression.operands[1]))});
  return ValueType::number;
}

}  // namespace tally::strategy
