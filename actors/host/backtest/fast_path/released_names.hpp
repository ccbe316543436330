// Compatibility aliases for the type names that release 840a019 published. Do not use them in new code.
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
