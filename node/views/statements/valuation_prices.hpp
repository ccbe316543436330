// The prices at which past moments are valued: the newest of the account's own mark, its closing mark and the venue's last bar.
//
// A closed period uses only the bars that its ClosePeriod recorded, so its statements do not depend on the venue any more.
#pragma once

#include <deque>

#include "node/venue/bar_tape.hpp"
#include "node/views/account_books.hpp"

namespace tally {

struct DatedPrice {
  Price price;
  Time at;
};
BOOST_DESCRIBE_STRUCT(DatedPrice, (), (price, at))

// The entry that booked each split of a product, oldest first. A reversal is a split with the inverse ratio.
using SplitBookings = std::map<ProductId, std::vector<std::pair<BookedSplit, Offset>>>;

SplitBookings split_bookings(const Journal& journal, Symbol account);

// A bar or a closing mark seldom arrives later than this. If one does, the cached valuations that missed it are computed again.
inline constexpr std::int64_t price_delay_ns = 3'600 * ns_per_s;

// How far the tape (the venue's journal of bars) and the closing marks have been read and applied.
struct PriceProgress {
  std::map<ProductId, DatedPrice> applied{};  // not adjusted for splits
  Offset tape_next = 1;
  std::pair<Offset, Time> last_read{};                   // offset and recording time of the last tape entry read
  std::deque<std::pair<ProductId, DatedPrice>> ahead{};  // bars that are read but not yet applied
  std::map<std::pair<Time, ProductId>, Price> closes_ahead{};
  Offset closes_read = 0;
  std::map<ProductId, DatedPrice> last_bars{};
  Time last_bar_at{};
  Time tape_bar_at{INT64_MIN};  // the time of the newest bar read from the tape
  Time valued_at{INT64_MIN};    // the newest valuation

  // Whether a bar that has not arrived yet could affect a valuation that was already made.
  bool awaits_bars() const { return tape_bar_at <= valued_at; }
};
BOOST_DESCRIBE_STRUCT(PriceProgress, (),
                      (applied, tape_next, last_read, ahead, closes_ahead, closes_read, last_bars, last_bar_at, tape_bar_at,
                       valued_at))

class ValuationPrices {
 public:
  // The caller keeps `books` up to date with the journal. `recorded` is sorted by used_at. `tape` may be null. `books` and `tape`
  // must outlive this object.
  ValuationPrices(const AccountBooks& books, std::vector<ValuationPrice> recorded, BarTape* tape);

  // Continues on another connection to the same tape, up to its present end. `tape` may be null.
  void read_from(BarTape* tape);

  // Adds the closing marks that were committed since the last call. They count as bars.
  void read_closing_marks(const Journal& journal, Symbol account);

  // Applies the recorded prices up to `now`. Times never decrease.
  void replay(Time now);
  // Returns the last bars up to `now` that are newer than the known prices of `products` and of the exchange rates.
  std::vector<ValuationPrice> newer_bars(Time now, const std::vector<ProductId>& products);
  void apply(const ValuationPrice& price);
  // The time of the last bar up to `limit`; `limit` itself if there are later bars.
  Time bars_end(Time limit);

  // A tape entry's offset and recording time. tape_position() returns one before which no bar is later than `at`.
  using TapePosition = std::pair<Offset, Time>;
  TapePosition tape_position(Time at);
  // Call it before any bar is read. Returns false if there is a tape, and it does not have that entry.
  bool skip_to(const TapePosition& position);

  // Save and restore the progress for a cache. resume() returns false and changes nothing if the tape was replaced, or if a
  // cached valuation missed a price.
  const PriceProgress& progress() const { return progress_; }
  bool resume(PriceProgress cached, const Journal& journal, Symbol account);

  // If a stock split is booked late, positions stay in pre-split shares until then, so post-split prices are converted back. Only
  // splits booked up to the journal entry horizon() count, because a closed period must ignore later ones.
  void expect_splits(const Journal& journal, Symbol account, Offset from);
  void note_booked_split(const Message& event);  // call it for each event applied to the books
  void set_horizon(Offset horizon) { horizon_ = horizon; }
  Offset horizon() const { return horizon_; }

  DatedPrice price(ProductId product) const;
  DatedPrice dated_rate(const std::string& currency) const;  // zero if none is known
  Price rate(const std::string& currency) const { return currency.empty() ? Price::whole(1) : dated_rate(currency).price; }

 private:
  bool has_entry(const TapePosition& position) const;
  bool read_chunk(PriceProgress& progress);
  void read_bars(Time until);
  void record_bar(ProductId product, const DatedPrice& bar);
  DatedPrice newest_price(ProductId product) const;

  const AccountBooks& books_;
  std::vector<ValuationPrice> recorded_;
  std::size_t replayed_ = 0;

  SplitBookings pending_splits_;  // splits that are not yet applied to the books
  Offset horizon_ = 0;

  BarTape* tape_ = nullptr;
  Offset tape_end_ = 0;
  TapePosition chunk_start_{};
  PriceProgress progress_;
};

}  // namespace tally
