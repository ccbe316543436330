// Builds the table of problem, task, refusal and alert codes from codes.def, and looks up its rows. "Entries" and "exits" are
// orders that open and close positions.
#include "messages/codes.hpp"

#include <algorithm>
#include <map>

namespace tally {
namespace code_columns {  // the constants and row builders that codes.def uses

using enum Code;
using enum RefusalKind;
using enum Severity;
using Match = CauseCheck::Match;

// Distinct types, so that a row cannot omit or swap these two columns.
struct Entries {
  Blocks blocks;
};
struct Exits {
  Blocks blocks;
};
constexpr Entries allows_entries{Blocks::never}, blocks_entries_if_critical{Blocks::if_critical}, blocks_entries{Blocks::always};
constexpr Exits allows_exits{Blocks::never}, blocks_exits_if_critical{Blocks::if_critical}, blocks_exits{Blocks::always};

constexpr CauseCheck unchecked{}, any_subject{Match::any}, same_subject{Match::same};
constexpr InvestorReads fixed = InvestorReads::explanation, recorded = InvestorReads::recorded_reason;
constexpr RemedyNode on_any_node = RemedyNode::any, on_that_node = RemedyNode::subject, on_leader = RemedyNode::leader;
// Names for empty cells. The text then comes from the health check, the remedy's own text, or the entries and exits columns.
constexpr std::string_view by_check{}, same_in_console{}, by_columns{};
constexpr RemedyRow task_remedy{by_check, same_in_console, on_any_node};
constexpr ProblemAlert no_alert{ProblemAlert::Kind::none}, own_alert{ProblemAlert::Kind::by_its_cause};
constexpr RefusalRow no_refusal = CodeRow{}.refusal;

constexpr std::string_view exit_by_hand =
    "Exit at the broker only while it refuses the node's orders or the node is stopped, and never while an order is open or in "
    "doubt. The status then shows how to assign that trade. The node keeps retrying, also after a cancel. See {SEE_ORDERS}.";
constexpr std::string_view set_the_clock =
    "Check this machine's date, and turn on its time service with `timedatectl set-ntp true`.";
constexpr std::string_view no_current_rate = "Entries in a foreign currency are denied without a current rate.";

// An alert that is raised after `after_ms` and ended by `recovery`. after_settling() also waits for the node to settle.
constexpr ProblemAlert until(Code recovery, std::string_view text, std::int64_t after_ms = outage_alert_after_ms) {
  return {ProblemAlert::Kind::tracked, after_ms, recovery, text};
}

constexpr ProblemAlert after_settling(Code recovery, std::string_view text, std::int64_t after_ms = outage_alert_after_ms) {
  return {ProblemAlert::Kind::tracked_after_settling, after_ms, recovery, text};
}

constexpr CodeRow problem_row(std::string_view text, Severity severity, Entries entries, Exits exits, std::string_view label,
                              std::string_view screen, CauseCheck cause, std::string_view meaning, RemedyRow remedy,
                              std::string_view public_text, ProblemAlert alert, RefusalRow refusal = no_refusal) {
  if (cause.match == Match::unchecked) cause = any_subject;  // the row itself shows the cause of an alert with its code
  return {
      text, cause, refusal, {false, severity, entries.blocks, exits.blocks, label, screen, meaning, remedy, public_text, alert}};
}

constexpr CodeRow task_row(std::string_view text, Severity severity, Entries entries, Exits exits, std::string_view label,
                           std::string_view screen, CauseCheck cause, std::string_view meaning, RemedyRow remedy,
                           std::string_view public_text, RefusalRow refusal = no_refusal) {
  CodeRow row =
      problem_row(text, severity, entries, exits, label, screen, cause, meaning, remedy, public_text, no_alert, refusal);
  row.problem.is_task = true;
  return row;
}

constexpr CodeRow refusal_row(std::string_view text, RefusalKind kind, InvestorReads reads, std::string_view explanation,
                              CauseCheck cause = unchecked) {
  return {text, cause, {kind, reads, explanation}};
}

constexpr CodeRow alert_row(std::string_view text, CauseCheck cause, InvestorReads reads = fixed,
                            std::string_view explanation = {}) {
  return refusal_row(text, other, reads, explanation, cause);
}

constexpr CodeRow sent_after(int seconds, const CodeRow& row) { return {row.text, row.cause, row.refusal, row.problem, seconds}; }

constexpr CodeRow rows[] = {
#define TALLY_CODE(name, is_problem, row) row,
#include "messages/codes.def"
#undef TALLY_CODE
};

}  // namespace code_columns

std::span<const CodeRow> code_rows() { return code_columns::rows; }

const CodeRow& row_of_code(Code code) { return code_columns::rows[static_cast<std::size_t>(code)]; }

const CodeRow& row_of_code(std::string_view text) {
  static constexpr CodeRow unknown{};
  static const auto& by_text = *[] {  // never destroyed, because threads may outlive main()
    auto* rows = new std::map<std::string_view, const CodeRow*>;
    for (const CodeRow& row : code_rows()) rows->emplace(row.text, &row);
    return rows;
  }();
  const auto found = by_text.find(text);
  return found == by_text.end() ? unknown : *found->second;
}

Symbol symbol_of(Code code) {
  static const auto symbols = [] {
    std::array<Symbol, std::size(code_names)> all;
    std::ranges::transform(code_names, all.begin(), [](const CodeName& name) { return Symbol(name.text); });
    return all;
  }();
  return symbols[static_cast<std::size_t>(code)];
}

std::string cause_of_rule(RuleId rule) {
  const std::string_view explanation = row_of_code(rule.text()).refusal.explanation;
  if (rule.empty() || !explanation.empty()) return std::string(explanation);
  return "rule " + std::string(rule.text()) + " applied (an operator can give you the details)";
}

std::string_view public_text_of(const ProblemRow& row, bool is_critical) {
  const bool entries = applies(row.entries, is_critical), exits = applies(row.exits, is_critical);
  if (!entries && !exits) return {};
  if (!row.public_text.empty()) return row.public_text;
  if (entries && exits) return "Some entries and exits of this account may be delayed.";
  return entries ? "Some entries of this account may be delayed." : "Some exits of this account may be delayed.";
}

}  // namespace tally
