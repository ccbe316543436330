#include "node/strategies/anchor_feed.hpp"

#include <charconv>

#include "files/bars/bar_generator.hpp"

namespace tally {
namespace {

// What a decimal wrote is a number.
double double_of(const std::string& text) {
  double value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

}  // namespace

void AnchorFeed::add(std::uint32_t role, std::function<bool(AnchorBar&)> read) {
  Source source{std::move(read), {}, false};
  source.bar.role = role;
  source.open = source.read(source.bar);
  sources_.push_back(std::move(source));
}

void AnchorFeed::add_file(std::uint32_t role, const std::string& file, BarStamp stamp) {
  const auto rows = std::make_shared<BarRows>(file, stamp.side, stamp.words);
  if (rows->usual_length_ns().value_or(0) > anchor_ns_)
    throw TextFileError(
        file + ": the bars are longer than the strategy's anchor timeframe (the timeframe on which its rules are evaluated): " +
        std::to_string(*rows->usual_length_ns() / ns_per_s) + " s");
  add(role, [left_out = left_out_, rows, at_end = stamp.at_end, length = anchor_ns_, row = BarRow(),
             contract = std::optional<std::string>()](AnchorBar& bar) mutable {
    do {
      if (!rows->next(row)) return false;
      if (contract.value_or(row.contract) != row.contract)
        throw TextFileError(rows->where() + ": " + row.contract + " follows " + *contract +
                            ", but the bars of a role must all belong to one contract");
      contract = row.contract;
      if (!row.priced) ++*left_out;
    } while (!row.priced);
    const std::int64_t before = bar.closed_at;
    bar.closed_at = span_of(row, at_end, length).end;
    if (before < bar.closed_at && bar.closed_at - before < length)
      throw TextFileError(rows->where() + ": the interval between bars is shorter than the strategy's anchor timeframe (the "
                          "timeframe on which its rules are evaluated). Use bars of that timeframe");
    bar.bar = {double_of(row.prices[0].text()), double_of(row.prices[1].text()), double_of(row.prices[2].text()),
               double_of(row.prices[3].text()), double_of(row.volume.text())};
    return true;
  });
}

void AnchorFeed::add_generated(std::uint32_t role, const std::string& product, std::size_t count, std::uint64_t seed,
                               bool trending) {
  const ProductDefined defined = job::product_of(product);
  const auto series = std::make_shared<job::Series>(trending ? job::generate_trending_bars(defined, seed, count)
                                                             : job::generate_bars(defined, seed, count));
  add(role, [series, next = std::size_t{0}](AnchorBar& bar) mutable {
    if (next == series->bars.size()) return false;
    const job::Bar& from = series->bars[next++];
    bar.closed_at = from.closed_at.ns;
    bar.bar = {double_of(from.open.text()), double_of(from.high.text()), double_of(from.low.text()), double_of(from.close.text()),
               double_of(from.volume.text())};
    return true;
  });
}

void AnchorFeed::next(std::vector<AnchorBar>& bars, std::size_t most) {
  bars.clear();
  while (bars.size() < most) {
    Source* first = nullptr;
    for (Source& source : sources_)
      if (source.open &&
          (!first || std::pair(source.bar.closed_at, source.bar.role) < std::pair(first->bar.closed_at, first->bar.role)))
        first = &source;
    if (!first) return;
    bars.push_back(first->bar);
    first->open = first->read(first->bar);
  }
}

}  // namespace tally
