#include "node/account/bundle/upload_limits.hpp"

#include <spdlog/spdlog.h>
#include <sys/mman.h>

#include "files/tables/file_bytes.hpp"
#include "files/tables/json_rows.hpp"
#include "files/tables/utf8_text.hpp"
#include "files/text_lines.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

constexpr std::size_t unpacked_bytes_max = std::size_t{256} << 20;
constexpr std::size_t unpacked_items_max = 10'000'000;  // parsing takes dozens of bytes per line or value, however short

bool has_too_many_bytes(const std::filesystem::path& file) {
  UnpackedBytes unpacked(file);
  for (std::size_t bytes = 0; bytes <= unpacked_bytes_max;) {
    const std::string_view piece = unpacked.more();
    if (piece.empty()) return false;
    bytes += piece.size();
  }
  return true;
}

bool has_too_many_items(const std::filesystem::path& file) {
  Utf8Text text(std::make_shared<FileBytes>(file));
  std::string_view piece = text.more();
  const bool is_json = starts_like_json(piece);
  std::size_t items = 0;
  for (char previous = '\0'; !piece.empty(); piece = text.more()) {
    for (const char c : piece) {
      if (is_json ? c == ',' || c == '[' || c == '{' : c == '\r' || (c == '\n' && previous != '\r')) ++items;
      previous = c;
    }
    if (items > unpacked_items_max) return true;
  }
  return false;
}

}  // namespace

void check_unpacked_size(const std::string& name, const std::filesystem::path& file) {
  const auto check = [&](bool (*exceeds)(const std::filesystem::path&), const std::string& limit) {
    try {
      if (!exceeds(file)) return;
    } catch (const TextFileError&) {
      return;  // the parser will fail at the same point and report it
    }
    throw BadRequest(fmt::format("{}{} unpacks to more than the limit of {}. Use a smaller file, or the command line",
                                 upload_too_large, name, limit));
  };
  check(has_too_many_bytes, fmt::format("{} MiB", unpacked_bytes_max >> 20));
  check(has_too_many_items, fmt::format("{} million lines or JSON values", unpacked_items_max / 1'000'000));
}

TemporaryUpload::TemporaryUpload(std::string_view content)
    : file_(::fdopen(::memfd_create("upload", MFD_CLOEXEC), "w"), std::fclose) {
  if (!file_ || std::fwrite(content.data(), 1, content.size(), file_.get()) != content.size() || std::fflush(file_.get()) != 0)
    throw Failure("cannot hold the upload in memory. Check the free memory and the limit on open files");
}

std::filesystem::path TemporaryUpload::path() const { return "/proc/self/fd/" + std::to_string(::fileno(file_.get())); }

}  // namespace tally
