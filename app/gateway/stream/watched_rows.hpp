// The rows of one read as they were told last, for all who watch it: what changed since a place is known by each row's version,
// so nobody needs a queue. Who is slow gets the latest values when he takes them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "app/gateway/reads/read.hpp"

namespace tally {

class WatchedRows {
 public:
  static constexpr std::size_t gone_max = 5'000;  // keys of rows that are no more

  // `epoch`: no other has the same; places of another one mean nothing here.
  explicit WatchedRows(std::uint64_t epoch) : epoch_(epoch) {}

  struct Place {
    std::uint64_t epoch = 0;
    std::uint64_t version = 0;
  };

  // Takes the rows as they are now; true where something changed.
  bool take(const Rows& rows);

  Place place() const { return {epoch_, version_}; }
  // Whether what changed since then is known; else one has to begin anew.
  bool knows(const Place& place) const {
    return place.epoch == epoch_ && place.version >= forgotten_ && place.version <= version_;
  }

  // The next change after `version`, oldest first; a row without text is gone.
  struct Change {
    std::uint64_t version = 0;
    const std::string* key = nullptr;
    const std::string* row = nullptr;
  };
  std::optional<Change> after(std::uint64_t version) const;

 private:
  struct Known {
    std::string row;  // JSON
    std::uint64_t version = 0;
    bool seen = false;
  };

  const std::uint64_t epoch_;
  std::uint64_t version_ = 0;
  std::uint64_t forgotten_ = 0;  // of the newest key that went and is not remembered
  std::map<std::string, Known> rows_;
  std::map<std::uint64_t, std::string> changes_;  // newest of each key, by version; a key that is not in rows_ is gone
  std::map<std::string, std::uint64_t> gone_;
  std::map<std::uint64_t, std::string> gone_by_version_;
};

}  // namespace tally
