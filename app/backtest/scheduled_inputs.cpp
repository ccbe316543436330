#include "app/backtest/scheduled_inputs.hpp"

#include <algorithm>

#include "app/backtest/config_market.hpp"
#include "app/noun_count.hpp"
#include "files/tables/table_file.hpp"
#include "files/facts/fact_file.hpp"
#include "files/signals/signal_file.hpp"
#include "files/tables/input_error.hpp"
#include "files/time_text.hpp"

namespace tally::backtest {
namespace {

// `day` is set while a fact's date is not yet matched to a bar.
struct ListedFact : ScheduledFact {
  std::optional<std::int64_t> day{};
};

TableOptions table_keys_of(YamlSection& section) {
  TableOptions options;
  for (const auto& [key, value] :
       {std::pair{"columns", &options.columns}, {"time", &options.time}, {"fileZone", &options.file_zone}})
    if (section.has(key)) *value = section.value<std::string>(key);
  return options;
}

// Daily bars are dated, and their days are those of UTC.
Zone exchange_zone_of(const Config& config, ProductId product) {
  if (config.timeframe_ns >= ns_per_day) return Zone("UTC");
  const BarSource* bars = config.bars_of(product);
  if (bars && !bars->words.file_zone.empty()) return Zone(bars->words.file_zone);
  return config.profile.account.time_zone.empty() ? config.statistics.zone : Zone(config.profile.account.time_zone);
}

bool has_share_ratio(FactKind kind) {
  return kind == FactKind::split || kind == FactKind::share_exchange || kind == FactKind::spin_off;
}

// The account validates a fact when it is due. These checks concern the backtest, or facts before its first bar.
void check_fact_row(const Config& config, const FactFileSource& source, const FactRow& row) {
  const auto fail = [&](const std::string& why) { throw InputError(InputProblem::no_value, source.file, row.line, why); };
  const AccountFact& fact = row.fact;
  if (!fact.product.empty() && !config.bars_of(fact.product))
    fail("the backtest has no bars of product '" + std::string(fact.product.text()) +
         "'. Correct the name, or set 'otherProducts: skip' for this file");
  if (!fact.into.empty() && !config.bars_of(fact.into))
    fail("the backtest has no bars to value '" + std::string(fact.into.text()) + "' with. Add them under 'bars'");
  if (has_share_ratio(fact.kind) && (fact.new_shares <= 0 || fact.old_shares <= 0))
    fail("the ratio is missing. Fill in the columns new and old, e.g. 7 and 1");
}

std::map<ProductId, std::vector<ListedFact>> listed_facts_of(const Config& config) {
  std::map<ProductId, std::vector<ListedFact>> by_product;
  for (const FactFileSource& source : config.fact_files) {
    const std::string name = std::filesystem::path(source.file).filename().string();
    for (FactRow& row : read_fact_file(source.file, source.options, [&](ProductId id) { return exchange_zone_of(config, id); })) {
      if (source.skips_other_products && !row.fact.product.empty() && !config.bars_of(row.fact.product)) continue;
      check_fact_row(config, source, row);
      by_product[row.fact.product].push_back({{std::move(row.fact), name + " line " + std::to_string(row.line)}, row.day});
    }
  }
  return by_product;
}

// An ex-date begins when the daily bar of that date opens, whichever time the price file stamps it with.
void align_with_daily_bars(std::vector<ListedFact>& facts, const PriceHistory* history) {
  for (ListedFact& listed : facts) {
    if (!listed.day) continue;
    AccountFact& fact = listed.fact;
    const Time midnight = fact_time_on(*listed.day, fact.kind, Zone("UTC"));
    const Time at = history ? history->session_open(midnight) : midnight;
    if (fact.pay_at && *fact.pay_at >= fact.effective_at) fact.pay_at = std::max(*fact.pay_at, at);
    fact.effective_at = at;
  }
}

// A row of a facts file takes precedence over the same action in a column.
void add_column_actions(std::vector<ListedFact>& facts, const BarSource& bars, const PriceHistory& history, std::int64_t bar_ns) {
  const std::size_t listed = facts.size();
  for (AccountFact& action : history.actions()) {
    const auto same = [&](const ListedFact& other) {
      const std::int64_t after_open = other.fact.effective_at - action.effective_at;
      return other.fact.kind == action.kind && after_open > -ns_per_day && after_open < std::max(bar_ns, ns_per_day);
    };
    if (std::ranges::any_of(std::span(facts).first(listed), same)) continue;
    action.product = bars.product;
    const std::string origin = std::filesystem::path(bars.file).filename().string() + " at " + iso_date(action.effective_at);
    facts.push_back({{std::move(action), origin, true}});
  }
}

// A facts file has dividends as they were paid, and prices that are adjusted for a later split are per new share.
void restate_per_new_share(std::vector<ListedFact>& facts) {
  for (const ListedFact& split : facts) {
    if (split.fact.kind != FactKind::split) continue;
    for (ListedFact& earlier : facts) {
      AccountFact& fact = earlier.fact;
      const bool before =
          fact.effective_at < split.fact.effective_at || (fact.effective_at == split.fact.effective_at && fact.per_old_share);
      if (!before || !fact.per_unit || earlier.from_prices) continue;
      constexpr Int128 nine_decimals = 1'000'000'000;
      const Int128 units = fact.per_unit->units() * split.fact.old_shares / split.fact.new_shares;
      fact.per_unit = Money::from_units((units + nine_decimals / 2) / nine_decimals * nine_decimals);
    }
  }
}

void leave_out_adjusted(std::vector<ListedFact>& facts, const BarSource& bars, const PriceHistory* history) {
  const auto count = [&](FactKind kind) {
    return static_cast<std::uint64_t>(std::ranges::count(facts, kind, [](const ListedFact& one) { return one.fact.kind; }));
  };
  std::vector<AccountFact> plain;
  for (const ListedFact& one : facts) plain.push_back(one.fact);
  const PriceAdjustment adjusted = bars.adjusted ? *bars.adjusted : history ? history->adjustment(plain) : PriceAdjustment::none;
  const std::uint64_t splits = count(FactKind::split), dividends = count(FactKind::dividend);
  if (adjusted == PriceAdjustment::splits) restate_per_new_share(facts);
  std::erase_if(facts, [&](const ListedFact& one) {
    return (one.fact.kind == FactKind::split && adjusted != PriceAdjustment::none) ||
           (one.fact.kind == FactKind::dividend && adjusted == PriceAdjustment::all);
  });
  const bool left_out = count(FactKind::split) != splits || count(FactKind::dividend) != dividends;
  const bool from_columns = std::ranges::any_of(facts, &ListedFact::from_prices);
  if (!bars.words.say || bars.adjusted || (!left_out && !from_columns)) return;
  std::string note = std::filesystem::path(bars.file).filename().string() + ": ";
  if (adjusted == PriceAdjustment::none)
    note +=
        "the prices look unadjusted, so " + noun_count(dividends, "dividend") + " and " + noun_count(splits, "split") + " apply";
  else if (adjusted == PriceAdjustment::splits)
    note += "the prices are already adjusted for " + noun_count(splits, "split") + ", so only " +
            noun_count(dividends, "dividend") + (dividends == 1 ? " applies" : " apply");
  else
    note += "the prices look adjusted for dividends and splits, so neither is booked again";
  if (from_columns) note += " (read from " + history->columns() + ')';
  bars.words.say(note + ". To override this, pass --adjusted none, splits or all");
}

// Reads only the beginning of the file.
bool lists_actions(const std::string& file, const TableOptions& options) try {
  return PriceHistory::has_action_columns(TableFile(file, bar_table, options));
} catch (const std::exception&) {
  return true;  // the reader of bars reports the error in its own terms
}

// Reads the price file once more only if it has columns of actions, or if its bars matter to the listed facts.
std::optional<PriceHistory> price_history_of(const Config& config, const BarSource& bars, const std::vector<ListedFact>& facts) {
  if (bars.made || bars.file.empty()) return std::nullopt;
  TableOptions options = bars.words;
  options.say = {};  // the run prints the notes
  options.product = bars.product.text();
  const bool columns = bars.adjusted != PriceAdjustment::all && lists_actions(bars.file, options);
  const auto needs_bars = [&](const ListedFact& one) {
    return one.fact.kind == FactKind::split || config.timeframe_ns == ns_per_day;
  };
  if (!columns && std::ranges::none_of(facts, needs_bars)) return std::nullopt;
  BarRows rows(bars.file, bars.side, options);
  rows.omit_keys();
  return PriceHistory(rows, bars.stamped_at_end, config.timeframe_ns, columns);
}

// The fills of a bar are known only at its close, so funding within a bar waits for them. The terms of an expiry must be known
// before the account settles the contract by itself.
Time due_time_of(const AccountFact& fact, std::int64_t bar_ns) {
  if (fact.kind == FactKind::expiry || fact.kind == FactKind::exercise) return fact.effective_at + -1;
  const std::int64_t into_bar = (fact.effective_at.ns % bar_ns + bar_ns) % bar_ns;
  const bool waits = fact.kind == FactKind::funding && bar_ns <= ns_per_day && into_bar != 0;
  return waits ? fact.effective_at + (bar_ns - into_bar) : fact.effective_at;
}

void load_facts(Config& config) {
  auto by_product = listed_facts_of(config);
  for (const BarSource& bars : config.bars) {
    std::vector<ListedFact>& facts = by_product[bars.product];
    const std::optional<PriceHistory> history = price_history_of(config, bars, facts);
    if (config.timeframe_ns >= ns_per_day) align_with_daily_bars(facts, history ? &*history : nullptr);
    if (history) add_column_actions(facts, bars, *history, config.timeframe_ns);
    leave_out_adjusted(facts, bars, history ? &*history : nullptr);
  }
  for (auto& [product, facts] : by_product)
    for (ListedFact& listed : facts) {
      listed.due = due_time_of(listed.fact, config.timeframe_ns);
      config.facts.push_back(std::move(listed));
    }
  // On one ex-date, a dividend per old share is booked before the split, and any other after it.
  std::ranges::stable_sort(config.facts, {}, [](const ScheduledFact& one) {
    const int rank = one.fact.per_old_share ? 0 : one.fact.kind == FactKind::split ? 1 : 2;
    return std::tuple(one.due.ns, one.fact.effective_at.ns, rank, one.fact.product.text());
  });
}

void load_signals(Config& config) {
  for (const SignalFileSource& source : config.signal_files) {
    const ProductId only_product =
        !source.product.empty() || config.bars.size() > 1 ? source.product : config.bars.front().product;
    for (const SignalFileRow& row : read_signal_file(source.file, source.options, only_product)) {
      if (!source.product.empty() && row.product != source.product) continue;
      if (const BarSource* bars = config.bars_of(row.product); !bars || bars->of != BarsOf::product)
        throw InputError(
            InputProblem::no_value, source.file, row.line,
            "the backtest has no bars of product '" + std::string(row.product.text()) + "'. Add them, or remove the row");
      const bool daily = config.timeframe_ns >= ns_per_day;
      const auto day = daily && row.midnight_of ? row.midnight_of : row.day;  // daily bars read such a stamp as a date, too
      const bool local_date = day && (source.options.file_zone.empty() || daily);
      const Time at = local_date ? Time{exchange_zone_of(config, row.product).start_of(*day + 1)} : row.at;
      config.signals.push_back({at, source.source, row.product, row.direction, row.stop_loss_ratio});
    }
  }
  std::ranges::stable_sort(config.signals, {},
                           [](const ScheduledSignal& one) { return std::pair(one.at.ns, one.direction.value != 0); });
}

FactFileSource read_fact_source(YamlSection& section, const Config& config) {
  FactFileSource source{file_beside(config, section.value<std::string>("file")).string(), table_keys_of(section)};
  const std::string others = section.has("otherProducts") ? section.value<std::string>("otherProducts") : "refuse";
  if (others != "skip" && others != "refuse") section.refuse("otherProducts", "'" + others + "' is not one of skip, refuse");
  source.skips_other_products = others == "skip";
  section.finish();
  return source;
}

}  // namespace

void read_input_files(YamlSection& top, const YAML::Node& root, Config& config) {
  if (top.has("facts") && root["facts"].IsScalar())
    config.fact_files.push_back({file_beside(config, top.value<std::string>("facts")).string()});
  else if (top.has("facts"))
    for (YamlSection& section : top.list("facts")) config.fact_files.push_back(read_fact_source(section, config));
  if (!top.has("signals")) return;
  for (YamlSection& section : top.list("signals")) {
    SignalFileSource source{section.value<SignalSourceId>("source"),
                            file_beside(config, section.value<std::string>("file")).string(), table_keys_of(section)};
    if (section.has("product")) source.product = section.value<ProductId>("product");
    if (!source.product.empty() && !config.bars_of(source.product))
      section.refuse("product", "the 'bars' section does not list '" + std::string(source.product.text()) + "'");
    section.finish();
    config.signal_files.push_back(std::move(source));
  }
}

void load_scheduled_inputs(Config& config) {
  load_facts(config);
  load_signals(config);
}

}  // namespace tally::backtest
