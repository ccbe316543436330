// Questions on the terminal, each of which an option can answer instead.
#pragma once

#include <functional>
#include <string>

namespace tally {

inline constexpr int typed_attempts_max = 50;  // ends a program that keeps typing one wrong answer

bool can_prompt();  // standard input is a terminal

struct SetupQuestion {
  std::string option;
  std::string text;
  std::string default_answer{};  // empty: an answer is required
};

// Passes the answer to `take`, which throws if it is invalid. The answer is `given`, or else it is typed if `interactive`, or
// else it is the default. An invalid typed answer is asked for again. Throws CommandFailed.
void answer_question(const SetupQuestion& question, const std::string& given, bool interactive,
                     const std::function<void(const std::string&)>& take);

}  // namespace tally
