"""Users on several nodes: replication, a lost quorum, the migration of people.json, backups and the audit log."""

import hashlib
import http.client
import json
import time

from support import ROOT, ProgramTest, free_port, main

PASSWORD = "correct horse battery staple"
PROFILE = (ROOT / "cfg/default.yaml").read_text()


def sha256(text):
    return hashlib.sha256(text.encode()).hexdigest()


def legacy_user(name, role, password, since, token, of=""):
    """A user as release 840a019 stored them, with one token and one session."""
    since, now = since * 10**9, int(time.time()) * 10**9
    salt = b"0123456789abcdef"
    key = hashlib.scrypt(password.encode(), salt=salt, n=16, r=1, p=1, dklen=32)
    return {"name": name, "role": role, "of": of, "since": since,
            "password": {"salt": salt.hex(), "hash": key.hex(), "cost": {"log2_n": 4, "r": 1, "p": 1}},
            "tokens": [{"hash": sha256(token), "what": "old", "role": role, "of": of, "made": since, "expires": now + 10**15}],
            "sessions": [{"hash": sha256(sha256(token)), "made": now, "used": now}]}


class Consoles(ProgramTest):
    def setUp(self):
        super().setUp()
        self.write("password", PASSWORD)
        self.ports, self.nodes = {}, {}

    def create_cluster(self):
        venue, *addresses = (f"127.0.0.1:{free_port()}" for _ in range(4))
        self.write("profile.yaml", PROFILE.replace("  seed: 1\n", f"  seed: 1\n  address: {venue}\n", 1))
        for name, address in zip("abc", addresses):
            how = ("init", "--profile", "profile.yaml") if name == "a" else ("join", "--via", addresses[0])
            self.tally("cluster", *how, "--data", name, "--name", name, "--listen", address)

    def run_nodes(self, names):
        for name in names:
            self.nodes[name] = self.start_node(name)

    def serve(self, data):
        self.ports[data] = free_port()
        self.start("tally", "console", "--data", data, "--listen", f"127.0.0.1:{self.ports[data]}")
        self.eventually(lambda: self.status(data, "none") == 401)

    def request(self, node, method, path, secret=None, body=None):
        """Returns the status, the JSON body and the session cookie. `secret` is a token or a cookie."""
        headers = {"Origin": f"http://127.0.0.1:{self.ports[node]}"}
        if secret:
            headers.update({"Cookie": secret} if "=" in secret else {"Authorization": "Bearer " + secret})
        connection = http.client.HTTPConnection("127.0.0.1", self.ports[node], timeout=60)
        try:
            connection.request(method, "/v1" + path, body and json.dumps(body), headers)
            response = connection.getresponse()
            return response.status, json.load(response), response.headers.get("Set-Cookie", "").split(";")[0]
        except OSError:
            return 0, None, None
        finally:
            connection.close()

    def status(self, node, secret):
        return self.request(node, "GET", "/me", secret)[0]

    def log_in(self, node, name, password=PASSWORD):
        return self.request(node, "POST", "/login", body={"name": name, "password": password})[2]

    def add(self, data, name, role="operator"):
        self.tally("user", "add", name, "--role", role, "--password-file", "password", "--data", data)
        return self.tally("user", "token", name, "--description", "test", "--data", data).strip()

    def roles(self, data):
        return {user["name"]: user["role"] for user in json.loads(self.tally("user", "list", "--json", "--data", data))["people"]}

    def audit(self, data, *options):
        return json.loads(self.tally("user", "audit", *options, "--json", "--data", data))["rows"]

    def write_people(self, data, *users):
        book = json.dumps({"people": list(users), "untold_first": 0, "untold": []}, separators=(",", ":"))
        (self.folder / data / "console").mkdir(parents=True)
        return self.write(f"{data}/console/people.json", f'{{"format":1,"sha256":"{sha256(book)}","book":{book}}}\n')


