// Restricts the files that an untrusted backtest configuration (from the console, or with --files-below) may use.
#include "app/backtest/config/untrusted_files.hpp"

#include <spdlog/spdlog.h>

#include "app/backtest/config/python_strategy.hpp"
#include "files/yaml_document.hpp"
#include "node/account/bundle/api_keys.hpp"
#include "node/account/bundle/uploaded_names.hpp"
#include "node/strategies/strategy_file.hpp"

namespace tally::backtest {

std::filesystem::path file_below(const std::vector<std::filesystem::path>& folders, const std::string& named) {
  if (named.find('\0') != std::string::npos) throw ProfileError("the name of a file contains a null character. Remove it");
  std::string searched;
  bool is_forbidden = false;
  for (const std::filesystem::path& folder : folders) {
    searched.append(searched.empty() ? "" : " or ").append(folder.string());
    std::error_code missing;
    const std::filesystem::path root = std::filesystem::canonical(folder, missing);
    if (missing) continue;
    std::filesystem::path file = std::filesystem::canonical(root / named, missing);
    // A missing file outside the folder gets the same error as an existing one, so the error does not reveal which files exist.
    if (!is_offered_file(root, missing ? (root / named).lexically_normal() : file))
      is_forbidden = true;
    else if (!missing && std::filesystem::is_regular_file(file, missing))
      return file;
  }
  const std::string problem = fmt::format("cannot find file '{}' in {}", named, searched);
  if (!is_forbidden) throw ProfileError(problem);
  throw ProfileError(command_line_only + problem + ". Other folders, key files and the node's own files are not allowed");
}

std::optional<std::string> untrusted_strategy_refusal(const std::vector<std::filesystem::path>& folders,
                                                      const std::filesystem::path& file) {
  if (!is_python_file(file)) {
    const std::string text = yaml_text_of(file);
    read_strategy(text, file.string());  // reports a misspelled key as such
    const auto forbidden = forbidden_strategy_change(file.string(), "", text, [&](const std::filesystem::path& calendar) {
      return !file_below(folders, (file.parent_path() / calendar).string()).empty();
    });
    if (!forbidden) return std::nullopt;
    if (forbidden->section != "program") return forbidden->refusal;
  }
  return fmt::format(
      "{}'{}' runs a program, which is not allowed from the console or with --files-below. Run this backtest on "
      "the command line instead",
      command_line_only, file.filename().string());
}

}  // namespace tally::backtest
