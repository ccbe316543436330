// Polls the status of an account's broker process for the health report.
#include "node/operations/broker_probe.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>

#include "files/time_text.hpp"
#include "messages/codes.hpp"
#include "node/venue/venue_protocol.hpp"

namespace tally {
namespace {

constexpr int probe_connect_seconds = 1;

// Parses the broker process's status.
BrokerCondition broker_condition_in(const boost::json::object& status, const BrokerCondition& previous) {
  const auto text = [](const boost::json::value& object, const char* key) { return std::string(object.at(key).as_string()); };
  BrokerCondition condition{"connected"};
  if (!status.at("connected").as_bool()) condition = {"disconnected", std::string(status.at("why").as_string())};
  condition.dry_run = !status.at("live").as_bool();
  const boost::json::value& step = status.at("catch_up");
  condition.catch_up = {text(step, "step"), step.at("done").to_number<std::uint32_t>(),
                        step.at("total").to_number<std::uint32_t>()};
  for (const boost::json::value& row : status.at("stuck").as_array())
    condition.stuck.push_back({ProductId(text(row, "product")), text(row, "reason")});
  const bool is_current = condition.connection == "connected" && condition.catch_up.step.empty();
  condition.low_margin = is_current ? std::string(status.at("low_margin").as_string()) : previous.low_margin;
  if (!is_current) condition.key_expires = previous.key_expires;
  if (const auto* expiry = status.if_contains("key_expires"); expiry && expiry->is_string() && !expiry->as_string().empty())
    condition.key_expires = time_of_iso(std::string(expiry->as_string()));
  condition.nightly_pause_ms = status.at("nightly_pause_ms").to_number<std::int64_t>();
  condition.fact_delay_ms = status.at("fact_delay_ms").to_number<std::int64_t>();
  for (const boost::json::value& note : status.at("notes").as_array())
    if (text(note, "severity") == "critical" && text(note, "rule") != Code::MARGIN_LOW)
      condition.alerts.push_back({RuleId(text(note, "rule")), Severity::critical, text(note, "subject"), text(note, "text"),
                                  Time{note.at("at").as_int64()}});
  return condition;
}

}  // namespace

// If the request fails, the previous status is kept. A process that is down is detected through `has_session` instead.
const BrokerCondition& BrokerProbe::poll(bool has_session, const std::string& refusal, const std::stop_token& stop) {
  if (!has_session) {
    // The process starts no session until it has reached the broker, so its own cause comes first. One that refuses the node
    // may be of another release, whose status is unreadable.
    const auto status = refusal.empty() ? request_status(probe_connect_seconds, stop) : std::nullopt;
    const bool has_cause = status && status->contains("connected") && !status->at("connected").as_bool();
    socket_.reset();
    is_broker_ = true;
    if (has_cause) return condition_ = broker_condition_in(*status, condition_);
    return condition_ = {
               .connection = "disconnected",
               .detail = refusal.empty() ? "the node has no session with the broker or venue process at " + address_ : refusal,
               .low_margin = condition_.low_margin,
               .key_expires = condition_.key_expires};
  }
  const auto status = is_broker_ ? request_status(venue_protocol::silence_seconds, stop) : std::nullopt;
  if (!status) {
    socket_.reset();
    return condition_;
  }
  is_broker_ = status->contains("connected");
  return condition_ = is_broker_ ? broker_condition_in(*status, condition_)
                                 : BrokerCondition{.connection = "connected", .fills_on_bars = true};
}

// The status is empty if the venue is no broker process.
std::optional<boost::json::object> BrokerProbe::request_status(int timeout_seconds, const std::stop_token& stop) {
  try {
    if (!socket_) socket_ = LineSocket::connect_tcp(address_, probe_connect_seconds);
    if (!socket_) return std::nullopt;
    const std::stop_callback interrupt(stop, [this] { socket_->shut_down(); });
    socket_->give_up_after(timeout_seconds);
    socket_->write_line(venue_protocol::text_of(venue_protocol::ToVenue(venue_protocol::AskStanding{})));
    const std::optional<std::string> line = socket_->read_line(LineSocket::line_max);
    if (!line) return std::nullopt;
    const venue_protocol::FromVenue response = venue_protocol::read_from_venue(*line);
    const auto* audited = std::get_if<venue_protocol::Audited>(&response);
    return audited ? boost::json::parse(audited->json).as_object() : boost::json::object();
  } catch (const venue_protocol::BadLine& error) {
    spdlog::debug("cannot read the broker process's status: {}", error.what());  // the venue link raises an alert
    return std::nullopt;
  } catch (const SocketError& error) {
    spdlog::debug("cannot query the broker process: {}", error.what());
    return std::nullopt;
  }
}

}  // namespace tally
