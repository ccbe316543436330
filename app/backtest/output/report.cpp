#include "app/backtest/output/report.hpp"

#include <boost/json.hpp>
#include <cmath>

#include "app/backtest/config/config_plan.hpp"
#include "app/backtest/output/chart.hpp"
#include "app/backtest/output/models_text.hpp"
#include "app/backtest/output/period_words.hpp"
#include "app/backtest/output/plan_output.hpp"
#include "app/backtest/output/report_charts.hpp"
#include "app/backtest/output/report_style.hpp"
#include "app/backtest/output/summary_text.hpp"
#include "app/noun_count.hpp"
#include "files/html_text.hpp"
#include "files/time_text.hpp"
#include "messages/json_codec.hpp"

namespace tally::backtest {

namespace json = boost::json;

namespace {

std::string money(Money value) { return grouped(number_of(value), 2); }
std::string plain(double value) {
  return std::isnan(value) ? "–" : std::isinf(value) ? (value > 0 ? "∞" : "-∞") : grouped(value, 2);
}
// "2024-01-02 03:04" of an ISO time.
std::string minute_of(const std::string& iso) { return iso.substr(0, 10) + (iso.size() > 16 ? ' ' + iso.substr(11, 5) : ""); }
const char* tone(double value) { return value > 0 ? "up" : value < 0 ? "down" : ""; }

class Page {
 public:
  Page(const Config& config, const Summary& summary, const std::vector<Input>& inputs, const Run& run)
      : config_(config), summary_(summary), inputs_(inputs), run_(run), record_(run.record()) {}

  std::string html() {
    html_ =
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" "
        "content=\"width=device-width,initial-scale=1\">"
        "<title>" +
        escaped(summary_.name) + " – backtest " + escaped(summary_.run_id) + "</title><style>" + report_style +
        "</style></head><body><main>";
    header();
    notices();
    cards();
    if (record_.plan()) html_ += plan_section(config_, *record_.plan());
    html_ += equity_section(config_, run_) + months_section(summary_) + price_section(config_, run_);
    side_by_side(&Page::drawdowns, &Page::costs);
    side_by_side(&Page::conduct, &Page::tails);
    income();
    open_positions();
    trips();
    rolls();
    books();
    investors();
    statistics();
    gaps();
    side_by_side(&Page::happened, &Page::configuration);
    inputs();
    limits();
    return html_ + "</main></body></html>\n";
  }

 private:
  Recorder::Mark mark() const {
    return [this](ProductId product) { return run_.mark(product); };
  }
  std::string per_period(const std::string& label) const { return in_period_words(label, summary_.period); }
  double figure(const char* name) const { return figure_named(summary_.figures, name); }

  void side_by_side(void (Page::*left)(), void (Page::*right)()) {
    html_ += "<div class=\"pair\">";
    (this->*left)();
    (this->*right)();
    html_ += "</div>";
  }

  void header() {
    html_ += "<header><p class=\"kicker\">Backtest" +
             std::string(summary_.complete ? "" : " · <b class=\"down\">incomplete</b>") + "</p><h1>" + escaped(summary_.name) +
             "</h1><p class=\"sub\">";
    if (run_.began() && summary_.happened.bars > 0)
      html_ += fill_time_text(config_, run_.began().value()) + " to " + bar_end_text(config_, run_.engine().now()) + " (UTC) · ";
    const std::optional<Time> last_fill = record_.last_fill();
    html_ += grouped(static_cast<double>(summary_.happened.bars), 0) + " bars of " + escaped(config_.timeframe) +
             " · last fill " + (last_fill ? fill_time_text(config_, *last_fill) : "none") + " · run <code>" +
             escaped(summary_.run_id) + "</code>";
    if (const std::string& zone = config_.statistics.zone.name(); zone != "UTC" && config_.timeframe_ns < ns_per_day)
      html_ += " · days and months in " + escaped(zone);
    html_ += "</p></header>";
  }

