"""Account-bound logins, links, second factors and approvals, through the API and the command line."""

import base64
import hmac
import json
import re
import socket
import time

from support import free_port, main
from users_test import PASSWORD, PROFILE, Consoles, legacy_user


def totp(key):
    mac = hmac.digest(base64.b32decode(key), int(time.time() // 30).to_bytes(8, "big"), "sha1")
    return f"{(int.from_bytes(mac[mac[-1] & 15:][:4], 'big') & 0x7fffffff) % 10**6:06}"


class Identity(Consoles):
    def call(self, secret, path, body=None, status=200):
        actual, response, _ = self.request("data", "GET" if body is None else "POST", path, secret, body or None)
        self.assertEqual(actual, status, f"{path}: {response}")
        return response

    def do(self, line):
        return self.tally(*line.split(), "--data", "data").strip()

    def await_account(self, account):
        self.eventually(lambda: self.request("data", "GET", f"/accounts/{account}/span", "ada-token")[0] == 200)

    def stream(self, header, path):
        """Returns the first status and the first frame of a watch, or nothing if the WebSocket is refused."""
        with socket.create_connection(("127.0.0.1", self.ports["data"]), 60) as line, line.makefile("rb") as frames:
            line.sendall(("GET /v1/stream HTTP/1.1\r\nHost: 127.0.0.1\r\nOrigin: http://127.0.0.1\r\nUpgrade: websocket\r\n"
                          f"Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {'A' * 22}==\r\n"
                          f"{header}\r\n\r\n").encode())
            if b" 101 " not in frames.readline():
                return None
            while frames.readline().strip():
                pass
            watch = json.dumps({"watch": [{"id": 1, "path": "/v1" + path}]}).encode()
            line.sendall(bytes([0x81, 0x80 | len(watch), 0, 0, 0, 0]) + watch)
            seen = {}
            while not {"status", "id"} <= seen.keys():
                kind, size = frames.read(2)
                payload = frames.read(size if size < 126 else int.from_bytes(frames.read(2), "big"))
                seen.update(json.loads(payload) if kind == 0x81 else {})
            return seen

    def write_users(self, *others):
        self.write_people("data", *(legacy_user(name, role, PASSWORD, 1, name + "-token", of)
                                    for name, role, of in (("ada", "operator", ""), *others)))

    def open_account(self):
        self.start_node("data", "--profile", self.write("profile.yaml", PROFILE))
        self.write_users()
        self.serve("data")
        self.await_account("demo")

    def open_two_accounts(self):
        profile = PROFILE.replace("  seed: 1\n", f"  seed: 1\n  address: 127.0.0.1:{free_port()}\n", 1)
        self.write("demo.yaml", profile)
        self.write("second.yaml", re.sub(r'account: "?demo"?', "account: second", profile))
        self.do(f"cluster init --profile demo.yaml --name a --listen 127.0.0.1:{free_port()}")
        self.start_node("data")
        for account, investor in (("demo", "ann"), ("second", "ann"), ("second", "bob")):
            deposit = f"investor deposit {investor} 1000 --key {investor} --account {account} --data data".split()
            self.eventually(lambda: self.run_tally(*deposit).returncode == 0)
            if account == "demo":
                self.do("cluster account add --profile second.yaml")
        self.do("subscription add bob-spy --investor bob --source tv --product SPY --capital 500 --risk 0.01 --leverage 1 "
                "--account second")

    def test_a_login_reaches_only_its_own_account(self):
        self.open_two_accounts()
        self.write_users(("ann", "investor", "ann"), ("bob", "investor", "bob"), ("tv", "provider", "tv"))
        self.serve("data")
        self.await_account("demo")
        self.await_account("second")
        self.eventually(lambda: "CONSOLE_ACCOUNT_NEEDED" in str(self.call("ada-token", "/accounts/demo/alerts")))
        self.assertEqual({row["name"]: row["account"] for row in self.call("ada-token", "/people")["rows"]},
                         {"ada": "", "ann": "", "bob": "second", "tv": "second"})
        self.assertIn("no account yet", self.call("ann-token", "/accounts/demo/investors", status=404)["detail"])
        self.call("ada-token", "/people/new/invitation", {"role": "investor", "of": "ann"}, 400)
        self.call("ada-token", "/people/ann/account", {"account": "demo"})
        restricted = json.loads(self.do("user token ada --description test --role investor --of ann --json"))
        self.do(f"user assign ada --token {restricted['id']} --account demo")

        withdrawal = {"message": "WithdrawFunds", "key": "once", "investor": "ann", "amount": "5"}
        for secret in ("ann-token", self.log_in("data", "ann"), restricted["token"]):
            self.assertEqual([row["account"] for row in self.call(secret, "/accounts")["rows"]], ["demo"])
            self.assertEqual([row["account"] for row in self.call(secret, "/status")["accounts"]], ["demo"])
            for account, status in (("demo", 200), ("second", 404)):
                self.call(secret, f"/accounts/{account}/investors/ann/statement", status=status)
                self.call(secret, "/commands", {"account": account, **withdrawal}, status)
        routes = [(method.upper(), path) for path, methods in self.call(None, "/openapi.json")["paths"].items()
                  for method in methods if path.startswith("/v1/accounts/{account}")]
        self.assertGreater(len(routes), 50)
        for method, path in routes:
            path = re.sub(r"{\w+}", "ann", path.replace("{account}", "second")).removeprefix("/v1")
            status, problem, _ = self.request("data", method, path, "ann-token")
            self.assertTrue(status == 403 or "belongs to account demo" in problem.get("detail", ""), f"{path}: {problem}")
        self.assertEqual(self.call("bob-token", "/time")["account"], "second")
        self.call("ann-token", "/people/ann/tokens", {"what": "test", "account": "second"}, 422)
        for account, status in (("demo", 404), ("second", 200)):
            self.call(None, "/hooks/" + account, {"token": "tv-token", "product": "SPY", "market_position": "flat"}, status)
            seen = self.stream("Authorization: Bearer bob-token", f"/accounts/{account}/investors")
            self.assertEqual(seen.get("problem", {}).get("status", 200), status)
            self.assertEqual([row["account"] for row in seen["status"]["accounts"]], ["second"])

    def test_a_required_second_factor_blocks_a_session_until_it_is_set_up(self):
        self.open_account()
        session = self.log_in("data", "ada")
        self.assertEqual(self.do("user second-factor --require"), "A second factor is required for account demo.")
        self.call("ada-token", "/accounts/demo/investors")
        self.call(session, "/accounts/demo/investors", status=403)
        self.call(session, "/people/ada/tokens", {"what": "test"}, 403)
        self.assertIsNone(self.stream("Cookie: " + session, "/accounts/demo/span"))
        key = self.call(session, "/second-factor/key", {})["key"]
        codes = self.call(session, "/second-factor", {"password": PASSWORD, "key": key, "code": totp(key)})["recovery_codes"]
        self.assertNotIn("problem", self.stream("Cookie: " + session, "/accounts/demo/span"))
        login = {"name": "ada", "password": PASSWORD}
        self.assertEqual(self.call(None, "/login", login, 401)["rule"], "CODE_REQUIRED")
        for status in (200, 401, 401, 401, 401, 401, 429):
            self.call(None, "/login", {**login, "code": codes[0].lower()}, status)
        self.eventually(lambda: "CONSOLE_CODE_FAILED" in str(self.call(session, "/accounts/demo/alerts")))

        url, link = self.do("user reset ada --second-factor --url https://fund.example").split("#link=")
        self.assertEqual(url, "https://fund.example/")
        self.call(None, "/link/password", {"link": link, "password": PASSWORD})
        self.assertTrue(self.call(None, "/login", login)["needs_second_factor"])

    def test_second_approval_needs_two_operators_and_also_applies_to_user_changes(self):
        self.open_account()
        ada = self.log_in("data", "ada")
        link = json.loads(self.do("user invite ben --role operator --json"))["link"]
        policy = {"message": "SetTransferPolicy", "policy": {"enabled": True, "approval_above": "100"}}
        config = self.call(ada, "/accounts/demo/config")
        edit = {"base": config["version"],
                "files": [{"name": "profile.yaml", "text": config["profile"] + "transfers: {approvalAbove: 100}\n"}]}
        for path, body in (("commands", policy), ("config", edit)):
            self.assertIn("only operator", self.call(ada, "/accounts/demo/" + path, body, 422)["detail"])
        self.call(None, "/link/password", {"link": link, "password": PASSWORD})
        self.call(ada, "/accounts/demo/commands", policy)
        self.assertEqual(self.request("data", "DELETE", "/people/ben", ada)[0], 422)

        requested = self.call(ada, "/people/cy/invitation", {"role": "operator"})
        self.assertNotIn("cy", self.roles("data"))
        ben = self.log_in("data", "ben")
        self.assertEqual([row["id"] for row in self.call(ben, "/user-requests")["rows"]], [requested["request"]])
        approval = f"/user-requests/{requested['request']}/approval"
        self.call(ada, approval, {}, 422)
        code = self.call(ben, approval, {})["code"]
        for given, status in (("", 401), (code, 200), (code, 401)):
            self.call(None, "/link/password", {"link": requested["link"], "password": PASSWORD, "code": given}, status)
        self.assertIn("invited by ada and ben", self.audit("data", "--event", "user_added")[0]["text"])


if __name__ == "__main__":
    main()
