"""The removal of keys, signatures and account ids from a recording and from messages.

A secret is recognized by its field's name, and then removed wherever else its value appears. Bodies are edited as text, so that
their numbers keep the broker's notation.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from functools import partial
from typing import Any
from urllib.parse import quote, unquote

from .link import Json

MASK = "REDACTED"
SECRET_NAME = re.compile(
    r".*(apikey|accesskey|listenkey|keyid|secret|signature|password|passphrase|email|uid|address)|sign|key|otp|jwt|ips?"
    r"|note|label|(access|refresh|auth|session)?token|(sub|selected)?(account|acct)s?|session(id)?|submitter|mac|hardwareinfo"
    r"|account(title|van|code)|acctcode|displayname|desc"
    r"|.*(account|acct|user|member|portfolio|profile|inviter|affiliate|owner)(id|idint64|number|no|alias|name)")
FREE_TEXT_NAMES = ("note", "label", "name")  # a key's label, such as "testnet", may occur elsewhere with another meaning
ACCOUNT_PATH = re.compile(r"/(accounts?|user|query-api|portfolios)$")  # in these responses, `id` identifies the account
JSON_FIELD = re.compile(r'"([\w-]+)"\s*:\s*("(?:[^"\\]|\\.)*"|\d+(?![.\deE])|\[[^\[\]{}]*\])')
JSON_SCALAR = re.compile(r'"((?:[^"\\]|\\.)*)"|([\d.]+)')
FORM_FIELD = re.compile(r'(?:^|(?<=[?&]))([\w-]+)=([^&\s"\\]+)')
KEY_LENGTH_MIN = 4
ID_LENGTH_MIN = 6  # a shorter value is removed only from its own field, because it would also match quantities


class Redaction:
    def __init__(self, credentials: Iterable[str]) -> None:
        lines = {line for value in credentials for line in value.splitlines() if len(line) >= KEY_LENGTH_MIN}
        self.secrets = {form for line in lines
                        for form in (line, quote(line, safe=""), json.dumps(line)[1:-1], line.replace("/", "\\/"))}

    def learn(self, value: str) -> None:
        if len(value) >= ID_LENGTH_MIN and value != MASK:
            self.secrets.update((value, unquote(value)))

    def mask_fields(self, text: str, masks_id: bool = False) -> str:
        def is_secret(name: str) -> bool:
            return bool(SECRET_NAME.fullmatch(name.lower().replace("_", "").replace("-", ""))) or (masks_id and name == "id")

        def scalar(name: str, match: re.Match[str]) -> str:
            if match[1] in ("", "*"):  # no value, or any IP address
                return match[0]
            if not name.lower().endswith(FREE_TEXT_NAMES):
                self.learn(match[1] or match[2])
            return "0" if match[2] else f'"{MASK}"'

        def form_field(match: re.Match[str]) -> str:
            if not is_secret(match[1]):
                return match[0]
            self.learn(match[2])
            return f"{match[1]}={MASK}"

        def json_field(match: re.Match[str]) -> str:
            return f'"{match[1]}":{JSON_SCALAR.sub(partial(scalar, match[1]), match[2])}' if is_secret(match[1]) else match[0]
        return FORM_FIELD.sub(form_field, JSON_FIELD.sub(json_field, text))

    def mask_exchange(self, exchange: Json) -> None:
        for name in ("url", "body"):
            exchange[name] = self.mask_fields(exchange[name])
        if response := exchange.get("response"):
            response["body"] = self.mask_fields(response["body"], bool(ACCOUNT_PATH.search(exchange["url"].partition("?")[0])))

    def mask_values(self, value: Any) -> Any:
        """Removes the known secrets from every string in a JSON value."""
        if isinstance(value, dict):
            return {name: self.mask_values(inner) for name, inner in value.items()}
        if isinstance(value, list):
            return [self.mask_values(inner) for inner in value]
        if isinstance(value, str):
            for secret in sorted((secret for secret in self.secrets if secret in value), key=len, reverse=True):
                if secret.isdigit():  # it may be a JSON number, or a part of an unrelated one
                    value = re.sub(rf"(?<!\d)(?<!\d\.){secret}(?!\.?\d)", "0", value)
                else:
                    value = value.replace(secret, MASK)
        return value
