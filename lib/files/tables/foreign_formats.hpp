// Detection of file formats and encodings that the table reader does not support, so that the error can suggest a fix.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "files/tables/column_names.hpp"

namespace tally {

// If the unpacked file begins like an unsupported format, returns an error text to append to the file's name, such as "is a PDF
// document. Download the data as CSV".
std::optional<std::string> foreign_format_problem(std::string_view beginning);

// Diagnoses a file whose header was not found. Returns an error message if the file has known column names in a Cyrillic or East
// Asian code page.
std::optional<std::string> code_page_problem(const std::string& file, const TableKind& kind);

}  // namespace tally
