"""The configuration bundle: tally config, edits of local files, the API, backups and clusters."""

import http.client
import json
import os
import shutil
import socket

from service_rig import ServiceTest
from support import ProgramTest, free_port, main

PROFILE = """account: {account: demo, currency: USD}
storage: {diskReserveMb: 1}
products:
  - {product: SPY, lot: 1, tick: 0.01}
  - {product: GLD, lot: 1, tick: 0.01}
tradepicker: {maxOpenPositions: 3}
limits: {positionMax: 1000, orderQuantityMax: 1000, orderNotionalMax: 100000, grossNotionalMax: 100000,
         leverageMax: 2, drawdownMax: 0.9, dailyLossMax: 9000}
"""
RULES = """strategy: rules
universe: [main]
timeframes: {anchor: 1m}
rules:
  main: {long: close > 50, stop_loss_ratio: 0.1}
"""
PROGRAM = """strategy: program
universe: [main]
timeframes: {anchor: 1m}
program: {run: [python3, -m, tallystick, mine.py], files: [mine.py], lookback: 2}
"""
CODE = "from tallystick import long\ndef decide(bars, parameters, state):\n    return long(stop=0.1)\n"
WITH_RULES = "strategies:\n  - {file: rules.yaml, bind: {main: SPY}}\n"
WITH_BOTH = WITH_RULES + "  - {file: program.yaml, bind: {main: SPY}}\n"


class ConfigTest(ProgramTest):
    data = "data"

    def do(self, command, data=None):
        return self.tally(*command.split(), "--data", data or self.data)

    def refusal(self, command):
        finished = self.run_tally(*command.split(), "--data", self.data)
        self.assertNotEqual(finished.returncode, 0, finished.stdout)
        return finished.stderr + finished.stdout

    def ask(self, op, data=None, **fields):
        with socket.socket(socket.AF_UNIX) as control, control.makefile() as responses:
            control.connect(str(self.folder / (data or self.data) / "node.sock"))
            control.sendall(json.dumps({"op": op, **fields}).encode() + b"\n")
            return json.loads(responses.readline())

    def read(self, name):
        return (self.folder / name).read_text()

    def edit(self, name, old, new):
        """Replaces the file in one step. On a busy disk, a rewritten file stays empty for long enough to be refused."""
        self.assertIn(old, self.read(name))
        edited = self.write("edited.tmp", self.read(name).replace(old, new))
        shutil.copymode(self.folder / name, edited)
        edited.replace((self.folder / name).resolve())

    def limits(self):
        limits = self.ask("state", shard="demo", entity="risk_authority/demo")["state"]["limits"]
        return int(limits["daily_loss_max"]), int(limits["leverage_max"])

    def history(self):
        return self.ask("config_read", history=True).get("result", {}).get("rows", [])

    def problems(self):
        return {row["code"]: row["text"] for row in self.ask("health")["problems"]}

    def strategies(self):
        return {row["strategy"]: row["version"] for row in self.ask("strategies").get("strategies", [])}

    def apply(self, text, options=""):
        self.write("next.yaml", text)
        return self.do("config apply next.yaml " + options)


