#include "app/backup/export_pieces.hpp"

#include <fcntl.h>
#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <charconv>

#include "persistence/atomic_file.hpp"
#include "persistence/export.hpp"
#include "persistence/line_file.hpp"
#include "persistence/open_file.hpp"

namespace tally {

std::string ExportPiece::name() const { return file.parent_path().filename() / file.filename(); }

std::string ExportPiece::content() const { return key.decrypt(name(), read_file(file)); }

bool ExportPiece::is_intact() const try {
  ::posix_fadvise(OpenFile(file, O_RDONLY).number(), 0, 0, POSIX_FADV_DONTNEED);
  Offset lines = 0;
  read_zstd_lines(content(), [&](std::string_view) { ++lines; });
  return first + lines == last + 1;
} catch (const std::runtime_error&) {
  return false;
}

EntryPtr ExportPiece::entry(Offset offset) const try {
  EntryPtr found;
  Offset next = first;
  read_zstd_lines(content(), [&](std::string_view line) {
    if (next++ == offset) found = entry_of_export_line(line);
  });
  return next == last + 1 ? found : nullptr;
} catch (const std::exception&) {
  return nullptr;
}

ExportPiece export_piece(const std::filesystem::path& directory, Offset first, Offset last, const RecoveryKey& key) {
  return {directory / fmt::format("{:012}-{:012}.jsonl.zst", first, last), first, last, key};
}

ExportPieces export_pieces_in(const std::filesystem::path& directory, const RecoveryKey& key) {
  if (!std::filesystem::exists(directory)) return {};
  std::vector<ExportPiece> found;
  for (const std::filesystem::directory_entry& file : std::filesystem::directory_iterator(directory)) {
    const std::string name = file.path().filename();
    Offset first = 0, last = 0;
    std::from_chars(name.data(), name.data() + name.size(), first);
    std::from_chars(name.data() + (name.find('-') + 1), name.data() + name.size(), last);
    ExportPiece piece = export_piece(directory, first, last, key);
    if (0 < first && first <= last && piece.file == file.path()) found.push_back(std::move(piece));
  }
  std::ranges::sort(found, [](const auto& a, const auto& b) { return std::tie(a.first, b.last) < std::tie(b.first, a.last); });
  ExportPieces pieces;
  for (ExportPiece& piece : found) {
    const bool is_contained = !pieces.needed.empty() && piece.last <= pieces.needed.back().last;
    (is_contained ? pieces.redundant : pieces.needed).push_back(std::move(piece));
  }
  return pieces;
}

}  // namespace tally
