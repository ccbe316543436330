// Measures outages in a fault-injection drill: the periods in which no client command was acknowledged.
#include "app/drill/outage.hpp"

#include <algorithm>

namespace tally::drill {

Ms load_stopped_at(const Evidence& evidence) {
  Ms last_attempt = 0;
  for (const CommandSeen& command : evidence.commands) last_attempt = std::max({last_attempt, command.sent, command.answered});
  return last_attempt;
}

Ms longest_outage(const Evidence& evidence, Ms from, Ms until) {
  std::vector<Ms> acknowledged;
  for (const CommandSeen& command : evidence.commands)
    if (command.fate == Fate::acknowledged && command.answered >= from) acknowledged.push_back(command.answered);
  if (acknowledged.empty()) return -1;
  std::sort(acknowledged.begin(), acknowledged.end());
  acknowledged.push_back(load_stopped_at(evidence));  // an outage may last until the load stops
  Ms longest = 0, previous = from;
  for (const Ms at : acknowledged) {
    longest = std::max(longest, std::min(at, until) - previous);
    previous = at;
  }
  return longest;
}

Ms next_fault_at(const Evidence& evidence, std::size_t index) {
  return index + 1 < evidence.faults.size() ? evidence.faults[index + 1].at : end_of_drill;
}

}  // namespace tally::drill
