#include "files/lots/statement_books.hpp"

#include <utility>

#include "files/tables/input_error.hpp"
#include "market/lots/conversion.hpp"

namespace tally {
namespace {

Restatement unchanged_book(const TradeBooks& books, const BookKey& key, Multiplier multiplier, const std::string& currency) {
  const TradeBook& book = books.at(key);
  const bool used = !book.total().currency.empty();
  return {book.lots(), {}, used ? book.total().multiplier : multiplier, used ? book.total().currency : currency};
}

Quantity signed_size(const Trade& trade) { return trade.side == Side::buy ? trade.quantity.value : -trade.quantity.value; }

// A trade that closes more than the statement has opened closes lots from before its period. They get the broker's cost basis.
void open_earlier_lots(const ImportedTrade& imported, TradeBooks& books, BrokerStatement& statement) {
  const Trade& trade = imported.trade;
  Restatement book = unchanged_book(books, trade.key, trade.multiplier, trade.currency);
  const Quantity closed = -signed_size(trade), held = position_of(book.lots);
  if (sign(held) == -sign(closed) || abs(held) >= abs(closed)) return;
  Lot lot{closed - held, {}, ExecutionId("before-statement"), statement.from.value_or(trade.at)};
  const Money basis = prorated(*imported.closed_basis, lot.quantity, abs(closed));
  set_cost_basis(lot, basis, book.multiplier);
  book.lots.insert(book.lots.begin(), lot);
  books.restate(trade.key, std::move(book));
  ++statement.notes["closing a position from before the statement booked with the broker's cost basis"];
}

void transfer_lots(const Trade& trade, TradeBooks& books, BrokerStatement& statement) {
  Restatement book = unchanged_book(books, trade.key, trade.multiplier, trade.currency);
  const Quantity change = signed_size(trade);
  if (sign(position_of(book.lots)) == -sign(change)) {
    remove_lots(book.lots, -change, book.multiplier);
    ++statement.notes["of outgoing transfers booked without P&L"];
  } else if (trade.side == Side::buy) {
    take(book.lots, {change, trade.price.value, book.multiplier, trade.id, trade.at, trade.cost});
    ++statement.notes["of incoming transfers and rewards booked at market value"];
  } else {
    ++statement.notes["of outgoing transfers without an open lot skipped"];
    return;
  }
  books.restate(trade.key, std::move(book));
}

void apply_action(const ImportedAction& action, TradeBooks& books, BrokerStatement& statement) {
  const BookKey from{action.account, {}, action.symbol}, into{action.account, {}, action.into};
  Lots delivered;
  if (action.kind == FactKind::spin_off) {
    delivered.push_back({action.after, {}, ExecutionId("line-" + std::to_string(action.line)), action.at});
    ++statement.notes["of spin-offs booked with a cost basis of zero"];
  } else {
    Restatement book = unchanged_book(books, from, 1, action.currency);
    const Quantity held = position_of(book.lots);
    if (held == Quantity{}) return;
    const Quantity by_ratio = Quantity::from_units(prorated_units(held.units(), action.new_shares, action.old_shares));
    const bool complete = held == action.before;
    const Quantity after = complete ? action.after : by_ratio;
    if (after != Quantity{}) rescale_lots(book.lots, after, book.multiplier);
    if (action.before != Quantity{}) book.realized = prorated(action.cash, held, action.before);
    if (action.kind == FactKind::split) {
      book.new_shares = Quantity::whole(action.new_shares);
      book.old_shares = Quantity::whole(action.old_shares);
    } else {
      delivered = std::exchange(book.lots, {});
    }
    books.restate(from, std::move(book));
    ++statement.notes[action.kind == FactKind::split ? "of splits applied" : "of share exchanges applied"];
  }
  if (delivered.empty()) return;
  Restatement receiver = unchanged_book(books, into, books.at(from).total().multiplier, action.currency);
  receiver.realized = receive_lots(receiver.lots, delivered, receiver.multiplier);
  books.restate(into, std::move(receiver));
}

// The statement has no lots for shares that were bought before its period and are still held.
void note_position_differences(const TradeBooks& books, BrokerStatement& statement) {
  if (!statement.positions) return;
  std::map<BookKey, Quantity> reported;
  for (const ImportedPosition& position : *statement.positions)
    reported[{position.account, {}, position.symbol}] += position.quantity;
  for (const auto& [key, total] : books.rollups())
    if (const auto found = reported.find(key); found != reported.end()) found->second -= total.position.value;
  for (const auto& [key, difference] : reported)
    if (difference != Quantity{})
      ++statement.notes["of open positions with lots from before the statement, which are not listed"];
}

}  // namespace

void book_statement(BrokerStatement& statement, const std::string& file, TradeBooks& books,
                    const std::function<void(const Trade&)>& book_trade) {
  std::size_t line = 0;
  auto action = statement.actions.begin();
  const auto apply_actions_until = [&](Time at) {
    for (; action != statement.actions.end() && action->at <= at; ++action) {
      line = action->line;
      apply_action(*action, books, statement);
    }
  };
  try {
    for (const ImportedTrade& imported : statement.trades) {
      apply_actions_until(imported.trade.at);
      line = imported.line;
      if (imported.trade.quantity.value <= Quantity{})
        throw InputError(InputProblem::out_of_range, file, line, "the quantity, net of its fee, must be positive");
      if (imported.closed_basis) open_earlier_lots(imported, books, statement);
      if (imported.origin == TradeOrigin::transfer)
        transfer_lots(imported.trade, books, statement);
      else
        book_trade(imported.trade);
    }
    apply_actions_until(Time{INT64_MAX});
  } catch (const TradeRefused& refused) {
    throw InputError(InputProblem::contradiction, file, line, refused.what());
  } catch (const DecimalError& error) {
    throw InputError(InputProblem::out_of_range, file, line, std::string("amounts are too large to book: ") + error.what());
  }
  note_position_differences(books, statement);
}

}  // namespace tally
