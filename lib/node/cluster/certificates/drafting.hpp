// A certificate in the making (OpenSSL): a key, a draft, what it may be used for, the signature. All throw
// cluster::CertificateError with one line.
#pragma once

#include <string>

#include "actors/host/cluster/certificate.hpp"
#include "actors/host/cluster/openssl_handles.hpp"
#include "node/cluster/certificates/authority.hpp"

namespace tally::drafting {

using cluster::Certificate;
using cluster::Key;

void need(bool done, const char* what);  // throws what OpenSSL says, unless it is done

Key new_key();  // EC P-256
// With a random number, and neither an issuer nor a signature yet.
Certificate drafted(EVP_PKEY* key, const std::string& organization, const std::string& common_name, const Validity& validity);
void add_extension(X509* certificate, X509* issuer, int nid, const char* value);
void sign(X509* certificate, EVP_PKEY* key);

std::string pem_of(X509* certificate);
std::string pem_of(EVP_PKEY* key);
// The first of a text; null where there is none. An encrypted key is none.
Certificate certificate_in(const std::string& pem);
Key key_in(const std::string& pem);

}  // namespace tally::drafting
