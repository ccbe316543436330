// Dividends that the broker has announced but not yet paid ("posted"). Such a dividend is a receivable or a payable from its
// ex-date on, and the posting replaces the announced terms. A "fact" is the treasury's record of the dividend.
#include "actors/treasury/facts/fact_announcements.hpp"

#include <algorithm>
#include <cstdlib>
#include <tuple>

#include "actors/rules/announced_dividend.hpp"
#include "market/lots/lots.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr std::int64_t announcement_lapse_days = 30;            // after the pay date
constexpr std::int64_t ex_dates_apart_max_ns = 4 * ns_per_day;  // a posting may name only the record date

// The change of the broker's cash that the announcement predicts, before tax.
Money announced_amount(const TreasuryState& state, const FactRecord& record) {
  AccountFact gross = record.fact;
  gross.rate.reset();
  gross.broker_tax.reset();
  return accounting::allocate_cash(gross, *record.holders, false, true, allocation_terms(state, gross)).broker_cash;
}

bool has_announced_rate(const TreasuryState& state, const FactRecord& record, const AccountFact& posting) {
  if (posting.per_unit) return posting.per_unit == record.fact.per_unit;
  return abs(*posting.broker_amount - announced_amount(state, record)) < allocation_terms(state, record.fact).unit;
}

std::optional<Money> posted_rate(const TreasuryState& state, const FactRecord& record, const AccountFact& posting) {
  if (posting.per_unit) return posting.per_unit;
  const Quantity net = accounting::net_position(*record.holders);
  if (has_announced_rate(state, record, posting) || sign(net) * sign(*posting.broker_amount) <= 0) return record.fact.per_unit;
  return prorated(*posting.broker_amount, Quantity::whole(1),
                  underlying_quantity(net, allocation_terms(state, record.fact).multiplier));
}

}  // namespace

bool is_announced_dividend(const AccountFact& fact) {
  return fact.kind == FactKind::dividend && !fact.broker_amount && fact.pay_at &&
         fact.reference.starts_with(announced_dividend_prefix);
}

std::uint64_t dividend_of_announcement(const TreasuryState& state, const AccountFact& announcement) {
  const auto is_revised = [&](const FactRecord& record) { return record.fact.reference == announcement.reference; };
  if (const std::uint64_t number = find_fact(state.facts, announcement.product, is_revised); number != 0) return number;
  // An operator or a broker posting may have booked the dividend first, possibly under its pay date.
  return find_fact(state.facts, announcement.product, [&](const FactRecord& record) {
    const AccountFact& recorded = record.fact;
    if (recorded.kind != FactKind::dividend || recorded.reference.starts_with(announced_dividend_prefix)) return false;
    return std::abs(recorded.effective_at - announcement.effective_at) <= ex_dates_apart_max_ns ||
           (!recorded.pay_at && recorded.effective_at > announcement.effective_at &&
            recorded.effective_at <= *announcement.pay_at + ex_dates_apart_max_ns);
  });
}

std::uint64_t announcement_of_posting(const TreasuryState& state, const AccountFact& posting) {
  const auto listed = state.facts.by_product.find(posting.product);
  if (posting.kind != FactKind::dividend || !posting.broker_amount || listed == state.facts.by_product.end()) return 0;
  std::optional<std::tuple<std::int64_t, bool, std::int64_t, std::uint64_t>> best;
  for (const std::uint64_t number : listed->second.numbers) {
    const FactRecord& record = state.facts.records.at(number);
    const AccountFact& recorded = record.fact;
    if (!is_booked(record) || !is_announced_dividend(recorded) || recorded.currency != posting.currency) continue;
    // A posting without a pay date is dated by its payment.
    const std::int64_t ex_date_distance = posting.pay_at ? std::abs(recorded.effective_at - posting.effective_at) : 0;
    const bool may_pay = posting.pay_at ? ex_date_distance <= ex_dates_apart_max_ns
                                        : !record.paid && recorded.effective_at <= posting.effective_at &&
                                              sign(announced_amount(state, record)) == sign(*posting.broker_amount);
    if (!may_pay) continue;
    const std::tuple rank(ex_date_distance, !has_announced_rate(state, record, posting),
                          std::abs(*recorded.pay_at - posting.pay_at.value_or(posting.effective_at)), number);
    if (!best || rank < *best) best = rank;
  }
  return best ? std::get<3>(*best) : 0;
}

std::optional<FactRefusal> revise_announcement(const TreasuryState& state, FactChange change, const AccountFact& report,
                                               TreasuryDraft& draft) {
  FactRecord& record = change.after;
  AccountFact& fact = record.fact;
  if (!is_announced_dividend(fact)) return std::nullopt;
  if (report.broker_amount) {
    fact.per_unit = posted_rate(state, record, report);
    fact.pay_at = report.pay_at.value_or(report.effective_at);
    fact.broker_amount = report.broker_amount;
    if (report.broker_tax) fact.broker_tax = report.broker_tax;
    record.status = FactStatus::confirmed;
    record.paid = true;
  } else if (report.per_unit == Money{}) {
    record.status = FactStatus::reversed;
  } else {
    fact.per_unit = report.per_unit;
    if (!record.paid) fact.pay_at = report.pay_at;
  }
  return book_change(state, change, draft);
}

void await_dividend_posting(const TreasuryState& state, std::uint64_t number, const DeadlineReached& reached,
                            TreasuryDraft& draft) {
  const FactRecord& record = state.facts.records.at(number);
  const Time lapses_at = *record.fact.pay_at + announcement_lapse_days * ns_per_day;
  FactChange change{number, record, record};
  if (announced_amount(state, record) == Money{}) {
    change.after.paid = true;
  } else if (reached.at < lapses_at) {
    // Check daily, because a late fill may net the position to zero. A node that was down gets a day to fetch the posting.
    return draft.set_deadline(reached.name, draft.now() + ns_per_day);
  } else {
    change.after.status = FactStatus::reversed;
    draft.alert(Code::FACT_NOT_BOOKED, Severity::warning, record.fact.product.text(),
                "The broker has not posted the " + fact_title(record.fact) + " within " +
                    std::to_string(announcement_lapse_days) + " days of its pay date, so fact " + std::to_string(number) +
                    " was reversed. A later posting is still booked.");
  }
  book_change(state, change, draft);
}

}  // namespace tally
