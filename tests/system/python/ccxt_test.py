"""The ccxt adapter with ccxt's own classes for Binance, Bybit, Kraken, OKX and Coinbase, against the mocks in adapters/ccxt/mock.

TALLY_KILLS sets the number of random kills in each conformance run. TALLY_TURN selects the markets of those runs.
"""

import datetime
import itertools
import json
import os
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal
from pathlib import Path

from accounts import AccountTest
from adapter_soak import Soak
from adapter_support import MockProcess, adapter_main, compiled, run_node_tests
from setup_support import NO_PROTECTION, Terminal
from stop_cases import StopTest
from support import ROOT, TALLY, ProgramTest, children_of, contents, free_port, in_turn

SPOT, PERPETUAL = "BTC/USDT", "BTC/USDT:USDT"
MARKETS = [("binance", SPOT), ("binance", PERPETUAL), ("bybit", SPOT), ("bybit", PERPETUAL), ("kraken", SPOT), ("okx", SPOT),
           ("coinbase", SPOT)]


class CcxtTest(AccountTest):
    def configure(self, symbol, settings, name="broker.yaml", **external):
        self.address = f"127.0.0.1:{free_port()}"
        product = {"product": "BTC", "symbol": symbol, "lot": "0.001" if symbol == PERPETUAL else "0.00001", "tick": "0.1",
                   "multiplier": 1}
        external = {"adapter": "ccxt", "currency": "USDT", "pollMs": 100, "timeoutMs": 120000, "settings": settings, **external}
        return self.write(name, json.dumps({"broker": "external", "venue": "paper", "account": "demo", "listen": self.address,
                                            "dataDirectory": "broker", "diskReserveMb": 1, "products": [product],
                                            "external": external}))

    def start_mock(self, exchange, symbol):
        self.mock = MockProcess(self, "ccxt")
        started = self.mock("start", symbols=[symbol], currency="USDT", settings={"exchange": exchange})
        self.keys = started["credentials"]
        self.write("keys.yaml", json.dumps(self.keys)).chmod(0o600)
        # The long window keeps a loaded machine from missing an order's deadline.
        self.configure(symbol, {"exchange": exchange, **started["settings"]}, keyFile="keys.yaml", bars="1m", orderWindowMs=50000)
        return started["settings"]["url"]

    def start_host(self):
        self.host = self.start("tally", *"broker external --config broker.yaml --live --by test --reason test".split())

    def go_live(self, exchange, symbol, **sides):
        """Each investor gets half of the mock's cash, and a subscription of their own name with this notional."""
        self.start_mock(exchange, symbol)
        self.start_host()
        terms = "lot: 0.001, margin: {fraction: 0.1}" if symbol == PERPETUAL else "lot: 0.00001"
        text = self.profile(venue=f"  address: {self.address}\n").read_text()
        products = text[text.index("\nproducts:\n"):text.index("\nnetting:")]
        text = text.replace(products, f"\nproducts:\n  - {{product: BTC, {terms}, tick: 0.1, multiplier: 1}}\n")
        text += "signals: {entryExpiryMs: 300000}\n"
        self.write("profile.yaml", text.replace("clock: bars", "clock: live").replace("currency: USD", "currency: USDT"))
        self.node = self.start_node("data", "--profile", "profile.yaml")
        for name, notional in sides.items():
            self.do(f"investor deposit {name} 500000")
            self.do(f"subscription add {name} --investor {name} --source {name} --product BTC --capital 500000 "
                    f"--risk 1 --leverage 1 --notional-max {notional}")
        self.await_clean_books()

    def await_clean_books(self):
        self.eventually(lambda: self.run_tally("reconcile", "--data", "data").returncode == 0)

    def order_for(self, name, direction):
        """Sends a signal, and returns the order that reaches the exchange."""
        known = len(self.mock("books")["orders"])
        self.signal(name, "BTC", direction)
        return self.eventually(lambda: self.mock("books")["orders"][known:])[0]

    def fill(self, order, price, quantity=None):
        self.mock("fill", client_id=order["client_id"], quantity=quantity or order["quantity"], price=price)

    def await_positions(self, **expected):
        self.eventually(lambda: self.positions() == {name: Decimal(quantity) for name, quantity in expected.items()})

    def assert_equity_is_the_exchanges_cash(self):
        cash = next(row["amount"] for row in self.mock("books")["balances"] if row["currency"] == "USDT")
        self.assertEqual(sum(self.equity().values()), Decimal(cash))

    def assert_keys_are_secret(self):
        files = [path for path in self.folder.rglob("*") if path.is_file() and path.name != "keys.yaml"]
        self.assertIn(self.folder / "background.log", files)
        processes = [self.host.pid, *children_of(self.host)]
        files += [Path(f"/proc/{pid}/{part}") for pid in processes for part in ("cmdline", "environ")]
        for path in files:
            for key in self.keys.values():
                self.assertNotIn(key.encode(), contents(path), path)

    def test_init_prompts_for_the_keys_and_takes_a_perpetuals_terms_from_the_exchange(self):
        terminal = Terminal(self, "init", "--risk=0.01", "--setting", "url=" + self.start_mock("bybit", PERPETUAL))
        terminal.answer(("Broker", "bybit"), ("Money", ""), ("Products", PERPETUAL), ("Strategy", "breakout"),
                        ("apiKey: ", self.keys["apiKey"]), ("secret: ", self.keys["secret"]), ("First investor", ""),
                        *NO_PROTECTION, ("deposit in USDT", ""), ("strategies trade", ""))
        terminal.expect("me follows breakout on BTC-USDT-PERP")
        self.assertNotIn(self.keys["secret"], terminal.screen)
        for term in ("lot: 0.001", "margin: {fraction: "):
            self.assertIn(term, (self.folder / "data/profile.yaml").read_text())

    def test_init_names_the_coins_that_stay_outside_the_books(self):
        url = self.start_mock("okx", SPOT)
        self.mock("credit", currency="DOT", amount="500")
        self.write("okx-keys.yaml", json.dumps(self.keys)).chmod(0o600)
        created = self.run_tally("init", "--broker=okx", "--keys=okx-keys.yaml", f"--product={SPOT}", "--money=real",
                                 "--strategy=breakout", "--risk=0.01", f"--setting=url={url}", "--no-console", "--yes")
        self.assertIn("It also holds DOT. ", created.stderr)

    def test_translation(self):
        self.assertRegex(run_node_tests(self, compiled("ccxt") / "test/main.js"), r"# pass [1-9]\d\d\n")

    def test_conformance(self):
        def run(market):
            exchange, symbol = market
            config = self.configure(symbol, {"exchange": exchange}, f"{MARKETS.index(market)}.yaml")
            return subprocess.run([TALLY, "broker", "conformance", "--config", config, "--json", "--kills",
                                   os.environ.get("TALLY_KILLS", "2"), "--mock", f"exec node '{compiled('ccxt')}/mock/main.js'"],
                                  capture_output=True, text=True)
        markets = in_turn(MARKETS)
        with ThreadPoolExecutor(len(markets)) as pool:
            for market, finished in zip(markets, pool.map(run, markets)):
                with self.subTest(market):
                    self.assertEqual(finished.returncode, 0, finished.stdout + finished.stderr)
                    unpassed = [row["scenario"] for row in json.loads(finished.stdout) if row["result"] != "passed"]
                    skipped = {"reversal": market[1] == SPOT, "rounding": market[0] not in ("binance", "bybit"),
                               "adjusted-bars": True}
                    for name in ("rests", "triggers", "cancel-race", "expires", "orphan"):
                        skipped["stop-" + name] = market[0] != "binance"
                    self.assertEqual(unpassed, [name for name in skipped if skipped[name]])

    def spot_round_trip(self, exchange, held):
        self.go_live(exchange, SPOT, ann=40000, bob=20000)
        order = self.order_for("ann", "long")
        self.assertEqual((order["side"], Decimal(order["quantity"])), ("buy", 1))
        self.fill(order, "40000", "0.4")
        self.eventually(lambda: self.positions()["ann"] > 0)
        self.kill(self.host)
        self.fill(order, "40010", "0.6")
        self.start_host()
        self.await_positions(ann=held, bob=0)
        self.await_clean_books()
        self.mock("fault", kind="lose_response")
        self.fill(self.order_for("ann", "flat"), "41000")
        self.await_positions(ann=0, bob=0)
        self.assertEqual(len(self.mock("books")["orders"]), 2)
        self.assertEqual(self.equity()["bob"], 500000)
        self.assert_equity_is_the_exchanges_cash()
        self.check_books()
        self.assert_keys_are_secret()

    def test_an_order_of_a_second_copy_is_found_although_its_client_id_is_short(self):
        def restart(change_directory):
            for process in (self.node, self.host):
                self.kill(process)
            for name in ("data", "broker"):
                change_directory(self.folder / name, self.folder / f"{name}.copy")
            self.start_host()
            self.node = self.start_node("data", "--profile", "profile.yaml")

        self.go_live(in_turn(["okx", "coinbase", "kraken"], 3)[-1], SPOT, ann=40000)
        restart(lambda own, copy: subprocess.run(["cp", "-a", own, copy], check=True))
        self.await_clean_books()
        self.assertLess(len(self.order_for("ann", "long")["client_id"]), 25)
        restart(lambda own, copy: (shutil.rmtree(own), copy.rename(own)))
        self.eventually(lambda: "second copy" in self.run_tally("status", "--data", "data").stdout)

    def test_binance_spot_survives_a_kill_and_a_lost_response(self):
        self.spot_round_trip("binance", held="0.999")

    def test_bybit_spot_survives_a_kill_and_a_lost_response(self):
        self.spot_round_trip("bybit", held="0.999")

    def test_kraken_spot_survives_a_kill_and_a_lost_response(self):
        self.spot_round_trip("kraken", held="1")

    def test_okx_spot_survives_a_kill_and_a_lost_response(self):
        self.spot_round_trip("okx", held="0.999")

    def test_coinbase_spot_survives_a_kill_and_a_lost_response(self):
        self.spot_round_trip("coinbase", held="1")

    def funding_and_liquidation(self, exchange):
        self.go_live(exchange, PERPETUAL, ann=120000, bob=40000)
        entry = self.order_for("ann", "long")
        self.fill(entry, "40000")
        self.await_positions(ann=3, bob=0)
        reduction = self.order_for("bob", "short")
        self.fill(reduction, "40000")
        self.await_positions(ann=3, bob=-1)
        self.assertEqual((entry["reduce_only"], reduction["reduce_only"]), (False, True))

        self.mock("funding", symbol=PERPETUAL, rate="0.0001")
        self.await_clean_books()
        self.assertEqual(self.shares(1), {"ann": -12, "bob": 4})
        self.fill(self.order_for("bob", "flat"), "40000")
        self.await_positions(ann=3, bob=0)

        self.mock("configure", price="36500")
        self.eventually(lambda: "MARGIN_LOW" in self.tally("broker", "status", "--data", "broker"))
        self.mock("liquidate", symbol=PERPETUAL, price="36200")
        self.eventually(lambda: [row for row in self.read("drift list") if row["kind"] == "position"])
        self.run_tally("reconcile", "--data", "data")
        for kind, price in (("position", "--price 36200"), ("cash", "")):
            for row in self.read("drift list"):
                if row["kind"] == kind:
                    self.do(f"drift resolve {row['drift']} --assign ann {price} --reason liquidation")
        self.await_positions(ann=0, bob=0)
        self.assert_equity_is_the_exchanges_cash()
        self.check_books()

    def test_binance_perpetual_books_funding_and_a_liquidation(self):
        self.funding_and_liquidation("binance")

    def test_bybit_perpetual_books_funding_and_a_liquidation(self):
        self.funding_and_liquidation("bybit")

    def test_downloaded_bars_are_backtested(self):
        url = self.start_mock("bybit", PERPETUAL)
        download = ["data", "download", PERPETUAL, "--exchange", "bybit", "--setting", f"url={url}", "--timeframe", "1h",
                    "--from", "2024-02-01", "--out", "btc.csv", "--json", "--until"]
        self.assertEqual(json.loads(self.tally(*download, "2024-04-01"))[0]["added"], 60 * 24)
        self.assertEqual(json.loads(self.tally(*download, "2024-04-11"))[0]["added"], 10 * 24)
        self.assertRegex(self.tally("backtest", "--bars", "btc.csv", "--strategy", "crossing"), "1,?680")

    def test_the_check_refuses_an_exchange_without_client_order_ids_by_name(self):
        self.configure(SPOT, {"exchange": "bitflyer", "allowUntested": True})
        finished = self.run_tally("broker", "check", "--config", "broker.yaml")
        self.assertEqual(finished.returncode, 6, finished.stderr)
        self.assertRegex(" ".join(finished.stdout.split()), "bitflyer cannot be traded safely.*client order ids")

    def test_the_example_configuration_passes_the_check_and_a_wrong_secret_does_not(self):
        url = self.start_mock("bybit", SPOT)
        example = (ROOT / "cfg/brokers/ccxt.yaml").read_text().replace("ccxt-keys.yaml", "keys.yaml")
        self.write("broker.yaml", example.replace("\nproducts:", "\ndiskReserveMb: 1\nproducts:") + f"    url: {url}\n")
        self.assertIn("accepts the key", self.tally("broker", "check", "--config", "broker.yaml"))
        self.write("keys.yaml", json.dumps({**self.keys, "secret": "wrong-secret"}))
        finished = self.run_tally("broker", "check", "--config", "broker.yaml")
        self.assertEqual(finished.returncode, 6)
        self.assertIn("origin_string", finished.stdout)  # Bybit quotes the API key in this error
        self.assertNotIn(self.keys["apiKey"], finished.stdout + finished.stderr)


