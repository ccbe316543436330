// The result of submitting an external input, such as a command, to a shard.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "messages/entry.hpp"
#include "persistence/journal.hpp"

namespace tally {

// A stopped entity with an unprocessed journal entry. It processes the entry when an operator resumes it.
struct Waiting {
  EntityRef entity;
  Offset entry = 0;
};

struct Outcome {
  bool accepted = false;             // if false, the input was refused and not recorded, unless `unknown` is set
  std::string refusal;               // human-readable reason, such as INLET_FULL or DISK_RESERVE
  Offset offset = 0;                 // journal offset of the input's entry
  std::vector<EntryPtr> cascade;     // the input's entry and all entries that it caused, already durable
  std::vector<Waiting> waits{};      // entries of the cascade that stopped entities have yet to process
  std::vector<std::string> notes{};  // hints about things that the caller may have overlooked
  bool again = false;                // a retry may succeed, because the host is restarting or failing over
  bool unknown = false;              // the host stopped too early to know whether the input is or will be committed
  std::string code{};                // rule code of a refusal by the input boundary, such as IMPOSSIBLE_PRICE; otherwise empty
};

// A refusal that programs recognize by `code`. `why` is human-readable and may be reworded.
inline Outcome refused_with(std::string_view code, std::string why) {
  Outcome outcome;
  outcome.refusal = std::move(why);
  outcome.code = code;
  return outcome;
}
// A temporary refusal. The caller may retry.
inline Outcome not_now(std::string why) {
  Outcome outcome;
  outcome.refusal = std::move(why);
  outcome.again = true;
  return outcome;
}
// An indeterminate result. The input may or may not be committed.
inline Outcome nobody_knows(std::string why) {
  Outcome outcome;
  outcome.refusal = std::move(why);
  outcome.unknown = true;
  return outcome;
}

}  // namespace tally
