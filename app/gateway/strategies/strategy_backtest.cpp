// Generates the configuration and input files for a console backtest of one strategy or plan, from the account's own
// configuration.
#include "app/gateway/strategies/strategy_backtest.hpp"

#include <spdlog/spdlog.h>

#include "actors/host/live/time_authority.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/treasury/treasury.hpp"
#include "app/gateway/runs/bar_export.hpp"
#include "app/gateway/strategies/price_files.hpp"
#include "node/config/yaml_keys.hpp"
#include "node/strategies/warm_up_bars.hpp"
#include "strategy/engine/role_copies.hpp"

namespace tally {
namespace {

constexpr const char* unrestricted_limits_yaml = R"(limits:
  {positionMax: 1000000000000000000, orderQuantityMax: 1000000000000000000, orderNotionalMax: 1000000000000000,
   grossNotionalMax: 1000000000000000, dailyLossMax: 1000000000000000, leverageMax: 1000, drawdownMax: 1,
   markAgeMsMax: 31536000000}
)";

bool applies_to_backtest(const YamlPath& path) {
  const std::string &section = path.front(), &key = path.back();
  if (section == "account") return key == "account" || key == "currency" || key == "minimumUnit" || key == "timeZone";
  return section == "products" || section == "currencies" || section == "netting" || (section == "venue" && key != "address");
}

std::string backtest_profile_text(const std::string& profile) {
  std::vector<YamlChange> changes;
  for (const auto& [path, value] : yaml_values(profile))
    if (!applies_to_backtest(path)) changes.push_back({path, value, std::nullopt});
  return with_yaml_value(with_yaml_changes(profile, changes), {"account", "reconcileEveryMs"}, "0");
}

// The terms that have the same keys in a subscription and in a plan's part.
std::string shared_terms_yaml(const auto& allocation) {
  const auto limit = [](const std::optional<Money>& amount) { return amount ? amount->text() : "none"; };
  const SubscriptionTerms& terms = allocation.terms;
  std::string text = fmt::format("lossMax: {}, notionalMax: {}, stopRequired: {}, autoConvert: {}", limit(terms.loss_max),
                                 limit(terms.notional_max), terms.stop_required, allocation.auto_convert);
  if (!allocation.entry || allocation.entry->type == OrderType::market) return text;
  const EntryTerms& entry = *allocation.entry;
  text += fmt::format(", entry: {{type: {}, ticks: {}, patienceMs: {}, giveUp: {}, timeInForce: {}",
                      boost::describe::enum_to_string(entry.type, ""), entry.ticks, entry.patience_ms, entry.gives_up,
                      boost::describe::enum_to_string(entry.time_in_force, ""));
  return text + (entry.type == OrderType::stop_limit ? fmt::format(", limitTicks: {}}}", entry.limit_ticks) : "}");
}

std::string allocation_terms_yaml(const BacktestAllocation& allocation) {
  return fmt::format("riskFraction: {}, leverageMax: {}, active: {}, {}", allocation.terms.risk_fraction.text(),
                     allocation.terms.leverage_max.text(), allocation.terms.active, shared_terms_yaml(allocation));
}

std::string product_list_yaml(const std::vector<ProductId>& products) {
  std::string text;
  for (const ProductId id : products) text.append(text.empty() ? "" : ", ").append(yaml_scalar(id.text()));
  return text;
}

std::string tested_plan_yaml(const TestedPlan& tested) {
  std::string text = fmt::format("plan:\n  name: {}\n  waitForSignal: {}\n  reinvest: {}\n  parts:\n",
                                 yaml_scalar(tested.plan.name.text()), tested.plan.waits_for_signal, tested.reinvest);
  for (const PlanPart& part : tested.plan.parts) {
    const std::string products = product_list_yaml(part.products);
    text +=
        part.slots > 0 ? fmt::format("    - {{products: [{}], slots: {}", products, part.slots) : "    - {product: " + products;
    text += ", weight: " + part.weight.text();
    if (!part.is_held())
      text += fmt::format(", source: {}, risk: {}, leverage: {}", yaml_scalar(part.source.text()),
                          part.terms.risk_fraction.text(), part.terms.leverage_max.text());
    text += ", " + shared_terms_yaml(part) + "}\n";
  }
  for (const auto& [key, value] : tested.calendar)
    text += fmt::format("{}: {}\n", key, boost::json::serialize(boost::json::string(value)));
  if (tested.management_fee) text += fmt::format("fees: {{to: manager, management: {}}}\n", tested.management_fee->text());
  return text + fmt::format("investors: [{{investor: me, deposit: {}}}]\n", tested.capital.text());
}

// Formats a dividend, stock split or funding payment as a row of facts.csv.
std::string backtest_fact_row(const AccountFact& fact) {
  const auto cell = [](const auto& value) { return value ? value->text() : ""; };
  const bool has_rate = fact.kind != FactKind::funding || !fact.per_unit;
  return fmt::format("{},\"{}\",{},{},{},{}\n", exact_iso_time(fact.effective_at), fact.product.text(),
                     boost::describe::enum_to_string(fact.kind, ""), cell(fact.per_unit), has_rate ? cell(fact.rate) : "",
                     fact.kind == FactKind::split ? fmt::format("{},{}", fact.new_shares, fact.old_shares) : ",");
}

class BacktestWriter {
 public:
  // There is one draft, unless the scope has a plan.
  BacktestWriter(const ConfigSnapshot& config, std::span<const CompiledDraft> drafts, const BacktestScope& scope)
      : config_(config), drafts_(drafts), scope_(scope) {
    for (const CompiledDraft& draft : drafts) {
      if (draft.program->extensions.program)
        throw BadRequest("the console does not run a strategy's program. Use tally backtest on the command line");
      if (!draft.setting.contracts.empty())
        throw BadRequest("this strategy needs the bars of every contract in its chain. Use tally backtest on the command line");
      for (const StrategyBinding& bound : draft.setting.bind) add_product(bound.product);
    }
    if (!scope.plan) return;
    notes_ = {"The backtest uses the lots and trading costs of the profile, and no risk limits. Returns exclude payments."};
    notes_.emplace_back(scope.recorded ? "The prices are those that the account has recorded."
                                       : "The prices are from the products' files.");
    for (const PlanPart& part : scope.plan->plan.parts)
      for (const ProductId product : part.products) add_product(product);
  }

