// Tests of the stored encoding of nested structs that gained an optional field in a later format, such as a fee's hurdle rate.
#include "messages/ledger.hpp"
#include "messages/stored_codec.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("A hurdle is flagged in the fee's kind, and takes no byte if it is absent") {
  std::vector<FeeTerms> terms{{FactKind::performance_fee, {}, {}}};
  std::vector<std::uint8_t> expected{1, 11, 0, 0, 0, 0, 2};
  if (GENERATE(false, true)) {
    terms.front().hurdle = Ratio::from_units(3);
    expected = {1, 0x8b, 2, 0, 0, 0, 0, 2, 6};
  }
  CHECK(std::ranges::equal(store_state(terms), std::as_bytes(std::span(expected))));
  CHECK(read_state<std::vector<FeeTerms>>(store_state(terms)) == terms);
}