class BinanceStops(StopTest):
    def open_at_binance(self, symbol, **more):
        terms = "lot: 0.001, tick: 0.1" + (", margin: {fraction: 0.1}" if symbol == PERPETUAL else "")
        self.start_ten_days_ago()
        self.open_stops_account("ccxt", symbol, "USDT", terms, exchange="binance", environment="demo", **more)

    def test_a_stop_on_a_perpetual_goes_missing_and_later_fills_during_a_nine_day_outage(self):
        self.open_at_binance(PERPETUAL)
        stop = self.enter("short")
        self.assertEqual((stop["side"], stop["reduce_only"]), ("buy", True))
        held = self.positions()
        self.mock("configure", algoFault="missing")
        self.pass_hours(0.1)
        self.await_alert("STILL_IN_DOUBT")
        self.mock("configure", algoFault="")
        self.wait(lambda: self.read("order list")[-1]["status"] == "accepted")
        self.shut_down()
        self.pass_hours(1)
        self.fill(stop, "47000")
        self.pass_hours(9 * 24)
        self.boot(new_record=True)
        self.assert_flat_after(orders=2)
        loss = 7000 + Decimal("0.0005") * 87000
        self.assertAlmostEqual(self.equity()["bob"], 400000 + held["bob"] * loss, delta=Decimal("0.02"))

    def test_a_stop_that_finishes_without_an_order_id_is_booked_once(self):
        self.open_at_binance(PERPETUAL)
        stop = self.enter("long")
        self.mock("configure", algoFault="unnamed")
        self.fill(stop, "36000")
        self.send("flat")
        time.sleep(2)  # so that several lookups fail before the adapter identifies the order
        self.wait(lambda: self.pass_hours(0.003) or not any(self.positions().values()))
        self.assert_flat_after(orders=2)

    def test_the_node_monitors_a_distant_stop_until_the_exchange_accepts_it_as_an_order(self):
        def enter_with_distant_stop():
            self.send("long")
            self.fill_market_order()
            self.wait(lambda: "too far from the price" in self.run_tally("status", "--json", "--data", "data").stdout)

        def move_price(price):
            self.price = price
            self.mock("configure", price=price)
            self.pass_hours(0.03)

        self.open_at_binance(SPOT, bars="1m")
        self.mock("configure", priceBand="0.08")
        enter_with_distant_stop()
        self.pass_hours(0.03)
        self.await_clean_books()
        self.assertNotIn("STOP_NOT_RESTING", self.run_tally("status", "--json", "--data", "data").stdout)
        move_price("35900")
        self.assertEqual(self.fill_market_order()["side"], "sell")
        self.wait(lambda: not any(self.positions().values()))
        self.send("flat")

        enter_with_distant_stop()
        move_price("35000")
        [stop] = self.eventually(self.open_orders)
        lot = Decimal("0.001")  # a fee in the coin leaves each investor a fraction of it
        whole_lots = sum(held - held % lot for held in self.positions().values())
        self.assertEqual((Decimal(stop["stop_price"]), Decimal(stop["quantity"])), (32310, whole_lots))
        self.do("replay --verify")
        self.assertEqual(len(self.events("order.rejected")), 2)
        raised = {alert["rule"] for alert in self.events("system.alert") if alert["severity"] != "info"}
        self.assertLessEqual(raised, {"BROKER_DISCONNECTED"})  # on a busy machine, connecting can take over five seconds

    def test_a_stop_survives_rotation_of_the_broker_journal_and_its_exit_waits_for_a_late_fill(self):
        self.open_at_binance(SPOT, bars="1m")
        stop = self.enter("long")
        self.shut_down()
        self.pass_hours(72)
        self.boot()
        self.eventually((self.folder / "data/service/demo/broker.previous").exists)
        self.await_clean_books()
        self.assertEqual(self.open_orders(), [stop])

        self.fill(stop, "36000", "1", late=True)
        self.send("flat")
        self.eventually(lambda: not self.open_orders())
        self.wait(lambda: self.pass_hours(0.003) or "FILLS_MISSING" in self.do("broker status"))
        self.assertEqual(self.open_orders(), [])
        self.mock("release")
        self.assertEqual(Decimal(self.fill_market_order()["quantity"]), Decimal(stop["quantity"]) - 1)
        self.assert_flat_after(orders=3)


