"""A strategy file of any size or shape is compiled or refused, and never exhausts the stack or the memory."""

from support import ProgramTest, main


class StrategyBoundsTest(ProgramTest):
    def check(self, rule, more="", roles=1):
        universe = ", ".join(f"r{i}" for i in range(roles))
        text = f"strategy: s\nuniverse: [{universe}]\ntimeframes: {{anchor: 1m}}\nrules:\n  '*':\n    long: {rule}\n{more}\n"
        return self.run_tally("strategy", "check", self.write("s.yaml", text))

    def refused(self, reason, *arguments, **options):
        finished = self.check(*arguments, **options)
        self.assertEqual(finished.returncode, 2, reason)
        self.assertIn(reason, finished.stdout + finished.stderr)

    @staticmethod
    def names(count, expression):
        return "indicators:\n  a0: close\n" + "".join(f"  a{i + 1}: {expression.format(f'a{i}')}\n" for i in range(count))

    def test_chains_of_any_operator_are_bounded(self):
        for term in ("close+", "1-", "1*", "1/", "1>0 and ", "1>0 or "):
            self.refused("more than 10000 operators", term * 30000 + "1 > 0")

    def test_the_longest_chains_compile_in_every_position(self):
        chain = "+0" * 9990
        for rule in (f"close{chain} > 0", f"sma(5{chain}) > 0", f"sma(close{chain}, 5) > 0", f"close[1{chain}] > 0"):
            self.assertEqual(self.check(rule).returncode, 0)
        self.assertEqual(self.check("a35 > 0", self.names(35, "{}" + "+0" * 2000)).returncode, 0)

    def test_nesting_is_bounded(self):
        for opening, closing in (("(", ")"), ("-", ""), ("not ", ""), ("abs(", ")"), ("close[", "]")):
            self.refused("nested more than 40", "0 < " + opening * 10000 + "1" + closing * 10000)
        self.refused("nested more than 40", "a100 > 0", self.names(100, "sma({}, 2)"))
        self.refused("at most 10000 indicators", "close > 0", self.names(10000, "{}"))
        self.refused("nested too deeply", "close > 0", "exits: " + "[" * 5000 + "]" * 5000)

    def test_repetition_is_bounded(self):
        self.refused("more than 1000000 terms", "rank(close" + "+0" * 5000 + ") > 0", roles=2000)
        self.refused("too much history", "+".join(f"sma({100000 - i})" for i in range(600)) + " > 0")
        self.refused("aliases", "close > 0", self.names(1000, "*x").replace("close", "&x " + "1+" * 9000 + "1"))
        self.refused("aliases", "close > 0", "exits: &x [*x]")


if __name__ == "__main__":
    main()
