// Builds one product's bars from a tape (a recording of market data), for backtests and model training.
#include "node/account/feeds/tape_bars.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "files/text_lines.hpp"
#include "market/market_data/levels.hpp"
#include "node/account/feeds/tape_series.hpp"
#include "persistence/tape/tape_files.hpp"
#include "persistence/tape/tape_reader.hpp"

namespace tally {
namespace {

constexpr std::size_t tape_symbols_listed = 20;

template <class Visit>
void visit_tape(const std::filesystem::path& tape, Visit visit) {
  try {
    for (TapeReader reader(tape); reader.next();) visit(message_of(reader.record()));
  } catch (const TapeError& error) {
    throw TextFileError("cannot read the tape " + tape.string() + ": " + error.what());
  }
}

struct TapeSymbol {
  ProductId symbol;
  std::int64_t resolution_ns = 0;
};

TapeSymbol find_tape_symbol(const std::filesystem::path& tape, const std::string& symbol, const std::string& product) {
  std::map<ProductId, std::int64_t> resolutions;
  const auto note_resolution = [&](ProductId id, std::int64_t length_ns) {
    std::int64_t& shortest = resolutions.try_emplace(id, length_ns).first->second;
    shortest = std::min(shortest, length_ns);
  };
  visit_tape(tape, [&](const Message& message) {
    if (const auto* bar = get_if<MarketBar>(&message); bar && bar->final)
      note_resolution(bar->product, bar->closed_at - bar->opened_at);
    if (const auto* trade = get_if<TradeTick>(&message)) note_resolution(trade->product, 0);
    if (const auto* quote = get_if<QuoteTick>(&message)) note_resolution(quote->product, 0);
  });
  if (resolutions.empty()) throw TextFileError("the tape " + tape.string() + " has no bars, trades or quotes");
  std::string listed;
  std::size_t count = 0;
  for (const auto& [id, resolution_ns] : resolutions) {
    if (id.text() == (symbol.empty() ? product : symbol) || (symbol.empty() && resolutions.size() == 1))
      return {id, resolution_ns};
    if (++count <= tape_symbols_listed) listed.append(count == 1 ? "" : ", ").append(id.text());
  }
  throw TextFileError("the tape " + tape.string() + " has no product '" + (symbol.empty() ? product : symbol) +
                      "'. Select one of these with --symbol, or with 'symbol' in a configuration: " + listed +
                      (count > tape_symbols_listed ? ", ..." : ""));
}

// If the tape has only one side, that side stands in for the mid.
std::vector<BarObserved> mid_bars_of(const std::vector<BarObserved>& bids, const std::vector<BarObserved>& asks) {
  if (bids.empty() || asks.empty()) return bids.empty() ? asks : bids;
  std::vector<BarObserved> mids;
  for (const BarObserved& bid : bids)
    if (const auto ask = quote_bar_at(asks, bid.closed_at))
      mids.push_back({bid.product,
                      market::middle(bid.open, ask->open),
                      market::middle(bid.high, ask->high),
                      market::middle(bid.low, ask->low),
                      market::middle(bid.close, ask->close),
                      {},
                      bid.opened_at,
                      bid.closed_at});
  return mids;
}

}  // namespace

bool is_tape_directory(const std::filesystem::path& path) {
  std::error_code unreadable;
  return std::filesystem::is_regular_file(tape_files::identity(path), unreadable);
}

std::int64_t tape_resolution_ns(const std::filesystem::path& tape, const std::string& symbol, const std::string& product) {
  return find_tape_symbol(tape, symbol, product).resolution_ns;
}

TapeBars read_tape_bars(const std::filesystem::path& tape, const std::string& symbol, const std::string& product,
                        std::int64_t length_ns, bool negative_prices) {
  if (length_ns > ns_per_day)
    throw TextFileError("cannot build bars longer than one day from the tape " + tape.string() + ". Use a shorter timeframe");
  const TapeSymbol found = find_tape_symbol(tape, symbol, product);
  TapeSeries series(found.symbol, length_ns, negative_prices);
  visit_tape(tape, [&](const Message& message) { series.add_record(message); });

  const std::vector<BarObserved> bids = series.bars(BarOf::bid), asks = series.bars(BarOf::ask);
  TapeBars result{series.bars(BarOf::trades), {}};
  if (result.bars.empty()) result.bars = series.bars(BarOf::middle);
  if (result.bars.empty()) result.bars = mid_bars_of(bids, asks);
  if (result.bars.empty())
    throw TextFileError("the tape " + tape.string() + " has no valid prices of " + std::string(found.symbol.text()) +
                        " for bars of " + std::to_string(length_ns / ns_per_s) + " s" +
                        (found.resolution_ns == 0 ? ""
                                                  : ". Use a timeframe that is a multiple of " +
                                                        std::to_string(found.resolution_ns / ns_per_s) + " s"));
  for (const BarObserved& bar : result.bars) {
    const auto bid = quote_bar_at(bids, bar.closed_at), ask = quote_bar_at(asks, bar.closed_at);
    if (bid && ask) result.quotes.push_back({bar.product, *bid, *ask, bar.closed_at});
  }
  return result;
}

}  // namespace tally
