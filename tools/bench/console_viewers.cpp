// Benchmark of the signal-to-order latency with and without 200 console viewers, measured alternately in one run. The node runs
// in this process. The console and the viewers are separate processes on the same machine.
//
// Goal: at most 1.05 times the latency without viewers.
//
// usage: bench_console_viewers [viewers turns]; build tally first
#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <array>
#include <boost/json.hpp>
#include <csignal>
#include <thread>

#include "tools/bench/account.hpp"
#include "app/gateway/users/users.hpp"
#include "node/core/control/control_server.hpp"
#include "node/operations/journal_operations.hpp"
#include "node/core/control/line_socket.hpp"
#include "persistence/rocksdb_journal.hpp"

using namespace tally;
using bench::median;
using bench::seconds_now;

namespace {

constexpr int signals_per_turn = 200;

// A client's WebSocket text frame, with a mask of zero.
std::string frame(const std::string& text) {
  std::string out{'\x81'};
  out += static_cast<char>(0x80 | 126);
  out += static_cast<char>(text.size() >> 8);
  out += static_cast<char>(text.size() & 255);
  return out + std::string(4, '\0') + text;
}

LineSocket viewer(const std::string& address, const std::string& token) {
  auto socket = LineSocket::connect_tcp(address, 5);
  if (!socket) std::exit(1);
  std::string hello = "GET /v1/stream HTTP/1.1\r\nHost: " + address +
                      "\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Key: dGFsbHlzdGlja2JlbmNoMTIz\r\n"
                      "Sec-WebSocket-Version: 13\r\nAuthorization: Bearer " +
                      token + "\r\n\r\n";
  hello += frame(
      R"({"watch":[{"id":1,"path":"/v1/accounts/bench"},{"id":2,"path":"/v1/accounts/bench/orders"},{"id":3,"path":"/v1/accounts/bench/investors"}]})");
  if (::send(socket->fd(), hello.data(), hello.size(), MSG_NOSIGNAL) < 0) std::exit(1);
  return std::move(*socket);
}

// Connects `count` viewers, prints "ready", and then discards their input until the process is terminated.
int watch(const std::string& address, const std::string& token, int count) {
  std::vector<LineSocket> sockets;
  std::vector<pollfd> ready;
  for (int i = 0; i < count; ++i) {
    sockets.push_back(viewer(address, token));
    ready.push_back({sockets.back().fd(), POLLIN, 0});
  }
  std::printf("ready\n");
  std::fflush(stdout);
  std::array<char, 65'536> piece{};
  for (;;) {
    ::poll(ready.data(), ready.size(), -1);
    for (const pollfd& one : ready)
      if (one.revents != 0 && ::read(one.fd, piece.data(), piece.size()) <= 0) return 1;
  }
}

// A child process. The constructor waits for the first output line that contains `word`, and stores it in `line`.
class Child {
 public:
  Child(std::vector<std::string> arguments, const std::string& word) {
    std::array<int, 2> pipe{};
    if (::pipe(pipe.data()) != 0) std::abort();
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, pipe[1], STDOUT_FILENO);
    posix_spawn_file_actions_addclose(&actions, pipe[0]);
    std::vector<char*> argument_pointers;
    for (std::string& argument : arguments) argument_pointers.push_back(argument.data());
    argument_pointers.push_back(nullptr);
    if (::posix_spawn(&pid_, argument_pointers[0], &actions, nullptr, argument_pointers.data(), environ) != 0) std::abort();
    posix_spawn_file_actions_destroy(&actions);
    ::close(pipe[1]);
    output_ = ::fdopen(pipe[0], "r");
    std::array<char, 4'096> read{};
    while (line.find(word) == std::string::npos) {
      if (!std::fgets(read.data(), read.size(), output_)) {
        std::fprintf(stderr, "%s said nothing of '%s'\n", argument_pointers[0], word.c_str());
        std::exit(1);
      }
      line = read.data();
    }
  }
  ~Child() {
    ::kill(pid_, SIGTERM);
    ::waitpid(pid_, nullptr, 0);
    ::fclose(output_);
  }
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  std::string line;

 private:
  pid_t pid_ = 0;
  FILE* output_ = nullptr;
};

std::vector<double> measure_latencies(bench::Account& account, int& round) {
  std::vector<double> times;
  for (int i = 0; i < signals_per_turn; ++i) {
    const double began = seconds_now();
    account.signal(round++);
    times.push_back(account.wire.arrived_at - began);
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return times;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc == 5 && std::string(argv[1]) == "watch") return watch(argv[2], argv[3], std::atoi(argv[4]));
  const int viewers = argc > 2 ? std::atoi(argv[1]) : 200, turns = argc > 2 ? std::atoi(argv[2]) : 5;
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe");
  bench::BenchDirectory directory;
  const DataDirectory data{directory.path()};
  std::string token;
  {
    Users users(data);
    users.add("bench", Role::operator_, "", "for this run alone", "bench");
    token = users.make_token("bench", {.what = "bench"}, "bench").secret;
  }
  auto journal = std::make_shared<RocksDbJournal>(directory.path() / "journal");
  bench::Account account(journal);
  account.configure();
  account.subscribe(20);
  ControlServer::Operations operations;
  add_journal_operations(operations, *journal);
  operations["ping"] = [](const boost::json::object&) {
    return boost::json::object{{"accounts", boost::json::array{"bench"}}, {"account", "bench"}, {"venue", ""}};
  };
  const ControlServer control(data.socket(), std::move(operations));
  const Child console(
      {(self.parent_path() / "tally").string(), "console", "--data", data.path.string(), "--listen", "127.0.0.1:0"}, "http://");
  const std::size_t at = console.line.find("http://") + 7;
  const std::string address = console.line.substr(at, console.line.find('/', at) - at);
  std::vector<double> alone, watched;
  int round = 0;
  measure_latencies(account, round);  // warm-up
  for (int i = 0; i < turns; ++i) {
    for (const double time : measure_latencies(account, round)) alone.push_back(time);
    const Child crowd({self.string(), "watch", address, token, std::to_string(viewers)}, "ready");
    std::this_thread::sleep_for(std::chrono::seconds(1));
    for (const double time : measure_latencies(account, round)) watched.push_back(time);
  }
  std::printf("signal -> order: p50 %.3f ms alone, %.3f ms with %d viewers, ratio %.3f (goal <= 1.05)\n", median(alone) * 1e3,
              median(watched) * 1e3, viewers, median(watched) / median(alone));
}
