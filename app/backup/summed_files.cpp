#include "app/backup/summed_files.hpp"

#include <fcntl.h>

#include <set>
#include <sstream>

#include "app/exit_code.hpp"
#include "messages/hex.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/open_file.hpp"
#include "persistence/sha256.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t piece_bytes = std::size_t{1} << 20;
constexpr std::size_t sum_digits = 64;

}  // namespace

const std::string& SummedFiles::copy(const fs::path& from, const fs::path& directory, const std::string& name) {
  const fs::path to = directory / name;
  fs::create_directories(to.parent_path());
  const OpenFile source(from, O_RDONLY);
  const OpenFile copied(to, O_WRONLY | O_CREAT | O_EXCL);
  Sha256 sum;
  std::string piece(piece_bytes, '\0');
  while (const std::size_t size = source.read(piece)) {
    const auto bytes = std::string_view(piece).substr(0, size);
    sum.update(std::as_bytes(std::span(bytes)));
    copied.write(bytes);
    bytes_ += size;
  }
  copied.sync();
  ::posix_fadvise(copied.number(), 0, 0, POSIX_FADV_DONTNEED);   // whoever verifies it reads what the disk has
  return sums_[name] = to_hex(sum.finish());
}

const std::string& SummedFiles::write(const fs::path& directory, const std::string& name, const std::string& text) {
  fs::create_directories((directory / name).parent_path());
  write_private_file_atomically(directory / name, text);
  bytes_ += text.size();
  return sums_[name] = to_hex(sha256(std::as_bytes(std::span(text))));
}

void SummedFiles::write_list(const fs::path& directory) const {
  std::string text;
  for (const auto& [name, sum] : sums_) text += line_of(name, sum);
  write_file_atomically(directory / list_name, text);
}

std::map<std::string, std::string> listed_sums(const fs::path& directory, const RecoveryKey& key) {
  const fs::path list = directory / SummedFiles::list_name;
  if (!fs::exists(list))
    throw CommandFailed(exit_not_found,
                        "no complete backup in " + directory.string() + ": " + SummedFiles::list_name + " is missing. Check "
                        "--from.");
  std::map<std::string, std::string> sums;
  std::istringstream lines(key.decrypt(SummedFiles::list_name, read_file(list)));
  for (std::string line; std::getline(lines, line);) {
    if (line.size() <= sum_digits + 2) throw CommandFailed(exit_differs, list.string() + " is damaged. Restore from another "
                                                           "backup.");
    sums[line.substr(sum_digits + 2)] = line.substr(0, sum_digits);
  }
  std::set<std::string> there;
  for (const fs::directory_entry& file : fs::recursive_directory_iterator(directory))
    if (file.is_regular_file() && file.path() != list) there.insert(file.path().lexically_relative(directory).string());
  const auto damaged = [&](const std::string& why) {
    return CommandFailed(exit_differs, directory.string() + " is damaged: " + why + ". Restore from another backup.");
  };
  for (const auto& [name, sum] : sums)
    if (there.erase(name) == 0) throw damaged(name + " is missing");
  std::erase_if(there, [](const std::string& path) {  // a file manager leaves these in a folder that it shows
    const std::string name = fs::path(path).filename();
    return name.starts_with('.') || name == "desktop.ini" || name == "Thumbs.db";
  });
  if (!there.empty())
    throw CommandFailed(exit_differs, (directory / *there.begin()).string() + " is missing from the backup's checksum list. If "
                                      "you added that file, move it away and retry. Otherwise restore from another backup.");
  return sums;
}

}  // namespace tally
