// The control-socket operations that query and change the broker process, and that record alerts about child processes.
#include "app/service/service_operations.hpp"

#include <boost/json.hpp>

#include "app/broker/record_amendment.hpp"
#include "messages/codes.hpp"
#include "messages/json_codec.hpp"
#include "node/account/account_node.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"

namespace tally {
namespace {

std::pair<OperatorId, std::string> author_and_reason(const boost::json::object& request) {
  const std::string by = text_at(request, "by"), reason = text_at(request, "reason");
  if (by.empty() || reason.empty() || reason.size() > command_text_max)
    throw BadRequest("specify your name, and a reason of 1 to " + std::to_string(command_text_max) + " bytes");
  return {OperatorId(by), reason};
}

}  // namespace

void add_service_operations(ControlServer::Operations& operations, AccountNode& node, BrokerSupervisor& broker) {
  using boost::json::object;
  operations["broker_status"] = [&broker](const object& request) {
    object response{{"status", json_codec::write(broker.status())}, {"shares_keys", broker.shares_keys()}};
    if (const KeyMarks marks = broker.keys_in_use(); request.contains("key_marks"))
      response["key_marks"] = boost::json::array(marks.begin(), marks.end());
    return response;
  };
  operations["broker_mode"] = [&broker, &node](const object& request) {
    const auto [by, reason] = author_and_reason(request);
    const bool live = request.at("live").as_bool(), changed = broker.set_live(live, by, reason);
    if (changed)
      node.record(
          live ? Code::LIVE_APPROVED : Code::LIVE_REVOKED, live ? Severity::warning : Severity::critical, std::string(by.text()),
          (live ? "Orders are now sent to the broker: " : "The account is in a dry run, so not even exits are sent: ") + reason);
    return object{{"changed", changed}};
  };
  operations["broker_confirm"] = [&broker](const object& request) {
    const auto [by, reason] = author_and_reason(request);
    const bool changed = broker.confirm(by, reason, request.contains("gone") && request.at("gone").as_bool());
    return object{{"changed", changed}, {"shares_keys", broker.shares_keys()}};
  };
  operations["broker_amend"] = [&broker](const object& request) {
    author_and_reason(request);
    object result;
    broker.amend([&](const BrokerConfig& config, BrokerAdapter& adapter, BrokerDesk& desk) {
      result = amend_record(request, config, adapter, desk);
    });
    return object{{"result", std::move(result)}};
  };
  operations["service_alert"] = [&node](const object& request) {
    const Severity severity = request.at("critical").as_bool() ? Severity::critical : Severity::warning;
    throw_if_not_recorded(node.record(text_at(request, "rule"), severity, text_at(request, "node"), text_at(request, "text")));
    return object{};
  };
}

}  // namespace tally
