#include "app/free_address.hpp"

#include <mutex>
#include <random>
#include <set>

#include "app/exit_code.hpp"
#include "node/control/line_socket.hpp"

namespace tally {

std::string free_address() {
  static std::mutex mutex;
  static std::minstd_rand random{std::random_device{}()};
  static std::set<std::string> given;
  std::lock_guard lock(mutex);
  for (int tries = 0; tries < 100; ++tries) {
    const std::string address = "127.0.0.1:" + std::to_string(20'000 + random() % 12'000);
    if (given.contains(address)) continue;
    try {
      LineSocket::listen_tcp(address);
      given.insert(address);
      return address;
    } catch (const SocketError&) {  // somebody has it
    }
  }
  throw CommandFailed(exit_failed, "cannot find a free local port between 20000 and 32000. Stop programs that use these ports "
                      "and try again.");
}

}  // namespace tally
