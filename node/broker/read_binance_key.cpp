#include "node/broker/read_binance_key.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include <algorithm>
#include <array>
#include <memory>
#include <stdexcept>

#include "node/broker/key_file.hpp"

namespace tally {
namespace {

// Erased from memory when it is destroyed.
struct Secret {
  ~Secret() { OPENSSL_cleanse(text.data(), text.size()); }
  std::string text;
};

std::string first_line(std::string_view text) {
  const auto begin = text.find_first_not_of(" \t\r\n");
  if (begin == std::string_view::npos) return {};
  return std::string(text.substr(begin, text.find_first_of(" \t\r\n", begin) - begin));
}

std::shared_ptr<EVP_PKEY> private_key_of(std::string_view text) {
  const std::unique_ptr<BIO, void (*)(BIO*)> memory(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), BIO_free_all);
  const auto no_password = [](char*, int, int, void*) { return 0; };  // never prompt for a password
  EVP_PKEY* const key = PEM_read_bio_PrivateKey(memory.get(), nullptr, no_password, nullptr);
  return {key, EVP_PKEY_free};
}

std::string signature(EVP_PKEY* key, std::string_view text) {
  const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  std::array<unsigned char, 64> bytes{};
  std::size_t size = bytes.size();
  if (EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, key) != 1 ||
      EVP_DigestSign(context.get(), bytes.data(), &size, reinterpret_cast<const unsigned char*>(text.data()), text.size()) != 1)
    throw std::runtime_error("OpenSSL failed to sign the request. Check the private key in the key file");
  std::array<unsigned char, 90> base64{};
  const int length = EVP_EncodeBlock(base64.data(), bytes.data(), static_cast<int>(size));
  return {reinterpret_cast<const char*>(base64.data()), static_cast<std::size_t>(length)};
}

}  // namespace

binance_spot::ApiKey read_binance_key(const std::filesystem::path& file) {
  const Secret secret{read_key_file(file)};
  const std::string_view text = secret.text;
  binance_spot::ApiKey key;
  key.name = first_line(text);
  const bool named = key.name.size() >= 8 && std::ranges::all_of(key.name, [](unsigned char c) { return std::isalnum(c); });
  if (!named)
    throw std::runtime_error("key file " + file.string() + ": the first line must be the API key, exactly as Binance shows it");
  const auto private_key = private_key_of(text);
  if (!private_key || EVP_PKEY_id(private_key.get()) != EVP_PKEY_ED25519)
    throw std::runtime_error(
        "key file " + file.string() +
        ": the API key must be followed by an unencrypted Ed25519 private key (openssl genpkey -algorithm ed25519)");
  key.sign = [private_key](std::string_view payload) { return signature(private_key.get(), payload); };
  return key;
}

}  // namespace tally
