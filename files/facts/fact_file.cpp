#include "files/facts/fact_file.hpp"

#include <algorithm>

#include "files/facts/share_ratio.hpp"
#include "files/tables/table_file.hpp"
#include "files/tables/written_time.hpp"

namespace tally {
namespace {

constexpr KnownColumn fact_columns[] = {
    {"date", "exdate effectiveat effectivedate tsutc timestamp datetime time"},
    {"product", "symbol ticker instrument"},
    {"kind", "type action event"},
    {"new", "newshares", true},
    {"old", "oldshares", true},
    {"ratio", "splitratio"},
    {"amount", "perunit pershare", true},
    {"pay_date", "payat paymentdate"},
    {"to", "into newsymbol"},
    {"rate", "", true},
    {"price", "", true},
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
};
constexpr std::string_view fact_needs[] = {"date kind"};
const TableKind fact_table{"facts", fact_columns, fact_needs};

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

class FactReader {
 public:
  FactReader(const std::filesystem::path& file, const TableOptions& options, const ExchangeZoneOf& zone_of)
      : rows_(file, fact_table, options), options_(options), zone_of_(zone_of) {
    for (const char* name : {"date", "kind"}) rows_.required_column(name);
    // A misspelt column would silently drop an amount.
    for (const std::string& name : rows_.header())
      if (!name.empty() && std::ranges::count(fact_columns, name, &KnownColumn::name) == 0)
        rows_.fail(InputProblem::missing_column,
                   "column '" + name + "' is not known. Rename or remove it. See docs/reference/facts-file.md");
  }

  std::vector<FactRow> read() {
    std::vector<FactRow> all;
    while (rows_.next()) {
      if (all.size() == fact_rows_max)
        rows_.fail(InputProblem::out_of_range, "the file has more than " + std::to_string(fact_rows_max) + " rows. Split it");
      try {
        all.push_back(row());
      } catch (const NameError& error) {
        rows_.fail(InputProblem::no_value, error.what());
      } catch (const ZoneError& error) {
        rows_.fail(InputProblem::no_value, std::string("zone: ") + error.what());
      }
    }
    std::ranges::stable_sort(all, {}, [](const FactRow& one) { return one.fact.effective_at; });
    return all;
  }

 private:
  std::string text(const char* name) const {
    const auto column = rows_.column(name);
    return column ? std::string(rows_.cell(*column)) : std::string();
  }

  template <class D>
  std::optional<D> number(const char* name) const {
    const auto column = rows_.column(name);
    return column ? rows_.number_if<D>(*column) : std::nullopt;
  }

  Zone zone(ProductId product) const {
    if (const std::string named = text("zone"); !named.empty()) return Zone(named);
    if (!options_.file_zone.empty()) return Zone(options_.file_zone);
    return zone_of_ ? zone_of_(product) : Zone("UTC");
  }

  // The day of a cell that has no time of day.
  std::optional<std::int64_t> day(const char* name) const {
    const auto written = written_time(text(name));
    return written && written->of_day ? std::nullopt : std::optional(rows_.day_of(*rows_.column(name)));
  }

  std::optional<Time> time(const char* name, const Zone& local) const {
    if (text(name).empty()) return std::nullopt;
    const auto whole_day = day(name);
    return whole_day ? Time{local.start_of(*whole_day)} : rows_.time_of(*rows_.column(name));
  }

  FactKind kind() const {
    if (const auto found = fact_kind_named(text("kind"))) return *found;
    rows_.fail(InputProblem::no_value, "kind: '" + text("kind").substr(0, 48) +
                                           "' is not known. Expected a kind such as dividend, split, funding or interest. See "
                                           "docs/reference/facts-file.md");
  }

  std::int64_t share_count(const char* name) const {
    const auto count = number<Ratio>(name);
    if (!count) return 0;
    const std::int64_t one = Ratio::whole(1).units();
    if (count->units() <= 0 || count->units() % one != 0)
      rows_.fail(InputProblem::out_of_range,
                 std::string(name) + ": " + count->text() +
                     " is not a positive integer. Write a ratio as two integers, e.g. new 3 and old 2");
    return count->units() / one;
  }

