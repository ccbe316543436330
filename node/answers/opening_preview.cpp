#include "node/answers/opening_preview.hpp"

#include <algorithm>

#include "actors/reconciliation/reconciliation.hpp"
#include "actors/stake_changes.hpp"
#include "actors/treasury/opening_balances.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/answers/await_event.hpp"
#include "node/answers/command_result.hpp"
#include "node/core/failure.hpp"
#include "node/core/fresh_key.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds opening_broker_timeout{15};

// The request also records the present prices. Returns whether a broker has reported its positions.
bool reconcile_for_opening(NodeAccess& node, const std::string& producer) {
  const CommandAnswer answer = node.submit(RequestReconciliation{fresh_key(), "opening balances"}, producer);
  bool verified = false;
  const auto completes = [&](const Message& event) {
    const auto* completed = std::get_if<ReconciliationCompleted>(&event);
    verified = completed && !completed->unverified;
    return completed != nullptr;
  };
  if (!await_event(node, answer.cascade.front()->offset, opening_broker_timeout, completes))
    throw Failure("the broker did not report its holdings, so nothing was imported. Check `tally status`, then retry");
  return verified && node.venue().empty();  // the node's own simulated exchange holds whatever is imported
}

BrokerHoldings reported_holdings(const ReconciliationState& compared) {
  BrokerHoldings broker;
  for (const auto& [product, position] : compared.positions)
    if (position.base_currency.empty()) broker.positions[product] = position.reported;
  if (compared.balance) broker.cash[""] = *compared.balance;
  for (const auto& [currency, balance] : compared.foreign)
    if (balance.reported) broker.cash[currency] = *balance.reported;
  return broker;
}

// The broker's cash includes the P&L of a margined position only up to its settlement or entry price.
void require_reference_prices(const ReconciliationState& compared, const TreasuryState& treasury,
                              const std::vector<OpeningRow>& rows) {
  std::map<ProductId, std::optional<Price>> used;
  for (const OpeningRow& row : rows)
    if (!row.product.empty() && (row.price || !used.contains(row.product)))
      used[row.product] = row.price ? row.price : treasury.markets.at(row.product).price;
  for (const auto& [product, price] : used)
    if (const ComparedPosition& held = compared.positions.at(product); held.margined && held.reference && held.reference != price)
      throw Denied("the broker's cash balance values " + std::string(product.text()) + " at " + held.reference->text() +
                   ". Nothing was imported. Give that price in the column `price`");
}

// As the broker counts them: it takes no notional for a margined position.
BrokerHoldings holdings_after_import(const ReconciliationState& compared, const std::vector<OpeningRow>& rows) {
  BrokerHoldings books{{}, {{"", compared.cash}}};
  for (const auto& [currency, balance] : compared.foreign) books.cash[currency] = balance.ours;
  for (const auto& [product, position] : compared.positions) {
    if (position.base_currency.empty()) books.positions[product] = position.ours;
    if (position.margined && position.reference)
      books.cash[position.currency] += notional(*position.reference, position.ours, position.multiplier);
  }
  for (const OpeningRow& row : rows) {
    books.cash[row.currency == compared.currency ? "" : row.currency] += row.cash;
    books.positions[row.product] += row.quantity;
  }
  return books;
}

std::vector<OpeningComparison> compare_opening(const ReconciliationState& compared, BrokerHoldings books,
                                               std::optional<BrokerHoldings> broker) {
  std::vector<OpeningComparison> lines;
  const auto add = [&](OpeningComparison line, Money unit) {
    line.differs = line.broker && abs(*line.broker - line.books) >= std::max(unit, compared.balance_rounding);
    if (line.books != Money{} || line.differs) lines.push_back(std::move(line));
  };
  for (const auto& [currency, amount] : books.cash) {
    OpeningComparison line{currency.empty() ? compared.currency : currency, true, amount};
    if (broker && broker->cash.contains(currency)) line.broker = broker->cash[currency];
    add(std::move(line),
        compared.foreign.contains(currency) ? compared.foreign.at(currency).minimum_unit : compared.minimum_unit);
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

}  // namespace

OpeningPreview preview_opening(NodeAccess& node, const ImportBalances& command, const std::string& producer,
                               std::optional<BrokerHoldings> broker) {
  const bool reported = !broker && reconcile_for_opening(node, producer);
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  const TreasuryState& treasury = reading.state<Treasury>(node.account());
  OpeningPreview preview{treasury.currency, treasury.minimum_unit};
  preview.repeated = treasury.imports.find(fingerprint_of(command.key.text())).has_value();
  if (preview.repeated) return preview;
  if (!reading.core().stopped.empty())
    throw Denied("denied ENTITY_STOPPED: a part of the account is stopped. Resume it first (see `tally tree`)");
  const Time now = journal->read(node.account(), journal->committed(node.account()), 1).at(0)->at;
  OpeningPlan plan = plan_opening(treasury, command.rows, now);
  if (plan.refusal) throw Denied("denied " + std::string(plan.refusal->rule.text()) + ": " + plan.refusal->reason);
  preview.investors = std::move(plan.balances);
  const ReconciliationState& compared = reading.state<Reconciliation>(node.account());
  if (reported) require_reference_prices(compared, treasury, command.rows);
  if (reported) broker = reported_holdings(compared);
  preview.comparison = compare_opening(compared, holdings_after_import(compared, command.rows), std::move(broker));
  preview.differs = std::ranges::any_of(preview.comparison, &OpeningComparison::differs);
  return preview;
}

void require_agreement(const OpeningPreview& preview, const std::string& option) {
  for (const OpeningComparison& line : preview.comparison)
    if (line.differs)
      throw Denied("the books would hold " + line.books.text() + ' ' + line.name + ", but the broker holds " +
                   line.broker.value_or(Money{}).text() + ". Nothing was imported. Correct the table, or pass " + option +
                   " to leave the difference as a drift");
}

void book_opening(NodeAccess& node, const ImportBalances& command, const std::string& producer, OpeningPreview& preview) {
  const CommandResult result = submit_once(node, command, producer);
  require_booked(result.answer, command);
  for (const EntryPtr& entry : result.answer.cascade)
    for (const Event& event : entry->events)
      if (const auto* imported = std::get_if<BalancesImported>(&event.body)) preview.investors = imported->rows;
  preview.booked = true;
}

}  // namespace tally
