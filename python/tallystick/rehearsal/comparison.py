"""The differences between a simulated live run (a rehearsal) and its backtest, each with its cause.

A difference is excused if an injected fault or a known limit of the backtest explains it.
"""

from __future__ import annotations

from bisect import bisect_right
from decimal import Decimal
from typing import Iterator, NamedTuple

from .broker import CENT
from .clock import DAY, MINUTE
from .fee_quotes import equity_range_from_quotes
from .invariants import DIRECTIONS
from .late_fees import LATE_FEE_MESSAGES, fees_released_before
from .ledger import Ledger
from .plan import Json, plain
from .record import AccountRecord, Signal, Trade

UNKNOWN_CAUSE = "unknown"
SIZE_LIMITS = {"BUDGET_MISSING", "BUDGET_EXCEEDED", "LIMIT_MISSING", "ORDER_QUANTITY_EXCEEDED", "ORDER_NOTIONAL_EXCEEDED",
               "POSITION_LIMIT_EXCEEDED", "GROSS_NOTIONAL_EXCEEDED", "LEVERAGE_EXCEEDED", "OPEN_LIMIT_EXCEEDED",
               "SHORT_NOT_ALLOWED"}
RECOVERY_TIME = 5 * MINUTE  # after the end of a fault


class Difference(NamedTuple):
    time: int
    subject: str
    backtest: str
    live: str
    cause: str
    unavoidable: bool  # a fault or a known limit of the backtest caused it. Otherwise it fails the run.


class Outage(NamedTuple):
    fault: str
    began: int
    ended: int


def signal_text(signal: Signal | None) -> str:
    if not signal:
        return "none"
    return DIRECTIONS[signal.direction] + (f" with stop ratio {signal.stop_loss_ratio}" if signal.stop_loss_ratio else "")


def trade_totals(trades: list[Trade]) -> dict[tuple[str, Decimal], Decimal]:
    """Trades on one side at one price are added up, because a broker may take a reversal as two orders."""
    totals: dict[tuple[str, Decimal], Decimal] = {}
    for trade in trades:
        key = "buy" if trade.quantity > 0 else "sell", trade.price
        totals[key] = totals.get(key, Decimal(0)) + abs(trade.quantity)
    return dict(sorted(totals.items()))


def trades_text(trades: list[Trade]) -> str:
    totals = trade_totals(trades)
    return ", ".join(f"{side} {plain(total)} at {plain(price)}" for (side, price), total in totals.items()) or "none"


