// An HTTP/1.1 and WebSocket server on Boost.Beast, with optional TLS. An optional second listener serves the reverse proxy.
#ifdef __clang__  // with concepts, clang finds two async_teardown overloads for the ssl_stream of Boost 1.81
#define BOOST_ASIO_DISABLE_CONCEPTS
#endif

#include "app/gateway/http/http_server.hpp"

#include <spdlog/spdlog.h>
#include <zlib.h>

#include <atomic>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <boost/beast/websocket.hpp>
#include <future>
#include <thread>

#include "app/gateway/http/server_stream.hpp"
#include "node/core/control/line_socket.hpp"

namespace tally {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = beast::http;
namespace websocket = beast::websocket;
using tcp = asio::ip::tcp;
using boost::system::error_code;

constexpr std::size_t compression_bytes_min = 1'024;

std::string gzipped(const std::string& text) {
  z_stream stream{};
  if (deflateInit2(&stream, 6, Z_DEFLATED, 15 + 16, 8, Z_DEFAULT_STRATEGY) != Z_OK) return {};
  std::string out(deflateBound(&stream, text.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));  // NOLINT: zlib reads it only
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  const bool complete = deflate(&stream, Z_FINISH) == Z_STREAM_END;
  out.resize(stream.total_out);
  deflateEnd(&stream);
  return complete ? out : std::string();
}

using Message = http::request<http::string_body>;

// Returns an empty string if the header is missing or repeated, because a repeated header is ambiguous.
std::string single_http_header(const Message& message, std::string_view name) {
  const auto [first, last] = message.equal_range(name);
  return std::distance(first, last) == 1 ? std::string(first->value()) : std::string();
}

HttpRequest request_of(Message message, const tcp::endpoint& peer, bool secure, bool via_proxy_listener) {
  HttpRequest request;
  request.via_proxy_listener = via_proxy_listener;
  request.method = message.method_string();
  const std::string target(message.target());
  const std::size_t mark = target.find('?');
  request.path = target.substr(0, mark);
  if (mark != std::string::npos) request.query = target.substr(mark + 1);
  request.peer = peer.address().to_string();
  request.from_loopback = peer.address().is_loopback();
  request.secure = secure;
  request.accepts_gzip = single_http_header(message, "Accept-Encoding").find("gzip") != std::string::npos;
  request.host = single_http_header(message, "Host");
  request.origin = single_http_header(message, "Origin");
  request.cookie = single_http_header(message, "Cookie");
  request.authorization = single_http_header(message, "Authorization");
  request.content_type = single_http_header(message, "Content-Type");
  request.idempotency_key = single_http_header(message, "Idempotency-Key");
  for (auto [header, end] = message.equal_range("X-Forwarded-For"); header != end; ++header) {
    const std::string addresses(header->value());
    request.forwarded_for = addresses.substr(addresses.find_last_of(", ") + 1);
  }
  request.proxy_secret = single_http_header(message, "Tally-Proxy");
  for (const char* name : {"X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP", "Forwarded", "Via"})
    request.is_forwarded = request.is_forwarded || message.count(name) > 0;
  request.body = std::move(message.body());
  return request;
}

http::response<http::string_body> response_of(HttpAnswer answer, unsigned version, bool keep_alive, bool head,
                                              bool accepts_gzip) {
  http::response<http::string_body> response{http::int_to_status(static_cast<unsigned>(answer.status)), version};
  response.set(http::field::content_type, answer.type);
  for (const auto& [name, value] : answer.headers) response.set(name, value);
  if (accepts_gzip && answer.body.size() >= compression_bytes_min) {
    if (std::string compressed = gzipped(answer.body); !compressed.empty()) {
      answer.body = std::move(compressed);
      response.set(http::field::content_encoding, "gzip");
    }
    response.set(http::field::vary, "Accept-Encoding");
  }
  response.keep_alive(keep_alive);
  response.body() = std::move(answer.body);
  response.prepare_payload();
  if (head) response.body().clear();
  return response;
}

// Everything that sessions share.
struct HttpServerContext {
  HttpServer::Bounds bounds;
  HttpServer::Answer answer;
  HttpServer::Upgrade upgrade;
  std::atomic<std::size_t> connections{0};
};

struct HttpConnectionSlot {
  explicit HttpConnectionSlot(HttpServerContext& server_context) : context_(server_context) { ++context_.connections; }
  ~HttpConnectionSlot() { --context_.connections; }
  HttpConnectionSlot(const HttpConnectionSlot&) = delete;
  HttpConnectionSlot& operator=(const HttpConnectionSlot&) = delete;

 private:
  HttpServerContext& context_;
};

// Wakes a WebSocket session from any thread. The callback runs on the server's thread.
struct WebSocketWaker {
  asio::any_io_executor executor;
  std::function<void()> on_wake{};  // accessed only on the server's thread

