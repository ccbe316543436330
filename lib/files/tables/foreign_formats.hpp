// The formats and encodings that the table reader does not read. They are recognized so that a refusal can name the remedy.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "files/tables/column_names.hpp"

namespace tally {

// The rest of a sentence that starts with the file's name, if the unpacked file begins like such a format.
std::optional<std::string> foreign_format_problem(std::string_view beginning);

// For a file whose header was not found: a sentence, if the header has known names in a Cyrillic or East Asian code page.
std::optional<std::string> code_page_problem(const std::string& file, const TableKind& kind);

}  // namespace tally
