// Lists the files that `tally broker go-live` copies from a paper account into the new live account's data directory.
#include "app/broker/live_files.hpp"

#include "files/yaml_document.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/strategies/strategy_file.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
using LiveFiles = std::map<fs::path, fs::path>;  // the source of each file, by its relative path

bool add_live_file(LiveFiles& files, const fs::path& name, const fs::path& source) {
  const fs::path inside = name.lexically_normal();
  std::error_code unreadable;
  if (inside.empty() || inside.is_absolute() || *inside.begin() == ".." || !fs::is_regular_file(source, unreadable)) return false;
  return files.emplace(inside, source).second;
}

// Adds every existing file that a YAML value names, such as keys, certificates and an adapter's script.
void add_files_named_in(LiveFiles& files, const YAML::Node& node, const fs::path& folder) {
  if (node.IsScalar()) add_live_file(files, node.Scalar(), folder / node.Scalar());
  for (const auto& item : node)
    add_files_named_in(files, node.IsMap() ? item.second : static_cast<const YAML::Node&>(item), folder);
}

}  // namespace

LiveFiles live_account_files(const DataDirectory& paper, Symbol paper_account, Profile live, const fs::path& broker_file) {
  LiveFiles files;
  const fs::path bundle = ConfigDirectory(paper, paper_account).current();
  for_each_named_file(live, [&](const std::string& name, BundleFileKind kind) {
    const bool is_broker = name == live.service.broker_file;
    if (!is_broker && !fs::exists(paper.path / name) && fs::exists(name)) return;  // both accounts can use the file in place
    const fs::path in_force = unpacked_file(bundle, name);
    const fs::path source = is_broker ? broker_file : fs::exists(in_force) ? in_force : paper.path / name;
    if (!add_live_file(files, name, source)) return;
    if (kind == BundleFileKind::service)
      add_files_named_in(files, yaml_root(yaml_text_of(source), source.string()), is_broker ? source.parent_path() : paper.path);
    if (kind != BundleFileKind::strategy) return;
    std::vector<std::string> inputs;
    load_strategy(yaml_text_of(source), source.string(), {}, inputs);
    for (const std::string& input : inputs)
      add_live_file(files, fs::path(name).parent_path() / fs::relative(input, source.parent_path()), input);
  });
  return files;
}

}  // namespace tally
