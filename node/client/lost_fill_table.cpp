#include "node/client/lost_fill_table.hpp"

#include <fmt/format.h>

#include "actors/reconciliation/restore.hpp"
#include "actors/transfers/transfers.hpp"
#include "node/account/admission/lost_fill_shares.hpp"
#include "node/client/command_result.hpp"
#include "node/core/failure.hpp"
#include "node/core/fresh_key.hpp"

namespace tally {
namespace {

const Transfer* requested_assignment(ShardReading& reading, Symbol account, std::uint64_t fill) {
  for (const auto& [number, transfer] : reading.state<Transfers>(account).open)
    if (transfer.command.drift && transfer.command.drift->drift == fill) return &transfer;
  return nullptr;
}

// A fill can be assigned only once, so the key need not be the same when a table is repeated.
ResolveDrift assignment_command(const FillOwners& owners, OperatorId by) {
  return {fresh_key(), by, owners.fill, "restore", {}, {}, {}, owners.shares};
}

bool limits_owners(const OwnerChoice& choice) { return choice.investor || choice.plan || choice.source || choice.shares; }

// An edit may open a short position only if the proposal does too.
ProposedOwners checked_owners(const LostFill& fill, const OwnerChoice& choice, AdmissionContext& context) {
  ProposedOwners owners = propose_owners(fill, choice, context);
  if (!limits_owners(choice)) return owners;
  if (!owners.problem.empty()) throw Denied(owners.problem);
  const auto oversold = [&](const ProposedOwners& tried) {
    return oversold_share_error(fill, assignment_command({fill.number, tried.shares}, {}), context);
  };
  if (const std::string error = oversold(owners); !error.empty() && oversold(propose_owners(fill, {}, context)).empty())
    throw Denied(error + '.');
  owners.basis = OwnerBasis::edited;
  return owners;
}

void try_assignment(AccountDryRun& trial, const FillOwners& owners) {
  const auto run = [&](const Message& command) { require_booked(trial.run(command), command); };
  const auto request = [&] { return requested_assignment(trial.reading(), trial.account(), owners.fill); };
  if (!request()) run(assignment_command(owners, OperatorId("preview")));
  if (request()) run(AdvanceTransfer{fresh_key(), OperatorId("preview-approver"), request()->number});
}

}  // namespace

LostFillTable propose_lost_fills(AccountDryRun& trial, const std::vector<OwnerChoice>& choices) {
  const ReconciliationState state = trial.reading().state<Reconciliation>(trial.account());
  std::map<std::uint64_t, OwnerChoice> chosen;
  for (const OwnerChoice& choice : choices) {
    if (!reconciling::lost_fill(state, choice.fill)) throw Denied(fmt::format("There is no lost fill {}.", choice.fill));
    chosen[choice.fill] = choice;
  }
  LostFillTable table;
  if (!state.restore) return table;
  bool has_ended = false;
  std::set<ProductId> estimated;  // a later trade inherits the error
  for (const LostFill& fill : state.restore->fills) try {
      if (!fill.open) continue;
      LostFillRow& row = table.fills.emplace_back(fill.number, fill.at, fill.product, fill.quantity, fill.price);
      OwnerChoice& choice = chosen[fill.number];
      has_ended = has_ended || choice.later == true;
      if (has_ended) continue;
      if (const Transfer* request = requested_assignment(trial.reading(), trial.account(), fill.number)) {
        if (limits_owners(choice) || request->command.drift->shares.empty())
          throw Denied(fmt::format("Approve or cancel transfer {} first.", request->number));
        choice.shares = request->command.drift->shares;
      }
      AdmissionContext context = trial.context();
      ProposedOwners owners = checked_owners(fill, choice, context);
      row.basis = owners.basis;
      if (owners.is_estimate) estimated.insert(fill.product);
      row.is_estimate = owners.basis != OwnerBasis::edited && estimated.contains(fill.product);
      row.shares = std::move(owners.shares);
      if (table.doubt.empty()) table.doubt = owners.doubt;
      has_ended = !owners.problem.empty();
      if (has_ended)
        table.problem = fmt::format("Fill {}: {}", fill.number, owners.problem);
      else
        try_assignment(trial, {fill.number, row.shares});
    } catch (const Denied& denied) {
      throw Denied(fmt::format("Fill {}: {}", fill.number, denied.what()));
    }
  return table;
}

LostFillsAssigned assign_lost_fills(NodeAccess& node, const std::vector<FillOwners>& fills, OperatorId by,
                                    const std::string& producer) {
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  LostFillsAssigned result;
  for (const FillOwners& owners : fills) {
    if (result.transfers.size() == Transfers::waiting_per_investor_max) break;
    const LostFill* fill = reconciling::lost_fill(reading.state<Reconciliation>(node.account()), owners.fill);
    if (!fill) throw Denied(fmt::format("There is no lost fill {}.", owners.fill));
    if (const Transfer* request = requested_assignment(reading, node.account(), owners.fill)) {
      result.transfers.push_back(request->number);
    } else if (fill->open) {
      const ResolveDrift command = assignment_command(owners, by);
      const CommandAnswer answer = submit_once(node, command, producer).answer;
      require_booked(answer, command);
      for (const EntryPtr& entry : answer.cascade)
        for (const Event& event : entry->events) {
          result.assigned += std::holds_alternative<LostFillAssigned>(event.body) ? 1 : 0;
          if (const auto* step = get_if<TransferUpdated>(&event.body); step && step->transfer.awaits_approval())
            result.transfers.push_back(step->transfer.number);
        }
    }
  }
  return result;
}

}  // namespace tally
