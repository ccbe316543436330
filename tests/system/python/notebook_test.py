"""backtest() and sweep() with the objects of a notebook: no look-ahead, the same inputs, and each warning once."""

import io
import itertools
import random
import subprocess
import sys
from unittest import mock

import numpy
import pandas

from support import TALLY, ProgramTest, main
import tallystick

ZONES = ("Europe/Berlin", "Europe/London", "America/New_York", "Asia/Tokyo", "Asia/Kolkata", "Pacific/Auckland")
ABOVE_AVERAGE = f"""import sys
from tallystick import flat, long
assert sys.executable == {sys.executable!r}
def decide(bars, parameters, state):
    days = parameters["days"]
    return {{r: long() if bars[r].close[-1] > sum(bars[r].close[-days:]) / days else flat() for r in bars.roles}}
"""


def prices(index, seed=1):
    """Each bar has its own open, so a fill's price identifies its bar."""
    draws = random.Random(seed)
    opens = 1000 + numpy.arange(len(index))
    closes = opens + [draws.choice((-5.25, 5.25)) for _ in index]
    return pandas.DataFrame({"Open": opens, "High": opens + 9, "Low": opens - 9, "Close": closes, "Volume": 10**7}, index=index)


def resampled(bars, rule, **labels):
    return bars.resample(rule, **labels).agg(dict(Open="first", High="max", Low="min", Close="last", Volume="sum")).dropna()


def days(count=40, zone=None):
    return pandas.bdate_range("2024-03-04", periods=count, tz=zone, name="Date")


def filled_rows(bars, signals, **keywords):
    return [round(price) - 1000 for price in tallystick.backtest(bars=bars, signals=signals, **keywords).trades.price]


def rows_after_changes(signals):
    values = [False, *signals]
    return [row for row in range(1, len(signals)) if values[row] != values[row - 1]]


def changes_of(signals):
    return signals[signals != signals.shift()].to_frame("direction")


