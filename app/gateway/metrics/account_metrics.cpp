#include "app/gateway/metrics/account_metrics.hpp"

#include <algorithm>

#include "market/boundary/possible.hpp"
#include "actors/rules/capital.hpp"
#include "actors/risk_authority/rules.hpp"
#include "node/storage/cached_fold.hpp"

namespace tally {
namespace {

double number(Money money) { return static_cast<double>(money.units()) / 1e18; }
double seconds(std::int64_t ns) { return static_cast<double>(ns) / 1e9; }

std::string metrics_cache_name(std::int64_t lateness_ns) {
  std::string name = "metrics" + std::to_string(lateness_ns) + "/1/";
  kept_fold::add_layout<tables::AccountTables::Known>(name);
  kept_fold::add_layout<AccountMetrics>(name);
  return name;
}

}  // namespace

// Rates want a first value: of a series that begins with 50 Prometheus sees no burst.
AccountMetrics::AccountMetrics(std::size_t top_symbols, std::int64_t lateness_ns)
    : top_symbols_(top_symbols), lateness_ns_(lateness_ns), tables_(lateness_ns) {
  for (const OpeningRule& rule : opening_rules()) rejected_.try_emplace(std::string(rule.id));
}

Offset AccountMetrics::resume(const Journal& journal, Symbol account) try {
  const auto row = kept_fold::find(journal, account, metrics_cache_name(lateness_ns_));
  if (!row) return 0;
  AccountMetrics cached(top_symbols_, lateness_ns_);
  StoreReader in(row->state);
  cached.tables_.know(stored::read_new<tables::AccountTables::Known>(in));
  stored::read(in, cached);
  cached.rejected_.merge(rejected_);  // rules that are new in this version
  *this = std::move(cached);
  return row->offset;
} catch (const std::runtime_error&) {  // written by another version, or damage that the caller's own reading reports
  return 0;
}

// The cache holds no live prices, so it is folded apart.
void AccountMetrics::update_cache(const Journal& journal, Symbol account) const {
  AccountMetrics metrics(top_symbols_, lateness_ns_);
  const Offset cached = metrics.resume(journal, account);
  kept_fold::Row row{journal.committed(account), {}};
  if (row.offset < cached + kept_fold::worth_keeping) return;
  for_each_entry(journal, account, cached + 1, row.offset, [&](const Entry& entry) { metrics.fold_account(entry); });
  StoreWriter out;
  stored::store(metrics.tables_.known(), out);
  stored::store(metrics, out);
  out.append_to(row.state);
  kept_fold::keep(journal, account, metrics_cache_name(lateness_ns_), row);
}

void AccountMetrics::fold_account(const Entry& entry) {
  books_.fold(entry);
  for (const Event& event : entry.events) {
    if (const auto* account = get_if<AccountConfigured>(&event.body)) account_ = account->account.text();
    if (const auto* alert = get_if<AlertTriggered>(&event.body)) ++alerts_[std::string(alert->rule.text())];
    fold_solvency(event.body);
    if (const auto* split = get_if<PositionsConverted>(&event.body))
      if (const auto seen = prices_.find(split->product); seen != prices_.end())
        seen->second.price = price_after_conversion(*split, seen->second.price, seen->second.at);
    if (const auto* rejected = get_if<RiskRejected>(&event.body))
      rejected_[std::string(rejected->rule.text())] += rejected->intents.size();
  }
  for (const tables::Change& change : tables_.fold(entry)) take(change);
}

void AccountMetrics::fold_solvency(const Message& event) {
  if (const auto* completed = get_if<ReconciliationCompleted>(&event); completed && completed->cash)
    cash_missing_ = completed->cash->missing;
  if (const auto* shortfall = get_if<ShortfallUpdated>(&event)) {
    if (shortfall->amount > Money{}) insolvent_.insert(shortfall->investor);
    else insolvent_.erase(shortfall->investor);
  }
}

void AccountMetrics::pass(Time now) {
  for (const tables::Change& change : tables_.pass(now)) take(change);
}

void AccountMetrics::fold_venue(const Entry& entry) {
  for (const Event& event : entry.events)
    if (const auto* bar = get_if<BarObserved>(&event.body); bar && !boundary::is_future(bar->closed_at, entry.recorded_at)) {
      Time& newest = bars_[bar->product];
      newest = std::max(newest, bar->closed_at);
      see(bar->product, bar->close, bar->closed_at);
    }
}

void AccountMetrics::see(const std::vector<MarkCaptured>& prices) {
  for (const MarkCaptured& price : prices) see(price.product, price.price, price.at);
}

void AccountMetrics::see(ProductId product, Price quoted, Time at) {
  books_.see({product, quoted, {}, at, {}});
  Seen& seen = prices_[product];
  if (at >= seen.at) seen = {split_adjusted(books_.splits, product, quoted, at), at};
}

Money AccountMetrics::value_of(ProductId product, Price price, Quantity quantity) const {
  const auto defined = books_.products.find(product);
  return notional(price, quantity, defined == books_.products.end() ? Multiplier() : multiplier_of(defined->second));
}

Money AccountMetrics::converted(ProductId product, Money amount) const {
  const auto defined = books_.products.find(product);
  if (defined == books_.products.end() || defined->second.currency.empty()) return amount;
  return in_account_currency(amount, books_.rate_of(defined->second.currency));
}

void AccountMetrics::take(const tables::Change& change) {
  if (const auto* realized = std::get_if<tables::RealizedPnlLatest>(&change.row))
    realized_[{realized->strategyId, realized->symbol}] = realized->realizedPnl;
  if (const auto* open = std::get_if<tables::UnrealizedPnlLatest>(&change.row)) {
    const Key key{open->strategyId, open->symbol};
    if (change.what == tables::Change::What::removed) return void(positions_.erase(key));
    const Money worth = value_of(open->symbol, open->currentPrice, open->netQty);
    positions_[key] = {open->netQty, worth - open->unrealizedPnl, open->ts};
    Seen& seen = prices_[open->symbol];
    if (open->ts >= seen.at) seen = {open->currentPrice, open->ts};
  }
  matches_ += std::holds_alternative<tables::TradeMatchHistory>(change.row) ? 1 : 0;
  accepted_ += std::holds_alternative<tables::AcceptedTradeSignalHistory>(change.row) ? 1 : 0;
}

std::vector<MetricFamilyOf> AccountMetrics::at(Time now) const {
  using Kind = MetricFamilyOf::Kind;
  struct OfStrategy {
    Money realized, unrealized, exposure;
    std::size_t open = 0;
  };
  std::map<SignalSourceId, OfStrategy> strategies;
  for (const auto& [key, realized] : realized_) strategies[key.first].realized += converted(key.second, realized);
  std::vector<std::pair<Money, Key>> largest;
  std::map<ProductId, Time> updated;
  for (const auto& [key, position] : positions_) {
    OfStrategy& strategy = strategies[key.first];
    const Seen& seen = prices_.at(key.second);
    const Money value = value_of(key.second, seen.price, position.net);
    const Money unrealized = converted(key.second, value - position.cost);
    strategy.unrealized += unrealized;
    strategy.exposure += converted(key.second, value);
    ++strategy.open;
    largest.emplace_back(unrealized, key);
    const Time last = std::max(position.updated, seen.at);
    const auto [at, first] = updated.try_emplace(key.second, last);
    if (!first) at->second = std::min(at->second, last);
  }
  std::sort(largest.begin(), largest.end(),
            [](const auto& a, const auto& b) { return std::pair(-abs(a.first), a.second) < std::pair(-abs(b.first), b.second); });
  if (largest.size() > top_symbols_) largest.resize(top_symbols_);

  std::vector<MetricFamilyOf> all;
  const auto family = [&](const char* name, const char* help, Kind kind) -> MetricFamilyOf& {
    return all.emplace_back(MetricFamilyOf{name, help, kind, {}});
  };
  const auto per_strategy = [&](const char* name, const char* help, auto figure_of) {
    MetricFamilyOf& of = family(name, help, Kind::gauge);
    for (const auto& [source, strategy] : strategies)
      of.samples.push_back({{{"account", account_}, {"strategy", std::string(source.text())}}, figure_of(strategy)});
  };
  per_strategy("te_unrealized_pnl_total", "Unrealized P&L of open positions at the last price",
               [](const OfStrategy& of) { return number(of.unrealized); });
  per_strategy("te_realized_pnl_total", "Realized P&L of closed lots, before fees",
               [](const OfStrategy& of) { return number(of.realized); });
  per_strategy("te_net_exposure", "Net market value of open positions at the last price",
               [](const OfStrategy& of) { return number(of.exposure); });
  per_strategy("te_open_positions_count", "Symbols with an open position",
               [](const OfStrategy& of) { return static_cast<double>(of.open); });
  MetricFamilyOf& top = family("te_unrealized_pnl_top", "The largest unrealized profits and losses by symbol", Kind::gauge);
  for (const auto& [pnl, key] : largest)
    top.samples.push_back(
        {{{"account", account_}, {"strategy", std::string(key.first.text())}, {"symbol", std::string(key.second.text())}},
         number(pnl)});

  family("tp_signals_accepted_total", "Strategy signals accepted by the risk checks", Kind::counter)
      .samples.push_back({{{"account", account_}, {"reason", "OK"}}, static_cast<double>(accepted_)});
  MetricFamilyOf& denied = family("tp_signals_rejected_total", "Entries denied by the risk checks, by rule", Kind::counter);
  for (const auto& [rule, count] : rejected_) denied.samples.push_back({{{"code", rule}}, static_cast<double>(count)});
  MetricFamilyOf& alerts = family("tally_alerts_total", "Alerts of the account, by rule", Kind::counter);
  for (const auto& [rule, count] : alerts_) alerts.samples.push_back({{{"code", rule}}, static_cast<double>(count)});
  family("tally_cash_missing", "Cash that the broker's balance lacks, beyond deposits in transit", Kind::gauge)
      .samples.push_back({{{"account", account_}}, number(cash_missing_)});
  family("tally_insolvent_investors", "Investors whose equity is negative", Kind::gauge)
      .samples.push_back({{{"account", account_}}, static_cast<double>(insolvent_.size())});
  family("engine_matches_emitted_total", "Matched trades", Kind::counter).samples.push_back({{}, static_cast<double>(matches_)});

  MetricFamilyOf& stale =
      family("te_rollup_staleness_seconds", "Age of the oldest position valuation for the symbol", Kind::gauge);
  for (const auto& [product, at] : updated)
    stale.samples.push_back({{{"symbol", std::string(product.text())}}, seconds(now - at)});
  MetricFamilyOf& delay = family("prices_bar_delay_seconds", "Seconds since the newest bar closed", Kind::gauge);
  for (const auto& [product, at] : bars_) delay.samples.push_back({{{"symbol", std::string(product.text())}}, seconds(now - at)});
  return all;
}

}  // namespace tally
