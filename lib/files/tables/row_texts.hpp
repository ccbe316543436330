// The rows of a table as text: a line each, or several where a quoted cell goes on over the end of its line. Blank lines are
// none.
//
// Rows can be held: to be looked at before they come, and to come in another order.
#pragma once

#include <exception>
#include <vector>

#include "files/text_lines.hpp"

namespace tally {

class RowTexts {
 public:
  explicit RowTexts(const std::filesystem::path& file);  // JSON is converted and held at once, and its rows count as lines
  explicit RowTexts(const std::shared_ptr<FileBytes>& file);

  // The next row; false after the last. Throws TextFileError, as TextLines does, and where a quote is never closed.
  [[gnu::always_inline]] bool next() {
    if (next_held_ >= held_.size()) return read();
    text_ = held(next_held_);
    line_ = held_[next_held_++].line;
    return true;
  }
  std::string_view text() const { return text_; }  // until the next one
  std::size_t line() const { return line_; }       // on which it begins, from 1

  // Reads ahead until so many bytes are held or the file ends; false where nothing was left to be read. What cannot be read is
  // thrown when its turn comes.
  bool hold(std::size_t bytes);
  std::size_t held() const { return held_.size(); }
  bool holds_all() const { return holds_all_; }  // no row of the file is unread
  std::string_view held(std::size_t i) const { return {kept_.data() + held_[i].at, held_[i].size}; }
  std::size_t held_line(std::size_t i) const { return held_[i].line; }
  void skip(std::size_t first) { next_held_ = first; }  // held rows that do not come
  // Of the held rows these come next, in this order; the others never.
  void arrange(const std::vector<std::uint32_t>& order);

  const TextLines& lines() const { return lines_; }
  const std::shared_ptr<FileBytes>& bytes() const { return file_; }

  static constexpr std::size_t held_bytes_max = std::size_t{1} << 31;

 private:
  struct Place {
    std::size_t at, size, line;
  };
  [[gnu::always_inline]] bool read() {
    if (after_held_ || !lines_.next_plain(text_)) return read_any();
    line_ = lines_.number();
    return true;
  }
  bool read_any();
  void join();

  std::shared_ptr<FileBytes> file_;
  TextLines lines_;
  std::string joined_;  // a row of several lines
  std::string_view text_;
  std::size_t line_ = 0;
  std::string kept_;  // the text of all held rows
  std::vector<Place> held_;
  std::size_t next_held_ = 0;
  std::exception_ptr after_held_;
  bool holds_all_ = false;
};

}  // namespace tally
