// Collects the corrections that changed each investor's books, with the operators' reasons, for their statements.
#include "node/views/statements/corrections.hpp"

#include <algorithm>
#include <set>

#include "market/lots/ledger_changes.hpp"
#include "messages/utf8.hpp"

namespace tally {
namespace {

struct RecordedCorrection {
  std::string description, reason;
  InvestorId investor{};  // if empty, it applies to every investor whose ledger the entry changes
};

std::string booking_label(BookingKind kind) {
  constexpr const char* labels[] = {"Deposit", "Withdrawal", "Booking", "Reconciliation adjustment", "Fee", "Opening balance"};
  return labels[static_cast<std::size_t>(kind)];
}

std::optional<RecordedCorrection> correction_in(const Message& event) {
  if (const auto* reversed = get_if<BookingReversed>(&event))
    return RecordedCorrection{booking_label(reversed->booking.kind) + " reversed", reversed->reason, reversed->investor};
  if (const auto* amended = get_if<BooksAmended>(&event))
    return RecordedCorrection{
        booking_label(amended->kind) + " corrected",
        amended->reason.empty() && amended->kind == BookingKind::fee ? "New terms apply from an earlier date" : amended->reason,
        amended->investor};
  if (const auto* fill = get_if<FillCorrected>(&event))
    return RecordedCorrection{"Trade in " + std::string(fill->product.text()) + (fill->price ? " corrected" : " cancelled"),
                              fill->reason};
  if (const auto* drift = get_if<DriftResolved>(&event))
    return RecordedCorrection{booking_label(BookingKind::drift) + (drift->reverses == 0 ? "" : " reversed"), drift->reason};
  if (const auto* loss = get_if<ShortfallWrittenOff>(&event))
    return RecordedCorrection{loss->amount < Money{} ? "Write-off reversed" : "Shortfall written off", loss->reason};
  return std::nullopt;
}

std::string reversed_fact_label(const AccountFact& fact) {
  std::string label = std::string("Reversal of ") + boost::describe::enum_to_string(fact.kind, "fact");
  std::ranges::replace(label, '_', ' ');
  return fact.product.empty() ? label : label + " (" + std::string(fact.product.text()) + ')';
}

}  // namespace

void CorrectionLog::record(const Entry& entry, Time at) {
  std::vector<RecordedCorrection> found;
  const FactRecorded* reversed = nullptr;
  for (const Event& event : entry.events) {
    if (const auto* command = get_if<ReverseFact>(&event.body)) reversal_reasons_.emplace(command->key.text(), command->reason);
    if (const auto* fact = get_if<FactRecorded>(&event.body); fact && fact->status == FactStatus::reversed) reversed = fact;
    if (auto correction = correction_in(event.body)) found.push_back(*std::move(correction));
  }
  if (reversed) {
    if (found.empty()) found.push_back({{}, reversal_reasons_[std::string(reversed->key.text())]});
    found.front().description = reversed_fact_label(*reversed->fact);
  }
  for (const RecordedCorrection& one : found) {
    if (one.reason.empty()) continue;
    StatementCorrection row{at, one.description, as_utf8(one.reason)};
    std::ranges::replace_if(
        row.reason, [](unsigned char c) { return c < ' '; }, ' ');
    std::set<InvestorId> affected{one.investor};
    if (affected.erase(InvestorId{}) > 0)
      for (const Event& event : entry.events)
        for_each_ledger_change(event.body, [&](const LedgerChange& change) { affected.insert(change.investor); });
    for (const InvestorId investor : affected)
      if (auto& rows = corrections_[investor]; rows.empty() || rows.back() != row) rows.push_back(row);
  }
}

std::vector<StatementCorrection> CorrectionLog::of(InvestorId investor) const {
  const auto found = corrections_.find(investor);
  return found == corrections_.end() ? std::vector<StatementCorrection>() : found->second;
}

}  // namespace tally
