"""Checks that each halt and each closing at a loss limit had its cause, and that no entry got past a halt.

The losses come from the ledger, and the limits from the profile and the submitted commands.
"""

from __future__ import annotations

from collections import defaultdict
from decimal import Decimal
from typing import Iterator, NamedTuple

from .clock import DAY
from .invariants import Violation
from .ledger import ZERO, Ledger, total
from .record import AccountRecord
from .stack import Stack

DRAWDOWN, DAILY_LOSS, PAUSE = "DRAWDOWN_EXCEEDED", "DAILY_LOSS_EXCEEDED", "DAILY_LOSS_PAUSE"


class LossLimits(NamedTuple):
    drawdown: Decimal | None
    daily_loss: Decimal | None
    daily_fraction: Decimal | None


def loss_limits(stack: Stack) -> LossLimits:
    limits = stack.broker.plan.profile.get("limits", {})
    values = [limits.get(key) for key in ("drawdownMax", "dailyLossMax", "dailyLossFractionMax")]
    for _, command in stack.submitted("ChangeLimits"):
        limits = {**command["limits"], **command["equity_limits"]}
        values = [limits.get(key) for key in ("drawdown_max", "daily_loss_max", "daily_loss_fraction_max")]
    return LossLimits(*(None if value in (None, "none") else Decimal(str(value)) for value in values))


def breaches(ledger: Ledger, limits: LossLimits) -> Iterator[tuple[int, str]]:
    """Yields each time at which a limit is exceeded, with its rule. A payment is no gain and no loss."""
    payments: defaultdict[int, Decimal] = defaultdict(Decimal)
    for at, booking in ledger.live.events("InvestorLedgerUpdated"):
        payments[at] += Decimal(booking["amount"])
    resets = {at for at, rearmed in ledger.live.events("TradingRearmed") if rearmed.get("peak")}
    paid = peak = ZERO
    for time, opening, low, high in ledger.valuations(ledger.owners, [*payments, *resets]):
        if amount := payments.get(time):
            equity = paid + (low if amount > 0 else high)
            peak += amount * peak / equity if equity > 0 else amount
            paid += amount
        peak = max(ZERO if time in resets else peak, paid + high)
        if limits.drawdown is not None and peak - (paid + low) > limits.drawdown * peak:
            yield time, DRAWDOWN
        if (limits.daily_loss is not None and opening - low > limits.daily_loss) or (
                limits.daily_fraction is not None and opening - low > limits.daily_fraction * (paid + opening)):
            yield time, DAILY_LOSS


def check_halt_causes(ledger: Ledger) -> Iterator[Violation]:
    """After an outage, the account may halt for an earlier day's loss. A resume uses up the breaches that led to its halt."""
    events = list(ledger.live.events("TradingHalted", "TradingRearmed"))
    exceeded = list(breaches(ledger, loss_limits(ledger.stack))) if events else []
    ordered = [(command["key"], command.get("scope", {}).get("name", "")) for _, command in ledger.stack.submitted("HaltTrading")]
    in_force: set[str] = set()
    resumed_at: dict[str, int] = {}  # by rule
    for at, event in events:
        if event["message"] == "TradingRearmed":
            if event["scope"]["kind"] == "account":
                resumed_at.update(dict.fromkeys(in_force, at))
                in_force.clear()
            continue
        rule, since, until = event["rule"], resumed_at.get(event["rule"], 0), at
        in_force.add(rule)
        if rule == PAUSE:  # it names its day
            rule, since, until = DAILY_LOSS, event["until"] - DAY, min(at, event["until"] - 1)
        is_ordered = rule == "TRADING_HALTED" and (event["key"], event["scope"]["name"]) in ordered
        if not is_ordered and not any(since <= time <= until and broken == rule for time, broken in exceeded):
            yield Violation("halt", f"the halt {event['key']} has no cause in the broker's books or in an operator's command",
                            event["reason"])


def check_loss_limits(ledger: Ledger) -> Iterator[Violation]:
    limits = {command["subscription"]: command.get("loss_limit") for _, command in ledger.stack.submitted("AddSubscription")}
    for at, reached in ledger.live.events("LossLimitReached"):
        name = reached["subscription"]
        lowest = ledger.allotted_before(name, reached) + min(row.low for row in ledger.valuations({name}, [at]) if row.time <= at)
        if (limit := limits.get(name)) is None or lowest - ledger.fees_paid_at_most(ledger.owners[name]) >= Decimal(limit):
            yield Violation("books", f"{name} was closed for a loss, at an equity of {reached['equity']}",
                            f"at the broker's prices, it never fell below {lowest:.2f}")


def check_halted_entries(live: AccountRecord) -> Iterator[Violation]:
    """Checks that a signal from before trading resumed opens no position after a halt. An order already sent may still fill."""
    signalled = {body["key"]: at for at, body in live.events("SignalReceived", "LateEntryGranted")}
    for began, halt in live.events("TradingHalted"):
        if halt.get("until"):  # entries wait for a halt that ends by itself
            continue
        ended = next((at for at, rearmed in live.events("TradingRearmed")
                      if at >= began and rearmed.get("scope") == halt.get("scope")), float("inf"))
        investor = halt.get("scope", {}).get("name")
        for at, intent in live.events("IntentCreated"):
            if at > began and signalled.get(intent["signal"], ended) < ended and investor in (None, "", intent["investor"]):
                traded = total(trade.quantity for trade in live.trades if trade.intent == intent["intent"])
                if abs(traded) > abs(Decimal(intent["close"])):
                    yield Violation("halt", f"intent {intent['intent']} entered although a halt had cancelled its signal")
