#include "node/core/health.hpp"

#include <algorithm>
#include <boost/describe/members.hpp>
#include <boost/json.hpp>
#include <boost/mp11/algorithm.hpp>

namespace tally {
namespace {

constexpr std::size_t stale_products_named_max = 5;

template <class T>
using HealthMembers = boost::describe::describe_members<T, boost::describe::mod_public>;

template <class T>
boost::json::value health_value(const T& value) {
  if constexpr (boost::describe::has_describe_members<T>::value) {
    boost::json::object out;
    boost::mp11::mp_for_each<HealthMembers<T>>([&](auto member) { out[member.name] = health_value(value.*member.pointer); });
    return out;
  } else if constexpr (std::is_arithmetic_v<T> || std::same_as<T, std::string>) {
    return boost::json::value_from(value);
  } else {
    boost::json::array out;
    for (const auto& element : value) out.push_back(health_value(element));
    return out;
  }
}

template <class T>
void read_health_value(const boost::json::value& json, T& value) {
  if constexpr (boost::describe::has_describe_members<T>::value) {
    boost::mp11::mp_for_each<HealthMembers<T>>([&](auto member) {
      if (const auto* field = json.as_object().if_contains(member.name)) read_health_value(*field, value.*member.pointer);
    });
  } else if constexpr (std::is_arithmetic_v<T> || std::same_as<T, std::string>) {
    value = boost::json::value_to<T>(json);
  } else {
    for (const boost::json::value& element : json.as_array()) read_health_value(element, value.emplace_back());
  }
}

}  // namespace

const AccountHealth* NodeHealth::find(std::string_view account) const {
  const auto found = std::ranges::find(accounts, account, &AccountHealth::account);
  return found == accounts.end() ? nullptr : &*found;
}

boost::json::object health_json(const NodeHealth& health) { return std::move(health_value(health).as_object()); }

NodeHealth health_in(const boost::json::object& response) {
  NodeHealth health;
  read_health_value(response, health);
  return health;
}

std::string no_leader_text(const AccountHealth& account) {
  return "The account has no leader, so no order is sent or cancelled and no command is accepted. " + account.leader_detail;
}

std::string broker_lost_text(const HostedHealth& hosted) {
  return "The broker is disconnected, so no order is sent or cancelled and fills may be missing. Cause: " + hosted.broker_detail;
}

std::string stale_prices_text(const HostedHealth& hosted) {
  std::string names;
  const std::size_t named = std::min(hosted.stale_products.size(), stale_products_named_max);
  for (std::size_t i = 0; i < named; ++i) names.append(i == 0 ? "" : ", ").append(hosted.stale_products[i]);
  if (named < hosted.stale_products.size()) names += " and " + std::to_string(hosted.stale_products.size() - named) + " more";
  return "There is no recent price for " + names +
         ", so entries are denied there and equity may be out of date. If the market is open, check the price feed.";
}

std::string why_not_ready(const NodeHealth& health, std::string_view account) {
  if (account.empty() ? health.accounts.empty() : !health.find(account)) return "NO_ACCOUNT";
  for (const AccountHealth& one : health.accounts) {
    if (!account.empty() && one.account != account) continue;
    if (one.leader.empty()) return "NO_LEADER";
    if (one.hosted.broker != "connected") return "BROKER_DISCONNECTED";
    if (!one.current()) return "CATCHING_UP";
  }
  return "";
}

}  // namespace tally
