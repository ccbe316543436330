"""Clients continue after a node or a venue has closed their idle connection."""

import json
import socket
import threading
from contextlib import closing

from support import ROOT, ProgramTest, free_port, main
from tallystick.rehearsal.plan import RehearsalError
from tallystick.rehearsal.processes import ControlClient


class IdleConnection(ProgramTest):
    def start_impatient_node(self, respond):
        """A socket in the directory `impatient` whose idle timeout is zero, except after a ping. Returns the operations seen."""
        (self.folder / "impatient").mkdir()
        listener = socket.create_server(str(self.folder / "impatient/node.sock"), family=socket.AF_UNIX)
        self.addCleanup(listener.close)
        operations = []

        def serve(connection):
            with connection, connection.makefile("rb") as lines:
                for number, line in enumerate(lines):
                    operations.append(json.loads(line)["op"])
                    if number > 0 or json.loads(line)["op"] != "ping":
                        connection.shutdown(socket.SHUT_RD)
                    connection.sendall(respond(line))

        def accept():
            while True:
                threading.Thread(target=serve, args=[listener.accept()[0]], daemon=True).start()

        threading.Thread(target=accept, daemon=True).start()
        return operations

    def forward(self, line):
        with socket.socket(socket.AF_UNIX) as node, node.makefile("rb") as responses:
            node.connect(str(self.folder / "data/node.sock"))
            node.sendall(line)
            return responses.readline()

    def test_a_command_reconnects_and_is_submitted_once(self):
        self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        operations = self.start_impatient_node(self.forward)
        self.tally("investor", "deposit", "ann", 1234, "--data", "impatient")
        self.assertEqual(operations.count("submit"), 1)
        self.assertIn("1234", self.tally("statement", "--json", "--data", "impatient"))

    def test_the_python_client_repeats_only_a_request_that_it_could_not_write(self):
        operations = self.start_impatient_node(lambda line: b"" if b"lost" in line else b'{"ok": true}\n')
        with closing(ControlClient(self.folder / "impatient/node.sock")) as client:
            client.request("first")
            client.request("second")
            self.assertRaises(RehearsalError, client.request, "lost")
        self.assertEqual(operations, ["first", "second", "lost"])

    def test_bars_may_be_further_apart_than_the_idle_timeout_of_the_venue(self):
        where = ("--data", "venue", "--profile", ROOT / "cfg/default.yaml")
        self.start("tally", "venue", "run", "--listen", f"127.0.0.1:{free_port()}", *where)
        self.eventually((self.folder / "venue/address").exists)
        rows = "".join(f"2024-01-02T10:0{minute}:00Z,100,100,100,100,9999\n" for minute in range(2))
        self.write("bars.csv", "time,open,high,low,close,volume\n" + rows)
        sent = self.tally("venue", "bars", "--bars", "SPY=bars.csv", "--speed", 10, "--json", *where)
        self.assertEqual(json.loads(sent)["bars"], 2)


if __name__ == "__main__":
    main()