class SingleNode(ConfigTest):
    def begin(self, more=""):
        for name, text in {"rules.yaml": RULES, "program.yaml": PROGRAM, "mine.py": CODE, "first.yaml": PROFILE + more}.items():
            self.write(name, text)
        self.node = self.start_node("data", "--profile", "first.yaml")

    def restart(self, *arguments):
        self.kill(self.node)
        self.node = self.start_node("data", *arguments)

    def enter(self, source):
        self.do("investor deposit ann 10000")
        self.do(f"subscription add s --investor ann --source {source} --product SPY --capital 10000 --risk 0.02 --leverage 1")
        rows = "".join(f"2024-01-02T10:0{minute}:00Z,100,100,100,100,9999\n" for minute in range(5))
        self.write("bars.csv", "time,open,high,low,close,volume\n" + rows)
        self.do("play --bars SPY=bars.csv")
        self.eventually(lambda: self.events("order.fill", self.data))

    def test_a_change_is_shown_recorded_applied_and_rolled_back_while_the_node_runs(self):
        self.begin()
        lower = PROFILE.replace("9000", "500")
        self.assertIn("limits.dailyLossMax 9000 -> 500", self.apply(lower, "--dry-run"))
        self.assertIn("does not set leverageMax", self.apply(PROFILE.replace("leverageMax: 2,", ""), "--dry-run"))
        self.assertEqual(self.limits(), (9000, 2))
        for _ in range(2):
            self.assertIn("Version 2 is in force", self.apply(lower, "--by ada --reason tighter --key k"))
        self.assertEqual(self.limits(), (500, 2))
        self.assertEqual(self.read("data/profile.yaml"), lower)
        self.assertIn("by ada: tighter", self.do("config history"))
        self.assertIn("KEY_REUSED", self.refusal("config rollback 1 --key k"))

        self.assertIn("reloads the account", self.apply(lower + WITH_RULES))
        self.assertEqual(self.strategies(), {"rules": 1})
        self.do("config rollback 1")
        self.assertEqual((self.limits(), self.strategies(), self.problems()), ((9000, 2), {}, {}))
        self.kill(self.node)
        self.assertIn("Version 5", self.apply(lower))
        self.assertIn("dailyLossMax: 500", self.do("config show"))
        self.do("replay --verify")

    def test_a_refused_change_changes_nothing(self):
        self.begin(WITH_RULES)
        self.enter("rules")
        lower = PROFILE.replace("9000", "500")
        self.write("mine.py", "def decide(:")
        for text, cause in ((lower, "strategy 'rules' cannot be removed"),
                            ((lower + WITH_RULES).replace("SPY", "QQQ"), "omits SPY"),
                            (lower + WITH_RULES.replace("SPY", "GLD"), "role 'main' is not flat"),
                            (lower + WITH_RULES + "colour: red", "next.yaml:11:1: colour is not a known key"),
                            (lower + WITH_RULES + "venue: {venue: other}", "orders would go to"),
                            (lower + WITH_BOTH, "the program does not start"),
                            (lower + WITH_BOTH.replace("program", "absent"), " absent.yaml:1:1: cannot be read"),
                            (lower.replace("demo", "other") + WITH_RULES, "cannot be renamed"),
                            (lower.replace("Mb: 1", "Mb: 2") + WITH_RULES, "RESTART_NEEDED")):
            with self.subTest(cause):
                self.write("next.yaml", text)
                self.assertIn(cause, self.refusal("config apply next.yaml"))
                self.assertEqual((self.limits(), len(self.history()), self.strategies()), ((9000, 2), 1, {"rules": 1}))
        self.apply(PROFILE + WITH_RULES.replace("SPY", "[SPY, GLD]"))
        self.eventually(lambda: self.strategies() == {"rules": 2})
        self.write("next.yaml", PROFILE + WITH_RULES.replace("SPY", "GLD"))
        self.assertIn("role 'main:SPY' is not flat", self.refusal("config apply next.yaml"))

    def test_an_edit_of_a_replaced_profile_must_be_forced_but_a_value_can_be_edited_back(self):
        self.begin()
        self.apply(PROFILE.replace("9000", "500"))
        self.eventually(lambda: "CONFIG_FILE_DIFFERS" in [task["code"] for task in self.ask("health")["tasks"]])
        self.edit("first.yaml", "leverageMax: 2", "leverageMax: 3")
        self.assertIn("dailyLossMax 500 -> 9000", self.eventually(self.problems)["CONFIG_FILE_OLD"])
        self.assertIn("CONFIG_FILE_OLD", self.refusal("config apply"))
        self.assertEqual(self.limits(), (500, 2))
        self.do("config apply first.yaml")
        self.assertEqual((self.limits(), self.problems()), ((9000, 3), {}))

        self.edit("data/profile.yaml", "9000", "500")
        os.utime(self.folder / "data/profile.yaml", (1, 1))
        self.assertIn("dailyLossMax", self.eventually(self.problems)["CONFIG_EDIT_PENDING"])
        self.do("config apply")
        self.assertEqual((self.limits(), self.problems()), ((500, 3), {}))

    def test_a_strategy_never_runs_as_a_mixture_of_two_versions(self):
        self.begin(WITH_BOTH)
        self.edit("rules.yaml", "0.1}", "0.1, exits: {stop: 0.05}}")
        self.edit("program.yaml", "lookback: 2", "lookback: 3")
        self.do("strategy reload")
        self.do("config rollback 1")
        for command in ("status", "strategy list"):
            self.assertRegex(self.run_tally(*command.split(), "--data", "data").stdout, r"rules\.yaml differs")
        self.assertEqual(self.problems(), {})
        self.edit("rules.yaml", "50", "60")
        self.edit("mine.py", "0.1", "0.2")
        self.refusal("strategy reload")
        self.assertRegex(self.refusal("status"), r"(?s)another version of \S*program.yaml.*exits.stop \(omitted\) -> 0.05")
        self.assertEqual([self.do("config show " + name) for name in ("rules.yaml", "mine.py")], [RULES, CODE])
        for name in ("rules.yaml", "program.yaml"):
            self.do("config apply " + name)
        for name in ("rules.yaml", "program.yaml", "mine.py"):
            self.assertEqual(self.do("config show " + name), self.read(name))
        self.assertEqual((self.problems(), self.ask("health")["tasks"]), ({}, []))

    def test_the_preview_and_the_listing_show_the_values_in_effect(self):
        fees = PROFILE + "fees:\n  - {to: manager, performance: 0.2}\n"
        self.begin(fees[len(PROFILE):])
        self.assertNotIn("Overridden", self.do("config show"))
        for command in ("investor deposit bob 100", "investor deposit manager 100", "fee set --performance 0.1 --to manager",
                        "risk set dailyLossMax=700 leverageMax=1"):
            self.do(command)
        edited = fees.replace("9000", "800") + "  - {to: manager, investor: bob, performance: 0.05}\n"
        for options in ("--json --dry-run", "--json"):
            rows = json.loads(self.apply(edited, options))["effective"]
            self.assertEqual([(row["key"], row.get("before")) for row in rows],
                             [("fees[bob].performance_fee", None), ("limits.dailyLossMax", "700")])
        self.restart()
        self.assertRegex(self.do("config show"), r"investors\].performance_fee is 0.1 .*\n.*leverageMax is 1, .* has 2\naccount")

    def test_a_hurdle_is_a_term_of_the_performance_fee(self):
        self.begin("fees: {to: manager, performance: 0.2}\n")
        self.assertIn("hurdle 0.05", self.apply(PROFILE + "fees: {to: manager, performance: 0.2, hurdle: 0.05}\n"))
        self.assertIn("hurdle of 5 % a year", self.do("fee list"))
        self.edit("next.yaml", "performance", "management")
        self.assertIn("needs a performance fee", self.refusal("config apply next.yaml"))

    def limits_with(self, profile):
        self.restart("--profile", profile)
        return self.limits()

    def test_an_explicit_profile_overrides_edits_to_its_copy_in_the_data_directory(self):
        self.begin()
        self.edit("data/profile.yaml", "9000", "500")
        self.restart()
        self.assertEqual(self.limits(), (500, 2))
        self.apply(PROFILE.replace("9000", "600"))  # replaces the edit, and not the named profile
        self.assertEqual(self.limits_with("first.yaml"), (9000, 2))
        self.edit("data/profile.yaml", "9000", "700")
        self.assertEqual(self.limits_with("first.yaml"), (9000, 2))
        self.assertIn("--profile overrides the edit", self.read("background.log"))
        self.assertEqual((self.read("data/profile.yaml"), len(self.history()), self.problems()), (PROFILE, 4, {}))

    def test_an_explicit_profile_is_applied_in_full_regardless_of_its_age(self):
        self.begin()
        for name in ("other.yaml", "first.yaml", "data/profile.yaml"):
            with self.subTest(name):
                self.apply(PROFILE.replace("9000", "500") + WITH_RULES)
                os.utime(self.write(name, PROFILE.replace("Max: 2", f"Max: {len(self.history()) + 1}")), (1, 1))
                self.assertEqual(self.limits_with(name), (9000, len(self.history())))
                self.assertEqual((self.strategies(), self.problems()), ({}, {}))

    def test_an_explicit_profile_does_not_undo_a_later_configuration_change(self):
        self.begin()
        self.edit("data/profile.yaml", "9000", "500")
        self.do("config apply")
        self.assertEqual(self.limits_with("first.yaml"), (500, 2))
        self.assertIn("first.yaml is not in force, because tally config", self.read("background.log"))
        self.write("copy.yaml", "# The same settings\n" + PROFILE)
        self.edit("data/profile.yaml", "leverageMax: 2", "leverageMax: 3")
        self.assertEqual((self.limits_with("copy.yaml"), self.problems()), ((500, 3), {}))
        self.kill(self.node)
        shutil.rmtree(self.folder / "data/config")
        self.assertEqual(self.limits_with("first.yaml"), (500, 3))

    def test_an_explicit_profile_stays_superseded_after_it_drops_out_of_the_history(self):
        self.begin()
        for limit in range(1, 259):
            self.assertTrue(self.ask("config_apply", by="ada", files={"profile.yaml": PROFILE.replace("9000", str(limit))})["ok"])
        self.assertIn("was not found", self.refusal("config rollback 1"))
        self.assertEqual(self.limits_with("first.yaml"), (258, 2))

    def test_an_explicit_profile_does_not_remove_a_deployed_strategy_with_an_open_position(self):
        self.begin()
        self.apply(PROFILE + WITH_RULES)
        self.enter("rules")
        self.edit("first.yaml", "9000", "500")
        self.assertEqual((self.limits_with("first.yaml"), self.strategies()), ((9000, 2), {"rules": 1}))
        self.assertRegex(self.read("background.log"), "(?s)POSITION_OPEN.*first.yaml is not in force, because it did not pass")
        self.assertIn("dailyLossMax", self.eventually(lambda: self.problems().get("CONFIG_FILE_OLD")))
        self.write("first.yaml", self.read("first.yaml") + WITH_RULES)
        self.assertEqual((self.limits_with("first.yaml"), self.strategies()), ((500, 2), {"rules": 1}))

    def test_a_command_warns_that_only_the_node_applies_an_explicit_profile_with_a_service(self):
        self.begin(f"service: {{console: true}}\nconsole: {{listen: '127.0.0.1:{free_port()}'}}\n")
        self.node.terminate()
        self.node.wait()
        self.edit("first.yaml", "9000", "500")
        finished = self.run_tally("investor", "deposit", "ann", 1, "--data", "data", "--profile", "first.yaml")
        self.assertIn("cannot check the account's child processes", finished.stderr)
        self.assertIn("dailyLossMax: 9000", self.do("config show"))
        self.assertEqual(self.limits_with("first.yaml"), (500, 2))

    def test_an_explicit_profile_can_be_edited_back_to_an_earlier_value(self):
        self.begin()
        self.edit("first.yaml", "9000", "500")
        self.do("config apply first.yaml")
        self.write("first.yaml", PROFILE)
        self.assertEqual(self.limits_with("first.yaml"), (9000, 2))

    def test_status_lists_an_explicit_profile_that_awaits_approval(self):
        self.begin("transfers: {approvalAbove: 100}\n")
        self.edit("data/profile.yaml", "9000", "500")
        self.restart()
        self.apply(PROFILE + "transfers: {approvalAbove: 200}\n", "--by ada")
        self.assertEqual(self.limits_with("first.yaml"), (500, 2))
        self.assertIn("first.yaml is not in force, because another change waits", self.problems()["CONFIG_EDIT_PENDING"])

    def test_a_refused_edit_is_in_the_status_until_it_is_corrected(self):
        self.begin(WITH_RULES)
        for file, old, wrong, right in (("rules.yaml", "close >", "clsoe >", "open >"),
                                        ("data/profile.yaml", "leverageMax", "levrageMax", "leverageMax")):
            self.edit(file, old, wrong)
            self.eventually(self.problems)
            self.assertIn(wrong.split()[0], self.refusal("status"))
            self.edit(file, wrong, right)
            self.eventually(lambda: not self.problems())
        self.assertEqual(self.strategies(), {"rules": 2})

    def test_a_higher_fee_holds_back_the_whole_change_until_another_operator_approves(self):
        policy = "transfers: {approvalAbove: 100}\n"
        self.begin(policy)
        self.do("investor deposit manager 100")
        dearer = PROFILE.replace("9000", "500") + policy + "fees: [{to: manager, management: 0.02}]\n"
        self.write("both.yaml", dearer.replace("approvalAbove: 100", "approvalAbove: 200"))
        self.assertIn("TWO_APPROVALS", self.refusal("config apply both.yaml --by ada"))
        self.do(f"transfer cancel {json.loads(self.apply(dearer, '--by ada --key first --json'))['transfer']}")
        self.eventually(lambda: self.history()[0]["status"] == "dropped")
        self.assertIn("CONFIG_DROPPED", self.refusal("config apply next.yaml --by ada --key first"))
        request = json.loads(self.apply(dearer, "--by ada --json"))["transfer"]
        self.refusal(f"transfer approve {request} --by ada")
        self.assertIn("APPROVAL_PENDING", self.refusal("config apply next.yaml --by bob"))
        self.restart()
        self.assertEqual(self.limits(), (9000, 2))
        self.assertNotIn("management", self.do("fee list --json"))
        self.do(f"transfer approve {request} --by bob")
        self.eventually(lambda: self.history()[0]["status"] == "applied")
        self.assertEqual((self.limits(), self.history()[0]["approved_by"]), ((500, 2), "bob"))
        self.assertIn("management", self.do("fee list --json"))

    def test_payment_instructions_wait_until_another_operator_approves(self) -> None:
        policy = "transfers: {approvalAbove: 100}\n"
        self.begin(policy)
        changed = PROFILE.replace("USD", "USD, paymentInstructions: Example Bank") + policy
        self.write("both.yaml", changed.replace("approvalAbove: 100", "approvalAbove: 200"))
        self.assertIn("TWO_APPROVALS", self.refusal("config apply both.yaml --by ada"))
        request = json.loads(self.apply(changed, "--by ada --key first --json"))["transfer"]
        self.assertIn("SAME_OPERATOR", self.refusal(f"transfer approve {request} --by ada"))
        self.assertIn("SAME_OPERATOR", self.refusal(f"transfer approve {request} --by Ada"))
        self.assertIn(f"tally transfer approve {request}", self.do("config apply"))
        self.assertIn("KEY_REUSED", self.refusal("transfer policy --approval-above 100 --by ada --key first"))
        self.restart()
        self.assertNotIn("Example Bank", self.do("config show"))
        self.assertIn('"Example Bank" (configuration version 2)', self.do("transfer list"))
        self.eventually(lambda: "Example Bank" in self.run_tally("status", "--data", "data").stdout)
        self.assertIn("Example Bank", self.do("config show --at 2"))
        self.edit("data/profile.yaml", "9000", "500")
        self.assertIn("Example Bank", self.do(f"transfer approve {request} --by bob"))
        self.eventually(lambda: self.history()[0]["status"] == "applied")
        self.assertIn("To keep the payment instructions", self.refusal("config apply"))
        request = json.loads(self.do("config rollback 1 --by ada --json"))["transfer"]
        self.assertIn("the removal of the payment instructions", self.do(f"transfer cancel {request}"))
        self.eventually(lambda: self.history()[0]["status"] == "dropped")
        self.assertIn("Example Bank", self.do("config show"))
        self.do("transfer policy --approval-above 100 --by ada --key taken")
        self.assertIn("KEY_REUSED", self.refusal("config rollback 1 --by ada --key taken"))

    def test_a_start_leaves_out_payment_instructions_that_need_an_approval(self) -> None:
        self.begin("transfers: {approvalAbove: 100}\n")
        self.edit("data/profile.yaml", "currency: USD", "currency: USD, paymentInstructions: Example Bank")
        self.edit("data/profile.yaml", "9000", "500")
        self.restart()
        self.assertNotIn("Example Bank", self.do("config show"))
        self.assertIn("and 1 more change.", self.eventually(lambda: self.problems().get("CONFIG_EDIT_PENDING")))
        result = json.loads(self.do("config apply --by ada --json"))
        self.assertIn("a rejection drops them all", result["notes"][-1])
        self.assertEqual(self.problems(), {})
        self.assertIn("APPROVAL_PENDING", self.refusal("config apply"))
        self.edit("data/profile.yaml", "leverageMax: 2", "leverageMax: 1")
        self.assertIn("together with limits.dailyLossMax 9000 -> 500", self.do(f"transfer approve {result['transfer']} --by bob"))
        self.eventually(lambda: "Example Bank" in self.do("config show"))
        self.assertNotIn("paymentInstructions", self.do("config apply data/profile.yaml"))
        self.assertEqual(self.limits(), (500, 1))

    def test_the_api_changes_rules_and_limits_but_no_program(self):
        self.begin(WITH_BOTH)
        self.write("password", "correct horse battery staple")
        self.do("user add ada --role operator --password-file password")
        headers = {"Authorization": "Bearer " + self.do("user token ada --description test").strip()}
        port = free_port()
        self.start("tally", "console", "--data", "data", "--listen", f"127.0.0.1:{port}")

        def call(path="", **body):
            connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
            self.addCleanup(connection.close)
            try:
                connection.request("POST" if body else "GET", "/v1/accounts/demo/config" + path,
                                   json.dumps(body) if body else None, headers)
            except ConnectionRefusedError:
                return {}
            return json.load(connection.getresponse())

        def change(name, text):
            return json.dumps(call(base="1", files=[{"name": name, "text": text}]))

        self.eventually(lambda: call().get("version"))
        for name, text in (("mine.py", CODE + "# more\n"), ("program.yaml", PROGRAM.replace("python3", "python")),
                           ("profile.yaml", PROFILE + WITH_BOTH + "service: {console: true}")):
            self.assertIn("COMMAND_LINE_ONLY", change(name, text))
        self.assertIn("Add that file", change("profile.yaml", PROFILE + WITH_BOTH.replace("rules", "first")))
        self.assertIn("rules.yaml is not rewritten", change("rules.yaml", RULES.replace("50", "60")))
        self.assertIn("CONFIG_CHANGED", change("rules.yaml", RULES))
        self.assertEqual([(row["by"], row["origin"]) for row in call("/history")["rows"]], [("ada", "api"), ("profile", "file")])
        self.assertIn("Ignored", self.do("config apply first.yaml"))

        self.write("mine.py", CODE + "# more\n")
        self.do("strategy reload")
        self.assertIn("COMMAND_LINE_ONLY", json.dumps(call(base=call()["version"], rollback="1")))

    def test_a_backup_is_all_that_a_new_machine_needs(self):
        self.begin(WITH_BOTH)
        self.apply(PROFILE.replace("9000", "500") + WITH_BOTH)
        self.do("backup --to saved")
        self.kill(self.node)
        for name in ("rules.yaml", "program.yaml", "mine.py"):
            (self.folder / name).unlink()
        self.data = "new"
        self.do("restore --from saved")
        self.start_node("new", "--profile", "first.yaml")
        self.assertEqual((self.limits(), self.strategies()), ((500, 2), {"rules": 1, "program": 1}))
        self.enter("program")
        self.do("config show --export out")
        self.edit("out/mine.py", "0.1", "0.2")
        self.assertIn("mine.py: changed", self.do("config apply out/profile.yaml"))
        self.eventually(lambda: self.strategies()["program"] == 2)


