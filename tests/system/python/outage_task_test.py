"""After an outage, the status names each outside source whose exit may be lost."""

import json
import shlex

from live_marks_test import DailyAccount
from support import main
from tallystick.rehearsal.clock import SECOND


class Outages(DailyAccount):
    def setUp(self):
        super().setUp()
        self.signal("ann", "long")  # the source bob stays flat
        self.until(lambda: self.broker.fills)

    def run_for(self, seconds):
        self.broker.advance_to(self.broker.clock.now() + seconds * SECOND)
        served = self.folder / "node/served/rehearsal"
        self.eventually(lambda: self.broker.clock.now() - int(served.read_text() or 0) < 6 * SECOND)

    def restart(self, seconds):
        self.stack.node.kill()
        self.broker.advance_to(self.broker.clock.now() + seconds * SECOND)
        self.stack.start()

    def tasks(self):
        status = json.loads(self.run_tally("status", "--json", "--data", "node").stdout)
        tasks = status["accounts"][0]["hosted"]["tasks"]
        return {task["subject"]: task for task in tasks if task["code"] == "SIGNALS_MAY_BE_LOST"}

    def test_a_stop_raises_a_task_that_lasts_until_an_operator_ends_it(self):
        self.restart(600)
        self.assertEqual({source: task["severity"] for source, task in self.tasks().items()}, {"ann": "warning"})
        self.restart(3)
        self.assertIn("`tally status`", self.run_tally("alert", "ack", "SIGNALS_MAY_BE_LOST", "anm", "--data", "node").stderr)
        [command] = self.tasks()["ann"]["commands"]
        self.tally(*shlex.split(command)[1:])
        self.assertFalse(self.tasks())

    def test_an_idle_node_and_a_quick_restart_raise_no_task_but_a_sleep_does_until_the_next_signal(self):
        for _ in range(6):
            self.run_for(20)
        self.restart(10)
        self.assertFalse(self.tasks())
        self.run_for(600)
        self.signal("bob", "flat")
        self.assertEqual(list(self.tasks()), ["ann"])
        self.signal("ann", "long")
        self.assertFalse(self.tasks())


if __name__ == "__main__":
    main()
