#include "node/storage/recovery_key.hpp"

#include <openssl/evp.h>
#include <openssl/rand.h>

#include <cctype>
#include <memory>
#include <utility>

#include "messages/assert.hpp"
#include "node/core/failure.hpp"
#include "node/storage/secret.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"
#include "persistence/sha256.hpp"

namespace tally {
namespace {

constexpr std::size_t recovery_key_digits = 32, key_group_digits = 4, key_id_digits = 8;
constexpr std::size_t gcm_nonce_bytes = 12, gcm_tag_bytes = 16;
constexpr std::string_view encrypted_file_mark = "tallystick-encrypted 1 ";
constexpr std::size_t encrypted_header_bytes = encrypted_file_mark.size() + key_id_digits + gcm_nonce_bytes;

std::string with_check_digits(const std::string& digits) {
  return digits + hash_of_secret("check " + digits).substr(0, key_group_digits);
}

unsigned char* openssl_bytes(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

// Encrypts or decrypts, in place, the bytes between the header and the tag. Returns false if the tag does not match.
bool apply_gcm(bool encrypts, const std::string& digits, const std::string& name, std::string& stored) {
  TALLY_ASSERT(stored.size() >= encrypted_header_bytes + gcm_tag_bytes);
  if (!std::in_range<int>(stored.size())) throw Failure(name + " is too large for an encrypted backup, which takes up to 2 GiB.");
  const std::string labelled = "key " + digits;
  const auto key = sha256(std::as_bytes(std::span(labelled)));
  std::string associated = stored.substr(0, encrypted_header_bytes) + name;
  const int size = static_cast<int>(stored.size() - encrypted_header_bytes - gcm_tag_bytes);
  unsigned char *const body = openssl_bytes(stored) + encrypted_header_bytes, *const tag = body + size;
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> cipher(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  int written = 0;
  return cipher &&
         EVP_CipherInit_ex(cipher.get(), EVP_aes_256_gcm(), nullptr, reinterpret_cast<const unsigned char*>(key.data()),
                           body - gcm_nonce_bytes, encrypts ? 1 : 0) == 1 &&
         EVP_CipherUpdate(cipher.get(), nullptr, &written, openssl_bytes(associated), static_cast<int>(associated.size())) == 1 &&
         EVP_CipherUpdate(cipher.get(), body, &written, body, size) == 1 &&
         (encrypts || EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_AEAD_SET_TAG, gcm_tag_bytes, tag) == 1) &&
         EVP_CipherFinal_ex(cipher.get(), tag, &written) == 1 &&
         (!encrypts || EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_AEAD_GET_TAG, gcm_tag_bytes, tag) == 1);
}

}  // namespace

RecoveryKey::RecoveryKey(std::string_view typed) {
  std::string digits;
  for (const unsigned char letter : typed)
    if (!std::isspace(letter) && letter != '-') digits += static_cast<char>(std::tolower(letter));
  digits_ = digits.substr(0, recovery_key_digits);
  if (digits_.size() != recovery_key_digits || digits != with_check_digits(digits_))
    throw BadRequest("the recovery key is mistyped or incomplete. It has nine groups of four characters, from 0-9 and A-F.");
}

RecoveryKey RecoveryKey::generate() { return RecoveryKey(with_check_digits(random_hex(recovery_key_digits / 2))); }

std::string RecoveryKey::text() const {
  TALLY_ASSERT(!empty());
  std::string text;
  for (std::size_t count = 0; const unsigned char digit : with_check_digits(digits_)) {
    if (count++ % key_group_digits == 0 && !text.empty()) text += '-';
    text += static_cast<char>(std::toupper(digit));
  }
  return text;
}

std::string RecoveryKey::id() const { return empty() ? "" : hash_of_secret("id " + digits_).substr(0, key_id_digits); }

std::string RecoveryKey::encrypt(const std::string& name, std::string content) const {
  if (empty()) return content;
  std::string nonce(gcm_nonce_bytes, '\0');
  const bool has_nonce = RAND_bytes(openssl_bytes(nonce), gcm_nonce_bytes) == 1;
  content.insert(0, std::string(encrypted_file_mark) + id() + nonce).append(gcm_tag_bytes, '\0');
  if (!has_nonce || !apply_gcm(true, digits_, name, content))
    throw Failure("cannot encrypt the backup. Allow AES-256-GCM in the OpenSSL configuration.");
  return content;
}

std::string RecoveryKey::decrypt(const std::string& name, std::string stored) const {
  if (empty()) return stored;
  if (stored.size() < encrypted_header_bytes + gcm_tag_bytes || !apply_gcm(false, digits_, name, stored))
    throw Damaged("the backup is damaged: " + name + " was truncated or altered. Restore another copy, which --list shows.");
  return stored.substr(encrypted_header_bytes, stored.size() - encrypted_header_bytes - gcm_tag_bytes);
}

std::string recovery_key_id_in(std::string_view stored) {
  return std::string(stored.starts_with(encrypted_file_mark) ? stored.substr(encrypted_file_mark.size(), key_id_digits) : "");
}

std::filesystem::path recovery_key_file(const DataDirectory& data) { return data.path / "backup-state" / "recovery.key"; }

RecoveryKey recovery_key_of(const DataDirectory& data) try {
  return std::filesystem::exists(recovery_key_file(data)) ? RecoveryKey(read_file(recovery_key_file(data))) : RecoveryKey();
} catch (const BadRequest&) {
  throw Damaged(recovery_key_file(data).string() + " is damaged. Delete it, and run `tally backup --recovery-key-file FILE`.");
}

void set_recovery_key(const DataDirectory& data, const RecoveryKey& key) {
  if (key.empty()) return;
  make_private_directory(recovery_key_file(data).parent_path());
  write_private_file_atomically(recovery_key_file(data), key.text() + '\n');
}

}  // namespace tally
