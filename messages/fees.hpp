// The fees that a manager and signal providers earn. Each investor has their own accruals and high-water marks.
//
// FeesAssessed records the calculation. The money moves in CashAttributed events of the same entry, whose rows add up to zero.
#pragma once

#include "messages/accounting.hpp"

namespace tally {

inline constexpr std::size_t fee_terms_per_command_max = 16;

// Terms replace earlier ones of the same kind, investor and source. An investor's own terms take precedence over the default.
// A recipient never pays their own fee.
struct FeeTerms {
  static constexpr std::size_t required = 3;  // number of leading fields that JSON requires
  FactKind kind = FactKind::management_fee;   // or performance_fee, or provider_share
  Ratio rate;                                 // of equity per year, or of the gain above the high-water mark; 0: no fee
  InvestorId recipient;                       // the manager or the signal provider, who is an investor of the account
  InvestorId investor{};                      // empty: the default for all investors
  SignalSourceId source{};                    // only for a provider's share
  std::int64_t period_months = 1;             // paid at the end of 1, 3, 6 or 12 calendar months; 0: only by ChargeFees
  std::optional<Ratio> hurdle{};              // performance fees only: the fee-free yearly return on the high-water mark
  static constexpr auto extension_tag = &FeeTerms::kind;

  Ratio hurdle_rate() const { return rate == Ratio{} ? Ratio{} : hurdle.value_or(Ratio{}); }
  bool operator==(const FeeTerms&) const = default;
};
BOOST_DESCRIBE_STRUCT(FeeTerms, (), (kind, rate, recipient, investor, source, period_months, hurdle))

// ---- commands ----
// Fees that have accrued are first charged under the old terms. The new terms apply only to later days and later gains.
struct SetFeeTerms {
  static constexpr About about{240, 1, Layer::command, "pnl.fee", "key", all_fields, Speaker::person, 6};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  std::vector<FeeTerms> terms;
};
BOOST_DESCRIBE_STRUCT(SetFeeTerms, (), (key, by, terms))

// Ends the fee period now, and charges all accrued fees.
struct ChargeFees {
  static constexpr About about{241, 1, Layer::command, "pnl.fee", "key", 2, Speaker::person, 6};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor{};  // empty: every investor
};
BOOST_DESCRIBE_STRUCT(ChargeFees, (), (key, by, investor))

// ---- events ----
struct FeeTermsSet {
  static constexpr About about{242, 2, Layer::ledger, "pnl.fee", "key", 4, Speaker::shard, 8, {{{6, 4}}}};
  IdempotencyKey key;
  OperatorId by;
  std::vector<FeeTerms> terms;
  Time at;
  std::optional<Time> value_at{};  // for backdated terms, the start of the day from which they apply
};
BOOST_DESCRIBE_STRUCT(FeeTermsSet, (), (key, by, terms, at, value_at))

// A performance fee is due only on the gain above the high-water mark plus `accrued`.
struct FeeHurdle {
  Ratio rate{};
  Money accrued{};  // in the present fee period
  bool operator==(const FeeHurdle&) const = default;
};
BOOST_DESCRIBE_STRUCT(FeeHurdle, (), (rate, accrued))

// One fee of one investor, after an assessment. The investor's payable is `due` plus `accrued`, rounded down to the minimum unit.
struct FeeBalance {
  InvestorId investor;
  FactKind kind = FactKind::management_fee;
  SignalSourceId source;  // only for a provider's share
  InvestorId recipient;
  Ratio rate;
  Money high_water_mark{};  // zero for a management fee
  Money accrued{};          // exact, and not charged yet. Unless it is a management fee, it falls again if equity does
  Money due{};              // charged, and not paid yet because the investor has no free cash
  Money charged{};          // by this assessment; < 0: a correction has refunded it
  std::optional<FeeHurdle> hurdle{};
  static constexpr auto extension_tag = &FeeBalance::kind;

