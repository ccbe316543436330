// The WebSocket and REST transport for Binance spot. One I/O thread delivers socket events to the protocol handler and performs
// the actions that it returns. Each WebSocket connection is identified by its link number.
#include "venues/binance_spot/connection.hpp"

#include <spdlog/spdlog.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <map>
#include <thread>

#include "venues/tls_client.hpp"

namespace tally::binance_spot {
namespace {

namespace asio = boost::asio;
namespace ssl = asio::ssl;
using asio::use_awaitable;
using std::chrono::milliseconds;
using tls_client::WebSocket;

constexpr auto handler_tick_interval = milliseconds(20);
constexpr auto socket_close_timeout = milliseconds(1'000);
constexpr std::int64_t rest_timeout_ms = 10'000;
constexpr std::size_t frame_bytes_max = 8'388'608, body_bytes_max = 33'554'432;  // exchangeInfo is the largest response

// The request target contains a signature, so error messages must not include it.
asio::awaitable<void> send_rest_request(asio::io_context& io, ssl::context& tls, const BinanceHosts& hosts,
                                        const HttpRequest& rest_request, std::int64_t timeout_ms, HttpAnswer& result) {
  try {
    const tls_client::Resource resource{hosts.rest_host, hosts.rest_port, rest_request.target, body_bytes_max};
    tls_client::Request request;
    request.method_string(rest_request.verb);
    if (!rest_request.key_name.empty()) request.set("X-MBX-APIKEY", rest_request.key_name);
    if (rest_request.verb == "POST") request.content_length(0);
    tls_client::Response response = co_await tls_client::send(io, tls, resource, request, timeout_ms);
    result.status = response.result_int();
    result.body = std::move(response.body());
    result.retry_after_s = tls_client::header_number(response, "Retry-After");
    result.weight_used = tls_client::header_number(response, "X-MBX-USED-WEIGHT-1M");
  } catch (const std::exception& error) {
    result.body = tls_client::error_text(error);
  }
}

}  // namespace

struct Connection::Runner {
  Runner(ProtocolHandler& protocol, const BinanceHosts& hosts_to_use, std::function<Time()> clock)
      : handler_(protocol), hosts_(hosts_to_use), now_(std::move(clock)), tls_(make_tls(hosts_to_use.ca_file)), timer_(io_) {
    asio::co_spawn(io_, run_timer(), asio::detached);
    thread_ = std::thread([this] { io_.run(); });
  }

  ~Runner() {
    asio::post(io_, [this] { stopping_ = true; });
    thread_.join();
  }

  void post(std::function<void(Time)> work) {
    asio::post(io_, [this, work = std::move(work)] {
      if (stopping_) return;
      log_exceptions([&] { work(now_()); });
      perform();
    });
  }

 private:
  asio::awaitable<void> run_timer() {
    while (!stopping_) {
      timer_.expires_after(handler_tick_interval);
      co_await timer_.async_wait(use_awaitable);
      if (stopping_) break;
      log_exceptions([&] { handler_.tick(now_()); });
      perform();
    }
    for (auto& [number, stream] : streams_) asio::co_spawn(io_, WebSocket::close(stream), asio::detached);
    const auto deadline = std::chrono::steady_clock::now() + socket_close_timeout;
    while (!streams_.empty() && std::chrono::steady_clock::now() < deadline) {
      timer_.expires_after(milliseconds(5));
      co_await timer_.async_wait(use_awaitable);
    }
    io_.stop();
  }

  // Logs exceptions, so that one failing callback does not stop the I/O thread.
  void log_exceptions(const std::function<void()>& work) {
    try {
      work();
    } catch (const std::exception& error) {
      spdlog::error("binance: {}", error.what());
    }
  }

  void perform() {
    for (Action& action : handler_.take_actions()) {
      if (auto* command = std::get_if<LinkCommand>(&action)) {
        perform(*command);
      } else if (auto* text = std::get_if<WriteText>(&action)) {
        const auto found = streams_.find(text->link);
        if (found == streams_.end()) continue;  // the ProtocolHandler is notified of the closed connection through lost()
        asio::co_spawn(io_, WebSocket::write(found->second, std::move(text->text)), asio::detached);
      } else {
        asio::co_spawn(io_, fetch_one(std::move(std::get<Fetch>(action))), asio::detached);
      }
    }
  }

  void perform(const LinkCommand& command) {
    if (command.kind == LinkCommand::Kind::open) {
      const auto stream = std::make_shared<WebSocket>(io_, tls_);
      streams_.emplace(command.link, stream);
      asio::co_spawn(io_, run_websocket(command.link, stream), asio::detached);
      return;
    }
    const auto found = streams_.find(command.link);
    if (found == streams_.end()) return;
    if (command.kind == LinkCommand::Kind::close)
      found->second->abort(command.why);
    else
      asio::co_spawn(io_, WebSocket::ping(found->second), asio::detached);
  }

  asio::awaitable<void> fetch_one(Fetch fetch_action) {
    HttpAnswer result;
    co_await send_rest_request(io_, tls_, hosts_, fetch_action.request, rest_timeout_ms, result);
    if (stopping_) co_return;
    log_exceptions([&] { handler_.fetched(fetch_action.id, result, now_()); });
    perform();
  }

  asio::awaitable<void> run_websocket(unsigned link, std::shared_ptr<WebSocket> stream) {
    const tls_client::Resource api{hosts_.api_host, hosts_.api_port, "/ws-api/v3", frame_bytes_max};
    WebSocket::Handlers on;
    on.opened = [this, link] {
      handler_.opened(link, now_());
      perform();
    };
    on.control_frame = [this, link] { handler_.heard(link, now_()); };
    on.message = [this, link](std::string_view text) {
      handler_.text(link, text, now_());
      perform();
    };
    const std::string why = co_await WebSocket::run(stream, api, on);
    streams_.erase(link);
    if (stopping_) co_return;
    spdlog::warn("binance: connection {} to {}:{} closed: {}", link, hosts_.api_host, hosts_.api_port, why);
    log_exceptions([&] { handler_.lost(link, why, now_()); });
    perform();
  }

  ProtocolHandler& handler_;
  const BinanceHosts hosts_;
  const std::function<Time()> now_;
  asio::io_context io_{1};
  ssl::context tls_;
  asio::steady_timer timer_;
  std::map<unsigned, std::shared_ptr<WebSocket>> streams_;
  bool stopping_ = false;  // accessed only on the I/O thread
  std::thread thread_;
};

Connection::Connection(ProtocolHandler& protocol, const BinanceHosts& hosts, std::function<Time()> now)
    : runner_(std::make_unique<Runner>(protocol, hosts, std::move(now))) {}
Connection::~Connection() = default;
void Connection::post(std::function<void(Time)> work) { runner_->post(std::move(work)); }

HttpAnswer fetch(const BinanceHosts& hosts, const HttpRequest& request, std::int64_t timeout_ms) {
  asio::io_context io(1);
  ssl::context tls = make_tls(hosts.ca_file);
  HttpAnswer result;
  asio::co_spawn(io, send_rest_request(io, tls, hosts, request, timeout_ms, result), asio::detached);
  io.run();
  return result;
}

}  // namespace tally::binance_spot
