// Matches the fee and interest rows of a broker's statement with payments that the account has already booked, so that none is
// booked twice. It matches by reference, by the sum of related rows, and by amount and date.
#include "files/statements/row_matching.hpp"

#include <algorithm>
#include <tuple>

#include "files/statements/row_owners.hpp"

namespace tally {
namespace {

// A cash payment (a "fact") that the account has booked. If a statement row was booked in parts, this is their sum. The currency
// is never empty.
struct BookedRow : RegisteredFact {
  std::vector<std::size_t> facts{};
  bool in_parts = false;
};

std::vector<BookedRow> booked_rows_of(const ComparedBooks& books) {
  std::vector<BookedRow> all;
  std::map<std::string, std::size_t> index_by_reference;
  for (std::size_t i = 0; i < books.facts.size(); ++i) {
    BookedRow one{books.facts[i], {i}};
    if (!is_standalone_cash_kind(one.fact.kind) || one.fact.quantity) continue;
    one.fact.currency = books.currency_of(one.fact);
    if (const std::size_t mark = one.fact.reference.find(row_part_mark); mark != std::string::npos && one.fact.broker_amount) {
      one.in_parts = true;
      one.fact.reference.resize(mark);
      if (const auto [first, is_new] = index_by_reference.try_emplace(one.fact.reference, all.size()); !is_new) {
        BookedRow& sum = all[first->second];
        *sum.fact.broker_amount += *one.fact.broker_amount;
        sum.reversed = sum.reversed || one.reversed;
        sum.facts.push_back(i);
        continue;
      }
    }
    all.push_back(std::move(one));
  }
  return all;
}

// Two facts for different months are never the same, even if they were paid on one day.
bool has_near_date(const AccountFact& ours, const AccountFact& theirs, std::int64_t limit) {
  const bool other_period =
      ours.period_from && theirs.period_from && std::abs(ours.effective_at - theirs.effective_at) > 20 * ns_per_day;
  return !other_period && fact_dates_apart(ours, theirs) < limit;
}

class RowMatcher {
 public:
  RowMatcher(const BrokerStatement& statement, const ComparedBooks& books, std::vector<ComparedFact>& rows,
             std::vector<bool>& matched)
      : statement_(statement), books_(books), rows_(rows), matched_(matched), booked_(booked_rows_of(books)) {
    for (std::size_t i = 0; i < statement.facts.size(); ++i)
      if (is_standalone_cash_kind(rows[i].fact.kind)) unmatched_rows_.push_back(i);
  }

  // Passes run from the strongest evidence to the weakest, so that a weak match never claims another row's fact.
  void match() {
    for (const std::size_t row : unmatched_rows_) match_accruals(rows_[row]);
    for (const bool reversed : {false, true}) {
      matching_reversed_ = reversed;
      std::erase_if(unmatched_rows_, [&](std::size_t row) { return match_by_reference(row, true); });
      for (const bool by_pay_date : {true, false}) match_by_sums(by_pay_date);
      std::erase_if(unmatched_rows_, [&](std::size_t row) { return match_by_reference(row, false); });
      for (const std::int64_t limit : {ns_per_day, fact_dates_apart_max})
        std::erase_if(unmatched_rows_, [&](std::size_t row) { return match_by_amount(row, limit); });
    }
    matching_reversed_ = false;
    for (const std::size_t row : unmatched_rows_) match_other_amounts(row);
  }

 private:
  bool is_unmatched(const BookedRow& booking) const {
    return !matched_[booking.facts.front()] && booking.reversed == matching_reversed_ && booking.fact.broker_amount;
  }

  bool has_same_product_and_currency(const BookedRow& booking, const AccountFact& fact) const {
    return (fact.product.empty() || booking.fact.product.empty() || booking.fact.product == fact.product) &&
           booking.fact.currency == books_.currency_of(fact);
  }

  static bool is_imported(const BookedRow& booking) { return !booking.from_broker && !booking.fact.reference.empty(); }

  // Whether `booking` may be the booking of `fact`. A reversed fact of another kind does not match, because it was reversed for
  // being allocated to the wrong investors.
  bool may_match(const BookedRow& booking, const AccountFact& fact) const {
    const std::string& reference = booking.fact.reference;
    const bool is_another_row = is_imported(booking) && reference != fact.reference &&
                                reference.starts_with(described_row_prefix) == fact.reference.starts_with(described_row_prefix);
    return is_unmatched(booking) && !is_another_row && (!booking.reversed || booking.fact.kind == fact.kind) &&
           has_same_product_and_currency(booking, fact);
  }

  void record_match(const BookedRow& booking, std::size_t index, const std::string& discrepancy = {}) {
    for (const std::size_t fact : booking.facts) matched_[fact] = true;
    ComparedFact& row = rows_[index];
    const std::string name = "fact " + std::to_string(booking.number);
    row.status = booking.reversed      ? FactComparison::reversed
                 : discrepancy.empty() ? FactComparison::booked
                                       : FactComparison::differs;
    row.note = discrepancy.empty() ? "" : name + discrepancy;
    if (row.status == FactComparison::booked && booking.fact.kind != row.fact.kind && !statement_.facts[index].owner_unknown)
      row.note = name + " has it as another kind, which may have other owners";
  }

