#include "files/bars/bar_file.hpp"

#include "market/boundary/possible.hpp"
#include "files/bar_rows.hpp"
#include "files/wall_time.hpp"

namespace tally::job {
namespace {

Bar bar_of(const BarRows& rows, const BarRow& row, const ProductDefined& product) {
  Bar bar;
  bar.product = product.product;
  bar.opened_at = row.at;
  bar.closed_at = row.at + ns_per_minute;
  bar.open = price_of(row.prices[0], rows.middles());
  bar.high = price_of(row.prices[1], rows.middles());
  bar.low = price_of(row.prices[2], rows.middles());
  bar.close = price_of(row.prices[3], rows.middles());
  bar.volume = volume_of(rows.quotes() ? rows.offered() : row.volume);
  if (rows.quotes() && bar.volume == Quantity{}) bar.volume = Quantity::from_units(product.lot.units() * volume_assumed_lots);
  return bar;
}

}  // namespace

BarFile read_bars(const std::filesystem::path& file, const ProductDefined& product, std::size_t count, const TableOptions& words) {
  BarFile read{{product, {}}, 0};
  const boundary::Context ground{{&product, 1}, wall_time()};
  try {
    BarRows rows(file, std::nullopt, words);
    for (BarRow row; read.series.bars.size() < count && rows.next(row);) {
      if (!row.priced) {
        ++read.left_out;
        continue;
      }
      try {
        read.series.bars.push_back(bar_of(rows, row, product));
      } catch (const DecimalError& error) {
        throw BarFileError(rows.where() + ": " + error.what());
      }
      if (const auto why = boundary::refusal(read.series.bars.back(), ground))
        throw BarFileError(rows.where() + ": " + why->text());
    }
    rows.report_notes();
  } catch (const BarFileError&) {
    throw;
  } catch (const TextFileError& error) {
    throw BarFileError(error.what());
  }
  return read;
}

}  // namespace tally::job
