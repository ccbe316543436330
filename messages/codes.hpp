// The codes of problems, tasks, refusals and alerts, and what each one means. codes.def has the rows.
//
// Journals and JSON carry a code as text, because adapters and later releases have codes of their own. Unknown codes get
// conservative defaults.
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
  bool is_problem;  // also true for a task
};
inline constexpr CodeName code_names[] = {
#define TALLY_CODE(name, is_problem, row) {#name, is_problem},
#include "messages/codes.def"
#undef TALLY_CODE
};

constexpr std::string_view text_of(Code code) { return code_names[static_cast<std::size_t>(code)].text; }
constexpr bool operator==(std::string_view text, Code code) { return text == text_of(code); }

// A Code that is checked at compile time to be a problem or a task.
struct ProblemCode {
  consteval ProblemCode(Code listed) : code(listed) {
    if (!code_names[static_cast<std::size_t>(listed)].is_problem) throw NameError("the code needs a problem's row in codes.def");
  }
  Code code;
};

// Whether a problem may cause entries (or exits) to be denied, delayed or never created.
enum class Blocks : std::uint8_t { never, if_critical, always };
constexpr bool applies(Blocks blocks, bool is_critical) {
  return blocks == Blocks::always || (blocks == Blocks::if_critical && is_critical);
}

// The node on which the commands of a remedy run. `subject` is the node that reports the problem.
enum class RemedyNode : std::uint8_t { any, subject, leader };

struct RemedyRow {
  // {} is replaced by the subject. {ACTION} is an action from actions.def, whose argument is the subject or follows its name. If
  // it is empty, the health check supplies the text.
  std::string_view text;
  std::string_view console;  // alternative text for the web console, if the remedy is available there
  RemedyNode node;
};

// An outage raises an alert in the journal only if it lasts this long.
inline constexpr std::int64_t outage_alert_after_ms = 5'000;

// The alert raised for a persistent problem, and the recovery alert that reports its end.
struct ProblemAlert {
  // `tracked_after_settling` first allows the node time to settle after it starts or wakes from sleep.
  enum class Kind : std::uint8_t { none, by_its_cause, tracked, tracked_after_settling };
  Kind kind;
  std::int64_t after_ms = 0;
  Code recovery{};
  std::string_view recovery_text{};
};

struct ProblemRow {
  bool is_task;       // needs an operator's action, but is not a trading fault
  Severity severity;  // the default, which the health check may override
  Blocks entries;
  Blocks exits;
  std::string_view label;
  std::string_view screen;   // the related screen of the web console
  std::string_view meaning;  // for the manual
  RemedyRow remedy;
  std::string_view public_text;  // visible to all users. If empty, it is derived from `entries` and `exits`
  ProblemAlert alert;
};

// Why an entry was refused. `chosen` and `by_design` are not reported as missed entries.
enum class RefusalKind : std::uint8_t {
  chosen,     // a user's decision, such as a halt
  by_design,  // intended behaviour of the subscription or the account
  temporary,  // the same entry might succeed at another time
  limit,      // a risk limit, which would deny it again
  terms,      // the size or the settings, which would deny it again
  other
};

// Which text an investor sees. The recorded reason is written for operators, and may contain other investors' names and the
// account's totals.
enum class InvestorReads : std::uint8_t { explanation, recorded_reason };

struct RefusalRow {
  RefusalKind kind;
  InvestorReads investor_reads;
  std::string_view explanation;  // a generic clause, without names or amounts
};

// How the status finds out whether the cause of an alert is still present.
struct CauseCheck {
  // How the problem's subject must match the alert's.
  enum class Match : std::uint8_t { unchecked, any, any_on_live_clock, same };
  Match match = Match::unchecked;
  std::array<std::optional<Code>, 2> shown_by{};  // other problem codes that indicate the same cause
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
  std::optional<int> sent_after_seconds{};  // set if the operator must hear of it although its severity is info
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
