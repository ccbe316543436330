// Fast parsing of a price file that has the same header and timestamps as an earlier file (the template). Only its prices and
// volumes are parsed.
#include "app/backtest/prices/price_template.hpp"

#include "files/tables/table_file.hpp"
#include "market/boundary/possible.hpp"

namespace tally::backtest {
namespace {

// Moves `at` to the first character that cannot be part of a number, such as a comma. There must be one before `end`.
[[gnu::always_inline]] inline std::string_view take_number_cell(const char*& at, const char* end) {
  const char* const begin = at;
  if (std::uint64_t word = 0; end - at > 8) {
    std::memcpy(&word, at, sizeof word);
    at += std::countr_zero((word - each_byte * '-') & each_byte * 0x80) / 8;
  }
  while (*at >= '-') ++at;
  return {begin, at};
}

[[gnu::always_inline]] inline bool is_plain_bar(const PlainBar& bar) {
  const auto [open, high, low, close] = bar.prices;
  return Price{} < low && low <= open && low <= close && open <= high && close <= high && bar.volume >= Quantity{} &&
         bar.volume <= boundary::quantity_max;
}

}  // namespace

std::optional<PriceTemplate> PriceTemplate::of(std::string_view text, const TableFile& table, std::size_t bars) {
  constexpr std::array names{"open", "high", "low", "close", "volume"};
  if (table.time_column() != 0 || !std::ranges::equal(std::span(table.header()).subspan(1), names) ||
      !table.options().columns.empty() || !text.ends_with('\n') || text.find('"') != std::string_view::npos)
    return std::nullopt;
  PriceTemplate result;
  for (const std::string& name : table.written()) result.header_ += name + ',';
  result.header_.pop_back();
  result.header_ += text.ends_with("\r\n") ? "\r\n" : "\n";
  if (!text.starts_with(result.header_)) return std::nullopt;
  text.remove_prefix(result.header_.size());
  const std::size_t comma = text.find(',');
  result.stamp_size_ = comma + 1;
  for (; !text.empty(); text.remove_prefix(text.find('\n') + 1)) {
    if (text.find(',') != comma) return std::nullopt;
    result.stamps_ += text.substr(0, result.stamp_size_);
  }
  if (bars == 0 || result.stamps_.size() != bars * result.stamp_size_) return std::nullopt;
  return result;
}

[[gnu::flatten]] std::span<const PlainBar> PriceTemplate::numbers_of(std::string_view text) {
  if (!text.starts_with(header_) || !text.ends_with('\n')) return {};
  numbers_.resize(stamps_.size() / stamp_size_);
  DecimalColumn prices, volumes;
  const char *at = text.data() + header_.size(), *const end = text.data() + text.size(), *stamp = stamps_.data();
  for (PlainBar& bar : numbers_) {
    if (static_cast<std::size_t>(end - at) <= stamp_size_ || std::memcmp(at, stamp, stamp_size_) != 0) return {};
    at += stamp_size_;
    stamp += stamp_size_;
    for (Price& price : bar.prices)
      if (!prices.read(take_number_cell(at, end), price, '.') || *at++ != ',') return {};
    if (!volumes.read(take_number_cell(at, end), bar.volume, '.') || !is_plain_bar(bar)) return {};
    if (*at == '\r') ++at;
    if (*at++ != '\n') return {};
  }
  return at == end ? numbers_ : std::span<const PlainBar>();
}

}  // namespace tally::backtest
