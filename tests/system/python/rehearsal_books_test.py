"""Tests that the rehearsal's final checks can fail. One rehearsal is recorded, and each test falsifies a copy of its records.

The machine is off during the first entry, so the fills differ from the backtest's. A split, a dividend, fees, an operator's halt
and a leaver follow. The last bars crash through the limits for the drawdown, the daily loss and one subscription's loss.
"""

import copy
import json
import tempfile
import unittest
from datetime import date, timedelta
from decimal import Decimal
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

from rehearsal_accounts import tally
from support import TALLY, main
from tallystick.rehearsal import run
from tallystick.rehearsal.adapter import MockAdapter
from tallystick.rehearsal.clock import DAY, HOUR
from tallystick.rehearsal.faults import Fault, halt, stay_off
from tallystick.rehearsal.green_status import PositionWatch
from tallystick.rehearsal.plan import Plan
from tallystick.rehearsal.record import BacktestRecord
from tallystick.rehearsal.report import Report

HISTORY = 3
CLOSES = [100] * HISTORY + [104, 105, 106, 106, 107, 98, 98, 98, 104, 105, 106, 107, 108, 109, 110, 111, 112, 113, 80, 80, 80]
GUEST = "rehearsal-guest"
LIMITS = {"drawdownMax": "0.15", "dailyLossFractionMax": "0.1", "dailyLossHaltEnds": "true"}


def prepare(folder):
    (folder / "prices.csv").write_text("date,open,high,low,close,volume\n" + "".join(
        f"{date(2024, 1, 1) + timedelta(day)},{close},{close},{close},{close},1000000\n" for day, close in enumerate(CLOSES)))
    (folder / "other.csv").write_text("date,open,high,low,close,volume\n" + "".join(
        f"{date(2024, 1, 1) + timedelta(day)},{close},{close},{close},{close},1000000\n"
        for day in range(len(CLOSES)) for close in [100 if day < HISTORY + 7 else 180 if day < HISTORY + 11 else 120]))
    (folder / "facts.csv").write_text("date,product,kind,new,old,amount\n"
                                      "2024-01-15,XYZ,split,3,2,\n2024-01-16,ABC,dividend,,,0.4375\n")
    (folder / "s.yaml").write_text("{strategy: s, universe: [a], timeframes: {anchor: 1d}, "
                                   "rules: {a: {long: close > 103, exit: close < 99, stop_loss_ratio: 0.1}}}")
    terms = {"riskFraction": 1, "leverageMax": 0.9, "lossMax": "none", "notionalMax": "none", "stopRequired": True,
             "active": True}
    (folder / "config.yaml").write_text(json.dumps({
        "backtest": "books", "timeframe": "1d", "from": "2024-01-04", "account": {"currency": "USD"},
        "products": [{"product": product, "lot": 1, "tick": 0.01} for product in ("ABC", "XYZ")],
        "bars": [{"product": product, "file": file, "adjusted": "none"}
                 for product, file in (("ABC", "prices.csv"), ("XYZ", "other.csv"))],
        "facts": [{"file": "facts.csv"}],
        "strategies": [{"file": "s.yaml", "name": product, "bind": {"a": product}} for product in ("ABC", "XYZ")],
        "costs": {"takerFee": 0, "makerFee": 0, "perUnit": 0.01, "halfSpreadTicks": 1},
        "investors": [{"investor": "ann", "deposit": 60000}, {"investor": "bob", "deposit": 40000}],
        "subscriptions": [{"subscription": f"{name}-{product}", "investor": name, "source": product, "product": product,
                           "capital": capital, **terms}
                          for name, product, capital in (("ann", "ABC", 60000), ("bob", "ABC", 30000), ("bob", "XYZ", 10000))]}))
    tally(folder, "drill", "rehearse", "--config", "config.yaml", "--life", "--prepare-only", "--out", "out")
    plan = Plan(folder / "out")
    plan.profile["limits"].update(LIMITS)
    next(command for command in plan.commands if command["subscription"] == "bob-ABC")["loss_limit"] = "24000"
    return BacktestRecord(TALLY.resolve().parent, plan)


class FinalBooksTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory(prefix="tally-", ignore_cleanup_errors=True)
        cls.addClassCleanup(folder.cleanup)
        cls.backtest = prepare(Path(folder.name))
        steps = cls.backtest.plan.steps
        faults = [Fault(stay_off, steps[1] - HOUR, "", steps[2] + HOUR), Fault(halt, steps[3] + HOUR, "", steps[3] + 2 * HOUR)]
        with mock.patch.object(run, "with_outage_across_split", return_value=faults), \
                mock.patch.object(run, "evaluate", wraps=run.evaluate) as evaluate:
            cls.report = run.rehearse(TALLY.resolve().parent, cls.backtest, MockAdapter(), 1, 0)
        _, cls.recorded, _, cls.stack = evaluate.call_args.args

    def setUp(self):
        self.live = copy.deepcopy(self.recorded)
        self.investors = {row["investor"]: row for row in self.live.statement["investors"]}
        self.enterContext(mock.patch.dict(self.stack.broker.plan.profile["limits"]))
        for name in ("payments", "departed", "_commands"):
            self.enterContext(mock.patch.object(self.stack, name, copy.deepcopy(getattr(self.stack, name))))

    def evaluate(self):
        report = Report(1, Path(), 0, outages=self.report.outages)
        run.evaluate(report, self.live, self.backtest, self.stack)
        return report

    def assert_violates(self, invariant, pattern):
        found = "\n".join(row.text for row in self.evaluate().violations if row.invariant == invariant)
        self.assertRegex(found, pattern)

    def event(self, message, **fields):
        """The last event of this kind with these fields."""
        return [body for _, body in self.live.events(message) if fields.items() <= body.items()][-1]

    @staticmethod
    def add(row, key, amount):
        row[key] = str(Decimal(row[key]) + Decimal(amount))

    def test_the_true_records_pass_and_reach_every_check(self):
        self.assertTrue(self.report.passed, self.report.text(""))
        self.assertTrue(self.evaluate().passed)
        self.assertIn("equity of ann", [row.subject for row in self.report.differences])
        self.assertEqual({body["rule"] for _, body in self.live.events("TradingHalted")},
                         {"TRADING_HALTED", "DRAWDOWN_EXCEEDED", "DAILY_LOSS_PAUSE"})
        self.assertEqual((self.event("LossLimitReached")["subscription"], self.stack.departed), ("bob-ABC", {GUEST}))
        self.assertEqual([bool(posting.position_before) for posting in self.stack.broker.postings], [True, True])

    def test_an_excused_fill_does_not_excuse_half_the_equity(self):
        self.add(self.investors["ann"], "virtual_capital", -Decimal(self.investors["ann"]["virtual_capital"]) / 2)
        self.assertEqual([row.subject for row in self.evaluate().differences if not row.unavoidable], ["equity of ann"])
        self.assert_violates("books", "ann has an equity of")

    def test_a_cent_with_the_wrong_investor_is_noticed(self):
        self.add(self.investors["ann"], "virtual_capital", "-0.01")
        self.add(self.investors["bob"], "virtual_capital", "0.01")
        self.assert_violates("books", "ann has an equity of .*\nbob has an equity of")

    def test_a_commission_that_the_broker_did_not_charge_is_noticed(self):
        fills = self.stack.broker.fills
        with mock.patch.object(self.stack.broker, "fills", [fills[0]._replace(fee=Decimal(0)), *fills[1:]]):
            self.assert_violates("books", "ann has an equity of")

    def test_a_fill_at_another_price_is_noticed(self):
        self.add(self.event("FillSplit"), "price", "0.01")
        self.assert_violates("books", "did not happen at the broker\n.* belongs to no investor")

    def test_a_share_with_the_wrong_investor_is_noticed(self):
        self.add(self.investors["ann"]["subscriptions"][0], "position", 1)
        self.assert_violates("books", "ann-ABC holds 1 ABC, but its fills give 0")

    def test_a_split_with_too_few_shares_is_noticed(self):
        self.add(self.event("PositionsConverted")["rows"][0], "after", -1)
        self.assert_violates("books", "the split of XYZ turned")

    def test_an_assigned_trade_that_nobody_made_is_noticed(self):
        self.event("PositionUpdated").update(message="DriftResolved", kind="position", resolution="assigned", product="ABC",
                                             subscription="ann-ABC", quantity="5")
        self.assert_violates("books", "ann-ABC was assigned 5 ABC, which the broker did not trade")

    def test_a_cross_off_the_brokers_prices_is_noticed(self):
        rows = [{"intent": "ann-ABC#1", "quantity": "1"}, {"intent": "bob-ABC#1", "quantity": "-1"}]
        cross = self.event("PositionUpdated")
        cross.update(message="InternalNettingSettled", batch="ABC#99", mid="80", rows=rows)
        self.assertNotIn("the cross", str(self.evaluate().violations))
        cross["mid"] = "40"
        self.assert_violates("books", "the cross ABC#99 at 40")

    def test_a_payout_that_the_bank_did_not_send_is_noticed(self):
        self.add(self.investors["ann"], "withdrawals", 100)
        self.assert_violates("books", "ann has withdrawals of 100, but the bank has moved 0")

    def test_a_doubled_fee_is_noticed_although_the_statement_agrees_with_it(self):
        for kind in ("management_fee", "performance_fee"):
            with self.subTest(kind):
                rows = [row for _, body in self.live.events("FeesAssessed") for row in body["rows"] if row["kind"] == kind]
                fee = sum(Decimal(row["charged"]) for row in rows)
                self.add(rows[-1], "charged", fee)
                self.add(self.investors[GUEST], "virtual_capital", -fee)
                self.add(self.investors["rehearsal-manager"], "virtual_capital", fee)
                self.assertNotIn("has an equity", str(self.evaluate().violations))
                self.assert_violates("books", f"{GUEST} bears a {kind.replace('_', ' ')} of")

    def test_an_entry_from_half_the_capital_is_noticed(self):
        entry = self.event("IntentCreated", investor="ann", close="0")
        self.add(entry, "virtual_capital", -Decimal(entry["virtual_capital"]) / 2)
        self.assert_violates("books", f"intent {entry['intent']} was sized from a capital of")

    def test_a_leaver_must_be_paid_in_full_whatever_the_account_holds_back(self):
        self.stack.payments[GUEST][-1] += 1
        for key, amount in (("withdrawals", -1), ("virtual_capital", 1), ("held_back", 1)):
            self.add(self.investors[GUEST], key, amount)
        self.assertEqual([row.text for row in self.evaluate().violations], [f"{GUEST} has left, but is still owed 1.00"])

    def test_a_leaver_may_keep_a_position_only_if_the_broker_cannot_sell_it(self):
        self.stack.departed.add("bob")
        self.assert_violates("lost exit", r"bob-XYZ holds \d+ XYZ, although bob has left")

    def pass_fraction(self, quantity, price):
        """Falsifies an event, so that Bob has passed this much XYZ to the leaver."""
        rows = [{"subscription": "bob-XYZ", "before": quantity, "after": "0"},
                {"subscription": self.investors[GUEST]["subscriptions"][0]["subscription"], "before": "0", "after": quantity}]
        self.event("PositionUpdated").update(message="PositionsConverted", kind="cash_in_lieu", product="XYZ", price=price,
                                             rows=rows)

    def test_a_leaver_may_not_keep_a_fraction_that_makes_a_lot_with_the_other_holders(self):
        self.pass_fraction("0.9", "120")
        self.assertNotIn("the transfer", str(self.evaluate().violations))
        self.assert_violates("lost exit", f"holds 0.9 XYZ, although {GUEST} has left")

    def test_only_a_fraction_passes_between_investors_and_at_the_brokers_price(self):
        self.pass_fraction("2", "60")
        self.assert_violates("books", "moved a quantity that the broker could have traded\n.*fractions of XYZ at 60")

    def test_an_import_off_the_brokers_prices_is_noticed(self):
        holding = {"subscription": "bob-XYZ", "product": "XYZ", "price": "60"}
        self.event("PositionUpdated").update(message="BalancesImported", rows=[{"investor": "bob", "holdings": [holding]}])
        self.assert_violates("books", "the import of XYZ at 60 is off")

    def test_a_drawdown_halt_needs_a_drawdown(self):
        self.stack.broker.plan.profile["limits"]["drawdownMax"] = "0.3"
        self.assert_violates("halt", "the halt DRAWDOWN_EXCEEDED:. has no cause")

    def test_a_pause_needs_a_daily_loss(self):
        self.stack.broker.plan.profile["limits"]["dailyLossFractionMax"] = "0.3"
        self.assert_violates("halt", "the halt DAILY_LOSS_PAUSE:. has no cause")

    def test_a_pause_needs_the_loss_on_its_own_day(self):
        self.event("TradingHalted", rule="DAILY_LOSS_PAUSE")["until"] -= DAY
        self.assert_violates("halt", "the halt DAILY_LOSS_PAUSE:. has no cause")

    def test_a_halt_in_an_operators_name_needs_their_command(self):
        self.stack.submitted("HaltTrading")[0][1]["key"] = "another"
        self.assert_violates("halt", "has no cause")

    def test_an_entry_during_a_halt_that_never_ended_is_noticed(self):
        self.event("TradingHalted", rule="TRADING_HALTED")["scope"] = {"kind": "investor", "name": "ann"}
        for _, rearmed in self.live.events("TradingRearmed"):
            rearmed["scope"] = {"kind": "account", "name": ""}
        self.assert_violates("halt", "intent ann-ABC#. entered although a halt")

    def test_a_closing_at_the_loss_limit_needs_the_loss(self):
        next(command for _, command in self.stack.submitted("AddSubscription") if "loss_limit" in command)["loss_limit"] = "20000"
        self.assert_violates("books", "bob-ABC was closed for a loss")

    def test_a_flat_position_is_not_excused_by_a_reason_that_cannot_be_true(self):
        entered = self.backtest.plan.steps[10]
        for rule in ("JOINED_LATE", "FLATTENED", "WITHDRAWAL", "DRIFT_ASSIGNED", "PROTECTIVE_STOP", "NO_FREE_SLOT", "CLOSED_OUT"):
            with self.subTest(rule):
                watch = PositionWatch(self.stack, self.backtest, Report(1, Path(), 0))
                found = [violation.text for time in (entered, entered + HOUR) for violation in watch.check(SimpleNamespace(
                    time=time, alarms=[], positions=dict.fromkeys(self.stack.subscriptions, Decimal(0)),
                    mismatches={"ann-ABC": {"rule": rule}}), after_fault=True)]
                self.assertIn("ann-ABC is out of position in an open market", found)


if __name__ == "__main__":
    main()
