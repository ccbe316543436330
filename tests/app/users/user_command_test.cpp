// Command-line tests of `tally user`.
#include <pty.h>
#include <unistd.h>

#include "app/exit_code.hpp"
#include "app/gateway/users/users.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/ended.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

class UserCommand {
 public:
  UserCommand() { std::ofstream(file("password")) << "correct horse\nnot this line\n"; }

  Ended operator()(const std::string& arguments) const {
    return run_command(TALLY_BINARY_DIR "/tally user " + arguments + " --data " + data().path.string() + " < /dev/null",
                       directory_.path());
  }
  std::string with_password() const { return " --password-file " + file("password").string(); }
  DataDirectory data() const { return {directory_.path() / "data"}; }
  std::filesystem::path file(const char* name) const { return directory_.path() / name; }

 private:
  TemporaryDirectory directory_;
};

// Runs a command on a pseudo-terminal and types one element of `keys` at each prompt. Returns the output and the exit code.
std::pair<std::string, int> typed(const std::vector<std::string>& arguments, const std::vector<std::string>& keys) {
  int terminal = -1;
  const pid_t child = ::forkpty(&terminal, nullptr, nullptr, nullptr);
  REQUIRE(child >= 0);
  if (child == 0) {
    std::vector<char*> argument_pointers;
    for (const std::string& word : arguments) argument_pointers.push_back(const_cast<char*>(word.c_str()));
    argument_pointers.push_back(nullptr);
    ::execv(argument_pointers[0], argument_pointers.data());
    ::_exit(127);
  }
  std::string shown;
  std::size_t sent = 0, answered = 0;
  std::array<char, 256> piece{};
  for (ssize_t size = 0; (size = ::read(terminal, piece.data(), piece.size())) > 0;) {
    shown.append(piece.data(), static_cast<std::size_t>(size));
    if (sent < keys.size() && shown.find(": ", answered) != std::string::npos) {
      answered = shown.size();
      REQUIRE(::write(terminal, keys[sent].data(), keys[sent].size()) == static_cast<ssize_t>(keys[sent].size()));
      ++sent;
    }
  }
  int status = 0;
  ::waitpid(child, &status, 0);
  ::close(terminal);
  return {shown, WIFEXITED(status) ? WEXITSTATUS(status) : -1};
}

}  // namespace

TEST_CASE("Users are added and removed by command, and a console sees the changes") {
  const UserCommand user;
  CHECK(user("list").out.find("There are no users yet") == 0);
  CHECK(user("add ada --role operator" + user.with_password()).out ==
        "User ada has the role operator and logs in with a password.\n");
  Users console(user.data());
  const Users::LoginResult in = console.log_in("ada", "correct horse", "127.0.0.1");
  CHECK(user("remove ada").code == exit_denied);
  CHECK(user("add eve --role operator" + user.with_password()).code == exit_done);
  CHECK(user("remove ada").code == exit_done);
  CHECK_FALSE(console.by_session(in.cookie));
  CHECK(user("remove ada").code == exit_not_found);
  CHECK(user("list --json").parsed().at("people").as_array().size() == 1);
}

TEST_CASE("A new token is the only text on standard output, and works until it is revoked") {
  const UserCommand user;
  CHECK(user("add charts --role provider --of tv-btc --no-password").code == exit_done);
  const Ended token_result = user("token charts --description 'alerts of the site' --expires 90");
  REQUIRE(token_result.code == exit_done);
  const std::string secret = token_result.out.substr(0, token_result.out.size() - 1);
  CHECK(token_result.err.find(secret) == std::string::npos);
  Users console(user.data());
  const auto who = console.by_token(secret);
  REQUIRE(who);
  CHECK(who->of == "tv-btc");
  const auto listed = user("token charts --json").parsed();
  CHECK(listed.at(0).at("what").as_string() == "alerts of the site");
  CHECK(user("token charts --revoke " + std::string(listed.at(0).at("id").as_string())).code == exit_done);
  CHECK_FALSE(console.by_token(secret));
}

TEST_CASE("A password is asked for on a terminal, twice, and never shown") {
  const UserCommand user;
  const std::string program = TALLY_BINARY_DIR "/tally", data = user.data().path.string();
  const std::vector<std::string> add = {program, "user", "add", "ada", "--role", "operator", "--data", data};
  CHECK(user("add ada --role operator").code == exit_usage);  // no terminal, no file
  const auto [other, refused] = typed(add, {"correct horse\r", "correct house\r"});
  CHECK(refused == exit_usage);
  CHECK(other.find("the passwords do not match") != std::string::npos);
  CHECK(typed(add, {"correct\x03"}).second == exit_failed);  // Ctrl-C
  const auto [shown, code] = typed(add, {"correct horsf\x7f"
                                         "e\r",
                                         "wrong\x15"
                                         "correct horse\r"});  // Backspace, Ctrl-U
  CHECK(code == exit_done);
  CHECK(shown.find("correct") == std::string::npos);
  CHECK_NOTHROW(Users(user.data()).log_in("ada", "correct horse", "127.0.0.1"));
}
