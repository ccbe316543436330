// Imports the investors' opening balances, with a preview that compares them with the broker's holdings.
#include "node/client/opening_preview.hpp"

#include <algorithm>

#include "actors/reconciliation/reconciliation.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/bookings/opening_balances.hpp"
#include "actors/treasury/treasury.hpp"
#include "market/lots/lots.hpp"
#include "messages/money_text.hpp"
#include "node/client/command_result.hpp"
#include "node/client/reconciliation_result.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/core/failure.hpp"
#include "node/core/fresh_key.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

// Reconciles with the broker, which also records current prices. Returns nullopt if the broker does not respond.
std::optional<ReconciliationCompleted> reconcile_for_opening(NodeAccess& node, const std::string& producer) {
  return reconcile_and_wait(node, {fresh_key(), "opening balances"}, producer);
}

// A simulated exchange adopts any imported holdings, so there is nothing to compare them with.
bool has_simulated_exchange(const NodeAccess& node, const DataDirectory& data) try {
  return !node.venue().empty() || profile_in_force(data, node.account()).service.simulated_broker;
} catch (const ProfileError&) {
  return false;  // the node was started with a profile outside its data directory
}

// Returns whether a broker has reported its positions.
bool fetch_broker_holdings(NodeAccess& node, const DataDirectory& data, const std::string& producer) {
  const auto completed = reconcile_for_opening(node, producer);
  if (!completed)
    throw Failure(
        "the broker did not report its holdings, so nothing was imported. Start tallyd if it is not running, "
        "check `tally status`, then retry");
  return !completed->unverified && !has_simulated_exchange(node, data);
}

// Updates `preview` after the import, and reconciles again. Until then the imported holdings remain listed as drifts
// (reconciliation breaks), which block fees and payouts.
void finish_balance_import(NodeAccess& node, const IdempotencyKey& key, const std::string& producer, OpeningPreview& preview) {
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  const TreasuryState& treasury = reading.state<Treasury>(node.account());
  preview.booked = treasury.imports.find(fingerprint_of(key.text())).has_value();
  for (const auto& [number, transfer] : reading.state<Transfers>(node.account()).open)
    if (transfer.kind == TransferKind::opening && transfer.key == key) preview.transfer = number;
  if (preview.booked && !treasury.drifts.empty()) reconcile_for_opening(node, producer);
}

// Warns about a cost that is far from the market value. It may be a total entered as a unit cost, or a cost from before a split.
void warn_of_implausible_costs(const OpeningBalance& balance, std::vector<std::string>& warnings) {
  constexpr Int128 factor_max = 5;
  for (const OpeningHolding& holding : balance.holdings)
    for (const OpeningLot& lot : holding.lots) {
      const Money value = abs(prorated(holding.market_value, lot.quantity, opening_position(holding))), cost = abs(lot.cost);
      if (std::max(value, cost).units() / factor_max < std::min(value, cost).units()) continue;
      warnings.push_back("the cost of " + std::string(balance.investor.text()) + "'s " + lot.quantity.text() + ' ' +
                         std::string(holding.product.text()) + " is " + money_text(cost) + ", far from their value of " +
                         money_text(value) + " at the price " + holding.price.text() +
                         ". Check that `cost` is per unit and after any split");
    }
}

}  // namespace

OpeningPreview preview_opening(NodeAccess& node, const DataDirectory& data, const ImportBalances& command,
                               const std::string& producer, std::optional<BrokerHoldings> broker) {
  const bool broker_reported = !broker && fetch_broker_holdings(node, data, producer);
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  const TreasuryState& treasury = reading.state<Treasury>(node.account());
  OpeningPreview preview{treasury.currency, treasury.minimum_unit};
  preview.repeated = known_opening_digest(treasury, command.key).has_value();
  if (preview.repeated) return preview;
  if (!reading.core().stopped.empty())
    throw Denied("denied ENTITY_STOPPED: a part of the account is stopped. Resume it first (see `tally tree`)");
  const Time now = journal->read(node.account(), journal->committed(node.account()), 1).at(0)->at;
  OpeningPlan plan = plan_opening(treasury, command.rows, now);
  if (plan.refusal) throw Denied("denied " + std::string(plan.refusal->rule.text()) + ": " + plan.refusal->reason);
  preview.investors = std::move(plan.balances);
  for (const OpeningBalance& balance : preview.investors) warn_of_implausible_costs(balance, preview.questions);
  const ReconciliationState& reconciliation = reading.state<Reconciliation>(node.account());
  if (broker_reported) {
    if (const std::string why = check_margin_import_prices(reconciliation, treasury, command.rows); !why.empty())
      throw Denied("denied " + why);
    broker = reported_holdings(reconciliation);
  }
  preview.comparison = compare_opening(reconciliation, command.rows, std::move(broker));
  preview.differs = std::ranges::any_of(preview.comparison, &OpeningComparison::differs);
  return preview;
}

void name_imported_investors(NodeAccess& node, const ImportBalances& command, const OpeningFile& file,
                             const std::string& producer) {
  for (const auto& [investor, name] : file.names) {
    const IdempotencyKey key("name-" + std::to_string(fingerprint_of(name + ' ' + std::string(command.key.text()))));
    const Message naming = NameInvestor{key, command.by, investor, name};
    try {
      require_booked(node.submit(naming, producer), naming);
    } catch (const Failure& error) {
      throw OutcomeUnknown("the balances are imported, but a name may be missing: " + std::string(error.what()) +
                           ". Retry with the same key: " + std::string(command.key.text()));
    }
  }
}

void require_agreement(const OpeningPreview& preview, const std::string& option) {
  if (preview.differs)
    throw Denied(opening_difference(preview.comparison) + ". Nothing was imported. Correct the table, or pass " + option +
                 " to leave the difference as a drift");
}

void book_opening(NodeAccess& node, const ImportBalances& command, const std::string& producer, OpeningPreview& preview) {
  const CommandResult result = submit_once(node, command, producer);
  require_booked(result.answer, command);
  for (const EntryPtr& entry : result.answer.cascade)
    for (const Event& event : entry->events)
      if (const auto* imported = get_if<BalancesImported>(&event.body)) preview.investors = imported->rows;
  try {
    finish_balance_import(node, command.key, producer, preview);
  } catch (const Unreachable& unreachable) {
    throw OutcomeUnknown(std::string(unreachable.what()) +
                         ". The import is recorded. Retry with the same key: " + std::string(command.key.text()));
  }
  if (!preview.booked && preview.transfer == 0)
    throw Denied("the request with this key has ended without an import (see `tally transfer list --all`). Use a new key");
}

}  // namespace tally
