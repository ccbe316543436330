// Per-machine setup for reaching the broker: installs the adapter, and stores API keys from a file or a prompt.
#include "app/setup/broker_access.hpp"

#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "app/broker/adapter_install.hpp"
#include "app/commands/operations/password_prompt.hpp"
#include "app/exit_code.hpp"
#include "app/setup/prompt.hpp"
#include "node/broker/key_file.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

std::string setting_or_empty(YamlSection section, const char* key) {
  return section.has(key) ? section.value<std::string>(key) : "";
}

std::set<std::string> key_file_names(YamlSection settings) {
  std::set<std::string> names{setting_or_empty(settings, "keyFile")};
  for (const char* session : {"orders", "dropCopy", "marketData"})
    if (settings.is_section(session)) names.insert(setting_or_empty(settings.section(session), "passwordFile"));
  names.erase("");
  return names;
}

// Empty if the keys cannot be typed, because their names are unknown or they span several lines.
std::vector<std::string> typed_key_names(YamlSection settings) {
  const std::string adapter = setting_or_empty(settings, "adapter");
  if (adapter == "alpaca") return {"keyId", "secret"};
  if (adapter != "ccxt" || !settings.is_section("settings")) return {};
  const std::string exchange = setting_or_empty(settings.section("settings"), "exchange");
  if (exchange == "okx") return {"apiKey", "secret", "password"};
  if (exchange == "binance" || exchange == "bybit" || exchange == "kraken") return {"apiKey", "secret"};
  return {};
}

std::string key_file_content(const BrokerConfig& config, const std::string& name,
                             const std::optional<std::filesystem::path>& keys) {
  const std::vector<std::string> names = typed_key_names(config.settings);
  std::string content;
  if (keys || names.empty() || !can_prompt()) {
    std::string question = "Private file with the broker's keys, to be copied to " + name;
    for (const std::string& key : names)
      question.append(key == names.front() ? ", with the lines `" : ", `").append(key).append(": ...`");
    if (config.broker == "binance")
      question += ", with the API key and then its Ed25519 private key (see docs/reference/brokers-binance.md#setup)";
    answer_question({"--keys", question}, keys.value_or("").string(), can_prompt(),
                    [&](const std::string& file) { content = read_key_file(file); });
    return content;
  }
  std::cerr << "Use keys that may trade, but not withdraw. They stay on this machine, and are not shown as you type.\n";
  for (const std::string& key : names)
    content.append(key).append(": ").append(boost::json::serialize(boost::json::value(prompt_for_secret(key)))).append("\n");
  return content;
}

}  // namespace

void require_directory_owner(const std::filesystem::path& directory) {
  struct stat status {};
  // Root may own a mount point that it has opened to the user.
  if (::stat(directory.c_str(), &status) != 0 || status.st_uid == ::geteuid() || status.st_uid == 0) return;
  const passwd* const owner = ::getpwuid(status.st_uid);
  if (!owner) return;  // such as a volume in a container
  const std::string name = owner->pw_name;
  throw Refused(directory.string() + " belongs to the user " + name +
                ", who could not use the new files. Run this command with `sudo -u " + name +
                "`, or choose another directory with --data");
}

void prepare_broker_access(const BrokerConfig& config, const std::optional<std::filesystem::path>& keys) {
  const std::string adapter = setting_or_empty(config.settings, "adapter");
  if (std::ranges::count(bundled_adapters, adapter) > 0) ensure_adapter_installed(adapter);
  const std::set<std::string> names = key_file_names(config.settings);
  if (keys && names.empty())
    std::cerr << "tally: warning: --keys is not used, because the broker's file names no key file. If the adapter needs keys, "
                 "add `keyFile: broker.key` to its `external` section.\n";
  if (keys && names.size() > 1)
    throw CommandFailed(exit_usage, "--keys: the broker has several password files. Copy them to " + config.folder.string() +
                                        ", and omit --keys");
  for (const std::string& name : names) {
    const std::filesystem::path file = std::filesystem::absolute(config.folder / name);
    if (!keys && std::filesystem::exists(file)) continue;
    const std::string content = key_file_content(config, name, keys);
    create_durable_directories(file.parent_path());
    write_private_file_atomically(file, content);
  }
}

}  // namespace tally
