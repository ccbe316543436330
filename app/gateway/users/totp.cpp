#include "app/gateway/users/totp.hpp"

#include <openssl/crypto.h>
#include <openssl/hmac.h>

#include <array>
#include <boost/endian/conversion.hpp>
#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <cctype>
#include <vector>

#include "node/storage/secret.hpp"
#include "messages/hex.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

constexpr std::string_view base32_alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
constexpr std::size_t totp_key_length = 32;
constexpr std::int64_t totp_step_ns = 30 * ns_per_s;

std::string random_base32(std::size_t length) {
  const auto random = from_hex(random_hex(length));
  std::string text;
  for (const std::byte byte : *random) text += base32_alphabet[std::to_integer<std::size_t>(byte) % base32_alphabet.size()];
  return text;
}

std::vector<unsigned char> decode_totp_key(std::string_view key) {
  if (key.size() != totp_key_length || key.find_first_not_of(base32_alphabet) != std::string_view::npos)
    throw BadRequest("the key must be 32 characters of base32. Get one from POST /v1/second-factor/key");
  std::vector<unsigned char> bytes;
  std::size_t buffer = 0, bits = 0;
  for (const char digit : key) {
    buffer = (buffer << 5) | base32_alphabet.find(digit);
    bits += 5;
    if (bits < 8) continue;
    bits -= 8;
    bytes.push_back(static_cast<unsigned char>(buffer >> bits));
  }
  return bytes;
}

std::string normalized_code(std::string_view typed) {
  std::string code;
  for (const unsigned char c : typed)
    if (c != ' ' && c != '-') code += static_cast<char>(std::toupper(c));
  return code;
}

}  // namespace

std::string fresh_totp_key() { return random_base32(totp_key_length); }

std::string totp_uri(std::string_view key, std::string_view user) {
  return "otpauth://totp/Tallystick:" + boost::urls::encode(user, boost::urls::unreserved_chars) +
         "?issuer=Tallystick&secret=" + std::string(key);
}

std::string totp_code(std::string_view key, std::int64_t step, int digits) {
  const std::vector<unsigned char> secret = decode_totp_key(key);
  std::array<unsigned char, 8> counter{};
  boost::endian::store_big_s64(counter.data(), step);
  std::array<unsigned char, 20> mac{};
  if (!HMAC(EVP_sha1(), secret.data(), static_cast<int>(secret.size()), counter.data(), counter.size(), mac.data(), nullptr))
    throw std::runtime_error("cannot check the code. Allow HMAC-SHA-1 in the OpenSSL configuration");
  std::uint32_t value = boost::endian::load_big_u32(&mac[mac.back() & 0xfU]) & 0x7fff'ffffU;  // RFC 4226, section 5.3
  std::string code(static_cast<std::size_t>(digits), '0');
  for (auto digit = code.rbegin(); digit != code.rend(); ++digit, value /= 10) *digit = static_cast<char>('0' + value % 10);
  return code;
}

std::optional<std::int64_t> totp_step_of(std::string_view key, std::string_view code, Time now) {
  const std::string given = normalized_code(code);
  for (const std::int64_t drift : {1, 0, -1}) {
    const std::int64_t step = now.ns / totp_step_ns + drift;
    const std::string expected = totp_code(key, step);
    if (given.size() == expected.size() && CRYPTO_memcmp(given.data(), expected.data(), given.size()) == 0) return step;
  }
  return std::nullopt;
}

std::string fresh_typed_code() {
  std::string code = random_base32(4);
  for (int group = 1; group < 4; ++group) code.append("-").append(random_base32(4));
  return code;
}

std::string hash_of_typed_code(std::string_view code) { return hash_of_secret(normalized_code(code)); }

}  // namespace tally
