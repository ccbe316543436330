"""Uses the image and compose.yaml as docs/container.md describes. tools/container/check builds the image and runs this."""

import json
import os
import re
import shutil
import subprocess
import sys
import urllib.request
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "python"))
from support import ROOT, ProgramTest, main  # noqa: E402

CONSOLE = "http://127.0.0.1:9480"
LOGIN = {"name": "ada", "password": "correct horse battery staple"}
COMPOSE = os.environ.get("TALLY_COMPOSE", "docker-compose")


class ImageTest(ProgramTest):
    def setUp(self):
        super().setUp()
        for name in "compose.yaml", "Dockerfile":
            shutil.copy(ROOT / name, self.folder)
        (self.folder / "backups").mkdir()
        os.chown(self.folder / "backups", 1000, 1000)
        self.addCleanup(self.output, "podman", "volume", "rm", "--all", "--force")
        self.addCleanup(self.output, "podman", "rm", "--all", "--force", "--time", "0")
        self.browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor())

    def attempt(self, *command):
        return subprocess.run(command, cwd=self.folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=600)

    def output(self, *command):
        finished = self.attempt(*command)
        self.assertEqual(finished.returncode, 0, f"{command}: {finished.stdout}{finished.stderr}")
        return finished.stdout

    def compose(self, arguments):
        return self.output(COMPOSE, *arguments.split())

    def up(self, service):
        """Starts a service, waits until it is healthy, and returns its container."""
        self.compose(f"up -d {service}")
        container = self.compose(f"ps -q {service}").strip()
        self.eventually(lambda: self.is_healthy(container))
        return container

    def is_healthy(self, container):
        return self.attempt("podman", "healthcheck", "run", container).returncode == 0

    def tally_in(self, container, arguments):
        return self.output("podman", "exec", container, "tally", *arguments.split())

    def log_of(self, container):
        finished = self.attempt("podman", "logs", container)
        return finished.stdout + finished.stderr

    def request(self, path, body=None):
        request = urllib.request.Request(CONSOLE + path, body and json.dumps(body).encode(), {"Origin": CONSOLE})
        try:
            with self.browser.open(request, timeout=30) as response:
                return response.read().decode()
        except OSError:
            return ""

    def test_the_demo_is_shown_on_the_hosts_loopback_and_survives_a_new_container(self):
        container = self.up("demo")
        token = self.eventually(lambda: re.search(re.escape(CONSOLE) + r"/#first=(\S+)", self.log_of(container)))[1]
        self.assertIn("Ann Smith", self.log_of(container))
        self.assertIn("<html", self.eventually(lambda: self.request("/")))
        self.assertIn("operator", self.request("/v1/first", {"token": token, **LOGIN}))
        self.assertEqual(re.findall(r"-> (\S+)", self.output("podman", "port", container)), ["127.0.0.1:9480"])
        account, = json.loads(self.request("/v1/accounts"))["rows"]
        investors = f"/v1/accounts/{account['account']}/investors"
        before = json.loads(self.eventually(lambda: self.request(investors)))["rows"]
        self.assertGreaterEqual(len(before), 8)

        self.compose("down")
        self.assertEqual(self.request("/"), "")
        self.assertNotIn("Demo finished", self.log_of(self.up("demo")))
        self.eventually(lambda: self.request("/v1/login", LOGIN))
        self.assertEqual(json.loads(self.eventually(lambda: self.request(investors)))["rows"], before)

    def test_an_account_survives_a_stop_a_kill_and_the_loss_of_its_volume(self):
        self.compose("run --rm -T node tally init --yes --share-shortfall yes --backup /backups")
        container = self.up("node")
        self.tally_in(container, "investor deposit bob 20000")
        self.compose("stop node")
        self.assertEqual(self.output("podman", "inspect", "--format", "{{.State.ExitCode}}", container).strip(), "0")
        self.assertFalse(self.is_healthy(container))

        container = self.up("node")
        self.tally_in(container, "investor deposit bob 345")
        self.output("podman", "rm", "--force", "--time", "0", container)
        container = self.up("node")
        self.assertIn("20,345.00", self.tally_in(container, "statement bob"))

        self.tally_in(container, "backup")
        self.assertTrue(list((self.folder / "backups").glob("tallystick-*")))
        self.output("podman", "rm", "--force", "--volumes", container)
        self.output("podman", "volume", "rm", "tallystick-account")
        self.compose("run --rm -T node tally restore --from /backups --data data")
        self.assertIn("20,345.00", self.compose("run --rm -T node tally statement bob"))

    def test_an_empty_volume_does_not_become_a_new_account(self):
        finished = self.attempt("podman", "run", "--rm", "tallystick")
        self.assertNotEqual(finished.returncode, 0)
        self.assertIn("tally init", finished.stderr)

    def test_the_health_check_fails_while_the_account_has_a_problem(self):
        self.compose("run --rm -T node tally init --yes")
        container = self.up("node")
        self.tally_in(container, "halt")
        self.eventually(lambda: not self.is_healthy(container))

    def test_an_ordinary_user_runs_the_bundled_adapters_without_a_download(self):
        self.assertEqual(self.output("podman", "run", "--rm", "tallystick", "id", "-u").strip(), "1000")
        for broker, product, keys in ("alpaca", "SPY", "keyId: a\nsecret: b\n"), ("bybit", "BTC/USDT", "apiKey: a\nsecret: b\n"):
            with self.subTest(broker):
                os.chown(self.write("backups/keys.yaml", keys), 1000, 1000)
                (self.folder / "backups/keys.yaml").chmod(0o600)
                finished = self.attempt("podman", "run", "--rm", "--network", "none", "-v", f"{self.folder}/backups:/backups",
                                        "tallystick", "tally", "init", "--yes", "--broker", broker, "--product", product,
                                        "--keys", "/backups/keys.yaml")
                self.assertNotRegex(finished.stderr, "Installing|Updating|npm")
                self.assertRegex(finished.stderr, "cannot read the account at .*(EAI_AGAIN|fetch failed)")  # it ran

    def test_three_containers_form_a_cluster_and_survive_the_loss_of_the_first(self):
        """As on three laptops, each node is known only by a port that its host publishes."""
        host = self.output("podman", "network", "inspect", "podman", "--format", "{{(index .Subnets 0).Gateway}}").strip()
        ports = {"a": 7501, "b": 7502, "c": 7503}

        def run(name, *arguments):
            return self.output("podman", "run", "--hostname", "tallystick", "-v", f"{name}:/account", "-p", f"{ports[name]}:7471",
                               *arguments)

        def status(name):
            finished = self.attempt("podman", "exec", name, "tally", "cluster", "status", "--json")
            return json.loads(finished.stdout)["groups"] if finished.returncode == 0 else []

        run("a", "--rm", "tallystick", "tally", "init", "--yes")
        run("a", "-d", "--name", "a", "tallystick")
        self.eventually(lambda: self.is_healthy("a"))
        self.tally_in("a", "investor deposit bob 20000")
        for name, options in ("b", f"--name a --listen 0.0.0.0:7471 --announce {host}:{ports['a']}"), ("c", ""):
            token = re.search(r"cluster join (\S+)", self.tally_in("a", f"cluster invite {options}"))[1]
            run(name, "--rm", "tallystick", "tally", "cluster", "join", token, "--name", name, "--listen", "0.0.0.0:7471",
                "--announce", f"{host}:{ports[name]}")
            run(name, "-d", "--name", name, "tallystick")
        for name in ports:
            self.eventually(lambda: (groups := status(name)) and all(
                [member["duty"] != "learner" for member in group["members"]] == [True] * 3 for group in groups))

        self.output("podman", "rm", "--force", "--time", "0", "a")
        self.eventually(lambda: self.attempt("podman", "exec", "b", "tally", "investor", "deposit", "bob", "345", "--key", "once")
                        .returncode == 0)
        self.eventually(lambda: "20,345.00" in self.attempt("podman", "exec", "c", "tally", "statement", "bob").stdout)

    def test_the_build_context_holds_no_account_and_no_key(self):
        secrets = ["data/broker.key", "year/journal/CURRENT", "backups/copy", "keys.yaml", ".env", ".git/config",
                   "cfg/brokers/paper-keys.yaml", "cfg/data/journal/CURRENT", "adapters/ccxt/.env", "app/node.pem"]
        for name in *secrets, "cfg/default.yaml":
            (self.folder / "context" / name).parent.mkdir(parents=True, exist_ok=True)
            self.write(f"context/{name}", "")
        shutil.copy(ROOT / ".dockerignore", self.folder / "context")
        self.write("context/Dockerfile", "FROM scratch\nCOPY . /\n")
        self.output("podman", "build", "--isolation", "chroot", "--output", "type=local,dest=copied", "context")
        copied = self.folder / "copied"
        self.assertEqual([str(file.relative_to(copied)) for file in copied.rglob("*") if file.is_file()], ["cfg/default.yaml"])


if __name__ == "__main__":
    main()
