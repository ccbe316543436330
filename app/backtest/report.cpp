#include "app/backtest/report.hpp"

#include <boost/json.hpp>
#include <cmath>

#include "app/backtest/chart.hpp"
#include "app/backtest/models_text.hpp"
#include "app/backtest/report_style.hpp"
#include "app/backtest/summary_text.hpp"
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

// Of the contracts that a role may trade those that it did.
bool is_shown(const Config& config, const Recorder& record, std::size_t series) {
  return config.bars[series].of != BarsOf::contract || !record.markers()[series].empty();
}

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
    cards();
    stops();
    gaps();
    curves();
    conduct();
    rows("Monthly and yearly returns", month_rows(summary_));
    rows("Largest drawdowns (daily closes)", fall_rows(summary_));
    costs();
    rolls();
    no_contracts();
    trips();
    tails();
    prices();
    books();
    investors();
    statistics();
    happened();
    denials();
    inputs();
    limits();
    return html_ + "</main></body></html>\n";
  }

 private:
  Recorder::Mark mark() const {
    return [this](ProductId product) { return run_.mark(product); };
  }
  double figure(const char* name) const { return figure_named(summary_.figures, name); }

  void header() {
    html_ += "<header><p class=\"kicker\">Backtest" +
             std::string(summary_.complete ? "" : " · <b class=\"down\">incomplete</b>") + "</p><h1>" + escaped(summary_.name) +
             "</h1><p class=\"sub\">" + minute_of(summary_.first) + " to " + minute_of(summary_.last) +
             " UTC · " + grouped(static_cast<double>(summary_.happened.bars), 0) + " bars of " + escaped(config_.timeframe) +
             " · last fill " + (summary_.last_fill.empty() ? "none" : minute_of(summary_.last_fill)) +
             " · run <code>" + escaped(summary_.run_id) + "</code></p></header>";
  }

  void card(const char* what, const std::string& value, const char* style, const std::string& beneath) {
    html_ += std::string("<div class=\"card\"><span>") + what + "</span><b class=\"" + style + "\">" + value + "</b><small>" +
             beneath + "</small></div>";
  }

  void cards() {
    const double final = number_of(record_.equity(mark())), initial = number_of(record_.initial());
    const double gained = initial > 0 ? final / initial - 1 : 0;
    html_ += "<section class=\"cards\">";
    card("Return", percent(gained), tone(gained), grouped(final - initial, 2) + ' ' + escaped(summary_.currency));
    card("Final equity", grouped(final, 2), "", "from " + grouped(initial, 2) + ' ' + escaped(summary_.currency));
    card("Max drawdown", percent(figure("max_drawdown_all_observations")), "down", "over all equity samples");
    card("Sharpe", plain(figure("sharpe")), tone(figure("sharpe")), "annualized, from daily closes");
    card("Sortino", plain(figure("sortino")), tone(figure("sortino")), "annualized, from daily closes");
    card("Trades", grouped(figure("trades"), 0), "", percent(figure("trade_win_rate")) + " win rate, after fees");
    card("Profit factor", plain(figure("trade_profit_factor")), "", "gross profit / gross loss");
    card("Fees", money(record_.fees()), "", "on " + grouped(number_of(record_.turnover()), 0) + " turnover");
    html_ += "</section>";
  }

  void curves() {
    const std::vector<ThinPoint>& equity = record_.equity_curve().points();
    if (equity.size() < 2) return;
    Chart chart;
    chart.title = "Equity";
    chart.note = escaped(summary_.currency) + ", marked to closing prices";
    chart.line = equity;
    chart.from = equity.front().at;
    chart.until = equity.back().at;
    html_ += "<section>" + html_of(chart);

    Chart under = chart;
    under.title = "Drawdown";
    under.note = "from the previous equity peak";
    under.height_px = 140;
    under.style = "fall";
    under.percent = under.area_from_zero = true;
    double peak = number_of(record_.initial());
    for (ThinPoint& point : under.line) {
      const double low = std::min(point.low, point.last);
      peak = std::max(peak, point.high);
      point.last = point.low = low / peak - 1;
      point.high = 0;
    }
    html_ += html_of(under) + "</section>";
  }

  void prices() {
    html_ += "<section>";
    for (std::size_t i = 0; i < config_.bars.size(); ++i) {
      const std::vector<ThinPoint>& line = record_.price_curves()[i].points();
      if (line.size() < 2 || !is_shown(config_, record_, i)) continue;
      Chart chart;
      chart.title = std::string(config_.bars[i].product.text());
      chart.style = "price";
      chart.band = true;
      chart.line = line;
      chart.from = line.front().at;
      chart.until = line.back().at;
      chart.dots = {{"buy", {}}, {"sell", {}}};
      for (const Marker& marker : record_.markers()[i]) chart.dots[marker.buy ? 0 : 1].at.emplace_back(marker.at, marker.price);
      chart.note = "<i class=\"key buy\"></i>bought <i class=\"key sell\"></i>sold";
      html_ += html_of(chart);
    }
    if (record_.markers_left_out() > 0)
      html_ += "<p class=\"note\">The chart shows the first " + grouped(3'000, 0) + " trades per product. Another " +
               grouped(static_cast<double>(record_.markers_left_out()), 0) + " are listed in trades.csv.</p>";
    html_ += "</section>";
  }

  void table(const char* title, const std::vector<std::string>& heads) {
    html_ += std::string("<section><h2>") + title + "</h2><div class=\"wide\"><table><thead><tr>";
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

  void rows(const char* title, const Rows& all) {
    if (all.size() < 2) return;
    table(title, all.front());
    for (std::size_t i = 1; i < all.size(); ++i) row(all[i]);
    end_table();
  }

  void conduct() {
    table("Compared with buy and hold", {"Return", "Buy and hold", "Excess", "Time in market", "Mean exposure", "Max exposure"});
    const double excess = figure("excess_return");
    row({percent(figure("total_return")), percent(figure("buy_and_hold_return")), toned(excess, percent(excess)),
         percent(figure("time_in_market")), percent(figure("mean_exposure")), percent(figure("largest_exposure"))});
    end_table();
  }

  void costs() {
    table("Costs", {"Cost", escaped(summary_.currency), "Basis points of turnover"});
    const double turned_over = number_of(record_.turnover());
    for (const auto& [what, name] :
         {std::pair{"Fees", "cost_of_fees"}, {"Spread", "cost_of_spread"}, {"Slippage", "cost_of_slippage"}})
      row({what, plain(figure(name)), plain(figure(name) / turned_over * 10'000)});
    end_table();
  }

  void trips() {
    if (record_.heaviest_trips().empty()) return;
    table("Round trips with the largest P&amp;L impact",
          {"Strategy", "Product", "Entry", "Exit", "Max position", "Net P&amp;L", "MFE", "MAE"});
    for (const RoundTrip& trip : record_.heaviest_trips()) {
      const double net = number_of(trip.net());
      const auto moment = [](const TripMoment& at) { return money(at.result) + ", " + minute_of(iso_time(at.at)); };
      row({escaped(trip.key.strategy), escaped(trip.key.symbol), minute_of(iso_time(trip.opened_at)),
           minute_of(iso_time(trip.closed_at)), (trip.bought ? "" : "-") + trip.quantity.text(), toned(net, grouped(net, 2)),
           moment(trip.best), moment(trip.worst)});
    }
    html_ += "</tbody></table></div><p class=\"note\">All round trips are listed in round_trips.csv. "
             "MFE and MAE are the maximum favourable and adverse excursions, before fees.</p></section>";
  }

  void tails() {
    if (!summary_.no_statistics.empty()) return;
    table("Daily return distribution",
          {"Worst day", "VaR (95 %)", "Expected shortfall (95 %)", "Best day", "Skewness", "Excess kurtosis"});
    row({percent(figure("worst_day")), percent(figure("value_at_risk_95")), percent(figure("expected_shortfall_95")),
         percent(figure("best_day")), plain(figure("skewness")), plain(figure("excess_kurtosis"))});
    end_table();
  }

  void books() {
    table("Strategies", {"Strategy", "Product", "Fills", "Trades", "Win rate", "Gross P&amp;L", "Fees", "Net P&amp;L",
                         "Unrealized P&amp;L", "Position"});
    for (const auto& [key, book] : record_.books()) {
      const Rollup& total = book.total;
      const Money open = notional(run_.mark(ProductId(key.second)), total.position.value, total.multiplier) - total.cost.value;
      const double net = number_of(total.net().value);
      row({escaped(key.first), escaped(key.second), std::to_string(total.trades), std::to_string(book.meter.trades),
           percent(figure_named(figures_of(book.meter), "trade_win_rate")), money(total.realized.value),
           money(total.fees.value), toned(net, grouped(net, 2)), money(open), total.position.value.text()});
    }
    end_table();
  }

  void investors() {
    table("Investors", {"Investor", "Deposited", "Equity", "Net P&amp;L", "Return", "Fees", "Positions"});
    for (const auto& [name, investor] : record_.investors()) {
      const double worth = number_of(record_.worth(investor, mark())), paid = number_of(investor.deposit);
      std::string positions;
      for (const auto& [product, quantity] : investor.position)
        if (quantity != Quantity{})
          positions += (positions.empty() ? "" : ", ") + quantity.text() + ' ' + escaped(std::string(product.text()));
      row({escaped(std::string(name.text())), grouped(paid, 2), grouped(worth, 2),
           toned(worth - paid, grouped(worth - paid, 2)), percent(worth / paid - 1), money(investor.fees),
           positions.empty() ? "flat" : positions});
    }
    end_table();
  }

  void statistics() {
    html_ += "<section><h2>Statistics</h2><div class=\"stats\">";
    for (const Figure& one : summary_.figures)
      html_ += "<div><span title=\"" + one.name + "\">" + escaped(statistic_label(one.name)) + "</span><span>" +
               escaped(statistic_text(one, summary_.currency)) + "</span></div>";
    html_ += "</div></section>";
    if (!summary_.no_statistics.empty())
      html_ += "<p class=\"note\">No equity statistics: " + escaped(summary_.no_statistics) + ".</p>";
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

  void stops() {
    if (summary_.stops.empty()) return;
    table("Trading halts", {"From", "Until", "Rule", "Reason"});
    for (const TradingStop& stop : summary_.stops)
      row({minute_of(iso_time(stop.at)), stop.until ? minute_of(iso_time(*stop.until)) : "end of run",
           escaped(std::string(stop.rule.text())), escaped(stop.reason)});
    end_table();
  }

  void no_contracts() {
    if (summary_.no_contracts.empty()) return;
    table("Failed contract lookups", {"Underlying", "Rule", "Count", "Last", "Reason"});
    for (const NoContract& none : summary_.no_contracts)
      row({escaped(std::string(none.underlying.text())), escaped(std::string(none.rule.text())), std::to_string(none.times),
           minute_of(iso_time(none.at)), escaped(none.reason)});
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

  void denials() {
    if (summary_.denials.empty()) return;
    table("Denials", {"Rule", "Count", "First", "Last", "Last reason"});
    for (const DenialsOfRule& denied : summary_.denials)
      row({escaped(std::string(denied.rule.text())), grouped(static_cast<double>(denied.count), 0),
           minute_of(iso_time(denied.first)), minute_of(iso_time(denied.last)), escaped(denied.reason)});
    end_table();
  }

  void inputs() {
    table("Inputs", {"Input", "Name", "SHA-256"});
    for (const Input& input : inputs_) row({input.what, escaped(input.name), "<code>" + input.sha256 + "</code>"});
    end_table();
    const VenueConfigured& venue = config_.profile.venue;
    table("Configuration", {"Key", "Value"});
    row({"seed", std::to_string(config_.seed)});
    row({"fill model", boost::describe::enum_to_string(venue.fills, "")});
    row({"latency", std::to_string(venue.latency_ms) + " ms"});
    row({"half spread, slippage", std::to_string(venue.half_spread_ticks) + " + " + std::to_string(venue.slippage_ticks) +
                                      " ticks, " + percent(static_cast<double>(venue.slippage.units()) / 1e9)});
    row({"participation",
         venue.participation == Ratio{} ? "unlimited" : percent(static_cast<double>(venue.participation.units()) / 1e9)});
    row({"taker, maker fee", percent(static_cast<double>(venue.taker_fee.units()) / 1e9) + ", " +
                                 percent(static_cast<double>(venue.maker_fee.units()) / 1e9)});
    for (const auto& [what, how] : models_text(config_)) row({what, escaped(how)});
    for (const StrategyChoice& choice : config_.strategies) {
      std::string said;
      for (const StrategyBinding& binding : choice.bind)
        said += binding.role + " = " + std::string(binding.product.text()) + "; ";
      for (const StrategyParameter& parameter : choice.program->definition.parameters)
        said += parameter.name + " = " + parameter.value.text() + "; ";
      row({"strategy " + escaped(std::string(choice.source().text())), escaped(said)});
    }
    for (const AddSubscription& add : config_.subscriptions)
      row({"subscription " + escaped(std::string(add.subscription.text())),
           escaped(std::string(add.investor.text()) + " follows " + std::string(add.source.text()) + " in " +
                   std::string(add.product.text()) + " with " + money(add.capital) + ", risk fraction " +
                   add.terms.risk_fraction.text() + ", max leverage " + add.terms.leverage_max.text())});
    end_table();
  }

  void limits() {
    html_ +=
        "<footer><p>This is a historical simulation, not investment advice. It does not model the order book within a bar, "
        "market impact beyond the settings above, financing, dividends, borrow costs or outages. The results depend only on "
        "the inputs listed above.</p></footer>";
  }

  const Config& config_;
  const Summary& summary_;
  const std::vector<Input>& inputs_;
  const Run& run_;
  const Recorder& record_;
  std::string html_;
};

json::array curve_json(const Thinned& curve) {
  json::array points;
  for (const ThinPoint& point : curve.points())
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
                                     {"fees", investor.fees.text()}});
  for (const Input& input : inputs)
    sources.push_back(json::object{{"what", input.what}, {"name", input.name}, {"sha256", input.sha256}});
  for (std::size_t i = 0; i < config.bars.size(); ++i)
    if (is_shown(config, record, i))
      prices.push_back(
          json::object{{"product", config.bars[i].product.text()}, {"closes", curve_json(record.price_curves()[i])}});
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
  const json::object more{{"strategies", std::move(books)},
                          {"round_trips", std::move(trips)},
                          {"investors", std::move(investors)},
                          {"inputs", std::move(sources)},
                          {"equity", curve_json(record.equity_curve())},
                          {"prices", std::move(prices)}};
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
