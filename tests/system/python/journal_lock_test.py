"""Starting a node or a venue while another process holds the journal's lock."""

import fcntl
import threading
import time

from support import ROOT, ProgramTest, contents, free_port, main

PROFILE = ROOT / "cfg/default.yaml"


class JournalLockTest(ProgramTest):
    def lock_file(self):
        file = open(self.folder / "data/journal/data/LOCK", "r+")
        self.addCleanup(file.close)
        return file

    def test_a_cluster_node_starts_although_the_journal_is_repeatedly_locked_for_short_periods(self):
        venue = f"\n  venue: paper\n  address: 127.0.0.1:{free_port()}\n"
        profile = self.write("profile.yaml", PROFILE.read_text().replace("\n  venue: paper\n", venue))
        self.tally("cluster", "init", "--data", "data", "--name", "a", "--listen", f"127.0.0.1:{free_port()}",
                   "--profile", profile)
        self.kill(self.start_node("data"))  # creates the lock file
        file, started = self.lock_file(), threading.Event()

        def lock_repeatedly():
            while not started.wait(0.007):
                try:
                    fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
                except OSError:
                    return  # the node holds the lock
                time.sleep(0.02)
                fcntl.lockf(file, fcntl.LOCK_UN)
        locker = threading.Thread(target=lock_repeatedly)
        locker.start()
        self.addCleanup(locker.join)
        self.addCleanup(started.set)
        self.start_node("data")

    def test_a_venue_waits_for_the_lock_but_not_for_ever(self):
        run = ("venue", "run", "--data", "data", "--listen", f"127.0.0.1:{free_port()}", "--profile", PROFILE)
        address = self.folder / "data/address"
        first = self.start("tally", *run)
        self.eventually(address.exists)
        self.kill(first)
        address.unlink()
        file = self.lock_file()
        fcntl.lockf(file, fcntl.LOCK_EX)
        refused = self.run_tally(*run)
        self.assertEqual(refused.returncode, 7)
        self.assertIn("is locked by another process", refused.stderr)
        self.start("tally", *run)
        time.sleep(1)
        file.close()
        self.eventually(lambda: contents(address))


if __name__ == "__main__":
    main()
