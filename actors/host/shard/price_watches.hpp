// Who waits for which price: what a host keeps beside the shard core, from what entities say of their states (price_watch.hpp).
//
// From the bounds of a worth follow bounds of each price: whoever holds several products shares out what is left to its nearest
// bound, in proportion. While all prices stay within theirs, no worth can be beyond its own, and a new price costs two
// comparisons. Where one leaves them the worth is computed exactly: it is beyond, or what is left is shared out anew.
//
// Laws
//  - Whoever's worth leaves its bounds at some price is told, with the prices as of then, before any later price is looked at.
//  - Whoever judges by a worth has marks beside each input with a mark that put it within its tolerance of the true one, and on
//  the
//    right side of its bounds: marks of several moments never add up to a loss or a gain that was not there.
//  - Nobody is told who is within its bounds, and nobody twice of the same prices unless it waits for something else by then.
//  - No entity receives a price from before a booked split unconverted. Hosts pass prices as they were quoted.
#pragma once

#include <array>
#include <functional>
#include <span>
#include <unordered_map>
#include <vector>

#include "actors/host/shard/by_symbol.hpp"
#include "actors/price_watch.hpp"
#include "actors/rule_changes.hpp"
#include "messages/message.hpp"

namespace tally {

class PriceWatches {
 public:
  static constexpr std::size_t told_max = 1'024;  // in one input

  // Where prices are kept that were not shown here: asked for a product's newest when a worth is computed.
  using Newest = std::function<std::optional<MarkCaptured>(ProductId)>;

  PriceWatches() = default;
  explicit PriceWatches(Newest newest) : newest_(std::move(newest)) {}

  // What an entity says now, in place of what it said before. `was_asked`: at the present prices, elsewhere; it is asked again
  // with the next ones. `same_prices`: `newest` would return what it did during the previous call, so it is not called again.
  void set(const EntityRef& entity, PriceWatch&& watch, bool was_asked, bool same_prices);
  void set(const EntityRef& entity, PriceWatch watch, bool was_asked = false) { set(entity, std::move(watch), was_asked, false); }

  // The newest prices, all of one moment; an older one is left out.
  void see(std::span<const MarkCaptured> marks);
  // The clock was set back. Prices with a later time no longer keep newer ones out.
  void forget_after(Time now);

  // Whether some entity waits for prices at all.
  bool any() const { return holding_ > 0; }
  // Whether see() has nothing to compute for this price.
  struct Quiet {
    Price from = Price::from_units(INT64_MIN), to = Price::from_units(INT64_MAX);
    bool holds(Price price) const { return from <= price && price <= to; }
  };
  Quiet quiet(ProductId product);
  std::uint64_t changes() const { return changes_; }  // another number where quiet() may answer otherwise

  bool any_reached() const { return !beyond_.empty(); }
  // The next input, for those who are beyond their bounds: the prices, then who is told. Empty: nobody is. A stopped entity
  // receives its price when it resumes.
  std::vector<Message> reached(const std::function<bool(const EntityRef&)>& stopped);

  // Adds to the facts beside an input what those who judge it must know: the present price to a subscription that is asked for
  // its cash; marks to whoever judges by a worth.
  void complete(const Message& input, std::vector<Message>& beside);

 private:
  struct Place {                // of a holding among its product's
    std::uint32_t product = 0;  // in products_
    std::uint32_t index = 0;
  };
  struct Watcher {
    EntityRef entity;
    PriceWatch watch;
    boost::container::small_vector<Place, 1> places;  // as watch.held
    ProductId by;                                     // whose price it was asked for last
    bool beyond = false;                              // it is on the list of those to be told
    std::optional<Money> told;                        // the worth of which it was told, while it waits for the same
  };
  struct Holding {
    std::uint32_t watcher = 0;
    std::uint32_t which = 0;  // of its watch.held
    Quiet quiet;
  };
  struct Product {
    ProductId id;
    std::optional<MarkCaptured> mark;
    std::vector<Holding> holdings;
    Quiet quiet;  // of all holdings; true where not `loose`
    bool loose = false;
    std::uint64_t renewed_in = 0;  // round_
  };

  bool take_marks_if_quiet(Watcher& watcher, const PriceWatch& watch);
  void leave(Watcher& watcher);
  void enter(std::uint32_t index);
  void ask_with_next(const Watcher& watcher);
  void ask(std::uint32_t index, ProductId by);
  void tell(const EntityRef& entity, std::vector<Message>& out) const;
  void add_marks(std::vector<Message>& beside);
  void add_marks(const Watcher& judge, std::vector<Message>& beside);
  void renew(Product& product);
  void fetch_newest(Product& product);
  std::uint32_t index_of(ProductId product);  // adds it if it is new, which moves the others
  void note_splits(const std::vector<RecentSplit>& splits);
  void convert(MarkCaptured& mark) const;
  void convert(MidPriceCaptured& mid) const;
  const MarkCaptured* mark_of(const Watched& held) const;  // null: none was seen
  PriceReached reached_by(const Watcher& watcher, const Watched& held) const;

  std::vector<Watcher> watchers_;
  std::array<BySymbol<std::uint32_t>, 16> watcher_numbers_;  // by kind: the place in watchers_ plus one, or zero
  std::vector<Product> products_;
  BySymbol<std::uint32_t> product_numbers_;  // the same for products_
  std::unordered_map<ProductId, RecentSplit> splits_;
  std::vector<std::uint32_t> beyond_;
  std::vector<std::uint32_t> judges_;  // watchers with a tolerance
  std::size_t holding_ = 0;            // watchers that hold something
  Newest newest_;
  std::uint64_t changes_ = 0;
  std::uint64_t round_ = 1;  // within one, the results of newest_ do not change
};

}  // namespace tally
