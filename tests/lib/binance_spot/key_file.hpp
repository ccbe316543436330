// A generated API key file for tests. The mock venue uses its public key to verify signatures.
#pragma once

#include <openssl/evp.h>
#include <openssl/pem.h>

#include <array>
#include <filesystem>
#include <memory>
#include <string>

namespace tally::test {

class KeyFile {
 public:
  explicit KeyFile(const std::filesystem::path& directory) : file_((directory / "binance.key").string()) {
    EVP_PKEY* generated = nullptr;
    const std::unique_ptr<EVP_PKEY_CTX, void (*)(EVP_PKEY_CTX*)> context(EVP_PKEY_CTX_new_id(EVP_PKEY_ED25519, nullptr),
                                                                         EVP_PKEY_CTX_free);
    EVP_PKEY_keygen_init(context.get());
    EVP_PKEY_keygen(context.get(), &generated);
    key_.reset(generated);
    std::FILE* const out = std::fopen(file_.c_str(), "w");
    std::fputs("testkey1\n", out);
    PEM_write_PrivateKey(out, key_.get(), nullptr, nullptr, 0, nullptr, nullptr);
    std::fclose(out);
    std::filesystem::permissions(file_, std::filesystem::perms::owner_read | std::filesystem::perms::owner_write);
  }

  const std::string& file() const { return file_; }

  bool is_valid_signature(const std::string& payload, const std::string& base64) const {
    std::array<unsigned char, 96> signature{};
    if (base64.size() != 88) return false;
    EVP_DecodeBlock(signature.data(), reinterpret_cast<const unsigned char*>(base64.data()), 88);
    const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    return EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, key_.get()) == 1 &&
           EVP_DigestVerify(context.get(), signature.data(), 64, reinterpret_cast<const unsigned char*>(payload.data()),
                            payload.size()) == 1;
  }

 private:
  std::string file_;
  std::unique_ptr<EVP_PKEY, void (*)(EVP_PKEY*)> key_{nullptr, EVP_PKEY_free};
};

}  // namespace tally::test
