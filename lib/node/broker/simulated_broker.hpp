// The simulated exchange as a broker adapter, for a paper account that can fail over.
//
// It stores nothing. It takes its positions and open orders from the first extract of the account's journal, so a fill that a
// lost leader never booked has not happened, and its order is open again.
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
  static constexpr std::int64_t missed_steps_max = 20'000;  // synthetic time steps that are supplied after a gap

  explicit SimulatedBroker(const Profile& profile);

  // Matches the open orders against bars from a feed.
  void match(std::span<const BarObserved> bars);

  void start(BrokerDesk& desk) override;
  void stop() override { ticker_.stop(); }
  std::string preview(const OrderCommanded& order) const override;
  std::optional<std::string> place(const OrderCommanded& order) override;
  void cancel(const OrderCancelCommanded& cancel, const DeskOrder& order) override;
  void change(const OrderChangeCommanded& change, const DeskOrder& order) override;
  void ask(const VenueStateRequested& question) override;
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
  Time show_bars_after(Time shown);
  std::vector<BarObserved> synthetic_step(Time opened_at, std::int64_t length_ns) const;

  const std::vector<ProductDefined> products_;
  const std::string interval_;  // of the synthetic bars; empty: there are none
  BrokerDesk* desk_ = nullptr;
  std::mutex mutex_;  // of the next two; held until the desk has the reports, which keeps their order
  SimulatedExchangeState state_;
  Phase phase_ = Phase::empty;
  Time shown_{}, matched_{};  // by the ticker
  Worker ticker_;
};

}  // namespace tally
