#include "app/gateway/users/password.hpp"

#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/evp.h>

#include <stdexcept>

#include "node/storage/secret.hpp"
#include "messages/hex.hpp"

namespace tally {
namespace {

constexpr std::size_t salt_bytes = 16, hash_bytes = 32;

std::string scrypt(std::string_view password, const std::string& salt, const PasswordCost& cost) {
  const auto salt_read = from_hex(salt);
  if (!salt_read)
    throw std::runtime_error("the stored password is corrupt (its salt is not valid hexadecimal). Set a new password");
  const std::uint64_t n = std::uint64_t{1} << cost.log2_n;
  const std::uint64_t memory_max = 2 * 128 * n * cost.r + (std::uint64_t{1} << 20);  // scrypt needs a little over half of this
  std::vector<std::byte> hash(hash_bytes);
  if (EVP_PBE_scrypt(password.data(), password.size(), reinterpret_cast<const unsigned char*>(salt_read->data()),
                     salt_read->size(), n, cost.r, cost.p, memory_max, reinterpret_cast<unsigned char*>(hash.data()),
                     hash.size()) != 1) {
    ERR_clear_error();
    throw std::runtime_error("cannot hash the password. Check that 32 MB of memory is available");
  }
  return to_hex(hash);
}

}  // namespace

PasswordHash hash_password(std::string_view password, const PasswordCost& cost) {
  PasswordHash stored{random_hex(salt_bytes), {}, cost};
  stored.hash = scrypt(password, stored.salt, cost);
  return stored;
}

bool password_matches(std::string_view password, const PasswordHash& stored) {
  const std::string hash = scrypt(password, stored.salt, stored.cost);
  return hash.size() == stored.hash.size() && CRYPTO_memcmp(hash.data(), stored.hash.data(), hash.size()) == 0;
}

// A random hash that matches no password. Checking it makes an unknown user's login take as long as a real one.
PasswordHash dummy_password_hash(const PasswordCost& cost) { return {random_hex(salt_bytes), random_hex(hash_bytes), cost}; }

}  // namespace tally
