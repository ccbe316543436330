"""Tests of investment plans through the command line and the API. Each preview is compared with the trades that follow."""

import json
from decimal import Decimal
from typing import Any

import console_api_test
from accounts import AccountTest, date
from service_rig import ServiceTest
from setup_support import Terminal
from support import free_port, main
from tallystick.client import Client

PRODUCTS = "".join(f"  - {{product: {name}, lot: 1, tick: 0.01, multiplier: 1}}\n" for name in "ABXYZ")
FOREIGN = """  - {product: E, lot: 1, tick: 0.01, multiplier: 1, currency: EUR}
  - {product: EURUSD, lot: 1, tick: 0.0001, multiplier: 1, baseCurrency: EUR}
"""
BALANCED = "parts: [{source: stocks, product: A, weight: 0.6}, {source: bonds, product: B, weight: 0.4}]"


class PlanAccount(AccountTest):
    def prepare(self, products: str = "", **settings: str) -> None:
        self.open_account(products=PRODUCTS + products, **settings)
        self.play(1, A=100, B=50, X=10, Y=20, Z=40)
        self.signal("stocks", "A", "long")
        self.signal("bonds", "B", "long")
        self.set_plan("create main", BALANCED)

    def set_plan(self, command: str, text: str) -> str:
        self.write("plan.yaml", text)
        return self.do(f"plan {command} --file plan.yaml")

    def held(self) -> dict[str, Decimal]:
        return {name: position for name, position in self.positions().items() if position}

    def as_previewed(self, command: str) -> Any:
        before = self.held()
        preview = self.read(command + " --dry-run")["preview"]
        self.assertEqual(self.held(), before)
        self.assertEqual(self.read(command)["preview"], preview)
        self.do("reconcile")
        expected = before | {trade["subscription"]: Decimal(trade["position"]) for trade in preview["trades"]
                             if trade["product"] != "EURUSD"}
        self.assertEqual(self.held(), {name: position for name, position in expected.items() if position})
        return preview


