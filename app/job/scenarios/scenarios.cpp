#include <array>
#include <boost/json.hpp>
#include <iostream>

#include "app/job/job.hpp"
#include "app/job/scenarios/play.hpp"
#include "messages/json_codec.hpp"
#include "app/exit_code.hpp"
#include "app/trace_labels.hpp"
#include "files/staged_file.hpp"
#include "node/account/admission/admit.hpp"
#include "node/core/command_intake.hpp"
#include "node/views/ledger_export.hpp"
#include "node/views/trace.hpp"

namespace tally {
namespace {

struct Scenario {
  ScenarioName name;
  void (*play)(scenario::Play&);
  bool traced = true;  // prints the trace of each intent
};

const std::array<Scenario, 6>& scenarios() {
  using namespace scenario;
  static const std::array<Scenario, 6> all = {
      Scenario{{"risk-rejection", "Risk checks deny an entry order. No order is sent and the intent is released."},
          risk_rejection},
      Scenario{{"provider-rejection", "The broker rejects an approved order. Positions are unchanged."},
               provider_rejection},
      Scenario{{"partial-fill", "A target of +2 fills +1, and the residual is flagged."}, partial_fill},
      Scenario{{"reconciliation-mismatch", "Reconciliation finds a position break, and an operator resolves it."},
               reconciliation_mismatch},
      Scenario{{"trace-replay", "Replaying the journal gives identical results, byte for byte."}, trace_replay},
      Scenario{{"year", "Four investors with opposite positions go through a year of dividends, splits, expiries and fees."},
               year, false},
  };
  return all;
}

void print_trace(const IntentTrace& trace) {
  std::cout << "\nintent " << text_of(trace.intent) << "  target " << trace.desired_position.text() << "  risk "
            << trace.risk_decision << "  broker " << trace.provider_callback << "  filled " << trace.filled.text()
            << "  confirmed " << trace.confirmed_position.text() << "  residual " << trace.residual.text() << "\n";
  for (const TraceStage& stage : trace.stages) {
    std::cout << "  " << stage.stage << ' ' << stage_label(stage) << '\n';
    for (const TraceRecord& record : stage.records)
      std::cout << "       " << record.what << ": " << record.text << (record.note.empty() ? "" : " (" + record.note + ")")
                << '\n';
  }
}

void print_text(const Scenario& scenario, const scenario::Play& play, const std::vector<IntentTrace>& traced) {
  std::cout << scenario.name.name << ": " << scenario.name.what << "\n\n";
  for (const scenario::Line& line : play.lines())
    std::cout << "  "
              << (line.kind == "then" ? (line.holds ? "  ok   " : "  FAIL ") : line.kind + std::string(7 - line.kind.size(), ' '))
              << line.text << '\n';
  for (const IntentTrace& trace : traced) print_trace(trace);
  std::cout << "\nresult: " << (play.holds() ? "passed" : "FAILED") << '\n';
}

}  // namespace

std::optional<std::string> scenario::admit_on_stage(Message& input, Stage& stage) {
  AdmissionContext context{&stage.journal(), stage.shard(), stage.now};
  const auto refused = is_command(input) ? admit(input, context) : std::nullopt;
  return refused ? std::optional(refused->text) : std::nullopt;
}

std::span<const ScenarioName> scenario_names() {
  static const std::vector<ScenarioName> names = [] {
    std::vector<ScenarioName> list;
    for (const Scenario& scenario : scenarios()) list.push_back(scenario.name);
    return list;
  }();
  return names;
}

int run_scenario(const std::string& name, bool json, const std::string& ledger_file) {
  for (const Scenario& scenario : scenarios()) {
    if (scenario.name.name != name) continue;
    scenario::Play play;
    play.admission = scenario::admit_on_stage;
    scenario.play(play);
    const auto traced = scenario.traced ? traces(play.stage.journal(), play.stage.shard(), {}) : std::vector<IntentTrace>();
    if (!ledger_file.empty()) {
      StagedFile out(ledger_file);
      out.stream() << ledger_export(play.stage.journal(), play.stage.shard(), std::nullopt);
      out.finish();
      out.commit();
    }
    if (json)
      std::cout << serialize(boost::json::object{{"scenario", name},
                                                 {"holds", play.holds()},
                                                 {"lines", state_json(play.lines())},
                                                 {"traces", state_json(traced)}})
                << '\n';
    else print_text(scenario, play, traced);
    return play.holds() ? exit_done : exit_differs;
  }
  throw CommandFailed(exit_not_found, "unknown scenario '" + name + "'. Run `tally scenario list` for the names.");
}

}  // namespace tally
