#include "app/exit_code.hpp"

#include "files/yaml_section.hpp"
#include "persistence/disk_space.hpp"
#include "persistence/journal_opening.hpp"
#include "persistence/staged_directory.hpp"

namespace tally {
namespace {

template <class... Types>
bool is_any_error_of(const std::exception& error) {
  return (... || dynamic_cast<const Types*>(&error));
}

}  // namespace

ExitCode exit_code_of(const std::exception& error) {
  if (const auto* failed = dynamic_cast<const CommandFailed*>(&error)) return failed->code;
  if (is_any_error_of<BadRequest, ProfileError>(error)) return exit_usage;
  if (is_any_error_of<Denied>(error)) return exit_denied;
  if (is_any_error_of<Refused, DirectoryTaken, DiskFull>(error)) return exit_refused;
  if (is_any_error_of<NotFound>(error)) return exit_not_found;
  if (is_any_error_of<Damaged, JournalDamaged, JournalCorrupt>(error)) return exit_differs;
  if (is_any_error_of<Unreachable, JournalLocked>(error)) return exit_busy;
  return exit_failed;
}

}  // namespace tally