class Commands(PlanAccount):
    def join_and_rebalance(self, running: bool = True) -> None:
        self.as_previewed("investor add Ann 10000")
        self.as_previewed("investor add Bob 20000 --key joined")
        self.assertIn("already processed", self.do("investor add Bob 20000 --key joined"))
        self.assertIn("The plan main invests the deposit", self.do("investor deposit ann 10000"))
        self.do("reconcile")
        self.assertEqual(self.held(), {"ann-stocks-A": 120, "ann-bonds-B": 160, "bob-stocks-A": 120, "bob-bonds-B": 160})
        self.restart()
        self.play(2, A=125, B=50)
        if not running:
            self.kill(self.node)
        self.fails("investor rebalance ann", 2, "Pass --yes")
        self.assertIn("Netted: sell 20 A for 2,500.00 USD", self.do("investor rebalance --plan main --dry-run"))
        preview = self.as_previewed("investor rebalance --plan main --yes --key once")
        self.assertEqual([(order["product"], order["quantity"]) for order in preview["orders"]], [("A", "-20"), ("B", "48")])
        self.assertIn("already processed", self.do("investor rebalance --plan main --key once"))
        self.check_books()

    def test_investors_join_and_rebalance_on_a_running_node(self) -> None:
        self.prepare()
        self.join_and_rebalance()

    def test_a_follower_differs_while_a_rebalance_would_move_over_five_points(self) -> None:
        self.prepare()
        self.do("investor add Ann 10000")
        self.do("reconcile")
        for day, price, differing in (2, 110, []), (3, 150, ["ann"]):
            self.play(day, A=price, B=50)
            self.assertEqual(self.read("plan show main")["differing"], differing)
        self.do("investor withdraw ann 3000 --immediate")
        self.assertEqual((self.held(), self.read("plan show main")["differing"]), ({"ann-stocks-A": 40, "ann-bonds-B": 80}, []))
        for line in "investor deposit ann 5000 --keep-cash", "subscription allot ann-stocks-A 3000", \
                    "subscription allot ann-bonds-B 2000":
            self.do(line)
        self.assertEqual(self.read("plan show main")["differing"], ["ann"])

    def test_investors_join_and_rebalance_without_a_node(self) -> None:
        self.prepare()
        self.kill(self.node)
        self.join_and_rebalance(running=False)

    def test_a_short_and_a_group_are_previewed_and_copied(self) -> None:
        self.prepare()
        self.signal("bonds", "B", "short")
        self.signal("turn", "X", "long")
        self.set_plan("change main", "parts: [{source: bonds, product: B, weight: 0.3},"
                                     " {source: turn, products: [X, Y, Z], slots: 2, weight: 0.6}]")
        preview = self.read("investor add ann 10000")["preview"]
        self.do("reconcile")
        self.play(2, B=50, X=10)
        self.play(3, B=50, X=10)
        self.assertEqual({trade["subscription"]: Decimal(trade["position"]) for trade in preview["trades"]}, self.held())
        self.assertEqual(set(self.held()), {"ann-bonds-B", "ann-turn.X"})
        self.assertIn("Free slots", str(preview["notes"]))
        self.do("plan create copy --like ann")
        self.assertEqual(self.do("plan show copy --yaml"), self.do("plan show main --yaml"))

    def test_a_foreign_product_is_previewed_with_its_conversion(self) -> None:
        self.prepare(FOREIGN)
        self.play(2, E=10, EURUSD=1.25)
        self.signal("stocks", "E", "long")
        self.set_plan("change main", "parts: [{source: stocks, product: E, weight: 0.5, autoConvert: true}]")
        self.assertEqual([trade["product"] for trade in self.as_previewed("investor add ann 10000")["trades"]], ["EURUSD", "E"])
        self.play(3, E=12, EURUSD=1.3)
        trades = self.as_previewed("investor rebalance ann --yes")["trades"]
        self.assertEqual([trade["product"] for trade in trades], ["E", "EURUSD"])

    def test_after_a_plan_edit_deviating_investors_are_listed_until_a_rebalance(self) -> None:
        self.prepare()
        self.as_previewed("investor add ann 10000")
        changed = self.set_plan("change main", "parts: [{source: bonds, product: B, weight: 1}]")
        self.assertIn("rebalance --plan main`: ann", changed)
        self.assertEqual(self.read("plan list")[0]["differing"], ["ann"])
        self.as_previewed("investor rebalance ann --yes")
        self.assertEqual((self.held(), self.read("plan show main")["differing"]), ({"ann-bonds-B": 200}, []))
        self.fails("plan remove main", 3, "PLAN_IN_USE")
        self.do("investor plan ann --none")
        self.do("plan remove main")
        self.assertEqual(self.read("plan list"), [])

    def test_an_exported_plan_file_keeps_every_field(self) -> None:
        self.prepare()
        part = {"source": "stocks", "products": ["X", "Y"], "slots": 1, "weight": 0.5, "risk": 0.02, "leverage": 2, "lossMax": 70,
                "notionalMax": 900, "stopRequired": False, "autoConvert": True, "sameOpen": True, "windowMs": 5,
                "exitWaitMs": 6000, "entry": {"type": "limit", "ticks": 2, "timeout": "5m"}}
        self.set_plan("change main --wait-for-signal", json.dumps({"parts": [part]}))
        self.set_plan("create copy", self.do("plan show main --yaml"))
        self.assertEqual(self.read("plan show copy") | {"name": "main"}, self.read("plan show main"))
        self.assertIn("waits for its next signal", self.do("investor add ann 1000 --plan main --dry-run"))
        self.fails("investor add ann 1000", 2, "several plans")

    def test_mistakes_are_explained_and_book_nothing(self) -> None:
        self.prepare()
        for old, new, code, text in (("stocks", "stoks", 4, "Did you mean stocks?"), ("0.6", "60", 3, "Write 60 % as 0.6"),
                                     ("0.6", "0.7", 3, "add up to 1.1"), ("0.6", "0.6, levrage: 1", 2, "leverage"),
                                     ("A,", "Q,", 3, "no product 'Q'"), ("A,", "A, products: [X],", 2, "cannot be combined"),
                                     ("]", "", 2, "plan.yaml")):
            self.write("plan.yaml", BALANCED.replace(old, new))
            self.fails("plan create other --file plan.yaml", code, text)
        self.do("investor add Ann 100 --no-plan --id first")
        for command, code, text in (
                ("plan create other", 2, "--like"), ("plan create other --file absent", 2, "exists"),
                ("plan create other --like bob", 5, "no investor"), ("plan create other --like first", 5, "no active"),
                ("plan show mian", 5, "main"), ("investor add ANN 5", 3, "INVESTOR_EXISTS"), ("investor add ?! 5", 2, "letter"),
                ("investor add bob 0", 3, "AMOUNT"), ("investor add bob 1.0001 --no-plan", 3, "AMOUNT"),
                ("investor add bob 5 --plan mian", 3, "UNKNOWN_PLAN"), ("investor add bob 5 --plan main --no-plan", 2, "either"),
                ("investor plan first", 2, "--none"), ("investor plan bob main", 3, "UNKNOWN_INVESTOR"),
                ("investor keep-cash bob", 3, "UNKNOWN_INVESTOR"), ("investor rebalance", 2, "--plan"),
                ("investor rebalance bob --dry-run", 3, "UNKNOWN_INVESTOR")):
            self.fails(command, code, text)
        self.assertEqual((self.equity(), len(self.read("plan list"))), ({"first": 100}, 1))

    def test_a_deposit_kept_as_cash_is_invested_only_by_a_rebalance(self) -> None:
        self.prepare()
        self.as_previewed("investor add ann 10000")
        self.do("transfer policy --on")
        self.do("transfer announce ann 3000")
        for command in "transfer confirm 2", "investor deposit ann 5000", "investor deposit ann 2000 --date 2026-03-01":
            self.assertIn("stays free cash", self.do(command + " --keep-cash"))
        self.do("reconcile")
        self.assertEqual(self.held()["ann-stocks-A"], 60)
        self.do("investor withdraw ann 1000")
        self.fails("transfer confirm 3 --keep-cash", 2, "only to a deposit")
        self.as_previewed("investor rebalance ann --yes")
        self.assertEqual(self.held()["ann-stocks-A"], 114)

    def test_the_preview_names_costs_and_obstacles(self) -> None:
        self.prepare(venue="  perUnit: 0.1\n")
        self.assertEqual(self.as_previewed("investor add ann 10020")["estimated_cost"], "14")
        self.assertEqual(self.equity()["ann"], 10006)
        self.assertRegex(self.do("investor add bob 80 --dry-run"), r"Too small for one lot.*: A\.")
        self.signal("bonds", "B", "flat")
        self.do("halt --reason test")
        self.assertRegex(self.do("investor add bob 1000 --dry-run"), "halted.*: A.\nStays flat.*: B")

    def test_the_preview_names_a_stale_price(self) -> None:
        self.prepare()
        self.play(20, A=100)
        self.assertRegex(self.do("investor add ann 1000 --dry-run"), "price is stale.*: B")

    def test_an_investor_whose_withdrawal_is_open_is_left_out(self) -> None:
        self.prepare(fills="next_open")
        self.do("investor add ann 10000")
        self.do("investor add bob 10000")
        self.do("reconcile")
        self.assertIn("Waits for an open order", self.do("investor rebalance ann --dry-run"))
        for day in 2, 3:
            self.play(day, A=100, B=50)
        self.do("investor withdraw bob 5000 --immediate")
        self.assertEqual(self.read("investor rebalance --plan main --dry-run")["preview"]["left_out"], ["bob"])

    def test_a_rebalance_without_a_plan_raises_cash_for_unpaid_fees(self) -> None:
        self.prepare()
        self.hold("ann", "A", 10000, 10000)
        self.do("fee set --performance 0.2 --to manager")
        self.play(2, A=125)
        self.do("fee charge")
        self.assertEqual(self.as_previewed("investor rebalance ann --yes")["fees_paid"], "500")

    def test_a_leveraged_plan_is_previewed_before_its_approval(self) -> None:
        self.prepare()
        self.set_plan("change main", "parts: [{source: stocks, product: A, weight: 0.5, leverage: 2}]")
        self.do("transfer policy --on --approval-above 1000")
        self.assertRegex(self.do("investor add ann 10000 --by ada"), "(?s)buy 100 A.*second operator must approve")
        self.assertIn("Added ann", self.do("transfer approve 2 --by olga"))

    def test_a_subscription_with_unusual_terms_gets_a_note(self) -> None:
        self.prepare()
        self.hold("ann", "A", 1000)
        self.do("investor deposit bob 1000")
        add = "subscription add --investor bob --source ann --product A --capital 100 --leverage 1"
        self.assertNotIn("differently", self.do(add + " same --risk 1"))
        self.assertIn("differently, with risk fraction 1,", self.do(add + " other --risk 0.01"))

    def test_init_accepts_a_full_name_as_its_operator(self) -> None:
        self.assertIn("The plan main", self.tally("init", "--yes", "--by=Ann Smith", "--data=data"))

    def test_init_reinvests_only_on_request(self) -> None:
        for folder, options, text in ("data", ["--reinvest"], "are reinvested"), ("plain", [], "stay cash"):
            self.tally("init", "--yes", "--plan", self.write("weights.csv", "A,100%\n"), *options, "--data", folder)
            self.assertIn(text, self.tally("plan", "show", "main", "--data", folder))

    def test_money_outside_the_plan_is_explained(self) -> None:
        self.prepare()
        self.hold("ann", "A", 10000, 10000)
        self.do("reconcile")
        for command in "investor plan ann main", "investor rebalance ann --yes":
            self.assertRegex(self.do(command), "outside the plan.*: ann. To include one")
        self.assertEqual(self.read("plan show main")["differing"], [])

    def test_an_investor_who_joins_with_other_weights_is_flagged_as_deviating(self) -> None:
        self.prepare()
        self.as_previewed("investor add ann 10000")
        for command in ("investor plan ann --none", "investor deposit ann 90000", "subscription allot ann-stocks-A 90000",
                        "subscription enter ann-stocks-A", "reconcile", "plan create own --like ann"):
            self.do(command)
        for plan, differing in ("own", []), ("main", ["ann"]):
            self.do(f"investor plan ann {plan}")
            self.assertEqual(self.read(f"plan show {plan}")["differing"], differing)
            self.do("investor plan ann --none")

    def test_the_second_operator_sees_the_products_and_terms(self) -> None:
        self.prepare()
        self.do("transfer policy --on --approval-above 1000")
        part = "parts: [{source: stocks, products: [X, Y], slots: 1, weight: 1, lossMax: 5, stopRequired: false}]"
        self.assertRegex(self.set_plan("change main --wait-for-signal", part),
                         "X, Y with weight 1, slots 1.*risk cap 5, no notional cap and no required stop; new money waits")

    def test_copying_a_plan_reports_its_cash_weight_keeps_wait_for_signal_and_is_idempotent(self) -> None:
        self.prepare()
        self.as_previewed("investor add ann 10000")
        self.do("investor deposit ann 10000 --keep-cash")
        self.do("reconcile")
        commands = "plan create copy --like ann --wait-for-signal --key one", "plan change copy --like ann --key two"
        for command in commands:
            self.assertRegex(self.do(command), "(?s)waits for the next signal.*It keeps 50 % as cash")
        self.assertIn("It keeps 50 % as cash", self.do("investor add bob 1000 --plan copy --dry-run"))
        self.play(2, A=110, B=50)
        for command in commands:
            self.assertIn("already processed", self.do(command))
        self.fails("plan create other --like ann --key one", 3, "KEY_REUSED")

    def test_the_preview_lists_purchases_even_if_many_others_are_pending(self) -> None:
        self.prepare()
        self.do("halt --reason test")
        for number in range(102):
            self.do(f"investor add i{number} 1000")
        self.do("reconcile")
        self.assertEqual(len(self.read("investor add ann 1000 --dry-run")["preview"]["trades"]), 2)

    def test_the_first_investor_follows_the_first_plan_only_after_a_question(self) -> None:
        options = "init --broker=none --product=A,B --strategy=crossing --investor=me --deposit=1000 --capital=800".split()
        self.tally(*options, "--risk=all", "--yes", "--data=data")
        plan = self.read("plan show main")
        self.assertEqual(([part["weight"] for part in plan["parts"]], plan["investors"]), (["0.4", "0.4"], []))
        terminal = Terminal(self, *options[:-1], "--risk=all", "--data=asked")
        terminal.answer(("How much to invest", "800"))
        terminal.expect("New deposits of me follow it")
        followed = json.loads(self.tally("plan", "show", "main", "--json", "--data=asked"))
        self.assertEqual([row.pop("weights")["total"]["equity"] for row in (plan, followed)], ["0", "1000"])
        self.assertEqual(followed, plan | {"investors": ["me"]})


