// Tells target weights from other weights by the words of their heading, which are in the form of name_key().
#include "files/plans/weight_column.hpp"

#include <algorithm>
#include <boost/algorithm/string.hpp>

#include "files/plans/plan_weights.hpp"
#include "files/tables/column_names.hpp"
#include "files/tables/table_reading.hpp"

namespace tally {
namespace {

constexpr std::string_view weight_words =
    "weight* allocation* alloc gewicht* anteil* allokation poids pondration peso vekt vikt weging percent percentage pct share";
constexpr std::string_view target_words = "target* ziel* soll* goal desired cible";
constexpr std::string_view possible_target_words = "new neu proposed model ideal optimal plan planned";  // plain beside "weight"
constexpr std::string_view other_weight_words =
    "current* actual* present existing old previous now today ist istanteil istgewicht* aktuell* drift diff* deviation change "
    "delta gap abweichung min max minimum maximum benchmark index";
constexpr std::string_view other_figure_words =
    "price value amount shares units quantity qty date class return yield gain loss count volatility fee expense kurs wert "
    "betrag money band tolerance threshold range targetprice targetvalue targetamount targetshares targetdate zielkurs zielwert "
    "sollwert";

bool heading_has_word(const std::string& heading, std::string_view words) {
  std::string spaced;
  for (std::size_t i = 0; i < heading.size(); ++i) {  // as in CurrentWeight
    if (i > 0 && heading[i] >= 'A' && heading[i] <= 'Z' && heading[i - 1] >= 'a' && heading[i - 1] <= 'z') spaced += ' ';
    spaced += heading[i];
  }
  std::vector<std::string> parts;
  boost::split(parts, spaced, boost::is_any_of(" -_/.()"));
  return std::ranges::any_of(parts, [&](const std::string& part) { return is_in_name_list(words, name_key(part)); });
}

std::vector<std::optional<WrittenWeight>> weights_in(const WeightColumn& column) {
  std::vector<std::optional<WrittenWeight>> weights;
  weights.reserve(column.cells.size());
  for (const std::string& cell : column.cells) weights.push_back(written_weight(cell, is_percent_heading(column.heading)));
  return weights;
}

bool has_weights(const WeightColumn& column) {
  const auto is_weight = [](const std::string& cell) { return written_weight(cell).has_value(); };
  const auto is_amount = [](const std::string& cell) { return written_weight(cell) > WrittenWeight::whole(101); };
  return std::ranges::any_of(column.cells, is_weight) && std::ranges::none_of(column.cells, is_amount);
}

}  // namespace

bool is_percent_heading(const std::string& heading) {
  return heading.find('%') != std::string::npos || name_key(heading).find("percent") != std::string::npos;
}

bool may_head_weights(const std::string& heading) {
  if (is_in_name_list("weight* targetweight* targetallocation* gewicht* anteil*", name_key(heading))) return true;
  const bool names_share = heading_has_word(heading, weight_words) || heading_has_word(heading, target_words) ||
                           heading_has_word(heading, possible_target_words);
  const bool is_percent = heading == "%" || is_in_name_list("ofportfolio portfolio oftotal", name_key(heading));
  return (names_share && !heading_has_word(heading, other_figure_words)) || (is_percent && is_percent_heading(heading));
}

std::size_t choose_weight_column(std::vector<WeightColumn> columns, const std::string& file, std::size_t line) {
  const auto keep_if_any = [&](const auto& fits) {
    if (std::ranges::any_of(columns, fits)) std::erase_if(columns, std::not_fn(fits));
  };
  const auto is_other = [](const WeightColumn& column) { return heading_has_word(column.heading, other_weight_words); };
  const auto is_target = [&](const WeightColumn& column) {
    const bool is_share = heading_has_word(column.heading, weight_words) || is_percent_heading(column.heading);
    return !is_other(column) && (heading_has_word(column.heading, target_words) ||
                                 (is_share && heading_has_word(column.heading, possible_target_words)));
  };
  keep_if_any([](const WeightColumn& column) { return !heading_has_word(column.heading, other_figure_words); });
  // A target that is empty or an amount of money does not make the other column the target.
  const bool has_target = std::ranges::any_of(
      columns, [](const WeightColumn& column) { return is_in_name_list("target* ziel* soll*", name_key(column.heading)); });
  if (!has_target) keep_if_any(has_weights);
  keep_if_any([&](const WeightColumn& column) { return is_target(column) && has_weights(column); });
  if (!has_target) keep_if_any(std::not_fn(is_other));
  std::vector<std::string> headings;
  for (const WeightColumn& column : columns) {
    if (std::ranges::count(headings, column.heading) > 0)
      throw InputError(InputProblem::repeated_column, file, line, "column '" + column.heading + "' appears twice. Remove one");
    headings.push_back(column.heading);
  }
  if (std::ranges::count(columns, weights_in(columns.front()), weights_in) < std::ssize(columns))
    ask_for_column(file, line, "weight", headings);
  return columns.front().index;
}

}  // namespace tally
