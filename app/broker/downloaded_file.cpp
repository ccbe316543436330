// A CSV file of bars that `tally data download` appends to. Opening it locks it, reads its first and last bar, and removes a row
// that a crash cut short.
#include "app/broker/downloaded_file.hpp"

#include <fcntl.h>

#include <fstream>

#include "app/exit_code.hpp"
#include "files/staged_file.hpp"
#include "files/text_lines.hpp"
#include "files/time_text.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

constexpr std::string_view download_header = "ts_utc,open,high,low,close,volume\n";
constexpr std::size_t download_end_bytes = 1'024;  // enough for the header and a row, or for a row and a partial row

std::string bytes_at(const std::filesystem::path& file, std::uintmax_t offset) {
  std::ifstream in(file, std::ios::binary);
  std::string bytes(download_end_bytes, '\0');
  in.seekg(static_cast<std::streamoff>(offset)).read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(in.gcount()));
  return bytes;
}

}  // namespace

DownloadedFile::DownloadedFile(std::filesystem::path path)
    : path_(std::move(path)), file_(path_, O_WRONLY | O_CREAT | O_APPEND, 0666) {
  if (!file_.try_lock())
    throw CommandFailed(exit_busy, "another download is writing " + path_.string() + ". Wait until it has finished");
  read_ends();
}

DownloadedFile::~DownloadedFile() {
  std::error_code ignored;
  if (!last_ || moved_) std::filesystem::remove(path_, ignored);
}

void DownloadedFile::refuse() const {
  throw CommandFailed(exit_usage,
                      path_.string() + " was not written by `tally data download`, or was edited. Choose another --out");
}

BarObserved DownloadedFile::bar_in(std::string_view row) const {
  std::vector<std::string_view> cells;
  split_cells(row, cells);
  if (cells.size() != 6) refuse();
  try {
    BarObserved bar;
    bar.opened_at = time_of_iso(cells[0]);
    bar.open = Price::parse(cells[1]);
    bar.high = Price::parse(cells[2]);
    bar.low = Price::parse(cells[3]);
    bar.close = Price::parse(cells[4]);
    return bar;
  } catch (const std::exception&) {
    refuse();
  }
}

void DownloadedFile::read_ends() {
  const std::string head = bytes_at(path_, 0);
  if (!head.starts_with(download_header) && !download_header.starts_with(head)) refuse();
  const std::size_t first_end = head.find('\n', download_header.size());
  if (first_end == std::string::npos) {
    if (head.size() == download_end_bytes) refuse();
    std::filesystem::resize_file(path_, 0);
    return file_.write(download_header);
  }
  first_ = bar_in(std::string_view(head).substr(download_header.size(), first_end - download_header.size()));

  const std::uintmax_t size = std::filesystem::file_size(path_),
                       offset = size - std::min<std::uintmax_t>(size, download_end_bytes);
  const std::string tail = bytes_at(path_, offset);
  const std::size_t end = tail.rfind('\n');
  const std::size_t before = end == std::string::npos || end == 0 ? std::string::npos : tail.rfind('\n', end - 1);
  if (before == std::string::npos) refuse();
  last_ = bar_in(std::string_view(tail).substr(before + 1, end - before - 1));
  if (end + 1 < tail.size()) std::filesystem::resize_file(path_, offset + end + 1);
}

void DownloadedFile::append(std::span<const BarObserved> bars) {
  if (bars.empty()) return;
  std::string rows;
  for (const BarObserved& bar : bars) {
    rows += exact_iso_time(bar.opened_at);
    for (const Price price : {bar.open, bar.high, bar.low, bar.close}) rows.append(1, ',').append(price.text());
    rows.append(1, ',').append(bar.volume.text()).append(1, '\n');
  }
  file_.write(rows);
  file_.sync();
  if (!first_) sync_directory(path_.parent_path());
  if (!first_) first_ = bars.front();
  last_ = bars.back();
}

void DownloadedFile::move_in_front_of(DownloadedFile& later) {
  if (!last_) return;
  StagedFile joined(later.path_);
  std::ifstream front(path_, std::ios::binary), back(later.path_, std::ios::binary);
  back.seekg(static_cast<std::streamoff>(download_header.size()));
  joined.stream() << front.rdbuf() << back.rdbuf();
  joined.finish();
  joined.commit();
  later.first_ = first_;
  moved_ = true;
}

}  // namespace tally
