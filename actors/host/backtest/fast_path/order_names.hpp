// Fast generator of one product's client order ids.
//
// The ids equal the broker session's (actors/broker_session/client_order_id.hpp), but need no temporary strings.
#pragma once

#include <string>

#include "messages/ids.hpp"

namespace tally::backtest::fast_path {

class OrderNames {
 public:
  OrderNames(AccountId account, ProductId product);
  // The id of the batch's first attempt, in a journal of generation 0.
  ClientOrderId of(std::uint64_t batch);

 private:
  std::string text_;    // the hash input, which ends with the batch number
  std::size_t number_;  // position of the batch number in text_
};

// The venue's execution id for an order's acceptance (`which` is 'a') or for its first trade ('1').
ExecutionId execution_of(const ClientOrderId& order, char which);

}  // namespace tally::backtest::fast_path
