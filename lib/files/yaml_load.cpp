#include "files/yaml_load.hpp"

#include <yaml-cpp/depthguard.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <cctype>
#include <optional>
#include <sstream>
#include <string_view>
#include <vector>

namespace tally {
namespace {

constexpr std::string_view no_break_space = "\xC2\xA0";

// Calls `find` on each line and returns the position of the first match. Lines of a block scalar are free text and are skipped.
template <class Find>
std::optional<YAML::Mark> find_in_yaml_lines(std::string_view text, Find find) {
  std::size_t block_indent = std::string_view::npos;
  for (int number = 0; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    const std::size_t indent = line.find_first_not_of(" \r");
    if (indent == std::string_view::npos || indent > block_indent) continue;
    const std::string_view bare = line.substr(0, line.find_last_not_of(" \r+-") + 1);
    block_indent = bare.ends_with(": |") || bare.ends_with(": >") ? indent : std::string_view::npos;
    const std::size_t column = find(line);
    if (column == std::string_view::npos) continue;
    YAML::Mark mark;
    mark.line = number;
    mark.column = static_cast<int>(column);
    return mark;
  }
  return std::nullopt;
}

// YAML does not treat a no-break space as whitespace. It is accepted only in quotes, in a comment or between two words.
std::size_t misplaced_no_break_space(std::string_view line) {
  const auto is_word = [&](std::size_t at) {
    return at < line.size() && std::isalnum(static_cast<unsigned char>(line[at])) != 0;
  };
  char quote = '\0';
  for (std::size_t i = 0; i < line.size(); ++i) {
    const bool after_word = i > 0 && is_word(i - 1);
    if (quote != '\0') {
      if (line[i] == quote) quote = '\0';
    } else if ((line[i] == '"' || line[i] == '\'') && !after_word) {
      quote = line[i];
    } else if (line[i] == '#' && !after_word) {
      break;
    } else if (line.substr(i).starts_with(no_break_space) && !(after_word && is_word(i + no_break_space.size()))) {
      return i;
    }
  }
  return std::string_view::npos;
}

std::size_t indenting_tab(std::string_view line) {
  const std::size_t content = line.find_first_not_of(" \t\r");
  if (content == std::string_view::npos || line[content] == '#') return std::string_view::npos;
  return line.substr(0, line.find_first_not_of(" \t-")).find('\t');
}

// Readers copy the value of each alias, so a small file could otherwise exhaust the memory.
void check_expanded_size(const YAML::Node& root, std::size_t text_bytes) {
  constexpr std::size_t node_bytes = 16, added_bytes_max = std::size_t{4} << 20U;
  std::size_t bytes = 0;
  for (std::vector<YAML::Node> pending{root}; !pending.empty();) {
    const YAML::Node node = pending.back();
    pending.pop_back();
    bytes += node.IsScalar() ? node.Scalar().size() : node_bytes * node.size();
    if (bytes > node_bytes * text_bytes + added_bytes_max)
      throw YAML::ParserException(node.Mark(), "aliases (*name) repeat this value too often, or refer to themselves. Use fewer");
    for (const auto& child : node) {
      if (node.IsSequence()) {
        pending.push_back(child);
      } else {
        pending.push_back(child.first);
        pending.push_back(child.second);
      }
    }
  }
}

class SingleYamlDocument final : public YAML::EventHandler {
 public:
  void OnDocumentStart(const YAML::Mark& mark) override {
    if (has_ended_)
      throw YAML::ParserException(
          mark, "this text follows the end of the document. Move it inside the outer brackets, or indent it like the first key");
  }
  void OnDocumentEnd() override { has_ended_ = true; }
  void OnNull(const YAML::Mark&, YAML::anchor_t) override {}
  void OnAlias(const YAML::Mark&, YAML::anchor_t) override {}
  void OnScalar(const YAML::Mark&, const std::string&, YAML::anchor_t, const std::string&) override {}
  void OnSequenceStart(const YAML::Mark&, const std::string&, YAML::anchor_t, YAML::EmitterStyle::value) override {}
  void OnSequenceEnd() override {}
  void OnMapStart(const YAML::Mark&, const std::string&, YAML::anchor_t, YAML::EmitterStyle::value) override {}
  void OnMapEnd() override {}

 private:
  bool has_ended_ = false;
};

// YAML::Load stops after a root in brackets, or an indented one, and ignores the rest. Only `---` or `...` may end a document.
void refuse_text_after_root(const YAML::Node& root, const std::string& text) {
  if (root.IsNull() || root.IsScalar() || (root.Style() == YAML::EmitterStyle::Block && root.Mark().column == 0)) return;
  const auto begin = static_cast<std::size_t>(root.Mark().pos) + (text.starts_with("\xEF\xBB\xBF") ? 3 : 0);
  std::istringstream document(text.substr(0, std::min(text.find("\n---", begin), text.find("\n...", begin))));
  YAML::Parser parser(document);
  SingleYamlDocument handler;
  if (parser.HandleNextDocument(handler)) parser.HandleNextDocument(handler);
}

}  // namespace

YAML::Node load_yaml(const std::string& text) {
  if (const auto mark = find_in_yaml_lines(text, misplaced_no_break_space))
    throw YAML::ParserException(*mark, "this line contains a no-break space (U+00A0). Replace it with an ordinary space");
  try {
    const YAML::Node root = YAML::Load(text);
    if (text.find('&') != std::string::npos) check_expanded_size(root, text.size());
    refuse_text_after_root(root, text);
    return root;
  } catch (const YAML::DeepRecursion& error) {
    throw YAML::ParserException(error.mark, "lists or mappings are nested too deeply. Check the brackets and the indentation");
  } catch (const YAML::ParserException& error) {
    const auto mark = find_in_yaml_lines(text, indenting_tab);
    if (!mark || mark->line > error.mark.line) throw;
    throw YAML::ParserException(*mark, "this line is indented with a tab. Indent it with spaces");
  }
}

}  // namespace tally