class Cluster(ConfigTest):
    data = "a"

    def begin(self, more=""):
        self.venue, *addresses = (f"127.0.0.1:{free_port()}" for _ in range(3))
        self.profile = f"{PROFILE}venue: {{address: '{self.venue}'}}\ncluster: {{spread: false}}\n{more}"
        self.write("first.yaml", self.profile)
        self.start("tally", "venue", "run", "--data", "venue", "--profile", "first.yaml", "--listen", self.venue)
        self.do(f"cluster init --name a --listen {addresses[0]} --profile first.yaml")
        self.do(f"cluster join --name b --listen {addresses[1]} --via {addresses[0]}", "b")
        self.write("a/rules.yaml", RULES)
        self.nodes = {name: self.start_node(name) for name in "ab"}

    def lead(self, name):
        self.eventually(lambda: self.ask("cluster_transfer", to=name)["ok"] and self.ask("time")["ok"]
                        and self.ask("health")["accounts"][0]["leader"] == name)

    def test_every_node_has_the_configuration_and_can_change_it(self):
        self.begin(WITH_RULES)
        self.lead("b")
        self.eventually(lambda: self.strategies() == {"rules": 1})
        self.apply(self.profile.replace("9000", "500").replace("GLD", "QQQ"))
        self.assertEqual((self.limits(), self.ask("health")["accounts"][0]["leader"]), ((500, 2), "b"))
        self.eventually(lambda: "QQQ" in self.read("b/accounts/demo.yaml"))
        self.edit("a/rules.yaml", "50", "60")
        self.eventually(lambda: self.strategies() == {"rules": 2})

        self.edit("a/accounts/demo.yaml", "leverageMax: 2", "leverageMax: 3")
        self.edit("a/accounts/demo.yaml", "Mb: 1", "Mb: 2")
        self.lead("a")
        self.eventually(lambda: "leverageMax: 3" in self.read("b/accounts/demo.yaml"))
        self.assertEqual(["Mb: 2" in self.read(f"{name}/accounts/demo.yaml") for name in "ab"], [True, False])
        self.write("b/accounts/demo.yaml", "limits: [")
        self.lead("b")
        self.assertEqual(self.limits(), (500, 3))
        self.assertIn("Node b", self.eventually(lambda: self.problems().get("CONFIG_EDIT_REFUSED")))

    def test_the_explicit_profile_of_a_former_single_node_does_not_override_later_versions(self):
        venue = f"127.0.0.1:{free_port()}"
        self.write("first.yaml", f"{PROFILE}venue: {{address: '{venue}'}}\n")
        self.start("tally", "venue", "run", "--data", "venue", "--profile", "first.yaml", "--listen", venue)
        node = self.start_node("a", "--profile", "first.yaml")
        self.do(f"cluster invite --name a --listen 127.0.0.1:{free_port()}")
        self.eventually(lambda: self.ask("time")["ok"])
        self.edit("a/accounts/demo.yaml", "9000", "500")
        for _ in range(2):
            self.kill(node)
            node = self.start_node("a", "--profile", "first.yaml")
            self.eventually(lambda: self.ask("time")["ok"] and len(self.history()) == 2)
            self.assertEqual(self.limits(), (500, 2))

    def test_a_configuration_that_lacks_a_file_is_a_problem_until_a_node_has_that_file(self):
        self.begin(WITH_RULES.replace("rules.yaml", "later.yaml"))
        self.lead("a")
        self.eventually(lambda: "CONFIG_NOT_SHARED" in self.problems())
        self.assertEqual(self.history(), [])
        self.write("a/later.yaml", RULES)
        self.do("config apply")
        self.eventually(lambda: len(self.history()) == 1 and "CONFIG_NOT_SHARED" not in self.problems())


