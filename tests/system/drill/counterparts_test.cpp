// Negative tests of the failure drills. Each test violates a drill's invariant on purpose, and the drill must report that. A
// wrapper script causes the violation. It starts the real node or venue, and then misbehaves.
#include <cstdlib>
#include <fstream>
#include <mutex>
#include <set>
#include <thread>

#include "app/drill/run.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
using namespace tally::drill;

namespace {

namespace fs = std::filesystem;

constexpr std::size_t parallel_drills = 3;  // drills run in parallel, because they mostly wait
constexpr int tries = 3;                    // on a busy machine, nodes may fail to start

// In these scripts, `$2` is the node's directory and `$real` is the real program. The file `$struck` exists once fault injection
// has begun.
const std::string loses_journal = R"sh([ -e "$2.begun" ] && rm -rf "$2/journal"; touch "$2.begun"; exec "$real" "$@")sh";
const std::string never_restarts = R"sh([ -e "$2.begun" ] && exec sleep 600; touch "$2.begun"; exec "$real" "$@")sh";
const std::string discards_output = R"sh(exec "$real" "$@" > /dev/null 2>&1)sh";
const std::string commits_alone = R"sh(exec "${real}_commits_alone" "$@")sh";
const std::string believes_anybody =
    R"sh([ -d "$2/certificates.kept" ] && rm -rf "$2/certificates" && cp -r "$2/certificates.kept" "$2/certificates"
exec "$real" "$@")sh";
// Kills the last (or only) node one second after the fault begins.
const std::string dies_during_fault = R"sh([ "${2%node-$nodes}" != "$2" ] && (
  while [ ! -e "$struck" ]; do sleep 0.1; [ -e "/proc/$$" ] || exit; done
  sleep 1; [ "$(readlink "/proc/$$/exe")" = "$real" ] && kill -9 $$ ) &
exec "$real" "$@")sh";
const std::string forgetful_venue = R"sh([ "$1" = venue ] && { [ -e "$4.begun" ] && rm -rf "$4/journal"; touch "$4.begun"; }
exec "$real" "$@")sh";

struct NegativeCase {
  const char* drill;
  std::size_t nodes;
  const std::string& node;  // the script that replaces tallyd
  const char* invariant;
  const char* why;  // expected text in the drill's report
  const std::string* venue = nullptr;
};

constexpr const char* not_back = "not all nodes recovered";

const std::vector<NegativeCase> negative_cases = {
    {"leader-killed", 1, loses_journal, "I1", "is missing from the journal"},
    {"all-killed", 1, loses_journal, "I1", "is missing from the journal"},
    {"follower-killed", 3, never_restarts, "I12", not_back},
    {"successor-killed", 3, never_restarts, "I10", "nothing was acknowledged"},
    {"leader-stopped", 1, dies_during_fault, "I10", "nothing was acknowledged"},
    {"hand-over", 3, dies_during_fault, "I12", not_back},
    {"venue-killed", 1, discards_output, "I6", "in the journal", &forgetful_venue},
    {"venue-silent", 1, dies_during_fault, "I12", not_back},
    {"leader-cut-off", 3, commits_alone, "I1", "was acknowledged"},
    {"follower-cut-off", 3, dies_during_fault, "I12", not_back},
    {"all-apart", 3, commits_alone, "I1", "was acknowledged"},
    {"leader-unheard", 3, commits_alone, "I1", "was acknowledged"},
    {"leader-deaf", 3, dies_during_fault, "I12", not_back},
    {"partial-mesh", 3, dies_during_fault, "I12", not_back},
    {"slow-network", 3, dies_during_fault, "I12", not_back},
    {"jittery-network", 3, dies_during_fault, "I12", not_back},
    {"half-open", 3, dies_during_fault, "I12", not_back},
    {"flaky-network", 3, dies_during_fault, "I12", not_back},
    {"disk-wiped", 3, never_restarts, "I12", not_back},
    {"disk-rolled-back", 3, never_restarts, "I12", not_back},
    {"bit-flipped", 3, never_restarts, "I12", "neither rejoined nor reported"},
    {"disk-hangs", 3, dies_during_fault, "I12", not_back},
    {"poison", 1, dies_during_fault, "I10", "nothing was acknowledged"},
    {"slow-readers", 1, dies_during_fault, "I12", not_back},
    {"unhostable", 3, never_restarts, "I12", ""},
    {"memory-limit", 1, discards_output, "I12", "without logging an out-of-memory error"},
    {"overload", 1, dies_during_fault, "I12", ""},
    {"history-install", 3, never_restarts, "I12", "entries after 30 s"},
    {"certificate-of-strangers", 3, believes_anybody, "I12", "was accepted despite"},
    {"certificate-of-another", 3, believes_anybody, "I12", "was accepted despite"},
    {"certificate-expired", 3, believes_anybody, "I12", "was accepted despite"},
    {"boot-clock-shifted", 1, never_restarts, "I12", "did not become the leader"},
    {"leader-killed-follower-frozen", 3, never_restarts, "I12", not_back},
    {"killed-during-hand-over", 3, never_restarts, "I12", not_back},
    {"successor-killed-behind-a-partition", 3, never_restarts, "I12", not_back},
};

