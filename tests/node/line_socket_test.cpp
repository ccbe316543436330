// Tests of LineSocket's host name resolution and access restrictions. Only local names are resolved.
#include "node/core/control/line_socket.hpp"

#include <sys/socket.h>
#include <sys/stat.h>

#include <thread>

#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

std::string port_in(const LineSocket& listener) {
  const std::string address = listener.local_address();
  return address.substr(address.rfind(':') + 1);
}

}  // namespace

TEST_CASE("localhost and 127.0.0.1 are interchangeable for listening and connecting") {
  const LineSocket by_name = LineSocket::listen_tcp("localhost:0");
  CHECK(by_name.local_address().starts_with("127.0.0.1:"));
  CHECK(LineSocket::connect_tcp("127.0.0.1:" + port_in(by_name), 5));
  // If localhost resolves to ::1 first, the client must try the next address.
  const LineSocket by_address = LineSocket::listen_tcp("127.0.0.1:0");
  CHECK(LineSocket::connect_tcp("localhost:" + port_in(by_address), 5));
}

TEST_CASE("An IP address is distinguished from a host name without a DNS lookup") {
  CHECK_FALSE(is_name("127.0.0.1:80"));
  CHECK_FALSE(is_name("[::1]:80"));
  CHECK(is_name("venue.lan:80"));
  CHECK(numeric_address("[::1]:80") == "[::1]:80");
  for (const char* text : {"nowhere", ":80", "a:", "a:99999", "a:b"}) CHECK_THROWS_AS(is_name(text), SocketError);
}

TEST_CASE("An unencrypted connection to a non-loopback address is refused") {
  CHECK_THROWS_WITH(LineSocket::connect_tcp("0.0.0.0:9", 1, true), ContainsSubstring("is not a loopback address"));
}

TEST_CASE("A Unix socket is private from its creation, without affecting files that other threads create") {
  TemporaryDirectory directory;
  std::atomic<bool> is_finished = false;
  std::atomic<int> closed = 0;
  std::thread other_thread([&] {
    for (int n = 0; !is_finished; ++n) {
      const auto created_path = directory.path() / std::to_string(n);
      std::filesystem::create_directory(created_path);
      struct stat status {};
      if (::stat(created_path.c_str(), &status) == 0 && (status.st_mode & 0100) == 0) ++closed;
    }
  });
  for (int n = 0; n < 500; ++n) {
    const LineSocket listener = LineSocket::listen(directory.path() / "node.sock");
    struct stat status {};
    REQUIRE(::stat((directory.path() / "node.sock").c_str(), &status) == 0);
    REQUIRE((status.st_mode & 0777) == 0600);
  }
  is_finished = true;
  other_thread.join();
  CHECK(closed == 0);
}
