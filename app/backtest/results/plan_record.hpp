// The results that only a backtest of plans has: payments, returns that exclude them, weights and turnover.
//
// The returns are computed as in an investor's statement. Memory grows only with the number of payments.
#pragma once

#include "app/backtest/config/config.hpp"
#include "app/backtest/output/thinned.hpp"
#include "node/views/statements/returns.hpp"

namespace tally::backtest {

struct WeightSample {
  Time at;
  std::vector<double> weights;  // market value over equity, by series. The last one is the rest, which is cash
};

class PlanRecord {
 public:
  static constexpr std::size_t weight_samples_max = 512;

  PlanRecord(const Config& config, Time began, Money initial) : config_(config), opening_{began, initial, {}}, chain_(initial) {}

  void take(const Message& event, Time at);
  void add_payment(const CashFlow& payment);
  void add_trade(Money value) {
    if (samples_ > 0) (value > Money{} ? bought_ : sold_) += abs(value);  // the first investment is no turnover
  }
  // `values` returns the market values by series, and is called only for the samples that are kept.
  void sample(Time at, Money equity, const std::function<std::vector<Money>()>& values);

  // The equity that the initial capital alone would have reached.
  Money without_payments(Money equity) const;
  Money net_payments() const { return net_payments_; }
  // Whether withdrawals have used up the money of this investor, or of all, and no deposit will follow.
  bool is_spent(InvestorId investor) const { return config_.calendar.deposit.months == 0 && shortfalls_.contains(investor); }
  bool is_spent() const { return config_.calendar.deposit.months == 0 && shortfalls_.size() == config_.investors.size(); }

  void add_figures(Time now, Money equity, std::vector<Figure>& figures) const;
  std::vector<std::string> notices() const;  // when the money ran out, or a limit stopped the purchases

  const std::vector<CashFlow>& payments() const { return payments_; }
  const std::vector<WeightSample>& weights() const { return weights_; }
  const Thinned& equity_curve() const { return equity_; }  // with payments
  const Thinned& deposit_curve() const { return deposits_; }

 private:
  const Config& config_;
  CashFlow opening_;
  GrowthChain chain_;
  std::vector<CashFlow> payments_;
  Money net_payments_, bought_, sold_;
  double equity_sum_ = 0;
  std::uint64_t samples_ = 0, stride_ = 1;
  std::vector<WeightSample> weights_;
  Thinned equity_, deposits_;
  std::map<InvestorId, WithdrawalSettled> shortfalls_;  // the first withdrawal that was not paid in full
  std::map<RuleId, std::pair<Time, Time>> denials_;     // the first and the last
};

}  // namespace tally::backtest
