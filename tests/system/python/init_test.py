"""`tally init` and `tally status`, on synthetic prices and against the mock broker."""

import json
import os
import pwd
import re
import shutil
import subprocess
import time
from datetime import datetime, timedelta
from decimal import Decimal
from unittest import mock

from fix_test import FixBroker
from setup_support import NO_PROTECTION, Shell, Terminal, await_status
from support import ROOT, TALLY, ProgramTest, contents, main
from tallystick.drills.exchange import ENTRY_PRICE, Exchange
from tallystick.drills.inputs import INIT_OPTIONS, served
from tallystick.rehearsal.adapter import Connection
from tallystick.rehearsal.broker import BrokerError


class InitTest(ProgramTest):
    options = []

    def init(self, *arguments):
        return self.tally("init", "--yes", "--no-console", *self.options, *arguments)

    def assert_refused(self, arguments, code, text):
        ended = self.run_tally("init", "--yes", *self.options, *arguments.split())
        self.assertIn(text, ended.stderr)
        self.assertEqual(ended.returncode, code, ended.stderr)

    def investors(self):
        return {row["investor"]: row for row in json.loads(self.tally("statement", "--json"))["investors"]}


class WithoutBroker(InitTest):
    def test_an_amount_is_refused_if_its_decimal_point_may_be_a_thousands_separator(self):
        self.assertIn("Write 35000", self.run_tally("init", "--yes", "--deposit", "35.000").stderr)
        self.init()
        self.assertIn("Write 35000", self.run_tally("investor", "deposit", "bob", "35.000").stderr)
        for amount in ("35", "35.00", "1000.000"):
            self.tally("investor", "deposit", "bob", amount)
        self.assertEqual(self.investors()["bob"]["virtual_capital"], "1070")

    def test_an_account_with_default_settings_trades_and_status_reflects_operator_actions(self):
        self.assertIn("tally init", self.run_tally("status").stderr)
        self.init()
        self.assertEqual(self.run_tally("status").returncode, 5)
        self.start_node("data")
        await_status(self)
        screen = r"(?s)main, paper trading.*\(leader\).*connected.*DEMO \d.*quickstart: running.*No problems"
        self.eventually(lambda: re.search(screen, self.run_tally("status").stdout))
        self.tally("transfer", "policy", "--approval-above", 100)
        for _ in range(2):
            self.run_tally("investor", "withdraw", "me", 500)
        await_status(self, "APPROVAL_PENDING")
        self.eventually(lambda: re.findall(r"transfer approve (\d)", self.run_tally("status").stdout) == ["2", "3"])
        self.eventually(lambda: self.run_tally("status").returncode == 0)
        self.eventually(lambda: "filled" in self.tally("order", "list"))
        self.tally("strategy", "switch", "quickstart", "off")
        self.eventually(lambda: "STRATEGIES_OFF" in self.run_tally("status").stdout)
        self.tally("halt")
        halted = self.eventually(lambda: "HALTED" in (ended := self.run_tally("status")).stdout and ended)
        self.assertEqual(halted.returncode, 6)
        self.assertRegex(halted.stdout, r"TRADING_HALTED.*\n.*tally risk resume")
        self.assert_refused("", 4, "already holds an account")

    def test_a_funds_provider_is_no_signal_source(self):
        self.write("weights.csv", "Ticker,Provider,Weight\nA,Vanguard,60\nB,iShares,40\n")
        self.assertIn("60 % A, 40 % B", self.init("--plan=weights.csv"))

    def test_a_plan_sets_the_products_their_strategy_and_the_limits(self):
        self.write("plan.yaml", "parts: [{product: A, weight: 40%}, {source: crossing, product: B, weight: 40%, leverage: 1.5}]")
        self.assert_refused("--plan plan.yaml", 2, "crossing needs its strategy")
        self.assert_refused("--plan plan.yaml --strategy breakout", 2, "no part of the plan has the source breakout")
        self.assert_refused("--plan plan.yaml --capital all", 2, "Omit --capital")
        self.assertRegex(self.init("--plan=plan.yaml", "--strategy=crossing"),
                         "(?s)me follows the plan main: 40 % A, 40 % crossing on B.*drawdown of 60 %.*3 times the equity")
        self.assertIn("bind: {main: B}", (self.folder / "data/profile.yaml").read_text())

    def test_the_paper_account_takes_opening_positions_and_keeps_them_over_a_restart(self):
        self.write("opening.csv", "investor,cash,product,quantity,cost,date\nann,1000,DEMO,10,90,2024-01-02\n")
        self.assert_refused("--opening-balances opening.csv", 2, "tally investor import")
        self.init("--share-shortfall=yes")
        node = self.start_node("data")
        await_status(self)
        self.tally("investor", "import", "opening.csv", "--yes")
        self.eventually(lambda: self.run_tally("reconcile").returncode == 0)
        self.kill(node)
        self.start_node("data")
        await_status(self)
        self.eventually(lambda: self.run_tally("reconcile").returncode == 0)
        self.assertEqual(json.loads(self.tally("drift", "list", "--json")), [])
        self.assertIn("ann.DEMO", self.tally("subscription", "list"))

    def test_an_invalid_answer_repeats_the_prompt_and_a_killed_init_can_be_rerun(self):
        for killed in (True, False):
            terminal = Terminal(self, "init", "--investor=ann", "--stop-multiple=2", "--close-out=yes", "--guarantor=ann")
            terminal.answer(("Broker", "alpacca"), ("unknown broker", ""), ("Products", "A, B"), ("Strategy", "crossing"),
                            ("deposit", "-1"), ("not negative", "3000"))
            terminal.expect("[1500]")  # the deposit is booked by now
            if killed:
                self.assertEqual(self.run_tally("init", "--yes").returncode, 4)
                self.kill(terminal.process)
        terminal.answer(("", "1000"))
        terminal.expect("ann follows crossing on B with 500 USD")
        self.assertEqual(self.investors()["ann"]["virtual_capital"], "3000")
        self.assertRegex(self.tally("protection", "show"), r"crossing are closed at 2 x.*\nClose-out \(by ")
        self.assertEqual(json.loads(self.tally("protection", "show", "--json"))["guarantor"], "ann")
        self.assertRegex(self.tally("risk", "show"), r"dailyLossFractionMax +0.03\b")

    def test_synthetic_prices_take_five_questions_and_a_rotation_gets_a_group(self):
        terminal = Terminal(self, "init", "--data=trend")
        terminal.answer(("Broker", ""), ("Products", "A"), ("Strategy", "trend"), ("deposit", ""), ("How much to invest", "all"))
        terminal.expect("with 100000 USD")
        terminal.expect("invests all of it")
        self.assertEqual(terminal.screen.count("]"), 5, terminal.screen)
        terminal = Terminal(self, "init", "--broker=none", "--deposit=1000", "--capital=all", "--data=grouped")
        terminal.answer(("Products", "SPY"), ("Strategy", "rotation"), ("needs 3 products", "SPY,QQQ,EEM"))
        terminal.expect("The group me-rotation has 2 slots of 500 USD")
        self.assertIn("me-rotation.QQQ", self.tally("subscription", "list", "--data=grouped"))
        scripted = self.init("--product=SPY,QQQ,EEM", "--strategy=rotation", "--json")
        self.assertEqual(self.tally("protection", "show"), "No source has a protective stop.\nThe close-out is off.\n")
        self.assertCountEqual(json.loads(scripted)["subscriptions"], ["me-SPY", "me-QQQ", "me-EEM"])

    def test_a_script_gets_the_same_account_if_it_is_started_from_a_terminal(self):
        command = "init --broker none --product DEMO --strategy breakout --deposit 10000 --capital all --data".split()
        terminal = Terminal(self, *command, "terminal")
        terminal.expect("tally investor plan me main")
        self.assertEqual(terminal.process.wait(), 0)
        self.tally(*command, "script", "--yes")
        for read in (("plan", "show", "main"), ("plan", "list")):
            self.assertEqual(self.tally(*read, "--data", "terminal"), self.tally(*read, "--data", "script"))

    def test_an_old_node_js_is_reported_before_the_first_question(self):
        self.write("node", "#!/bin/sh\necho v16.0.0\n").chmod(0o755)
        self.enterContext(mock.patch.dict(os.environ, PATH=f"{self.folder}:{os.environ['PATH']}",
                                          TALLY_ADAPTERS=str(self.folder)))
        terminal = Terminal(self, "init")
        terminal.expect("from nodejs.org")
        terminal.answer(("Broker", "alpaca"), ("needs Node.js", "none"))
        terminal.expect("Products, separated by commas [DEMO]")
        self.assert_refused("--broker alpaca --data other", 1, "16.0.0 is too old")

    def test_an_adapter_of_another_release_is_updated_if_possible(self):
        for program in ("node", "npm"):
            self.write(program, "#!/bin/sh\necho v99.0.0\n").chmod(0o755)
        self.enterContext(mock.patch.dict(os.environ, PATH=f"{self.folder}:{os.environ['PATH']}",
                                          TALLY_ADAPTERS=str(self.folder / "installed")))
        self.tally("broker", "install", "alpaca")

        def messages():  # init stops after these messages, because there are no keys
            return self.run_tally("init", "--yes", "--broker=alpaca", "--money=paper", "--product=SPY").stderr

        source = self.folder / "installed/alpaca/alpaca/src/adapter.ts"
        source.write_text("old")
        self.assertIn("Updating the alpaca adapter", messages())
        self.assertNotIn("Updating", messages())
        source.write_text("old")
        self.write("npm", "#!/bin/sh\nexit 1\n").chmod(0o755)
        self.assertIn("The earlier installation stays in use", messages())

    def test_a_demo_account_is_flagged_at_every_start(self):
        self.tally("investor", "deposit", "ann", 100)
        for starts in (1, 2):
            node = self.start_node("data")
            self.assertIn("DEMO ACCOUNT", self.run_tally("status").stderr)
            self.eventually(lambda: (self.folder / "data/log/node.log").read_text().count("DEMO ACCOUNT") == starts)
            self.kill(node)

    def test_the_account_notice_is_printed_only_for_modifying_commands_in_a_terminal(self):
        self.init()
        for command in ("halt", "config apply --yes", "investor deposit me 5"):
            terminal = Terminal(self, *command.split())
            terminal.expect(f"Account main in {self.folder}/data: paper trading")
            self.assertEqual(terminal.process.wait(), 0)
        terminal = Terminal(self, "subscription", "list")
        terminal.expect("me-DEMO")
        self.assertNotIn("Account main", terminal.screen + self.run_tally("halt").stderr)

    def sizing(self, body, *options):
        """Returns the output of `tally init`, and the terms of its subscription."""
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        self.write("s.yaml", f"{{strategy: s, universe: [main], timeframes: {{anchor: 1m}}, {body}}}")
        output = self.init("--strategy", "s.yaml", *options)
        return output, json.loads(self.tally("subscription", "list", "--json"))[0]["terms"]

    def program(self, signal):
        self.write("s.py", f"from tallystick import long\ndef decide(bars, parameters, state):\n    return {signal}\n")
        return "program: {run: [python3, -m, tallystick, s.py], files: [s.py], lookback: 1}"

    def test_an_entry_is_sized_as_in_a_backtest_and_its_amount_is_shown(self):
        for entry, options, text in (("long: close > 0", [], "invests all of it"), ("long()", [], "invests all of it"),
                                     ("long: close > 0, stop_loss_ratio: 0.1", [], "a stop of 10 % invests 5000 USD"),
                                     ("long(stop=0.04)", [], "a stop of 4 % invests 12500 USD"),
                                     ("long: close > 0", ["--risk", "0.3"], "without a stop invests 15000 USD")):
            output, terms = self.sizing(f"rules: {{main: {{{entry}}}}}" if ":" in entry else self.program(entry), *options)
            self.assertIn(text, output)
            self.tally("backtest", "--bars=SPY=generate:9", "--strategy", "s.yaml", "--out", "out", "--overwrite", *options)
            tested = re.findall(r"(?:riskFraction|stopRequired): (\S+)", (self.folder / "out/config.yaml").read_text())
            self.assertEqual([terms["risk_fraction"], json.dumps(terms["stop_required"])], tested)

    def test_a_strategy_program_with_unknown_stop_ratios_is_required_to_supply_them(self):
        output, terms = self.sizing(self.program("None"))
        self.assertIn("without a stop is denied", output)
        self.assertEqual((terms["risk_fraction"], terms["stop_required"]), ("0.01", True))

    def test_the_limits_allow_every_subscription_to_be_fully_invested(self):
        self.sizing("rules: {main: {long: close > 100}}", "--product", "A,B")
        for name, closes in (("A", (101, 101, 101, 101)), ("B", (99, 99, 101, 101))):
            self.write(f"{name}.csv", "time,open,high,low,close,volume\n" + "".join(
                f"2024-01-02T10:0{minute}:00Z,{close},102,98,{close},1000\n" for minute, close in enumerate(closes)))
        self.tally("backtest", "--data=data", "--bars=A.csv", "--bars=B.csv", "--out", "out")
        self.assertEqual((self.folder / "out/trades.csv").read_text().count("buy"), 2)

    def test_invalid_options_leave_nothing_behind(self):
        for arguments, text in {"--money real": "need a broker", "--product A,A": "twice", "--strategy pairs": "2 products",
                                "--strategy crossing=X": "not one of", "--deposit 0": "greater than zero",
                                "--capital 100001": "has only 100000", "--strategy nothing": "Bundled examples",
                                "--risk 2": "at most 1", "--slots 2": "from 1 to 1", "--broker fix": "init.md#fix"}.items():
            self.assert_refused(arguments, 2, text)
            self.assertEqual(list((self.folder / "data").iterdir()), [])

    def test_a_python_error_is_reported_with_its_place_and_cause(self):
        self.write("own.yaml", "{strategy: own, universe: [main], timeframes: {anchor: 1s},"
                   " program: {run: [python3, -m, tallystick, own.py], files: [own.py], lookback: 1}}")
        self.write("unlisted.py", "")
        self.write("own.py", "import unlisted")
        self.assert_refused("--strategy own.yaml", 2, "own.py, line 1: ModuleNotFoundError")
        self.write("own.py", "def decide(bars, parameters, state):\n    raise ValueError('bad' + '\\nrow' * 2000)")
        self.init("--strategy", "own.yaml")
        self.start_node("data")
        self.eventually(lambda: "own.py, line 2: ValueError: bad row" in self.run_tally("status").stdout)
        self.write("data/strategies/own.py", "\n\ndef (")
        screen = self.eventually(lambda: "own.py, line 3: SyntaxError" in (text := self.run_tally("status").stdout) and text)
        self.assertNotIn("STRATEGY_FAILED", screen)

    def test_the_service_user_needs_no_access_to_the_working_directory(self):
        home = self.folder / "home"
        home.mkdir()
        self.addCleanup(home.chmod, 0o700)
        command = [TALLY, "init", "--yes", "--data", self.folder / "data"]
        if os.geteuid() == 0:
            command = ["setpriv", "--bounding-set=-dac_override,-dac_read_search", *command]
            os.mkdir(self.folder / "theirs")
            os.chown(self.folder / "theirs", pwd.getpwnam("nobody").pw_uid, -1)
            self.assert_refused("--data theirs", 4, "sudo -u nobody")
        ended = subprocess.run(["sh", "-c", 'chmod 0 . && exec "$@"', "sh", *command], cwd=home, capture_output=True, text=True)
        self.assertEqual(ended.returncode, 0, ended.stderr)

    def test_only_the_files_of_an_interrupted_run_are_replaced(self):
        (self.folder / "data").mkdir()
        self.write("data/profile.yaml", "mine")
        self.assert_refused("", 4, "would be overwritten")
        self.write("data/.init-unfinished", "")
        self.init()
        self.assertEqual(list(self.investors()), ["me"])


