// The edits that add or replace an account's phone or dead man's switch. They name a secret's file, but never hold the secret.
#pragma once

#include <map>
#include <string>

#include "node/account/bundle/bundle.hpp"

namespace tally {

inline constexpr const char* default_notifier_file = "notify.yaml";

// These take and return the text of a file. The notifier's may be empty. A replaced phone keeps its severity.
std::string with_notifier(const std::string& profile);
std::string with_phone(const std::string& notifier, const std::string& secret_file, bool is_webhook);
std::string with_dead_mans_switch(const std::string& notifier, const std::string& secret_file);

// The file for a URL that was entered in the console. The name contains the URL's hash, so an approval covers exactly that URL,
// the old one works until then, and entering it on another node changes no configuration.
std::string alert_secret_file(bool is_switch, const std::string& service, const std::string& url);
// The files of the configuration that uses this secret, by name.
std::map<std::string, std::string> files_with_alert_secret(const std::string& profile, const std::string& notifier,
                                                           const std::string& secret_file);
// If exactly such an edit leads from `base` to `next`, describes it for its approver. Otherwise returns an empty string.
std::string alert_change_text(const Bundle& base, const Bundle& next);

}  // namespace tally
