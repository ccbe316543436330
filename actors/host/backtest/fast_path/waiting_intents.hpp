// A query of a netting book for the engine. Only this folder of the backtest host reads the state of entities.
#pragma once

#include "actors/host/deterministic/deterministic_host.hpp"
#include "actors/netting_book/netting_book.hpp"

namespace tally::backtest {

inline bool has_waiting_intents(DeterministicHost& account, ProductId product) {
  return !account.state<NettingBook>(product.text()).shared.waiting.empty();
}

}  // namespace tally::backtest
