"""Every signal interface delivers an exit, despite a bad stop ratio and in any order of a charting service's alerts."""

import json
import urllib.error
import urllib.request

from console_api_test import OPENER
from statements_test import PRODUCTS, Account
from support import free_port, main

OUT_OF_RANGE = '"-0.02"', '"0"', '"1.5"'
UNREADABLE = '"{{plot_0}}"', "NaN", '"2 %"'
EXITS = "the exit goes ahead"


def signal(direction, ratio):
    return f'{{"product": "SPY", "direction": {direction}, "stop_loss_ratio": {ratio}}}'


class Signals(Account):
    def setUp(self):
        super().setUp()
        self.open(PRODUCTS + "  - {product: QQQ, lot: 1, tick: 0.01, multiplier: 1}\n")
        self.write("bars.csv", "ts_utc,open,high,low,close,volume\n2024-01-02T09:00:00Z,100,100,100,100,1000000\n")
        self.play("--bars", "SPY=bars.csv")
        self.write("password", "correct horse battery staple")
        self.do("user", "add", "pat", "--role", "provider", "--of", "chart", "--password-file", "password")
        self.token = self.do("user", "token", "pat", "--description", "test").strip()
        self.bar = 0

    def serve(self):
        self.address = f"127.0.0.1:{free_port()}"
        console = self.start("tally", "console", "--listen", self.address, "--data", "data")
        self.eventually(lambda: self.request("accounts/demo/deliveries")[0] == 200)
        return console

    def request(self, path, body=None):
        request = urllib.request.Request(f"http://{self.address}/v1/{path}", body and body.encode(),
                                         {} if path.startswith("hooks") else {"Authorization": "Bearer " + self.token})
        try:
            with OPENER.open(request) as response:
                return response.status, response.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()
        except OSError:
            return 0, ""

    def alert(self, before, after, ratio="0.02"):
        fields = {"token": self.token, "product": "SPY", "market_position": after, "prev_market_position": before,
                  "key": self.bar}
        return self.request("hooks/demo", json.dumps(fields)[:-1] + f', "stop_loss_ratio": {ratio}}}')

    def directions(self):
        return [event["direction"] for event in self.events("strategy.signal") if event["message"] == "SignalReceived"]

    def send(self, direction, *more):
        finished = self.run_tally("signal", "send", "--source", "chart", "--product", "SPY", "--direction", direction, *more,
                                  "--data", "data")
        return finished.returncode, finished.stdout + finished.stderr

    def check_bad_ratios(self, send, denied, malformed, success):
        """`send` takes a direction and the ratio's JSON, and returns a status and the response."""
        for ratio in OUT_OF_RANGE + UNREADABLE:
            with self.subTest(ratio):
                status = denied if ratio in OUT_OF_RANGE else malformed
                for direction, expected in ((-1, (status, EXITS)), (0, (success, "ignored"))):
                    self.bar += 1
                    self.send("long", "--stop", "0.02")
                    received, text = send(direction, ratio)
                    self.assertEqual((received, expected[1] in text, self.directions()[-2:]), (expected[0], True, [1, 0]), text)
                self.bar += 1
                received, text = send(1, ratio)
                self.assertEqual((received, EXITS in text, self.directions()[-1]), (status, False, 0), text)

    def test_an_invalid_stop_ratio_on_the_command_line_denies_only_the_entry(self):
        def queue(direction, ratio):
            self.write("lines", signal(direction, ratio) + "\n")
            finished = self.run_tally("signal", "queue", "lines", "--source", "chart", "--data", "data")
            return finished.returncode, finished.stdout
        self.check_bad_ratios(lambda direction, ratio: self.send(direction, "--stop", ratio.strip('"')), 3, 2, 0)
        self.check_bad_ratios(queue, 3, 2, 0)
        self.send("long")
        self.assertEqual((self.send("short", "--stop", "")[0], self.directions()[-2:]), (2, [1, 0]))

    def test_an_invalid_stop_ratio_in_the_console_denies_only_the_entry(self):
        self.serve()
        self.check_bad_ratios(lambda direction, ratio: self.request("accounts/demo/signals", signal(direction, ratio)),
                              422, 400, 200)
        self.check_bad_ratios(lambda direction, ratio: self.alert(None, direction, ratio), 422, 400, 200)
        self.check_bad_ratios(lambda direction, ratio: self.alert("flat" if direction == 1 else "long", direction, ratio),
                              422, 400, 200)

    def test_an_invalid_stop_ratio_from_a_python_strategy_blocks_only_the_entry(self):
        self.write("s.yaml", "strategy: s\nuniverse: [main]\ntimeframes: {anchor: 1m}\n"
                   "program: {run: [python3, -m, tallystick, s.py], files: [s.py], lookback: 1}\n")
        self.write("s.py", "from tallystick import long, short\n"
                   "BAD = -0.02, 0, 1.5, float('nan'), float('inf'), '{{plot_0}}'\n"
                   "def decide(bars, parameters, state):\n"
                   "    step = state['step'] = state.get('step', -1) + 1\n"
                   "    return short(stop=BAD[step // 2]) if step % 2 else long(stop=0.02)\n")
        finished = self.run_tally("strategy", "run", "s.yaml", "--bars", "main=generate:SPY:12")
        self.assertEqual([row.split(",")[3] for row in finished.stdout.splitlines()[1:]], ["1", "0"] * 6, finished.stderr)
        self.assertIn("without reversing", finished.stderr)

    def test_the_alerts_of_a_bar_are_combined_across_a_restart(self):
        console = self.serve()
        self.alert("flat", "long")
        self.bar += 1
        status, text = self.alert("long", "long")
        self.assertEqual((status, "Partial exits" in text, self.directions()), (200, True, [1]))
        self.assertIn("Partial exits", self.request("accounts/demo/deliveries")[1])
        self.alert("flat", "short")
        self.kill(console)
        self.serve()
        self.assertFalse(json.loads(self.alert("long", "flat")[1])["repeated"])
        self.assertTrue(json.loads(self.alert("flat", "short")[1])["repeated"])
        self.assertEqual(self.directions(), [1, -1, -1])
        self.bar += 1
        self.assertIn("was ignored", self.alert("{{strategy.prev_position}}", "flat")[1])
        self.assertEqual(self.directions()[-1], 0)

    def test_a_possibly_duplicate_exit_signal_still_closes_the_position_and_is_reported(self):
        console = self.serve()
        self.alert("flat", "long")
        self.bar += 1
        self.alert("long", "flat")
        self.alert("long", "flat")
        self.kill(console)
        self.serve()
        self.assertIn("more than one position", self.alert("flat", "long")[1])
        self.assertEqual(self.directions(), [1, 0, 0])
        self.eventually(lambda: any("more than one position" in alert.get("text", "") for alert in self.events("system.alert")))

    def side(self, word, product="SPY"):
        """Sends the alert twice, and returns its status."""
        body = json.dumps({"token": self.token, "product": product, "action": word, "key": self.bar, "stop_loss_ratio": 0.02})
        first, retry = (self.request("hooks/demo", body)[0] for _ in range(2))
        self.assertEqual(first, retry)
        return first

    def side_tasks(self):
        status = json.loads(self.run_tally("status", "--json", "--data", "data").stdout)
        return [task["subject"] for task in status["accounts"][0]["hosted"]["tasks"] if task["code"] == "SIDE_AMBIGUOUS"]

    def test_a_bare_sell_opens_no_short_and_the_buy_that_may_cover_it_opens_no_long(self):
        console = self.serve()
        self.send("short")
        self.assertEqual([self.side(word) for word in ("buy", "long", "sell", "buy", "sell")], [200] * 5)
        self.assertEqual((self.directions(), self.side_tasks()), ([-1, 0, 1, 0, 1, 0], []))
        self.assertEqual(self.side("buy", "QQQ"), 200)
        self.bar += 1
        self.assertEqual(self.side("sell"), 422)
        for process in (console, self.node):
            self.kill(process)
        self.start_node("data")
        self.serve()
        self.bar += 1
        self.assertEqual([self.side("buy"), self.side("sell", "QQQ"), self.side("buy", "QQQ")], [422, 200, 422])
        self.assertEqual((self.directions()[6:], self.side_tasks()), ([1, 0, 0], ["chart"]))
        self.assertIn("Add market_position", self.request("accounts/demo/deliveries")[1])
        self.send("flat")
        self.assertEqual((self.side("buy"), self.directions()[-1], self.side_tasks()), (200, 1, []))

    def test_a_reversal_signal_still_exits_when_disk_space_is_low(self):
        self.send("long", "--key", "first")
        self.send("short", "--key", "old")
        self.send("long")
        self.kill(self.node)
        self.write("profile.yaml", self.write_profile().read_text().replace("diskReserveMb: 1", "diskReserveMb: 1000000"))
        self.start_node("data", "--profile", "profile.yaml")
        for direction, key, exits in (("long", "again", False), ("short", "old", False), ("short", "new", True)):
            status, text = self.send(direction, "--key", key)
            self.assertEqual((status, EXITS in text, self.directions()[-1]), (4, exits, 0 if exits else 1), text)


if __name__ == "__main__":
    main()
