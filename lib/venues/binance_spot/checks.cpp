// The pre-flight checks of `tally broker check` for Binance spot. Verdict::missing marks a failed check.
#include "venues/binance_spot/checks.hpp"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <mutex>

#include "venues/binance_spot/connection.hpp"
#include "venues/binance_spot/session.hpp"

namespace tally::binance_spot {
namespace {

using Verdict = BrokerCheck::Verdict;
namespace json = boost::json;

Time wall_clock() {
  const auto since = std::chrono::system_clock::now().time_since_epoch();
  return {std::chrono::duration_cast<std::chrono::nanoseconds>(since).count()};
}

// A stub account without orders or products, used to test the subscription to account events.
class SubscriptionProbe : public BrokerDesk {
 public:
  void say(std::vector<Message>) override {}
  std::optional<DeskOrder> find(const std::string&) const override { return std::nullopt; }
  std::vector<DeskOrder> open_orders() const override { return {}; }
  void name(const ClientOrderId&, const std::string&) override {}
  std::vector<VenuePosition> positions() const override { return {}; }
  std::vector<ExecutionReported> executions(Time) const override { return {}; }
  void connected(bool is_connected, const std::string&) override {
    const std::lock_guard lock(mutex_);
    subscribed_ = subscribed_ || is_connected;
    changed_.notify_all();
  }
  void note(std::string_view, Severity, std::string, std::string text) override {
    const std::lock_guard lock(mutex_);
    last_error_ = std::move(text);
  }
  void show(std::vector<BarObserved>) override {}
  Time now() const override { return wall_clock(); }
  AccountId account() const override { return AccountId("check"); }
  const std::vector<ProductDefined>& products() const override { return no_products_; }

  // Waits for the subscription. Returns the error, or an empty string on success.
  std::string wait(std::int64_t within_ms) {
    std::unique_lock lock(mutex_);
    if (changed_.wait_for(lock, std::chrono::milliseconds(within_ms), [&] { return subscribed_; })) return {};
    return last_error_.empty() ? "timed out while connecting" : last_error_;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  bool subscribed_ = false;
  std::string last_error_;
  const std::vector<ProductDefined> no_products_;
};

class Checker {
 public:
  Checker(const BinanceSettings& settings, const ApiKey& key) : settings_(settings), key_(key) {}

  std::vector<BrokerCheck> run(const std::vector<ProductDefined>& products) {
    if (!check_venue_clock() || !check_venue_account()) return results_;
    check_venue_rights();
    check_venue_fees();
    for (const BinanceProduct& one : settings_.products) check_venue_product(one, products);
    check_venue_events();
    return results_;
  }

 private:
  void add(std::string what, Verdict verdict, std::string text) {
    results_.push_back({std::move(what), verdict, std::move(text)});
  }

  Reply send_request(const Request& request) const {
    const Time now = wall_clock();
    const Stamp stamp{now.ns / ns_per_ms + venue_clock_ahead_ms_, settings_.rules.recv_window_ms};
    return read_body(fetch(settings_.hosts, http(request, key_, stamp), settings_.rules.connect_within_ms), now);
  }

  bool check_venue_clock() {
    const Time before = wall_clock();
    const Reply reply = send_request({Call::time});
    const Time after = wall_clock();
    if (!reply.good()) {
      add("clock", Verdict::missing, settings_.hosts.rest_host + " is not responding: " + reply.text);
      return false;
    }
    venue_clock_ahead_ms_ =
        reply.result.as_object().at("serverTime").to_number<std::int64_t>() - (before.ns + (after - before) / 2) / ns_per_ms;
    const bool in_sync = std::abs(venue_clock_ahead_ms_) < 500;
    add("clock", in_sync ? Verdict::good : Verdict::warning,
        "the venue's clock is " + std::to_string(venue_clock_ahead_ms_) + " ms ahead" +
            (in_sync
                 ? ""
                 : ". Requests use the venue's time, but you should synchronize this machine's clock (see `chronyc tracking`)"));
    return true;
  }

  bool check_venue_account() {
    const Reply reply = send_request({Call::account});
    if (!reply.good()) {
      add("key", Verdict::missing,
          "the venue rejected the API key: " + reply.text +
              ". Check that it is an Ed25519 key with read and trade permissions for this machine's IP address");
      return false;
    }
    add("key", Verdict::good, "accepted by the venue");
    const json::object& body = reply.result.as_object();
    const bool may_trade = body.at("canTrade").as_bool();
    const std::string type(body.at("accountType").as_string());
    add("account", type == "SPOT" && may_trade ? Verdict::good : Verdict::missing,
        type + (may_trade ? ", trading enabled" : ", trading disabled. Contact the venue"));
    return true;
  }

