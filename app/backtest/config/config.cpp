#include "app/backtest/config/config.hpp"

#include <algorithm>

#include "app/backtest/config/account_copy.hpp"
#include "app/backtest/config/config_plan.hpp"
#include "app/backtest/config/python_strategy.hpp"
#include "app/backtest/config/untrusted_files.hpp"
#include "market/bars/timeframe.hpp"
#include "strategy/engine/compile.hpp"
#include "strategy/engine/role_copies.hpp"
#include "app/backtest/config/config_accounts.hpp"
#include "app/backtest/config/config_contracts.hpp"
#include "app/backtest/config/config_limits.hpp"
#include "app/backtest/config/config_market.hpp"
#include "app/backtest/config/config_terms.hpp"
#include "app/backtest/prices/market_feed.hpp"
#include "app/backtest/inputs/scheduled_inputs.hpp"
#include "files/bars/bars.hpp"
#include "files/tables/column_names.hpp"
#include "files/time_text.hpp"
#include "files/yaml_document.hpp"
#include "node/config/data_directory.hpp"
#include "node/account/feeds/tape_bars.hpp"

namespace tally::backtest {
namespace {

std::optional<Time> time_if(YamlSection& section, std::string_view key) {
  if (!section.has(key)) return std::nullopt;
  return read_at(section, key, [](const std::string& text) {
    return text == "none" ? std::optional<Time>() : std::optional(time_of_iso(text.size() == 10 ? text + "T00:00:00Z" : text));
  });
}

// Reads one document, whose nodes the sections look into: a mapping of free names needs both.
class Reader {
 public:
  Reader(const std::filesystem::path& file, const YAML::Node& root, const std::vector<std::filesystem::path>& files_below = {})
      : root_(root), top_(file.string(), "", root) {
    config_.file = file;
    config_.files_below = files_below;
  }

  Config read() {
    config_.name = read_at(top_, "backtest", [](const std::string& text) { return std::string(Symbol(text).text()); });
    if (config_.name.empty() || config_.name.find('/') != std::string::npos)
      top_.refuse("backtest", "must be a name without '/', because it names the output directory");
    read_base();
    read_products_and_costs(top_, config_);
    read_limit_overrides(top_, config_.profile.limits, config_.profile.equity_limits);
    read_broker();
    if (top_.has("resumeAfter")) config_.resume_after_ns = read_at(top_, "resumeAfter", resume_delay_of);
    if (top_.has("seed")) config_.seed = top_.value<std::uint64_t>("seed");
    else config_.seed = config_.profile.venue.seed;
    config_.profile.venue.seed = config_.seed;
    config_.mode = mode();
    config_.timeframe = top_.value<std::string>("timeframe");
    config_.timeframe_ns = read_at(top_, "timeframe", bars::bar_length_of);
    config_.from = time_if(top_, "from");
    config_.until = time_if(top_, "until");
    if (config_.from && config_.until && *config_.from >= *config_.until) top_.refuse("until", "must be later than 'from'");
    if (top_.has("runId")) config_.run_id = read_at(top_, "runId", run_id_of_text);
    if (const auto output = value_if<std::string>(top_, "output")) config_.output = beside(*output);
    if (top_.has("bars") || !binds_contracts()) read_bars();
    read_market(top_, config_);
    read_input_files(top_, root_, config_);
    if (config_.account && !top_.has("strategies")) take_account_strategies();
    else if (top_.has("strategies") || (config_.signal_files.empty() && !names_plan(top_))) read_strategies();
    read_accounts(top_, config_);
    read_plan_calendar(top_, config_);
    for (const StopSetting& stop : config_.profile.protection.stops)  // a typo must not pass as a test with stops
      if (top_.has("protection") && !is_followed(stop.source))
        top_.refuse("protection", "has a stop for '" + std::string(stop.source.text()) +
                                      "', which no subscription follows. Use the name of a strategy or a signal source");
    read_terms(top_, root_, config_);
    top_.finish();
    return std::move(config_);
  }

 private:
  bool is_followed(SignalSourceId source) const {
    const auto follows = [&](const auto& one) { return one.source == source; };
    return std::ranges::any_of(config_.subscriptions, follows) || std::ranges::any_of(config_.groups, follows) ||
           std::ranges::any_of(config_.plans, [&](const auto& one) { return std::ranges::any_of(one.plan.parts, follows); });
  }

  void read_base() {
    if (top_.has("data")) {
      if (!config_.files_below.empty()) top_.refuse("data", "is not allowed with --files-below, because it reads an account");
      if (top_.has("profile")) top_.refuse("profile", "cannot be combined with 'data', which supplies the account's profile");
      return copy_account({beside(top_.value<std::string>("data")), {}, value_if<std::string>(top_, "dataAccount")}, config_);
    }
    config_.profile_file = top_.has("profile") ? beside(top_.value<std::string>("profile")) : profile_of_backtests();
    if (!std::filesystem::exists(config_.profile_file))
      top_.refuse("profile", "cannot find file " + config_.profile_file.string());
    config_.profile = read_profile(config_.profile_file);
    if (names_plan(top_) && !top_.has("profile")) config_.profile.limits = nonbinding_limits();
  }

