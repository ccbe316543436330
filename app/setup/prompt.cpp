// Terminal prompts for setup. An answer comes from a command-line option (`given`), from the user, or from the default.
#include "app/setup/prompt.hpp"

#include <iostream>

#include "app/exit_code.hpp"

namespace tally {
namespace {

bool question_was_asked = false;

std::string typed_answer(const SetupQuestion& question) {
  question_was_asked = true;
  std::cerr << question.text << (question.default_answer.empty() ? "" : " [" + question.default_answer + ']') << ": "
            << std::flush;
  std::string line;
  if (!std::getline(std::cin, line)) throw CommandFailed(exit_failed, "the input ended before all questions were answered");
  line.erase(line.find_last_not_of(" \t\r") + 1);
  return line.erase(0, line.find_first_not_of(" \t"));
}

}  // namespace

bool has_asked_question() { return question_was_asked; }

void answer_question(const SetupQuestion& question, const std::string& given, bool interactive,
                     const std::function<void(const std::string&)>& accept_answer) {
  const bool prompts = interactive && given.empty();
  for (int attempt = 1;; ++attempt) {
    std::string answer = prompts ? typed_answer(question) : given;
    if (answer.empty()) answer = question.default_answer;
    try {
      if (answer.empty()) throw BadRequest("an answer is required" + (prompts ? "" : ". " + question.text));
      return accept_answer(answer);
    } catch (const std::exception& error) {
      const std::string prefix = question.option + ": ";
      std::string why = error.what();
      if (why.starts_with(prefix)) why.erase(0, prefix.size());
      if (!prompts || attempt == typed_attempts_max) throw CommandFailed(exit_usage, prefix + why);
      std::cerr << "  " << why << '\n';
    }
  }
}

}  // namespace tally
