// The journals that each release stored, from the archives in ../shared/released.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <format>

#include "actors/host/deterministic/deterministic_host.hpp"
#include "actors/programs.hpp"
#include "node/core/shard_names.hpp"
#include "persistence/read_only_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"
#include "tests/support/skip.hpp"
#include "tests/support/temporary_directory.hpp"

namespace tally::test {

struct OldJournal {
  std::string release;
  std::string name;  // the archive and the shard, such as "books demo"
  Symbol shard;
  std::vector<EntryPtr> entries;

  const Program& program() const { return is_venue_shard(shard) ? venue_program() : account_program(); }
};

inline std::filesystem::path unpacked_journal(const std::filesystem::path& archive, const std::filesystem::path& into,
                                              const std::string& name) {
  std::string command = std::format("cd '{}' && tar xf '{}'", into.string(), archive.string());
  if (name == "backtest")
    command += " && '" TALLY_BINARY_DIR "/tally' journal import backtest/journal --data imported >/dev/null";
  REQUIRE(std::system(command.c_str()) == 0);
  return into / (name == "backtest" ? "imported" : name) / "journal";
}

// Returns nothing, and skips the test, if the archives are missing.
inline std::vector<OldJournal> old_journals() {
  const auto folder = std::filesystem::path(TALLY_SOURCE_DIR) / "../shared/released";
  std::vector<OldJournal> all;
  if (!std::filesystem::exists(folder)) {
    skip_test("needs ../shared/released");
    return all;
  }
  for (const char* release : {"6d38cc9", "840a019", "9127389", "89213a7", "c54def3", "18ac66f", "3434294", "ed3cc77"}) {
    for (const std::string name : {"backtest", "books", "job", "node", "service"}) {
      const auto archive = folder / release / (name + ".tar.xz");
      if (!std::filesystem::exists(archive)) continue;
      const TemporaryDirectory directory;
      const ReadOnlyJournal journal(unpacked_journal(archive, directory.path(), name));
      for (const Symbol shard : journal.shards()) {
        if (!is_decided_shard(shard)) continue;
        OldJournal& old = all.emplace_back(release, name + " " + std::string(shard.text()), shard);
        journal.visit(shard, 1, journal.committed(shard), [&](const EntryPtr& entry) { old.entries.push_back(entry); });
      }
    }
  }
  return all;
}

// Applies the journal to the host without deciding, and calls `after` with each cascade (an input and its effects).
inline void follow_cascades(const OldJournal& old, DeterministicHost& host, auto after) {
  for (auto first = old.entries.begin(); first != old.entries.end();) {
    const auto end = std::find_if(first + 1, old.entries.end(), [](const EntryPtr& entry) { return entry->is_input(); });
    host.follow({first, end});
    after(std::span<const EntryPtr>(first, end));
    first = end;
  }
}

}  // namespace tally::test
