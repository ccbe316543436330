// The console's TLS certificate for addresses other than loopback. It is either generated or supplied by the user.
//
// A generated certificate is issued on first use by a dedicated certificate authority (CA). The CA is constrained to server
// certificates for this machine's names and for private networks, so trusting ca.pem in a browser exposes no other site.
//
//   DATA/console/ca.pem, ca.key    the CA; import ca.pem into browsers and API clients
//   DATA/console/console.pem       the certificate and its key in one file, replaced atomically
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "app/gateway/http/http_server.hpp"
#include "messages/ids.hpp"
#include "node/config/data_directory.hpp"

namespace tally {

// localhost, the host's name, and the addresses of its interfaces.
std::vector<std::string> machine_names();

// Returns the generated certificate, which is valid for a year. It is reissued a month before it expires, or if it lacks one of
// `names`, so call this at startup and once a day. If the CA does not cover a name or is about to expire, the CA is replaced and
// a warning is logged. Throws cluster::CertificateError or std::system_error.
TlsFiles console_certificate(const DataDirectory& data, const std::vector<std::string>& names, Time now);

// Validates a user-supplied certificate and key. Throws cluster::CertificateError if they are unreadable or do not match. An
// expired certificate is accepted with a warning in the log.
TlsFiles user_supplied_certificate(const std::filesystem::path& certificate, const std::filesystem::path& key, Time now);

}  // namespace tally
