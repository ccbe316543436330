// The transport's access list: which of the peers that hold a valid certificate may connect.
#pragma once

#include <string>
#include <vector>

#include "persistence/replication/transport.hpp"

namespace tally::cluster {

// The facts that a certificate chain proves about the holder of its private key.
struct PeerIdentity {
  replication::NodeId id = 0;              // only a claim, unless the authority or the member list confirms it
  std::string key{};                       // SHA-256 of the public key, in hexadecimal
  std::vector<std::string> former_keys{};  // newest first; each one has signed its successor
  bool from_authority = false;             // otherwise the certificate is self-signed
};

enum class PeerAccess : std::uint8_t { granted, not_a_member, wrong_key, removed };

// All functions are called from the transport's threads. Only join() may block.
class Admission {
 public:
  virtual ~Admission() = default;

  // Called in each handshake, and with `connected` before each read and write.
  virtual PeerAccess check(const PeerIdentity& peer, bool connected) const = 0;
  // An admitted peer refused a connection because this node was removed.
  virtual void revoked_by(const PeerIdentity& peer) = 0;
  // Responds to `tally cluster join`. The peer has proved only that it holds its key.
  virtual std::string join(const PeerIdentity& peer, const std::string& request) = 0;
};

// Without an access list, the authority's signature is both needed and enough.
inline PeerAccess access_of(const Admission* admission, const PeerIdentity& peer, bool connected = false) {
  if (admission) return admission->check(peer, connected);
  return peer.from_authority ? PeerAccess::granted : PeerAccess::not_a_member;
}

inline const char* refusal_text(PeerAccess access) {
  switch (access) {
    case PeerAccess::not_a_member:
      return "it is not a member. Add it with `tally cluster invite` or `tally cluster admit`";
    case PeerAccess::wrong_key:
      return "the member list has another key for it. If you replaced its key, run `tally cluster admit`";
    case PeerAccess::removed:
      return "it was removed from the cluster";
    case PeerAccess::granted:
      break;
  }
  return "";
}

}  // namespace tally::cluster
