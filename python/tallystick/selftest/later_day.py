"""The second run that an adapter with `needs_selftest` requires. It looks up the first run's orders after the broker's night.

The first run is stored beside the broker file. The second prints a code, without which the adapter refuses real money.
"""

from __future__ import annotations

import hashlib
import json
import os
import time
from contextlib import suppress
from pathlib import Path

from .broker import FILL_OVERLAP_SECONDS, Broker, iso_time
from .errors import FAILED, NotTested, Stopped, require
from .link import Json
from .market import number
from .preflight import Start
from .steps import Steps

GAP_SECONDS_MIN = 12 * 3600  # both runs need an open market, so a night lies between them
GAP_SECONDS_MAX = 5 * 86400  # a broker may list only a week of fills
FILL_FIELDS = ("order_id", "side", "quantity", "price", "fees")


def selftest_code(adapter: str, first: float, second: float) -> str:
    """adapters/ibkr/src/selftest_code.ts verifies it."""
    days = "-".join(iso_time(moment)[:10].replace("-", "") for moment in (first, second))
    return f"{days}-{hashlib.sha256(f'{adapter} {days}'.encode()).hexdigest()[:8]}"


class LaterDaySteps(Steps):
    def __init__(self, broker: Broker, start: Start) -> None:
        super().__init__(broker, start)
        self.file = Path(broker.setup["directory"]) / "selftest.json"
        self.subject = [broker.capabilities["name"], broker.symbol, broker.setup["settings"].get("account")]
        self.first: Json = {}
        with suppress(OSError, ValueError, LookupError, TypeError):
            stored = json.loads(self.file.read_text())
            if stored["subject"] == self.subject and 0 <= broker.started - stored["started"] <= GAP_SECONDS_MAX:
                self.first = stored

    def need_first_run(self) -> None:
        if not self.first or self.broker.started - self.first["started"] < GAP_SECONDS_MIN:
            raise NotTested("this needs a second run on a later day")

    def query_first_run(self, method: str, **params: object) -> Json:
        since = iso_time(self.first["started"] - FILL_OVERLAP_SECONDS)
        return self.broker.query(method, symbol=self.broker.symbol, since=since, **params)

    def earlier_orders(self) -> None:
        self.need_first_run()
        for order in self.first["orders"]:
            ids = {name: order.get(name) for name in ("client_id", "order_id", "side", "quantity")}
            report = self.query_first_run("order", **ids).get("order") or {}
            require(report.get("status", "open") != "open", f"the order {order['client_id']} is not found, or is still open")
            filled, before = number(report, "filled_quantity"), number(order, "filled_quantity")
            require(filled == before, f"the order {order['client_id']} has {filled} filled instead of {before}")

    def earlier_fills(self) -> None:
        self.need_first_run()
        listed = {fill["id"]: fill for fill in self.query_first_run("fills")["fills"]}
        for key, fill in self.first["fills"].items():
            require(key in listed, f"the fill {key} is no longer listed")
            for name in FILL_FIELDS:
                require(listed[key].get(name) == fill.get(name), f"the field `{name}` of fill {key} has changed")

    def conclude(self, rows: list[Json]) -> Json:
        """Returns the report's fields for a run without a failure."""
        held = {row["name"] for row in rows if row["result"] == "held"}
        if not {"ended_order", "restart", "fees", "cash"} <= held:
            return {"next_step": "This run does not count for real money, because it could not test every trade."}
        if {"earlier_orders", "earlier_fills"} <= held:
            place = " mock" if self.broker.setup["settings"].get("mockUrl") else ""
            code = selftest_code(self.broker.capabilities["name"] + place, self.first["started"], time.time())
            return {"code": code, "next_step": f"Both runs have passed. For real money, pass `--setting selftest={code}` to "
                                               "`tally init`."}
        if not self.first:
            self.store()
        return {"next_step": "Real money needs a second run. Repeat the test on one of the next four days, while the market "
                             "is open."}

    def store(self) -> None:
        run = {"subject": self.subject, "started": self.broker.started, "fills": self.fills,
               "orders": [self.broker.reports[str(order.order_id)] for order in (self.bid, self.entry)]}
        try:
            self.file.with_suffix(".new").write_text(json.dumps(run))
            os.replace(self.file.with_suffix(".new"), self.file)
        except OSError as error:
            raise Stopped(FAILED, f"cannot write {self.file}: {error.strerror}. Fix that, and repeat the test")
