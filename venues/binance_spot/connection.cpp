#include "venues/binance_spot/connection.hpp"

#include <spdlog/spdlog.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>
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
#include <map>
#include <thread>

#include "venues/secured_line.hpp"

namespace tally::binance_spot {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http_ns = beast::http;
namespace ssl = asio::ssl;
namespace websocket = beast::websocket;
using asio::use_awaitable;
using std::chrono::milliseconds;

constexpr auto tick_every = milliseconds(20);
constexpr auto close_within = milliseconds(1'000);
constexpr std::int64_t fetch_within_ms = 10'000;
constexpr std::size_t frame_bytes_max = 8'388'608, body_bytes_max = 33'554'432;  // exchangeInfo is the longest
constexpr const char* user_agent = "tallystick";

std::int64_t number_of(beast::string_view text) {
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

using Parser = http_ns::response_parser<http_ns::string_body>;

asio::awaitable<void> exchange(asio::io_context& io, ssl::context& tls, const BinanceHosts& hosts, const HttpRequest& asked,
                               std::int64_t within_ms, Parser& answer) {
  const auto line = std::make_shared<SecuredLine>(io, tls);
  asio::steady_timer deadline(io, milliseconds(within_ms));
  deadline.async_wait([line](const boost::system::error_code& called_off) {
    if (!called_off) line->close();
  });
  co_await open_line(*line, hosts.rest_host, hosts.rest_port);
  http_ns::request<http_ns::empty_body> request{http_ns::string_to_verb(asked.verb), asked.target, 11};
  request.set(http_ns::field::host, hosts.rest_host);
  request.set(http_ns::field::user_agent, user_agent);
  if (!asked.key_name.empty()) request.set("X-MBX-APIKEY", asked.key_name);
  if (asked.verb == "POST") request.set(http_ns::field::content_length, "0");
  co_await http_ns::async_write(line->stream, request, use_awaitable);
  answer.body_limit(body_bytes_max);
  beast::flat_buffer buffer;
  co_await http_ns::async_read(line->stream, buffer, answer, use_awaitable);
}

// The target is signed: an error must not quote it.
asio::awaitable<void> ask(asio::io_context& io, ssl::context& tls, const BinanceHosts& hosts, const HttpRequest& asked,
                          std::int64_t within_ms, HttpAnswer& answer) {
  Parser parser;
  try {
    co_await exchange(io, tls, hosts, asked, within_ms, parser);
    auto& response = parser.get();
    answer.status = response.result_int();
    answer.body = std::move(response.body());
    answer.retry_after_s = number_of(response[http_ns::field::retry_after]);
    answer.weight_used = number_of(response["X-MBX-USED-WEIGHT-1M"]);
  } catch (const boost::system::system_error& error) {
    answer.body = error.code().message();
  } catch (const std::exception& error) {
    answer.body = error.what();
  }
}

// One connection to the WebSocket API. One write at a time, in order.
struct Stream {
  Stream(asio::io_context& io, ssl::context& tls) : line(io, tls), socket(line.stream) {}

  void give_up(std::string reason) {
    if (why.empty()) why = std::move(reason);
    line.close();
  }

  SecuredLine line;
  websocket::stream<SecuredLine::Stream&> socket;
  std::deque<std::string> to_write;
  bool writing = false;
  bool pinging = false;
  std::string why;  // it is given up
};

}  // namespace

struct Connection::Runner {
  Runner(Speaker& speaker, const BinanceHosts& used, std::function<Time()> clock)
      : speaker_(speaker), hosts_(used), now_(std::move(clock)), tls_(make_tls(used.ca_file)), timer_(io_) {
    asio::co_spawn(io_, ticks(), asio::detached);
    thread_ = std::thread([this] { io_.run(); });
  }

  ~Runner() {
    asio::post(io_, [this] { stopping_ = true; });
    thread_.join();
  }

  void post(std::function<void(Time)> work) {
    asio::post(io_, [this, work = std::move(work)] {
      if (stopping_) return;
      guarded([&] { work(now_()); });
      perform();
    });
  }

 private:
  asio::awaitable<void> ticks() {
    while (!stopping_) {
      timer_.expires_after(tick_every);
      co_await timer_.async_wait(use_awaitable);
      if (stopping_) break;
      guarded([&] { speaker_.tick(now_()); });
      perform();
    }
    for (auto& [number, stream] : streams_) asio::co_spawn(io_, say_goodbye(stream), asio::detached);
    const auto patience = std::chrono::steady_clock::now() + close_within;
    while (!streams_.empty() && std::chrono::steady_clock::now() < patience) {
      timer_.expires_after(milliseconds(5));
      co_await timer_.async_wait(use_awaitable);
    }
    io_.stop();
  }

  // One thing that fails must not end the others.
  void guarded(const std::function<void()>& work) {
    try {
      work();
    } catch (const std::exception& error) {
      spdlog::error("binance: {}", error.what());
    }
  }

  asio::awaitable<void> say_goodbye(std::shared_ptr<Stream> stream) {
    if (!stream->socket.is_open()) {  // Beast aborts if a close overlaps the handshake
      stream->give_up("stopping");
      co_return;
    }
    boost::system::error_code ignored;
    co_await stream->socket.async_close(websocket::close_code::normal, asio::redirect_error(use_awaitable, ignored));
  }

  void perform() {
    for (Action& action : speaker_.take_actions()) {
      if (auto* order = std::get_if<LinkOrder>(&action)) {
        perform(*order);
      } else if (auto* text = std::get_if<WriteText>(&action)) {
        const auto found = streams_.find(text->link);
        if (found == streams_.end()) continue;  // the speaker hears of its end
        found->second->to_write.push_back(std::move(text->text));
        if (!std::exchange(found->second->writing, true)) asio::co_spawn(io_, write(found->second), asio::detached);
      } else {
        asio::co_spawn(io_, fetch_one(std::move(std::get<Fetch>(action))), asio::detached);
      }
    }
  }

  void perform(const LinkOrder& order) {
    if (order.kind == LinkOrder::Kind::open) {
      const auto stream = std::make_shared<Stream>(io_, tls_);
      streams_.emplace(order.link, stream);
      asio::co_spawn(io_, live(order.link, stream), asio::detached);
      return;
    }
    const auto found = streams_.find(order.link);
    if (found == streams_.end()) return;
    if (order.kind == LinkOrder::Kind::close)
      found->second->give_up(order.why);
    else if (!std::exchange(found->second->pinging, true))
      asio::co_spawn(io_, ping(found->second), asio::detached);
  }

  asio::awaitable<void> ping(std::shared_ptr<Stream> stream) {
    boost::system::error_code ignored;  // a broken connection is noticed by who reads
    co_await stream->socket.async_ping({}, asio::redirect_error(use_awaitable, ignored));
    stream->pinging = false;
  }

  asio::awaitable<void> write(std::shared_ptr<Stream> stream) {
    boost::system::error_code error;
    while (!error && !stream->to_write.empty()) {
      const std::string text = std::move(stream->to_write.front());
      stream->to_write.pop_front();
      co_await stream->socket.async_write(asio::buffer(text), asio::redirect_error(use_awaitable, error));
    }
    stream->writing = false;
    if (error) stream->give_up(error.message());
  }

  asio::awaitable<void> fetch_one(Fetch wanted) {
    HttpAnswer answer;
    co_await ask(io_, tls_, hosts_, wanted.request, fetch_within_ms, answer);
    if (stopping_) co_return;
    guarded([&] { speaker_.fetched(wanted.id, answer, now_()); });
    perform();
  }

  asio::awaitable<void> live(unsigned link, std::shared_ptr<Stream> stream) {
    std::string why;
    try {
      co_await converse(link, *stream);
    } catch (const boost::system::system_error& error) {
      why = error.code().message();
    } catch (const std::exception& error) {
      why = error.what();
    }
    if (!stream->why.empty()) why = stream->why;
    streams_.erase(link);
    if (stopping_) co_return;
    spdlog::warn("binance: connection {} to {}:{} closed: {}", link, hosts_.api_host, hosts_.api_port, why);
    guarded([&] { speaker_.lost(link, why, now_()); });
    perform();
  }

  asio::awaitable<void> converse(unsigned link, Stream& stream) {
    co_await open_line(stream.line, hosts_.api_host, hosts_.api_port);
    auto& socket = stream.socket;
    socket.set_option(websocket::stream_base::decorator(
        [](websocket::request_type& request) { request.set(http_ns::field::user_agent, user_agent); }));
    socket.read_message_max(frame_bytes_max);
    socket.control_callback([this, link](websocket::frame_type, beast::string_view) { speaker_.heard(link, now_()); });
    const std::string host = hosts_.api_host + ":" + std::to_string(hosts_.api_port);
    co_await socket.async_handshake(host, "/ws-api/v3", use_awaitable);
    speaker_.opened(link, now_());
    perform();
    beast::flat_buffer buffer;
    while (stream.why.empty()) {
      co_await socket.async_read(buffer, use_awaitable);
      const auto bytes = buffer.data();
      speaker_.text(link, {static_cast<const char*>(bytes.data()), bytes.size()}, now_());
      buffer.consume(buffer.size());
      perform();
    }
  }

  Speaker& speaker_;
  const BinanceHosts hosts_;
  const std::function<Time()> now_;
  asio::io_context io_{1};
  ssl::context tls_;
  asio::steady_timer timer_;
  std::map<unsigned, std::shared_ptr<Stream>> streams_;
  bool stopping_ = false;  // on the thread alone
  std::thread thread_;
};

Connection::Connection(Speaker& speaker, const BinanceHosts& hosts, std::function<Time()> now)
    : runner_(std::make_unique<Runner>(speaker, hosts, std::move(now))) {}
Connection::~Connection() = default;
void Connection::post(std::function<void(Time)> work) { runner_->post(std::move(work)); }

HttpAnswer fetch(const BinanceHosts& hosts, const HttpRequest& request, std::int64_t within_ms) {
  asio::io_context io(1);
  ssl::context tls = make_tls(hosts.ca_file);
  HttpAnswer answer;
  asio::co_spawn(io, ask(io, tls, hosts, request, within_ms, answer), asio::detached);
  io.run();
  return answer;
}

}  // namespace tally::binance_spot
