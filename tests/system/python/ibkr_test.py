"""The Interactive Brokers adapter against its mock: its own tests, conformance, `tally init`, a node, and the self-test."""

from __future__ import annotations

import json
import os
import subprocess
import threading
from collections.abc import Iterator
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from http.server import BaseHTTPRequestHandler, HTTPServer
from random import Random
from typing import Any
from unittest import mock

from adapter_support import MockProcess, adapter_main, compiled, run_node_tests
from rehearsal_ibkr import IbkrFacade
from rehearsal_scenarios import Scenario
from rehearse import prepare
from support import ROOT, TALLY, ProgramTest
from tallystick.rehearsal import faults
from tallystick.rehearsal.clock import DAY
from tallystick.rehearsal.run import rehearse
from tallystick.rehearsal.stack import Stack

LISTINGS = ["--product", "VWCE=VWCE@101"]


class IbkrTest(ProgramTest):
    mock_settings: dict[str, str] = {}

    def setUp(self) -> None:
        super().setUp()
        self.mock = MockProcess(self, "ibkr")
        started = self.mock("start", symbols=[], currency="EUR", settings=self.mock_settings, mishaps=False,
                            cancel_lag_ms="100")
        self.mock("paper")
        self.settings = [f"--setting={name}={value}" for name, value in started["settings"].items()]
        self.write("keys.yaml", json.dumps(started["credentials"])).chmod(0o600)
        self.write("weights.csv", "product,weight\nVWCE,80%\nIE00BDBRDM35,20%\n")

    def init_words(self, *more: str) -> list[str]:
        return ["init", "--broker=ibkr", "--keys=keys.yaml", "--no-console", "--yes", *self.settings, *more]

    def init(self, *more: str) -> None:
        self.tally(*self.init_words("--plan=weights.csv", *LISTINGS, *more))
        broker = self.folder / "data/broker.yaml"
        broker.write_text(broker.read_text().replace("pollMs: 2000", "pollMs: 100"))

    def read(self, *words: str) -> Any:
        return json.loads(self.tally(*words, "--json"))

    def orders(self) -> list[tuple[str, str, str]]:
        return [(row["symbol"], row["quantity"], row["status"]) for row in self.mock("books")["orders"]]

    def await_clean_books(self) -> None:
        def is_clean() -> bool:
            finished = self.run_tally("reconcile")
            with open(self.folder / "background.log", "a") as log:
                log.write(finished.stdout)
            return bool(finished.returncode == 0 and not self.read("drift", "list"))
        self.eventually(is_clean)

    def equities(self) -> dict[str, Decimal]:
        return {row["investor"]: Decimal(row["virtual_capital"]) for row in self.read("statement")["investors"]}


class Adapter(IbkrTest):
    def test_the_adapter_keeps_the_rules_of_ibkr(self) -> None:
        self.assertRegex(run_node_tests(self, compiled("ibkr") / "test/main.js"), r"(?m)^ok 57 ")

    def test_conformance(self) -> None:
        self.write("broker.yaml", (ROOT / "cfg/brokers/ibkr.yaml").read_text().replace("WindowMs: 15000", "WindowMs: 4000"))
        finished = subprocess.run(
            [TALLY, "broker", "conformance", "--config", "broker.yaml", "--kills", os.environ.get("TALLY_BROKER_KILLS", "3"),
             "--mock", f"node {compiled('ibkr') / 'mock/main.js'}"], cwd=self.folder, capture_output=True, text=True)
        self.assertEqual((finished.returncode, finished.stdout.count(" passed ")), (0, 15), finished.stdout + finished.stderr)


