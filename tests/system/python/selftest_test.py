"""`tally broker selftest` at the bundled mocks, and at a broker with flaws. TALLY_TURN selects exchanges and flaws."""

import json
import os
import re
import shlex
import signal
import socket
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal
from pathlib import Path

from adapter_support import MockProcess, isolate_with
from support import ROOT, TALLY, ProgramTest, contents, free_port, in_turn, main
from tallystick.selftest.assumptions import ASSUMPTIONS, FRACTION_ASSUMPTIONS
from tallystick.selftest.redaction import Redaction

sys.path.insert(0, str(ROOT / "examples/adapter"))
from mock_broker import MockBroker  # noqa: E402

SPOT, PERPETUAL = "BTC/USDT", "BTC/USDT:USDT"
MARKETS = [("binance", SPOT), ("binance", PERPETUAL), ("bybit", SPOT), ("bybit", PERPETUAL), ("kraken", SPOT), ("okx", SPOT),
           ("coinbase", SPOT)]
STOP_STEPS = {"stop", "opposite_order", "second_sale", "stop_found", "stop_cancel", "reduce_only"}
ID_STEPS = {"repeated_id", "reused_id", "filled_id"}


def named(report, result):
    return {row["name"] for row in report["assumptions"] if row["result"] == result}


class SelftestCase(ProgramTest):
    def configure(self, name, external, symbol="SPY", keys=None, simulated=False):
        (self.folder / name).mkdir()
        self.write(f"{name}/keys.yaml", json.dumps(keys or {"key": "unused"})).chmod(0o600)
        return self.write(f"{name}/broker.yaml", json.dumps({
            "broker": "external", "venue": "paper", "account": "demo", "listen": f"127.0.0.1:{free_port()}",
            "simulated": simulated, "products": [{"product": "P", "symbol": symbol, "lot": 1, "tick": "0.01", "multiplier": 1}],
            "external": {"currency": "USD", "pollMs": 100, "keyFile": "keys.yaml", "orderWindowMs": 50000, **external}}))

    def selftest(self, code, *arguments):
        finished = self.run_tally("broker", "selftest", *arguments)
        self.assertEqual(finished.returncode, code, f"{arguments}: {finished.stdout}{finished.stderr}")
        return finished

    def report(self, code, config, *arguments):
        return json.loads(self.selftest(code, "--json", "--config", config, *arguments).stdout)

    def equities_when_clean(self, data):
        self.eventually(lambda: self.run_tally("reconcile", "--data", data).returncode == 0)
        for listing in (["drift", "list", "--all"], ["transfer", "list"]):
            self.assertEqual(json.loads(self.tally(*listing, "--json", "--data", data)), [])
        rows = json.loads(self.tally("statement", "--json", "--data", data))["investors"]
        return {row["investor"]: Decimal(row["virtual_capital"]) for row in rows}

    def for_each(self, cases, test):
        with ThreadPoolExecutor(4) as pool:
            for case, future in [(case, pool.submit(test, *case)) for case in cases]:
                with self.subTest(case):
                    future.result()


