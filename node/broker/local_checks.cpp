#include "node/broker/local_checks.hpp"

#include <sys/timex.h>

#include <algorithm>

#include "node/config/profile.hpp"
#include "node/core/risk_text.hpp"

namespace tally {
namespace {

using Verdict = BrokerCheck::Verdict;

BrokerCheck check_clock() {
  timex clock{};
  const int state = ::ntp_adjtime(&clock);
  if (state != TIME_ERROR && state >= 0 && !(clock.status & STA_UNSYNC))
    return {"this machine's clock", Verdict::good, "kept by a time service"};
  return {"this machine's clock", Verdict::warning,
          "no time service says that it keeps the clock: brokers refuse orders of a wrong time. Install chrony"};
}

BrokerCheck check_way(const BrokerConfig& config, const Profile& profile) {
  const std::string what = "the profile's venue";
  if (profile.account.account != config.account)
    return {what, Verdict::missing,
            "the profile is of account '" + std::string(profile.account.account.text()) + "', this configuration of '" +
                std::string(config.account.text()) + "'"};
  if (profile.venue.venue != config.venue)
    return {what, Verdict::missing, "set venue.venue: " + std::string(config.venue.text())};
  if (profile.venue_reach.address != config.listen) return {what, Verdict::missing, "set venue.address: " + config.listen};
  if (profile.clock != ClockChoice::live) return {what, Verdict::missing, "set clock: live"};
  return {what, Verdict::good, "leads to " + config.listen};
}

BrokerCheck check_product(const BrokerProduct& product, const Profile& profile) {
  const std::string what(product.defined.product.text());
  const auto known = std::ranges::find(profile.products, product.defined.product, &ProductDefined::product);
  if (known == profile.products.end()) return {what, Verdict::warning, "the account's profile has no such product"};
  if (known->lot != product.defined.lot || known->tick != product.defined.tick || known->multiplier != product.defined.multiplier)
    return {what, Verdict::missing,
            "lot, tick and multiplier must be the profile's: " + known->lot.text() + ", " + known->tick.text() + ", " +
                std::to_string(known->multiplier)};
  return {what, Verdict::good, "as in the profile"};
}

BrokerCheck check_limits(const Profile& profile) {
  std::string unset;
  for (const auto& [name, value] : limits_as_text(profile.limits, PickerKey::account))
    if (value == "none") unset += (unset.empty() ? "" : ", ") + name;
  if (unset.empty()) return {"limits", Verdict::good, "all are set"};
  return {"limits", Verdict::missing, "not set, so that openings are denied: " + unset};
}

}  // namespace

std::vector<BrokerCheck> local_checks(const BrokerConfig& config, const std::optional<DataDirectory>& account) {
  std::vector<BrokerCheck> checks{check_clock()};
  if (!account) {
    checks.push_back({"the account", Verdict::warning, "not looked at: name its node's directory with --data"});
    return checks;
  }
  const Profile profile = read_profile(profile_file({}, account->path, std::string(config.account.text())));
  checks.push_back(check_way(config, profile));
  for (const BrokerProduct& product : config.products) checks.push_back(check_product(product, profile));
  checks.push_back(check_limits(profile));
  return checks;
}

}  // namespace tally
