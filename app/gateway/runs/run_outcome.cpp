// Derives the progress, final state and one-sentence summary of a console background job from its exit code and output.
#include "app/gateway/runs/run_outcome.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>
#include <cstdio>

#include "messages/money_text.hpp"
#include "messages/utf8.hpp"

namespace tally {
namespace {

namespace json = boost::json;

// Exit codes of a run: success, a mismatch was found, stopped with partial results, and the program could not be executed.
constexpr int run_succeeded = 0, run_found_mismatch = 6, run_interrupted = 8, run_not_executable = 127;

constexpr const char* listed_run_statistics[] = {"total_return", "sharpe", "max_drawdown_daily_close", "trades"};

std::optional<std::int32_t> parse_progress_line(std::string_view line) {
  line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
  std::int32_t percent = 0;
  const auto [end, error] = std::from_chars(line.data(), line.data() + line.size(), percent);
  if (error != std::errc() || !std::string_view(end, line.data() + line.size()).starts_with(" %  ")) return std::nullopt;
  return std::clamp(percent, 0, 100);
}

template <class Visit>
void each_line(std::string_view text, Visit visit) {
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    if (const std::string_view line = text.substr(0, end); !line.empty()) visit(line);
    if (end == std::string_view::npos) return;
    text.remove_prefix(end + 1);
  }
}

std::string run_failure_reason(const FinishedRunProcess& end) {
  if (end.code == run_not_executable)
    return "The tally executable was not found in the console's program directory. Reinstall Tallystick";
  if (end.code < 0)
    return "The run was killed by signal " + std::to_string(-end.code) + ", possibly because memory ran out. Try a smaller run";
  const auto lines = lines_in(end.output, 1);
  if (lines.empty()) return "The run exited with code " + std::to_string(end.code) + " and printed no error. Start the run again";
  constexpr std::string_view prefix = "tally: ";
  return lines.front().starts_with(prefix) ? lines.front().substr(prefix.size()) : lines.front();
}

// "/data/runs/7/backtest.yaml:3:5: ..." becomes "Line 3: ...", and an input file keeps only its name.
RunOutcome failure_without_paths(std::string reason) {
  constexpr std::string_view config = "/backtest.yaml:", inputs = "/inputs/";
  std::uint32_t line = 0;
  if (const std::size_t at = reason.find(config); at != std::string::npos) {
    std::from_chars(reason.data() + at + config.size(), reason.data() + reason.size(), line);
    if (line != 0) reason.replace(0, reason.find(": ", at), "Line " + std::to_string(line));
  }
  for (std::size_t at = reason.find(inputs); at != std::string::npos; at = reason.find(inputs)) {
    const std::size_t start = reason.find_last_of(" '", at) + 1;
    reason.erase(start, at + inputs.size() - start);
  }
  return {RunState::failed, std::move(reason), {}, line};
}

// The member `name`, or null if it is missing or `value` is not an object. These accessors never throw, so that results written
// by another version are shown as far as possible.
const json::value& result_member(const json::value& value, const char* name) {
  static const json::value nothing;
  const json::value* found = value.is_object() ? value.get_object().if_contains(name) : nullptr;
  return found ? *found : nothing;
}
std::string text_in(const json::value& value, const char* name) {
  const json::value& found = result_member(value, name);
  return found.is_string() ? std::string(found.get_string()) : std::string();
}
std::int64_t count_in(const json::value& value, const char* name) {
  const json::value& found = result_member(value, name);
  return found.is_int64() ? found.get_int64() : 0;
}
const json::array& rows_in(const json::value& value) {
  static const json::array none;
  return value.is_array() ? value.get_array() : none;
}

std::string figure_text(const json::value& figure) {
  if (figure.is_int64()) return std::to_string(figure.get_int64());
  if (!figure.is_double()) return {};
  char text[400];
  const int size = std::snprintf(text, sizeof text, "%.6f", figure.get_double());
  return {text, static_cast<std::size_t>(std::clamp<int>(size, 0, sizeof text - 1))};
}

// An amount from the result, rounded for display. Text that is not a decimal is returned unchanged.
std::string rounded_amount_in(const json::value& result, const char* name) {
  std::string text = text_in(result, name);
  try {
    return money_text(Money::parse(text));
  } catch (const DecimalError&) {
    return text;
  }
}

void summarize_backtest_run(const json::value& result, RunOutcome& outcome) {
  const std::string currency = text_in(result, "currency");
  outcome.sentence = text_in(result, "note");  // only a parameter sweep has a note
  if (!currency.empty())
    outcome.sentence = "Equity went from " + rounded_amount_in(result, "initial_equity") + " to " +
                       rounded_amount_in(result, "final_equity") + ' ' + currency;
  for (const char* name : listed_run_statistics)
    if (const std::string text = figure_text(result_member(result_member(result, "statistics"), name)); !text.empty())
      outcome.figures.push_back({name, text});
}

void summarize_drill_run(const json::value& result, RunOutcome& outcome) {
  if (const std::string skipped = text_in(result, "skipped"); !skipped.empty()) {
    outcome = {RunState::failed, "The drill was skipped: " + skipped, {}};
    return;
  }
  std::size_t passed_checks = 0;
  std::string failed_checks_text;
  for (const json::value& verdict : rows_in(result_member(result, "verdicts"))) {
    const std::string finding = text_in(verdict, "finding");
    passed_checks += finding == "held";
    if (finding == "broken")
      failed_checks_text += (failed_checks_text.empty() ? "Safety checks that failed: " : "; ") + text_in(verdict, "claim");
  }
  outcome.sentence = failed_checks_text.empty()
                         ? std::to_string(passed_checks) + (passed_checks == 1 ? " safety check passed" : " safety checks passed")
                         : failed_checks_text;
}

void summarize_replay_run(const json::value& result, RunOutcome& outcome) {
  std::int64_t decisions = 0;
  for (const json::value& shard : rows_in(result)) decisions += count_in(shard, "decisions");
  outcome.sentence = std::to_string(decisions) +
                     (decisions == 1 ? " replayed decision matches the journal" : " replayed decisions match the journal");
}

void summarize_journal_run(const json::value& result, RunOutcome& outcome) {
  std::int64_t entries = 0;
  for (const json::value& shard : rows_in(result_member(result, "shards"))) entries += count_in(shard, "end");
  outcome.sentence = std::to_string(entries) + (entries == 1 ? " journal entry is intact" : " journal entries are intact");
}

}  // namespace

