#include "venues/binance/connection.hpp"

#include <spdlog/spdlog.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>

#include "venues/tls_client.hpp"

namespace tally::binance {
namespace {

namespace asio = boost::asio;
namespace ssl = asio::ssl;
using asio::use_awaitable;
using std::chrono::milliseconds;
using tls_client::WebSocket;

constexpr auto tick_every = milliseconds(50);
constexpr auto close_within = milliseconds(1'000);

class Runner {
 public:
  Runner(Feed& feed, const Endpoints& endpoints, const Surroundings& around)
      : feed_(feed), endpoints_(endpoints), around_(around), tls_(make_tls(endpoints.ca_file)), timer_(io_) {}

  void run() {
    feed_.start(around_.now(), out_);
    perform();
    asio::co_spawn(io_, ticks(), asio::detached);
    io_.run();
  }

 private:
  asio::awaitable<void> ticks() {
    while (!around_.stop()) {
      timer_.expires_after(tick_every);
      co_await timer_.async_wait(use_awaitable);
      const Time now = around_.now();
      feed_.tick(now, out_);
      perform();
      if (around_.tick) around_.tick(now);
    }
    stopping_ = true;
    feed_.stop(around_.now(), out_);
    perform();
    if (session_) asio::co_spawn(io_, WebSocket::close(session_), asio::detached);
    timer_.expires_after(close_within);
    boost::system::error_code ignored;
    while (session_ && timer_.expiry() > std::chrono::steady_clock::now()) {
      asio::steady_timer soon(io_, milliseconds(5));
      co_await soon.async_wait(asio::redirect_error(use_awaitable, ignored));
    }
    io_.stop();
  }

  // Messages first: what is published is what led to the actions.
  void perform() {
    const Time now = around_.now();
    for (const Message& message : out_.messages) around_.publish(message, now);
    out_.messages.clear();
    for (const Action& action : std::exchange(out_.actions, {})) {
      if (std::holds_alternative<Connect>(action)) {
        session_ = std::make_shared<WebSocket>(io_, tls_);
        asio::co_spawn(io_, live(session_), asio::detached);
      } else if (const auto* close = std::get_if<Close>(&action)) {
        if (session_) session_->abort(close->why);
      } else if (std::holds_alternative<Ping>(action)) {
        if (session_) asio::co_spawn(io_, WebSocket::ping(session_), asio::detached);
      } else if (const auto* ask = std::get_if<AskSnapshot>(&action)) {
        asio::co_spawn(io_, snapshot(*ask), asio::detached);
      } else if (const auto* missing = std::get_if<AskMissing>(&action)) {
        asio::co_spawn(io_, fetch_missing(*missing), asio::detached);
      }
    }
  }

  asio::awaitable<void> live(std::shared_ptr<WebSocket> session) {
    const tls_client::Resource streams{endpoints_.stream_host, endpoints_.stream_port, stream_target(feed_.products()),
                                       feed_.rules().frame_bytes_max};
    WebSocket::Handlers on;
    on.opened = [this] {
      feed_.connected(around_.now(), out_);
      perform();
    };
    on.control_frame = [this] { feed_.heard(around_.now()); };
    on.message = [this](std::string_view text) {
      feed_.text(text, around_.now(), out_);
      perform();
    };
    const std::string why = co_await WebSocket::run(session, streams, on);
    if (session_ == session) session_.reset();
    if (stopping_) co_return;
    spdlog::warn("{}: connection to {}:{} lost: {}", feed_.venue().text(), endpoints_.stream_host, endpoints_.stream_port, why);
    feed_.lost(why, around_.now(), out_);
    perform();
  }

  struct Answer {
    unsigned status = 0;  // 0: none came
    std::string body;
    std::int64_t retry_after_s = 0;
  };

  asio::awaitable<void> snapshot(AskSnapshot ask) {
    Answer answer;
    co_await get(snapshot_target(feed_.products()[ask.product], feed_.rules().snapshot_levels), answer);
    const Time now = around_.now();
    if (answer.status == 200) feed_.snapshot(ask.request, answer.body, now, out_);
    else feed_.snapshot_failed(ask.request, answer.status, answer.retry_after_s, now);
    perform();
  }

  asio::awaitable<void> fetch_missing(AskMissing ask) {
    Answer answer;
    co_await get(ask.target, answer);
    const Time now = around_.now();
    if (answer.status == 200) feed_.missing(ask.request, answer.body, now, out_);
    else feed_.missing_failed(ask.request, answer.status, answer.retry_after_s, now, out_);
    perform();
  }

  asio::awaitable<void> get(std::string target, Answer& answer) {
    const tls_client::Resource resource{endpoints_.rest_host, endpoints_.rest_port, target, feed_.rules().snapshot_bytes_max};
    tls_client::Request request;
    request.method_string("GET");
    std::string why;
    try {
      tls_client::Response response = co_await tls_client::send(io_, tls_, resource, request, feed_.rules().snapshot_within_ms);
      answer = {response.result_int(), std::move(response.body()), tls_client::header_number(response, "Retry-After")};
    } catch (const std::exception& error) {
      why = tls_client::error_text(error);
    }
    if (answer.status == 200) co_return;
    if (why.empty()) why = "HTTP " + std::to_string(answer.status);
    spdlog::warn("{}: request {} failed: {}", feed_.venue().text(), target, why);
  }

  Feed& feed_;
  const Endpoints endpoints_;
  const Surroundings& around_;
  asio::io_context io_{1};
  ssl::context tls_;
  asio::steady_timer timer_;
  std::shared_ptr<WebSocket> session_;
  bool stopping_ = false;
  Output out_;
};

}  // namespace

void run_feed(Feed& feed, const Endpoints& endpoints, const Surroundings& around) { Runner(feed, endpoints, around).run(); }

}  // namespace tally::binance
