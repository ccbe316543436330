#include "actors/treasury/fee_register.hpp"

#include <algorithm>

namespace tally {
namespace {

FeeLine* find_fee_line(InvestorFees& fees, FactKind kind, SignalSourceId source) {
  const auto line = std::ranges::find_if(
      fees.lines, [&](const FeeLine& candidate) { return candidate.balance.kind == kind && candidate.balance.source == source; });
  return line == fees.lines.end() ? nullptr : &*line;
}

}  // namespace

const FeeTerms* fee_terms_of(const FeeRegister& fees, const FeeScope& scope) {
  auto terms = fees.terms.find(scope);
  if (terms == fees.terms.end()) terms = fees.terms.find({{}, scope.kind, scope.source});
  return terms == fees.terms.end() ? nullptr : &terms->second;
}

std::uint32_t fee_terms_digest(const std::vector<FeeTerms>& terms) {
  std::string text = "terms";
  for (const FeeTerms& one : terms) {
    text += ' ' + std::to_string(static_cast<int>(one.kind)) + ' ' + one.rate.text() + ' ' + std::to_string(one.period_months);
    for (const std::string_view name : {one.recipient.text(), one.investor.text(), one.source.text()})
      text.append(" ").append(name);
  }
  return static_cast<std::uint32_t>(fingerprint_of(text));
}

std::uint32_t fee_charge_digest(InvestorId named) {
  return static_cast<std::uint32_t>(fingerprint_of("charge " + std::string(named.text())));
}

void record_fee_flow(FeeRegister& fees, const FeeScope& scope, Money amount, bool internal) {
  const auto investor = fees.balances.find(scope.investor);
  FeeLine* line = investor == fees.balances.end() ? nullptr : find_fee_line(investor->second, scope.kind, scope.source);
  if (!line) return;
  if (amount > Money{} || internal)
    line->balance.high_water_mark += amount;
  else
    line->outflow -= amount;
}

void record_fee_terms(FeeRegister& fees, const FeeTermsSet& set) {
  if (fees.terms.empty()) fees.charged_until = set.at;
  for (const FeeTerms& terms : set.terms) fees.terms.insert_or_assign({terms.investor, terms.kind, terms.source}, terms);
  fees.keys.add(fingerprint_of(set.key.text()), fee_terms_digest(set.terms));
}

void record_assessment(FeeRegister& fees, const FeesAssessed& assessed) {
  for (const FeeBalance& balance : assessed.rows) {
    InvestorFees& investor = fees.balances[balance.investor];
    if (FeeLine* line = find_fee_line(investor, balance.kind, balance.source))
      *line = {balance};
    else
      investor.lines.push_back({balance});
  }
  if (assessed.occasion == FeeOccasion::day_end && !assessed.deferred) fees.charged_until = assessed.effective_at;
  if (!assessed.key.empty()) fees.keys.add(fingerprint_of(assessed.key.text()), fee_charge_digest(assessed.named));
}

// Earned fees are not the manager's performance, so they raise the recipient's own high-water mark.
void record_fee_rows(FeeRegister& fees, const CashAttributed& cash) {
  for (const CashRow& row : cash.rows) {
    if (row.earned) record_fee_flow(fees, {row.investor, FactKind::performance_fee, {}}, row.amount(), true);
    if (row.payable == Money{}) continue;
    auto& payables = fees.balances[row.investor].payables;
    const FeePlace place{cash.kind, row.subscription};
    payables[place] += row.payable;
    if (payables[place] == Money{}) payables.erase(place);
  }
}

}  // namespace tally
