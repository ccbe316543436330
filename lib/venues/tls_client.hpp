// A WebSocket client and an HTTP request over TLS, as coroutines on one thread. Internal: it includes Boost.Beast.
#pragma once

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <boost/beast/websocket.hpp>
#include <boost/beast/websocket/ssl.hpp>
#include <charconv>
#include <chrono>
#include <deque>
#include <functional>

#include "venues/secured_line.hpp"

namespace tally::tls_client {

namespace asio = boost::asio;
namespace beast = boost::beast;

inline constexpr const char* user_agent = "tallystick";

// The error message, without the source location that Boost adds.
inline std::string error_text(const std::exception& error) {
  const auto* system = dynamic_cast<const boost::system::system_error*>(&error);
  return system ? system->code().message() : error.what();
}

struct Resource {
  std::string host;
  std::uint16_t port;
  std::string target;
  std::size_t bytes_max;  // size limit for a WebSocket message or a response body
};

// One connection. Each operation keeps it alive until the operation has ended.
class WebSocket {
 public:
  using Pointer = std::shared_ptr<WebSocket>;

  struct Handlers {
    std::function<void()> opened;
    std::function<void()> control_frame;
    std::function<void(std::string_view)> message;
  };

  WebSocket(asio::io_context& io, asio::ssl::context& tls) : line_(io, tls), socket_(line_.stream) {}

  // Connects and reads until the connection ends or a handler throws. Returns the reason.
  static asio::awaitable<std::string> run(Pointer self, const Resource& resource, const Handlers& on) {
    try {
      co_await self->read(resource, on);
    } catch (const std::exception& error) {
      self->abort(error_text(error));
    }
    co_return self->end_reason_;
  }

  // Texts are written one at a time, in order.
  static asio::awaitable<void> write(Pointer self, std::string text) {
    self->unsent_.push_back(std::move(text));
    if (self->unsent_.size() > 1) co_return;
    boost::system::error_code error;
    for (; !error && !self->unsent_.empty(); self->unsent_.pop_front())
      co_await self->socket_.async_write(asio::buffer(self->unsent_.front()), asio::redirect_error(asio::use_awaitable, error));
    if (error) self->abort(error.message());
  }

  static asio::awaitable<void> ping(Pointer self) {
    if (std::exchange(self->pinging_, true)) co_return;
    boost::system::error_code ignored;  // the reader notices a broken connection
    co_await self->socket_.async_ping({}, asio::redirect_error(asio::use_awaitable, ignored));
    self->pinging_ = false;
  }

  static asio::awaitable<void> close(Pointer self) {
    if (!self->socket_.is_open()) {  // Beast aborts if a close overlaps the handshake
      self->abort("stopping");
      co_return;
    }
    boost::system::error_code ignored;
    co_await self->socket_.async_close(beast::websocket::close_code::normal, asio::redirect_error(asio::use_awaitable, ignored));
  }

  void abort(std::string reason) {
    if (end_reason_.empty()) end_reason_ = std::move(reason);
    line_.close();
  }

 private:
  asio::awaitable<void> read(const Resource& resource, const Handlers& on) {
    co_await open_line(line_, resource.host, resource.port);
    socket_.set_option(beast::websocket::stream_base::decorator(
        [](beast::websocket::request_type& request) { request.set(beast::http::field::user_agent, user_agent); }));
    socket_.read_message_max(resource.bytes_max);
    socket_.control_callback([notify = on.control_frame](beast::websocket::frame_type, beast::string_view) { notify(); });
    const std::string host = resource.host + ":" + std::to_string(resource.port);
    co_await socket_.async_handshake(host, resource.target, asio::use_awaitable);
    on.opened();
    for (beast::flat_buffer buffer; end_reason_.empty(); buffer.clear()) {
      co_await socket_.async_read(buffer, asio::use_awaitable);
      on.message({static_cast<const char*>(buffer.data().data()), buffer.size()});
    }
  }

  SecuredLine line_;
  beast::websocket::stream<SecuredLine::Stream&> socket_;
  std::deque<std::string> unsent_;  // the first one is being written
  bool pinging_ = false;
  std::string end_reason_;
};

using Request = beast::http::request<beast::http::empty_body>;
using Response = beast::http::response<beast::http::string_body>;

// Uses a connection of its own. `request` has the method and any extra headers. Throws if no response arrives in time.
inline asio::awaitable<Response> send(asio::io_context& io, asio::ssl::context& tls, const Resource& resource, Request& request,
                                      std::int64_t timeout_ms) {
  const auto line = std::make_shared<SecuredLine>(io, tls);
  asio::steady_timer deadline(io, std::chrono::milliseconds(timeout_ms));
  deadline.async_wait([line](const boost::system::error_code& cancelled) {
    if (!cancelled) line->close();
  });
  co_await open_line(*line, resource.host, resource.port);
  request.target(resource.target);
  request.set(beast::http::field::host, resource.host);
  request.set(beast::http::field::user_agent, user_agent);
  co_await beast::http::async_write(line->stream, request, asio::use_awaitable);
  beast::http::response_parser<beast::http::string_body> parser;
  parser.body_limit(resource.bytes_max);
  beast::flat_buffer buffer;
  co_await beast::http::async_read(line->stream, buffer, parser, asio::use_awaitable);
  co_return parser.release();
}

// 0 if the header is missing or is not a number.
inline std::int64_t header_number(const Response& response, const char* name) {
  const beast::string_view text = response[name];
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

}  // namespace tally::tls_client
