// Turns an entry into a plan by the routes of a topology.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <span>
#include <vector>

#include "actors/host/shard/route.hpp"
#include "actors/host/shard/routing.hpp"

namespace tally {

template <class Topology>
class Router final : public Routing {
 public:
  explicit Router(Symbol shard) : shard_(shard) {}

  void plan(const Entry& entry, Plan& out) override {
    for (std::uint32_t i = 0; i < entry.events.size(); ++i) address(entry.events[i].body, i);
    out.tasks.clear();
    out.deliveries.clear();
    for (std::uint32_t left = std::exchange(addressed_, 0); left != 0; left &= left - 1)
      group(static_cast<std::size_t>(std::countr_zero(left)), out);
  }

  void deliveries_of(const Entry& entry, const EntityRef& entity, std::vector<Delivery>& out) override {
    out.clear();
    for (std::uint32_t i = 0; i < entry.events.size(); ++i) address(entry.events[i].body, i);
    const std::size_t place = Topology::index_of_kind(entity.kind);
    for (std::size_t i = 0; i < addresses_.size(); ++i) {
      if (i == place)
        for (const Address& address : addresses_[i])
          if (address.key == entity.key) out.push_back(address.delivery);
      addresses_[i].clear();
    }
  }

 private:
  void address(const Message& body, std::uint32_t index) {
    visit_one_of(typename Topology::routed_types{}, body,
                 [&]<class M>(const M& event) { address_by(typename Topology::template routes_of<M>{}, event, index); });
  }

  template <class... Routes, class M>
  void address_by(route_list<Routes...>, const M& event, std::uint32_t index) {
    (address_by<Routes>(event, index), ...);
  }

  template <class R>
  void address_by(const typename R::event& event, std::uint32_t index) {
    Keys keys(shard_, addresses_[Topology::template index_of<typename R::entity>]);
    keys.now_routing(index, R::decides);
    addressed_ |= 1U << Topology::template index_of<typename R::entity>;
    R::keys(event, keys);
  }

  void group(std::size_t place, Plan& out) {
    std::vector<Address>& addresses = addresses_[place];
    const bool concludes = Topology::concludes[place];
    if (addresses.size() > 1) sort_if_deciding(addresses, concludes);
    const Address *next = addresses.data(), *const end = next + addresses.size();
    while (next != end) {
      Task& task = out.tasks.emplace_back();
      task = {{Topology::kinds[place], next->key}, static_cast<std::uint32_t>(out.deliveries.size()), 0, concludes};
      for (; next != end && next->key == task.entity.key; ++next, ++task.count) {
        out.deliveries.push_back(next->delivery);
        task.decides |= next->delivery.decides;
      }
    }
    addresses.clear();
  }

  [[gnu::noinline]] static void sort_if_deciding(std::vector<Address>& addresses, bool concludes) {
    const auto before = [](const Address& a, const Address& b) { return a.key < b.key; };
    const bool decides = concludes || std::ranges::any_of(addresses, [](const Address& a) { return a.delivery.decides; });
    if (decides && !std::is_sorted(addresses.begin(), addresses.end(), before))
      std::stable_sort(addresses.begin(), addresses.end(), before);
  }

  Symbol shard_;
  std::array<std::vector<Address>, Topology::entity_count> addresses_;
  std::uint32_t addressed_ = 0;  // a bit for each of addresses_ that may not be empty
  static_assert(Topology::entity_count <= 32);
};

}  // namespace tally
