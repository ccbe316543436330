// Collects the events of one treasury decision, so that a later step can see the effects of earlier steps.
//
// An entity's own events are applied (folded) to its state only after its decision. A step that depends on them calls state(),
// which copies the state once and applies them to the copy. A single-step decision copies nothing.
#pragma once

#include <functional>

#include "actors/rules/accounting/dated_changes.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/codes.hpp"

namespace tally {

class TreasuryDraft {
 public:
  TreasuryDraft(const TreasuryState& state, const Moment& moment, Out<Treasury::Events>& out)
      : base_(state),
        moment_(moment),
        out_(out),
        sequence_(state.sequence),
        fact_count_(state.facts.count),
        assessment_count_(state.fees.history.count) {}

  // A reference into the result is valid until the next call.
  const TreasuryState& state() {
    if (!pending_updates_.empty() && !copy_) copy_ = base_;
    for (const auto& apply_update : pending_updates_) apply_update(*copy_);
    pending_updates_.clear();
    return copy_ ? *copy_ : base_;
  }
  // A cheap copy of state() without past facts, bookings, assessments and accrued days. Precondition: since the last call to
  // state(), the draft has emitted only daily accruals.
  TreasuryState present_books() const;
  const TreasuryState& base() const { return base_; }  // before this decision
  const Moment& moment() const { return moment_; }
  Time now() const { return moment_.now; }

  template <class E>
  void operator()(E event) {
    out_(event);
    if constexpr (is_one_of<E, events<CashAttributed, PositionsConverted, PositionsSettled>>) {
      assert_sums(event);
      if (event.fact != 0) note(event);
    }
    pending_updates_.emplace_back([emitted = std::move(event)](TreasuryState& folded) { Treasury::evolve(folded, emitted); });
  }
  void alert(Code rule, Severity severity, std::string_view subject, std::string text) {
    out_(AlertTriggered{rule, severity, std::string(subject), std::move(text), now()});
  }
  void set_deadline(std::string name, Time at) {
    (*this)(DeadlineSet{{EntityKind::treasury, moment_.self}, std::move(name), at});
  }

  std::uint64_t next_sequence() { return ++sequence_; }
  std::uint64_t next_fact() { return ++fact_count_; }
  std::uint64_t next_assessment() { return ++assessment_count_; }

  // Set if the events may have made an investor's equity negative.
  bool may_cause_shortfall = false;

  // Saves a ledger event for review() if an earlier booking may depend on it (restatement.cpp). Events emitted through the draft
  // are saved automatically.
  void note(Message event);
  std::vector<Message> late_events;
  // Input to the fee restatement: pairs of changes that move the correction from a broker's posting to the days on which it
  // accrued.
  std::vector<accounting::DatedChange> redated;

  // Restates the bookings that depend on `late_events`, records shortfalls, and clears payouts that are no longer held
  // (treasury.cpp).
  void review();

 private:
  // Asserts that the rows add up to the change in the broker's cash. A transfer between investors must also leave the account's
  // equity and position unchanged.
  template <class MoneyEvent>
  static void assert_sums(const MoneyEvent& event) {
    Money cash, unpaid;
    Quantity position;
    for (const auto& row : event.rows) {
      cash += row.cash + row.residual;
      if constexpr (std::same_as<MoneyEvent, CashAttributed>) unpaid += row.receivable - row.payable;
      if constexpr (std::same_as<MoneyEvent, PositionsConverted>) position += row.after - row.before;
    }
    TALLY_ASSERT(cash == event.broker_cash);
    const bool is_internal =
        is_fee(event.kind) || event.kind == FactKind::write_off || (event.kind == FactKind::cash_in_lieu && event.fact == 0);
    TALLY_ASSERT(!is_internal || (cash == Money{} && unpaid == Money{} && position == Quantity{}));
  }

  const TreasuryState& base_;
  const Moment& moment_;
  Out<Treasury::Events>& out_;
  std::uint64_t sequence_;
  std::uint64_t fact_count_;
  std::uint64_t assessment_count_;
  std::optional<TreasuryState> copy_;
  std::vector<std::function<void(TreasuryState&)>> pending_updates_;
};

}  // namespace tally