  PreparedRun write() {
    std::string name(scope_.plan ? scope_.plan->plan.name.text() : "strategy");
    std::ranges::replace(name, '/', '-');  // it also names a directory
    text_ = fmt::format("backtest: {}\nprofile: profile.yaml\n", yaml_scalar(name));
    run_.files["profile.yaml"] = backtest_profile_text(config_.profile_text());
    if (scope_.from) text_ += "from: " + exact_iso_time(*scope_.from) + '\n';
    if (scope_.until) text_ += "until: " + exact_iso_time(*scope_.until) + '\n';
    if (scope_.recorded)
      write_recorded_bars(*scope_.recorded);
    else
      write_price_files();
    if (!drafts_.empty()) text_ += "strategies:\n";
    for (const CompiledDraft& draft : drafts_) write_strategy(draft);
    if (scope_.plan) write_recorded_signals(*scope_.plan);
    if (scope_.plan)
      text_ += tested_plan_yaml(*scope_.plan);
    else
      write_allocations();
    write_stops();
    text_ += fmt::format("statistics: {{zone: UTC}}\ntradepicker: {{maxOpenPositions: 1000000, allowShort: {}}}\n{}",
                         scope_.allows_short, unrestricted_limits_yaml);
    TestedStrategy tested{config_.account(), "", "", notes_};
    if (!scope_.plan) std::tie(tested.strategy, tested.text) = std::tie(drafts_.front().name, drafts_.front().text);
    run_.put_json(PreparedRun::tested_file, tested);
    run_.title = scope_.title;
    run_.request.kind = "backtest";
    run_.request.config = text_;
    return std::move(run_);
  }

 private:
  // A product in another currency also needs the bars of its exchange rate.
  void add_product(ProductId product) {
    if (product.empty() || std::ranges::count(products_, product) > 0) return;
    products_.push_back(product);
    add_product(config_.product(std::string(product.text())).rate_product);
  }

  std::string add_input_copy(const std::string& name) {
    std::string copy = fmt::format("file-{}.csv", run_.copies.size() + 1);
    run_.copies[copy] = config_.path_of(name);
    return copy;
  }

  BarExport export_plan() const {
    if (drafts_.empty()) return {config_.account(), "1d", "UTC", scope_.from, wall_clock()};
    const strategy::Program& program = *drafts_.front().program;
    return {config_.account(), backtest_timeframe(program), program.definition.zone, scope_.from, wall_clock()};
  }