class FlawedBrokerTest(SelftestCase):
    def flawed(self, flaws, simulated=False, timeout_ms=5000):
        command = [sys.executable, "-SB", str(Path(__file__).resolve().with_name("flawed_broker.py"))]
        return self.configure(flaws, {"command": command, "settings": {"flaws": flaws}, "orderWindowMs": 1500,
                                      "timeoutMs": timeout_ms}, simulated=simulated)

    def state(self, flaws):
        return json.loads(contents(self.folder / flaws / "state.json") or '{"orders": [], "position": 0}')

    def remains(self, flaws):
        state = self.state(flaws)
        return state["position"], [order["type"] for order in state["orders"] if order["status"] == "open"]

    def test_every_assumption_holds_without_a_flaw(self):
        output = self.selftest(0, "--config", self.flawed("none"), "--price", "101").stdout
        for text in (f"{len(ASSUMPTIONS)} held, 0 broken", "cash changed by -2 USD", "The grace time is 0.3 s", "first investor"):
            self.assertIn(text, output)
        self.assertRegex(output, r"\ncancel +[\d.]+ s +15 s")

    def test_an_adapter_without_facts_passes_and_its_test_is_booked_without_an_alert(self):
        self.tally("init", "--broker", self.flawed("no_facts"), "--yes", "--no-console", "--data", "data")
        self.selftest(0, "--data", "data")
        self.start_node("data")
        self.assertEqual(self.equities_when_clean("data"), {"me": 9998})
        self.assertNotIn("QUERY_REFUSED", (self.folder / "background.log").read_text())

    def test_each_flaw_breaks_its_assumption_and_leaves_nothing(self):
        def test(flaw, name):
            followers = {"second_sale": {"stop_found", "stop_cancel"}, "denies_repeat": ID_STEPS}.get(flaw, set())
            self.assertEqual(named(self.report(6, self.flawed(flaw)), "broken"), {name} | followers)
            self.assertEqual(self.remains(flaw), (0, []))
        self.for_each(in_turn([("slow_list", "open_list"), ("denies_repeat", "repeated_id"), ("lose@market_buy", "purchase"),
                               *((row.name, row.name) for row in ASSUMPTIONS)]), test)

    def test_refusals_place_no_order(self):
        def test(flaws, code, message, *arguments):
            config = self.flawed(flaws, simulated="declared" in flaws)
            self.assertIn(message, self.selftest(code, "--config", config, *arguments).stderr)
            self.assertEqual([order for order in self.state(flaws)["orders"] if order["client_id"] != "MANUAL"], [])
        self.for_each([("real", 4, "has real money, and"), ("real declared", 4, "cannot tell"), ("no_kind", 4, "cannot tell"),
                       ("holding", 4, "position of 3 SPY", "--keep-coins"), ("foreign_order", 4, "has open orders (1)"),
                       ("halted", 4, "not tradable"), ("a", 2, "bundled adapter", "--record", "new"),
                       ("b", 2, "Choose a new file", "--record", "b/keys.yaml"), ("c", 2, "Choose one of: P", "--product", "Q"),
                       ("d", 2, "positive number", "--price", "NaN"), ("e", 2, "multiple of 1", "--quantity", "1.5"),
                       ("f", 2, "Omit the other options", "--replay", "new"),
                       ("g", 2, "broker quotes 100", "--price", "1000"), ("h", 2, "broker quotes 100", "--price", "10")], test)
        self.assertFalse((self.folder / "new").exists())

    def test_a_built_in_adapter_is_refused(self):
        self.assertIn("built-in 'fix' adapter", self.selftest(2, "--config", ROOT / "cfg/brokers/fix.yaml").stderr)
        self.assertIn("no account in nope", self.selftest(2, "--data", "nope", "--config", "any.yaml").stderr)

    def test_a_closed_market_that_refuses_orders_breaks_nothing(self):
        self.assertIn("the steps that need a fill were skipped", self.selftest(0, "--config", self.flawed("closed")).stdout)

    def test_a_failure_ends_flat_or_states_what_is_left(self):
        def test(flaws, remains, message):
            errors = self.selftest(1, "--config", self.flawed(flaws)).stderr
            self.assertRegex(errors, message)
            self.assertEqual(self.remains(flaws), remains)
            self.assertEqual("could not clean up" in errors, remains != (0, []))
        stop = r"stop order to sell 1 SPY \(client id T9\w+, order id 3\)"
        cases = [("sale no_exit", (1, []), r"position in SPY is 1, and was 0.*\n.*not today"),
                 ("no_stop_cancel", (1, ["stop"]), stop + " is open.\n.*position in SPY is 1"),
                 ("outage", (1, ["stop"]), stop + " may be open.\n.*could not be read.*bought 1 and sold 0"),
                 ("rival", (5, []), "position in SPY is 5.*bought 1 and sold 1"),
                 ("hang@stop_sell", (0, []), "did not respond"), ("garbage", (0, []), "cannot interpret"),
                 *((f"crash@{moment}", (0, []), "out of memory") for moment in ("limit_buy", "market_buy", "market_sell"))]
        self.for_each(in_turn(cases), test)

    def test_the_cleanup_limits_only_orders_that_may_hide_a_fill(self):
        def test(flaws, code, quantity, position, sales, message):
            config = self.flawed(flaws, timeout_ms=5000 if position else 60000)
            finished = self.selftest(code, "--config", config, "--quantity", quantity)
            self.assertIn(message, finished.stderr)
            self.assertEqual(self.remains(flaws), (position, []))
            self.assertEqual([(row["type"], row["side"]) for row in self.state(flaws)["orders"]].count(("market", "sell")), sales)
            self.assertEqual("first investor" in finished.stdout, not position)
        self.for_each(in_turn([("busy", 1, "1", 0, 1, "overloaded"), ("thin_sell", 6, "5", 0, 5, "broken: sale"),
                               ("no_bids", 1, "1", 1, 4, "position in SPY is 1"),
                               ("thin_buy minimum", 1, "2", 1, 0, "smallest order is 2")]), test)

    def test_an_assumption_that_the_node_does_not_need_has_no_consequence(self):
        output = self.selftest(0, "--config", self.flawed("no_unique_id repeated_id")).stdout
        self.assertIn("the broker created a second order", output)
        self.assertNotIn("If it is false", output)

    def hold_at_stop(self, flaws, *arguments):
        """Starts a self-test that waits with a position and a stop until `release`."""
        command = [TALLY, "broker", "selftest", "--config", self.flawed(flaws, timeout_ms=100000), *arguments]
        process = subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                   start_new_session=True)
        self.addCleanup(self.kill, process)
        self.eventually(lambda: self.remains(flaws) == (1, ["stop"]))
        process.stdout.close()  # as when the terminal is closed
        return process

    def release(self, flaws, process, code):
        self.write(f"{flaws}/continue", "")
        self.assertEqual((process.wait(60), self.remains(flaws)), (code, (0, [])))

    def test_a_signal_ends_flat(self):
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            process = self.hold_at_stop(flaws := f"wait@stop_sell {number.name}")
            os.killpg(process.pid, number)
            self.release(flaws, process, 8)

    def test_nothing_else_starts_during_the_test(self):
        (self.folder / "data").mkdir()
        process = self.hold_at_stop(flaws := "wait@stop_sell", "--data", "data")
        node, config = self.start("tallyd", "--data", "data"), f"{flaws}/broker.yaml"
        self.assertIn("may be trading", self.selftest(7, "--config", config).stderr)
        self.assertIn("selftest` is trading", self.run_tally("broker", "external", "--config", config, "--data", "data").stderr)
        self.assertEqual(node.wait(60), 7)
        self.assertIn("selftest` is running", (self.folder / "background.log").read_text())
        self.release(flaws, process, 0)

    def test_another_node_of_the_cluster_stops_the_test(self):
        def add_peer(address):
            settings["book"] = [{"id": "00000000000000b0", "name": "b", "address": address, "duty": "voter", "gone": False,
                                 "version": 1}]
            self.write("data/cluster.json", json.dumps(settings))
        (self.folder / "data").mkdir()
        settings = {"cluster": "c", "name": "a", "listen": "127.0.0.1:1", "certificates": "", "founder": True, "via": []}
        port = free_port()
        add_peer(f"127.0.0.1:{port}")
        process = self.hold_at_stop("wait@stop_sell", "--data", "data")
        arguments = ["--config", self.flawed("real"), "--data", "data"]
        with socket.create_server(("127.0.0.1", port), backlog=1):
            self.release("wait@stop_sell", process, 7)
            self.assertIn("node b is running", self.selftest(7, *arguments, "--nodes-stopped").stderr)
            # Those two connections have filled the queue, so the node now seems unreachable.
            self.assertIn("pass --nodes-stopped", self.selftest(7, *arguments).stderr)
            self.assertIn("real money", self.selftest(4, *arguments, "--nodes-stopped").stderr)


