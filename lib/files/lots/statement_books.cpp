// Books the trades, transfers and corporate actions of a broker's statement into FIFO lots, and checks the result against the
// statement's own figures. Lots that were not bought within the statement may have an unknown cost.
#include "files/lots/statement_books.hpp"

#include <algorithm>
#include <utility>

#include "files/lots/broker_basis.hpp"
#include "files/lots/coin_holdings.hpp"
#include "files/lots/statement_timeline.hpp"
#include "files/tables/input_error.hpp"
#include "market/lots/conversion.hpp"

namespace tally {
namespace {

InputError too_large_to_book(const std::string& file, std::size_t line, const DecimalError& error) {
  return {InputProblem::out_of_range, file, line,
          std::string("amounts are too large to book: ") + error.what() + ". Check the quantities and prices"};
}

// Adds `amount` to the cost basis, in proportion to each lot's cost, or to its quantity if the lots cost nothing.
void spread_cost(Lots& lots, Money amount, Multiplier multiplier) {
  Money total = cost_basis(lots, multiplier);
  Quantity position = position_of(lots);
  for (Lot& lot : lots) {
    const Money cost = cost_basis(lot, multiplier);
    const Money share = total == Money{} ? prorated(amount, lot.quantity, position) : prorated(amount, cost, total);
    if (share != Money{}) set_cost_basis(lot, cost + share, multiplier);
    amount -= share;
    total -= cost;
    position -= lot.quantity;
  }
}

// One booking pass over a statement. It collects its notes and mismatches separately, so that a trial pass can be discarded.
class StatementPass {
 public:
  StatementPass(const BrokerStatement& statement, const StatementTimeline& timeline, TradeBooks& books, SourceCosts& costs)
      : statement_(statement), timeline_(timeline), books_(books), costs_(costs) {
    findings_.fifo = statement.fifo;
    for (const ImportedFact& one : statement.facts)
      if (one.fact.kind == FactKind::return_of_capital)
        capital_returns_[{one.account, {}, one.symbol}].push_back(one.fact.effective_at);
  }

  BrokerStatement run(const std::string& file, const std::function<void(const Trade&)>& book_trade) {
    try {
      for (const auto& [key, holding] : timeline_.holdings) open_holding(key, holding);
      for (const StatementStep& step : timeline_.steps) {
        line_ = step.trade ? step.trade->line : step.action->line;
        if (step.action) {
          apply_action(*step.action);
        } else if (step.trade->trade.quantity.value <= Quantity{}) {
          throw InputError(InputProblem::out_of_range, file, line_, "the quantity, net of its fee, must be positive");
        } else if (step.trade->origin == TradeOrigin::transfer) {
          transfer(*step.trade);
        } else {
          if (!step.repeated) reconcile_cost_before_trade(*step.trade);
          book_trade(step.trade->trade);
        }
      }
      for (const auto& [key, holding] : timeline_.holdings) close_holding(key, holding);
    } catch (const TradeRefused& refused) {
      throw InputError(InputProblem::contradiction, file, line_, refused.what());
    } catch (const DecimalError& error) {
      throw too_large_to_book(file, line_, error);
    }
    for (const std::size_t source : costs_.unpriced) findings_.mismatches.push_back(missing_cost_errors_.at(source - 1));
    return std::move(findings_);
  }

 private:
  Restatement book_of(const BookKey& key) const {
    const StatementHolding& holding = timeline_.holdings.at(key);
    return {books_.at(key).lots(), {}, holding.multiplier, holding.currency};
  }

  Quantity position(const BookKey& key) const { return books_.at(key).total().position.value; }

  // Adds a lot that was not bought within the statement, and returns its cost.
  Money add_external_lot(const BookKey& key, Lot lot, Money cost, LotCost kind, const std::string& description) {
    missing_cost_errors_.push_back(
        {line_, "the file has no cost basis for " + lot.quantity.text() + ' ' + key.symbol + ' ' + description, true});
    if (costs_.is_applied) cost += costs_.added[missing_cost_errors_.size()];
    Restatement book = book_of(key);
    if (cost != cost_basis(lot, book.multiplier)) set_cost_basis(lot, cost, book.multiplier);
    book.realized = receive_lots(book.lots, {lot}, book.multiplier);
    bases_[key].open(lot.execution, {kind, {}, {}, missing_cost_errors_.size()});
    books_.restate(key, std::move(book));
    return cost;
  }