  void notices() {
    const std::vector<RunNotice> all = notices_of(summary_);
    if (all.empty()) return;
    html_ += "<section class=\"notices\"><h2>Warnings and denials</h2><ul>";
    for (const RunNotice& notice : all) {
      std::string_view text = notice.line;
      if (constexpr std::string_view prefix = "warning: "; text.starts_with(prefix)) text.remove_prefix(prefix.size());
      html_ += (notice.severity == RunNotice::Severity::blocked ? "<li class=\"blocked\"><b>" : "<li><b>") + notice.heading +
               "</b><span>" + escaped(text) + "</span></li>";
    }
    html_ += "</ul></section>";
  }

  void card(const char* what, const std::string& value, const char* style, const std::string& beneath) {
    html_ += std::string("<div class=\"card\"><span>") + what + "</span><b class=\"" + style + "\">" + value + "</b><small>" +
             beneath + "</small></div>";
  }

  void cards() {
    const double final = number_of(record_.equity(mark())), initial = number_of(record_.initial());
    const auto& plan = record_.plan();
    const double paid_in = plan ? figure("net_deposits") : initial;
    const double gained = plan ? figure("total_return") : initial > 0 ? final / initial - 1 : 0;
    html_ += "<section class=\"cards\">";
    const double annual = figure("annual_return_compound"), benchmark = figure("buy_and_hold_return");
    const double drawdown = figure("max_drawdown_all_observations"), days = figure("days");
    card(plan ? "Time-weighted return" : "Return", percent(gained), tone(gained),
         (plan ? "P&amp;L " : "") + grouped(final - paid_in, 2) + ' ' + escaped(summary_.currency));
    card("CAGR", percent(annual), tone(annual),
         days < config_.statistics.periods_per_year
             ? "extrapolated from " + noun_count(static_cast<std::uint64_t>(days), per_period("daily close"))
             : "compound annual growth rate");
    card("Buy and hold", percent(benchmark), tone(benchmark), "excess return " + percent(figure("excess_return")));
    card("Max drawdown", percent(drawdown), tone(drawdown), "Calmar ratio " + plain(figure("calmar")));
    card("Sharpe ratio", plain(figure("sharpe")), "", "Sortino ratio " + plain(figure("sortino")));
    card("Final equity", grouped(final, 2), "",
         (plan ? "net deposits " : "from ") + grouped(paid_in, 2) + ' ' + escaped(summary_.currency));
    card("Volatility", percent(figure("annual_volatility")), "", per_period("annualized, from daily closes"));
    plan ? plan_cards() : trade_cards();
    html_ += "</section>";
  }

  void plan_cards() {
    const double annual = figure("annual_money_weighted_return");
    const double rate = std::isnan(annual) ? figure("money_weighted_return") : annual;
    card("Money-weighted return", percent(rate), tone(rate), std::isnan(annual) ? "for the period" : "a year");
    card("Turnover", percent(figure("annual_turnover")), "", "a year, of mean equity");
    card("Fees", plain(figure("total_fees")), "", "of which " + money(record_.fees()) + " for trading");
  }

  void trade_cards() {
    card("Trades", grouped(figure("trades"), 0), "", "win rate " + percent(figure("trade_win_rate")) + ", after fees");
    card("Profit factor", plain(figure("trade_profit_factor")), "", "gross profit / gross loss");
    card("Fees", money(record_.fees()), "", "on " + grouped(number_of(record_.turnover()), 0) + " turnover");
  }

  void table(const char* title, const std::vector<std::string>& heads, const char* style = "numbers") {
    html_ += "<section><h2>" + per_period(title) + "</h2><div class=\"wide\"><table class=\"" + style + "\"><thead><tr>";
    for (const std::string& head : heads) html_ += "<th>" + head + "</th>";
    html_ += "</tr></thead><tbody>";
  }
  void row(const std::vector<std::string>& cells) {
    html_ += "<tr>";
    for (const std::string& cell : cells) html_ += "<td>" + cell + "</td>";
    html_ += "</tr>";
  }
  void end_table() { html_ += "</tbody></table></div></section>"; }
  static std::string toned(double value, const std::string& text) {
    return std::string("<span class=\"") + tone(value) + "\">" + text + "</span>";
  }