  void write_price_files() {
    BarExport plan = export_plan();
    const std::string first = price_file_summary(config_, products_.front()).timeframe;
    if (drafts_.empty() ? bars::bar_length_of(first) > ns_per_day : first == drafts_.front().program->definition.anchor)
      plan.timeframe = first;
    text_ += "timeframe: " + plan.timeframe + "\nbars:\n";
    for (const ProductId product : products_) {
      const std::string timeframe = price_file_summary(config_, product).timeframe;
      const std::int64_t length = bars::bar_length_of(timeframe), needed = bars::bar_length_of(plan.timeframe);
      if (needed % length != 0 && drafts_.empty())
        throw BadRequest(fmt::format("the price file of {} has bars of {}. Use bars of {} for all products", product.text(),
                                     timeframe, plan.timeframe));
      if (needed % length != 0)
        throw BadRequest(
            fmt::format("the strategy needs bars of {0}, but the price file of {1} has bars of {2}. Set "
                        "timeframes.anchor to {2}, or use other prices",
                        plan.timeframe, product.text(), timeframe));
      std::string file = add_input_copy(config_.profile().price_files.at(product));
      if (length < needed)
        file = plan.series.emplace_back(ExportedSeries{product, fmt::format("combined-{}", file), "", file, length}).file;
      text_ += fmt::format("  - {{product: {}, file: {}}}\n", yaml_scalar(product.text()), file);
    }
    if (plan.series.empty()) return;
    run_.put_json(PreparedRun::export_file, plan);
    notes_.push_back("Shorter bars were combined into " + plan.timeframe + ", without any columns of dividends or splits.");
  }

  void write_recorded_bars(const RecordedMarket& market) {
    BarExport plan = export_plan();
    plan.until = std::min(market.until, scope_.until.value_or(market.until));
    std::map<ProductId, std::string> histories;
    for (const CompiledDraft& draft : drafts_) {
      plan.warm_up_ns = std::max(plan.warm_up_ns, warm_up_span(*draft.program));
      histories.insert(draft.setting.history.begin(), draft.setting.history.end());
    }
    text_ += "timeframe: " + plan.timeframe + "\nbars:\n";
    for (const ProductId product : products_) {
      ExportedSeries series{product, fmt::format("recorded-{}.csv", plan.series.size() + 1)};
      const auto history = histories.find(product);
      if (history != histories.end() && std::filesystem::exists(config_.path_of(history->second)))
        series.history = add_input_copy(history->second);
      text_ += fmt::format("  - {{product: {}, file: {}, adjusted: none}}\n", yaml_scalar(product.text()), series.file);
      plan.series.push_back(std::move(series));
    }
    std::string rows;
    for (const AccountFact& fact : market.facts) {
      if (std::ranges::count(products_, fact.product) == 0) continue;
      rows += backtest_fact_row(fact);
      if (fact.kind == FactKind::split)
        plan.splits.push_back({fact.product, fact.effective_at, fact.new_shares, fact.old_shares});
    }
    run_.put_json(PreparedRun::export_file, plan);
    if (rows.empty()) return;
    run_.files["facts.csv"] = "date,product,kind,amount,rate,new,old\n" + rows;
    text_ += "facts: facts.csv\n";
  }

  // If a role is bound to several products, the backtest configuration lists the strategy file once per product.
  void write_strategy(const CompiledDraft& draft) {
    const std::string copy_name =
        drafts_.size() == 1 ? "strategy.yaml" : fmt::format("strategy-{}.yaml", &draft - drafts_.data() + 1);
    if (draft.program->damper) notes_.emplace_back("The strategy's model does not filter entries in this backtest.");
    std::string& file = run_.files[copy_name] = draft.text;
    for (const auto& [path, value] : yaml_values(draft.text)) {
      if (path.front() != "calendar" || (path.back() != "sessions" && path.back() != "holidays")) continue;
      const std::filesystem::path named = YAML::Load(value).Scalar();
      const std::string copy = add_input_copy((std::filesystem::path(draft.setting.file).parent_path() / named).string());
      if (named.is_absolute()) run_.copies[copy] = named;  // not bundled; a draft can only keep the running version's path
      file = with_yaml_value(file, path, copy);
    }
    std::string head = "  - file: " + copy_name + '\n';
    if (!draft.setting.parameters.empty()) head += "    parameters:\n";
    for (const auto& [name, value] : draft.setting.parameters)
      head += fmt::format("      {}: {}\n", yaml_scalar(name), value.text());
    for (const StrategyBinding& bound : draft.setting.bind) {
      if (strategy::is_copy(bound.role) || bound == draft.setting.bind.front()) text_.append(head).append("    bind:\n");
      text_ += fmt::format("      {}: {}\n", yaml_scalar(strategy::original_role(bound.role)), yaml_scalar(bound.product.text()));
    }
  }

