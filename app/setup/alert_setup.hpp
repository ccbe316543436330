// The questions about a phone and the dead man's switch, for `tally init`, `tally cluster join` and `tally notify setup`.
//
// A URL is a secret. It is typed unseen or read from a private file, and is stored only in a private file of this node.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "app/commands/parser/command.hpp"

namespace tally {

struct AlertAnswers {
  std::optional<std::filesystem::path> phone{};
  std::optional<std::filesystem::path> dead_mans_switch{};
};

struct AlertSetup {
  std::string text{};  // the notifier's settings file; empty if none is needed
  bool works = true;   // every test succeeded
};

void add_alert_options(Command& command, AlertAnswers& answers);

// Stores in `folder` the secrets that the notifier settings `text` need, and offers to add a missing phone or dead man's switch.
// Then tests the switch and each operator destination. A new secret is kept only if its test succeeds. Throws CommandFailed if
// the test fails for a secret that was given as an option.
AlertSetup set_up_alerts(const std::filesystem::path& folder, const std::string& text, const AlertAnswers& answers, bool may_ask);

// `notifiers` has the text of each account's notifier file, as far as it is known.
void offer_alerts_after_join(const std::filesystem::path& folder, std::vector<std::string> notifiers, const AlertAnswers& answers,
                             bool may_ask);

}  // namespace tally
