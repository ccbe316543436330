// The ids of one product's orders, as its account's session makes them (broker_session/client_order_id.hpp), without a text for
// each part.
#pragma once

#include <string>

#include "actors/host/backtest/fast_path/released_names.hpp"
#include "messages/ids.hpp"

namespace tally::backtest::fast_path {

class OrderNames {
 public:
  OrderNames(AccountId account, ProductId product);
  // Of the first attempt of that batch, in a log of generation 0.
  ClientOrderId of(std::uint64_t batch);

 private:
  std::string text_;    // what is hashed; the batch's number stands at its end
  std::size_t number_;  // where
};

// The venue's ids of an order's acceptance and of its first trade.
ExecutionId execution_of(const ClientOrderId& order, char which);

}  // namespace tally::backtest::straight
