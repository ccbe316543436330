// A TLS server on 127.0.0.1 that exposes the mock Binance venue's WebSocket and REST APIs to tests.
#include "tests/lib/binance_spot/server.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <boost/beast/websocket.hpp>
#include <boost/beast/websocket/ssl.hpp>
#include <chrono>
#include <deque>
#include <thread>

namespace tally::test {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = beast::http;
namespace ssl = asio::ssl;
namespace websocket = beast::websocket;
using asio::use_awaitable;
using asio::ip::tcp;
using TlsStream = ssl::stream<tcp::socket>;

namespace {

std::int64_t wall_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch()).count();
}

struct Client {
  Client(tcp::socket&& socket, ssl::context& tls) : stream(std::move(socket), tls), web(stream) {}
  void close() {
    boost::system::error_code ignored;
    stream.next_layer().close(ignored);
  }
  TlsStream stream;
  websocket::stream<TlsStream&> web;
  std::deque<OutgoingFrame> to_write;
  bool writing = false;
};

// The first half of a text frame of 126 to 65535 bytes, as a server writes it.
std::string half_frame(const std::string& text) {
  const std::string head{'\x81', '\x7E', static_cast<char>(text.size() >> 8 & 0xFF), static_cast<char>(text.size() & 0xFF)};
  return head + text.substr(0, text.size() / 2);
}

}  // namespace

struct SpotServer::State {
  State(const HostCertificate& certificate, SpotVenue& served) : venue(served), tls(ssl::context::tls_server) {
    tls.use_certificate(asio::buffer(certificate.certificate), ssl::context::pem);
    tls.use_private_key(asio::buffer(certificate.key), ssl::context::pem);
    asio::co_spawn(io, accept(), asio::detached);
    asio::co_spawn(io, deliver(), asio::detached);
    thread = std::thread([this] { io.run(); });
  }
  ~State() {
    asio::post(io, [this] { io.stop(); });
    thread.join();
  }

  asio::awaitable<void> accept() {
    for (;;) {
      auto client = std::make_shared<Client>(co_await acceptor.async_accept(use_awaitable), tls);
      asio::co_spawn(io, serve(client), asio::detached);
    }
  }

  asio::awaitable<void> serve(std::shared_ptr<Client> client) {
    unsigned number = 0;
    try {
      co_await client->stream.async_handshake(ssl::stream_base::server, use_awaitable);
      beast::flat_buffer buffer;
      http::request<http::string_body> request;
      co_await http::async_read(client->stream, buffer, request, use_awaitable);
      if (!websocket::is_upgrade(request)) {
        co_await serve_rest_request(*client, request);
        co_return;
      }
      co_await client->web.async_accept(request, use_awaitable);
      if (!venue.connected(connections + 1)) co_return;
      number = ++connections;
      clients[number] = client;
      for (;;) {
        buffer.consume(buffer.size());
        co_await client->web.async_read(buffer, use_awaitable);
        venue.receive(number, beast::buffers_to_string(buffer.data()), wall_ms());
      }
    } catch (const std::exception&) {  // the client has disconnected
    }
    if (number == 0) co_return;
    clients.erase(number);
    venue.on_disconnect(number);
  }

  asio::awaitable<void> serve_rest_request(Client& client, const http::request<http::string_body>& request) {
    const VenueHttpResponse venue_response = venue.http(std::string(request.method_string()), std::string(request.target()),
                                                        std::string(request["X-MBX-APIKEY"]), wall_ms());
    http::response<http::string_body> response{static_cast<http::status>(venue_response.status), 11};
    for (const auto& [name, value] : venue_response.headers) response.set(name, value);
    response.body() = venue_response.body;
    response.prepare_payload();
    co_await http::async_write(client.stream, response, use_awaitable);
  }

  asio::awaitable<void> deliver() {
    asio::steady_timer timer(io);
    for (;;) {
      timer.expires_after(std::chrono::milliseconds(2));
      co_await timer.async_wait(use_awaitable);
      for (OutgoingFrame& text : venue.due(wall_ms())) {
        const auto found = clients.find(text.connection);
        if (found == clients.end()) continue;
        found->second->to_write.push_back(std::move(text));
        if (!std::exchange(found->second->writing, true)) asio::co_spawn(io, write(found->second), asio::detached);
      }
    }
  }

  asio::awaitable<void> write(std::shared_ptr<Client> client) {
    boost::system::error_code error;
    while (!error && !client->to_write.empty()) {
      const OutgoingFrame text = std::move(client->to_write.front());
      client->to_write.pop_front();
      const std::string half = text.half ? half_frame(text.text) : std::string();
      if (text.half)
        co_await asio::async_write(client->stream, asio::buffer(half), asio::redirect_error(use_awaitable, error));
      else if (!text.end)
        co_await client->web.async_write(asio::buffer(text.text), asio::redirect_error(use_awaitable, error));
      if (text.half || text.end) client->close();
    }
    client->writing = false;
  }

  SpotVenue& venue;
  asio::io_context io{1};
  ssl::context tls;
  tcp::acceptor acceptor{io, tcp::endpoint(asio::ip::make_address("127.0.0.1"), 0)};
  std::map<unsigned, std::shared_ptr<Client>> clients;
  unsigned connections = 0;
  std::thread thread;
};

SpotServer::SpotServer(const HostCertificate& certificate, SpotVenue& venue)
    : state_(std::make_unique<State>(certificate, venue)) {}
SpotServer::~SpotServer() = default;
std::uint16_t SpotServer::port() const { return state_->acceptor.local_endpoint().port(); }

}  // namespace tally::test
