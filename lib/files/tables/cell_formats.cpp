// Decides a table file's day/month order and decimal separator from the evidence of many cells.
#include "files/tables/cell_formats.hpp"

#include <algorithm>

#include "files/tables/column_mapping.hpp"
#include "files/tables/input_error.hpp"
#include "files/tables/number_text.hpp"
#include "files/tables/quick_decimal.hpp"

namespace tally {
namespace {

bool is_date_with_points(std::string_view date) {
  const std::size_t first = date.find('.'), second = date.find('.', first + 1);
  return first <= 2 && second != std::string_view::npos && second - first <= 3;
}

}  // namespace

void DateOrderEvidence::add(std::string_view cell, std::size_t line) {
  if (cell.find_first_of("-/.") > 2) return;
  const auto time = written_time(cell);
  if (!time || (time->order == DateOrder::unknown && !time->doubtful)) return;
  Example& first = time->doubtful ? ambiguous_ : time->order == DateOrder::day_first ? day_first_ : month_first_;
  if (first.cell.empty()) first = {std::string(cell), line};
}

DateOrder DateOrderEvidence::order(const TableOptions& options, const std::string& file) const {
  if (!day_first_.cell.empty() && !month_first_.cell.empty())
    throw InputError(InputProblem::doubt, file, std::max(day_first_.line, month_first_.line),
                     "'" + day_first_.cell + "' and '" + month_first_.cell + "': " + mixed_date_orders_text);
  const DateOrder specified = options.time == "day-first"     ? DateOrder::day_first
                              : options.time == "month-first" ? DateOrder::month_first
                                                              : DateOrder::unknown;
  if (is_ambiguous() && specified == DateOrder::unknown)
    throw InputError(InputProblem::doubt, file, ambiguous_.line, "'" + ambiguous_.cell + "' " + ambiguous_date_text);
  const Example& proof = day_first_.cell.empty() ? month_first_ : day_first_;
  if (proof.cell.empty()) return specified;
  const DateOrder shown = day_first_.cell.empty() ? DateOrder::month_first : DateOrder::day_first;
  if (specified != DateOrder::unknown && specified != shown && !ambiguous_.cell.empty())
    throw InputError(InputProblem::doubt, file, proof.line,
                     "'" + proof.cell + "' contradicts --time " + options.time + ". Omit --time, or correct the date");
  return shown;
}

void DecimalEvidence::add(std::string_view cell, std::string_view date) {
  if (Written<Money> plain; quick_decimal(cell, plain) && plain.decimals != 3) {  // three digits may be a thousands group
    if (plain.decimals > 0) ++points_;
    return;
  }
  if (cell.find_first_of("/:") != std::string_view::npos) return;  // a ratio or a time
  if (const auto sign = decimal_sign_in(cell))
    ++(*sign == ',' ? commas_ : points_);
  else if (ambiguous_comma_.empty() && cell.find(',') != std::string_view::npos && number_text(cell, ','))
    ambiguous_comma_ = cell;
  else if (ambiguous_point_.empty() && cell.find('.') != std::string_view::npos && is_date_with_points(date) &&
           number_text(cell, '.'))
    ambiguous_point_ = cell;
}

char DecimalEvidence::decimal(char separator, const TableOptions& options, const std::string& file) const {
  const ColumnMapping mapping(options.columns);
  // The option applies to all files of a command, so it does not override an unambiguous file.
  const std::string* const specified = mapping.of("decimal");
  if (specified && (commas_ == 0) == (points_ == 0)) return *specified == "comma" ? ',' : '.';
  const std::string remedy = ". Pass --columns decimal=comma or --columns decimal=point";
  // A few deviating cells (up to 5 %) count as errors in those cells, not as a mixed format.
  if (std::min(commas_, points_) * 20 > std::max(commas_, points_))
    throw InputError(InputProblem::doubt, file, 0, "the file mixes decimal points and decimal commas" + remedy);
  // Semicolon-separated cells suggest that the comma is the decimal separator.
  if (commas_ > points_ || (points_ == 0 && !ambiguous_comma_.empty() && separator == ';')) return ',';
  const std::string& ambiguous = ambiguous_comma_.empty() ? ambiguous_point_ : ambiguous_comma_;
  if (points_ == 0 && !ambiguous.empty() && separator != ',')
    throw InputError(InputProblem::doubt, file, 0,
                     "'" + ambiguous + "' is ambiguous: the separator may mark thousands or decimals" + remedy);
  return '.';
}

}  // namespace tally
