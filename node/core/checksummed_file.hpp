// A text that the program keeps for itself and that people may change by hand: a profile. A disk that lost a bit must not change
// a limit, so the text's sum, and when it was written, stand beside it in ".NAME.sum". Another text of the same time was written
// by nobody.
#pragma once

#include <filesystem>
#include <string>

namespace tally {

// Durable when this returns; nothing is written where the text is the same. Throws std::system_error.
void keep_file(const std::filesystem::path& file, const std::string& text);

// Whether a file that was kept so is what was written last, by whomever. True where it was not kept so.
bool is_as_written(const std::filesystem::path& file, const std::string& text);

}  // namespace tally
