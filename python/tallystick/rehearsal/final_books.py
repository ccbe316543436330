"""The checks at the end of a rehearsal (a simulated live run). They compare the account's journal and statement with the mock
broker's records, and need no backtest.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from decimal import Decimal
from typing import Iterator

from .broker import ODD_BALANCE, MockBroker
from .clock import SECOND
from .fee_ceiling import fee_ceiling
from .halts import check_halt_causes, check_halted_entries, check_loss_limits
from .invariants import Violation
from .ledger import ZERO, Ledger, total
from .plan import Plan, plain, subscriptions_of
from .record import AccountRecord
from .stack import Stack


def check_final_books(ledger: Ledger) -> Iterator[Violation]:
    yield from (Violation("books", error) for error in ledger.errors)
    for check in (check_investors, check_fees, check_leavers, check_entry_capital, check_halt_causes, check_loss_limits):
        yield from check(ledger)
    yield from check_halted_entries(ledger.live)
    for check_at_broker in (check_orders, check_stop_fills, check_account):
        yield from check_at_broker(ledger.live, ledger.broker)


def check_investors(ledger: Ledger) -> Iterator[Violation]:
    rows = {row["investor"]: row for row in ledger.live.statement["investors"]}
    for investor in ledger.investors:
        row = rows.get(investor, {"deposits": 0, "withdrawals": 0, "virtual_capital": 0, "subscriptions": []})
        for key, sign in (("deposits", 1), ("withdrawals", -1)):
            if Decimal(row[key]) != (paid := total(abs(amount) for amount in ledger.payments(investor) if amount * sign > 0)):
                yield Violation("books", f"{investor} has {key} of {row[key]}, but the bank has moved {plain(paid)}")
        held = {(one["subscription"], one["product"]): Decimal(one["position"]) for one in row["subscriptions"]}
        traded = ledger.positions(investor)
        for name, product in sorted(held.keys() | traded.keys()):
            booked, filled = held.get((name, product), ZERO), traded.get((name, product), ZERO)
            if booked != filled:
                yield Violation("books", f"{name} holds {plain(booked)} {product}, but its fills give {plain(filled)}")
        if abs(Decimal(row["virtual_capital"]) - ledger.equity(investor)) > ledger.rounding(investor):
            yield Violation("books", f"{investor} has an equity of {row['virtual_capital']}, but their payments, fills and fees "
                                     f"give {ledger.equity(investor):.9f}")


def check_fees(ledger: Ledger) -> Iterator[Violation]:
    for fee, amount in ledger.fees.items():
        if not 0 <= amount <= (ceiling := fee_ceiling(ledger, fee)):
            yield Violation("books", f"{fee.payer} bears a {fee.kind.replace('_', ' ')} of {plain(amount)} for {fee.recipient}, "
                                     f"but the terms allow at most {ceiling:.2f}")


def completes_lot(ledger: Ledger, product: str, quantity: Decimal) -> bool:
    """Whether the fractions of all holders on this side make a lot that the broker would trade."""
    lot = ledger.plan.products[product].lot
    fractions = total(abs(held) % lot for investor in ledger.investors for (_, name), held in ledger.positions(investor).items()
                      if name == product and held * quantity > 0)
    return fractions >= lot and not ledger.broker.is_too_small(product, lot)


def check_leavers(ledger: Ledger) -> Iterator[Violation]:
    """A leaver keeps only what nobody can sell, their unpaid dividends, and cover for the other investors' debts."""
    broker = ledger.broker
    debts = total(max(-ledger.equity(investor), ZERO) for investor in ledger.investors)
    unpaid = {(row.time, row.fact["product"]) for row in broker.postings if row.fact.get("pay_at", 0) > broker.clock.now()}
    for investor in sorted(ledger.stack.departed):
        for (name, product), quantity in ledger.positions(investor).items():
            if not broker.is_too_small(product, quantity) or completes_lot(ledger, product, quantity):
                yield Violation("lost exit", f"{name} holds {plain(quantity)} {product}, although {investor} has left")
        entries = [entry for entry in ledger.entries if ledger.owners[entry.subscription] == investor]
        dividends = total(max(ledger.cash_of(entry, broker.clock.now()), ZERO) for entry in entries
                          if (entry.time, entry.product) in unpaid)
        unconverted = total(broker.value_of(pair, ledger.plan.products[pair].lot)
                            for pair in {entry.product for entry in entries} & ledger.plan.base_currencies.keys())
        if (owed := ledger.cash(investor) - dividends - unconverted - debts) >= ledger.unit + ledger.rounding(investor):
            yield Violation("transfer", f"{investor} has left, but is still owed {owed:.2f}")


def check_entry_capital(ledger: Ledger) -> Iterator[Violation]:
    """An entry is sized from its subscription's equity at the intent's price. Its costs may be booked before or after that."""
    for at, intent in ledger.live.events("IntentCreated"):
        if not Decimal(intent["open"]) or intent["product"] in ledger.plan.base_currencies:
            continue
        name, product = intent["intent"].rpartition("#")[0], intent["product"]
        entries = [entry for entry in ledger.entries
                   if entry.subscription == name and entry.time <= at and entry.serial < intent["serial"]]
        unit_value = Decimal(intent["price"]) * ledger.plan.products[product].multiplier
        unit_value *= ledger.broker.exchange_rate(product, at)
        equity = ledger.allotted_before(name, intent) + total(
            ledger.cash_of(entry, at) + entry.quantity * unit_value * (entry.product == product) for entry in entries)
        # Each entry leaves less than one unit in the buffer, which a withdrawal collects.
        margin = total(entry.costs + ledger.unit for entry in entries)
        if not -margin - ledger.fees_paid_at_most(ledger.owners[name]) <= Decimal(intent["virtual_capital"]) - equity <= margin:
            yield Violation("books", f"intent {intent['intent']} was sized from a capital of {intent['virtual_capital']}, "
                                     f"but its subscription's fills give {equity:.2f}")