  Ratio hurdle_rate() const { return hurdle ? hurdle->rate : Ratio{}; }
  Money accrued_hurdle() const { return hurdle ? hurdle->accrued : Money{}; }
  bool operator==(const FeeBalance&) const = default;
};
BOOST_DESCRIBE_STRUCT(FeeBalance, (), (investor, kind, source, recipient, rate, high_water_mark, accrued, due, charged, hurdle))

// flow: a deposit, a withdrawal, or capital that moved into or out of a subscription.
// reversal: earlier assessments are corrected, after a reversal or a late booking.
enum class FeeOccasion : std::uint8_t { day_end, valuation, flow, terms, command, reversal };
BOOST_DESCRIBE_ENUM(FeeOccasion, day_end, valuation, flow, terms, command, reversal)

// Lists only the balances that changed.
struct FeesAssessed {
  static constexpr About about{243, 1, Layer::ledger, "pnl.fee", "sequence", all_fields, Speaker::shard, 6};
  std::uint64_t sequence = 0;  // as in CashAttributed
  FeeOccasion occasion = FeeOccasion::day_end;
  IdempotencyKey key;  // the key of the ChargeFees command, if any
  InvestorId named;    // ChargeFees::investor
  Time effective_at;
  bool deferred = false;         // a fee period has ended, but stale prices or a drift delay its charge
  std::vector<FeeBalance> rows;  // ascending by investor
  Time at;
};
BOOST_DESCRIBE_STRUCT(FeesAssessed, (), (sequence, occasion, key, named, effective_at, deferred, rows, at))

// How an assessment affects the high-water mark:
// - `first`: the fee's first terms set it to the current equity.
// - `changed`: new terms raise it to the current equity, but never lower it.
// - `leaves`: the terms are unchanged, and the outflow does not reduce a loss that is carried forward.
enum class FeeTermsChange : std::uint8_t { none, first, changed, leaves };
BOOST_DESCRIBE_ENUM(FeeTermsChange, none, first, changed, leaves)

struct HurdleBasis {
  Ratio rate{};
  Money carried{};         // accrued before this assessment
  Money later_deposits{};  // the part of the high-water mark that was deposited after the assessed day
  bool operator==(const HurdleBasis&) const = default;
};
BOOST_DESCRIBE_STRUCT(HurdleBasis, (), (rate, carried, later_deposits))

// The inputs for one fee in one assessment.
struct FeeBasis {
  InvestorId investor{};
  FactKind kind = FactKind::management_fee;
  SignalSourceId source{};
  InvestorId recipient{};
  Ratio rate{};
  Money equity{};   // the equity on which the fee is calculated
  Money carried{};  // the previous accrual for a management fee, otherwise the previous high-water mark
  Money outflow{};  // withdrawn or released since the previous assessment
  FeeTermsChange terms = FeeTermsChange::none;
  std::uint64_t charged_by = 0;  // the assessment that charged the period ending here (a later one if delayed), or 0
  std::optional<HurdleBasis> hurdle{};
  static constexpr auto extension_tag = &FeeBasis::kind;

  bool operator==(const FeeBasis&) const = default;
};
BOOST_DESCRIBE_STRUCT(FeeBasis, (),
                      (investor, kind, source, recipient, rate, equity, carried, outflow, terms, charged_by, hurdle))

// The inputs of an assessment, kept so that the fees can be recomputed after a late booking or a reversal. A later event with the
// same number replaces marks and rows, and lists each row before and after. It moves no money.
struct FeeBasisRecorded {
  static constexpr About about{475, 2, Layer::system, "system.allocation", "assessment at", 8, Speaker::shard, 8, {{{7, 8}}}};
  std::uint64_t assessment = 0;  // sequence number within the account
  FeeOccasion occasion = FeeOccasion::day_end;
  Time effective_at{};
  std::uint64_t bookings = 0;       // number of bookings made before this assessment
  bool only_accrues = true;         // no period ends, no capital leaves and no terms change
  std::vector<FeeBasis> rows{};     // ascending by investor, then in the order in which the fees apply
  std::vector<PeriodMark> marks{};  // the prices used to value the equity
  Time at{};
  bool backdated = false;  // inserted for a past value date, so `assessment` is not in time order
};
BOOST_DESCRIBE_STRUCT(FeeBasisRecorded, (),
                      (assessment, occasion, effective_at, bookings, only_accrues, rows, marks, at, backdated))

}  // namespace tally
