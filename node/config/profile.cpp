#include "node/config/profile.hpp"

#include <algorithm>
#include <set>

#include "actors/treasury/protection/instructions.hpp"
#include "market/bars/timeframe.hpp"
#include "actors/rules/keys/dedupe_window.hpp"
#include "actors/risk_authority/rules.hpp"
#include "files/yaml_document.hpp"
#include "node/config/check_costs.hpp"
#include "node/config/profile_keys.hpp"
#include "node/config/public_origin.hpp"
#include "node/config/read_accounting.hpp"
#include "node/config/read_price_freshness.hpp"
#include "node/config/read_feed_settings.hpp"
#include "node/config/read_service_settings.hpp"
#include "node/config/read_indicator_settings.hpp"
#include "node/core/checksummed_file.hpp"
#include "node/core/control/line_socket.hpp"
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
  std::int64_t mid_wait_ms = 5'000;
  std::int64_t mid_age_ms_max = 60'000;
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
  section.optional("guarantor", account.guarantor);
  section.optional("priceJumpFactor", account.price_jump_factor);
  section.optional("cashTransitMs", account.cash_transit_ms);
  if (account.guarantor && account.guarantor->empty()) section.refuse("guarantor", "must be an investor's name, or none");
  if (account.price_jump_factor <= Ratio::whole(1)) section.refuse("priceJumpFactor", "must be greater than 1");
  want_ms(section, "cashTransitMs", account.cash_transit_ms);
}

