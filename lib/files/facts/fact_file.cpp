// Reads a table of account facts: corporate actions and non-trade payments, such as dividends, splits, funding and charges.
#include "files/facts/fact_file.hpp"

#include <algorithm>

#include "files/facts/fact_rows.hpp"
#include "files/tables/column_mapping.hpp"
#include "files/tables/product_name.hpp"

namespace tally {
namespace {

constexpr std::pair<std::string_view, FactKind> fact_kind_synonyms[] = {
    {"dividends cashdividend", FactKind::dividend},   {"tax", FactKind::withholding_tax},
    {"reversesplit stocksplit", FactKind::split},     {"charge", FactKind::account_charge},
    {"symbolchange rename", FactKind::ticker_change}, {"merger", FactKind::share_exchange},
    {"settlement expiration", FactKind::expiry}};

// These kinds have no amount per share, so `amount` is the total that the broker booked.
bool amount_is_total(FactKind kind) {
  using enum FactKind;
  return kind == withholding_tax || kind == borrow_fee || kind == interest || kind == account_charge || kind == broker_fee ||
         kind == cash_in_lieu || kind == conversion;
}

bool amount_is_price(FactKind kind) {
  return kind == FactKind::expiry || kind == FactKind::cash_offer || kind == FactKind::delisting;
}

void read_fact_amounts(const FactRows& rows, AccountFact& fact) {
  fact.rate = rows.number<Ratio>("rate");
  fact.price = rows.number<Price>("price");
  fact.quantity = rows.number<Quantity>("quantity");
  fact.broker_amount = rows.number<Money>("broker_amount");
  fact.broker_tax = rows.number<Money>("broker_tax");
  fact.broker_fee = rows.number<Money>("broker_fee");
  fact.broker_position = rows.number<Quantity>("broker_position");
  const auto amount = rows.number<Money>("amount");
  if (!amount) return;
  const bool total = amount_is_total(fact.kind), price = amount_is_price(fact.kind);
  if ((total && fact.broker_amount) || (price && fact.price))
    rows.table().fail(InputProblem::contradiction, std::string("amount and ") + (total ? "broker_amount" : "price") +
                                                       " mean the same for this kind. Leave one of them empty");
  if (total)
    fact.broker_amount = amount;
  else if (price)
    fact.price = rows.number<Price>("amount");
  else
    fact.per_unit = amount;
}

bool fact_flag(const FactRows& rows, const char* name) {
  const std::string key = name_key(rows.text(name));
  if (key.empty() || index_in_name_list("false no 0", key) != std::string_view::npos) return false;
  if (index_in_name_list("true yes 1", key) == std::string_view::npos)
    rows.table().fail(InputProblem::no_value,
                      std::string(name) + ": '" + rows.text(name).substr(0, 48) + "' is not true or false");
  return true;
}

// A misspelt column would silently drop an amount.
void require_standard_columns(const FactRows& rows) {
  const TableFile& table = rows.table();
  if (!rows.has("kind"))
    table.fail(InputProblem::missing_column,
               "column 'kind' is missing. Add it, or name the column of values dividend, split_ratio or funding_rate");
  std::vector<std::string> unknown = rows.unknown_columns();
  for (const char* name : {"dividend", "capital_gains", "funding"})
    if (const auto column = table.column(name)) unknown.push_back(table.written()[*column]);
  if (rows.has("ex_date") && rows.has("date")) unknown.push_back(table.written()[table.required_column("ex_date")]);
  if (!unknown.empty())
    table.fail(InputProblem::missing_column,
               "column '" + unknown.front() + "' is not known. Rename or remove it. See docs/reference/accounting-rules.md");
}

FactRow standard_fact(const FactRows& rows) {
  const auto kind = fact_kind_named(rows.text("kind"));
  if (!kind)
    rows.table().fail(InputProblem::no_value,
                      "kind: '" + rows.text("kind").substr(0, 48) +
                          "' is not known. Expected a kind such as dividend, split, funding or interest. See "
                          "docs/reference/accounting-rules.md");
  FactRow row = rows.start_fact(*kind);
  AccountFact& fact = row.fact;
  if (const auto ratio = rows.ratio()) {
    fact.new_shares = ratio->new_shares;
    fact.old_shares = ratio->old_shares;
  }
  read_fact_amounts(rows, fact);
  fact.per_old_share = fact_flag(rows, "per_old_share");
  if (fact.kind == FactKind::ticker_change)
    fact.symbol = rows.text("to");
  else
    fact.into = ProductId(product_name_of(rows.text("to")));
  if (const std::string investor = rows.text("investor"); !investor.empty()) fact.investor = InvestorId(investor);
  fact.trade = ExecutionId(rows.text("trade"));
  fact.reference = rows.text("reference");
  return row;
}

std::vector<FactRow> read_fact_rows(FactRows& rows, std::optional<FactKind> vendor_kind) try {
  std::vector<FactRow> facts;
  while (rows.next()) {
    if (facts.size() >= fact_rows_max)
      rows.table().fail(InputProblem::out_of_range,
                        "the file has more than " + std::to_string(fact_rows_max) + " rows. Split it");
    if (vendor_kind)
      add_vendor_facts(rows, *vendor_kind, facts);
    else
      facts.push_back(standard_fact(rows));
  }
  return facts;
} catch (const NameError& error) {
  rows.table().fail(InputProblem::no_value, error.what());
} catch (const DecimalError& error) {
  rows.table().fail(InputProblem::no_number, error.what());
} catch (const ZoneError& error) {
  rows.table().fail(InputProblem::no_value, std::string("zone: ") + error.what());
}

// A file of one symbol may use the vendor's name for the product.
void select_fact_product(std::vector<FactRow>& facts, const std::filesystem::path& file, const TableOptions& options) {
  const ProductId product(product_name_of(options.product));
  const auto is_other = [&](const FactRow& row) { return !row.fact.product.empty() && row.fact.product != product; };
  const auto other = std::ranges::find_if(facts, is_other);
  if (other == facts.end()) return;
  if (std::ranges::any_of(facts, [&](const FactRow& row) { return row.fact.product == product; })) {
    std::erase_if(facts, is_other);
    return;
  }
  const ProductId symbol = other->fact.product;
  for (FactRow& row : facts) {
    if (row.fact.product == symbol) row.fact.product = product;
    if (is_other(row))
      throw InputError(InputProblem::no_value, file.string(), 0,
                       "the file has several symbols, but not " + options.product + ". Name the product as the file does");
  }
  if (options.say)
    options.say(file.string() + ": the rows of " + std::string(symbol.text()) + " are used for " + options.product);
}

}  // namespace

std::optional<FactKind> fact_kind_named(std::string_view name) {
  const std::string key = name_key(name);
  std::optional<FactKind> found;
  boost::mp11::mp_for_each<boost::describe::describe_enumerators<FactKind>>([&](auto kind) {
    if (name_key(kind.name) == key) found = kind.value;
  });
  for (const auto& [names, kind] : fact_kind_synonyms)
    if (index_in_name_list(names, key) != std::string_view::npos) found = kind;
  return found;
}

bool lacks_product(const AccountFact& fact) {
  return fact.product.empty() &&
         (fact.kind == FactKind::dividend || fact.kind == FactKind::split || fact.kind == FactKind::funding);
}

Time fact_time_on(std::int64_t day, FactKind kind, const Zone& zone) {
  return {zone.start_of(kind == FactKind::expiry || kind == FactKind::exercise ? day + 1 : day)};
}

std::vector<FactRow> read_fact_file(const std::filesystem::path& file, const TableOptions& options,
                                    const ExchangeZoneOf& zone_of) {
  FactRows rows(file, options, zone_of);
  const std::optional<FactKind> vendor_kind = vendor_kind_of(rows, file);
  if (!vendor_kind) require_standard_columns(rows);
  for (const std::string& name : rows.unknown_columns()) rows.table().add_note("column " + name + " ignored");
  if (rows.written_key("dividend") == "dividends")
    rows.table().add_note("dividends read as adjusted for later splits, like Yahoo's");
  std::vector<FactRow> facts = read_fact_rows(rows, vendor_kind);
  if (!options.product.empty()) select_fact_product(facts, file, options);
  const ColumnMapping mapping(options.columns);
  if (const std::string* const unit = mapping.of("dividends"); unit && *unit != "none")
    for (FactRow& row : facts)
      if (row.fact.kind == FactKind::dividend && (row.fact.currency.empty() || row.fact.currency == "GBP"))
        row.fact.currency = *unit == "pence" ? "GBX" : "GBP";
  if (vendor_kind) merge_vendor_facts(facts, file, options);
  const auto time_of = [](const FactRow& row) { return row.fact.effective_at; };
  if (!std::ranges::is_sorted(facts, {}, time_of)) std::ranges::stable_sort(facts, {}, time_of);
  return facts;
}

}  // namespace tally
