"""Tests of corporate actions, fees, transfers, groups and statements through the HTTP API, with each role's permissions."""

import json
import subprocess
import sys
import urllib.error
import urllib.request

from statements_test import FOREIGN_PRODUCTS, Account
from support import free_port, main

OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
USERS = {"ada": ["operator"], "ben": ["operator"], "aud": ["auditor"], "anna": ["investor", "--of", "ann"],
         "robert": ["investor", "--of", "bob"]}


class Api(Account):
    def serve(self, *users):
        self.headers = {}
        self.write("password", "correct horse battery staple")
        for name in users:
            self.do("user", "add", name, "--role", *USERS[name], "--password-file", "password")
            self.headers[name] = {"Authorization": "Bearer " + self.do("user", "token", name, "--description", "test").strip()}
        self.base = f"http://127.0.0.1:{free_port()}/v1"
        self.start("tally", "console", "--listen", self.base.split("/")[2], "--data", "data")
        self.eventually(lambda: self.request(users[0], "span")[0] == 200)

    def log_in(self, user):
        login = json.dumps({"name": user, "password": "correct horse battery staple"}).encode()
        origin = {"Origin": self.base.removesuffix("/v1")}
        with OPENER.open(urllib.request.Request(self.base + "/login", login, origin)) as response:
            self.headers[user] = {"Cookie": response.headers["Set-Cookie"].split(";")[0], **origin}

    def request(self, user, path, body=None):
        request = urllib.request.Request(self.base + (path if path.startswith("/") else "/accounts/demo/" + path),
                                         None if body is None else json.dumps(body).encode(),
                                         self.headers[user])
        try:
            with OPENER.open(request) as response:
                return response.status, response.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()
        except OSError:
            return 0, ""

    def ok(self, user, path, body=None):
        status, text = self.request(user, path, body)
        self.assertEqual(status, 200, text)
        return text

    def read(self, user, path):
        answer = json.loads(self.ok(user, path))
        return answer.get("rows", answer.get("row", answer))

    def send(self, user, message, **fields):
        return self.request(user, "commands", {"message": message, **fields})[0]

    def test_an_investor_sees_their_hurdle(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)
        self.serve("ada", "anna")
        fee = {"kind": "performance_fee", "rate": "0.2", "recipient": "manager", "hurdle": "0.0365"}
        self.assertEqual(self.send("ada", "SetFeeTerms", terms=[fee]), 200)
        self.bar("2026-03-05")
        self.assertEqual(self.read("anna", "fees/terms")[0]["hurdle"], "0.0365")
        self.assertEqual(self.read("anna", "fees/balances")[0]["hurdle"], {"rate": "0.0365", "accrued": "3"})

    def test_an_investor_sees_only_their_part_of_facts_fees_and_statements(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)
        self.invest("bob", 5000)
        self.serve("ada", "anna")
        fee = {"kind": "performance_fee", "rate": "0.2", "recipient": "manager"}
        self.assertEqual([self.send(user, "SetFeeTerms", terms=[fee]) for user in ("anna", "ada")], [403, 200])
        dividend = {"fact": {"kind": "dividend", "product": "SPY", "per_unit": "0.5"}, "date": "2026-03-04"}
        self.assertEqual(self.request("anna", "facts", dividend)[0], 403)
        self.assertEqual(self.request("ada", "facts", {**dividend, "date": "4 March"})[0], 400)
        self.ok("ada", "facts", dividend)
        split = {"kind": "split", "product": "SPY", "new_shares": 2, "old_shares": 1}
        self.ok("ada", "facts", {"fact": split, "date": "2026-03-06"})
        self.bar("2026-03-05")
        self.bar("2026-03-06", SPY=50)
        self.bar("2026-03-31")
        self.bar("2026-04-01")

        self.assertEqual([row["status"] for row in self.read("ada", "facts")], ["booked", "booked"])
        self.assertEqual([(row["investor"], row["cash"]) for row in self.read("ada", "bookings?fact=1")],
                         [("bob", "25"), ("ann", "50")])
        self.assertEqual([(row["kind"], row["cash"], row["position_change"]) for row in self.read("anna", "bookings")],
                         [("performance_fee", "-10", "0"), ("split", "0", "100"), ("dividend", "50", "0")])
        self.assertEqual(self.read("ada", "positions")[0]["value"], "15000")
        self.assertEqual([(lot["quantity"], lot["cost"]) for lot in self.read("anna", "subscriptions")[0]["lots"]],
                         [("200", "10000")])
        self.assertEqual([(row["high_water_mark"], row["due"]) for row in self.read("anna", "fees/balances")], [("10040", "0")])
        self.assertEqual(self.read("anna", "investors/ann/returns/2026-03")["investors"][0]["returns"]["time_weighted"], "0.004")

        self.assertEqual(self.request("anna", "periods", {"period": "2026-03"})[0], 403)
        root = json.loads(self.ok("ada", "periods", {"period": "2026-03"}))["seal"]["root"]
        self.assertEqual([row["root"] for row in self.read("anna", "periods")], [root])
        self.assertEqual([row["body"]["secret"] for row in self.read("ada", "entries?topic=system.period")], [""])
        files = "investors/ann/statements/2026-03/"
        for name, path in (("s.html", files + "statement.html"), ("proof.json", files + "proof.json"),
                           ("verify.py", "/verify_statement.py")):
            (self.folder / name).write_bytes(self.ok("anna", path).encode())
        subprocess.run([sys.executable, "verify.py", "s.html", "proof.json", root], cwd=self.folder, check=True)

        for path in ("bookings", "fees/terms", "fees/balances", "periods", "investors/ann/returns/all", files + "proof.json",
                     files + "statement.csv", "investors/ann/gains/2026/income.csv", "actors/investor/ann/history"):
            self.assertNotRegex(self.ok("anna", path), r"\bbob\b", path)
        for path in ("facts", "returns/all", "gains/2026/gains.csv", "bookings?investor=bob", "investors/bob/returns/all",
                     "investors/bob/statements/2026-03/statement.csv", "investors/bob/gains/2026/gains.csv"):
            self.assertIn(self.request("anna", path)[0], (403, 404), path)

    def test_a_withdrawal_needs_a_second_logged_in_operator(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.serve("ada", "ben", "anna", "robert")
        self.assertEqual(self.send("ada", "SetTransferPolicy", policy={"enabled": True, "approval_above": "1000"}), 200)
        self.assertEqual(self.send("ada", "DepositFunds", investor="bob", amount="1"), 200)
        self.ok("anna", "deposits", {"amount": "5000", "reference": "<b>March</b>"})
        deposit = int(self.read("anna", "transfers")[0]["number"])
        self.assertNotIn(deposit, [int(row["number"]) for row in self.read("robert", "transfers")])
        self.assertEqual(self.send("robert", "CancelTransfer", transfer=deposit), 422)
        self.assertEqual(self.send("robert", "CancelTransfer", transfer=deposit, investor="ann"), 403)
        self.assertEqual([self.send(user, "AdvanceTransfer", transfer=deposit, action="confirm") for user in ("anna", "ada")],
                         [403, 200])

        self.assertEqual(self.send("ada", "WithdrawFunds", investor="ann", amount="2000", by="ben"), 200)
        request = self.read("ben", "transfers?open=true")[0]
        self.assertEqual((request["requested_by"], request["awaits_approval"]), ("ada", True))
        approval = {"transfer": int(request["number"]), "action": "approve", "amount": "2000"}
        self.assertEqual(self.send("ben", "AdvanceTransfer", **approval), 403)  # by token
        self.log_in("ada")
        self.log_in("ben")
        self.assertEqual([self.request("ada", f"/people/{name}/tokens", {"what": "test"})[0] for name in ("ben", "anna", "ada")],
                         [403, 403, 201])
        self.assertEqual([self.request("ada", "/people", {"name": "new", "role": role, "password": "long enough"})[0]
                          for role in ("operator", "auditor")], [403, 201])
        self.assertEqual(self.send("ada", "AdvanceTransfer", **approval, by="ben"), 422)
        self.assertEqual(self.read("anna", "investors")[0]["virtual_capital"], "5000")
        self.assertEqual(self.send("ben", "AdvanceTransfer", **approval), 200)
        self.assertEqual(self.read("anna", "transfers")[0]["status"], "collected")
        self.assertEqual(self.read("anna", "investors")[0]["virtual_capital"], "3000")
        self.assertNotIn("approval_above", self.read("anna", "transfers/policy"))

    def test_foreign_positions_and_groups_are_shown_in_the_accounts_currency(self):
        self.open(FOREIGN_PRODUCTS, [("currency: USD\n", "currency: EUR\n")])
        self.bar("2026-03-02", SPY=100, USDEUR="0.8")
        self.do("investor", "deposit", "ann", 8000)
        self.serve("ada", "anna")
        group = {"group": "g", "investor": "ann"}
        terms = {"risk_fraction": "1", "leverage_max": "1", "stop_required": False, "active": True}
        added = self.send("ada", "AddGroup", **group, source="s", products=["SPY"], capital="8000", slots=1, terms=terms)
        self.assertEqual(added, 200)
        self.trade("s", "long")
        self.bar()
        self.assertEqual([self.send("anna", "ChangeGroup", **group, **change) for change in ({"capital": "1"}, {"slots": 2})],
                         [403, 200])
        self.assertEqual([(row["slots"], row["held"]) for row in self.read("anna", "groups")], [("2", ["SPY"])])
        self.bar(SPY=110, USDEUR="0.9")
        self.assertEqual([(row["currency"], row["value"]) for row in self.read("ada", "positions")], [("USD", "9900")])
        self.assertEqual(self.read("ada", "risk")["equity"], self.read("anna", "investors")[0]["virtual_capital"])


if __name__ == "__main__":
    main()
