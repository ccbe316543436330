// Finds the waiting trades that have missed a session, and words their problem.
#include "node/operations/missed_sessions.hpp"

#include <fmt/chrono.h>

#include <ctime>

#include "actors/broker_session/broker_session.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "actors/subscription/resize.hpp"
#include "actors/treasury/treasury.hpp"
#include "market/calendar/local_time.hpp"
#include "node/operations/task_text.hpp"

namespace tally {
namespace {

// The broker can fill these without a node.
std::set<ProductId> products_with_orders_at_broker(const BrokerSessionState& session) {
  std::set<ProductId> products;
  for (const auto& [id, order] : session.open)
    if (order.batch.kind != BatchKind::stop && order.standing.status != OrderStatus::commanded)
      products.insert(order.batch.product);
  return products;
}

bool is_entry_halted(const RiskState& risk, SubscriptionId name, const Subscription::State& state) {
  const NettingBatchFormed entry{
      {state.product}, {}, {}, {}, 1, {{{name, 0}, state.investor, state.source, {}, Quantity::whole(1)}}};
  return !risk.halts.empty() || stopped_openings(risk, entry).has_value();
}

// None if no trade waits. The log knows when a withdrawal began.
std::optional<Time> start_of_wait(const Subscription::State& state, const TradeAttempt& attempt) {
  if (unwanted(state))
    return wishes::closable(state, held(state)) ? std::optional(std::max(attempt.exit_since, attempt.cancelled_at))
                                                : std::nullopt;
  if (state.withdrawal) return Time{};
  return is_resizing(state) ? std::optional(state.resize->at) : std::nullopt;
}

// Lots with a protective stop move only while the broker takes orders.
void add_missed_moves(const TreasuryState& treasury, const SessionLog& log, std::vector<TradeWithoutNode>& trades) {
  for (const auto& [number, rebalance] : treasury.plans.rebalances) {
    if (rebalance.next != InvestmentStep::move || rebalance.open_sales > 0) continue;
    for (const InvestorId investor : rebalance.investors)
      for (const SubscriptionId name : treasury.accounts[treasury.account_index.at(investor)].subscriptions)
        if (const SubscriptionBook& book = treasury.book_of(name);
            treasury.instructions.in_force.stop_of(book.source) &&
            treasury.accounts[book.investor].positions.contains(book.product) &&
            log.has_missed_session(book.product, log.waiting_since(name, rebalance.at)))
          trades.push_back({name, investor, book.product});
  }
}

std::string local_minute_text(Time at, const std::string& time_zone) {
  std::tm parts{};
  if (time_zone.empty()) {
    const std::time_t seconds = at.ns / ns_per_s;
    ::localtime_r(&seconds, &parts);
  } else {
    const std::time_t seconds = local_time_of(Zone(time_zone), at.ns) / ns_per_s;
    ::gmtime_r(&seconds, &parts);
  }
  return fmt::format("{:%Y-%m-%d at %H:%M} ({})", parts, time_zone.empty() ? parts.tm_zone : time_zone.c_str());
}

}  // namespace

std::vector<TradeWithoutNode> missed_trades(ShardReading& reading, Symbol account, const StatusFacts& facts) {
  const SessionLog& log = facts.sessions;
  std::vector<TradeWithoutNode> trades;
  if (log.closures.empty()) return trades;
  std::set<ProductId> drifted;  // the drift holds their exits, and is a problem of its own
  reading.for_each<NettingBook>([&](Symbol product, const NettingBook::State& book) {
    if (book.drift != Quantity{}) drifted.emplace(product);
  });
  const std::set<ProductId> at_broker = products_with_orders_at_broker(reading.state<BrokerSession>(account));
  const RiskState& risk = reading.state<RiskAuthority>(account);
  reading.for_each<Subscription>([&](Symbol key, const Subscription::State& state) {
    const SubscriptionId name(key);
    const std::optional<Time> began = start_of_wait(state, facts.attempts.of(name));
    if (!began || state.ended || (log.halted.contains(name) && !unwanted(state) && !state.withdrawal)) return;
    const bool converts = state.pair && state.conversion && state.conversion->number == state.intents;
    const ProductId product = converts ? state.pair->product : state.product;
    const bool buys = !unwanted(state) && !state.withdrawal && is_purchase(state.resize->kind);
    if (drifted.contains(product) || (at_broker.contains(product) && (wishes::works(state) || wishes::converting(state)))) return;
    if (log.has_missed_session(product, log.waiting_since(name, *began)) && !(buys && is_entry_halted(risk, name, state)))
      trades.push_back({name, state.investor, product, buys});
  });
  add_missed_moves(reading.state<Treasury>(account), log, trades);
  return trades;
}

HealthProblem missed_session_problem(const std::vector<TradeWithoutNode>& trades, const MarketView& market, Time now,
                                     const std::string& time_zone, const std::string& queue_setting) {
  std::vector<Phrase> names;
  std::optional<Time> next_open;
  for (const TradeWithoutNode& trade : trades) {
    names.push_back(phrase("{} of {} for {}", trade.buys ? "purchase" : "sale", trade.product, trade.investor));
    if (const auto closures = market.closures(trade.product); !closures.empty() && is_closed(closures.back(), now))
      next_open = std::min(next_open.value_or(closures.back().opens_at), closures.back().opens_at);
  }
  const Phrase text = phrase("The {} missed a whole session, because no node ran while the market was open.", first_names(names));
  if (!next_open) return problem_of(Code::SESSION_MISSED, text, "", "Keep the node running until the orders are filled.");
  std::string remedy = "Run the node during that session, or move it to a machine that is always on.";
  if (!queue_setting.empty())
    remedy += fmt::format(" With `{}: true` among the settings in the broker's file, the broker holds orders for the open.",
                          queue_setting);
  return problem_of(Code::SESSION_MISSED, text + " It opens next on " + local_minute_text(*next_open, time_zone) + ".", "",
                    remedy);
}

}  // namespace tally
