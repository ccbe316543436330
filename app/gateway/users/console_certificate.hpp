// What the console proves itself with beyond loopback: a certificate of its own, or the person's.
//
// Its own is made at first need, by an authority in DATA/console/ that nobody else uses and that can vouch for little: for this
// machine's names, for private networks, and for servers alone. So who lets a browser trust ca.pem gives nothing else away.
//
//   DATA/console/ca.pem, ca.key    the authority; ca.pem is for browsers and programs that come here
//   DATA/console/console.pem       certificate and key in one file, replaced as one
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

// The console's own: for a year, made anew a month before its end, or when a name is asked for that it does not have; so ask at
// the start and once a day. Where the authority cannot vouch for a name, or is near its own end, it is replaced, and a warning is
// logged. Throws cluster::CertificateError, std::system_error.
TlsFiles console_certificate(const DataDirectory& data, const std::vector<std::string>& names, Time now);

// The person's own, as they are. Throws cluster::CertificateError where they cannot be read, or the key is another's; one that is
// over is used, with a warning in the log.
TlsFiles own_certificate(const std::filesystem::path& certificate, const std::filesystem::path& key, Time now);

}  // namespace tally
