// Recomputes past fee assessments as if late information (FeeReplayInputs) had been known at the time.
//
// The replay carries only differences from one assessment to the next. Deposits, payments and everything else that happened in
// between are already part of the recorded inputs.
#pragma once

#include "actors/rules/accounting/dated_changes.hpp"
#include "actors/treasury/state.hpp"

namespace tally {

// A correction of a product's past prices, caused by a corporate action, its reversal, or a late closing mark.
struct Repricing {
  ProductId product{};
  std::function<void(const FeeBasisRecorded&, PeriodMark&)> change{};
  std::vector<FactHolder> holders{};  // the holders as assessed; `weight` is the cash balance in the product's foreign currency
};

// A change of the inputs other than equity and prices. Its functions are called in the order of the assessments, and may keep
// state.
struct FeeRevision {
  std::set<InvestorId> payers{};
  // Changes a row, which already includes the differences so far.
  std::function<void(const FeeBasisRecorded&, FeeBasis&)> revise{};
  // Adds zero-rate rows to one investor's rows, for fees that the assessment omitted.
  std::function<void(const FeeBasisRecorded&, InvestorId, std::vector<FeeBasis>&)> complete{};
  Time from{INT64_MIN};                // a revised rate applies only to days that end after this
  std::optional<Time> withdrawn_at{};  // the value date of a withdrawal, which moves the high-water mark only at the next row
};

// The late information that a replay takes into account.
struct FeeReplayInputs {
  std::vector<accounting::DatedChange> changes{};
  Time booked_at{};  // when the changes, or the booking that they reverse, were booked
  std::vector<Repricing> prices{};
  const Booking* reversed = nullptr;   // the booking being reversed; its assessment is replayed without a charge
  InvestorId released{};               // replay only this investor, whose delayed periods the next assessment charges
  std::uint64_t through = UINT64_MAX;  // later assessments already include the changes
  bool dated = false;                  // the deposit or withdrawal among the changes has a value date
  FeeRevision revision{};
};

// The change of one fee balance.
struct FeeCorrection {
  Money high_water_mark{};  // excludes reversed transfers and earned fees, whose own events move the mark
  Money accrued{};
  std::map<InvestorId, Money> charged{};  // by recipient; zeros are left out
  Money hurdle{};

  Money total_charged() const;
  bool operator==(const FeeCorrection&) const = default;
};

struct RestatedFees {
  std::map<FeeScope, FeeCorrection> corrections{};
  std::vector<FeeBasisRecorded> bases{};  // oldest first, with the changed marks, and each changed row before and after
};

RestatedFees replay_fees(const TreasuryState& state, const FeeReplayInputs& late_info);

}  // namespace tally
