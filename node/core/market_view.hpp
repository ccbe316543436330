// What the market looks like to one node: the latest mark and the top of the book of each product, set by a feed, and put
// beside the inputs that need them when these are sequenced.
//
// Promises: an older price never replaces a newer one. What is captured is what was seen, with its source and its own time:
// whether it is too old is for the entities to judge. The mark of a foreign product carries the newest exchange rate. Prices are
// not adjusted for splits here; the shard's host does that.
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <unordered_map>

#include "market/market_data/market_hours.hpp"
#include "messages/message.hpp"

namespace tally {

// The rate that a positive price of ProductDefined::rate_product gives, to the nearest 1e-9.
Price exchange_rate_of(Price quote, bool inverted);

// A command's `needs`, with the product or the investor that they refer to, if it names one. Any other message needs nothing.
struct NeededPrices {
  CommandNeeds needs{PriceScope::none, QuoteAge::known};
  ProductId product{};
  InvestorId investor{};
};
NeededPrices needed_prices(const Message& input);

class MarketView {
 public:
  // Needed only for foreign products and currency pairs.
  void define(const ProductDefined& product);
  // From now on, fees are assessed when capital leaves a subscription, which needs prices.
  void expect_fees();

  void set(const MarkCaptured& mark);
  void set(const MidPriceCaptured& top);
  void set(const MarketHoursReported& hours);  // replaces the closures that it overlaps

  // A bar as a feed of bars shows it: the close is the mark, and the book's top stands `half_spread` around it.
  void show(const BarObserved& bar, Price half_spread, const std::string& source);

  std::optional<MarkCaptured> mark(ProductId product) const;
  std::vector<MarkCaptured> marks() const;   // ascending by product
  std::optional<MidPriceCaptured> top(ProductId product) const;
  std::optional<ExchangeRate> rate(ProductId product) const;  // of the product's currency
  std::vector<MarketClosure> closures(ProductId product) const;  // the newest few, ascending
  LastBar last_bar(ProductId product) const;

  // Attaches the rates to new marks, and appends the marks of the products whose rate these marks change.
  void attach_rates(std::vector<MarkCaptured>& marks) const;

  // ShardOptions::capture: the prices that `input` needs beside it.
  //   a command        as its `needs` declare. EnterLate gets all products, and ConvertCash the currency pairs
  //   TradeReported    all marks, if its fee is paid in a product
  //   DeadlineReached  of a signal entity or a netting book: its product; of a subscription: all products; of an investor: as for
  //                    a command; of the treasury: all marks, as of the deadline; of the risk authority: all marks, the last ones
  //                    of the deadline's UTC day if the next day has begun
  void capture(const Message& input, std::vector<Message>& captured) const;
  // The same, but "all" means these products, which are in ascending order.
  void capture_only(const Message& input, const std::vector<ProductId>& products, std::vector<Message>& captured) const;

 private:
  using Selection = const std::vector<ProductId>*;  // null: all products
  struct Seen {
    std::optional<MarkCaptured> mark;
    std::optional<MarkCaptured> of_day_before;  // the last one until the UTC day of `mark` began
    std::optional<MidPriceCaptured> top;
    std::optional<MarkCaptured> previous;
    std::vector<MarketClosure> closures;
    LastBar last_bar;
  };
  struct RateSource {
    ProductId product;
    bool inverted = false;
    ProductId pair;
  };

  Seen& find_or_add(ProductId product);
  const MarkCaptured* mark_as_of(ProductId product, Time at) const;
  MarkCaptured with_rate(MarkCaptured mark, Time at) const;
  std::optional<ExchangeRate> rate_as_of(ProductId product, Time at) const;
  template <class Visit>
  void for_each_seen(Selection only, Visit visit) const;
  void capture_selected(const Message& input, Selection only, std::vector<Message>& captured) const;
  void capture_at_deadline(const DeadlineReached& deadline, Selection only, std::vector<Message>& captured) const;
  void capture_for_entry(ProductId product, std::vector<Message>& captured) const;
  void capture_for_investor(InvestorId investor, Selection only, std::vector<Message>& captured) const;

  void capture_one(ProductId product, std::vector<Message>& captured) const;
  void capture_marks(const std::optional<InvestorId>& asked_by, Selection only, std::vector<Message>& captured) const;
  void capture_marks_of_day(Time at, Selection only, std::vector<Message>& captured) const;

  mutable std::mutex mutex_;
  std::unordered_map<ProductId, Seen> seen_;
  std::vector<ProductId> products_;  // the keys of seen_, ascending
  std::map<ProductId, RateSource> rates_;  // by foreign product
  std::set<ProductId> pairs_;
  bool expects_fees_ = false;
};

}  // namespace tally
