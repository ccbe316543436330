"""A rehearsed month on a laptop that sleeps at night and is off at weekends. Each day, the phone must get exactly its news."""

from __future__ import annotations

import json
import shlex
import time
from contextlib import ExitStack
from decimal import Decimal
from typing import Callable

from rehearsal_stops import EpisodePlan
from support import TALLY, ProgramTest, main
from tallystick.drills.exchange import flat_bar
from tallystick.rehearsal.adapter import MockAdapter
from tallystick.rehearsal.broker import MockBroker
from tallystick.rehearsal.clock import DAY, HOUR, SECOND, ShiftedClock, from_iso, to_iso
from tallystick.rehearsal.invariants import Observation
from tallystick.rehearsal.stack import Stack

WAKE = 15 * HOUR
POLL_SECONDS = 0.3  # a little more than the notifier's interval under a shifted clock
STEPS_MAX = 100


class March(EpisodePlan):
    """The price gaps through the stop on the 20th."""

    def __init__(self) -> None:
        super().__init__(["AAA"])
        self.bar_length, self.timeframe = DAY, "1d"
        self.start, self.end = from_iso("2024-03-04"), from_iso("2024-04-03")
        days = [day for day in range(self.start - 7 * DAY, self.end, DAY) if day // DAY % 7 not in (2, 3)]
        self.bars["AAA"] = [flat_bar(day, Decimal(100 if day < from_iso("2024-03-20") else 85)) for day in days]
        self.steps = [day for day in days if day >= self.start]


class PhoneMonth(ProgramTest):
    def setUp(self) -> None:
        super().setUp()
        self.phone, self.seen = self.write("phone", ""), 0
        destination = {"name": "phone", "severity": "warning", "json": True, "command": ["sh", "-c", f"cat >> {self.phone}"]}
        settings = {"destinations": [destination], "groupSeconds": 0}  # a night passes in a second
        plan, adapter = March(), MockAdapter()
        plan.services = {"notifier": str(self.write("notify.yaml", json.dumps(settings)))}
        self.broker = MockBroker(plan, ShiftedClock(self.folder / "clock", plan.start + WAKE), adapter.rules)
        self.stack = Stack(TALLY.resolve().parent, self.folder, self.broker, adapter, self.enterContext(ExitStack()), True)

    def type(self, line: str) -> None:
        self.stack.operate(*shlex.split(line), "--by", "ada")

    def news(self) -> list[str]:
        """Returns the unread alerts and any other warning, as in "critical BROKER_DISCONNECTED"."""
        messages = [json.loads(line) for line in self.phone.read_text().split("\n")[:-1]]
        return [f"{row['severity']} {row.get('rule', message['kind'])}" for message in messages
                for row in message["alerts"] or [message] * (message["severity"] != "info")][self.seen:]

    def step(self, seconds: int, pause: float = POLL_SECONDS) -> None:
        self.broker.advance_to(self.broker.clock.now() + seconds * SECOND)
        self.stack.settle()
        time.sleep(pause)

    def until(self, is_reached: Callable[[], object], seconds: int = 2, pause: float = 0) -> None:
        for _ in range(STEPS_MAX):
            self.step(seconds, pause)
            if is_reached():
                return
        self.fail(f"{to_iso(self.broker.clock.now())}: the phone has {self.news()}, and the status {self.codes()}")

    def codes(self) -> set[str]:
        seen = Observation(self.stack, None)
        return {row["code"] for row in seen.problems + seen.tasks}

    def expect(self, *news: str, seconds: int = 10) -> None:
        self.until(lambda: len(self.news()) >= len(news), seconds, POLL_SECONDS)
        self.assertCountEqual(self.news(), news, to_iso(self.broker.clock.now()))
        self.seen += len(news)

    def catch_up(self) -> None:
        self.until(lambda: not self.codes() & {"BROKER_DISCONNECTED", "ACCOUNT_CATCHING_UP", "PRICES_STALE"})
        self.step(2)

    def pass_night(self, day: int) -> None:
        node, is_weekend = self.stack.node, day - self.broker.clock.now() > DAY
        if is_weekend:
            assert node.process
            node.process.terminate()
            node.process.wait()
            self.stack.kill()
        else:
            node.freeze(True)
        self.broker.advance_to(self.broker.markets["AAA"].hours_of(day).opens)
        self.broker.publish("AAA")
        self.broker.advance_to(day + WAKE)
        node.freeze(False)
        self.stack.start()
        self.catch_up()
        if self.broker.positions["AAA"]:  # the desk's exit could not have arrived
            self.expect("warning SIGNALS_MAY_BE_LOST")
            self.type("alert ack SIGNALS_MAY_BE_LOST desk")
            self.expect("info ALERT_ENDED")

    def pay_in(self, line: str, amount: int) -> None:
        self.broker.transfer(Decimal(amount))
        self.type(f"investor {line} {amount}")
        self.step(1, 0)
        self.type("reconcile")

    def signal(self, direction: str) -> None:
        self.type(f"signal send --source desk --product AAA --direction {direction} --stop 0.1")

    def await_shares(self, least: int) -> None:
        self.until(lambda: -sum(stop.quantity for stop in self.broker.resting_stops()) >= least)

    def open_account(self) -> None:
        self.stack.start()
        self.catch_up()
        self.signal("flat")
        self.write("plan.json", json.dumps({"parts": [dict(source="desk", product="AAA", weight=1, risk=1, leverage=1)]}))
        self.type("plan create main --file plan.json")
        self.type("protection stop desk --multiple 1")
        self.pay_in("add ann", 20_000)
        self.step(5)
        self.signal("long")
        self.await_shares(190)

    def lose_broker(self) -> None:
        self.broker.failure = "outage"
        self.until(lambda: "BROKER_DISCONNECTED" in self.codes(), 5)

    def short_outage(self) -> None:
        self.lose_broker()
        for _ in range(3):
            self.step(5)
        self.broker.failure = ""
        self.catch_up()

    def join(self) -> None:
        self.pay_in("add bob", 10_000)
        self.await_shares(290)

    def withdraw(self) -> None:
        self.type("transfer policy --on")
        self.stack.run_as_printed("tally investor withdraw ann 1000 --immediate --by ada --data node".split())
        self.until(lambda: "MONEY_TO_SEND" in self.codes())
        self.expect("info MONEY_TO_SEND", seconds=60)

    def confirm_transfer(self) -> None:
        self.type(f"transfer confirm {json.loads(self.stack.operate('transfer', 'list'))[0]['number']}")
        self.expect("info ALERT_ENDED")

    def send_money(self) -> None:
        self.broker.transfer(Decimal(-1000))
        self.confirm_transfer()

    def announce_deposit(self) -> None:
        self.type("transfer announce bob 500")
        self.until(lambda: "TRANSFER_OPEN" in self.codes())
        for _ in range(8):
            self.step(60)

    def receive_deposit(self) -> None:
        self.broker.transfer(Decimal(500))
        self.type("reconcile")
        self.expect("info TRANSFER_OPEN", seconds=60)
        self.confirm_transfer()

    def outage_with_exit(self) -> None:
        self.signal("long")
        self.await_shares(100)
        self.lose_broker()
        self.signal("flat")
        self.expect("critical BROKER_DISCONNECTED", seconds=2)
        self.broker.failure = ""
        self.until(lambda: not self.broker.positions["AAA"])
        self.expect("info BROKER_RECONNECTED")

    def close_month(self) -> None:
        self.type("period close 2024-03")
        self.expect("info ALERT_ENDED")

    def test_the_phone_gets_all_that_needs_action_and_no_other_warning(self) -> None:
        events: dict[str, Callable[[], None]] = {
            "03-06": self.short_outage, "03-07": self.join, "03-12": self.short_outage, "03-18": self.short_outage,
            "03-20": lambda: self.expect("info STOP_TRIGGERED"), "03-22": self.withdraw, "03-25": self.send_money,
            "03-26": self.announce_deposit, "03-27": self.outage_with_exit, "03-28": self.receive_deposit,
            "04-01": lambda: self.expect("info PERIOD_TO_CLOSE"), "04-02": self.close_month}
        self.open_account()
        for day in self.broker.plan.steps[1:]:
            self.pass_night(day)
            if event := events.get(to_iso(day)[5:10]):
                event()
            self.expect(seconds=20)
        self.assertEqual(self.codes(), set())
        journaled = {row["rule"]: row["count"] for row in json.loads(self.stack.operate("alert", "list", "--all"))}
        self.assertGreaterEqual(journaled["BROKER_DISCONNECTED"], 4)


if __name__ == "__main__":
    main()
