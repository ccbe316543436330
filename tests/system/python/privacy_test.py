"""What the other users of a machine can read and do."""

import json
import os
import socket
import subprocess

from installed_machine import ADA, BOB, MachineTest, main_in_namespace
from support import TALLY, ProgramTest


class Files(ProgramTest):
    def setUp(self):
        super().setUp()
        self.addCleanup(os.umask, os.umask(0o022))
        self.write("s.yaml", "{strategy: s, universe: [main], timeframes: {anchor: 1d}, rules: {main: {long: close > open}}}")
        self.write("AAA.csv", "date,open,high,low,close,volume\n" +
                   "".join(f"2024-01-0{day},99,100,99,100,1000000\n" for day in range(1, 6)))

    def is_public(self, name):
        return (self.folder / name).stat().st_mode & 0o007 != 0

    def test_others_can_read_no_output_with_investors_trades_or_secrets(self):
        self.tally("init", "--yes", "--product=AAA", "--strategy=s.yaml")
        self.write("fills.csv", "ts_utc,symbol,trade_id,side,qty,price,fee,currency\n"
                                "2024-01-02T15:00:00Z,AAA,1,buy,5,100,0,USD\n")
        for command in ["backtest --data data --bars AAA.csv --out account", "lots --fills fills.csv --out lots",
                        "drill rehearse --data data --bars AAA.csv --prepare-only --out rehearsal",
                        "period export all --out statements", "backup --to backup",
                        "backtest --strategy s.yaml --bars AAA.csv --out research"]:
            self.tally(*command.split())
        with open(self.folder / "Caddyfile", "w") as output:
            subprocess.run([TALLY, "proxy", "fund.example"], cwd=self.folder, stdout=output, stderr=subprocess.PIPE, check=True)
        self.assertEqual(sorted(filter(self.is_public, os.listdir(self.folder))), ["AAA.csv", "fills.csv", "research", "s.yaml"])

    def test_a_private_file_stays_private_when_a_command_replaces_it(self):
        self.write("out.csv", "").chmod(0o600)
        self.tally("indicators", "--bars", "AAA.csv", "--spec", "sma(2)", "--out", "out.csv")
        self.assertFalse(self.is_public("out.csv"))


class BrokerPort(MachineTest):
    def response_to(self, user, port):
        os.seteuid(user)
        try:
            connection = socket.socket()  # a socket belongs to the user who creates it
        finally:
            os.seteuid(0)
        with connection, connection.makefile() as lines:
            connection.settimeout(30)
            connection.connect(("127.0.0.1", port))
            connection.sendall(b'{"op": "standing"}\n')
            return json.loads(lines.readline())["op"]

    def test_only_the_accounts_owner_and_root_reach_its_broker(self):
        self.do("tally init --yes --no-console")
        self.spawn(["tallyd"], stderr=subprocess.DEVNULL)
        address = self.home / "data/service/main/broker/address"
        self.eventually(address.exists)
        port = int(address.read_text().rpartition(":")[2])
        self.assertEqual([self.response_to(user, port) for user in (ADA, BOB, 0)], ["audited", "failed", "audited"])


if __name__ == "__main__":
    main_in_namespace()
