// Words the tasks for an exit that an outage may have lost, and for a chart that names only its orders' sides.
#include "node/operations/source_tasks.hpp"

#include "actors/signal/signal.hpp"
#include "node/operations/task_list.hpp"
#include "node/operations/task_text.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

void add_outage_task(SignalSourceId source, const AlertTriggered& outage, const std::vector<SubscriptionId>& holders,
                     TaskList& tasks) {
  tasks.add(Code::SIGNALS_MAY_BE_LOST, source.text(),
            phrase("{} Positions are open in {}.", outage.text, first_names({holders.begin(), holders.end()})),
            phrase("Compare them with the source, and send a missed signal {}. {}",
                   either("by hand (see `tally signal send --help`)", "on the Strategies screen"),
                   offer("If they agree", ActionKind::CONFIRM_POSITIONS, source)));
}

void add_side_task(SignalSourceId source, const std::vector<Phrase>& products, TaskList& tasks) {
  tasks.add(Code::SIDE_AMBIGUOUS, source.text(),
            phrase("{} sent sell for {} while it was flat, so its buy may cover a short and is refused too.", source,
                   first_names(products)),
            phrase("Add market_position to its alerts. If it never goes short, {}.",
                   suggest(ActionKind::SEND_FLAT, source, products.front())));
}

}  // namespace

void add_source_tasks(ShardReading& reading, const StatusFacts& facts, const FollowedSources& followed,
                      std::vector<HealthProblem>& rows) {
  TaskList tasks;
  for (const auto& [source, outage] : facts.outages)
    if (const auto holders = followed.holders.find(source); holders != followed.holders.end())
      add_outage_task(source, outage, holders->second, tasks);
  std::map<SignalSourceId, std::vector<Phrase>> refused_products;
  reading.for_each<Signal>([&](Symbol product, const Signal::State& state) {
    for (const SignalSourceId source : state.may_be_short) refused_products[source].emplace_back(product.text());
  });
  for (const auto& [source, products] : refused_products) add_side_task(source, products, tasks);
  tasks.append_to(rows);
}

}  // namespace tally
