"""The operator's task list, new investors, and the API routes behind the console's back office."""

import json
from concurrent.futures import ThreadPoolExecutor

import console_api_test
import lifecycle_test
from statements_test import FOREIGN_PRODUCTS
from support import main


class Tasks(lifecycle_test.Fund):
    log_in = console_api_test.Api.log_in
    open_at_broker = lifecycle_test.BrokerComparison.open_at_broker

    def await_list(self, *expected):
        """Waits until both `tally status` and the console list exactly these codes and subjects."""
        def listed(status):
            return sorted((row["code"], row.get("subject")) for row in status["problems"] + status.get("tasks", []))
        self.eventually(lambda: listed(json.loads(self.ok("ada", "/status"))["accounts"][0]) == sorted(expected))
        printed = json.loads(self.run_tally("status", "--json", "--data", "data").stdout)
        self.assertEqual(listed(printed["accounts"][0]["hosted"]), sorted(expected))

    def alert(self, rule):
        return next(row for row in self.json("alert list --all") if row["rule"] == rule)

    def post(self, path, **body):
        return json.loads(self.ok("ada", path, body))

    def test_tasks_for_withdrawals_unclosed_months_and_limits_are_listed_until_resolved(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.run_line("investor deposit ann 10000")
        self.serve("ada", "anna")
        withdrawal = {"message": "WithdrawFunds", "investor": "ann", "amount": "3000"}
        self.ok("ada", "commands", withdrawal)
        for key in "aab":
            self.assertNotIn("paid", self.ok("anna", "commands", {**withdrawal, "key": key, "by": "ada"}))
        self.assertEqual(self.equity(), {"ann": 1000})
        self.await_list(("MONEY_TO_SEND", "1"), ("MONEY_TO_SEND", "2"))
        self.assertNotIn("tasks", self.ok("anna", "/status"))
        alert = self.alert("WITHDRAWAL_COLLECTED")
        self.assertEqual((alert["severity"], alert["count"], alert["ended"]), ("warning", 2, False))
        self.assertRegex(alert["text"], "^Transfer 2, ")  # the notifier reads the number from here

        self.run_line("transfer sent 1")
        self.post("reversals", kind="withdrawal", number=3, reason="requested twice")
        self.bar("2026-05-04")
        self.run_line("risk set maxOpenPositions=0")
        self.await_list(("TRANSFER_OPEN", "1"), ("PERIOD_TO_CLOSE", "2026-03"), ("ENTRIES_DENIED", ""))
        self.assertTrue(self.alert("WITHDRAWAL_COLLECTED")["ended"])
        for line in ("transfer confirm 1", "period close 2026-03", "risk set maxOpenPositions=3"):
            self.run_line(line)
        self.await_list(("PERIOD_TO_CLOSE", "2026-04"))
        self.run_line("replay --verify")

    def test_the_payout_of_a_closed_investor_is_a_task_but_their_missed_signal_is_not(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)
        self.serve("ada")
        self.close("ann")
        self.assertNotIn("its investor was closed", self.run_line("subscription mismatches"))
        self.await_list(("MONEY_TO_SEND", "1"))
        self.assertNotIn("its investor was closed", self.run_tally("status", "--data", "data").stdout)
        self.assertEqual([self.alert(rule)["severity"] for rule in ("WITHDRAWAL_COLLECTED", "INVESTOR_CLOSED")],
                         ["warning", "info"])
        self.run_line("transfer confirm 1")
        self.await_list()

    def test_a_late_subscription_and_unreadable_users_are_listed(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.invest("ann", 10000)
        self.run_line("subscription add late --investor ann --source ann-1 --product SPY --capital 0 --risk 1 --leverage 1")
        (self.folder / "data/console").mkdir(exist_ok=True)
        self.write("data/console/people.json", "damaged")
        for code in ("POSITIONS_DIFFER", "USERS_UNREADABLE"):
            self.eventually(lambda: code in self.run_tally("status", "--data", "data").stdout)

    def test_a_missing_fx_rate_and_exhausted_limits_are_listed_while_they_last(self):
        self.open(FOREIGN_PRODUCTS, lifecycle_test.IN_EUROS)
        self.bar("2026-03-02", SPY=100)
        self.run_line("investor deposit ann 10000")
        self.subscribe("ann-1", "ann", 10000)
        self.serve("ada")
        self.await_list(("RATE_MISSING", "USD"))
        self.bar(USDEUR=2)
        self.run_line("risk set orderNotionalMax=199")
        self.await_list(("ENTRIES_DENIED", ""))
        self.run_line("risk set orderNotionalMax=10000 grossNotionalMax=10000")
        self.trade("ann-1", "long")
        self.await_list()  # fully invested
        self.bar(SPY=110)
        self.await_list(("NO_ENTRY_POSSIBLE", ""))
        self.assertFalse(self.alert("GROSS_NOTIONAL_EXCEEDED")["ended"])
        self.trade("ann-1", "flat")
        self.await_list()
        self.eventually(lambda: self.alert("GROSS_NOTIONAL_EXCEEDED")["ended"])
        del self.prices["SPY"]
        self.bar("2026-03-20")
        self.await_list(("PRICES_NOT_PLAYED", ""))

    def test_approvals_are_listed_and_a_restricted_token_does_not_count_as_a_second_operator(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.run_line("investor deposit ann 10000")
        self.serve("ada", "ben")
        token = self.run_line("user token ada --description portal --role investor --of ann").strip()
        self.headers["portal"] = {"Authorization": "Bearer " + token}
        withdrawal = {"message": "WithdrawFunds", "investor": "ann", "amount": "3000"}
        self.ok("portal", "commands", withdrawal)
        self.run_line("transfer policy --approval-above 50")
        self.ok("portal", "commands", withdrawal)
        self.log_in("ada")
        invitation = self.post("/people/cy/invitation", role="operator")["request"]
        self.await_list(("MONEY_TO_SEND", "1"), ("APPROVAL_PENDING", "3"), ("USER_APPROVAL_PENDING", invitation))
        self.assertIn("SAME_OPERATOR", self.refused("transfer", "approve", 3, "--by", "ada"))

    def test_adding_an_investor_never_reuses_an_existing_investor(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.run_line("investor deposit Bob 50")
        self.do("investor", "name", "Bob", "Robert O'Neil")
        self.serve("ada")

        def add(name, **fields):
            return self.request("ada", "investors", {"name": name, "amount": "7", **fields})[0]
        with ThreadPoolExecutor() as pool:
            self.assertEqual(sorted(pool.map(add, ["Ann Smith"] * 3)), [200, 422, 422])
        for name in ("bob", " ANN  smith", "Änn\u00a0Smith", "A\u0308nn Smith", "robert o’neil"):
            self.assertEqual(add(name), 422, name)
        for name in ("", "?", "a\nb", "x" * 201):
            self.assertEqual(add(name), 400, name)
        self.assertEqual([add("Ann Smith", investor=given) for given in ("bob", "", "ann-2")], [422, 400, 200])
        self.assertEqual(add("Cid", amount="-1"), 422)
        self.headers["ada"]["Idempotency-Key"] = "once"
        self.assertEqual([add("Łukasz Sørby"), add("Łukasz Sørby")], [200, 200])
        self.assertEqual(self.equity(), {"Bob": 50, "ann-smith": 7, "ann-2": 7, "lukasz-sorby": 7})
        self.assertIn("Ann Smith", self.ok("ada", "investors"))
        self.assertRegex(self.post("investors/preview", name="李安", amount="7")["lines"][0], r"id investor-\d+$")

    def test_the_account_denies_a_second_initial_deposit_for_the_same_investor(self):
        self.open()
        self.bar("2026-03-02", SPY=100)
        self.serve("ada")
        key = self.post("investors", name="ann", amount="7")["key"]
        # The command of a second console, whose own check came too early.
        self.assertIn("INVESTOR_EXISTS", self.refused("investor", "deposit", "ann", 7, "--key", key + "0"))
        self.headers["ada"]["Idempotency-Key"] = key
        self.assertTrue(self.post("investors", name="ann", amount="7")["repeated"])
        self.assertEqual(self.equity(), {"ann": 7})

    def test_a_drift_is_assigned_as_its_preview_showed(self):
        broker = self.open_at_broker()
        self.serve("ada")
        table = "investor,cash,product,quantity,cost,date,price\n" \
                "ann,20000,SPY,270,90,2021-02-01,100\nbob,0,SPY,{},90,2021-02-01,100\n"
        status, text = self.request("ada", "opening-balances", {"csv": table.format("many")})
        self.assertEqual((status, json.loads(text)["detail"][:7]), (400, "line 3:"))
        self.assertTrue(self.post("opening-balances", csv=table.format(130))["booked"])
        broker.spy, broker.cash = "390", "21000"
        self.assertFalse(self.post("reconciliations")["clean"])
        [drift] = [row["drift"] for row in self.json("drift list") if row["kind"] == "position"]
        assignment = {"drift": drift, "pro_rata": True, "price": "100", "reason": "sold by the broker"}
        self.assertEqual(self.post("drifts/preview", **assignment)["lines"],
                         ["ann (ann.SPY) sells 7 SPY at 100", "bob (bob.SPY) sells 3 SPY at 100"])
        self.assertEqual(self.post("drifts/preview", **assignment)["questions"], [])
        self.assertIn("mark price of 100.", self.post("drifts/preview", **{**assignment, "price": "10000"})["questions"][0])
        self.post("commands", message="ResolveDrift", **assignment)
        self.assertEqual([one["subscriptions"][0]["position"] for one in self.investors().values()], ["263", "127"])


if __name__ == "__main__":
    main()
