// Checks that each halt and each daily-loss pause has a cause in the simulation's own records: an operator's command, a
// quarantine, a finding of the host, or a loss beyond the operator's limit.
//
// The account values its positions at recorded prices, so its equity is known only within bounds. A loss is measured from the
// upper bound of the peak or of the day's opening equity, to the lower bound of the equity.
#pragma once

#include <functional>
#include <set>

#include "tests/system/account_simulation/history_log.hpp"
#include "tests/system/account_simulation/recorded_prices.hpp"

namespace tally::account_simulation {

class HaltChecks {
 public:
  using Valuation = std::function<Bounds<Money>(const PriceBounds&)>;  // the account's equity, by the oracle

  HaltChecks(const RecordedPrices& prices, Valuation equity_at, HistoryLog& log)
      : prices_(prices), equity_at_(std::move(equity_at)), log_(log) {}

  // Call with every journal event, after the oracle has booked it. `now` is the true time.
  void on_event(const Message& event, Time now);
  // Call between inputs, while no entity is stopped.
  void forget_earlier_losses();

 private:
  struct Losses {
    long double drawdown = 0;  // as a fraction of the peak
    long double daily_fraction = 0;
    long double daily = 0;
  };

  void track_commands(const Message& event);
  void on_flow(const InvestorLedgerUpdated& flow);
  void revalue();
  void note_losses();
  bool has_cause(const TradingHalted& halted);

  const RecordedPrices& prices_;
  Valuation equity_at_;
  HistoryLog& log_;
  std::map<IdempotencyKey, HaltTrading> halt_commands_;  // those that have not halted yet
  std::map<IdempotencyKey, ChangeLimits> limit_commands_;
  ChangeLimits limits_;
  int quarantines_ = 0;  // like the next, those that have not halted yet
  int findings_ = 0;
  bool risk_has_lost_input_ = false;

  Bounds<long double> equity_;
  long double peak_ = 0;
  long double day_start_ = 0;
  std::int64_t day_ = 0;
  std::map<Time, long double> peaks_before_flows_;
  // These two start again in forget_earlier_losses(). A stopped risk authority decides late, on the equity of an earlier moment.
  long double recent_peak_ = 0;
  Losses recent_losses_;
};

}  // namespace tally::account_simulation
