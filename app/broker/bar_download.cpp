#include "app/broker/bar_download.hpp"

#include <algorithm>

#include "app/broker/downloaded_file.hpp"
#include "app/exit_code.hpp"
#include "files/time_text.hpp"
#include "node/broker/external/adapter_wire.hpp"
#include "node/venue/history_progress.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

constexpr std::int64_t default_download_ns = 365 * ns_per_day;
constexpr std::int64_t market_closure_ns_max = 5 * ns_per_day;

class BarDownloader {
 public:
  BarDownloader(HistoryClient& history, const BarDownload& download, const std::function<void(std::size_t, Time)>& progress)
      : history_(history),
        download_(download),
        progress_(progress),
        length_(adapter_wire::interval_ns(download.timeframe).value()) {}

  BarDownloadResult run() {
    DownloadedFile file(download_.file);
    const Time from = download_.from.value_or(file.first() ? file.first()->opened_at : download_.until + -default_download_ns);
    const bool existed = file.first().has_value();
    if (existed) verify_last_bar(file);
    extend(file, from, download_.until);
    if (existed && from < file.first()->opened_at) prepend(file, from);
    if (!file.last())
      throw NotFound("the broker has no " + download_.timeframe + " bars of " + download_.symbol + " from " + iso_time(from) +
                     " until " + iso_time(download_.until) + ". Check the symbol and the dates");
    result_.first = file.first()->opened_at;
    result_.last = file.last()->opened_at;
    if (result_.first - from > market_closure_ns_max + length_)
      result_.warnings.push_back("the broker has no bars of " + download_.symbol + " before " + iso_time(result_.first));
    return result_;
  }

 private:
  // Bars of another symbol, timeframe or exchange must not be appended, nor those that were adjusted for a later split.
  void verify_last_bar(const DownloadedFile& file) {
    const BarObserved& stored = *file.last();
    const Time end = stored.opened_at + length_;
    const std::vector<BarObserved> bars = history_.page(download_.symbol, download_.timeframe, stored.opened_at, end).bars;
    if (bars.empty())
      throw CommandFailed(exit_differs, "cannot continue " + file.path().string() + ": the broker has no " + download_.timeframe +
                                            " bar at " + iso_time(stored.opened_at) +
                                            ", where the file ends, so bars could be missing. Choose another --out");
    const BarObserved& bar = bars.front();
    if (std::tie(bar.opened_at, bar.open, bar.high, bar.low, bar.close) !=
        std::tie(stored.opened_at, stored.open, stored.high, stored.low, stored.close))
      throw CommandFailed(exit_differs,
                          "cannot continue " + file.path().string() + ": its bar at " + iso_time(stored.opened_at) +
                              " differs from the broker's. The file has another symbol, timeframe or exchange, or the broker "
                              "has revised its prices. Delete the file, or choose another --out");
  }

  void extend(DownloadedFile& file, Time from, Time until) {
    HistoryProgress paging;
    for (std::optional<Time> next = file.last() ? file.last()->opened_at : from; next && *next < until;) {
      BarHistoryPage page = history_.page(download_.symbol, download_.timeframe, *next, until);
      if (file.last()) std::erase_if(page.bars, [&](const BarObserved& bar) { return bar.opened_at <= file.last()->opened_at; });
      file.append(page.bars);
      result_.added += page.bars.size();
      if (!page.bars.empty()) progress_(result_.added, page.bars.back().opened_at);
      if (const auto stall = paging.count_page(*next, page.next, !page.bars.empty(), length_))
        throw Failure("cannot download " + download_.symbol + ": " + *stall);
      next = page.next;
    }
  }

  // Earlier bars are downloaded to a separate file first, so that this step can be resumed too.
  void prepend(DownloadedFile& file, Time from) {
    const auto path = std::filesystem::path(file.path()).replace_extension("from-" + std::to_string(from.ns / ns_per_s));
    DownloadedFile earlier(path);
    if (earlier.last() && earlier.last()->opened_at >= file.first()->opened_at)
      throw CommandFailed(exit_differs, path.string() + " is left from another download. Delete it and try again");
    if (earlier.last()) verify_last_bar(earlier);
    extend(earlier, from, file.first()->opened_at);
    earlier.move_in_front_of(file);
  }

  HistoryClient& history_;
  const BarDownload& download_;
  const std::function<void(std::size_t, Time)>& progress_;
  std::int64_t length_;  // the bar length in nanoseconds
  BarDownloadResult result_;
};

}  // namespace

BarDownloadResult download_bars(HistoryClient& history, const BarDownload& download,
                                const std::function<void(std::size_t, Time)>& progress) {
  if (download.file.has_parent_path()) create_durable_directories(download.file.parent_path());
  return BarDownloader(history, download, progress).run();
}

}  // namespace tally
