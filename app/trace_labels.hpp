// Display labels for an intent's trace (the history of one requested trade). The JSON keeps an older wording for compatibility,
// so these functions translate it.
#pragma once

#include <string>

#include "node/views/trace.hpp"

namespace tally {

inline std::string stage_label(const TraceStage& stage) { return stage.name == "provider event" ? "broker event" : stage.name; }

inline std::string status_label(const IntentTrace& trace) {
  const std::string released = "released ";
  if (!trace.operator_flag.starts_with(released)) return trace.operator_flag;
  return "ended by " + trace.operator_flag.substr(released.size());
}

}  // namespace tally
