#include "app/backtest/output/run_files.hpp"

#include <boost/json.hpp>
#include <cmath>
#include <future>
#include <map>

#include "actors/host/live/build_version.hpp"
#include "app/backtest/output/plan_output.hpp"
#include "market/instrument_resolver/contract_rule.hpp"
#include "app/backtest/output/entry_file.hpp"
#include "app/backtest/output/report.hpp"
#include "app/backtest/output/summary_json.hpp"
#include "files/csv_text.hpp"
#include "files/lots/fraction_text.hpp"
#include "files/time_text.hpp"
#include "messages/codes.hpp"
#include "messages/hex.hpp"
#include "messages/json_codec.hpp"
#include "persistence/sha256.hpp"
#include "strategy/statistics/periods_per_year.hpp"

namespace tally::backtest {

namespace json = boost::json;

namespace {

constexpr std::size_t trades_per_batch = 512, equity_rows_per_batch = 1'024;
constexpr std::size_t many_investors = 30;

std::string csv(std::initializer_list<std::string_view> cells) {
  std::size_t size = cells.size() - 1;
  for (const std::string_view cell : cells) size += cell.size();
  std::string line(size, ',');
  char* next = line.data();
  for (const std::string_view cell : cells) next += cell.copy(next, cell.size()) + 1;
  std::size_t special = 0;  // no character above the comma needs quotes
  for (const char c : line) special += c <= ',' ? 1 : 0;
  if (special < cells.size()) return line;
  line.clear();
  for (const std::string_view cell : cells) {
    append_csv_cell(line, cell);
    line += ',';
  }
  line.pop_back();
  return line;
}

std::string hash_of(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  Sha256 hash;
  std::vector<char> piece(1 << 16);
  while (in.read(piece.data(), static_cast<std::streamsize>(piece.size())) || in.gcount() > 0)
    hash.update(std::as_bytes(std::span(piece.data(), static_cast<std::size_t>(in.gcount()))));
  return to_hex(hash.finish());
}

json::value days_json(const EquityTerms& terms) {
  return json::object{{"zone", terms.zone.name()},
                      {"days", terms.days == statistics::Days::observed ? "observed" : "calendar"},
                      {"periods_per_year", terms.periods_per_year},
                      {"risk_free", terms.risk_free}};
}

json::object bars_json(const BarSource& bars, std::uint64_t seed) {
  json::object object{{"product", bars.product.text()}};
  if (bars.file.empty()) {
    object["generated"] = bars.count;
    object["seed"] = bars.seed.value_or(seed);
    if (bars.traits.trending) object["trending"] = true;
    if (bars.traits.sessions) object["sessions"] = true;
  } else {
    object["file"] = std::filesystem::path(bars.file).filename().string();
    object["stamp"] = bars.stamped_at_end ? "end" : "open";
    if (bars.side) object["side"] = *bars.side == QuoteSide::bid ? "bid" : *bars.side == QuoteSide::ask ? "ask" : "mid";
  }
  if (bars.adjusted) object["adjusted"] = boost::describe::enum_to_string(*bars.adjusted, "");
  return object;
}

json::object contracts_json(const ContractRoleChoice& role) {
  json::array files;
  for (const std::filesystem::path& path : role.files) files.emplace_back(path.filename().string());
  const ProductDefined& product = role.binding.product;
  return {{"underlying", role.binding.underlying.text()}, {"rule", role.rule->text()},
          {"zone", role.binding.zone},                    {"roll_at_s", role.binding.look_ns / ns_per_s},
          {"lot", product.lot.text()},                    {"tick", product.tick.text()},
          {"multiplier", product.multiplier},             {"files", std::move(files)}};
}

json::object book_json(const BookSource& book, std::uint64_t seed) {
  json::object object{{"product", book.product.text()}};
  for (const auto& [key, file] : {std::pair{"depth", &book.depth}, {"quotes", &book.quotes}, {"trades", &book.trades}})
    if (!file->empty()) object[key] = std::filesystem::path(*file).filename().string();
  if (book.generated) object["generated_seed"] = book.seed.value_or(seed);
  return object;
}

}  // namespace

RunFiles::RunFiles(const Config& config, std::string run_id, std::vector<Input> inputs, OutputDirectory& directory)
    : config_(config), run_id_(std::move(run_id)), inputs_(std::move(inputs)), directory_(directory),
      matches_(directory.at("matches.csv")), trades_(directory.at("trades.csv")), trips_(directory.at("round_trips.csv")) {
  matches_.line(
      "close_trade_id,open_trade_id,strategy,symbol,direction,qty,opened_ts_utc,open_price,closed_ts_utc,close_price,"
      "realized_pnl_gross,currency,open_fee_pro_rata,close_fee_pro_rata,realized_pnl_net_of_pro_rata_fees");
  trades_.line("ts_utc,trade_id,order,strategy,symbol,side,qty,price,fee,currency,multiplier,exit_reason");
  trips_.line(
      "strategy,symbol,direction,opened_ts_utc,closed_ts_utc,fills,max_qty,realized_pnl_gross,fees,realized_pnl_net,"
      "best_moment_ts_utc,best_moment_pnl_gross,worst_moment_ts_utc,worst_moment_pnl_gross,currency,income,exit_reason");
  if (config.mode != Mode::full) return;
  equity_ = std::make_unique<LineFile>(directory.at("equity.csv"));
  equity_->line("ts_utc,equity,cash,trading_day");
  journal_ = std::make_unique<EntryFilesOut>(directory.at("journal"), config.investors.size() >= many_investors);
}

RunFiles::~RunFiles() = default;

Run::Listeners RunFiles::listeners() {
  Run::Listeners listeners;
  listeners.record.trade = [this](const Trade& it) {
    if (rows_.filling().trades.size() == trades_per_batch) rows_.submit();
    rows_.filling().trades.push_back(it);
  };
  listeners.record.segment = [this](const Trade&, const Segment& closed) {  // follows its trade at once
    rows_.filling().segments.emplace_back(rows_.filling().trades.size() - 1, closed);
  };
  listeners.record.trip = [this](const RoundTrip& it) { rows_.filling().trips.push_back(it); };
  if (equity_)
    listeners.record.equity = [this](Time at, Money now, Money cash, std::optional<std::int64_t> day) {
      if (rows_.filling().equity.size() == equity_rows_per_batch) rows_.submit();
      rows_.filling().equity.push_back({at, now, cash, day});
    };
  if (journal_) {
    listeners.journal = [this](Symbol shard, const Entry& entry) { journal_->of(shard).append(entry); };
    listeners.rows = [this](Symbol shard, const fast_path::Form& form, const fast_path::Row& row) { journal_->of(shard).append(form, row); };
  }
  listeners.curves = config_.mode == Mode::full;
  return listeners;
}

void RunFiles::write(TradeBatch& batch) {
  for (const Trade& it : batch.trades) trade(it);
  for (const auto& [index, closed] : batch.segments) segment(batch.trades[index], closed);
  for (const RoundTrip& it : batch.trips) trip(it);
  for (const EquityRow& row : batch.equity) equity(row);
  batch.equity.clear();
  batch.trades.clear();
  batch.segments.clear();
  batch.trips.clear();
}

void RunFiles::trade(const Trade& it) {
  trades_.line(csv({exact_iso_time(it.at), it.id.text(), it.order, it.key.strategy, it.key.symbol,
                    it.side == Side::buy ? "buy" : "sell", it.quantity.text(), it.price.text(), it.fee.text(), it.currency,
                    it.multiplier.text(), it.exit_reason}));
}

void RunFiles::segment(const Trade& it, const Segment& closed) {
  const TradeMatch& match = closed.match;
  matches_.line(csv({match.closing.text(), match.opening.text(), it.key.strategy, it.key.symbol,
                     match.quantity > Quantity{} ? "long" : "short", closed.quantity.text(), exact_iso_time(match.opened_at),
                     closed.opened.text(), exact_iso_time(match.closed_at), closed.closed.text(), closed.realized.text(),
                     it.currency, share_text(closed.opening_fee), share_text(closed.closing_fee),
                     net_text(closed.realized.value, closed.opening_fee, closed.closing_fee)}));
}

void RunFiles::trip(const RoundTrip& it) {
  trips_.line(csv({it.key.strategy, it.key.symbol, it.bought ? "long" : "short", exact_iso_time(it.opened_at),
                   exact_iso_time(it.closed_at), std::to_string(it.fills), it.quantity.text(), it.gross.text(), it.fees.text(),
                   it.net().text(), exact_iso_time(it.best.at), it.best.result.text(), exact_iso_time(it.worst.at),
                   it.worst.result.text(), it.currency.empty() ? config_.profile.account.currency : it.currency,
                   it.income.text(), it.exit_reason}));
}

void RunFiles::equity(const EquityRow& row) {
  const auto& [at, now, cash, day] = row;
  equity_->line(exact_iso_time(at) + ',' + now.text() + ',' + cash.text() + ',' + (day ? date_text(*day) : ""));
}

Summary RunFiles::finish(Run& run, bool complete, std::vector<std::string> warnings) {
  run.finish();
  std::future<void> last_rows = std::async(std::launch::async, [this] {  // while this thread writes the report
    rows_.drain();
    for (LineFile* file : {&matches_, &trades_, &trips_}) file->finish();
    if (equity_) equity_->finish();
    if (journal_) journal_->finish();
  });
  Summary summary = summary_of(config_, run_id_, run, complete);
  summary.warnings.insert(summary.warnings.begin(), warnings.begin(), warnings.end());
  write_open_lots(run);
  if (const auto& plan = run.record().plan()) write_plan_tables(config_, *plan, directory_);
  write_configuration();
  directory_.write("statistics.json", json_of(summary.figures) + '\n');
  if (config_.mode == Mode::full) write_report(config_, summary, inputs_, run, directory_);
  last_rows.get();
  write_manifest(run, summary);
  return summary;
}

void RunFiles::write_open_lots(const Run& run) const {
  LineFile file(directory_.at("open_lots.csv"));
  file.line("strategy,symbol,open_trade_id,direction,remaining_qty,open_price,open_ts_utc");
  for (const OpenLot& open : run.record().open_lots())
    file.line(csv({open.key.strategy, open.key.symbol, std::string(open.lot.execution.text()),
                   open.lot.quantity > Quantity{} ? "long" : "short", open.quantity.text(), open.price.text(),
                   exact_iso_time(open.lot.opened_at)}));
  file.finish();
}

// Everything that the run was told, as it was understood: defaults filled in, parameters bound, no path.
void RunFiles::write_configuration() const {
  json::array strategies, bars, subscriptions;
  for (const StrategyChoice& choice : config_.strategies) {
    json::object bind;
    for (const StrategyBinding& binding : choice.bind) bind[binding.role] = binding.product.text();
    for (const ContractRoleChoice& role : choice.contracts) bind[role.binding.role] = contracts_json(role);
    strategies.push_back(json::object{{"file", std::filesystem::path(choice.file).filename().string()},
                                      {"params_hash", choice.program->params_hash.text()},
                                      {"bind", std::move(bind)},
                                      {"definition", state_json(choice.program->definition)}});
    if (choice.program->extensions != StrategyExtensions{})
      strategies.back().as_object()["extensions"] = state_json(choice.program->extensions);
  }
  for (const BarSource& source : config_.bars)
    if (source.of == BarsOf::product) bars.push_back(bars_json(source, config_.seed));
  for (const AddSubscription& add : config_.subscriptions) subscriptions.push_back(state_json(add));
  const Profile& profile = config_.profile;
  json::object all{{"backtest", config_.name},
                         {"mode", config_.mode == Mode::full ? "full" : "matches-only"},
                         {"seed", config_.seed},
                         {"timeframe", config_.timeframe},
                         {"from", time_json(config_.from)},
                         {"until", time_json(config_.until)},
                         {"equity_every_s", config_.equity_every_ns / ns_per_s},
                         {"statistics", days_json(config_.statistics)},
                         {"strategies", std::move(strategies)},
                         {"bars", std::move(bars)},
                         {"investors", state_json(config_.investors)},
                         {"subscriptions", std::move(subscriptions)},
                         {"account", state_json(profile.account)},
                         {"venue", state_json(profile.venue)},
                         {"products", state_json(profile.products)},
                         {"limits", state_json(profile.limits)}};
  if (config_.liquidation != Ratio{}) all["liquidation"] = config_.liquidation ? config_.liquidation->text() : "none";
  if (config_.broker_terms) all["broker_terms"] = state_json(*config_.broker_terms);
  if (config_.resume_after_ns) all["resume_after_s"] = *config_.resume_after_ns / ns_per_s;
  if (profile.equity_limits != EquityLimits{}) all["equity_limits"] = state_json(profile.equity_limits);
  if (const auto protection = protection_command(profile, {})) all["protection"] = state_json(*protection);
  if (!config_.groups.empty()) all["groups"] = state_json(config_.groups);
  if (!config_.plans.empty()) {
    all["plans"] = state_json(config_.plans);
    all["plan_calendar"] = state_json(config_.calendar);
  }
  if (!config_.facts.empty()) {
    json::array facts;
    for (const ScheduledFact& scheduled : config_.facts) facts.push_back(state_json(scheduled.fact));
    all["facts"] = std::move(facts);
  }
  if (profile.venue_models) all["venue_models"] = state_json(*profile.venue_models);
  if (!config_.books.empty()) {
    json::array books;
    for (const BookSource& book : config_.books) books.push_back(book_json(book, config_.seed));
    all["books"] = std::move(books);
  }
  directory_.write("configuration.json", json::serialize(all) + '\n');
}

// The last file: what is named in it is whole.
void RunFiles::write_manifest(Run& run, const Summary& summary) const {
  json::array inputs;
  for (const Input& input : inputs_)
    inputs.push_back(json::object{{"what", input.what}, {"name", input.name}, {"sha256", input.sha256}});
  std::map<std::string, int> reducers;
  run.engine().pair().for_each_entity(
      [&](AnyCell& cell) { reducers[boost::describe::enum_to_string(cell.ref().kind, "")] = cell.reducer_version(); });
  json::object versions{{"tally", build_version}};
  for (const auto& [kind, version] : reducers) versions["reducer." + kind] = version;
  std::map<std::string, std::string> files;
  const std::filesystem::path root = directory_.at("");
  std::vector<const LineFile*> hashed = journal_ ? journal_->files() : std::vector<const LineFile*>();
  hashed.insert(hashed.end(), {&matches_, &trades_, &trips_});
  if (equity_) hashed.push_back(equity_.get());
  for (const LineFile* file : hashed) files[file->path().lexically_relative(root).generic_string()] = to_hex(file->sha256());
  for (const auto& found : std::filesystem::recursive_directory_iterator(root))
    if (const std::string name = found.path().lexically_relative(root).generic_string();
        found.is_regular_file() && !files.contains(name))
      files[name] = hash_of(found.path());
  json::object hashes;
  for (const auto& [name, hash] : files) hashes[name] = hash;
  json::object manifest = summary_object(summary);
  manifest["versions"] = std::move(versions);
  manifest["inputs"] = std::move(inputs);
  manifest["files"] = std::move(hashes);
  directory_.write(manifest_name, json::serialize(manifest) + '\n');
}

// A backtest has no operator. Replaces a reason's advice to resume trading with the profile's limit behind the halt.
static void advise_for_backtest(const RuleId& rule, std::string& reason) {
  constexpr std::string_view command = "`tally risk resume`";
  if (reason.find(command) == std::string::npos) return;
  for (std::size_t at = reason.find(command); at != std::string::npos; at = reason.find(command)) {
    const std::size_t before = reason.rfind(". ", at), stop = reason.find('.', at);
    const std::size_t begin = before == std::string::npos ? 0 : before + 1;
    reason.erase(begin, stop == std::string::npos ? stop : stop + 1 - begin);
  }
  const std::string limit = rule == Code::DRAWDOWN_EXCEEDED     ? "limits.drawdownMax"
                            : rule == Code::DAILY_LOSS_EXCEEDED ? "limits.dailyLossMax"
                                                                   : "the risk limit";
  reason += " A backtest never resumes after a halt. To avoid the halt, raise " + limit + " in the backtest's configuration.";
}

static std::optional<std::string> annualization_warning(const EquityReport& equity, double configured) {
  const auto observed =
      statistics::observed_periods_per_year(equity.closes.size(), equity.closes.back().day - equity.closes.front().day);
  if (!observed || std::abs(configured / *observed - 1) <= 0.1) return std::nullopt;
  const std::string better = std::to_string(std::max(1L, std::lround(*observed)));
  return "statistics.periodsPerYear is " + std::to_string(std::lround(configured)) + ", but this run has " + better +
         " closes per year, so CAGR, volatility and the ratios are annualized wrongly. Set it to " + better + '.';
}

Summary summary_of(const Config& config, const std::string& run_id, const Run& run, bool complete) {
  const Recorder& record = run.record();
  Summary summary;
  summary.name = config.name;
  summary.run_id = run_id;
  summary.complete = complete;
  if (run.began()) summary.first = exact_iso_time(*run.began());
  if (run.engine().bars() > 0) summary.last = exact_iso_time(run.engine().now());
  summary.happened = record.happened();
  summary.currency = config.profile.account.currency;
  summary.initial_equity = record.initial().text();
  summary.final_equity = record.equity([&](ProductId product) { return run.mark(product); }).text();
  summary.fees = record.fees().text();
  summary.turnover = record.turnover().text();
  for (const auto& [kind, amount] : record.income()) summary.income.push_back({kind, amount});
  if (record.last_fill()) summary.last_fill = exact_iso_time(*record.last_fill());
  const std::optional<EquityReport> equity = record.equity_report();
  summary.figures = run.figures(equity);
  if (config.timeframe_ns > ns_per_day && config.statistics.days == statistics::Days::observed)
    summary.period = config.timeframe == "1w" ? "week" : "month";
  if (equity) {
    if (auto warning = annualization_warning(*equity, config.statistics.periods_per_year))
      summary.warnings.push_back(std::move(*warning));
    summary.months = statistics::returns_by(statistics::Period::month, equity->closes, equity->initial_equity);
    summary.years = statistics::returns_by(statistics::Period::year, equity->closes, equity->initial_equity);
  }
  if (const auto curve = equity ? equity : record.drawdown_report()) summary.falls = statistics::deepest_falls(curve->closes, 5);
  summary.no_statistics = record.no_statistics();
  summary.denials = record.denials().by_rule();
  summary.stops = record.stops();
  summary.has_plans = record.plan().has_value();
  if (record.plan()) summary.plan_notices = record.plan()->notices();
  for (DenialsOfRule& denied : summary.denials) advise_for_backtest(denied.rule, denied.reason);
  for (TradingStop& stop : summary.stops) advise_for_backtest(stop.rule, stop.reason);
  summary.stop_breaches = record.stop_breaches();
  for (OpenTrip& open : record.open_trips()) {
    const ProductId product(open.trip.key.symbol);
    const Price mark = run.mark(product);
    const Money pnl = open.flow + notional(mark, open.position, multiplier_of(*config.product(product)));
    summary.open_positions.push_back({std::move(open), mark, pnl});
  }
  summary.rolls = record.rolls().all();
  summary.no_contracts = record.rolls().not_found();
  bars::SessionGapsFound found;
  for (std::size_t i = 0; i < config.bars.size(); ++i) {
    if (i == 0 || record.gaps()[i] != record.gaps()[i - 1]) found = record.gaps()[i].found();  // most products share a calendar
    if (found.places > 0 && config.bars[i].of != BarsOf::contract)
      summary.gaps.push_back({std::string(config.bars[i].product.text()), found});
  }
  return summary;
}

std::string text_of(const DataGaps& gaps) {
  const bars::SessionGap& longest = gaps.found.longest.front();
  const std::string when = "from " + iso_time({longest.from_ns}) + " until " + iso_time({longest.until_ns});
  const std::string missing = std::to_string(gaps.found.missing) + (gaps.found.missing == 1 ? " bar of " : " bars of ") + gaps.product +
                              (gaps.found.missing == 1 ? " is missing" : " are missing");
  return gaps.found.places == 1 ? missing + ", " + when
                                : missing + " in " + std::to_string(gaps.found.places) + " gaps, the longest (" +
                                      std::to_string(longest.missing) + ") " + when;
}

std::string json_of(const std::vector<Figure>& figures) {
  std::string text;
  for (const Figure& figure : figures) text += (text.empty() ? "{\"" : ",\"") + figure.name + "\":" + json_of(figure);
  return text.empty() ? "{}" : text + '}';
}

}  // namespace tally::backtest