class Users(Consoles):
    def test_users_survive_a_failover_and_a_lost_quorum(self):
        self.create_cluster()
        ada = self.add("a", "ada")
        self.run_nodes("abc")
        for name in "abc":
            self.serve(name)
            self.eventually(lambda: self.status(name, ada) == 200)
        bob = self.add("b", "bob", "auditor")
        session = self.log_in("a", "ada")
        self.eventually(lambda: self.status("c", session) == 200 and self.status("c", bob) == 200)

        # A node that is down misses a revocation, and the response reports that.
        self.kill(self.nodes["c"])
        status, change, _ = self.request("a", "DELETE", f"/people/bob/tokens/{sha256(bob)[:12]}", ada)
        self.assertEqual(status, 200)
        self.assertIn("c", change["pending_nodes"])
        self.eventually(lambda: self.status("b", bob) == 401)
        self.assertEqual(self.status("c", bob), 200)

        # The last node still accepts logins and changes.
        self.kill(self.nodes["a"])
        self.assertEqual(self.status("b", self.log_in("b", "ada")), 200)
        removal = self.run_tally("user", "remove", "bob", "--data", "b")
        self.assertEqual(removal.returncode, 0)
        self.assertRegex(removal.stderr, "has not reached these nodes yet: (a, c|c, a)")
        self.add("c", "cyd", "auditor")

        self.run_nodes("ac")
        self.eventually(lambda: all(self.roles(name) == {"ada": "operator", "cyd": "auditor"} for name in "abc"))
        self.assertEqual(self.status("c", bob), 401)
        self.eventually(lambda: self.audit("a") == self.audit("b") == self.audit("c"))
        self.assertEqual([row["node"] for row in self.audit("c", "--event", "login")], ["b", "a"])

        # A node whose log is lost gets it back.
        (self.folder / "b/console/users.log").unlink()
        self.eventually(lambda: self.status("b", session) == 200)

    def test_different_legacy_user_files_on_three_nodes_are_merged(self):
        self.create_cluster()
        shared = legacy_user("sam", "auditor", PASSWORD, 1_700_000_000, "tally_sam")
        self.write_people("a", legacy_user("ada", "operator", "the older password", 1_700_000_001, "tally_ada_a"),
                          legacy_user("bob", "operator", PASSWORD, 1_700_000_009, "tally_bob_a"), shared)
        self.write_people("b", legacy_user("ada", "operator", PASSWORD, 1_700_000_002, "tally_ada_b"),
                          legacy_user("bob", "investor", PASSWORD, 1_700_000_003, "tally_bob_b", of="bob"))
        self.write_people("c", legacy_user("cyd", "auditor", PASSWORD, 1_700_000_004, "tally_cyd"), shared)
        self.tally("user", "remove", "sam", "--data", "a")  # before node c has migrated its copy
        self.run_nodes("abc")
        expected = {"ada": "operator", "bob": "investor", "cyd": "auditor"}
        self.eventually(lambda: all(self.roles(name) == expected for name in "abc") and self.audit("a") == self.audit("c"))
        self.serve("c")
        tokens = {"ada_a": 200, "ada_b": 200, "bob_a": 401, "bob_b": 200, "cyd": 200, "sam": 401}
        self.assertEqual({name: self.status("c", "tally_" + name) for name in tokens}, tokens)
        cookie = self.log_in("c", "ada")
        self.assertEqual(self.status("c", cookie), 200)
        self.assertEqual(self.status("c", cookie.split("=")[0] + "=" + sha256("tally_ada_b")), 200)
        self.assertFalse(self.log_in("c", "ada", "the older password"))
        self.assertEqual([row["applied"] for row in self.audit("c", "--user", "bob", "--event", "user_added")], [False, True])
        self.assertFalse((self.folder / "a/console/people.json").exists())

    def test_a_damaged_legacy_user_file_is_not_migrated(self):
        file = self.write_people("data", legacy_user("ada", "auditor", PASSWORD, 1_700_000_000, "tally_ada"))
        file.write_text(file.read_text().replace("auditor", "operator"))
        listing = self.run_tally("user", "list", "--data", "data")
        self.assertNotEqual(listing.returncode, 0)
        self.assertIn("people.json is invalid", listing.stderr)
        self.assertTrue(file.exists())

    def test_the_audit_log_is_separate_from_the_journal_and_included_in_backups(self):
        self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        ada = self.add("data", "ada")
        self.serve("data")
        investor = {"name": "ann", "role": "investor", "of": "ann", "password": PASSWORD}
        self.eventually(lambda: self.request("data", "GET", "/accounts/demo/span", ada)[0] == 200)
        self.assertEqual(self.request("data", "POST", "/people", ada, investor)[:2], (201, {"pending_nodes": []}))
        session = self.log_in("data", "ann")
        self.assertEqual(self.request("data", "GET", "/audit", session)[0], 403)
        self.request("data", "POST", "/logout", session)
        self.log_in("data", "ann", "a wrong password")

        events, cursor = [], ""
        while cursor is not None:
            page = self.request("data", "GET", "/audit?limit=4&cursor=" + cursor, ada)[1]
            events += [row["event"] for row in page["rows"]]
            cursor = page.get("next")
        self.assertEqual(events, ["login_failed", "logout", "login", "user_added", "token_created", "user_added"])
        self.assertEqual(self.request("data", "GET", "/audit?to=2020-01-01T00:00:00Z", ada)[1]["rows"], [])
        for query in ("event=nothing", "from=yesterday", "cursor=x", "limit=1001"):
            self.assertEqual(self.request("data", "GET", "/audit?" + query, ada)[0], 400, query)
        self.assertEqual([alert for alert in self.events("system.alert") if alert["rule"].startswith("CONSOLE_")], [])

        self.tally("backup", "--to", "backup", "--data", "data")
        self.tally("restore", "--from", "backup", "--data", "restored")
        self.assertEqual(self.audit("restored"), self.audit("data"))
        self.assertEqual(self.roles("restored"), {"ada": "operator", "ann": "investor"})
        self.assertEqual((self.folder / "restored/console/users.log").stat().st_mode & 0o777, 0o600)


if __name__ == "__main__":
    main()
