#include "market/lots/correction.hpp"

namespace tally {

std::vector<LotFill> trades_of(const FillCorrected& correction, Quantity part) {
  const ExecutionId execution("correction:" + std::to_string(correction.number));
  LotFill trade{part, {}, multiplier_of(correction), execution, correction.at};
  std::vector<LotFill> trades;
  if (correction.price) {
    trade.price = *correction.price;
    trades.push_back(trade);
  }
  trade.quantity = -part;
  trade.price = correction.was;
  trades.push_back(trade);
  return trades;
}

}  // namespace tally