  void read_ratio(AccountFact& fact) const {
    fact.new_shares = share_count("new");
    fact.old_shares = share_count("old");
    const std::string written = text("ratio");
    if (written.empty()) return;
    const auto ratio = parse_share_ratio(written);
    if (!ratio || fact.new_shares != 0 || fact.old_shares != 0)
      rows_.fail(InputProblem::no_value,
                 "ratio: '" + written.substr(0, 48) +
                     "' is not valid here. Write NEW:OLD, e.g. 7:1, or use the columns new and old instead");
    fact.new_shares = ratio->new_shares;
    fact.old_shares = ratio->old_shares;
  }

  void read_amounts(AccountFact& fact) const {
    fact.rate = number<Ratio>("rate");
    fact.price = number<Price>("price");
    fact.quantity = number<Quantity>("quantity");
    fact.broker_amount = number<Money>("broker_amount");
    fact.broker_tax = number<Money>("broker_tax");
    fact.broker_fee = number<Money>("broker_fee");
    fact.broker_position = number<Quantity>("broker_position");
    const auto amount = number<Money>("amount");
    if (!amount) return;
    const bool total = amount_is_total(fact.kind), price = amount_is_price(fact.kind);
    if ((total && fact.broker_amount) || (price && fact.price))
      rows_.fail(InputProblem::contradiction, std::string("amount and ") + (total ? "broker_amount" : "price") +
                                                  " mean the same for this kind. Leave one of them empty");
    if (total)
      fact.broker_amount = amount;
    else if (price)
      fact.price = number<Price>("amount");
    else
      fact.per_unit = amount;
  }

  bool flag(const char* name) const {
    const std::string key = name_key(text(name));
    if (key.empty() || place_among("false no 0", key) != std::string_view::npos) return false;
    if (place_among("true yes 1", key) == std::string_view::npos)
      rows_.fail(InputProblem::no_value, std::string(name) + ": '" + text(name).substr(0, 48) + "' is not true or false");
    return true;
  }

  FactRow row() const {
    AccountFact fact;
    fact.kind = kind();
    fact.product = ProductId(text("product"));
    const Zone local = zone(fact.product);
    const std::optional<std::int64_t> date = day("date");
    fact.effective_at = date ? fact_time_on(*date, fact.kind, local) : *time("date", local);
    fact.pay_at = time("pay_date", local);
    fact.period_from = time("from", local);
    fact.currency = text("currency");
    read_ratio(fact);
    read_amounts(fact);
    fact.per_old_share = flag("per_old_share");
    if (fact.kind == FactKind::ticker_change)
      fact.symbol = text("to");
    else
      fact.into = ProductId(text("to"));
    if (const std::string investor = text("investor"); !investor.empty()) fact.investor = InvestorId(investor);
    fact.trade = ExecutionId(text("trade"));
    fact.reference = text("reference");
    return {std::move(fact), rows_.line(), date};
  }

  TableFile rows_;
  const TableOptions& options_;
  const ExchangeZoneOf& zone_of_;
};

}  // namespace

std::optional<FactKind> fact_kind_named(std::string_view name) {
  const std::string key = name_key(name);
  std::optional<FactKind> found;
  boost::mp11::mp_for_each<boost::describe::describe_enumerators<FactKind>>([&](auto kind) {
    if (name_key(kind.name) == key) found = kind.value;
  });
  for (const auto& [names, kind] : fact_kind_synonyms)
    if (place_among(names, key) != std::string_view::npos) found = kind;
  return found;
}

Time fact_time_on(std::int64_t day, FactKind kind, const Zone& zone) {
  return {zone.start_of(kind == FactKind::expiry || kind == FactKind::exercise ? day + 1 : day)};
}

std::vector<FactRow> read_fact_file(const std::filesystem::path& file, const TableOptions& options,
                                    const ExchangeZoneOf& zone_of) {
  return FactReader(file, options, zone_of).read();
}

}  // namespace tally
