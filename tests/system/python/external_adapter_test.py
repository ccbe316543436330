"""`tally broker external` between a real node and the example adapter.

TALLY_BROKER_KILLS sets the number of random kills.
"""

import json
import os
import random
import shutil
import signal
import sys
import time
from decimal import Decimal
from pathlib import Path

from external_rig import ExternalTest
from support import contents, main


class External(ExternalTest):
    def test_fees_dividends_and_splits_are_booked_once(self):
        self.start_account()
        self.buy()
        held = self.broker.stocks["SPY"]
        self.post("fee", "-0.35", amount="-0.35", order_id="1")
        self.post("fee", "-2", amount="-2")
        self.post("dividend", held / 2 - 1, symbol="SPY", amount=str(held / 2), tax="1")
        with self.broker.lock:
            self.broker.stocks["SPY"] *= 2
            self.post("split", symbol="SPY", new_shares="2", old_shares="1")
        self.await_event("pnl.fact", "split")
        self.kill(self.host)
        self.start_host()
        self.await_clean_books()
        facts = {event["number"]: event["fact"] for event in self.events("pnl.fact") if "number" in event}
        self.assertEqual([fact["kind"] for fact in facts.values()], ["broker_fee", "account_charge", "dividend", "split"])
        self.assertEqual(facts[1]["trade"], self.events("order.fill")[0]["execution"])
        self.signal("flat")
        self.assertEqual(Decimal(self.fill()["size"]), 2 * held)

    def test_the_host_refuses_entries_that_the_broker_would_not_accept_but_sends_exits(self):
        self.broker.borrowable = False
        self.start_account()
        self.signal("short")
        self.await_event("order.rejected", "NOT_SHORTABLE")
        self.assertEqual(self.broker.orders, [])
        self.buy()
        self.broker.margin = {"equity": "1000", "available": "0", "maintenance": "800"}
        self.eventually(lambda: "MARGIN_LOW" in self.node("alert", "list"))
        self.signal("flat")
        self.fill()
        self.await_fills()
        self.signal("long")
        self.await_event("order.rejected", "MARGIN_LOW")
        self.assertEqual(len(self.broker.orders), 2)

        def margin_alert():
            return next(row for row in json.loads(self.node("alert", "list", "--all", "--json")) if row["rule"] == "MARGIN_LOW")
        self.node("alert", "ack", "MARGIN_LOW")
        self.assertIn("critical MARGIN_LOW", self.run_tally("status", "--data", "data").stdout)
        self.assertEqual((margin_alert()["count"], margin_alert()["ended"]), (1, False))
        self.broker.margin = {"equity": "1000", "available": "1000", "maintenance": "0"}
        self.eventually(lambda: margin_alert()["ended"])

    def test_a_liquidation_becomes_one_reconciliation_break(self):
        self.start_account()
        self.buy()
        with self.broker.lock:
            self.broker.place({"tag": "risk-desk", "symbol": "SPY", "side": "sell", "size": "5", "forced": True})
            self.fill()
        self.await_event("system.drift", "liquidation")
        self.kill(self.host)
        self.start_host()
        result = self.eventually(lambda: self.run_tally("reconcile", "--data", "data", "--json").stdout)
        self.assertFalse(json.loads(result)["clean"])
        self.assertEqual(self.run_tally("reconcile", "--data", "data").returncode, 6)
        self.assertEqual(Decimal(self.status()["positions"][0]["quantity"]), self.broker.stocks["SPY"])
        self.assertEqual({event["difference"] for event in self.events("system.drift") if event.get("difference", "0") != "0"},
                         {"-5"})

    def test_a_dry_run_sends_nothing_and_missed_bars_are_fetched_in_pages(self):
        self.start_account(live=False)
        self.signal("long")
        self.await_event("order.rejected", "DRY_RUN")
        self.assertRegex((self.folder / "background.log").read_text(), 'would send .*"reduce_only":false')
        self.assertEqual(self.broker.orders, [])
        self.add_bars(9)
        self.eventually(lambda: self.recorded_bars() == 10)

    def test_an_operator_resolves_an_order_that_the_broker_has_lost(self):
        self.start_account()
        self.signal("long")
        order = self.eventually(self.working)[0]["tag"]
        self.await_event("order.accepted", order)
        self.broker.orders.clear()
        resolve = ["broker", "resolve", "--config", "broker.yaml", "--by", "ada", "--reason", "confirmed by phone"]
        self.assertNotEqual(self.run_tally(*resolve, order).returncode, 0)  # the host is running
        self.kill(self.host)
        self.assertIn("not found", self.run_tally(*resolve, "T1").stderr)
        self.assertIn("recorded as canceled with 0 filled", self.tally(*resolve, order))
        self.start_host()
        self.await_event("order.canceled", "confirmed by phone")

    def test_a_hung_adapter_is_replaced_and_a_lost_directory_leaves_the_position_closable(self):
        self.edit("broker.yaml", "pollMs", "timeoutMs: 22000\n  pollMs")
        self.start_account()
        self.buy()
        [hung] = self.adapter_pids()
        os.kill(hung, signal.SIGSTOP)
        time.sleep(17)
        self.assertEqual(self.status()["catch_up"]["step"], "reconciliation")  # so the status is not green
        self.eventually(lambda: not Path(f"/proc/{hung}").exists() and self.adapter_pids())
        self.kill(self.host)
        shutil.rmtree(self.folder / "record")
        self.start_host()
        self.await_clean_books()
        self.signal("flat")
        self.fill()
        self.await_fills()
        self.assertEqual(self.broker.stocks["SPY"], 0)

    def test_an_adapter_that_ignores_the_end_of_its_input_dies_with_the_host(self):
        self.edit("broker.yaml", "[python3, adapter.py]", "[sh, -c, 'python3 adapter.py; exec sleep 90']")
        self.start_host()
        [adapter] = self.adapter_pids()
        self.kill(self.host)
        self.eventually(lambda: not contents(f"/proc/{adapter}/cmdline"))

    def test_random_kills_of_the_host_and_the_adapter_leave_the_books_equal(self):
        seed = int(os.environ.get("TALLY_SEED", random.randrange(10**6)))
        print(f"TALLY_SEED={seed}", file=sys.stderr)
        dice = random.Random(seed)
        self.edit("broker.yaml", "pollMs", "orderWindowMs: 1000\n  pollMs")
        self.start_account()
        self.buy()
        for _ in range(int(os.environ.get("TALLY_BROKER_KILLS", "5"))):
            self.broker.fault = dice.choice(["", "", "lose_response"])
            self.signal(dice.choice(["long", "short", "flat"]))
            time.sleep(dice.choice([0, 0.002, 0.05]))  # the moment of the kill
            if self.working():
                self.fill(dice.choice([None, None, 3]))
            if dice.random() < 0.5:
                self.kill(self.host)
                self.start_host()
            else:
                [adapter] = self.eventually(self.adapter_pids)
                os.kill(adapter, signal.SIGKILL)
                self.eventually(lambda: adapter not in self.adapter_pids() and self.status().get("connected"))

        def is_settled():
            while self.working():
                self.fill()
            return not self.status()["orders"] and self.run_tally("reconcile", "--data", "data").returncode == 0
        self.node("halt", "--reason", "end of the test")
        self.eventually(is_settled)
        self.await_fills()
        self.await_clean_books()
        tags = [order["tag"] for order in self.broker.orders]
        self.assertEqual(len(tags), len(set(tags)))
        self.tally("venue", "audit", "--data", "record")

    def test_api_keys_appear_in_no_log_record_or_process_list(self):
        secret = "wrong-key-0451"
        self.write("keys.yaml", f"key: {secret}\n")
        self.edit("adapter.py", "        self.symbols:", "        print(params, os.environ, file=sys.stderr, flush=True)\n"
                  "        self.symbols:")
        self.edit("adapter.py", "import sys", "import os, sys")
        code, output = self.check()
        self.assertEqual(code, 6)
        self.assertIn("the key *** is invalid", output)
        self.host = self.start("tally", "broker", "external", "--config", "broker.yaml")
        self.eventually(lambda: "is invalid" in self.status().get("why", ""))
        [adapter] = self.adapter_pids()
        self.assertNotIn(b"TALLY=", Path(f"/proc/{adapter}/environ").read_bytes())
        self.assertIn("'key': '***'", (self.folder / "background.log").read_text())
        files = [self.folder / "background.log", *(self.folder / "record").rglob("*"), Path(f"/proc/{adapter}/cmdline")]
        self.assertEqual([file for file in files if file.is_file() and secret.encode() in contents(file)], [])

    def test_a_key_file_must_be_private_and_is_never_quoted(self):
        self.write("keys.yaml", "key: [secret-0451\n")
        code, output = self.check()
        self.assertEqual((code, "name: value" in output, "0451" in output), (2, True, False))
        (self.folder / "keys.yaml").chmod(0o640)
        self.assertIn("chmod 600", self.check()[1])

    def test_broker_check_lists_what_is_missing(self):
        self.assertEqual(self.check("--profile", "profile.yaml")[0], 0)
        for name, old, new, text in [
            ("profile.yaml", "clock: live", "clock: bars", "set clock: live"),
            ("broker.yaml", "symbol: SPY", "symbol: SPX", "does not list this symbol"),
            ("broker.yaml", "product: SPY", "product: SPDR", "nothing could trade"),
            ("adapter.py", '["gtc"]', '["day"]', "does not declare gtc"),
            ("adapter.py", 'cash_rounding": "0.01"', 'cash_rounding": "-1"', "'cash_rounding' must be a unit"),
            ("broker.yaml", "lot: 1,", "lot: 0.5,", "the broker has lot 1"),
            ("broker.yaml", "address:", "adress:", "the only setting is `address`"),
            ("broker.yaml", "python3,", "python9,", "cannot find the program 'python9'"),
            ("adapter.py", "import json", "import absent_sdk", "No module named 'absent_sdk'"),
            ("adapter.py", '"lot": "1"', '"margin_rate": "0.1", "lot": "1"', "margin: {fraction: 0.1}"),
            ("adapter.py", '"lot": "1"', '"lot": 1', "the field 'lot' must be a string"),
            ("adapter.py", 'length": "32"', 'length": "0"', "example adapter does not support client order ids"),
        ]:
            with self.subTest(text):
                self.edit(name, old, new)
                code, output = self.check("--profile", "profile.yaml")
                self.edit(name, new, old)
                self.assertEqual(code, 6, output)
                self.assertIn(text, output)

    def test_check_fails_if_a_strategy_would_get_no_bars(self):
        self.write("rule.yaml", "strategy: rule\nuniverse: [main]\ntimeframes: {anchor: 1m}\n"
                   "rules: {main: {long: close > 0, exit: close < 0, stop_loss_ratio: 0.1}}\n")
        self.edit("profile.yaml", "\nproducts:", "\nstrategies: [{file: rule.yaml, bind: {main: SPY}}]\nproducts:")
        self.assertEqual(self.check("--profile", "profile.yaml")[0], 0)
        for old, new, text in [("bars: 1s", "bars: 1h", "cannot be built from bars of 1h"), ("bars: 1h", "", "gets no bars")]:
            self.edit("broker.yaml", old, new)
            code, output = self.check("--profile", "profile.yaml")
            self.assertEqual((code, text in output), (6, True), output)

    def test_an_adapter_that_floods_and_never_initializes_times_out_with_a_short_log(self):
        self.write("adapter.py", "import sys\nprint('noise\\n' * 2000, flush=True)\nsys.stdin.read()\n")
        self.edit("broker.yaml", "pollMs", "timeoutMs: 1000\n  pollMs")
        finished = self.run_tally("broker", "external", "--config", "broker.yaml")
        self.assertIn("did not respond to `initialize`", finished.stderr)
        self.assertLess((finished.stdout + finished.stderr).count("\n"), 300)

    def test_the_host_does_not_start_without_client_order_ids(self):
        self.edit("adapter.py", 'length": "32"', 'length": "0"')
        finished = self.run_tally("broker", "external", "--config", "broker.yaml")
        self.assertEqual(finished.returncode, 2)
        self.assertIn("does not support client order ids", finished.stderr)


if __name__ == "__main__":
    main()
