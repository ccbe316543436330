// Test fixture for the Binance adapter: the order helpers of Rig, and a variant that runs in virtual time without a socket.
// desk() records the adapter's reports, and `venue` is the mock exchange.
#include "tests/lib/binance_spot/rig.hpp"

#include "venues/binance_spot/session.hpp"
#include "tests/support/catch.hpp"

namespace tally::test {

using namespace binance_spot;

BinanceSettings quick_settings() {
  BinanceSettings settings;
  settings.currency = "USDT";
  settings.products = {{ProductId("BTC-USDT"), "BTCUSDT"}};
  BinanceRules& rules = settings.rules;
  rules.recv_window_ms = 600;
  rules.answer_within_ms = 400;
  rules.believe_after_ms = 300;
  rules.look_every_ms = 1'000;
  rules.ask_within_ms = 20'000;
  rules.backoff_ms = 20;
  rules.backoff_ms_max = 80;
  rules.connect_within_ms = 5'000;
  rules.ping_after_ms = 500;
  rules.pong_within_ms = 2'000;
  return settings;
}

OrderCommanded order_of(const std::string& id, Side side, const std::string& quantity, const std::string& limit) {
  OrderCommanded order;
  order.order = ClientOrderId(id);
  order.batch.product = ProductId("BTC-USDT");
  order.side = side;
  order.quantity = Quantity::parse(quantity);
  order.account = AccountId("demo");
  if (limit.empty()) return order;
  order.type = OrderType::limit;
  order.limit = Price::parse(limit);
  return order;
}

ClientOrderId Rig::place(const OrderCommanded& order) {
  desk().record(order);
  send(order);
  return order.order;
}
ClientOrderId Rig::buy(const std::string& quantity, const std::string& limit) {
  return place(order_of("T" + std::to_string(++orders_), Side::buy, quantity, limit));
}
ClientOrderId Rig::sell(const std::string& quantity, const std::string& limit) {
  return place(order_of("T" + std::to_string(++orders_), Side::sell, quantity, limit));
}

void Rig::cancel(const ClientOrderId& order) {
  const DeskOrder tracked = *desk().find(std::string(order.text()));
  send(OrderCancelCommanded{order, tracked.command.batch.product, AccountId("demo"), {}}, tracked);
}

void Rig::change(const ClientOrderId& order, std::uint32_t number, const std::string& limit) {
  const DeskOrder tracked = *desk().find(std::string(order.text()));
  OrderChangeCommanded change;
  change.order = order;
  change.number = number;
  change.product = tracked.command.batch.product;
  change.side = tracked.command.side;
  change.quantity = tracked.command.quantity;
  if (!limit.empty()) {
    change.type = OrderType::limit;
    change.limit = Price::parse(limit);
  }
  desk().record(change);
  send(change, tracked);
}

void Rig::advance_ms(int ms) {
  const Time end = desk().now() + ms * ns_per_ms;
  run_until([&] { return desk().now() >= end; }, ms / 1'000 + 5);
}

// Waits for the order to end, and checks its final status.
bool Rig::ends_with_status(const ClientOrderId& order, const std::string& expected_status) {
  const bool ended = run_until([&] { return !desk().final_status_of(order).empty(); });
  CAPTURE(desk().final_message_of(order));
  CHECK(desk().final_status_of(order) == expected_status);
  return ended;
}

// Queries the account's state at the venue through the adapter.
VenueStateReported Rig::query_state() {
  const std::uint64_t request = ++state_requests_;
  VenueStateRequested state_request;
  state_request.request = request;
  send(state_request);
  REQUIRE(run_until([&] { return desk().state() && desk().state()->request == request; }, 30));
  return *desk().state();
}

// Checks that the adapter's reports add up to the venue's balances, which start at 2 BTC and 100,000 USDT.
void Rig::check_books_match() {
  const VenueStateReported state = query_state();
  REQUIRE(state.complete);
  CHECK(state.positions.at(0).quantity == Quantity::whole(2) + desk().bought());
  CHECK(*state.cash == Money::whole(100'000) + desk().cash());
  CHECK(venue.balance("BTC") == Money::from_units(state.positions.at(0).quantity.units() * 1'000'000'000));
  CHECK(venue.balance("USDT") == *state.cash);
  CHECK(venue.placed_more_than_once() == 0);
  CHECK(state.open_orders.size() == venue.open());
  CHECK(desk().open_orders().size() <= venue.open());
}

namespace {

// Advances virtual time in steps of 10 ms. Messages arrive without latency.
class VirtualRig : public Rig {
 public:
  explicit VirtualRig(const BinanceSettings& settings) : settings_(settings), desk_([this] { return now_; }) { restart(); }

  MemoryDesk& desk() override { return desk_; }
  void restart() override {
    for (const unsigned link : links_) venue.on_disconnect(link);
    links_.clear();
    link_offset_ += 1'000;
    desk_.connected(false, "");
    const ApiKey key{"testkey1", [](std::string_view) { return std::string("c2lnbmVk"); }};
    session_ = std::make_unique<Session>(settings_, key, desk_, 1);
    session_->start(now_);
    deliver();
  }
  bool run_until(const std::function<bool()>& condition, int seconds) override {
    for (const Time end = now_ + seconds * ns_per_s; !condition();) {
      if (now_ >= end) return false;
      now_ = now_ + 10 * ns_per_ms;
      session_->tick(now_);
      deliver();
    }
    return true;
  }

 private:
  std::int64_t now_ms() const { return now_.ns / ns_per_ms; }

  void deliver() {
    for (bool moved = true; moved;) {
      moved = false;
      for (Action& action : session_->take_actions()) {
        moved = true;
        std::visit([&](auto& one) { perform(one); }, action);
      }
      for (const OutgoingFrame& text : venue.due(now_ms())) {
        moved = true;
        if (!links_.contains(text.connection)) continue;
        if (text.half || text.end)
          end(text.connection, "end of file");
        else
          session_->text(text.connection - link_offset_, text.text, now_);
      }
    }
  }

  void perform(const LinkCommand& order) {
    const unsigned link = order.link + link_offset_;
    if (order.kind == LinkCommand::Kind::ping) return session_->heard(order.link, now_);
    if (order.kind == LinkCommand::Kind::close) return end(link, order.why);
    if (!venue.connected(link)) return session_->lost(order.link, "refused", now_);
    links_.insert(link);
    session_->opened(order.link, now_);
  }
  void perform(const WriteText& text) {
    if (links_.contains(text.link + link_offset_)) venue.receive(text.link + link_offset_, text.text, now_ms());
  }
  void perform(const Fetch& fetch) {
    const VenueHttpResponse response = venue.http(fetch.request.verb, fetch.request.target, fetch.request.key_name, now_ms());
    const auto wait = response.headers.find("Retry-After");
    session_->fetched(fetch.id,
                      {response.status, response.body, wait == response.headers.end() ? 0 : std::stoll(wait->second), 20}, now_);
  }
  void end(unsigned link, const std::string& why) {
    if (links_.erase(link) == 0) return;
    venue.on_disconnect(link);
    session_->lost(link - link_offset_, why, now_);
  }

  BinanceSettings settings_;
  Time now_{1'760'000'000 * ns_per_s};
  MemoryDesk desk_;
  std::unique_ptr<Session> session_;
  std::set<unsigned> links_;
  // Added to the session's connection numbers, so that they stay unique at the venue across restarts.
  unsigned link_offset_ = 0;

  void send(const OrderCommanded& order) override {
    act([&] { session_->place(order, now_); });
  }
  void send(const OrderCancelCommanded& cancel, const DeskOrder& order) override {
    act([&] { session_->cancel(cancel, order, now_); });
  }
  void send(const OrderChangeCommanded& change, const DeskOrder& order) override {
    act([&] { session_->change(change, order, now_); });
  }
  void send(const VenueStateRequested& state_request) override {
    act([&] { session_->ask(state_request, now_); });
  }
  void act(const auto& operation) {
    operation();
    deliver();
  }
};

}  // namespace

std::unique_ptr<Rig> virtual_rig(const BinanceSettings& settings) { return std::make_unique<VirtualRig>(settings); }

}  // namespace tally::test
