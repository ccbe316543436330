// Tests of the compact row encoding of a backtest's journal entries.
#include "app/backtest/output/entry_rows.hpp"

#include <random>

#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::backtest;
using fast_path::As;
using fast_path::Row;

namespace {

using Bytes = std::vector<std::uint8_t>;

Bytes written(EntryRows& rows, const Row& row) {
  Bytes bytes(EntryRows::size_max);
  bytes.resize(static_cast<std::size_t>(rows.write(row, bytes.data()) - bytes.data()));
  return bytes;
}

}  // namespace

TEST_CASE("A row stores its numbers with delta-of-delta encoding") {
  const auto row_of = [](int offset, int price, int sequence, int bid) {
    Row row;
    row.add(As::count, offset);
    row.add(As::number, price);
    row.add(std::string_view("ab"));
    row.add(As::count, sequence);
    row.add(As::number, bid);
    row.add(As::number, bid + 2);
    return row;
  };
  EntryRows rows;
  CHECK(written(rows, row_of(10, 100, 7, 99)) == Bytes{20, 0xC8, 1, 2, 'a', 'b', 5, 1, 4});
  CHECK(written(rows, row_of(12, 97, 9, 96)) == Bytes{4, 5, 2, 'a', 'b', 0, 0, 0});
}

TEST_CASE("Rows are read as they were written, however far their numbers are apart") {
  std::mt19937_64 random(1);
  const std::vector<As> kinds{As::wide, As::count, As::number, As::text, As::count, As::wide, As::number, As::wide};
  EntryRows out, in;
  for (int round = 0; round < 2'000; ++round) {
    Row row, read;
    for (const As kind : kinds) {
      const auto bits = static_cast<Int128>(static_cast<unsigned __int128>(random()) << 64 | random()) >> random() % 128;
      if (kind == As::text)
        row.add(std::string_view(std::string(random() % (Row::text_max + 1), 'x')));
      else if (kind == As::wide)
        row.add(kind, bits);
      else
        row.add(kind, kind == As::count ? Int128{static_cast<std::uint64_t>(bits)} : static_cast<std::int64_t>(bits));
    }
    const Bytes bytes = written(out, row);
    StoreReader reader(std::as_bytes(std::span(bytes)));
    in.read(reader, kinds, read);
    REQUIRE(reader.at_end());
    for (std::size_t i = 0; i < kinds.size(); ++i)
      REQUIRE((kinds[i] == As::text ? read.text(i) == row.text(i) : read.number(i) == row.number(i)));
  }
}
