// How an outside input of a shard ended.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "messages/entry.hpp"
#include "persistence/journal.hpp"

namespace tally {

// A stopped entity that has still to decide on an entry: it does so when an operator resumes it.
struct Waiting {
  EntityRef entity;
  Offset entry = 0;
};

struct Outcome {
  bool accepted = false;             // false: refused at the inlet, nothing was recorded; or `unknown`
  std::string refusal;               // INLET_FULL, DISK_RESERVE ...: words for people
  Offset offset = 0;                 // of the input's entry
  std::vector<EntryPtr> cascade;     // the input's entry and everything it led to, durable
  std::vector<Waiting> waits{};      // what of the cascade stopped entities have not decided on
  std::vector<std::string> notes{};  // what whoever asked may have overlooked
  bool again = false;                // refused for the moment only: the host starts anew, or goes on elsewhere
  bool unknown = false;              // it may stand in the journal, or come to stand there, or not: the host ended before it knew
  std::string code{};                // rule code of a refusal by the input boundary, such as IMPOSSIBLE_PRICE; otherwise empty
};

// A refusal that programs recognize by `code`. `why` is for people and may be reworded.
inline Outcome refused_with(std::string_view code, std::string why) {
  Outcome outcome;
  outcome.refusal = std::move(why);
  outcome.code = code;
  return outcome;
}
inline Outcome not_now(std::string why) {
  Outcome outcome;
  outcome.refusal = std::move(why);
  outcome.again = true;
  return outcome;
}
inline Outcome nobody_knows(std::string why) {
  Outcome outcome;
  outcome.refusal = std::move(why);
  outcome.unknown = true;
  return outcome;
}

}  // namespace tally
