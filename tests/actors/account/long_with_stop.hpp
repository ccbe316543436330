// The starting point of most tests of protective stops.
#pragma once

#include "tests/actors/account/protected_account.hpp"

namespace tally::account {

// The source a is long 100 shares from 100, with a stop at 95.
struct LongWithStop : ProtectedAccount {
  LongWithStop() {
    join("a1", 70);
    join("a2", 30);
    protect("a");
    signal("a", 1);
    REQUIRE(resting() == "sell 100 at 95");
  }

  SendSignal entry_decided_at(Time at) {
    SendSignal entry = signal_of("a", 1);
    entry.window = EntryWindow{at, rig.now + ns_per_day};
    return entry;
  }
  ProductId define(const char* name, std::int64_t mark) {
    rig.market[ProductId(name)] = {Price::whole(mark), Price::parse("0.01")};
    submit(ProductDefined{ProductId(name), Quantity::whole(1), Price::parse("0.01"), 1, one_cent});
    return ProductId(name);
  }
};

}  // namespace tally::account
