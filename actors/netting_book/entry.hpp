// How the order of a batch enters the market, and when its patience ends. Inside the book only.
#pragma once

#include "actors/netting_book/returns.hpp"
#include "messages/formats.hpp"

namespace tally::netting {

// What Member::entry stands for; none: at the market.
std::optional<EntryTerms> entry_at(const NettingBook::State& state, std::uint32_t place);

// Orders so much of a batch: as its members wish where all who trade by the order open and wish the same, else at the market.
void order(const NettingBook::State& state, const Batch& batch, Side side, std::int64_t lots, const Moment& moment, Output& out);

// Whether an order that works has waited long enough: its time is over, or others wait for the book.
bool patience_ends(const NettingBook::State& state, const Batch& ordered);
// Then it goes to the market, or what is left of it is given up.
void end_patience(const Batch& ordered, Output& out);

// Why what is left of an order that the book gave up comes back.
struct GivenUp {
  RuleId rule;
  std::string reason;
};
std::optional<GivenUp> given_up(const Batch& ended, std::uint16_t rules);
inline std::optional<GivenUp> given_up(const Batch& ended) {  // released signature
  return given_up(ended, newest_rules);
}

}  // namespace tally::netting
