#include "app/commands/operations/password_prompt.hpp"

#include <termios.h>
#include <unistd.h>

#include <iostream>
#include <system_error>

#include "app/exit_code.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

// Turns off the terminal's echo and line buffering, and restores them on destruction. Ctrl-C arrives as an ordinary key instead
// of a signal, so the terminal is restored in that case too.
class SilentTerminal {
 public:
  SilentTerminal() {
    if (::tcgetattr(STDIN_FILENO, &before_) != 0)
      throw CommandFailed(exit_usage, "cannot prompt for a password: stdin is not a terminal. Pass --password-file.");
    termios silent = before_;
    silent.c_lflag &= ~static_cast<tcflag_t>(ECHO | ICANON | ISIG);
    silent.c_cc[VMIN] = 1;
    silent.c_cc[VTIME] = 0;
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
  }
  ~SilentTerminal() {
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &before_);
    std::cerr << '\n';
  }
  SilentTerminal(const SilentTerminal&) = delete;
  SilentTerminal& operator=(const SilentTerminal&) = delete;

 private:
  termios before_{};
};

constexpr char ctrl_c = 3, ctrl_d = 4, backspace = 8, ctrl_u = 21, rubout = 127;

void remove_character(std::string& text) {
  // Remove the UTF-8 continuation bytes first.
  while (!text.empty() && (static_cast<unsigned char>(text.back()) & 0xC0) == 0x80) text.pop_back();
  if (!text.empty()) text.pop_back();
}

}  // namespace

std::string prompt_for_secret(const std::string& question) {
  const SilentTerminal silent;
  std::cerr << question << ": " << std::flush;
  std::string text;
  for (char key = 0; ::read(STDIN_FILENO, &key, 1) == 1 && key != ctrl_c && key != ctrl_d;) {
    if (key == '\n' || key == '\r') return text;
    if (key == ctrl_u)
      text.clear();
    else if (key == backspace || key == rubout)
      remove_character(text);
    else
      text += key;
  }
  throw CommandFailed(exit_failed, "password entry was cancelled. Nothing was changed.");
}

std::string prompt_for_password(const std::string& user, const std::optional<std::filesystem::path>& file) {
  if (!file) {
    std::string password = prompt_for_secret("Password for " + user);
    if (prompt_for_secret("Repeat the password") != password)
      throw CommandFailed(exit_usage, "the passwords do not match. Nothing was changed.");
    return password;
  }
  try {
    const std::string text = read_file(*file);
    const std::size_t end = text.find('\n');
    return text.substr(0, end != std::string::npos && end > 0 && text[end - 1] == '\r' ? end - 1 : end);
  } catch (const std::system_error& error) {
    throw CommandFailed(exit_usage, std::string("--password-file: ") + error.what());
  }
}

}  // namespace tally
