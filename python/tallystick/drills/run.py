"""One run of a failover drill, with JSON input and output. It has its own process, so that it can have its own Linux namespaces.
A "laptop" is one cluster node, and the "phone" is a mock receiver of alerts.
"""

from __future__ import annotations

import json
import signal
import subprocess
import sys
from contextlib import ExitStack
from dataclasses import asdict, dataclass
from pathlib import Path

from ..rehearsal.plan import Json, RehearsalError
from .exchange import Exchange
from .inputs import served
from .laptops import Cluster, DrillFailure
from .network import BROKER, PHONE, Network
from .partial_failure import Outcome
from .phone import Phone
from .scenarios import Drill


@dataclass
class Run:
    drill: str
    broker: str
    seed: int
    loses_machines: bool
    faults: list[str]
    exit_within: int
    namespaces: bool
    programs: str
    directory: str
    verbose: bool

    def report(self, line: str) -> None:
        if self.verbose:
            print(line, flush=True)

    def play(self) -> Json:
        directory, cleanup, outcome, failure = Path(self.directory), ExitStack(), Outcome(self.faults), ""
        network = Network() if self.namespaces else None
        phone = Phone(PHONE if network else "127.0.0.1")
        cluster = Cluster(Path(self.programs), directory, cleanup, network, "wrong-date" in self.faults,
                          phone if self.faults else None)
        drill = Drill(cluster, Exchange(self.broker), self.seed, self.report)
        try:
            with cleanup:
                cleanup.enter_context(served(drill.exchange, directory, BROKER if network else ""))
                drill.set_up()
                if self.drill == "laptop-frozen":
                    drill.freeze_leaders()
                elif self.loses_machines:
                    drill.lose_each_laptop()
                if (longest := max((one.exit_seconds or 0 for one in drill.failovers), default=0)) > self.exit_within:
                    raise DrillFailure(f"an exit took {longest:.1f} s, but the limit is {self.exit_within} s")
                if self.faults:
                    drill.fail_partially(phone, outcome)
                drill.check_books()
        except (RehearsalError, OSError, subprocess.TimeoutExpired) as error:
            failure = str(error)
        return {"failovers": [asdict(one) for one in drill.failovers], **asdict(outcome), "failure": failure}


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    run = Run(**json.loads(sys.argv[1]))
    Path(run.directory, "result.json").write_text(json.dumps(run.play()))
