// Checks the margin close-out (forced liquidation) against the simulation's independent ledger: it acts only below its level, it
// acts at once, and its exits complete.
#pragma once

#include "tests/system/account_simulation/dust_checks.hpp"
#include "tests/system/account_simulation/oracle.hpp"

namespace tally::account_simulation {

class CloseOutChecks {
 public:
  // The close-out level, in percent of the required margin. It is higher than the default, so that more histories reach it.
  static constexpr int level_percent = 70;

  CloseOutChecks(const ModelBroker& broker, const Oracle& oracle, const DustChecks& dust)
      : broker_(broker), oracle_(oracle), dust_(dust) {}

  // Call after the oracle has taken the event.
  void on_event(const Message& event);
  // Call between inputs.
  void check_between_inputs() const;
  // Whether a position that was closed out is still open.
  bool has_open_exit() const;

 private:
  struct Holding {
    Ratio leverage_max{};
    Ratio entry_leverage{};
    int side = 0;
    bool is_being_closed = false;
    Ratio moved_leverage{};  // of the lots that the next event brings
  };
  struct MarginCover {
    Money excess{};     // equity above the close-out level
    Money tolerance{};  // the account may value a position at its last fill
    bool has_position_to_close = false;
  };

  MarginCover cover_of(InvestorId investor) const;

  const ModelBroker& broker_;
  const Oracle& oracle_;
  const DustChecks& dust_;
  std::map<SubscriptionId, Holding> holdings_;
  std::map<InvestorId, MarginStatus> statuses_;
};

}  // namespace tally::account_simulation