  // An accrual is the account's own estimate of a charge, without a broker amount. A row that matches one is marked as
  // unconfirmed. Booking the row then replaces the month's accruals.
  void match_accruals(ComparedFact& row) {
    for (const BookedRow& booking : booked_) {
      if (booking.fact.broker_amount || booking.reversed || booking.fact.kind != row.fact.kind ||
          !has_same_product_and_currency(booking, row.fact))
        continue;
      if (row.status == FactComparison::unknown_product || !has_near_date(booking.fact, row.fact, fact_dates_apart_max)) continue;
      matched_[booking.facts.front()] = true;
      row.status = FactComparison::unconfirmed;
    }
  }

  bool match_by_reference(std::size_t row, bool require_equal_amount) {
    const AccountFact& fact = rows_[row].fact;
    for (const BookedRow& booking : booked_) {
      if (booking.fact.reference != fact.reference || !may_match(booking, fact)) continue;
      if (require_equal_amount ? booking.fact.broker_amount != fact.broker_amount : booking.reversed && !booking.in_parts)
        continue;
      record_match(booking, row,
                   require_equal_amount ? "" : " is this row with another amount. If it is wrong, reverse it with `tally undo`");
      if (booking.in_parts && !booking.reversed && abs(*booking.fact.broker_amount) < abs(*fact.broker_amount)) {
        rows_[row].status = FactComparison::missing;
        rows_[row].note = "only a part is booked";
      }
      return true;
    }
    return false;
  }

  void match_by_sums(bool by_pay_date) {
    std::map<std::tuple<std::string, std::string, Time>, std::vector<std::size_t>> groups;
    for (const std::size_t row : unmatched_rows_) {
      const AccountFact& fact = rows_[row].fact;
      groups[{statement_.facts[row].section, fact.currency, by_pay_date ? paid_time_of(fact) : fact.effective_at}].push_back(row);
    }
    for (const auto& [key, group] : groups)
      if (group.size() > 1) match_group_sum(group);
  }

  void match_group_sum(const std::vector<std::size_t>& group) {
    Money sum;
    for (const std::size_t row : group) sum += *rows_[row].fact.broker_amount;
    for (const BookedRow& booking : booked_) {
      const auto fits = [&](std::size_t row) {
        return may_match(booking, rows_[row].fact) && has_near_date(booking.fact, rows_[row].fact, ns_per_day);
      };
      const auto has_same_kind = [&](std::size_t row) { return rows_[row].fact.kind == booking.fact.kind; };
      if (booking.fact.broker_amount != sum || std::ranges::none_of(group, fits)) continue;
      if (booking.reversed && !std::ranges::all_of(group, has_same_kind)) continue;
      for (const std::size_t row : group) {
        record_match(booking, row);
        std::erase(unmatched_rows_, row);
      }
      return;
    }
  }

  bool match_by_amount(std::size_t row, std::int64_t limit) {
    const AccountFact& fact = rows_[row].fact;
    const bool same_day = limit == ns_per_day;
    const BookedRow* best = nullptr;
    const auto rank = [&](const BookedRow& booking) {
      return std::pair(booking.fact.kind != fact.kind, fact_dates_apart(booking.fact, fact));
    };
    for (const BookedRow& booking : booked_) {
      if (booking.fact.broker_amount != fact.broker_amount || !may_match(booking, fact) ||
          !has_near_date(booking.fact, fact, limit))
        continue;
      const bool other_kind = booking.fact.kind != fact.kind && !statement_.facts[row].owner_unknown;
      if (other_kind && (!same_day || booking.fact.kind == FactKind::broker_fee)) continue;
      if (!same_day && is_imported(booking) && booking.fact.reference.starts_with(described_row_prefix)) continue;
      if (best == nullptr || rank(booking) < rank(*best)) best = &booking;
    }
    if (best == nullptr) return false;
    const bool is_certain = same_day || fact.period_from || compared_period(statement_).contains(paid_time_of(best->fact));
    record_match(*best, row, is_certain ? "" : " has this amount on a nearby date. Use a statement that covers both dates");
    return true;
  }

  // An operator or an adapter may have booked the row in parts, or with a wrong amount.
  void match_other_amounts(std::size_t row) {
    const AccountFact& fact = rows_[row].fact;
    if (rows_[row].status == FactComparison::unknown_product) return;
    std::vector<const BookedRow*> parts;
    Money sum;
    for (const BookedRow& booking : booked_) {
      if (booking.fact.kind != fact.kind || !may_match(booking, fact) || (booking.from_broker && !booking.fact.trade.empty()))
        continue;
      const bool is_within = fact.kind != FactKind::account_charge && fact.period_from &&
                             booking.fact.period_from >= fact.period_from && booking.fact.effective_at <= fact.effective_at;
      if (!is_within && !has_near_date(booking.fact, fact, ns_per_day)) continue;
      parts.push_back(&booking);
      sum += *booking.fact.broker_amount;
    }
    for (const BookedRow* part : parts)
      record_match(*part, row, sum == fact.broker_amount ? "" : " has another amount for this date. See `tally fact list`");
  }

  const BrokerStatement& statement_;
  const ComparedBooks& books_;
  std::vector<ComparedFact>& rows_;
  std::vector<bool>& matched_;
  std::vector<BookedRow> booked_;
  std::vector<std::size_t> unmatched_rows_;  // the rows without a match so far
  bool matching_reversed_ = false;           // whether the current pass searches reversed facts
};

}  // namespace

void match_single_rows(const BrokerStatement& statement, const ComparedBooks& books, std::vector<ComparedFact>& rows,
                       std::vector<bool>& matched) {
  RowMatcher(statement, books, rows, matched).match();
}

}  // namespace tally
