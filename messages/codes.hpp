// The codes of problems, tasks, refusals and alerts, and what each one means. codes.def has the rows.
//
// Journals and JSON carry a code as text, because adapters and newer nodes have codes of their own. Those get a cautious row.
#pragma once

#include <array>
#include <optional>
#include <span>
#include <string>

#include "messages/configuration.hpp"

namespace tally {

// An enumerator is spelled like its text, so one search finds a code in a log, in the manual and in the sources.
enum class Code : std::uint16_t {
#define TALLY_CODE(name, is_problem, row) name,
#include "messages/codes.def"
#undef TALLY_CODE
};

struct CodeName {
  std::string_view text;
  bool is_problem;  // or a task
};
inline constexpr CodeName code_names[] = {
#define TALLY_CODE(name, is_problem, row) {#name, is_problem},
#include "messages/codes.def"
#undef TALLY_CODE
};

constexpr std::string_view text_of(Code code) { return code_names[static_cast<std::size_t>(code)].text; }
constexpr bool operator==(std::string_view text, Code code) { return text == text_of(code); }

// A code whose row states what it blocks. Any other code does not compile.
struct ProblemCode {
  consteval ProblemCode(Code listed) : code(listed) {
    if (!code_names[static_cast<std::size_t>(listed)].is_problem) throw NameError("the code needs a problem's row in codes.def");
  }
  Code code;
};

// Whether some orders of that kind may be denied, delayed or never created while the problem lasts.
enum class Blocks : std::uint8_t { never, if_critical, always };
constexpr bool applies(Blocks blocks, bool is_critical) {
  return blocks == Blocks::always || (blocks == Blocks::if_critical && is_critical);
}

// The node on which the commands of a remedy run. `subject` is the node that reports the problem.
enum class RemedyNode : std::uint8_t { any, subject, leader };

struct RemedyRow {
  std::string_view text;     // {} stands for the subject. Empty: the check writes it
  std::string_view console;  // replaces the text if the console can do the same
  RemedyNode node;
};

// An outage raises an alert in the journal only if it lasts this long.
inline constexpr std::int64_t outage_alert_after_ms = 5'000;

// The alert that the status raises for a problem that lasts, and the one that reports its end.
struct ProblemAlert {
  enum class Kind : std::uint8_t { none, by_its_cause, tracked, tracked_after_settling };  // a start or a wake needs to settle
  Kind kind;
  std::int64_t after_ms = 0;
  Code recovery{};
  std::string_view recovery_text{};
};

struct ProblemRow {
  bool is_task;       // it waits for an operator, but is no fault in trading
  Severity severity;  // unless the check gives another
  Blocks entries;
  Blocks exits;
  std::string_view label;
  std::string_view screen;   // of the console
  std::string_view meaning;  // for the manual
  RemedyRow remedy;
  std::string_view public_text;  // for every user. Empty: it follows from `entries` and `exits`
  ProblemAlert alert;
};

// Why an entry was not made. The status reports no missed entry for the first two.
enum class RefusalKind : std::uint8_t {
  chosen,     // by a person
  by_design,  // of the subscription or the account
  temporary,  // it depends on when the entry comes
  limit,      // a risk limit, which would deny it again
  terms,      // the size or the settings, which would deny it again
  other
};

// A recorded reason is written for operators, and may contain other investors' names and the account's totals.
enum class InvestorReads : std::uint8_t { explanation, recorded_reason };

struct RefusalRow {
  RefusalKind kind;
  InvestorReads investor_reads;
  std::string_view explanation;  // a clause without a name or a figure
};

// How the status finds out whether the cause of an alert is still present.
struct CauseCheck {
  enum class Match : std::uint8_t { unchecked, any, any_on_live_clock, same };  // which subjects show the cause
  Match match = Match::unchecked;
  std::array<std::optional<Code>, 2> shown_by{};  // problems, besides the code itself
};

struct CodeRow {
  std::string_view text;
  CauseCheck cause{};
  RefusalRow refusal{RefusalKind::other, InvestorReads::explanation, ""};
  ProblemRow problem{false,
                     Severity::critical,
                     Blocks::always,
                     Blocks::always,
                     "Needs attention",
                     "alerts",
                     "",
                     {"", "", RemedyNode::any},
                     "",
                     {ProblemAlert::Kind::none}};
};

// In the order of the enumerators.
std::span<const CodeRow> code_rows();
const CodeRow& row_of_code(Code code);
// An unknown code blocks entries and exits, and its recorded reason is for operators only.
const CodeRow& row_of_code(std::string_view text);

// A clause such as "trading was halted", which every user may read. Empty if `rule` is empty.
std::string cause_of_rule(RuleId rule);
// A sentence that every user may read. Empty if the problem blocks nothing.
std::string_view public_text_of(const ProblemRow& row, bool is_critical);

}  // namespace tally
