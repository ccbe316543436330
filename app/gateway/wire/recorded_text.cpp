#include "app/gateway/wire/recorded_text.hpp"

#include <algorithm>
#include <boost/algorithm/string.hpp>
#include <charconv>

#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr std::size_t not_found = std::string_view::npos;

// Errors also have codes that are not in the catalogue. A product such as EUR_USD is none, so those count only before a colon.
bool is_code_word(std::string_view word, bool precedes_colon) {
  if (!row_of_code(word).text.empty()) return true;
  const bool is_upper = !word.empty() && word.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_") == not_found;
  return precedes_colon && is_upper && (word.find('_') != not_found || word == "UNKNOWN" || word == "WAITS");
}

bool is_command_word(std::string_view word) {
  return word == "tally" || word == "tallyd" || (word.size() > 2 && word.starts_with("--"));
}

bool is_terminal_word(std::string_view word) {
  const bool is_path = (word.size() > 1 && word.front() == '/') || word.starts_with("~/") || word.starts_with("docs/") ||
                       word.ends_with(".log") || word.starts_with("$.");
  return is_path || is_command_word(word) || word == "timedatectl" || is_code_word(word, false);
}

bool has_word(std::string_view text, bool (*matches)(std::string_view)) {
  std::vector<std::string> words;
  boost::split(words, text, boost::is_any_of(" \n(),:;'\"`"));
  return std::ranges::any_of(words,
                             [&](std::string_view word) { return matches(word.substr(0, word.find_last_not_of('.') + 1)); });
}

// Splits at each period that is followed by a space, and at each line end, unless it is within backticks or parentheses.
std::vector<std::string> split_sentences(std::string_view text) {
  std::vector<std::string> sentences(1);
  int depth = 0;
  bool is_quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char letter = text[at];
    if (letter == '`') is_quoted = !is_quoted;
    if (!is_quoted) depth = std::max(0, depth + (letter == '(' ? 1 : letter == ')' ? -1 : 0));
    const bool ends = letter == '\n' || (letter == '.' && (at + 1 == text.size() || text[at + 1] == ' '));
    if (ends && depth == 0 && !is_quoted)
      sentences.emplace_back();
    else
      sentences.back() += letter;
  }
  return sentences;
}

// Erases each span from `open` to the next `close` that is unwanted.
void erase_spans(std::string& sentence, std::string_view open, char close, bool (*is_unwanted)(std::string_view)) {
  for (std::size_t at = sentence.find(open); at != not_found;) {
    const std::size_t end = sentence.find(close, at + open.size());
    const bool erases = end != not_found && is_unwanted(sentence.substr(at, end + 1 - at));
    if (erases) sentence.erase(at, end + 1 - at);
    at = sentence.find(open, erases ? at : at + 1);
  }
}

// Removes "denied CODE: " and the like, and returns the code. The path of a field, such as "$.name: ", becomes its name.
std::string remove_prefix(std::string& sentence) {
  const std::size_t colon = sentence.find(": ");
  if (colon == not_found) return "";
  const std::size_t space = sentence.rfind(' ', colon), start = space == not_found ? 0 : space + 1;
  std::string word = sentence.substr(start, colon - start);
  if (word.starts_with('$')) {
    const std::size_t dot = word.rfind('.');
    sentence.replace(0, colon + 2, dot == not_found ? "" : boost::replace_all_copy(word.substr(dot + 1), "_", " ") + ": ");
  }
  if (!is_code_word(word, true)) return "";
  sentence.erase(0, colon + 2);
  return word;
}

PlainSentences filtered_sentences(std::string_view text, bool (*is_unwanted)(std::string_view), bool removes_prefixes) {
  PlainSentences result;
  for (std::string& sentence : split_sentences(text)) {
    erase_spans(sentence, " (", ')', is_unwanted);
    erase_spans(sentence, " with `", '`', is_unwanted);
    boost::trim_if(sentence, boost::is_any_of(" ."));
    if (std::string code = removes_prefixes ? remove_prefix(sentence) : ""; result.code.empty()) result.code = std::move(code);
    if (is_unwanted(sentence))
      result.has_dropped = true;
    else if (!sentence.empty())
      result.kept.push_back(std::move(sentence));
  }
  return result;
}

}  // namespace

bool has_command(std::string_view text) { return has_word(text, is_command_word); }

bool has_terminal_text(std::string_view text) { return text.find('`') != not_found || has_word(text, is_terminal_word); }

std::uint32_t line_in_error(std::string_view error) {
  const auto word = boost::ifind_first(error, "line ");
  std::uint32_t line = 0;
  const char* const end = error.data() + error.size();
  const char* const rest = std::from_chars(error.data() + (word.end() - error.begin()), end, line).ptr;
  return !word.empty() && rest != end && *rest == ':' ? line : 0;
}

PlainSentences sentences_without(std::string_view text, bool (*is_unwanted)(std::string_view)) {
  return filtered_sentences(text, is_unwanted, false);
}

PlainSentences plain_sentences(std::string_view text) { return filtered_sentences(text, has_terminal_text, true); }

}  // namespace tally
