// The treasury's register of facts (corporate actions and non-trade payments), and the interest and borrow fees that have accrued
// since the broker last posted them.
//
// Recent facts are kept with their holders, so that a later report or a late fill can correct their rows. Older ones are reduced
// to fingerprints, which still prevent a second booking. A fact that is scheduled or unpaid is never dropped.
#pragma once

#include <map>
#include <set>

#include "actors/rules/accounting/drift_dates.hpp"
#include "actors/rules/keys/key_fingerprints.hpp"
#include "messages/accruals.hpp"

namespace tally {

inline constexpr std::size_t facts_open_max = 20'000;     // scheduled or unpaid
inline constexpr std::size_t facts_kept_max = 2'000;      // not counting the open facts
inline constexpr std::size_t fact_holders_max = 200'000;  // in all facts that are kept

struct FactRecord {
  IdempotencyKey key;
  AccountFact fact;
  FactStatus status = FactStatus::scheduled;
  // Set for a scheduled fact only if a fill dated after its effective time arrived before its deadline.
  std::optional<std::vector<FactHolder>> holders{};
  bool accrued = false;  // as in FactAllocated
  bool paid = false;
  Boxed<CostPeriod> period{};  // the source of the holders' weights; its changes count towards fact_holders_max
};
BOOST_DESCRIBE_STRUCT(FactRecord, (), (key, fact, status, holders, accrued, paid, period))

struct ProductFacts {
  std::set<std::uint64_t> numbers;
  std::set<std::pair<Time, std::uint64_t>> scheduled;
  Time newest_booked;  // a fill dated before this is late
  Time newest_under_rules_6{};
};
BOOST_DESCRIBE_STRUCT(ProductFacts, (), (numbers, scheduled, newest_booked, newest_under_rules_6))

struct AccrualKey {
  FactKind kind = FactKind::interest;
  ProductId product;
  std::string currency;
  auto operator<=>(const AccrualKey&) const = default;
};
BOOST_DESCRIBE_STRUCT(AccrualKey, (), (kind, product, currency))

struct OpenAccrual {
  Time from;
  std::map<std::pair<InvestorId, SubscriptionId>, Money> amounts;
};
BOOST_DESCRIBE_STRUCT(OpenAccrual, (), (from, amounts))

// The recent days on which interest or borrow fees could accrue. The size limits are in accrued_days.cpp.
struct AccrualLedger {
  std::map<Time, AccruedDay> days{};             // by end of day
  std::vector<PeriodChange> balances{};          // the sum of all days' changes
  std::map<std::uint64_t, AccrualSpan> spans{};  // by fact
  std::optional<Time> from{};                    // earlier days were accrued too, and are not kept
  std::optional<Time> began{};                   // earlier accruals are corrected only by the broker's posting

  bool has_day_after(Time at) const { return !days.empty() && at < days.rbegin()->first; }
};
BOOST_DESCRIBE_STRUCT(AccrualLedger, (), (days, balances, spans, from, began))

// Key prefix of the fact that takes over the open accruals at the end of a month.
inline constexpr std::string_view month_accrual_prefix = "accrual:";

struct FactRegister {
  std::uint64_t count = 0;
  std::map<std::uint64_t, FactRecord> records;
  std::map<ProductId, ProductFacts> by_product;  // the empty product lists interest and account charges
  std::set<std::uint64_t> open;                  // scheduled or unpaid
  std::uint64_t holder_count = 0;
  KeyFingerprints keys;      // idempotency keys, each with its command's digest
  KeyFingerprints reports;   // digests of reports and identities of facts, each with the fact's number
  KeyFingerprints reversed;  // numbers of reversed facts
  std::map<AccrualKey, OpenAccrual> accruals;
  accounting::DriftDates drift_dates{};
  Time newest_period{};  // latest end of a cost period; an earlier ledger change may restate a fact of any product
  AccrualLedger accrued{};
};
BOOST_DESCRIBE_STRUCT(FactRegister, (),
                      (count, records, by_product, open, holder_count, keys, reports, reversed, accruals, drift_dates,
                       newest_period, accrued))

// Kinds whose allocation is a CashAttributed event.
constexpr bool is_cash_fact(FactKind kind) { return kind <= FactKind::cash_in_lieu || is_holding_income(kind); }
constexpr bool has_share_ratio(FactKind kind) {
  return kind == FactKind::split || kind == FactKind::share_exchange || kind == FactKind::spin_off;
}
constexpr bool is_settlement(FactKind kind) { return kind >= FactKind::expiry && is_position_fact(kind); }
bool ends_product(const AccountFact& fact);

inline constexpr std::int64_t posting_delay_max_ns = 20 * ns_per_day;  // from the end of a month to the broker's posting

bool references_differ(const AccountFact& a, const AccountFact& b);

// The time at which positions determine who receives or pays the fact.
Time holding_time(const AccountFact& fact);

// A digest of all fields. Never zero.
std::uint64_t digest_of(const AccountFact& fact);

// The fact that was booked from exactly this report; none if there is none, or if it was reversed.
std::optional<std::uint64_t> fact_of_report(const FactRegister& facts, std::uint64_t digest);

// The number of a fact that matches `report` but has been dropped from the register.
std::optional<std::uint64_t> dropped_fact(const FactRegister& facts, const AccountFact& report);

// The number of the product's newest fact that is not reversed and satisfies `matches`, or 0.
template <class Matches>
std::uint64_t find_fact(const FactRegister& facts, ProductId product, Matches matches) {
  const auto listed = facts.by_product.find(product);
  if (listed == facts.by_product.end()) return 0;
  for (auto number = listed->second.numbers.rbegin(); number != listed->second.numbers.rend(); ++number)
    if (const FactRecord& record = facts.records.at(*number); record.status != FactStatus::reversed && matches(record))
      return *number;
  return 0;
}

// The number of the recorded fact that `report` repeats, possibly with different amounts, or 0.
std::uint64_t same_fact(const FactRegister& facts, const AccountFact& report);

void record_fact(FactRegister& facts, const FactRecorded& recorded);
void record_allocation(FactRegister& facts, const FactAllocated& allocated);
void record_accrual(FactRegister& facts, const CashAttributed& accrual);

}  // namespace tally
