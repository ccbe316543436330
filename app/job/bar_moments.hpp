// Bars that a command line names, in the order in which a feed would bring them.
#pragma once

#include <map>
#include <span>
#include <string>

#include "files/bars/bars.hpp"
#include "files/facts/price_history.hpp"
#include "files/tables/table_options.hpp"

namespace tally::job {

// Bars that close at the same time.
using Moment = std::vector<Bar>;

// A split or a dividend from a column of a price file.
struct PlayedAction {
  AccountFact fact{};
  std::string origin{};  // file and date
  std::int64_t bar_ns = 0;
};

struct PlaybackOptions {
  std::size_t count_max = SIZE_MAX;
  TableOptions words{};
  std::string timeframe{};                    // of the files; empty: inferred, or else one minute
  std::optional<PriceAdjustment> adjusted{};  // none: inferred
};

struct Playback {
  std::vector<ProductId> products{};
  std::vector<Moment> steps{};
  std::map<Time, std::vector<BarQuoted>> quotes{};  // by close
  std::vector<PlayedAction> actions{};              // in time order

  std::span<const BarQuoted> quotes_of(const Moment& step) const;
  bool lacks_product(const Moment& step) const { return step.size() < products.size(); }
};

// The length of a file's bars, as a backtest infers it. Nothing if the file has fewer than two bars, or no regular length.
std::optional<std::int64_t> inferred_bar_length(const std::string& file, ProductId product, const TableOptions& words);

// Reads files as a backtest does. See moments_of() for `given` and the errors.
Playback read_playback(const std::vector<ProductDefined>& products, const std::vector<std::string>& given,
                       const PlaybackOptions& options);

// `given`: PRODUCT=FILE, PRODUCT=generate:COUNT:SEED or, with a drift, PRODUCT=trending:COUNT:SEED, of these products; of each at
// most count_max bars. In order of closes. Throws CommandFailed (exit_usage) on anything else, and what reading a file throws.
std::vector<Moment> moments_of(const std::vector<ProductDefined>& products, const std::vector<std::string>& given,
                               std::size_t count_max, const TableOptions& words = {});

}  // namespace tally::job
