#include "files/yaml_document.hpp"

#include "files/yaml_load.hpp"
#include "files/yaml_section.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {

std::string yaml_text_of(const std::filesystem::path& file) {
  std::string text = read_if_there(file, yaml_bytes_max).value_or("");
  if (text.size() > yaml_bytes_max)
    throw ProfileError(file.string() + ": the file is too large for a configuration (limit " +
                       std::to_string(yaml_bytes_max >> 20) + " MiB)");
  if (text.empty())
    throw ProfileError(file.string() + ": cannot read the file. Check that it exists, is readable and is not empty");
  return text;
}

YAML::Node yaml_root(const std::string& text, const std::string& name) {
  try {
    return load_yaml(text);
  } catch (const YAML::ParserException& error) {
    throw ProfileError(name + ':' + std::to_string(error.mark.line + 1) + ':' + std::to_string(error.mark.column + 1) +
                       ": invalid YAML: " + error.msg);
  }
}

}  // namespace tally
