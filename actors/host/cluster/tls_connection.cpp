#include "actors/host/cluster/tls_connection.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>

namespace tally::cluster {
namespace {

constexpr std::array<unsigned char, 13> join_protocol{12, 't', 'a', 'l', 'l', 'y', '-', 'j', 'o', 'i', 'n', '/', '1'};
constexpr long peer_chain_bytes_max = 16 << 10;

int select_join_protocol(SSL*, const unsigned char** chosen, unsigned char* chosen_size, const unsigned char* offered,
                         unsigned offered_size, void*) {
  if (!std::equal(join_protocol.begin(), join_protocol.end(), offered, offered + offered_size)) return SSL_TLSEXT_ERR_NOACK;
  *chosen = join_protocol.data() + 1;
  *chosen_size = join_protocol.front();
  return SSL_TLSEXT_ERR_OK;
}

// OpenSSL's socket BIO raises SIGPIPE when it writes to a closed connection. This filter wraps a socket BIO and avoids the
// signal.
const BIO_METHOD* quiet_socket_writer() {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_FILTER, "send without SIGPIPE");
    if (!made) throw std::bad_alloc();
    BIO_meth_set_write(made, [](BIO* bio, const char* bytes, int size) {
      BIO_clear_retry_flags(bio);
      const int fd = static_cast<int>(BIO_get_fd(BIO_next(bio), nullptr));
      const ssize_t sent = ::send(fd, bytes, static_cast<std::size_t>(size), MSG_NOSIGNAL);
      if (sent < 0 && (errno == EAGAIN || errno == EINTR)) BIO_set_retry_write(bio);
      return static_cast<int>(sent);
    });
    BIO_meth_set_ctrl(made, [](BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1L : 0L; });
    return made;
  }();
  return method;
}

std::string presented_chain(const X509_STORE_CTX* store) {
  const Bio out(BIO_new(BIO_s_mem()));
  const STACK_OF(X509)* chain = X509_STORE_CTX_get0_untrusted(store);  // as sent, beginning with the peer's own
  for (int i = 0; i < sk_X509_num(chain); ++i)
    if (!out || PEM_write_bio_X509(out.get(), sk_X509_value(chain, i)) != 1) throw SocketError("its certificate is unreadable");
  return contents_of(out);
}

struct ChainVerification {
  const TlsConnection& connection;
  const TlsConnection::Verify& verify;
  bool accepted = false;
  std::string refusal{};

  static int run(X509_STORE_CTX* store, void* argument) {
    auto& self = *static_cast<ChainVerification*>(argument);
    PeerAccess access = PeerAccess::not_a_member;
    try {
      access = self.verify(presented_chain(store), self.connection.joining());
      self.refusal = refusal_text(access);
    } catch (const std::exception& error) {
      self.refusal = error.what();
    }
    self.accepted = access == PeerAccess::granted;
    if (!self.accepted)
      X509_STORE_CTX_set_error(store, access == PeerAccess::removed ? X509_V_ERR_CERT_REVOKED : X509_V_ERR_CERT_REJECTED);
    return self.accepted ? 1 : 0;
  }
};

}  // namespace

TlsConnection::TlsConnection(int fd, Side side, const std::filesystem::path& identity)
    : fd_(fd), context_(SSL_CTX_new(TLS_method())) {
  SSL_CTX* context = context_.get();
  if (!context) throw std::bad_alloc();
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  SSL_CTX_set_num_tickets(context, 0);  // a resumed session would skip the verification
  SSL_CTX_set_mode(context, SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_CTX_set_max_cert_list(context, peer_chain_bytes_max);
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return 0; });
  if (side == Side::server) SSL_CTX_set_alpn_select_cb(context, select_join_protocol, nullptr);
  if (side == Side::joiner) SSL_CTX_set_alpn_protos(context, join_protocol.data(), join_protocol.size());
  if (SSL_CTX_use_certificate_chain_file(context, identity.c_str()) != 1 ||
      SSL_CTX_use_PrivateKey_file(context, identity.c_str(), SSL_FILETYPE_PEM) != 1) {
    ERR_clear_error();
    throw SocketError("cannot read this node's certificate and key from " + identity.string());
  }
  ssl_.reset(SSL_new(context));
  Bio reader(BIO_new_socket(fd, BIO_NOCLOSE)), writer(BIO_new(quiet_socket_writer())), sink(BIO_new_socket(fd, BIO_NOCLOSE));
  if (!ssl_ || !reader || !writer || !sink) throw std::bad_alloc();
  SSL_set_bio(ssl_.get(), reader.release(), BIO_push(writer.release(), sink.release()));
  if (side == Side::server)
    SSL_set_accept_state(ssl_.get());
  else
    SSL_set_connect_state(ssl_.get());
}

