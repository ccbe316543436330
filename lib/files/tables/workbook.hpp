// A sheet of an .xlsx workbook, converted to CSV so that one reader interprets both. A line's number is that of its row.
//
// Cells have their stored values. No formula is evaluated, and no link is followed.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace tally {

// The limit of the unpacked parts that are read, and of the resulting CSV. Memory stays below five times this size.
inline constexpr std::size_t workbook_bytes_max = std::size_t{64} << 20;
inline constexpr const char* workbook_part = "xl/workbook.xml";

inline std::string workbook_too_large_text() {
  return "is a workbook that unpacks to more than " + std::to_string(workbook_bytes_max >> 20) +
         " MiB. Export the sheet as CSV, which has no size limit";
}

using WorkbookParts = std::function<std::string(const std::string& name)>;  // empty for a missing part

// Converts the sheet that is named like `product`, or else the only one of the `wanted` sheets that exists. If none is wanted,
// converts the only visible sheet with data. Throws UnclearTable if the user must choose the sheet, and otherwise TextFileError.
std::string sheet_as_csv(const std::filesystem::path& file, const std::vector<std::string>& wanted, const WorkbookParts& part,
                         const std::string& product = "");

}  // namespace tally
