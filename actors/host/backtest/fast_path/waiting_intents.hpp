// Lets the backtest engine query a netting book for waiting intents. It is in this folder because no other part of the backtest
// host reads the state of entities.
#pragma once

#include "actors/host/deterministic/deterministic_host.hpp"
#include "actors/netting_book/netting_book.hpp"

namespace tally::backtest {

inline bool has_waiting_intents(DeterministicHost& account, ProductId product) {
  return !account.state<NettingBook>(product.text()).shared.waiting.empty();
}

}  // namespace tally::backtest
