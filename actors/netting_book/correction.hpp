// What a busted or corrected fill changes for each subscription that had a part of it.
//
// Every row is exact: its cash undoes the price and the fee that its part was booked with and, where the price is corrected,
// books the right one. The rows add up to the whole; where they do not, LawBroken.
#pragma once

#include "messages/orders.hpp"
#include "actors/rules/venue_operator.hpp"

namespace tally {

// A fill by who names it.
struct FillRef {
  ClientOrderId order;
  ExecutionId execution;
  auto operator<=>(const FillRef&) const = default;
};
BOOST_DESCRIBE_STRUCT(FillRef, (), (order, execution))

// What was said of a fill after it was booked.
struct Correction {
  IdempotencyKey key;
  std::optional<Price> price;  // none: busted
};
BOOST_DESCRIBE_STRUCT(Correction, (), (key, price))

// A fill that nobody can be given a part of: without rows.
FillCorrected nobodys(const OrderFilled& fill, Multiplier multiplier, std::uint64_t number, Time now);

// `was`: the price that the fill is booked at. `contract_size` is the product's, which the command does not carry.
FillCorrected correct_fill(const CorrectFill& command, Price was, std::uint64_t number, Time now, Ratio contract_size = {});

}  // namespace tally
