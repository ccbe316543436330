// Opens a data directory's journal in this process, for writing or read-only.
#include "node/storage/own_journal.hpp"

#include <fcntl.h>
#include <unistd.h>

#include "node/core/failure.hpp"
#include "persistence/disk_space.hpp"
#include "persistence/read_only_journal.hpp"
#include "persistence/journal_opening.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

// A killed node leaves data that is not yet flushed to RocksDB's tables. Above this size, flushing it once is faster than
// replaying it on every read-only open.
constexpr std::uint64_t unflushed_journal_bytes_max = std::uint64_t{8} << 20;

template <class Open>
auto with_journal_errors_translated(const DataDirectory& data, Open open) {
  const auto damaged = [](const JournalError& damage) {
    return Damaged(std::string(damage.what()) + ". Run tally journal verify");
  };
  try {
    return open();
  } catch (const JournalDamaged& damage) {
    throw damaged(damage);
  } catch (const JournalCorrupt& damage) {
    throw damaged(damage);
  } catch (const JournalLocked&) {
    throw Unreachable(
        data.path.string() +
        " is locked by another process that does not respond on its control socket. Wait for that process to finish, or stop it");
  }
}

bool may_write(const std::filesystem::path& directory) { return ::faccessat(AT_FDCWD, directory.c_str(), W_OK, AT_EACCESS) == 0; }

}  // namespace

std::shared_ptr<RocksDbJournal> open_own_journal(const DataDirectory& data, std::uint64_t disk_reserve_bytes) {
  RocksDbOptions options;
  options.disk_reserve_bytes = disk_reserve_bytes;
  return open_own_journal(data, std::move(options));
}

std::shared_ptr<RocksDbJournal> open_own_journal(const DataDirectory& data, RocksDbOptions options) {
  const AsOwnerOf owner(data.path);
  return with_journal_errors_translated(data, [&]() -> std::shared_ptr<RocksDbJournal> {
    return {new RocksDbJournal(data.journal(), options), [path = data.path](RocksDbJournal* journal) {
              const AsOwnerOf its_owner(path);
              delete journal;
            }};
  });
}

// Opens the journal of a stopped node read-only.
std::shared_ptr<const Journal> open_resting_journal(const DataDirectory& data) {
  if (untabled_bytes(data.journal()) > unflushed_journal_bytes_max && may_write(data.journal() / "data") &&
      has_room_to_flush(data.journal()))
    open_own_journal(data, 0);
  return with_journal_errors_translated(data, [&] { return std::make_shared<const ReadOnlyJournal>(data.journal()); });
}

}  // namespace tally
