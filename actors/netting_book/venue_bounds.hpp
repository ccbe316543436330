// What the venue would refuse, refused here and by name. Inside the book only.
#pragma once

#include "actors/netting_book/netting_book.hpp"
#include "messages/formats.hpp"

namespace tally::netting {

// How many lots may be ordered at once; fewer than asked for a reason.
struct Orderable {
  std::int64_t lots = 0;
  RuleId why{};
  std::string reason{};
};
Orderable orderable(const NettingBook::State& state, const Batch& batch, std::int64_t lots, std::uint16_t rules);
inline Orderable orderable(const NettingBook::State& state, const Batch& batch, std::int64_t lots) {  // released signature
  return orderable(state, batch, lots, newest_rules);
}

// Caps the next orders at half of the batch's, which the broker rejected as too large. If halving cannot help, the cap is
// removed.
void halve_order_cap(NettingBook::State& state, const Batch& rejected);

}  // namespace tally::netting