  void check_venue_rights() {
    const Reply reply = send_request({Call::rights});
    if (!reply.good())  // test networks lack this endpoint
      return add("rights", Verdict::warning,
                 "cannot read the API key's permissions (" + reply.text + "). Check that withdrawals are disabled");
    const json::object& body = reply.result.as_object();
    const auto has_permission = [&](const char* permission) {
      return body.contains(permission) && body.at(permission).as_bool();
    };
    if (!has_permission("enableSpotAndMarginTrading"))
      add("rights", Verdict::missing, "the API key has no trading permission. Enable spot trading for it");
    else if (has_permission("enableWithdrawals"))
      add("rights", Verdict::warning, "the API key allows withdrawals, which Tallystick does not need. Disable that permission");
    else if (!has_permission("ipRestrict"))
      add("rights", Verdict::warning, "the API key works from any IP address. Restrict it to this machine's address");
    else
      add("rights", Verdict::good, "trading enabled, withdrawals disabled, restricted by IP address");
  }

  void check_venue_fees() {
    if (settings_.products.empty()) return;
    const Reply reply = send_request(commission(settings_.products.front().symbol));
    if (!reply.good()) return add("fees", Verdict::warning, "cannot read the fee settings: " + reply.text);
    const json::value* const discount = reply.result.as_object().if_contains("discount");
    const bool in_bnb = discount && discount->is_object() && discount->as_object().contains("enabledForAccount") &&
                        discount->as_object().at("enabledForAccount").as_bool();
    if (in_bnb)
      return add("fees", Verdict::warning,
                 "fees are paid in BNB while the account holds any. Unless BNB is one of its products, no investor is "
                 "charged for them. Turn off BNB fee payment at the venue");
    add("fees", Verdict::good, "charged in the purchased asset for buys, and in " + settings_.currency + " for sells");
  }

  void check_venue_product(const BinanceProduct& configured, const std::vector<ProductDefined>& products) {
    const std::string name(configured.product.text());
    const auto defined = std::ranges::find(products, configured.product, &ProductDefined::product);
    if (defined == products.end()) return add(name, Verdict::missing, "this product is not defined in the account's profile");
    const Reply reply = send_request(instrument(configured.symbol));
    if (!reply.good()) return add(name, Verdict::missing, configured.symbol + ": " + reply.text);
    const Instrument listing = read_instrument(reply.result, configured.symbol);
    results_.push_back(
        check_product(*defined, report_of(listing, configured.product, {}, wall_clock()), listing.quote, settings_.currency));
    if (results_.back().verdict == Verdict::missing) return;
    const Money test_notional = std::max(listing.notional_min, Money::whole(5)) + listing.notional_min;
    const Reply test_reply = send_request(
        {Call::test,
         {{"symbol", configured.symbol}, {"side", "BUY"}, {"type", "MARKET"}, {"quoteOrderQty", test_notional.text()}}});
    add(name + " test order", test_reply.good() ? Verdict::good : Verdict::missing,
        test_reply.good() ? "the venue accepted a test order (no order was placed)"
                          : "the venue rejected a test order: " + test_reply.text);
  }

  void check_venue_events() {
    SubscriptionProbe listener;
    BinanceSettings without_products = settings_;
    without_products.products.clear();
    Session session(without_products, key_, listener, static_cast<std::uint64_t>(wall_clock().ns));
    std::string why;
    {
      const Connection connection(session, settings_.hosts, wall_clock);
      why = listener.wait(settings_.rules.connect_within_ms);
    }
    add("account events", why.empty() ? Verdict::good : Verdict::missing,
        why.empty() ? "subscribed" : settings_.hosts.api_host + ": " + why);
  }

  const BinanceSettings& settings_;
  const ApiKey& key_;
  std::int64_t venue_clock_ahead_ms_ = 0;
  std::vector<BrokerCheck> results_;
};

bool is_multiple_of_venue_step(auto ours, auto theirs) {
  return theirs.units() == 0 || (ours.units() != 0 && ours.units() % theirs.units() == 0);
}

}  // namespace

BrokerCheck check_product(const ProductDefined& product, const InstrumentReported& at_venue, const std::string& quote,
                          const std::string& currency) {
  BrokerCheck check{std::string(product.product.text()), Verdict::missing, {}};
  if (quote != currency)
    check.text = "the product is quoted in " + quote + ", but the account currency is " + currency;
  else if (!is_multiple_of_venue_step(product.lot, at_venue.lot))
    check.text =
        "the profile's lot size " + product.lot.text() + " is not a multiple of the venue's. Set it to " + at_venue.lot.text();
  else if (!is_multiple_of_venue_step(product.tick, at_venue.tick))
    check.text =
        "the profile's tick size " + product.tick.text() + " is not a multiple of the venue's. Set it to " + at_venue.tick.text();
  else if (multiplier_of(product) != Multiplier{})
    check.text = "the profile's multiplier is " + multiplier_of(product).text() + ". Set it to 1";
  if (!check.text.empty()) return check;
  check.verdict = at_venue.trades ? Verdict::good : Verdict::warning;
  check.text = at_venue.status + ", lot " + at_venue.lot.text() + ", tick " + at_venue.tick.text() + ", minimum notional " +
               at_venue.notional_min.text() + " " + currency;
  return check;
}

std::vector<BrokerCheck> check_account(const BinanceSettings& settings, const ApiKey& key,
                                       const std::vector<ProductDefined>& products) {
  return Checker(settings, key).run(products);
}

}  // namespace tally::binance_spot
