#include "node/broker/local_checks.hpp"

#include <sys/timex.h>

#include <algorithm>

#include "node/access/node_access.hpp"
#include "node/account/venue_guard.hpp"
#include "node/config/profile.hpp"
#include "node/core/risk_text.hpp"
#include "node/storage/cached_fold.hpp"

namespace tally {
namespace {

using Verdict = BrokerCheck::Verdict;

BrokerCheck check_clock() {
  timex clock{};
  const int state = ::ntp_adjtime(&clock);
  if (state != TIME_ERROR && state >= 0 && !(clock.status & STA_UNSYNC))
    return {"system clock", Verdict::good, "synchronized by a time service"};
  return {"system clock", Verdict::warning,
          "not synchronized by a time service. Brokers reject orders with a wrong timestamp. Install chrony"};
}

BrokerCheck check_way(const BrokerConfig& config, const Profile& profile) {
  const std::string what = "profile venue";
  if (profile.account.account != config.account)
    return {what, Verdict::missing,
            "the profile is for account '" + std::string(profile.account.account.text()) + "', but this configuration is for '" +
                std::string(config.account.text()) + "'"};
  if (profile.venue.venue != config.venue)
    return {what, Verdict::missing, "set venue.venue: " + std::string(config.venue.text())};
  if (profile.venue_reach.address != config.listen) return {what, Verdict::missing, "set venue.address: " + config.listen};
  if (profile.clock != ClockChoice::live) return {what, Verdict::missing, "set clock: live"};
  return {what, Verdict::good, "points to " + config.listen};
}

BrokerCheck check_product(const BrokerProduct& product, const Profile& profile) {
  const std::string what(product.defined.product.text());
  const auto known = std::ranges::find(profile.products, product.defined.product, &ProductDefined::product);
  if (known == profile.products.end()) return {what, Verdict::warning, "not defined in the account's profile"};
  if (known->lot != product.defined.lot || known->tick != product.defined.tick ||
      multiplier_of(*known) != multiplier_of(product.defined))
    return {what, Verdict::missing,
            "lot, tick and multiplier must match the profile: " + known->lot.text() + ", " + known->tick.text() + ", " +
                multiplier_of(*known).text()};
  return {what, Verdict::good, "matches the profile"};
}

// The names may differ on purpose, as with USD and USDT.
BrokerCheck check_currency(const BrokerConfig& config, const Profile& profile) {
  const auto currency = YamlSection(config.settings).value<std::string>("currency");
  if (currency == profile.account.currency) return {"currency", Verdict::good, currency};
  return {"currency", Verdict::warning,
          "the broker's balance in " + currency + " is counted one to one as the account's " + profile.account.currency};
}

BrokerCheck check_limits(const Profile& profile) {
  std::string unset;
  for (const auto& [name, value] : limits_as_text(profile.limits, PickerKey::account))
    if (value == "none") unset += (unset.empty() ? "" : ", ") + name;
  if (unset.empty()) return {"limits", Verdict::good, "all are set"};
  return {"limits", Verdict::missing, "entry orders are denied until you set these limits: " + unset};
}

}  // namespace

std::vector<BrokerCheck> local_checks(const BrokerConfig& config, const std::optional<DataDirectory>& account) {
  BrokerConfig copy = config;
  return local_checks(copy, account, std::nullopt);
}

std::vector<BrokerCheck> local_checks(BrokerConfig& config, const std::optional<DataDirectory>& account,
                                      const std::optional<std::filesystem::path>& file) {
  std::vector<BrokerCheck> checks{check_clock()};
  if (!account && !file) {
    checks.push_back({"account", Verdict::warning, "not checked. Specify the node's data directory with --data, or a --profile"});
    return checks;
  }
  const Profile profile = read_profile(file ? *file : profile_file({}, account->path, std::string(config.account.text())));
  checks.push_back(check_way(config, profile));
  for (BrokerProduct& product : config.products) {
    checks.push_back(check_product(product, profile));
    const auto defined = std::ranges::find(profile.products, product.defined.product, &ProductDefined::product);
    product.lacks_margin = defined != profile.products.end() && !defined->margin;
  }
  if (config.broker == "external") checks.push_back(check_currency(config, profile));
  checks.push_back(check_limits(profile));
  return checks;
}

BrokerCheck check_trade_history(const BrokerConfig& config, const VenueTraits& traits, const DataDirectory& account) {
  return check_trade_history(config, traits, account, std::nullopt);
}

BrokerCheck check_trade_history(const BrokerConfig& config, const VenueTraits& traits, const DataDirectory& account,
                                const std::optional<std::filesystem::path>& file) {
  const std::string what = "trade history";
  if (!account.has_journal()) return {what, Verdict::good, "the account is new"};
  Profile profile = read_profile(profile_file(file, account.path, std::string(config.account.text())));
  profile.venue.venue = config.venue;
  profile.venue_reach.address = config.listen;
  const OpenedJournal opened = open_journal({account.path, {}, std::string(profile.account.account.text())});
  const auto origins =
      folded<TradeOrigins>(*opened.journal, opened.account, "trade_origins/1", [](TradeOrigins& known, const Entry& entry) {
        for (const Event& event : entry.events) known.fold(event.body);
      });
  const std::string objection = VenueGuard(origins, *opened.journal, profile).objection(traits);
  if (!objection.empty()) return {what, Verdict::missing, objection};
  return {what, Verdict::good, traits.simulated ? "fits a paper account or test network" : "fits a real broker"};
}

}  // namespace tally
