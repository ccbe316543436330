"""The entry point. Its argument is a file descriptor with the setup that `tally broker selftest` has written."""

import json
import os
import sys

from .broker import Broker
from .errors import DIFFERS, FAILED, INTERRUPTED, AdapterError, Stopped, describe
from .guard import Guard
from .link import Json, Link
from .preflight import preflight
from .recording import create_recording, write_recording
from .redaction import Redaction
from .replay import replay
from .report import Printer
from .run import run


def test_broker(setup: Json, printer: Printer) -> None:
    link = Link(setup)
    broker = Broker(setup, link, Guard(setup["peers"], setup["nodes_stopped"]))
    recording = create_recording(setup["record"]) if setup["record"] else None
    report: Json = {}
    failure = None
    try:
        report, failure = run(broker, preflight(broker), printer)
        printer.summary(report)
        if setup["json"]:
            printer.write(json.dumps(report))
    except AdapterError as error:
        raise Stopped(FAILED, f"the self-test cannot start: {error}. Run `tally broker check`")
    finally:
        link.kill()
        if recording:
            try:
                with recording:
                    if any(call["http"] for call in link.calls):
                        write_recording(recording, setup["adapter"], report, link.calls, printer.redaction)
                    else:
                        os.remove(setup["record"])
            except OSError as error:  # it must not hide the statement of what is left
                printer.write(f"tally: cannot write {setup['record']}: {error.strerror}", 2)
                failure = failure or Stopped(FAILED, "the recording is incomplete. Record to another place")
    if failure:
        raise failure


def test_recording(setup: Json, printer: Printer) -> None:
    report = replay(setup)
    summary = f"Replayed {report['calls']} calls of the {report['adapter']} adapter. Differences: {len(report['differences'])}."
    printer.write(json.dumps(report) if setup["json"] else "\n".join([*report["differences"], summary]))
    if report["differences"]:
        raise Stopped(DIFFERS, "the adapter differs from the recording. If the change is intended, make a new recording")


def main() -> int:
    with open(int(sys.argv[1]), encoding="utf-8") as file:
        setup = json.load(file)
    printer = Printer(Redaction(setup.get("credentials", {}).values()), setup["json"])
    try:
        (test_recording if "replay" in setup else test_broker)(setup, printer)
    except KeyboardInterrupt:
        return INTERRUPTED
    except Exception as error:
        printer.write(f"tally: {describe(error)}", 2)
        return error.exit_code if isinstance(error, Stopped) else FAILED
    return 0


if __name__ == "__main__":
    sys.exit(main())
