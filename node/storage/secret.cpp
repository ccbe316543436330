#include "node/storage/secret.hpp"

#include <sys/random.h>

#include <stdexcept>
#include <vector>

#include "messages/hex.hpp"
#include "persistence/sha256.hpp"

namespace tally {

std::string random_hex(std::size_t bytes) {
  std::vector<std::byte> random(bytes);
  if (getrandom(random.data(), random.size(), 0) != static_cast<ssize_t>(random.size()))  // no short reads up to 256 bytes
    throw std::runtime_error("cannot generate a secret: getrandom() failed");
  return to_hex(random);
}

std::string hash_of_secret(std::string_view secret) { return to_hex(sha256(std::as_bytes(std::span(secret)))); }

}  // namespace tally
