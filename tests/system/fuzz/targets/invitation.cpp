// Fuzz target for invitation tokens. The input is tried as the text of a token, and as the fields that its checksum covers.
#include <algorithm>

#include "node/account/bundle/bundle.hpp"
#include "node/cluster/invitation_token.hpp"
#include "node/core/failure.hpp"
#include "persistence/crc32c.hpp"
#include "persistence/wire.hpp"
#include "tests/system/fuzz/inputs.hpp"
#include "tests/system/fuzz/laws.hpp"
#include "tests/system/fuzz/targets.hpp"

namespace tally::fuzz {
namespace {

std::string sealed_invitation(std::string fields) {
  wire::append_be(fields, crc32c(wire::bytes_of(fields)));
  fields.resize((fields.size() + 2) / 3 * 3);
  std::string text = to_base64(fields);
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return "tally1-" + text;
}

bool check_invitation_text(const std::string& text) {
  InvitationToken token;
  if (!accepts<BadRequest>([&] { token = parse_invitation(text); })) return false;
  expect(!token.contacts.empty() && token.contacts.size() <= InvitationToken::contacts_max, "a token has one to three contacts");
  std::string written = invitation_text(token);
  expect(!accepts<BadRequest>([&] { parse_invitation(written.substr(0, written.size() - 4)); }), "a truncated token is refused");
  expect(parse_invitation(written.insert(written.size() / 2, "\r\n ")) == token, "a token survives a line break");
  return true;
}

}  // namespace

bool check_invitation(std::string_view input) {
  return check_invitation_text(std::string(input)) || check_invitation_text(sealed_invitation(std::string(input)));
}

std::vector<std::string> invitation_samples() {
  const auto field = [](const std::string& text) { return static_cast<char>(text.size()) + text; };
  const std::string head = field("desk") + field(std::string(16, 's')), key = field(std::string(32, 'k'));
  return {head + '\1' + field("127.0.0.1:9470") + key,
          head + '\3' + field("a.example:1") + key + field("[::1]:9470") + key + field("c.example:65535") + key,
          invitation_text({"desk", std::string(32, 'f'), {{"a.example:9470", std::string(64, 'e')}}})};
}

}  // namespace tally::fuzz
