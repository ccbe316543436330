// A streaming XML reader for large broker statements. It holds one tag at a time, and ignores the text between tags.
#include "files/statements/xml_elements.hpp"

#include <algorithm>
#include <pugixml.hpp>

#include "files/tables/input_error.hpp"
#include "files/tables/row_cells.hpp"

namespace tally {
namespace {

constexpr std::size_t xml_tag_bytes_max = std::size_t{1} << 18, xml_depth_max = 32;

// `tag` starts after a '<' and ends with a '>', which may be part of a value or a comment.
bool is_whole_xml_tag(std::string_view tag) {
  if (tag.starts_with("!--")) return tag.ends_with("-->");
  if (tag.starts_with("![CDATA[")) return tag.ends_with("]]>");
  char quote = '\0';
  for (const char letter : tag)
    if (letter == quote)
      quote = '\0';
    else if (quote == '\0' && (letter == '"' || letter == '\''))
      quote = letter;
  return quote == '\0';
}

}  // namespace

void XmlElements::fail(const std::string& cause) const {
  throw InputError(InputProblem::unreadable, file_, line_, "the XML is not valid (" + cause + "). Download the statement again");
}

// Appends to `tag_`. Returns false at the end of the file.
bool XmlElements::read_through(char end) {
  for (;;) {
    if (rest_.empty()) rest_ = input_.more();
    if (rest_.empty()) return false;
    const std::size_t size = std::min(rest_.find(end), rest_.size() - 1) + 1;
    tag_ += rest_.substr(0, size);
    rest_.remove_prefix(size);
    bytes_ += size;
    if (tag_.size() > xml_tag_bytes_max) fail("a tag or a text is longer than 256 KiB");
    if (tag_.back() == end) return true;
  }
}

bool XmlElements::read_tag() {
  if (!read_through('<')) return false;
  line_ += static_cast<std::size_t>(std::ranges::count(tag_, '\n'));
  tag_.clear();
  do {
    if (!read_through('>')) fail("the last tag is incomplete");
  } while (!is_whole_xml_tag(tag_));
  return true;
}

bool XmlElements::next() {
  while (read_tag()) {
    if (tag_.starts_with('?') || tag_.starts_with('!')) continue;
    name_ = tag_.substr(0, tag_.find_first_of(" \t\r\n/>", 1));
    if (name_.starts_with('/')) {
      if (open_.empty() || open_.back() != name_.substr(1)) fail("an end tag does not match its start tag");
      open_.pop_back();
      continue;
    }
    depth_ = open_.size();
    if (depth_ == xml_depth_max) fail("its elements are nested too deeply");
    if (!tag_.ends_with("/>")) open_.push_back(name_);
    return true;
  }
  if (!open_.empty()) fail("it ends within " + open_.back().substr(0, 48));
  return false;
}

RaggedRow XmlElements::attributes(RaggedRow& names) const {
  std::string text = '<' + tag_;
  if (!text.ends_with("/>")) text.insert(text.size() - 1, 1, '/');
  pugi::xml_document document;
  if (const auto parsed = document.load_buffer_inplace(text.data(), text.size(), pugi::parse_default, pugi::encoding_utf8);
      !parsed)
    fail(parsed.description());
  RaggedRow values(line_);
  for (const pugi::xml_attribute& attribute : document.first_child().attributes()) {
    names.add(attribute.name());
    values.add(trimmed(attribute.value()));
  }
  return values;
}

}  // namespace tally
