"""With several investors, shorts and leverage are denied until an operator has chosen who covers a shortfall."""

import json

import lifecycle_test
from setup_support import Shell
from support import main

NO_CHOICE = [("  allowShort: true", "  # allowShort: true"), ("leverageMax: 5", "grossNotionalFractionMax: 2")]
TERMS = "--product SPY --capital 10000 --risk 1"


class ShortfallCover(lifecycle_test.Fund):
    def open_club(self, profile: list[tuple[str, str]]) -> None:
        self.open(replace=profile)
        self.bar("2026-03-02", SPY=100)
        self.run_line("investor deposit cy 40000")

    def entry(self, direction: str, source: str = "desk") -> int:
        """The position after an entry from flat."""
        for signal in ("flat", direction):
            self.run_tally(*f"signal send --source {source} --product SPY --direction {signal} --stop 0.01 --data data".split())
            self.bar()
        return int(next(row["position"] for row in self.json("subscription list") if row["source"] == source))

    def has_task(self) -> bool:
        hosted = json.loads(self.run_tally("status", "--json", "--data", "data").stdout)["accounts"][0]["hosted"]
        return any(task["code"] == "SHORTFALL_UNCOVERED" for task in hosted["tasks"])

    def test_a_second_investor_lends_only_while_an_operator_has_chosen_that(self) -> None:
        self.open_club(NO_CHOICE)
        self.run_line(f"subscription add cy --investor cy --source desk {TERMS} --leverage 1")
        self.assertEqual(self.entry("short"), -100)
        self.assertIn("`tally protection share`", self.run_line("investor deposit bob 100000"))
        self.eventually(self.has_task)
        self.assertEqual(self.entry("short"), 0)
        self.assertIn("there is no investor", self.refused("protection", "guarantor", "bpb"))
        for choice, withdrawal in (("share", "share --off"), ("guarantor bob", "guarantor --off")):
            self.run_line("protection " + choice)
            self.assertEqual(self.entry("short"), -100)
            self.run_line("protection " + withdrawal)
            self.assertEqual(self.entry("short"), 0)
        self.run_line("risk set allowShort=false")
        self.eventually(lambda: not self.has_task())

    def test_a_profile_chooses_only_the_loans_that_it_names(self) -> None:
        self.open_club(NO_CHOICE[:1])
        self.run_line("investor deposit bob 100000")
        self.assertNotIn("protection", self.run_line(f"subscription add cy --investor cy --source desk {TERMS} --leverage 2"))
        self.assertEqual([self.entry("long"), self.entry("short")], [200, 0])
        self.serve("ada")
        self.ok("ada", "shared-shortfall", {"base": json.loads(self.ok("ada", "config"))["version"], "shared": False})
        self.assertEqual(self.entry("long"), 0)

    def test_forbidding_shorts_in_the_profile_is_no_choice_to_share_their_losses(self) -> None:
        self.open_club([("  allowShort: true", "  allowShort: false")])
        self.run_line("investor deposit bob 100000")
        self.run_line(f"subscription add cy --investor cy --source desk {TERMS} --leverage 1")
        self.run_line("risk set allowShort=true")
        self.assertEqual(self.entry("short"), 0)

    def test_a_plan_lends_nothing_unasked_and_a_person_is_asked_once(self) -> None:
        self.open_club(NO_CHOICE)
        self.run_line("investor deposit bob 100000")
        shell = Shell(self)
        self.write("held.csv", "product,weight\nSPY,0.5\n")
        shell.enter("tally plan create held --file held.csv")
        shell.expect_exit(0)
        shell.enter(f"tally subscription add cy --investor cy --source desk {TERMS} --leverage 1")
        shell.answer(("Your choice", ""))
        shell.expect_exit(0)
        self.assertEqual(self.entry("long"), 100)

        self.write("plan.yaml", "parts: [{source: desk, product: SPY, weight: 1, risk: 1, leverage: 2}]")
        self.assertIn("`tally protection close-out`", self.run_line("plan create bold --file plan.yaml"))
        self.run_line("investor add dee 10000 --plan bold")
        self.bar()
        self.assertEqual([row["position"] for row in self.json("subscription list") if row["investor"] == "dee"], ["0"])

        shell.enter("tally plan create second --file plan.yaml")
        shell.answer(("Your choice", "closeout"), ("listed answers", "close-out"))
        shell.expect_exit(0)
        shell.enter(f"tally subscription add more --investor cy --source other {TERMS} --leverage 2")
        shell.expect_exit(0)
        self.assertEqual(self.entry("short", "other"), -200)

    def test_a_denied_entry_can_be_entered_late_after_the_choice(self) -> None:
        self.open_club(NO_CHOICE)
        self.run_line("investor deposit bob 100000")
        shell = Shell(self)
        add = f"subscription add cy --investor cy --source desk {TERMS} --leverage 1"
        self.run_line(add)
        self.assertEqual(self.entry("short"), 0)
        shell.enter("tally " + add.replace("add cy", "add more").replace("desk", "other"))
        shell.answer(("Your choice", "share"))
        shell.expect_exit(0)
        self.eventually(lambda: "tally subscription enter cy" in self.run_tally("status", "--data", "data").stdout)
        self.run_line("subscription enter cy")
        self.bar()
        self.assertEqual(self.json("subscription list")[0]["position"], "-100")

    def test_init_makes_no_choice_by_itself(self) -> None:
        for data, options, is_denied in (("plain", [], True), ("shared", ["--share-shortfall", "yes"], False)):
            self.tally("init", "--yes", "--no-console", "--data", data, *options)
            self.tally("investor", "deposit", "bob", 1000, "--data", data)
            denied = json.loads(self.tally("protection", "show", "--json", "--data", data))["denied"]
            self.assertEqual(denied, {"shorts": is_denied, "leverage": is_denied})


if __name__ == "__main__":
    main()