  void drawdowns() {
    const Rows all = fall_rows(summary_);
    if (all.size() < 2) return;
    table("Largest drawdowns (daily closes)", {"Drawdown", "Peak", "Trough", "Recovered", per_period("Trading days")});
    for (std::size_t i = 1; i < all.size(); ++i) row(all[i]);
    end_table();
  }

  void open_positions() {
    if (summary_.open_positions.empty()) return;
    table("Positions open at the end",
          {"Strategy", "Product", "Position", "Entry", "Entry price", "Last price", "Gross P&amp;L", "Stop ratio", "Worst move"});
    for (const FinalPosition& position : summary_.open_positions) {
      const RoundTrip& trip = position.open.trip;
      const bool has_stop = trip.stop_ratio > 0;
      row({escaped(trip.key.strategy), product_cell(trip.key.symbol), position.open.position.text(),
           fill_time_text(config_, trip.opened_at), rounded_price(trip.entry_price), rounded_price(number_of(position.mark)),
           toned(number_of(position.pnl), money(position.pnl)), has_stop ? percent(trip.stop_ratio) : "–",
           has_stop ? toned(is_beyond_stop(trip) ? -1 : 0, percent(trip.adverse_move)) : "–"});
    }
    end_table();
  }

  void conduct() {
    table("Compared with buy and hold", {"Measure", "Value"});
    const double excess = figure("excess_return");
    row({"Return", percent(figure("total_return"))});
    row({"Buy and hold", percent(figure("buy_and_hold_return"))});
    if (benchmark_has_dividends(summary_.figures))
      row({"Buy and hold, dividends kept as cash", percent(figure("buy_and_hold_return_cash_dividends"))});
    row({"Buy-and-hold CAGR", percent(figure("buy_and_hold_cagr"))});
    row({"Buy-and-hold max drawdown", percent(figure("buy_and_hold_max_drawdown"))});
    row({"Buy-and-hold Sharpe ratio", plain(figure("buy_and_hold_sharpe"))});
    row({"Excess return", toned(excess, percent(excess))});
    row({"Time in market", percent(figure("time_in_market"))});
    row({"Mean exposure", percent(figure("mean_exposure"))});
    row({"Max exposure", percent(figure("largest_exposure"))});
    end_table();
  }

