// Holds a price file in memory in compressed columns: its bars, quotes and corporate actions, and the parser's warnings.
#include "app/backtest/prices/held_bars.hpp"

#include <bit>

#include "app/backtest/prices/market_feed.hpp"
#include "files/tables/table_file.hpp"

namespace tally::backtest {
namespace {

constexpr std::size_t held_map_node_bytes = 80;

}  // namespace

HeldBars::HeldBars(const BarRows& rows)
    : usual_length_ns_(rows.usual_length_ns()),
      closes_only_(rows.closes_only()),
      has_action_columns_(PriceHistory::has_action_columns(rows.table())) {
  if (has_action_columns_) action_reader_.emplace(rows.table(), true);
}

[[gnu::always_inline]] inline void HeldBars::add_ohlcv(const PlainBar& bar) {
  const auto& [prices, volume] = bar;
  bars_.add({prices[0].units(), prices[1].units(), prices[2].units(), prices[3].units(),
             static_cast<std::int64_t>(volume.units()), static_cast<std::int64_t>(volume.units() >> 64)});
}

HeldBars HeldBars::with_numbers(std::span<const PlainBar> numbers) const {
  HeldBars other = *this;
  other.bars_ = {};
  for (const PlainBar& bar : numbers) other.add_ohlcv(bar);
  other.bars_.finish();
  return other;
}

bool HeldBars::add(const BarRows& rows, const BarRow& row) try {
  if (!contract_) contract_ = row.contract;
  if (!rows.contract_header().empty() && *contract_ != row.contract) return false;
  const TableFile& table = rows.table();
  if (action_reader_) add_actions(table, row);
  is_plain_ = is_plain_ && row.plain && table.line() == size() + 2;
  if (!row.priced) {
    ++unpriced_;
    return true;
  }
  if (table.note_version() != note_version_) add_note(table);
  times_->add({row.at.ns, row.period ? row.period->start - row.at.ns : 0, row.period ? row.period->end - row.period->start : 0,
               std::exchange(unpriced_, 0), static_cast<std::int64_t>(table.line() - size())});
  if (row.plain)
    add_ohlcv(*row.plain);
  else
    add_ohlcv(add_quotes_and_convert(row, rows.middles()));
  return true;
} catch (const DecimalError&) {
  return false;
}

// Handles a row that is not simple OHLCV. Stores its quotes as a presence flag, four bids and four asks, and returns its OHLCV.
PlainBar HeldBars::add_quotes_and_convert(const BarRow& row, bool middles) {
  BarObserved bar;
  set_bar(bar, row, middles, false, 0);
  for (const auto& [price, written] : {std::pair{bar.open, row.prices[0].value}, {bar.close, row.prices[3].value}})
    rounded_ = rounded_ || Int128{price.units()} * 1'000'000'000 != written.units();
  if (const auto quoted = quotes_of(row, bar)) {
    while (quotes_.size() < size()) quotes_.add({});
    const QuoteBar &bid = quoted->bid, &ask = quoted->ask;
    quotes_.add({1, bid.open.units(), bid.high.units(), bid.low.units(), bid.close.units(), ask.open.units(), ask.high.units(),
                 ask.low.units(), ask.close.units()});
  }
  return {{bar.open, bar.high, bar.low, bar.close}, bar.volume};
}

void HeldBars::add_actions(const TableFile& table, const BarRow& row) try {
  const auto found = action_reader_->read(table, row);
  if (!found) return;
  factors_.add({std::bit_cast<std::int64_t>(found->factor), std::bit_cast<std::int64_t>(found->error)});
  if (found->dividend == Money{} && !found->split && found->other_dividend == 0) return;
  actions_[size()] = *found;
  other_bytes_ += held_map_node_bytes + sizeof *found;
} catch (const InputError&) {
  action_reader_.reset();  // it is an error only if the run uses these columns
}

void HeldBars::add_note(const TableFile& table) {
  note_version_ = table.note_version();
  other_bytes_ += held_map_node_bytes + (notes_[size()] = table.note()).capacity();
}

void HeldBars::finish(const BarRows& rows) {
  add_note(rows.table());
  times_->finish();
  bars_.finish();
  quotes_.finish();
  factors_.finish();
}

std::string HeldBars::note_at(std::size_t index) const {
  const auto later = notes_.upper_bound(index);
  return later == notes_.begin() ? "" : std::prev(later)->second;
}

[[gnu::flatten]] bars::Bucket HeldBars::span_at(std::size_t index, bool at_end, std::int64_t length_ns) const {
  const std::int64_t at = times_->at(index, time), period_ns = times_->at(index, period_length);
  if (period_ns == 0) return span_of({at}, std::nullopt, at_end, length_ns);
  const std::int64_t start = at + times_->at(index, period_offset);
  return span_of({at}, bars::Bucket{start, start + period_ns}, at_end, length_ns);
}

[[gnu::flatten]] void HeldBars::read(std::size_t index, bool at_end, std::int64_t length_ns, BarObserved& bar,
                                     std::optional<BarQuoted>& quotes) const {
  const bars::Bucket span = span_at(index, at_end, length_ns);
  const auto price = [&](Column column) { return Price::from_units(bars_.at(index, column)); };
  const Int128 volume = Int128{bars_.at(index, volume_high)} << 64 | static_cast<std::uint64_t>(bars_.at(index, volume_low));
  bar = {bar.product, price(open), price(high), price(low), price(close), Quantity::from_units(volume), {span.start}, {span.end}};
  quotes.reset();
  if (index >= quotes_.size() || quotes_.at(index, 0) == 0) return;
  const auto quote = [&](std::size_t column) { return Price::from_units(quotes_.at(index, column)); };
  quotes =
      BarQuoted{bar.product, {quote(1), quote(2), quote(3), quote(4)}, {quote(5), quote(6), quote(7), quote(8)}, bar.closed_at};
}

[[gnu::flatten]] void HeldBars::read_numbers(std::size_t first, std::size_t count, BarObserved* bars, std::size_t stride) const {
  const auto read_prices = [&](Column column, Price BarObserved::*price) {
    bars_.for_each(first, count, column,
                   [=](std::size_t i, std::int64_t units) { bars[i * stride].*price = Price::from_units(units); });
  };
  read_prices(open, &BarObserved::open);
  read_prices(high, &BarObserved::high);
  read_prices(low, &BarObserved::low);
  read_prices(close, &BarObserved::close);
  bars_.for_each(first, count, volume_low, [=](std::size_t i, std::int64_t units) {
    bars[i * stride].volume = Quantity::from_units(static_cast<std::uint64_t>(units));
  });
  bars_.for_each(first, count, volume_high, [=](std::size_t i, std::int64_t units) {
    if (units != 0) bars[i * stride].volume += Quantity::from_units(Int128{units} << 64);
  });
}

std::optional<PriceHistory> HeldBars::history(bool at_end, std::int64_t length_ns, bool with_columns) const {
  if (rounded_ || (with_columns && !action_reader_)) return std::nullopt;
  std::vector<PriceHistory::Row> rows(size());
  if (with_columns)
    for (const auto& [index, row] : actions_) rows[index] = row;
  for (std::size_t index = 0; index < rows.size(); ++index) {
    PriceHistory::Row& row = rows[index];
    row.opened_at = {span_at(index, at_end, length_ns).start};
    row.open = PriceHistory::Reader::approximate(Price::from_units(bars_.at(index, open)));
    row.close = PriceHistory::Reader::approximate(Price::from_units(bars_.at(index, close)));
    row.line = line(index);
    if (!with_columns) continue;
    row.factor = std::bit_cast<double>(factors_.at(index, 0));
    row.error = std::bit_cast<double>(factors_.at(index, 1));
  }
  return with_columns ? action_reader_->history_of(std::move(rows), length_ns) : PriceHistory(std::move(rows), length_ns);
}

}  // namespace tally::backtest
