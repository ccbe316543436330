// The names under which release 840a019 installed the fast path's types. New code does not use them.
#pragma once

namespace tally::backtest {
namespace fast_path {

using Way = class FastPath;
using Place = struct TradedProduct;
using Pen = class EntryWriter;
using Speech = class IntentRows;
using Words = class EntryBuilder;
using Taken = struct BufferedInput;
using Found = struct PriceAtDeadline;
using Untold = struct SkippedCounts;
using Wished = struct SizedIntent;
using SignalSaid = struct SignalValues;
using FillSaid = struct FillValues;
using OrderSaid = struct OrderValues;
using BarSaid = struct BarValues;
using DeadlineSaid = struct DeadlineValues;

}  // namespace fast_path

namespace straight = fast_path;

}  // namespace tally::backtest
