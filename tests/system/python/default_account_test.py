"""`tally service`, and the account that a command without --data reaches on a machine with a service."""

import os
import subprocess
from pathlib import Path

from installed_machine import ADA, BOB, PACKAGE_DATA, PROGRAMS, SERVICE_USER, UNITS, MachineTest, main_in_namespace
from support import ROOT, free_port

INIT = "tally init --yes --no-console"
UNIT = UNITS / f"tallyd-{ADA}.service"


class Installation(MachineTest):
    def start_by_hand(self, *options):
        node = self.spawn(["tallyd", *options], stderr=subprocess.DEVNULL)
        self.eventually((self.home / "data/node.sock").exists)
        return node

    def test_the_service_takes_over_with_the_settings_of_the_packages_unit(self):
        self.do(f"{INIT} --backup {self.elsewhere}")
        node = self.start_by_hand()
        self.through_sudo("tally service install --env A=b", variables={"https_proxy": "http://ada:secret@proxy.invalid"})
        self.assertEqual(node.wait(), 0)
        self.do("tally status", (0, 6), folder=self.elsewhere)
        unit = UNIT.read_text()
        own = ("#", "User=", "StateDirectory", "WorkingDirectory=", "ExecStart=", "RequiresMountsFor=", "ProtectHome=",
               "ProtectSystem=")
        for line in (ROOT / "cfg/tallyd.service").read_text().splitlines():
            self.assertTrue(line.startswith(own) or line in unit.splitlines(), line)
        for text in ('"--existing"', '"A=b"', '"PATH=/run/bin:', 'RequiresMountsFor="/run/ada\'s 100%%/data"'):
            self.assertIn(text, unit)
        self.assertNotRegex(unit, f"Paths=|ProtectHome|ProtectSystem|{self.elsewhere}")  # FUSE closes a folder to root
        self.assertNotIn("secret", unit)
        self.assertIn(f"enable tallyd-{ADA}", Path("/run/systemctl.log").read_text())

    def test_a_cluster_node_keeps_its_options(self):
        self.do(INIT)
        self.do(f"tally cluster init --name a --listen 127.0.0.1:{free_port()}")
        address = f"127.0.0.1:{free_port()}"
        self.start_by_hand(f"--metrics={address}")
        self.through_sudo("tally service install")
        unit = UNIT.read_text()
        self.assertIn(f'"--metrics" "{address}"', unit)
        subprocess.run(["/run/bin/systemctl", "--quiet", "stop"], check=True)
        self.do("tally service install", user=0)
        self.assertEqual(UNIT.read_text(), unit)

    def test_it_warns_of_a_missing_environment_and_of_the_packages_account(self):
        self.do(INIT, user=SERVICE_USER)
        self.do(INIT)
        self.do("tally service install", user=0)
        self.assert_errors_name("PATH", PACKAGE_DATA)
        self.do("tally halt")
        self.assert_errors_name(PACKAGE_DATA)

    def test_refusals_install_nothing(self):
        def refused(options, code, text, **more):
            self.do(f"tally service install {options}", code, **more)
            self.assert_errors_name(text)
        refused("", 5, "tally init")
        self.do("tally service uninstall", 5)
        self.do(INIT)
        refused("--env A", 2, "NAME=VALUE")
        refused("--env A=$b", 2, "dollar")
        refused("--console 127.0.0.1:1", 2, "cluster nodes")
        refused(f"--data {PACKAGE_DATA}", 4, "package's service")
        refused("", 1, "sudo is not installed", variables={"PATH": "/nowhere"})
        os.makedirs("/run/theirs/journal")
        refused("--data /run/theirs", 4, "belongs to root")
        self.mount("--bind", self.home, "/var/tmp")
        refused("--data /var/tmp/data", 4, "temporary")
        self.assertEqual(list(UNITS.iterdir()), [])
        UNIT.write_text("[Service]\n")
        refused("", 4, "overwritten")
        self.do("tally investor deposit bob 5 --data stray")
        refused("--data stray", 4, "a demo")
        (self.home / "data/.tally-job").touch()
        refused("", 4, "a demo")
        os.rmdir("/run/systemd/system")
        refused("", 4, "does not run systemd")

    def test_a_service_that_does_not_start_is_reported(self):
        self.do(INIT)
        Path("/run/start-fails").touch()
        self.through_sudo("tally service install", 1)
        self.assert_errors_name("NOT RUNNING", "journalctl")
        self.do("tally status", (1, 5, 7))
        self.assert_errors_name(f"systemctl start tallyd-{ADA}")


