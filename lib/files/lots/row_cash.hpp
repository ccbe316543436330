// A cross-check of each trade in a table of fills: price times quantity must match the cash amount in its row.
#pragma once

#include "files/statements/broker_statement.hpp"
#include "files/tables/table_file.hpp"

namespace tally {

class RowCash {
 public:
  explicit RowCash(const TableFile& rows);

  std::optional<std::size_t> column() const { return amount_; }

  // Checks the trade of the table's current row. If `infer_multiplier` is set, the trade's multiplier is inferred from the cash
  // amount.
  void check_trade(Trade& trade, bool infer_multiplier, bool reinvested);

  // Reports large differences as mismatches, and small ones as a note. Resets an inferred multiplier to 1 if it could be a
  // mistyped price.
  void report(BrokerStatement& statement) const;

 private:
  struct Row {
    std::size_t line = 0;
    std::string symbol, currency;
    Side side = Side::buy;
    int sign = 0;  // the sign of the cash amount
    Money stated{}, computed{};
    Money difference{};  // zero if within rounding
    bool within_tolerance = true;
  };

  // A contract multiplier that was inferred from the cash amount.
  struct InferredMultiplier {
    Multiplier multiplier = 1;
    Price first_price{};
    bool is_confirmed = false;                          // confirmed by the kind of product, or by a trade at another price
    std::map<std::size_t, Row> with_unit_multiplier{};  // the same rows checked with a multiplier of 1, by line
  };

  void check_trade_without_cash(const Trade& trade, bool reinvested);
  Money unlisted_fees_max(Money gross) const;
  Row compare_cash(const Trade& trade, Money cash, bool is_converted = false) const;
  Row compare_cash_with_fx(const Trade& trade, Money cash) const;
  Multiplier inferred_multiplier(Trade trade, Money cash) const;
  std::vector<std::string> converted_currencies() const;

  const TableFile& rows_;
  std::optional<std::size_t> amount_, rate_;
  std::vector<std::size_t> other_fees_;
  std::map<std::string, InferredMultiplier> multipliers_;  // by symbol
  std::vector<Row> checked_rows_;
  std::vector<std::size_t> unchecked_lines_;
};

}  // namespace tally