  void costs() {
    table("Costs", {"Cost", escaped(summary_.currency), "bp of turnover"});
    const double turned_over = number_of(record_.turnover());
    for (const auto& [what, name] :
         {std::pair{"Fees", "cost_of_fees"}, {"Spread", "cost_of_spread"}, {"Slippage", "cost_of_slippage"}})
      row({what, plain(figure(name)), plain(figure(name) / turned_over * 10'000)});
    end_table();
  }

  void income() {
    if (summary_.income.empty()) return;
    table("Income and holding costs", {"Kind", escaped(summary_.currency), "Of initial equity"});
    for (const IncomeLine& line : summary_.income) {
      const double amount = number_of(line.amount);
      row({escaped(income_label(line.kind)), toned(amount, money(line.amount)),
           config_.calendar.has_payments() ? "–" : percent(amount / number_of(record_.initial()))});
    }
    html_ += "</tbody></table></div><p class=\"note\">Equity and all returns include these amounts, whether they are paid or "
             "still accrued.</p></section>";
  }

  // The product's name, with its currency if the amounts in its row are not in the account's.
  std::string product_cell(const std::string& name) const {
    const std::string& currency = config_.product(ProductId(name))->currency;
    return escaped(currency.empty() ? name : name + " (" + currency + ')');
  }

  void trips() {
    if (record_.heaviest_trips().empty()) return;
    table("Round trips with the largest P&amp;L impact",
          {"Strategy", "Product", "Entry", "Exit", "Max position", "Net P&amp;L", "MFE", "MAE", "Exit reason"});
    for (const RoundTrip& trip : record_.heaviest_trips()) {
      const double net = number_of(trip.net());
      row({escaped(trip.key.strategy), product_cell(trip.key.symbol), fill_time_text(config_, trip.opened_at),
           fill_time_text(config_, trip.closed_at), (trip.bought ? "" : "-") + trip.quantity.text(), toned(net, grouped(net, 2)),
           money(trip.best.result), money(trip.worst.result), std::string(trip.exit_reason)});
    }
    html_ += "</tbody></table></div><p class=\"note\">All round trips are listed in round_trips.csv. "
             "MFE and MAE are the maximum favourable and adverse excursions, before fees.</p></section>";
  }

  void tails() {
    if (!summary_.no_statistics.empty()) return;
    table("Daily return distribution", {"Measure", "Value"});
    row({per_period("Best day"), percent(figure("best_day"))});
    row({per_period("Worst day"), percent(figure("worst_day"))});
    row({"VaR (95 %)", percent(figure("value_at_risk_95"))});
    row({"Expected shortfall (95 %)", percent(figure("expected_shortfall_95"))});
    row({"Skewness", plain(figure("skewness"))});
    row({"Excess kurtosis", plain(figure("excess_kurtosis"))});
    end_table();
  }

  void books() {
    const auto columns = [&](std::vector<std::string> cells) {
      if (lacks_trade_figures(summary_)) cells.erase(cells.begin() + 3, cells.begin() + 5);
      return cells;
    };
    table("Strategies", columns({"Strategy", "Product", "Fills", "Trades", "Win rate", "Gross P&amp;L", "Fees", "Net P&amp;L",
                                 "Unrealized P&amp;L", "Position"}));
    for (const auto& [key, book] : record_.books()) {
      const Rollup& total = book.total;
      const Money open = notional(run_.mark(ProductId(key.second)), total.position.value, total.multiplier) - total.cost.value;
      const double net = number_of(total.net().value);
      row(columns({key.first == holding_source().text() ? "held" : escaped(key.first), product_cell(key.second),
                   std::to_string(total.trades), std::to_string(book.meter.trades),
                   percent(figure_named(figures_of(book.meter), "trade_win_rate")), money(total.realized.value),
                   money(total.fees.value), toned(net, grouped(net, 2)), money(open), total.position.value.text()}));
    }
    end_table();
  }

  void investors() {
    table("Investors", {"Investor", "Deposited", "Equity", "Net P&amp;L", "Return", "Fees", "Income and costs", "Positions"});
    for (const auto& [name, investor] : record_.investors()) {
      const double worth = number_of(record_.worth(investor, mark())), paid = number_of(investor.deposit);
      std::string positions;
      for (const auto& [product, quantity] : investor.position)
        if (quantity != Quantity{})
          positions += (positions.empty() ? "" : ", ") + quantity.text() + ' ' + escaped(std::string(product.text()));
      row({escaped(std::string(name.text())), grouped(paid, 2), grouped(worth, 2),
           toned(worth - paid, grouped(worth - paid, 2)), config_.calendar.has_payments() ? "–" : percent(worth / paid - 1),
           money(investor.fees), money(investor.income), positions.empty() ? "flat" : positions});
    }
    end_table();
  }

  void statistics() {
    html_ += "<section><h2>Statistics</h2><div class=\"stats\">";
    const std::optional<EquityReport> equity = record_.drawdown_report();
    for (const Figure& one : equity ? with_drawdown_dates(summary_.figures, *equity) : summary_.figures)
      if (!lacks_trade_figures(summary_) || !is_trade_figure(one.name))
        html_ += "<div><span title=\"" + one.name + "\">" + escaped(per_period(statistic_label(one.name))) + "</span><span>" +
                 escaped(statistic_text(one, summary_.currency)) + "</span></div>";
    html_ += "</div></section>";
  }

  void happened() {
    table("Event counts", {"Event", "Count"});
    boost::mp11::mp_for_each<boost::describe::describe_members<Happened, boost::describe::mod_public>>([&](auto member) {
      std::string name = member.name;
      std::replace(name.begin(), name.end(), '_', ' ');
      if (name == "risk rejections") name = "risk denials";
      if (name == "crosses") name = "internal crosses";
      if (name == "releases") name = "intents released";
      row({name, grouped(static_cast<double>(summary_.happened.*member.pointer), 0)});
    });
    end_table();
  }

  void rolls() {
    if (summary_.rolls.empty()) return;
    table("Rolls", {"Time", "Strategy", "Role", "From", "To", "Closed quantity", "Opened quantity", "Cost"});
    for (const Roll& roll : summary_.rolls)
      row({minute_of(iso_time(roll.decided_at)), escaped(std::string(roll.strategy.text())), escaped(roll.role),
           escaped(std::string(roll.from.text())), roll.to.empty() ? "none" : escaped(std::string(roll.to.text())),
           roll.left.text(), roll.entered.text(), grouped(number_of(roll.cost()), 2)});
    end_table();
  }

  void gaps() {
    if (summary_.gaps.empty()) return;
    table("Gaps in the data", {"Product", "Missing bars", "Gaps", "Longest (bars)", "From", "Until"});
    for (const DataGaps& gaps : summary_.gaps) {
      const bars::SessionGap& longest = gaps.found.longest.front();
      row({escaped(gaps.product), grouped(static_cast<double>(gaps.found.missing), 0),
           grouped(static_cast<double>(gaps.found.places), 0), grouped(static_cast<double>(longest.missing), 0),
           minute_of(iso_time({longest.from_ns})), minute_of(iso_time({longest.until_ns}))});
    }
    html_ += "</tbody></table></div><p class=\"note\">Only gaps within the product's trading sessions are counted. "
             "During a gap, nothing is traded and no strategy is evaluated.</p></section>";
  }

  void inputs() {
    table("Inputs", {"Input", "Name", "SHA-256"}, "text");
    for (const Input& input : inputs_) row({input.what, escaped(input.name), "<code>" + input.sha256 + "</code>"});
    end_table();
  }

  void configuration() {
    const VenueConfigured& venue = config_.profile.venue;
    table("Configuration", {"Key", "Value"}, "text");
    row({"seed", std::to_string(config_.seed)});
    row({"fill model", boost::describe::enum_to_string(venue.fills, "")});
    row({"latency", std::to_string(venue.latency_ms) + " ms"});
    row({"half spread, slippage", std::to_string(venue.half_spread_ticks) + " + " + std::to_string(venue.slippage_ticks) +
                                      " ticks, " + percent(static_cast<double>(venue.slippage.units()) / 1e9)});
    row({"participation",
         venue.participation == Ratio{} ? "unlimited" : percent(static_cast<double>(venue.participation.units()) / 1e9)});
    row({"taker, maker fee", percent(static_cast<double>(venue.taker_fee.units()) / 1e9) + ", " +
                                 percent(static_cast<double>(venue.maker_fee.units()) / 1e9)});
    if (venue.per_unit != Money{} || venue.per_order_min != Money{})
      row({"commission", venue.per_unit.text() + " per unit, at least " + venue.per_order_min.text() + " per order"});
    for (const auto& [what, how] : models_text(config_)) row({what, escaped(how)});
    for (const StrategyChoice& choice : config_.strategies) {
      std::string settings;
      for (const StrategyBinding& binding : choice.bind)
        settings += binding.role + " = " + std::string(binding.product.text()) + "; ";
      for (const StrategyParameter& parameter : choice.program->definition.parameters)
        settings += parameter.name + " = " + parameter.value.text() + "; ";
      row({"strategy " + escaped(std::string(choice.source().text())), escaped(settings)});
    }
    for (const AddSubscription& add : config_.subscriptions)
      row({"subscription " + escaped(std::string(add.subscription.text())),
           escaped(std::string(add.investor.text()) + " follows " + std::string(add.source.text()) + " in " +
                   std::string(add.product.text()) + " with " + money(add.capital) + ", risk fraction " +
                   add.terms.risk_fraction.text() + ", max leverage " + add.terms.leverage_max.text())});
    for (const AddGroup& add : config_.groups)
      row({"group " + escaped(std::string(add.group.text())),
           escaped(std::string(add.investor.text()) + " follows " + std::string(add.source.text()) + " in " +
                   noun_count(add.products.size(), "product") + " with " + money(add.capital) + " and " +
                   noun_count(static_cast<std::uint64_t>(add.slots), "slot"))});
    for (const auto& [plan, followers, reinvests] : config_.plans) {
      std::string parts;
      for (const PlanPart& part : plan.parts) {
        parts += (parts.empty() ? "" : ", ") + percent(static_cast<double>(part.weight.units()) / 1e9);
        if (!part.is_held()) parts.append(" ").append(part.source.text()).append(" in");
        for (const ProductId product : part.products) parts.append(" ").append(product.text());
      }
      row({"plan " + escaped(std::string(plan.name.text())), escaped(parts + plan_calendar_text(config_.calendar, reinvests))});
    }
    end_table();
  }

  void limits() {
    html_ +=
        "<footer><p>This is a historical simulation, not investment advice. It does not model the order book within a bar, "
        "market impact beyond the settings above, or outages. Dividends, funding, interest and borrow fees count only if the "
        "inputs specify them. The results depend only on the inputs listed above.</p></footer>";
  }

  const Config& config_;
  const Summary& summary_;
  const std::vector<Input>& inputs_;
  const Run& run_;
  const Recorder& record_;
  std::string html_;
};

json::array curve_json(const std::vector<ThinPoint>& curve) {
  json::array points;
  for (const ThinPoint& point : curve)
    points.push_back(json::array{iso_time({point.at}), point.low, point.high, point.last});
  return points;
}

std::string report_json(const Config& config, const Summary& summary, const std::vector<Input>& inputs, const Run& run) {
  const Recorder& record = run.record();
  const Recorder::Mark mark = [&](ProductId product) { return run.mark(product); };
  json::array books, investors, sources, prices;
  for (const auto& [key, book] : record.books()) {
    const Rollup& total = book.total;
    books.push_back(json::object{{"strategy", key.first},
                                 {"product", key.second},
                                 {"fills", total.trades},
                                 {"trades", book.meter.trades},
                                 {"realized_gross", total.realized.text()},
                                 {"fees", total.fees.text()},
                                 {"realized_net", total.net().text()},
                                 {"position", total.position.text()}});
  }
  for (const auto& [name, investor] : record.investors())
    investors.push_back(json::object{{"investor", name.text()},
                                     {"deposit", investor.deposit.text()},
                                     {"equity", record.worth(investor, mark).text()},
                                     {"fees", investor.fees.text()},
                                     {"income", investor.income.text()}});
  for (const Input& input : inputs)
    sources.push_back(json::object{{"what", input.what}, {"name", input.name}, {"sha256", input.sha256}});
  for (std::size_t i = 0; i < config.bars.size(); ++i)
    if (is_charted(config, record, i))
      prices.push_back(
          json::object{{"product", config.bars[i].product.text()}, {"closes", curve_json(record.price_curves()[i].points())}});
  json::array trips;
  for (const RoundTrip& trip : record.heaviest_trips())
    trips.push_back(json::object{{"strategy", trip.key.strategy},
                                 {"product", trip.key.symbol},
                                 {"direction", trip.bought ? "long" : "short"},
                                 {"opened_at", iso_time(trip.opened_at)},
                                 {"closed_at", iso_time(trip.closed_at)},
                                 {"net", trip.net().text()},
                                 {"best_moment", trip.best.result.text()},
                                 {"worst_moment", trip.worst.result.text()}});
  json::object more{{"strategies", std::move(books)},
                    {"round_trips", std::move(trips)},
                    {"investors", std::move(investors)},
                    {"inputs", std::move(sources)},
                    {"equity", curve_json(record.equity_curve().points())},
                    {"benchmark", curve_json(benchmark_curve(record))},
                    {"prices", std::move(prices)}};
  if (const auto& plan = record.plan(); plan && !plan->payments().empty())
    more["with_payments"] = {{"equity", curve_json(plan->equity_curve().points())},
                             {"net_deposits", curve_json(plan->deposit_curve().points())}};
  std::string text = summary_json(summary, "");
  text.back() = ',';
  return text + json::serialize(more).substr(1);
}

}  // namespace

void write_report(const Config& config, const Summary& summary, const std::vector<Input>& inputs, const Run& run,
                  const OutputDirectory& directory) {
  directory.write("report.html", Page(config, summary, inputs, run).html());
  directory.write("report.json", report_json(config, summary, inputs, run) + '\n');
}

}  // namespace tally::backtest
