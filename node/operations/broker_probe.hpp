// Polls the status of an account's broker process, over a connection of its own.
#pragma once

#include <boost/json/object.hpp>
#include <stop_token>

#include "messages/message.hpp"
#include "node/core/control/line_socket.hpp"
#include "node/core/health.hpp"
#include "venues/market_queries.hpp"

namespace tally {

struct BrokerCondition {
  std::string connection = "unknown";  // connected, disconnected or unknown
  std::string detail{};
  bool dry_run = false;
  CatchUpHealth catch_up{};
  std::vector<StuckProduct> stuck{};
  std::vector<AlertTriggered> alerts{};  // the broker process's recent critical alerts
  std::string low_margin{};              // why entries are rejected, as last known
  bool fills_on_bars = false;            // a simulated exchange, which fills an order when the next bar arrives
  std::optional<Time> key_expires{};     // none: never, or unknown
  std::int64_t nightly_pause_ms = 0;     // these two as in AdapterTerms
  std::int64_t fact_delay_ms = 0;
};

class BrokerProbe {
 public:
  explicit BrokerProbe(std::string address) : address_(std::move(address)) {}

  // Two connections must be up: the node's session with the broker process, and that process's with the broker.
  // `refusal` is the process's reason for refusing the last login, if it did.
  const BrokerCondition& poll(bool has_session, const std::string& refusal, const std::stop_token& stop);

 private:
  std::optional<boost::json::object> request_status(int timeout_seconds, const std::stop_token& stop);

  const std::string address_;
  std::optional<LineSocket> socket_;
  bool is_broker_ = true;  // false once the venue has shown that it is a simulated one
  BrokerCondition condition_;
};

}  // namespace tally
