// The account's configuration bundle: its profile and the files that the profile names, in numbered versions. No entity receives
// these events. The settings that entities need reach them as the events of messages/configuration.hpp.
#pragma once

#include <vector>

#include "messages/configuration.hpp"

namespace tally {

// One piece of a file. The pieces precede the first version that lists the file, and equal content is stored once.
struct BundleContentStored {
  static constexpr About about{405, 1, Layer::system, "system.bundle", "hash position", all_fields, Speaker::shard, 7};
  std::string hash{};          // SHA-256 of the whole file, in hex
  std::uint64_t size = 0;      // size of the whole file
  std::uint64_t position = 0;  // offset of this piece in the file
  std::string base64{};
};
BOOST_DESCRIBE_STRUCT(BundleContentStored, (), (hash, size, position, base64))

// data: a calendar, a price file or a contract chain. service: the file of a broker, a feed or the notifier.
enum class BundleFileKind : std::uint8_t { profile, strategy, data, model, program, service };
BOOST_DESCRIBE_ENUM(BundleFileKind, profile, strategy, data, model, program, service)

struct BundleFile {
  std::string name{};  // the path as the profile specifies it
  BundleFileKind kind = BundleFileKind::profile;
  std::string hash{};
  std::uint64_t size = 0;
  bool executable = false;
  bool operator==(const BundleFile&) const = default;
};
BOOST_DESCRIBE_STRUCT(BundleFile, (), (name, kind, hash, size, executable))

struct BundleChange {
  std::string file{};
  std::string key{};                    // such as limits.dailyLossMax; empty: the whole file, and the values are hashes
  std::optional<std::string> before{};  // none: it was added
  std::optional<std::string> after{};   // none: it was removed
  bool operator==(const BundleChange&) const = default;
};
BOOST_DESCRIBE_STRUCT(BundleChange, (), (file, key, before, after))

// The source of a change. `file` means that a node loaded its local files.
enum class BundleOrigin : std::uint8_t { file, command_line, api };
BOOST_DESCRIBE_ENUM(BundleOrigin, file, command_line, api)

// requested: waits for a second operator. dropped: a request that was cancelled, has expired or is no longer valid.
enum class BundleStatus : std::uint8_t { applied, requested, dropped };
BOOST_DESCRIBE_ENUM(BundleStatus, applied, requested, dropped)

// A version of the bundle. A requested version is recorded again when it is applied or dropped.
struct BundleRecorded {
  static constexpr About about{406, 1, Layer::system, "system.bundle", "version status", all_fields, Speaker::shard, 7};
  IdempotencyKey key{};
  OperatorId by{};
  std::uint64_t version = 0;  // 1, 2, 3 ...
  BundleStatus status = BundleStatus::applied;
  BundleOrigin origin = BundleOrigin::file;
  std::string node{};  // the node that received the change
  std::string reason{};
  std::uint64_t transfer = 0;  // number of the approval request, or 0 if none was needed
  OperatorId approved_by{};
  std::vector<BundleFile> files{};      // ascending by name
  std::vector<BundleChange> changes{};  // differences from the previously applied version
};
BOOST_DESCRIBE_STRUCT(BundleRecorded, (), (key, by, version, status, origin, node, reason, transfer, approved_by, files, changes))

}  // namespace tally
