"""Tests of rehearsals, which run the real programs against a mock broker and compare the result with a backtest.

They cover a fixed list of seeds, `tally drill rehearse`, and that the rehearsal's checks detect planted defects.
"""

import json
import shlex
from datetime import date, timedelta
from decimal import Decimal
from subprocess import CompletedProcess
from unittest import mock

from rehearsal_accounts import FULLY_INVESTED, init_account
from rehearsal_parts import run_parts
from rehearsal_scenarios import RECIPES
from rehearsal_stops import run_episodes
from rehearse import run_seed
from support import ROOT, TALLY, ProgramTest, in_turn, main
from tallystick.rehearsal.adapter import MockAdapter
from tallystick.rehearsal.broker import BrokerError, BrokerRules, MockBroker
from tallystick.rehearsal.clock import DAY, SECOND, ShiftedClock
from tallystick.rehearsal.faults import Fault, exit_by_hand, halt_the_market, kill_node, process_order_late, stay_off
from tallystick.rehearsal.fee_quotes import equity_range_from_quotes
from tallystick.rehearsal.late_fees import fees_released_before
from tallystick.rehearsal.plan import Plan, SizeLimits
from tallystick.rehearsal.record import BacktestRecord
from tallystick.rehearsal.run import rehearse
from tallystick.rehearsal.stack import Stack

SEEDS = [seed for seed in range(1, 26) if seed != 12]  # seed 12 takes five times as long
PART_SHARES = 24


class SeedsTest(ProgramTest):
    def test_every_shipped_strategy_has_a_scenario(self):
        self.assertEqual(set(RECIPES), {file.stem for file in (ROOT / "cfg/strategies").glob("*.yaml")})

    def test_the_account_follows_its_backtest_and_survives_faults(self):
        for seed in in_turn(SEEDS, shares=6):
            with self.subTest(seed=seed):
                self.assertTrue(*run_seed(seed, always_faults=True))

    def test_protective_stops_survive_races_and_outages(self):
        for seed in in_turn(range(6), shares=6):  # six seeds include every episode
            with self.subTest(seed=seed):
                self.assertTrue(*run_episodes(seed))

    def test_a_sliced_reversal_may_shrink_with_the_old_positions_loss(self) -> None:
        self.assertTrue(*run_seed(1470010))

    def test_exits_continue_while_a_worker_or_a_child_process_fails(self):
        for share in in_turn(range(PART_SHARES), shares=PART_SHARES):
            with self.subTest(share=share):
                self.assertTrue(*run_parts(share, PART_SHARES))


class FeeQuotesTest(ProgramTest):
    def test_only_a_newer_quote_explains_a_fee_and_only_in_its_direction(self):
        def command(terms, at, price):
            row = {"kind": "performance_fee", "investor": "ann", "recipient": "max", "rate": "0.2", "terms": terms,
                   "equity": str(1000 * price)}
            return [{"marks": [{"product": "A", "at": at, "price": str(price)}], "rows": [row]}]

        for terms, at, investor, expected in [("none", 2, "ann", (-200, 0)), ("none", 2, "max", (0, 200)),
                                              ("first", 2, "ann", (0, 200)), ("none", 2, "bob", (0, 0)),
                                              ("none", 0, "ann", (0, 0))]:
            with self.subTest(terms=terms, at=at, investor=investor):
                self.assertEqual(equity_range_from_quotes(command(terms, 1, 100), command(terms, at, 101), investor), expected)


class LateFeesTest(ProgramTest):
    def test_a_fee_counts_only_if_the_investor_released_capital_between_its_fill_and_its_booking(self):
        fill = [{"message": "FillSplit", "rows": [{"intent": "ann.A#1"}, {"intent": "bob.A#1"}]}]
        fee = [{"message": "FactRecorded", "number": 1, "fact": {"kind": "broker_fee", "trade": "1", "broker_amount": "-4"}},
               {"message": "FactAllocated", "fact": 1,
                "holders": [{"subscription": "ann.A", "position": "-30"}, {"subscription": "bob.A", "position": "-10"}]}]
        ann, bob = ([{"message": "CapitalReleased", "investor": name, "subscription": f"{name}.A"}] for name in ("ann", "bob"))
        entry = [{"message": "IntentCreated", "intent": "ann.B#1", "investor": "ann"}]
        for events, expected in [(fill + ann + entry + fee, 3), (fill + ann + fee + entry, 3), (fill + fee + ann + entry, 0),
                                 (fill + entry + ann + fee, 0), (fill + bob + entry + fee, 0), (ann + fill + entry + fee, 0),
                                 (fill + fill + ann + entry + fee + fee, 6), (fill + fill + fee + ann + entry + fee, 3),
                                 (fill + ann + fee + ann + entry, 0)]:
            with self.subTest(events=[event["message"] for event in events]):
                self.assertEqual(fees_released_before(entry[0], events), expected)


