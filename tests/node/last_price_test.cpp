// Tests that the tables value positions at the same mark as statements, risk checks and metrics.
#include "actors/rules/tables/account_tables.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

const ProductId spy("SPY");
constexpr Time at(std::int64_t s) { return {(1'704'205'800 + s) * ns_per_s}; }

// The last row of the open position after the message.
tables::UnrealizedPnlLatest valued(tables::AccountTables& tables, Message message) {
  Entry entry;
  entry.events.push_back({{}, 0, std::move(message)});
  tables::UnrealizedPnlLatest last;
  for (const tables::Change& change : tables.fold(entry))
    if (const auto* row = std::get_if<tables::UnrealizedPnlLatest>(&change.row)) last = *row;
  return last;
}

FillSplit bought(const char* execution, const char* price, std::int64_t s) {
  FillSplit split;
  split.batch.product = spy;
  split.execution = ExecutionId(execution);
  split.price = Price::parse(price);
  split.quantity = Quantity::whole(1);
  split.at = at(s);
  split.rows.push_back({{SubscriptionId("ada-spy"), 1}, {}, Quantity::whole(1), {}, {}, {}});
  return split;
}

}  // namespace

TEST_CASE("A fill's price sets the cost of a position, but does not replace its mark") {
  tables::AccountTables tables;
  SubscriptionUpdated ada;
  ada.subscription = SubscriptionId("ada-spy");
  ada.source = SignalSourceId("trend");
  ada.product = spy;
  valued(tables, ada);
  CHECK(valued(tables, bought("x-1", "90", 0)).currentPrice == Price::whole(90));  // there is no mark yet
  CHECK(valued(tables, MarkCaptured{spy, Price::whole(100), "bar", at(60), {}}).unrealizedPnl == Money::whole(10));

  const auto after_fill = valued(tables, bought("x-2", "60", 61));
  CHECK(after_fill.currentPrice == Price::whole(100));
  CHECK(after_fill.unrealizedPnl == Money::whole(50));
  CHECK(after_fill.ts == at(60));

  DriftResolved assignment;
  assignment.kind = DriftKind::position;
  assignment.resolution = DriftResolution::assigned;
  assignment.product = spy;
  assignment.quantity = Quantity::whole(1);
  assignment.subscription = SubscriptionId("ada-spy");
  assignment.price = Price::whole(200);
  assignment.at = at(62);
  CHECK(valued(tables, assignment).unrealizedPnl == Money::whole(-50));
}
