// Random account histories at a mock venue with random faults. The books must always match the venue's in the end.
#include <random>

#include "tests/lib/binance_spot/rig.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using test::VenueFaults;

namespace {

class RandomSpotHistory {
 public:
  explicit RandomSpotHistory(unsigned seed) : dice_(seed), rig_(test::virtual_rig()) {}

  void live(int steps) {
    REQUIRE(rig_->run_until([&] { return rig_->desk().is_connected(); }));
    for (int i = 0; i < steps; ++i) {
      if (one_in(3)) inject_faults();
      act();
      rig_->advance_ms(static_cast<int>(dice_() % 400));
    }
    rig_->venue.inject_faults([](VenueFaults& bad) { bad = {}; });
    REQUIRE(rig_->run_until([&] { return rig_->desk().is_connected(); }));
    rig_->advance_ms(5'000);
    rig_->check_books_match();
    CHECK(rig_->desk().open_orders().size() == rig_->venue.open());
  }

 private:
  bool one_in(unsigned n) { return dice_() % n == 0; }
  std::string quantity() { return "0.00" + std::to_string(1 + dice_() % 9); }

  void inject_faults() {
    const unsigned action = static_cast<unsigned>(dice_() % 10);
    rig_->venue.inject_faults([&](VenueFaults& bad) {
      switch (action) {
        case 0:
          bad.fail_but_place = 1;
          break;
        case 1:
          bad.lose_responses = 1;
          break;
        case 2:
          bad.truncate_responses = 1;
          break;
        case 3:
          bad.lose_orders = 1;
          break;
        case 4:
          bad.late_orders = 1;
          break;
        case 5:
          bad.lose_events = 3;
          break;
        case 6:
          bad.events_twice = !bad.events_twice;
          break;
        case 7:
          bad.events_first = !bad.events_first;
          break;
        case 8:
          bad.fill_during_cancel = 1;
          break;
        default:
          bad.fills_per_market_order = 1 + static_cast<int>(dice_() % 4);
      }
    });
  }

  void act() {
    const unsigned action = static_cast<unsigned>(dice_() % 12);
    if (action < 3) return keep(one_in(2) ? rig_->buy(quantity()) : rig_->sell(quantity()));
    if (action < 6) return keep(rig_->buy(quantity(), std::to_string(48'000 + dice_() % 1'900)));
    if (action == 6) return rig_->venue.set_price(std::to_string(48'500 + dice_() % 2'000));
    if (action == 7) return rig_->venue.end_connections(one_in(2));
    if (action == 8 && one_in(3)) return rig_->restart();
    if (orders_.empty()) return;
    const ClientOrderId order = orders_[dice_() % orders_.size()];
    if (action < 11) return rig_->cancel(order);
    rig_->change(order, ++changes_, one_in(2) ? "" : std::to_string(48'000 + dice_() % 1'900));
  }
  void keep(const ClientOrderId& order) { orders_.push_back(order); }

  std::mt19937_64 dice_;
  std::unique_ptr<test::Rig> rig_;
  std::vector<ClientOrderId> orders_;
  std::uint32_t changes_ = 0;
};

}  // namespace

TEST_CASE("After any history, no order is duplicated or lost, and the books match the venue's") {
  for (unsigned seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed);
    RandomSpotHistory(seed).live(40);
  }
}
