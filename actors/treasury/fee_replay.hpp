// Past fee assessments, computed again as if some news had been known at their time.
//
// The replay carries only differences from one assessment to the next. Deposits, payments and everything else that happened in
// between are already part of the recorded inputs.
#pragma once

#include "actors/accounting/dated_changes.hpp"
#include "actors/treasury/state.hpp"

namespace tally {

// Other prices for a product, because a fact converts them or no longer does, or because its closing mark came late.
struct Repricing {
  ProductId product{};
  std::function<void(const FeeBasisRecorded&, PeriodMark&)> change{};
  std::vector<FactHolder> holders{};  // as they were assessed. A weight is a balance in the product's foreign currency
};

// A change of the inputs other than equity and prices. Its functions are called in the order of the assessments, and may keep
// state.
struct FeeRevision {
  std::set<InvestorId> payers{};
  // Changes a row, which already includes the differences so far.
  std::function<void(const FeeBasisRecorded&, FeeBasis&)> revise{};
  // Adds rows at a rate of zero to those of one investor, for fees that the assessment left out.
  std::function<void(const FeeBasisRecorded&, InvestorId, std::vector<FeeBasis>&)> complete{};
  Time from{INT64_MIN};                // another rate applies only to the days that end after this
  std::optional<Time> withdrawn_at{};  // the value date of a withdrawal, which moves the mark only at the next row
};

struct FeeNews {
  std::vector<accounting::DatedChange> changes{};
  Time booked_at{};  // of the changes, or of the booking that they reverse
  std::vector<Repricing> prices{};
  const Booking* reversed = nullptr;   // its assessment charges nothing
  InvestorId released{};               // the next assessment charges this investor's delayed periods, and corrects nobody else
  std::uint64_t through = UINT64_MAX;  // later assessments already include the news
  bool dated = false;                  // the deposit or withdrawal among the changes has a value date
  FeeRevision revision{};
};

// The change of one fee balance.
struct FeeCorrection {
  Money high_water_mark{};  // apart from reversed transfers and earned fees, whose own folds move it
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

RestatedFees replay_fees(const TreasuryState& state, const FeeNews& news);

}  // namespace tally
