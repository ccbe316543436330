#include "actors/treasury/draft.hpp"

namespace tally {
namespace {

template <class Part>
void copy_without_history(const Part& from, Part& to) {
  using Histories = events<decltype(FactRegister::records), decltype(FactRegister::by_product), decltype(AccrualLedger::days),
                           decltype(AccrualLedger::spans), decltype(FeeHistory::kept), decltype(BookingRegister::kept),
                           decltype(BookingRegister::serials)>;
  if constexpr (is_one_of<Part, events<TreasuryState, FactRegister, AccrualLedger, FeeRegister, FeeHistory, BookingRegister>>)
    boost::mp11::mp_for_each<boost::describe::describe_members<Part, boost::describe::mod_public>>(
        [&](auto member) { copy_without_history(from.*member.pointer, to.*member.pointer); });
  else if constexpr (!is_one_of<Part, Histories>)
    to = from;
}

}  // namespace

// A cheap copy of the treasury's state in the middle of a decision. It includes the events emitted so far, but not the history of
// past bookings.
TreasuryState TreasuryDraft::present_books() const {
  TreasuryState books;
  copy_without_history(copy_ ? *copy_ : base_, books);
  for (const auto& apply_update : pending_updates_) apply_update(books);
  return books;
}

}  // namespace tally
