// Recognizes file formats and text encodings that the table reader does not support, so that the error can suggest a conversion.
#include "files/tables/foreign_formats.hpp"

#include <algorithm>

#include "files/tables/table_reading.hpp"
#include "files/tables/utf8_text.hpp"

namespace tally {
namespace {

struct ForeignFormat {
  std::string_view magic, name, remedy;
  std::size_t offset = 0;
};

constexpr ForeignFormat foreign_formats[] = {
    {"\xD0\xCF\x11\xE0", "an .xls workbook, or one with a password",
     "Export the sheet as CSV, or save it as .xlsx without a password"},
    {"PAR1", "a Parquet file", "Convert it to CSV with pandas.read_parquet(FILE).to_csv('new.csv')"},
    {"ARROW1", "a Feather file", "Convert it to CSV with pandas.read_feather(FILE).to_csv('new.csv')"},
    {"\x89HDF", "an HDF5 file", "Convert it to CSV with pandas.read_hdf(FILE).to_csv('new.csv')"},
    {"\x80\x04\x95", "a Python pickle", "Save the table as CSV instead"},
    {"\x80\x05\x95", "a Python pickle", "Save the table as CSV instead"},
    {"\x93NUMPY", "a NumPy array", "Save the table as CSV instead"},
    {"SQLite format 3", "an SQLite database", "Export the table as CSV"},
    {"%PDF-", "a PDF document", "Download the data as CSV"},
    {"{\\rtf", "an RTF document", "Save it as plain text"},
    {"OFXHEADER", "an OFX statement", "Download the data as CSV"},
    {"!Type:", "a QIF statement", "Download the data as CSV"},
    {"version https://git-lfs", "a Git LFS pointer", "Fetch the data with `git lfs pull`"},
    {"\3757zXZ", "compressed with xz", "Unpack it with `xz -dc < FILE > new.csv`"},
    {"1AY&SY", "compressed with bzip2", "Unpack it with `bzip2 -dc < FILE > new.csv`", 4},
    {"\x04\x22\x4D\x18", "compressed with LZ4", "Unpack it with `lz4 -dc < FILE > new.csv`"},
    {"\x1F\x8B", "compressed twice", "Unpack it first"},
    {"7z\xBC\xAF", "a 7-Zip archive", "Extract it first"},
    {"Rar!\x1A", "a RAR archive", "Extract it first"},
    {{"\0ustar", 6}, "a tar archive", "Extract it with `tar -xf FILE`", 256},
};

std::size_t known_non_latin_names(std::string_view text, const TableKind& kind) {
  std::size_t count = 0;
  while (!text.empty()) {
    const std::string_view cell = text.substr(0, text.find_first_of(",;\t|\r\n\" "));
    text.remove_prefix(std::min(cell.size() + 1, text.size()));
    const std::string key = name_key(cell);
    if (key.empty() || (key.front() & 0x80) == 0) continue;
    const auto has_key = [&](std::string_view names) { return index_in_name_list(names, key) != std::string_view::npos; };
    if (has_key(time_names) || std::ranges::any_of(kind.columns, has_key, &KnownColumn::also)) ++count;
  }
  return count;
}

std::string conversion_advice(const std::string& encoding) {
  return "the file is encoded in " + encoding + ". Convert it with `iconv -f " + encoding + " -t UTF-8 FILE > new.csv`";
}

}  // namespace

std::optional<std::string> foreign_format_problem(std::string_view beginning) {
  for (const ForeignFormat& format : foreign_formats)
    if (beginning.size() > format.offset && beginning.substr(format.offset).starts_with(format.magic))
      return "is " + std::string(format.name) + ". " + std::string(format.remedy);
  return std::nullopt;
}

std::optional<std::string> code_page_problem(const std::string& file, const TableKind& kind) try {
  if (std::error_code error; !std::filesystem::is_regular_file(file, error)) return std::nullopt;  // a pipe cannot be read twice
  const std::string beginning(UnpackedBytes(file).more().substr(0, 4'096));
  if (encoding_of(beginning) != default_code_page) return std::nullopt;
  // ICU cannot detect a code page from a header alone, but the right one turns it into known column names.
  for (const std::string encoding : {"GB18030", "SHIFT_JIS", "BIG5", "EUC-KR", "EUC-JP", "WINDOWS-1251", "KOI8-R"})
    if (known_non_latin_names(TextDecoder(encoding).decode(beginning), kind) > 0) return conversion_advice(encoding);
  return std::nullopt;
} catch (const UnclearTable&) {
  return std::nullopt;  // a workbook with several sheets, which is always in UTF-8
}

}  // namespace tally
