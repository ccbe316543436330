// The sentences of a text that was written without a plain form: a reason or an alert from the journal, or an error.
// Such a text cannot be written again, so its terminal advice is left out.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace tally {

// Whether the text has a command or a flag.
bool has_command(std::string_view text);
// Whether it has one of those, a quotation of code, the path of a file or a code.
bool has_terminal_text(std::string_view text);

// The number in an error that has "line 3:", or else 0.
std::uint32_t line_in_error(std::string_view error);

struct PlainSentences {
  std::vector<std::string> kept;  // without their final period
  std::string code;               // the first one that introduced a sentence, as in "denied PLAN_EXISTS: ..."
  bool has_dropped = false;       // a whole sentence was left out
};

// Leaves out each parenthesis, clause "with `...`" or else sentence that is unwanted.
PlainSentences sentences_without(std::string_view text, bool (*is_unwanted)(std::string_view));
// The same for all terminal text. A sentence loses the code that introduces it.
PlainSentences plain_sentences(std::string_view text);

}  // namespace tally
