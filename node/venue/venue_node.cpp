#include "node/venue/venue_node.hpp"

#include <boost/json.hpp>

#include "actors/host/backtest/time_step.hpp"
#include "actors/programs.hpp"
#include "actors/simulated_exchange/simulated_exchange.hpp"
#include "messages/json_codec.hpp"
#include "node/storage/shard_configuration.hpp"
#include "node/core/shard_names.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

VenueNode::VenueNode(const Profile& profile, std::shared_ptr<Journal> journal)
    : products_(profile.products), traits_{true, profile.venue_reach.allow_short, profile.venue_reach.allow_credit},
      shard_(venue_shard_of(profile.venue.venue)), journal_(std::move(journal)) {
  for (const Symbol shard : journal_->shards())
    if (shard != shard_)
      throw ProfileError("the journal belongs to '" + std::string(shard.text()) + "', but the profile is for '" +
                         std::string(shard_.text()) + "'. Give each venue its own data directory");
  const bool live = profile.clock == ClockChoice::live;
  time_ = std::make_shared<TimeAuthority>(live ? TimeAuthority::Mode::live : TimeAuthority::Mode::backtest);
  const StartingPoint point = starting_point(*journal_, shard_);
  for (const auto& [product, bar] : point.bars) newest_[product] = bar;
  time_->set(point.at);
  node_ = std::make_unique<Node>("venue", journal_, time_);
  ShardOptions options;
  options.supervision = profile.supervision;
  options.snapshot_every = profile.storage.snapshot_every;
  options.effect = [](const Entry&, const Event&, Port) {};  // sessions follow the journal: see venue_server.hpp
  options.shard = shard_;
  options.program = &venue_program();
  node_->start_shard(options);
  configure_shard(*node_, *journal_, shard_, point, venue_configuration(profile));
  node_->settle();
}

void VenueNode::take(Message message, const std::string& producer, Done done) {
  const auto follow = [this](const auto* command) {
    if (command && command->commanded_at.ns < next_close_ns_) time_->set(command->commanded_at);
  };
  follow(get_if<OrderCommanded>(&message));
  follow(get_if<OrderCancelCommanded>(&message));
  follow(get_if<OrderChangeCommanded>(&message));
  std::vector<Message> messages;
  messages.push_back(std::move(message));
  node_->submit(shard_, std::move(messages), producer, std::move(done));
}

// Of what accounts hold the most counts: a price that is possible for each of them.
boundary::Context VenueNode::ground() const {
  boundary::Context ground{products_, wall_clock()};
  ground.last = [this](ProductId product) {
    std::lock_guard lock(mutex_);
    const auto bar = newest_.find(product);
    return bar == newest_.end() ? std::nullopt : std::optional(bar->second.close);
  };
  ground.held = [this](ProductId product) {
    ShardReading reading(*journal_, shard_);
    Quantity most;
    for (const auto& [key, quantity] : reading.state<SimulatedExchange>(shard_).positions)
      if (key.product == product) most = std::max(most, abs(quantity));
    return most;
  };
  return ground;
}

void VenueNode::show(std::span<const BarObserved> bars, const std::string& source, Done done) {
  match(bars, {}, source, std::move(done));
}

bool VenueNode::expect(std::span<const BarObserved> bars) {
  if (std::ranges::any_of(bars, [this](const BarObserved& bar) { return boundary::refusal(bar, ground()).has_value(); })) return false;
  next_close_ns_ = bars.front().closed_at.ns;
  std::lock_guard lock(mutex_);
  return std::ranges::any_of(bars, [this](const BarObserved& bar) {
    const auto known = newest_.find(bar.product);
    return known == newest_.end() || known->second.closed_at < bar.closed_at;
  });
}

void VenueNode::open(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes, Time at) {
  time_->set(std::min(at, bars.front().closed_at));
  node_->submit(shard_, backtest::venue_input(bars, quotes, backtest::BarEdge::opened), "bars:bar-open");
  node_->settle();
}

void VenueNode::match(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes, const std::string& source, Done done) {
  for (const BarObserved& bar : bars)
    if (const auto why = boundary::refusal(bar, ground())) return done(refused_with(why->rule.text(), why->text()));
  if (time_->mode() != TimeAuthority::Mode::live)
    for (const BarObserved& bar : bars) time_->set(bar.closed_at);
  remember(bars);
  node_->submit(shard_, backtest::venue_input(bars, quotes, backtest::BarEdge::closed), source, std::move(done));
  node_->clock_moved();
}

bool VenueNode::is_report(const Event& event) const { return port_of(event) == Port::account; }

void VenueNode::remember(std::span<const BarObserved> bars) {
  std::lock_guard lock(mutex_);
  for (const BarObserved& bar : bars) {
    const auto [it, added] = newest_.try_emplace(bar.product, bar);
    if (!added && it->second.closed_at < bar.closed_at) it->second = bar;
  }
}

std::vector<BarObserved> VenueNode::newest_bars() const {
  std::lock_guard lock(mutex_);
  std::vector<BarObserved> bars;
  for (const auto& [product, bar] : newest_) bars.push_back(bar);
  return bars;
}

// Read from the state's JSON, as tally entity show does: a cancel on disconnect is rare, and keeps no second book of orders.
std::vector<OrderCommanded> VenueNode::working_orders(AccountId account) {
  std::vector<OrderCommanded> working;
  const boost::json::value state = node_->state_of(shard_, {EntityKind::simulated_exchange, shard_});
  if (!state.is_object()) return working;
  for (const auto& [id, order] : state.at("orders").as_object()) {
    if (order.at("status").as_string() != "working") continue;
    OrderCommanded command;
    json_codec::read(order.at("command"), JsonPath(), command);
    if (command.account == account) working.push_back(command);
  }
  return working;
}

}  // namespace tally
