"""The benchmark of workload.py in zipline, as an ordinary event-driven strategy on minute bars.

It keeps the averages as two running sums instead of requesting 30 closes each minute, which is the fastest way in zipline.
"""
import sys
import tempfile
from typing import Any, Tuple

import pandas as pd  # type: ignore[import]
import zipline  # type: ignore[import]
from trading_calendars import get_calendar  # type: ignore[import]
from zipline.algorithm import TradingAlgorithm  # type: ignore[import]
from zipline.assets import AssetDBWriter, AssetFinder  # type: ignore[import]
from zipline.data.data_portal import DataPortal  # type: ignore[import]
from zipline.data.minute_bars import BcolzMinuteBarReader, BcolzMinuteBarWriter  # type: ignore[import]
from zipline.finance.commission import PerDollar  # type: ignore[import]
from zipline.finance.slippage import SlippageModel  # type: ignore[import]
from zipline.finance.trading import SimulationParameters  # type: ignore[import]

import workload

MINUTES_A_DAY = 1440


class NextOpen(SlippageModel):  # type: ignore[misc]
    """Fills an order completely at the next minute's open."""
    def process_order(self, data: Any, order: Any) -> Tuple[float, int]:
        return data.current(order.asset, "open"), order.amount


class Crossing:
    """The strategy: long while the fast average is above the slow one."""
    def initialize(self, context: Any) -> None:
        context.set_slippage(NextOpen())
        context.set_commission(PerDollar(workload.FEE))
        self.asset = context.sid(0)
        self.closes = [0.0] * workload.SLOW
        self.bar_count, self.fast, self.slow, self.previous_gap, self.held = 0, 0.0, 0.0, 0.0, 0

    def handle_data(self, context: Any, data: Any) -> None:
        close, at = data.current(self.asset, "close"), self.bar_count % workload.SLOW
        self.fast += close - self.closes[(self.bar_count - workload.FAST) % workload.SLOW]
        self.slow += close - self.closes[at]
        self.closes[at] = close
        self.bar_count += 1
        gap = self.fast * (workload.SLOW // workload.FAST) - self.slow
        if self.bar_count > workload.SLOW:
            if self.held == 0 and self.previous_gap <= 0 < gap:
                context.order(self.asset, 1)
                self.held = 1
            elif self.held == 1 and self.previous_gap >= 0 > gap:
                context.order(self.asset, -1)
                self.held = 0
        self.previous_gap = gap


def market(place: str, count: int) -> Tuple[Any, Any, Any]:
    """Writes the bars and their asset in zipline's formats. Returns the data portal, the calendar and the sessions."""
    bars = workload.bars(0, count)
    calendar = get_calendar("24/7")
    sessions = calendar.sessions_in_range(pd.Timestamp("2024-01-01", tz="UTC"), pd.Timestamp("2024-12-30", tz="UTC"))
    sessions = sessions[:count // MINUTES_A_DAY]
    frame = pd.DataFrame({"open": bars.open, "high": bars.high, "low": bars.low, "close": bars.close, "volume": bars.volume},
                         index=pd.DatetimeIndex(bars.at * 10 ** 9, tz="UTC"))
    BcolzMinuteBarWriter(place, calendar, sessions[0], sessions[-1], MINUTES_A_DAY, default_ohlc_ratio=1).write_sid(0, frame)
    assets = place + "/assets.sqlite"
    AssetDBWriter(assets).write(
        equities=pd.DataFrame({"symbol": ["W1"], "start_date": [sessions[0]], "end_date": [sessions[-1]], "exchange": ["X"]}),
        exchanges=pd.DataFrame({"exchange": ["X"], "country_code": ["US"]}))
    finder = AssetFinder(assets)
    reader = BcolzMinuteBarReader(place)
    portal = DataPortal(finder, calendar, sessions[0], equity_minute_reader=reader, last_available_session=sessions[-1])
    return portal, calendar, sessions


def main() -> None:
    count = int(sys.argv[2]) if len(sys.argv) > 2 else workload.YEAR_OF_MINUTES
    with tempfile.TemporaryDirectory() as place:
        portal, calendar, sessions = market(place, count)

        def work() -> workload.Totals:
            strategy = Crossing()
            algorithm = TradingAlgorithm(
                SimulationParameters(sessions[0], sessions[-1], calendar, capital_base=1e10, data_frequency="minute"), portal,
                initialize=strategy.initialize, handle_data=strategy.handle_data, trading_calendar=calendar,
                benchmark_returns=pd.Series(0.0, index=sessions))
            days = algorithm.run()
            trades = [trade for day in days.transactions for trade in day]
            fee = sum(order["commission"] for day in days.orders for order in day if order["filled"])
            gross = -sum(trade["price"] * trade["amount"] for trade in trades)   # flat at the end
            return workload.Totals(len(trades), gross * workload.TICK, fee * workload.TICK)

        rounds = int(sys.argv[1]) if len(sys.argv) > 1 else 1
        workload.measure("zipline", zipline.__version__, count, work, rounds, "orders, fills and figures of each day in memory")


if __name__ == "__main__":
    main()
