// Reads the rows of a table as text. A row is one line, or several if a quoted cell contains line breaks. Blank lines are
// skipped.
//
// Rows can be held (read ahead into a buffer), so that they can be inspected or reordered before next() delivers them.
#pragma once

#include <exception>
#include <vector>

#include "files/text_lines.hpp"

namespace tally {

class RowTexts {
 public:
  explicit RowTexts(const std::filesystem::path& file);  // JSON is converted and held at once, and its rows count as lines
  explicit RowTexts(const std::shared_ptr<FileBytes>& file);

  // Advances to the next row. Returns false at the end. Throws TextFileError on a read error or an unclosed quote.
  [[gnu::always_inline]] bool next() {
    if (next_held_ >= held_.size()) return read();
    text_ = held(next_held_);
    line_ = held_[next_held_++].line;
    return true;
  }
  std::string_view text() const { return text_; }  // valid until the next row is read
  std::size_t line() const { return line_; }       // the row's first line, one-based

  // Reads ahead until at least `bytes` are held or the file ends. Returns false if no row was added. A read error is deferred
  // until next() reaches it.
  bool hold(std::size_t bytes);
  std::size_t held() const { return held_.size(); }
  bool holds_all() const { return holds_all_; }  // no row of the file is unread
  std::string_view held(std::size_t i) const { return {held_text_.data() + held_[i].at, held_[i].size}; }
  std::size_t held_line(std::size_t i) const { return held_[i].line; }
  void skip(std::size_t first) { next_held_ = first; }  // makes next() resume at held row `first`
  // Makes next() deliver the held rows with these indexes, in this order. The other held rows are dropped.
  void arrange(const std::vector<std::uint32_t>& order);

  const TextLines& lines() const { return lines_; }
  const std::shared_ptr<FileBytes>& bytes() const { return file_; }

  static constexpr std::size_t held_bytes_max = std::size_t{1} << 31;

 private:
  struct HeldRow {
    std::size_t at, size, line;
  };
  [[gnu::always_inline]] bool read() {
    if (deferred_error_ || !lines_.next_plain(text_)) return read_slow_path();
    line_ = lines_.number();
    return true;
  }
  bool read_slow_path();
  void join_quoted_lines();

  std::shared_ptr<FileBytes> file_;
  TextLines lines_;
  std::string joined_;  // a row of several lines
  std::string_view text_;
  std::size_t line_ = 0;
  std::string held_text_;  // the text of all held rows
  std::vector<HeldRow> held_;
  std::size_t next_held_ = 0;
  std::exception_ptr deferred_error_;
  bool holds_all_ = false;
};

}  // namespace tally
