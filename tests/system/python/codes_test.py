"""Every code of a refusal, an alert or a task has one row in the catalogue, and is named by a test."""

import re
import unittest

from support import ROOT, main

PRODUCT = "actors", "app", "lib/market", "node", "lib/strategy", "lib/venues", "messages"
CODE = r"[A-Z]+(?:_[A-Z]+)+"
NO_CODE = r"(TALLY|LC|LD|OMP|SSL|SUDO|XDG)_\w+|(HTTPS?|NO)_PROXY|NODE_EXTRA_CA_CERTS|PER_SHARE|PAPER_LIVE"
ONLY_IN_OLD_JOURNALS = ["UPGRADE_PENDING", "RESERVE_RELEASED"]
CATALOGUE = (ROOT / "messages/codes.def").read_text()
ROWS = re.findall(r"^TALLY_\w+\((\w+)", CATALOGUE, re.MULTILINE)


def found_in(folders, pattern, suffixes=(".cpp", ".hpp")):
    """Maps each match outside the comments to a file that has it."""
    return {match: str(file.relative_to(ROOT)) for folder in folders for file in sorted((ROOT / folder).rglob("*"))
            if file.suffix in suffixes for line in file.read_text().splitlines()
            if not line.lstrip().startswith(("//", "#"))
            for match in re.findall(pattern, line)}


class Codes(unittest.TestCase):
    def test_production_sources_contain_no_error_code_as_a_string_literal(self):
        strings = {text: file for text, file in found_in(PRODUCT, f'"({CODE})"').items()
                   if not re.fullmatch(NO_CODE, text) and not file.startswith("lib/market/instrument_resolver/")
                   and (text in ROWS or not file.startswith("lib/venues/"))}  # the others are words of a broker's protocol
        self.assertEqual(strings, {}, "Add a row to messages/codes.def, and write Code::NAME")

    def test_every_code_in_the_table_is_used(self):
        used = {*found_in(PRODUCT, r"\bCode::(\w+)"), *re.findall(r"(?:until|after_settling)\((\w+)", CATALOGUE)}
        self.assertEqual([row for row in ROWS if row not in used], ONLY_IN_OLD_JOURNALS)

    def test_every_code_is_named_by_a_test(self):
        codes = {*ROWS, *found_in(["lib/market/instrument_resolver"], f'"({CODE})"'), *found_in(PRODUCT, f'"({CODE}):')}
        words = found_in(("tests", "app/console/browser", "python/tallystick/rehearsal"), r"\w+", (".cpp", ".hpp", ".py", ".mjs"))
        named = {word.upper().removesuffix("_CODE") for word in words}
        named |= {word.removeprefix("CONSOLE_") for word in named}  # the console adds this to its codes
        self.assertGreater(len(codes), 400)
        untested = sorted(code for code in codes if code not in named and not re.fullmatch(NO_CODE, code))
        self.assertEqual(untested, [], "Add a test that causes each of these")


if __name__ == "__main__":
    main()
