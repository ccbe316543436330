// The calculation of fees from each investor's equity, and the rows that accrue and pay them.
//
// Invariants
// - The signal provider's share comes first, then the management fee, then the performance fee. Each is computed net of the
//   previous ones.
// - Only whole minimum currency units are booked, rounded down.
// - The payer's payable equals the recipient's receivable. A payment never overdraws cash or sells a position.
#pragma once

#include <tuple>

#include "actors/treasury/draft.hpp"
#include "actors/treasury/fees/fee_replay.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

struct FeeRequest {
  FeeOccasion occasion = FeeOccasion::valuation;
  Time effective_at;
  // Pays charged fees from free cash. It must be false if the investor may spend that cash in the same step.
  bool collects = false;
  std::function<bool(const FeeBalance&)> charges{};  // whether a fee's period ends; if unset, no period ends
  const TreasuryState* at_close = nullptr;           // the books whose equity is measured, if `effective_at` has passed
  std::set<InvestorId> doubted{};  // investors whose valuation is in doubt; at the end of a day, all their charges stay delayed
  // With FeeOccasion::reversal, no equity is valued and only these corrections are booked.
  std::map<FeeScope, FeeCorrection> corrections{};
  std::map<CashOwnerKey, Money> paid{};  // where the fees were paid from; refunds go there first
  bool reverses_deposit = false;
  bool may_borrow = false;        // a leveraged subscription pays with its free margin, as for a withdrawal
  std::set<InvestorId> closed{};  // investors who have left, and pay no management fee on the money that is held back
};

class FeeAssessment {
 public:
  FeeAssessment(const TreasuryState& state, FeeRequest request) : state_(state), request_(std::move(request)) {}

  // Investors are added in ascending order.
  void add(InvestorId investor);

  const std::vector<FeeBalance>& balances() const { return balances_; }  // those that changed
  bool delays() const;                                                   // whether a period has ended without being charged
  Money unallotted_payable_change(InvestorId investor) const;
  FeeBasisRecorded basis(Time now) const;

  // `assessed` supplies the key, the named investor and the deferral. If no balance changed, it is emitted only if `always` is
  // set.
  void emit(TreasuryDraft& draft, FeesAssessed assessed = {}, bool always = false) const;

  // The rows by kind, investor, subscription, and whether they are the recipient's.
  using Rows = std::map<std::tuple<FactKind, InvestorId, SubscriptionId, bool>, CashRow>;

 private:
  void emit_bases(TreasuryDraft& draft) const;

  const TreasuryState& state_;
  FeeRequest request_;
  std::vector<FeeBalance> balances_;
  Rows rows_;
  std::vector<FeeBasis> bases_;
  std::map<std::uint64_t, FeeBasisRecorded> restated_;        // past assessments restated by charging delayed periods
  std::map<InvestorId, std::vector<DelayedPeriod>> delayed_;  // those that changed
};

// fees.cpp
std::optional<FactRefusal> check_fee_command(const TreasuryState& state, const SetFeeTerms& command, Time now);
void begin_fee_terms(const FeeTermsSet& set, TreasuryDraft& draft);
void assess_fees_now(InvestorId investor, TreasuryDraft& draft);  // ends no fee period
// `close` is null if the day did not wait for its closing marks, or did not get them.
void assess_fees_at_day_end(const TreasuryState& state, Time day_end, TreasuryDraft& draft,
                            const ClosingMarksRecorded* close = nullptr);
void assess_fees_after_flow(InvestorId investor, bool collects, TreasuryDraft& draft);

}  // namespace tally
