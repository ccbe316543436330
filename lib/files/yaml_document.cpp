#include "files/yaml_document.hpp"

#include <fstream>
#include <sstream>

#include "files/yaml_load.hpp"
#include "files/yaml_section.hpp"

namespace tally {

std::string yaml_text_of(const std::filesystem::path& file) {
  std::error_code unknown;  // said when it is read
  if (const auto size = std::filesystem::file_size(file, unknown); !unknown && size > yaml_bytes_max)
    throw ProfileError(file.string() + ": the file is too large for a configuration (" + std::to_string(size >> 20) +
                       " MiB, limit " + std::to_string(yaml_bytes_max >> 20) + " MiB)");
  std::ifstream in(file);
  std::stringstream text;
  if (!in || !(text << in.rdbuf()))
    throw ProfileError(file.string() + ": cannot read the file. Check that it exists, is readable and is not empty");
  return text.str();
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
