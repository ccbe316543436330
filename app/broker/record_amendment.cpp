// Applies an operator's correction to the records of a stopped broker process: ending an order of unknown state, entering a
// missed fill, or repairing FIX sequence numbers. `desk` is the interface through which an adapter reads and writes those
// records.
#include "app/broker/record_amendment.hpp"

#include <boost/json.hpp>

#include "messages/shape.hpp"
#include "node/broker/missed_trade.hpp"
#include "node/broker/resolve_order.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"

namespace tally {

boost::json::object amend_record(const boost::json::object& request, const BrokerConfig& config, BrokerAdapter& adapter,
                                 BrokerDesk& desk) {
  const auto text = [&](const char* key) { return text_at(request, key); };
  if (text("action") == "resolve") {
    const ExecutionReported final_report = resolve_order(desk, text("order"), text("by"), text("reason"));
    return {{"resolved", final_report.order.text()},
            {"status", shape::enumerator_name(final_report.type)},
            {"filled", final_report.cumulative_quantity.text()}};
  }
  if (text("action") == "trade") {
    const MissedTrade trade{text("order"),
                            ExecutionId(text("execution")),
                            Quantity::parse(text("quantity")),
                            Price::parse(text("price")),
                            Money::parse(text("fee")),
                            Time{request.at("at").to_number<std::int64_t>()},
                            text("by"),
                            text("reason")};
    if (const auto refusal = enter_missed_trade(trade, desk)) throw Failure(*refusal);
    return {{"entered", text("execution")}};
  }
  if (text("action") != "repair") throw BadRequest("the action must be resolve, trade or repair");
  const BrokerKind& kind = broker_kind(config.broker);
  if (!kind.repair) throw BadRequest("nothing to repair: sessions with " + kind.name + " have no sequence numbers");
  const auto number = [&](const char* key) {
    return request.contains(key) ? std::optional(request.at(key).to_number<int>()) : std::nullopt;
  };
  const SessionRepair repair{number("next_in"), number("next_out"), request.at("drop_copy").as_bool(), text("by"),
                             text("reason")};
  if (const auto refusal = kind.repair(adapter, repair, desk)) throw Failure(*refusal);
  return {{"repaired", true}};
}

}  // namespace tally
