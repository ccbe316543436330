// The opens and closes of a price file, with the dividends and splits that its columns reveal. price_adjustment.hpp decides
// which of them to book.
#pragma once

#include <optional>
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
  struct Row {
    Time opened_at;
    double open = 0, close = 0;
    double factor = 0;  // adjusted close / close; 0 if unknown
    double error = 0;   // the relative error of `factor`, from the rounding of the adjusted close
    Money dividend{};
    std::optional<SplitRatio> split{};
    std::size_t line = 0;
    double other_dividend = 0;  // funds only: the alternative reading of `dividend`, with or without the capital gain
  };

  // Whether the file has a column of adjusted closes, dividends or splits.
  static bool has_action_columns(const TableFile& table);

  // Reads the remaining rows, or those up to the first invalid one. `at_end` and `length_ns` are as in span_of().
  PriceHistory(BarRows& rows, bool at_end, std::int64_t length_ns, bool with_columns = true);

  // Rows of a file whose action columns are not used.
  PriceHistory(std::vector<Row> rows, std::int64_t length_ns) : rows_(std::move(rows)), bar_ns_(length_ns) {}

  class Reader;

  // When the daily bar of the date that begins at `midnight` (UTC) opens; `midnight` itself if there is no such bar.
  Time session_open(Time midnight) const;

  // The dividends and splits of the columns, without a product. Each takes effect at the open of its row's bar. A change of the
  // adjusted close stands in for a column that is missing.
  std::vector<AccountFact> actions() const;
  // The names of the columns that actions() uses, for a message.
  const std::string& columns() const { return columns_; }

  const std::vector<Row>& rows() const { return rows_; }
  std::int64_t bar_ns() const { return bar_ns_; }
  // False if actions of this kind are inferred from the adjusted close.
  bool has_column_of(FactKind kind) const { return kind == FactKind::split ? has_splits_ : has_dividends_; }
  bool from_yfinance() const { return from_yfinance_; }

 private:
  void infer_from_adjusted_close(const Row& before, Row& row) const;

  std::vector<Row> rows_;
  std::string columns_;
  bool has_dividends_ = false, has_splits_ = false;
  bool from_yfinance_ = false;
  std::int64_t bar_ns_ = 0;
};

// Reads the action columns for a caller that iterates over the bars itself.
class PriceHistory::Reader {
 public:
  Reader(const TableFile& table, bool with_columns);

  // The table's current row, except for `opened_at`; none if it has no price. Throws InputError.
  std::optional<Row> read(const TableFile& table, const BarRow& bar);
  PriceHistory history_of(std::vector<Row> rows, std::int64_t length_ns) const;

  static double approximate(Price price);  // as in Row::open and Row::close

 private:
  Money cash_in(const TableFile& table, std::optional<std::size_t> column) const;

  PriceHistory prototype_{{}, 0};  // has the column information, but no rows
  std::optional<std::size_t> adjusted_, dividends_, splits_, gains_;
  bool prices_in_pence_ = false, dividends_in_pence_ = false;
  Row pending_;  // the actions of rows without a price belong to the next bar
  std::optional<Row> previous_;
};

}  // namespace tally
