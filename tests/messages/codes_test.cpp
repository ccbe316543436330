// Tests of the catalogue of alert, problem and denial codes, and of the documentation tables that are generated from it.
#include "messages/codes.hpp"

#include <algorithm>

#include "messages/actions.hpp"
#include "tests/support/generated_page.hpp"

using namespace tally;

namespace {

template <Code code>
concept CanBeRaisedAsProblem = requires {
  typename std::integral_constant<Code, ProblemCode(code).code>;
};
static_assert(CanBeRaisedAsProblem<Code::PRICES_STALE> && !CanBeRaisedAsProblem<Code::KEY_REUSED>);

bool is_in_status(const CodeRow& row) { return !row.problem.meaning.empty(); }

std::string blocks_text(const ProblemRow& row) {
  const auto of = [](Blocks blocks, const std::string& orders) {
    return blocks == Blocks::never ? "" : blocks == Blocks::always ? orders : orders + " if critical";
  };
  if (row.entries == row.exits) return of(row.entries, "both");
  const std::string entries = of(row.entries, "entries"), exits = of(row.exits, "exits");
  return entries + (entries.empty() || exits.empty() ? "" : "; ") + exits;
}

std::string recovery_text(const ProblemAlert& alert) {
  if (alert.recovery_text.empty()) return "";
  const std::string code = '`' + std::string(text_of(alert.recovery)) + '`';
  return alert.after_ms == outage_alert_after_ms ? code : code + " (" + std::to_string(alert.after_ms / 1'000) + " s)";
}

// Replaces the table that follows the marker.
std::string with_table(std::string page, bool of_tasks) {
  std::string table = of_tasks ? "| Code | Meaning | Severity | Blocks |\n| --- | --- | --- | --- |\n"
                               : "| Code | Meaning | Severity | Blocks | Ends with |\n| --- | --- | --- | --- | --- |\n";
  for (const CodeRow& row : code_rows()) {
    if (!is_in_status(row) || row.problem.is_task != of_tasks) continue;
    table.append("| `").append(row.text).append("` | ").append(row.problem.meaning).append(" | ");
    table.append(boost::describe::enum_to_string(row.problem.severity, "")).append(row.sent_after_seconds ? ", sent" : "");
    table.append(" | " + blocks_text(row.problem));
    table.append(of_tasks ? "" : " | " + recovery_text(row.problem.alert)).append(" |\n");
  }
  const std::size_t marker = page.find(of_tasks ? "<!-- tasks" : "<!-- problems");
  REQUIRE(marker != std::string::npos);
  const std::size_t begin = page.find("\n\n", marker) + 2;
  return page.replace(begin, page[begin] == '|' ? page.find("\n\n", begin) + 2 - begin : 0, table + '\n');
}

std::string typescript_of(const ProblemRow& row) {
  const auto field = [](const char* name, std::string_view text) { return name + (": \"" + std::string(text) + '"'); };
  return "{ " + field("label", row.label) + field(", screen", row.screen) + field(", obstacle", public_text_of(row, false)) +
         field(", critical_obstacle", public_text_of(row, true)) + " }";
}

}  // namespace

TEST_CASE("The tables of problems in the manual and in the console are those of the catalogue") {
  std::ostringstream page;
  page << std::ifstream(TALLY_SOURCE_DIR "/docs/reference/status.md").rdbuf();
  check_generated_page("docs/reference/status.md", with_table(with_table(page.str(), false), true));

  std::string source =
      "// Generated from messages/codes.def by tools/regenerate. An obstacle is empty if the problem blocks no order.\n"
      "export type ProblemRow = { label: string; screen: string; obstacle: string; critical_obstacle: string };\n"
      "export const unknown_problem: ProblemRow = " +
      typescript_of(row_of_code("").problem) + ";\nexport const problem_rows: Record<string, ProblemRow> = {\n";
  for (const CodeRow& row : code_rows())
    if (is_in_status(row)) source.append("  ").append(row.text).append(": " + typescript_of(row.problem) + ",\n");
  source += "};\n// From messages/actions.def.\nexport const action_rows = {\n";
  for (const ActionRow& row : std::span(action_rows).subspan(1))
    source.append("  ")
        .append(row.name)
        .append(": { label: \"")
        .append(row.label)
        .append("\", screen: \"")
        .append(row.screen)
        .append("\" },\n");
  check_generated_page("app/console/src/codes.ts", source + "};\n");
}

TEST_CASE("A code's text finds its row, and equals its rule") {
  for (std::size_t number = 0; number < code_rows().size(); ++number) {
    const auto code = static_cast<Code>(number);
    CHECK(&row_of_code(text_of(code)) == &row_of_code(code));
    CHECK(RuleId(code) == RuleId(text_of(code)));
    CHECK(is_in_status(row_of_code(code)) == code_names[number].is_problem);
  }
  CHECK(RuleId(Code::KEY_REUSED).text() == "KEY_REUSED");
}

TEST_CASE("An unknown code blocks entries and exits, explains no missed entry, and keeps its reason from investors") {
  const CodeRow& row = row_of_code("OF_A_LATER_RELEASE");
  CHECK(applies(row.problem.entries, false));
  CHECK(applies(row.problem.exits, false));
  CHECK(row.refusal.kind == RefusalKind::other);
  CHECK(row.refusal.investor_reads == InvestorReads::explanation);
  CHECK(row.cause.match == CauseCheck::Match::unchecked);
}

TEST_CASE("An investor is told which orders a problem may delay, and nothing if it delays none") {
  const auto text = [](Code code, bool is_critical) {
    return std::string(public_text_of(row_of_code(code).problem, is_critical));
  };
  CHECK(text(Code::KEY_EXPIRING, false).empty());
  CHECK(text(Code::EXIT_OVERDUE, true) == "Some exits of this account may be delayed.");
  CHECK(text(Code::DRIFT_OPEN, false) == "Some entries of this account may be delayed.");
  CHECK(text(Code::DRIFT_OPEN, true) == "Some entries and exits of this account may be delayed.");
}