  void read_broker() {
    auto& broker = config_.broker_terms;
    if (top_.has("broker")) read_broker_section(top_.section("broker"), broker ? *broker : broker.emplace());
    if (!broker) return;
    for (const ProductAtBroker& terms : broker->products)
      if (!defined(terms.product)) top_.refuse("broker", "lists the unknown product '" + std::string(terms.product.text()) + "'");
    VenueReach& venue = config_.profile.venue_reach;
    venue.allow_short = venue.allow_short && broker->allow_short;
    venue.allow_credit = venue.allow_credit && broker->allow_credit;
  }

  // A role that is bound to a list runs once for each product.
  void take_account_strategies() {
    for (const StrategySetting& setting : config_.profile.strategies) {
      const auto is_priced = [&](const StrategyBinding& bound) { return has_bars(bound.product); };
      if (names_plan(top_) && std::ranges::none_of(setting.bind, is_priced)) continue;  // the plan may not need it
      if (!setting.contracts.empty())
        top_.refuse("data", "the account trades futures or options. List its strategies with their chains under 'strategies'");
      for (const StrategyBinding& bound : setting.bind) {
        if (names_plan(top_) && !is_priced(bound) && strategy::is_copy(bound.role)) continue;
        if (!is_priced(bound))
          top_.refuse("data", "the account's strategies need bars of " + std::string(bound.product.text()) + ". Add --bars " +
                                  std::string(bound.product.text()) + "=FILE");
        const bool is_copy = strategy::is_copy(bound.role);
        if (!is_copy && &bound != &setting.bind.front()) continue;
        StrategyChoice choice;
        choice.file = setting.file;
        choice.bind = is_copy ? std::vector<StrategyBinding>{{strategy::original_role(bound.role), bound.product}} : setting.bind;
        choice.parameters.insert(setting.parameters.begin(), setting.parameters.end());
        load(top_, choice);
        if (!fits_timeframe(choice))
          top_.refuse("data", "strategy '" + std::string(choice.source().text()) + "' runs on " +
                                  choice.program->definition.anchor + " bars, but these are " + config_.timeframe +
                                  " bars. Pass bars of its timeframe");
        check_strategy(top_, top_, choice);
        config_.strategies.push_back(std::move(choice));
      }
    }
  }

  bool fits_timeframe(const StrategyChoice& choice) const {
    return choice.program->anchor_ns == config_.timeframe_ns ||
           (config_.timeframe_ns == ns_per_day && choice.program->anchor_ns > ns_per_day && choice.contracts.empty());
  }

  // The one that came with the program.
  static std::filesystem::path profile_of_backtests() {
    return profile_file({}, {}).parent_path() / "backtests" / "account.yaml";
  }
  std::filesystem::path beside(const std::string& named) const { return file_beside(config_, named); }

  Mode mode() {
    if (!top_.has("mode")) return Mode::full;
    const std::string said = top_.value<std::string>("mode");
    if (said == "matches-only") return Mode::matches_only;
    if (said != "full") top_.refuse("mode", "must be full or matches-only");
    return Mode::full;
  }

  bool defined(ProductId product) const {
    const auto same = [&](const ProductDefined& known) { return known.product == product; };
    return std::any_of(config_.profile.products.begin(), config_.profile.products.end(), same);
  }
  bool has_bars(ProductId product) const { return config_.bars_of(product) != nullptr; }

  // Roles that trade contracts bring their own bars.
  bool binds_contracts() const {
    for (const YAML::Node& strategy : root_["strategies"])
      if (strategy.IsMap() && strategy["bind"].IsMap())
        for (const auto& role : strategy["bind"])
          if (role.second.IsMap()) return true;
    return false;
  }

  void read_bars() {
    for (YamlSection& section : top_.list("bars")) {
      BarSource source;
      source.product = section.value<ProductId>("product");
      const std::string name(source.product.text());
      if (!defined(source.product)) section.refuse("product", "the profile does not define product '" + name + "'");
      if (has_bars(source.product)) section.refuse("product", "'" + name + "' is listed twice");
      if (section.has("file") + section.has("generate") + section.has("tape") != 1)
        section.refuse("product", "'" + name + "' needs exactly one of 'file' and 'generate', or a 'tape'");
      if (section.has("file")) read_file_source(section, source);
      else if (section.has("tape")) read_tape_source(section, source);
      else read_generated(section.section("generate"), source);
      if (section.has("adjusted")) source.adjusted = section.value<PriceAdjustment>("adjusted");
      section.finish();
      config_.bars.push_back(std::move(source));
    }
    if (config_.bars.empty()) top_.refuse("bars", "must name at least one product");
  }

