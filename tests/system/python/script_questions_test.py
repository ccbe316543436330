"""A script that is started from a terminal gets no question that an earlier release did not ask. A person still does."""

import os
import shutil

from accounts import AccountTest
from setup_support import Shell
from support import main

MISTYPED = "tally investor deposit bob 5"


class Questions(AccountTest):
    def setUp(self):
        super().setUp()
        self.open_account()
        self.play(1, SPY=100)
        self.settled("investor", "add", "Bob Lee", "1000")
        self.shell = Shell(self)

    def run_script(self, *lines):
        self.write("script.sh", "\n".join(["set -e", *lines, ""]))
        self.shell.enter("sh script.sh")

    def test_a_script_gets_none_of_the_later_questions(self):
        self.run_script(f"{MISTYPED} --as-typed",
                        "tally transfer policy --on", "tally transfer announce bob-lee 300", "tally transfer confirm 2",
                        "tally investor deposit bob-lee 300 --key second",
                        "tally fact split SPY 2:1",
                        "tally investor withdraw bob 5 --immediate")
        self.shell.expect_exit(0)
        self.assertEqual(self.equity(), {"bob": 0, "bob-lee": 1600})

    def test_a_script_still_gets_the_questions_that_came_with_its_commands(self):
        self.run_script("tally investor close bob-lee")
        self.shell.answer(("Type yes to close all positions", "no"))
        self.shell.expect_exit(1)
        self.assertEqual(self.equity(), {"bob-lee": 1000})

    def test_a_wrapper_does_not_hide_who_gave_the_command(self):
        for wrapper in ["", "timeout --foreground 60", "timeout 60"] + ["sudo -E env PATH=$PATH"] * self.can_use_sudo():
            with self.subTest(wrapper):
                self.shell.enter(f"{wrapper} tally investor withdraw bob-lee 5000 --immediate")
                self.shell.answer(("Continue as typed?", "n"))
                self.shell.expect_exit(1)
                self.run_script(f"{wrapper} tally investor withdraw bob-lee 5000 --immediate")
                self.shell.expect_exit(3)
                self.assertEqual(self.equity(), {"bob-lee": 1000})

    @staticmethod
    def can_use_sudo():
        return os.geteuid() == 0 and shutil.which("sudo") is not None

    def test_a_background_job_and_a_python_script_are_not_asked(self):
        self.shell.enter(f"{MISTYPED} & wait $!")
        self.shell.expect_exit(3)
        self.shell.enter("python3 -c 'import subprocess; exit(subprocess.call(\"tally investor deposit lee 7\".split()))'")
        self.shell.expect_exit(3)
        self.run_script("setsid --wait tally investor deposit bob-le 9")
        self.shell.expect_exit(3)
        self.assertEqual(self.equity(), {"bob-lee": 1000})

    def test_a_person_is_asked_about_a_new_name_only_if_a_similar_one_exists(self):
        self.shell.enter(MISTYPED)
        self.shell.answer(("Create a new investor 'bob'?", "n"))
        self.shell.expect_exit(1)
        self.shell.enter("tally investor deposit maria 20")
        self.shell.expect_exit(0)
        self.assertEqual(self.equity(), {"bob-lee": 1000, "maria": 20})


if __name__ == "__main__":
    main()
