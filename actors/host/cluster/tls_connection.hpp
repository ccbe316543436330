// One TLS 1.3 connection in which both ends present a certificate. The owner decides which certificates it accepts.
#pragma once

#include <openssl/ssl.h>

#include <filesystem>
#include <functional>
#include <optional>

#include "actors/host/cluster/admission.hpp"
#include "actors/host/cluster/openssl_handles.hpp"
#include "actors/host/cluster/sockets.hpp"

namespace tally::cluster {

// Errors are SocketError. Use it from one thread at a time.
class TlsConnection {
 public:
  using Deadline = std::chrono::steady_clock::time_point;
  // A joiner is a client that selects the join protocol through ALPN, so joining needs no port of its own.
  enum class Side : std::uint8_t { server, client, joiner };
  // Receives the peer's certificates as PEM text. An exception refuses the peer.
  using Verify = std::function<PeerAccess(const std::string& chain, bool joining)>;

  // `fd` is non-blocking and outlives this object. `identity` is a PEM file with the certificates and the private key.
  TlsConnection(int fd, Side side, const std::filesystem::path& identity);

  void handshake(const Verify& verify, Deadline deadline);
  bool joining() const;

  // These two return the number of bytes, 0 if the socket is not ready, or nothing if the connection has failed.
  std::optional<std::size_t> read_some(void* to, std::size_t size);
  std::optional<std::size_t> write_some(const void* from, std::size_t size);
  std::size_t buffered() const;  // decrypted, but not yet read

  std::string read_line(std::size_t bytes_max, Deadline deadline);
  void write_line(const std::string& line, Deadline deadline);

  std::string failure() const;
  bool revoked() const;  // the failure is the peer's alert that it has revoked our certificate

 private:
  std::optional<std::size_t> result_of(int returned, std::size_t bytes);
  bool wait(Deadline deadline) const;
  void let_alert_arrive(Deadline deadline) const;

  int fd_;
  std::unique_ptr<SSL_CTX, Freed<SSL_CTX_free>> context_;
  std::unique_ptr<SSL, Freed<SSL_free>> ssl_;
  unsigned long error_ = 0;
};

}  // namespace tally::cluster