class HeldParts(PlanAccount):
    def setUp(self) -> None:
        super().setUp()
        self.write("rules.yaml", "strategy: rules\nuniverse: [main]\ntimeframes: {anchor: 1m}\n"
                                 "rules: {main: {long: close < 1, exit: close > 1}}\n")
        self.open_account(products=PRODUCTS, more="strategies: [{file: rules.yaml, bind: {main: X}}]\n")
        self.play(1, A=100, B=50, X=10, Y=20, Z=40)
        self.write("weights.csv", "Ticker;Weight\nA;60,0 %\nB;40 %\nZ;0\n")
        self.assertNotIn("signal", self.do("plan create main --file weights.csv"))

    def status(self) -> str:
        return self.run_tally("status", "--data", "data").stdout

    def test_a_table_is_bought_copied_and_bought_again_after_a_flatten(self) -> None:
        self.as_previewed("investor add ann 10000")
        held = self.held()
        self.assertEqual(sorted(held.values()), [60, 80])
        exported = self.do("plan show main --yaml")
        self.assertNotIn("source", exported)
        self.set_plan("create copy", exported)
        self.assertRegex(self.do("plan create like --like ann"), r"\(held\) +A +0.6")
        self.assertEqual([row["parts"] for row in self.read("plan list")], [self.read("plan show main")["parts"]] * 3)
        self.assertIn("no next signal", self.do("flatten --yes"))
        self.assertRegex(self.status(), "HELD_PART_IDLE.*10,000.00 USD")
        self.do(f"subscription enter {min(held)}")
        self.assertRegex(self.status(), "HELD_PART_IDLE.*4,000.00 USD")
        self.as_previewed("investor rebalance ann --yes")
        self.assertEqual(self.held(), held)
        self.assertNotIn("Waiting", self.status())

    def test_the_preview_shows_moves_apart_from_trades_and_their_gain(self) -> None:
        self.write("opening.csv", "investor,cash,product,quantity,cost,date\nann,0,A,100,40,2020-01-02\n")
        self.do("investor import opening.csv --yes")
        self.do("investor plan ann main")
        self.assertIn("PLAN_DIFFERS", self.status())
        self.assertRegex(self.do("investor rebalance ann --dry-run"), "(?s)Lots that move.*ann.A .*sell 40 A.*ann +2,400.00 USD")
        self.set_plan("change main", "A: 100%")
        self.assertRegex(self.do("investor rebalance ann --yes"), "(?s)Lots that move.*100 A.*No trades")
        self.assertEqual(self.read("subscription mismatches")["mismatches"], [])

    def test_moved_lots_keep_their_cost_in_the_statements_and_take_a_correction(self) -> None:
        self.write("opening.csv", "investor,cash,product,quantity,cost,date\nann,0,A,100,40,2020-01-02\n")
        self.set_plan("change main", "A: 100%")
        for line in "investor import opening.csv --yes", "investor plan ann main", "investor rebalance ann --yes":
            self.do(line)
        self.do("investor correct ann --product A --cost 50 --reason typo")
        ann = self.read("statement")["investors"][0]
        self.assertEqual((self.held(), ann["realized"], ann["unrealized"]), ({"ann-hold-A": 100}, "0", "5000"))
        self.assertRegex(self.do("statement ann --period all"), r"Realized P&L +0\.00")
        self.check_books()

    def test_a_drawdown_limit_that_would_halt_a_held_plan_is_a_warning_but_no_task(self) -> None:
        self.assertRegex(self.set_plan("create held", "A: 100%"), "Warning: .*drawdownMax=0.5.*`tally risk set drawdownMax=1`")
        self.assertNotIn("Warning", self.set_plan("change held", "A: 50%"))  # the cash keeps the drawdown within the limit
        self.assertNotIn("Warning", self.set_plan("create signalled", "parts: [{source: rules, product: X, weight: 1}]"))
        self.assertIn("drawdownMax=0.5", self.set_plan("change held", "A: 60%\nB: 40%"))
        self.do("investor add ann 1000 --plan held")
        self.assertNotIn("PLAN_PART_BLOCKED", self.status())
        self.do("risk set drawdownMax=1")
        self.assertNotIn("Warning", self.set_plan("change held", "A: 100%"))

    def test_a_part_that_can_never_trade_is_a_warning_and_then_a_task(self) -> None:
        unbound = "parts: [{source: rules, product: Y, weight: 1}]"
        self.assertIn("can never trade Y with the strategy rules", self.set_plan("create other", unbound))
        self.assertIn("No problems", self.status())
        self.do("investor add ann 1000 --plan other")
        self.assertIn("PLAN_PART_BLOCKED", self.status())
        self.assertNotIn("No problems", self.status())
        self.assertNotIn("Warning", self.set_plan("change other", unbound.replace("Y", "X")))
        self.assertNotIn("PLAN_PART_BLOCKED", self.status())
        self.do("risk set maxOpenPositions=1")
        self.do("user add pat --role provider --of tips --no-password")
        self.assertRegex(self.do("plan change main --file weights.csv"), "can never trade.*maxOpenPositions=2")
        self.kill(self.node)
        changed = self.set_plan("change other", unbound.replace("1}", "0.5}, {source: tips, product: A, weight: 0.5}"))
        for text in "can never trade Y", "cannot enter while the others are open":
            self.assertIn(text, changed)


