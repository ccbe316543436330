// Simulation checks of the exit orders in each product's netting book.
#include "tests/system/account_simulation/exit_checks.hpp"

#include <algorithm>

#include "actors/netting_book/held_exits.hpp"
#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {
namespace {

// An unassigned trade at the broker (`book.drift`) may already have closed a position. Exits in its direction must be held back
// by that quantity, and by no more.
void check_held_exits(ProductId product, const NettingBook::State& book, HistoryLog& log, Time now) {
  Quantity held;
  for (const netting::HeldExit& exit : netting::held_exits(book, now)) held += abs(exit.quantity);
  if (held > abs(book.drift)) violate("no more than the unassigned quantity is held back", product);
  if (held > Quantity{}) log.coverage.count("exit held back");

  Quantity sent, unsent;  // total quantities of the exits in the drift's direction
  for (const auto& [subscription, exit] : book.returned_exits)
    if (sign(exit.quantity) == sign(book.drift)) unsent += abs(exit.quantity);
  for (const Batch& batch : book.open)
    for (std::size_t i = 0; i < batch.members.size(); ++i) {
      const BatchRow& requested = batch.members[i].wish;
      const Quantity rest = abs(unfilled(batch, i)) - abs(requested.open);
      if (sign(requested.close) != sign(book.drift) || rest < book.lot) continue;
      (batch.phase == BatchPhase::ordered && !batch.cancel_requested ? sent : unsent) += rest;
    }
  if (sent > Quantity{} && unsent + book.lot <= abs(book.drift)) violate("no exit repeats an unassigned trade", product);
}

// Exits wait for a protective stop's cancel. If that stalls, or the market is closed, only those on the stop's side wait.
bool waits_for_stop(const NettingBook::State& book, const Member& member) {
  return book.protection && std::ranges::any_of(book.protection->orders, [&](const StopOrder& order) {
           if (order.batch.cancel_requested && !order.has_stalled()) return true;
           const bool cannot_cancel = order.batch.cancel_requested || (book.bounds && !book.bounds->trades);
           return cannot_cancel && sign(member.wish.close) != order.direction().value;
         });
}

// Exits must bypass an order whose status is unknown ("in doubt"), and must not be crossed internally when they do.
void check_bypass(ProductId product, const NettingBook::State& book, HistoryLog& log) {
  for (const Batch& batch : book.open) {
    if (batch.bypasses) log.coverage.count("exit beside a stalled order");
    if (batch.bypasses && batch.crossed > 0) violate("an exit beside a stalled order is not crossed", product);
  }
  if (!shared_batch(book) || !std::ranges::all_of(book.open, &Batch::in_doubt) || (book.window && !book.window->over)) return;
  for (const Member& member : book.shared.waiting)
    if (abs(member.wish.close) >= book.lot && !waits_for_stop(book, member))
      violate("an order in doubt blocks no other exit", member.wish.intent.subscription);
}

}  // namespace

void check_exits(SimulatedNode& node, HistoryLog& log, Time now) {
  for (const ProductDefined& defined : universe().products) {
    const NettingBook::State& book = node.state<NettingBook>(defined.product.symbol());
    check_held_exits(defined.product, book, log, now);
    check_bypass(defined.product, book, log);
  }
}

}  // namespace tally::account_simulation