class Broker(ServiceTest):
    def test_the_broker_supplies_the_lot_and_tick_size_of_a_newly_listed_product(self):
        self.configure("{broker: broker.yaml}")
        self.edit("profile.yaml", ", lot: 1, tick: 0.01, multiplier: 1", "")
        self.write("broker.yaml", "broker: external\nexternal:" + (self.folder / "broker.yaml").read_text().split("external:")[1])
        self.start_single()
        self.assertIn("tick: 0.01", (self.folder / "a/profile.yaml").read_text())
        self.assertIn("Nothing to change", self.do("config apply profile.yaml"))
        self.edit("profile.yaml", "clock: live", "clock: live\ndedupe: {ttlDays: 9}")
        self.assertIn("reloads", self.do("config apply profile.yaml"))
        self.subscribe()
        self.signal("long")
        self.eventually(lambda: self.broker.orders)

        for old, new, cause in (("broker.yaml", "simulated", "POSITION_OPEN"), ("clock:", "clok:", "clock")):
            self.edit("a/profile.yaml", old, new)
            self.lose("a")
            self.boot("a")
            self.assertIn("broker: broker.yaml", self.do("config show"))
            self.assertIn(cause, self.attempt("config apply").stderr)

    def test_an_edit_that_fails_a_check_of_the_broker_is_refused(self):
        self.configure("{broker: broker.yaml}", WITH_RULES)
        self.write("broker.yaml", "broker: external\nexternal:" + (self.folder / "broker.yaml").read_text().split("external:")[1])
        self.edit("broker.yaml", "bars: 1s", "bars: 1m")
        self.write("rules.yaml", RULES)
        self.start_single()
        self.await_broker()
        for file, old, new, cause in (("rules.yaml", "1m", "30s", "cannot be built from bars of 1m"),
                                      ("a/broker.yaml", "bars: 1m", "bars: 1h", "cannot be built from bars of 1h"),
                                      ("a/broker.yaml", "adapter.py", "absent.py", "adapter"),
                                      ("a/profile.yaml", "tick: 0.01", "tick: 0.001", "the broker has lot 1 and tick 0.01")):
            self.edit(file, old, new)
            self.assertRegex(self.attempt("config apply").stderr, "BROKER_CHECK_FAILED.*" + cause)
            self.edit(file, new, old)
        self.lose("a")
        self.edit("rules.yaml", "1m", "30s")
        self.boot("a")
        self.eventually(lambda: self.problems("CONFIG_EDIT_REFUSED"))
        self.assertIn("# Version 1,", self.do("config show"))


if __name__ == "__main__":
    main()
