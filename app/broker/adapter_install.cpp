#include "app/broker/adapter_install.hpp"

#include "node/core/child_process.hpp"
#include "node/core/failure.hpp"
#include "node/external/external_settings.hpp"

namespace tally {
namespace {

std::filesystem::path adapter_install_script() {
  for (const char* folder : {"adapter-sources", "../share/tallystick/adapters"})
    if (auto script = program_directory() / folder / "install.sh"; std::filesystem::exists(script)) return script;
  throw Failure("cannot find the adapters' sources beside " + program_directory().string() + ". Install Tallystick again");
}

}  // namespace

std::filesystem::path install_adapter(const std::string& name) {
  ChildOptions options;
  options.death_signal = SIGTERM;  // lets the script remove its unfinished work
  ChildProcess script({"/bin/sh", adapter_install_script().string(), name, adapters_directory().string()}, options);
  script.wait();
  if (script.code() != 0) throw Failure("the " + name + " adapter was not installed. The reason is printed above");
  return adapters_directory() / name;
}

bool is_adapter_installed(const std::string& name) { return std::filesystem::exists(adapters_directory() / name / "run"); }

bool can_provide_adapter(const std::string& name) {
  if (is_adapter_installed(name)) return true;
  ChildProcess script({"/bin/sh", adapter_install_script().string(), name, "--check"}, ChildOptions{});
  script.wait();
  return script.code() == 0;
}

}  // namespace tally
