// The skeleton that every entity follows, and the typed cell that runs one.
//
// An entity is a struct with
//   static constexpr EntityKind kind;            its number and name
//   static constexpr int reducer_version;        raised when evolve changes meaning
//   using Inputs = inputs<...>;                  what may be routed to it (closed list)
//   using Events = events<...>;                  what it may decide (closed list; disjoint from Inputs)
//   struct State;                                described with Boost.Describe, so it can be stored and inspected
//   static void decide(const State&, const Input&, const Moment&, Out<Events>&);   one overload a deciding input
//   static void decide(const State&, const Input&, Row, const Moment&, Out<Events>&);  where its route names a row
//   static void evolve(State&, const Event&);                  one overload an event of its own
//   static void evolve(State&, const Input&[, Row]);           one overload an input that it folds
//   static void conclude(const State&, const Moment&, Out<Events>&);   optional: once after all inputs of an entry
//   static void follow_up(const State&, const Moment&, Out<Events>&);  optional: after an entry in which it decided, until it
//                                                                      emits nothing. Unlike conclude, it lets folds stay cheap
//   static void watches(const State&, PriceWatch&);            optional: the prices that it waits for (price_watch.hpp)
//
// Laws: decide sees its state, one journaled input and its moment, nothing else; evolve records and never judges.
// All inputs of an entry are evolved first, in order; then each is decided and its events evolved. A replay of the
// entity's stream therefore meets the same calls of evolve in the same order.
#pragma once

#include <array>
#include <boost/mp11/algorithm.hpp>
#include <concepts>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "messages/assert.hpp"
#include "messages/entry.hpp"

namespace tally {

template <class... Ts>
struct inputs {};
template <class... Ts>
struct events {};

template <class T, class List>
inline constexpr bool is_one_of = false;
template <class T, template <class...> class List, class... Ts>
inline constexpr bool is_one_of<T, List<Ts...>> = (std::same_as<T, Ts> || ...);

template <class M, class Visit>
void visit_as(const Message& message, Visit& visit) {
  visit(*static_cast<const M*>(message.address()));
}

// Calls `visit` with the message if its type is one of `Ts`. Unlike visit_message, it compiles nothing for the other types.
template <template <class...> class List, class... Ts, class Visit>
void visit_one_of(List<Ts...>, const Message& body, Visit visit) {
  using Call = void (*)(const Message&, Visit&);
  static constexpr auto calls = [] {
    std::array<Call, std::variant_size_v<AnyMessage>> table{};
    ((table[alternative_of<Ts>] = visit_as<Ts, Visit>), ...);
    return table;
  }();
  if (const Call call = calls[body.index()]) call(body, visit);
}

// When and to whom. `now` is the moment of the cascade, not of the step.
struct Moment {
  Time now;
  Symbol self;     // the entity's own key
  Time since{};    // when the input came in: earlier than `now` where it waited for a stopped entity
  Time resumed{};  // when an entity of the shard was last resumed: what came before may have waited; ns 0: never
};

// The same of an entry, as a host knows it.
struct When {
  Time now;
  Time resumed{};
  When(Time moment, Time last_resumed = {}) : now(moment), resumed(last_resumed) {}
};

// Which row of a compact event is meant.
struct Row {
  std::uint32_t index = 0;
};

// Where decide writes. Accepts the entity's own events only.
template <class Events>
class Out {
 public:
  Out(EntityRef stream, std::uint64_t& sequence, std::vector<Event>& sink) : stream_(stream), sequence_(sequence), sink_(sink) {}

  template <class E>
    requires is_one_of<E, Events>
  void operator()(E event) {
    sink_.emplace_back(stream_, ++sequence_, std::move(event));  // made where it stays
  }

