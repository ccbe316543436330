// A node for the account simulation, which runs the account's real entities (its state machines) on the deterministic host with a
// journal in memory. Like a real node, it validates commands, records current prices with each input, wakes the entities that
// watch prices, and fires deadlines.
#pragma once

#include <memory>
#include <utility>

#include "actors/host/deterministic/deterministic_host.hpp"
#include "app/gateway/mirror/account_mirror.hpp"
#include "node/account/admission/subscription_names.hpp"
#include "node/core/market_view.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/system/account_simulation/scenario.hpp"

namespace tally::account_simulation {

class SimulatedNode {
 public:
  static constexpr std::string_view injected_failure = "injected failure";

  explicit SimulatedNode(const Time& clock, const Universe& names = universe());

  // Fills in the fields that a node's command queue adds, and turns a broker's report of a trade revision, corporate action or
  // payment into a command. Returns false if the node refuses the input.
  bool admit_input(Message& input);
  // Processes the input and all events that follow from it, and then everything that falls due at the same moment.
  void submit(Message input);
  void publish_price(ProductId product, Price price, BookState book);
  // From now on, the prices of entry orders are capped as at a broker whose quotes have this status.
  void set_quote_status(QuoteStatus status) { quote_status_ = status; }
  void run_due_inputs();
  // Throws the first violation that an entity's state has shown after an input. Call it once the new events are logged.
  void report_state_violation() const {
    if (state_violation_) throw Violation(*state_violation_);
  }
  std::optional<Deadline> next_deadline() const { return host_->core().next_deadline(); }

  // Replaces the host with one that recovers from the journal, and checks that it has the same state.
  void restart(bool from_new_snapshot);
  // The node crashes after this many more journal entries, even in the middle of an input, and recovers from the journal. An
  // injected failure postpones the crash. If consume_crash_flag() returns true, the caller must submit ShardStarted.
  void crash_after(std::int64_t entries) { entries_until_crash_ = entries; }
  void cancel_crash() { entries_until_crash_ = {}; }
  bool consume_crash_flag() { return std::exchange(has_crashed_, false); }
  // Starts with a clock that is ahead. Its timers fire until the broker corrects it.
  void start_with_wrong_clock(std::int64_t ahead_ns);
  // The entity throws this many times on its next input. Three failures stop it.
  void inject_failure(const EntityRef& entity, std::uint32_t times);
  void end_injected_failure();
  const auto& stopped() const { return host_->core().state().stopped; }

  template <class E>
  const typename E::State& state(Symbol key) {
    return host_->cell({E::kind, key}).template state_of<E>();
  }
  // Whether any netting book has an open intent.
  bool has_open_intents();

  std::vector<MarkCaptured> marks() const { return market_.marks(); }
  const MemoryJournal& journal() const { return journal_; }
  // The read model, brought up to the journal's end. Admission and the checks share it, so that the journal is folded once.
  AccountMirror& mirror();
  HostState snapshot() { return host_->known(); }
  Symbol shard() const { return universe().account.symbol(); }

 private:
  std::unique_ptr<DeterministicHost> make_host();
  void recover();
  void check_states();
  void submit_with_prices(Message input);
  void append_quote(ProductId product, std::vector<Message>& messages) const;

  const Time& clock_;
  const Universe& universe_;
  MemoryJournal journal_;
  MarketView market_;
  std::optional<QuoteStatus> quote_status_;
  SubscriptionNames names_;
  std::optional<std::int64_t> entries_until_crash_;
  bool may_crash_ = false;  // during the present input
  bool has_crashed_ = false;
  bool has_injected_failure_ = false;
  bool has_lost_input_ = false;  // an operator has quarantined one
  std::optional<Violation> state_violation_;
  std::unique_ptr<DeterministicHost> host_;
  AccountMirror mirror_{journal_, shard()};
};

}  // namespace tally::account_simulation
