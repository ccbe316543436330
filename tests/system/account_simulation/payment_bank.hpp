// The true record of a payment history: every movement of cash, and who owns the result. It uses no code of the account.
//
// Ordinary transfers are multiples of `round_amount`, so they often equal or offset each other. All other amounts are distinct:
// no sum or difference of them is such a multiple. A fee or a loss can therefore never pass for a transfer by coincidence.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "tests/system/account_simulation/history_log.hpp"

namespace tally::account_simulation {

enum class MovementKind : std::uint8_t { deposit, payout, wire_fee, interest, refund, loss };
BOOST_DESCRIBE_ENUM(MovementKind, deposit, payout, wire_fee, interest, refund, loss)

// A cash movement. Once `moved` is set, it appears on the broker's statement.
struct Movement {
  MovementKind kind = MovementKind::deposit;
  InvestorId owner;           // empty for interest
  Money amount;               // the change of the broker's cash
  std::optional<Time> due{};  // none: a payout that nobody has ordered, or a deposit that never arrives
  bool moved = false;
  Money booked{};           // the amount that the account has booked for it
  bool announced = false;   // the investor has announced the deposit, and the announcement is still open
  bool pending = false;     // its booking has an open transfer
  bool left_early = false;  // a payout that had moved when the account booked it as a new one
  Movement* fee = nullptr;  // the wire fee, which moves at the same time

  bool is_mistyped() const { return booked != Money{} && booked != amount; }
  bool is_confirmed_early() const { return !moved && booked != Money{} && !pending; }
  bool is_unbooked() const { return moved && booked == Money{} && !announced; }
};

class PaymentBank {
 public:
  static constexpr Money round_amount = Money::whole(400);

  Movement& add(const Movement& movement) { return movements_.emplace_back(movement); }
  void move_due(Time now, HistoryLog& log);
  // Credits an investor's share of interest as the account has computed it. The accounting simulation checks those shares.
  void share_interest(InvestorId investor, Money amount) { equities_[investor] += amount; }

  // Registers an amount. False if it is neither round nor distinct, or if too many are in use.
  bool claim_amount(Money amount);
  // A random distinct amount up to `most`. Returns nullopt if too many are in use.
  std::optional<Money> distinct_amount(Random& random, std::int64_t most);
  void release_amounts() { remainders_ = {0}; }

  std::deque<Movement>& movements() { return movements_; }
  Money balance() const { return balance_; }  // before trades
  const std::map<InvestorId, Money>& equities() const { return equities_; }
  // Whether the books and whole transfers account for the balance. A payout does not explain cash that was missing before it.
  bool is_balance_explained() const;
  // The most that may be missing, for somebody who sees only the books, the open transfers and the balance.
  Money suspense_max() const;

 private:
  std::deque<Movement> movements_;
  std::map<InvestorId, Money> equities_;
  Money balance_;
  std::set<std::int64_t> remainders_{0};  // in cents, of all sums and differences of the amounts in use
};

}  // namespace tally::account_simulation
