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
using DoorBell = VenueListener;  // released name

class ServedVenue {
 public:
  using Done = std::function<void(const Outcome&)>;

  virtual ~ServedVenue() = default;

  // Why it has no place for the account; empty: it has one.
  virtual std::string refusal(AccountId) const { return {}; }
  // An order, its change or cancel, or a question. `done` comes later, from another thread; what is refused left no trace.
  virtual void take(Message message, const std::string& producer, Done done) = 0;
  // Bars that closed at one time, at most one a product.
  virtual void show(std::span<const BarObserved> bars, const std::string& source, Done done) = 0;

  // What every session is told at first: the newest bar of each product, and reports that hold until another comes.
  virtual std::vector<BarObserved> newest_bars() const = 0;
  virtual std::vector<Message> standing_reports() const { return {}; }
  virtual std::vector<OrderCommanded> working_orders(AccountId account) = 0;
  // Whether the recorded event is a report of the venue, which goes to the account that it is about. Bars go to everybody.
  virtual bool is_report(const Event& event) const = 0;

  virtual Offset end() const = 0;  // of what is durable
  virtual const Journal& journal() const = 0;
  virtual Symbol shard() const = 0;
  virtual Time now() const = 0;
  virtual std::optional<BrokerTermsReported> terms() const { return std::nullopt; }  // of a broker process
  virtual bool simulated() const = 0;                                                // nobody's money is there
  virtual std::string standing() const { return "{}"; }                              // how it is, as JSON, for an operator
  virtual void settle() = 0;  // returns when all that was taken is answered
  // Registers the listener; an empty one removes it. Overrides store it, so it is passed by value.
  virtual void ring(VenueListener) {}  // NOLINT(performance-unnecessary-value-param)

  // Called at each login. `created` tells accounts of one name apart, and is ns 0 if the node did not send it. Returns the reason
  // for refusing the login, or an empty string.
  virtual std::string log_in(AccountId account, Time /*created*/) { return refusal(account); }
  virtual VenueTraits traits() const { return {simulated()}; }

  // These three may wait for the broker.
  virtual HistoryReply history(const BarQuery&) { return {}; }
  virtual QuoteReply quote(ProductId) { return {}; }
  virtual HoursReply hours() { return {}; }
  virtual BarProgress bar_progress() const { return {}; }  // VenueListener::recorded announces a change
};

}  // namespace tally
