// Checksum protection for a text file that the program stores and users may edit, such as a profile. A flipped bit must not
// change a risk limit, so the file's hash and modification time are stored beside it in ".NAME.sum". Different content with the
// same modification time is corruption, not an edit.
#pragma once

#include <filesystem>
#include <string>

namespace tally {

// Writes the file and its checksum durably. Unchanged content is not rewritten. Throws std::system_error.
void keep_file(const std::filesystem::path& file, const std::string& text);

// False if `text`, the file's content, is corrupt. True if the file is intact, was edited, or has no checksum.
bool is_as_written(const std::filesystem::path& file, const std::string& text);

}  // namespace tally
