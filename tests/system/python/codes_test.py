"""Every code of a refusal, an alert or a task is named by a test, as text or as the constant of the same name."""

import re
import unittest

from support import ROOT, main

LAYERS = "actors", "app", "lib/market", "messages", "lib/node", "lib/strategy"
ENVIRONMENT_VARIABLE = r"(TALLY|LC|LD|OMP|SSL|XDG)_\w+|(HTTPS?|NO)_PROXY|NODE_EXTRA_CA_CERTS"


def lines(folders, suffixes):
    for folder in folders:
        for file in sorted((ROOT / folder).rglob("*")):
            if file.suffix in suffixes:
                yield from ((file, line) for line in file.read_text().splitlines()
                            if not line.lstrip().startswith(("//", "#")))


class Codes(unittest.TestCase):
    def test_every_code_is_named_by_a_test(self):
        codes = {code: file for file, line in lines(LAYERS, (".cpp", ".hpp")) if "getenv" not in line
                 for code in re.findall(r'"([A-Z]+(?:_[A-Z]+)+)"', line) if not re.fullmatch(ENVIRONMENT_VARIABLE, code)}
        tests = lines(("tests", "app/console/browser"), (".cpp", ".hpp", ".py", ".mjs"))
        named = {word.upper().removesuffix("_CODE") for word in set(re.findall(r"\w+", " ".join(line for _, line in tests)))}
        named |= {word.removeprefix("CONSOLE_") for word in named}  # the console adds this to its codes
        self.assertGreater(len(codes), 300)
        untested = [f"{code} in {file}" for code, file in codes.items() if code.removesuffix("_CODE") not in named]
        self.assertEqual(len(untested), 0, "Add a test that causes each of these:\n" + "\n".join(untested))


if __name__ == "__main__":
    main()