class SoakTest(ProgramTest):
    """The subscription has 1 % of the equity, so that the fees of a thousand fills in one day stay below the daily loss limit."""

    def test_soak_at_binance_with_fees_in_a_third_coin_and_then_a_slow_clock(self):
        soak = Soak(self, "binance", SPOT, "USDT")
        soak.mock("credit", currency="BNB", amount="100")
        in_bnb = itertools.cycle((True, False))
        soak.run(capital=10000, end_day=lambda: soak.mock("configure", feesInBnb=next(in_bnb)))
        soak.mock("configure", clockOffsetMs=40000)
        self.kill(soak.node)
        self.start_node("data")
        soak.wait(lambda: "CLOCK_WRONG" in soak.status().stdout, pause=2)
        soak.trade("long")

    def test_soak_at_bybit_until_the_api_key_is_about_to_expire(self):
        soak = Soak(self, "bybit", SPOT, "USDT")
        soak.run(capital=10000)
        soak.mock("configure", keyExpires=f"{datetime.date.today() + datetime.timedelta(days=10)}T00:00:00Z")
        self.kill(soak.node)
        self.start_node("data")
        soak.wait(lambda: "KEY_EXPIRING" in soak.status().stdout, pause=0.5)

    def test_coinbase(self):
        Soak(self, "coinbase", "BTC/USD", "USD").run(capital=10000)

    def test_kraken(self):
        Soak(self, "kraken", "BTC/USD", "USD").run(capital=10000)

    def test_okx(self):
        soak = Soak(self, "okx", SPOT, "USDT")
        soak.mock("configure", demoKey=True)
        soak.run(capital=10000)


if __name__ == "__main__":
    adapter_main("ccxt", processes=2)