  void open_holding(const BookKey& key, const StatementHolding& holding) {
    if (holding.opening == Quantity{}) return;
    line_ = holding.line;
    Time at = statement_.from.value_or(Time{});
    if (!timeline_.steps.empty()) {
      const StatementStep& first = timeline_.steps.front();
      at = std::min(statement_.from.value_or(Time{INT64_MAX}), first.trade ? first.trade->trade.at : first.action->at);
    }
    add_external_lot(key, {holding.opening, {}, ExecutionId("before-statement"), at}, {}, LotCost::unknown,
                     "from before its period (" + holding.evidence + ')');
    ++findings_
          .notes[holding.closing ? "showing a position from before the statement"
                                 : "showing an earlier position, which may be larger, because the file has no closing positions"];
  }

  // Assigns the broker's cost basis to matched lots whose cost is unknown or estimated.
  void assign_cost_basis(const BookKey& key, const std::vector<TradeMatch>& matches, std::optional<Money> basis) {
    Restatement book = book_of(key);
    if (basis && bases_[key].assign_cost_basis(book, matches, *basis, costs_)) {
      books_.restate(key, std::move(book));
      ++findings_.notes["booked with the broker's cost basis"];
      return;
    }
    bases_[key].note_unpriced(matches, costs_);
    if (basis)
      findings_.mismatches.push_back({line_, "the cost basis of " + abs(*basis).text() + " is too low for " +
                                                 matched_quantity(matches).text() + ' ' + key.symbol +
                                                 ", given the purchases in the file"});
  }

  // Marks the cost of earlier lots as estimated after a return of capital, because that lowers the broker's cost basis.
  void apply_capital_returns(const BookKey& key, Time until) {
    for (auto& times = capital_returns_[key]; !times.empty() && times.front() <= until; times.pop_front())
      bases_[key].mark_estimated(books_.at(key).lots(), times.front());
  }

  void reconcile_cost_before_trade(const ImportedTrade& imported) {
    const Trade& trade = imported.trade;
    BrokerBasis& basis = bases_[trade.key];
    apply_capital_returns(trade.key, trade.at);
    const LotFill fill{imported.change(), trade.price.value, trade.multiplier, trade.id, trade.at, trade.cost};
    std::vector<TradeMatch> matches = matches_of(books_.at(trade.key).lots(), fill);
    const Quantity closed = matched_quantity(matches);
    if (basis.has_uncertain_cost(matches)) {
      assign_cost_basis(trade.key, matches, stated_basis(imported, closed));
      matches = matches_of(books_.at(trade.key).lots(), fill);
    }
    if (imported.effect == TradeEffect::closes && closed != -fill.quantity)
      findings_.check(line_, "the closed quantity of " + trade.key.symbol, trade.quantity.value, abs(closed));
    basis.compare(imported, matches, closed == position(trade.key), findings_);
    if (closed == -fill.quantity) return;
    basis.open(trade.id, {imported.other_method ? LotCost::other_method : LotCost::paid, trade.quantity.value, trade.fee.value});
    if (trade.side == Side::sell && imported.effect == TradeEffect::unknown && !imported.exchanges_cash)
      ++findings_.notes["selling more than the file has bought, booked as a short sale"];
  }

