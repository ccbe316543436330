"""The deadline of a strategy program, and the tests by which a standby proves that it could take over."""

import json
import sys
import time

from external_rig import KEY
from service_rig import ServiceTest
from support import ProgramTest, contents, main

HEAD = "strategy: s\nuniverse: [main]\ntimeframes: {anchor: %s}\n"

# This program counts its steps. It hangs on a batch of several steps that includes the eighth, as if each took ten seconds.
SLOW_PROGRAM = """
import json, sys, time
count = int(json.loads(input())["state"] or 0)
print('{"op": "ready", "runtime": "test"}', flush=True)
for line in sys.stdin:
    steps, signals = json.loads(line)["steps"], []
    for step in steps:
        count += 1
        if count == 8 and len(steps) > 1:
            open("hung", "w").close()
            time.sleep(50)
        if count in (2, 9, 25):
            signals.append({"at": step["at"], "role": "main", "direction": int(count != 9), "stop_loss_ratio": "0.1"})
    print(json.dumps({"op": "result", "through": steps and steps[-1]["at"], "signals": signals, "state": str(count)}), flush=True)
"""

FRAGILE_PROGRAM = """
import os
from pathlib import Path
folder = Path({folder!r})
node = Path(os.getcwd()).relative_to(folder).parts[0]
if (folder / node / "incomplete").exists():
    import absent_package

def decide(bars, parameters, state):
    assert not (folder / "broken").exists()
"""


class Deadline(ProgramTest):
    def test_a_batch_that_misses_the_deadline_is_evaluated_step_by_step_with_the_same_signals(self):
        self.write("s.yaml", HEAD % "1d" + f"program: {{run: [{sys.executable}, s.py], files: [s.py], lookback: 1}}\n")
        rows = (f"2024-01-{day:02}" + f",{100 + day}" * 4 + ",1000000\n" for day in range(1, 31))
        self.write("bars.csv", "time,open,high,low,close,volume\n" + "".join(rows))
        results = []
        for program in (SLOW_PROGRAM.replace("count == 8", "False"), SLOW_PROGRAM):
            self.write("s.py", program)
            result = json.loads(self.tally("backtest", "--strategy", "s.yaml", "--bars", "SPY=bars.csv", "--json"))
            results.append((result["happened"]["fills"], result["final_equity"]))
        self.assertTrue((self.folder / "hung").exists())
        self.assertEqual(results[0], results[1])
        self.assertEqual(results[0][0], 3)


class Standby(ServiceTest):
    def leader(self):
        time.sleep(0.3)
        return self.ask("health")["accounts"][0]["leader"]

    def unready(self):
        time.sleep(0.3)
        return self.problems("NODE_NOT_READY")

    def test_leadership_skips_a_node_without_a_package_and_moves_only_once_if_a_program_fails_everywhere(self):
        self.write("s.yaml", HEAD % "1s" + "program: {run: [python3, -m, tallystick, s.py], files: [s.py], lookback: 1}\n")
        self.write("s.py", FRAGILE_PROGRAM.format(folder=str(self.folder.resolve())))
        self.configure("{broker: simulated, syntheticBars: 1s}", "strategies: [{file: s.yaml, bind: {main: SPY}}]")
        boot = self.boot

        def boot_with_own_files(name):
            self.install(name, "s.yaml", "s.py")
            if name == "b":
                self.write("b/incomplete", "")
            boot(name)
        self.boot = boot_with_own_files
        self.start_cluster()
        self.assertIn("absent_package", self.eventually(self.unready)["b"])
        first = self.await_broker()
        self.assertIn("NODE_NOT_READY", self.attempt("cluster transfer --to b").stderr)
        self.write("broken", "")
        second, = set("ac") - {first}
        self.eventually(lambda: self.leader() == second)
        (self.folder / "b/incomplete").unlink()
        self.eventually(lambda: b"has just moved for that cause" in contents(self.folder / "background.log"))
        self.eventually(lambda: not self.unready())
        self.assertEqual(self.leader(), second)

    def test_a_leader_without_api_keys_transfers_leadership_even_to_a_node_that_cannot_start_a_program(self):
        self.write("s.yaml", HEAD % "1s" + "program: {run: [sh, s.sh], files: [s.sh], lookback: 1}\n")
        self.write("s.sh", f'''test -e {self.folder}/broken && exit 1\necho '{{"op": "ready", "runtime": "sh"}}'; cat >&2''')
        self.configure("{broker: broker.yaml}", "strategies: [{file: s.yaml, bind: {main: SPY}}]")
        self.start_cluster(ready="a")
        self.assertEqual(self.await_broker(), "a")
        self.write("broken", "")
        self.lose("b")
        self.boot("b")
        self.install("b")
        self.eventually(lambda: "does not start" in self.unready().get("b", ""))
        (self.folder / "a/keys.yaml").unlink()
        self.eventually(lambda: self.leader() == "b")

    def test_a_standby_checks_its_api_key_only_if_it_differs_from_the_leaders(self):
        checked = self.folder / "checked"
        record = f"import os; open({str(checked)!r}, 'a').write(os.path.basename(os.getcwd()))"
        self.edit("adapter.py", "offset = abs(", record + "; offset = abs(")
        self.configure("{broker: broker.yaml}")
        self.start_cluster(ready="ab")
        self.await_broker()
        self.write("c/keys.yaml", "key: mistyped\n").chmod(0o600)
        self.eventually(lambda: "the key *** is invalid" in self.unready().get("c", ""))
        self.write("c/keys.yaml", f"key: '{KEY}'  # the leader's\n")
        self.eventually(lambda: not self.unready())
        self.assertEqual(set(checked.read_text()), {"c"})


if __name__ == "__main__":
    main()
