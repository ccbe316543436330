// The fee terms of an account, and each investor's fee balances.
#pragma once

#include <map>

#include "actors/rules/keys/key_fingerprints.hpp"
#include "messages/delayed_fees.hpp"
#include "messages/fees.hpp"

namespace tally {

inline constexpr std::size_t fee_terms_max = 100'000;

struct FeeScope {
  InvestorId investor;  // empty for the account's default terms
  FactKind kind = FactKind::management_fee;
  SignalSourceId source;
  auto operator<=>(const FeeScope&) const = default;
};
BOOST_DESCRIBE_STRUCT(FeeScope, (), (investor, kind, source))

struct FeeLine {
  FeeBalance balance;
  Money outflow{};  // withdrawn or released since the last assessment
};
BOOST_DESCRIBE_STRUCT(FeeLine, (), (balance, outflow))

// A kind of fee, and the subscription that carries a part of its payable. An empty subscription is the unallotted cash.
using FeePlace = std::pair<FactKind, SubscriptionId>;

struct InvestorFees {
  std::vector<FeeLine> lines;
  std::map<FeePlace, Money> payables;
};
BOOST_DESCRIBE_STRUCT(InvestorFees, (), (lines, payables))

// The recent assessments. The size limits are in fee_history.hpp.
struct FeeHistory {
  std::uint64_t count = 0;
  std::map<std::uint64_t, FeeBasisRecorded> kept{};
  std::uint64_t size = 0;             // rows and marks in `kept`
  std::uint64_t accrual_size = 0;     // the part of `size` in accrual-only assessments after `thinned_through`
  std::uint64_t thinned_through = 0;  // up to this assessment, the rows of accrual-only days were dropped
  std::optional<Time> newest{};       // the latest effective time
  std::optional<Time> dropped{};      // the latest effective time of a dropped assessment
};
BOOST_DESCRIBE_STRUCT(FeeHistory, (), (count, kept, size, accrual_size, thinned_through, newest, dropped))

struct DatedTerms {
  Time since{};
  FeeTerms terms{};
};
BOOST_DESCRIBE_STRUCT(DatedTerms, (), (since, terms))

struct FeeRegister {
  std::map<FeeScope, FeeTerms> terms;
  std::map<InvestorId, InvestorFees> balances;
  Time charged_until;    // fee periods that ended by then have been charged, or are listed in `delayed`
  KeyFingerprints keys;  // idempotency keys of SetFeeTerms and ChargeFees, with content digests
  std::map<InvestorId, std::vector<DelayedPeriod>> delayed{};
  FeeHistory history{};
  std::map<FeeScope, std::vector<DatedTerms>> past_terms{};  // oldest first, including the current terms
};
BOOST_DESCRIBE_STRUCT(FeeRegister, (), (terms, balances, charged_until, keys, delayed, history, past_terms))

constexpr bool is_fee(FactKind kind) { return kind >= FactKind::management_fee && kind <= FactKind::provider_share; }

// The investor's own terms, or else the default terms. Null if neither exists.
const FeeTerms* fee_terms_of(const FeeRegister& fees, const FeeScope& scope);

const DatedTerms* fee_terms_at(const FeeRegister& fees, const FeeScope& scope, Time at);  // likewise, as of `at`

// A provider's share applies first, then the management fee, and then the performance fee.
constexpr int fee_rank(FactKind kind) { return kind == FactKind::provider_share ? 0 : static_cast<int>(kind); }

// Null if the investor has no such balance.
const FeeBalance* fee_balance_of(const FeeRegister& fees, const FeeScope& scope);

std::uint32_t fee_terms_digest(const std::vector<FeeTerms>& terms);
std::uint32_t fee_charge_digest(InvestorId named);

// Adjusts the high-water mark of the fee `scope` for a cash flow that is not a gain or a loss. An inflow raises the mark by its
// amount. An outflow lowers it pro rata at the next assessment, or at once by its amount if the flow is `internal`.
void record_fee_flow(FeeRegister& fees, const FeeScope& scope, Money amount, bool internal);

void record_fee_terms(FeeRegister& fees, const FeeTermsSet& set);
void record_assessment(FeeRegister& fees, const FeesAssessed& assessed);
void record_fee_rows(FeeRegister& fees, const CashAttributed& cash);

}  // namespace tally
