"""Input that looks mistyped books nothing until its sender confirms it."""

import json
from decimal import Decimal

import console_api_test
from accounts import AccountTest, date
from support import ProgramTest, main


class Doubts(AccountTest):
    serve, request, ok = console_api_test.Api.serve, console_api_test.Api.request, console_api_test.Api.ok

    def do(self, *words):
        return super().do(" ".join(words))

    def setUp(self):
        super().setUp()
        self.open_account()
        self.play(1, SPY=100)
        self.hold("bob-lee", "SPY", 1000, capital=2000)
        self.play(2, SPY=100)

    def test_a_script_books_nothing_doubtful_even_with_yes_or_a_key(self):
        before = self.equity(), self.positions()
        self.write("facts.csv", f"date,kind,product,amount\n{date(2)},dividend,SPY,250\n")
        for line in ("investor deposit bob-lee 1.500", "investor deposit bob-le 5 --key k --json", "investor deposit bob 5",
                     "investor withdraw bob-lee 1.000", "investor withdraw bob-lee 5000 --immediate",
                     "investor add bob-lea 5", "investor add zoe 2.000", "investor ceiling bob-le --leverage 1",
                     "transfer announce bob-le 5", "subscription release bob-lee 1.000", "fact charge 1.200",
                     "subscription add s --investor bob-lee --source bob-le --product SPY --capital 5 --risk 1 --leverage 1",
                     f"fact split SPY 10:1 --date {date(2)} --yes", "fact dividend SPY 250 --yes --json",
                     "fact import facts.csv --yes"):
            with self.subTest(line):
                self.fails(line, 3, "--as-typed")
        self.assertEqual((self.equity(), self.positions()), before)

    def test_a_script_books_what_it_confirms_and_what_leaves_no_doubt(self):
        for line in ("deposit bob-le 1.500 --as-typed", "deposit bob-le 1.50", "deposit client-a 1500", "deposit client-b 0.500"):
            self.do("investor " + line + " --another")
        self.assertEqual(self.equity(), {"bob-lee": 2000, "bob-le": 3, "client-a": 1500, "client-b": Decimal("0.5")})

    def test_a_signal_of_a_mistyped_source_is_denied_and_does_not_make_that_source_known(self):
        send = "signal send --product SPY --direction flat --source "
        self.fails(send + "bob-le", 3, "POSSIBLE_TYPO: nobody follows the signal source 'bob-le', which resembles 'bob-lee'")
        self.write("lines.jsonl", '{"product_id": "SPY", "direction": "flat"}\n' * 2)
        self.fails("signal queue lines.jsonl --source bob-le", 3, "2 of 2 lines failed")
        for source in "bob-le --as-typed", "desk":
            self.assertIn("no subscription follows it", self.do(send + source))
        self.write("plan.yaml", "parts: [{source: bob-le, product: SPY, weight: 1, risk: 1, leverage: 1}]")
        for line in ("subscription add s --investor bob-lee --source bob-le --product SPY --capital 5 --risk 1 --leverage 1",
                     "plan create p --file plan.yaml"):
            self.fails(line, 3, "resembles 'bob-lee'")

    def test_a_retry_raises_no_doubt(self):
        for line in "fact dividend SPY 1 --key d", "investor withdraw bob-lee 1500 --immediate --key w":
            self.do(line)
            self.assertIn("already processed", self.do(line))

    def test_the_api_books_nothing_doubtful_until_it_is_confirmed(self):
        self.serve("ada")
        deposit = {"message": "DepositFunds", "investor": "bob-le", "amount": "5"}
        for path, body in (("commands", deposit), ("commands", {**deposit, "investor": "bob-lee", "amount": "1.500"}),
                           ("investors", {"name": "Bob Lea", "amount": "5"}),
                           ("withdrawals", {"investor": "bob-lee", "amount": "5000", "immediate": True}),
                           ("facts", {"fact": {"kind": "account_charge", "broker_amount": "-1.200"}, "date": date(2)}),
                           ("facts", {"fact": {"kind": "dividend", "product": "SPY", "per_unit": "250"}, "date": date(2)})):
            with self.subTest(body):
                status, text = self.request("ada", path, body)
                self.assertEqual((status, json.loads(text).get("rule")), (422, "POSSIBLE_TYPO"), text)
        self.assertEqual(self.equity(), {"bob-lee": 2000})
        self.ok("ada", "commands?as_typed=true", deposit)
        self.assertEqual(self.equity(), {"bob-lee": 2000, "bob-le": 5})


class NoAccount(ProgramTest):
    def test_tallyd_creates_no_account_in_the_wrong_folder(self):
        for arguments in (), ("--data", "typo"):
            self.assertEqual(self.start("tallyd", *arguments).wait(20), 5)
        self.assertEqual([file.name for file in self.folder.iterdir()], ["background.log"])
        self.assertIn("tally init", (self.folder / "background.log").read_text())


if __name__ == "__main__":
    main()