class OtherCash(PlanAccount):
    """Ann holds 60 A and 80 B, and has no cash."""

    def setUp(self) -> None:
        super().setUp()
        self.prepare()
        self.do("investor add ann 10000")
        self.do("reconcile")

    def pay_dividend(self, day: int) -> None:
        self.play(day, A=100, B=50)
        self.do(f"fact dividend A 5 --date {date(day + 1)}")
        self.do("reconcile")

    def invested(self) -> Decimal:
        held = self.held()
        return 100 * held["ann-stocks-A"] + 50 * held["ann-bonds-B"]

    def idle_income_is_listed(self) -> bool:
        return "INCOME_IDLE" in self.run_tally("status", "--data", "data").stdout

    def test_income_is_reinvested_once_always_or_never(self) -> None:
        self.pay_dividend(2)
        self.assertTrue(self.idle_income_is_listed())
        self.fails("plan reinvest mian", 3, "UNKNOWN_PLAN")
        self.fails("plan reinvest main --always --never", 2, "either --always or --never")
        self.assertRegex(self.do("plan reinvest main --always --dry-run"), "(?s)buy . A.*Nothing was changed")
        self.as_previewed("plan reinvest main")
        self.assertEqual(self.invested(), 10300)
        self.pay_dividend(9)
        self.assertEqual((self.invested(), self.idle_income_is_listed()), (10300, True))
        self.assertIn("keeps dividends and interest as cash", self.do("plan reinvest main --never"))
        self.assertEqual((self.invested(), self.idle_income_is_listed()), (10300, False))
        self.as_previewed("plan reinvest main --always")
        self.assertEqual(self.invested(), 10600)
        self.pay_dividend(16)
        self.assertLess(self.equity()["ann"] - self.invested(), 50)
        self.check_books()

    def test_a_plan_is_created_or_changed_to_reinvest(self) -> None:
        self.assertIn("reinvests dividends", self.set_plan("create other --reinvest", BALANCED))
        self.assertIn("reinvest: true", self.do("plan show other --yaml"))
        self.pay_dividend(2)
        self.assertEqual(self.invested(), 10000)
        self.set_plan("change main", "reinvest: true\n" + BALANCED)
        self.do("reconcile")
        self.assertEqual(self.invested(), 10300)
        self.set_plan("change main", BALANCED)
        self.assertIn("Dividends and interest are reinvested", self.do("plan show main"))

    def test_closing_a_period_offers_to_collect_the_fees_by_a_small_sale(self) -> None:
        self.do("fee set --performance 0.2 --to manager")
        for day in 31, 32:
            self.play(day, A=120, B=50)
        self.assertRegex(self.do("period close 2026-03"), "cash of ann does not cover their fees.*`tally fee collect")
        self.fails("fee collect ann --plan main", 2, "either an INVESTOR or --plan")
        self.fails("fee collect zoe", 3, "UNKNOWN_INVESTOR")
        self.assertRegex(self.do("fee collect --plan main --dry-run"), "(?s)sell 2 A.*unpaid fees: 240.00 USD")
        self.assertEqual(self.as_previewed("fee collect")["fees_paid"], "240")
        self.assertEqual(self.held(), {"ann-stocks-A": 58, "ann-bonds-B": 80})
        self.assertEqual([row["due"] for row in self.read("fee list")["balances"]], ["0"])
        self.assertIn("No trades", self.do("fee collect"))

    def test_a_payout_that_needs_a_fraction_of_a_lot_gives_notice(self) -> None:
        self.write("opening.csv", "investor,cash,product,quantity,cost,date\n" + "".join(
            f"{row},30,2020-01-02\n" for row in ("bob,0,Z,2.9", "cy,0,Z,3.5", "dee,99,Z,3.6")))
        self.do("investor import opening.csv --yes")
        self.assertNotIn("cannot sell", self.do("investor withdraw cy 40 --immediate"))
        self.assertIn("The broker cannot sell 0.5 Z of cy.", self.do("investor withdraw cy 100 --immediate"))
        self.assertIn("The broker cannot sell 0.4 Z of bob.", self.do("investor close bob --yes"))  # Cy took 0.5 to sell a lot
        paid = {row["investor"]: row["withdrawals"] for row in self.read("statement")["investors"]}
        self.assertEqual((paid["bob"], paid["cy"], self.equity()["dee"]), ("116", "140", 243))
        self.check_books()


