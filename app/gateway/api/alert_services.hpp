// The services that the console offers for a phone and for the dead man's switch. Their hosts are fixed, and each field takes
// only the characters of a key, so a request can choose no host, option, file or program.
#pragma once

#include <string>

namespace tally {

inline constexpr const char* switch_service = "healthchecks";  // the others are phones

// Returns a URL for apprise, or the URL to request for Healthchecks. Throws BadRequest, which never quotes a field.
std::string alert_service_url(const std::string& service, const std::string& secret, const std::string& recipient);

}  // namespace tally
