"""Automatic backups of a running node, as an operator sets them up, loses their disk and restores them."""

import ctypes
import fcntl
import json
import os
import re
import shutil
import subprocess
from pathlib import Path

from service_rig import ServiceTest
from setup_support import Shell
from support import TALLY, contents, main

CLONE_NEWNS = 0x20000


class AutomaticBackups(ServiceTest):
    def tasks(self) -> list[str]:
        health = self.ask("health")
        return [task["code"] for task in health["accounts"][0]["hosted"]["tasks"] + health["tasks"]]

    def test_a_lost_disk_is_a_problem_until_it_returns_and_its_copy_restores_the_account(self) -> None:
        self.use_real_money()
        self.configure("{broker: broker.yaml}")
        self.start_single()
        self.subscribe()
        self.eventually(lambda: "NO_BACKUP" in self.tasks())
        self.assertIn("--automatic", self.ask("backup")["error"])
        self.assertIn("verified", self.do("backup --automatic disk"))
        self.assertNotIn("NO_BACKUP", self.tasks())
        self.assertIn("anyone who has their folder can read the books", self.attempt("status").stdout)
        self.assertIn("BACKUP_UNENCRYPTED", self.tasks())
        self.assertIn(", encrypted", self.do("backup --recovery-key-file key.txt"))
        self.assertNotIn("BACKUP_UNENCRYPTED", self.tasks())
        self.assertRegex(self.attempt("status").stdout, "Backup .*/disk .not on a separate disk")

        disk = self.folder / "disk"
        unplugged = disk.rename(self.folder / "unplugged")
        self.assertIn("is missing", self.attempt("backup").stderr)
        disk.mkdir()
        self.assertIn("the earlier copies are not in", self.attempt("backup").stderr)
        self.eventually(lambda: "BACKUP_FAILING" in str(self.events("system.alert")))
        unplugged.rename(disk)
        self.do("backup")
        self.eventually(lambda: not self.problems("BACKUP_FAILING"))
        before = self.ask("health")["backups"][0]["at"]
        self.do("investor deposit bob 77")
        self.eventually(lambda: self.ask("health")["backups"][0]["at"] > before)
        self.assertEqual({file.stat().st_mode & 0o077 for file in disk.rglob("*")}, {0})

        self.lose("a")
        restore = ("restore", "--from=disk", "--recovery-key-file=key.txt")
        first = json.loads(self.tally(*restore, "--list", "--json"))[0]["copy"]
        self.assertIn(first, self.tally(*restore, "--verify", "--copy", first))
        shutil.copytree(disk, self.folder / "download")
        self.tally("restore", "--from=download", "--recovery-key-file=key.txt", "--data=b")
        self.assertIn("bob", self.tally("statement", "--data=b"))
        self.install("b")
        self.boot("b")
        self.eventually(lambda: self.problems("CONFIRMATION_NEEDED"))
        self.eventually(lambda: len(list(disk.glob("tallystick-*/0*1/SHA256SUMS"))) == 2)  # the restored node's first copy
        self.assertTrue(all(copy["encrypted"] for copy in json.loads(self.tally(*restore, "--list", "--json"))))
        key = (self.folder / "key.txt").read_text().strip()
        spellings = (key.encode(), key.replace("-", "").lower()[:32].encode())
        holders = {file.name for file in self.folder.rglob("*") if file.is_file() and any(map(contents(file).count, spellings))}
        self.assertEqual(holders, {"key.txt", "recovery.key"})

    def test_a_person_must_confirm_the_key_and_only_that_key_opens_the_copies(self) -> None:
        self.tally("init", "--yes", "--no-console", "--recovery-key-file=other.txt", "--data=other")
        self.tally("init", "--yes", "--no-console")
        self.tally("investor", "deposit", "bob", 5)
        shell = Shell(self)
        shell.enter("tally backup --automatic disk")
        shell.expect("Type the key")
        [key] = re.findall(r"(?:\w{4}-){8}\w{4}", shell.screen)
        self.assertIn("no backup folder", self.run_tally("backup").stderr)
        shell.answer(("save it to", ""), ("required", key[1:]), ("mistyped", "disk/key.txt"), ("kept apart", key.lower()))
        shell.expect_exit(0)
        self.tally("backup", "--to=full")
        self.tally("restore", "--from=disk", "--verify")
        for file in [*self.folder.glob("disk/**/*"), *self.folder.glob("full/**/*")]:
            self.assertTrue(file.is_dir() or file.read_bytes().startswith(b"tallystick-encrypted"), file)

        self.assertIn("another recovery key", self.run_tally("backup", "--recovery-key-file=other.txt").stderr)
        self.write("typo.txt", key[::-1])
        for option, cause in (((), "is encrypted"), (("--recovery-key-file=other.txt",), "wrong recovery key"),
                              (("--recovery-key-file=typo.txt",), "mistyped"), (("--recovery-key-file", key), "cannot read")):
            self.assertIn(cause, self.run_tally("restore", "--from=disk", "--data=new", *option).stderr)
        shell.enter("tally restore --from full --data new")
        shell.answer(("Recovery key", "./other.txt"), ("wrong recovery key", key))
        shell.expect(f"backups continue to {self.folder.resolve()}/disk.")
        shell.expect_exit(0)
        self.assertIn("bob", self.tally("statement", "--data=new"))

    def test_the_list_marks_the_copies_that_a_damaged_file_has_spoiled(self) -> None:
        self.tally("init", "--yes", "--no-console", "--backup", "disk")
        for investor in ("ann", "bob"):
            self.tally("investor", "deposit", investor, 5)
            self.tally("backup")
        max(self.folder.glob("disk/*/export/*/*.zst"), key=lambda piece: piece.name).write_bytes(b"damaged")
        copies = json.loads(self.tally("restore", "--from=disk", "--list", "--json"))
        self.assertEqual([copy["damaged"] for copy in copies], [False, True])
        self.assertIn("DAMAGED", self.tally("restore", "--from=disk", "--list"))

    def test_a_disk_that_fills_up_or_is_unmounted_raises_an_alert_and_keeps_its_copies(self) -> None:
        def shell(script: str) -> None:
            subprocess.run(script, shell=True, cwd=self.folder, check=True)

        def await_failure(cause: str) -> None:
            self.assertIn(cause, self.attempt("backup").stderr)
            self.eventually(lambda: cause in str(self.problems("BACKUP_FAILING")))

        if ctypes.CDLL(None).unshare(CLONE_NEWNS) != 0:
            self.skipTest("a full disk (no right to mount a tmpfs)")
        shell("mount --make-rprivate / && mkdir disk away && mount -t tmpfs -o size=2m none disk")
        self.addCleanup(shell, "umount --lazy --quiet disk away; true")
        self.configure("{broker: broker.yaml}")
        self.start_single()
        self.subscribe()
        self.do("backup --automatic disk")

        shell("! cat /dev/zero > disk/film 2> /dev/null")
        self.do("investor deposit bob 77")
        await_failure("not enough disk space")
        self.eventually(lambda: "BACKUP_FAILING" in str(self.events("system.alert")))
        self.tally("restore", "--from=disk", "--verify")
        shell("rm disk/film && mount --no-mtab --move disk away")
        await_failure("the earlier copies are not in")
        self.assertEqual(list((self.folder / "disk").iterdir()), [])

        shell("mount --no-mtab --move away disk")
        self.do("backup")
        self.eventually(lambda: not self.problems("BACKUP_FAILING"))
        self.tally("restore", "--from=disk", "--data=b")
        self.assertIn("bob", self.tally("statement", "--data=b"))

    def test_cluster_nodes_choose_their_own_folders_and_may_share_one(self) -> None:
        self.use_real_money()
        self.configure("{broker: broker.yaml}")
        self.start_cluster()
        self.subscribe()
        for name in "abc":
            self.tally("backup", "--automatic=disk", "--data", name)
        self.do("backup --automatic other")
        folders = {"a": "disk", "b": "disk", "c": "other"}  # the report of a slow peer may be old or missing
        self.eventually(lambda: {row["node"]: Path(row["folder"]).name for row in self.ask("health")["backups"]} == folders)
        self.do("backup --automatic none")
        self.assertIn("no backup folder", self.attempt("backup").stderr)
        self.tally("restore", "--from=disk", "--data=d")
        self.assertIn("ann", self.tally("statement", "--data=d"))

    def test_a_copy_is_a_checksummed_directory_beside_an_ordinary_export(self) -> None:
        self.tally("init", "--yes", "--no-console", "--backup=disk")
        for investor in ("ann", "bob"):
            self.tally("investor", "deposit", investor, 5)
            self.tally("backup")
        newest = max(self.folder.glob("disk/tallystick-*/0*"))
        subprocess.run(["sha256sum", "--check", "--quiet", "SHA256SUMS"], cwd=newest, check=True)
        subprocess.run("mkdir -p out/main && cat disk/tallystick-*/export/main/*.zst > out/main/entries.jsonl.zst",
                       shell=True, cwd=self.folder, check=True)
        self.tally("journal", "import", "out", "--data=new")
        self.assertIn("bob", self.tally("statement", "--data=new"))
        (newest / "profile.yaml").write_text("changed")
        self.assertIn("does not match its checksum", self.run_tally("restore", "--from=disk", "--verify").stderr)

    def test_a_share_needs_no_links_permissions_size_or_second_opening_of_a_file(self) -> None:
        def back_up(*arguments: str, faults: str) -> None:
            """Fails calls as gvfs and rclone do, and checks the rules of theirs that strace cannot enforce."""
            existing, writing = set(map(str, share.rglob("*"))), set()
            subprocess.run(["strace", "-y", "-o", "calls", *faults.split(), TALLY, "backup", *arguments],
                           cwd=self.folder, check=True, stdout=subprocess.DEVNULL)
            for line in (self.folder / "calls").read_text().splitlines():
                if opened := re.match(rf"openat.* = \d+<({share}.*)>$", line):
                    self.assertNotIn(opened[1], writing)
                    if "O_RDONLY" not in line:
                        self.assertNotIn(opened[1], existing)
                        writing.add(opened[1])
                elif closed := re.match(r"close\(\d+<(.*)>", line):
                    writing.discard(closed[1])

        if subprocess.run("strace -o /dev/null true", shell=True).returncode != 0:
            self.skipTest("failing syncs (strace may not trace here)")
        share = self.folder.resolve() / "share"
        self.tally("init", "--yes", "--no-console", "--backup", share)
        limits = f"-e inject=/^(link|linkat|f?chmod|fchmodat)$:error=EOPNOTSUPP -e inject=statfs:poke_exit=@arg2={'00' * 40}"
        for investor in ("ann", "bob"):
            self.tally("investor", "deposit", investor, 5)
            back_up(faults=limits)
        back_up("--to", str(share / "full"), faults=limits)
        back_up("--to", str(share / "second"),
                faults=f"-P {share} -P {share}/.second.part/checkpoint -e inject=fsync:error=EOPNOTSUPP")
        piece = max(share.glob("tallystick-*/export/main/*.zst"))
        piece.write_text("damaged")
        back_up(faults=f"-P {piece.parents[2]}/new.zst -e inject=/^rename:error=EEXIST:when=1")
        for number, backup in enumerate((share / "full", share / "second", share)):
            self.tally("restore", "--from", backup, f"--data=new{number}")
            self.assertIn("bob", self.tally("statement", f"--data=new{number}"))
        back_up("--recovery-key-file=key.txt", faults=limits)
        self.tally("restore", "--from", share, "--verify")

        series = os.open(max(share.glob("tallystick-*")), os.O_RDONLY)
        self.addCleanup(os.close, series)
        fcntl.flock(series, fcntl.LOCK_EX)
        self.assertIn("another backup", self.run_tally("backup").stderr)

    def test_a_node_starts_on_an_imported_journal_whose_fees_differ_from_its_profile(self) -> None:
        self.write("x.csv", "date,open,high,low,close,volume\n" + "".join(f"2024-01-0{day},9,9,9,9,1\n" for day in range(1, 9)))
        self.tally("backtest", "--bars=SPY=x.csv", "--strategy=trend", "--out=run")
        self.tally("journal", "import", "run/journal", "--data=a")
        self.configure("{broker: broker.yaml}", "fees: [{to: manager, performance: 0.2}]")
        self.start_single()
        self.eventually(lambda: "manager" in self.attempt("fee list").stdout)

    def test_an_unusable_folder_is_refused(self) -> None:
        self.tally("init", "--yes", "--no-console", "--backup=disk")
        for command, cause in (("backup --automatic data/copies", "inside the data directory"),
                               ("backup --automatic profile.yaml", "Check the folder"),
                               ("backup --automatic disk --to other", "either"),
                               ("backup --incremental", "needs --to"),
                               ("restore --from disk --list", "no automatic backups")):
            self.assertIn(cause, self.run_tally(*command.split()).stderr)
        if subprocess.run("unshare -m mount -t tmpfs none disk", shell=True, cwd=self.folder).returncode != 0:
            self.skipTest("a full disk (no right to mount a tmpfs)")
        for script, cause in (('mount -t tmpfs -o size=64k none disk && "$TALLY" backup', "not enough disk space"),
                              ('mount -t tmpfs -o ro none disk && "$TALLY" backup', "tally service install"),
                              ('mount -t tmpfs none /run && "$TALLY" backup --automatic /run/media/usb', "no disk is mounted")):
            ended = subprocess.run(["unshare", "-m", "sh", "-c", script], cwd=self.folder, capture_output=True, text=True)
            self.assertIn(cause, ended.stderr)


if __name__ == "__main__":
    main()
