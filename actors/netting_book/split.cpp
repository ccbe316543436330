#include "actors/netting_book/split.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>
#include <array>
#include <bit>
#include <boost/container/small_vector.hpp>
#include <string>

#include "actors/netting_book/column.hpp"
#include "messages/assert.hpp"
#include "messages/pro_rata.hpp"

namespace tally {
namespace {

// A row that may take one more lot. Its next lot is due when `missing / weight` * W more lots have been given out.
struct Candidate {
  std::uint64_t missing;   // W - remainder, > 0
  std::uint64_t weight;    // > 0
  std::uint64_t tie;
  std::uint64_t row;
};

bool due_before(const Candidate& a, const Candidate& b) {
  const auto left = static_cast<unsigned __int128>(a.missing) * b.weight;
  const auto right = static_cast<unsigned __int128>(b.missing) * a.weight;
  if (left != right) return left < right;
  return a.tie != b.tie ? a.tie < b.tie : a.row < b.row;
}

// When the next lots of many rows are due, coarsely: 32 places from a moment to its double. Who is due earlier never has a later
// place.
class Calendar {
 public:
  static constexpr std::uint16_t never = 58 * 32 + 64;

  Calendar(std::span<const std::uint64_t> missing, const auto& weight_of, std::int64_t total)
      : places_(missing.size()) {
    const int shift = std::countl_zero(static_cast<std::uint64_t>(total));
    for (std::size_t row = 0; row < missing.size(); ++row) {
      const std::uint64_t due = (missing[row] << shift) / std::max<std::uint64_t>(weight_of(row), 1);
      const int beyond = std::max(static_cast<int>(std::bit_width(due)) - 6, 0);
      const std::uint16_t place = missing[row] == 0 ? never : static_cast<std::uint16_t>(beyond * 32 + (due >> beyond));
      places_[row] = place;
      ++rows_at_[place];
    }
  }

  // The place at which the `count`-th row stands, and how many stand before that place.
  std::pair<std::uint16_t, std::int64_t> place_of(std::int64_t count) const {
    std::uint16_t place = 0;
    std::int64_t before = 0;
    for (; before + rows_at_[place] < count; ++place) before += rows_at_[place];
    return {place, before};
  }
  std::uint16_t operator[](std::size_t row) const { return places_[row]; }

 private:
  RowColumn<std::uint16_t> places_;
  std::array<std::uint32_t, never + 1> rows_at_{};
};

constexpr std::size_t many_rows = 256;

// Gives one more to the `count` rows that are due first, of those with `missing` > 0. There are at least so many.
void give_to_first(std::int64_t count, std::span<const std::uint64_t> missing, const auto& weight_of, std::int64_t total,
                   std::span<const Share> ties, const auto& give) {
  if (count == 0) return;
  boost::container::small_vector<Candidate, 16> close;  // who of these goes first is looked at exactly
  const auto consider = [&](std::size_t row) { close.push_back({missing[row], weight_of(row), ties[row].tie, row}); };
  if (missing.size() < many_rows) {
    for (std::size_t row = 0; row < missing.size(); ++row)
      if (missing[row] != 0) consider(row);
  } else {
    const Calendar calendar(missing, weight_of, total);
    const auto [last, before] = calendar.place_of(count);
    count -= before;
    for (std::size_t row = 0; row < missing.size(); ++row) {
      give(row, calendar[row] < last ? 1 : 0);  // a coin's toss, so no branch
      if (calendar[row] == last) consider(row);
    }
  }
  const auto end = close.begin() + count;
  if (end != close.end()) std::nth_element(close.begin(), end, close.end(), due_before);
  for (auto it = close.begin(); it != end; ++it) give(it->row, 1);
}

// Leaves room for `each * part` of an amount rounded down: far beyond any ledger.
template <class Amount>
constexpr Amount largest_amount = Amount::from_units(static_cast<Int128>(1) << 126);

template <class Amount>
void divide(Amount amount, std::span<const std::int64_t> parts, std::int64_t parts_total, std::span<const Share> tie_rows,
            std::span<Amount> amounts) {
  TALLY_ASSERT(parts_total > 0 && parts.size() == tie_rows.size() && parts.size() == amounts.size());
  if (abs(amount) > largest_amount<Amount>) decimal_text::overflow("an allocation");
  // amount = each * parts_total + rest with 0 <= rest < parts_total, for a rebate (negative) too.
  Int128 each = amount.units() / parts_total;
  Int128 rest = amount.units() % parts_total;
  if (rest < 0) {
    rest += parts_total;
    each -= 1;
  }
  const ProRata owed(static_cast<std::int64_t>(rest), parts_total);
  const RowColumn<std::uint64_t> missing(parts.size());
  auto left = static_cast<std::int64_t>(rest);
  std::int64_t total = 0;
  std::int64_t open = 0;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const auto [floor, remainder] = owed.of(parts[i]);
    amounts[i] = Amount::from_units(each * parts[i] + floor);
    left -= floor;
    total += parts[i];
    missing[i] = remainder > 0 ? static_cast<std::uint64_t>(parts_total) - remainder : 0;
    open += remainder > 0 ? 1 : 0;
  }
  TALLY_ASSERT(total == parts_total);
  TALLY_ASSERT(left >= 0 && left <= open);
  const auto weight_of = [&](std::size_t row) { return static_cast<std::uint64_t>(parts[row]); };
  const auto give = [&](std::size_t row, int more) { amounts[row] = Amount::from_units(amounts[row].units() + more); };
  give_to_first(left, missing, weight_of, parts_total, tie_rows, give);
}

}  // namespace

