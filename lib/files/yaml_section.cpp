#include "files/yaml_section.hpp"

#include <algorithm>
#include <cctype>

#include "messages/nearest_name.hpp"

namespace tally {
namespace {

std::string closest(std::string_view key, const std::vector<std::string>& known) {
  const std::vector<std::string_view> names(known.begin(), known.end());
  return nearest_name(key, names);
}

}  // namespace

bool yaml_text::read_bool(std::string_view text, bool& out) {
  out = text == "true" || text == "True" || text == "TRUE";
  return out || text == "false" || text == "False" || text == "FALSE";
}

std::string camel_case(std::string_view snake) {
  std::string camel;
  for (std::size_t i = 0; i < snake.size(); ++i) {
    if (snake[i] == '_' && i + 1 < snake.size()) camel += static_cast<char>(std::toupper(static_cast<unsigned char>(snake[++i])));
    else camel += snake[i];
  }
  return camel;
}

YamlSection::YamlSection(std::string file, std::string path, YAML::Node node)
    : file_(std::move(file)), path_(std::move(path)), node_(std::move(node)) {
  const std::string name = path_.empty() ? "the profile" : path_;
  if (!node_.IsMap()) refuse_at(node_.Mark(), name + " must be a mapping of keys to values");
  for (const auto& pair : node_) {
    if (!pair.first.IsScalar()) refuse_at(pair.first.Mark(), name + " has a key that is not a plain string");
    if (!values_.emplace(pair.first.Scalar(), pair.second).second)
      refuse_at(pair.first.Mark(), path_of(pair.first.Scalar()) + " is specified twice");
  }
}

YAML::Node YamlSection::find(std::string_view key) const {
  if (recorded_) recorded_->insert(path_of(key));
  const auto found = values_.find(key);
  return found == values_.end() ? YAML::Node(YAML::NodeType::Undefined) : found->second;
}

bool YamlSection::has(std::string_view key) const { return find(key).IsDefined(); }

bool YamlSection::is_section(std::string_view key) const { return find(key).IsMap(); }

bool YamlSection::is_list(std::string_view key) const { return find(key).IsSequence(); }

std::vector<std::string> YamlSection::keys() const {
  std::vector<std::string> names;
  for (const auto& pair : node_) names.push_back(pair.first.Scalar());
  return names;
}

YamlSection YamlSection::section(std::string_view key) {
  return subsection(path_of(key), take(key));
}

YamlSection YamlSection::optional_section(std::string_view key) {
  return omits(key) ? subsection(path_of(key), YAML::Node(YAML::NodeType::Map)) : section(key);
}

YamlSection YamlSection::subsection(std::string path, const YAML::Node& node) const {
  YamlSection inner(file_, std::move(path), node);
  inner.recorded_ = recorded_;
  return inner;
}

// An omitted key is still known, so that finish() can suggest it.
bool YamlSection::omits(std::string_view key) {
  if (has(key)) return false;
  known_.emplace_back(key);
  return true;
}

std::vector<YamlSection> YamlSection::list(std::string_view key) {
  const YAML::Node node = take(key);
  if (!node.IsSequence()) refuse_at(node.Mark(), path_of(key) + " must be a list");
  std::vector<YamlSection> sections;
  for (const YAML::Node& element : node)
    sections.push_back(subsection(path_of(key) + '[' + std::to_string(sections.size()) + ']', element));
  return sections;
}

void YamlSection::finish() const {
  const std::set<std::string_view> known(known_.begin(), known_.end());
  for (const auto& pair : node_) {
    const std::string& key = pair.first.Scalar();
    if (known.contains(key)) continue;
    const std::string like = closest(key, known_);
    refuse_at(pair.first.Mark(), path_of(key) + " is not a known key" + (like.empty() ? "" : ". Did you mean '" + like + "'?"));
  }
}

void YamlSection::refuse(std::string_view key, const std::string& what) const {
  const YAML::Node node = node_[std::string(key)];
  refuse_at(node ? node.Mark() : node_.Mark(), path_of(key) + ": " + what);
}

// A misspelt key is both unknown and missing: the spelling is the better message.
YAML::Node YamlSection::take(std::string_view key) {
  known_.emplace_back(key);
  const YAML::Node node = find(key);
  if (node) return node;
  for (const auto& pair : node_) {
    const std::string& said = pair.first.Scalar();
    if (closest(said, {std::string(key)}).empty() || letters_between(said, key) > 2) continue;
    if (std::find(known_.begin(), known_.end(), said) == known_.end())
      refuse_at(pair.first.Mark(), path_of(said) + " is not a known key. Did you mean '" + std::string(key) + "'?");
  }
  refuse_at(node_.Mark(), path_of(key) + " is missing");
}

std::string YamlSection::text(const YAML::Node& node, std::string_view key, const char* wanted) const {
  if (!node.IsScalar()) refuse_at(node.Mark(), path_of(key) + " must be " + wanted);
  return node.Scalar();
}

void YamlSection::refuse_at(const YAML::Mark& mark, const std::string& what) const {
  std::string where = file_;
  if (!mark.is_null()) where += ':' + std::to_string(mark.line + 1) + ':' + std::to_string(mark.column + 1);
  throw ProfileError(where + ": " + what);
}

std::string YamlSection::path_of(std::string_view key) const {
  return path_.empty() ? std::string(key) : path_ + '.' + std::string(key);
}

}  // namespace tally
