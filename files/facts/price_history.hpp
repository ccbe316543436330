// The dividends and splits that a price file reveals, and what its prices are already adjusted for.
//
// Vendors differ. Yahoo's Close is adjusted for splits, the default download of yfinance also for dividends, and Tiingo's for
// neither, although all three list the same actions. An action that the prices already contain must not be booked again.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "files/bar_rows.hpp"
#include "files/facts/share_ratio.hpp"
#include "messages/accounting.hpp"

namespace tally {

// The corporate actions that prices are adjusted for.
enum class PriceAdjustment : std::uint8_t { none, splits, all };
BOOST_DESCRIBE_ENUM(PriceAdjustment, none, splits, all)

class PriceHistory {
 public:
  // Whether the file has a column of adjusted closes, dividends or splits.
  static bool has_action_columns(const TableFile& table);

  // Reads the remaining rows, or those up to the first invalid one. `at_end` and `length_ns` are as in span_of().
  PriceHistory(BarRows& rows, bool at_end, std::int64_t length_ns, bool with_columns = true);

  // When the daily bar of the date that begins at `midnight` (UTC) opens; `midnight` itself if there is no such bar.
  Time session_open(Time midnight) const;

  // The dividends and splits of the columns, without a product. Each takes effect at the open of its row's bar. A change of the
  // adjusted close stands in for a column that is missing.
  std::vector<AccountFact> actions() const;
  // The names of the columns that actions() uses, for a message.
  const std::string& columns() const { return columns_; }

  // Infers the adjustment from the prices around the largest of the splits among `facts`, and from their decimals.
  PriceAdjustment adjustment(std::span<const AccountFact> facts) const;

 private:
  struct Row {
    Time opened_at;
    double open = 0, close = 0;
    double factor = 0;  // adjusted close / close; 0 if unknown
    double error = 0;   // of `factor`, relative, from the rounding of the adjusted close
    Money dividend{};
    std::optional<SplitRatio> split{};
  };

  void infer_from_adjusted_close(const Row& before, Row& row) const;
  bool looks_adjusted_for_dividends() const;

  std::vector<Row> rows_;
  std::string columns_;
  bool has_dividends_ = false, has_splits_ = false;
  bool from_yfinance_ = false;
};

}  // namespace tally
