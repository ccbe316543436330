"""The four rule recipes of cfg/strategies with their default parameters, calculated without Tallystick.

Usage: reference.py RECIPE ROLE=FILE...  Prints the close time, role, direction and rule of each signal.
"""
import csv
import datetime
import statistics
import sys
from fractions import Fraction
from typing import Dict, Iterator, List, NamedTuple, Tuple


class Bar(NamedTuple):
    date: str
    high: Fraction
    close: Fraction


Market = Dict[str, List[Bar]]
Signals = Iterator[Tuple[str, str, int, str]]


def wilder_rsi(closes: List[float], period: int) -> Dict[int, float]:
    changes = [after - before for before, after in zip(closes, closes[1:])]
    gain = sum(max(change, 0) for change in changes[:period]) / period
    loss = sum(max(-change, 0) for change in changes[:period]) / period
    values = {period: 100 * gain / (gain + loss)}
    for day, change in enumerate(changes[period:], period + 1):
        gain += (max(change, 0) - gain) / period
        loss += (max(-change, 0) - loss) / period
        values[day] = 100 * gain / (gain + loss)
    return values


def rsi_reversion(market: Market) -> Signals:
    bars = market["main"]
    rsi = wilder_rsi([float(bar.close) for bar in bars], 14)
    entered, may_enter = None, True
    for day, bar in enumerate(bars):
        oversold = rsi.get(day, 50) < 30
        if entered is not None:
            change = bar.close / bars[entered].close - 1
            hits = [("stop", change <= Fraction("-0.05")), ("take", change >= Fraction("0.06")), ("bars", day - entered >= 30)]
            for rule in [name for name, hit in hits if hit][:1]:
                entered, may_enter = None, False
                yield bar.date, "main", 0, rule
        elif oversold and may_enter:
            entered = day
            yield bar.date, "main", 1, "long"
        may_enter = may_enter or not oversold


def breakout(market: Market) -> Signals:
    bars = market["main"]
    best = None
    for day, bar in enumerate(bars[50:], 50):
        if best is not None:
            best = max(best, bar.close)
            if bar.close <= best * Fraction("0.92"):
                best = None
                yield bar.date, "main", 0, "trail"
        elif bar.close > max(earlier.high for earlier in bars[day - 50:day]):
            best = bar.close
            yield bar.date, "main", 1, "long"


def rotation(market: Market) -> Signals:
    dates = [bar.date for bar in market["spy"]]
    assert all([bar.date for bar in bars] == dates for bars in market.values())
    entries: Dict[str, Fraction] = {}
    for day in range(126, len(dates)):
        is_first = dates[day][:7] != dates[day - 1][:7]
        best = sorted(market, key=lambda role: -market[role][day].close / market[role][day - 126].close)[:2]
        buys = [role for role in market if is_first and role in best and role not in entries]
        for role in [role for role in market if role in entries]:
            stopped = market[role][day].close <= entries[role] * Fraction("0.85")
            if stopped or (is_first and role not in best):
                del entries[role]
                yield dates[day], role, 0, "stop" if stopped else "exit"
        for role in buys:
            entries[role] = market[role][day].close
            yield dates[day], role, 1, "long"


def pairs(market: Market) -> Signals:
    assert [bar.date for bar in market["a"]] == [bar.date for bar in market["b"]]
    ratios = [float(a.close / b.close) for a, b in zip(market["a"], market["b"])]
    windows = {day: ratios[day - 59:day + 1] for day in range(59, len(ratios))}
    z = {day: (window[-1] - statistics.fmean(window)) / statistics.pstdev(window) for day, window in windows.items()}
    side, entered = 0, 0
    for day in range(60, len(ratios)):
        wanted, rule = side, ""
        if side != 0 and day - entered >= 40:
            wanted, rule = 0, "bars"
        elif abs(z[day]) > 3.5:
            wanted, rule = 0, "flat"
        elif z[day] < -2 <= z[day - 1] or z[day] > 2 >= z[day - 1]:
            wanted = 1 if z[day] < 0 else -1
        elif side * z[day] >= 0:
            wanted, rule = 0, "exit"
        if wanted != side:
            side, entered = wanted, day
            for role, direction in (("a", side), ("b", -side)):
                yield market["a"][day].date, role, direction, rule or ("long" if direction > 0 else "short")


def main() -> None:
    market: Market = {}
    for argument in sys.argv[2:]:
        role, name = argument.split("=")
        with open(name, encoding="ascii") as file:
            market[role] = [Bar(row["date"], Fraction(row["high"]), Fraction(row["close"])) for row in csv.DictReader(file)]
    recipes = {"rsi_reversion": rsi_reversion, "breakout": breakout, "rotation": rotation, "pairs": pairs}
    for date, role, direction, rule in recipes[sys.argv[1]](market):
        closed = datetime.date.fromisoformat(date) + datetime.timedelta(days=1)
        print(f"{closed}T00:00:00Z,{role},{direction},{rule}")


if __name__ == "__main__":
    main()
