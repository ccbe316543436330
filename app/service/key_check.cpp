// A standby node's test of its broker API keys. The test is skipped if a second login could disturb the leader's session. Short
// fingerprints show whether both nodes use the same key.
#include "app/service/key_check.hpp"

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/json.hpp>

#include "actors/rules/keys/key_fingerprints.hpp"
#include "app/broker/adapters.hpp"
#include "node/broker/external/external_checks.hpp"

namespace tally {
namespace {

// Only checks of credentials and connectivity count. Others, such as the position mode, give the same result on every node and
// must not prevent a failover.
KeyCheck key_check_of(const std::vector<BrokerCheck>& rows) {
  KeyCheck result;
  for (const BrokerCheck& row : rows)
    for (const char* word : {"key", "login", "permission", "rights", "connection"}) {
      if (!boost::icontains(row.what, word)) continue;
      if (row.verdict == BrokerCheck::Verdict::missing) return {false, row.what + ": " + row.text};
      result.reached_broker = true;
    }
  return result;
}

KeyCheck check_adapter_keys(const BrokerConfig& config, const KeyMarks& leader_keys, const std::stop_token& stop) {
  using Use = adapter_wire::StandbyCheckUse;
  AdapterLink link(read_external_settings(config));
  const std::stop_callback interrupt(stop, [&] { link.kill(); });
  const Use use = link.initialize("check").standby_check;
  const KeyMarks own_keys = key_fingerprints(config);
  const bool is_shared = std::ranges::includes(own_keys, leader_keys) || std::ranges::includes(leader_keys, own_keys);
  if (use == Use::never || (use == Use::own_key && is_shared)) return {};
  try {
    if (KeyCheck result = key_check_of(adapter_checks(link)); result.reached_broker || !result.failure.empty()) return result;
    link.call("connect");
    link.call("account");
    return {true};
  } catch (const AdapterError& error) {
    if (error.code != AdapterError::Code::rate_limited && error.code != AdapterError::Code::unsupported) throw;
    return {};
  }
}

}  // namespace

KeyMarks key_fingerprints(const BrokerConfig& config) try {
  KeyMarks fingerprints;
  if (config.broker != "external") return fingerprints;
  const ExternalSettings settings = read_external_settings(config);
  for (const auto& entry : settings.credentials)
    fingerprints.insert(static_cast<std::uint16_t>(fingerprint_of(entry.value().as_string().c_str())));
  return fingerprints;
} catch (const ProfileError&) {
  return {};
}

// A FIX broker allows one logon per session, so it is never contacted. Binance is safe to check, because it has no session limit
// and no ordered nonces.
KeyCheck check_keys(const BrokerConfig& config, const KeyMarks& leader_keys, const std::stop_token& stop) {
  try {
    if (config.broker == "external") return check_adapter_keys(config, leader_keys, stop);
    if (config.broker != "binance") return {};
    BrokerConfig one_product_config = config;
    one_product_config.products.resize(std::min<std::size_t>(one_product_config.products.size(), 1));  // each costs two requests
    const std::vector<BrokerCheck> rows = make_adapter(one_product_config, one_product_config.data_directory)->check();
    return rows.at(0).verdict == BrokerCheck::Verdict::missing ? KeyCheck{false, rows[0].text} : key_check_of(rows);
  } catch (const std::exception& error) {
    return {false, error.what()};
  }
}

}  // namespace tally
