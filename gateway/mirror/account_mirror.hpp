// An account as it was after one entry of its journal: the states of its entities, its books, and what happened. It follows the
// journal, and is never ahead of what is committed.
//
// One thread at a time.
#pragma once

#include <memory>
#include <span>

#include "gateway/mirror/recent_activity.hpp"
#include "gateway/mirror/equity_curve.hpp"
#include "node/views/account_books.hpp"
#include "node/views/orders.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/statement.hpp"

namespace tally {

class AccountMirror {
 public:
  static constexpr std::size_t orders_max = 10'000;

  // Before the first entry. `journal` outlives it.
  AccountMirror(const Journal& journal, Symbol account);

  // Folds entries up to `upto`, at most `entries_max` of them; true where it has got there. What the journal throws leaves it
  // where it was before that piece.
  bool follow(Offset upto, std::size_t entries_max = SIZE_MAX);
  // Newer prices than the journal's.
  void see(const std::vector<MarkCaptured>& prices);

  Symbol account() const { return account_; }
  Offset offset() const { return books_.offset; }
  Time at() const { return books_.at; }
  Time first_at() const { return first_at_; }
  ShardReading& states() { return *states_; }
  const AccountBooks& books() const { return books_; }
  const OrderFold& orders() const { return orders_; }
  const RecentActivity& happenings() const { return happenings_; }
  const EquityCurve& worth() const { return worth_; }
  const AccountStatement& statement();  // as of now; valid until it is asked of next, or the mirror moves on

 private:
  bool take(std::span<const EntryPtr> entries);
  void note_worth();
  void begin_anew();

  const Journal& journal_;
  const Symbol account_;
  std::unique_ptr<ShardReading> states_;
  AccountBooks recorded_;  // at the prices that the journal has
  AccountBooks books_;     // at newer ones, too
  OrderFold orders_{orders_max};
  RecentActivity happenings_;
  EquityCurve worth_;
  Time first_at_;
  std::optional<AccountStatement> statement_;
};

}  // namespace tally
