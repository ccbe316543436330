// The proof of each trade in a table of fills by the cash that its row states.
#pragma once

#include "files/statements/broker_statement.hpp"
#include "files/tables/table_file.hpp"

namespace tally {

class RowCash {
 public:
  explicit RowCash(const TableFile& rows);

  std::optional<std::size_t> column() const { return amount_; }

  // Takes the trade of the table's current row. If `infers`, the cash decides its multiplier.
  void take(Trade& trade, bool infers, bool reinvested);

  // Lists large differences as mismatches, and small ones as a note. Takes back a multiplier that may be a mistyped price.
  void report(BrokerStatement& statement) const;

 private:
  struct Row {
    std::size_t line = 0;
    std::string symbol, currency;
    Side side = Side::buy;
    int sign = 0;  // of the cash
    Money stated{}, computed{};
    Money difference{};  // zero if it is rounding
    bool is_small = true;
  };

  // A multiplier that only the cash shows.
  struct Factor {
    Multiplier multiplier = 1;
    Price first_price{};
    bool is_proven = false;              // by the kind of product, or by a trade at another price
    std::map<std::size_t, Row> plain{};  // its rows without it, by line
  };

  void take_without_cash(const Trade& trade, bool reinvested);
  Money unlisted_fees_max(Money gross) const;
  Row compared(const Trade& trade, Money cash, bool is_converted = false) const;
  Row converted(const Trade& trade, Money cash) const;
  Multiplier inferred_multiplier(Trade trade, Money cash) const;
  std::vector<std::string> converted_currencies() const;

  const TableFile& rows_;
  std::optional<std::size_t> amount_, rate_;
  std::vector<std::size_t> other_fees_;
  std::map<std::string, Factor> factors_;  // by symbol
  std::vector<Row> seen_;
  std::vector<std::size_t> unchecked_lines_;
};

}  // namespace tally