  // The last signal before the period still holds at its start.
  void write_recorded_signals(const TestedPlan& tested) {
    if (!tested.signals.empty()) text_ += "signals:\n";
    int number = 0;
    for (const auto& [source, signals] : tested.signals) {
      if (signals.empty())
        throw BadRequest(
            fmt::format("{} has sent no signal yet, so there is nothing to replay. Test a plan without its part", source.text()));
      const auto time_of = [&](const SignalRow& signal) {
        return scope_.from ? std::max(signal.at, *scope_.from + ns_per_s) : signal.at;
      };
      const SignalRow flat{};  // every product needs a row
      std::map<std::pair<Time, ProductId>, const SignalRow*> latest;
      for (const PlanPart& part : tested.plan.parts)
        for (const ProductId product : part.products)
          if (part.source == source) latest[{time_of(signals.front()), product}] = &flat;
      for (const SignalRow& signal : signals)
        if (latest.contains({time_of(signals.front()), signal.product})) latest[{time_of(signal), signal.product}] = &signal;
      const std::string file = fmt::format("signals-{}.csv", ++number);
      std::string& rows = run_.files[file] = "ts_utc,product,direction,stop_loss_ratio\n";
      for (const auto& [key, signal] : latest)
        rows += fmt::format("{},{},{},{}\n", exact_iso_time(key.first), key.second.text(), signal->direction.value,
                            signal->stop_loss_ratio && signal->direction.value != 0 ? signal->stop_loss_ratio->text() : "");
      text_ += fmt::format("  - {{source: {}, file: {}, stamp: end}}\n", yaml_scalar(source.text()), file);
      notes_.push_back(fmt::format("It replays the signals that {} has sent since {}. Its part stays cash before that.",
                                   source.text(), iso_date(signals.front().at)));
    }
  }

  void write_stops() {
    std::string stops;
    for (const StopInstruction& stop : scope_.stops)
      if (std::ranges::count(drafts_, stop.source.text(), &CompiledDraft::name) > 0 ||
          (scope_.plan && scope_.plan->signals.contains(stop.source)))
        stops += fmt::format("    {}: {}\n", yaml_scalar(stop.source.text()), stop.multiple.text());
    if (stops.empty()) return;
    text_ += "protection:\n  stops:\n" + stops;
    notes_.emplace_back("It applies the strategy's protective stop.");
  }

  void write_allocations() {
    const Money unit = config_.profile().account.minimum_unit;
    std::string subscriptions, groups;
    Money deposit;
    int number = 0;
    for (const BacktestAllocation& allocation : scope_.allocations) {
      const Money capital = std::max(Money{}, Money::from_units(allocation.capital.units() / unit.units() * unit.units()));
      deposit += capital;
      const std::string products = product_list_yaml(allocation.products);
      const std::string common =
          fmt::format("s{}, investor: all, source: {}, capital: {},\n     {}", ++number, yaml_scalar(drafts_.front().name),
                      capital.text(), allocation_terms_yaml(allocation));
      if (allocation.slots == 0)
        subscriptions += fmt::format("  - {{subscription: {}, product: {}}}\n", common, products);
      else
        groups += fmt::format("  - {{group: {}, slots: {}, sameOpen: {}, products: [{}]}}\n", common, allocation.slots,
                              allocation.same_open, products);
    }
    if (deposit <= Money{}) throw BadRequest("the backtest has no capital. Allocate some to the strategy");
    text_ += fmt::format("investors: [{{investor: all, deposit: {}}}]\n", deposit.text());
    if (!subscriptions.empty()) text_ += "subscriptions:\n" + subscriptions;
    if (!groups.empty()) text_ += "groups:\n" + groups;
  }

