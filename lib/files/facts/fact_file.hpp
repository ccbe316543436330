// The reader of a facts file: dividends, splits, funding, charges, settlements and the other kinds of AccountFact, one per row.
// docs/reference/accounting-rules.md describes the columns. Any form that the common table reader understands is accepted.
//
//   date,product,kind,new,old,amount,pay_date,to
//   2014-05-08,AAPL,dividend,,,3.29,2014-05-15,
//   2014-06-09,AAPL,split,7,1,,,
//
// The reader checks the form of each cell. Whether a fact can be booked is the treasury's decision.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <vector>

#include "files/tables/table_options.hpp"
#include "market/calendar/zone.hpp"
#include "messages/accounting.hpp"

namespace tally {

inline constexpr std::size_t fact_rows_max = 500'000;

struct FactRow {
  AccountFact fact;
  std::size_t line = 0;
  std::optional<std::int64_t> day{};  // days since 1970, if the row has a date without a time of day
  bool split_adjusted = false;        // the dividend is adjusted for later splits, as Yahoo lists it
};

// The time zone of a product's exchange. The product is empty for interest and account charges.
using ExchangeZoneOf = std::function<Zone(ProductId)>;

// Returns the rows in order of effective time, and in file order within one time. A date means the start of that day in the first
// of these time zones: the row's `zone` cell, `options.file_zone`, `zone_of(product)`, UTC. An expiry or exercise takes effect at
// the end of its date instead. `options.product` selects rows, or names the product of a file that lacks it.
// Throws InputError with file and line.
std::vector<FactRow> read_fact_file(const std::filesystem::path& file, const TableOptions& options = {},
                                    const ExchangeZoneOf& zone_of = {});

// Whether it is a dividend, a split or funding from a file that does not name the product.
bool lacks_product(const AccountFact& fact);

// The effective time of a fact that is dated `day`.
Time fact_time_on(std::int64_t day, FactKind kind, const Zone& zone);

// Accepts the enumerator's name with any case and separator, and common synonyms such as "reverse split".
std::optional<FactKind> fact_kind_named(std::string_view name);

}  // namespace tally
