// The host's index of the price bounds that entities watch (price_watch.hpp). It finds the entities that a new price affects.
//
// A watch bounds the market value of an entity's holdings. The headroom to the nearest bound is divided pro rata among the
// products, which gives each price a "quiet" range. While all prices are quiet, no bound can be breached, and a new price costs
// two comparisons. If a price leaves its range, the value is computed exactly. Then either the entity is notified, or the
// headroom is divided again.
//
// Invariants
// - If an entity's market value leaves its bounds, it is notified with the prices of that moment, before any later price is
//   checked.
// - An entity with a tolerance (PriceWatch::stale_most) gets extra marks with each input that has a mark. They keep its valuation
//   within the tolerance and on the correct side of its bounds, so marks of different times never add up to a false gain or loss.
// - An entity within its bounds is not notified. None is notified twice of the same prices, unless its watch has changed.
// - Hosts pass prices as quoted. A price from before a booked stock split is converted before any entity receives it.
#pragma once

#include <array>
#include <functional>
#include <span>
#include <unordered_map>
#include <vector>

#include "actors/host/shard/by_symbol.hpp"
#include "actors/rules/price_watch.hpp"
#include "messages/message.hpp"

namespace tally {

class PriceWatches {
 public:
  static constexpr std::size_t told_max = 1'024;  // the most entities that one input notifies

  // Looks up a product's newest price for a valuation. It is for hosts that do not pass every price to see().
  using Newest = std::function<std::optional<MarkCaptured>(ProductId)>;

  PriceWatches() = default;
  explicit PriceWatches(Newest newest) : newest_mark_(std::move(newest)) {}

  // Replaces the entity's watch. `was_evaluated` means that the caller has already evaluated it at the current prices, so it is
  // next evaluated when a price arrives. `same_prices` means that `newest` would return the same as in the previous call, and is
  // skipped.
  void set(const EntityRef& entity, PriceWatch&& watch, bool was_evaluated, bool same_prices);
  void set(const EntityRef& entity, PriceWatch watch, bool was_evaluated = false) {
    set(entity, std::move(watch), was_evaluated, false);
  }

  // Takes the newest prices, which must all be from one moment. A price older than the stored one is ignored.
  void see(std::span<const MarkCaptured> marks);
  // Call this after the clock was set back, so that prices with future timestamps do not block new prices.
  void forget_after(Time now);

  // Whether any entity watches a price.
  bool any() const { return active_watcher_count_ > 0; }
  // The range of prices for which see() has nothing to compute.
  struct Quiet {
    Price from = Price::from_units(INT64_MIN), to = Price::from_units(INT64_MAX);
    bool holds(Price price) const { return from <= price && price <= to; }
  };
  Quiet quiet(ProductId product);
  std::uint64_t changes() const { return changes_; }  // changes whenever the result of quiet() may have changed

  bool any_reached() const { return !breached_watchers_.empty(); }
  // Returns the input that notifies the entities whose bounds are breached: the marks, then one PriceReached per entity. It is
  // empty if there are none. A stopped entity receives its price when it resumes.
  std::vector<Message> reached(const std::function<bool(const EntityRef&)>& stopped);

  // Adds the prices that `input` needs to `market_data`, the market data recorded with it. A subscription that must release
  // capital gets the current price, and entities with a tolerance get fresh marks.
  void complete(const Message& input, std::vector<Message>& market_data);

 private:
  struct HoldingLocation {      // the location of a Holding
    std::uint32_t product = 0;  // index into products_
    std::uint32_t index = 0;
  };
  struct Watcher {
    EntityRef entity;
    PriceWatch watch;
    boost::container::small_vector<HoldingLocation, 1> locations;  // parallel to watch.held
    ProductId trigger_product;                                     // the product whose price triggered the last notification
    bool breached = false;          // out of bounds, and queued for notification in breached_watchers_
    std::optional<Money> notified;  // the market value last notified, while the watch is unchanged
  };
  struct Holding {
    std::uint32_t watcher = 0;
    std::uint32_t held_index = 0;  // index into the watcher's watch.held
    Quiet quiet;
  };
  struct Product {
    ProductId id;
    std::optional<MarkCaptured> mark;
    std::vector<Holding> holdings;
    Quiet quiet;  // intersection of the holdings' ranges. Out of date if `dirty` is set
    bool dirty = false;
    std::uint64_t fetched_in_epoch = 0;  // the price_epoch_ in which `mark` was last fetched
  };

  bool update_marks_if_quiet(Watcher& watcher, const PriceWatch& watch);
  void unindex_holdings(Watcher& watcher);
  void index_holdings(std::uint32_t index);
  void evaluate_at_next_price(const Watcher& watcher);
  void evaluate(std::uint32_t index, ProductId trigger_product);
  void add_current_prices(const EntityRef& entity, std::vector<Message>& out) const;
  void add_marks(std::vector<Message>& market_data);
  void add_marks(const Watcher& recipient, std::vector<Message>& market_data);
  void refresh_mark(Product& product);
  void fetch_newest(Product& product);
  std::uint32_t index_of(ProductId product);  // adds a new product, which invalidates references into products_
  void record_splits(const std::vector<RecentSplit>& splits);
  void adjust_for_split(MarkCaptured& mark) const;
  void adjust_for_split(MidPriceCaptured& mid) const;
  const MarkCaptured* mark_of(const Watched& held) const;  // null if the product has no price yet
  PriceReached notification_for(const Watcher& watcher, const Watched& held) const;

  std::vector<Watcher> watchers_;
  std::array<BySymbol<std::uint32_t>, 16> watcher_numbers_;  // by entity kind: index into watchers_ plus one, or zero
  std::vector<Product> products_;
  BySymbol<std::uint32_t> product_numbers_;  // index into products_ plus one, or zero
  std::unordered_map<ProductId, RecentSplit> splits_;
  std::vector<std::uint32_t> breached_watchers_;
  std::vector<std::uint32_t> mark_recipients_;  // watchers that set PriceWatch::stale_most
  std::size_t active_watcher_count_ = 0;        // number of watchers with holdings
  Newest newest_mark_;
  std::uint64_t changes_ = 0;
  std::uint64_t price_epoch_ = 1;  // the results of newest_mark_ are constant within an epoch
};

}  // namespace tally
