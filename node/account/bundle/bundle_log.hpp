// The history of an account's configuration versions (bundles), rebuilt from its journal. It also tracks the strategy, model and
// product state that a configuration change is validated against.
#pragma once

#include "node/account/bundle/bundle.hpp"
#include "persistence/journal.hpp"

namespace tally {

struct BundleVersion {
  BundleRecorded record{};
  Time at{};  // by the system clock
};
BOOST_DESCRIBE_STRUCT(BundleVersion, (), (record, at))

struct LoggedStrategy {
  StrategyVersionAdopted version{};
  Time added_at{};
  std::map<std::string, Direction> held{};  // the target direction of each of the strategy's roles
};
BOOST_DESCRIBE_STRUCT(LoggedStrategy, (), (version, added_at, held))

struct BundleLog {
  static constexpr std::size_t versions_max = 256;
  static constexpr std::size_t models_max = 4;  // per model name

  Offset folded = 0;                                      // the last journal entry that fold() has applied
  std::vector<BundleVersion> versions{};                  // the newest ones, ascending; includes the one in force
  std::map<std::string, std::vector<Offset>> contents{};  // file hash -> offsets of the entries that store its chunks
  TransferStatus approval = TransferStatus::requested;    // status of the version that awaits approval
  std::map<SignalSourceId, LoggedStrategy> strategies{};
  std::map<std::string, std::vector<std::string>> models{};  // the files that were last adopted under each name
  std::map<ProductId, Time> products_added_at{};
  Time configured_at{};  // when a profile last changed a setting; zero: never

  // Advances to the last committed entry.
  void follow(const Journal& journal, Symbol account);
  void fold(const Entry& entry);

  // These return null if there is none.
  const BundleVersion* in_force() const;
  const BundleVersion* requested() const;
  const BundleVersion* last_change(const std::string& file) const;

  std::uint64_t version() const { return in_force() ? in_force()->record.version : 0; }
  const BundleVersion& numbered(std::uint64_t number) const;  // 0 selects the active version. Throws NotFound
  bool has_listed(const BundleFile& file) const;              // whether any applied version has this file with this content
};
BOOST_DESCRIBE_STRUCT(BundleLog, (), (folded, versions, contents, approval, strategies, models, products_added_at, configured_at))

std::string model_file_name(std::string_view hash);

// Reads each file from the unpacked folder `cache` if it is intact there, and otherwise from the journal. Throws Damaged.
Bundle load_bundle(const Journal& journal, Symbol account, const BundleLog& log, const std::vector<BundleFile>& files,
                   const std::filesystem::path& cache = {});

// Returns the chunks to journal for those files whose content is in no logged version.
std::vector<BundleContentStored> missing_content(const BundleLog& log, const Bundle& bundle);

}  // namespace tally