class Routes(PlanAccount):
    serve, request, ok = console_api_test.Api.serve, console_api_test.Api.request, console_api_test.Api.ok

    def do(self, *words: str) -> str:
        return super().do(" ".join(words))

    def call(self, user: str, path: str, body: Any = None) -> Any:
        return json.loads(self.ok(user, path, body))

    def test_operators_manage_plans_and_investors_read_their_own(self) -> None:
        self.prepare()
        self.do("investor add ann 10000")
        self.do("reconcile")
        self.serve("ada", "anna")
        bob = {"name": "Bob Lee", "amount": "20000", "plan": "main"}
        self.assertEqual([trade["quantity"] for trade in self.call("ada", "investors/preview", bob)["investment"]["trades"]],
                         ["120", "160"])
        self.headers["retry"] = self.headers["ada"] | {"Idempotency-Key": "once"}
        self.assertIn("invests the deposit", self.ok("retry", "investors", bob))
        self.assertTrue(self.call("retry", "investors", bob)["repeated"])
        self.assertIn("INVESTOR_EXISTS", self.request("ada", "investors", bob)[1])
        self.ok("ada", "investors", {"name": "Cy", "amount": "5"})
        self.do("investor deposit ann 10000 --keep-cash")
        self.do("reconcile")
        self.assertEqual([part["weight"] for part in self.call("ada", "plans/table", {"csv": "A,60%\nB,0"})["parts"]], ["0.6"])
        self.assertIn("line 2: B: the weight", self.request("ada", "plans/table", {"csv": "A,60%\nB,40"})[1])
        self.ok("ada", "plans", {"name": "half", "like": "ann"})
        self.assertEqual(self.request("ada", "plans", {"name": "other", "like": "a b"})[0], 400)
        self.assertEqual([(row["plan"], row["invested"], row["invested_share"]) for row in self.call("ada", "investors")["rows"]],
                         [("main", "10000", "0.5"), ("main", "20000", "1"), ("", "0", "0")])
        self.assertEqual([row["cash_weight"] for row in self.call("ada", "plans")["rows"]], ["0.5", "0"])
        self.assertEqual([row["investors"] for row in self.call("anna", "plans")["rows"]], [["ann"]])
        self.assertEqual(self.call("ada", "suggested-terms")["rows"][0]["followers"], 2)
        self.assertEqual(self.call("ada", "rebalances/preview", {"plan": "main"}),
                         self.read("investor rebalance --plan main --dry-run")["preview"])
        own = [("commands", {"message": name, "investor": "ann"}) for name in ("FollowPlan", "KeepCash", "RebalanceInvestors")]
        for path, body in (*own, ("commands", {"message": "SetPlan", "plan": {"name": "main", "parts": []}}),
                           ("plans", {"name": "own", "like": "ann"}), ("rebalances/preview", {"investor": "ann"})):
            self.assertEqual(self.request("anna", path, body)[0], 403, path)
        funding = {"message": "WithdrawFunds", "investor": "ann", "amount": "5", "payee": "the paper deposit of bob"}
        self.assertIn("only an operator can fund", self.request("anna", "commands", funding)[1])
        self.assertEqual(self.request("anna", "suggested-terms")[0], 404)

    def test_the_preview_of_a_closing_has_its_warning_and_seals_nothing(self) -> None:
        self.prepare()
        self.do("investor add ann 10000")
        self.play(32, A=100, B=50)
        self.serve("ada", "anna")
        self.assertEqual(self.call("ada", "periods/preview", {"period": "2026-03"})["questions"], [])
        self.assertIn("still open (2026-03)", self.call("ada", "periods/preview", {"period": "2026-04"})["questions"][0])
        self.assertEqual(self.request("anna", "periods/preview", {"period": "2026-03"})[0], 403)
        self.assertEqual(self.call("ada", "periods")["rows"], [])

    def test_only_operators_preview_fee_sales_and_reinvestments(self) -> None:
        self.prepare()
        for command in "investor add ann 10000", "reconcile", "fee set --performance 0.2 --to manager":
            self.do(command)
        self.serve("ada", "anna")

        def assert_previews(path: str, command: str, quantity: str) -> None:
            held, preview = self.held(), self.call("ada", path, {"plan": "main"})
            self.assertEqual(([order["quantity"] for order in preview["orders"]], self.held()), ([quantity], held))
            self.assertEqual(preview, self.read(command + " --dry-run")["preview"])
            self.assertIn("UNKNOWN_PLAN", self.request("ada", path, {"plan": "mian"})[1])
            self.assertEqual(self.request("anna", path, {"plan": "main"})[0], 403)
        self.play(2, A=120, B=50)
        self.do("fee charge")
        assert_previews("fee-collections/preview", "fee collect --plan main", "-2")
        for command in "fee collect", "fee set --performance 0 --to manager", f"fact dividend A 2 --date {date(3)}", "reconcile":
            self.do(command)
        assert_previews("reinvestments/preview", "plan reinvest main", "2")
        self.assertEqual(self.request("anna", "broker/preview", {})[0], 403)

    def test_copying_a_plan_can_be_retried_after_a_price_move(self) -> None:
        self.prepare()
        self.as_previewed("investor add ann 10000")
        self.serve("ada")
        self.headers["ada"] |= {"Idempotency-Key": "once"}
        self.ok("ada", "plans", {"name": "copy", "like": "ann"})
        self.play(2, A=110, B=50)
        self.assertTrue(self.call("ada", "plans", {"name": "copy", "like": "ann"})["repeated"])

    def test_each_investor_has_their_own_waiting_deposits(self) -> None:
        self.prepare(fills="next_open")
        for command in "investor add ann 10000", "investor add bob 10000", "reconcile":
            self.do(command)
        for day in 2, 3:
            self.play(day, A=100, B=50)
        for command in "investor withdraw bob 5000 --immediate", "investor deposit bob 300", "investor deposit bob 400":
            self.do(command)
        self.serve("ada")
        self.assertEqual([row["awaiting_investment"] for row in self.call("ada", "investors")["rows"]], ["0", "700"])


