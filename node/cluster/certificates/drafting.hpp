// OpenSSL helpers for creating a certificate: key generation, extensions, signing and PEM conversion. On failure they throw
// cluster::CertificateError with a one-line message.
#pragma once

#include <string>

#include "actors/host/cluster/certificate.hpp"
#include "actors/host/cluster/openssl_handles.hpp"
#include "node/cluster/certificates/authority.hpp"

namespace tally::drafting {

using cluster::Certificate;
using cluster::Key;

void require_openssl(bool succeeded, const char* what);  // if `succeeded` is false, throws OpenSSL's error for the step `what`

Key new_key();  // EC P-256
// Returns a certificate with a random serial number, and without an issuer or a signature.
Certificate unsigned_certificate(EVP_PKEY* key, const std::string& organization, const std::string& common_name,
                                 const Validity& validity);
void add_extension(X509* certificate, X509* issuer, int nid, const char* value);
void sign(X509* certificate, EVP_PKEY* key);

std::string pem_of(X509* certificate);
std::string pem_of(EVP_PKEY* key);
// Return the first certificate or key in a PEM text, or null if there is none. An encrypted key also gives null.
Certificate certificate_in(const std::string& pem);
Key key_in(const std::string& pem);

}  // namespace tally::drafting
