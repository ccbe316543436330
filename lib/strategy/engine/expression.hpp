// An expression as a tree, before its names mean anything.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace tally::strategy {

enum class Operator {
  add, subtract, multiply, divide, less, less_or_equal, greater, greater_or_equal, equal, unequal, and_, or_, not_, negate
};

// A word of the text and where it stands.
struct Word {
  std::string text;
  std::size_t at = 0;
};

struct Expression {
  enum class Kind { number, parameter, text, unary, binary, reference };

  Kind kind = Kind::number;
  std::size_t at = 0;      // its first character
  std::size_t end = 0;     // after its last
  double number = 0;
  std::string name;        // of a parameter; of a text what it says
  Operator op = Operator::add;
  std::size_t op_at = 0;

  // [ role "." ] head [ "(" arguments ")" ] [ "@" timeframe ] [ "." output ] [ "[" bars back "]" ]
  std::vector<Word> names;             // the role, the head and its output, as far as they were written with points between
  bool called = false;
  std::optional<Word> timeframe;
  std::optional<Word> output;          // after a call or a timeframe

  std::vector<Expression> operands;    // of an operator, or the arguments of a call
  std::vector<Expression> bars_back;   // one or none
};

// The binary operators of a chain such as a + b - c, from left to right. The first one's left operand starts the chain. A long
// chain is a deep tree, so use this instead of recursion.
std::vector<const Expression*> chain_of(const Expression& last);

// Reads `text` as one expression. Throws ExpressionError, also if it exceeds one of these bounds.
inline constexpr std::size_t depth_max = 40;
inline constexpr std::size_t operators_max = 10'000;
Expression parse_expression(std::string_view text);

}  // namespace tally::strategy
