// Interactive prompts for setup. Each question can also be answered with a command-line option.
#pragma once

#include <functional>
#include <string>

#include "app/terminal_user.hpp"

namespace tally {

inline constexpr int typed_attempts_max = 50;  // stops a script that repeats a wrong answer forever

bool has_asked_question();  // answer_question() has prompted in this process

struct SetupQuestion {
  std::string option;
  std::string text;
  std::string default_answer{};  // empty: an answer is required
};

// Passes the answer to `accept_answer`, which throws if it is invalid. The answer is `given`, or else it is typed if
// `interactive`, or else it is the default. An invalid typed answer is asked for again. Throws CommandFailed.
void answer_question(const SetupQuestion& question, const std::string& given, bool interactive,
                     const std::function<void(const std::string&)>& accept_answer);

}  // namespace tally
