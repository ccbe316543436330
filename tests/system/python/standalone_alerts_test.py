"""The alerts of a single node about its metrics port and its journal."""

import socket
import time

from accounts import AccountTest
from support import main


class StandaloneAlerts(AccountTest):
    def test_a_metrics_port_that_is_taken_raises_an_alert(self):
        with socket.create_server(("127.0.0.1", 0)) as taken:
            text = (self.folder / self.profile()).read_text().replace("export: none", "export: metrics")
            self.start_node("data", "--profile", self.write("profile.yaml", text.replace("9464", str(taken.getsockname()[1]))))
            self.eventually(lambda: "METRICS_MISSING" in self.do("history alerts"))

    def test_damage_in_an_old_part_of_the_journal_raises_an_alert(self):
        self.open_account()
        self.write("bars.csv", "time,open,high,low,close,volume\n" + "".join(
            f"{1772400000 + 60 * row}{f',{100 + row * 37 % 101 / 100:.2f}' * 4},{1000 + row}\n" for row in range(6000)))
        self.do("play --bars SPY=bars.csv")
        for _ in range(2):  # a start writes the log's tail to a table file
            self.node.terminate()
            self.node.wait()
            self.node = self.start_node("data")
        table = max((self.folder / "data/journal").rglob("*.sst"), key=lambda path: path.stat().st_size)
        with open(table, "r+b") as file:
            file.seek(table.stat().st_size // 3)
            file.write(b"damage")
        time.sleep(60)  # until the first scan
        self.eventually(lambda: "LOG_DAMAGED" in self.do("alert list"))


if __name__ == "__main__":
    main()
