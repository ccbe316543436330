// Tests that the server disconnects a WebSocket client that stops reading, and serves other clients meanwhile.
#include "app/gateway/http/http_server.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <thread>

#include "node/core/control/line_socket.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using std::chrono::steady_clock;

namespace {

// A WebSocket handler that ignores its input and never stops sending.
class Endless final : public WebSocketHandler {
 public:
  explicit Endless(std::atomic<int>& open) : open_(open) { ++open_; }
  ~Endless() override { --open_; }
  void on_message(std::string) override {}
  std::optional<std::string> next() override { return std::string(100'000, 'x'); }
  bool should_close() const override { return false; }

 private:
  std::atomic<int>& open_;
};

std::string raw_response_to(const LineSocket& socket, const std::string& text) {
  REQUIRE(::send(socket.fd(), text.data(), text.size(), MSG_NOSIGNAL) == static_cast<ssize_t>(text.size()));
  std::array<char, 256> piece{};
  const ssize_t size = ::read(socket.fd(), piece.data(), piece.size());
  return {piece.data(), size > 0 ? static_cast<std::size_t>(size) : 0};
}

}  // namespace

TEST_CASE("A WebSocket client that stops reading is disconnected, and blocks no other client") {
  std::atomic<int> open = 0;
  HttpServer::Bounds bounds;
  bounds.write_timeout_seconds = 3;
  const HttpServer server(
      "127.0.0.1:0", std::nullopt, bounds,
      [](const HttpRequest&, const HttpServer::Respond& respond) {
        respond({200, "text/plain", "here"});
      },
      [&open](const HttpRequest&, const HttpServer::Wake&) { return std::make_shared<Endless>(open); });
  const auto non_reader = LineSocket::connect_tcp(server.address(), 20);
  REQUIRE(non_reader);
  CHECK(raw_response_to(*non_reader,
                        "GET / HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                        "Sec-WebSocket-Key: dGFsbHlzdGlja3Rlc3QxMjM0\r\nSec-WebSocket-Version: 13\r\n\r\n")
            .find("101") != std::string::npos);
  CHECK(open == 1);
  const auto other = LineSocket::connect_tcp(server.address(), 20);
  REQUIRE(other);
  CHECK(raw_response_to(*other, "GET / HTTP/1.1\r\nHost: x\r\n\r\n").find("200 OK") != std::string::npos);
  CHECK(open == 1);  // the response came before the stalled client was disconnected
  const auto began = steady_clock::now();
  while (open > 0 && steady_clock::now() - began < std::chrono::seconds(30))
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  CHECK(open == 0);
}