void TlsConnection::handshake(const Verify& verify, Deadline deadline) {
  ChainVerification verification{*this, verify};
  SSL_CTX_set_cert_verify_callback(context_.get(), ChainVerification::run, &verification);
  std::optional<std::size_t> finished;
  do {
    ERR_clear_error();
    finished = result_of(SSL_do_handshake(ssl_.get()), 1);
  } while (finished == 0U && wait(deadline));
  SSL_CTX_set_cert_verify_callback(context_.get(), nullptr, nullptr);
  if (finished == 0U) throw SocketError("the handshake timed out");
  if (finished && verification.accepted) return;
  if (verification.refusal.empty()) throw SocketError(failure());
  let_alert_arrive(deadline);
  throw SocketError("certificate verify failed: " + verification.refusal);
}

// Closing a socket with unread data resets the connection, and the peer might then not learn why it was refused.
void TlsConnection::let_alert_arrive(Deadline deadline) const {
  std::array<char, 4'096> ignored{};
  while (wait(deadline) && ::recv(fd_, ignored.data(), ignored.size(), 0) > 0) continue;
}

bool TlsConnection::joining() const {
  const unsigned char* protocol = nullptr;
  unsigned size = 0;
  SSL_get0_alpn_selected(ssl_.get(), &protocol, &size);
  return size != 0;
}

std::optional<std::size_t> TlsConnection::result_of(int returned, std::size_t bytes) {
  if (returned == 1) return bytes;
  const int error = SSL_get_error(ssl_.get(), returned);
  if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) return 0;
  if (error_ == 0) error_ = ERR_peek_error();
  ERR_clear_error();
  return std::nullopt;
}

// Each call first clears the thread's error queue, which may hold an error of another connection.
std::optional<std::size_t> TlsConnection::read_some(void* to, std::size_t size) {
  ERR_clear_error();
  std::size_t bytes = 0;
  const int returned = SSL_read_ex(ssl_.get(), to, size, &bytes);
  return result_of(returned, bytes);
}

std::optional<std::size_t> TlsConnection::write_some(const void* from, std::size_t size) {
  ERR_clear_error();
  std::size_t bytes = 0;
  const int returned = SSL_write_ex(ssl_.get(), from, size, &bytes);
  return result_of(returned, bytes);
}

std::size_t TlsConnection::buffered() const { return static_cast<std::size_t>(SSL_pending(ssl_.get())); }

bool TlsConnection::wait(Deadline deadline) const {
  for (;;) {
    const auto remaining_ms = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now()).count();
    if (remaining_ms <= 0) return false;
    pollfd wanted{fd_, static_cast<short>(SSL_want_write(ssl_.get()) ? POLLOUT : POLLIN), 0};
    const int ready = ::poll(&wanted, 1, static_cast<int>(remaining_ms));
    if (ready >= 0 || errno != EINTR) return ready > 0;
  }
}

std::string TlsConnection::read_line(std::size_t bytes_max, Deadline deadline) {
  std::string line;
  std::array<char, 4'096> piece{};
  while (!line.ends_with('\n')) {
    const auto bytes = read_some(piece.data(), piece.size());
    if (!bytes) throw SocketError(failure());
    if (*bytes == 0 && !wait(deadline)) throw SocketError("the peer did not respond in time");
    line.append(piece.data(), *bytes);
    if (line.size() > bytes_max) throw SocketError("the peer's message is too long");
  }
  line.pop_back();
  return line;
}

void TlsConnection::write_line(const std::string& line, Deadline deadline) {
  const std::string text = line + '\n';
  for (;;) {
    const auto bytes = write_some(text.data(), text.size());  // never reports a partial write
    if (!bytes) throw SocketError(failure());
    if (*bytes != 0) return;
    if (!wait(deadline)) throw SocketError("the peer did not read in time");
  }
}

bool TlsConnection::revoked() const { return ERR_GET_REASON(error_) == SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED; }

std::string TlsConnection::failure() const {
  if (revoked()) return "this node was removed from the cluster";
  if (ERR_GET_REASON(error_) == SSL_R_SSLV3_ALERT_BAD_CERTIFICATE)
    return "the peer does not accept this node's certificate. The peer's log has the reason";
  const char* reason = error_ == 0 ? nullptr : ERR_reason_error_string(error_);
  return reason ? reason : "the connection was closed, or the peer does not use TLS";
}

}  // namespace tally::cluster
