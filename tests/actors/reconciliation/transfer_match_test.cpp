// Tests of the search for the pending transfers that explain a difference in the broker's balance.
#include "actors/rules/payments/transfer_match.hpp"

#include <random>

#include "tests/actors/reconciliation/venue.hpp"

using namespace tally;

TEST_CASE("The search for whole transfers agrees with trying every combination") {
  for (unsigned seed = 0; seed < 2'000; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    const auto below = [&](unsigned limit) { return static_cast<std::int64_t>(random() % limit); };
    std::vector<PendingTransfer> transfers(below(8));
    std::vector<Money> balances{Money{}};
    for (PendingTransfer& transfer : transfers) {
      transfer.kind = static_cast<PendingKind>(below(3));
      transfer.amount = Money::whole(1 + below(40));
      for (std::size_t i = 0, count = balances.size(); i < count; ++i)
        balances.push_back(balances[i] + (transfer.kind == PendingKind::deposit ? -transfer.amount : transfer.amount));
    }
    const Money excess = Money::whole(below(120) - 40);
    const auto ways = std::ranges::count(balances, excess);
    const Money closest = std::ranges::min(balances, {}, [&](Money balance) { return abs(balance - excess); });
    const TransferMatch found = match_transfers(transfers, excess, one_cent);
    REQUIRE(found.match == (ways == 0 ? BalanceMatch::none : ways == 1 ? BalanceMatch::one : BalanceMatch::several));
    REQUIRE(abs(found.residual) == abs(closest - excess));
  }
}

TEST_CASE("The search ends for thousands of transfers, and still finds that all or none have moved") {
  const std::vector transfers(5'000, PendingTransfer{{}, {}, PendingKind::deposit, Money::whole(100), {}});
  const auto match_at = [&](std::int64_t excess) { return match_transfers(transfers, Money::whole(excess), one_cent).match; };
  CHECK(match_at(0) == BalanceMatch::one);
  CHECK(match_at(-500'000) == BalanceMatch::one);
  CHECK(match_at(-250'000) == BalanceMatch::several);
  CHECK(match_at(-250'001) == BalanceMatch::none);
}
