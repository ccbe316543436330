"""Seeded scenarios for rehearsals, which run the real programs against a mock broker and compare them with a backtest.

A scenario has a bundled strategy, prices that make it trade, investors and a kind of broker. `facade` names a real adapter to
use. A fact is a split or a dividend. A role is a strategy's placeholder for a product.
"""

import json
import math
from dataclasses import replace
from datetime import datetime, timedelta
from decimal import Decimal
from random import Random
from typing import NamedTuple

from rehearsal_accounts import FULLY_INVESTED, init_account, tally
from support import ROOT
from tallystick.rehearsal.adapter import FEATURES, MockAdapter
from tallystick.rehearsal.broker import SLOW_CANCEL, BrokerRules
from tallystick.rehearsal.plan import SizeLimits
from tallystick.rehearsal.stack import strategy_setting

PRODUCTS = ["AAA", "BBB", "CCC"]
STEPS = 22
FIRST_DAY, HOLIDAY = datetime(2024, 1, 25), datetime(2024, 2, 19)
FIRST_MINUTE = datetime(2024, 2, 16, 20, 48)  # twelve minutes before the weekend with the holiday


class Recipe(NamedTuple):
    roles: list
    daily: bool
    history: int  # bars
    parameters: dict
    long_only: bool = False


# Short periods give several trades in 22 bars.
RECIPES = {
    "breakout": Recipe(["main"], True, 30, {"channel": 5, "trail": 0.03}, True),
    "rotation": Recipe(["spy", "qqq", "eem"], True, 60, {"days": 20, "stop": 0.1}, True),
    "crossing": Recipe(["main"], False, 30, {"fast": 2, "slow": 5}),
    "pairs": Recipe(["a", "b"], True, 40, {"window": 10, "enter": 1, "days": 5}),
    "ma_cross_python": Recipe(["main"], True, 40, {"fast": 2, "slow": 5}),
    "rsi_reversion": Recipe(["main"], True, 60, {"oversold": 45, "stop": 0.03, "take": 0.03, "days": 4}, True),
    "leader": Recipe(["follower", "leader"], False, 300, {"channel": 10}),
    "pullback": Recipe(["main"], False, 500, {"trend": 5, "low": 45, "high": 55, "ranges": 1}, True),
    "trend": Recipe(["main"], True, 30, {"fast": 2, "slow": 5}, True),
}


def with_drawn_cancels(rules, random):
    return replace(rules, cancel_time=random.choice([0, rules.cancel_time, SLOW_CANCEL]),
                   reports_pending_cancels=random.random() < 0.5)


