// Endpoints for equity charts and price charts.
#include <algorithm>

#include "app/gateway/api/action.hpp"
#include "app/gateway/charts/chart_rows.hpp"
#include "app/gateway/charts/charts.hpp"
#include "app/gateway/reads/target.hpp"
#include "node/views/investor_in_books.hpp"

namespace tally {
namespace {

constexpr std::size_t chart_candles_default = 200, chart_candles_max = 2'000;

// The investor and the products that the caller may chart. A forbidden name gets the same response as an unknown one.
struct ChartScope {
  std::optional<InvestorId> investor;  // the investor named in the URL path
  std::vector<ProductId> products;
  bool stale = false;  // the node or the leader is unreachable

  ProductId product(const std::string& name) const {
    for (const ProductId one : products)
      if (one.text() == name) return one;
    throw NotFound("product '" + name.substr(0, 64) + "' not found. The endpoint 'prices' lists the products that you can see");
  }
};

bool charts_everything(const RequestContext& context) { return rights_of(context.who.role).sees == Reach::all; }

ChartScope chart_scope(const RequestContext& context, Symbol account) {
  const auto name = context.named.given("investor");
  if (query_parameters(context.request.query).given("at")) throw BadRequest("a chart has no parameter 'at'. Use 'to'");
  ChartScope scope;
  scope.stale = context.mirrors.require_loaded(account) != Freshness::current;
  context.mirrors.with(account, {}, [&](AccountMirror& mirror) {
    if (name && may_see(context.who, {Role::investor, *name})) scope.investor = investor_in_books(mirror.books(), *name);
    if (charts_everything(context)) {
      for (const auto& [product, defined] : mirror.books().products) scope.products.push_back(product);
      return;
    }
    for (const InvestorStatement& one : mirror.statement().investors)
      for (const SubscriptionStatement& line : one.subscriptions)
        if ((may_see(context.who, {Role::investor, one.investor.text()}) ||
             may_see(context.who, {Role::provider, line.source.text()})) &&
            std::ranges::find(scope.products, line.product) == scope.products.end())
          scope.products.push_back(line.product);
  });
  if (name && !scope.investor)
    throw NotFound("investor '" + name->substr(0, 64) + "' not found. An investor exists from their first deposit on");
  return scope;
}

std::optional<Time> chart_time(const RequestContext& context, const std::string& name) {
  const auto text = context.named.given(name);
  try {
    return text ? std::optional(time_of_iso(*text)) : std::nullopt;
  } catch (const TimeError&) {
    throw BadRequest("the parameter '" + name + "' must be a time such as 2024-01-02T03:04:05Z");
  }
}

HttpAnswer equity_chart_response(RequestContext& context) {
  const Symbol account = account_from_path(context);
  const ChartScope scope = chart_scope(context, account);
  EquityQuery query{scope.investor, chart_time(context, "from"), chart_time(context, "to")};
  if (query.from && query.to && *query.from > *query.to) throw BadRequest("the parameter 'from' must not be later than 'to'");
  if (const auto benchmark = context.named.given("benchmark")) query.benchmark = scope.product(*benchmark);
  EquityChart chart = context.mirrors.charts().equity(account, query);
  chart.benchmarks = scope.products;
  chart.stale = chart.stale || scope.stale;
  return json_response(chart);
}

HttpAnswer candle_chart_response(RequestContext& context) {
  const Symbol account = account_from_path(context);
  const ChartScope scope = chart_scope(context, account);
  const CandleQuery query{scope.product(context.named.text("product")), context.named.text("timeframe"),
                          context.named.text("strategy"), chart_time(context, "to"),
                          context.named.number("candles", chart_candles_default, chart_candles_max)};
  if (!query.strategy.empty() && !charts_everything(context))
    throw Forbidden("only operators and auditors can see a strategy's indicators. Remove the parameter 'strategy'");
  CandleChart chart = context.mirrors.charts().candles(account, query);
  chart.stale = chart.stale || scope.stale;
  return json_response(chart);
}

}  // namespace

std::vector<Action> chart_actions() {
  using api::type_of;
  const std::string account = "/v1/accounts/{account}";
  const std::vector<Parameter> range = {{"from", "Start of the range, and the base of the returns (default: the first deposit)"},
                                        {"to", "End of the range (default: now)"},
                                        {"benchmark", "A product whose price return is added to each point"}};
  const std::vector<Parameter> candles = {
      {"timeframe", "Such as 5m, 4h or 1d (default: the strategy's anchor, or else the bars as recorded)"},
      {"to", "Only candles that closed by this time (default: now)"},
      {"candles", "The number of candles, at most 2000 (default: 200)"},
      {"strategy", "Adds this strategy's indicators (operators and auditors)"}};
  return {
      {"GET", account + "/charts/equity", "The account's equity, net deposits and time-weighted return over time",
       Access::operators_and_auditors, nullptr, type_of<EquityChart>(), equity_chart_response, range},
      {"GET", account + "/investors/{investor}/charts/equity",
       "An investor's equity, net deposits and time-weighted return over time (investors: their own)", Access::any_user, nullptr,
       type_of<EquityChart>(), equity_chart_response, range},
      {"GET", account + "/charts/prices/{product}", "A product's candles (investors and providers: of their own products)",
       Access::any_user, nullptr, type_of<CandleChart>(), candle_chart_response, candles},
  };
}

}  // namespace tally
