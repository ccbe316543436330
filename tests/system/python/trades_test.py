"""Open positions, closed trades and an investor's own transfers, through the HTTP API with the rights of each role."""

import json
from decimal import Decimal

import charts_test
import console_api_test
from statements_test import Account
from support import main

AMOUNTS = {"profit", "quantity", "subscription", "investor"}


def columns(rows, names):
    return [tuple(row.get(name) for name in names.split()) for row in rows]


class Trades(Account):
    serve, request, ok = console_api_test.Api.serve, console_api_test.Api.request, console_api_test.Api.ok
    response, get = charts_test.Charts.response, charts_test.Charts.get

    def setUp(self):
        super().setUp()
        self.open()
        self.bar("2026-03-02", SPY=100)

    def read(self, user, path):
        response = self.get(user, path)
        return response["rows"] if "rows" in response else response["row"]

    def follow(self, investor, capital, *options):
        self.do("investor", "deposit", investor, capital)
        self.do("subscription", "add", investor, "--investor", investor, "--source", "desk", "--product", "SPY",
                "--capital", capital, "--risk", "0.25", "--leverage", 1, *options)

    def add_provider(self):
        self.do("user", "add", "pat", "--role", "provider", "--of", "desk", "--no-password")
        token = self.do("user", "token", "pat", "--description", "test").strip()
        self.headers["pat"] = {"Authorization": "Bearer " + token}
        return token

    def test_a_trade_spans_flat_to_flat_and_its_amounts_are_hidden_from_other_users(self):
        self.follow("ann", 20000)
        self.follow("bob", 10000)
        self.trade("desk", "long")
        self.bar("2026-03-03", SPY=110)
        self.serve("ada", "anna")
        self.add_provider()
        shown = "investor quantity entry_price price profit profit_ratio sizing_stop"
        self.assertEqual(columns(self.read("anna", "trades/open"), shown), [("ann", "100", "100", "110", "1000", "0.1", "50")])
        self.assertEqual(columns(self.read("pat", "trades/open"), shown), [(None, None, "100", "110", None, "0.1", "50")])

        self.do("fact", "split", "SPY", "2:1", "--date", "2026-03-04")
        self.bar("2026-03-04", SPY=60)
        self.trade("desk", "short")
        self.bar("2026-03-05", SPY=66)
        before = self.get("ada", "span")["offset"]
        for investor in ("ann", "bob"):
            self.ok("ada", f"subscriptions/{investor}/close", {"confirm": True})
            self.bar()
        self.ok("ada", "facts", {"fact": {"kind": "dividend", "product": "SPY", "per_unit": "1"}, "date": "2026-03-03"})

        own = self.read("anna", "investors/ann/trades")
        self.assertEqual(columns(own, "direction quantity entry_price exit_price profit profit_ratio exit_reason"),
                         [(-1, "183", "60", "66", "-1098", "-0.1", "operator"), (1, "200", "50", "60", "2100", "0.21", "signal")])
        self.assertEqual(round(int(own[1]["duration_s"]) / 3600), 48)
        self.assertEqual(self.read("anna", "investors/ann/statement")["result"], "1002")
        whole = self.read("ada", "sources/desk/trades")
        self.assertEqual(columns(whole, "quantity profit"), [("274", "-1644"), ("300", "3150")])
        for user in ("anna", "pat"):
            self.assertEqual(self.read(user, "sources/desk/trades"),
                             [{key: value for key, value in row.items() if key not in AMOUNTS} for row in whole])
            self.assertEqual(self.read(user, "sources/desk/performance"), self.read("ada", "sources/desk/performance"))
            for path in ("sources/other/trades", "sources/other/statistics", "sources/other/performance", "investors/bob/trades"):
                self.assertEqual(self.response(user, path)[0], 404, path)
        figures = {key: float(value) for key, value in self.read("anna", "sources/desk/statistics").items()}
        for key, value in {"trades": 2, "win_rate": 0.5, "profit_factor": 3150 / 1644, "max_drawdown": -1644 / 33150}.items():
            self.assertAlmostEqual(figures[key], value, msg=key)
        self.assertEqual(self.read("anna", "sources/desk/statistics?at=" + before)["trades"], "1")

    def test_a_protective_stop_is_shown_on_the_position_and_later_as_its_exit_reason(self):
        self.follow("ann", 20000)
        self.do("protection", "stop", "desk", "--multiple", 1)
        self.do("signal", "send", "--source", "desk", "--product", "SPY", "--direction", "long", "--stop", "0.25")
        self.bar()
        self.bar(SPY=80)
        self.serve("anna")
        stops = [row["stop"] for row in self.read("anna", "trades/open")]
        self.assertEqual(columns(stops, "level distance loss resting"), [("75", "0.0625", "5000", "200")])
        self.bar(SPY=74)
        self.assertEqual(columns(self.read("anna", "investors/ann/trades"), "profit exit_reason"), [("-5200", "stop")])

    def test_an_exit_with_a_reused_idempotency_key_is_not_dropped_silently(self):
        self.follow("ann", 20000)
        self.serve("ada")
        token = self.add_provider()
        for action, key, stop in (("long", 1, None), ("flat", "exit", None), ("flat", "exit", None), ("long", 2, 0.5),
                                  ("flat", "exit", None)):
            self.ok("pat", "/hooks/demo",
                    {"token": token, "product": "SPY", "action": action, "key": key, "stop_loss_ratio": stop})
            self.bar()
        self.assertEqual(sorted((row["outcome"], row["reason"][:10]) for row in self.read("pat", "deliveries") if row["reason"]),
                         [("accepted", "it did not"), ("duplicate", "it repeats"), ("refused", "it repeats")])
        alert, = self.eventually(lambda: self.read("ada", "alerts?rule=CONSOLE_SIGNAL_REFUSED"))
        self.assertEqual(alert["severity"], "critical")
        self.assertIn("source 'desk'", self.request("pat", "signals", {"source": "dsek", "product": "SPY", "direction": 0})[1])

    def test_an_api_exit_with_a_reused_idempotency_key_also_raises_an_alert(self):
        self.follow("ann", 20000)
        self.serve("ada")
        self.add_provider()
        for direction, key in ((0, "exit"), (1, "entry"), (0, "exit")):
            self.ok("pat", "signals", {"product": "SPY", "direction": direction, "key": key, "stop_loss_ratio": "0.5"})
            self.bar()
        alert, = self.eventually(lambda: self.read("ada", "alerts?rule=CONSOLE_SIGNAL_REFUSED"))
        self.assertEqual(alert["severity"], "critical")

    def test_an_invitation_warns_of_an_unknown_investor(self):
        self.follow("ann", 20000)
        for name in ("ann", "anne", "zoltan"):
            invited = self.run_tally("user", "invite", name, "--role", "investor", "--of", name, "--data", "data")
            self.assertEqual((invited.returncode, "no deposit" in invited.stderr, "Did you mean 'ann'" in invited.stderr),
                             (0, name != "ann", name == "anne"), invited.stderr)

    def test_an_investor_withdraws_idle_cash_once_and_nothing_is_sold(self):
        self.follow("ann", 20000)
        self.trade("desk", "long")
        self.do("investor", "deposit", "ann", 6000)
        self.subscribe("idle", "ann", 3000, "--loss-limit", 1000)
        self.do(*"group add pool --investor ann --source turn --products SPY --slots 1 --capital 2000 --leverage 1".split())
        self.serve("ada", "anna")

        def balances():
            row = self.read("anna", "investors/ann/statement")
            cash = {line["subscription"]: line["cash"] for line in row["subscriptions"]}
            return [Decimal(one) for one in (row["withdrawable_without_sales"], cash["ann"], cash["idle"], row["pooled"])]

        def withdraw(user, path, amount, key):
            return self.request(user, path, {"message": "WithdrawFunds", "investor": "ann", "amount": amount, "key": key})
        for user, amount in (("anna", "15000.01"), ("anna", "2000.001"), ("ada", "2000")):
            status, text = withdraw(user, "commands", amount, "denied")
            self.assertEqual((status, "--immediate" in json.loads(text)["detail"]), (422, user == "ada"), text)
            self.assertEqual(balances(), [15000, 10000, 3000, 2000])
        self.assertIn("only 15,000.00 can be withdrawn", withdraw("ada", "withdrawals", "60000", "denied")[1])
        for _ in range(2):
            self.assertEqual(withdraw("anna", "commands", "4000", "once")[0], 200)
            self.assertEqual(balances(), [11000, 10000, 1000, 1000])
        self.assertEqual(withdraw("ada", "withdrawals", "11000", "rest")[0], 200)
        self.bar()
        self.assertEqual(balances(), [0, 0, 1000, 0])
        self.assertEqual(columns(self.read("anna", "trades/open"), "quantity"), [("100",)])
        self.assertNotIn("tally ", self.request("anna", "commands", {})[1])

        self.ok("anna", "deposits", {"amount": "500"})
        number, = (row["number"] for row in self.read("anna", "transfers?open=true") if row["kind"] == "deposit")
        self.eventually(lambda: ("TRANSFER_OPEN", number)
                        in columns(self.get("ada", "/status")["accounts"][0]["tasks"], "code subject"))
        self.assertEqual(balances()[0], 0)
        self.do("transfer", "confirm", number)
        self.assertEqual(balances()[0], 500)


if __name__ == "__main__":
    main()
