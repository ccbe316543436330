// Reads the rows of a table of corporate actions and non-trade payments ("facts"), in our own format or a vendor's.
#include "files/facts/fact_rows.hpp"

#include <algorithm>

#include "files/facts/minor_units.hpp"
#include "files/facts/price_adjustment.hpp"
#include "files/facts/split_cell.hpp"
#include "files/tables/product_name.hpp"
#include "files/tables/row_labels.hpp"
#include "files/tables/total_label.hpp"

namespace tally {
namespace {

// Each row has the standard column name, its space-separated aliases, and true if the column is numeric.
constexpr KnownColumn fact_columns[] = {
    {"ex_date", "exdividenddate exdivdate exeffdate exoreffdate"},
    {"date",
     "effectiveat effectivedate executiondate splitdate fundingtime fundingratetimestamp calctime settletime tsutc timestamp "
     "datetime time timeutc dateutc"},
    {"product", "symbol ticker instrument instid instrumentname coin contract contracts market"},
    {"kind", "type action event dividendtype"},
    {"new", "newshares splitto numerator newrate", true},
    {"old", "oldshares splitfrom denominator oldrate", true},
    {"ratio", "splitratio stocksplits splitfactor splitcoefficient splits split", true},
    {"amount", "perunit pershare", true},
    {"pay_date", "payat paymentdate payabledate"},
    {"to", "into newsymbol"},
    {"rate", "", true},
    {"price", "markprice", true},
    {"currency", ""},
    {"quantity", "qty", true},
    {"investor", ""},
    {"from", "periodfrom"},
    {"per_old_share", ""},
    {"broker_amount", "", true},
    {"broker_tax", "", true},
    {"broker_fee", "", true},
    {"broker_position", "", true},
    {"trade", "tradeid"},
    {"reference", "id"},
    {"zone", "timezone"},
    {"note", "notes comment description"},
    // Only vendors' files have these.
    {"dividend", "dividends cashamount dividendamount dividendpershare divcash unadjustedvalue", true},
    {"capital_gains", "", true},
    {"record_date", "declarationdate"},
    {"funding", "realizedrate relativefundingrate fundingrate lastfundingrate interest1h", true},
};
// A header is recognized if it has all the columns of any one of these sets.
constexpr std::string_view fact_required_columns[] = {
    "date kind",    "date dividend",    "date amount",    "date ratio",    "date new old",    "date funding", "date rate",
    "ex_date kind", "ex_date dividend", "ex_date amount", "ex_date ratio", "ex_date new old", "ex_date rate"};
const TableKind fact_table{"facts", fact_columns, fact_required_columns, false, "date ex_date pay_date from record_date"};

const char* date_name_of(const FactRows& rows) { return rows.has("ex_date") ? "ex_date" : "date"; }
const char* amount_name_of(const FactRows& rows) { return rows.has("dividend") ? "dividend" : "amount"; }

// Rounds a funding time down to the hour if it is a few seconds late. Exchanges stamp funding with the time of its calculation.
Time funding_hour_of(Time stamp) {
  constexpr std::int64_t hour_ns = 3'600 * ns_per_s, delay_max_ns = 5 * ns_per_s;
  const std::int64_t delay = stamp.ns % hour_ns;
  return delay > 0 && delay < delay_max_ns ? stamp + -delay : stamp;
}

}  // namespace

FactRows::FactRows(const std::filesystem::path& file, const TableOptions& options, const ExchangeZoneOf& zone_of)
    : name_(file.filename()), table_(file, fact_table, options), zone_of_(zone_of) {
  table_.required_column(date_name_of(*this));
  for (std::size_t i = 0; i < table_.written().size(); ++i)
    if (label_role(table_.written()[i], ColumnMapping(options.columns)) == LabelRole::status) status_ = i;
}

bool FactRows::next() {
  while (table_.next()) {
    if (written_time(text(date_name_of(*this))) || !table_.skip_if_not_data()) {
      if (is_cancelled()) continue;
      subtotal_ += number<Money>(amount_name_of(*this)).value_or(Money{});
      return true;
    }
    if (is_total_label(table_.cell(0)) || is_total_label(text(date_name_of(*this)))) check_total();
  }
  return false;
}

// A vendor's file may list an action that was announced and then withdrawn.
bool FactRows::is_cancelled() {
  if (!status_ || label_of(table_.cell(*status_)) != RowLabel::cancelled) return false;
  table_.count_skipped_row("in which " + label_text(table_.written()[*status_], table_.cell(*status_)));
  return true;
}

void FactRows::check_total() {
  const Money subtotal = std::exchange(subtotal_, {}), cent = Money::parse("0.01");
  total_ += subtotal;
  const auto stated = number<Money>(amount_name_of(*this));
  if (stated && abs(*stated - subtotal) > cent && abs(*stated - total_) > cent)
    throw ActionMismatch(name_ + " line " + std::to_string(table_.line()) + ": the total is " + stated->text() +
                         ", but the rows add up to " + total_.text() + ". Add the missing rows, or remove the total");
}

std::string FactRows::written_key(const char* name) const {
  const auto column = table_.column(name);
  return column ? name_key(table_.written()[*column]) : std::string();
}

std::vector<std::string> FactRows::unknown_columns() const {
  std::vector<std::string> names;
  for (const std::string& name : table_.header())
    if (!name.empty() && std::ranges::count(fact_columns, name, &KnownColumn::name) == 0) names.push_back(name);
  return names;
}

std::string FactRows::text(const char* name) const {
  const auto column = table_.column(name);
  return column ? std::string(table_.cell(*column)) : std::string();
}

bool FactRows::blank(const char* name) const { return is_missing_value(text(name)); }

std::optional<Money> FactRows::decimal(const char* name, int scale) const {
  if (blank(name)) return std::nullopt;
  const std::size_t column = table_.required_column(name);
  NumberText cell = table_.amount(column);
  const bool is_rate = std::string_view(name) == "rate" || std::string_view(name) == "funding";
  const bool is_amount = std::string_view(name) == amount_name_of(*this);
  const bool percent = is_rate && (cell.unit == "%" || table_.written()[column].find('%') != std::string::npos);
  const bool pence = is_amount && (cell.unit == "p" || major_currency_of(cell.unit) != cell.unit);
  if (!cell.unit.empty() && !percent && !pence) return table_.number<Money>(column).value;  // throws
  if (const std::size_t point = cell.text.find('.'); point != std::string::npos)
    cell.text.resize(std::min(cell.text.size(), point + 1 + Money::scale));
  const Int128 units = Money::parse(cell.text).units() / (percent ? 100 : 1), step = scale < Money::scale ? 1'000'000'000 : 1;
  const Money raised = Money::from_units(units) + Money::from_units((units < 0 ? -step : step) / 2);  // throws on overflow
  return Money::from_units(raised.units() / step * step);
}

std::optional<SplitRatio> FactRows::ratio() const {
  const auto count = [&](const char* name) {
    const auto shares = number<Ratio>(name);
    if (shares && *shares <= Ratio{})
      table_.fail(InputProblem::out_of_range,
                  std::string(name) + ": " + shares->text() +
                      " is not a positive integer. Write a ratio as two integers, e.g. new 3 and old 2");
    return shares.value_or(Ratio{});
  };
  const Ratio new_shares = count("new"), old_shares = count("old");
  if (blank("ratio")) return share_ratio_of(new_shares, old_shares);
  if (new_shares != Ratio{} || old_shares != Ratio{})
    table_.fail(InputProblem::no_value, "ratio: the row also has the columns new and old. Leave one of the two forms empty");
  return ratio_in_cell(table_, table_.required_column("ratio"));
}

// The day of a cell that has no time of day.
std::optional<std::int64_t> FactRows::day(const char* name) const {
  const auto written = written_time(text(name));
  return written && written->of_day ? std::nullopt : std::optional(table_.day_of(table_.required_column(name)));
}

std::optional<Time> FactRows::time(const char* name, const Zone& local) const {
  if (blank(name)) return std::nullopt;
  const auto whole_day = day(name);
  return whole_day ? Time{local.start_of(*whole_day)} : table_.time_of(table_.required_column(name));
}

FactRow FactRows::start_fact(FactKind kind, bool whole_days) const {
  const TableOptions& options = table_.options();
  AccountFact fact;
  fact.kind = kind;
  const bool of_account = kind == FactKind::interest || kind == FactKind::account_charge;
  fact.product = ProductId(product_name_of(has("product") || of_account ? text("product") : options.product));
  const std::string zone = text("zone").empty() ? options.file_zone : text("zone");
  const Zone local = !zone.empty() ? Zone(zone) : zone_of_ ? zone_of_(fact.product) : Zone("UTC");
  const std::size_t column = table_.required_column(date_name_of(*this));
  std::optional<std::int64_t> date = day(date_name_of(*this));
  if (!date && whole_days) {  // an evening in UTC is the next midnight in Asia or Europe
    const std::int64_t of_day = written_time(table_.cell(column)).value_or(WrittenTime{}).of_day.value_or(0);
    date = table_.day_of(column) + (of_day >= ns_per_day * 15 / 24 ? 1 : 0);
  }
  fact.effective_at = date ? fact_time_on(*date, kind, local) : table_.time_of(column);
  if (kind == FactKind::funding) fact.effective_at = funding_hour_of(fact.effective_at);
  fact.pay_at = time("pay_date", local);
  fact.period_from = time("from", local);
  if (!blank("currency")) fact.currency = text("currency");
  if (!blank(amount_name_of(*this)))
    if (const std::string_view unit = table_.amount(table_.required_column(amount_name_of(*this))).unit; !unit.empty())
      fact.currency = unit == "p" ? "GBX" : unit;
  return {std::move(fact), table_.line(), date};
}

}  // namespace tally