  static HttpServer::Wake wake(const std::shared_ptr<WebSocketWaker>& waker) {
    return [waker] {
      asio::post(waker->executor, [waker] {
        if (waker->on_wake) waker->on_wake();
      });
    };
  }
};

// A WebSocket connection. It reads continuously and writes the handler's messages one at a time.
class WebSocketSession : public std::enable_shared_from_this<WebSocketSession> {
 public:
  WebSocketSession(ServerStream stream, HttpServerContext& server_context, std::shared_ptr<HttpConnectionSlot> slot)
      : socket_(std::move(stream)), context_(server_context), slot_(std::move(slot)), write_timer_(socket_.get_executor()) {}

  void begin(const Message& message, std::shared_ptr<WebSocketHandler> handler, WebSocketWaker& waker) {
    auto timeout = websocket::stream_base::timeout::suggested(beast::role_type::server);
    timeout.idle_timeout = std::chrono::seconds(context_.bounds.idle_seconds);
    timeout.keep_alive_pings = true;
    socket_.set_option(timeout);
    websocket::permessage_deflate deflate;
    deflate.server_enable = true;
    deflate.server_max_window_bits = 12;
    deflate.memLevel = 5;
    deflate.msg_size_threshold = compression_bytes_min;
    socket_.set_option(deflate);
    socket_.read_message_max(context_.bounds.text_max);
    waker.on_wake = [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->write();
    };
    handler_ = std::move(handler);
    socket_.async_accept(message, [self = shared_from_this()](error_code error) {
      if (error) return;
      self->open_ = true;
      self->read();
      self->write();
    });
  }

 private:
  void read() {
    socket_.async_read(buffer_, [self = shared_from_this()](error_code error, std::size_t) {
      if (error) return self->end();
      const bool text = self->socket_.got_text();
      std::string received = beast::buffers_to_string(self->buffer_.data());
      self->buffer_.consume(self->buffer_.size());
      if (!text) return self->close(websocket::close_code::unknown_data);
      self->handler_->on_message(std::move(received));
      self->write();
      self->read();
    });
  }

  void write() {
    if (!open_ || writing_) return;
    auto next = handler_->next();
    if (!next) {
      if (handler_->should_close()) close(websocket::close_code::normal);
      return;
    }
    writing_ = true;
    out_ = std::move(*next);
    write_timer_.expires_after(std::chrono::seconds(context_.bounds.write_timeout_seconds));
    write_timer_.async_wait([self = shared_from_this()](error_code error) {
      if (!error && self->writing_) beast::get_lowest_layer(self->socket_).close();
    });
    socket_.text(true);
    socket_.async_write(asio::buffer(out_), [self = shared_from_this()](error_code error, std::size_t) {
      self->writing_ = false;
      self->write_timer_.cancel();
      if (error) return self->end();
      self->write();
    });
  }

  void close(websocket::close_code why) {
    if (!open_) return;
    open_ = false;
    socket_.async_close(why, [self = shared_from_this()](error_code) {});
  }

  void end() {
    open_ = false;
    write_timer_.cancel();
  }

  websocket::stream<ServerStream> socket_;
  HttpServerContext& context_;
  std::shared_ptr<HttpConnectionSlot> slot_;
  asio::steady_timer write_timer_;
  beast::flat_buffer buffer_;
  std::string out_;
  std::shared_ptr<WebSocketHandler> handler_;
  bool open_ = false;
  bool writing_ = false;
};

class HttpSession : public std::enable_shared_from_this<HttpSession> {
 public:
  HttpSession(ServerStream stream, tcp::endpoint peer, bool via_proxy_listener, HttpServerContext& server_context)
      : stream_(std::move(stream)),
        peer_(std::move(peer)),
        via_proxy_listener_(via_proxy_listener),
        context_(server_context),
        slot_(std::make_shared<HttpConnectionSlot>(server_context)) {}

  void begin() {
    if (!stream_.secure()) return read();
    beast::get_lowest_layer(stream_).expires_after(std::chrono::seconds(context_.bounds.request_seconds));
    stream_.async_handshake([self = shared_from_this()](error_code error) {
      if (!error) self->read();
    });
  }

 private:
  void read() {
    parser_.emplace();
    parser_->header_limit(static_cast<std::uint32_t>(context_.bounds.header_max));
    parser_->body_limit(context_.bounds.body_max);
    // One timeout covers both waiting for the next request and reading it.
    beast::get_lowest_layer(stream_).expires_after(std::chrono::seconds(context_.bounds.request_seconds));
    http::async_read(stream_, buffer_, *parser_, [self = shared_from_this()](error_code error, std::size_t) {
      if (error) return self->refuse(error);
      self->handle_request(self->parser_->release());
    });
  }

