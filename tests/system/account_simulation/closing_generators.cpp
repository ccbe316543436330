// A step of the accounting simulation in which a day's closing marks (end-of-day prices) arrive after prices have moved and
// orders have filled. The fee checks know nothing of the delay, so the fees must be those of a punctual close.
#include "tests/system/account_simulation/accounting_world.hpp"

namespace tally::account_simulation {
namespace closing_steps {

ClosingMarksRecorded closing_marks(AccountingWorld& world, Time day_end) {
  ClosingMarksRecorded close{day_end, {}};
  for (const ProductDefined& terms : accounting_universe().products) {
    close.marks.push_back({terms.product, world.broker().price(terms.product), day_end});
    if (!terms.rate_product.empty())
      close.marks.back().rate = ExchangeRate{world.broker().price(terms.rate_product), "close", day_end};
  }
  std::ranges::sort(close.marks, {}, &ClosingMark::product);
  return close;
}

void close_late(AccountingWorld& world, Random& random) {
  const Time midnight{((world.now().ns + 2 * ns_per_s) / ns_per_day + 1) * ns_per_day};
  world.advance(midnight - world.now() - ns_per_s);
  const ClosingMarksRecorded close = closing_marks(world, midnight);
  world.submit(MarketHoursReported{acme, {world.now(), midnight + 60 * ns_per_s}, world.now()});
  world.await_closing_marks();
  world.advance(2 * ns_per_s);
  const auto& all = accounting_generators();
  for (const std::string_view name : {"price move", "signal", "deposit", "signal"})
    if (random.chance(70)) std::ranges::find(all, name, &AccountingGenerator::name)->generate(world, random);
  world.fill_and_deliver();
  if (random.chance(20)) world.restart(random.chance(50));
  world.submit(close);
}

}  // namespace closing_steps

std::vector<AccountingGenerator> closing_generators() { return {{"late closing marks", 2, {}, closing_steps::close_late}}; }

}  // namespace tally::account_simulation
