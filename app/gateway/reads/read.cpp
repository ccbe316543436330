// Common code of the API's read endpoints: parsing of request parameters, the restriction of investors and signal providers to
// their own data, and the table of all endpoints.
#include "app/gateway/reads/read.hpp"

#include <charconv>

namespace tally {

const std::string& RequestParameters::text(const std::string& name) const {
  static const std::string none;
  const auto value = values_.find(name);
  return value == values_.end() ? none : value->second;
}

bool RequestParameters::flag(const std::string& name) const {
  const std::string& value = text(name);
  if (value.empty() || value == "false") return false;
  if (value == "true") return true;
  throw BadRequest("the parameter '" + name + "' must be true or false");
}

std::uint64_t RequestParameters::number(const std::string& name, std::uint64_t fallback, std::uint64_t maximum) const {
  const std::string& value = text(name);
  if (value.empty()) return fallback;
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
  if (error != std::errc() || end != value.data() + value.size() || number > maximum)
    throw BadRequest("the parameter '" + name + "' must be an integer from 0 to " + std::to_string(maximum));
  return number;
}

std::optional<std::string> RequestParameters::given(const std::string& name) const {
  const std::string& value = text(name);
  return value.empty() ? std::nullopt : std::optional(value);
}

std::optional<std::string> QueryContext::investor() const {
  auto requested = parameters.given("investor");
  if (who.role != Role::investor) return requested;
  if (requested && *requested != who.of)
    throw NotFound("investor '" + *requested + "' not found. You can see only investor " + who.of);
  return who.of;
}

std::optional<std::string> QueryContext::source() const {
  auto requested = parameters.given("source");
  if (who.role != Role::provider) return requested;
  if (requested && *requested != who.of)
    throw NotFound("signal source '" + *requested + "' not found. You can see only source " + who.of);
  return who.of;
}

std::optional<std::string> QueryContext::followed_source() const {
  auto name = source();
  if (!name || who.role != Role::investor) return name;
  for (const InvestorStatement& one : account.statement().investors)
    for (const SubscriptionStatement& line : one.subscriptions)
      if (one.investor.text() == who.of && line.source.text() == *name && line.source != delivery_source()) return name;
  throw NotFound("signal source '" + *name + "' not found. You can see only the sources that you follow");
}

bool may_read(const Read& read, Role role) {
  const auto allowed_roles = static_cast<std::uint8_t>(read.visibility);
  if (role == Role::investor) return (allowed_roles & static_cast<std::uint8_t>(Visibility::by_investors)) != 0;
  if (role == Role::provider) return (allowed_roles & static_cast<std::uint8_t>(Visibility::by_providers)) != 0;
  return true;
}

const std::vector<Read>& reads() {
  static const std::vector<Read> all = [] {
    std::vector<Read> rows;
    for (auto part : {account_reads, money_reads, trade_reads, actor_reads, journal_reads, strategy_reads, accounting_reads,
                      history_reads, actor_history_reads, chart_reads, tree_reads, performance_reads, round_trip_reads})
      for (Read& read : part()) rows.push_back(std::move(read));
    return rows;
  }();
  return all;
}

}  // namespace tally
