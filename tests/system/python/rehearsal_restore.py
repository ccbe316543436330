"""A week that a restored backup loses, on the whole stack: a newcomer, a payout, a rebalance and a filled stop.

The operator knows the bank statement, and follows the printed steps. Every investor must then have
the statement that the lost node had, which is first checked against the broker's records.
"""

from __future__ import annotations

import json
import re
import shlex
import shutil
import tempfile
from contextlib import ExitStack
from decimal import Decimal
from pathlib import Path
from random import Random

from rehearsal_stops import EpisodePlan, require
from support import TALLY
from tallystick.drills.exchange import flat_bar
from tallystick.rehearsal.adapter import MockAdapter
from tallystick.rehearsal.broker import BrokerRules, MockBroker
from tallystick.rehearsal.clock import DAY, HOUR, SECOND, ShiftedClock, from_iso, to_iso
from tallystick.rehearsal.final_books import check_final_books
from tallystick.rehearsal.invariants import Observation, check_resting_stops
from tallystick.rehearsal.ledger import Ledger
from tallystick.rehearsal.plan import Json, RehearsalError
from tallystick.rehearsal.record import AccountRecord
from tallystick.rehearsal.run import TICKS
from tallystick.rehearsal.stack import Stack

# One price for each day. AAA's stop is at 90, and BBB is held. The last day repeats the close, because a booking accrues its
# investor's fees at the present price.
PRICES = {"AAA": [100, 104, 106, 108, 98, 89, 93, 93, 94, 94], "BBB": [50, 49, 47, 45, 46, 48, 49, 50, 52, 52],
          "CCC": [20, 21, 21, 22, 22, 23, 23, 23, 24, 24]}
PLAN = [{"source": "desk", "product": "AAA", "weight": 0.4, "risk": 1, "leverage": 1}, {"product": "BBB", "weight": 0.3},
        {"source": "desk", "product": "CCC", "weight": 0.2, "risk": 1, "leverage": 1}]
NOON = 12 * HOUR


class WeekPrices(EpisodePlan):
    def __init__(self) -> None:
        super().__init__(PRICES)
        self.bar_length, self.timeframe, self.start = DAY, "1d", from_iso("2024-03-04")
        self.end = self.start + len(PRICES["AAA"]) * DAY
        self.backtest["venue"].update(per_unit=Decimal("0.01"), per_order_min=0, half_spread_ticks=0)
        self.bars = {product: [flat_bar(self.start + day * DAY, Decimal(prices[max(day, 0)])) for day in range(-7, len(prices))]
                     for product, prices in PRICES.items()}


class AdapterWithoutMinimumCommission(MockAdapter):
    """The node then infers the minimum from the fees, most of which are lost with the week."""

    def instrument(self, product: str) -> Json:
        return {key: value for key, value in super().instrument(product).items() if key != "min_commission"}


