"""Cluster membership: joining by invitation, revoking the access of a removed node, and reads on a follower."""

import json
import shutil
import time

from machines import MachinesTest, free_address
from notifier_test import Receiver
from setup_support import Shell
from support import ROOT, main


class Members(MachinesTest):
    def start_single(self):
        self.venue_at = free_address()
        profile = (ROOT / "cfg/default.yaml").read_text().replace("  venue: paper", f"  address: {self.venue_at}\n  venue: paper")
        self.write("profile.yaml", profile)
        self.start_venue()
        self.boot("a", "--profile", "../profile.yaml")

    def start_venue(self):
        self.venue = self.start("tally", "venue", "run", "--data", "venue", "--listen", self.venue_at,
                                "--profile", "profile.yaml")

    def invite(self, machine, options=""):
        return json.loads(self.on(machine, f"cluster invite --json {options}"))["token"]

    def join(self, machine, token, code=0):
        return self.on(machine, f"cluster join {token} --name {machine} --listen {free_address()}", code)

    def start_cluster(self):
        self.start_single()
        self.on("a", "investor deposit ann 1000")
        self.join("b", self.invite("a", f"--name a --listen {free_address()}"))
        self.boot("b")
        self.join("c", self.invite("b"))
        self.boot("c")
        self.await_voters("abc")

    def test_a_person_is_asked_for_a_backup_folder_and_a_script_is_not(self):
        def command(machine, options=""):
            token = self.invite("a", f"--name a --listen {free_address()}" if machine == "b" else "")
            return f"cluster join {token} --name {machine} --listen {free_address()} --data {self.home(machine)}/data {options}"

        self.start_single()
        shell = Shell(self)
        self.write("typed", command("b"))  # a terminal limits the length of a line
        shell.enter("tally $(cat typed)")
        shell.answer(("Folder for automatic backups", "yes"), ("Folder for automatic backups", str(self.folder / "disk")),
                     ("Type the key", str(self.folder / "recovery.txt")))
        shell.expect_exit(0)
        self.boot("b")
        self.await_voters("ab")
        self.eventually(lambda: list(self.folder.glob("disk/tallystick-*-key-*/0*/SHA256SUMS")))

        self.write("script.sh", "tally " + command("c"))
        shell.enter("sh script.sh")
        shell.expect_exit(0)
        self.write("url", f"http://{Receiver(self).address}/alerts")
        (self.folder / "url").chmod(0o600)
        self.write("typed", command("e", "--phone url --dead-mans-switch url"))  # as a script does through `ssh -t`
        shell.enter("tally $(cat typed)")
        shell.expect_exit(0)
        join = command("d")
        self.assertIn("a witness makes no backups", self.on("d", f"{join} --witness --backup ../disk", 2))
        self.assertRegex(self.on("d", f"{join} --backup data/copies", 2), "has joined.*inside the data directory")
        self.on("d", f"{join} --backup ../other --recovery-key-file ../recovery.txt")
        self.boot("d")
        self.eventually(lambda: list(self.folder.glob("other/tallystick-*-key-*/0*/SHA256SUMS")))

    def test_an_invitation_token_works_once_and_failed_attempts_do_not_consume_it(self):
        self.assertIn("no node is running", self.on("a", "cluster invite", 5))
        self.boot("e", "--profile", ROOT / "cfg/default.yaml")
        self.assertIn("service.broker", self.on("e", f"cluster invite --listen {free_address()}", 4))
        self.lose("e")
        self.start_single()
        self.assertIn("cannot connect", self.on("a", "cluster invite --listen 127.0.0.1:0", 2))
        address = free_address()
        brief, token = self.invite("a", f"--name a --listen {address} --expires 1s"), self.invite("a")
        self.assertIn("incomplete", self.join("b", token[:-3], 2))
        self.assertIn("already contains a journal", self.join("e", token, 4))
        self.assertIn("already has a node named 'a'", self.on("b", f"cluster join {token} --name a", 4))
        self.lose("a")
        self.assertIn(address, self.join("b", token, 7))
        self.on("x", f"cluster init --name x --listen {address} --profile ../profile.yaml")
        self.boot("x")
        self.assertIn("not the node that the invitation names", self.join("b", token, 7))
        self.assertIn("already part of a cluster", self.join("x", token, 4))
        self.lose("x")
        self.boot("a", "--profile", "../profile.yaml")
        self.assertEqual(self.join("b", token), self.join("b", token))
        self.assertIn("already used", self.join("c", token, 4))
        time.sleep(1)
        self.assertIn("expired", self.join("c", brief, 4))
        self.assertFalse(list(self.home("b").rglob("ca.key")))
        self.on("a", "cluster remove b")  # it has never started
        self.assertIn("was removed", self.join("b", token, 4))

    def test_the_files_of_a_removed_first_node_give_no_access_to_the_cluster(self):
        self.start_cluster()
        earlier = self.invite("a")
        self.lose("a")
        self.on("b", "cluster remove a")
        self.assertIn("cancelled", self.join("d", earlier, 4))
        self.on("b", "investor deposit bob 5")
        self.boot("a")
        self.await_log("a", "runs no account")
        for command in ("investor deposit zed 7", "statement --current", "cluster invite", "cluster remove b"):
            self.assertIn("REMOVED", self.on("a", command, 4))
        status = self.on("a", "status", None)
        self.assertIn("REMOVED", status)
        self.assertNotIn("recover", status)
        self.on("a", "statement bob", 5)
        self.lose("a")

        via = self.member("b", "b")["address"]
        self.on("d", f"cluster join --name d --listen {free_address()} --via {via} --authority ../a/data/authority")
        shutil.copy(self.home("a") / "data/members.json", self.home("d") / "data")
        self.boot("d")
        self.await_log("b", "it is not a member")
        self.assertEqual(self.ask("d", "cluster_status")["groups"], [])
        self.on("c", "cluster admit ../d/data/certificates")
        self.await_voters("bcd")

        self.lose("c")
        (self.home("c") / "data/certificates/node.pem").unlink()
        self.on("c", f"certs issue --authority ../a/data/authority --node {self.member('b', 'c')['id']} --out data/certificates")
        self.boot("c")
        self.await_log("b", "another key")
        self.assertFalse(self.member("b", "c")["reachable"])
        self.on("b", "cluster admit ../c/data/certificates")
        self.on("c", "statement bob --current")

    def test_a_node_that_was_offline_learns_of_new_keys_and_a_running_leader_can_be_removed(self):
        self.start_cluster()
        before = self.member("a", "b")
        self.lose("b")
        (self.home("b") / "data/certificates/node.pem").unlink()
        self.on("b", f"certs issue --authority ../a/data/authority --node {before['id']} --out data/certificates")
        self.boot("b")
        self.eventually(lambda: all(self.member(machine, "b")["key"] != before["key"] for machine in "ac"))
        old_key = self.member("a", "c")["key"]
        self.lose("c")
        self.on("c", "certs rotate --out data/certificates")
        self.on("a", "certs rotate --authority data/authority --out data/certificates")
        self.on("b", "cluster require-invitations")
        self.join("d", self.invite("b"))
        self.boot("d")
        self.await_voters("abcd", "abd")
        self.lead("d")
        self.boot("c")
        self.await_voters("abcd")
        self.eventually(lambda: self.member("a", "c")["key"] != old_key)
        self.on("c", "cluster remove d")
        self.await_voters("abc")
        self.assertIn("REMOVED", self.on("d", "investor deposit zed 7", 4))
        self.on("a", "cluster remove a")
        self.await_voters("bc")
        self.on("c", "investor deposit bob 5")
        self.on("d", "statement bob", 5)
        self.lose("a")
        self.assertIn("was removed", self.on("a", "cluster recover --yes", 4))

    def test_a_recovered_node_can_invite_new_nodes_and_the_former_majority_stops(self):
        self.start_cluster()
        for machine in "abc":
            self.lose(machine)
        self.on("c", "cluster recover --yes")
        for machine in "cab":
            self.boot(machine)
        for machine in "ab":
            self.await_log(machine, "runs no account")
            self.assertIn("REMOVED", self.on(machine, "investor deposit zed 7", 4))
            self.lose(machine)
        self.join("d", self.invite("c"))
        self.boot("d")
        self.await_voters("cd")
        self.on("d", "statement ann --current")

    def test_a_follower_reads_its_own_writes(self):
        self.start_cluster()
        self.lead("a")
        for number in range(10):
            deposit = {"message": "DepositFunds", "key": f"k{number}", "investor": "ann", "amount": "1"}
            written = self.ask("b", "submit", producer="cli:test", message=deposit)["cascade"][-1]["offset"]
            committed = {row["name"]: row["committed"] for row in self.ask("b", "shards")["shards"]}
            self.assertGreaterEqual(committed["demo"], written)

    def play(self, day, price):
        self.write("bar.csv", f"date,open,high,low,close,volume\n{day},{price},{price},{price},{price},1000000\n")
        self.tally("venue", "bars", "--to", self.venue_at, "--bars", "SPY=bar.csv", "--timeframe", "1d")
        self.eventually(lambda: f'"{price}"' in json.dumps(self.ask("a", "prices")))

    def reconcile(self):
        self.eventually(lambda: self.run_tally("reconcile", "--data", "a/data").returncode == 0)

    def test_a_period_can_be_closed_on_a_follower_but_not_without_venue_prices(self):
        self.start_cluster()
        self.lead("a")
        self.play("2026-03-02", 100)
        self.on("b", "subscription add ann --investor ann --source s --product SPY --capital 1000 --risk 0.05 --leverage 1")
        self.reconcile()
        self.on("b", "signal send --source s --product SPY --direction long --stop 0.1")
        self.reconcile()
        for day, price in (("2026-03-03", 101), ("2026-03-31", 110), ("2026-04-02", 120)):
            self.play(day, price)
        self.reconcile()
        self.kill(self.venue)
        self.assertIn("venue", self.on("b", "period close 2026-03 --allow-stale", 4))
        self.start_venue()
        self.reconcile()
        self.on("b", "period close 2026-03 --out march")
        self.assertTrue(list(self.home("b").glob("march/ann/*.proof.json")))
        returns = self.on("b", "returns --period 2026-03 --json")
        self.kill(self.venue)
        self.assertEqual(self.on("c", "returns --period 2026-03 --json --current"), returns)


if __name__ == "__main__":
    main()