  void refuse(error_code error) {
    if (error == http::error::end_of_stream) return finish();
    int status = 0;
    if (error == http::error::body_limit)
      status = 413;
    else if (error == http::error::header_limit)
      status = 431;
    else if (error.category() == http::make_error_code(http::error::bad_method).category() &&
             error != http::error::partial_message)
      status = 400;
    if (status == 0) return;  // the socket was closed or timed out
    write({status, "text/plain; charset=utf-8",
           status == 413   ? "the request body is too large. Send at most 1 MiB\n"
           : status == 431 ? "the request headers are too large. Send at most 16 KiB\n"
                           : "malformed HTTP request\n"},
          11, false, false, false);
  }

  void handle_request(Message message) {
    if (websocket::is_upgrade(message) && context_.upgrade) return upgrade(message);
    const unsigned version = message.version();
    const bool keep_alive = message.keep_alive(), head = message.method() == http::verb::head;
    HttpRequest request = request_of(std::move(message), peer_, stream_.secure(), via_proxy_listener_);
    const bool accepts_gzip = request.accepts_gzip;
    beast::get_lowest_layer(stream_).expires_never();  // the request handler has its own timeouts
    auto respond = [self = shared_from_this(), version, keep_alive, head, accepts_gzip](HttpAnswer answer) {
      if (answer.status == HttpAnswer::hang_up) {
        asio::post(self->stream_.get_executor(), [self] { self->finish(); });
        return;
      }
      // The caller's thread compresses the body, so that a large response does not delay other connections.
      auto response = response_of(std::move(answer), version, keep_alive, head, accepts_gzip);
      asio::post(self->stream_.get_executor(), [self, response = std::move(response)]() mutable {
        if (!std::exchange(self->answered_, true)) self->send(std::move(response));
      });
    };
    answered_ = false;
    try {
      context_.answer(std::move(request), respond);
    } catch (const std::exception& error) {
      spdlog::error("http: {}", error.what());
      respond({500, "text/plain; charset=utf-8", "internal server error. See the server log for details\n"});
    }
  }

  void upgrade(const Message& message) {
    const auto waker = std::make_shared<WebSocketWaker>(WebSocketWaker{stream_.get_executor()});
    auto upgrade_result =
        context_.upgrade(request_of(message, peer_, stream_.secure(), via_proxy_listener_), WebSocketWaker::wake(waker));
    if (auto* refused = std::get_if<HttpAnswer>(&upgrade_result))
      return write(std::move(*refused), message.version(), false, false, false);
    beast::get_lowest_layer(stream_).expires_never();
    const auto session = std::make_shared<WebSocketSession>(std::move(stream_), context_, slot_);
    session->begin(message, std::move(std::get<std::shared_ptr<WebSocketHandler>>(upgrade_result)), *waker);
  }

  void write(HttpAnswer answer, unsigned version, bool keep_alive, bool head, bool accepts_gzip) {
    send(response_of(std::move(answer), version, keep_alive, head, accepts_gzip));
  }

  void send(http::response<http::string_body> response) {
    response_ = std::move(response);
    beast::get_lowest_layer(stream_).expires_after(std::chrono::seconds(context_.bounds.idle_seconds));
    http::async_write(stream_, response_, [self = shared_from_this()](error_code error, std::size_t) {
      if (error) return;
      if (self->response_.need_eof()) return self->finish();
      self->response_ = {};
      self->read();
    });
  }

  void finish() {
    error_code ignored;
    beast::get_lowest_layer(stream_).socket().shutdown(tcp::socket::shutdown_send, ignored);
  }

  ServerStream stream_;
  const tcp::endpoint peer_;
  const bool via_proxy_listener_;
  HttpServerContext& context_;
  std::shared_ptr<HttpConnectionSlot> slot_;
  beast::flat_buffer buffer_;
  std::optional<http::request_parser<http::string_body>> parser_;
  http::response<http::string_body> response_;
  bool answered_ = false;
};

tcp::endpoint endpoint_of(const std::string& address) {
  const std::string numeric = numeric_address(address);
  const std::size_t colon = numeric.rfind(':');
  std::string host = numeric.substr(0, colon);
  if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
  return {asio::ip::make_address(host), static_cast<std::uint16_t>(std::stoi(numeric.substr(colon + 1)))};
}

asio::ssl::context server_tls() {
  asio::ssl::context tls(asio::ssl::context::tls_server);
  tls.set_options(asio::ssl::context::default_workarounds | asio::ssl::context::no_tlsv1 | asio::ssl::context::no_tlsv1_1);
  return tls;
}

// Accepts connections on one address. Its sessions may outlive it, because OpenSSL contexts are reference-counted.
class HttpListener : public std::enable_shared_from_this<HttpListener> {
 public:
  HttpListener(asio::io_context& io, const std::string& address, std::optional<asio::ssl::context> tls, bool is_for_proxy,
               HttpServerContext& server_context)
      : context_(server_context),
        is_for_proxy_(is_for_proxy),
        tls_(std::move(tls)),
        acceptor_(io, endpoint_of(address)),
        retry_timer_(io) {}

