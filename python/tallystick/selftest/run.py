"""One self-test from its first order to its cleanup."""

from __future__ import annotations

from .assumptions import ASSUMPTIONS, FRACTION_ASSUMPTIONS, LATER_DAY_ASSUMPTIONS
from .broker import Broker
from .cleanup import Cleanup
from .errors import DIFFERS, FAILED, AdapterError, Broken, NotNeeded, NotTested, Stopped, describe
from .later_day import LaterDaySteps
from .link import Json
from .market import plain
from .preflight import Start
from .report import Printer
from .steps import Steps


def run_step(steps: Steps, name: str) -> Json:
    """Returns the fields of the assumption's row that the step determines."""
    try:
        return {"result": "held", "detail": getattr(steps, name)() or ""}
    except NotNeeded as error:
        return {"result": "not tested", "detail": str(error), "consequence": ""}
    except NotTested as error:
        return {"result": "not tested", "detail": str(error)}
    except Broken as error:
        return {"result": "broken", "detail": str(error)}
    except AdapterError as error:
        if error.code in ("unavailable", "rate_limited"):
            raise Stopped(FAILED, f"the broker is unavailable: {error}. Try again later")
        return {"result": "broken", "detail": str(error)}


def run_steps(steps: Steps, printer: Printer) -> tuple[list[Json], Stopped | None]:
    rows: dict[str, Json] = {}
    stopped = None
    assumptions = (ASSUMPTIONS + (FRACTION_ASSUMPTIONS if steps.market.has_fractions else [])
                   + (LATER_DAY_ASSUMPTIONS if isinstance(steps, LaterDaySteps) else []))
    for name, needs, statement, consequence in assumptions:
        row = rows[name] = {"name": name, "result": "not tested", "statement": statement, "detail": "the self-test ended early",
                            "consequence": consequence}
        if needs and rows[needs]["result"] != "held":
            row["detail"] = "it depends on a broken assumption" if rows[needs]["result"] == "broken" else rows[needs]["detail"]
        elif not stopped:
            try:
                row.update(run_step(steps, name))
            except Exception as error:
                stopped = error if isinstance(error, Stopped) else Stopped(FAILED, describe(error))
        if not stopped:
            printer.verdict(row)
    return list(rows.values()), stopped


def run(broker: Broker, start: Start, printer: Printer) -> tuple[Json, Stopped | None]:
    """Returns the report, and the reason why the command fails, if it does."""
    printer.line(f"Testing {broker.capabilities['name']} with orders of {plain(start.quantity)} {broker.symbol}.\n")
    steps = (LaterDaySteps if broker.capabilities.get("needs_selftest") else Steps)(broker, start)
    cleanup = Cleanup(broker, start)
    try:
        rows, failure = run_steps(steps, printer)
        printer.line(f"\nCleaning up. If an order is in doubt, this can take {cleanup.seconds_max:.0f} s.")
    finally:
        left = cleanup.run()
    before, after = start.holdings, cleanup.holdings or start.holdings
    changes = {currency: after.cash(currency) - before.cash(currency) for currency in {**before.balances, **after.balances}}
    dust = after.position - before.position
    report = {"adapter": broker.capabilities["name"], "symbol": broker.symbol, "quantity": plain(start.quantity),
              "market_closed": start.market.is_closed, "assumptions": rows, "grace_seconds": broker.grace,
              "lags": list(steps.lags.values()), "left": left, "price": plain(start.market.price),
              "dust": f"{plain(dust)} {start.market.base}" if dust and not left else None,
              "cash_changes": {currency: plain(change) for currency, change in changes.items() if change}}
    broken = [row["name"] for row in rows if row["result"] == "broken"]
    if left:
        causes = {"The test ended early": failure, "Last error": cleanup.obstacle}
        failure = Stopped(FAILED, "\n  ".join(
            ["the self-test could not clean up. Cancel or close the following at the broker before you start a node.",
             *left, *(f"{label}: {text}" for label, text in causes.items() if text)]))
    elif broken and not failure:
        failure = Stopped(DIFFERS, f"these assumptions are broken: {', '.join(broken)}. Read their consequences before you "
                                   "trade real money at this broker")
    if not failure and isinstance(steps, LaterDaySteps):
        report.update(steps.conclude(rows))
    return report, failure
