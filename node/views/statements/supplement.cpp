// Finds the period of the supplementary statement that accompanies a further payout to an investor who has left. It runs from the
// previous payout until today. An empty result means that the transfer has no such statement.
#include "node/views/statements/supplement.hpp"

#include <algorithm>

#include "actors/rules/payments/unattended_withdrawals.hpp"

namespace tally {

std::string supplement_period(const AccountBooks& books, const TransfersState& transfers, const Transfer& payout) {
  const auto is_paid = [&](const Transfer& transfer) {
    return transfer.kind == TransferKind::withdrawal && transfer.investor == payout.investor &&
           transfer.status >= TransferStatus::collected && transfer.status <= TransferStatus::confirmed;
  };
  if (!is_supplementary_payout(payout.key) || !is_paid(payout) || books.started_at == Time{}) return "";
  Time previous;
  for (const auto* list : {&transfers.open, &transfers.closed})
    for (const auto& [number, other] : *list)
      if (is_paid(other) && number < payout.number && other.requested_at <= payout.requested_at)
        previous = std::max(previous, other.requested_at);
  if (previous == Time{} || previous > books.at) return "all";
  const Zone zone = account_zone(books);
  return zone.date(previous.ns) + ".." + zone.date(books.at.ns);
}

}  // namespace tally
