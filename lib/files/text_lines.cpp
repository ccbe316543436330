#include "files/text_lines.hpp"

#include <algorithm>

#include "files/tables/file_bytes.hpp"
#include "files/tables/utf8_text.hpp"

namespace tally {
namespace {

// Carriage returns at the end of the piece may have their newline in the next one.
bool has_lone_return(std::string_view piece) {
  for (std::size_t at = piece.find('\r'); at != std::string_view::npos && at + 1 < piece.size(); at = piece.find('\r', at + 1))
    if (piece[at + 1] != '\r' && piece[at + 1] != '\n') return true;
  return false;
}

std::size_t line_size(std::string_view text, char line_end) {
  if (line_end == '\n') return text.find('\n');
  const std::size_t size = text.find_first_of("\r\n");
  return size != std::string_view::npos && text.substr(size).starts_with("\r\n") ? size + 1 : size;
}

}  // namespace

TextLines::TextLines(const std::filesystem::path& file) : TextLines(std::make_shared<FileBytes>(file)) {}
TextLines::TextLines(const std::shared_ptr<FileBytes>& file)
    : name_(file->path().filename()), text_(std::make_unique<Utf8Text>(file)) {}
TextLines::~TextLines() = default;
TextLines::TextLines(TextLines&&) noexcept = default;

void TextLines::refuse(const std::string& why) const {
  throw TextFileError(name_ + " line " + std::to_string(number_ + 1) + ": " + why);
}

bool TextLines::more() {
  rest_ = text_->more();
  zeros_ = rest_.find('\0') != std::string_view::npos;
  // On old Macs a carriage return alone ends a line. Such a file may have newlines too.
  if (line_end_ == '\0') line_end_ = has_lone_return(rest_) ? '\r' : '\n';
  plain_ = !rest_.empty() && !zeros_ && line_end_ == '\n' && rest_.find('"') == std::string_view::npos;
  return !rest_.empty();
}

bool TextLines::next(std::string_view& line) {
  if (rest_.empty() && !more()) return false;
  std::size_t size = line_size(rest_, line_end_);
  if (size != std::string_view::npos) {
    line = rest_.substr(0, size);
    rest_.remove_prefix(size + 1);
    if (line.size() > line_max) refuse("the line is longer than " + std::to_string(line_max) + " characters");
    if (zeros_ && line.find('\0') != std::string_view::npos) refuse("the line contains binary data. Expected a text file");
  } else {
    line_.clear();
    for (bool ended = false; !ended && (!rest_.empty() || more());) {
      size = std::min(line_size(rest_, line_end_), rest_.size());
      if (line_.size() + size > line_max) refuse("the line is longer than " + std::to_string(line_max) + " characters");
      line_ += rest_.substr(0, size);
      if (zeros_ && line_.find('\0') != std::string::npos) refuse("the line contains binary data. Expected a text file");
      ended = size < rest_.size();
      rest_.remove_prefix(size + (ended ? 1 : 0));
    }
    line = line_;
  }
  while (!line.empty() && line.back() == '\r') line.remove_suffix(1);
  ++number_;
  return true;
}

bool TextLines::next(std::string& line) {
  std::string_view found;
  if (!next(found)) return false;
  line = found;
  return true;
}

std::string_view TextLines::peek() {
  if (rest_.empty()) more();
  return rest_;
}

std::string TextLines::read_all(std::size_t bytes_max) {
  std::string all(rest_);
  while (all.size() <= bytes_max && more()) all += rest_;
  return all;
}

std::string TextLines::where() const { return name_ + " line " + std::to_string(number_); }

void split_cells(std::string_view line, std::vector<std::string_view>& cells) {
  cells.clear();
  for (;;) {
    const std::size_t comma = line.find(',');
    cells.push_back(line.substr(0, comma));
    if (comma == std::string_view::npos) return;
    line.remove_prefix(comma + 1);
  }
}

}  // namespace tally