void write_program(const fs::path& file, const std::string& real, const std::string& text, const fs::path& struck,
                   std::size_t nodes) {
  std::ofstream(file) << "#!/bin/sh\nreal=" << real << "\nstruck=" << struck.string() << "\nnodes=" << nodes << '\n'
                      << text << '\n';
  fs::permissions(file, fs::perms::owner_all);
}

// Runs the drill. Returns an empty string if it reports the expected violation, and a description of the mismatch otherwise.
std::string run_negative_case(const NegativeCase& one) {
  const auto fault = std::ranges::find(faults(), one.drill, &Fault::name);
  if (fault == faults().end()) return "there is no such drill";
  if (!fault->missing().empty()) return "";  // this machine cannot run the drill
  const TemporaryDirectory directory;
  const fs::path struck = directory.path() / "struck";
  write_program(directory.path() / "tallyd", TALLY_BINARY_DIR "/tallyd", one.node, struck, one.nodes);
  if (one.venue)
    write_program(directory.path() / "tally", TALLY_BINARY_DIR "/tally", *one.venue, struck, one.nodes);
  else
    fs::create_symlink(TALLY_BINARY_DIR "/tally", directory.path() / "tally");
  DrillSettings settings;
  settings.directory = directory.path() / "drill";
  settings.profile = TALLY_SOURCE_DIR "/cfg/default.yaml";
  settings.nodes = one.nodes;
  settings.lead_in_ms = settings.tail_ms = 500;
  settings.patience = {6'000, 3'000, 0};
  settings.programs = directory.path();
  settings.tell = [&](const std::string& what) {
    if (what.find("acknowledged so far") != std::string::npos) std::ofstream(struck) << what;
  };
  const DrillReport report = run_drill(*fault, settings);
  std::string drill_output;
  for (const Verdict& verdict : report.verdicts) {
    if (verdict.finding != Finding::broken) continue;
    if (verdict.invariant == one.invariant && verdict.why.find(one.why) != std::string::npos) return "";
    drill_output += verdict.invariant + ": " + verdict.why + "; ";
  }
  return drill_output.empty() ? "it held" + (report.skipped.empty() ? "" : ", skipped: " + report.skipped)
                              : "it says " + drill_output;
}

// Selects only the first drill for each script, because running all takes minutes. TALLY_DRILL selects drills by a part of their
// name instead, and an empty value selects all.
std::vector<NegativeCase> selected_negative_cases() {
  std::vector<NegativeCase> found;
  std::set<const std::string*> scripts_seen;
  const char* named = std::getenv("TALLY_DRILL");
  for (const NegativeCase& one : negative_cases)
    if (named ? std::string_view(one.drill).find(named) != std::string_view::npos : scripts_seen.insert(&one.node).second)
      found.push_back(one);
  return found;
}

}  // namespace

TEST_CASE("A drill reports a violation of its invariant") {
  const std::vector<NegativeCase> all = selected_negative_cases();
  std::mutex mutex;
  std::size_t next = 0;
  std::map<std::string, std::string> wrong;
  const auto work = [&] {
    for (;;) {
      const NegativeCase* one = nullptr;
      {
        const std::lock_guard lock(mutex);
        if (next == all.size()) return;
        one = &all[next++];
      }
      std::string why = "not tried";
      for (int time = 0; time < tries && !why.empty(); ++time) {
        try {
          why = run_negative_case(*one);
        } catch (const std::exception& failed) {
          why = failed.what();
        }
      }
      const std::lock_guard lock(mutex);
      if (!why.empty()) wrong[one->drill] = why;
    }
  };
  {
    std::vector<std::jthread> threads;
    for (std::size_t thread = 0; thread < parallel_drills; ++thread) threads.emplace_back(work);
  }
  for (const auto& [drill, why] : wrong) {
    CAPTURE(drill, why);
    CHECK(why.empty());
  }
}

TEST_CASE("Every drill has a negative test") {
  std::set<std::string> known{"sync-fails", "disk-full"};  // in drill_test.cpp
  for (const NegativeCase& one : negative_cases) known.insert(one.drill);
  for (const Fault& fault : faults()) {
    CAPTURE(fault.name);
    const bool never_held =
        fault.name == "packets-reordered" || fault.name == "wall-clock-jumps" || fault.name == "machine-sleeps";
    CHECK(known.contains(fault.name) != never_held);
  }
}