class DrillTest(ProgramTest):
    """A breakout at 104, and a fall through the trailing stop two days later."""

    def setUp(self):
        super().setUp()
        closes = [100] * 8 + [104, 105, 90, 91]
        self.write("prices.csv", "date,open,high,low,close,volume\n" + "".join(
            f"{date(2024, 1, 1) + timedelta(day)},{close}.25,{close + 1},{close - 1},{close},1000\n"
            for day, close in enumerate(closes)))
        self.command = ["drill", "rehearse", "--bars", "ABC=prices.csv", "--strategy", "breakout", "--param", "channel=5",
                        "--from", "2024-01-09"]

    def prepare(self, *options):
        self.tally(*self.command, *options, "--prepare-only", "--out", "out")
        return Plan(self.folder / "out")

    def run_plan(self, plan, *faults):
        programs = TALLY.resolve().parent
        with mock.patch("tallystick.rehearsal.run.draw_faults", return_value=list(faults)):
            return rehearse(programs, BacktestRecord(programs, plan), MockAdapter(), 1, len(faults))

    def violated(self):
        report = self.run_plan(self.prepare())
        self.assertFalse(report.passed)
        return {violation.invariant for violation in report.violations}

    def test_a_rehearsal_needs_only_a_strategy_and_a_price_file(self):
        self.assertIn("passed (bars 4, signals 2, fills 2, faults 0, differences 0, violations 0)", self.tally(*self.command))

    def test_a_copy_of_an_account_pays_for_a_gap_up_and_leaves_the_original_alone(self):
        self.write("s.yaml", "{strategy: s, universe: [a], timeframes: {anchor: 1d}, "
                             "rules: {a: {long: close > 103, exit: close < 99}}}")
        init_account(self.folder, self.prepare(), MockAdapter(BrokerRules(allows_short=False, allows_credit=False)),
                     "--strategy", "s.yaml", *FULLY_INVESTED)

        def files():
            return {file: file.read_bytes() for file in (self.folder / "data").rglob("*") if file.is_file()}
        before = files()
        report = json.loads(self.tally("drill", "rehearse", "--data", "data", "--bars", "ABC=prices.csv", "--from", "2024-01-09",
                                       "--json"))
        self.assertEqual([report[key] for key in ("fills", "differences", "operator_calls", "days_out_of_position")],
                         [2, [], [], 0])
        profits = {name: Decimal(result["profit"]) for name, result in report["results"].items()}
        self.assertEqual(profits["live"], profits["backtest"])
        self.assertLess(profits["plain_backtest"], profits["live"] - 100)  # it has bought more, on credit
        self.assertEqual(files(), before)

    def test_the_mock_broker_refuses_orders_outside_its_terms(self):
        plan = self.prepare()
        rules = BrokerRules(allows_short=False, buying_power=Decimal(1), sizes={"ABC": SizeLimits(2, 50, 0, 0)})
        broker = MockBroker(plan, ShiftedClock(self.folder / "clock", plan.start + SECOND), rules)
        broker.transfer(Decimal("1042.60"))  # ten shares, but not their fee
        for quantity, reason in ((1, "minimum"), (51, "maximum"), (10, "buying power"), (-2, "short")):
            with self.assertRaisesRegex(BrokerError, reason):
                broker.place("A", "ABC", Decimal(quantity))
        self.assertEqual(broker.place("A", "ABC", Decimal(9)).filled, 9)

    def test_a_stop_fills_as_in_the_backtest_while_the_machine_is_off(self):
        init_account(self.folder, self.prepare(), MockAdapter(), "--strategy", self.write("s.yaml", json.dumps({
            "strategy": "s", "universe": ["a"], "timeframes": {"anchor": "1d"},
            "rules": {"a": {"long": "close > 103", "exit": "close < 50", "stop_loss_ratio": 0.05}}})), "--stop-multiple", 1)
        self.tally("drill", "rehearse", "--data", "data", "--bars", "ABC=prices.csv", "--from", "2024-01-09", "--prepare-only",
                   "--out", "protected")
        plan = Plan(self.folder / "protected")
        with mock.patch("tallystick.rehearsal.run.FAULT_FREE_STEPS", 1), mock.patch(
                "tallystick.rehearsal.run.with_outage_across_stop",
                return_value=[Fault(stay_off, plan.steps[2] - 60 * SECOND, "", plan.steps[3] + 60 * SECOND)]):
            report = self.run_plan(plan)
        self.assertEqual((report.fills, len(report.outages), report.violations, report.differences), (2, 1, {}, []))

    def test_a_difference_is_still_reported_after_an_earlier_injected_fault(self):
        plan = self.prepare()
        plan.bars["ABC"][-1] = plan.bars["ABC"][-1]._replace(open=Decimal(91))
        with mock.patch("tallystick.rehearsal.run.FAULT_FREE_STEPS", 1):
            report = self.run_plan(plan, Fault(kill_node, plan.steps[1] - SECOND, "", plan.steps[1] + 20 * SECOND))
        self.assertEqual((len(report.outages), report.violations), (1, {}))
        self.assertEqual([row.unavoidable for row in report.differences], [False, False])

    def run_with_fault_at_the_exit(self, inject, trigger):
        plan = self.prepare()
        with mock.patch("tallystick.rehearsal.run.FAULT_FREE_STEPS", 1):
            return self.run_plan(plan, Fault(inject, plan.steps[3] - SECOND, trigger))

    def test_the_operator_assigns_a_manual_exit_with_the_suggested_command(self):
        report = self.run_with_fault_at_the_exit(exit_by_hand, "")
        self.assertEqual((report.passed, report.fills, [call.cause for call in report.calls]),
                         (True, 1, ["fault: exit by hand"]), report.text(""))

    def test_an_exit_is_not_repeated_by_selling_the_shares_of_another_strategy(self):
        self.write("s.yaml", "{strategy: stays, universe: [a], timeframes: {anchor: 1d}, "
                             "rules: {a: {long: close > 103, exit: close < 1, stop_loss_ratio: 0.02}}}")
        self.write("e.yaml", "{strategy: exits, universe: [a], timeframes: {anchor: 1d}, "
                             "rules: {a: {long: close > 103, exit: close < 99, stop_loss_ratio: 0.1}}}")
        adapter, programs = MockAdapter(BrokerRules(has_grace_time=True)), TALLY.resolve().parent
        init_account(self.folder, self.prepare(), adapter, "--strategy=e.yaml=ABC", "--strategy=s.yaml=ABC")
        self.tally(*"drill rehearse --data data --bars ABC=prices.csv --from 2024-01-09 --prepare-only --out both".split())
        backtest = BacktestRecord(programs, Plan(self.folder / "both"))
        for seed, (inject, trigger) in enumerate([(exit_by_hand, ""), (process_order_late, "request")]):
            fault = Fault(inject, backtest.plan.steps[3] - SECOND, trigger)
            with self.subTest(str(fault)), mock.patch("random.Random.choice", lambda _, choices: choices[0]), \
                    mock.patch.multiple("tallystick.rehearsal.run", FAULT_FREE_STEPS=1, draw_faults=lambda *_: [fault]):
                report = rehearse(programs, backtest, adapter, seed, 1)
                self.assertTrue(report.passed, report.text(""))
                self.assertEqual(report.fills, 1 if inject is exit_by_hand else 2)  # both entries share an order

    def test_an_account_rehearsal_fails_if_it_needs_the_operator_without_an_injected_fault(self):
        plan, place, refused = self.prepare(), MockBroker.place, []
        plan.of_account = True

        def refuse_once(*arguments):
            if refused:
                return place(*arguments)
            refused.append(arguments)
            raise BrokerError("rejected", "no reason")
        with mock.patch.object(MockBroker, "place", refuse_once):
            self.assertIn("operator", {violation.invariant for violation in self.run_plan(plan).violations})

    def test_a_cash_warning_without_a_fault_is_noticed(self):
        plan, transfer = self.prepare(), MockBroker.transfer
        plan.investor_commands = [
            (plan.steps[1], {"message": "DepositFunds", "key": "late", "investor": "guest", "amount": "100"})]
        with mock.patch.object(MockBroker, "transfer", lambda broker, amount, delay: transfer(broker, amount + 7 * bool(delay))):
            self.assertIn("transfer", {violation.invariant for violation in self.run_plan(plan).violations})

    def test_the_rehearsal_detects_a_suggested_command_that_has_no_effect(self):
        with mock.patch.object(Stack, "run_as_printed", return_value=CompletedProcess([], 0, "", "")):
            report = self.run_with_fault_at_the_exit(exit_by_hand, "")
        self.assertIn("remedy", {violation.invariant for violation in report.violations})

    def test_an_unfilled_exit_with_a_healthy_status_counts_as_a_day_in_the_wrong_position(self):
        with mock.patch("tallystick.rehearsal.invariants.alarms_in", return_value=[]):
            report = self.run_with_fault_at_the_exit(halt_the_market, "request")
        self.assertEqual((report.passed, len(report.days_out_of_position)), (False, 1))

    def test_a_one_third_filled_entry_with_a_healthy_status_counts_as_a_wrong_position(self):
        positions = Stack.positions
        with mock.patch.object(Stack, "positions", lambda stack: {name: held / 3 for name, held in positions(stack).items()}):
            self.assertTrue(self.run_plan(self.prepare()).days_out_of_position)

    def test_a_program_with_one_role_runs_on_each_product_of_a_group(self):
        self.write("other.csv", (self.folder / "prices.csv").read_text().replace(",104,1000", ",103,1000"))
        self.write("s.py", "from tallystick import flat, long\ndef decide(bars, parameters, state):\n"
                           "    return long() if bars['main'].close[-1] > 103 else flat()\n")
        self.write("s.yaml", "strategy: s\nuniverse: [main]\ntimeframes: {anchor: 1d}\n"
                             "program: {run: [python3, -m, tallystick, s.py], files: [s.py], lookback: 2}\n")
        output = self.tally("drill", "rehearse", "--bars", "ABC=prices.csv", "--bars", "XYZ=other.csv", "--strategy", "s.yaml",
                            "--slots", 3, "--from", "2024-01-09")
        self.assertIn("passed (bars 4, signals 4, fills 4, faults 0, differences 0, violations 0)", output)

    def test_an_intraday_entry_at_the_close_survives_a_split_unless_the_broker_refuses_to_queue_it(self):
        bars = [(f"08T20:{50 + minute}", 100) for minute in range(9)] + [("08T20:59", 104), ("09T14:30", 52), ("09T14:31", 52)]
        self.write("prices.csv", "ts_utc,open,high,low,close,volume\n" + "".join(
            f"2024-01-{time}:00Z,{price},{price}.25,{price},{price},1000\n" for time, price in bars))
        self.write("facts.csv", "date,product,kind,new,old\n2024-01-09,ABC,split,2,1\n")
        self.write("s.yaml", (ROOT / "cfg/strategies/breakout.yaml").read_text().replace("anchor: 1d", "anchor: 1m"))
        for closed_market, fills in (("queue", 1), ("refuse", 0)):
            finished = self.run_tally("drill", "rehearse", "--bars", "ABC=prices.csv", "--facts", "facts.csv", "--strategy",
                                      "s.yaml", "--param", "channel=5", "--from", "2024-01-08T20:58:00Z",
                                      "--closed-market", closed_market)
            self.assertIn(f"passed (bars 4, signals 1, fills {fills}, faults 0, differences 0", finished.stdout, finished.stderr)
            self.assertEqual("expires before the next open" in finished.stderr, fills == 0)

    def test_a_weekly_strategy_trades_at_mondays_open(self):
        self.write("prices.csv", "date,open,high,low,close,volume\n" + "".join(
            f"2024-01-{day:02},{100 + day}.25,120,90,{100 + day},1000\n" for day in range(1, 17) if day % 7 not in (6, 0)))
        self.write("s.yaml", "{strategy: s, universe: [a], timeframes: {anchor: 1w}, rules: {a: {long: roc(1) > 0}}}")
        output = self.tally("drill", "rehearse", "--bars", "ABC=prices.csv", "--strategy", "s.yaml", "--from", "2024-01-11")
        self.assertIn("passed (bars 4, signals 1, fills 1, faults 0, differences 0, violations 0)", output)

    def test_a_reversal_during_a_long_outage_exits_although_its_entry_has_expired(self):
        closes = [100, 99, 98, 97, 96, 95, 104, 105, *range(90, 81, -1)]
        self.write("prices.csv", "date,open,high,low,close,volume\n" + "".join(
            f"2024-01-{day:02},{close},{close}.25,{close},{close},1000\n" for day, close in enumerate(closes, 1)))
        self.tally("drill", "rehearse", "--bars", "ABC=prices.csv", "--strategy", "crossing", "--param", "fast=2",
                   "--param", "slow=5", "--param", "stop=0.2", "--from", "2024-01-07", "--prepare-only", "--out", "out")
        programs, plan = TALLY.resolve().parent, Plan(self.folder / "out")
        backtest = BacktestRecord(programs, plan)
        self.assertEqual([signal.direction for signal in backtest.signals], [1, -1])
        outage = Fault(stay_off, plan.steps[1] + DAY // 2, "", plan.steps[7])
        with mock.patch("tallystick.rehearsal.run.draw_faults", return_value=[outage]):
            report = rehearse(programs, backtest, MockAdapter(), 1, 1)
        self.assertEqual((report.passed, report.fills), (True, 3), report.text(""))  # the operator enters late
        self.assertEqual([call.problems for call in report.calls], [["ENTRY_MISSED crossing ABC"]])

    def test_a_difference_names_its_cause_and_the_command_that_repeats_it(self):
        self.write("tight.yaml", (ROOT / "cfg/default.yaml").read_text().replace("positionMax: 1000000", "positionMax: 5"))
        command = [*self.command, "--profile", "tight.yaml", "--json"]
        finished = self.run_tally(*command, "--seed=7", "--out", "out")
        self.assertEqual(finished.returncode, 6, finished.stderr)
        report = json.loads(finished.stdout)
        first = report["differences"][0]
        self.assertEqual((first["backtest"], first["live"], report["violations"]), ("buy 120 at 105.26", "none", []))
        self.assertIn("POSITION", first["cause"])
        self.assertEqual(report["differences"][-1]["subject"], "equity of me")
        self.assertEqual(shlex.split(report["repeat"]), [str(TALLY), *command, "--seed", "7"])

    def test_bad_input_is_refused_with_its_cause(self):
        self.write("facts.csv", "date,product,kind,rate\n2024-01-11,ABC,funding,0.001\n")
        for options, cause in ((["--out", "."], "is not empty"), (["--profile", "missing.yaml"], "missing.yaml"),
                               (["--data", "data", "--profile", "a.yaml"], "cannot be combined"), (["--life"], "longer period"),
                               (["--prepare-only"], "requires --out"), (["--facts", "facts.csv"], "does not support facts")):
            finished = self.run_tally(*self.command, *options)
            self.assertNotEqual(finished.returncode, 0)
            self.assertIn(cause, finished.stderr)

    def test_the_rehearsal_detects_a_duplicate_order(self):
        place = MockBroker.place
        with mock.patch.object(MockBroker, "place", lambda *arguments: [place(*arguments), place(*arguments)][0]):
            self.assertLessEqual({"doubled order", "books"}, self.violated())

    def test_the_rehearsal_detects_a_lost_exit(self):
        match = MockBroker._match
        with mock.patch.object(MockBroker, "_match", lambda broker, order: order.quantity > 0 and match(broker, order)):
            self.assertIn("lost exit", self.violated())

    def test_the_rehearsal_detects_a_healthy_status_despite_missing_bars(self):
        request = Stack.request

        def always_green(stack, operation, **fields):
            return {"accounts": [{"hosted": {"problems": []}}]} if operation == "health" else request(stack, operation, **fields)
        with mock.patch.object(Stack, "request", always_green), mock.patch.object(MockBroker, "_emit"), \
                mock.patch.object(MockBroker, "history", return_value=[]):
            self.assertIn("green status", self.violated())


if __name__ == "__main__":
    main()