std::optional<std::int32_t> last_progress_percent(std::string_view output) {
  std::optional<std::int32_t> percent;
  each_line(output, [&](std::string_view line) {
    if (const auto parsed = parse_progress_line(line)) percent = parsed;
  });
  return percent;
}

std::vector<std::string> lines_in(std::string_view output, std::size_t max) {
  std::vector<std::string> lines;
  each_line(output, [&](std::string_view line) {
    if (!parse_progress_line(line)) lines.push_back(as_utf8(line));
  });
  if (lines.size() > max) lines.erase(lines.begin(), lines.end() - static_cast<std::ptrdiff_t>(max));
  return lines;
}

RunOutcome outcome_of(RunKind kind, const FinishedRunProcess& end) {
  boost::system::error_code parse_error;
  const json::value result = json::parse(end.result_json, parse_error);
  RunOutcome outcome;
  if (end.code != run_succeeded && end.code != run_found_mismatch && end.code != run_interrupted) {
    if (end.was_stopped) return {RunState::stopped, "The run was stopped", {}};
    return failure_without_paths(run_failure_reason(end));
  }
  if (end.code == run_found_mismatch) outcome.state = RunState::found;
  if (parse_error) return {end.was_stopped ? RunState::stopped : RunState::failed, run_failure_reason(end), {}};
  switch (kind) {
    case RunKind::backtest:
      summarize_backtest_run(result, outcome);
      break;
    case RunKind::drill:
      summarize_drill_run(result, outcome);
      break;
    case RunKind::replay:
      summarize_replay_run(result, outcome);
      break;
    case RunKind::play:
      outcome.sentence = "Bars played: " + std::to_string(count_in(result, "bars"));
      if (const std::string reason = text_in(result, "reason"); !reason.empty()) outcome.sentence += ". " + reason;
      break;
    case RunKind::journal:
      summarize_journal_run(result, outcome);
      break;
  }
  if (end.code == run_found_mismatch && kind != RunKind::drill) outcome.sentence = run_failure_reason(end);
  if (end.code == run_interrupted) {
    outcome.state = RunState::stopped;
    outcome.sentence = "The run was stopped early, so these results are partial";
  }
  return outcome;
}

}  // namespace tally