class Cluster(ServiceTest):
    def test_a_deposit_is_invested_as_previewed_after_the_broker_shows_it(self) -> None:
        self.configure("{broker: broker.yaml}")
        self.start_cluster()
        self.subscribe()
        self.buy()
        self.do("plan create main --like ann")
        added = json.loads(self.do("investor add Bob 5000 --json"))
        self.assertIn("after the broker shows it", str(added["remarks"]))
        self.attempt("reconcile")
        self.assertEqual(self.working(), [])
        self.broker.cash += 5000
        self.reconcile()
        self.assertEqual(Decimal(self.fill()["size"]), Decimal(added["preview"]["orders"][0]["quantity"]))
        self.await_fills()
        self.assertIn("Rebalancing bob", self.do("investor rebalance --plan main --yes"))

    def test_the_preview_of_an_approval_shows_the_purchase_that_waits_in_a_dry_run(self) -> None:
        port = free_port()
        self.use_real_money()
        self.configure("{broker: broker.yaml}", f"console: {{listen: '127.0.0.1:{port}', names: []}}")
        self.start_single()
        self.await_broker()
        self.do(f"plan create main --file {self.write('weights.csv', 'SPY,50%')}")
        self.do("investor add ann 10000")
        self.reconcile()
        self.write("password", "correct horse battery staple")
        self.do("user add ada --role operator --password-file password")
        client = Client("demo", f"http://127.0.0.1:{port}", self.do("user token ada --description test").strip())
        order, = self.eventually(lambda: client.post("broker/preview", {})["orders"])
        self.assertEqual(self.broker.orders, [])
        self.do("broker approve --by ada --reason test")
        self.assertEqual(Decimal(self.fill()["size"]), Decimal(order["quantity"]))

    def test_a_pending_deposit_does_not_count_towards_the_cash_weight(self) -> None:
        self.configure("{broker: broker.yaml}")
        self.start_cluster()
        self.subscribe()
        self.reconcile()
        self.do("plan create before --like ann")
        self.do("investor deposit ann 90000")
        self.do("plan create after --like ann")
        self.assertEqual(self.do("plan show after --yaml"), self.do("plan show before --yaml"))


if __name__ == "__main__":
    main()
