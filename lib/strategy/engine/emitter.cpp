#include "strategy/engine/emitter.hpp"

namespace tally::strategy {

static_assert(2 * (depth_max + 1) < stack_max, "each level of nesting holds at most two values on the stack");

Emitter::Emitter(Program& program, const NamedSeries& named)
    : program_(program), named_(named), names_(program.definition), layout_(program) {}

Routine Emitter::compile(const std::string& text, ValueType wanted, std::uint32_t role, std::set<std::uint32_t>& roles,
                         std::string_view why_no_position) {
  Routine routine;
  context_ = {&routine, &roles, role, why_no_position};
  names_.read(text);
  emit_whole(parse_expression(text), wanted);
  context_ = {};
  return routine;
}

void Emitter::emit_whole(const Expression& of, ValueType wanted) {
  if (emit(of) == wanted) return;
  throw ExpressionError(of.at, wanted == ValueType::condition
                                   ? "expected a condition, but " + quoted(written(of)) + " is a number"
                                   : "expected a number, but " + quoted(written(of)) + " is a condition");
}

// Pushes a value, and notes it for the evidence of an intent.
void Emitter::load(const Expression& of, Instruction from) {
  push(from);
  std::vector<Read>& reads = context_.routine->reads;
  if (std::ranges::find(reads, written(of), &Read::name) == reads.end()) reads.push_back({std::string(written(of)), from});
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

ValueType Emitter::emit(const Expression& of) {
  count_term();
  switch (of.kind) {
    case Expression::Kind::number:
      return push({Code::constant, 0, 0, of.number}), ValueType::number;
    case Expression::Kind::parameter:
      return push({Code::constant, 0, 0, names_.parameter(of)}), ValueType::number;
    case Expression::Kind::text:
      throw ExpressionError(of.at, "a string is allowed only in advice(\"name\", default)");
    case Expression::Kind::unary: {
      const bool negates = of.op == Operator::negate;
      const ValueType type = negates ? ValueType::number : ValueType::condition;
      emit_as(of.operands[0], type, negates ? "-" : "not");
      return push({negates ? Code::negate : Code::not_}), type;
    }
    case Expression::Kind::binary:
      return emit_binary(of);
    case Expression::Kind::reference:
      return emit_reference(of);
  }
  __builtin_unreachable();
}

void Emitter::emit_as(const Expression& of, ValueType wanted, std::string_view who) { require_type(of, emit(of), wanted, who); }

void Emitter::require_type(const Expression& of, ValueType found, ValueType wanted, std::string_view who) const {
  if (found == wanted) return;
  const bool of_numbers = wanted == ValueType::number;
  throw ExpressionError(of.at, quoted(who) + (of_numbers ? " takes numbers, but " : " takes conditions, but ") +
                                   quoted(written(of)) + (of_numbers ? " is a condition" : " is a number"));
}

ValueType Emitter::emit_binary(const Expression& of) {
  struct Row {
    Operator op;
    std::string_view written;
    ValueType takes, gives;
    Code code;
  };
  static constexpr Row rows[] = {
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
  const std::vector<const Expression*> chain = chain_of(of);
  ValueType type = emit(chain.front()->operands[0]);
  for (const Expression* link : chain) {
    const Row& row = *std::ranges::find(rows, link->op, &Row::op);
    require_type(link->operands[0], type, row.takes, row.written);
    emit_as(link->operands[1], row.takes, row.written);
    push({row.code == Code::divide && context_.in_branch ? Code::divide_in_branch : row.code});
    type = row.gives;
  }
  return type;
}

ValueType Emitter::emit_reference(const Expression& of) {
  if (of.called && of.names.size() == 1 && is_function(of.names[0].text)) return emit_function(of);
  const std::uint32_t back = names_.bars_back(of);
  if (of.called && of.names.back().text == session_vwap_name) {
    if (!of.operands.empty()) throw ExpressionError(of.operands[0].at, "'session_vwap' takes no arguments");
  } else if (of.called) {
    const Meant meant = names_.meant_by_call(of, context_.role);
    load(of, {Code::slot, back, slot_of(meant, stream_of(meant), back, of)});
    return ValueType::number;
  }
  const auto other = of.names.size() > 1 ? names_.role_named(of.names[0]) : std::nullopt;
  return emit_word(of, other ? 1 : 0, other.value_or(context_.role), back);
}

ValueType Emitter::emit_function(const Expression& of) {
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
  const std::string& name = of.names[0].text;
  if (of.timeframe) throw ExpressionError(of.timeframe->at, "only a series or an indicator can have a timeframe");
  if (of.output) throw ExpressionError(of.output->at, quoted(name) + " has no outputs");
  if (!of.bars_back.empty() && name != "rank")
    throw ExpressionError(of.bars_back[0].at, "only a series or an indicator can have a lookback, as in close[1]");
  if (name == "advice") return emit_advice(of);
  const Function& function = *std::ranges::find(functions, name, &Function::name);
  if (of.operands.size() != function.arguments)
    throw ExpressionError(of.at, quoted(name) + " takes " + std::to_string(function.arguments) +
                                     (function.arguments == 1 ? " argument, not " : " arguments, not ") +
                                     std::to_string(of.operands.size()));
  if (name == "rank") return emit_rank(of);
  if (name == "if") return emit_choice(of);
  for (const Expression& operand : of.operands) emit_as(operand, ValueType::number, name);
  if (!name.starts_with("crosses_")) return push({function.code}), ValueType::number;
  if (context_.in_series)
    throw ExpressionError(of.at, quoted(name) + " cannot be used in an indicator or a rank. Write a > b and a[1] <= b[1]");
  const std::uint32_t crossing = layout_.crossing();
  push({function.code, 0, crossing});
  context_.routine->crossings.push_back({std::string(written(of.operands[0])), std::string(written(of.operands[1])), crossing});
  return ValueType::condition;
}

// Both branches have the type of the first one.
ValueType Emitter::emit_choice(const Expression& of) {
  emit_whole(of.operands[0], ValueType::condition);
  const bool outer = std::exchange(context_.in_branch, true);
  const ValueType type = emit(of.operands[1]);
  emit_whole(of.operands[2], type);
  context_.in_branch = outer;
  push({Code::choose});
  program_.stepwise = true;
  return type;
}

ValueType Emitter::emit_advice(const Expression& of) {
  const bool right = of.operands.size() == 2 && of.operands[0].kind == Expression::Kind::text && !of.operands[0].name.empty();
  if (!right) throw ExpressionError(of.at, "advice takes a name and a default value", "advice(\"name\", 0)");
  load(of, {Code::advice, 0, layout_.advice(of.operands[0].name, names_.constant(of.operands[1]))});
  return ValueType::number;
}

}  // namespace tally::strategy
