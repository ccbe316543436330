// Names, and the addresses that they stand for. This machine's own names are all that is asked for.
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

TEST_CASE("Who listens on localhost is reached at 127.0.0.1, and who listens there by the name") {
  const LineSocket by_name = LineSocket::listen_tcp("localhost:0");
  CHECK(by_name.local_address().starts_with("127.0.0.1:"));
  CHECK(LineSocket::connect_tcp("127.0.0.1:" + port_in(by_name), 5));
  const LineSocket by_address = LineSocket::listen_tcp("127.0.0.1:0");  // where ::1 stands first, nobody answers there
  CHECK(LineSocket::connect_tcp("localhost:" + port_in(by_address), 5));
}

TEST_CASE("An address is told from a name without asking anybody") {
  CHECK_FALSE(is_name("127.0.0.1:80"));
  CHECK_FALSE(is_name("[::1]:80"));
  CHECK(is_name("venue.lan:80"));
  CHECK(numeric_address("[::1]:80") == "[::1]:80");
  for (const char* text : {"nowhere", ":80", "a:", "a:99999", "a:b"}) CHECK_THROWS_AS(is_name(text), SocketError);
}

TEST_CASE("What is not encrypted does not leave this machine") {
  CHECK_THROWS_WITH(LineSocket::connect_tcp("0.0.0.0:9", 1, true), ContainsSubstring("is not a loopback address"));
}

TEST_CASE("A socket is closed to others from the moment that it is there, whatever other threads make meanwhile") {
  TemporaryDirectory directory;
  std::atomic<bool> over = false;
  std::atomic<int> closed = 0;
  std::thread beside([&] {
    for (int n = 0; !over; ++n) {
      const auto made = directory.path() / std::to_string(n);
      std::filesystem::create_directory(made);
      struct stat status {};
      if (::stat(made.c_str(), &status) == 0 && (status.st_mode & 0100) == 0) ++closed;
    }
  });
  for (int n = 0; n < 500; ++n) {
    const LineSocket listener = LineSocket::listen(directory.path() / "node.sock");
    struct stat status {};
    REQUIRE(::stat((directory.path() / "node.sock").c_str(), &status) == 0);
    REQUIRE((status.st_mode & 0777) == 0600);
  }
  over = true;
  beside.join();
  CHECK(closed == 0);
}
