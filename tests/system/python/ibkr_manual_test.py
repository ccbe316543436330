"""The commands of docs/interactive-brokers.md, with IBKR's real rate limits.

The mock listens on the gateway's default address, inside this test's network namespace.
"""

import re
import shlex
import subprocess

import ibkr_test
from adapter_support import adapter_main
from setup_support import Terminal
from support import ROOT


class Manual(ibkr_test.IbkrTest):
    mock_settings = {"mockPauseFactor": "1"}

    def test_the_page_leads_to_a_paper_trade(self) -> None:
        self.mock("quotes", availability="DpB")
        for command in re.findall(r"(?m)^\$ (.*)", (ROOT / "docs/interactive-brokers.md").read_text()):
            program, *words = shlex.split(command)
            if program == "tallyd":
                self.start_node("data")
                self.await_clean_books()
                self.eventually(lambda: self.run_tally("status").returncode == 0)
            elif program != "tally":
                subprocess.run(command, shell=True, cwd=self.folder, check=True, capture_output=True)
            elif words[0] == "init":
                self.mock("gateway", port=5000, **{name: (self.folder / f"gateway.{suffix}").read_text()
                                                   for name, suffix in (("cert", "crt"), ("key", "key"))})
                terminal = Terminal(self, *words, "--money=paper", "--investor=me", "--reinvest", "--no-console")
                terminal.answer(("Listing of VWCE", "3"), ("from 1 to 2", "1"), ("Opening deposit", ""))
                terminal.expect("paper trading at ibkr")
                terminal.process.wait()
            else:
                self.tally(*words)
        self.eventually(lambda: [order["status"] for order in self.read("order", "list")] == ["filled", "filled"])
        self.await_clean_books()
        self.assertEqual(self.mock("excesses")["paths"], [])


if __name__ == "__main__":
    adapter_main("ibkr")
