#include "app/broker/adapter_install.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <fstream>
#include <iostream>
#include <iterator>

#include "node/core/child_process.hpp"
#include "node/core/failure.hpp"
#include "node/broker/external/external_settings.hpp"

namespace tally {
namespace {

std::filesystem::path adapter_install_script() {
  for (const char* folder : {"adapter-sources", "../share/tallystick/adapters"})
    if (auto script = program_directory() / folder / "install.sh"; std::filesystem::exists(script)) return script;
  throw Failure("cannot find the adapters' sources beside " + program_directory().string() + ". Install Tallystick again");
}

bool have_same_bytes(const std::filesystem::path& first, const std::filesystem::path& second) {
  std::ifstream one(first, std::ios::binary), other(second, std::ios::binary);
  using Bytes = std::istreambuf_iterator<char>;
  return std::equal(Bytes(one), Bytes(), Bytes(other), Bytes());
}

}  // namespace

// A bundled adapter is installed with its sources. An adapter without them is the user's own, and is never replaced.
bool is_adapter_outdated(const std::string& name) try {
  const std::filesystem::path installed = adapters_directory() / name;
  if (!std::filesystem::exists(installed / name / "package.json")) return false;
  const std::filesystem::path sources = adapter_install_script().parent_path();
  for (const std::string& folder : {std::string("kit"), name, name + "/src"})
    for (const auto& file : std::filesystem::directory_iterator(sources / folder))
      if (file.is_regular_file() && !have_same_bytes(file.path(), installed / folder / file.path().filename())) return true;
  return false;
} catch (const std::exception&) {  // this release has no sources for the adapter
  return false;
}

std::filesystem::path install_adapter(const std::string& name) {
  ChildOptions options;
  options.death_signal = SIGTERM;  // lets the script remove its unfinished work
  ChildProcess script({"/bin/sh", adapter_install_script().string(), name, adapters_directory().string()}, options);
  script.wait();
  if (script.code() != 0) throw Failure("the " + name + " adapter was not installed. The reason is printed above");
  return adapters_directory() / name;
}

bool is_adapter_installed(const std::string& name) { return std::filesystem::exists(adapters_directory() / name / "run"); }

std::string outdated_adapter_of(const BrokerConfig& config) {
  YamlSection settings = config.settings;
  if (config.broker != "external" || !settings.has("adapter")) return {};
  const auto name = settings.value<std::string>("adapter");
  // tallyd calls this often, so the files are compared only after an installation, and once a minute.
  using Stamp = std::pair<std::filesystem::file_time_type, std::int64_t>;
  thread_local std::map<std::string, std::pair<Stamp, bool>> results;
  std::error_code missing;
  const Stamp stamp{std::filesystem::last_write_time(adapters_directory() / name / "run", missing),
                    std::chrono::steady_clock::now().time_since_epoch() / std::chrono::minutes(1)};
  if (results[name].first != stamp) results[name] = {stamp, is_adapter_outdated(name)};
  return results[name].second ? name : "";
}

std::optional<std::string> outdated_adapter_warning(const BrokerConfig& config) {
  const std::string name = outdated_adapter_of(config);
  if (name.empty()) return std::nullopt;
  return "the " + name + " adapter is from another release. Run `tally broker install " + name + "`, and restart the account";
}

void ensure_adapter_installed(const std::string& name) {
  if (!is_adapter_installed(name)) {
    std::cerr << "Installing the " << name << " adapter.\n";
    install_adapter(name);
    return;
  }
  try {
    if (!is_adapter_outdated(name)) return;
    std::cerr << "Updating the " << name << " adapter.\n";
    install_adapter(name);
  } catch (const std::exception& error) {
    std::cerr << "warning: " << error.what() << ". The earlier installation stays in use. Update it with `tally broker install "
              << name << "`.\n";
  }
}

bool can_install_adapter(const std::string& name) {
  if (is_adapter_installed(name)) return true;
  ChildProcess script({"/bin/sh", adapter_install_script().string(), name, "--check"}, ChildOptions{});
  script.wait();
  return script.code() == 0;
}

}  // namespace tally
