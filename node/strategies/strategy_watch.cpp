#include "node/strategies/strategy_watch.hpp"

#include <filesystem>

#include "messages/hex.hpp"
#include "persistence/sha256.hpp"
#include "strategy/engine/role_copies.hpp"

namespace tally {
namespace {

std::string hash_of(const std::optional<std::string>& content) {
  return content ? to_hex(sha256(std::as_bytes(std::span(*content)))) : std::string();
}

std::string stamps_of(const std::vector<std::string>& files) {
  std::string stamps;
  std::error_code missing;
  for (const std::string& file : files)
    stamps += std::to_string(std::filesystem::file_size(file, missing)) + '@' +
              std::to_string(std::filesystem::last_write_time(file, missing).time_since_epoch().count()) + ' ';
  return stamps;
}

}  // namespace

StrategyWatch::StrategyWatch(std::string file, ParameterChoices choices, std::vector<StrategyBinding> bindings)
    : file_(std::move(file)), choices_(std::move(choices)), bindings_(std::move(bindings)) {
  const auto content = strategy_file_text(file_);
  if (!content) throw StrategyFileError(file_, {{1, 1, "cannot be read. Check that the file exists and is readable", {}}});
  program_ = strategy::with_role_copies(load_strategy(*content, file_, choices_, inputs_), bindings_);
  seen_ = hash_of(content);
}

std::optional<StrategyWatch::Change> StrategyWatch::poll() {
  const auto content = strategy_file_text(file_);
  const std::string hash = hash_of(content);
  const std::string stamps = stamps_of(inputs_);
  const bool same_inputs = std::exchange(inputs_seen_, stamps) == stamps;
  const bool same_text = std::exchange(seen_, hash) == hash;
  if (same_text && same_inputs) return std::nullopt;
  const bool was_refused = std::exchange(refused_, true);
  if (!content) return Change{nullptr, {file_ + ":1:1: cannot be read"}};
  try {
    const strategy::ProgramPtr before =
        std::exchange(program_, strategy::with_role_copies(load_strategy(*content, file_, choices_, inputs_), bindings_));
    refused_ = false;
    if (same_text && !was_refused && before->extensions == program_->extensions) return std::nullopt;
    return Change{program_, {}};
  } catch (const StrategyFileError& error) {
    Change refused;
    for (const FileMistake& mistake : error.found) refused.mistakes.push_back(error.text(mistake));
    return refused;
  } catch (const std::invalid_argument& error) {
    return Change{nullptr, {file_ + ": " + error.what()}};
  }
}

}  // namespace tally
