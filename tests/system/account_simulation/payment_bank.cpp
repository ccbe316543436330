// The bank of the payment simulation, which holds the true record of all cash movements.
//
// Ordinary transfers are multiples of `round_amount`. Other amounts, such as fees, must never add up to such a multiple, or they
// could be mistaken for a transfer. `remainders_` therefore holds every sum and difference of the amounts in use, in cents modulo
// `round_amount`, and claim_amount() refuses an amount whose remainder is among them.
#include "tests/system/account_simulation/payment_bank.hpp"

#include <algorithm>

#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {

void PaymentBank::move_due(Time now, HistoryLog& log) {
  for (Movement& movement : movements_) {
    if (movement.moved || !movement.due || *movement.due > now) continue;
    log.note(sentence(boost::describe::enum_to_string(movement.kind, ""), "moves"), movement.owner, movement.amount);
    movement.moved = true;
    balance_ += movement.amount;
    if (!movement.owner.empty()) equities_[movement.owner] += movement.amount;
    if (movement.fee) movement.fee->due = movement.due;
  }
}

bool PaymentBank::claim_amount(Money amount) {
  constexpr std::size_t remainders_max = 1'000;
  constexpr auto modulus = static_cast<std::int64_t>(round_amount.units() / one_cent.units());
  const auto cents = static_cast<std::int64_t>(abs(amount).units() / one_cent.units() % modulus);
  if (cents == 0) return true;
  if (remainders_.contains(cents) || remainders_.size() > remainders_max) return false;
  for (const std::int64_t other : std::vector(remainders_.begin(), remainders_.end()))
    remainders_.insert({(other + cents) % modulus, (other + modulus - cents) % modulus});
  return true;
}

std::optional<Money> PaymentBank::distinct_amount(Random& random, std::int64_t most) {
  const Money amount = some_amount(random, most);
  return multiple_of(amount, round_amount) != amount && claim_amount(amount) ? std::optional(amount) : std::nullopt;
}

// Whether the books and the open transfers fully account for the bank balance.
bool PaymentBank::is_balance_explained() const {
  return std::ranges::none_of(movements_, [](const Movement& movement) {
    return movement.is_unbooked() || movement.is_confirmed_early() || (movement.moved && movement.is_mistyped()) ||
           (movement.left_early && movement.pending);
  });
}

// The balance is highest if every pending or announced deposit has arrived, and no pending payout has left.
Money PaymentBank::suspense_max() const {
  if (is_balance_explained()) return {};
  Money highest;
  for (const Movement& movement : movements_) {
    if (movement.kind != MovementKind::payout || !movement.pending) highest += movement.booked;
    if (movement.announced) highest += movement.amount;
  }
  return std::max(highest - balance_, Money{});
}

}  // namespace tally::account_simulation
