"""Protective stops in backtests, and the reasons of exits."""

from backtests import BacktestTest, weekdays
from support import main

DAYS = weekdays(10)
STOP = "protection: {by: maria, stops: {s: 1}}\n"
STILL = (100, 100, 100, 100)


class ProtectiveStops(BacktestTest):
    def trade(self, bars, side="long", more=STOP):
        """The signal is at the first close of 100, so the level is 95. A short gets the mirrored bars."""
        if side == "short":
            bars = [(200 - first, 200 - low, 200 - high, 200 - close) for first, high, low, close in bars]
        self.write("x.csv", "Date,Open,High,Low,Close,Volume\n" +
                   "".join(f"{day},{','.join(map(str, bar))},1000\n" for day, bar in zip(DAYS, [STILL, *bars, STILL, STILL])))
        self.strategy(f"{side}: close > 0, stop_loss_ratio: 0.05")
        self.configure(more)
        self.backtest()
        return self.exits()

    def exits(self):
        return [(DAYS.index(row["ts_utc"][:10]), float(row["price"]), row["exit_reason"]) for row in self.rows("trades.csv")[1:]]

    def test_a_stop_fills_at_its_level_or_at_the_open_after_a_gap(self):
        for name, bars, day, price in [("touched", [STILL, (100, 101, 95, 99)], 2, 95),
                                       ("gap", [STILL, (90, 99, 88, 98)], 2, 90),
                                       ("in the entry's bar", [(99, 100, 91, 92)], 1, 95),
                                       ("entered beyond it", [(93, 99, 92, 98)], 1, 93)]:
            for side in ("long", "short"):
                with self.subTest(name, side=side):
                    self.assertEqual(self.trade(bars, side), [(day, price if side == "long" else 200 - price, "stop")])
                    self.assertEqual([row["exit_reason"] for row in self.rows("round_trips.csv")], ["stop"])

    def test_no_stop_order_is_placed_unless_a_protective_stop_is_configured(self):
        self.assertEqual(self.trade([STILL, (90, 99, 88, 90)], more=""), [])

    def test_cancelling_the_stop_order_does_not_delay_an_exit_signal(self):
        self.prices("x.csv", [100, 101, 110, 111, 112])
        self.strategy("long: close < 105, exit: close > 105, stop_loss_ratio: 0.05")
        self.configure(STOP)
        self.backtest()
        self.assertEqual(self.exits(), [(3, 111, "signal")])
        self.assertEqual(self.rows("trades.csv")[0]["exit_reason"], "")

    def test_a_stock_split_adjusts_the_stop_price(self):
        self.prices("x.csv", [100, 100, 100, 50, 48, 47, 47], "Stock Splits", [0, 0, 0, 2, 0, 0, 0])
        self.strategy("long: close > 0, stop_loss_ratio: 0.05")
        self.configure(STOP)
        self.assertEqual(self.backtest()["equity"], 9400)
        self.assertEqual(self.exits(), [(5, 47, "stop")])


if __name__ == "__main__":
    main()
