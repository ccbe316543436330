// Compares imported opening balances with the broker's holdings, and refuses an import that does not match.
#include "node/account/admission/opening_comparison.hpp"

#include <algorithm>

#include "actors/reconciliation/reconciliation.hpp"
#include "actors/rules/stake_changes.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/bookings/opening_balances.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/account/admission/complete_command.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

// Computes the holdings by the broker's convention, in which the notional of a margined position is not debited from cash.
BrokerHoldings holdings_after_import(const ReconciliationState& reconciliation, const std::vector<OpeningRow>& rows) {
  BrokerHoldings books{{}, {{"", reconciliation.cash}}};
  for (const auto& [currency, balance] : reconciliation.foreign) books.cash[currency] = balance.ours;
  for (const auto& [product, position] : reconciliation.positions) {
    if (position.base_currency.empty()) books.positions[product] = position.ours;
    if (position.margined && position.reference)
      books.cash[position.currency] += notional(*position.reference, position.ours, position.multiplier);
  }
  for (const OpeningRow& row : rows) {
    books.cash[row.currency == reconciliation.currency ? "" : row.currency] += row.cash;
    books.positions[row.product] += row.quantity;
  }
  return books;
}

// The report time alone is not enough, because a bar-driven clock is zero until the first bar.
bool has_broker_report(const ReconciliationState& reconciliation) {
  return reconciliation.folded_to != Time{} || reconciliation.clean || !reconciliation.drifts.empty();
}

std::string refusal_by_holdings(const ImportBalances& table, const char* remedy, AdmissionContext& context) {
  if (!context.venue || !context.venue().external) return "";
  const ReconciliationState& reconciliation = context.reading().state<Reconciliation>(context.account);
  if (reconciliation.sends_booked) return "";  // this broker reports no holdings
  const TreasuryState& treasury = context.reading().state<Treasury>(context.account);
  if (std::string why = check_margin_import_prices(reconciliation, treasury, table.rows); !why.empty()) return why;
  if (table.allow_difference) return "";
  if (!has_broker_report(reconciliation))
    return "OPENING_UNVERIFIED: the broker has not reported its holdings yet. Run `tally reconcile`, then retry";
  try {
    const std::string difference =
        opening_difference(compare_opening(reconciliation, table.rows, reported_holdings(reconciliation)));
    if (difference.empty()) return "";
    return "OPENING_DIFFERS: " + difference + " as of its last report. Run `tally reconcile` and retry, or " + remedy;
  } catch (const DecimalError&) {
    return "OPENING_INVALID: a total is out of range. Check the cash and the quantities";
  }
}

Boxed<ImportBalances> import_approved_by(const Message& command, AdmissionContext& context) {
  const auto* step = get_if<AdvanceTransfer>(&command);
  if (!step || step->action != TransferAction::approve) return {};
  const Transfer* transfer = context.reading().state<Transfers>(context.account).find(step->transfer);
  if (!transfer || transfer->kind != TransferKind::opening) return {};
  for (const BookingHeld& held : context.reading().state<Treasury>(context.account).bookings.held)
    if (held.key == transfer->key) return held.opening;
  return {};
}

}  // namespace

BrokerHoldings reported_holdings(const ReconciliationState& reconciliation) {
  BrokerHoldings broker;
  for (const auto& [product, position] : reconciliation.positions)
    if (position.base_currency.empty()) broker.positions[product] = position.reported;
  if (reconciliation.balance) broker.cash[""] = *reconciliation.balance;
  for (const auto& [currency, balance] : reconciliation.foreign)
    if (balance.reported) broker.cash[currency] = *balance.reported;
  return broker;
}

std::vector<OpeningComparison> compare_opening(const ReconciliationState& reconciliation, const std::vector<OpeningRow>& rows,
                                               std::optional<BrokerHoldings> broker) {
  BrokerHoldings books = holdings_after_import(reconciliation, rows);
  std::vector<OpeningComparison> lines;
  const auto add = [&](OpeningComparison line, Money unit) {
    line.differs = line.broker && abs(*line.broker - line.books) >= std::max(unit, reconciliation.balance_rounding);
    if (line.books != Money{} || line.differs) lines.push_back(std::move(line));
  };
  for (const auto& [currency, amount] : books.cash) {
    OpeningComparison line{currency.empty() ? reconciliation.currency : currency, true, amount};
    if (broker && broker->cash.contains(currency)) line.broker = broker->cash[currency];
    add(std::move(line), reconciliation.foreign.contains(currency) ? reconciliation.foreign.at(currency).minimum_unit
                                                                   : reconciliation.minimum_unit);
  }
  if (broker)
    for (const auto& [product, quantity] : broker->positions) books.positions.try_emplace(product);
  for (const auto& [product, quantity] : books.positions) {
    OpeningComparison line{std::string(product.text()), false, pair_amount(quantity)};
    if (broker) line.broker = pair_amount(broker->positions[product]);
    add(std::move(line), Money::from_units(1));
  }
  return lines;
}

std::string opening_difference(const std::vector<OpeningComparison>& lines) {
  const auto line = std::ranges::find_if(lines, &OpeningComparison::differs);
  if (line == lines.end()) return "";
  return "the books would hold " + line->books.text() + ' ' + line->name + ", but the broker holds " +
         line->broker.value_or(Money{}).text();
}

std::string check_margin_import_prices(const ReconciliationState& reconciliation, const TreasuryState& treasury,
                                       const std::vector<OpeningRow>& rows) {
  std::map<ProductId, std::optional<Price>> used;
  for (const OpeningRow& row : rows)
    if (treasury.markets.contains(row.product) && (row.price || !used.contains(row.product)))
      used[row.product] = row.price ? row.price : treasury.markets.at(row.product).price;
  for (const auto& [product, held] : reconciliation.positions)
    if (held.margined && held.reference && used.contains(product) && held.reference != used.at(product))
      return "OPENING_DIFFERS: the broker's cash balance values " + std::string(product.text()) + " at " +
             held.reference->text() + ". Nothing was imported. Give that price in the column `price`";
  return "";
}

std::string check_balance_import(const Message& command, AdmissionContext& context) {
  if (const auto* table = get_if<ImportBalances>(&command)) {
    if (known_opening_digest(context.reading().state<Treasury>(context.account), table->key)) return "";  // a retry
    return refusal_by_holdings(*table, "correct the table. With allow_difference, the difference remains a drift", context);
  }
  const Boxed<ImportBalances> held = import_approved_by(command, context);
  if (!held) return "";
  const Message approved = *held;
  if (context.fetch_prices) context.fetch_prices(approved);
  if (std::string why = refusal_by_stopped_entity(approved, context); !why.empty()) return why;
  return refusal_by_holdings(*held, "cancel the request and import a corrected table", context);
}

}  // namespace tally
