// The decision, for each split and dividend of a product, whether its prices already include it.
//
// Vendors differ. Yahoo's Close is adjusted for splits, the default download of yfinance also for dividends, and Tiingo's for
// neither, although all three list the same actions. An action that the prices already include must not be booked again.
#pragma once

#include <functional>

#include "files/facts/price_history.hpp"

namespace tally {

struct SourcedFact {
  AccountFact fact;
  std::string origin{};               // file and line, for a message
  bool from_prices = false;           // read from the price file
  bool split_adjusted = false;        // see FactRow
  std::optional<std::int64_t> day{};  // see FactRow
  bool already_adjusted = false;      // the prices are already adjusted for this action
};

// An action contradicts the prices, the adjusted close or a total, or the prices do not show whether to book it.
struct ActionMismatch : TextFileError {
  using TextFileError::TextFileError;
};

struct AdjustmentSettings {
  std::string file{};                         // the name of the price file
  std::optional<PriceAdjustment> declared{};  // the user's --adjusted; overrides detection and turns mismatches into notes
  std::function<void(const std::string&)> say{};
  Time from{INT64_MIN}, until{INT64_MAX};  // a mismatch outside this period is ignored
};

// Returns the facts to book: those of `listed` and of the price file's columns, without those that the prices include. Amounts
// are restated in the shares of the price file. `history` is null if there is no price file. Throws ActionMismatch.
std::vector<SourcedFact> adjust_to_prices(ProductId product, std::vector<SourcedFact> listed, const PriceHistory* history,
                                          const AdjustmentSettings& settings);

}  // namespace tally
