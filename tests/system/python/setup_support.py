"""Support for the tests of `tally init`: a user at a terminal, and the status of the new account."""

import json
import os
import pty
import select
import subprocess

from support import TALLY

NO_PROTECTION = (("Protective stop", "none"), ("Close-out", ""), ("Guarantor", ""))


class Terminal:
    def __init__(self, test, *arguments):
        self.test, self.screen, self.answered = test, "", 0
        self.keyboard, device = pty.openpty()
        self.process = subprocess.Popen([TALLY, *arguments], cwd=test.folder, stdin=device, stdout=device, stderr=device)
        for descriptor in (self.keyboard, device):
            test.addCleanup(os.close, descriptor)
        test.addCleanup(test.kill, self.process)

    def expect(self, text):
        while text not in self.screen[self.answered:]:
            self.test.assertTrue(select.select([self.keyboard], [], [], 60)[0], f"no '{text}' in: {self.screen}")
            self.screen += os.read(self.keyboard, 4096).decode()
            if self.screen.endswith("not shown as you type) [none]: ") and text not in self.screen[self.answered:]:
                os.write(self.keyboard, b"\n")  # declines a phone or a dead man's switch
        self.answered = self.screen.index(text, self.answered) + len(text)

    def answer(self, *dialogue):
        for question, answer in dialogue:
            self.expect(question)
            os.write(self.keyboard, answer.encode() + b"\n")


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
        tasks = [task for task in tasks if task["code"] != "NO_NOTIFIER" or task["code"] in codes]
        return hosted["checked_at"] and {row["code"] for row in hosted["problems"] + tasks} == set(codes) and hosted
    return test.eventually(listed)
