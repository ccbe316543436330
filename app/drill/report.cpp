#include "app/drill/report.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <map>

#include "app/drill/outage.hpp"
#include "app/noun_count.hpp"
#include "messages/json_codec.hpp"

namespace tally::drill {
namespace {

std::string padded(std::string text, std::size_t width) {
  text.resize(std::max(width, text.size()), ' ');
  return text;
}

std::string ms_text(Ms ms) { return ms < 0 ? "-" : std::to_string(ms) + " ms"; }

const char* word_of(Finding finding) {
  switch (finding) {
    case Finding::held: return "held";
    case Finding::broken: return "BROKEN";
    case Finding::not_judged: break;
  }
  return "not checked";
}

std::string faults_by_name(const std::vector<FaultSeen>& faults) {
  std::map<std::string, std::size_t> counts;
  std::size_t missed = 0;
  for (const FaultSeen& fault : faults) ++counts[fault.drill], missed += fault.missed.has_value();
  std::string text = "  " + noun_count(faults.size(), "fault") + ':';
  for (const auto& [name, count] : counts) text += ' ' + name + ' ' + std::to_string(count) + ',';
  text.back() = '\n';
  if (missed > 0) text += "  " + std::to_string(missed) + " of them had no observed effect\n";
  return text;
}

Pauses ranked(std::vector<Ms> pauses) {
  if (pauses.empty()) return {};
  std::sort(pauses.begin(), pauses.end());
  const auto at = [&](std::size_t percent) { return pauses[(pauses.size() * percent + 99) / 100 - 1]; };
  return {pauses.size(), at(50), at(99), pauses.back()};
}

std::string pauses_text(const char* what, const Pauses& pauses) {
  if (pauses.count < 2) return "";
  return std::string("  ") + what + ": p50 " + ms_text(pauses.p50) + ", p99 " + ms_text(pauses.p99) + ", longest " +
         ms_text(pauses.longest) + ", over " + noun_count(pauses.count, "fault") + " that hit the leader\n";
}

}  // namespace

bool any_broken(const DrillReport& report) {
  return std::any_of(report.verdicts.begin(), report.verdicts.end(),
                     [](const Verdict& verdict) { return verdict.finding == Finding::broken; });
}

bool all_held(const DrillReport& report) {
  if (!report.skipped.empty()) return false;
  bool judged = false;
  for (const Verdict& verdict : report.verdicts) {
    if (verdict.finding == Finding::broken) return false;
    judged |= verdict.finding == Finding::held;
  }
  return judged;
}

Timings timings_of(const Evidence& evidence) {
  Timings timings;
  if (evidence.faults.empty()) return timings;
  const FaultSeen& fault = evidence.faults.front();
  // Later log lines belong to the next fault, or to the shutdown that ends the drill.
  const Ms until = std::min(next_fault_at(evidence, 0), load_stopped_at(evidence));
  const auto first = [&](LogSeen::What what) -> const LogSeen* {
    const LogSeen* earliest = nullptr;
    for (const LogSeen& seen : evidence.log)
      if (seen.what == what && seen.at >= fault.at && seen.at <= until && (!earliest || seen.at < earliest->at)) earliest = &seen;
    return earliest;
  };
  if (const LogSeen* lost = first(LogSeen::What::peer_lost)) timings.detection = lost->at - fault.at;
  if (const LogSeen* leads = first(LogSeen::What::leads)) timings.election = leads->at - fault.at;
  if (const LogSeen* hosts = first(LogSeen::What::hosts)) {
    timings.hosted = hosts->at - fault.at;
    timings.replay = hosts->took;
  }
  timings.acknowledged = longest_outage(evidence, fault.at);
  for (const VenueHistoryLine& line : evidence.door) {
    const Ms at = (line.monotonic_ns - evidence.began_ns) / 1'000'000;
    if (line.what == VenueSight::order && at > fault.at && timings.first_effect < 0) timings.first_effect = at - fault.at;
  }
  return timings;
}

Pauses outages_of(const Evidence& evidence) {
  constexpr Ms before = 200;   // an outage starts at the last acknowledgement, if that was at most this long before the fault
  std::vector<Ms> pauses;
  for (std::size_t n = 0; n < evidence.faults.size(); ++n) {
    const FaultSeen& fault = evidence.faults[n];
    if (!fault.takes_leader) continue;
    Ms from = -1;
    for (const CommandSeen& command : evidence.commands)
      if (command.fate == Fate::acknowledged && command.answered <= fault.at) from = std::max(from, command.answered);
    if (from < 0 || from < fault.at - before) from = fault.at;
    pauses.push_back(std::max<Ms>(0, longest_outage(evidence, from, next_fault_at(evidence, n))));
  }
  return ranked(std::move(pauses));
}

Pauses takeovers_of(const Evidence& evidence) {
  std::vector<Ms> pauses;
  for (const FaultSeen& fault : evidence.faults) {
    std::uint64_t term = 0;   // before the fault
    for (const VenueHistoryLine& line : evidence.door) {
      if (line.what != VenueSight::login) continue;
      const Ms at = (line.monotonic_ns - evidence.began_ns) / 1'000'000;
      if (at >= fault.at && line.term > term) {
        if (fault.takes_leader) pauses.push_back(at - fault.at);
        break;
      }
      term = std::max(term, line.term);
    }
  }
  return ranked(std::move(pauses));
}

std::string verdict_line(const DrillReport& report) {
  if (!report.skipped.empty()) return "skipped: " + report.skipped;
  std::string text;
  for (const auto& [finding, word] :
       {std::pair(Finding::held, "held:"), {Finding::broken, "; broken:"}, {Finding::not_judged, "; not checked:"}}) {
    text += word;
    bool any = false;
    for (const Verdict& verdict : report.verdicts)
      if (verdict.finding == finding) text += ' ' + verdict.invariant, any = true;
    if (!any) text += " none";
  }
  return text;
}

Counts counts_of(const Evidence& evidence) {
  Counts counts;
  for (const CommandSeen& command : evidence.commands) {
    ++(command.fate == Fate::acknowledged ? counts.acknowledged
       : command.fate == Fate::refused    ? counts.refused
                                          : counts.unknown);
    counts.retried += command.attempts > 1;
  }
  counts.orders = evidence.venue.orders.size();
  counts.executions = evidence.venue.executions.size();
  for (const AuditedOrder& order : evidence.venue.orders) counts.fenced += order.fenced;
  for (const NodeSeen& node : evidence.nodes) {
    counts.entries = std::max<std::uint64_t>(counts.entries, node.entries.size());
    counts.in_doubt = std::max(counts.in_doubt, node.doubts);
  }
  return counts;
}

std::string report_text(const DrillReport& report) {
  std::string text = "Drill " + report.name + ": " + report.what + '\n';
  if (!report.skipped.empty()) return text + "skipped: " + report.skipped + '\n';
  constexpr std::size_t faults_told = 5;
  if (report.faults.size() > faults_told) text += faults_by_name(report.faults);
  else for (const FaultSeen& fault : report.faults)
    text += "  at " + ms_text(fault.at) + ": " + fault.what + "; fault removed at " + ms_text(fault.healed) + '\n';
  const Timings& timings = report.timings;
  text += "  time after the fault: detected " + ms_text(timings.detection) + ", leader elected " + ms_text(timings.election) +
          ", account hosted " + ms_text(timings.hosted) + " (replay and reconciliation " + ms_text(timings.replay) +
          "), order at the venue " + ms_text(timings.first_effect) + '\n';
  text += "  longest outage that clients saw: " + ms_text(timings.acknowledged) + '\n';
  text += pauses_text("time without acknowledgements", report.outages);
  text += pauses_text("time until the new leader reached the venue", report.takeovers);
  const Counts& counts = report.counts;
  text += "  commands: " + std::to_string(counts.acknowledged) + " acknowledged (" + std::to_string(counts.retried) +
          " after retries), " + std::to_string(counts.refused) + " refused, " + std::to_string(counts.unknown) +
          " with unknown outcome; " + noun_count(counts.orders, "order") + " (" + std::to_string(counts.in_doubt) +
          " in doubt), " + noun_count(counts.executions, "execution") + ", " + std::to_string(counts.entries) +
          " journal entries\n";
  for (const Verdict& verdict : report.verdicts)
    text += "  " + padded(verdict.invariant, 5) + padded(word_of(verdict.finding), 12) + padded(verdict.claim, 56) + verdict.why +
            '\n';
  return text;
}

std::string report_json(const DrillReport& report) { return boost::json::serialize(json_codec::write(report)); }

DrillReport report_of(const std::string& text) {
  DrillReport report;
  json_codec::read(boost::json::parse(text), JsonPath(), report);
  return report;
}

}  // namespace tally::drill
