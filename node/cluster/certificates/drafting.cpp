// OpenSSL helpers for creating certificates.
#include "node/cluster/certificates/drafting.hpp"

#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

namespace tally::drafting {
namespace {

using cluster::Bio;
using cluster::CertificateError;
using cluster::Freed;

// Sets a positive, random 16-byte serial number.
void set_random_serial(X509* certificate) {
  unsigned char bytes[16];
  require_openssl(RAND_bytes(bytes, sizeof bytes) == 1, "generating random bytes");
  bytes[0] = (bytes[0] & 0x7F) | 0x40;
  const std::unique_ptr<BIGNUM, Freed<BN_free>> number(BN_bin2bn(bytes, sizeof bytes, nullptr));
  require_openssl(number && BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(certificate)) != nullptr,
                  "setting the certificate serial number");
}

void add_entry(X509_NAME* name, const char* field, const std::string& text) {
  require_openssl(X509_NAME_add_entry_by_txt(name, field, MBSTRING_UTF8, reinterpret_cast<const unsigned char*>(text.data()),
                                             static_cast<int>(text.size()), -1, 0) == 1,
                  "setting the certificate name");
}

Bio pem_input_bio(const std::string& pem) { return Bio(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()))); }

}  // namespace

void require_openssl(bool succeeded, const char* what) {
  if (succeeded) return;
  char reason[256] = "unknown";
  if (const unsigned long code = ERR_get_error()) ERR_error_string_n(code, reason, sizeof reason);
  ERR_clear_error();
  throw CertificateError(std::string(what) + " failed: " + reason);
}

std::string pem_of(X509* certificate) {
  const Bio bio(BIO_new(BIO_s_mem()));
  require_openssl(bio && PEM_write_bio_X509(bio.get(), certificate) == 1, "writing a certificate");
  return cluster::contents_of(bio);
}

std::string pem_of(EVP_PKEY* key) {
  const Bio bio(BIO_new(BIO_s_mem()));
  require_openssl(bio && PEM_write_bio_PKCS8PrivateKey(bio.get(), key, nullptr, nullptr, 0, nullptr, nullptr) == 1,
                  "writing a key");
  return cluster::contents_of(bio);
}

Key new_key() {
  Key key(EVP_EC_gen("P-256"));
  require_openssl(key != nullptr, "generating a key");
  return key;
}

void add_extension(X509* certificate, X509* issuer, int nid, const char* value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  const std::unique_ptr<X509_EXTENSION, Freed<X509_EXTENSION_free>> extension(X509V3_EXT_conf_nid(nullptr, &context, nid, value));
  require_openssl(extension && X509_add_ext(certificate, extension.get(), -1) == 1, "adding a certificate extension");
}

Certificate unsigned_certificate(EVP_PKEY* key, const std::string& organization, const std::string& common_name,
                                 const Validity& validity) {
  Certificate certificate(X509_new());
  require_openssl(certificate && X509_set_version(certificate.get(), X509_VERSION_3) == 1 &&
                      X509_set_pubkey(certificate.get(), key) == 1 &&
                      ASN1_TIME_set(X509_getm_notBefore(certificate.get()), validity.not_before_s) != nullptr &&
                      ASN1_TIME_set(X509_getm_notAfter(certificate.get()), validity.not_after_s) != nullptr,
                  "creating a certificate");
  set_random_serial(certificate.get());
  add_entry(X509_get_subject_name(certificate.get()), "O", organization);
  add_entry(X509_get_subject_name(certificate.get()), "CN", common_name);
  return certificate;
}

void sign(X509* certificate, EVP_PKEY* key) {
  require_openssl(X509_sign(certificate, key, EVP_sha256()) > 0, "signing a certificate");
}

Certificate certificate_in(const std::string& pem) {
  Certificate certificate(PEM_read_bio_X509(pem_input_bio(pem).get(), nullptr, nullptr, nullptr));
  ERR_clear_error();
  return certificate;
}

Key key_in(const std::string& pem) {
  const auto no_password = [](char*, int, int, void*) { return 0; };  // never prompt for a password
  Key key(PEM_read_bio_PrivateKey(pem_input_bio(pem).get(), nullptr, no_password, nullptr));
  ERR_clear_error();
  return key;
}

}  // namespace tally::drafting
