"""Tests of the warning that a position is still open beyond its stop distance. Played bars drive the account's clock."""

from support import ROOT, ProgramTest, main

STRATEGY = ("strategy: {}\nuniverse: [main]\ntimeframes: {{anchor: 1m}}\n"
            "rules: {{main: {{long: close > 99, stop_loss_ratio: 0.05, exits: {{stop: {}}}}}}}\n")


class StopDistance(ProgramTest):
    def play(self, *closes):
        for close in closes:
            self.minute += 1
            bars = self.write("bars.csv", "time,open,high,low,close,volume\n"
                                          f"2024-01-02T00:{self.minute:02}:00Z,{close},{close},{close},{close},100000\n")
            self.tally("play", "--bars", f"BTC-USD={bars}", "--data", "data")

    def follow(self, name, source):
        self.tally("investor", "deposit", name, 10000, "--data", "data")
        self.tally("subscription", "add", name, "--investor", name, "--source", source, "--product", "BTC-USD",
                   "--capital", 10000, "--risk", "0.01", "--leverage", 1, "--data", "data")

    def alerts(self, severity):
        return sorted(alert["subject"] for alert in self.events("system.alert")
                      if (alert.get("rule"), alert.get("severity")) == ("STOP_LOSS_CROSSED", severity))

    def enter_as(self, source, ratio):
        self.follow(source, source)
        self.tally("signal", "send", "--product", "BTC-USD", "--direction", "long", "--source", source, "--stop", ratio,
                   "--data", "data")

    def test_a_position_past_its_stop_distance_warns_once_and_only_if_its_strategy_has_not_exited(self):
        self.minute = 0
        files = [self.write(f"{name}.yaml", STRATEGY.format(name, stop)) for name, stop in (("tight", 0.05), ("wide", 0.5))]
        listed = ", ".join(f"{{file: {file}, bind: {{main: BTC-USD}}}}" for file in files)
        profile = self.write("profile.yaml", (ROOT / "cfg/default.yaml").read_text() + f"strategies: [{listed}]\n")
        node = self.start_node("data", "--profile", profile)
        self.play(98)
        for name in ("tight", "wide"):
            self.follow(name, name)
        self.play(100)
        self.enter_as("desk", "0.01")
        self.play(102, 102, 96)  # the fills at 102 have crossed their distance, but the strategies measure from 100
        self.eventually(lambda: self.alerts("warning"))
        self.assertEqual((self.alerts("info"), self.alerts("warning")), (["desk", "tight", "wide"], ["desk"]))

        self.play(94)
        self.eventually(lambda: self.alerts("warning") != ["desk"])
        self.assertEqual(self.alerts("warning"), ["desk", "wide"])

        node.terminate()
        node.wait()
        self.start_node("data")
        self.play(94)
        self.enter_as("late", "0.01")
        self.play(94, 94, 90)
        self.eventually(lambda: "late" in self.alerts("warning"))
        self.assertEqual(self.alerts("warning"), ["desk", "late", "wide"])


if __name__ == "__main__":
    main()
