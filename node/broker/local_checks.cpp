// The checks of `tally broker check` that need no connection to the broker. The verdict `missing` means that a check failed.
#include "node/broker/local_checks.hpp"

#include <sys/timex.h>

#include <algorithm>

#include "actors/risk_authority/rules.hpp"
#include "market/bars/timeframe.hpp"
#include "node/account/access/node_access.hpp"
#include "node/account/venue_guard.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/core/risk_text.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/strategies/strategy_file.hpp"
#include "persistence/atomic_file.hpp"
#include "files/yaml_document.hpp"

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

BrokerCheck check_profile_venue(const BrokerConfig& config, const Profile& profile) {
  const std::string check_name = "profile venue";
  if (profile.account.account != config.account)
    return {check_name, Verdict::missing,
            "the profile is for account '" + std::string(profile.account.account.text()) + "', but this configuration is for '" +
                std::string(config.account.text()) + "'"};
  if (profile.venue.venue != config.venue)
    return {check_name, Verdict::missing, "set venue.venue: " + std::string(config.venue.text())};
  if (!profile.service.broker_file.empty()) return {check_name, Verdict::good, "tallyd runs the broker process"};
  if (profile.venue_reach.address != config.listen) return {check_name, Verdict::missing, "set venue.address: " + config.listen};
  if (profile.clock != ClockChoice::live) return {check_name, Verdict::missing, "set clock: live"};
  return {check_name, Verdict::good, "points to " + config.listen};
}

BrokerCheck check_product(const BrokerProduct& product, const Profile& profile) {
  const std::string check_name(product.defined.product.text());
  const auto in_profile = std::ranges::find(profile.products, product.defined.product, &ProductDefined::product);
  if (in_profile == profile.products.end()) return {check_name, Verdict::warning, "not defined in the account's profile"};
  if (in_profile->lot != product.defined.lot || in_profile->tick != product.defined.tick ||
      multiplier_of(*in_profile) != multiplier_of(product.defined))
    return {check_name, Verdict::missing,
            "lot, tick and multiplier must match the profile: " + in_profile->lot.text() + ", " + in_profile->tick.text() + ", " +
                multiplier_of(*in_profile).text()};
  return {check_name, Verdict::good, "matches the profile"};
}

bool broker_lists(const BrokerConfig& config, ProductId product) {
  return std::ranges::any_of(config.products, [&](const BrokerProduct& listed) { return listed.defined.product == product; });
}

void check_product_names(const BrokerConfig& config, const Profile& profile, std::vector<BrokerCheck>& checks) {
  constexpr std::size_t listed_bytes_max = 200;
  std::string unlisted;
  bool any_listed = false;
  for (const ProductDefined& defined : profile.products) {
    if (broker_lists(config, defined.product))
      any_listed = true;
    else if (unlisted.size() < listed_bytes_max)
      unlisted.append(unlisted.empty() ? "" : ", ").append(defined.product.text());
  }
  if (!any_listed)
    checks.push_back(
        {"products", Verdict::missing,
         "nothing could trade, because no `product` of this configuration is in the profile. Use its names: " + unlisted});
  else if (!unlisted.empty())
    checks.push_back(
        {"products", Verdict::warning, "orders will be rejected for products that only the profile lists: " + unlisted});
}

// Returns the reason why a strategy with timeframe `anchor` would get no bars of `product`. The result is empty if it would get
// them, or if the source of the bars is unknown.
std::string missing_bars(const BrokerConfig& config, const Profile& profile, ProductId product, const std::string& anchor) {
  std::vector<std::string> intervals;
  if (!profile.service.synthetic_bars.empty()) intervals.push_back(profile.service.synthetic_bars);
  for (const FeedSetting& feed : profile.feeds)
    for (const FeedProduct& fed : feed.products)
      if (fed.product == product) intervals.push_back(fed.bars);
  if (config.broker == "external") {
    YamlSection settings = config.settings;
    if (settings.has("bars") && broker_lists(config, product)) intervals.push_back(settings.value<std::string>("bars"));
    if (intervals.empty())
      return "it gets no bars of " + std::string(product.text()) +
             ". List the product in this configuration and set `external.bars`, or add a feed to the profile";
  }
  const auto fits = [&](const std::string& interval) {
    const std::int64_t length = bars::bar_length_of(interval);
    return length <= 0 || bars::bar_length_of(anchor) % length == 0;
  };
  if (intervals.empty() || std::ranges::any_of(intervals, fits)) return {};
  return "its bars of " + anchor + " cannot be built from bars of " + intervals.back() +
         (profile.service.synthetic_bars.empty() ? ". Set `bars`" : ". Set `syntheticBars`") + " to an interval that divides " +
         anchor;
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
  for (const auto& [name, value] : limits_as_text(limits_at_equity(profile.limits, profile.equity_limits), PickerKey::account))
    if (value == "none") unset += (unset.empty() ? "" : ", ") + name;
  if (unset.empty()) return {"limits", Verdict::good, "all are set"};
  return {"limits", Verdict::missing, "entry orders are denied until you set these limits: " + unset};
}

}  // namespace

