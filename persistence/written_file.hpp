// The sync of a file that was just written and closed.
#pragma once

#include <filesystem>

namespace tally {

// A file manager's WebDAV share uploads a file after it was closed, and does not show it until then. So on FUSE, this waits up to
// a minute for a missing file. Throws std::system_error.
void sync_written_file(const std::filesystem::path& file);

}  // namespace tally
