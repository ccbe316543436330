#include "node/account/bundle/alert_change.hpp"

#include <yaml-cpp/yaml.h>

#include <algorithm>

#include "node/config/profile_in_force.hpp"
#include "node/config/yaml_keys.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

std::string named_notifier_file(const std::string& profile) {
  const std::string file = read_profile_text(profile, bundled_profile).service.notifier_file;
  return file.empty() ? file : bundle_name(file);
}

std::string notifier_text_in(const Bundle& bundle) {
  const BundleItem* item = bundle.empty() ? nullptr : bundle.find(named_notifier_file(bundle.profile()));
  return item && item->content ? *item->content : "";
}

// Whether `next` is `base` with these files.
bool differs_only_by(const Bundle& base, const Bundle& next, const std::map<std::string, std::string>& files) {
  Bundle expected = base;
  for (const auto& [name, text] : files) {
    const BundleItem* item = next.find(name);
    if (!item || item->file.hash != content_hash(text)) return false;
    expected.put(*item);
  }
  return expected.files() == next.files();
}

}  // namespace

std::string with_notifier(const std::string& profile) {
  return with_yaml_value(profile, {"service", "notifier"}, default_notifier_file);
}

std::string with_phone(const std::string& notifier, const std::string& secret_file, bool is_webhook) {
  std::string severity = "warning", others;
  const std::string in_flow_style = notifier.empty() ? "" : yaml_values(notifier)[{"destinations"}];
  for (const auto& destination : YAML::Load(in_flow_style)) {
    if (destination["name"].as<std::string>("") != "phone")
      others += ", " + YAML::Dump(destination);
    else if (destination["investor"])
      throw BadRequest("the destination 'phone' belongs to an investor. Rename it in the notifier's file");
    else
      severity = destination["severity"].as<std::string>("info");
  }
  const std::string item =
      "{name: phone, severity: " + severity +
      (is_webhook ? ", webhookFile: " + secret_file : ", command: [apprise, --config, " + secret_file + ']') + '}';
  if (notifier.empty()) return "destinations:\n  - " + item + '\n';
  return with_yaml_changes(notifier, {YamlChange{{"destinations"}, std::nullopt, '[' + item + others + ']'}});
}

std::string with_dead_mans_switch(const std::string& notifier, const std::string& secret_file) {
  return notifier.empty() ? "deadMansSwitch: {urlFile: " + secret_file + "}\n"
                          : with_yaml_value(notifier, {"deadMansSwitch", "urlFile"}, secret_file);
}

std::string alert_secret_file(bool is_switch, const std::string& service, const std::string& url) {
  constexpr std::size_t hash_digits = 24;
  return (is_switch ? "switch-" : "phone-") + service + '-' + content_hash(url).substr(0, hash_digits) + ".key";
}

std::map<std::string, std::string> files_with_alert_secret(const std::string& profile, const std::string& notifier,
                                                           const std::string& secret_file) {
  const std::string edited = secret_file.starts_with("switch-") ? with_dead_mans_switch(notifier, secret_file)
                                                                : with_phone(notifier, secret_file, false);
  const std::string name = named_notifier_file(profile);
  if (name.empty()) return {{bundled_profile, with_notifier(profile)}, {default_notifier_file, edited}};
  return {{name, yaml_changes(notifier, edited).empty() ? notifier : edited}};
}

std::string alert_change_text(const Bundle& base, const Bundle& next) {
  const std::string before = notifier_text_in(base), after = notifier_text_in(next);
  if (base.empty() || before == after) return "";
  for (const std::string_view prefix : {"phone-", "switch-"})
    for (std::size_t at = after.find(prefix); at != std::string::npos; at = after.find(prefix, at + 1)) {
      const std::string stem = after.substr(at, after.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-", at) - at);
      if (differs_only_by(base, next, files_with_alert_secret(base.profile(), before, stem + ".key")))
        return (prefix == "phone-" ? "a new phone for alerts at " : "a new dead man's switch at ") +
               stem.substr(prefix.size(), stem.rfind('-') - prefix.size());
    }
  return "";
}

}  // namespace tally