def check_orders(live: AccountRecord, broker: MockBroker) -> Iterator[Violation]:
    for client_id, count in Counter(order.client_id for order in broker.orders if order.client_id).items():
        if count > 1:
            yield Violation("doubled order", f"the broker accepted order {client_id} {count} times")
    for client_id, count in Counter(order.client_id for order in broker.cancelled_twice).items():
        yield Violation("repeated cancel", f"the accepted cancel of {client_id} was repeated {count} times while it was pending")
    traded: defaultdict[str, Decimal] = defaultdict(Decimal)
    for trade in live.trades:
        traded[trade.intent] += trade.quantity
    for intent, quantity in traded.items():
        wanted = Decimal(live.intents[intent]["close"]) + Decimal(live.intents[intent]["open"])
        if "#stop-" in intent and broker.rules.adjusts_stops:
            stop = live.intents[intent]
            wanted = max(abs(wanted), broker.in_current_shares(stop["product"], abs(wanted), stop["at"]))
        if abs(quantity) > abs(wanted):
            yield Violation("doubled order", f"intent {intent} asked for {plain(wanted)}, but traded {plain(quantity)}")


def check_stop_fills(live: AccountRecord, broker: MockBroker) -> Iterator[Violation]:
    for order in broker.oversold:
        yield Violation("oversold", f"stop {order.client_id} traded more {order.product} than the account held")
    held: defaultdict[str, Decimal] = defaultdict(Decimal)
    for _, body in live.events("FillSplit", "InternalNettingSettled", "PositionsConverted", "DriftResolved"):
        if body["message"] == "DriftResolved" and body.get("subscription"):
            held[body["subscription"]] += Decimal(body["quantity"])
        for row in body.get("rows", []):
            if body["message"] == "PositionsConverted":
                held[row["subscription"]] = Decimal(row["after"])
                continue
            name, quantity = row["intent"].rpartition("#")[0], Decimal(row["quantity"])
            held[name] += quantity
            if body["batch"] in live.stop_orders and held[name] * quantity > 0:
                yield Violation("oversold", f"stop {body['batch']} traded {plain(abs(held[name]))} more than {name} held")


def check_account(live: AccountRecord, broker: MockBroker) -> Iterator[Violation]:
    totals = live.statement["conservation"]
    if not totals["holds"]:
        yield Violation("books", f"the investors' books differ from the account's by {totals['difference']}")
    cash = broker.cash + broker.cash_in_transit()
    if abs(Decimal(totals["account_cash"]) - cash) > 2 * ODD_BALANCE * broker.rules.has_odd_amounts:
        yield Violation("books", f"the account has {totals['account_cash']} in cash, but the broker has {plain(cash)}")
    booked = {row["currency"]: Decimal(row["account"]) for row in totals["currencies"]}
    for pair, currency in broker.base_currencies.items():
        if (amount := booked.get(currency, ZERO)) != broker.positions[pair]:
            yield Violation("books", f"the account has {amount} {currency}, but the broker has {plain(broker.positions[pair])}")
    for drift in live.statement["drifts"]:
        yield Violation("books", f"reconciliation break {drift['drift']} is open",
                        f"{drift['kind']} {drift['product']}".strip())


def check_assignments(live: AccountRecord, stack: Stack) -> Iterator[Violation]:
    """Checks who was assigned manual trades. Subscriptions to one source exit together, so any of them may get such a trade."""
    traded = {stack.subscriptions[name][1:] for name in stack.hand_trades}
    for at, drift in live.events("DriftResolved"):
        name = drift.get("subscription", "")
        if drift["kind"] == "position" and name in stack.subscriptions and stack.subscriptions[name][1:] not in traded:
            yield Violation("remedy", f"{name} was assigned {drift['quantity']} {drift['product']}, which nobody traded for it")
        if drift["kind"] == "position" and any(
                0 <= created - at < 10 * SECOND and intent["intent"].rpartition("#")[0] == name
                and Decimal(intent["close"]) * Decimal(drift["quantity"]) < 0
                for created, intent in live.events("IntentCreated")):
            yield Violation("doubled order", f"{name} had to trade back an exit that was made twice")


def check_entry_costs(live: AccountRecord, plan: Plan, outages: list[tuple[int, int]]) -> Iterator[Violation]:
    """An unleveraged entry is paid from its own capital, unless a fault lets the price move while its order is open."""
    unleveraged = {name for command in plan.commands if Decimal(command["terms"]["leverage_max"]) <= 1
                   for name in subscriptions_of(command)}
    for at, intent in live.events("IntentCreated"):
        trades = [trade for trade in live.trades if trade.intent == intent["intent"] and trade.subscription in unleveraged]
        if not trades or Decimal(intent["close"]) or any(began < trades[-1].time and at < ended for began, ended in outages):
            continue
        cost = sum(trade.quantity * trade.price for trade in trades) * plan.products[intent["product"]].multiplier
        if cost > Decimal(intent["virtual_capital"]):
            yield Violation("overspent",
                            f"intent {intent['intent']} cost {cost:.2f}, with a capital of {intent['virtual_capital']}")