class LostWeek:
    def __init__(self, stack: Stack, random: Random) -> None:
        self.stack, self.broker, self.random = stack, stack.broker, random
        self.bank_statement: dict[str, tuple[str, str, int]] = {}  # the command, the investor and the amount, by date

    def type(self, line: str, exit_code: int = 0) -> str:
        finished = self.stack.run_as_printed(["tally", *shlex.split(line), *["--data", "node"] * ("--data" not in line)])
        require(finished.returncode, exit_code, f"`tally {line}` ({finished.stderr})")
        return finished.stdout + finished.stderr

    def await_rest(self, *codes: str) -> Observation:
        """Lets time pass until the journal rests, and the status lists the first code and none but these."""
        quiet = 0
        for tick in TICKS:
            journal_end = self.stack.journal_end()
            self.broker.advance_to(self.broker.clock.now() + tick)
            self.stack.settle()
            seen = Observation(self.stack, None)
            rows = seen.problems + [task for task in seen.tasks if task["severity"] != "info" or not task.get("is_alert")]
            # The laptop is off most of the time, and the desk sends no signal meanwhile.
            faults = [row["text"] for row in rows if row["code"] not in (*codes, "SIGNALS_MAY_BE_LOST")]
            faults += [f"no {code}" for code in codes[:1] if all(row["code"] != code for row in rows)]
            with self.broker.lock:
                if "RESTORE_INCOMPLETE" not in codes:  # the status lacks the lost node's stops
                    faults += [row.text for row in check_resting_stops(seen, self.broker)]
                is_busy = self.broker.is_busy
            quiet = 0 if faults or is_busy or journal_end != seen.journal_end else quiet + 1
            if quiet == 2:
                return seen
        raise RehearsalError(f"the account did not come to rest: {faults}")

    def go_to(self, day: int) -> None:
        """The laptop is off between two visits."""
        self.stack.kill()
        for passed in range((self.broker.clock.now() - self.broker.plan.start) // DAY, day + 1):  # a stop may fill on any day
            self.broker.advance_to(max(self.broker.clock.now(), self.broker.plan.start + passed * DAY + NOON))
        for product in PRICES:
            self.broker.publish(product)
        self.stack.start()
        self.await_rest()

    def pay(self, command: str, investor: str, amount: int) -> None:
        self.bank_statement[to_iso(self.broker.clock.now())[:10]] = command, investor, amount
        if command == "withdraw":
            self.type(f"investor withdraw {investor} {amount} --immediate")
            self.await_rest("MONEY_TO_SEND")
            self.stack.pay(investor, Decimal(-amount))
        else:
            self.type(f"investor {command} {investor} {amount}")
            self.stack.pay(investor, Decimal(amount))
        self.type("reconcile")
        self.await_rest()

    def open_account(self) -> None:
        self.go_to(0)
        (self.stack.directory / "plan.json").write_text(json.dumps({"parts": PLAN}))
        self.stack.submit({"message": "SetInstructions", "key": "stops", "by": "ada",
                           "stops": [{"source": "desk", "multiple": "1"}]})
        for product in ("AAA", "CCC"):
            self.stack.submit({"message": "SendSignal", "key": product, "source": "desk", "product": product, "direction": 1,
                               "stop_loss_ratio": "0.1"})
        self.type("plan create main --file plan.json")
        self.type("fee set --to manager --management 0.02 --performance 0.2")
        for investor in ("ann", "cy"):
            self.pay("add", investor, self.random.randint(30_000, 90_000))
        self.type("backup --to backup")
        self.bank_statement.clear()

    def play_week(self) -> None:
        self.go_to(1)
        self.pay("add", "bob", self.random.randint(15_000, 30_000))
        self.go_to(2)
        self.pay("withdraw", "ann", self.random.randint(10_000, 14_000))
        self.go_to(3)
        self.type("investor rebalance --plan main --yes")
        self.await_rest()
        self.go_to(9)  # the broker process drops the newcomer's fills at this moment
        require(self.broker.positions["AAA"], 0, "the position after the stop")

    def restore(self, keeps_broker_directory: bool) -> None:
        self.stack.kill()
        stops = [stop.client_id for stop in self.broker.resting_stops()]
        self.stack.node_directory.rename(self.stack.directory / "lost")
        if not keeps_broker_directory:
            shutil.rmtree(self.stack.broker_directory)
            self.stack.configure()
        self.type("restore --from backup")
        (self.stack.node_directory / "shifted-clock").touch()
        self.stack.start()
        seen = self.await_rest("RESTORE_INCOMPLETE", "CASH_MISSING")
        require([stop.client_id for stop in self.broker.resting_stops()], stops, "the stops during the hold")
        require([row["remedy"] for row in seen.alarms if "drift resolve" in row["remedy"]], [], "the guessed owners")
        warning = re.compile(rf"stops in CCC keep resting.*No stop protects \d+ of {self.broker.positions['BBB']:.0f} BBB at")
        for command in ("status", "drift list"):
            text = " ".join(self.stack.run_as_printed(["tally", *command.split(), "--data", "node"]).stdout.split())
            require(bool(warning.search(text)), True, f"the warning about stops in `tally {command}` ({text})")

    def follow_steps(self) -> None:
        steps = self.type("drift list")
        commands = re.findall("`tally ([^`]*)`", steps)

        def printed(words: str, **values: object) -> str:
            command = next(command for command in commands if words in command)
            return " ".join(str(values.get(word, word)) for word in command.split())

        require("A payment is missing" in self.type("drift assign --yes", 2), True, "the refusal before the payments")
        for date, (command, investor, amount) in self.bank_statement.items():
            self.type(printed(f"investor {command}", NAME=investor, INVESTOR=investor, AMOUNT=amount, DATE=date))
        fills = re.findall(r"Fill (\d+): (\S+) (.*)", steps)
        # The last fill of a day, and the first of the next day, which is in another product.
        earlier, later = next((one[0], other[0]) for one, other in zip(fills, fills[1:])
                              if one[1] != other[1] and any((name in one[2]) != (name in other[2]) for name in PRICES))
        first = fills[0][0]
        stop = next(number for number, _, trade in fills if "stop" in trade)
        assign = printed("drift assign")
        for line, exit_code, words in [
                (f"drift resolve {first} --plan mian --reason restore", 2, "a plan named mian"),
                (f"drift resolve {first} --pro-rata --reason restore", 2, "must reduce"),
                (assign, 2, "Pass --yes"),
                (f"{assign} --yes --owner {first}=dsek", 2, "named dsek"),
                (f"{assign} --yes --owner {stop}=bob", 3, "held only"),
                (f"{assign} --yes --owner {first}=bob --owner {earlier}=later", 0, "unassigned"),
                (f"drift resolve {later} --plan main --reason restore", 2, f"assign fill {earlier} first"),
                (f"{assign} --yes --owner {first}=bob", 0, "Assigned"),
                (f"{assign} --yes", 0, "No fill lacks an owner")]:
            output = self.type(line, exit_code)
            require(words in output, True, f"'{words}' in the output of `tally {line}` ({output})")
        self.type(printed("reconcile"))
        self.broker.advance_to(self.broker.clock.now() + 30 * SECOND)  # a stop that the lost node cancelled rests after a pause
        self.await_rest()
        alerts = self.stack.operate("alert", "list", "--all")
        require([rule for rule in ("RESTORE_INCOMPLETE", "RESTORE_COMPLETED") if rule not in alerts], [], "the missing alerts")

    def outcome(self) -> Json:
        """Each investor's figures, and the broker's fills and stops."""
        figures: Json = {"fills": len(self.broker.fills),
                         "stops": [(stop.product, stop.quantity, stop.stop) for stop in self.broker.resting_stops()]}
        for row in json.loads(self.stack.operate("statement"))["investors"]:
            name = row["investor"]
            figures.update({f"{key} of {name}": row[key] for key in ("virtual_capital", "deposits", "withdrawals", "fees")})
            figures.update({f"{line['key']} of {name}": line["amount"] for line in row["income"]})
            figures.update({f"{held['product']} of {name}": (held["position"], held["realized"])
                            for held in row["subscriptions"]})
        return figures


def run_lost_week(seed: int) -> tuple[bool, str]:
    """Returns whether the seed passed, and its report. The seed draws the amounts. An even one keeps the broker's directory."""
    adapter_type = MockAdapter if seed % 2 == 0 else AdapterWithoutMinimumCommission
    plan, adapter = WeekPrices(), adapter_type(BrokerRules(buying_power=Decimal(2), cancel_time=0))
    directory = Path(tempfile.mkdtemp(prefix=f"tally-lost-week-{seed}-"))
    broker = MockBroker(plan, ShiftedClock(directory / "clock", plan.start + HOUR), adapter.rules)
    try:
        with ExitStack() as cleanup:
            stack = Stack(TALLY.resolve().parent, directory, broker, adapter, cleanup)
            week = LostWeek(stack, Random(seed))
            week.open_account()
            week.play_week()
            lost = AccountRecord(TALLY.resolve().parent, stack.node_directory, stack.environment)
            require(list(check_final_books(Ledger(lost, stack))), [], "the violations before the restore")
            expected = week.outcome()
            week.restore(keeps_broker_directory=seed % 2 == 0)
            week.follow_steps()
            found = week.outcome()
            require({key: (expected.get(key), found.get(key)) for key in {**expected, **found}
                     if expected.get(key) != found.get(key)}, {}, "the figures that differ before and after")
            week.type("replay --verify")
    except RehearsalError as error:
        return False, (f"seed {seed}: FAILED at {to_iso(broker.clock.now())}: {error}\n  Journals and logs: {directory}\n"
                       f"  To repeat: tests/system/python/rehearse.py --seed {seed} --lost-week")
    shutil.rmtree(directory)
    return True, f"seed {seed}: passed ({len(broker.fills)} fills)"
