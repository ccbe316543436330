// Small whole files: read at once, and written so that a reader, or a crash, meets the old or the new one.
#pragma once

#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace tally {

struct FileReplacement {
  std::filesystem::path staged, target;  // in the same directory
};

// The only way to publish a file: syncs its content, renames it, and syncs its directory. After a power cut, each target is either
// the old file or the whole new one. Many files in one call share their syncs. Throws std::system_error.
void replace_files(std::span<const FileReplacement> files);

// Writes beside it, syncs, renames, syncs the directory. Throws std::system_error.
void write_file_atomically(const std::filesystem::path& file, std::string_view text);
// The same, for its owner's eyes only (0600), at every moment.
void write_private_file_atomically(const std::filesystem::path& file, std::string_view text);
std::string read_file(const std::filesystem::path& file);
std::optional<std::string> read_if_there(const std::filesystem::path& file);   // nothing where it cannot be read
// Stops soon after `bytes_max`, so that the caller can refuse a longer result without having read the whole file.
std::optional<std::string> read_if_there(const std::filesystem::path& file, std::size_t bytes_max);

// Makes renames and new files in `directory` durable.
void sync_directory(const std::filesystem::path& directory);
// Creates the directory and its missing parents so that they survive a power cut. Returns whether it was missing.
bool create_durable_directories(const std::filesystem::path& directory);

}  // namespace tally
