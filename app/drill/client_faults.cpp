// What clients do: poison, and readers that do not read.
#include <boost/json.hpp>

#include "app/drill/fault_lists.hpp"
#include "messages/json.hpp"
#include "node/core/fresh_key.hpp"

namespace tally::drill {
namespace {

namespace json = boost::json;

// A subscription throws at its next inputs until it is stopped; the rest of the account goes on. Then an operator lets it go on.
void poison(Scene& scene, FaultSeen& seen) {
  const DrillNode& node = scene.leading();
  const ProductId product = scene.world.profile().products.front().product;
  const std::uint32_t tries = scene.world.profile().supervision.attempts_max;
  const std::string entity = "subscription/" + drill_source(product);
  seen.what = entity + " fails on its next " + std::to_string(tries) + " attempts; an operator resumes it after 3 s";
  seen.stops = entity;
  scene.world.ask(node, {{"op", "fail"}, {"entity", entity}, {"times", tries}, {"cause", "drill: poison"}}, 5);
  seen.at = seen.service_from = scene.now();
  // Without an input nothing fails.
  const SendSignal signal{fresh_key(), SignalSourceId(drill_source(product)), product, {}, {}};
  scene.world.ask(node, {{"op", "submit"}, {"producer", "drill:poison"}, {"message", to_json(Message(signal))}}, 10);
  scene.watch(3'000);
  const EntityResumed resume{fresh_key(), OperatorId("drill"), entity_of(entity)};
  scene.world.ask(scene.leading(), {{"op", "submit"}, {"producer", "drill:operator"}, {"message", to_json(Message(resume))}}, 10);
  seen.healed = scene.now();
}

// Ten connections that ask for entries and never read an answer.
void slow_readers(Scene& scene, FaultSeen& seen) {
  const DrillNode& node = scene.leading();
  seen.what = "ten clients of " + node.name + " request journal entries and read nothing for 5 s";
  const std::string question = json::serialize(
      json::object{{"op", "entries"}, {"shard", scene.world.profile().account.account.text()}, {"from", 1}, {"count", 1'024}});
  std::vector<LineSocket> readers;
  seen.missed = node.name + " accepted no client connection";
  for (int n = 0; n < 10; ++n) {
    auto reader = LineSocket::connect(node.data.socket());
    if (!reader) continue;
    reader->give_up_writing_after(1);
    seen.missed.reset();
    try {
      for (int times = 0; times < 50; ++times) reader->write_line(question);
    } catch (const SocketError&) {  // it takes no more: that is the point
    }
    readers.push_back(*std::move(reader));
  }
  seen.at = seen.service_from = scene.now();
  scene.watch(5'000);
  readers.clear();
  seen.healed = scene.now();
}

}  // namespace

void add_client_faults(std::vector<Fault>& all) {
  all.push_back(
      {"poison", "one command always crashes an entity, which stops while the account keeps running", 1, can_always, poison});
  all.push_back({"slow-readers", "clients request data and never read it", 1, can_always, slow_readers});
}

}  // namespace tally::drill
