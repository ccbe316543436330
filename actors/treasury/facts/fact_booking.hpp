// Turns a change to the record of a fact (a corporate action or non-trade payment) into ledger events.
//
// A record determines everything that its fact has booked. An accrual, a payment, a confirmation, a late fill and a reversal are
// therefore one operation: booking the difference between the record before and the record after.
#pragma once

#include "actors/treasury/draft.hpp"
#include "actors/treasury/facts/fact_validation.hpp"

namespace tally {

struct FactChange {
  std::uint64_t number = 0;          // 0: a new fact
  std::optional<FactRecord> before;  // none: a new fact
  FactRecord after;
  IdempotencyKey key{};  // the command's key; empty if no command caused the change
  OperatorId by{};
  std::uint64_t digest = 0;
  bool denies_mismatch = false;  // if false, an unexplained amount becomes a drift instead of a denial
};

bool is_booked(const FactRecord& record);

// Whether the record is allocated by the positions at one instant.
bool follows_positions(const FactRecord& record);

// Emits all events of the change, or none if it is refused. `state` is the draft's state.
std::optional<FactRefusal> book_change(const TreasuryState& state, const FactChange& change, TreasuryDraft& draft);

// Completes a valid record whose effective time has come, and books it.
std::optional<FactRefusal> book_due_fact(const TreasuryState& state, FactChange change, TreasuryDraft& draft);

// Charges a fee that the broker took in a third asset to the rows of its fill.
void book_fee_asset(const FillSplit& fill, std::vector<FactHolder> owners, TreasuryDraft& draft);

// Books a remainder that reconciliation found. If it has no owner, it becomes a drift (remainder_booking.cpp).
void book_remainder(const Remainder& remainder, TreasuryDraft& draft);

// Moves the open accruals of interest or a borrow fee into the record.
void move_accruals_to_record(const OpenAccrual& accrual, FactRecord& record);

// Emit the events of a position conversion or settlement (position_events.cpp).
void emit_positions(const TreasuryState& state, std::uint64_t number, const AccountFact& fact,
                    const accounting::PositionAllocation& allocation, TreasuryDraft& draft);
void emit_position_correction(const TreasuryState& state, std::uint64_t number, const AccountFact& fact,
                              const accounting::PositionAllocation& before, const accounting::PositionAllocation& after,
                              TreasuryDraft& draft);
void emit_fee_asset_sale(const TreasuryState& state, std::uint64_t number, const AccountFact& fact, TreasuryDraft& draft);

// Does nothing if there are no rows.
void emit_cash(const TreasuryState& state, std::uint64_t number, const AccountFact& fact, std::vector<CashRow> rows,
               TreasuryDraft& draft);

// Deadline names. Deadlines with the same time fire in name order.
namespace treasury_deadline {
inline constexpr std::string_view day_end = "day";
inline constexpr std::string_view expiry = "expiry:";
inline constexpr std::string_view fact = "fact:";  // followed by a priority digit, ':' and the fact's number
inline constexpr std::string_view warning = "warning:";
}  // namespace treasury_deadline

}  // namespace tally
