// Generates the configuration and input files for a console backtest of one strategy, from the account's own configuration.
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

std::string allocation_terms_yaml(const BacktestAllocation& allocation) {
  const auto limit = [](const std::optional<Money>& amount) { return amount ? amount->text() : "none"; };
  const SubscriptionTerms& terms = allocation.terms;
  std::string text = fmt::format("riskFraction: {}, leverageMax: {}, lossMax: {}, notionalMax: {}, stopRequired: {}, active: {}",
                                 terms.risk_fraction.text(), terms.leverage_max.text(), limit(terms.loss_max),
                                 limit(terms.notional_max), terms.stop_required, terms.active);
  if (allocation.auto_convert) text += ", autoConvert: true";
  if (!allocation.entry || allocation.entry->type == OrderType::market) return text;
  const EntryTerms& entry = *allocation.entry;
  text += fmt::format(", entry: {{type: {}, ticks: {}, patienceMs: {}, giveUp: {}, timeInForce: {}",
                      boost::describe::enum_to_string(entry.type, ""), entry.ticks, entry.patience_ms, entry.gives_up,
                      boost::describe::enum_to_string(entry.time_in_force, ""));
  return text + (entry.type == OrderType::stop_limit ? fmt::format(", limitTicks: {}}}", entry.limit_ticks) : "}");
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
  BacktestWriter(const ConfigSnapshot& config, const CompiledDraft& draft, const BacktestScope& scope)
      : config_(config), draft_(draft), scope_(scope), base_timeframe_(draft.program->definition.anchor) {
    for (const StrategyBinding& bound : draft.setting.bind) add_product(bound.product);
  }

  PreparedRun write() {
    text_ = "backtest: strategy\nprofile: profile.yaml\n";
    run_.files["profile.yaml"] = backtest_profile_text(config_.profile_text());
    if (scope_.from) text_ += "from: " + exact_iso_time(*scope_.from) + '\n';
    if (scope_.until) text_ += "until: " + exact_iso_time(*scope_.until) + '\n';
    if (scope_.recorded)
      write_recorded_bars(*scope_.recorded);
    else
      write_price_files();
    write_strategy();
    write_allocations();
    for (const StopInstruction& stop : scope_.stops) {
      if (stop.source.text() != draft_.name) continue;
      text_ += fmt::format("protection:\n  stops:\n    {}: {}\n", yaml_scalar(draft_.name), stop.multiple.text());
      notes_.emplace_back("It applies the strategy's protective stop.");
    }
    text_ += fmt::format("statistics: {{zone: UTC}}\ntradepicker: {{maxOpenPositions: 1000000, allowShort: {}}}\n{}",
                         scope_.allows_short, unrestricted_limits_yaml);
    if (draft_.program->damper) notes_.emplace_back("The strategy's model does not filter entries in this backtest.");
    run_.put_json(PreparedRun::tested_file, TestedStrategy{config_.account(), draft_.name, draft_.text, notes_});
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
    return {config_.account(), backtest_timeframe(*draft_.program), draft_.program->definition.zone, scope_.from, wall_clock()};
  }

  void write_price_files() {
    BarExport plan = export_plan();
    if (price_file_summary(config_, products_.front()).timeframe == base_timeframe_) plan.timeframe = base_timeframe_;
    text_ += "timeframe: " + plan.timeframe + "\nbars:\n";
    for (const ProductId product : products_) {
      const std::string timeframe = price_file_summary(config_, product).timeframe;
      const std::int64_t length = bars::bar_length_of(timeframe), needed = bars::bar_length_of(plan.timeframe);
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
    plan.warm_up_ns = warm_up_span(*draft_.program);
    text_ += "timeframe: " + plan.timeframe + "\nbars:\n";
    for (const ProductId product : products_) {
      ExportedSeries series{product, fmt::format("recorded-{}.csv", plan.series.size() + 1)};
      const auto history = draft_.setting.history.find(product);
      if (history != draft_.setting.history.end() && std::filesystem::exists(config_.path_of(history->second)))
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
  void write_strategy() {
    std::string& file = run_.files["strategy.yaml"] = draft_.text;
    for (const auto& [path, value] : yaml_values(draft_.text)) {
      if (path.front() != "calendar" || (path.back() != "sessions" && path.back() != "holidays")) continue;
      const std::filesystem::path named = YAML::Load(value).Scalar();
      const std::string copy = add_input_copy((std::filesystem::path(draft_.setting.file).parent_path() / named).string());
      if (named.is_absolute()) run_.copies[copy] = named;  // not bundled; a draft can only keep the running version's path
      file = with_yaml_value(file, path, copy);
    }
    std::string head = "  - file: strategy.yaml\n";
    if (!draft_.setting.parameters.empty()) head += "    parameters:\n";
    for (const auto& [name, value] : draft_.setting.parameters)
      head += fmt::format("      {}: {}\n", yaml_scalar(name), value.text());
    text_ += "strategies:\n";
    for (const StrategyBinding& bound : draft_.setting.bind) {
      if (strategy::is_copy(bound.role) || bound == draft_.setting.bind.front()) text_.append(head).append("    bind:\n");
      text_ += fmt::format("      {}: {}\n", yaml_scalar(strategy::original_role(bound.role)), yaml_scalar(bound.product.text()));
    }
  }

  void write_allocations() {
    const Money unit = config_.profile().account.minimum_unit;
    std::string subscriptions, groups;
    Money deposit;
    int number = 0;
    for (const BacktestAllocation& allocation : scope_.allocations) {
      const Money capital = std::max(Money{}, Money::from_units(allocation.capital.units() / unit.units() * unit.units()));
      deposit += capital;
      std::string products;
      for (const ProductId id : allocation.products) products.append(products.empty() ? "" : ", ").append(yaml_scalar(id.text()));
      const std::string common = fmt::format("s{}, investor: all, source: {}, capital: {},\n     {}", ++number,
                                             yaml_scalar(draft_.name), capital.text(), allocation_terms_yaml(allocation));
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
  const CompiledDraft& draft_;
  const BacktestScope& scope_;
  const std::string base_timeframe_;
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

PreparedRun prepare_backtest(const ConfigSnapshot& config, const CompiledDraft& draft, const BacktestScope& scope) {
  if (draft.program->extensions.program)
    throw BadRequest("the console does not run a strategy's program. Use tally backtest on the command line");
  if (!draft.setting.contracts.empty())
    throw BadRequest("this strategy needs the bars of every contract in its chain. Use tally backtest on the command line");
  return BacktestWriter(config, draft, scope).write();
}

}  // namespace tally