std::uint64_t tie_of(std::string_view batch, std::string_view subscription) {
  boost::container::small_vector<char, 160> text(batch.size() + 1 + subscription.size(), boost::container::default_init);
  char* const gap = std::ranges::copy(batch, text.data()).out;
  *gap = ' ';  // in no name, so no two pairs read alike
  std::ranges::copy(subscription, gap + 1);
  return XXH3_64bits(text.data(), text.size());
}

void allot(std::span<const Share> shares, std::int64_t weight_total, std::int64_t given, std::span<std::int64_t> allotments) {
  TALLY_ASSERT(weight_total > 0 && given >= 0 && allotments.size() == shares.size());
  const ProRata owed(given, weight_total);
  const RowColumn<std::uint64_t> missing(shares.size());
  std::int64_t left = given;
  std::int64_t weights = 0;
  std::int64_t open = 0;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const Share& share = shares[i];
    const auto [floor, remainder] = owed.of(share.weight);
    // Nobody is more than the begun lot ahead of what is owed.
    TALLY_ASSERT(share.weight >= 0 && share.allotted <= floor + (remainder > 0));
    allotments[i] = std::max(share.allotted, floor);
    left -= allotments[i];
    weights += share.weight;
    const bool may_take = remainder > 0 && share.allotted <= floor;
    missing[i] = may_take ? static_cast<std::uint64_t>(weight_total) - remainder : 0;
    open += may_take ? 1 : 0;
  }
  TALLY_ASSERT(weights == weight_total);
  TALLY_ASSERT(left >= 0 && left <= open);
  const auto weight_of = [&](std::size_t row) { return static_cast<std::uint64_t>(shares[row].weight); };
  give_to_first(left, missing, weight_of, weight_total, shares, [&](std::size_t row, int more) { allotments[row] += more; });
}

void share_out(Money amount, std::span<const std::int64_t> parts, std::int64_t parts_total, std::span<const Share> tie_rows,
               std::span<Money> amounts) {
  divide(amount, parts, parts_total, tie_rows, amounts);
}

void share_out(Quantity amount, std::span<const std::int64_t> parts, std::int64_t parts_total, std::span<const Share> tie_rows,
               std::span<Quantity> amounts) {
  divide(amount, parts, parts_total, tie_rows, amounts);
}

}  // namespace tally
