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
  std::map<std::string, std::size_t> parted;
  for (std::size_t i = 0; i < books.facts.size(); ++i) {
    BookedRow one{books.facts[i], {i}};
    if (!is_single_row(one.fact.kind) || one.fact.quantity) continue;
    one.fact.currency = books.currency_of(one.fact);
    if (const std::size_t mark = one.fact.reference.find(row_part_mark); mark != std::string::npos && one.fact.broker_amount) {
      one.in_parts = true;
      one.fact.reference.resize(mark);
      if (const auto [first, is_new] = parted.try_emplace(one.fact.reference, all.size()); !is_new) {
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
      if (is_single_row(rows[i].fact.kind)) open_.push_back(i);
  }

  // Passes run from the strongest evidence to the weakest, so that a weak match never claims another row's fact.
  void match() {
    for (const std::size_t row : open_) note_accruals(rows_[row]);
    for (const bool reversed : {false, true}) {
      reversed_ = reversed;
      std::erase_if(open_, [&](std::size_t row) { return take_reference(row, true); });
      for (const bool by_pay_date : {true, false}) take_sums(by_pay_date);
      std::erase_if(open_, [&](std::size_t row) { return take_reference(row, false); });
      for (const std::int64_t limit : {ns_per_day, fact_dates_apart_max})
        std::erase_if(open_, [&](std::size_t row) { return take_equal_amount(row, limit); });
    }
    reversed_ = false;
    for (const std::size_t row : open_) take_other_amounts(row);
  }

 private:
  bool is_free(const BookedRow& known) const {
    return !matched_[known.facts.front()] && known.reversed == reversed_ && known.fact.broker_amount;
  }

  bool has_same_subject(const BookedRow& known, const AccountFact& fact) const {
    return (fact.product.empty() || known.fact.product.empty() || known.fact.product == fact.product) &&
           known.fact.currency == books_.currency_of(fact);
  }

  static bool is_imported(const BookedRow& known) { return !known.from_broker && !known.fact.reference.empty(); }

  // Whether `known` may be the booking of `fact`. A reversed fact of another kind does not match, because it was reversed for
  // being allocated to the wrong investors.
  bool may_match(const BookedRow& known, const AccountFact& fact) const {
    const std::string& reference = known.fact.reference;
    const bool is_another_row = is_imported(known) && reference != fact.reference &&
                                reference.starts_with(described_row_prefix) == fact.reference.starts_with(described_row_prefix);
    return is_free(known) && !is_another_row && (!known.reversed || known.fact.kind == fact.kind) &&
           has_same_subject(known, fact);
  }

  void take(const BookedRow& known, std::size_t index, const std::string& doubt = {}) {
    for (const std::size_t fact : known.facts) matched_[fact] = true;
    ComparedFact& row = rows_[index];
    const std::string name = "fact " + std::to_string(known.number);
    row.status = known.reversed ? FactComparison::reversed : doubt.empty() ? FactComparison::booked : FactComparison::differs;
    row.note = doubt.empty() ? "" : name + doubt;
    if (row.status == FactComparison::booked && known.fact.kind != row.fact.kind && !statement_.facts[index].owner_unknown)
      row.note = name + " has it as another kind, which may have other owners";
  }

  // The treasury replaces a month's accruals by the broker's postings.
  void note_accruals(ComparedFact& row) {
    for (const BookedRow& known : booked_) {
      if (known.fact.broker_amount || known.reversed || known.fact.kind != row.fact.kind || !has_same_subject(known, row.fact))
        continue;
      if (row.status == FactComparison::unknown_product || !has_near_date(known.fact, row.fact, fact_dates_apart_max)) continue;
      matched_[known.facts.front()] = true;
      row.status = FactComparison::unconfirmed;
    }
  }

  bool take_reference(std::size_t row, bool equal) {
    const AccountFact& fact = rows_[row].fact;
    for (const BookedRow& known : booked_) {
      if (known.fact.reference != fact.reference || !may_match(known, fact)) continue;
      if (equal ? known.fact.broker_amount != fact.broker_amount : known.reversed && !known.in_parts) continue;
      take(known, row, equal ? "" : " is this row with another amount. If it is wrong, reverse it with `tally undo`");
      if (known.in_parts && !known.reversed && abs(*known.fact.broker_amount) < abs(*fact.broker_amount)) {
        rows_[row].status = FactComparison::missing;
        rows_[row].note = "only a part is booked";
      }
      return true;
    }
    return false;
  }

  void take_sums(bool by_pay_date) {
    std::map<std::tuple<std::string, std::string, Time>, std::vector<std::size_t>> groups;
    for (const std::size_t row : open_) {
      const AccountFact& fact = rows_[row].fact;
      groups[{statement_.facts[row].section, fact.currency, by_pay_date ? paid_time_of(fact) : fact.effective_at}].push_back(row);
    }
    for (const auto& [key, group] : groups)
      if (group.size() > 1) take_sum(group);
  }

  void take_sum(const std::vector<std::size_t>& group) {
    Money sum;
    for (const std::size_t row : group) sum += *rows_[row].fact.broker_amount;
    for (const BookedRow& known : booked_) {
      const auto fits = [&](std::size_t row) {
        return may_match(known, rows_[row].fact) && has_near_date(known.fact, rows_[row].fact, ns_per_day);
      };
      const auto has_its_kind = [&](std::size_t row) { return rows_[row].fact.kind == known.fact.kind; };
      if (known.fact.broker_amount != sum || std::ranges::none_of(group, fits)) continue;
      if (known.reversed && !std::ranges::all_of(group, has_its_kind)) continue;
      for (const std::size_t row : group) {
        take(known, row);
        std::erase(open_, row);
      }
      return;
    }
  }

  bool take_equal_amount(std::size_t row, std::int64_t limit) {
    const AccountFact& fact = rows_[row].fact;
    const bool same_day = limit == ns_per_day;
    const BookedRow* best = nullptr;
    const auto rank = [&](const BookedRow& known) {
      return std::pair(known.fact.kind != fact.kind, fact_dates_apart(known.fact, fact));
    };
    for (const BookedRow& known : booked_) {
      if (known.fact.broker_amount != fact.broker_amount || !may_match(known, fact) || !has_near_date(known.fact, fact, limit))
        continue;
      const bool other_kind = known.fact.kind != fact.kind && !statement_.facts[row].owner_unknown;
      if (other_kind && (!same_day || known.fact.kind == FactKind::broker_fee)) continue;
      if (!same_day && is_imported(known) && known.fact.reference.starts_with(described_row_prefix)) continue;
      if (best == nullptr || rank(known) < rank(*best)) best = &known;
    }
    if (best == nullptr) return false;
    const bool is_covered = same_day || fact.period_from || compared_period(statement_).contains(paid_time_of(best->fact));
    take(*best, row, is_covered ? "" : " has this amount on a nearby date. Use a statement that covers both dates");
    return true;
  }

  // An operator or an adapter may have booked the row in parts, or with a wrong amount.
  void take_other_amounts(std::size_t row) {
    const AccountFact& fact = rows_[row].fact;
    if (rows_[row].status == FactComparison::unknown_product) return;
    std::vector<const BookedRow*> parts;
    Money sum;
    for (const BookedRow& known : booked_) {
      if (known.fact.kind != fact.kind || !may_match(known, fact) || (known.from_broker && !known.fact.trade.empty())) continue;
      const bool is_within = fact.kind != FactKind::account_charge && fact.period_from &&
                             known.fact.period_from >= fact.period_from && known.fact.effective_at <= fact.effective_at;
      if (!is_within && !has_near_date(known.fact, fact, ns_per_day)) continue;
      parts.push_back(&known);
      sum += *known.fact.broker_amount;
    }
    for (const BookedRow* part : parts)
      take(*part, row, sum == fact.broker_amount ? "" : " has another amount for this date. See `tally fact list`");
  }

  const BrokerStatement& statement_;
  const ComparedBooks& books_;
  std::vector<ComparedFact>& rows_;
  std::vector<bool>& matched_;
  std::vector<BookedRow> booked_;
  std::vector<std::size_t> open_;  // the rows without a match so far
  bool reversed_ = false;          // whether the current pass searches reversed facts
};

}  // namespace

void match_single_rows(const BrokerStatement& statement, const ComparedBooks& books, std::vector<ComparedFact>& rows,
                       std::vector<bool>& matched) {
  RowMatcher(statement, books, rows, matched).match();
}

}  // namespace tally