  void transfer(const ImportedTrade& imported) {
    const Trade& trade = imported.trade;
    Quantity rest = imported.change();
    if (sign(position(trade.key)) == -sign(rest)) {
      Restatement book = book_of(trade.key);
      rest += position_of(remove_lots(book.lots, -rest, book.multiplier));
      books_.restate(trade.key, std::move(book));
      ++findings_.notes["of outgoing transfers booked without P&L"];
    }
    if (rest == Quantity{} || (imported.exchanges_cash && rest < Quantity{})) return;
    add_external_lot(trade.key, {rest, trade.price.value, trade.id, trade.at}, prorated(imported.paid(), rest, imported.change()),
                     imported.cost_unknown ? LotCost::unknown
                     : statement_.fifo     ? LotCost::estimated
                                           : LotCost::paid,
                     "that were transferred in");
    ++findings_.notes[imported.paid() == Money{} ? "of incoming transfers and rewards without a value"
                                                 : "of incoming transfers and rewards booked at market value"];
  }

  void check_ratio(const ImportedAction& action, Quantity held, Quantity stated) {
    const Quantity computed = Quantity::from_units(prorated_units(held.units(), action.new_shares, action.old_shares));
    findings_.check(line_, "the quantity of " + action.into + " from the corporate action", stated, computed, below_one_share);
  }

  // Moves the value of the new shares out of the parent's cost basis. This is an estimate until the statement shows the broker's
  // own allocation.
  void spin_off(const ImportedAction& action, const BookKey& from, const BookKey& into) {
    const Quantity held = position(from);
    const std::size_t earlier = findings_.mismatches.size();
    if (held != Quantity{}) check_ratio(action, held, action.after);
    if (findings_.mismatches.size() > earlier && !statement_.positions)
      findings_.mismatches.back().only_lot_history_missing =
          prorated_units(abs(held).units(), action.new_shares, action.old_shares) < abs(action.after).units();
    Restatement parent = book_of(from);
    const Money available = abs(cost_basis(parent.lots, parent.multiplier));
    const Money value = available == Money{} ? action.value : std::min(action.value, available);
    const Money cost = add_external_lot(into, {action.after, {}, ExecutionId("line-" + std::to_string(line_)), action.at},
                                        action.after < Quantity{} ? -value : value, LotCost::estimated, "from a spin-off");
    ++findings_.notes["of spin-offs and rights issues applied"];
    if (held == Quantity{} && action.cash == Money{}) return;
    spread_cost(parent.lots, -cost, parent.multiplier);
    parent.realized = action.cash;
    bases_[from].mark_estimated(parent.lots);
    books_.restate(from, std::move(parent));
  }

  void apply_action(const ImportedAction& action) {
    const BookKey from{action.account, {}, action.symbol}, into{action.account, {}, action.into};
    if (action.kind == FactKind::spin_off) return spin_off(action, from, into);
    apply_capital_returns(from, action.at);
    const Quantity held = position(from);
    const Quantity surrendered = action.partial && held >= action.before ? action.before : held;
    if (action.derived && statement_.fifo) check_ratio(action, held, held + action.after - action.before);
    if (!action.derived && (!action.partial || surrendered != action.before))
      findings_.check(line_, "the position in " + action.symbol + " before the corporate action", action.before, surrendered);
    if (surrendered == Quantity{} || action.before == Quantity{}) return;
    const Quantity after =
        action.derived ? held + action.after - action.before : prorated(action.after, surrendered, action.before);
    Restatement book = book_of(from);
    Lots moved = remove_lots(book.lots, surrendered, book.multiplier);
    // Cash that the broker does not report as realized adjusts the cost basis. The price paid in a rights issue always does.
    book.realized = action.realized.value_or(sign(action.cash) == sign(surrendered) ? action.cash : Money{});
    spread_cost(moved, book.realized - action.cash, book.multiplier);
    if (after == Quantity{}) book.realized -= cost_basis(std::exchange(moved, {}), book.multiplier);
    rescale_lots(moved, after, book.multiplier);
    bases_[into].inherit(bases_[from], moved, after, surrendered);
    ++findings_.notes[action.kind == FactKind::split ? "of splits applied" : "of share exchanges applied"];
    if (action.kind == FactKind::split) {
      book.lots = std::move(moved);
      book.new_shares = Quantity::whole(action.new_shares);
      book.old_shares = Quantity::whole(action.old_shares);
      return books_.restate(from, std::move(book));
    }
    Restatement receiver = book_of(into);
    for (Lot& lot : moved) {
      set_cost_basis(lot, cost_basis(lot, book.multiplier), receiver.multiplier);
      if (action.partial && (action.cash < Money{} || !statement_.fifo)) lot.opened_at = action.at;  // a purchase
    }
    receiver.realized = receive_lots(receiver.lots, moved, receiver.multiplier);
    std::ranges::stable_sort(receiver.lots, {}, &Lot::opened_at);
    books_.restate(from, std::move(book));
    books_.restate(into, std::move(receiver));
  }

