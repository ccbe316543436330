// A download of price history from a venue, on a thread of its own.
//
// Queries take turns page by page, so a failing product does not delay the others. Temporary failures are retried. A query is
// given up once it has failed for `timeout` without receiving a page.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <thread>

#include "node/venue/bar_tape.hpp"

namespace tally {

class HistoryDownload {
 public:
  static constexpr std::size_t bars_max = 4'000'000;  // shared equally by the queries, each of which keeps its newest bars

  // Calls tape->more() when it is done.
  HistoryDownload(std::shared_ptr<BarTape> tape, std::vector<BarQuery> queries,
                  std::chrono::milliseconds timeout = std::chrono::seconds(20));
  ~HistoryDownload();  // waits for the current request, which BarTape::stop() ends
  HistoryDownload(const HistoryDownload&) = delete;
  HistoryDownload& operator=(const HistoryDownload&) = delete;

  bool done() const { return finished_ == queries_.size(); }
  std::size_t finished() const { return finished_; }  // the number of finished queries

  // Call these two only after done() returns true.
  const std::vector<HistoryReply>& replies() const { return replies_; }  // one per query, with the bars of all pages received
  std::vector<std::vector<BarObserved>> steps() const;                   // the same bars, merged by time

 private:
  struct QueryState;

  void run();
  bool fetch_page(QueryState& state);

  const std::shared_ptr<BarTape> tape_;
  const std::chrono::milliseconds timeout_;
  std::vector<BarQuery> queries_;
  std::vector<HistoryReply> replies_;
  std::atomic<std::size_t> finished_{0};
  std::mutex mutex_;
  std::condition_variable wake_;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace tally