class Scenario:
    """Consecutive seeds take the strategies in turn. Every third seed has no faults.

    Three of four run an account from `tally init` as one service. The others have a separate broker process.
    """

    def __init__(self, seed, facade=None, always_faults=False, protected=False):
        self.stop_multiple = protected and (1 if seed % 2 else 0.5)
        self.random = random = Random(seed)
        names = [name for name, recipe in RECIPES.items()
                 if not facade or (recipe.daily and (facade == "alpaca" or recipe.long_only))]
        self.strategy = names[seed % len(names)]
        self.recipe = RECIPES[self.strategy]
        self.faults = 0 if (seed // len(names) + seed % len(names)) % 3 == 0 and not always_faults else random.randint(2, 5)
        self.always_open = facade == "ccxt" or (not facade and random.random() < 0.25)
        self.has_facts = facade != "ccxt" and (self.recipe.daily or not self.always_open)
        self.currency = "USDT" if facade == "ccxt" else "USD"
        self.is_plain = not facade and random.random() < 0.25  # an adapter that has nothing optional
        features = frozenset(name for name in sorted(FEATURES) if not self.is_plain and random.random() < 0.75)
        rules = BrokerRules(queues_while_closed="market_hours" in features and random.random() < 0.6,
                            refuses_reversals=random.random() < 0.5, rounds_to_cents=not self.is_plain,
                            late_orders="" if self.is_plain else random.choice(["deadline", "unique_id", ""]))
        rules = with_drawn_cancels(rules, Random(f"cancels {seed}"))
        self.is_from_init = not facade and seed % 4 != 1
        self.is_spot = self.is_from_init and self.always_open and self.recipe.long_only
        if self.is_spot:
            self.has_facts, rules = False, replace(rules, has_coin_fees=True, rounds_to_cents=False)
        self.adapter = MockAdapter(rules if self.is_plain else rules.with_noise(seed // 4), features)
        self.broker_options = [] if facade else ["--closed-market", "queue" if rules.queues_while_closed else "refuse",
                                                 *([] if "quotes" in features else ["--no-quotes"])]
        self.has_splits = facade != "ibkr"  # its adapter does not report them
        if facade == "ibkr":
            self.broker_options = ["--closed-market", "refuse"]
        self.decimals = 3 if rules.rounds_to_cents and not facade else 2
        self.products = PRODUCTS[:max(2, len(self.recipe.roles))]
        self.times = self.bar_times()
        self.draw_calendar(Random(-seed - 1000), facade)

    def __str__(self):
        market = "spot" if self.is_spot else "always open" if self.always_open else "exchange hours"
        return f"{self.strategy}, {market}" + ", init" * self.is_from_init

    def trades_at(self, time):
        in_session = self.recipe.daily or (14, 30) <= (time.hour, time.minute) < (21, 0)
        return self.always_open or (in_session and time.weekday() < 5 and time.date() != HOLIDAY.date())

    def bar_times(self):
        first, length = (FIRST_DAY, timedelta(days=1)) if self.recipe.daily else (FIRST_MINUTE, timedelta(minutes=1))
        steps = STEPS
        if self.strategy == "rotation":  # it chooses once a month, and must do so twice
            first, steps = datetime(2024, 1, 31), 36 if self.always_open else 27
        times = [first]
        for direction, count in ((-1, self.recipe.history + 1), (1, self.recipe.history + steps)):
            time = first
            while len(times) < count:
                time += direction * length
                if self.trades_at(time):
                    times.append(time)
        return sorted(times)

    def draw_calendar(self, random, facade):
        """The time zone of the ex-dates, a split within the history, and a holiday of the last product alone."""
        is_daily_stock = self.recipe.daily and not self.always_open
        self.zone = "America/New_York" if is_daily_stock and (facade or random.random() < 0.5) else "UTC"
        self.past_facts, self.missing_bar = [], None
        if is_daily_stock and self.has_splits and "adjusted_history" in self.adapter.features and random.random() < 0.4:
            self.past_facts = [(self.times[self.recipe.history - 8], self.products[0], "split", (4, 1))]
        if is_daily_stock and not facade and random.random() < 0.3:
            self.missing_bar = self.products[-1], random.choice(self.times[self.recipe.history + 1:-3])
        self.splits_at_a_trade = self.recipe.daily and self.has_facts and self.has_splits and random.random() < 0.7

    def draw_facts(self):
        """Returns (time, product, kind, value) for a split and a dividend."""
        if not self.has_facts:
            return []
        played = self.times[self.recipe.history + 2:-1]
        days = sorted({time.replace(hour=0, minute=0) for time in played})[1:]
        return [(self.random.choice(days), self.random.choice(self.products), kind, self.random.choice(values))
                for kind, values in (("split", [(2, 1), (3, 1), (3, 2), (1, 2)]), ("dividend", ["0.25", "0.4375"]))
                if self.has_splits or kind != "split"]

    def draw_prices(self, product, facts):
        """Swings with noise and gaps. A crash near the end makes the stop-losses fire after the last fault."""
        random, rows = self.random, ["ts_utc,open,high,low,close,volume"]
        volatility = 0.012 if self.recipe.daily else 0.002
        price, period, phase, drift = random.uniform(40, 200), random.uniform(6, 12), random.uniform(0, 7), random.uniform(0, 0.1)
        for index, time in enumerate(self.times):
            opening = price * math.exp(random.gauss(0, volatility / 4))
            price = opening * math.exp(volatility * random.gauss(drift + 1.5 * math.sin(phase + math.tau * index / period), 1))
            if index == len(self.times) - 3:
                price *= 1 - 12 * volatility
            if (product, time) == self.missing_bar:
                continue
            ratio = math.prod(value[0] / value[1] for day, of, kind, value in facts
                              if (of, kind) == (product, "split") and day <= time)
            prices = (opening, max(opening, price) * (1 + volatility / 4), min(opening, price) * (1 - volatility / 4), price)
            if index == 3:  # a bar without wicks, which the broker can report with a flaw
                prices = (opening, max(opening, price), min(opening, price), price)
            rows.append(f"{time.isoformat()}Z," + ",".join(f"{one / ratio:.{self.decimals}f}" for one in prices) + ",1000000")
        return "\n".join(rows) + "\n"

    def split_at_a_trade(self, round_trips):
        """Returns a day and a product of a trade, usually an exit. The next write() draws the same prices again."""
        trip, column = self.random.choice(round_trips), self.random.choice(["closed_ts_utc"] * 3 + ["opened_ts_utc"])
        self.random.setstate(self.state_before_write)
        return datetime.fromisoformat(trip[column][:10]), trip["symbol"]

    def write(self, directory, split_at=None):
        """Writes a backtest's configuration and returns its path. Each call draws new prices."""
        self.state_before_write = self.random.getstate()
        facts = self.past_facts + [(*split_at, *fact[2:]) if split_at and fact[2] == "split" else fact
                                   for fact in self.draw_facts()]
        for product in self.products:
            (directory / f"{product}.csv").write_text(self.draw_prices(product, facts))
        (directory / "facts.csv").write_text("date,product,kind,new,old,amount\n" + "".join(
            f"{day.date()},{product},{kind}," + (f"{value[0]},{value[1]},\n" if kind == "split" else f",,{value}\n")
            for day, product, kind, value in facts))
        timeframe, roles = "1d" if self.recipe.daily else "1m", self.recipe.roles
        bindings = ({f"{self.strategy}-{product}": {roles[0]: product} for product in self.products} if len(roles) == 1 else
                    {self.strategy: dict(zip(roles, self.products))})
        config = {
            "backtest": "scenario", "timeframe": timeframe, "from": self.times[self.recipe.history].isoformat() + "Z",
            "account": {"currency": self.currency},
            "products": [{"product": product, "lot": 0.0001 if self.is_spot else 1, "tick": 10**-self.decimals}
                         for product in self.products],
            "bars": [{"product": product, "file": f"{product}.csv", "adjusted": "none"} for product in self.products],
            **({"facts": [{"file": "facts.csv", "fileZone": self.zone}]} if facts else {}),
            "strategies": [{"file": str(ROOT / f"cfg/strategies/{self.strategy}.yaml"), "name": name, "anchor": timeframe,
                            "bind": bind, "parameters": self.recipe.parameters} for name, bind in bindings.items()],
            "costs": {"takerFee": 0, "makerFee": 0, "perUnit": 0.01, "halfSpreadTicks": 1},
            **({"protection": {"stops": dict.fromkeys(bindings, self.stop_multiple)}} if self.stop_multiple else {}),
            **self.followers(bindings)}
        (directory / "scenario.yaml").write_text(json.dumps(config, indent=1))
        return directory / "scenario.yaml"

    def create_account(self, directory, plan):
        """Runs `tally init` with the plan's strategy, and adds a second investor. Returns a backtest's configuration."""
        random = self.random
        sizes = SizeLimits(min_notional=Decimal(5), max_quantity=Decimal(random.choice([0, 0, 400])))
        is_cash_account = self.is_spot or (self.recipe.long_only and random.random() < 0.6)
        self.adapter.rules = replace(self.adapter.rules, sizes=dict.fromkeys(self.products, sizes),
                                     allows_short=not is_cash_account,
                                     allows_credit=not is_cash_account or random.random() < 0.5,
                                     buying_power=Decimal(1 if is_cash_account else 2))
        strategy = plan.strategies[0]
        init_account(directory, plan, self.adapter, "--strategy", strategy_setting(strategy, directory / "strategy")["file"],
                     *(["--stop-multiple", self.stop_multiple] if self.stop_multiple else []),
                     *(FULLY_INVESTED if random.random() < 0.6 else []))
        profile = directory / "data/profile.yaml"
        profile.write_text(profile.read_text().replace(" bind:", f" parameters: {json.dumps(self.recipe.parameters)}, bind:"))
        tally(directory, "investor", "deposit", "bob", 60000, "--data", "data")
        for product in self.products[:2]:
            tally(directory, "subscription", "add", f"bob-{product}", "--investor", "bob", "--product", product, "--source",
                  strategy["definition"]["strategy"], "--capital", 30000, "--risk", 1, "--leverage", 1, "--data", "data")
        config = json.loads((directory / "scenario.yaml").read_text())
        market = {key: config[key] for key in ("backtest", "timeframe", "from", "bars", "facts") if key in config}
        (directory / "account.yaml").write_text(json.dumps({**market, "data": "data", "costs": {"takerFee": 0.00075}}, indent=1))
        return directory / "account.yaml"

    def followers(self, bindings):
        deposits = {"ann": 100000, "bob": 37000, "cy": 8500}
        investors = [{"investor": name, "deposit": amount} for name, amount in deposits.items()]
        terms = {"leverageMax": 0.9, "lossMax": "none", "notionalMax": "none", "stopRequired": True, "active": True}
        if self.strategy == "rotation":
            return {"investors": investors, "groups": [
                {"group": name, "investor": name, "source": self.strategy, "capital": amount, "slots": 2, "sameOpen": True,
                 "riskFraction": 1, **terms} for name, amount in deposits.items()]}
        return {"investors": investors, "subscriptions": [
            {"subscription": f"{name}-{product}", "investor": name, "source": source, "product": product, "capital": amount // 2,
             "riskFraction": self.random.choice([0.005, 0.01, 0.02]), **terms}
            for name, amount in deposits.items() for source, bind in bindings.items() for product in bind.values()]}
