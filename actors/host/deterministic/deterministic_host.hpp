// One shard on one thread with direct calls and virtual time: backtests, verification, simulation and tests.
//
// Law: given the same inputs at the same positions it appends the same entries as the live host, apart from
// recorded_at and term.
#pragma once

#include <array>
#include <functional>
#include <string>

#include "actors/host/shard/by_symbol.hpp"
#include "actors/host/shard/price_watches.hpp"
#include "actors/host/shard/replayer.hpp"

namespace tally {

// A host between two inputs: what its core remembers, and its entities.
struct HostState {
  struct Entity {
    EntityRef entity;
    std::int64_t reducer_version = 0;
    std::uint64_t sequence = 0;
    std::string state;  // as stored bytes
  };
  std::int64_t version = core_version;
  ShardState core;
  std::vector<Entity> entities;
};
BOOST_DESCRIBE_STRUCT(HostState::Entity, (), (entity, reducer_version, sequence, state))
BOOST_DESCRIBE_STRUCT(HostState, (), (version, core, entities))

class DeterministicHost {
 public:
  // Where entries go. The entry is reused after the call returns: copy or encode what must stay.
  using Append = std::function<void(const Entry&)>;
  // Asked before each try of an entity on an entry, attempts counted from 1: an injected failure's cause, or empty.
  using Fault = std::function<std::string(const EntityRef&, Offset, std::uint32_t attempt)>;

  static constexpr std::uint32_t attempts_max = 3;

  // `journal` holds what was appended; it is needed to rebuild entities. Where it is null, what an entity throws is
  // thrown on.
  DeterministicHost(const Program& program, Symbol shard, Append append, const Journal* journal = nullptr)
      : program_(program), core_(shard), routing_(program.routing(shard)), append_(std::move(append)), journal_(journal) {}

  DeterministicHost(const DeterministicHost&) = delete;
  DeterministicHost& operator=(const DeterministicHost&) = delete;

  // Runs one outside input and its whole cascade. Returns the input's offset. The messages are moved from.
  Offset submit(std::span<Message> messages, Time now, std::string_view producer = {});
  Offset submit(std::vector<Message> messages, Time now, std::string_view producer = {}) {
    return submit(std::span(messages), now, producer);
  }
  Offset submit(Message message, Time now, std::string_view producer = {}) {
    return submit(std::span(&message, 1), now, producer);
  }

  // Fires every deadline up to `now`, in order, each as an input at its own time.
  void advance(Time now);

  // Takes a cascade as it was recorded, from its input to its last entry: all of it is folded, nothing is decided.
  void follow(std::span<const EntryPtr> cascade);

  // From here on entities are told of prices that they wait for: reached() is their next input, to be submitted until it is empty.
  void watch_prices(PriceWatches::Newest newest = nullptr);
  // Calls `watch` instead of AnyCell::watch for the entities of one kind.
  using Watch = std::function<bool(const AnyCell&, PriceWatch&)>;
  void replace_watches(EntityKind kind, Watch watch) { replaced_watch_ = {kind, std::move(watch)}; }
  std::vector<Message> reached();
  // As of now. Wants watch_prices().
  PriceWatches& watches() {
    if (!changed_.empty()) set_watches(false);
    return *watches_;
  }
  // Who waits for other prices now than before was asked at the present ones elsewhere: he is asked again with the next ones.
  void watches_were_asked();

  // Goes on where the journal ends: replays it, then runs the step that was open.
  void recover();

  // Where it stands, and going on from where another one stood. know() throws StoredError where this program's entities are others.
  HostState known();
  void know(const HostState& state);

  void on_fault(Fault fault) { fault_ = std::move(fault); }

  const ShardCore& core() const { return core_; }
  void turn_back(Time now, Time due) { core_.turn_back(now, due); }  // see ShardCore

  AnyCell& cell(const EntityRef& entity) {
    AnyCell* const held = slot(entity).get();
    return held ? *held : add_cell(entity);
  }
  template <class E>
  const typename E::State& state(std::string_view key) {
    return cell({E::kind, Symbol(key)}).template state_of<E>();
  }
  template <class Visit>
  void for_each_cell(Visit visit) {
    for (auto& kind : cells_)
      for (auto& held : kind)
        if (held) visit(*held);
  }

 private:
  Replayer replayer();
  Offset run_input(Time now);
  void run_cascade();
  When when() const { return {current_->at, core_.state().resumed_at}; }
  void run_step();
  void run_step_with_stopped();
  void run_task(const Task& task, const When& moment);
  void run_resumed(const EntityRef& entity, std::vector<Offset> waiting);
  void retry(const EntityRef& entity, const std::vector<Offset>& entries, std::uint32_t attempt, std::string cause);
  void fail_if_asked(const EntityRef& entity, Offset offset, std::uint32_t attempt) const;
  void take(const EntityRef& entity, Offset offset, bool decides);
  std::unique_ptr<AnyCell>& slot(const EntityRef& entity) { return cells_.at(static_cast<std::size_t>(entity.kind))[entity.key]; }
  AnyCell& add_cell(const EntityRef& entity);
  void note_watch(AnyCell& cell);
  void set_watches(bool were_asked);

  const Program& program_;
  ShardCore core_;
  std::unique_ptr<Routing> routing_;
  Append append_;
  const Journal* journal_;
  std::unique_ptr<Replayer> follower_;     // of what is only folded
  Fault fault_;
  Plan plan_;
  std::vector<Delivery> deliveries_;
  std::array<Entry, 2> entries_;           // which take turns
  Entry* current_ = &entries_[0];          // being taken
  Entry* next_ = &entries_[1];             // its step's outputs
  std::array<BySymbol<std::unique_ptr<AnyCell>>, 16> cells_;  // by kind
  std::optional<PriceWatches> watches_;    // from the first price on
  std::vector<EntityRef> changed_;         // may wait for other prices than watches_ knows
  std::pair<EntityKind, Watch> replaced_watch_{EntityKind::none, nullptr};
};

}  // namespace tally
