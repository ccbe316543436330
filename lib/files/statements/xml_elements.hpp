// The elements of an XML file in document order. Only one tag is held in memory, and text between tags is ignored.
#pragma once

#include "files/tables/ragged_rows.hpp"
#include "files/tables/utf8_text.hpp"

namespace tally {

// Throws InputError if the XML is damaged or cut off, and TextFileError if the file cannot be read.
class XmlElements {
 public:
  explicit XmlElements(const std::filesystem::path& file) : file_(file.string()), input_(file) {}

  bool next();  // false after the last element
  const std::string& name() const { return name_; }
  std::size_t depth() const { return depth_; }  // 0 for the root
  std::size_t bytes() const { return bytes_; }  // read so far
  // Returns the values of the attributes, and stores their names.
  RaggedRow attributes(RaggedRow& names) const;

 private:
  bool read_through(char end);
  bool read_tag();
  [[noreturn]] void fail(const std::string& cause) const;

  std::string file_;
  Utf8Text input_;
  std::string_view rest_;
  std::string tag_, name_;
  std::vector<std::string> open_;
  std::size_t depth_ = 0, line_ = 1, bytes_ = 0;
};

}  // namespace tally
