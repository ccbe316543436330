"""A small client for the HTTP API. Money, prices and quantities are strings, so that they stay exact."""

import json
import os
import ssl
import time
import urllib.error
import urllib.parse
import urllib.request
import uuid
from typing import Any, Optional, Union

DIRECTIONS = {"long": 1, "short": -1, "flat": 0}
RETRIED_STATUSES = (503, 504)


class ApiError(Exception):
    """A failed request. `status` is 0 if there was no response. After 0 or 504, repeat a command with the same `key`."""

    def __init__(self, status: int, detail: str, key: Optional[str]) -> None:
        super().__init__(f"HTTP {status}: {detail}" if status else detail)
        self.status = status
        self.detail = detail
        self.key = key


class _NoRedirects(urllib.request.HTTPRedirectHandler):
    """Refuses redirects, which would leak the token to another address."""

    def redirect_request(self, *arguments: Any, **keywords: Any) -> None:
        return None


class Client:
    """API client for one account. The token defaults to $TALLY_TOKEN. `ca_file` is the web console's CA certificate."""

    def __init__(self, account: str, url: str = "http://127.0.0.1:9480", token: Optional[str] = None, *,
                 ca_file: Optional[str] = None, timeout: float = 20, retries: int = 3) -> None:
        self._token = token or os.environ.get("TALLY_TOKEN", "")
        if not self._token:
            raise ValueError("no API token: pass token=, or set TALLY_TOKEN. Create one with `tally user token NAME`")
        self._base = f"{url.rstrip('/')}/v1/accounts/{urllib.parse.quote(account, safe='')}"
        self._timeout = timeout
        self._retries = retries
        tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=ca_file))
        self._opener = urllib.request.build_opener(_NoRedirects, tls)

    def get(self, path: str = "", **query: object) -> Any:
        """Reads a path under the account, such as "fills". Returns the whole response."""
        given = urllib.parse.urlencode({name: value for name, value in query.items() if value is not None})
        return self._request((f"/{path}" if path else "") + (f"?{given}" if given else ""), None, None)

    def post(self, path: str, body: dict[str, object], key: Optional[str] = None) -> Any:
        """Posts to a path under the account. Retries use the same idempotency key, so it takes effect once."""
        return self._request(f"/{path}", json.dumps(body, default=str).encode(), key or uuid.uuid4().hex)

    def summary(self) -> Any:
        """The account's equity, P&L, cash and halts."""
        return self.get()["row"]

    def statement(self, investor: str) -> Any:
        return self.get(f"investors/{urllib.parse.quote(investor, safe='')}/statement")["row"]

    def positions(self) -> Any:
        return self.get("positions")["rows"]

    def fills(self, **query: object) -> Any:
        """The newest fills, optionally by `investor`, `source`, `subscription` or `product`."""
        return self.get("fills", **query)["rows"]

    def command(self, message: str, key: Optional[str] = None, **fields: object) -> Any:
        """Submits a command that `tally schema` lists, such as command("DepositFunds", investor="ann", amount="500")."""
        return self.post("commands", {"message": message, **fields}, key)

    def signal(self, source: str, product: str, direction: Union[str, int], stop: Optional[float] = None,
               key: Optional[str] = None) -> Any:
        """Sends "long", "short" or "flat". `stop` is the stop ratio, which only sizes the position."""
        if isinstance(direction, str) and direction not in DIRECTIONS:
            raise ValueError(f"the direction must be long, short or flat, not {direction!r}")
        value = DIRECTIONS[direction] if isinstance(direction, str) else direction
        ratio = {} if stop is None else {"stop_loss_ratio": stop if isinstance(stop, str) else f"{stop:.9f}"}
        return self.post("signals", {"source": source, "product": product, "direction": value, **ratio}, key)

    def _request(self, path: str, body: Optional[bytes], key: Optional[str]) -> Any:
        headers = {"Authorization": f"Bearer {self._token}"}
        if key:
            headers.update({"Content-Type": "application/json", "Idempotency-Key": key})
        request = urllib.request.Request(self._base + path, body, headers)
        for attempt in range(self._retries + 1):
            time.sleep(0.25 * (2**attempt - 1))
            try:
                with self._opener.open(request, timeout=self._timeout) as response:
                    return json.load(response)
            except urllib.error.HTTPError as error:
                failure = ApiError(error.code, _detail_of(error), key)
                if error.code not in RETRIED_STATUSES:
                    break
            except OSError as error:
                failure = ApiError(0, f"cannot reach {self._base}: {error}. Check that the console is running", key)
        raise failure


def _detail_of(error: urllib.error.HTTPError) -> str:
    try:
        return str(json.load(error)["detail"])
    except (ValueError, KeyError, TypeError):
        return str(error.reason)