class Comparison:
    def __init__(self, backtest: AccountRecord, ledger: Ledger, outages: list[Outage]) -> None:
        live, broker, self.ledger = ledger.live, ledger.broker, ledger
        self.backtest, self.live, self.broker, self.plan, self.outages = backtest, live, broker, broker.plan, outages
        self._diverged: set[str] = set()  # investors with a fill that differs from the backtest
        self._rounding = sum((abs(fill.rounding) for fill in broker.fills), Decimal(0)) + sum(
            CENT for posting in broker.postings if posting.amount)
        # A backtest pays every fee in cash, so its positions are larger by the fee rate, and so are their profits.
        self._size_tolerance = 2 * Decimal(self.plan.backtest["venue"]["taker_fee"]) * broker.rules.has_coin_fees
        self._sliced_intents = {body["intent"] for _, body in live.events("IntentReleased") if body["rule"] == "ASK_AGAIN"}
        self._unexcused: set[str] = set()  # diverged investors with a difference that no fault caused
        self._changed_capital: set[str] = set()  # investors whose capital a fault has changed
        self._changed_position: set[str] = set()  # subscriptions whose current position a fault has changed

    def differences(self) -> list[Difference]:
        return sorted([*self._signal_differences(), *self._fill_differences(), *self._equity_differences()],
                      key=lambda difference: difference.time)

    def _signal_differences(self) -> Iterator[Difference]:
        expected, actual = ({signal[:3]: signal for signal in record.signals} for record in (self.backtest, self.live))
        for key in sorted(expected.keys() | actual.keys()):
            time, source, product = key
            if expected.get(key) != actual.get(key):
                fault = self._fault_between(time, time + self.plan.late_bar_wait)
                cause = f"a catch-up sends only the net signal ({fault})" if fault else self._signal_cause(*key)
                yield Difference(time, f"signal of {source} in {product}", signal_text(expected.get(key)),
                                 signal_text(actual.get(key)), cause, bool(fault))

    def _fill_differences(self) -> Iterator[Difference]:
        expected, actual = self._trades_by_bar(self.backtest), self._trades_by_bar(self.live)
        self._changed_capital.update(command["investor"] for at, command in self.plan.investor_commands
                                     if "investor" in command and self._fault_between(at, at + MINUTE))
        assigned = [(at, body) for at, body in self.live.events("DriftResolved") if body["resolution"] == "assigned"]
        for key in sorted(expected.keys() | actual.keys()):
            time, name = key
            while assigned and assigned[0][0] < time + self.plan.bar_length:
                self._note_assignment(assigned.pop(0)[1])
            reference, live = expected.get(key, []), actual.get(key, [])
            if self._trades_agree(reference, live):
                continue
            investor, denial = self.plan.subscriptions[name].investor, self._limit_denial(name, time)
            excuse = "" if denial else self._fault_since_signal(name, time)
            if excuse:
                self._mark_changed_by_fault(name)
            elif not denial:
                excuse = self._earlier_cause(name, reference, live)
            cause = denial or excuse or (
                self._sizing_cause(reference[-1], live[-1]) if reference and live else self._timing_cause(name, time, bool(live)))
            cause = cause or (f"an earlier fill of {investor} differed" if investor in self._diverged else UNKNOWN_CAUSE)
            self._diverged.add(investor)
            if not excuse:
                self._unexcused.add(investor)
            yield Difference(time, f"fill of {name}", trades_text(reference), trades_text(live), cause, bool(excuse))
        for _, drift in assigned:
            self._note_assignment(drift)

    def _sizes_agree(self, reference: Decimal, live: Decimal) -> bool:
        return abs(live - reference) <= abs(reference) * self._size_tolerance

    def _trades_agree(self, reference: list[Trade], live: list[Trade]) -> bool:
        expected, actual = trade_totals(reference), trade_totals(live)
        return expected.keys() == actual.keys() and all(self._sizes_agree(expected[key], actual[key]) for key in expected)

    def _profit_tolerance(self, investor: str) -> Decimal:
        """How far the investor's profit may differ because position sizes differ within the size tolerance."""
        changes = Decimal(0)
        for name in (name for name, row in self.plan.subscriptions.items() if row.investor == investor):
            held = price = Decimal(0)
            last = Trade(self.plan.end, "", Decimal(0), self.plan.bars[self.plan.subscriptions[name].product][-1].close)
            for trade in [*(trade for trade in self.backtest.trades if trade.subscription == name), last]:
                changes += abs(held * (trade.price - price)) + abs(trade.quantity * trade.price) * self._size_tolerance
                held, price = held + trade.quantity, trade.price
        return changes * self._size_tolerance

    def _note_assignment(self, drift: Json) -> None:
        """Records the effect of an assigned reconciliation break. Only a manual trade and its fee justify an assignment."""
        if all(order.client_id for order in self.broker.orders):
            return
        if drift["kind"] == "position":  # the fee belongs to the same investor, and so excuses nobody else
            self._mark_changed_by_fault(drift["subscription"])

    def _mark_changed_by_fault(self, name: str) -> None:
        self._changed_position.add(name)
        self._changed_capital.add(self.plan.subscriptions[name].investor)

    def _earlier_cause(self, name: str, reference: list[Trade], live: list[Trade]) -> str:
        """Returns the earlier cause that explains a size difference, or "".

        After a fault, an exit may close a position of a different size, and an entry may be sized from a different capital.
        """
        investor, _, product = self.plan.subscriptions[name]
        backtest_exit, backtest_entry = self.backtest.exit_and_entry(reference)
        live_exit, live_entry = self.live.exit_and_entry(live)
        if reference and live and {trade.price for trade in reference} != {trade.price for trade in live}:
            return ""
        exits_own_entry = (backtest_exit, live_exit) == (-backtest_entry, -live_entry)  # so the entry's size decides
        if not self._sizes_agree(backtest_exit, live_exit) and name not in self._changed_position and not exits_own_entry:
            return ""
        if self._sizes_agree(backtest_entry, live_entry):
            self._changed_position.discard(name)
            return "the position was already different"
        if backtest_entry * live_entry <= 0:
            return ""
        # A stop may have closed the entry within the same bar.
        reference, live = ([trade for trade in trades if "#stop-" not in trade.intent] for trades in (reference, live))
        expected, actual = self.backtest.intents[reference[-1].intent], self.live.intents[live[-1].intent]
        size, causes = abs(backtest_entry), []
        least = most = size  # a fixed cap follows neither the capital nor the price
        capital = Decimal(expected["virtual_capital"])
        change = Decimal(actual["virtual_capital"]) - capital
        cause = self._capital_cause(investor, abs(change), live[-1].time)
        if actual["signal"].startswith("late-") and 0 < abs(change) <= self._exit_cost(expected, reference[-1].price):
            cause = cause or "the exit before the operator's late entry"
        late_fees = fees_released_before(actual, (body for _, body in self.live.events(*LATE_FEE_MESSAGES)))
        if 0 < change <= late_fees + self._rounding:
            cause = cause or f"fees of {late_fees:.2f} that the broker booked after their fills"
        if cause:
            least, most = sorted((size, size + size * change / capital))
            causes.append(f"{cause} had changed the capital by {change:+.2f}")
        least_unsliced = least
        if any(trade.intent in self._sliced_intents for trade in live):
            # The remaining quantity is recalculated after each slice, and can only shrink. In a reversal, the old position's
            # loss at the open has reduced the capital too.
            prices = [Decimal(intent["price"]) for intent in (expected, *(self.live.intents[trade.intent] for trade in live))]
            capitals = [Decimal(self.live.intents[trade.intent]["virtual_capital"]) for trade in live]
            least *= min(prices) / max(prices) * (min(capitals) / capitals[0] if live_exit and capitals[0] > 0 else 1)
            causes.append("the order exceeded the broker's maximum size, and its rest was sized again at the open")
        lot = self.plan.products[product].lot  # an entry that waited over a split was rounded in the old shares
        sized_at = actual.get("price_at", live[-1].time) - 1
        sized, filled = (self.broker.in_current_shares(product, lot, at) for at in (sized_at, live[-1].time))
        rounding = lot * max(sized / filled, Decimal(1)) * (2 if investor in self._changed_capital else 1) + (most - least) / 10
        rounding += most * self._size_tolerance
        if not causes or not least - rounding <= abs(live_entry) <= most + rounding - (least_unsliced - least) / 10:
            return ""
        self._mark_changed_by_fault(name)
        return "; ".join(causes)

    def _exit_cost(self, intent: Json, price: Decimal) -> Decimal:
        """The most by which the exit of a reversal can change the capital that sized its entry."""
        quantity, multiplier = abs(Decimal(intent["close"])), self.plan.products[intent["product"]].multiplier
        gap = quantity * abs(price - Decimal(intent["price"])) * multiplier
        return gap + self.broker.fee(quantity, quantity * price * multiplier) + self._rounding

    def _capital_cause(self, investor: str, change: Decimal, time: int) -> str:
        if investor in self._changed_capital:
            return "an earlier difference"
        if 0 < change <= self._rounding:
            return "the broker's rounding"
        # In a market that never closes, an ex-date begins at the moment of a signal. The backtest sizes the entry first.
        if any(0 < change <= abs(posting.amount) + self._rounding and abs(time - posting.time) < MINUTE
               for posting in self.broker.postings):
            return "the timing of a dividend"
        # Live, a day's fees may accrue before or after the signal of its close.
        accrued = [Decimal(row["accrued"]) for at, body in self.backtest.events("FeesAssessed") if abs(at - time) <= 5 * DAY
                   for row in body["rows"] if row["investor"] == investor]
        return "the timing of a fee" if 0 < change <= max(accrued, default=0) else ""

    def _trade_interval(self, name: str, time: int) -> tuple[int, int]:
        """Returns the interval from the signal or command that caused a trade in this bar to the end of the bar."""
        investor, source, product = self.plan.subscriptions[name]
        signal = self.backtest.latest_signal(source, product, time)
        departures = [at for at, command in self.plan.investor_commands
                      if at <= time and (command["message"], command.get("investor")) == ("CloseInvestor", investor)]
        return min(departures, default=signal.time if signal else self.plan.start), time + self.plan.bar_length

    def _fault_since_signal(self, name: str, time: int) -> str:
        return self._fault_between(*self._trade_interval(name, time))

    def _limit_denial(self, name: str, time: int) -> str:
        """Describes a size limit that denied the trade only in the live run, or returns "". No fault excuses such a denial."""
        since, until = self._trade_interval(name, time)
        expected, actual = ({body["rule"]: body["reason"] for at, body in record.events("IntentReleased")
                             if since <= at < until and body["intent"].rpartition("#")[0] == name}
                            for record in (self.backtest, self.live))
        return next((f"{rule} live: {reason}" for rule, reason in actual.items()
                     if rule in SIZE_LIMITS and rule not in expected), "")

    def _equity_differences(self) -> Iterator[Difference]:
        """A backtest does not round to cents, so the two may differ by what the broker has rounded.

        After an excused difference, the equity must be the one that follows from the live trades.
        """
        rounding = self._rounding
        actual = self.live.equity()
        recipients = {terms["recipient"] for _, body in self.backtest.events("FeeTermsSet") for terms in body["terms"]}
        fee_rounding = 2 * CENT if recipients and rounding else Decimal(0)  # a fraction of a cent can tip a rounded fee
        fee_commands = [[body for _, body in record.events("FeeBasisRecorded") if body["occasion"] in ("terms", "command")]
                        for record in (self.backtest, self.live)]
        for investor, expected in self.backtest.equity().items():
            equity = actual.get(investor, Decimal(0))
            payers = {investor, *(actual if investor in recipients else [])}
            coin_fees = sum(map(self._profit_tolerance, payers)) if self._size_tolerance else 0
            if (excess := abs(expected - equity) - rounding - fee_rounding - coin_fees) > 0:
                cause, is_explained = UNKNOWN_CAUSE, False
                if payers & (self._diverged | self._changed_capital):
                    calculated = self.ledger.equity(investor) - sum(paid for paid in self.ledger.payments(investor) if paid < 0)
                    cause = f"the fills differ. The live payments, fills and fees give {calculated:.2f}"
                    is_explained = not payers & self._unexcused and abs(equity - calculated) <= self.ledger.rounding(investor)
                least, most = equity_range_from_quotes(fee_commands[0], fee_commands[1], investor)
                if cause == UNKNOWN_CAUSE and least <= excess.copy_sign(equity - expected) <= most:
                    cause, is_explained = "live, fees were set or charged at a quote that was newer than the last close", True
                yield Difference(self.plan.end, f"equity of {investor}", plain(expected), plain(equity), cause, is_explained)

    def _trades_by_bar(self, record: AccountRecord) -> dict[tuple[int, str], list[Trade]]:
        trades: dict[tuple[int, str], list[Trade]] = {}
        lag = max(0, -self.broker.rules.clock_offset) * (record is self.live)  # a fill has the broker's time
        for trade in record.trades:
            if trade.quantity:
                bar_time = self.plan.steps[bisect_right(self.plan.steps, trade.time + lag) - 1]
                trades.setdefault((bar_time, trade.subscription), []).append(trade)
        return trades

    def _signal_cause(self, time: int, source: str, product: str) -> str:
        if self.backtest.latest_signal(source, product, time - 1) != self.live.latest_signal(source, product, time - 1):
            return "the previous signal differed"
        for _, intent in self.live.events("StrategyIntent"):
            if (intent["anchor_closed_at"], intent["strategy"], intent["product"]) == (time, source, product):
                return f"live, the rule '{intent['rule']}' fired on these values: {intent['evidence']}"
        return UNKNOWN_CAUSE

    def _sizing_cause(self, reference: Trade, live: Trade) -> str:
        expected, actual = self.backtest.intents[reference.intent], self.live.intents[live.intent]
        if reference.price != live.price:
            return "the mock broker fills at the open plus spread and slippage, but one side used quotes, impact or a cross"
        if expected["close"] != actual["close"]:
            return "the position was already different"
        if Decimal(expected["open"]) and Decimal(actual["open"]):
            for key, name in (("price", "price"), ("virtual_capital", "capital"), ("stop_loss_ratio", "stop ratio")):
                if expected.get(key) != actual.get(key):
                    return f"the entry was sized with a {name} of {actual.get(key)} instead of {expected.get(key)}"
        return self._timing_cause(live.subscription, live.time, True)

    def _timing_cause(self, name: str, time: int, traded_live: bool) -> str:
        _, source, product = self.plan.subscriptions[name]
        signal = self.backtest.latest_signal(source, product, time)
        since, until = self._trade_interval(name, time)
        if signal != self.live.latest_signal(source, product, time):
            return "the signals differ"
        for record, side in [(self.backtest, "in the backtest")] * traded_live + [(self.live, "live")]:
            for at, body in reversed(list(record.events("IntentReleased"))):
                if since <= at < until and body["intent"].rpartition("#")[0] == name:
                    return f"{body['rule']} {side}: {body['reason']}"
        if any(name == f"{group.get('group')}.{product}" and not group.get("same_open") for group in self.plan.commands):
            return "a live group buys as soon as its sale has filled. Pass --same-open to backtest it that way"
        return ""

    def _fault_between(self, since: int, until: int) -> str:
        recovery = min(RECOVERY_TIME, 2 * self.plan.bar_length)
        return next((f"fault: {outage.fault}" for outage in self.outages
                     if outage.began < until and since < outage.ended + recovery), "")
