// The compiler of expressions: it checks their names and types, emits stack code, and lays out the series that the code reads.
#pragma once

#include <map>
#include <set>
#include <tuple>

#include "strategy/engine/layout.hpp"
#include "strategy/engine/names.hpp"

namespace tally::strategy {

enum class ValueType : std::uint8_t { number, condition };

// The definitions in the strategy file's `indicators` section that have been parsed so far.
struct NamedSeries {
  struct Definition {
    std::string text;
    Expression expression;
  };
  std::map<std::string, Definition> valid;
  std::set<std::string> invalid;
};

// Thrown if an expression uses an invalid indicator whose error was already reported.
struct ReportedAlready {};

class Emitter {
 public:
  Emitter(Program& program, const NamedSeries& named);

  // compile() and check() throw ExpressionError and ReportedAlready. `roles` receives the roles (product placeholders) whose bars
  // the routine reads. `position_error` is the error text for position variables, or empty if they are allowed.
  Routine compile(const std::string& text, ValueType expected_type, std::uint32_t role, std::set<std::uint32_t>& roles,
                  std::string_view position_error = {});
  void check(const std::string& name, const NamedSeries::Definition& definition);

  void finish() { layout_.finish(); }

 private:
  // The target and scope of the expression being compiled.
  struct Context {
    Routine* routine = nullptr;
    std::set<std::uint32_t>* roles = nullptr;
    std::uint32_t role = 0;  // default role for unqualified names
    std::string_view position_error;
    bool in_series = false;
    bool in_branch = false;
    std::size_t depth = 0;  // nesting depth of derived series
  };
  struct Series {
    std::uint32_t stream = 0;
    std::set<std::uint32_t> roles;
  };

  void push(Instruction instruction) const { context_.routine->code.push_back(instruction); }
  void load(const Expression& node, Instruction from);
  std::string_view source_text(const Expression& node) const { return names_.written(node); }
  void emit_expecting(const Expression& node, ValueType expected_type);
  ValueType emit(const Expression& node);
  void emit_operand(const Expression& node, ValueType expected_type, std::string_view operation);
  void require_type(const Expression& node, ValueType found, ValueType expected_type, std::string_view operation) const;
  void count_term();
  ValueType emit_binary(const Expression& node);
  ValueType emit_reference(const Expression& node);
  ValueType emit_function(const Expression& node);
  ValueType emit_if(const Expression& node);
  ValueType emit_advice(const Expression& node);

  // Name resolution, defined in series.cpp. A stream is a sequence of bars or derived values, a slot is the ring buffer of one
  // series, and Meant is a resolved indicator call.
  ValueType emit_name(const Expression& node, std::size_t next, std::uint32_t role, std::uint32_t bars_back);
  ValueType emit_variable(const Expression& node, const Word& word, std::uint32_t role, std::uint32_t bars_back);
  ValueType emit_rank(const Expression& node);
  std::uint32_t slot_of_named(const NamedSeries::Definition& named, const Expression& node, std::size_t next, std::uint32_t role,
                              std::uint32_t bars_back);
  std::uint32_t stream_of(const Meant& meant);
  std::uint32_t slot_of(const Meant& meant, std::uint32_t stream, std::uint32_t bars_back, const Expression& node);
  std::uint32_t expression_stream(const Expression& node, std::uint32_t role, const std::string& timeframe);
  Routine compile_series_input(const Expression& node, std::uint32_t role, const std::string& timeframe,
                               std::set<std::uint32_t>& roles);

  Program& program_;
  const NamedSeries& named_;
  Names names_;
  Layout layout_;
  Context context_;
  std::size_t terms_ = 0;
  std::map<std::tuple<std::string, std::uint32_t, std::string>, Series> series_;  // by text, role and timeframe
  std::map<std::pair<std::string, std::string>, std::uint32_t> ranks_;            // the first stream, by text and timeframe
};

}  // namespace tally::strategy
