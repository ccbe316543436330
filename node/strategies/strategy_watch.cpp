#include "node/strategies/strategy_watch.hpp"

#include "messages/hex.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/sha256.hpp"

namespace tally {
namespace {

std::string hash_of(const std::optional<std::string>& content) {
  return content ? to_hex(sha256(std::as_bytes(std::span(*content)))) : std::string();
}

}  // namespace

StrategyWatch::StrategyWatch(std::string file, ParameterChoices choices) : file_(std::move(file)), choices_(std::move(choices)) {
  const auto content = read_if_there(file_);
  if (!content) throw StrategyFileError(file_, {{1, 1, "cannot be read. Check that the file exists and is readable", {}}});
  program_ = load_strategy(*content, file_, choices_);
  seen_ = hash_of(content);
}

std::optional<StrategyWatch::Change> StrategyWatch::poll() {
  const auto content = read_if_there(file_);
  const std::string hash = hash_of(content);
  if (hash == seen_) return std::nullopt;
  seen_ = hash;
  if (!content) return Change{nullptr, {file_ + ":1:1: cannot be read"}};
  try {
    program_ = load_strategy(*content, file_, choices_);
    return Change{program_, {}};
  } catch (const StrategyFileError& error) {
    Change refused;
    for (const FileMistake& mistake : error.found) refused.mistakes.push_back(error.text(mistake));
    return refused;
  }
}

}  // namespace tally
