#include "app/gateway/wire/notice.hpp"

#include <algorithm>
#include <boost/algorithm/string.hpp>
#include <cctype>

#include "app/gateway/wire/recorded_text.hpp"
#include "messages/utf8.hpp"

namespace tally {
namespace {

constexpr std::size_t summary_sentences_max = 2;
constexpr std::string_view id_letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
constexpr std::string_view first_names_in_sentences[] = {"bill", "grant", "mark", "max", "may", "will"};

bool is_id_character(char letter) {
  return std::isalnum(static_cast<unsigned char>(letter)) != 0 || std::string_view("._:/@-#").find(letter) != std::string::npos;
}

// Moves up to `count` sentences from the start of `from` to the end of `to`.
void take_sentences(std::vector<std::string>& from, std::size_t count, std::vector<std::string>& to) {
  const auto end = from.begin() + static_cast<std::ptrdiff_t>(std::min(count, from.size()));
  to.insert(to.end(), from.begin(), end);
  from.erase(from.begin(), end);
}

}  // namespace

NoticeWriter::NoticeWriter(std::shared_ptr<const DisplayNames> names, Principal reader)
    : names_(names ? std::move(names) : std::make_shared<const DisplayNames>()), reader_(std::move(reader)) {}

const DisplayName* NoticeWriter::find(char mark, std::string_view id) const {
  const auto& names = mark == investor_mark ? names_->investors : names_->subscriptions;
  const auto found = names.find(id);
  return found != names.end() && may_see(reader_, {Role::investor, found->second.owner.text()}) ? &found->second : nullptr;
}

// A recorded text does not mark its ids. A word counts as one only if it cannot be a number, a product or an ordinary word.
std::string NoticeWriter::unmarked_word(std::string_view word) const {
  if (word.find_first_of(id_letters) == std::string::npos) return std::string(word);
  const std::string_view id = word.substr(0, word.find('#'));  // the trade ann-spy#2 is shown as its subscription
  const bool is_compound = word.find_first_not_of(id_letters) != std::string::npos;
  if (const DisplayName* name = find(investor_mark, word))
    if (is_compound || (boost::icontains(name->text, word) && std::ranges::count(first_names_in_sentences, word) == 0))
      return name->text;
  const DisplayName* title = find(subscription_mark, id);
  return title && is_compound && !title->text.ends_with(id) ? title->text : std::string(word);
}

std::string NoticeWriter::named(std::string_view words) const {
  std::string text;
  while (!words.empty()) {
    std::size_t length = 1;
    if (words.front() == investor_mark || words.front() == subscription_mark) {
      const std::string_view id = words.substr(1, words.find(id_end_mark) - 1);
      const DisplayName* name = find(words.front(), id);
      text += name ? std::string_view(name->text) : id;
      length = std::min(id.size() + 2, words.size());
    } else if (words.front() == '\'' && (text.empty() || text.ends_with(' '))) {  // a quotation of what somebody typed
      length = words.find_first_of(std::string{'\'', investor_mark, subscription_mark}, 1);
      length = length != std::string::npos && words[length] == '\'' ? length + 1 : 1;
      text += words.substr(0, length);
    } else if (std::isalnum(static_cast<unsigned char>(words.front())) != 0) {
      length = static_cast<std::size_t>(std::ranges::find_if_not(words, is_id_character) - words.begin());
      while (std::isalnum(static_cast<unsigned char>(words[length - 1])) == 0) --length;
      const std::string word = unmarked_word(words.substr(0, length));
      const bool is_spelled_out = words.substr(length).starts_with(" (" + word + ')');  // as in "ann (Ann Smith)"
      const bool is_own_name = text.ends_with("plan ");
      text += is_own_name ? words.substr(0, length) : word;
      length += is_spelled_out && !is_own_name ? word.size() + 3 : 0;
    } else {
      text += words.front();
    }
    words.remove_prefix(length);
  }
  return as_utf8(text);
}

std::string NoticeWriter::joined(std::span<const std::string> sentences) const {
  std::string text;
  for (const std::string& sentence : sentences) {
    std::string words = named(sentence);
    const bool starts_with_id = words.starts_with(sentence.substr(1, sentence.find(id_end_mark) - 1));
    const bool starts_with_field = words.substr(0, words.find(' ')).find('_') != std::string::npos;
    if (!starts_with_id && !starts_with_field) words = sentence_case(words).plain;
    text.append(text.empty() ? "" : " ").append(words).append(words.ends_with('?') || words.ends_with(':') ? "" : ".");
  }
  return text;
}

std::string NoticeWriter::text(const Phrase& words) const { return joined(plain_sentences(words.plain).kept); }

Notice NoticeWriter::for_reader(Notice notice) const {
  std::erase(notice.details, "");
  std::erase(notice.warnings, "");
  return sees_everything(reader_) ? notice : Notice{notice.summary, notice.warnings};
}

// The summary has the first sentence of each of the first two outcomes, or two sentences of a single one.
Notice NoticeWriter::result(std::span<const Phrase> lines) const {
  Notice notice;
  Phrase all;
  std::vector<std::vector<std::string>> outcomes;
  for (const Phrase& line : lines) {
    all += line;
    std::vector<std::string> sentences = plain_sentences(line.plain).kept;
    if (line.prominence == Prominence::outcome && !sentences.empty()) outcomes.push_back(std::move(sentences));
    if (line.prominence == Prominence::warning) notice.warnings.push_back(text(line));
  }
  std::vector<std::string> summary;
  for (std::vector<std::string>& sentences : outcomes) {
    const std::size_t room = summary_sentences_max - summary.size();
    take_sentences(sentences, outcomes.size() == 1 ? room : std::min<std::size_t>(room, 1), summary);
    notice.details.push_back(joined(sentences));
  }
  for (const Phrase& line : lines)
    if (line.prominence == Prominence::detail) notice.details.push_back(text(line));
  notice.summary = joined(summary);
  notice.actions = std::move(all.actions);
  return for_reader(std::move(notice));
}

// The summary has the first sentence of the text, and the first of the remedy or else the second of the text.
Notice NoticeWriter::task(std::string_view code, const Phrase& text, const Phrase& remedy) const {
  const ProblemRow& row = row_of_code(code).problem;
  PlainSentences cause = plain_sentences(text.plain);
  const bool needs_terminal = has_terminal_text(remedy.plain), has_own_steps = needs_terminal && !row.remedy.console.empty();
  std::vector<std::string> steps = plain_sentences(has_own_steps ? row.remedy.console : remedy.plain).kept, summary;
  if (cause.kept.empty()) cause.kept.emplace_back(row.label);
  take_sentences(cause.kept, steps.empty() ? summary_sentences_max : 1, summary);
  take_sentences(steps, 1, summary);
  Notice notice{joined(summary), {}, {joined(cause.kept), joined(steps)}, (text + remedy).actions};
  if (cause.has_dropped || (needs_terminal && !has_own_steps))
    notice.terminal = as_utf8(boost::trim_copy(text.terminal + ' ' + remedy.terminal));
  return for_reader(std::move(notice));
}

Notice NoticeWriter::refusal(const std::string& reason) const {
  PlainSentences sentences = plain_sentences(reason);
  const auto* advice = std::ranges::find_if(advice_rows, [&](const AdviceRow& row) { return sentences.code == row.code; });
  const bool has_advice = advice != std::end(advice_rows);
  if (sentences.kept.empty()) {
    const std::string_view explanation = row_of_code(sentences.code).refusal.explanation;
    sentences.kept = plain_sentences(explanation.empty() ? "The request failed" : explanation).kept;
  }
  if (sentences.has_dropped && has_advice) sentences.kept.emplace(sentences.kept.begin() + 1, advice->sentence);
  std::vector<std::string> summary;
  take_sentences(sentences.kept, summary_sentences_max, summary);
  Notice notice{joined(summary), {}, {joined(sentences.kept)}};
  if (has_advice && advice->action != ActionKind::NONE) notice.actions = mention(advice->action).actions;
  if (sentences.has_dropped && !has_advice) notice.terminal = as_utf8(reason);
  return for_reader(std::move(notice));
}

}  // namespace tally
