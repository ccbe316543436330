"""Support for the tests of `tally init`: a user at a terminal, and the status of the new account."""

import codecs
import json
import os
import pty
import re
import select
import subprocess

from support import TALLY

OPTIONAL_QUESTIONS = ("not shown as you type) [none]: ", "another disk, or none) [none]: ")
PROMPT_ENDS = (": ", "] ", "? ")
NO_PROTECTION = (("Protective stop", "none"), ("Close-out", ""), ("Guarantor", ""), ("all investors share", ""))


class Terminal:
    def __init__(self, test, *arguments):
        self.test, self.screen, self.answered = test, "", 0
        self.decoder = codecs.getincrementaldecoder("utf-8")()
        self.keyboard, device = pty.openpty()
        self.process = subprocess.Popen(self.command(arguments), cwd=test.folder, stdin=device, stdout=device, stderr=device)
        for descriptor in (self.keyboard, device):
            test.addCleanup(os.close, descriptor)
        test.addCleanup(test.kill, self.process)

    def command(self, arguments):
        return [TALLY, *arguments]

    def read(self, awaited):
        self.test.assertTrue(select.select([self.keyboard], [], [], 60)[0], f"no '{awaited}' in: {self.screen}")
        self.screen += self.decoder.decode(os.read(self.keyboard, 4096))

    def expect(self, text):
        while text not in self.screen[self.answered:]:
            self.read(text)
            if self.screen.endswith(OPTIONAL_QUESTIONS) and text not in self.screen[self.answered:]:
                os.write(self.keyboard, b"\n")  # declines a phone, a dead man's switch or backups
        self.answered = self.screen.index(text, self.answered) + len(text)

    def answer(self, *dialogue):
        for question, answer in dialogue:
            self.expect(question)
            # If an answer is typed before its prompt appears, expect() would also decline that prompt.
            while not self.screen.endswith(PROMPT_ENDS):
                self.read(f"prompt after {question}")
            os.write(self.keyboard, answer.encode() + b"\n")


class Shell(Terminal):
    """An interactive shell that controls its terminal. It prints each command's exit code."""

    def command(self, _):
        return ["setsid", "--ctty", "env", f"PATH={TALLY.parent}:{os.environ['PATH']}", "PS1=<exit $?>", "HISTFILE=",
                "bash", "--norc", "--noediting", "-i"]

    def __init__(self, test):
        super().__init__(test)
        self.expect_exit(0)

    def enter(self, line):
        os.write(self.keyboard, line.encode() + b"\n")

    def expect_exit(self, code):
        """Unlike expect(), this answers no question."""
        while not (prompt := re.search(r"<exit (\d+)>", self.screen[self.answered:])):
            self.read("prompt of the shell")
        self.answered += prompt.end()
        self.test.assertEqual(int(prompt[1]), code, self.screen)


def await_status(test, *codes, data="data"):
    """Waits until exactly these problems and tasks are listed. Returns the account's part of the status."""
    def listed():
        output = test.run_tally("status", "--json", "--data", data).stdout
        with open(test.folder / "background.log", "a") as log:
            log.write(output)
        if not output:
            return None
        hosted = json.loads(output)["accounts"][0]["hosted"]
        # On a loaded machine, a slow start leaves an alert.
        tasks = [task for task in hosted["tasks"] if task["severity"] != "info" or "alert ack" not in task["remedy"]]
        tasks = [task for task in tasks if task["code"] != "PERIOD_TO_CLOSE"]  # a month may end during the test
        tasks = [task for task in tasks if task["code"] not in ("NO_NOTIFIER", "NO_BACKUP") or task["code"] in codes]
        return hosted["checked_at"] and {row["code"] for row in hosted["problems"] + tasks} == set(codes) and hosted
    return test.eventually(listed)
