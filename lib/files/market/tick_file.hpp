// Recorded ticks from a CSV file, normalised to TradeTick and QuoteTick.
//
// Two forms, told apart by the header, and what other programs write of them (docs/reference/csv.md):
//   ts_utc,price,size      trades; the size may be called amount
//   ts_utc,bid,ask         quotes; bid_size and ask_size where the feed knows them
// and in both, where they are there: exchange (text), conditions_hex (flags), suspicious (0 or 1). Further columns do not matter.
// ts_utc is ISO 8601 with Z, or seconds since 1970 (1315922016, 1315922016.25). A side whose price is empty or zero is not there.
// Prices and sizes must fit 1e-9 exactly, and no time may lie in the future. A row that cannot be read is an InputError that
// names its line; nothing is repaired.
#pragma once

#include "market/market_data/tick.hpp"
#include "files/tables/table_file.hpp"
#include "messages/written.hpp"

namespace tally {

class TickFile {
 public:
  // `negative_prices`: of the product. Then a side whose price is zero is there, and a trade below zero is no error.
  explicit TickFile(const std::filesystem::path& file, bool negative_prices = false, const TableOptions& words = {});

  bool quotes() const { return bid_.has_value(); }
  // The next tick of the file's kind; false after the last.
  bool next(market::TradeTick& trade);
  bool next(market::QuoteTick& quote);

  // The most decimals that prices and sizes were written with so far.
  int price_decimals() const { return price_decimals_; }
  int size_decimals() const { return size_decimals_; }

 private:
  Time time() const;
  std::uint32_t conditions() const;
  template <class Tick>
  void read_labels(Tick& tick) const;
  template <class D>
  D decimal(std::size_t column, int& decimals) const;
  std::optional<market::Level> side(std::size_t column, const std::optional<std::size_t>& size,
                                    std::optional<market::Level>& before);

  TableFile file_;
  const bool negative_prices_;
  const Time machine_;
  std::optional<std::size_t> price_, size_, bid_, ask_, bid_size_, ask_size_, exchange_, conditions_, suspicious_;
  bool changes_only_ = false;  // an empty side is the one before it
  std::optional<market::Level> bid_before_, ask_before_;
  int price_decimals_ = 0, size_decimals_ = 0;
};

}  // namespace tally
