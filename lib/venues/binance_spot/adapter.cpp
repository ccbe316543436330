// Broker adapter for Binance spot. It forwards each command to the Session on the connection's I/O thread. BrokerDesk is the
// adapter's interface for reporting to the account and looking up recorded orders.
#include "venues/binance_spot/adapter.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>

#include "messages/codes.hpp"
#include "venues/binance_spot/checks.hpp"
#include "venues/binance_spot/connection.hpp"
#include "venues/binance_spot/session.hpp"

namespace tally {

using namespace binance_spot;

struct BinanceSpot::Running {
  Running(const BinanceSettings& settings, const ApiKey& key, BrokerDesk& desk)
      : session(settings, key, desk, static_cast<std::uint64_t>(desk.now().ns)),
        connection(session, settings.hosts, [&desk] { return desk.now(); }) {}

  Session session;
  Connection connection;
};

BinanceSpot::BinanceSpot(BinanceSettings settings, ApiKey key, std::vector<ProductDefined> products)
    : settings_(std::move(settings)), key_(std::move(key)), products_(std::move(products)) {
  std::set<std::string> symbols;
  std::set<ProductId> names;
  for (const BinanceProduct& one : settings_.products)
    if (!symbols.insert(one.symbol).second || !names.insert(one.product).second)
      throw std::invalid_argument("product " + std::string(one.product.text()) + " or symbol " + one.symbol + " is listed twice");
}

BinanceSpot::~BinanceSpot() = default;

const BinanceProduct* BinanceSpot::product_of(ProductId product) const {
  const auto found = std::ranges::find(settings_.products, product, &BinanceProduct::product);
  return found == settings_.products.end() ? nullptr : &*found;
}

void BinanceSpot::start(BrokerDesk& desk) {
  running_ = std::make_unique<Running>(settings_, key_, desk);
  running_->connection.post([this, &session = running_->session](Time now) {
    session.on_fee_rate = [this](ProductId product, std::optional<Ratio> rate) {
      std::lock_guard lock(fee_rates_mutex_);
      if (rate || !fee_rates_.contains(product)) fee_rates_[product] = rate;
    };
    session.start(now);
  });
}

void BinanceSpot::stop() { running_.reset(); }

std::string BinanceSpot::preview(const OrderCommanded& order) const {
  const BinanceProduct* const product = product_of(order.batch.product);
  if (!product) return "not sent: no symbol is configured for " + std::string(order.batch.product.text());
  if (const std::string why = cannot_place(order); !why.empty()) return "not sent: " + why;
  const Request request =
      binance_spot::place(order, std::string(order.order.text()), order.quantity, product->symbol, settings_.self_trade);
  std::string text = "order.place";
  for (const Field& field : request.fields) text += " " + field.name + "=" + field.value;
  return text;
}

std::optional<std::string> BinanceSpot::place(const OrderCommanded& order) {
  if (!product_of(order.batch.product))
    return "the broker settings have no symbol for " + std::string(order.batch.product.text());
  if (std::string why = cannot_place(order); !why.empty()) return why;
  if (!running_) return std::string(text_of(Code::NOT_CONNECTED));
  running_->connection.post([&session = running_->session, order](Time now) { session.place(order, now); });
  return std::nullopt;
}

void BinanceSpot::cancel(const OrderCancelCommanded& cancel, const DeskOrder& order) {
  if (!running_) return;
  running_->connection.post([&session = running_->session, cancel, order](Time now) { session.cancel(cancel, order, now); });
}

void BinanceSpot::change(const OrderChangeCommanded& change, const DeskOrder& order) {
  if (!running_) return;
  running_->connection.post([&session = running_->session, change, order](Time now) { session.change(change, order, now); });
}

void BinanceSpot::proceed(const PlacementDecided& decided) {
  if (running_) running_->connection.post([&session = running_->session, decided](Time now) { session.proceed(decided, now); });
}

void BinanceSpot::restore(const JournalExtracted&) {
  if (running_) running_->connection.post([&session = running_->session](Time now) { session.restore(now); });
}

void BinanceSpot::ask(const VenueStateRequested& state_request) {
  if (!running_) return;
  running_->connection.post([&session = running_->session, state_request](Time now) { session.ask(state_request, now); });
}

// The market never closes, so the reply has only fee rates.
HoursReply BinanceSpot::hours() {
  std::lock_guard lock(fee_rates_mutex_);
  HoursReply reply;
  if (fee_rates_.size() < settings_.products.size()) reply = {QueryStatus::try_again, "the fee rates are not known yet"};
  reply.terms.emplace();
  for (const auto& [product, rate] : fee_rates_) reply.terms->push_back({product, rate});
  return reply;
}

std::vector<BrokerCheck> BinanceSpot::check() { return check_account(settings_, key_, products_); }

}  // namespace tally