  void read_tape_source(YamlSection& section, BarSource& source) {
    source.file = beside(section.value<std::string>("tape")).string();
    if (!is_tape_directory(source.file)) section.refuse("tape", source.file + " is not a tape directory. Check the path");
    if (section.has("symbol")) source.words.symbol = section.value<std::string>("symbol");
    TapeBars read = read_tape_bars(source.file, source.words.symbol, std::string(source.product.text()), config_.timeframe_ns,
                                   config_.product(source.product)->negative_prices);
    hold_in_memory(source, std::move(read.bars), std::move(read.quotes));
  }

  void read_file_source(YamlSection& section, BarSource& source) {
    source.file = beside(section.value<std::string>("file")).string();
    if (is_tape_directory(source.file)) section.refuse("file", source.file + " is a tape. Use the key 'tape' instead of 'file'");
    if (section.has("stamp")) {
      const std::string stamp = section.value<std::string>("stamp");
      if (stamp != "open" && stamp != "end") section.refuse("stamp", "'" + stamp + "' is not one of open, end");
      source.stamped_at_end = stamp == "end";
    }
    for (const auto& [key, word] : {std::pair{"columns", &source.words.columns},
                                    {"time", &source.words.time},
                                    {"fileZone", &source.words.file_zone},
                                    {"symbol", &source.words.symbol},
                                    {"badBars", &source.words.bad_bars}})
      if (section.has(key)) *word = section.value<std::string>(key);
    if (const std::string& bad = source.words.bad_bars; !bad.empty() && bad != "skip" && bad != "repair")
      section.refuse("badBars", "'" + bad + "' is not one of skip, repair");
    if (section.has("side")) {
      const std::string side = section.value<std::string>("side");
      if (side == "bid") source.side = QuoteSide::bid;
      else if (side == "ask") source.side = QuoteSide::ask;
      else if (side == "mid") source.side = QuoteSide::middle;
      else section.refuse("side", "'" + side + "' is not one of bid, ask, mid");
    }
  }

  void read_generated(YamlSection section, BarSource& source) {
    source.count = section.value<std::size_t>("count");
    if (source.count < 1 || source.count > generated_max)
      section.refuse("count", "must be from 1 to " + std::to_string(generated_max));
    if (section.has("seed")) source.seed = section.value<std::uint64_t>("seed");
    if (section.has("trending")) source.traits.trending = section.value<bool>("trending");
    if (section.has("sessions")) source.traits.sessions = section.value<bool>("sessions");
    section.finish();
    try {
      job::product_of(source.product.text());
    } catch (const std::invalid_argument&) {
      section.refuse("count", "synthetic bars are available only for BTC-USD, EUR-USD and SPY");
    }
    if (config_.timeframe_ns != 60 * ns_per_s) section.refuse("count", "synthetic bars require timeframe 1m");
  }

  void read_strategies() {
    std::size_t index = 0;
    for (YamlSection& section : top_.list("strategies")) {
      const YAML::Node node = root_["strategies"][index++];
      StrategyChoice choice;
      choice.file = beside(section.value<std::string>("file")).string();
      if (section.has("name")) choice.name = section.value<SignalSourceId>("name");
      if (section.has("anchor")) choice.anchor = section.value<std::string>("anchor");
      if (is_python_file(choice.file)) choice.lookback = value_if<std::uint32_t>(section, "lookback").value_or(default_lookback);
      std::optional<YamlSection> bind;
      if (section.has("bind")) read_bindings(bind.emplace(section.section("bind")), node["bind"], choice);
      if (section.has("parameters")) {
        YamlSection parameters = section.section("parameters");
        for (const std::string& name : keys_of(node["parameters"]))
          choice.parameters[name] = parameters.value<ParameterValue>(name);
      }
      section.finish();
      load(section, choice);
      if (!bind) bind_by_name(choice);
      check_strategy(section, bind ? *bind : section, choice);
      config_.strategies.push_back(std::move(choice));
    }
    if (config_.strategies.empty()) top_.refuse("strategies", "must have at least one entry");
  }

