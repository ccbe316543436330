// The health report's section on protective stops and margin close-out. A stop either rests at the broker as an order, or is
// monitored by the node.
#include "node/operations/protection_health.hpp"

#include <spdlog/spdlog.h>

#include "actors/netting_book/protection.hpp"
#include "actors/netting_book/stop_orders.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/codes.hpp"
#include "node/core/alert_causes.hpp"
#include "node/operations/cover_task.hpp"

namespace tally {
namespace {

constexpr std::int64_t missing_stop_order_grace_ns = 60 * ns_per_s;

StopHealth stop_health(PositionStop stop, const MarketView& market, Money unit) {
  if (const auto mark = market.mark(stop.product); mark && mark->at > stop.priced_at) stop.set_price(mark->price);
  return {std::string(stop.subscription.text()),
          std::string(stop.product.text()),
          stop.quantity.text(),
          stop.level ? stop.level->text() : "",
          stop.distance ? stop.distance->text() : "",
          stop.loss ? (-whole_units(-*stop.loss, unit).whole).text() : "",
          stop.resting.text(),
          stop.watched.text(),
          stop.note};
}

void add_margin_health(const ProtectionView& protection, HostedHealth& health) {
  std::size_t tasks = 0;
  for (const MarginRow& row : protection.margins) {
    const std::string name(row.investor.text());
    if (row.status == MarginStatus::awaits_price) health.problems.push_back(problem_of(Code::CLOSE_OUT_WAITING, row.text, name));
    if (row.status != MarginStatus::low || ++tasks > rows_per_code_max) continue;
    const bool is_on = protection.instructions.close_out.enabled;
    health.tasks.push_back(problem_of(Code::EQUITY_LOW, is_on ? Severity::warning : Severity::info, row.text, name,
                                      is_on
                                          ? "Ask the investor for a deposit, or reduce their positions."
                                          : phrase("To close such positions in time, {}.", suggest(ActionKind::SET_CLOSE_OUT))));
  }
}

void add_exits_needing_node(const AccountCondition& condition, const MarketView& market, Time now, HostedHealth& health) {
  for (const auto& [product, reason] : condition.exits_needing_node) {
    const std::vector<MarketClosure> closures = market.closures(product);
    if (closures.empty() || !is_closed(closures.back(), now)) continue;
    health.problems.push_back(problem_of(
        Code::EXIT_NEEDS_NODE, fmt::format("An exit in {} needs a running node at the next open: {}.", product.text(), reason),
        std::string(product.text())));
  }
}

// Lists the refused stops that are not expected to rest, such as distant ones, so that their alerts are not shown as ended.
void add_refused_stops(const StopBook& book, AccountCondition& condition) {
  for (const SourceStop& stop : book.stops) {
    const StopOrder* order = netting::open_stop_order(book, stop.source);
    if (stop.refused && !stop.unrested_since && !(order && order->rests()))
      condition.alert_causes.push_back({std::string(text_of(Code::STOP_REFUSED)), netting::stop_subject(book, stop.source)});
  }
}

}  // namespace

void add_protection(ShardReading& reading, Symbol account, const MarketView& market, AccountCondition& condition) {
  const TreasuryState& treasury = reading.state<Treasury>(account);
  const std::vector<MarkCaptured> marks = market.marks();
  if (const auto task = cover_task(reading, account))
    condition.tasks.push_back(problem_of(Code::SHORTFALL_UNCOVERED, task->text, "", task->remedy));
  ProtectionView& protection = condition.protection;
  condition.minimum_unit = treasury.minimum_unit;
  protection.instructions = treasury.instructions.in_force;
  protection.margins = margin_rows(reading, account, marks);
  if (protection.instructions.close_out.enabled)
    for (const MarginRow& row : protection.margins)
      for (const auto& [product, position] : treasury.accounts[treasury.account_index.at(row.investor)].positions)
        condition.guarded.insert(product);
  std::erase_if(protection.margins, [](const MarginRow& row) { return row.status == MarginStatus::sufficient; });
  reading.for_each<NettingBook>([&](Symbol product, const NettingBook::State& book) {
    if (const char* reason = why_exit_needs_node(book)) condition.exits_needing_node.emplace(ProductId(product), reason);
    if (book.protection) add_refused_stops(*book.protection, condition);
  });
  if (protection.instructions.stops.empty()) return;
  protection.positions = position_stops(reading, account, marks);
  for (const PositionStop& row : protection.positions) {
    const bool is_watched = row.watched != Quantity{} && row.watched >= treasury.markets.at(row.product).terms.lot;
    const bool is_crossed = row.distance && *row.distance <= Ratio{};  // and the resting stop has not filled
    if (is_watched || is_crossed) condition.guarded.insert(row.product);
  }
  std::ranges::stable_sort(protection.positions, {}, [&](const PositionStop& row) {
    return std::tuple(!row.unrested_since, protection.instructions.stop_of(row.source) == nullptr, row.distance);
  });
}

std::vector<ProductId> protected_products(const AccountCondition& condition) {
  std::set<ProductId> products = condition.guarded;
  for (const PositionStop& row : condition.protection.positions)
    if (row.level) products.insert(row.product);
  return {products.begin(), products.end()};
}

void add_protection_health(const AccountCondition& condition, const MarketView& market, Time now,
                           const std::function<std::int64_t(ProductId, Time)>& open_ns, HostedHealth& health) {
  const ProtectionView& protection = condition.protection;
  health.instructions = instruction_sentences(protection.instructions);
  add_margin_health(protection, health);
  add_exits_needing_node(condition, market, now, health);
  std::set<std::string> missing_stop_orders;
  for (const PositionStop& row : protection.positions) {
    if (health.stops.size() < stops_listed_max)
      health.stops.push_back(stop_health(row, market, condition.minimum_unit));
    else
      ++health.more_stops;
    if (!row.unrested_since) continue;  // set while the stop order is missing at the broker
    const std::string subject = fmt::format("{} {}", row.source.text(), row.product.text());
    if (!missing_stop_orders.insert(subject).second) continue;
    if (missing_stop_orders.size() <= rows_per_code_max)
      health.alert_causes.push_back({std::string(text_of(Code::STOP_REFUSED)), subject});
    if (open_ns(row.product, *row.unrested_since) < missing_stop_order_grace_ns) continue;
    health.problems.push_back(problem_of(
        Code::STOP_NOT_RESTING,
        fmt::format("The protective stop of {} in {} does not rest at the broker, so it works only while a node runs{}{}.",
                    row.source.text(), row.product.text(), row.note.empty() ? "" : ": ", row.note),
        subject));
  }
}

}  // namespace tally
