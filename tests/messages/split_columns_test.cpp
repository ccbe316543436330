// The columnar encoding of a fill's allocation rows (FillSplit).
#include <thread>

#include "messages/fixed_divisor.hpp"
#include "messages/stored_codec.hpp"
#include "tests/support/catch.hpp"
#include "tests/system/fuzz/laws.hpp"
#include "tests/messages/random_message.hpp"
#include "tests/messages/random_value.hpp"

using namespace tally;
using test::same;

namespace {

std::vector<std::byte> bytes_of(const Message& message) { return test::stored(message); }

constexpr Int128 units_max = static_cast<Int128>(~static_cast<unsigned __int128>(0) >> 1);

struct FillShape {
  std::size_t rows = 3;
  bool fee_in_kind = false;  // the venue takes its fee in kind, from the quantity
};

// A random fill, allocated as the netting book does it. Cash is exact, and each fee is its pro rata share or one unit more.
FillSplit allocated_fill(test::RandomValues& random, FillShape shape) {
  static constexpr std::int64_t lots[] = {1, 1'000, 1'000'000'000, 25'000'000'000};
  FillSplit split;
  split.batch = {ProductId("BTC-USD"), BatchKind::shared, random.below(1'000)};
  split.order = ClientOrderId("order-1");
  split.execution = ExecutionId("x-" + std::to_string(random.below(1'000)));
  split.price = Price::from_units(static_cast<std::int64_t>(random.below(90'000'000'000'000)) - 5'000'000'000'000);
  split.multiplier = random.below(3) == 0 ? 50 : 1;
  split.lot = Quantity::from_units(lots[random.below(4)]);
  split.minimum_unit = random.below(4) == 0 ? Money::whole(1) : Money::from_units(10'000'000'000'000'000);
  const bool sells = random.below(2) == 0;
  std::vector<std::int64_t> parts;
  std::int64_t all = 0;
  for (std::size_t i = 0; i < shape.rows; ++i) all += parts.emplace_back(1 + random.below(random.below(2) ? 9 : 1'000'000));
  const Int128 fee = (static_cast<Int128>(random.bits()) << random.below(20)) * (random.below(4) == 0 ? -1 : 1);
  for (std::size_t i = 0; i < shape.rows; ++i) {
    SplitRow row;
    row.intent = {SubscriptionId("sub-" + std::to_string(10'000 + 3 * i)), 1 + random.below(3)};
    row.investor = InvestorId("inv-" + std::to_string(i / 2));
    row.quantity = Quantity::from_units(split.lot.units() * (sells ? -parts[i] : parts[i]));
    if (shape.fee_in_kind) row.quantity -= Quantity::from_units(static_cast<Int128>(random.below(2)));
    row.fee =
        Money::from_units(fee * parts[i] / all + (shape.fee_in_kind ? static_cast<Int128>(random.below(1'000'000'000)) : 0));
    const WholeUnits change = whole_units(-notional(split.price, row.quantity, split.multiplier) - row.fee, split.minimum_unit);
    row.cash = change.whole;
    row.residual = change.residual;
    split.quantity += row.quantity;
    split.fee += row.fee;
    split.rows.push_back(row);
  }
  return split;
}

FillSplit read(std::span<const std::byte> bytes) {
  return std::get<FillSplit>(read_message(FillSplit::about.number, FillSplit::about.version, bytes));
}

void check_read_back(const FillSplit& split) {
  const auto bytes = bytes_of(split);
  const FillSplit decoded = read(bytes);
  REQUIRE(same(split, decoded));
  REQUIRE(bytes_of(decoded) == bytes);
}

// The encoded fields that precede the rows and their format tag.
std::vector<std::byte> head_of(FillSplit split) {
  split.rows.clear();
  auto bytes = bytes_of(split);
  bytes.resize(bytes.size() - 2);  // drop the format tag (0) and the row count (0)
  return bytes;
}

std::vector<std::byte> in_full(const FillSplit& split) {
  auto bytes = head_of(split);
  bytes.push_back(std::byte{0});
  const auto rows = store_state(split.rows);
  bytes.insert(bytes.end(), rows.begin(), rows.end());
  return bytes;
}

}  // namespace

TEST_CASE("A division by a fixed divisor is exact for every number of 128 bits") {
  using Wide = FixedDivisor::Wide;
  test::RandomValues random(7);
  const auto any = [&] { return static_cast<Wide>(random.make<Money>().units()) >> random.below(2); };
  for (int i = 0; i < 20'000; ++i) {
    const Wide divisor = std::max<Wide>(any(), 1);
    const FixedDivisor fixed(divisor);
    for (const Wide number : {any(), any(), any() / divisor * divisor, any() / divisor * divisor - 1}) {
      const auto [quotient, remainder] = fixed.of(number);
      REQUIRE((quotient == number / divisor && remainder == number % divisor));
    }
    if (static_cast<Int128>(divisor) <= 0) continue;
    const Money value = Money::from_units(random.make<Money>().units() / 2);
    const Money unit = Money::from_units(static_cast<Int128>(divisor) / 2 + 1);
    const WholeUnits expected = whole_units(value, unit);
    const WholeUnits found = whole_units(value, FixedDivisor(static_cast<Wide>(unit.units())));
    REQUIRE((found.whole == expected.whole && found.residual == expected.residual));
  }
}

TEST_CASE("Allocation rows survive a round trip through the much shorter columnar encoding") {
  for (std::uint64_t seed = 0; seed < 600; ++seed) {
    test::RandomValues random(seed);
    const FillSplit split = allocated_fill(random, {1 + random.below(40), seed % 3 == 0});
    INFO("seed " << seed << ": " << test::hex(bytes_of(split)));
    check_read_back(split);
    CHECK(bytes_of(split).size() < in_full(split).size());
    CHECK_THROWS_AS(read(in_full(split)), StoredError);
  }
}

TEST_CASE("A journal entry keeps a fill's rows in columns, with and without a fractional multiplier") {
  test::RandomValues random(3);
  FillSplit split = allocated_fill(random, {30});
  split.lot = Quantity::whole(1);
  split.multiplier = 1;
  split.contract_size = Ratio::parse(GENERATE("0", "0.01"));
  split.quantity = Quantity::whole(30);
  split.fee = {};
  for (SplitRow& row : split.rows) {
    const WholeUnits change = whole_units(-notional(split.price, split.lot, multiplier_of(split)), split.minimum_unit);
    row = {row.intent, row.investor, split.lot, change.whole, {}, change.residual};
  }
  Entry entry;
  entry.events.push_back({{}, 0, split});
  std::vector<std::byte> bytes;
  store_entry(entry, bytes);
  CHECK(bytes.size() < store_state(split.rows).size());
  CHECK(same(std::get<FillSplit>(read_entry(bytes).events.at(0).body), split));
}

TEST_CASE("Rows that cannot be derived from their fill are stored unchanged") {
  const auto change = [](auto& amount, std::int64_t by) {
    amount = std::remove_reference_t<decltype(amount)>::from_units(amount.units() + by);
  };
  for (std::uint64_t seed = 0; seed < 600; ++seed) {
    test::RandomValues random(seed);
    FillSplit split = allocated_fill(random, {1 + random.below(20), seed % 5 == 0});
    SplitRow& row = split.rows[random.below(split.rows.size())];
    const std::int64_t by = static_cast<std::int64_t>(random.below(5)) - 2;
    switch (random.below(12)) {
      case 0:
        change(row.cash, by);
        break;
      case 1:
        change(row.residual, by);
        break;
      case 2:
        change(row.fee, by);
        break;
      case 3:
        change(row.quantity, by);
        break;
      case 4:
        row.quantity = -row.quantity;
        break;
      case 5:
        row.cash = Money::from_units(by < 0 ? -units_max - 1 : units_max);
        break;
      case 6:
        row.fee = Money::from_units(by < 0 ? -units_max - 1 : units_max);
        break;
      case 7:
        row.quantity = Quantity::from_units(by < 0 ? -units_max - 1 : units_max);
        break;
      case 8:
        split.fee = Money::from_units(by < 0 ? -units_max - 1 : units_max);
        break;
      case 9:
        split.quantity = Quantity::from_units(by < 0 ? -units_max - 1 : by);
        break;
      case 10:
        split.lot = Quantity::from_units(by < 0 ? -units_max - 1 : by);
        break;
      default:
        split.minimum_unit = Money::from_units(by < 0 ? -units_max - 1 : by);
        break;
    }
    INFO("seed " << seed);
    check_read_back(split);
  }
}

TEST_CASE("A round trip keeps the division of a row's money into cash and residual") {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    test::RandomValues random(seed);
    FillSplit split = allocated_fill(random, {1 + random.below(6), seed % 2 == 0});
    SplitRow& row = split.rows[random.below(split.rows.size())];
    const Money one = Money::from_units(1);
    for (const Money moved : {split.minimum_unit, -split.minimum_unit, one, -one}) {
      row.cash -= moved;
      row.residual += moved;
      INFO("seed " << seed << " moved " << moved.text());
      check_read_back(split);
      row.cash += moved;
      row.residual -= moved;
    }
  }
}

TEST_CASE("Truncated, bit-flipped or non-canonical columns are either decoded exactly or refused") {
  std::size_t accepted = 0;
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    test::RandomValues random(seed);
    const FillSplit split = allocated_fill(random, {1 + random.below(12), seed % 2 == 0});
    auto bytes = bytes_of(split);
    INFO("seed " << seed << ": " << test::hex(bytes));
    for (std::size_t size = 0; size < bytes.size(); ++size) REQUIRE_THROWS_AS(read(std::span(bytes).first(size)), StoredError);
    const auto check = [&] {
      try {
        const FillSplit other = read(bytes);
        REQUIRE(bytes_of(other) == bytes);
        ++accepted;
      } catch (const StoredError&) {
      }
    };
    for (std::size_t bit = 0; bit < 8 * bytes.size(); ++bit) {
      INFO("bit " << bit);
      const auto mask = static_cast<std::byte>(1 << bit % 8);
      bytes[bit / 8] ^= mask;
      check();
      bytes[bit / 8] ^= mask;
    }
    const std::size_t form = head_of(split).size();
    for (int other = 0; other < 256; ++other) {
      INFO("form " << other);
      bytes[form] = static_cast<std::byte>(other);
      check();
    }
  }
  CHECK(accepted > 1'000);
}

TEST_CASE("Fees are stored as numbers only if one bit per row cannot represent them") {
  test::RandomValues random(1);
  FillSplit split = allocated_fill(random, {2, false});
  auto bytes = bytes_of(split);
  const std::size_t form = head_of(split).size();
  REQUIRE(bytes[form] == std::byte{1});
  const auto bits = std::to_integer<int>(bytes.back());
  bytes[form] = std::byte{5};
  bytes.back() = static_cast<std::byte>(2 * (bits & 1));
  bytes.push_back(static_cast<std::byte>(2 * (bits >> 1)));
  CHECK_THROWS_WITH(read(bytes), "stored bytes: non-canonical row encoding");
}

TEST_CASE("Ten thousand rows take eight bytes each, whatever the thread stored before") {
  test::RandomValues random(3);
  const FillSplit one = allocated_fill(random, {10'000, false});
  FillSplit other = allocated_fill(random, {10'000, false});
  other.rows[5'000].intent.number += 1'000'000;
  const auto fresh = [](const FillSplit& split) {
    std::vector<std::byte> bytes;
    std::thread([&] { bytes = bytes_of(split); }).join();
    return bytes;
  };
  CHECK(bytes_of(one).size() < 85'000);
  for (const FillSplit* split : {&std::as_const(one), &std::as_const(other), &std::as_const(one), &std::as_const(one)}) {
    const auto bytes = bytes_of(*split);
    REQUIRE(bytes == fresh(*split));
    REQUIRE(same(*split, read(bytes)));
  }
}

TEST_CASE("A row count that exceeds the input is refused before memory is allocated") {
  test::RandomValues random(1);
  auto bytes = head_of(allocated_fill(random, {2, false}));
  for (const int byte : {1, 0xFF, 0xFF, 0xFF, 0xFF, 0x7F, 0, 0, 0, 0}) bytes.push_back(static_cast<std::byte>(byte));
  CHECK_THROWS_WITH(read(bytes), "stored bytes: count exceeds the remaining bytes");
}

TEST_CASE("Thirty thousand damaged entries with columnar rows are either refused or decoded exactly") {
  test::RandomValues random(11);
  std::size_t accepted = 0;
  for (int run = 0; run < 30'000; ++run) {
    Entry entry{7, 1, 6, 6, Time{1}, Time{2}, {}, {}};
    entry.events.push_back(
        {{EntityKind::netting_book, Symbol("BTC-USD")}, 1, allocated_fill(random, {1 + random.below(4), run % 2 == 0})});
    auto bytes = test::stored(entry);
    for (auto damages = 1 + random.below(3); damages > 0; --damages)
      bytes[random.below(bytes.size())] = static_cast<std::byte>(random.bits());
    INFO("run " << run);
    REQUIRE_NOTHROW(accepted += fuzz::check_stored_entry(bytes));
  }
  CHECK(accepted > 1'000);
}
