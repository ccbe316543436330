// The register of facts (corporate actions and non-trade payments). It records them, recognizes a repeated report of the same
// fact, and drops old records.
#include "actors/treasury/facts/fact_register.hpp"

#include <algorithm>
#include <cstdlib>

#include "actors/rules/epoch.hpp"

namespace tally {
namespace {

constexpr std::int64_t payment_delay_max_ns = 3 * ns_per_day;  // from a pay date to the broker's payment
constexpr std::int64_t split_dating_max_ns = 7 * ns_per_day;   // two reports of one split may give different dates

// Several facts of these kinds may share a product and a day, so their amounts identify them too.
bool is_repeatable(const AccountFact& fact) {
  return fact.kind == FactKind::withholding_tax || fact.kind == FactKind::account_charge || fact.kind == FactKind::broker_fee ||
         fact.kind == FactKind::interest || fact.kind == FactKind::borrow_fee || is_holding_income(fact.kind) ||
         fact.quantity.has_value();
}

template <class Value>
std::string text_or_dash(const std::optional<Value>& value) {
  return value ? std::string(value->text()) + ' ' : "- ";
}

std::string text_or_dash(const std::optional<Time>& time) { return time ? std::to_string(time->ns) + ' ' : "- "; }

std::string subject_text(const AccountFact& fact) {
  return std::to_string(static_cast<int>(fact.kind)) + ' ' + std::string(fact.product.text()) + ' ' + fact.currency + ' ';
}

// A fee in a third asset is identified by its quantity, because its value depends on the mark.
std::string amounts_text(const AccountFact& fact) {
  return (fact.quantity ? text_or_dash(fact.quantity) : text_or_dash(fact.broker_amount)) + text_or_dash(fact.investor) +
         std::string(fact.trade.text());
}

// Some venues pay funding hourly or more often. For all other kinds, data sources agree on the date but not on the time zone.
std::int64_t time_tolerance_ns(FactKind kind) {
  return kind == FactKind::funding ? 120 * ns_per_s : ns_per_day / 2 + 2 * 3'600 * ns_per_s;
}

std::uint64_t identity_of(const AccountFact& fact) {
  const std::int64_t step = fact.kind == FactKind::funding ? 60 * ns_per_s : ns_per_day;
  return fingerprint_of(subject_text(fact) + std::to_string((fact.effective_at.ns + step / 2) / step) + ' ' +
                        (is_repeatable(fact) ? amounts_text(fact) : ""));
}

// Fingerprints cannot be removed, so a report whose fact was reversed is stored again under the next value (linear probing).
std::pair<std::uint64_t, std::optional<std::uint64_t>> look_up_report(const FactRegister& facts, std::uint64_t fingerprint) {
  for (;; ++fingerprint) {
    const auto number = facts.reports.find(fingerprint);
    if (!number || !facts.reversed.find(*number)) return {fingerprint, number};
  }
}

void remember_report(FactRegister& facts, std::uint64_t fingerprint, std::uint64_t number) {
  if (const auto [free_fingerprint, existing] = look_up_report(facts, fingerprint); !existing)
    facts.reports.add(free_fingerprint, static_cast<std::uint32_t>(number));
}

bool is_posting_of(const FactRecord& record, const AccountFact& report) {
  const std::int64_t delay = report.effective_at - record.fact.effective_at;
  const bool covers = !report.period_from || *report.period_from + ns_per_day <= record.fact.effective_at;
  return record.accrued && !record.fact.broker_amount && covers && delay >= -2 * ns_per_day && delay <= posting_delay_max_ns;
}

bool terms_differ(const AccountFact& a, const AccountFact& b) {
  const auto differ = [&](auto field) { return a.*field && b.*field && a.*field != b.*field; };
  return differ(&AccountFact::per_unit) || Int128{a.new_shares} * b.old_shares != Int128{b.new_shares} * a.old_shares ||
         (a.kind == FactKind::funding && (differ(&AccountFact::rate) || differ(&AccountFact::broker_amount)));
}

// A broker may report a dividend only by the day on which it arrived.
bool is_payment_of(const AccountFact& announced, const AccountFact& paid) {
  return announced.kind != FactKind::funding && announced.pay_at && paid.broker_amount &&
         std::abs(*announced.pay_at - paid.pay_at.value_or(paid.effective_at)) <= payment_delay_max_ns;
}

bool is_same_fact(const FactRecord& record, const AccountFact& report) {
  const AccountFact& recorded = record.fact;
  if (ends_product(recorded) && ends_product(report)) return true;
  if (recorded.kind != report.kind || recorded.currency != report.currency) return false;
  const std::int64_t tolerance = time_tolerance_ns(recorded.kind),
                     distance = std::abs(recorded.effective_at - report.effective_at);
  if (record.accrued)
    return is_posting_of(record, report) || (recorded.broker_amount == report.broker_amount && distance <= posting_delay_max_ns);
  if (is_repeatable(recorded) || is_repeatable(report))
    return distance <= tolerance && amounts_text(recorded) == amounts_text(report) && !references_differ(recorded, report);
  // A report with different terms is a separate fact, such as a special dividend. The exceptions are a report with the same time,
  // and one that brings the broker's amount that is still awaited.
  const bool contradicts = distance == 0 || (report.broker_amount && !recorded.broker_amount);
  if (terms_differ(recorded, report) && (!contradicts || references_differ(recorded, report))) return false;
  if (has_share_ratio(recorded.kind)) return recorded.into == report.into && distance <= split_dating_max_ns;
  return distance <= tolerance || is_payment_of(recorded, report) || is_payment_of(report, recorded);
}

std::size_t holder_count_of(const FactRecord& record) { return record.holders ? record.holders->size() : 0; }

// Dividends are dropped last, because their tax may be corrected months later. The newest fact is never dropped.
void drop_old_facts(FactRegister& facts) {
  const auto is_full = [&] {
    return facts.records.size() - facts.open.size() > facts_kept_max || facts.holder_count > fact_holders_max;
  };
  for (const bool drops_dividends : {false, true}) {
    for (auto record = facts.records.begin(); is_full() && record->first + facts_kept_max / 100 <= facts.count;) {
      const auto& [number, kept] = *record;
      if (facts.open.contains(number) || (kept.fact.kind == FactKind::dividend && !drops_dividends)) {
        ++record;
        continue;
      }
      facts.holder_count -= holder_count_of(kept) + (kept.period ? kept.period->changes.size() : 0);
      facts.by_product[kept.fact.product].numbers.erase(number);
      record = facts.records.erase(record);
    }
  }
}

}  // namespace

bool references_differ(const AccountFact& a, const AccountFact& b) {
  return !a.reference.empty() && !b.reference.empty() && a.reference != b.reference;
}

bool ends_product(const AccountFact& fact) {
  return !fact.quantity && (is_settlement(fact.kind) || fact.kind == FactKind::share_exchange || fact.kind == FactKind::exercise);
}

Time holding_time(const AccountFact& fact) {
  return fact.kind == FactKind::withholding_tax ? fact.period_from.value_or(fact.effective_at) : fact.effective_at;
}

std::uint64_t digest_of(const AccountFact& fact) {
  const std::string text = subject_text(fact) + std::to_string(fact.effective_at.ns) + ' ' + text_or_dash(fact.pay_at) +
                           text_or_dash(fact.period_from) + text_or_dash(fact.per_unit) + (fact.per_old_share ? "old " : "new ") +
                           text_or_dash(fact.rate) + text_or_dash(fact.price) + std::to_string(fact.new_shares) + ':' +
                           std::to_string(fact.old_shares) + ' ' + std::string(fact.into.text()) + ' ' + fact.symbol + ' ' +
                           text_or_dash(fact.broker_amount) + text_or_dash(fact.broker_tax) + text_or_dash(fact.broker_fee) +
                           text_or_dash(fact.broker_position) + amounts_text(fact) + ' ' + fact.reference;
  return fingerprint_of(text) | 1U;
}

std::optional<std::uint64_t> fact_of_report(const FactRegister& facts, std::uint64_t digest) {
  return look_up_report(facts, digest).second;
}

std::optional<std::uint64_t> dropped_fact(const FactRegister& facts, const AccountFact& report) {
  const auto number = look_up_report(facts, identity_of(report)).second;
  return number && !facts.records.contains(*number) ? number : std::nullopt;
}

std::uint64_t same_fact(const FactRegister& facts, const AccountFact& report) {
  const std::uint64_t same_terms = find_fact(facts, report.product, [&](const FactRecord& record) {
    return !terms_differ(record.fact, report) && is_same_fact(record, report);
  });
  if (same_terms != 0) return same_terms;
  return find_fact(facts, report.product, [&](const FactRecord& record) { return is_same_fact(record, report); });
}

void record_fact(FactRegister& facts, const FactRecorded& recorded) {
  const std::uint64_t number = recorded.number;
  const AccountFact& fact = *recorded.fact;
  facts.count = std::max(facts.count, number);
  FactRecord& record = facts.records.try_emplace(number, FactRecord{recorded.key, fact}).first->second;
  ProductFacts& listed = facts.by_product[fact.product];
  listed.numbers.insert(number);
  listed.scheduled.erase({record.fact.effective_at, number});
  record.fact = fact;
  record.status = recorded.status;
  if (recorded.digest != 0) facts.keys.add(fingerprint_of(recorded.key.text()), static_cast<std::uint32_t>(recorded.digest));
  if (recorded.status == FactStatus::reversed) {
    facts.reversed.add(number, 0);
    facts.open.erase(number);
    facts.newest_period = {};
    for (const auto& [other, kept] : facts.records)
      if (kept.period && kept.status != FactStatus::reversed)
        facts.newest_period = std::max(facts.newest_period, kept.period->to);
    return drop_old_facts(facts);
  }
  if (recorded.digest != 0) remember_report(facts, recorded.digest, number);
  remember_report(facts, identity_of(fact), number);
  if (!record.paid) facts.open.insert(number);
  if (recorded.status == FactStatus::scheduled)
    listed.scheduled.emplace(fact.effective_at, number);
  else
    listed.newest_booked = newest_of(listed.newest_booked, holding_time(fact));
}

void record_allocation(FactRegister& facts, const FactAllocated& allocated) {
  const auto found = facts.records.find(allocated.fact);
  if (found == facts.records.end()) return;
  FactRecord& record = found->second;
  const bool takes_all = !facts.accrued.began || (record.key.text().starts_with(month_accrual_prefix) && !record.holders);
  if (allocated.accrued && !record.accrued && takes_all)
    facts.accruals.erase({record.fact.kind, record.fact.product, record.fact.currency});
  if (allocated.holders) {
    facts.holder_count += allocated.holders->size() - holder_count_of(record);
    record.holders = allocated.holders;
  }
  record.accrued = allocated.accrued;
  record.paid = allocated.paid;
  if (allocated.paid) facts.open.erase(allocated.fact);
  drop_old_facts(facts);
}

void record_accrual(FactRegister& facts, const CashAttributed& accrual) {
  const AccrualKey key{accrual.kind, accrual.product, accrual.currency};
  OpenAccrual& open = facts.accruals.try_emplace(key, OpenAccrual{accrual.effective_at + -ns_per_day, {}}).first->second;
  for (const CashRow& row : accrual.rows) open.amounts[{row.investor, row.subscription}] += row.amount();
  const auto is_zero = [](const auto& holder_amount) { return holder_amount.second == Money{}; };
  if (facts.accrued.began && std::ranges::all_of(open.amounts, is_zero)) facts.accruals.erase(key);
}

}  // namespace tally
