// Detection of options and futures in a table of fills whose symbol column has only the underlying. Each contract gets its own
// position (book) if the terms are complete and consistently formatted. Otherwise a trade is an error if its book clearly holds a
// different contract, and produces a note if that is only possible.
#pragma once

#include <set>

#include "files/tables/table_file.hpp"
#include "market/lots/trade_book.hpp"

namespace tally {

class RowContracts {
 public:
  explicit RowContracts(TableFile& rows);

  // Finds the symbols with several contracts. The table must be held in memory, sorted by time.
  void separate();
  // The symbol of the current row's book.
  std::string symbol() const;
  // Takes the current row's trade. Throws InputError if its book clearly holds another contract.
  void take(const Trade& trade);
  bool reads_column(std::size_t column) const;

  struct Terms {
    std::string expiry, strike, right;
    bool is_complete = false;
    bool needs_multiplier = false;  // the text could also describe shares, so the terms count only if the multiplier is not 1

    std::string text() const;
  };

 private:
  struct Holding {
    Terms terms;
    std::string option;  // the option terms from the dedicated columns, ignoring descriptions
    std::size_t line = 0;
    Quantity position{};
    FillMemory seen;
  };

  template <class Cell>
  Terms column_terms(const Cell& cell) const;
  template <class Cell>
  Terms terms_of(const Cell& cell) const;
  Terms current_terms() const;

  TableFile& rows_;
  std::size_t symbol_, quantity_, price_;
  std::vector<std::size_t> expiries_, strikes_, kinds_, descriptions_;
  bool contracts_expire_ = false, lists_orders_ = false;  // according to the header
  std::string first_doubt_;
  std::set<std::string> separated_;
  std::map<BookKey, Holding> holdings_;
};

}  // namespace tally
