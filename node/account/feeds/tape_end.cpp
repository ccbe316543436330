// Finds where each product's bars end on a tape (a recording of market data), by reading growing windows back from its end.
#include "node/account/feeds/tape_end.hpp"

#include <algorithm>

#include "persistence/tape/tape_reader.hpp"

namespace tally {
namespace {

constexpr std::uint64_t tape_end_records_max = 1'000'000;

// Returns the number of records that it read.
std::uint64_t read_bar_ends(const std::filesystem::path& tape, Offset from, Offset to, std::map<ProductId, Time>& ends) {
  TapeReader reader(tape);
  reader.seek(from);
  std::uint64_t records = 0;
  for (; records < tape_end_records_max; ++records) {
    try {
      if (!reader.next() || reader.record().offset > to) break;
    } catch (const TapeDamaged&) {
      reader.skip_damage();
      continue;
    }
    if (reader.record().number != MarketBar::about.number) continue;
    const MarketBar bar = std::get<MarketBar>(message_of(reader.record()));
    Time& until = ends.try_emplace(bar.product, bar.opened_at).first->second;
    if (bar.final) until = std::max(until, bar.closed_at);
  }
  return records;
}

}  // namespace

std::map<ProductId, Time> bars_recorded_until(const std::filesystem::path& tape, Offset end,
                                              const std::set<ProductId>& products) {
  std::map<ProductId, Time> found;
  std::uint64_t records = 0;
  for (Offset window = 10'000; end > 0 && found.size() < products.size() && records < tape_end_records_max;) {
    const Offset before = end - std::min(window, end);
    std::map<ProductId, Time> ends;
    records += read_bar_ends(tape, before + 1, end, ends);
    for (const auto& [product, until] : ends)
      if (products.contains(product)) found.try_emplace(product, until);
    end = before;
    window = std::min<Offset>(2 * window, tape_end_records_max);
  }
  return found;
}

}  // namespace tally
