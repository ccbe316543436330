// The data for the console's charts. It is computed on first use, with its own connections and threads, and then updated
// incrementally. Thread-safe.
//
// While the venue is unreachable, positions are valued at the prices in the account's journal. A past moment has the returns of
// the preceding chart point. A source's track record omits the cash in a group's pool, and income earned without a position.
// Late bookings restate it, except fees and delivered shares.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>

#include "messages/ids.hpp"

namespace tally {

struct CandleChart;
struct CandleQuery;
struct EquityChart;
class EquityHistory;
struct EquityQuery;

class Charts {
 public:
  explicit Charts(std::filesystem::path data_directory);
  ~Charts();

  // All throw TryAgain while they are loading, and Unreachable if they have never reached the node.
  EquityChart equity(Symbol account, const EquityQuery& query);
  // `may_wait` is as in BackgroundUpdater.
  void read_history(Symbol account, bool may_wait, const std::function<void(const EquityHistory&)>& read);
  // Also throws BadRequest for an invalid timeframe, and NotFound for an unknown strategy.
  CandleChart candles(Symbol account, const CandleQuery& query);

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace tally