// Returns the key sharedShortfall, which overrides what the limits imply.
std::optional<bool> read_account(YamlSection section, Profile& profile) {
  std::optional<bool> shares_shortfall;
  section.optional("sharedShortfall", shares_shortfall);
  profile.account.account = section.value<AccountId>("account");
  profile.account.currency = section.value<std::string>("currency");
  if (!section.optional("minimumUnit", profile.account.minimum_unit)) profile.account.minimum_unit = one_cent;
  if (!section.optional("reconcileEveryMs", profile.account.reconcile_every_ms))
    profile.account.reconcile_every_ms = profile.account.reconcile_overlap_ms = 3'600'000;
  read_solvency_keys(section, profile.account);
  read_accounting_keys(section, profile.account);
  section.optional("reconcileOverlapMs", profile.account.reconcile_overlap_ms);
  section.optional("paymentInstructions", profile.payment_instructions);
  section.finish();
  if (constexpr std::size_t bytes_max = 2'000; profile.payment_instructions.size() > bytes_max)
    section.refuse("paymentInstructions", "must have at most " + std::to_string(bytes_max) + " bytes");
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
  return shares_shortfall;
}

// All of it may be left out.
void read_venue_reach(YamlSection& section, VenueReach& reach) {
  section.optional("address", reach.address);
  section.optional("unencrypted", reach.unencrypted);
  section.optional("cancelOnDisconnect", reach.cancel_on_disconnect);
  section.optional("allowShort", reach.allow_short);
  section.optional("allowCredit", reach.allow_credit);
  section.optional("ordersPerSecondMax", reach.orders_per_second_max);
  section.optional("notionalPerSecondMax", reach.notional_per_second_max);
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
  profile.venue.venue = VenueId("paper");
  profile.venue.taker_fee = Ratio::parse("0.0004");
  profile.venue.maker_fee = Ratio::parse("0.0002");
  section.fill_optional(profile.venue, {"per_unit", "per_order_min", "per_order_share_max"});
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

// With a broker file, the broker supplies the values that are omitted (node/broker/external/broker_products.hpp).
void read_product_steps(YamlSection& section, bool has_broker, ProductDefined& product, Profile& profile) {
  const auto read_step = [&]<class T>(std::string_view key, T& step) {
    if (!has_broker) step = section.value<T>(key);
    if (section.optional(key, step) && step <= T{}) section.refuse(key, "must be greater than zero");
  };
  read_step("lot", product.lot);
  read_step("tick", product.tick);
  std::string multiplier;
  if (!section.optional("multiplier", multiplier) && !has_broker && section.has("contract"))
    section.refuse("multiplier", "is missing. A contract has no default");
  if (has_broker && (product.lot == Quantity{} || product.tick == Price{} || multiplier.empty()))
    profile.incomplete_products.push_back(product.product);
}

bool names_broker_file(YamlSection& top) {
  std::string broker;
  return top.optional_section("service").optional("broker", broker) && broker != "simulated";
}

void read_products(YamlSection& top, const NettingSettings& netting, Profile& profile) {
  std::vector<YamlSection> listed = top.list("products");
  if (listed.size() > products_max) top.refuse("products", "must have at most " + std::to_string(products_max) + " items");
  std::set<ProductId> names;
  std::set<std::string> symbols;
  const bool has_broker = names_broker_file(top);
  for (YamlSection& section : listed) {
    ProductDefined product;
    product.product = section.value<ProductId>("product");
    std::string symbol(product.product.text());
    if (section.optional("symbol", symbol)) profile.symbols[product.product] = symbol;
    if (std::string file; section.optional("prices", file) && !file.empty()) profile.price_files[product.product] = file;
    read_product_steps(section, has_broker, product, profile);
    read_product_terms(section, product);
    section.optional("negativePrices", product.negative_prices);  // most have none
    section.finish();
    if (product.product.empty()) section.refuse("product", "must not be empty");
    if (!names.insert(product.product).second)
      section.refuse("product", "'" + std::string(product.product.text()) + "' is defined twice");
    if (symbol.empty() || !symbols.insert(symbol).second) section.refuse("symbol", "must be unique and not empty");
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
  section.fill_optional(netting);
  section.finish();
  want_ms(section, "windowMs", netting.window_ms);
  want_ms(section, "midWaitMs", netting.mid_wait_ms);
  want_ms(section, "midAgeMsMax", netting.mid_age_ms_max);
  return netting;
}

// The rules that the trading system's document names keep its names; the rest of RiskLimits stands under `limits`.
void read_limits(YamlSection limits, YamlSection picker, Profile& profile) {
  RiskLimits& out = profile.limits;
  limits.fill_optional(profile.equity_limits);
  if (const auto wrong = invalid_equity_limit(profile.equity_limits)) limits.refuse(camel_case(wrong->field), wrong->why);
  limits.fill_optional(out, {"open_positions_max", "sell_requires_long", "allow_short", "reserve_on_open", "reservation_ttl_ms"});
  limits.finish();
  picker.optional("maxOpenPositions", out.open_positions_max);
  picker.optional("sellRequiresLong", out.sell_requires_long);
  picker.optional("allowShort", out.allow_short);
  // Only keys that the profile itself sets are a choice that all investors share a shortfall.
  profile.account.needs_cover = {!picker.has("allowShort") || !out.allow_short, out.leverage_max <= Ratio::whole(1)};
  if (!limits.has("leverageMax")) out.leverage_max = profile.equity_limits.gross_notional_fraction_max;
  picker.optional("reserveOnOpen", out.reserve_on_open);
  picker.optional("reservationTtlMs", out.reservation_ttl_ms);
  if (picker.has("key")) profile.picker_key = picker.value<PickerKey>("key");   // older profiles do without it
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
  YamlSection sources = section.optional_section("sources");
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
  std::int64_t days = 7;
  section.optional("ttlDays", days, 1, dedupe_ttl_days_max);
  section.finish();
  for (ProductDefined& product : profile.products) product.dedupe_ttl_days = days;
}

void read_supervision(YamlSection section, SupervisionPolicy& policy) {
  section.fill_optional(policy);
  section.finish();
  want_at_least(section, "attemptsMax", policy.attempts_max, 1);
  want_ms(section, "backoffMs", policy.backoff_ms);
  want_ms(section, "backoffMsMax", policy.backoff_ms_max);
  want_at_least(section, "backoffMsMax", policy.backoff_ms_max, policy.backoff_ms);
  want_at_least(section, "windowMs", policy.window_ms, 1);
  want_at_least(section, "passivateAfterMs", policy.passivate_after_ms, 1);
}

void read_storage(YamlSection section, StorageSettings& storage) {
  storage.data_directory = "data";
  section.fill_optional(storage);
  section.finish();
  if (storage.data_directory.empty()) section.refuse("dataDirectory", "must not be empty");
  if (storage.snapshot_every < 1) section.refuse("snapshotEvery", "must be at least 1");
}

// Profiles of data directories that are older than this section do without it.
void read_monitoring(YamlSection section, MonitoringSettings& monitoring) {
  monitoring.listen = "127.0.0.1:9464";
  section.optional("export", monitoring.export_to);
  section.optional("listen", monitoring.listen);
  section.optional("topSymbols", monitoring.top_symbols);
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
  YamlSection section = top.optional_section(of);
  std::int64_t seconds = 0;
  section.optional("latenessSec", seconds, 0, 3'600);
  section.finish();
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
  section.fill_optional(cluster);
  section.finish();
}

void read_console(YamlSection section, ConsoleHabits& console) {
  section.fill_optional(console);
  section.optional("publicOrigin", console.public_origin);
  section.optional("certificate", console.certificate);
  section.optional("certificateKey", console.certificate_key);
  if (console.certificate.empty() != console.certificate_key.empty())
    section.refuse(console.certificate.empty() ? "certificateKey" : "certificate",
                   "is incomplete. Set both console.certificate and console.certificateKey");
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
    const bool is_list = bind.is_list(role);
    if (is_list) {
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
      setting.bind.push_back({is_list ? role + ':' + name : role, product});  // see strategy/engine/role_copies.hpp
    }
  }
  if (section.has("parameters")) {
    YamlSection parameters = section.section("parameters");
    for (const std::string& name : parameters.keys()) setting.parameters[name] = parameters.value<ParameterValue>(name);
  }
  section.optional("entryExpiryBars", setting.entry_expiry_bars, 1, 1'000);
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
  const std::optional<bool> shares_shortfall = read_account(top.section("account"), profile);
  top.optional("clock", profile.clock);
  read_venue(top.optional_section("venue"), profile);
  const NettingSettings netting = read_netting(top.optional_section("netting"));
  read_products(top, netting, profile);
  read_limits(top.optional_section("limits"), top.optional_section("tradepicker"), profile);
  if (shares_shortfall) profile.account.needs_cover = {!*shares_shortfall, !*shares_shortfall};
  if (top.has("budgets")) profile.budgets = read_budgets(top.section("budgets"));
  read_dedupe(top.optional_section("dedupe"), profile);
  read_supervision(top.optional_section("supervision"), profile.supervision);
  read_storage(top.optional_section("storage"), profile.storage);
  if (top.has("monitoring")) read_monitoring(top.section("monitoring"), profile.monitoring);
  if (top.has("cluster")) read_cluster(top.section("cluster"), profile.cluster);
  if (top.has("console")) read_console(top.section("console"), profile.console);
  if (top.has("strategies"))
    for (YamlSection& strategy : top.list("strategies"))
      profile.strategies.push_back(read_strategy_setting(std::move(strategy), profile.products));
  if (top.has("feeds")) profile.feeds = read_feed_settings(top, profile.products);
  if (profile.clock == ClockChoice::bars && profile.feeds.size() > 1)
    top.refuse("feeds", "must have only one entry with clock: bars. Merge the feeds into one, or set clock: live");
  read_service_settings(top, profile);
  if (!top.section("account").has("awaitPostings"))  // only a broker posts interest and borrow fees
    profile.account.awaits_postings =
        profile.clock == ClockChoice::live && !profile.venue_reach.address.empty() && !profile.service.simulated_broker;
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
  if (top.has("protection")) profile.protection = read_protection(top);
  top.finish();
  return profile;
}

}  // namespace

Profile read_profile_text(const std::string& text, const std::string& name) {
  return profile_of(YamlSection(name, "", yaml_root(text, name)));
}

std::set<std::string> profile_keys(const std::string& text) {
  std::set<std::string> keys;
  YamlSection top("the profile", "", yaml_root(text, "the profile"));
  top.record_keys(keys);
  profile_of(std::move(top));
  return keys;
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
  return {key, by, profile.limits, profile.picker_key, {}, profile.equity_limits};
}

std::optional<ChangeBudgets> budgets_command(const Profile& profile, IdempotencyKey key, OperatorId by) {
  if (!profile.budgets) return std::nullopt;
  return ChangeBudgets{key, by, profile.budgets->enforce, true, profile.budgets->sources};
}

std::optional<SetInstructions> protection_command(const Profile& profile, IdempotencyKey key, const SetInstructions& earlier) {
  auto change = instruction_change(with_change({}, earlier), with_change({}, profile.protection));
  if (!change) return std::nullopt;
  change->key = key;
  change->by = profile.protection.by.empty() ? OperatorId("profile") : profile.protection.by;  // the section was removed
  return change;
}

bool changes_nothing_at_first(const ChangeBudgets& change) { return !change.on.value_or(false) && change.budgets.empty(); }

}  // namespace tally
