// Reads the rows of a table as text. hold() reads rows ahead into a buffer, where they can be inspected or reordered.
#include "files/tables/row_texts.hpp"

#include <utility>

#include "files/tables/file_bytes.hpp"
#include "files/tables/input_error.hpp"
#include "files/tables/json_rows.hpp"

namespace tally {
namespace {

// Returns whether a quoted cell is still open at the end of `line`. `in_quotes` is the state at its start. A quote counts only at
// the beginning of a cell, so the inch mark in 5" does not open one.
bool is_quote_open_after(std::string_view line, bool in_quotes) {
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] != '"') continue;
    if (in_quotes && i + 1 < line.size() && line[i + 1] == '"')
      ++i;
    else if (in_quotes)
      in_quotes = false;
    else
      in_quotes = i == 0 || std::string_view(",;\t| ").find(line[i - 1]) != std::string_view::npos;
  }
  return in_quotes;
}

std::string whole_json_text(const FileBytes& file, TextLines& lines) {
  if (file.size().value_or(0) <= json_table_bytes_max)  // the size of a pipe or of compressed text shows only while it is read
    if (std::string text = lines.read_all(json_table_bytes_max); text.size() <= json_table_bytes_max) return text;
  throw TextFileError(file.path().filename().string() + ": the JSON exceeds the limit of " +
                      std::to_string(json_table_bytes_max >> 20) + " MiB. Save it as CSV, which has no size limit");
}

}  // namespace

RowTexts::RowTexts(const std::filesystem::path& file) : RowTexts(std::make_shared<FileBytes>(file)) {}

RowTexts::RowTexts(const std::shared_ptr<FileBytes>& file) : file_(file), lines_(file) {
  if (!starts_like_json(lines_.peek())) return;
  convert_json_table(whole_json_text(*file, lines_), file->path().filename().string(), [&](std::string_view row) {
    held_.push_back({held_text_.size(), row.size(), held_.size() + 1});
    held_text_ += row;
  });
  holds_all_ = true;
}

bool RowTexts::read_slow_path() {
  if (deferred_error_) std::rethrow_exception(std::exchange(deferred_error_, nullptr));
  do {
    if (!lines_.next(text_)) return false;
    line_ = lines_.number();
  } while (text_.empty());
  if (text_.find('"') != std::string_view::npos && is_quote_open_after(text_, false)) join_quoted_lines();
  return true;
}

void RowTexts::join_quoted_lines() {
  joined_ = text_;
  for (bool in_quotes = true; in_quotes;) {
    std::string_view more;
    if (joined_.size() > TextLines::line_max || !lines_.next(more))
      throw InputError(InputProblem::broken_quotes, file_->path().string(), line_,
                       "a quoted field has no closing quote. Add the closing quote");
    in_quotes = is_quote_open_after(more, true);
    joined_ += '\n';
    joined_ += more;
  }
  text_ = joined_;
}

bool RowTexts::hold(std::size_t bytes) {
  if (deferred_error_) return false;
  const std::size_t before = held_.size();
  constexpr std::size_t reserved_bytes_max = std::size_t{1} << 17, usual_row_bytes = 40;
  const std::size_t expected = std::min<std::uint64_t>(file_->size().value_or(0), reserved_bytes_max);
  held_text_.reserve(expected);
  held_.reserve(expected / usual_row_bytes);
  try {
    while (held_text_.size() < bytes) {
      holds_all_ = holds_all_ || !read();
      if (holds_all_) break;
      HeldRow& held_row = held_.emplace_back();  // copying a temporary stalls the processor
      held_row = {held_text_.size(), text_.size(), line_};
      held_text_ += text_;
    }
  } catch (const TextFileError&) {
    deferred_error_ = std::current_exception();
  }
  return held_.size() > before;
}

void RowTexts::arrange(const std::vector<std::uint32_t>& order) {
  std::vector<HeldRow> arranged;
  arranged.reserve(order.size());
  for (const std::uint32_t i : order) arranged.push_back(held_[i]);
  held_ = std::move(arranged);
  next_held_ = 0;
}

}  // namespace tally
