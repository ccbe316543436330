"""The commands that `tally halt` and `tally risk resume` suggest reach the account that was halted."""

import re
import shlex

from support import ProgramTest, main


class ResumeHint(ProgramTest):
    def follow(self, output):
        return self.tally(*shlex.split(re.search(r"tally (risk resume .*)", output)[1]))

    def is_halted(self, data):
        return "halted" in self.tally("risk", "show", "--data", data)

    def test_the_hints_resume_the_halted_account_and_not_the_default_one(self):
        for data in ("data", "ann's club"):
            self.tally("init", "--yes", "--no-console", "--data", data)
        self.assertIn("To resume: tally risk resume --reason TEXT\n", self.tally("halt"))
        for scope in ((), ("--investor", "me")):
            halted = self.tally("halt", *scope, "--data", "ann's club", "--account", "main")
            self.assertIn("--account main", halted)
            self.assertTrue(self.is_halted("ann's club"))
            requested = self.follow(halted)
            self.follow(self.tally("risk", "show", "--data", "ann's club") if scope else requested)
            self.assertEqual((self.is_halted("ann's club"), self.is_halted("data")), (False, True))


if __name__ == "__main__":
    main()
