// Looks up and records an account's fee terms and each investor's fee balances.
#include "actors/treasury/fees/fee_register.hpp"

#include <algorithm>

namespace tally {
namespace {

constexpr std::size_t past_terms_max = 64;  // per fee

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

const DatedTerms* fee_terms_at(const FeeRegister& fees, const FeeScope& scope, Time at) {
  for (const InvestorId investor : {scope.investor, InvestorId{}}) {
    const auto past = fees.past_terms.find({investor, scope.kind, scope.source});
    if (past == fees.past_terms.end()) continue;
    const auto later = std::ranges::upper_bound(past->second, at, {}, &DatedTerms::since);
    if (later != past->second.begin()) return &*std::prev(later);
  }
  return nullptr;
}

const FeeBalance* fee_balance_of(const FeeRegister& fees, const FeeScope& scope) {
  if (const auto investor = fees.balances.find(scope.investor); investor != fees.balances.end())
    for (const FeeLine& line : investor->second.lines)
      if (line.balance.kind == scope.kind && line.balance.source == scope.source) return &line.balance;
  return nullptr;
}

std::uint32_t fee_terms_digest(const std::vector<FeeTerms>& terms) {
  std::string text = "terms";
  for (const FeeTerms& fee : terms) {
    text += ' ' + std::to_string(static_cast<int>(fee.kind)) + ' ' + fee.rate.text() + ' ' + std::to_string(fee.period_months);
    for (const std::string_view name : {fee.recipient.text(), fee.investor.text(), fee.source.text()})
      text.append(" ").append(name);
    if (fee.hurdle) text += " hurdle " + fee.hurdle->text();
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
  const Time since = set.value_at.value_or(set.at);
  for (const FeeTerms& terms : set.terms) {
    const FeeScope scope{terms.investor, terms.kind, terms.source};
    fees.terms.insert_or_assign(scope, terms);
    std::vector<DatedTerms>& past = fees.past_terms[scope];
    std::erase_if(past, [since](const DatedTerms& replaced) { return replaced.since >= since; });
    if (past.size() == past_terms_max) past.erase(past.begin());
    past.push_back({since, terms});
  }
  if (!set.value_at) fees.keys.add(fingerprint_of(set.key.text()), fee_terms_digest(set.terms));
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
    Money& payable = payables[place];
    payable += row.payable;
    if (payable == Money{}) payables.erase(place);
  }
}

}  // namespace tally
