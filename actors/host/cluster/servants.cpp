#include "actors/host/cluster/servants.hpp"

#include <spdlog/spdlog.h>

#include <caf/all.hpp>
#include <caf/io/middleman.hpp>
#include <caf/io/network/default_multiplexer.hpp>
#include <caf/io/network/doorman_impl.hpp>
#include <caf/io/network/interfaces.hpp>
#include <caf/io/network/stream_impl.hpp>
#include <map>
#include <mutex>

#include "actors/host/cluster/certificate.hpp"
#include "actors/host/cluster/pending_handshakes.hpp"
#include "actors/host/cluster/tls_connection.hpp"

namespace tally::cluster {
namespace {

constexpr auto handshake_patience = std::chrono::milliseconds(1'500);   // for all of it, however slowly its bytes come
constexpr auto join_transfer_timeout = std::chrono::seconds(5);
constexpr std::size_t join_request_bytes_max = 4 << 10;

using caf::io::network::default_multiplexer;
using caf::io::network::native_socket;
using caf::io::network::rw_state;

// Who does not get in tries again: one line a minute and address, and not more addresses than one can read.
class RefusalsSaid {
 public:
  bool lately(const std::string& address) {
    const auto now = std::chrono::steady_clock::now();
    std::lock_guard lock(mutex_);
    std::erase_if(said_, [&](const auto& entry) { return entry.second < now - std::chrono::minutes(1); });
    return said_.size() >= addresses_max || !said_.emplace(address, now).second;
  }

 private:
  static constexpr std::size_t addresses_max = 20;
  std::mutex mutex_;
  std::map<std::string, std::chrono::steady_clock::time_point> said_;
};

void say_refused(const std::string& address, const std::string& why) {
  static RefusalsSaid said;
  if (!said.lately(address)) spdlog::warn("cluster: no TLS with {}: {}", address, why);
}

std::string address_of(native_socket fd) {
  const auto found = caf::io::network::remote_addr_of_fd(fd);
  return found ? *found : "somebody";
}

// A connection whose handshake is complete, as the policy of a CAF stream. It fails as soon as its peer loses access.
class TlsPolicy {
 public:
  // The whole handshake, in the calling thread, by a deadline. Within CAF's loop, it would turn that loop into a busy one until
  // the other end has answered, which somebody who only connects never does. Throws SocketError.
  TlsPolicy(const caf::actor_system& system, const Socket& socket, TlsConnection::Side side, Admission* admission)
      : admission_(admission), address_(address_of(socket.fd())) {
    const std::filesystem::path identity = system.config().openssl_certificate;
    const auto verify = [&](const std::string& chain, bool joins) {
      peer_ = identify(chain, identity.parent_path());
      if (joins) return admission_ ? PeerAccess::granted : PeerAccess::not_a_member;
      return access_of(admission_, peer_);
    };
    try {
      socket.never_block();
      tls_ = std::make_unique<TlsConnection>(socket.fd(), side, identity);
      tls_->handshake(verify, std::chrono::steady_clock::now() + handshake_patience);
    } catch (const SocketError& error) {
      say_refused(peer_.id == 0 ? address_ : address_ + " (node " + node_text(peer_.id) + ")", error.what());
      throw SocketError(std::string("TLS handshake failed: ") + error.what());
    }
  }

  bool joining() const { return tls_->joining(); }
  void serve_join() {
    const auto deadline = [] { return std::chrono::steady_clock::now() + join_transfer_timeout; };
    const std::string response = admission_->join(peer_, tls_->read_line(join_request_bytes_max, deadline()));
    tls_->write_line(response, deadline());
  }

  rw_state read_some(std::size_t& result, native_socket, void* to, std::size_t size) {
    result = 0;
    if (!admitted()) return rw_state::failure;
    if (size == 0) return rw_state::indeterminate;
    const auto bytes = tls_->read_some(to, size);
    // With TLS 1.3 the dialing end learns only here that its certificate is not accepted.
    if (!bytes && !heard_) say_refused(address_, tls_->failure());
    if (!bytes && admission_ && tls_->revoked()) admission_->revoked_by(peer_);
    heard_ = heard_ || bytes != 0U;
    result = bytes.value_or(0);
    return bytes ? rw_state::success : rw_state::failure;
  }
  rw_state write_some(std::size_t& result, native_socket, const void* from, std::size_t size) {
    result = 0;
    if (!admitted()) return rw_state::failure;
    if (size == 0) return rw_state::indeterminate;
    const auto bytes = tls_->write_some(from, size);
    result = bytes.value_or(0);
    return bytes ? rw_state::success : rw_state::failure;
  }
  bool must_read_more(native_socket, std::size_t threshold) { return tls_->buffered() >= threshold; }

 private:
  bool admitted() const { return access_of(admission_, peer_, true) == PeerAccess::granted; }

  Admission* admission_;
  std::string address_;
  PeerIdentity peer_;
  std::unique_ptr<TlsConnection> tls_;
  bool heard_ = false;
};

class TlsScribe : public caf::io::scribe {
 public:
  TlsScribe(default_multiplexer& multiplexer, native_socket fd, TlsPolicy tls)
      : scribe(caf::io::connection_handle::from_int(fd)), stream_(multiplexer, fd, std::move(tls)) {}

  void configure_read(caf::io::receive_policy::config config) override {
    stream_.configure_read(config);
    if (!std::exchange(launched_, true)) stream_.start(this);
  }
  void ack_writes(bool enable) override { stream_.ack_writes(enable); }
  std::vector<char>& wr_buf() override { return stream_.wr_buf(); }
  std::vector<char>& rd_buf() override { return stream_.rd_buf(); }
  void graceful_shutdown() override {
    stream_.graceful_shutdown();
    detach(&stream_.backend(), false);
  }
  void flush() override { stream_.flush(this); }
  std::string addr() const override {
    const auto found = caf::io::network::remote_addr_of_fd(stream_.fd());
    return found ? *found : std::string();
  }
  std::uint16_t port() const override {
    const auto found = caf::io::network::remote_port_of_fd(stream_.fd());
    return found ? *found : std::uint16_t{0};
  }
  void add_to_loop() override { stream_.activate(this); }
  void remove_from_loop() override { stream_.passivate(); }

 private:
  bool launched_ = false;
  caf::io::network::stream_impl<TlsPolicy> stream_;
};

default_multiplexer& multiplexer_of(caf::actor_system& system) {
  return static_cast<default_multiplexer&>(system.middleman().backend());
}

class TlsDoorman : public caf::io::network::doorman_impl {
 public:
  TlsDoorman(default_multiplexer& multiplexer, native_socket fd, Admission* admission)
      : doorman_impl(multiplexer, fd), admission_(admission) {}

  bool new_connection() override {
    auto accepted = std::make_shared<Socket>(acceptor_.accepted_socket());
    if (detached()) return false;
    const std::string address = address_of(accepted->fd());
    const auto place = strangers_.enter(address, accepted->duplicate());
    if (!place) {
      say_refused(address, "too many pending handshakes");
      return true;
    }
    const caf::intrusive_ptr<TlsDoorman> self(this);
    auto& system = parent()->system();
    const auto shake_hands = [self, &system, place = *place](const std::shared_ptr<Socket>& socket) {
      self->greet(system, std::move(*socket));
      self->strangers_.leave(place);
    };
    system.spawn<caf::detached>(shake_hands, accepted);  // for a function without arguments CAF goes through a null pointer
    return true;
  }

 private:

  void greet(caf::actor_system& system, Socket accepted) {
    caf::io::scribe_ptr scribe;
    try {
      TlsPolicy tls(system, accepted, TlsConnection::Side::server, admission_);
      if (tls.joining()) return tls.serve_join();   // it is not a member yet, so it never reaches CAF
      scribe = caf::make_counted<TlsScribe>(multiplexer_of(system), accepted.release(), std::move(tls));
    } catch (const SocketError&) {
      return;   // said already
    } catch (const std::exception& error) {
      spdlog::warn("cluster: cannot accept a connection: {}", error.what());
      return;
    }
    auto& multiplexer = multiplexer_of(system);
    multiplexer.post([self = caf::intrusive_ptr<TlsDoorman>(this), scribe, &multiplexer] {
      if (self->detached()) return;
      const auto handle = scribe->hdl();
      self->parent()->add_scribe(scribe);
      self->doorman::new_connection(&multiplexer, handle);
    });
  }

  Admission* admission_;
  PendingHandshakes strangers_;
};

}  // namespace

caf::io::scribe_ptr scribe_of(caf::actor_system& system, Socket socket, bool secure, Admission* admission) {
  auto& multiplexer = multiplexer_of(system);
  if (!secure) return multiplexer.new_scribe(socket.release());
  TlsPolicy tls(system, socket, TlsConnection::Side::client, admission);
  return caf::make_counted<TlsScribe>(multiplexer, socket.release(), std::move(tls));
}

caf::io::doorman_ptr doorman_of(caf::actor_system& system, Socket socket, bool secure, Admission* admission) {
  auto& multiplexer = multiplexer_of(system);
  if (!secure) return multiplexer.new_doorman(socket.release());
  return caf::make_counted<TlsDoorman>(multiplexer, socket.release(), admission);
}

}  // namespace tally::cluster
