#include "node/config/profile.hpp"

#include <algorithm>
#include <set>

#include "market/bars/timeframe.hpp"
#include "actors/dedupe_window.hpp"
#include "actors/risk_authority/rules.hpp"
#include "files/yaml_document.hpp"
#include "node/config/check_costs.hpp"
#include "node/config/public_origin.hpp"
#include "node/config/read_accounting.hpp"
#include "node/config/read_price_freshness.hpp"
#include "node/config/read_feed_settings.hpp"
#include "node/config/read_indicator_settings.hpp"
#include "node/core/checksummed_file.hpp"
#include "node/control/line_socket.hpp"
#include "node/config/read_paper_settings.hpp"
#include "node/core/risk_text.hpp"
#include "node/core/shard_names.hpp"
#include "node/config/read_venue_models.hpp"

namespace tally {
namespace {

constexpr std::size_t products_max = 4'096;  // each has a signal, a netting book and a place with the risk authority
constexpr std::int64_t ms_max = 36'500 * (ns_per_day / ns_per_ms);  // a moment beyond that may be beyond all time

struct NettingSettings {
  std::int64_t window_ms = 0;
  std::int64_t mid_wait_ms = 0;
  std::int64_t mid_age_ms_max = 0;
};
BOOST_DESCRIBE_STRUCT(NettingSettings, (), (window_ms, mid_wait_ms, mid_age_ms_max))

// "0 <= value": what counts milliseconds or things is never negative.
void want_at_least(YamlSection& section, std::string_view key, std::int64_t value, std::int64_t least) {
  if (value < least) section.refuse(key, "must be at least " + std::to_string(least));
}

// Of what is added to a time, or compared with a difference of two, as nanoseconds.
void want_ms(YamlSection& section, std::string_view key, std::int64_t ms) {
  want_at_least(section, key, ms, 0);
  if (ms > ms_max) section.refuse(key, "must be at most " + std::to_string(ms_max) + " (100 years)");
}

// All of these keys are optional.
void read_solvency_keys(YamlSection& section, AccountConfigured& account) {
  if (section.has("guarantor")) account.guarantor = section.value<std::optional<InvestorId>>("guarantor");
  if (section.has("priceJumpFactor")) account.price_jump_factor = section.value<Ratio>("priceJumpFactor");
  if (section.has("cashTransitMs")) account.cash_transit_ms = section.value<std::int64_t>("cashTransitMs");
  if (account.guarantor && account.guarantor->empty()) section.refuse("guarantor", "must be an investor's name, or none");
  if (account.price_jump_factor <= Ratio::whole(1)) section.refuse("priceJumpFactor", "must be greater than 1");
  want_ms(section, "cashTransitMs", account.cash_transit_ms);
}

void read_account(YamlSection section, Profile& profile) {
  profile.account.account = section.value<AccountId>("account");
  profile.account.currency = section.value<std::string>("currency");
  profile.account.minimum_unit = section.value<Money>("minimumUnit");
  profile.account.reconcile_every_ms = section.value<std::int64_t>("reconcileEveryMs");
  read_solvency_keys(section, profile.account);
  read_accounting_keys(section, profile.account);
  if (section.has("reconcileOverlapMs")) profile.account.reconcile_overlap_ms = section.value<std::int64_t>("reconcileOverlapMs");
  section.finish();
  if (profile.account.account.empty()) section.refuse("account", "must not be empty");
  if (profile.account.account.text().find('/') != std::string_view::npos) section.refuse("account", "must not contain '/'");
  if (is_strategies_shard(profile.account.account.symbol()))
    section.refuse("account", "must not be 'strategies', which is reserved for the strategies shard");
  if (is_accounts_list(profile.account.account.symbol()))
    section.refuse("account", "must not be 'accounts', which is reserved for the cluster's account directory");
  if (is_system_log(profile.account.account.symbol()))
    section.refuse("account", "must not be 'system', which is reserved for the cluster's system log");
  if (profile.account.currency.empty()) section.refuse("currency", "must not be empty");
  if (profile.account.minimum_unit <= Money{}) section.refuse("minimumUnit", "must be greater than zero");
  want_ms(section, "reconcileEveryMs", profile.account.reconcile_every_ms);
  want_ms(section, "reconcileOverlapMs", profile.account.reconcile_overlap_ms);
}

// All of it may be left out.
void read_venue_reach(YamlSection& section, VenueReach& reach) {
  const auto maybe = [&]<class T>(std::string_view key, T& value) {
    if (section.has(key)) value = section.value<T>(key);
  };
  maybe("address", reach.address);
  maybe("unencrypted", reach.unencrypted);
  maybe("cancelOnDisconnect", reach.cancel_on_disconnect);
  maybe("allowShort", reach.allow_short);
  maybe("allowCredit", reach.allow_credit);
  maybe("ordersPerSecondMax", reach.orders_per_second_max);
  maybe("notionalPerSecondMax", reach.notional_per_second_max);
  want_at_least(section, "ordersPerSecondMax", reach.orders_per_second_max, 1);
  if (reach.notional_per_second_max <= Money{}) section.refuse("notionalPerSecondMax", "must be greater than zero");
  if (reach.address.empty()) return;
  try {
    // What a name stands for is asked when it is connected to: a profile can be read without a network.
    if (!reach.unencrypted && !is_name(reach.address) && !is_loopback(reach.address))
      section.refuse(
          "address",
          "is not a loopback address, and the connection to the venue is not encrypted. To allow this, set unencrypted: true");
  } catch (const SocketError& error) {
    section.refuse("address", error.what());
  }
}

void read_venue(YamlSection section, Profile& profile) {
  section.fill(profile.venue, {"per_unit", "per_order_min", "per_order_share_max"});
  read_commission(section, profile.venue);
  read_venue_reach(section, profile.venue_reach);
  profile.venue_models = read_venue_models(section, profile.venue.venue);
  section.finish();
  if (profile.venue.venue.empty()) section.refuse("venue", "must not be empty");
  want_ms(section, "latencyMs", profile.venue.latency_ms);
  want_at_least(section, "halfSpreadTicks", profile.venue.half_spread_ticks, 0);
  want_at_least(section, "slippageTicks", profile.venue.slippage_ticks, 0);
  for (const auto& [key, share] : {std::pair{"slippage", profile.venue.slippage}, {"participation", profile.venue.participation},
                                   {"rejectProbability", profile.venue.reject_probability},
                                   {"duplicateProbability", profile.venue.duplicate_probability}})
    if (share < Ratio{} || share > Ratio::whole(1)) section.refuse(key, "must be between 0 and 1");
  check_fees(section, profile.venue);
  profile.account.venue = profile.venue.venue;
}

void read_products(YamlSection& top, const NettingSettings& netting, Profile& profile) {
  std::vector<YamlSection> listed = top.list("products");
  if (listed.size() > products_max) top.refuse("products", "must have at most " + std::to_string(products_max) + " items");
  std::set<ProductId> names;
  for (YamlSection& section : listed) {
    ProductDefined product;
    product.product = section.value<ProductId>("product");
    product.lot = section.value<Quantity>("lot");
    product.tick = section.value<Price>("tick");
    section.value<std::string>("multiplier");  // required in a profile
    read_product_terms(section, product);
    if (section.has("negativePrices")) product.negative_prices = section.value<bool>("negativePrices");  // most have none
    section.finish();
    if (product.product.empty()) section.refuse("product", "must not be empty");
    if (product.lot <= Quantity{}) section.refuse("lot", "must be greater than zero");
    if (product.tick <= Price{}) section.refuse("tick", "must be greater than zero");
    if (!names.insert(product.product).second)
      section.refuse("product", "'" + std::string(product.product.text()) + "' is defined twice");
    product.minimum_unit = profile.account.minimum_unit;
    product.netting_window_ms = netting.window_ms;
    product.mid_wait_ms = netting.mid_wait_ms;
    product.mid_age_ms_max = netting.mid_age_ms_max;
    profile.products.push_back(product);
  }
  if (profile.products.empty()) top.refuse("products", "must name at least one product");
  link_products(top, "products", profile.account.currency, read_currencies(top), profile.products);
  if (profile.venue_models) check_halts(top, "venue", *profile.venue_models, profile.products);
}

NettingSettings read_netting(YamlSection section) {
  NettingSettings netting;
  section.fill(netting);
  section.finish();
  want_ms(section, "windowMs", netting.window_ms);
  want_ms(section, "midWaitMs", netting.mid_wait_ms);
  want_ms(section, "midAgeMsMax", netting.mid_age_ms_max);
  return netting;
}

// The rules that the trading system's document names keep its names; the rest of RiskLimits stands under `limits`.
void read_limits(YamlSection limits, YamlSection picker, RiskLimits& out, std::optional<PickerKey>& key) {
  limits.fill(out, {"open_positions_max", "sell_requires_long", "allow_short", "reserve_on_open", "reservation_ttl_ms"});
  limits.finish();
  out.open_positions_max = picker.value<std::optional<std::int64_t>>("maxOpenPositions");
  out.sell_requires_long = picker.value<bool>("sellRequiresLong");
  out.allow_short = picker.value<bool>("allowShort");
  out.reserve_on_open = picker.value<bool>("reserveOnOpen");
  out.reservation_ttl_ms = picker.value<std::int64_t>("reservationTtlMs");
  if (picker.has("key")) key = picker.value<PickerKey>("key");   // older profiles do without it
  picker.finish();
  want_at_least(limits, "markAgeMsMax", out.mark_age_ms_max, 0);
  want_at_least(limits, "rejectAlertCount", out.reject_alert_count, 1);
  want_at_least(limits, "rejectAlertWindowMs", out.reject_alert_window_ms, 1);
  want_at_least(picker, "reservationTtlMs", out.reservation_ttl_ms, 1);
  if (const char* doubt = doubt_about_drawdown(out)) limits.refuse("drawdownMax", doubt);
  if (const auto wrong = invalid_limit(out)) {
    if (std::string_view(wrong->field) == "open_positions_max") picker.refuse("maxOpenPositions", wrong->why);
    limits.refuse(camel_case(wrong->field), wrong->why);
  }
}

BudgetSettings read_budgets(YamlSection section) {
  BudgetSettings budgets;
  budgets.enforce = section.value<bool>("enforce");
  YamlSection sources = section.section("sources");
  for (const std::string& name : sources.keys()) {
    const auto weight = sources.value<Ratio>(name);
    if (weight < Ratio{}) sources.refuse(name, "must be at least 0");
    try {
      budgets.sources.push_back({SignalSourceId(name), weight});
    } catch (const NameError& error) {
      sources.refuse(name, error.what());
    }
  }
  if (budgets.sources.size() > budgets_max)
    section.refuse("sources", "must have at most " + std::to_string(budgets_max) + " items");
  sources.finish();
  section.finish();
  return budgets;
}

void read_dedupe(YamlSection section, Profile& profile) {
  const auto days = section.value<std::int64_t>("ttlDays");
  section.finish();
  if (days < 1 || days > dedupe_ttl_days_max)
    section.refuse("ttlDays", "must be between 1 and " + std::to_string(dedupe_ttl_days_max));
  for (ProductDefined& product : profile.products) product.dedupe_ttl_days = days;
}

void read_supervision(YamlSection section, SupervisionPolicy& policy) {
  section.fill(policy);
  section.finish();
  want_at_least(section, "attemptsMax", policy.attempts_max, 1);
  want_ms(section, "backoffMs", policy.backoff_ms);
  want_ms(section, "backoffMsMax", policy.backoff_ms_max);
  want_at_least(section, "backoffMsMax", policy.backoff_ms_max, policy.backoff_ms);
  want_at_least(section, "windowMs", policy.window_ms, 1);
  want_at_least(section, "passivateAfterMs", policy.passivate_after_ms, 1);
}

void read_storage(YamlSection section, StorageSettings& storage) {
  section.fill(storage);
  section.finish();
  if (storage.data_directory.empty()) section.refuse("dataDirectory", "must not be empty");
  if (storage.snapshot_every < 1) section.refuse("snapshotEvery", "must be at least 1");
}

// Profiles of data directories that are older than this section do without it.
void read_monitoring(YamlSection section, MonitoringSettings& monitoring) {
  monitoring.export_to = section.value<MonitoringExport>("export");
  monitoring.listen = section.value<std::string>("listen");
  monitoring.top_symbols = section.value<std::uint32_t>("topSymbols");
  section.finish();
  try {
    is_name(monitoring.listen);
  } catch (const SocketError& error) {
    section.refuse("listen", error.what());
  }
}

// "matches-only" is no name that an enumerator can have.
EngineOutputs read_engine_outputs(YamlSection section) {
  const auto said = section.value<std::string>("outputs");
  section.finish();
  if (said == "full") return EngineOutputs::full;
  if (said == "matches-only") return EngineOutputs::matches_only;
  section.refuse("outputs", "'" + said + "' is not one of matches-only, full");
}

std::int64_t read_lateness(YamlSection& top, std::string_view of) {
  if (!top.has(of)) return 0;
  YamlSection section = top.section(of);
  const auto seconds = section.value<std::int64_t>("latenessSec");
  section.finish();
  if (seconds < 0 || seconds > 3'600) section.refuse("latenessSec", "must be between 0 and 3600");
  return seconds * ns_per_s;
}

std::int64_t read_entry_expiry(YamlSection section) {
  const auto ms = section.value<std::int64_t>("entryExpiryMs");
  section.finish();
  if (ms < 0 || ms > entry_wait_ms_max) section.refuse("entryExpiryMs", "must be between 0 (off) and 2592000000 (30 days)");
  return ms * ns_per_ms;
}

std::string read_prices_timeframe(YamlSection section) {
  const auto timeframe = section.value<std::string>("timeframe");
  section.finish();
  try {
    bars::Timeframe::parse(timeframe);
  } catch (const bars::TimeframeError& error) {
    section.refuse("timeframe", error.what());
  }
  return timeframe;
}

void read_cluster(YamlSection section, ClusterHabits& cluster) {
  section.fill(cluster);
  section.finish();
}

void read_console(YamlSection section, ConsoleHabits& console) {
  section.fill(console);
  if (section.has("publicOrigin")) console.public_origin = section.value<std::string>("publicOrigin");
  try {
    if (!console.public_origin.empty()) console.public_origin = canonical_origin(console.public_origin);
  } catch (const std::invalid_argument& error) {
    section.refuse("publicOrigin", error.what());
  }
  section.finish();
  try {
    if (!console.listen.empty()) is_name(console.listen);
  } catch (const SocketError& error) {
    section.refuse("listen", error.what());
  }
}

StrategySetting read_strategy_setting(YamlSection section, const std::vector<ProductDefined>& products) {
  StrategySetting setting;
  setting.file = section.value<std::string>("file");
  YamlSection bind = section.section("bind");
  for (const std::string& role : bind.keys()) {
    std::vector<ProductId> bound;
    if (bind.is_list(role)) {
      bound = bind.value<std::vector<ProductId>>(role);
      if (bound.empty()) bind.refuse(role, "must name at least one product");
    } else if (bind.is_section(role)) {
      YamlSection contracts = bind.section(role);
      const auto as_named = [](const std::string& file) { return std::filesystem::path(file); };
      setting.contracts.push_back(read_contract_binding(contracts, role, products.front(), "America/New_York", as_named));
      contracts.finish();
      bound = {setting.contracts.back().underlying};
    } else {
      bound = {bind.value<ProductId>(role)};
    }
    for (const ProductId product : bound) {
      const std::string name(product.text());
      if (std::ranges::count(products, product, &ProductDefined::product) == 0) bind.refuse(role, "unknown product '" + name + "'");
      if (std::ranges::count(bound, product) > 1) bind.refuse(role, "lists '" + name + "' twice");
      setting.bind.push_back({bind.is_list(role) ? role + ':' + name : role, product});  // see strategy/engine/role_copies.hpp
    }
  }
  if (section.has("parameters")) {
    YamlSection parameters = section.section("parameters");
    for (const std::string& name : parameters.keys()) setting.parameters[name] = parameters.value<ParameterValue>(name);
  }
  if (section.has("entryExpiryBars")) {
    const auto bars = section.value<std::int64_t>("entryExpiryBars");
    if (bars < 1 || bars > 1'000) section.refuse("entryExpiryBars", "must be between 1 and 1000");
    setting.entry_expiry_bars = static_cast<std::uint32_t>(bars);
  }
  if (section.has("history")) {
    YamlSection history = section.section("history");
    for (const std::string& role : history.keys()) {
      const auto bound = std::ranges::find(setting.bind, role, &StrategyBinding::role);
      if (bound == setting.bind.end()) history.refuse(role, "unknown role '" + role + "'. Use a role that is listed under bind");
      setting.history[bound->product] = history.value<std::string>(role);
    }
  }
  section.finish();
  return setting;
}

Profile profile_of(YamlSection top) {
  Profile profile;
  read_account(top.section("account"), profile);
  profile.clock = top.value<ClockChoice>("clock");
  read_venue(top.section("venue"), profile);
  const NettingSettings netting = read_netting(top.section("netting"));
  read_products(top, netting, profile);
  read_limits(top.section("limits"), top.section("tradepicker"), profile.limits, profile.picker_key);
  if (top.has("budgets")) profile.budgets = read_budgets(top.section("budgets"));
  read_dedupe(top.section("dedupe"), profile);
  read_supervision(top.section("supervision"), profile.supervision);
  read_storage(top.section("storage"), profile.storage);
  if (top.has("monitoring")) read_monitoring(top.section("monitoring"), profile.monitoring);
  if (top.has("cluster")) read_cluster(top.section("cluster"), profile.cluster);
  if (top.has("console")) read_console(top.section("console"), profile.console);
  if (top.has("strategies"))
    for (YamlSection& strategy : top.list("strategies"))
      profile.strategies.push_back(read_strategy_setting(std::move(strategy), profile.products));
  if (top.has("feeds")) profile.feeds = read_feed_settings(top, profile.products);
  if (profile.clock == ClockChoice::bars && profile.feeds.size() > 1)
    top.refuse("feeds", "must have only one entry with clock: bars. Merge the feeds into one, or set clock: live");
  if (top.has("paper")) profile.paper = read_paper_settings(top.section("paper"));
  if (top.has("engine")) profile.engine_outputs = read_engine_outputs(top.section("engine"));
  if (top.has("wm")) {
    YamlSection section = top.section("wm");
    profile.lateness = {read_lateness(section, "engine"), read_lateness(section, "monitor")};
    section.finish();
  }
  if (top.has("prices")) profile.prices_timeframe = read_prices_timeframe(top.section("prices"));
  if (top.has("fluss")) profile.price_freshness_ns = read_price_freshness(top.section("fluss"), profile.feeds);
  if (top.has("indicators")) profile.indicators = read_indicator_settings(top, profile.products);
  if (top.has("signals")) profile.entry_expiry_ns = read_entry_expiry(top.section("signals"));
  read_interest(top, profile.account);
  profile.fees = read_fees(top);
  profile.transfers = read_transfer_policy(top);
  top.finish();
  return profile;
}

}  // namespace

Profile read_profile_text(const std::string& text, const std::string& name) {
  return profile_of(YamlSection(name, "", yaml_root(text, name)));
}

Profile read_profile(const std::filesystem::path& file) {
  const std::string text = yaml_text_of(file);
  if (!is_as_written(file, text))
    throw ProfileError(file.string() + ": the file is corrupt: its content changed but its modification time did not. " +
                       "Restore the correct file, or run touch on it if the content is correct");
  return read_profile_text(text, file.string());
}

std::vector<Message> account_configuration(const Profile& profile) {
  std::vector<Message> messages{profile.account};
  messages.insert(messages.end(), profile.products.begin(), profile.products.end());
  return messages;
}

std::vector<Message> venue_configuration(const Profile& profile) {
  std::vector<Message> messages{profile.venue};
  if (profile.venue_models) messages.push_back(*profile.venue_models);
  messages.insert(messages.end(), profile.products.begin(), profile.products.end());
  return messages;
}

ChangeLimits limits_command(const Profile& profile, IdempotencyKey key, OperatorId by) {
  return {key, by, profile.limits, profile.picker_key};
}

std::optional<ChangeBudgets> budgets_command(const Profile& profile, IdempotencyKey key, OperatorId by) {
  if (!profile.budgets) return std::nullopt;
  return ChangeBudgets{key, by, profile.budgets->enforce, true, profile.budgets->sources};
}

bool changes_nothing_at_first(const ChangeBudgets& change) { return !change.on.value_or(false) && change.budgets.empty(); }

}  // namespace tally
