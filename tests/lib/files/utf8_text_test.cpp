// Decompression and decoding of input files. Decoded names become idempotency keys, so the expected texts must never change.
#include "files/tables/utf8_text.hpp"

#include <zstd.h>

#include "files/text_lines.hpp"
#include "messages/utf8.hpp"
#include "tests/lib/files/report_files.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

std::string decoded_file(const std::string& bytes) {
  const TemporaryDirectory directory;
  write_text(directory.path() / "t.csv", bytes);
  return TextLines(directory.path() / "t.csv").read_all();
}

template <class Unit>
std::string bytes_of_units(const std::basic_string<Unit>& text, bool big_endian) {
  std::string bytes;
  for (const Unit unit : text)
    for (std::size_t i = 0; i < sizeof unit; ++i) bytes += static_cast<char>(unit >> 8 * (big_endian ? sizeof unit - 1 - i : i));
  return bytes;
}

std::string numbered_rows() {
  std::string text;
  for (int i = 0; i < 2'000; ++i) text += std::to_string(i * 7919) + ',' + std::to_string(i) + '\n';
  return text;
}

}  // namespace

TEST_CASE("A table with one accented name decodes alike from UTF-8 and Windows-1252") {
  const std::pair<std::string, std::string> names[] = {{"Müller", "M\xFCller"}, {"Muñoz", "Mu\xF1oz"}, {"Søren", "S\xF8ren"},
                                                       {"Cœur", "C\x9Cur"},     {"Þór", "\xDE\xF3r"},  {"5 €", "5 \x80"}};
  for (const auto& [name, in_code_page] : names)
    for (const std::string before : {"", "name;amount\n", "This is the statement of the account for the month and the year\n"}) {
      CAPTURE(name, before);
      const std::string text = (before + name).append(";1\n");
      CHECK(decoded_file(text) == text);
      CHECK(decoded_file("\xEF\xBB\xBF" + text) == text);
      CHECK(decoded_file((before + in_code_page).append(";1\n")) == text);
    }
}

TEST_CASE("Text that is neither ASCII nor valid UTF-8 is read as Windows-1252") {
  CHECK(decoded_file("M\x81ller\n") == "M\uFFFDller\n");  // code page 850, in which the byte is an umlaut
  CHECK(decoded_file("\xA3ukasz Wa\xB3\xEAsa\n") == "£ukasz Wa³êsa\n");
  CHECK(decoded_file("üüüüüüüüüüüü \xFC\n").ends_with("Ã¼ ü\n"));
}

TEST_CASE("The first accent of a file may be anywhere") {
  for (const std::size_t at : {510uz, 511uz, 512uz, 65'533uz, 65'534uz, 65'535uz, 65'536uz, 200'000uz}) {
    CAPTURE(at);
    const std::string ascii(at, 'a');
    CHECK(decoded_file(ascii + "€\n").substr(at) == "€\n");
    if (at < 65'535) CHECK(decoded_file(ascii + "\xE9\n").substr(at) == "é\n");
  }
}

TEST_CASE("UTF-16 and UTF-32 are read in either byte order, with or without a byte order mark") {
  std::string text = "name\tnote\n";
  std::u16string utf16 = u"name\tnote\n";
  std::u32string utf32 = U"name\tnote\n";
  for (int row = 0; row < 20'000; ++row) {  // some chunks end within a surrogate pair
    text += "Zoé\t😀\n";
    utf16 += u"Zoé\t😀\n";
    utf32 += U"Zoé\t😀\n";
  }
  for (const bool big_endian : {false, true})
    for (const std::string& bytes : {bytes_of_units(utf16, big_endian), bytes_of_units(u'\uFEFF' + utf16, big_endian),
                                     bytes_of_units(utf32, big_endian), bytes_of_units(U'\uFEFF' + utf32, big_endian)})
      CHECK((decoded_file(bytes) == text));
}

TEST_CASE("Each byte that is not part of valid UTF-8 is replaced") {
  CHECK(as_utf8("aé€😀\uFFFD") == "aé€😀\uFFFD");
  CHECK(as_utf8("\xE2\x82x") == "\uFFFD\uFFFDx");
  CHECK(as_utf8("\xC0\xAF") == "\uFFFD\uFFFD");
  CHECK(as_utf8("\xED\xA0\x80") == "\uFFFD\uFFFD\uFFFD");
  CHECK(as_utf8("\xF4\x90\x80\x80") == "\uFFFD\uFFFD\uFFFD\uFFFD");
}

TEST_CASE("A gzip file with a wrong checksum is refused") {
  const TemporaryDirectory directory;
  const auto file = directory.path() / "t.csv.gz";
  write_gzip(file, numbered_rows());
  std::ifstream in(file, std::ios::binary);
  std::string bytes(std::istreambuf_iterator<char>(in), {});
  CHECK(decoded_file(bytes) == numbered_rows());
  bytes[bytes.size() - 8] ^= 1;
  CHECK_THROWS_AS(decoded_file(bytes), TextFileError);
}

TEST_CASE("A zstd file is read through all its frames, and refused if it is truncated") {
  const std::string text = numbered_rows();
  std::string frame(ZSTD_compressBound(text.size()), '\0');
  frame.resize(ZSTD_compress(frame.data(), frame.size(), text.data(), text.size(), 1));
  CHECK(decoded_file(frame + frame) == text + text);
  CHECK_THROWS_AS(decoded_file(frame + frame.substr(0, frame.size() - 1)), TextFileError);
  CHECK_THROWS_AS(decoded_file(frame + "what"), TextFileError);
}
