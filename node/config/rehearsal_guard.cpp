// Keeps real data directories apart from those of rehearsals, which are test runs on an artificially shifted clock.
#include "node/config/rehearsal_guard.hpp"

#include "actors/host/live/shifted_clock.hpp"
#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {

void bind_to_clock(const DataDirectory& data) {
  const std::filesystem::path marker = data.path / "shifted-clock";
  std::error_code inaccessible;  // reported when the journal is opened
  const bool marked = std::filesystem::exists(marker, inaccessible);
  if (marked == clock_is_shifted()) return;
  if (marked)
    throw Denied("SHIFTED_CLOCK: " + data.path.string() +
                 " belongs to a rehearsal, so its times and trades are not real. Specify another --data directory");
  if (std::filesystem::exists(data.path) && !std::filesystem::is_empty(data.path))
    throw Denied(shifted_clock_refusal(data.path.string() + " was not created by a rehearsal"));
  make_private_directory(data.path);
  write_file_atomically(marker, "A rehearsal created this directory. It cannot be used for trading.\n");
}

std::string shifted_clock_refusal(const std::string& obstacle) {
  return "SHIFTED_CLOCK: " + std::string(clock_file_variable) + " shifts the clock for a rehearsal, but " + obstacle +
         ". Unset the variable";
}

}  // namespace tally