class Init(IbkrTest):
    def test_anything_outside_the_scope_is_refused_with_its_reason(self) -> None:
        self.write("levered.yaml", "parts: [{source: breakout, product: AGGH, weight: 1, leverage: 2}]")
        self.mock("hold", symbol="VWCE@102", quantity="2.5", entry="90")
        for options, code, reason in [
                ("--plan=weights.csv", 2, r"(?s)several listings.*VWCE@102.*holds 2.5.*--product VWCE=VWCE@101"),
                ("--product=VWRA --strategy=breakout", 2, "only in USD, but the account is in EUR"),
                ("--product=FDAX --strategy=breakout", 2, "not a stock or an ETF"),
                ("--product=AGGH,IE00BDBRDM35 --strategy=breakout", 2, "the same listing"),
                ("--product=VWCE@102 --strategy=breakout", 6, "a fraction of a share is not supported"),
                ("--product=AGGH --strategy=crossing", 2, "sells short"),
                ("--product=AGGH --strategy=breakout --stop-multiple=2", 2, "no stop order rests"),
                ("--product=AGGH --strategy=breakout --fractional", 2, "needs --broker alpaca"),
                ("--plan=levered.yaml --strategy=breakout", 2, "does not borrow"),
                ("--plan=weights.csv --money=real", 1, "real money needs it")]:
            with self.subTest(options):
                ended = self.run_tally(*self.init_words(*options.split()))
                self.assertRegex(ended.stderr, reason)
                self.assertEqual(ended.returncode, code, ended.stderr)
        self.assertFalse((self.folder / "data/profile.yaml").exists())

    def test_the_default_hosts_are_unreachable_here_and_the_errors_say_so(self) -> None:
        self.write("keys.yaml", json.dumps(self.mock("oauth")))
        ended = self.run_tally("init", "--broker=ibkr", "--keys=keys.yaml", "--plan=weights.csv", "--yes")
        self.assertRegex(ended.stderr, "cannot reach IBKR: .*api.ibkr.com")

    def test_holdings_are_taken_over_through_oauth(self) -> None:
        self.write("keys.yaml", json.dumps(self.mock("oauth")))
        self.mock("hold", symbol="VWCE@101", quantity="10", entry="61.25")
        self.mock("hold", symbol="SPY@105", quantity="3", entry="50")
        self.init("--opening-balances=all")
        self.assertIn(",VWCE,10,61.25,100,", (self.folder / "data/opening-balances.csv").read_text())
        self.assertNotIn("markAgeMsMax", (self.folder / "data/profile.yaml").read_text())
        self.start_node("data")
        self.await_clean_books()


