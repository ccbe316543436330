// HTTP/1.1 and WebSocket on one thread for all sockets, with or without TLS. What is asked is answered by whoever was given; this
// knows sockets, bounds and nothing of accounts.
//
// Bounds, each with its answer: connections_max at once (one more is closed), a header of header_max bytes (431), a body of
// body_max (413), a request within request_seconds (closed), a WebSocket message of text_max (closed). A WebSocket that takes
// nothing for deaf_seconds is closed; nobody waits for it.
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
  std::string path;   // without the query; as it came: still escaped
  std::string query;  // after the question mark
  std::string body;
  std::string peer;  // address of the other end, without its port
  bool from_loopback = false;
  bool secure = false;  // over TLS
  bool takes_gzip = false;

  // Empty where it was not sent, or sent more than once.
  std::string host, origin, cookie, authorization, content_type, idempotency_key;
};

struct HttpAnswer {
  int status = 200;
  std::string type = "application/json";
  std::string body;
  std::vector<std::pair<std::string, std::string>> headers{};
};

// One side of a WebSocket. All is called on the server's thread, one call at a time.
class WebSocketHandler {
 public:
  virtual ~WebSocketHandler() = default;
  virtual void hear(std::string text) = 0;
  // What to send next; nothing: not now. Asked again after each message that was taken, and after each wake().
  virtual std::optional<std::string> next() = 0;
  // True once it should be closed, when all that next() gave is sent.
  virtual bool over() const = 0;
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
    int deaf_seconds = 10;
  };
  using Respond = std::function<void(HttpAnswer)>;  // from any thread, once; later ones and those of a closed socket do nothing
  using Answer = std::function<void(HttpRequest, Respond)>;
  using Wake = std::function<void()>;  // from any thread, at any time
  // Whether a WebSocket may begin: a talk, or why not.
  using Upgrade = std::function<std::variant<std::shared_ptr<WebSocketHandler>, HttpAnswer>(const HttpRequest&, Wake)>;

  // Listens on `address`, HOST:PORT; port 0: any free one. Without `upgrade` there are no WebSockets. Throws std::runtime_error.
  HttpServer(const std::string& address, const std::optional<TlsFiles>& tls, Bounds bounds, Answer answer,
             Upgrade upgrade = nullptr);
  ~HttpServer();  // closes everything
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;

  std::string address() const;  // HOST:PORT as bound
  int port() const;

 private:
  class Sockets;
  std::unique_ptr<Sockets> sockets_;
};

}  // namespace tally
