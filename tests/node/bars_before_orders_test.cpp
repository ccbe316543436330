// The simulated exchange inside a node receives bars and orders in the same sequence, whatever the timing of threads.
#include "tests/support/catch.hpp"
#include "tests/node/account_story.hpp"

using namespace tally;

TEST_CASE("An order sent at a bar's close reaches the venue after all bars with that timestamp") {
  std::size_t copies = 1;
  AccountStory* story = nullptr;
  AccountStory account(std::make_shared<MemoryJournal>(), AccountStory::default_profile(),
                       [&](std::span<const BarObserved> bars) {
                         std::vector<BarObserved> many;  // provokes a race: delivering these takes longer than creating the order
                         for (std::size_t copy = 0; copy < copies; ++copy) many.insert(many.end(), bars.begin(), bars.end());
                         story->node().show(many, "test:bars");
                       });
  story = &account;
  account.minute("42000", "475");
  account.deposit("ada", "100000");
  account.subscribe("ada-trend", "ada", "trend", "BTC-USD", "60000");
  account.signal("trend", "BTC-USD", 1);  // waits in the netting window until the next close
  const Offset before = account.journal().end(account.venue());
  copies = 1'500;
  account.minute("42010", "476");

  std::size_t bars = 0;
  std::vector<std::size_t> bars_before_order;
  for_each_entry(account.journal(), account.venue(), before + 1, account.journal().end(account.venue()), [&](const Entry& entry) {
    for (const Event& event : entry.events) {
      bars += std::holds_alternative<BarObserved>(event.body);
      if (std::holds_alternative<OrderCommanded>(event.body)) bars_before_order.push_back(bars);
    }
  });
  CHECK(bars_before_order == std::vector{2 * copies});
}
