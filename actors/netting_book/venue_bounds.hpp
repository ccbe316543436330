// Checks an order against the venue's trading status and size limits before it is sent, so that a refusal has a specific code.
// Internal to the netting book.
#pragma once

#include "actors/netting_book/netting_book.hpp"

namespace tally::netting {

// The number of lots that may go into one order. If it is less than requested, `why` and `reason` give the cause.
struct Orderable {
  std::int64_t lots = 0;
  RuleId why{};
  std::string reason{};
};
Orderable orderable(const NettingBook::State& state, const Batch& batch, std::int64_t lots);

// Caps later orders at half the size of an order that the broker rejected as too large. Removes the cap if halving cannot help.
void halve_order_cap(NettingBook::State& state, const Batch& rejected);

}  // namespace tally::netting
