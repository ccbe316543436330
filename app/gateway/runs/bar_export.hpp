// Export of price files for a backtest, resampled to its timeframe. The input is an account's recorded bars or files of shorter
// bars.
#pragma once

#include <filesystem>
#include <functional>
#include <map>

#include "files/bar_rows.hpp"
#include "node/storage/remote_journal.hpp"
#include "venues/market_queries.hpp"

namespace tally {

class BarTape;

struct ExportedSeries {
  ProductId product{};
  std::string file{};     // the output file
  std::string history{};  // the strategy's warm-up file; empty if it has none
  std::string source{};   // the input price file; leave it empty in every series to use the recorded bars
  std::int64_t source_bar_ns = 0;
};
BOOST_DESCRIBE_STRUCT(ExportedSeries, (), (product, file, history, source, source_bar_ns))

struct ExportedSplit {
  ProductId product{};
  Time at{};
  std::int64_t new_shares = 1;
  std::int64_t old_shares = 1;
};
BOOST_DESCRIBE_STRUCT(ExportedSplit, (), (product, at, new_shares, old_shares))

struct BarExport {
  std::string account{};
  std::string timeframe{};
  std::string zone{};
  std::optional<Time> from{};  // earlier bars come from the same sources as a live warm-up
  Time until{};
  std::int64_t warm_up_ns = 0;
  std::vector<ExportedSeries> series{};
  std::vector<ExportedSplit> splits{};  // the backtest books these, so the prices must not be adjusted for them
};
BOOST_DESCRIBE_STRUCT(BarExport, (), (account, timeframe, zone, from, until, warm_up_ns, series, splits))

// Writes the plan's price files. File names are relative to `folder`. Reads all recorded bars, and returns early if cancelled.
// Throws with a reason for the user.
void export_bars(const BarExport& plan, const std::filesystem::path& data, const std::filesystem::path& folder,
                 const std::function<bool()>& cancelled);

// The number of bars that a strategy needs, by timeframe.
using WarmUpNeeds = std::map<std::string, std::uint64_t>;
// The earliest time at which any product of the plan has enough bars for `needs`, or nullopt if no product does. Writes no file.
std::optional<Time> warm_up_end(const BarExport& plan, const WarmUpNeeds& needs, const std::filesystem::path& data,
                                const std::function<bool()>& cancelled);

// A BarTape that has no recorded bars and forwards history queries to the broker. `live_interval` is the length of the venue's
// bars, if it is known.
std::shared_ptr<BarTape> broker_history_tape(const std::filesystem::path& data, std::string account, std::string live_interval);

// One page of the broker's history, through the account's leader. Throws Failure.
HistoryReply broker_history_page(const RemoteJournal& node, const std::string& account, const BarQuery& query);

BarObserved bar_of_price_row(const BarRow& row, ProductId product, std::int64_t length_ns);

inline constexpr const char* exported_bar_header = "time,open,high,low,close,volume";
// A row without its line end. A bar of a day or longer gets a date, because local days differ in length.
std::string exported_bar_row(const BarObserved& bar);

}  // namespace tally
