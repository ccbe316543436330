// Turns the rows of a table of weights into the parts of a plan. Rows for the cash and the total only serve as checks.
#include "files/plans/plan_table.hpp"

#include <map>

#include "files/plans/plan_weights.hpp"
#include "files/tables/product_name.hpp"
#include "files/tables/total_label.hpp"

namespace tally {
namespace {

// CASH and SUM are tickers.
bool is_cash_row(const PlanTableRow& row) {
  return row.product != "CASH" && is_in_name_list("cash kasse bargeld", name_key(row.product));
}
bool is_weight_total(const PlanTableRow& row) {
  return row.product.empty() || (row.product != "SUM" && is_total_label(row.product));
}

// Whether the weights are plain numbers that add up to 100.
bool are_plain_percentages(const std::vector<PlanTableRow>& rows) {
  const WrittenWeight whole = WrittenWeight::whole(1);
  WrittenWeight sum;
  for (const PlanTableRow& row : rows) {
    if (is_weight_total(row)) continue;
    const WrittenWeight weight = written_weight(row.weight, true).value_or(WrittenWeight{});
    if (row.weight.ends_with('%') || abs(weight) > whole) return false;
    sum += weight;
  }
  return abs(sum - whole) <= weight_sum_tolerance;
}

std::vector<PlanPart> parts_of_rows(const std::vector<PlanTableRow>& rows, const std::string& file, TableReading& reading) {
  const bool in_percent = are_plain_percentages(rows);
  std::vector<PlanPart> parts;
  std::vector<WrittenWeight> weights;
  std::map<std::pair<std::string, std::string>, std::size_t> first_lines;
  WrittenWeight sum;
  for (const PlanTableRow& row : rows) {
    const auto invalid = [&](const std::string& cause) {
      return InputError(InputProblem::no_value, file, row.line, row.product.empty() ? cause : row.product + ": " + cause);
    };
    const auto weight = written_weight(row.weight, row.in_percent || in_percent);
    if (is_weight_total(row)) {
      if (row.weight.empty() || (weight && *weight >= sum - weight_sum_tolerance && *weight <= sum + weight_sum_tolerance)) {
        reading.skip(row.line, row.product.empty() ? row.weight : row.product, "a total");
        continue;
      }
      throw invalid("the row names no product, and " + row.weight + " is not the total of the rows above it, which is " +
                    sum.text() + ". Correct or remove it");
    }
    if (const std::string problem = weight_problem(row.weight, weight); !problem.empty()) throw invalid(problem);
    const std::string product = product_name_of(row.product);
    if (const auto [first, is_new] = first_lines.try_emplace({row.source, product}, row.line); !is_new)
      throw invalid("the product is also listed in line " + std::to_string(first->second) + ". Merge the two");
    try {
      parts.push_back({row.source.empty() ? SignalSourceId{} : SignalSourceId(row.source), {}, {}, whole_part_terms()});
      parts.back().auto_convert = parts.back().is_held();
      if (!is_cash_row(row)) parts.back().products.emplace_back(product);
    } catch (const NameError& error) {
      throw invalid(error.what());
    }
    if (*weight == WrittenWeight{}) reading.skip(row.line, row.product, "its weight is 0");
    sum += weights.emplace_back(*weight);
  }
  const auto invalid_table = [&](const std::string& cause) { return InputError(InputProblem::out_of_range, file, 0, cause); };
  if (parts.empty()) throw invalid_table("no product and weight were found. Write rows such as SPY,0.6");
  if (const std::string problem = weight_sum_problem(weights); !problem.empty()) throw invalid_table(problem);
  // A column of percentages that adds up to 1 almost certainly holds fractions.
  const WrittenWeight one_percent = WrittenWeight::parse("0.01") + weight_sum_tolerance;
  if (rows.front().in_percent && sum <= one_percent && !rows.front().weight.ends_with('%'))
    throw invalid_table("the column is named as a percentage, but its weights look like fractions. Name it weight");
  assign_plan_weights(parts, weights);
  std::erase_if(parts, [](const PlanPart& part) { return part.products.empty(); });
  if (parts.empty()) throw invalid_table("only the cash has a weight. A plan needs at least one part");
  return parts;
}

}  // namespace

PlanTableParts read_plan_table(const std::filesystem::path& file, const PlanTableOptions& options) try {
  PlanTableParts table;
  table.parts = parts_of_rows(read_plan_table_rows(file, options, table.reading), file.string(), table.reading);
  std::ranges::sort(table.reading.skipped, {}, &SkippedRow::line);
  return table;
} catch (const InputError&) {
  throw;
} catch (const TextFileError& error) {
  std::string cause = error.what();
  if (const std::string name = file.filename(); cause.starts_with(name))
    cause.erase(0, cause.find_first_not_of(": ", name.size()));
  throw InputError(InputProblem::unreadable, file.string(), 0, cause);
}

}  // namespace tally
