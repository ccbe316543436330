// Options as recordings: minutes of quotes and trades, open interest, and universe files.
#include <algorithm>
#include <map>

#include "market/calendar/zone.hpp"
#include "files/chains/chain_cells.hpp"
#include "files/market/recording.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

constexpr std::int64_t minute_ns = 60 * ns_per_s;
constexpr std::size_t option_rows_max = 2'000'000;  // held at a time: 0.5 GB

struct OptionSource {
  OptionSource(const fs::path& file, VenueId venue, ProductId underlying, const TableOptions& words)
      : rows(file, chain_table, words),
        stamp(rows.required_column("ts_utc")),
        right(rows.required_column("right")),
        strike(rows.required_column("strike")),
        expiry(rows.required_column("expiry")),
        bid(rows.column("bid_close")),
        ask(rows.column("ask_close")),
        bid_size(rows.column("bid_size")),
        ask_size(rows.column("ask_size")),
        close(rows.column("close")),
        volume(rows.column("volume")),
        open_interest(rows.column("open_interest")) {
    if (!(bid && ask) && !(close && volume) && !open_interest)
      throw InputError(InputProblem::missing_column, file.string(), 1,
                       "cannot find the option columns. Expected bid_close,ask_close or close,volume or open_interest");
    tick.venue = venue;
    tick.underlying = underlying;
    tick.quoted = bid && ask;
  }

  std::optional<OptionTick> next() {
    if (!rows.next()) return std::nullopt;
    tick.expiry = rows.day_of(expiry);
    tick.strike = rows.number<Price>(strike).value;
    tick.right = right_cell(rows, right);
    tick.at = rows.time_of(stamp) + (open_interest ? 0 : minute_ns);
    tick.received_at = tick.at;
    if (tick.quoted) {
      tick.bid = level(*bid, bid_size);
      tick.ask = level(*ask, ask_size);
    } else if (open_interest) {
      tick.open_interest = rows.number_if<Quantity>(*open_interest);
    } else {
      tick.trade = level(*close, volume);
    }
    return tick;
  }

  std::optional<PriceLevel> level(std::size_t price, const std::optional<std::size_t>& size) const {
    const auto said = rows.number_if<Price>(price);
    if (!said) return std::nullopt;
    return PriceLevel{*said, size ? rows.number_if<Quantity>(*size).value_or(Quantity{}) : Quantity{}};
  }

  TableFile rows;
  std::size_t stamp, right, strike, expiry;
  std::optional<std::size_t> bid, ask, bid_size, ask_size, close, volume, open_interest;
  OptionTick tick;
};

using DailyPrices = std::map<instruments::Day, Price>;

DailyPrices read_prices(const fs::path& file, const TableOptions& words) {
  DailyPrices prices;
  if (file.empty()) return prices;
  TableFile rows(file, chain_table, words);
  const std::size_t date = rows.required_column("file_date"), close = rows.required_column("close");
  while (rows.next()) prices[rows.day_of(date)] = rows.number<Price>(close).value;
  return prices;
}

struct UniverseSource {
  UniverseSource(const fs::path& file, const fs::path& underlying_prices, VenueId venue_, ProductId underlying_,
                 const std::string& zone_, const TableOptions& words)
      : rows(file, chain_table, words),
        prices(read_prices(underlying_prices, words)),
        zone(zone_),
        venue(venue_),
        underlying(underlying_) {
    for (const char* const name : {"file_date", "expiry", "strike", "right", "volume", "open_interest", "implied_volatility",
                                   "delta", "gamma", "vega", "theta", "rho"})
      columns.push_back(rows.required_column(name));
    waiting = rows.next();
  }

  std::optional<Message> next() {
    if (!waiting) return std::nullopt;
    OptionChainSnapshot chain;
    chain.venue = venue;
    chain.underlying = underlying;
    chain.today = rows.day_of(columns[0]);
    if (last && chain.today <= *last)
      rows.fail(InputProblem::out_of_order,
                "rows are out of order: file_date " + date_text(chain.today) + " follows " + date_text(*last));
    last = chain.today;
    chain.at = chain.received_at = chain.underlying_at = {zone.start_of(chain.today)};
    if (const auto price = prices.find(chain.today); price != prices.end()) chain.underlying_price = price->second;
    do {
      chain.rows.push_back(row());
      waiting = rows.next();
    } while (waiting && rows.day_of(columns[0]) == chain.today);
    return chain;
  }

  // An implied volatility of zero says that none was found; the greeks beside it are none.
  OptionRow row() const {
    OptionRow row;
    row.expiry = rows.day_of(columns[1]);
    row.strike = rows.number<Price>(columns[2]).value;
    row.right = right_cell(rows, columns[3]);
    row.volume = rows.number_if<Quantity>(columns[4]);
    row.open_interest = rows.number_if<Quantity>(columns[5]);
    const auto volatility = rows.number_if<Ratio>(columns[6]);
    if (volatility.value_or(Ratio{}) == Ratio{}) return row;
    row.greeks = {volatility,
                  rows.number_if<Ratio>(columns[7]),
                  rows.number_if<Ratio>(columns[8]),
                  rows.number_if<Ratio>(columns[9]),
                  rows.number_if<Ratio>(columns[10]),
                  rows.number_if<Ratio>(columns[11])};
    return row;
  }

  TableFile rows;
  DailyPrices prices;
  Zone zone;
  VenueId venue;
  ProductId underlying;
  std::vector<std::size_t> columns;
  bool waiting = false;
  std::optional<instruments::Day> last;
};

}  // namespace

// Such files go contract by contract, so that all rows are held and put into the order of time.
Recording option_recording(const fs::path& file, VenueId venue, ProductId underlying, const TableOptions& words) {
  OptionSource source(file, venue, underlying, words);
  auto ticks = std::make_shared<std::vector<OptionTick>>();
  while (auto tick = source.next()) {
    if (ticks->size() == option_rows_max)
      source.rows.fail(InputProblem::out_of_range,
                       "the file has more than " + std::to_string(option_rows_max) + " rows. Split it into smaller files");
    ticks->push_back(std::move(*tick));
  }
  std::stable_sort(ticks->begin(), ticks->end(), [](const OptionTick& a, const OptionTick& b) { return a.at < b.at; });
  return [ticks, next = std::size_t{0}]() mutable -> std::optional<Message> {
    if (next == ticks->size()) return std::nullopt;
    return (*ticks)[next++];
  };
}

Recording universe_recording(const fs::path& file, const fs::path& prices, VenueId venue, ProductId underlying,
                             const std::string& zone, const TableOptions& words) {
  return [source = std::make_shared<UniverseSource>(file, prices, venue, underlying, zone, words)] { return source->next(); };
}

}  // namespace tally
