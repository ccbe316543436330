// The recent end-of-day valuations of a paper account. A corporate action or payment that is booked late or reversed restates
// them, so that it counts on its effective day.
#pragma once

#include <map>

#include "market/lots/ledger_changes.hpp"

namespace tally {

inline constexpr std::size_t paper_days_max = 400;

struct PaperDay {
  Time end{};
  Money paid_in{};
  Money equity{};
  std::map<ProductId, PeriodMark> marks{};
};
BOOST_DESCRIBE_STRUCT(PaperDay, (), (end, paid_in, equity, marks))

// `product` is the subject of the corporate action. `change` may be in another product, as in a spin-off. Returns false if no day
// changed.
bool restate_paper_days(std::vector<PaperDay>& days, ProductId product, const LedgerChange& change);

}  // namespace tally
