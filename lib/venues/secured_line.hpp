// A TLS connection to a venue that verifies the certificate chain and host name. Each venue's connection.cpp uses it.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/connect.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/host_name_verification.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <stdexcept>
#include <string>

namespace tally {

// `ca_file` is a PEM file of trusted CAs, or empty for the system store. Throws std::runtime_error if it cannot be read.
inline boost::asio::ssl::context make_tls(const std::string& ca_file) {
  namespace ssl = boost::asio::ssl;
  ssl::context tls(ssl::context::tls_client);
  SSL_CTX_set_min_proto_version(tls.native_handle(), TLS1_2_VERSION);
  tls.set_verify_mode(ssl::verify_peer);
  boost::system::error_code error;
  if (ca_file.empty())
    tls.set_default_verify_paths(error);
  else
    tls.load_verify_file(ca_file, error);
  if (error)
    throw std::runtime_error("cannot load CA certificates from " + (ca_file.empty() ? "the system store" : ca_file) + ": " +
                             error.message());
  return tls;
}

// Uses a plain TCP socket, because each extra stream layer doubles the compile time of a file that uses Boost.Beast.
struct SecuredLine {
  using Stream = boost::asio::ssl::stream<boost::asio::ip::tcp::socket>;

  SecuredLine(boost::asio::io_context& io, boost::asio::ssl::context& tls) : resolver(io), stream(io, tls) {}

  void close() {  // pending operations fail
    boost::system::error_code ignored;
    resolver.cancel();
    stream.next_layer().close(ignored);
  }

  boost::asio::ip::tcp::resolver resolver;
  Stream stream;
};

inline boost::asio::awaitable<void> open_line(SecuredLine& line, const std::string& host, std::uint16_t port) {
  using boost::asio::use_awaitable;
  auto& stream = line.stream;
  if (!SSL_set_tlsext_host_name(stream.native_handle(), host.c_str()))
    throw std::runtime_error("cannot set the TLS host name '" + host + "'");
  stream.set_verify_callback(boost::asio::ssl::host_name_verification(host));
  const auto addresses = co_await line.resolver.async_resolve(host, std::to_string(port), use_awaitable);
  co_await boost::asio::async_connect(stream.next_layer(), addresses, use_awaitable);
  stream.next_layer().set_option(boost::asio::ip::tcp::no_delay(true));
  co_await stream.async_handshake(boost::asio::ssl::stream_base::client, use_awaitable);
}

}  // namespace tally