  tcp::endpoint local() const { return acceptor_.local_endpoint(); }
  void close() { acceptor_.close(); }

  void accept() {
    acceptor_.async_accept([this, self = shared_from_this()](error_code error, tcp::socket socket) {
      if (!acceptor_.is_open()) return;
      if (error) {  // probably out of file descriptors, so retry shortly
        retry_timer_.expires_after(std::chrono::milliseconds(100));
        retry_timer_.async_wait([self](error_code) { self->accept(); });
        return;
      }
      error_code socket_error;
      const tcp::endpoint peer = socket.remote_endpoint(socket_error);
      if (!socket_error && context_.connections < context_.bounds.connections_max) {
        socket.set_option(tcp::no_delay(true), socket_error);
        std::make_shared<HttpSession>(ServerStream(std::move(socket), tls_ ? &*tls_ : nullptr), peer, is_for_proxy_, context_)
            ->begin();
      }
      accept();
    });
  }

 private:
  HttpServerContext& context_;
  const bool is_for_proxy_;
  std::optional<asio::ssl::context> tls_;
  tcp::acceptor acceptor_;
  asio::steady_timer retry_timer_;
};

void explain_listen_failure(const std::string& address, const std::function<void()>& listen) {
  try {
    listen();
  } catch (const boost::system::system_error& error) {  // what() would include a source location inside Boost
    throw std::runtime_error("cannot listen on " + address + ": " + error.code().message() + ". Choose another address or port");
  } catch (const std::exception& error) {
    throw std::runtime_error("cannot listen on " + address + " (" + error.what() + ")");
  }
}

}  // namespace

class HttpServer::Sockets {
 public:
  Sockets(const std::string& address, const std::optional<TlsFiles>& files, Bounds bounds, Answer answer, Upgrade upgrade)
      : context_{bounds, std::move(answer), std::move(upgrade)} {
    std::optional<asio::ssl::context> tls;
    if (files) {
      tls.emplace(server_tls());
      tls->use_certificate_chain_file(files->certificate.string());
      tls->use_private_key_file(files->key.string(), asio::ssl::context::pem);
    }
    main_listener_ = std::make_shared<HttpListener>(io_, address, std::move(tls), false, context_);
    main_listener_->accept();
    thread_ = std::thread([this] { run(); });
  }

  ~Sockets() {
    io_.stop();
    thread_.join();
  }

  tcp::endpoint local() const { return main_listener_->local(); }

  void open_proxy_listener(const std::string& address, const std::string& pem) {
    const auto replace = std::make_shared<std::packaged_task<void()>>([&] {
      if (proxy_listener_) std::exchange(proxy_listener_, nullptr)->close();
      if (address.empty()) return;
      asio::ssl::context tls = server_tls();
      tls.use_certificate(asio::buffer(pem), asio::ssl::context::pem);
      tls.use_private_key(asio::buffer(pem), asio::ssl::context::pem);
      proxy_listener_ = std::make_shared<HttpListener>(io_, address, std::move(tls), true, context_);
      proxy_listener_->accept();
    });
    std::future<void> done = replace->get_future();
    asio::post(io_, [replace] { (*replace)(); });
    done.get();
  }

 private:
  void run() {
    while (!io_.stopped()) {
      try {
        io_.run();
      } catch (const std::exception& error) {
        spdlog::error("http: {}", error.what());
      }
    }
  }

  HttpServerContext context_;
  asio::io_context io_{1};
  std::shared_ptr<HttpListener> main_listener_, proxy_listener_;
  std::thread thread_;
};

HttpServer::HttpServer(const std::string& address, const std::optional<TlsFiles>& tls, Bounds bounds, Answer answer,
                       Upgrade upgrade) {
  explain_listen_failure(
      address, [&] { sockets_ = std::make_unique<Sockets>(address, tls, bounds, std::move(answer), std::move(upgrade)); });
}

void HttpServer::open_proxy_listener(const std::string& address, const std::string& pem) {
  explain_listen_failure(address, [&] { sockets_->open_proxy_listener(address, pem); });
}

HttpServer::~HttpServer() = default;

std::string HttpServer::address() const {
  const tcp::endpoint at = sockets_->local();
  const std::string host = at.address().to_string();
  return (at.address().is_v6() ? '[' + host + ']' : host) + ':' + std::to_string(at.port());
}

int HttpServer::port() const { return sockets_->local().port(); }

}  // namespace tally