 private:
  EntityRef stream_;
  std::uint64_t& sequence_;
  std::vector<Event>& sink_;
};

// One event of an entry, addressed to one entity.
struct Delivery {
  std::uint32_t event = 0;   // index in the entry
  std::uint32_t row = 0;
  bool decides = false;      // false: folds only
};

template <class E>
concept Concludes = requires(const typename E::State& state, const Moment& moment, Out<typename E::Events>& out) {
  E::conclude(state, moment, out);
};

template <class E>
concept FollowsUp = requires(const typename E::State& state, const Moment& moment, Out<typename E::Events>& out) {
  E::follow_up(state, moment, out);
};
inline constexpr int follow_ups_max = 16;

// Runs one entity. Knows nothing of hosts; both are built on it.
template <class E>
class Cell {
 public:
  using State = typename E::State;

  explicit Cell(Symbol key) : ref_{E::kind, key} {}

  // Takes an entry's deliveries at a moment and appends what was decided to `out`. Where it throws, the cell
  // is broken and must be rebuilt; `out` may hold a part and must be cut back by the caller.
  void take(const Entry& entry, std::span<const Delivery> deliveries, When when, std::vector<Event>& out) {
    fold(entry, deliveries);
    Out<typename E::Events> writer(ref_, sequence_, out);
    const Moment moment{when.now, ref_.key, entry.at, when.resumed};
    [[maybe_unused]] bool decided = false;
    for (const Delivery& delivery : deliveries) {
      if (!delivery.decides) continue;
      decided = true;
      const std::size_t before = out.size();
      decide(entry.events[delivery.event].body, Row{delivery.row}, moment, writer);
      evolve_own(out, before);
    }
    if constexpr (FollowsUp<E>) {
      for (int round = 0; decided; ++round) {
        TALLY_ASSERT(round < follow_ups_max);
        const std::size_t before = out.size();
        E::follow_up(std::as_const(state_), moment, writer);
        decided = out.size() > before;
        evolve_own(out, before);
      }
    }
    if constexpr (Concludes<E>) {  // also after folds alone: an entity may have waited for them
      const std::size_t before = out.size();
      E::conclude(std::as_const(state_), moment, writer);
      evolve_own(out, before);
    }
  }

  // Replay: the inputs of an entry, without deciding.
  void fold(const Entry& entry, std::span<const Delivery> deliveries) {
    for (const Delivery& delivery : deliveries) evolve_input(entry.events[delivery.event].body, Row{delivery.row});
  }

  // Replay: one of the entity's own events.
  void replay(const Event& own) {
    sequence_ = own.stream_sequence;
    evolve_event(own.body);
  }

  const EntityRef& ref() const { return ref_; }
  const State& state() const { return state_; }
  std::uint64_t sequence() const { return sequence_; }
  void restore(State state, std::uint64_t sequence) {
    state_ = std::move(state);
    sequence_ = sequence;
  }

 private:
  void evolve_own(const std::vector<Event>& out, std::size_t from) {
    for (const Event& own : std::span(out).subspan(from)) evolve_event(own.body);
  }

  void evolve_event(const Message& body) {
    visit_one_of(typename E::Events{}, body, [&](const auto& event) { E::evolve(state_, event); });
  }

  void evolve_input(const Message& body, Row row) {
    visit_one_of(typename E::Inputs{}, body, [&]([[maybe_unused]] const auto& input) {
      if constexpr (requires { E::evolve(state_, input, row); }) E::evolve(state_, input, row);
      else if constexpr (requires { E::evolve(state_, input); }) E::evolve(state_, input);
    });
  }

  void decide(const Message& body, Row row, const Moment& moment, Out<typename E::Events>& out) {
    visit_one_of(typename E::Inputs{}, body, [&]([[maybe_unused]] const auto& input) {
      if constexpr (requires { E::decide(std::as_const(state_), input, row, moment, out); })
        E::decide(std::as_const(state_), input, row, moment, out);
      else if constexpr (requires { E::decide(std::as_const(state_), input, moment, out); })
        E::decide(std::as_const(state_), input, moment, out);
    });
  }

  EntityRef ref_;
  State state_{};
  std::uint64_t sequence_ = 0;
};

}  // namespace tally
