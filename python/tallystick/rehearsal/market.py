"""One product's trading hours and prices, derived from its bars."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from decimal import Decimal
from typing import NamedTuple

from .clock import DAY, HOUR, MINUTE
from .plan import Bar

# A daily bar is stamped at 00:00 UTC. An exchange that closes at weekends gets New York's winter hours.
EXCHANGE_MIDNIGHT = 5 * HOUR
EXCHANGE_OPEN = 14 * HOUR + 30 * MINUTE
EXCHANGE_CLOSE = 21 * HOUR
SHORTEST_CLOSURE = 30 * MINUTE  # in a shorter gap between two bars, the market is open but nothing trades
SATURDAY = 2  # days after 1970-01-01


class Session(NamedTuple):
    opens: int
    closes: int


class Market:
    """The price is a bar's open while that bar trades, and then its close. A day without a bar is a holiday."""

    def __init__(self, bars: list[Bar], bar_length: int, end: int) -> None:
        self.bars = bars
        self.bar_length = bar_length
        self._times = [bar.time for bar in bars]
        self.has_exchange_hours = bar_length == DAY and all(time // DAY % 7 != SATURDAY for time in self._times)
        self._hours = Session(EXCHANGE_OPEN, EXCHANGE_CLOSE) if self.has_exchange_hours else Session(0, bar_length)
        self.sessions: list[Session] = []
        for time in [*self._times, end]:  # the market continues after the data ends
            hours = self.hours_of(time)
            if self.sessions and hours.opens - self.sessions[-1].closes < SHORTEST_CLOSURE:
                hours = Session(self.sessions.pop().opens, hours.closes)
            self.sessions.append(hours)
        self._opens = [session.opens for session in self.sessions]

    def hours_of(self, bar_time: int) -> Session:
        return Session(bar_time + self._hours.opens, bar_time + self._hours.closes)

    def time_of_extremes(self, bar: Bar) -> int:
        """Returns the instant at which the bar touches its high and its low. These prices affect only resting stops."""
        opens, closes = self.hours_of(bar.time)
        return closes - (closes - opens) // 4

    def is_open(self, now: int) -> bool:
        return any(now < session.closes for session in self.latest_sessions(now))

    def latest_sessions(self, now: int) -> list[Session]:
        """Returns the last two sessions that have opened, oldest first."""
        count = bisect_right(self._opens, now)
        return self.sessions[max(0, count - 2):count]

    def next_change(self, now: int) -> int | None:
        """Returns the time of the next open or close, or None if the market never closes."""
        count = bisect_right(self._opens, now)
        if count == len(self.sessions):  # the data does not show the end of the last session
            return self.sessions[-1].closes + DAY if count > 1 else None
        return self.sessions[count - 1].closes if self.is_open(now) else self._opens[count]

    def latest_bar(self, now: int) -> Bar | None:
        """Returns the last bar that has begun to trade."""
        count = bisect_right(self._times, now - self._hours.opens)
        return self.bars[count - 1] if count else None

    def trading_bar(self, now: int) -> Bar | None:
        bar = self.latest_bar(now)
        return bar if bar and now < self.hours_of(bar.time).closes else None

    def last_trade(self, now: int) -> tuple[Decimal, int] | None:
        """Returns the price and time of the latest trade."""
        bar = self.latest_bar(now)
        if not bar:
            return None
        closes = self.hours_of(bar.time).closes
        return (bar.open, now) if now < closes else (bar.close, closes)

    def bars_between(self, start: int, end: int) -> list[Bar]:
        """Returns the bars that open in [start, end)."""
        return self.bars[bisect_left(self._times, start):bisect_left(self._times, end)]
