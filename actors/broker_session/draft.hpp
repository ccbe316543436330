// What one decision says, and what the orders are like after it.
#pragma once

#include "actors/broker_session/broker_session.hpp"
#include "messages/stop_order_id.hpp"

namespace tally {

// What a trade did at the provider that no book has: somebody's, and nobody's here.
struct Unbooked {
  ProductId product{};
  Quantity quantity{};  // signed; below zero: of what was unbooked before, and has an owner now
  Price price{};
  Money fee{};
  Time at{};
  std::string currency{};  // of the fee; empty: the account's
};

// What one decision says, together with the orders as it leaves them: a venue's own records may tell several things
// about one order. Copies are made of what is touched only; a decision about one report needs none. An order found
// here changes under its reference when something is said of it.
class Draft {
 public:
  enum class Copies : bool { none, touched };

  Draft(const BrokerSessionState& state, const Moment& moment, Out<BrokerSession::Events>& out, Copies copies)
      : state_(state), moment_(moment), out_(out), keeps_(copies == Copies::touched), is_silent_(state.has_second_copy()) {}

  const Moment& moment() const { return moment_; }

  bool is_restoring() const { return state_.restored_since.has_value() || is_silent_; }
  // Whether another copy of the account trades. This draft then drops its cancels and changes, which stay wanted.
  bool is_silent() const { return is_silent_; }

  // Call it with every fill and open order before anything is said of them.
  void check_origin(const ExecutionReported& report) {
    if (is_silent_ || !second_copy::is_evidence(state_, moment_.self, report) || disputed(report.order, report.execution)) return;
    out_(SecondCopyFound{report.order, report.product, moment_.now});
    is_silent_ = true;
  }

  Multiplier multiplier_of(ProductId product) const {
    const auto size = state_.lots.find(product);
    return size == state_.lots.end() ? Multiplier{} : size->second.multiplier;
  }

  const Order* find(const ClientOrderId& id) const {
    const auto touched = touched_.find(id);
    return touched == touched_.end() ? state_.find(id) : &touched->second;
  }

  template <class E>
  void operator()(E event) {
    if (is_silent_ && (std::is_same_v<E, OrderCancelCommanded> || std::is_same_v<E, OrderChangeCommanded>)) return;
    if constexpr (requires(Order& order) { record(order, event); })
      if (keeps_) record(touched_.try_emplace(event.order, *find(event.order)).first->second, event);
    out_(std::move(event));
  }

  // Records and alerts; the same dispute once.
  void mismatch(const ClientOrderId& order, const ExecutionId& execution, RuleId why, Severity severity, std::string reason,
                const Unbooked& fact = {}) {
    const Dispute dispute{order, execution, why};
    if (state_.disputes.contains(dispute) || (keeps_ && !disputed_.insert(dispute).second)) return;
    unbooked(order, execution, why, reason, fact);
    if (is_restoring() && !find(order)) severity = Severity::info;  // the restore has one alert, and lists these
    out_(AlertTriggered{why, severity, std::string(order.text()), std::move(reason), moment_.now});
  }

  // Records without an alert.
  void unbooked(const ClientOrderId& order, const ExecutionId& execution, RuleId why, std::string reason, const Unbooked& fact) {
    ReportMismatched event{order, execution, why, std::move(reason)};
    event.product = fact.product;
    event.quantity = fact.quantity;
    event.price = fact.price;
    event.fee = fact.fee;
    event.at = fact.at;
    event.currency = fact.currency;
    if (find(order)) return (*this)(std::move(event));
    out_(std::move(event));
  }

  // Whether this trade of nobody's order was told before, under whatever rule.
  bool disputed(const ClientOrderId& order, const ExecutionId& execution) const {
    const auto among = [&](const std::set<Dispute>& known) {
      const auto place = known.lower_bound({order, execution, {}});
      return place != known.end() && place->order == order && place->execution == execution;
    };
    if (is_leg_id(order.text()) && disputed({}, execution)) return true;  // earlier releases reported no id for an unknown leg
    return !execution.empty() && (among(state_.disputes) || among(disputed_));
  }

  // Whether a trade of then may be one of an order of ours that is forgotten here.
  bool may_be_forgotten(Time at) const {
    // A backup forgets nothing while it is not in use, and neither does a replaced node.
    const Time known_to = state_.restored_since.value_or(is_silent_ ? Time{} : moment_.now);
    return at < known_to + -state_.closed_kept_ns || at <= state_.forgotten_to;
  }

 private:
  const BrokerSessionState& state_;
  const Moment& moment_;
  Out<BrokerSession::Events>& out_;
  bool keeps_;
  bool is_silent_;
  std::map<ClientOrderId, Order> touched_;
  std::set<Dispute> disputed_;
};

}  // namespace tally