class Notebook(ProgramTest):
    def setUp(self):
        super().setUp()
        self.printed = self.enterContext(mock.patch("sys.stderr", io.StringIO()))

    def filled_rows_of_file(self, bars, signals):
        file = self.write("signals.csv", signals.astype(int).rename("direction").to_csv(index_label="time"))
        return filled_rows(bars, file, options={"signal_stamp": "open"})

    def test_later_prices_never_change_an_earlier_fill_in_any_zone_or_timeframe(self):
        for seed, (zone, step) in enumerate((zone, step) for zone in ZONES for step in ("B", "D", "W-MON", "MS", "60min")):
            draws = random.Random(seed)
            index = pandas.date_range("2021-03-01", periods=40, freq=step, tz=zone).tz_convert(draws.choice((zone, "UTC", None)))
            bars, cut = prices(index, seed), draws.randrange(10, 30)
            changed = bars.assign(Close=bars.Close.where(bars.Open < 1000 + cut, 2 * bars.Open - bars.Close))
            with self.subTest(seed=seed, zone=zone, step=step):
                first, second = (filled_rows(one, one.Close > one.Open) for one in (bars, changed))
                self.assertEqual(first, rows_after_changes(bars.Close > bars.Open))
                self.assertEqual([row for row in first if row <= cut], [row for row in second if row <= cut])
                if step == "60min":
                    self.assertEqual(filled_rows(bars, (bars.Close > bars.Open).to_frame("direction")), first)

    def test_later_prices_never_change_an_earlier_fill_of_sparse_or_resampled_signals(self):
        for seed, (rule, hours) in enumerate(itertools.product(("60min", "240min", "D", "3D", "W-FRI"), (7, 24))):
            draws = random.Random(seed)
            count = 24 * (100 if rule in ("3D", "W-FRI") else 18)
            index = pandas.date_range("2021-03-01", periods=count, freq="60min", tz=draws.choice(("UTC", *ZONES)))
            bars = prices(index[(index.hour - 9) % 24 < hours], seed)

            def fills(table, name, form, is_sparse):
                table = table.rename_axis(name)
                risen = (table.Close - table.Open).resample(rule).last().dropna().head(60) > 0
                risen = risen[risen != risen.shift()] if is_sparse else risen
                if form == "column":
                    return filled_rows(table, risen.reset_index(name="direction"))
                if form == "file":
                    return self.filled_rows_of_file(table, risen)
                return filled_rows({"X": table}, risen.to_frame(form) if form else risen)
            for form in None, "X", "direction", "column", "file":
                names = ("Datetime", "timestamp", "time") if form == "column" else ("ts_utc", "ts_utc", None)
                case = draws.choice(names), form, draws.random() < 0.7 or form in ("column", "file")
                with self.subTest(seed=seed, rule=rule, hours=hours, case=case):
                    if rule in ("240min", "3D"):
                        self.assertRaisesRegex(tallystick.BacktestError, r"shift\(1\)", fills, bars, *case)
                        continue
                    first = fills(bars, *case)
                    cut = draws.choice(first)
                    changed = bars.assign(Close=bars.Close.where(bars.Open < 1000 + cut, 2 * bars.Open - bars.Close))
                    self.assertEqual([row for row in fills(changed, *case) if row <= cut], [row for row in first if row <= cut])

    def test_signals_more_frequent_than_the_bars_fill_without_look_ahead_or_are_refused(self):
        left, right = {"label": "left", "closed": "left"}, {"label": "right"}
        accepted = [("B", "W-FRI", {}), ("B", "W-MON", left), ("B", "M", {}), ("D", "MS", {}),
                    ("60min", "240min", {}), ("60min", "W-MON", left)]
        refused = [*(("B", rule, {}) for rule in ("W", "W-MON", "W-THU", "2W", "4W", "SM", "2M", "Q")), ("D", "W-FRI", {}),
                   ("B", "MS", right), ("60min", "240min", right), ("60min", "D", right)]
        for seed, (step, rule, labels) in enumerate(accepted + refused):
            zone = random.Random(seed).choice((None, "UTC", *ZONES))
            count = 1000 if (step, rule) == ("60min", "W-MON") else 200
            fine = prices(pandas.date_range("2021-03-01", periods=count, freq=step, tz=zone), seed)
            bars, risen = resampled(fine, rule, **labels), fine.Close > fine.Open
            last = risen.resample(rule, **labels).last()
            expected = list(bars.Open.iloc[rows_after_changes(last)] - 1000)
            with self.subTest(seed=seed, zone=zone, step=step, rule=rule, labels=labels):
                if rule not in ("2W", "4W", "SM"):  # no backtest has such a timeframe
                    self.assertEqual(filled_rows(bars, last), expected)
                file = self.write("signals.csv", risen.astype(int).rename("direction").to_csv(index_label="time"))
                if seed < len(accepted):
                    self.assertEqual(filled_rows(bars, risen), expected)
                    self.assertEqual(filled_rows(bars, file, options={"signal_stamp": "open"}), expected)
                    continue
                for signals, options in (risen, {}), (risen.iloc[30:], {}), (file, {"signal_stamp": "open"}):
                    with self.assertRaisesRegex(tallystick.BacktestError, "ends of the bars"):
                        filled_rows(bars, signals, options=options)

    def test_a_log_of_events_between_bars_keeps_its_times_and_every_event(self):
        def rows(bars, *times, **options):
            log = "time,direction\n" + "".join(f"{time},{1 - i % 2}\n" for i, time in enumerate(times))
            return filled_rows(bars, self.write("signals.csv", log.replace("time", "ts_utc" if "T" in log else "date")),
                               options=options)
        weeks = prices(pandas.date_range("2024-01-07", periods=20, freq="7D"))
        dates = "2024-01-10", "2024-02-02", "2024-02-05"
        with self.assertRaisesRegex(tallystick.BacktestError, "ends of the bars"):
            rows(weeks, *dates)
        self.assertEqual(rows(weeks, *dates, signal_stamp="end"), [1, 4, 5])
        every_day = prices(pandas.date_range("2024-01-01", periods=30))
        times = "2024-01-05T03:10:00+09:00", "2024-01-09T11:12:00Z", "2024-01-09T15:13:00Z", "2024-01-20T16:14:00Z"
        fills = rows(every_day, *times)
        self.assertEqual((fills[0], len(fills)), (4, 4))

    def test_weeks_that_start_on_sunday_can_be_confirmed(self):
        fine = prices(days())
        bars = resampled(fine, "W", label="left")
        self.assertEqual(filled_rows(bars, fine.Open > 1006, options={"signal_stamp": "end"}), [10])
        self.assertIn("ends of the bars", self.printed.getvalue())

    def test_hourly_signals_on_daily_bars_fill_at_the_next_open_in_every_zone(self):
        for seed, zone in enumerate(("UTC", *ZONES)):
            fine = prices(pandas.date_range(("2021-03-10", "2021-10-20")[seed % 2], periods=500, freq="60min", tz=zone), seed)
            bars, risen = resampled(fine, "D"), fine.Close > fine.Open
            expected = list(bars.Open.iloc[rows_after_changes(risen.resample("D").last())] - 1000)
            for form, (table, signals) in enumerate(((bars, risen), (bars, changes_of(risen).direction),
                                                     (bars.tz_convert("UTC"), risen.tz_convert("UTC")))):
                with self.subTest(seed=seed, zone=zone, form=form):
                    self.assertEqual(filled_rows(table, signals), expected)

    def filled_rows_of_column(self, bars, signals, is_saved, **keywords):
        table = signals.reset_index()
        return filled_rows(bars, self.write("signals.csv", table.to_csv()) if is_saved else table, **keywords)

    def test_later_prices_never_change_an_earlier_fill_of_a_column_from_the_bars_index(self):
        markets = ("60min", 7), ("60min", 24), ("B", 24), ("D", 24)
        for seed, ((step, hours), name, is_saved) in enumerate(itertools.product(markets, ("ts_utc", None), (False, True))):
            index = pandas.date_range("2021-03-01", periods=1000 // hours, freq=step, tz="UTC", name=name)
            bars = prices(index[(index.hour - 9) % 24 < hours], seed)
            cut = random.Random(seed).choice(list(bars.Open))
            changed = bars.assign(Close=bars.Close.where(bars.Open < cut, 2 * bars.Open - bars.Close))
            for table in bars, changed:
                with self.subTest(seed=seed, step=step, hours=hours, name=name, is_saved=is_saved):
                    risen = table.Close > table.Open
                    options = {"signal_stamp": "open"} if name else {}
                    self.assertEqual(self.filled_rows_of_column(table, changes_of(risen), is_saved, options=options),
                                     list(table.Open.iloc[rows_after_changes(risen)] - 1000))

    def test_a_signal_in_ts_utc_at_the_start_of_a_session_fills_at_that_open_once_confirmed(self):
        bars = prices(pandas.date_range("2024-03-04", periods=96, freq="60min", name="ts_utc")).between_time("09:00", "15:00")
        few = pandas.DataFrame({"direction": [1, 0, 1]}, index=bars.index[[1, 7, 10]])
        for is_saved in False, True:
            with self.assertRaisesRegex(tallystick.BacktestError, "signal_stamp"):
                self.filled_rows_of_column(bars, few, is_saved)
            self.assertEqual(self.filled_rows_of_column(bars, few, is_saved, options={"signal_stamp": "end"}), [10, 33, 36])

    def test_ambiguous_timestamps_are_refused(self):
        for seed, (step, rule) in enumerate((("60min", "60min"), ("60min", "240min"), ("1D", "1D"), ("1D", "3D"))):
            bars = prices(pandas.date_range("2021-03-01", periods=320, freq=step, tz="UTC", name="ts_utc"), seed)
            risen = bars.Close.resample(rule).last() > bars.Open.resample(rule).first()
            for is_saved, signals in (False, changes_of(risen).iloc[1:]), (True, changes_of(~risen).assign(product="main")):
                with self.subTest(seed=seed, step=step, rule=rule, is_saved=is_saved):
                    with self.assertRaisesRegex(tallystick.BacktestError, "signal_stamp"):
                        self.filled_rows_of_column(bars, signals, is_saved)

    def test_sparse_signals_are_refused_if_they_label_longer_periods_but_accepted_if_they_label_bars(self):
        bars = prices(pandas.date_range("2021-01-04", periods=24 * 360, freq="60min", tz="UTC"))
        local = bars.index.tz_convert("America/New_York")
        for seed, (hours, count) in enumerate(itertools.product((1, 4, 24), (13, 60))):
            rows = sorted(random.Random(seed).sample(list(numpy.flatnonzero(local.hour % hours == 0)), count))
            signals = pandas.Series(numpy.arange(count) % 2 == 0, bars.index[rows])
            with self.subTest(seed=seed, hours=hours, count=count):
                if hours == 1:
                    self.assertEqual(self.filled_rows_of_file(bars, signals), [row + 1 for row in rows])
                else:
                    self.assertRaisesRegex(tallystick.BacktestError, "starts of", self.filled_rows_of_file, bars, signals)

    def test_signals_at_the_last_bar_of_each_session_act_at_the_next_open(self):
        bars = prices(pandas.date_range("2024-03-04", periods=240, freq="60min")).between_time("09:00", "15:00")
        risen = (bars.Close > bars.Open).at_time("15:00")
        self.assertEqual(filled_rows(bars, risen), [24 * day + 9 for day in rows_after_changes(risen)])

    def test_sparse_signals_act_after_their_bars_and_event_signals_act_at_their_own_times(self):
        bars = prices(pandas.date_range("2024-03-04", periods=96, freq="60min", name="ts_utc")).between_time("09:00", "15:00")
        few = pandas.DataFrame({"direction": [1, 0, 1]}, index=bars.index[[1, 6, 10]])
        split = bars.assign(Date=bars.index.date, Time=bars.index.time).reset_index(drop=True)[["Date", "Time", *bars]]
        rows = split.loc[[1, 6, 10], ["Date", "Time"]].assign(direction=[1, 0, 1])
        news = few.set_axis(pandas.to_datetime(["2024-03-04 10:17", "2024-03-04 22:00", "2024-03-05 13:00"]))
        closes = few.shift(freq="60min")
        for table, signals in ((bars, few), (bars, few.rename_axis(None)), (split, few.rename_axis("Datetime")), (split, rows),
                               (bars.rename_axis("time"), few.rename_axis("time").reset_index()),
                               (split, rows.reset_index(drop=True)),
                               (bars.tz_localize("America/New_York"), few),
                               (split.assign(Date=bars.index.strftime("%d.%m.%Y")), few.rename_axis(None))):
            self.assertEqual(filled_rows(table, signals), [11, 33, 37])
        for signals, rows in ((closes, [11, 33, 37]), (closes.reset_index(), [11, 33, 37]), (news, [11, 33, 37]),
                              (few.reset_index(), [10, 15, 36])):
            with self.assertRaisesRegex(tallystick.BacktestError, "signal_stamp"):
                filled_rows(bars, signals)
            self.assertEqual(filled_rows(bars, signals, options={"signal_stamp": "end"}), rows)
        with self.assertRaisesRegex(tallystick.BacktestError, "no bar has the signal's timestamp 2024-03-04 15:00"):
            filled_rows(bars.drop(bars.index[5:7]), few)

    def test_messages_name_all_tickers_and_rows_but_no_temporary_file(self):
        bars = prices(days())
        tickers = {"A": bars.replace({"High": {1010: 5}}), "TYPO": bars * numpy.nan, "GONE": bars * numpy.nan}
        download = pandas.concat(tickers, axis=1, names=["Ticker", "Price"]).swaplevel(axis=1)
        with self.assertRaisesRegex(tallystick.BacktestError, r"(?s)'A'\]` row 2024-03-05: .*'TYPO'.*'GONE'") as single:
            tallystick.backtest("trend", download)
        with self.assertRaisesRegex(tallystick.BacktestError, r"(?s)'TYPO'.*'GONE'") as swept:
            tallystick.sweep("trend", download["Close"], {"fast": [5]})
        run = tallystick.backtest(bars=bars.iloc[::5], signals=bars.Close[::5] > 0).run
        self.assertNotIn(".csv", f"{single.exception} {swept.exception} {run['warnings']} {self.printed.getvalue()}")

    def test_a_mistyped_product_is_named(self):
        bars = prices(days())
        with self.assertRaisesRegex(tallystick.BacktestError, r"match no product: 'SPYY'\..*\(SPY\)"):
            filled_rows({"SPY": bars}, (bars.Close > 0).to_frame("SPYY"))

    def test_every_form_of_the_same_signals_gives_the_same_fills(self):
        local = prices(days(zone="Europe/Berlin"))
        bars = local.tz_convert("UTC")
        risen = bars.Close > bars.Open
        bars.to_csv(self.folder / "bars.csv")
        for table, signals in ((bars, risen), (bars, risen.to_numpy()), (bars, risen.to_frame("direction")),
                               (bars, risen[risen != risen.shift()]), (bars, risen.tz_localize(None)), (local, risen),
                               (self.folder / "bars.csv", risen), (local.tz_localize(None), risen.tz_convert("Europe/Berlin"))):
            self.assertEqual(filled_rows(table, signals), rows_after_changes(risen))

    def test_a_dataframe_indexed_like_intraday_bars_acts_after_each_bar(self):
        bars = prices(pandas.date_range("2024-03-04 09:00", periods=30, freq="5min", tz="America/New_York", name="Datetime"))
        risen = (bars.Close > bars.Open) & (bars.Open > 1005)
        frame, after = risen.to_frame("direction"), rows_after_changes(risen)
        changes = frame[risen != risen.shift(fill_value=False)].loc[:bars.index[-2]]
        bars.to_csv(self.folder / "bars.csv")
        for table, signals in ((bars, frame), (bars, frame.iloc[5:].rename_axis(None)), (bars, changes), (bars.iloc[3:], frame),
                               (bars.reset_index(), frame.reset_index()), (bars, frame.tz_localize(None)),
                               (self.folder / "bars.csv", frame.tz_convert("UTC")), (bars, bars.assign(signal=risen)),
                               ({"A": bars, "B": bars}, frame.assign(product="B").set_index("product", append=True))):
            self.assertEqual(filled_rows(table, signals), after)
        for name in "ts_utc", "time":
            explicit = changes.tz_convert("UTC").rename_axis(name).reset_index()
            with self.assertRaisesRegex(tallystick.BacktestError, "signal_stamp"):
                filled_rows(bars, explicit)
            self.assertEqual(filled_rows(bars, explicit, options={"signal_stamp": "end"}), [row - 1 for row in after])
        self.assertEqual(self.printed.getvalue().count("each acts after its bar"), 9)

    def test_a_frame_acts_after_the_bars_of_a_download_even_without_its_first_rows(self):
        for step in "1D", "60min":
            bars = prices(pandas.date_range("2024-03-04", periods=30, freq=step, tz="UTC", name="ts_utc"))
            risen = (bars.Close > bars.Open) & (bars.Open > 1005)
            frame, after = risen.to_frame("direction"), rows_after_changes(risen)
            for table, signals in ((bars, frame.iloc[5:]), (bars.iloc[3:], frame)):
                self.assertEqual(filled_rows(table, signals), after)
            self.assertEqual(filled_rows(bars, frame.shift(freq=step), options={"signal_stamp": "end"}), after)
        of_yfinance = pandas.concat({"SPY": bars.rename_axis("Datetime")}, axis=1, names=["Ticker", "Price"]).swaplevel(axis=1)
        of_ccxt = bars.set_axis([int(time.timestamp()) * 1000 for time in bars.index]).rename_axis("timestamp")
        for table in of_yfinance, of_ccxt:
            table.to_csv(self.folder / "bars.csv")
            self.assertEqual(filled_rows(self.folder / "bars.csv", frame.rename_axis("Datetime")), after)

    def test_an_ambiguous_index_is_refused_and_the_remedy_works(self):
        bars = prices(days(130))
        risen = bars.Close > bars.Open
        for rule, periods in ("MS", "months"), ("BMS", "months"), ("W-MON", "weeks"), ("10D", "periods of several bars"):
            with self.assertRaisesRegex(tallystick.BacktestError, rf"starts of {periods},.*shift\(1\)"):
                filled_rows(bars, risen.resample(rule).last())
        for signals in (risen.resample("W", label="left").last(), risen.resample("SMS").last(),
                        pandas.concat([risen.iloc[::5], risen.tail(1)])):
            with self.assertRaisesRegex(tallystick.BacktestError, "starts of"):
                filled_rows(bars, signals)
        monthly = risen.resample("MS").last()
        shifted = filled_rows(bars, monthly.shift(1).reindex(bars.index, method="ffill"))
        self.assertEqual([row + 1 for row in filled_rows(bars, monthly.to_period("M"))], shifted)
        self.assertTrue(shifted)
        self.assertEqual(filled_rows(bars, risen.resample("W").last()), filled_rows(bars, risen.resample("W-FRI").last()))
        with self.assertRaisesRegex(tallystick.BacktestError, "one day before their bars"):
            filled_rows(bars, risen.shift(-1, freq="D"))
        evenings = risen.tz_localize("Europe/Berlin").tz_convert("UTC")
        with self.assertRaisesRegex(ValueError, "only one of the bars and the signals has a time zone"):
            filled_rows(bars, evenings)
        with self.assertRaisesRegex(tallystick.BacktestError, "may mean that day or the next"):
            filled_rows(bars.tz_localize("UTC"), evenings.iloc[[3, 14]])

    def test_daily_signals_on_hourly_bars_act_after_their_day(self):
        bars = prices(pandas.date_range("2024-03-04", periods=150, freq="60min", tz="America/New_York"))
        self.assertEqual(filled_rows(bars, bars.Close.resample("D").last() > 0), [24])

    def test_yfinance_dataframes_and_close_only_prices_are_accepted_as_bars(self):
        tickers = {"SPY": prices(days()), "^GDAXI": prices(days(), 2).iloc[5:]}
        by_ticker = pandas.concat(tickers, axis=1, names=["Ticker", "Price"])
        download = by_ticker.swaplevel(axis=1)
        risen = download["Close"] > download["Open"]
        expected = filled_rows(tickers, {name: one.Close > one.Open for name, one in tickers.items()})
        self.assertGreater(len(expected), 20)
        for bars in download, by_ticker, download.reset_index():
            self.assertEqual(filled_rows(bars, risen), expected)
        one = by_ticker[["SPY"]].swaplevel(axis=1)
        self.assertEqual(filled_rows(one, one["Close"] > one["Open"]), rows_after_changes(risen.SPY))
        self.assertEqual(len(filled_rows(download["Close"], risen)), len(expected))
        self.assertEqual(len(filled_rows(download["Close"].SPY, risen.SPY)), len(rows_after_changes(risen.SPY)))
        both = tallystick.backtest(self.write("x.py", ABOVE_AVERAGE), download, lookback=3, parameters={"days": 3})
        self.assertEqual(both.trades.symbol.nunique(), 2)

    def test_a_sweep_takes_the_inputs_and_the_interpreter_of_a_backtest(self):
        bars, strategy = prices(days(zone="America/New_York")), self.write("x.py", ABOVE_AVERAGE)
        shared = {"lookback": 8, "options": {"from": bars.index[10], "until": numpy.datetime64("2024-04-20")}}
        with mock.patch.dict("os.environ", PATH=str(self.folder)):
            runs = tallystick.sweep(strategy, bars, {"days": numpy.array([8, 2, 3]), "flag": [True]}, **shared)
            single = tallystick.backtest(strategy, bars, parameters={"days": numpy.int64(3)}, **shared)
        self.assertEqual(list(runs.days), [2, 3, 8])
        self.assertEqual(runs.total_return[1], single.statistics["total_return"])
        self.assertEqual((single.run["first_bar_opened"][:10], single.run["last_bar_closed"][:10]), ("2024-03-18", "2024-04-20"))

    def test_a_constraint_filters_the_runs_of_a_sweep(self):
        arguments = "crossing", {"BTC-USD": "generate:300"}, {"fast": [10, 30], "slow": [20, 30, 50]}
        every = tallystick.sweep(*arguments)
        for constraint in "fast < slow", lambda p: p.fast < p["slow"]:
            runs = tallystick.sweep(*arguments, constraint=constraint)
            self.assertEqual(list(runs.final_equity), list(every.query("fast < slow").final_equity))
        for query in "slow > fast & slow > 20", "~(fast < slow) | slow == 50":
            self.assertEqual(list(tallystick.sweep(*arguments, constraint=query).final_equity),
                             list(every.query(query).final_equity))
        self.assertEqual(list(tallystick.sweep("trend", prices(days()), {"fast": [5, 250]}, constraint="fast < slow").fast), [5])
        for constraint, error in (("fsat < slow", "unknown parameter"), ("fast > 99", "no combination"),
                                  (lambda p: p.slow > p.fast & p.slow > 20, "Write `and`")):
            with self.assertRaisesRegex(ValueError, error):
                tallystick.sweep(*arguments, constraint=constraint)

    def test_the_benchmark_has_its_statistics_and_a_return_that_compares_with_holding(self):
        bars = prices(days(300))
        found = tallystick.backtest(bars=bars, signals=bars.Close > 0).statistics
        returns = bars.Close / bars.Close.shift(fill_value=1000) - 1
        periods = numpy.log1p(found["annual_return_compound"]) / numpy.log1p(found["total_return"]) * len(bars)
        self.assertAlmostEqual(found["buy_and_hold_sharpe"], returns.mean() / returns.std() * periods ** 0.5)
        self.assertAlmostEqual(found["buy_and_hold_max_drawdown"], (bars.Close / bars.Close.cummax() - 1).min())
        self.assertAlmostEqual(found["buy_and_hold_cagr"], (bars.Close.iloc[-1] / 1000) ** (periods / len(bars)) - 1)
        paying = bars.assign(Dividends=numpy.where(bars.Open % 20 == 19, 10, 0))
        found = tallystick.backtest(bars=paying, signals=bars.Close > 0, options={"adjusted": "none", "lot": "0.001"}).statistics
        self.assertAlmostEqual(found["buy_and_hold_return_cash_dividends"], (bars.Close.iloc[-1] + 150) / 1000 - 1)
        self.assertAlmostEqual(found["buy_and_hold_return_cash_dividends"], found["total_return"], delta=0.005)
        self.assertGreater(found["buy_and_hold_return"], found["total_return"] + 0.02)

    def test_each_warning_of_the_command_line_is_printed_once(self):
        bars = prices(pandas.date_range("2024-03-04", periods=90, freq="60min"))
        tallystick.backtest(bars=bars, signals=bars.Close > 0, options={"capital": 90})
        for text in "times read as UTC", "stays idle", "denied BELOW_MIN_LOT":
            self.assertEqual(self.printed.getvalue().count(text), 1, self.printed.getvalue())
        tallystick.sweep("crossing", bars, {"fast": [2, 3]}, options={"capital": 90})
        tallystick.sweep("crossing", bars.tz_localize("UTC"), {"fast": [2]}, options={"capital": 90, "lot": 0.001})
        for text in "times read as UTC", "stays idle":
            self.assertEqual(self.printed.getvalue().count(text), 2, self.printed.getvalue())
        bars.to_csv(self.folder / "bars.csv", index_label="time")
        both = subprocess.check_output([TALLY, "backtest", "--bars", "bars.csv", "--strategy", "crossing"], cwd=self.folder,
                                       stderr=subprocess.STDOUT, text=True)
        self.assertEqual(both.count("times read as UTC"), 1)


if __name__ == "__main__":
    main()
