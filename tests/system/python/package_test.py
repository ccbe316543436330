"""The Python package: the window of bars that a strategy sees, the installation, the notebook and the API client."""

import importlib.util
import json
import math
import shutil
import subprocess
import sys

from support import ROOT, ProgramTest, free_port, main

import tallystick
from tallystick.runner import Session


def step(day, actions=(), **closes):
    return {"at": f"2024-01-{day:02}T00:00:00Z", "bars": {role: [close] * 4 + ["100"] for role, close in closes.items()},
            "actions": [{"role": "a", "new": 1, "old": 1, "dividend": "0", **action} for action in actions]}


def windows(steps, look):
    seen = []
    init = {"protocol": 1, "roles": ["a", "b"], "lookback": 2, "parameters": {}, "seed": "1", "state": None}
    Session(lambda bars, parameters, state: seen.append(look(bars)), init).evaluate(steps)
    return seen


class PackageTest(ProgramTest):
    def require(self, module):
        if not importlib.util.find_spec(module):
            self.skipTest(f"{module} is not installed")

    def test_the_window_is_a_copy_of_fixed_length_that_marks_missing_bars(self):
        def look(bars):
            bars["a"].close.clear()
            return bars["a"].close, bars["b"].exact.close, math.isnan(bars["b"].close[-1]), bars.time.day
        self.assertEqual(windows([step(1, a="1", b="0.1"), step(2, a="2"), step(3, a="3", b="7")], look),
                         [([1, 2], [10**8, None], True, 2), ([2, 3], [None, 7 * 10**9], False, 3)])

    def test_earlier_bars_are_adjusted_when_a_split_or_dividend_takes_effect(self):
        steps = [step(1, a="700"), step(2, a="630"), step(3, [{"new": 7}], a="100"), step(4, [{"dividend": "2"}], a="98")]
        self.assertEqual(windows(steps, lambda bars: (bars["a"].close, bars["a"].volume)),
                         [([700, 630], [100, 100]), ([90, 100], [700, 100]), ([98, 98], [100, 100])])

    def test_a_dataframe_has_one_column_per_role(self):
        self.require("pandas")
        frame, = windows([step(1, a="1", b="5"), step(2, a="2", b="4")], lambda bars: bars.close)
        self.assertEqual((frame.iloc[-1] / frame.iloc[0]).to_dict(), {"a": 2, "b": 0.8})
        self.assertEqual(frame.index[-1].isoformat(), "2024-01-02T00:00:00+00:00")

    def test_the_package_installs_with_pip_and_backtests_without_pandas(self):
        for module in ("pip", "setuptools", "wheel"):
            self.require(module)
        source = shutil.copytree(ROOT / "python", self.folder / "source")
        subprocess.run([sys.executable, "-m", "pip", "install", "--quiet", "--no-index", "--no-build-isolation", "--target",
                        self.folder / "site", source], check=True)
        self.assertTrue((self.folder / "site/tallystick/py.typed").exists())
        script = ("import tallystick, json\n"
                  "print(json.dumps(tallystick.backtest('crossing', {'BTC-USD': 'generate:2000'}).trades))")
        trades = json.loads(subprocess.check_output([sys.executable, "-S", "-c", script], cwd=self.folder / "site"))
        self.assertEqual(trades[0]["symbol"], "BTC-USD")

    def test_the_notebook_runs(self):
        self.require("pandas")
        names = {}
        for cell in json.loads((ROOT / "examples/research.ipynb").read_text())["cells"]:
            if cell["cell_type"] == "code":
                exec("".join(cell["source"]), names)
        self.addCleanup(shutil.rmtree, names["strategy"].parent)
        self.assertGreater(len(names["result"].trades), 10)
        self.assertEqual(str(names["result"].equity.index.tz), "UTC")
        with self.assertRaisesRegex(tallystick.BacktestError, "KeyError: 'days'"):
            tallystick.backtest(names["strategy"], {"ACME": names["prices"]}, lookback=5)

    def test_the_client_reads_and_submits_each_command_once(self):
        self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        self.write("password", "correct horse battery staple")
        self.tally("user", "add", "robot", "--role", "operator", "--password-file", "password", "--data", "data")
        token, address = self.tally("user", "token", "robot", "--description", "test", "--data", "data").strip(), free_port()
        self.start("tally", "console", "--listen", f"127.0.0.1:{address}", "--data", "data")
        client = tallystick.Client("demo", f"http://127.0.0.1:{address}", token, retries=7)
        for _ in range(2):
            client.command("DepositFunds", key="first", investor="ann", amount="500")
        self.assertEqual(client.statement("ann")["deposits"], "500")
        client.signal("desk", "BTC-USD", "long", stop=0.02)
        self.assertEqual([row["source"] for row in client.get("signals")["rows"]], ["desk"])
        with self.assertRaises(tallystick.ApiError) as refused:
            client.command("WithdrawFunds", investor="ann", amount="501")
        self.assertIn("500", refused.exception.detail)


if __name__ == "__main__":
    main()