class WithFix(ProgramTest):
    def test_the_documented_profile_starts_a_dry_run(self):
        server = self.enterContext(FixBroker(reports_positions=True).server)
        start, end = (time.strftime("%H:%M:%S", time.gmtime(time.time() + offset)) for offset in (-3600, 3600))
        text = (ROOT / "cfg/brokers/fix.yaml").read_text()
        for key, value in {"startTime": start, "endTime": end, "port": server.getsockname()[1]}.items():
            text = re.sub(rf" {key}: \S+", f" {key}: {value}", text)
        (self.folder / "data").mkdir()
        self.write("data/broker.yaml", text)
        page = (ROOT / "docs/reference/init.md").read_text()
        self.write("data/profile.yaml", re.search(r"(?s)## FIX.*?```yaml(.*?)```", page)[1].replace(", console: true", ""))
        self.start_node("data")
        self.assertEqual(await_status(self, "DRY_RUN")["broker"], "connected")


class WithBroker(InitTest):
    options = INIT_OPTIONS

    def setUp(self):
        super().setUp()
        self.exchange = Exchange("deadline")
        self.enterContext(served(self.exchange, self.folder))

    def assert_announces(self, money):
        terminal = Terminal(self, "investor", "name", "ann", "Ann")
        terminal.expect(f"/data: {money}")
        terminal.process.wait()

    def test_a_table_of_weights_is_bought_without_a_strategy_and_goes_live(self):
        self.write("weights.csv", "AAA,60%\nBBB,40%\n")
        self.options = ["--broker=mock.yaml", "--keys=keys.yaml", "--plan=weights.csv"]
        self.assertIn("no drawdown halts them", self.init())
        self.start_node("data")
        self.eventually(lambda: [round(self.exchange.positions.get(name, 0) / 100) for name in ("AAA", "BBB")] == [6, 4])
        await_status(self)
        live = json.loads(self.tally("broker", "go-live", "--config=mock.yaml", "--to=live", "--json"))
        self.assertEqual((live["plans"], len(live["subscriptions"])), (["main"], 2))
        self.assertEqual(len(json.loads(self.tally("plan", "show", "main", "--data=live", "--json"))["investors"]), 1)

    def test_answers_rejected_by_the_broker_are_prompted_for_again(self):
        (self.folder / "keys.yaml").rename(self.folder / "typed.yaml")
        self.write("wrong.csv", "investor,cash\nann,5\n")
        self.exchange.positions["BBB"] = Decimal(10)
        terminal = Terminal(self, "init", "--broker=mock.yaml", "--strategy=rules.yaml", "--capital=all", "--risk=1")
        with mock.patch.object(Connection, "on_connect", side_effect=BrokerError("rejected", "invalid key")):
            terminal.answer(("Money", "real"), ("Products", "CCC"), ("Private file", "typed.yaml"))
            terminal.expect("invalid key")
        terminal.answer(("Private file", "typed.yaml"), ("does not list 'CCC'", "BBB"), ("reports a paper account", "paper"),
                        ("First investor", "ann"), *NO_PROTECTION, ("Opening balances (", "wrong.csv"),
                        ("Opening balances (", "all"), ("yes", "yes"))
        terminal.expect("ann follows rules on BBB with 100000 USD")

    def test_init_with_a_broker_prompts_for_protection_and_position_size(self) -> None:
        terminal = Terminal(self, "init", "--broker=mock.yaml", "--money=paper", "--keys=keys.yaml", "--product=AAA",
                            "--strategy=rules.yaml", "--capital=all")
        terminal.expect("Dead man's switch")
        terminal.answer(("[none]: ", ""), ("First investor", "a" * 64), ("First investor", "ann"),
                        ("2 is recommended) [2]", "0"), ("above 0", ""), ("Close-out", "yes"), ("Guarantor", "ann@fund"),
                        ("automatic backups", "yes"), ("type a path", "data/copies"), ("inside the data directory", "./disk"),
                        ("Type the key", "yes"), ("mistyped", "./recovery.txt"),
                        ("deposit", ""), ("each entry invests", "200%"), ("at most 1", ""))
        terminal.expect("invests all of it")
        self.assertIn(f"{self.folder}/disk, encrypted", self.tally("backup"))
        self.assertRegex(self.tally("protection", "show"), r"rules are closed at 2 x.*\nClose-out \(by ")

    def test_a_script_with_the_answers_of_the_first_release_gets_no_later_question(self):
        command = ("tally init --broker=mock.yaml --money=paper --keys=keys.yaml --product=AAA --strategy=rules.yaml "
                   "--investor=ann --deposit=1000 --capital=all")
        self.write("setup.sh", command + "\n")
        shell = Shell(self)
        shell.enter("sh setup.sh")
        shell.expect_exit(0)
        self.assertEqual(list(self.investors()), ["ann"])
        self.assertIn("the account has no protective stops", shell.screen)
        shell.enter(command + " --data typed")
        shell.expect("Dead man's switch")

    def test_a_broker_file_keeps_its_own_region(self):
        config = json.loads(contents(self.folder / "mock.yaml"))
        config["external"].setdefault("settings", {})["region"] = "eu"
        self.write("mock.yaml", json.dumps({**config, "venue": "okx"}))
        self.init()
        self.assertRegex((self.folder / "data/broker.yaml").read_text(), r'region"?: "?eu')

    def test_a_download_takes_the_broker_file_of_the_account(self):
        self.init()
        since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 30))
        self.tally("data", "download", "AAA", "--config=data/broker.yaml", "--timeframe=1s", "--from", since, "--out=a.csv")
        self.assertIn(",100,100,100,100,", (self.folder / "a.csv").read_text())

    def test_history_pages_that_barely_advance_end_in_a_warning(self):
        def crawl(params):
            later = datetime.fromisoformat(params["from"]) + timedelta(milliseconds=1)
            return {"bars": [], "next": later.strftime("%Y-%m-%dT%H:%M:%S.%fZ")}
        with mock.patch.object(Connection, "on_history", side_effect=crawl) as history:
            ended = self.run_tally("init", "--yes", "--no-console", *self.options)
        self.assertIn("barely advances", ended.stdout + ended.stderr)
        self.assertLess(history.call_count, 100)

    def test_failures_at_the_broker_can_be_fixed_and_the_keys_stay_in_one_private_file(self):
        self.exchange.failure = "outage"
        self.assert_refused("", 1, "503")
        self.exchange.failure = ""
        self.assert_refused("--product CCC", 2, "does not list 'CCC'")
        self.assert_refused("--deposit 100001", 2, "holds only 100000")
        self.assert_refused("--money real", 2, "reports a paper account")
        with mock.patch.object(Connection, "on_check", return_value={"checks": [{"name": "key", "result": "missing"}]}):
            self.assert_refused("", 6, "FAILED: key")
        self.init("--deposit", 60000)
        self.start_node("data")
        await_status(self, "CASH_UNASSIGNED")
        self.assertEqual(self.run_tally("status").returncode, 6)
        self.tally("investor", "deposit", "bob", 40000)
        self.tally("reconcile")
        await_status(self)
        self.tally("risk", "set", "grossNotionalFractionMax=none")
        await_status(self, "LIMIT_MISSING")
        self.assertIn("\nexternal:\n", (self.folder / "data/broker.yaml").read_text())
        holders = [file for file in (self.folder / "data").rglob("*") if file.is_file() and b"key-of-the-mock" in contents(file)]
        self.assertEqual([(file.name, file.stat().st_mode & 0o777) for file in holders], [("broker.key", 0o600)])

    def test_an_opening_balance_table_needs_no_prices_and_its_only_investor_is_subscribed(self):
        self.options = [option for option in INIT_OPTIONS if option not in ("--investor", "ann")]
        self.exchange.positions["BBB"] = Decimal(10)
        table = "investor,cash,product,quantity,cost,date\nbob,60000,BBB,4,90,2021-02-01\n{},40000,BBB,6,80,2021-03-01\n"
        self.write("two.csv", table.format("cy"))
        ended = self.run_tally("init", "--yes", *self.options, "--opening-balances", "two.csv")
        self.assertIn("--investor bob", ended.stderr)
        self.assertNotIn("Imported", ended.stderr)
        self.write("one.csv", table.format("bob"))
        self.assertIn("bob follows", self.init("--opening-balances", "one.csv"))
        self.assertEqual(self.investors()["bob"]["virtual_capital"], "101000")

    def test_a_real_money_account_with_existing_holdings_needs_their_owner_and_an_approval(self):
        initialize = Connection.on_initialize
        self.enterContext(mock.patch.object(Connection, "on_initialize", lambda *args: {**initialize(*args), "simulated": False}))
        self.exchange.positions["BBB"] = Decimal(10)
        self.assert_refused("", 2, "--money real")
        self.assert_refused("--money real", 2, "--opening-balances")
        self.assertEqual(json.loads(self.init("--money", "real", "--opening-balances", "all", "--json"))["mode"], "dry_run")
        self.assert_announces("REAL MONEY")
        node = self.start_node("data")
        self.assertEqual(await_status(self, "DRY_RUN")["mode"], "dry_run")
        self.assertEqual(self.investors()["ann"]["virtual_capital"], "101000")
        self.tally("broker", "approve", "--by", "ada", "--reason", "test")
        self.assertEqual(await_status(self)["mode"], "real")
        self.exchange.move(ENTRY_PRICE, "AAA")
        self.eventually(lambda: self.exchange.positions == {"AAA": 49, "BBB": 10})
        node.terminate()
        node.wait()
        (self.folder / "data/broker-terms.yaml").unlink()
        self.assert_announces("REAL MONEY")


if __name__ == "__main__":
    main()
