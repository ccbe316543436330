// The simulated exchange as a broker adapter, for a paper account that can fail over.
//
// It stores nothing, and restores its positions and open orders from the account's journal. If a failed leader never booked a
// fill, that fill is discarded and its order is open again.
#pragma once

#include <mutex>
#include <span>

#include "actors/simulated_exchange/state.hpp"
#include "node/config/profile.hpp"
#include "node/core/worker.hpp"
#include "venues/broker.hpp"

namespace tally {

class SimulatedBroker final : public BrokerAdapter {
 public:
  static constexpr std::int64_t missed_steps_max = 20'000;  // limit on the synthetic bars per product that fill a gap

  explicit SimulatedBroker(const Profile& profile);

  // Matches the open orders against bars from a feed.
  void match(std::span<const BarObserved> bars);

  void start(BrokerDesk& desk) override;
  void stop() override { ticker_.stop(); }
  std::string preview(const OrderCommanded& order) const override;
  std::optional<std::string> place(const OrderCommanded& order) override;
  void cancel(const OrderCancelCommanded& cancel, const DeskOrder& order) override;
  void change(const OrderChangeCommanded& change, const DeskOrder& order) override;
  void ask(const VenueStateRequested& request) override;
  void restore(const JournalExtracted& extract) override;
  HistoryReply history(const BarQuery& query) override;
  QuoteReply quote(ProductId product) override;
  std::vector<BrokerCheck> check() override { return {}; }
  VenueTraits traits() const override { return {.simulated = true}; }
  bool takes_stops() const override { return true; }

 private:
  enum class Phase : std::uint8_t { empty, restored, reconciled };

  template <class Input>
  std::vector<Message> execute(const Input& input);
  void reopen(const DeskOrder& order);
  void generate();
  Time publish_bars_after(Time last_close);
  std::vector<BarObserved> synthetic_step(Time opened_at, std::int64_t length_ns) const;

  const std::vector<ProductDefined> products_;
  const std::string interval_;  // interval of the synthetic bars; empty: none are generated
  BrokerDesk* desk_ = nullptr;
  std::mutex mutex_;  // guards the next two; held while reports are passed to the desk, to keep their order
  SimulatedExchangeState state_;
  Phase phase_ = Phase::empty;
  Time last_published_{}, matched_{};  // the last close that ticker_ published, and the last second that it matched
  Worker ticker_;
};

}  // namespace tally