class PaperExample(MockBroker):
    def place(self, order):
        response = super().place(order)
        if response[0] == 200 and "limit" not in order:
            self.on_fill(order["tag"], order["size"], "100")
        return response


class BundledAdapterTest(SelftestCase):
    def paper(self, adapter, symbol, **settings):
        mock, currency = MockProcess(self, adapter), "USD" if adapter == "alpaca" else "USDT"
        started = mock("start", symbols=[symbol], currency=currency, settings=settings, cancel_lag_ms="100")
        mock("paper")
        external = {"adapter": adapter, "currency": currency, "settings": {**settings, **started["settings"]}}
        return mock, self.configure(str(mock.process.pid), external, symbol, started["credentials"], simulated=True)

    def record_and_replay(self, mock, config, *arguments):
        file = config.with_name("recording")
        report = self.report(0, config, "--record", file, *arguments)
        self.assertNotIn("open", [order["status"] for order in mock("books")["orders"]])
        for key in json.loads(config.with_name("keys.yaml").read_text()).values():
            self.assertNotIn(key, file.read_text())
        self.assertNotRegex(file.read_text(), "[0-9a-f]{64}")  # a signature
        requests = mock("traffic")["requests"]
        self.assertIn("Differences: 0", self.selftest(0, "--replay", file).stdout)
        self.assertEqual(mock("traffic")["requests"], requests)
        return report, file.read_text()

    def test_exchanges(self):
        def test(exchange, symbol):
            mock, config = self.paper("ccxt", symbol, exchange=exchange)
            coins = int((exchange, symbol) == ("binance", SPOT))
            if coins:
                mock("credit", currency="BTC", amount="1")
                self.assertIn("pass --keep-coins", self.selftest(4, "--config", config).stderr)
            report, _ = self.record_and_replay(mock, config, *["--keep-coins"] * coins)
            untested = STOP_STEPS if exchange != "binance" else {"reduce_only"} if symbol == SPOT else set()
            self.assertEqual(named(report, "not tested"), untested | (set() if exchange == "coinbase" else ID_STEPS))
            dust = Decimal((report["dust"] or "0").split()[0])
            self.assertAlmostEqual(Decimal(mock("books")["positions"][0]["quantity"]), coins + dust, delta=Decimal("1e-8"))
            self.assertLess(dust, Decimal("0.00001"))
        self.for_each(in_turn(MARKETS), test)

    def test_a_foreign_conditional_order_is_refused(self):
        def test(exchange, symbol):
            mock, config = self.paper("ccxt", symbol, exchange=exchange)
            mock("manual_order", symbol=symbol, side="buy", type="stop", quantity="0.01", stop_price="50000")
            self.assertRegex(self.selftest(4, "--config", config).stderr, r"has open orders \((algo-)?\d+\)")
            self.assertEqual(len(mock("books")["orders"]), 1)
        self.for_each([("binance", PERPETUAL), ("okx", SPOT)], test)

    def test_the_first_investor_bears_each_test_and_its_later_fees(self):
        def test(exchange, symbol):
            mock, config = self.paper("ccxt", symbol, exchange=exchange) if exchange else self.paper("alpaca", symbol)
            data = f"{config.parent.name}/data"
            if exchange:  # too little for the node to correct, so the test's first fill is dated before `tally init`
                mock("configure", clockOffsetMs=-3900)

            def check():
                equities = self.equities_when_clean(data)
                [cash] = [Decimal(row["amount"]) for row in mock("books")["balances"] if row["currency"].startswith("USD")]
                self.assertAlmostEqual(sum(equities.values()), cash, delta=Decimal("1e-6"))
                self.assertEqual(equities.get("bob", 5000), 5000)
            self.tally("init", "--broker", config, "--investor=zoe", "--yes", "--no-console", "--data", data)
            for has_run in (False, True):
                self.selftest(0, "--data", data)
                if not exchange:
                    order = "00000000-0000-4000-8000-" + mock("books")["fills"][-1]["order_id"][-12:].zfill(12)
                    mock("post", activityType="FEE", netAmount="-0.04", orderId=order)
                node = self.start_node(data)
                check()
                if not has_run:
                    json.loads(self.tally("investor", "add", "bob", 5000, "--no-plan", "--from=zoe", "--json", "--data", data))
                    self.eventually(lambda: "bob" not in self.tally("transfer", "list", "--data", data))
                elif not exchange:  # Alpaca posts a day's total only after its last trade
                    mock("fee", kind="REG", amount="0.03")
                check()
                node.terminate()
                node.wait()
        self.for_each(in_turn([("", "SPY"), *MARKETS]), test)

    def test_the_dust_of_a_test_before_the_account_was_created_opens_no_break(self):
        _, config = self.paper("ccxt", SPOT, exchange="bybit")
        self.assertTrue(self.report(0, config)["dust"])
        self.tally("init", "--broker", config, "--yes", "--no-console", "--data", "data")
        self.start_node("data")
        self.equities_when_clean("data")

    def test_alpaca_and_a_replay_that_differs(self):
        mock, config = self.paper("alpaca", "SPY")
        mock("accrue_fees")
        report, text = self.record_and_replay(mock, config)
        self.assertEqual(len(named(report, "held")), len(ASSUMPTIONS))
        self.assertNotIn("00000000-0000-4000-8000-000000000000", text)  # the account's id
        edited = text.replace("sell_to_close", "sell_to_open").replace('"status": "canceled"', '"status": "open"')
        output = self.selftest(6, "--replay", self.write("edited", edited)).stdout
        self.assertRegex(output, "`place`: the adapter sent the new request POST .*sell_to_close")
        self.assertIn("`order`: the adapter responded", output)
        for damaged in (text[:text.rindex("\n{")], text.replace('"alpaca"', '"../alpaca"', 1)):
            self.assertIn("not a complete recording", self.selftest(2, "--replay", self.write("damaged", damaged)).stderr)
        mock("market", open=False)
        names = [row.name for row in ASSUMPTIONS]
        self.assertEqual(named(self.report(0, config), "held"), set(names[:names.index("purchase")]))

    def test_alpaca_with_fractional_shares(self):
        mock, config = self.paper("alpaca", "SPY", fractional="true")
        report, _ = self.record_and_replay(mock, config)
        self.assertEqual(named(report, "held"), {row.name for row in ASSUMPTIONS + FRACTION_ASSUMPTIONS})
        orders = {(row["type"], row["time_in_force"], Decimal(row["quantity"]) % 1 > 0) for row in mock("books")["orders"]}
        self.assertEqual(orders, {("limit", "day", True), ("market", "day", True), ("stop", "gtc", False)})

    def test_planted_secrets_are_not_recorded(self):
        mock, config = self.paper("ccxt", SPOT, exchange="binance")
        keys = json.loads(config.with_name("keys.yaml").read_text())
        body = {"code": -1102, "uid": 73519046, "account_number": "PLANTED1", "ips": ["PLANTED2"],
                "more": [{"retail_portfolio_id": "PLANTED3", "accountAlias": "PLANTED4"}],
                "msg": f"kept: user 73519046 of PLANTED1 used {keys['apiKey']} and {keys['secret']}"}
        mock("configure", nextResponse={"path": "/openOrders", "status": 400, "body": body,
                                        "headers": {"set-cookie": "PLANTED5"}})
        errors = self.selftest(1, "--config", config, "--record", "recording").stderr
        text = (self.folder / "recording").read_text()
        self.assertIn("kept: user", text)
        self.assertIn("signature=REDACTED", text)
        for secret in ("PLANTED", "73519046", *keys.values()):
            self.assertNotIn(secret, text + errors)

    def test_redaction_keeps_trading_data(self):
        redaction, kept = Redaction(["a/b+c="]), '"orderId":9007199254740993123,"price":0.1234560,"qty":"123456.5"}'
        masked = redaction.mask_fields('{"uid":123456,"note":"orderId","msg":"a%2Fb%2Bc%3D",' + kept)
        self.assertEqual(redaction.mask_values(masked), '{"uid":0,"note":"REDACTED","msg":"REDACTED",' + kept)

    def test_the_example_adapter_from_init_to_clean_books(self):
        mock = PaperExample()
        started = mock.on_start(["SPY"])
        self.addCleanup(mock.server_close)
        self.addCleanup(mock.shutdown)
        external = {"command": [sys.executable, str(ROOT / "examples/adapter/adapter.py")], "settings": started["settings"]}
        config = self.configure("example", external, keys=started["credentials"])
        self.assertIn("`tally broker selftest` first", self.tally("init", "--broker", config, "--investor", "ann", "--yes"))
        self.assertIn("with --price", self.selftest(2).stderr)
        node = self.start_node("data")
        self.eventually(lambda: self.run_tally("reconcile").returncode == 0)
        self.assertIn("is running on", self.selftest(7).stderr)
        node.terminate()
        node.wait()
        report = json.loads(self.selftest(0, "--price", "100", "--json").stdout)
        self.assertEqual(named(report, "not tested"), STOP_STEPS | ID_STEPS | {"fees"})
        self.assertEqual(report["cash_changes"], {"USD": "-0.02"})
        self.start_node("data")
        self.equities_when_clean("data")
        for amount, payer, message in ((10**9, "ann", "ann has only"), (5, "nn", "no investor 'nn'")):
            self.assertIn(message, self.run_tally("investor", "add", "bob", amount, "--from", payer).stderr)
        fund = ["transfer", "fund", "1000001", "--from", "ann"]
        self.assertIn("no recorded deposit", self.run_tally(*fund).stderr)
        self.assertIn(" ".join(fund), self.tally("investor", "add", "bob", 500))
        self.eventually(lambda: self.run_tally("reconcile") and " ".join(fund) in self.run_tally("status").stdout)
        self.assertIn("exceeds this investor's equity", self.run_tally(*fund[:-1], "cy").stderr)
        self.tally(*fund, "--key", "k")
        self.eventually(lambda: "bob" not in self.tally("transfer", "list"))
        self.assertIn("already processed", self.tally(*fund, "--key", "k"))
        self.assertIn("pending deposit can be funded", self.run_tally(*fund).stderr)
        equities = self.equities_when_clean("data")
        self.assertEqual(equities["bob"], 500)
        self.check_a_mistaken_funding_returns(equities)
        self.check_a_payout_goes_to_another_investor(equities)

    def advised_command(self, start):
        def printed():
            self.run_tally("reconcile")
            return re.findall(f"`tally ({start}[^`]*)`", self.run_tally("status").stdout)
        return shlex.split(self.eventually(printed)[0])

    def await_status_without(self, pattern):
        """`tally status` waits only two seconds for a new health check, and then prints the previous one."""
        self.eventually(lambda: not re.search(pattern, self.run_tally("status").stdout))

    def check_a_mistaken_funding_returns(self, equities):
        for number, name, payer in ((3, "typo", "ann"), (5, "slip", "bob")):  # the same amount must find each payer
            self.tally("investor", "add", name, 300, "--from", payer)
            self.eventually(lambda: name not in self.tally("transfer", "list"))
            undo_withdrawal = ["undo", "withdrawal", (number + 1) // 2, "--reason", "typo"]
            back = f"`tally investor deposit {payer} 300"
            self.assertRegex(self.run_tally(*undo_withdrawal).stderr, f"PAID_OUT.*`tally undo deposit {number} .*{back}")
            self.assertIn(back, self.tally("undo", "deposit", number, "--reason", "typo"))
            self.assertIn(f"unless you already have, run {back}", self.run_tally(*undo_withdrawal).stderr)
            self.tally(*self.advised_command(f"investor deposit {payer} 300"))
            self.eventually(lambda: self.run_tally("reconcile") and payer not in self.tally("transfer", "list"))
            self.await_status_without("CASH_")
            rows = json.loads(self.tally("statement", "--json"))["investors"]
            self.assertEqual({row["investor"]: equity for row in rows if (equity := Decimal(row["virtual_capital"]))}, equities)

    def check_a_payout_goes_to_another_investor(self, equities):
        self.tally("investor", "close", "bob", "--yes")
        self.tally(*self.advised_command("investor deposit ann 500"))
        confirm = self.advised_command(r"transfer confirm \d+ \d+")
        refusal = self.run_tally("transfer", "fund", confirm[3], "--from", "bob", "--data", "data").stderr
        self.assertIn(" ".join(confirm[:4]) + " --data data`", refusal)
        self.tally(*confirm)
        self.assertEqual(self.run_tally("reconcile").returncode, 0)
        self.assertEqual(json.loads(self.tally("transfer", "list", "--json")), [])
        self.await_status_without("CASH_|MONEY_TO_SEND")
        rows = json.loads(self.tally("statement", "--json"))["investors"]
        self.assertEqual({row["investor"]: Decimal(row["virtual_capital"]) for row in rows}["ann"], equities["ann"] + 500)
        self.tally("replay", "--verify")


if __name__ == "__main__":
    isolate_with("alpaca", "ccxt")
    main()
