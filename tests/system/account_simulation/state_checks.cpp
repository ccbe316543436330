// Runs the entities' invariants, and compares their lists of pending transfers with the reconciliation's.
#include "tests/system/account_simulation/state_checks.hpp"

#include "actors/reconciliation/reconciliation.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/treasury.hpp"

namespace tally::account_simulation {
namespace {

constexpr std::string_view lists_invariant = "all lists of pending transfers agree";

void compare_open_transfers(const PendingTransfers& pending, const TransfersState& transfers) {
  std::map<std::uint64_t, std::pair<InvestorId, Money>> expected, listed;
  for (const auto& [id, transfer] : pending.open)
    if (transfer.number != 0) expected[transfer.number] = {transfer.investor, transfer.amount};
  for (const auto& [number, transfer] : transfers.open)
    if (transfer.status == TransferStatus::announced || transfer.status >= TransferStatus::collected)
      listed[number] = {transfer.investor, transfer.amount};
  if (listed != expected || (pending.has_balance && expected.size() != pending.open.size()))
    violate(lists_invariant, "the transfers entity has", std::to_string(listed.size()), "of",
            std::to_string(pending.open.size()));
}

void compare_treasury_lists(const PendingTransfers& pending, const TransfersState& transfers, const TreasuryState& treasury) {
  decltype(treasury.plans.unposted) deposits;
  for (const auto& [id, transfer] : pending.open)
    if (transfer.kind == PendingKind::deposit) deposits[id] = transfer.amount;
  if (pending.has_balance && treasury.plans.unposted != deposits)
    violate(lists_invariant, "the treasury has", std::to_string(treasury.plans.unposted.size()), "deposits of",
            std::to_string(deposits.size()));
  for (const auto& [serial, booking] : treasury.bookings.kept)
    if (booking.transfer != 0 && !booking.reversed_by && booking.pending != transfers.open.contains(booking.transfer))
      violate(lists_invariant, "the booking of", booking.key, "differs from its transfer");
  if (!treasury.proof.doubt) return;
  for (const PendingTransfer& compared : treasury.proof.doubt->range.pending)
    if (compared.number != 0 && !transfers.open.contains(compared.number))
      violate(lists_invariant, "the expected balance still allows for", compared.key);
}

}  // namespace

void check_entity_invariants(DeterministicHost& host) {
  host.for_each_cell([](const AnyCell& cell) {
    if (const std::string broken = cell.check_invariants(); !broken.empty()) violate(broken, text_of(cell.ref()));
  });
}

void check_transfer_lists(DeterministicHost& host, Symbol account) {
  const auto state_of = [&]<class Entity>(Entity) -> const typename Entity::State& {
    return host.cell({Entity::kind, account}).template state_of<Entity>();
  };
  const PendingTransfers& pending = state_of(Reconciliation{}).pending;
  compare_open_transfers(pending, state_of(Transfers{}));
  compare_treasury_lists(pending, state_of(Transfers{}), state_of(Treasury{}));
}

}  // namespace tally::account_simulation