  void close_holding(const BookKey& key, const StatementHolding& holding) {
    line_ = holding.closing_line;
    const Quantity held = position(key);
    if (statement_.fifo) bases_[key].report(findings_);
    if (holding.closing) findings_.check(line_, "the closing position in " + key.symbol, *holding.closing, held);
    apply_capital_returns(key, Time{INT64_MAX});
    const std::vector<TradeMatch> open = matches_of(books_.at(key).lots(), {-held, {}, holding.multiplier, {}, {}});
    if (!bases_[key].has_uncertain_cost(open)) return;
    std::optional<Money> basis;
    if (holding.closing_cost && holding.closing == held)
      basis = held < Quantity{} ? -*holding.closing_cost : *holding.closing_cost;
    assign_cost_basis(key, open, basis);
  }

  const BrokerStatement& statement_;
  const StatementTimeline& timeline_;
  TradeBooks& books_;
  SourceCosts& costs_;
  BrokerStatement findings_;
  std::map<BookKey, BrokerBasis> bases_;
  std::map<BookKey, std::deque<Time>> capital_returns_;
  std::vector<StatementMismatch>
      missing_cost_errors_;  // one per lot without a purchase; reported if its cost is needed but missing
  std::size_t line_ = 0;
};

BrokerStatement trial_pass(const BrokerStatement& statement, const StatementTimeline& timeline, const std::string& file,
                           SourceCosts& costs) {
  TradeBooks books;
  return StatementPass(statement, timeline, books, costs).run(file, [&](const Trade& trade) { books.book(trade); });
}

void merge_statement_findings(const BrokerStatement& findings, BrokerStatement& statement) {
  statement.checked += findings.checked;
  statement.accepted.insert(statement.accepted.end(), findings.accepted.begin(), findings.accepted.end());
  statement.mismatches.insert(statement.mismatches.end(), findings.mismatches.begin(), findings.mismatches.end());
  std::ranges::stable_sort(statement.mismatches, {}, &StatementMismatch::line);
}

}  // namespace

// The statement reveals the cost of a pre-existing lot only when it is sold, or in the closing positions. A trial pass finds
// these costs, so that the real pass has them from the start.
void book_statement(BrokerStatement& statement, const std::string& file, TradeBooks& books,
                    const std::function<void(const Trade&)>& book_trade) try {
  merge_coin_holdings(statement);
  const StatementTimeline timeline = statement_timeline(statement);
  SourceCosts costs;
  if (statement.fifo) trial_pass(statement, timeline, file, costs);
  costs.is_applied = statement.fifo;
  const BrokerStatement findings = StatementPass(statement, timeline, books, costs).run(file, book_trade);
  for (const auto& [note, rows] : findings.notes) statement.notes[note] += rows;
  merge_statement_findings(findings, statement);
} catch (const DecimalError& error) {
  throw too_large_to_book(file, 0, error);
}

void check_statement(BrokerStatement& statement, const std::string& file) try {
  if (statement.spot) return;  // these exports have no P&L and no positions
  SourceCosts costs;
  merge_statement_findings(trial_pass(statement, statement_timeline(statement), file, costs), statement);
  std::erase_if(statement.mismatches, [](const StatementMismatch& mismatch) { return mismatch.only_lot_history_missing; });
} catch (const DecimalError& error) {
  throw too_large_to_book(file, 0, error);
}

bool is_consistent(const BrokerStatement& statement) {
  return statement.mismatches.empty() && std::ranges::none_of(statement.unread, &UnreadRow::moves_position);
}

}  // namespace tally
