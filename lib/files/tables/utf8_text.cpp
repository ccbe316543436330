// Detects a file's encoding and converts its text to UTF-8, both with ICU.
#include "files/tables/utf8_text.hpp"

#include <unicode/ucnv.h>
#include <unicode/ucsdet.h>
#include <unicode/ustring.h>

#include <span>
#include <utility>

#include "files/tables/file_bytes.hpp"
#include "files/tables/foreign_formats.hpp"
#include "files/text_lines.hpp"

namespace tally {
namespace {

void check_icu_status(UErrorCode status) {
  if (U_FAILURE(status)) throw TextFileError(std::string("cannot decode the text: ICU reports ") + u_errorName(status));
}

struct ByteOrderMark {
  explicit ByteOrderMark(std::string_view text) {
    UErrorCode status = U_ZERO_ERROR;
    encoding = ucnv_detectUnicodeSignature(text.data(), static_cast<std::int32_t>(text.size()), &size, &status);
  }

  const char* encoding = nullptr;  // null if the text has no mark
  std::int32_t size = 0;
};

// Detection takes far longer than parsing, and trailing ASCII does not affect it. Most price files are all ASCII, and skip it.
std::string_view without_trailing_ascii(std::string_view text) {
  constexpr std::size_t block_bytes = 512;
  std::size_t size = 0;
  for (std::size_t at = 0; at < text.size(); at += block_bytes) {
    unsigned char bits = 0;
    for (const char c : text.substr(at, block_bytes)) bits |= static_cast<unsigned char>(c | (c - 1));  // zero is not ASCII text
    if (bits >= 0x80) size = at + block_bytes + U8_MAX_LENGTH;
  }
  return text.substr(0, size);
}

}  // namespace

// Only ICU's Unicode matches count. It tells code pages apart by the letter frequencies of prose, so it takes some tables in
// Windows-1252 for another code page, and its guess can change when a row is added.
std::string_view encoding_of(std::string_view beginning) {
  constexpr std::int32_t confidence_if_malformed = 25;
  if (const ByteOrderMark mark(beginning); mark.encoding) return mark.encoding;
  const std::string_view sample = without_trailing_ascii(beginning);
  if (sample.empty()) return "UTF-8";
  UErrorCode status = U_ZERO_ERROR;
  const icu::LocalUCharsetDetectorPointer detector(ucsdet_open(&status));
  ucsdet_setText(detector.getAlias(), sample.data(), static_cast<std::int32_t>(sample.size()), &status);
  std::int32_t count = 0;
  const UCharsetMatch** const matches = ucsdet_detectAll(detector.getAlias(), &count, &status);
  for (const UCharsetMatch* const match : std::span(matches, static_cast<std::size_t>(count))) {
    const std::string_view name = ucsdet_getName(match, &status);
    const std::int32_t confidence = ucsdet_getConfidence(match, &status);
    // Valid UTF-8 gets a lower confidence if the sample ends within its first accented letter.
    if (name == "UTF-8" ? confidence != confidence_if_malformed : name.starts_with("UTF") && confidence > confidence_if_malformed)
      return name;
  }
  return default_code_page;
}

TextDecoder::TextDecoder(std::string_view encoding)
    : converter_(nullptr, ucnv_close), is_default_code_page_(encoding == default_code_page) {
  UErrorCode status = U_ZERO_ERROR;
  converter_.reset(ucnv_open(std::string(encoding).c_str(), &status));
  ucnv_setToUCallBack(converter_.get(), UCNV_TO_U_CALLBACK_SKIP, nullptr, nullptr, nullptr, &status);
  check_icu_status(status);
}

std::string_view TextDecoder::decode(std::string_view bytes) {
  UErrorCode status = U_ZERO_ERROR;
  units_.resize(bytes.size() + U16_MAX_LENGTH);  // the last chunk may have begun a character
  const char* source = bytes.data();
  char16_t* end = units_.data();
  ucnv_toUnicode(converter_.get(), &end, end + units_.size(), &source, source + bytes.size(), nullptr, false, &status);
  // ICU passes the five unassigned bytes of Windows-1252 on as control characters, which no name may contain.
  if (is_default_code_page_)
    for (char16_t& unit : std::span(units_.data(), end)) unit = unit >= 0x80 && unit < 0xA0 ? u'\uFFFD' : unit;
  text_.resize(units_.size() * 3);
  std::int32_t size = 0;
  u_strToUTF8(text_.data(), static_cast<std::int32_t>(text_.size()), &size, units_.data(),
              static_cast<std::int32_t>(end - units_.data()), &status);
  check_icu_status(status);
  return {text_.data(), static_cast<std::size_t>(size)};
}

Utf8Text::Utf8Text(const std::filesystem::path& file) : Utf8Text(std::make_shared<FileBytes>(file)) {}

Utf8Text::Utf8Text(const std::shared_ptr<FileBytes>& file) : bytes_(file), first_(bytes_.more()) {
  if (const auto problem = foreign_format_problem(first_)) throw TextFileError(file->path().filename().string() + ' ' + *problem);
  if (const std::string_view encoding = encoding_of(first_); encoding != "UTF-8") decoder_.emplace(encoding);
  first_.remove_prefix(static_cast<std::size_t>(ByteOrderMark(first_).size));
}

std::string_view Utf8Text::more() {
  for (;;) {
    const std::string_view piece = first_.empty() ? bytes_.more() : std::exchange(first_, {});
    if (!decoder_ || piece.empty()) return piece;
    if (const std::string_view text = decoder_->decode(piece); !text.empty()) return text;
  }
}

}  // namespace tally
