// The booked stock splits of each product. They are needed to combine the account's positions with the venue's unadjusted bars.
#pragma once

#include <map>

#include "messages/accounting.hpp"

namespace tally {

struct BookedSplit {
  Time effective_at;
  std::int64_t new_shares = 1;
  std::int64_t old_shares = 1;
};
BOOST_DESCRIBE_STRUCT(BookedSplit, (), (effective_at, new_shares, old_shares))

using SplitHistory = std::vector<BookedSplit>;

inline void note_split(std::map<ProductId, SplitHistory>& splits, const PositionsConverted& event) {
  if (event.kind != FactKind::split || event.new_shares == event.old_shares) return;
  const auto is_reversed = [&](const BookedSplit& split) {
    return split.effective_at == event.effective_at && split.new_shares == event.old_shares &&
           split.old_shares == event.new_shares;
  };
  if (!event.reversal || std::erase_if(splits[event.product], is_reversed) == 0)
    splits[event.product].push_back({event.effective_at, event.new_shares, event.old_shares});
}

// Adjusts a price that the venue quoted at `at` for all later splits.
inline Price split_adjusted(const std::map<ProductId, SplitHistory>& splits, ProductId product, Price price, Time at) {
  if (const auto history = splits.find(product); history != splits.end())
    for (const BookedSplit& split : history->second)
      if (at <= split.effective_at) price = price_after_split(price, split.new_shares, split.old_shares);
  return price;
}

// Adjusts a price of the event's product, observed at `at`, for the corporate action.
inline Price price_after_conversion(const PositionsConverted& event, Price price, Time at) {
  if (at > event.effective_at) return price;
  if (event.kind == FactKind::split) return price_after_split(price, event.new_shares, event.old_shares);
  return event.mark != Price{} ? event.mark : price;
}

}  // namespace tally
