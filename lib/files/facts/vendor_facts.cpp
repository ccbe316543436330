// Reads data vendors' lists of dividends, splits and funding rates into AccountFact records. The kind of record is inferred from
// the column names or the file name.
#include <algorithm>

#include "files/facts/fact_rows.hpp"

namespace tally {
namespace {

// A dividend in shares must not be booked as cash.
void require_cash_dividend(const FactRows& rows) {
  constexpr std::string_view types =
      "cash* cd sc lt st dividend* regular* special* ordinary* final* interim* quarter* monthly annual* semiannual* income";
  const std::string type = name_key(rows.text("kind"));
  const bool in_shares = type.find("stock") != std::string::npos || type.find("scrip") != std::string::npos;
  if (!rows.blank("kind") && (in_shares || index_in_name_list(types, type) == std::string_view::npos))
    rows.table().fail(InputProblem::no_value, "'" + rows.text("kind").substr(0, 48) +
                                                  "' is not a known type of cash dividend. If it is paid in cash, write Cash. "
                                                  "List a stock dividend as a split instead");
}

void add_vendor_dividend(FactRows& rows, std::vector<FactRow>& facts) {
  const char* const name = rows.has("dividend") ? "dividend" : rows.has("amount") ? "amount" : "rate";
  const Price dividend = rows.number<Price>(name).value_or(Price{}), gain = rows.number<Price>("capital_gains").value_or(Price{});
  if (dividend == Price{} && gain == Price{}) return;
  require_cash_dividend(rows);
  if (gain != Price{} && dividend >= gain)
    rows.table().fail(InputProblem::doubt, "the dividend of " + dividend.text() + " may include the capital gain of " +
                                               gain.text() +
                                               ". Write the whole distribution as the dividend, and 0 as the capital gain");
  FactRow row = rows.start_fact(FactKind::dividend, true);
  row.fact.per_unit = Money::parse((dividend + gain).text());
  if (row.fact.pay_at < row.fact.effective_at) row.fact.pay_at.reset();  // a large dividend goes ex after its payment
  row.split_adjusted = rows.written_key("dividend") == "dividends";
  facts.push_back(std::move(row));
}

void add_vendor_split(const FactRows& rows, std::vector<FactRow>& facts) {
  const auto ratio = rows.ratio();
  if (!ratio && !(rows.blank("new") && rows.blank("old")))
    rows.table().fail(InputProblem::no_value, "the ratio is incomplete. Fill in both the new and the old number of shares");
  if (!ratio || ratio->new_shares == ratio->old_shares) return;
  AccountFact& fact = facts.emplace_back(rows.start_fact(FactKind::split, true)).fact;
  fact.new_shares = ratio->new_shares;
  fact.old_shares = ratio->old_shares;
  fact.pay_at.reset();
}

void add_vendor_funding(const FactRows& rows, std::vector<FactRow>& facts) {
  const Ratio rate = rows.number<Ratio>(rows.has("funding") ? "funding" : "rate").value_or(Ratio{});
  if (rate == Ratio{}) return;
  AccountFact& fact = facts.emplace_back(rows.start_fact(FactKind::funding)).fact;
  fact.rate = rate;
  if (const auto mark = rows.number<Price>("price"); mark != Price{}) fact.price = mark;
}

}  // namespace

std::optional<FactKind> vendor_kind_of(const FactRows& rows, const std::filesystem::path& file) {
  if (rows.written_key("kind") == "kind") return std::nullopt;
  if (rows.has("funding")) return FactKind::funding;
  const bool has_value = rows.has("amount") || rows.has("rate");
  if (rows.has("dividend") || (rows.has("record_date") && has_value)) return FactKind::dividend;
  if (rows.has("kind") || rows.has("to")) return std::nullopt;
  const auto is_named = [&](const char* word) { return name_key(file.filename().string()).find(word) != std::string::npos; };
  if (rows.has("amount") && (rows.has("ex_date") || rows.has("pay_date") || is_named("div"))) return FactKind::dividend;
  if (rows.has("rate") && is_named("funding")) return FactKind::funding;
  if (!has_value && (rows.has("ratio") || rows.has("new"))) return FactKind::split;
  return std::nullopt;
}

void add_vendor_facts(FactRows& rows, FactKind kind, std::vector<FactRow>& facts) {
  const std::size_t before = facts.size();
  if (kind == FactKind::funding) add_vendor_funding(rows, facts);
  if (kind != FactKind::funding) add_vendor_split(rows, facts);
  if (kind == FactKind::dividend) add_vendor_dividend(rows, facts);
  if (facts.size() == before) rows.table().count_skipped_row("without an amount or a ratio");
}

void merge_vendor_facts(std::vector<FactRow>& facts, const std::filesystem::path& file, const TableOptions& options) {
  const auto key = [](const FactRow& row) {
    return std::tuple(row.fact.effective_at, row.fact.product.text(), row.fact.kind != FactKind::split);
  };
  std::ranges::stable_sort(facts, {},
                           [&](const FactRow& row) { return std::pair(key(row), row.fact.per_unit.value_or(Money{})); });
  const auto repeats = std::ranges::unique(facts, {}, &FactRow::fact);
  if (!repeats.empty() && options.say) options.say(file.string() + ": duplicate rows skipped: " + std::to_string(repeats.size()));
  facts.erase(repeats.begin(), repeats.end());
  std::size_t kept = 0;
  for (FactRow& row : facts) {
    if (kept == 0 || key(facts[kept - 1]) != key(row)) {
      std::swap(facts[kept++], row);
      continue;
    }
    AccountFact& first = facts[kept - 1].fact;
    if (!first.per_unit || !row.fact.per_unit || first.currency != row.fact.currency)
      throw InputError(
          InputProblem::contradiction, file.string(), row.line,
          "line " + std::to_string(facts[kept - 1].line) + " has other values for the same time. Remove one of the rows");
    *first.per_unit += *row.fact.per_unit;
  }
  facts.resize(kept);
}

}  // namespace tally
