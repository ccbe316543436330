// HTTP/1.1 and WebSocket server with optional TLS. One thread serves all sockets. Requests go to the caller's callbacks, so the
// server knows nothing about accounts.
//
// Limits (see Bounds): a header above header_max gets 431 and a body above body_max gets 413. A connection is closed if it
// exceeds connections_max, takes longer than request_seconds to send a request, or sends a WebSocket message above text_max. A
// WebSocket whose peer does not read for write_timeout_seconds is closed, so a slow client never blocks others.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace tally {

struct HttpRequest {
  std::string method;
  std::string path;   // without the query, and still percent-encoded
  std::string query;  // after the question mark
  std::string body;
  std::string peer;  // client address, without the port
  bool from_loopback = false;
  bool secure = false;  // over TLS
  bool accepts_gzip = false;

  // Each is empty if the header is missing or repeated.
  std::string host, origin, cookie, authorization, content_type, idempotency_key;
  std::string forwarded_for;        // the last address in X-Forwarded-For, which the nearest proxy added; not validated
  std::string proxy_secret{};       // the Tally-Proxy header
  bool is_forwarded = false;        // the request has a header that proxies add
  bool via_proxy_listener = false;  // the request arrived at the listener of open_proxy_listener()

  // The API's router sets these.
  std::string public_origin{};
  std::int64_t relayed_at_ms = 0;  // when the proxy received this webhook, if the proxy can repeat it
};

struct HttpAnswer {
  static constexpr int hang_up = 0;  // as the status, it closes the connection without a response

  int status = 200;
  std::string type = "application/json";
  std::string body;
  std::vector<std::pair<std::string, std::string>> headers{};
};

// The application side of a WebSocket connection. All methods are called on the server's thread, one at a time.
class WebSocketHandler {
 public:
  virtual ~WebSocketHandler() = default;
  virtual void on_message(std::string text) = 0;  // receives one text message
  // The next message to send, if any. Called again after each message that is sent or received, and after each wake().
  virtual std::optional<std::string> next() = 0;
  // True if the connection should close once next() has no more messages.
  virtual bool should_close() const = 0;
};

struct TlsFiles {  // PEM; both may be one file
  std::filesystem::path certificate;
  std::filesystem::path key;
};

class HttpServer {
 public:
  struct Bounds {
    std::size_t connections_max = 1'024;
    std::size_t header_max = std::size_t{16} << 10;
    std::size_t body_max = std::size_t{1} << 20;
    std::size_t text_max = std::size_t{64} << 10;
    int request_seconds = 15;
    int idle_seconds = 75;
    int write_timeout_seconds = 10;  // the WebSocket write timeout
  };
  using Respond = std::function<void(HttpAnswer)>;  // thread-safe; only the first call on an open socket has an effect
  using Answer = std::function<void(HttpRequest, Respond)>;
  using Wake = std::function<void()>;  // thread-safe; may be called at any time
  // Accepts a WebSocket upgrade by returning a handler, or refuses it by returning a response.
  using Upgrade = std::function<std::variant<std::shared_ptr<WebSocketHandler>, HttpAnswer>(const HttpRequest&, Wake)>;

  // Listens on `address` (HOST:PORT; port 0 picks a free port). WebSockets require `upgrade`. Throws std::runtime_error.
  HttpServer(const std::string& address, const std::optional<TlsFiles>& tls, Bounds bounds, Answer answer,
             Upgrade upgrade = nullptr);
  ~HttpServer();  // closes all connections
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;

  std::string address() const;  // HOST:PORT as bound
  int port() const;

  // Opens a second listener on `address` for the reverse proxy, replacing any earlier one. `pem` holds a certificate and its key.
  // An empty address only closes the earlier listener. Must not be called on the server's thread. Throws std::runtime_error.
  void open_proxy_listener(const std::string& address, const std::string& pem);

 private:
  class Sockets;
  std::unique_ptr<Sockets> sockets_;
};

}  // namespace tally
