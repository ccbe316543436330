#!/usr/bin/env python3
"""Monitors an account through the HTTP API, or sends a signal. Uses only the Python standard library.

    tally user add robot --role operator --data DATA
    export TALLY_TOKEN=$(tally user token robot --description "an example" --data DATA)
    python3 examples/follow_account.py demo                          # print the account whenever it changes
    python3 examples/follow_account.py demo --signal crossing BTC-USD long 0.02
"""

import argparse
import json
import os
import sys
import time
import urllib.error
import urllib.request
import uuid


class Tally:
    """A minimal client for the console's HTTP API, authenticated with a token."""

    def __init__(self, url: str, token: str) -> None:
        self.url = url.rstrip("/")
        self.token = token

    def call(self, path: str, body: dict[str, object] | None = None, key: str | None = None) -> dict[str, object]:
        """Sends a GET, or a POST if there is a body. Retries with the same idempotency key take effect only once."""
        headers = {"Authorization": f"Bearer {self.token}"}
        if body is not None:
            headers["Content-Type"] = "application/json"
            headers["Idempotency-Key"] = key or uuid.uuid4().hex
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.url + path, data=data, headers=headers)
        with urllib.request.urlopen(request, timeout=20) as response:
            result: dict[str, object] = json.load(response)
            return result


def follow(tally: Tally, account: str, every: float, count: int) -> None:
    """Prints the account whenever its journal advances. Stops after `count` rows, or never if `count` is 0."""
    seen = None
    while True:
        result = tally.call(f"/v1/accounts/{account}")
        if result["offset"] != seen:
            seen = result["offset"]
            print(json.dumps(result["row"]), flush=True)
            count -= 1
            if count == 0:
                return
        time.sleep(every)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("account")
    parser.add_argument("--url", default="http://127.0.0.1:9480")
    parser.add_argument("--signal", nargs=4, metavar=("SOURCE", "PRODUCT", "SIDE", "STOP"))
    parser.add_argument("--every", type=float, default=0.5, help="polling interval in seconds")
    parser.add_argument("--count", type=int, default=0, help="number of changes to print (0: no limit)")
    args = parser.parse_args()
    tally = Tally(args.url, os.environ.get("TALLY_TOKEN", ""))
    try:
        if args.signal:
            source, product, side, stop = args.signal
            direction = {"long": 1, "flat": 0, "short": -1}[side]
            signal = {"source": source, "product": product, "direction": direction, "stop_loss_ratio": stop}
            print(json.dumps(tally.call(f"/v1/accounts/{args.account}/signals", signal)["said"]))
            return 0
        follow(tally, args.account, args.every, args.count)
        return 0
    except urllib.error.HTTPError as refused:
        print(f"{refused.code}: {json.load(refused)['detail']}", file=sys.stderr)
    except (urllib.error.URLError, KeyError) as error:
        print(f"{args.url}: {error}", file=sys.stderr)
    except KeyboardInterrupt:
        return 0
    return 1


if __name__ == "__main__":
    sys.exit(main())
