"""A real stock split and a price gap against a strategy's stop-loss, in a backtest."""

import csv
import gzip

from support import SHARED, ProgramTest, main


class Stops(ProgramTest):
    def round_trips(self, name, *arguments):
        self.tally("backtest", "--bars", "AAPL=bars.csv", *arguments, "--out", name)
        with open(self.folder / name / "round_trips.csv") as file:
            return list(csv.DictReader(file))

    def test_the_split_of_june_2014_triggers_no_trailing_stop(self):
        prices = SHARED / "data/bars_daily/equity/AAPL.csv.gz"
        if not prices.exists():
            self.skipTest("needs ../shared/data/bars_daily")
        with gzip.open(prices, "rt") as lines:
            self.write("bars.csv", "".join(line for line in lines if line.startswith(("date", "2014"))))
        self.write("facts.csv", "date,product,kind,new,old\n2014-06-09,AAPL,split,7,1\n")
        informed = self.round_trips("informed", "--strategy", "breakout", "--facts", "facts.csv")[0]
        unaware = self.round_trips("unaware", "--strategy", "breakout", "--adjusted", "none")[0]
        self.assertEqual([trip["closed_ts_utc"][:10] for trip in (informed, unaware)], ["2014-12-16", "2014-06-10"])

    def test_a_price_gap_causes_a_larger_loss_than_the_stop_distance(self):
        closes = {"02": 100, "03": 100, "04": 80, "05": 80}
        self.write("bars.csv", "date,open,high,low,close,volume\n"
                   + "".join(f"2024-01-{day}{f',{close}.00' * 4},1000000\n" for day, close in closes.items()))
        self.write("s.yaml", "strategy: s\nuniverse: [main]\ntimeframes: {anchor: 1d}\n"
                   "rules: {main: {long: close > 0, stop_loss_ratio: 0.02, exits: {stop: true}}}\n")
        trip, = self.round_trips("gap", "--strategy", "s.yaml")
        self.assertAlmostEqual(float(trip["realized_pnl_gross"]) / float(trip["max_qty"]), -20, delta=0.05)


if __name__ == "__main__":
    main()
