// An accepted TCP connection, with or without TLS, as one stream type for Boost.Beast. Handlers and buffers are type-erased, so
// the socket and TLS code compiles once and not for each of Beast's operations. All handlers run on the socket's executor. The
// stream may be moved only while no operation is pending.
#pragma once

#include <boost/beast/core/buffers_range.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/ssl.hpp>
#include <boost/beast/websocket/ssl.hpp>
#include <functional>
#include <memory>
#include <vector>

namespace tally {

class ServerStream {
 public:
  using executor_type = boost::beast::tcp_stream::executor_type;
  using Completion = std::function<void(boost::system::error_code)>;

  // `tls` is null for a plain connection.
  ServerStream(boost::asio::ip::tcp::socket socket, boost::asio::ssl::context* tls)
      : tcp_(std::make_unique<boost::beast::tcp_stream>(std::move(socket))),
        tls_(tls ? std::make_unique<Tls>(*tcp_, *tls) : nullptr) {}

  bool secure() const { return tls_ != nullptr; }
  executor_type get_executor() noexcept { return tcp_->get_executor(); }
  boost::beast::tcp_stream& next_layer() { return *tcp_; }

  // For a secure stream only.
  void async_handshake(Completion done) { tls_->async_handshake(boost::asio::ssl::stream_base::server, std::move(done)); }

  template <class Buffers, class Handler>
  void async_read_some(const Buffers& buffers, Handler&& handler) {
    boost::asio::mutable_buffer first;
    for (const boost::asio::mutable_buffer buffer : boost::beast::buffers_range_ref(buffers))
      if (first.size() == 0) first = buffer;
    Transfer done = copyable(std::forward<Handler>(handler));  // last, because the handler may own `buffers`
    if (tls_)
      tls_->async_read_some(first, std::move(done));
    else
      tcp_->async_read_some(first, std::move(done));
  }

  template <class Buffers, class Handler>
  void async_write_some(const Buffers& buffers, Handler&& handler) {
    std::vector<boost::asio::const_buffer> parts;
    for (const boost::asio::const_buffer buffer : boost::beast::buffers_range_ref(buffers)) parts.push_back(buffer);
    Transfer done = copyable(std::forward<Handler>(handler));
    if (tls_)
      tls_->async_write_some(parts, std::move(done));
    else
      tcp_->async_write_some(parts, std::move(done));
  }

  // Beast calls this when a WebSocket closes.
  template <class Handler>
  friend void async_teardown(boost::beast::role_type role, ServerStream& stream, Handler&& handler) {
    Completion done = copyable(std::forward<Handler>(handler));
    if (stream.tls_)
      boost::beast::async_teardown(role, *stream.tls_, std::move(done));
    else
      boost::beast::async_teardown(role, *stream.tcp_, std::move(done));
  }

 private:
  using Tls = boost::beast::ssl_stream<boost::beast::tcp_stream&>;
  using Transfer = std::function<void(boost::system::error_code, std::size_t)>;

  template <class Handler>
  static auto copyable(Handler handler) {
    return [shared = std::make_shared<Handler>(std::move(handler))](auto... results) { std::move (*shared)(results...); };
  }

  std::unique_ptr<boost::beast::tcp_stream> tcp_;  // on the heap, because tls_ refers to it
  std::unique_ptr<Tls> tls_;
};

}  // namespace tally