  void read_bindings(YamlSection& bind, const YAML::Node& node, StrategyChoice& choice) {
    std::map<std::string, ProductId> unbound;  // avoids the linear searches below, which are slow in a large universe
    if (node.size() > 1)
      for (const BarSource& bars : config_.bars) unbound.emplace(bars.product.text(), bars.product);
    for (const auto& entry : node) {
      const std::string role = entry.first.Scalar();
      if (entry.second.IsMap()) {
        read_contract_role(bind.section(role), role, choice, config_);
        unbound.clear();  // it binds a product, too
        continue;
      }
      if (const auto found = unbound.extract(entry.second.Scalar())) {
        choice.bind.push_back({role, found.mapped()});
        continue;
      }
      const auto product = bind.value<ProductId>(role);
      if (!has_bars(product)) bind.refuse(role, "the 'bars' section does not list '" + std::string(product.text()) + "'");
      for (const StrategyBinding& other : choice.bind)
        if (other.product == product)
          bind.refuse(role, "'" + std::string(product.text()) + "' is already bound to role " + other.role);
      choice.bind.push_back({role, product});
    }
  }

  void bind_by_name(StrategyChoice& choice) const {
    std::map<std::string, ProductId> products;
    for (const BarSource& bars : config_.bars) products.emplace(name_key(bars.product.text()), bars.product);
    for (const std::string& role : choice.program->definition.roles)
      if (auto found = products.extract(name_key(role))) choice.bind.push_back({role, found.mapped()});
  }

  void load(YamlSection& section, StrategyChoice& choice) {
    try {
      if (!config_.files_below.empty())
        if (const auto refusal = untrusted_strategy_refusal(config_.files_below, choice.file)) section.refuse("file", *refusal);
      std::vector<std::string> roles;
      for (const StrategyBinding& bound : choice.bind) roles.push_back(bound.role);
      choice.program = is_python_file(choice.file)
                           ? python_strategy(choice.file, roles, config_.timeframe, choice.lookback, choice.parameters)
                           : load_strategy_file(choice.file, choice.parameters);
      if (choice.name || !choice.anchor.empty()) {
        StrategyDefinition ours = choice.program->definition;
        if (choice.name) ours.strategy = *choice.name;
        if (!choice.anchor.empty()) ours.anchor = choice.anchor;
        choice.program = strategy::recompile(*choice.program, ours);
      }
    } catch (const StrategyFileError& error) {
      std::string lines;
      for (const FileMistake& mistake : error.found) lines += (lines.empty() ? "" : "\n") + error.text(mistake);
      throw ProfileError(lines);
    } catch (const strategy::Mistakes& error) {
      section.refuse("parameters", error.what());
    }
  }

  // Every role has a product, and no other is bound.
  void check_strategy(YamlSection& section, YamlSection& bind, const StrategyChoice& choice) {
    const StrategyDefinition& definition = choice.program->definition;
    const auto bound = [&](const std::string& role) {
      return std::any_of(choice.bind.begin(), choice.bind.end(), [&](const StrategyBinding& b) { return b.role == role; });
    };
    for (const StrategyBinding& binding : choice.bind)
      if (std::find(definition.roles.begin(), definition.roles.end(), binding.role) == definition.roles.end())
        bind.refuse(binding.role, "the universe of '" + choice.file + "' has no such role");
    for (const std::string& role : definition.roles)
      if (!bound(role)) section.refuse("bind", "role '" + role + "' of '" + choice.file + "' is not bound to a product");
    if (!fits_timeframe(choice))
      section.refuse("file", "the strategy's anchor timeframe is " + definition.anchor + ", but the backtest's timeframe is " +
                                 config_.timeframe);
    for (const StrategyChoice& other : config_.strategies)
      if (other.source() == choice.source())
        for (const StrategyBinding& mine : choice.bind)
          for (const StrategyBinding& theirs : other.bind)
            if (mine.product == theirs.product)
              section.refuse("file", "'" + std::string(choice.source().text()) + "' already trades '" +
                                         std::string(mine.product.text()) + "'. Give one of the two strategies another 'name'.");
  }

  YAML::Node root_;
  YamlSection top_;
  Config config_;
};

}  // namespace

strategy::ProgramPtr with_parameters(const strategy::Program& program, const ParameterChoices& instead) {
  return strategy::recompile(program, strategy::bind(program.definition, instead));
}

std::string run_id_of_text(const std::string& text) {
  const auto odd = [](char c) { return !std::isalnum(static_cast<unsigned char>(c)) && c != '-' && c != '_' && c != '.'; };
  if (text.empty() || text.size() > 63 || text.front() == '.' || std::any_of(text.begin(), text.end(), odd))
    throw std::invalid_argument("must be 1 to 63 letters, digits, '-', '_' or '.', and must not start with '.'");
  return text;
}

std::int64_t resume_delay_of(const std::string& text) { return text == "0" ? 0 : window_of(text); }

Config read_config_text(const std::string& text, const std::filesystem::path& file) {
  return Reader(file, yaml_root(text, file.string())).read();
}

Config read_config(const std::filesystem::path& file, const std::vector<std::filesystem::path>& files_below) {
  return Reader(file, yaml_root(yaml_text_of(file), file.string()), files_below).read();
}

}  // namespace tally::backtest