  const ConfigSnapshot& config_;
  std::span<const CompiledDraft> drafts_;
  const BacktestScope& scope_;
  std::vector<ProductId> products_;
  std::string text_;
  std::vector<std::string> notes_{"The backtest uses the trading costs of the profile, and no risk limits or management fees."};
  PreparedRun run_;
};

}  // namespace

RecordedMarket recorded_market(const AccountBooks& books) {
  RecordedMarket market{books.at};
  for (const auto& [product, mark] : books.marks) market.until = std::max(market.until, mark.at);
  for (const auto& [number, recorded] : books.facts) {
    const AccountFact& fact = *recorded.fact;
    const bool is_per_unit = fact.kind == FactKind::split || (fact.kind == FactKind::dividend && fact.per_unit) ||
                             (fact.kind == FactKind::funding && (fact.per_unit || fact.rate));
    const auto product = books.products.find(fact.product);
    if (product != books.products.end() && product->second.currency != fact.currency) continue;  // a backtest has no rate for it
    if (is_per_unit && recorded.status != FactStatus::reversed) market.facts.push_back(fact);
  }
  return market;
}

bool account_allows_short(AccountMirror& mirror) {
  return mirror.states().state<RiskAuthority>(mirror.account()).limits.allow_short &&
         mirror.states().state<Treasury>(mirror.account()).allows_short;
}

std::vector<StopInstruction> account_stops(AccountMirror& mirror) {
  return mirror.states().state<Treasury>(mirror.account()).instructions.in_force.stops;
}

std::string backtest_timeframe(const strategy::Program& program) {
  return program.anchor_ns > ns_per_day ? "1d" : program.definition.anchor;
}

std::vector<BacktestAllocation> allocations_for_draft(const CompiledDraft& draft, BacktestAllocation whole) {
  const std::vector<std::string>& roles = draft.program->definition.roles;
  for (const StrategyBinding& bound : draft.setting.bind) {
    const auto role = std::ranges::find(roles, strategy::original_role(bound.role)) - roles.begin();
    if (draft.program->roles.at(static_cast<std::size_t>(role)).judged) whole.products.push_back(bound.product);
  }
  if (whole.slots > 0) return {whole};
  std::vector<BacktestAllocation> allocations;
  for (const ProductId product : whole.products)
    allocations.push_back({{product}, Money::from_units(whole.capital.units() / std::ssize(whole.products)), whole.terms});
  return allocations;
}

bool has_price_files(const ConfigSnapshot& config, const InvestmentPlan& plan) {
  const auto has_file = [&](ProductId product) { return product.empty() || config.profile().price_files.contains(product); };
  const std::vector<ConfiguredStrategy> strategies = config.strategies();
  for (const PlanPart& part : plan.parts) {
    std::vector<ProductId> products = part.products;
    if (const auto running = std::ranges::find(strategies, part.source.text(), &ConfiguredStrategy::name);
        running != strategies.end())
      for (const StrategyBinding& bound : compile_draft(config, {running->text, running->name}).setting.bind)
        products.push_back(bound.product);
    for (const ProductId product : products)
      if (!has_file(product) || (!product.empty() && !has_file(config.product(std::string(product.text())).rate_product)))
        return false;
  }
  return true;
}

PreparedRun prepare_backtest(const ConfigSnapshot& config, const CompiledDraft& draft, const BacktestScope& scope) {
  return BacktestWriter(config, {&draft, 1}, scope).write();
}

PreparedRun prepare_plan_backtest(const ConfigSnapshot& config, const BacktestScope& scope) {
  const std::vector<ConfiguredStrategy> strategies = config.strategies();
  std::vector<CompiledDraft> drafts;
  for (const PlanPart& part : scope.plan->plan.parts) {
    const std::string source(part.source.text());
    if (part.is_held() || std::ranges::count(drafts, source, &CompiledDraft::name) > 0) continue;
    const auto running = std::ranges::find(strategies, source, &ConfiguredStrategy::name);
    if (running == strategies.end()) continue;  // its signals are replayed
    drafts.push_back(compile_draft(config, {running->text, source}));
    if (backtest_timeframe(*drafts.back().program) != backtest_timeframe(*drafts.front().program))
      throw BadRequest(fmt::format("a backtest has one timeframe, but those of {} and {} differ. Test them separately",
                                   drafts.front().name, source));
  }
  return BacktestWriter(config, drafts, scope).write();
}

}  // namespace tally
