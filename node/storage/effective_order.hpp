// The account's events in the order in which they changed the lots, as if nothing had been booked late.
//
// - A stock split comes before the first position change at or after its effective time, and includes its later corrections.
// - A trade that a restored journal had lost becomes an ordinary fill at its own time, with its fee.
// - Either is left out if it was undone. So is each LotsRestated, which this order makes unnecessary.
//
// All other events keep their order. The rows of a split are right only in their change, `after - before`.
#pragma once

#include "actors/rules/accounting/dated_changes.hpp"
#include "persistence/journal.hpp"

namespace tally {

class EffectiveOrder {
 public:
  using Visit = std::function<void(const Message&)>;

  // Reads the entries up to `end`. Later ones keep their order.
  EffectiveOrder(const Journal& journal, Symbol account, Offset end);

  // Call it with each event of the journal, from the first. It visits the events that belong at this place.
  void take(const Entry& entry, const Message& event, const Visit& visit);

 private:
  using Place = std::uint64_t;  // counts the journal's events, from 1
  struct MovedEvent {
    Message event;
    ProductId product;
    Time at;
    Place booked = 0;
    Place earliest = 0;
  };
  class Search;

  void release(ProductId product, Time until, const Visit& visit);

  std::map<Place, std::optional<std::pair<ProductId, Time>>> removed_;  // with the product and time, if it is moved
  std::map<ProductId, std::vector<MovedEvent>> waiting_;                // oldest first
  accounting::DriftDates drifts_;
  Place place_ = 0;
};

}  // namespace tally
