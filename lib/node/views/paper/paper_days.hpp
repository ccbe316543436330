// The recent closes of a paper account. A fact that is booked late or reversed corrects them, so that it counts on its own day.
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

// `product` is the fact's own, which may deliver another one. Returns false if no day has changed.
bool restate_paper_days(std::vector<PaperDay>& days, ProductId product, const LedgerChange& change);

}  // namespace tally
