// Submission of a command on behalf of a user, and the response as that user may read it (see app/gateway/reads/reader_text.hpp).
#pragma once

#include <mutex>

#include "app/gateway/api/action.hpp"
#include "app/gateway/wire/notice.hpp"

namespace tally {

// The API's response to a command.
struct CommandTold {
  std::string key;
  Offset offset = 0;
  bool repeated = false;                    // the idempotency key was used before, so nothing was applied again
  std::vector<std::string> said;            // sentences that describe the outcome
  std::vector<std::string> remarks;         // warnings and notes
  std::vector<boost::json::value> entries;  // journal entries; for operators and auditors only
  Notice notice{};                          // `said` and `remarks` for a person
};
BOOST_DESCRIBE_STRUCT(CommandTold, (), (key, offset, repeated, said, remarks, entries, notice))

// The caller has checked that `context.who` may send the command. Throws Denied if the account denies it, and otherwise the
// errors of submit_once.
CommandTold submit_command(const RequestContext& context, Symbol account, Message command);

// Takes the lock for a preview, or throws TryAgain. A preview rebuilds the account, so only one may run at a time. This leaves a
// worker free for a halt.
std::unique_lock<std::mutex> acquire_preview_lock();

}  // namespace tally
