// Test fixture for the paper performance tables: three days of a node with two strategies.
#pragma once

#include "files/bars/bar_generator.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/account_story.hpp"

namespace tally {

// Two strategies with opposite signals on two products. An `open_positions_max` of 0 denies every entry.
struct PaperStory {
  explicit PaperStory(std::int64_t open_positions_max) {
    Profile profile = AccountStory::default_profile();
    for (ProductDefined& product : profile.products) product.netting_window_ms = 0;
    profile.limits.open_positions_max = open_positions_max;
    node = std::make_unique<AccountNode>(profile, journal);
    const auto btc = job::generate_bars(job::product_of("BTC-USD"), 5, count).bars,
               spy = job::generate_bars(job::product_of("SPY"), 6, count).bars;
    for (std::size_t i = 0; i < count; ++i) {
      const std::vector<BarObserved> moment{btc[i], spy[i]};
      node->show(moment, "test");
      node->settle();
      if (i % 240 != 17) continue;
      say("trend", "BTC-USD", i % 480 < 240 ? 1 : -1);
      say("turn", "BTC-USD", i % 480 < 240 ? -1 : 1);
      say("turn", "SPY", i % 480 < 240 ? 1 : 0);
    }
    node->settle();
  }

  // Sends a signal: 1 is long, -1 is short and 0 is flat.
  void say(const char* source, const char* product, int direction) {
    SendSignal signal;
    signal.key = IdempotencyKey("s" + std::to_string(++keys));
    signal.source = SignalSourceId(source);
    signal.product = ProductId(product);
    signal.direction.value = static_cast<std::int8_t>(direction);
    signal.stop_loss_ratio = Ratio::parse("0.05");
    REQUIRE(node->command(signal, "test").accepted);
  }

  // The number of one-minute bars per product.
  static constexpr std::size_t count = 3 * 1'440;
  std::shared_ptr<MemoryJournal> journal = std::make_shared<MemoryJournal>();
  std::unique_ptr<AccountNode> node;
  int keys = 0;
};

}  // namespace tally
