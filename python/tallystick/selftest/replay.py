"""A recording as a regression test. Given the recorded responses, the adapter must make the same requests and reports."""

import json
import os
from typing import Any
from urllib.parse import parse_qsl

from .errors import USAGE, Stopped
from .link import Json, Link
from .recording import read_recording
from .redaction import Redaction

TIMEOUT_MS = 60_000
# These parameters depend on the millisecond in which a request is made, so only their presence is compared.
CLOCK_PARAMETERS = {"timestamp", "nonce", "recvWindow", "deadline", "startTime", "endTime", "start", "begin", "end",
                    "start_date", "end_date", "start_sequence_timestamp", "end_sequence_timestamp"}


def request_text(exchange: Json) -> str:
    Redaction([]).mask_exchange(request := {"url": exchange["url"], "body": exchange["body"]})
    path, _, query = request["url"].partition("?")
    body = json.loads(request["body"]) if request["body"].startswith(("{", "[")) else dict(parse_qsl(request["body"]))
    fields = {**dict(parse_qsl(query)), **(body if isinstance(body, dict) else {"body": body})}
    fields.update(dict.fromkeys(fields.keys() & CLOCK_PARAMETERS, "TIME"))
    return f"{exchange['method']} {path} {json.dumps(fields, sort_keys=True)}"


def outcome(call: Json) -> Json:
    """The parts of a response that the node acts on, and that the broker's responses determine."""
    if "error" in call:
        return {"error": call["error"]["code"], "reason": call["error"].get("reason")}
    ignored = {"initialize": "name", "quote": "time"}.get(call["method"])
    result = {name: value for name, value in call["result"].items() if name != ignored}
    if call["method"] in ("fills", "facts"):
        result["next"] = bool(result.get("next"))  # a cursor may contain the time
    return {"result": result}


def includes(actual: Any, recorded: Any) -> bool:
    """A later adapter may add fields."""
    if isinstance(recorded, dict) and isinstance(actual, dict):
        return all(includes(actual.get(name), value) for name, value in recorded.items())
    if isinstance(recorded, list) and isinstance(actual, list):
        return len(actual) == len(recorded) and all(map(includes, actual, recorded))
    return bool(actual == recorded)


def compare(actual: Json, recorded: Json) -> list[str]:
    differences = []
    missing = [request_text(exchange) for exchange in recorded["http"]]
    for request in map(request_text, actual["http"]):
        if request in missing:
            missing.remove(request)
        else:
            differences.append(f"sent the new request {request}")
    differences += [f"did not send {request}" for request in missing]
    if not includes(outcome(actual), outcome(recorded)):
        differences.append(f"responded {json.dumps(outcome(actual))} instead of {json.dumps(outcome(recorded))}")
    return differences


def replay(setup: Json) -> Json:
    adapter, calls = read_recording(setup["replay"])
    program = os.path.join(setup["adapters"], adapter, "run")
    remedy = f"Run `tally broker install {adapter}`"
    if not os.path.exists(program):
        raise Stopped(USAGE, f"the recording needs the {adapter} adapter, which is not installed. {remedy}")
    link = Link({**setup, "command": [program], "directory": ".", "timeout_ms": TIMEOUT_MS})
    differences: list[str] = []
    try:
        for line, call in enumerate(calls, 2):
            if "result" not in call and "error" not in call:  # the adapter crashed here
                continue
            if call["method"] == "initialize":
                link.start()
                # An older adapter would ignore the parameter, and contact the broker.
                if not link.call("initialize", **{**call["params"], "http_tap": "replay"}).get("http_tap"):
                    raise Stopped(USAGE, f"the installed adapter is too old for a replay. {remedy}")
            else:
                link.call("load_replay", started=call["started"], exchanges=call["http"])
                link.exchange(call["method"], call["params"])
            differences += [f"Line {line}, `{call['method']}`: the adapter {text}" for text in compare(link.calls[-1], call)]
    finally:
        link.kill()
    return {"adapter": adapter, "calls": len(calls), "differences": differences}