class Node(IbkrTest):
    def test_a_plan_invests_on_delayed_quotes_and_a_small_deposit_waits(self) -> None:
        self.mock("quotes", availability="DpB")
        self.init()
        self.start_node("data")
        bought = [("AGGH@104", "190", "filled"), ("VWCE@101", "761", "filled")]  # 20,000 and 80,000, less a reserve of 5 %
        self.eventually(lambda: sorted(self.orders()) == bought)
        self.await_clean_books()

        self.mock("credit", currency="EUR", amount="200")
        self.read("investor", "add", "bob", "200")
        self.await_clean_books()
        self.eventually(lambda: not self.read("transfer", "list"))
        self.assertRegex(self.tally("status"), "bob-hold-VWCE.*pending, its new money waits until .* minimum commission")
        self.assertEqual(len(self.orders()), 2)
        self.mock("credit", currency="EUR", amount="200")
        self.tally("investor", "deposit", "bob", "200")
        self.await_clean_books()
        self.eventually(lambda: self.orders()[2:] == [("VWCE@101", "3", "filled")])

    def tasks(self) -> list[tuple[str, str]]:
        [account] = json.loads(self.run_tally("status", "--json").stdout)["accounts"]
        return [(task["code"], task["severity"]) for task in account["hosted"]["tasks"] if task["code"].startswith("CASH_")]

    def test_a_fill_far_above_a_delayed_quote_is_an_overdraft_that_a_rebalance_repays(self) -> None:
        self.mock("quotes", availability="DpB")
        self.mock("fills_at", price="110")
        self.init()
        self.start_node("data")
        self.eventually(lambda: self.tasks() == [("CASH_OVERDRAWN", "warning")])
        self.assertIn("tally investor rebalance me", self.run_tally("status").stdout)
        self.mock("fills_at", price="100")
        self.tally("investor", "rebalance", "me", "--yes")
        self.eventually(lambda: len(self.orders()) > 2 and not self.tasks())

    def deposit(self, amount: str, *options: str) -> None:
        self.mock("credit", currency="EUR", amount=amount)
        self.tally("investor", "deposit", "me", amount, *options)
        self.await_clean_books()
        self.eventually(lambda: not self.read("transfer", "list"))

    def subscribe_beside_the_plan(self, leverage: int) -> None:
        self.mock("quotes", availability="DpB")
        self.init()
        self.start_node("data")
        self.eventually(lambda: [order[2] for order in self.orders()] == ["filled"] * 2)
        self.deposit("50000", "--keep-cash")
        self.tally(*"subscription add own --investor me --source desk --product VWCE".split(),
                   "--capital=50000", "--risk=1", f"--leverage={leverage}")

    def test_a_rebalance_is_no_remedy_for_an_overdraft_outside_the_plan(self) -> None:
        self.subscribe_beside_the_plan(leverage=1)
        self.mock("fills_at", price="130")
        self.tally(*"signal send --source desk --product VWCE --direction long --stop 1".split())
        self.eventually(lambda: self.tasks() == [("CASH_OVERDRAWN", "warning")])
        self.assertIn("Their next exit repays it", self.run_tally("status").stdout)

    def test_a_loan_of_a_leveraged_subscription_does_not_change_the_remedy(self) -> None:
        self.subscribe_beside_the_plan(leverage=2)
        self.mock("fills_at", price="130")
        self.tally(*"signal send --source desk --product VWCE --direction long --stop 1".split())
        self.eventually(lambda: [order[2] for order in self.orders()] == ["filled"] * 3)
        self.assertEqual(self.tasks(), [])
        self.deposit("100000")
        self.eventually(lambda: self.tasks() == [("CASH_OVERDRAWN", "warning")])
        self.assertIn("tally investor rebalance me", self.run_tally("status").stdout)

    def test_a_payment_that_the_statement_lacks_so_far_is_no_warning(self) -> None:
        self.init()
        self.start_node("data")
        self.eventually(lambda: [order[2] for order in self.orders()] == ["filled"] * 2)
        self.await_clean_books()
        for amount, code in ("17", "CASH_UNASSIGNED"), ("-21.5", "CASH_MISSING"):
            self.mock("credit", currency="EUR", amount=amount)
            self.eventually(lambda: self.run_tally("reconcile") and self.tasks() == [(code, "info")])
            self.assertIn("book nothing", self.tally("status"))
        self.mock("credit", currency="EUR", amount="-30000")
        self.eventually(lambda: self.run_tally("reconcile") and self.tasks() == [("CASH_MISSING", "critical")])

    def test_a_returned_deposit_is_not_taken_for_a_late_fee(self) -> None:
        self.init()
        self.start_node("data")
        self.eventually(lambda: [order[2] for order in self.orders()] == ["filled"] * 2)
        self.mock("credit", currency="EUR", amount="50")
        self.tally("investor", "deposit", "me", "50")
        self.await_clean_books()
        self.eventually(lambda: not self.read("transfer", "list"))
        self.mock("credit", currency="EUR", amount="-50")
        self.eventually(lambda: self.run_tally("reconcile") and self.tasks() == [("CASH_MISSING", "warning")])
        self.assertIn("the bank has returned it", self.run_tally("status").stdout)

    def test_a_node_that_starts_without_a_login_names_the_address(self) -> None:
        self.init()
        self.mock("log_out")
        self.start("tallyd", "--data", "data")
        self.eventually(lambda: "Log in at https://localhost:5000" in self.run_tally("status").stdout)
        self.mock("log_in")
        self.await_clean_books()

    def test_oauth_announces_the_nightly_pause_while_the_market_is_closed(self) -> None:
        self.write("keys.yaml", json.dumps(self.mock("oauth")))
        self.mock("close_market")
        self.init()
        self.start_node("data")
        self.await_clean_books()
        self.mock("pause", paused=True)

        def broker_state() -> tuple[str, int]:
            hosted = json.loads(self.run_tally("status", "--json").stdout)["accounts"][0]["hosted"]
            return hosted["broker"], hosted["broker_pause_ms"]
        self.eventually(lambda: broker_state() == ("disconnected", 1_200_000))

    def test_payments_arrive_once_and_an_expired_token_raises_an_alert(self) -> None:
        self.mock("hold", symbol="VWCE@101", quantity="10", entry="100")
        self.init("--opening-balances=all")
        node = self.start_node("data")
        self.await_clean_books()
        threading.Event().wait(1)  # a statement has whole seconds, and the payments must follow the import
        tomorrow = f"{datetime.now(timezone.utc) + timedelta(days=1):%Y%m%d}"  # the report is certainly after the first start
        fund = {"conid": "101", "symbol": "VWCE", "reportDate": tomorrow}
        self.mock("post", type="Dividends", amount="20", description="VWCE CASH DIVIDEND EUR 2 PER SHARE", **fund)
        self.mock("post", type="Withholding Tax", amount="-3", description="VWCE CASH DIVIDEND - TAX", **fund)
        self.mock("post", type="Broker Interest Received", amount="8", description="EUR CREDIT INT", reportDate=tomorrow)
        self.mock("post", type="Other Fees", amount="-4.5", description="MARKET DATA", reportDate=tomorrow)
        for _ in range(2):  # a new adapter downloads the statement again
            self.kill(node)
            node = self.start_node("data")
            self.await_clean_books()
            self.assertEqual(self.equities(), {"me": Decimal("101020.5")})
        statement = self.write("statement.xml", self.mock("statement")["xml"])
        self.assertIn("0 facts booked.\nThe books agree",
                      self.tally("reconcile", "--statement", statement, "--file-zone=America/New_York", "--book"))
        self.mock("flex_error", code="1012")
        self.kill(node)
        self.start_node("data")
        self.await_clean_books()
        self.assertRegex(self.tally("broker", "status"), "QUERY_REFUSED.*1012")

    def test_an_expired_login_reaches_the_phone_while_the_market_is_closed(self) -> None:
        received: list[str] = []

        class Phone(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                received.append(self.rfile.read(int(self.headers["content-length"])).decode())
                self.send_response(200)
                self.end_headers()

            def log_message(self, *_: Any) -> None:
                pass
        phone = HTTPServer(("127.0.0.1", 0), Phone)
        self.addCleanup(phone.server_close)
        self.addCleanup(phone.shutdown)
        threading.Thread(target=phone.serve_forever, daemon=True).start()
        self.mock("close_market")
        self.write("phone", f"http://127.0.0.1:{phone.server_port}/phone").chmod(0o600)
        self.init("--phone=phone")
        self.start_node("data")
        self.await_clean_books()
        self.mock("log_out")
        remedy = "Log in at https://localhost:5000"
        self.eventually(lambda: remedy in self.run_tally("status").stdout)
        threading.Event().wait(45)  # a shorter outage is not sent
        self.eventually(lambda: any(remedy in text for text in received))
        self.mock("log_in")
        self.await_clean_books()
        self.assertEqual((self.orders(), self.mock("excesses")["paths"]), ([], []))


class Selftest(IbkrTest):
    def run_selftest(self, code: int, *options: str) -> Any:
        finished = self.run_tally("broker", "selftest", "--json", *options)
        self.assertEqual(finished.returncode, code, finished.stdout + finished.stderr)
        return json.loads(finished.stdout)

    def test_real_money_needs_a_second_run_on_a_later_day(self) -> None:
        self.init()
        self.assertNotIn("code", self.run_selftest(0, "--record=recording"))
        self.assertNotRegex((self.folder / "recording").read_text(), "DU1234567|mocksession|00:11:22|123456789012")
        self.assertEqual(self.run_selftest(0, "--replay=recording")["differences"], [])
        self.assertNotIn("code", self.run_selftest(0))

        self.mock("age", days=1)
        file = self.folder / "data/selftest.json"
        first = json.loads(file.read_text())
        first["started"] -= 86400
        file.write_text(json.dumps({**first, "fills": {key: {**fill, "price": "1"} for key, fill in first["fills"].items()}}))
        self.assertNotIn("code", self.run_selftest(6))
        file.write_text(json.dumps(first))
        code = self.run_selftest(0)["code"]

        real = self.init_words("--plan=weights.csv", *LISTINGS, "--money=real", f"--setting=selftest={code}", "--data=live")
        self.assertIn("login is of a paper account", self.run_tally(*real).stderr)
        self.mock("log_in", accounts=["U1234567"])
        self.assertIn("REAL MONEY", self.tally(*real))


def stay_off_for_nine_days(stack: Stack, random: Random) -> Iterator[int]:
    stack.kill()
    stack.broker.release_order(lost=True)
    yield 9 * DAY
    stack.start()


class Rehearsal(ProgramTest):
    def test_no_order_is_sent_twice_after_a_timeout_a_failover_or_nine_days_off(self) -> None:
        injected = [faults.Fault(faults.process_order_late, 0, "request"),
                    faults.Fault(faults.move_to_another_machine, 0, "request"),
                    faults.Fault(stay_off_for_nine_days, 0, "response")]
        seed, facade = 3, IbkrFacade()
        record = prepare(Scenario(seed, "ibkr"), self.folder)
        with mock.patch("tallystick.rehearsal.run.draw_faults", return_value=list(injected)):
            report = rehearse(TALLY.resolve().parent, record, facade, seed, len(injected))
        self.assertTrue(report.passed, report.text(""))
        self.assertEqual([outage.fault for outage in report.outages], list(map(str, injected)))
        self.assertGreaterEqual(report.outages[-1].ended - report.outages[-1].began, 9 * DAY)
        self.assertEqual({problem.split()[0] for call in report.calls for problem in call.problems}, {"ENTRY_MISSED"})
        client_ids = [order.client_id for order in facade.broker.orders]
        self.assertEqual(len(client_ids), len(set(client_ids)))
        executed = [(order.product, order.time // DAY, order.quantity)
                    for order in facade.broker.orders if order.status == "filled"]
        self.assertEqual(len(executed), len(set(executed)))  # nor under a new id


if __name__ == "__main__":
    adapter_main("ibkr", processes=3)
