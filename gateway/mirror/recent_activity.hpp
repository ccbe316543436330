// Bounded in-memory index of an account's newest fills, bookings, intents, signals, alerts and actor restarts, updated entry by
// entry. Older rows are available only from the journal.
#pragma once

#include <map>
#include <vector>

#include "gateway/mirror/newest.hpp"
#include "gateway/mirror/rows.hpp"
#include "messages/entry.hpp"
#include "node/views/open_alerts.hpp"

namespace tally {

class RecentActivity {
 public:
  static constexpr std::size_t fills_max = 20'000;
  static constexpr std::size_t bookings_max = 50'000;
  static constexpr std::size_t intents_max = 20'000;
  static constexpr std::size_t signals_max = 5'000;
  static constexpr std::size_t alerts_max = 2'000;
  static constexpr std::size_t restarts_max = 50;  // per entity

  using Place = std::pair<Offset, std::uint32_t>;

  // An entity's version and restart history, as recorded in the journal.
  struct Life {
    std::uint64_t version = 0;  // of its stream
    Offset last_input = 0;
    std::uint64_t restarts = 0;
    std::vector<RestartRow> last;  // restarts, newest last
  };

  void fold(const Entry& entry);

  const Newest<Place, FillRow>& fills() const { return fills_; }
  const Newest<Place, BookingRow>& bookings() const { return bookings_; }
  const AlertGroups& open_alerts() const { return open_alerts_; }
  const Newest<IntentId, IntentRow>& intents() const { return intents_; }
  const Newest<std::pair<IdempotencyKey, ProductId>, SignalRow>& signals() const { return signals_; }
  const Newest<Place, AlertRow>& alerts() const { return alerts_; }
  const std::map<EntityRef, Life>& lives() const { return lives_; }
  const std::map<std::pair<SignalSourceId, std::string>, DecisionRow>& decisions() const {
    return decisions_;
  }  // by strategy and role

 private:
  class Taking;

  Newest<Place, FillRow> fills_{fills_max};
  Newest<Place, BookingRow> bookings_{bookings_max};
  AlertGroups open_alerts_;
  Newest<IntentId, IntentRow> intents_{intents_max};
  Newest<std::pair<IdempotencyKey, ProductId>, SignalRow> signals_{signals_max};
  Newest<Place, AlertRow> alerts_{alerts_max};
  std::map<EntityRef, Life> lives_;
  std::map<std::pair<SignalSourceId, std::string>, DecisionRow> decisions_;
  std::map<SubscriptionId, std::pair<InvestorId, SignalSourceId>> owners_;
};

}  // namespace tally
