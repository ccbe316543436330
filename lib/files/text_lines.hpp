// Lines of a text file, packed or not, in any of the usual encodings and with any line ends; and the cells of a line of CSV
// without quotes.
#pragma once

#include <cstring>
#include <filesystem>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace tally {

struct TextFileError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class FileBytes;
class Utf8Text;

class TextLines {
 public:
  explicit TextLines(const std::filesystem::path& file);  // throws TextFileError where it cannot be opened
  explicit TextLines(const std::shared_ptr<FileBytes>& file);
  ~TextLines();
  TextLines(TextLines&&) noexcept;

  // The next line without its end, valid until the one after it; false after the last. Throws TextFileError on a damaged file
  // (gzip: each member is whole, and nothing else follows), on a line of more than line_max characters and on one that holds a
  // zero byte.
  bool next(std::string_view& line);
  bool next(std::string& line);
  // The same for most lines, but faster. It returns false, and reads nothing, if the next line is empty, may have a quote, or
  // needs any other care.
  [[gnu::always_inline]] bool next_plain(std::string_view& line) {
    const char* const begin = rest_.data();
    const auto* const end = static_cast<const char*>(plain_ ? std::memchr(begin, '\n', rest_.size()) : nullptr);
    const std::size_t size = end == nullptr ? 0 : static_cast<std::size_t>(end - begin);
    if (size < 2 || size > line_max || end[-2] == '\r') return false;
    line = {begin, end[-1] == '\r' ? size - 1 : size};
    rest_.remove_prefix(size + 1);
    ++number_;
    return true;
  }
  // Before the first line only: the beginning of the text, which stays unread, and the whole text, however long its lines are.
  std::string_view peek();
  std::string read_all() { return read_all(std::string::npos); }
  std::string read_all(std::size_t bytes_max);  // stops once the result is longer
  std::string where() const;  // "bars.csv.gz line 17"
  std::size_t number() const { return number_; }  // of the line read last, from 1

  static constexpr std::size_t line_max = 65'536;

 private:
  bool more();
  [[noreturn]] void refuse(const std::string& why) const;

  std::string name_;
  std::unique_ptr<Utf8Text> text_;
  std::string_view rest_;  // of the piece that the text gave last
  bool zeros_ = false;     // that piece holds some
  bool plain_ = false;     // that piece has no zeros or quotes, and only newlines end its lines
  char line_end_ = '\0';   // known from the first piece on
  std::string line_;       // one that two pieces share
  std::size_t number_ = 0;
};

// As many as there are commas, and one. They look into `line`.
void split_cells(std::string_view line, std::vector<std::string_view>& cells);

}  // namespace tally
