// Prices as facts: what was seen, where and when. Recorded in the entry of the input that needs them.
#pragma once

#include <boost/describe.hpp>
#include <optional>
#include <string>
#include <vector>

#include "messages/about.hpp"
#include "messages/decimal.hpp"
#include "messages/ids.hpp"
#include "messages/multiplier.hpp"

namespace tally {

// The price of one unit of a foreign currency, in the account's currency. It is recorded with each price that needs it.
struct ExchangeRate {
  Price price;
  std::string source;
  Time at;
  bool operator==(const ExchangeRate&) const = default;
};
BOOST_DESCRIBE_STRUCT(ExchangeRate, (), (price, source, at))

// The price at which positions in a product are valued.
struct MarkCaptured {
  static constexpr About about{1, 2, Layer::market, "md.tick", "product at", 5, Speaker::shard, 6, {{{1, 5}}}};
  ProductId product;
  Price price;
  std::string source;        // e.g. "sim:bar-close"
  Time at;                   // of the price, not of its capture
  std::optional<InvestorId> asked_by;  // set where an investor's command needs it
  std::optional<ExchangeRate> rate{};  // of the product's currency; none: it is the account's, or no rate is known
};
BOOST_DESCRIBE_STRUCT(MarkCaptured, (), (product, price, source, at, asked_by, rate))

// Whether a book's top can price an internal cross.
enum class BookState : std::uint8_t { two_sided, one_sided, locked, crossed, missing };
BOOST_DESCRIBE_ENUM(BookState, two_sided, one_sided, locked, crossed, missing)

// The middle of an order book's top. `mid` is exact: bid and ask are whole even units or the mid is rounded down by 1e-9.
struct MidPriceCaptured {
  static constexpr About about{2, 1, Layer::market, "md.depth", "product at"};
  ProductId product;
  BookState state = BookState::missing;
  Price bid;
  Price ask;
  Price mid;
  std::string source;
  std::uint64_t book_hash = 0;  // of the levels it was taken from
  Time at;
};
BOOST_DESCRIBE_STRUCT(MidPriceCaptured, (), (product, state, bid, ask, mid, source, book_hash, at))

// One bar as a venue simulation sees it. Prices in quote currency, volume in units of the product.
struct BarObserved {
  static constexpr About about{3, 1, Layer::market, "md.bar", "product closed_at"};
  ProductId product;
  Price open;
  Price high;
  Price low;
  Price close;
  Quantity volume;
  Time opened_at;
  Time closed_at;
};
BOOST_DESCRIBE_STRUCT(BarObserved, (), (product, open, high, low, close, volume, opened_at, closed_at))

// The prices of one side of the book during a bar.
struct QuoteBar {
  Price open;
  Price high;
  Price low;
  Price close;
};
BOOST_DESCRIBE_STRUCT(QuoteBar, (), (open, high, low, close))

// The bids and asks of the BarObserved that follows it. In that bar, a simulated venue buys at the ask and sells at the bid.
struct BarQuoted {
  static constexpr About about{4, 1, Layer::market, "md.bar", "product closed_at", all_fields, Speaker::shard, 6};
  ProductId product;
  QuoteBar bid;
  QuoteBar ask;
  Time closed_at;
};
BOOST_DESCRIBE_STRUCT(BarQuoted, (), (product, bid, ask, closed_at))

// A period in which a product's market is closed: the present one, or the last one if the market is open.
struct MarketClosure {
  Time closed_at;
  Time opens_at;
  bool operator==(const MarketClosure&) const = default;
};
BOOST_DESCRIBE_STRUCT(MarketClosure, (), (closed_at, opens_at))

// The broker's market hours, recorded once for each closure. A price does not age while its market is closed.
struct MarketHoursReported {
  static constexpr About about{370, 1, Layer::market, "system.product", "product at", all_fields, Speaker::shard, 7};
  ProductId product;
  MarketClosure closure;
  Time at;
};
BOOST_DESCRIBE_STRUCT(MarketHoursReported, (), (product, closure, at))

// The close of a product's last bar up to the end of a day. It is not adjusted for splits.
struct ClosingMark {
  ProductId product;
  Price price;
  Time at;
  std::optional<ExchangeRate> rate{};  // of the product's currency
};
BOOST_DESCRIBE_STRUCT(ClosingMark, (), (product, price, at, rate))

// Recorded with the treasury's deadline for the end of a day. That day's interest and fees wait for ClosingMarksRecorded.
struct ClosingMarksAwaited {
  static constexpr About about{372, 1, Layer::market, "md.bar", "day_end", all_fields, Speaker::shard, 7};
  Time day_end;
};
BOOST_DESCRIBE_STRUCT(ClosingMarksAwaited, (), (day_end))

// The prices at the end of a day in the account's time zone. If a bar arrives later, the day is recorded again.
struct ClosingMarksRecorded {
  static constexpr About about{373, 1, Layer::market, "md.bar", "day_end", all_fields, Speaker::shard, 7};
  Time day_end;
  std::vector<ClosingMark> marks;  // ascending by product
};
BOOST_DESCRIBE_STRUCT(ClosingMarksRecorded, (), (day_end, marks))

// The treasury has accrued the interest and fees of a day that waited for its closing marks.
struct DayAccrued {
  static constexpr About about{374, 1, Layer::ledger, "pnl.period", "day_end", all_fields, Speaker::shard, 7};
  Time day_end;
};
BOOST_DESCRIBE_STRUCT(DayAccrued, (), (day_end))

}  // namespace tally