class PersonalService(MachineTest):
    def setUp(self):
        super().setUp()
        self.data = self.home / "data"
        self.do(INIT)
        self.through_sudo("tally service install")

    def test_commands_reach_it_from_any_folder_and_under_sudo(self):
        self.do("tally investor deposit bob 5", folder=self.elsewhere)
        self.assertEqual(self.errors, "")
        self.do("tally investor deposit cy 6", folder=self.elsewhere, user=0)
        self.do("tally investor deposit di 7", folder=self.data)
        self.do("tally backup --to copy", folder=self.elsewhere)
        self.assertEqual(self.investors(self.data), ["bob", "cy", "di", "me"])
        self.do("tally restore --from copy", 2, folder=self.elsewhere)
        self.assertEqual(os.listdir(self.elsewhere), ["copy"])
        self.assertIn("service install --data new", self.do(f"tally restore --from {self.elsewhere}/copy --data new"))
        self.do("tally backup --to /run/roots", 1, folder=self.elsewhere)
        self.assert_errors_name("chown")

    def test_a_halt_that_cannot_reach_it_says_so(self):
        (self.data / "node.sock").unlink()
        self.do("tally halt", 7)
        self.assert_errors_name("TRADING WAS NOT STOPPED")

    def test_beside_another_account_a_script_fails_and_a_terminal_asks(self):
        other = self.elsewhere / "data"
        self.assertIn("--data data", self.do(INIT, folder=self.elsewhere))
        for command in ("tally halt", "tally flatten --yes", "tally status", "tally backup --to b", "tally service install",
                        "tallyd"):
            for folder in (self.elsewhere, other / "strategies"):
                self.do(command, 2, folder=folder)
                self.assert_errors_name(self.data, other)
        self.type("tally investor deposit nobody 4", "", 1, folder=self.elsewhere)
        self.type("tally investor deposit bob 5", "1", folder=self.elsewhere)
        self.type("tally investor deposit cy 6", "2", folder=self.elsewhere)
        self.assertEqual((self.investors(self.data), self.investors(other)), (["bob", "me"], ["cy", "me"]))

    def test_a_script_in_a_terminal_is_asked_which_account_only_if_it_stops_trading(self):
        self.do(INIT, folder=self.elsewhere)
        for command, code in ("investor deposit bob 5", 2), ("halt", 0):
            (self.elsewhere / "script").write_text(f"{PROGRAMS}/tally {command}\nexit $?\n")
            self.type("/bin/sh script", "1", code, folder=self.elsewhere)

    def test_experiments_do_not_reach_it(self):
        self.do("tallyd --profile /run/cfg/default.yaml", 2, folder=self.elsewhere)
        self.do("tally investor deposit bob 5", folder=self.elsewhere, variables={"TALLY_IGNORE_SERVICE": "1"})
        self.assertEqual(self.investors(self.data), ["me"])

    def test_another_user_is_told_of_it(self):
        self.do("tally halt", 5, user=BOB, folder="/run")
        self.assert_errors_name(self.data)

    def test_a_missing_default_account_is_not_created_again(self):
        subprocess.run(["/run/bin/systemctl", "--quiet", "stop"], check=True)
        self.data.rename(self.elsewhere / "moved")
        for command in ("tally investor deposit bob 5", "tallyd"):
            self.do(command, 5)
            self.assert_errors_name("is missing from")
        self.assertFalse(self.data.exists())
        self.through_sudo("tally service uninstall --yes")

    def test_replacing_and_removing_it_need_a_confirmation(self):
        self.do(INIT + " --data live --investor ann")
        self.do("tally halt", 2)
        self.assert_errors_name(self.data, self.home / "live")
        self.do("tally service install --data live", 2)
        self.through_sudo("tally service install --data live --yes")
        self.assertIn('"ann"', self.do("tally statement --json", folder=self.elsewhere))
        self.type("tally service uninstall", "no", 1)
        self.through_sudo("tally service uninstall --yes")
        self.assertFalse(UNIT.exists() or Path("/run/node.pid").exists())
        self.do("tally statement", 5, folder=self.elsewhere)
        self.assertEqual(self.investors("live"), ["ann"])


class PackageService(MachineTest):
    def test_an_unused_service_causes_no_warning(self):
        self.do("tally investor deposit bob 5")
        self.do("tally halt")
        self.assertEqual(self.errors, "")

    def test_a_change_to_a_new_or_demo_account_warns_and_a_stop_fails(self):
        self.do(INIT, user=SERVICE_USER)
        self.type("tally investor deposit bob 5", "no", 1)
        self.assertFalse((self.home / "data").exists())
        for command, code in (("halt", 5), ("investor deposit bob 5", 0), ("backup --to copy", 0), ("halt", 4), ("stop", 4),
                              ("flatten --yes", 4), ("risk halt --reason test", 4)):
            self.do("tally " + command, code)
            self.assert_errors_name(PACKAGE_DATA)
        self.do("tally halt", 4, user=0)
        self.type("tally investor deposit cy 6", "yes")
        self.assertEqual(self.investors("data"), ["bob", "cy"])
        self.do("tally halt --data data")

    def test_a_users_own_account_warns_only_of_a_halt_without_a_node(self):
        self.do(INIT, user=SERVICE_USER)
        self.do(INIT)
        self.assert_errors_name(PACKAGE_DATA)
        self.do("tally halt")
        self.assert_errors_name("no node is running", PACKAGE_DATA)
        self.do("tally investor deposit bob 5")
        self.assertNotIn(str(PACKAGE_DATA), self.errors)

    def test_root_halts_and_resumes_it_as_its_owner(self):
        self.do(INIT, user=SERVICE_USER)
        self.do("tally halt --reason by-root", user=0)
        self.assertIn("by-root", self.do("tally risk show --json", user=SERVICE_USER))
        self.do("tally risk resume --reason test --yes", user=0)
        self.assertEqual({file.lstat().st_uid for file in PACKAGE_DATA.rglob("*")}, {SERVICE_USER})
        self.spawn(["tallyd"], user=SERVICE_USER, folder=PACKAGE_DATA, stderr=subprocess.DEVNULL)
        self.eventually((PACKAGE_DATA / "node.sock").exists)
        self.assertIn("main", self.do("tally status", (0, 6), user=0))


if __name__ == "__main__":
    main_in_namespace()
