"""A machine with several users and a stand-in for systemd, in a mount namespace that hides this machine's own services."""

import json
import os
import pty
import shutil
import subprocess
import sys
from pathlib import Path

from support import ROOT, TALLY, ProgramTest, main

ADA, BOB, SERVICE_USER = 61001, 61002, 61003
UNITS, PACKAGE_DATA, PROGRAMS = Path("/etc/systemd/system"), Path("/var/lib/tallystick"), Path("/run/programs")
SYSTEMCTL = r"""#!/bin/sh
shift
echo "$*" >>/run/systemctl.log
unit=/etc/systemd/system/$2.service
active() { [ -e /run/node.pid ] && grep -qs . "/proc/$(cat /run/node.pid)/cmdline"; }
case $1 in
  enable) mkdir -p /etc/systemd/system/multi-user.target.wants ;;
  is-active) active ;;
  stop | disable) ! active || kill "$(cat /run/node.pid)"; while active; do sleep 0.05; done; rm -f /run/node.pid ;;
  start)
    [ ! -e /run/start-fails ] || exit 0
    user=$(sed -n 's/^User=//p' "$unit")
    eval "set -- $(sed -n 's/%%/%/g; s/^ExecStart=//p' "$unit")"
    setpriv --reuid "$user" --regid "$user" --clear-groups "$@" >/run/node.log 2>&1 </dev/null &
    echo $! >/run/node.pid
    sleep 0.5 ;;
esac
"""
SUDO = "#!/bin/sh\nprintf '%s\\n' \"$@\"\n"  # the test runs the printed command as root


class MachineTest(ProgramTest):
    def mount(self, *arguments):
        os.makedirs(arguments[-1], exist_ok=True)
        subprocess.run(["mount", "-n", *arguments], check=True)
        self.addCleanup(subprocess.run, ["umount", "-nl", arguments[-1]])

    def setUp(self):
        if os.environ.get("TALLY_OUTER_MOUNTS") in (None, os.readlink("/proc/self/ns/mnt")):
            self.skipTest("a machine with several users (no right to mount a tmpfs)")
        super().setUp()
        self.mount("-t", "tmpfs", "-o", "mode=755", "none", "/run")
        self.mount("--bind", TALLY.parent, PROGRAMS)
        shutil.copytree(ROOT / "cfg", "/run/cfg")
        for hidden in ("/var/lib", UNITS):
            self.mount("-t", "tmpfs", "-o", "mode=755", "none", hidden)
        self.home, self.elsewhere = Path("/run/ada's 100%"), Path("/run/elsewhere")
        for folder, owner in ((self.home, ADA), (self.elsewhere, ADA), (PACKAGE_DATA, SERVICE_USER)):
            folder.mkdir(0o700)
            os.chown(folder, owner, owner)
        os.makedirs("/run/systemd/system")
        os.mkdir("/run/bin")
        for name, text in (("systemctl", SYSTEMCTL), ("sudo", SUDO)):
            Path("/run/bin", name).write_text(text)
            Path("/run/bin", name).chmod(0o755)
        self.addCleanup(subprocess.run, ["/run/bin/systemctl", "--quiet", "stop"])

    def spawn(self, command, user=ADA, folder=None, variables={}, **streams):
        environment = {"PATH": "/run/bin:/usr/bin:/bin", "HOME": str(self.home), **({} if user else {"SUDO_UID": str(ADA)})}
        process = subprocess.Popen([PROGRAMS / command[0], *command[1:]], cwd=folder or self.home, env=environment | variables,
                                   user=user, group=user, extra_groups=[], text=True, stdout=subprocess.PIPE, **streams)
        self.addCleanup(process.stdout.close)
        self.addCleanup(self.kill, process)
        return process

    def do(self, command, code=0, **options):
        """Runs a command as a script would. `self.errors` then holds its standard error."""
        words = command.split() if isinstance(command, str) else command
        process = self.spawn(words, stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, **options)
        output, self.errors = process.communicate()
        self.assertIn(process.returncode, code if isinstance(code, tuple) else (code,), f"{command}: {output}{self.errors}")
        return output

    def type(self, command, answer, code=0, **options):
        keyboard, device = pty.openpty()
        os.write(keyboard, answer.encode() + b"\n")
        process = self.spawn(command.split(), stdin=device, stderr=device, **options)
        process.communicate()
        self.errors = os.read(keyboard, 65536).decode()
        os.close(keyboard)
        os.close(device)
        self.assertEqual(process.returncode, code, self.errors)

    def through_sudo(self, command, code=0, **options):
        return self.do(self.do(command, **options).splitlines(), code, user=0)

    def investors(self, data, user=ADA):
        statement = json.loads(self.do(["tally", "statement", "--json", "--data", data], user=user))
        return [row["investor"] for row in statement["investors"]]

    def assert_errors_name(self, *texts):
        for text in texts:
            self.assertIn(str(text), self.errors)


def main_in_namespace():
    probe = ["unshare", "-m", "mount", "-n", "-t", "tmpfs", "none", "/run"]
    if "TALLY_OUTER_MOUNTS" not in os.environ and subprocess.run(probe, capture_output=True).returncode == 0:
        os.environ["TALLY_OUTER_MOUNTS"] = os.readlink("/proc/self/ns/mnt")
        os.execvp("unshare", ["unshare", "-m", sys.executable, "-B", *sys.argv])
    main()
