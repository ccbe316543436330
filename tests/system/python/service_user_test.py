"""Commands of the user who owns the directory of the systemd service."""

import json
import os
import subprocess

from support import TALLY, ProgramTest, main

# In a private mount namespace, the test's folder `lib` is /var/lib, and the caller is an ordinary user.
AS_SERVICE_USER = ["unshare", "-rm", "sh", "-c", 'mount --bind lib /var/lib && exec unshare --map-user=999 "$@"', "sh"]


class ServiceUser(ProgramTest):
    def setUp(self):
        super().setUp()
        self.home = self.folder / "lib/tallystick"
        (self.home / ".cache").mkdir(parents=True)
        self.home.parent.chmod(0o555)
        if subprocess.run([*AS_SERVICE_USER, "true"], cwd=self.folder).returncode != 0:
            self.skipTest("this user cannot create a mount namespace")
        self.tally("investor", "deposit", "ada", 10, "--data", "old")
        self.tally("backup", "--to", "backup", "--data", "old")

    def as_service(self, line, code=0):
        done = subprocess.run([*AS_SERVICE_USER, TALLY, *line.split()], cwd=self.folder, capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout

    def investors(self):
        return [row["investor"] for row in json.loads(self.as_service("statement --json"))["investors"]]

    def test_restore_and_later_commands_use_the_services_directory(self):
        self.as_service("investor deposit bob 5", code=5)
        self.as_service("restore --from backup")
        self.as_service("investor deposit bob 5")
        self.as_service("restore --from backup", code=4)
        self.assertEqual(self.investors(), ["ada", "bob"])
        self.assertTrue((self.home / ".cache").exists())
        self.assertFalse((self.folder / "data").exists())

    def test_an_account_in_the_working_directory_takes_precedence(self):
        self.as_service("restore --from backup --data /var/lib/tallystick")
        self.tally("investor", "deposit", "cy", 5)
        self.assertEqual(self.investors(), ["cy"])

    def test_a_restore_keeps_file_ownership_and_replaces_an_interrupted_restore(self):
        owner = os.geteuid() or 999
        self.folder.chmod(0o755)
        for name in (".init-unfinished", "profile.yaml"):
            (self.home / name).touch()
        for path in (self.home, *self.home.iterdir()):
            os.chown(path, owner, -1)
        self.tally("restore", "--from", "backup", "--data", self.home)
        self.assertEqual({path.stat().st_uid for path in (self.home, *self.home.rglob("*"))}, {owner})
        self.assertIn("ada", self.tally("statement", "--data", self.home))


if __name__ == "__main__":
    main()
