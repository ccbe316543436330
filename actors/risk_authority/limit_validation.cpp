// Finds risk limits that are missing or out of range.
#include <boost/mp11/algorithm.hpp>

#include "actors/risk_authority/rules.hpp"

namespace tally {
namespace {

template <class Visit>
void each_member(Visit&& visit) {
  boost::mp11::mp_for_each<boost::describe::describe_members<RiskLimits, boost::describe::mod_public>>(visit);
}

template <class T>
constexpr bool is_optional = false;
template <class T>
constexpr bool is_optional<std::optional<T>> = true;

}  // namespace

std::string missing_limits(const RiskLimits& limits) {
  std::string names;
  each_member([&](auto member) {
    const auto& value = limits.*member.pointer;
    if constexpr (is_optional<std::remove_cvref_t<decltype(value)>>)
      if (!value) names += (names.empty() ? "" : ", ") + std::string(member.name);
  });
  return names;
}

std::optional<InvalidLimit> invalid_limit(const RiskLimits& limits) {
  std::optional<InvalidLimit> wrong;
  const auto blame = [&](const char* name, const char* because) {
    if (!wrong) wrong = InvalidLimit{name, because};
  };
  each_member([&](auto member) {
    const auto& value = limits.*member.pointer;
    using Value = std::remove_cvref_t<decltype(value)>;
    if constexpr (is_optional<Value>) {
      if (value && *value < typename Value::value_type{}) blame(member.name, "is below zero");
    } else if constexpr (std::same_as<Value, std::int64_t>) {
      if (value < 1) blame(member.name, "is below 1");
    }
  });
  if (limits.reject_alert_count > reject_alert_count_max) blame("reject_alert_count", "is above 10000");
  return wrong;
}

}  // namespace tally
