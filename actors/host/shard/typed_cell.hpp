// The cell of one entity type behind AnyCell; what its state looks like as bytes and as JSON is compiled here.
#pragma once

#include "actors/host/shard/any_cell.hpp"
#include "messages/json_codec.hpp"
#include "messages/stored_codec.hpp"

namespace tally {

template <class E>
class TypedCell final : public AnyCell {
 public:
  explicit TypedCell(Symbol key) : cell_(key) {}

  void take(const Entry& entry, std::span<const Delivery> deliveries, When when, std::vector<Event>& out) override {
    cell_.take(entry, deliveries, when, out);
  }
  void fold(const Entry& entry, std::span<const Delivery> deliveries) override { cell_.fold(entry, deliveries); }
  void replay(const Event& own) override { cell_.replay(own); }
  const EntityRef& ref() const override { return cell_.ref(); }
  int reducer_version() const override { return E::reducer_version; }
  std::uint64_t sequence() const override { return cell_.sequence(); }
  std::vector<std::byte> state_bytes() const override { return store_state(cell_.state()); }
  void restore(std::span<const std::byte> state, std::uint64_t sequence) override {
    cell_.restore(read_state<typename E::State>(state), sequence);
  }
  boost::json::value state_as_json() const override {
    if constexpr (requires { E::shown(cell_.state()); }) return state_json(E::shown(cell_.state()));
    else return state_json(cell_.state());
  }
  bool watches_prices() const override { return WatchesPrices<E>; }
  bool watch(PriceWatch& out) override {
    if constexpr (HasWatchBasis<E>) {
      auto basis = E::watch_basis(cell_.state());
      if (basis_ == basis) return false;
      basis_ = std::move(basis);
    }
    if constexpr (WatchesPrices<E>) {
      E::watches(cell_.state(), out);
      const bool waits = !out.held.empty() || !out.splits.empty();
      return std::exchange(waited_, waits) || waits;
    }
    return false;
  }
  // An entity declares its two functions in its invariants.hpp, which the topology includes.
  std::string check_invariants() const override {
    try {
      if constexpr (requires { broken_invariant(cell_.state()); }) return std::string(broken_invariant(cell_.state()));
      else return {};
    } catch (const std::exception&) {  // stopping the entity instead could hold an exit
      return "the state has no unknown names and no amounts that overflow";
    }
  }
  bool defers_check() const override {
    if constexpr (requires { is_costly_to_check(cell_.state()); }) return is_costly_to_check(cell_.state());
    else return false;
  }

 private:
  const void* state() const override { return &cell_.state(); }

  struct NoBasis {};
  static auto basis_type() {
    if constexpr (HasWatchBasis<E>) return std::optional<decltype(E::watch_basis(std::declval<const typename E::State&>()))>();
    else return NoBasis{};
  }

  Cell<E> cell_;
  bool waited_ = true;   // nobody knows yet
  [[no_unique_address]] decltype(basis_type()) basis_;
};

}  // namespace tally
