#include "node/cluster/invitation_token.hpp"

#include <openssl/evp.h>
#include <openssl/rand.h>

#include <algorithm>

#include "messages/hex.hpp"
#include "node/core/failure.hpp"
#include "persistence/crc32c.hpp"
#include "persistence/sha256.hpp"
#include "persistence/wire.hpp"

namespace tally {
namespace {

constexpr std::string_view invitation_prefix = "tally1-";
constexpr std::size_t invitation_secret_bytes = 16;
constexpr std::size_t invitation_text_max = 4'096;

// Runs one of OpenSSL's two base64 functions. The result is empty if the input is invalid.
std::string base64_converted(int (*convert)(unsigned char*, const unsigned char*, int), std::string_view input) {
  std::string output(2 * input.size() + 4, '\0');
  const int size = convert(reinterpret_cast<unsigned char*>(output.data()), reinterpret_cast<const unsigned char*>(input.data()),
                           static_cast<int>(input.size()));
  output.resize(static_cast<std::size_t>(std::max(size, 0)));
  return output;
}

}  // namespace

std::string new_invitation_secret() {
  std::array<unsigned char, invitation_secret_bytes> bytes{};
  if (RAND_bytes(bytes.data(), bytes.size()) != 1)
    throw Failure("cannot get random bytes from the kernel. Check that the getrandom system call is allowed");
  return to_hex(std::as_bytes(std::span(bytes)));
}

std::string invitation_secret_hash(const std::string& secret) { return to_hex(sha256(wire::bytes_of(secret))); }

std::string invitation_text(const InvitationToken& token) {
  std::string bytes;
  const auto add = [&](std::string_view field) {
    wire::append_varint(bytes, field.size());
    bytes += field;
  };
  const auto add_hex = [&](const std::string& field) { add(wire::text_of(from_hex(field).value())); };
  add(token.cluster);
  add_hex(token.secret);
  wire::append_varint(bytes, token.contacts.size());
  for (const InvitationToken::Contact& contact : token.contacts) {
    add(contact.address);
    add_hex(contact.key);
  }
  wire::append_be(bytes, crc32c(wire::bytes_of(bytes)));
  bytes.resize((bytes.size() + 2) / 3 * 3);  // so base64 needs no padding
  std::string text = base64_converted(EVP_EncodeBlock, bytes);
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return std::string(invitation_prefix) + text;
}

InvitationToken parse_invitation(std::string text) {
  std::erase_if(text, [](unsigned char c) { return std::isspace(c) != 0; });
  std::string encoded = text.starts_with(invitation_prefix) ? text.substr(invitation_prefix.size(), invitation_text_max) : "";
  std::ranges::replace(encoded, '-', '+');
  std::ranges::replace(encoded, '_', '/');
  const std::string bytes = base64_converted(EVP_DecodeBlock, encoded);
  wire::Reader reader(bytes);
  const auto field = [&] { return reader.take(reader.varint()); };
  InvitationToken token;
  token.cluster = field();
  token.secret = to_hex(wire::bytes_of(field()));
  token.contacts.resize(std::min<std::uint64_t>(reader.varint(), InvitationToken::contacts_max));
  for (InvitationToken::Contact& contact : token.contacts) {
    contact.address = field();
    contact.key = to_hex(wire::bytes_of(field()));
  }
  if (token.contacts.empty() || invitation_text(token) != text)  // this also compares the checksum
    throw BadRequest("the token is incomplete or mistyped. Copy all of it from the output of `tally cluster invite`");
  return token;
}

}  // namespace tally
