// The token that `tally cluster invite` prints. It pins members' keys instead of the certificate authority, because the
// authority's private key may be on a machine that was removed.
//
// It holds a secret, and the addresses and key fingerprints of up to three members. Removing one of them cancels it. The HTTP
// API cannot invite or admit a node, because a member can run programs on the others.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace tally {

struct InvitationToken {
  static constexpr std::size_t contacts_max = 3;

  struct Contact {
    std::string address{};
    std::string key{};  // as PeerIdentity::key
    bool operator==(const Contact&) const = default;
  };

  std::string cluster{};
  std::string secret{};  // hexadecimal
  std::vector<Contact> contacts{};

  bool operator==(const InvitationToken&) const = default;
};

std::string new_invitation_secret();
std::string invitation_secret_hash(const std::string& secret);

// One word that needs no quoting in a shell.
std::string invitation_text(const InvitationToken& token);
// Ignores white space, which a mail program may have added. Throws BadRequest.
InvitationToken parse_invitation(std::string text);

}  // namespace tally
