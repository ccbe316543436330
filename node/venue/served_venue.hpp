// Interface of a venue behind a VenueServer (venue_server.hpp): the simulated exchange (venue_node.hpp) or a broker
// (node/broker/).
//
// Calls come from any thread, some with the server's locks held, so take() and end() must return immediately.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "actors/host/live/outcome.hpp"
#include "persistence/journal.hpp"
#include "venues/market_queries.hpp"
#include "venues/venue_traits.hpp"

namespace tally {

// Callbacks from a venue to its server, called from any thread.
struct VenueListener {
  std::function<void()> recorded;  // the venue's journal grew without a request from the server
  std::function<void()> compare;   // the venue may have missed events, so accounts should reconcile
};

class ServedVenue {
 public:
  using Done = std::function<void(const Outcome&)>;

  virtual ~ServedVenue() = default;

  // Returns why the venue does not serve this account, or an empty string if it does.
  virtual std::string refusal(AccountId) const { return {}; }
  // Submits an order, an amendment, a cancel or a state request. `done` is called later, from another thread. A refused message
  // has no effect.
  virtual void take(Message message, const std::string& producer, Done done) = 0;
  // Feeds in bars that closed at the same time, at most one per product.
  virtual void show(std::span<const BarObserved> bars, const std::string& source, Done done) = 0;

  // The initial snapshot for each session: the newest bar of each product, and the reports that stay valid until superseded.
  virtual std::vector<BarObserved> newest_bars() const = 0;
  virtual std::vector<Message> standing_reports() const { return {}; }
  virtual std::vector<OrderCommanded> working_orders(AccountId account) = 0;
  // Whether the recorded event is a venue report, which goes only to the account that it concerns. Bars go to all accounts.
  virtual bool is_report(const Event& event) const = 0;

  virtual Offset end() const = 0;  // the last durable journal offset
  virtual const Journal& journal() const = 0;
  virtual Symbol shard() const = 0;
  virtual Time now() const = 0;
  virtual std::optional<BrokerTermsReported> terms() const { return std::nullopt; }  // set only by a broker process
  virtual bool simulated() const = 0;                                                // true if no real money is traded
  virtual std::string standing() const { return "{}"; }                              // the status for operators, as JSON
  virtual void settle() = 0;  // blocks until every submitted message has its response
  // Registers the listener; an empty one removes it. Overrides store it, so it is passed by value.
  virtual void ring(VenueListener) {}  // NOLINT(performance-unnecessary-value-param)

  // Called at each login. `created` distinguishes accounts with the same name, and is zero if the node did not send it. Returns
  // the reason for refusing the login, or an empty string.
  virtual std::string log_in(AccountId account, Time /*created*/) { return refusal(account); }
  virtual VenueTraits traits() const { return {simulated()}; }

  // These three may wait for the broker.
  virtual HistoryReply history(const BarQuery&) { return {}; }
  virtual QuoteReply quote(ProductId) { return {}; }
  virtual HoursReply hours() { return {}; }
  virtual BarProgress bar_progress() const { return {}; }  // VenueListener::recorded announces a change
};

}  // namespace tally