BrokerCheck check_strategy_inputs(const BrokerConfig& config, const Profile& profile, const StrategySetting& strategy) {
  const std::string check_name = "strategy " + std::filesystem::path(strategy.file).filename().string();
  const auto is_listed = [&](const StrategyBinding& binding) { return broker_lists(config, binding.product); };
  if (strategy.contracts.empty() && std::ranges::none_of(strategy.bind, is_listed))
    return {check_name, Verdict::missing, "it could not trade, because this configuration lists none of its products. Add them"};
  try {
    const std::string anchor = read_strategy(yaml_text_of(strategy.file), strategy.file).anchor;
    for (const StrategyBinding& binding : strategy.bind) {
      if (!strategy.contracts.empty() && !is_listed(binding)) continue;  // an underlying may have only its contracts' bars
      if (std::string why = missing_bars(config, profile, binding.product, anchor); !why.empty())
        return {check_name, Verdict::missing, std::move(why)};
    }
    return {check_name, Verdict::good, "its products are listed"};
  } catch (const std::exception& error) {
    return {check_name, Verdict::warning, std::string("its bars were not checked: ") + error.what()};
  }
}

Profile profile_to_check(const DataDirectory& data, const std::optional<std::filesystem::path>& file,
                         const std::optional<std::string>& account) {
  Profile profile = read_profile(profile_file(file, data.path, account));
  if (!file && profile.service.runs_broker()) return profile_in_force(data, profile.account.account.symbol());
  return with_local_files(std::move(profile), data);
}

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
  const Profile profile = profile_to_check(account.value_or(DataDirectory{"."}), file, std::string(config.account.text()));
  for (BrokerCheck& check : profile_checks(config, profile)) checks.push_back(std::move(check));
  return checks;
}

std::vector<BrokerCheck> profile_checks(BrokerConfig& config, const Profile& profile) {
  std::vector<BrokerCheck> checks{check_profile_venue(config, profile)};
  for (BrokerProduct& product : config.products) {
    checks.push_back(check_product(product, profile));
    const auto defined = std::ranges::find(profile.products, product.defined.product, &ProductDefined::product);
    product.lacks_margin = defined != profile.products.end() && !defined->margin;
  }
  check_product_names(config, profile, checks);
  for (const StrategySetting& strategy : profile.strategies) checks.push_back(check_strategy_inputs(config, profile, strategy));
  if (config.broker == "external") checks.push_back(check_currency(config, profile));
  checks.push_back(check_limits(profile));
  return checks;
}

BrokerCheck check_trade_history(const BrokerConfig& config, const VenueTraits& traits, const DataDirectory& account) {
  return check_trade_history(config, traits, account, std::nullopt);
}

BrokerCheck check_trade_history(const BrokerConfig& config, const VenueTraits& traits, const DataDirectory& account,
                                const std::optional<std::filesystem::path>& file) {
  const std::string check_name = "trade history";
  if (!account.has_journal()) return {check_name, Verdict::good, "the account is new"};
  Profile profile = read_profile(profile_file(file, account.path, std::string(config.account.text())));
  profile.venue.venue = config.venue;
  profile.venue_reach.address = config.listen;
  const OpenedJournal opened = open_journal({account.path, {}, std::string(profile.account.account.text())});
  const auto origins =
      folded<TradeOrigins>(*opened.journal, opened.account, "trade_origins/1", [](TradeOrigins& state, const Entry& entry) {
        for (const Event& event : entry.events) state.fold(event.body);
      });
  const std::string objection = VenueGuard(origins, *opened.journal, profile).objection(traits);
  if (!objection.empty()) return {check_name, Verdict::missing, objection};
  return {check_name, Verdict::good, traits.simulated ? "fits a paper account or test network" : "fits a real broker"};
}

}  // namespace tally
