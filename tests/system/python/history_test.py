"""Complete, paged history through the API and `tally history`, from one index."""

import json
import shutil
import urllib.error
import urllib.request

from accounts import AccountTest, date
from support import free_port, main

OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
DAYS = 7  # ann and bob trade once a day


class History(AccountTest):
    def setUp(self):
        super().setUp()
        self.open_account()
        self.play(1, SPY=100)
        for name in ("ann", "bob"):
            self.hold(name, "SPY", 1000)
        self.do("investor deposit ann 777")
        self.do("investor withdraw ann 300")
        for day in range(2, DAYS + 1):
            self.trade(day)

    def trade(self, day):
        self.play(day, SPY=100 + day)
        for name in ("ann", "bob"):
            self.signal(name, "SPY", "long" if day % 2 else "flat")

    def serve(self):
        self.write("password", "correct horse battery staple")
        self.tokens = {}
        for name, role in {"ada": "operator", "anna": "investor --of ann"}.items():
            self.do(f"user add {name} --role {role} --password-file password")
            self.tokens[name] = self.do(f"user token {name} --description test").strip()
        self.start_console()

    def start_console(self):
        self.address = f"127.0.0.1:{free_port()}"
        self.console = self.start("tally", "console", "--listen", self.address, "--data", "data")
        self.eventually(lambda: self.request("ada", "fills")[0] == 200)

    def request(self, user, path):
        request = urllib.request.Request(f"http://{self.address}/v1/accounts/demo/{path}",
                                         headers={"Authorization": "Bearer " + self.tokens[user]})
        try:
            with OPENER.open(request) as response:
                return response.status, json.load(response)
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()
        except OSError:
            return 0, ""

    def get(self, user, path):
        status, body = self.request(user, path)
        self.assertEqual(status, 200, f"{path}: {body}")
        return body

    def rows(self, user, path):
        return self.get(user, path)["rows"]

    def pages(self, user, path, limit):
        rows, cursor = [], ""
        while True:
            page = self.get(user, f"{path}&limit={limit}&cursor={cursor}")
            self.assertLessEqual(len(page["rows"]), limit, path)
            rows += page["rows"]
            if not (cursor := page.get("next")):
                return rows

    def test_every_history_list_supports_paging_filters_and_point_in_time_queries(self):
        self.serve()
        own = ["fills", "intents", "payments", "investors/ann/timeline", "actors/subscription/ann/history"]
        lists = [("anna", path) for path in own]
        lists += [("ada", path) for path in own + ["orders", "signals", "entries", "actors/broker_session/demo/history"]]
        then = self.get("ada", "span")["offset"]
        before = {(user, path): self.rows(user, f"{path}?limit=1000&at={then}") for user, path in lists}
        self.trade(DAYS + 1)
        self.assertEqual(len(self.rows("anna", "fills")), DAYS + 1)
        start, end = date(4) + "T00:00:00Z", date(6) + "T00:00:00Z"
        for (user, path), rows in before.items():
            with self.subTest(user=user, path=path):
                self.assertGreater(len(rows), 3)
                self.assertEqual(self.pages(user, f"{path}?at={then}", 3), rows)
                self.assertEqual(self.rows(user, f"{path}?limit=1000&cursor={rows[1]['cursor']}"), rows[2:])
                in_range = [row for row in rows if start <= row.get("at", row.get("commanded_at")) < end]
                self.assertTrue(in_range or path == "payments")
                self.assertEqual(self.pages(user, f"{path}?from={start}&to={end}", 5), in_range)
                for invalid in ("cursor=x", "from=yesterday", f"from={end}&to={start}", "limit=1001"):
                    self.assertEqual(self.request(user, f"{path}?{invalid}")[0], 400, invalid)

        payments = [(row["kind"], row["amount"]) for row in self.rows("anna", "payments?external=true")]
        self.assertEqual(payments, [("withdrawal", "-300"), ("deposit", "777"), ("deposit", "100000")])
        timeline = before["anna", "investors/ann/timeline"]
        self.assertEqual({row["entity"] for row in timeline}, {"investor/ann", "subscription/ann"})
        self.assertEqual([row["body"] for row in timeline if row["message"] == "Fill"], before["anna", "fills"])
        for path in own:
            self.assertNotIn("bob", json.dumps(before["anna", path]))
        self.assertEqual(self.rows("anna", "fills?subscription=bob"), [])
        for path in ("payments?investor=bob", "investors/bob/timeline", "actors/subscription/bob/history", "intents/bob/1"):
            self.assertEqual([self.request(user, path)[0] for user in ("anna", "ada")], [404, 200], path)

    def test_the_cli_and_the_console_share_an_index_that_is_rebuilt_if_lost(self):
        fills = self.read("history fills --investor ann")
        self.assertEqual([row["price"] for row in fills], [str(100 + day) for day in range(DAYS, 1, -1)] + ["100"])
        self.assertEqual(self.read(f"history fills --investor ann --limit 2 --cursor {fills[0]['cursor']}"), fills[1:3])
        self.assertEqual(self.read(f"history fills --investor ann --from {date(3)} --to {date(5)}"), fills[-3:-1])
        first = self.run_tally("history", "fills", "--investor", "ann", "--limit", 2, "--data", "data")
        self.assertIn(f"--cursor {fills[1]['cursor']}", first.stderr)
        orders = [{key: value for key, value in row.items() if key != "cursor"} for row in self.read("history orders")]
        self.assertEqual(orders[::-1], self.read("order list"))
        self.assertEqual([row["intents"] for row in self.read("history signals --source bob")], [1] * DAYS)
        self.assertIn("777.00", self.do("history payments --investor ann --external"))
        self.assertEqual(self.do("history intents --subscription bob").count(" done"), DAYS)
        self.fails("history fills --from yesterday", 2, "is not a UTC time")
        self.fails("history fills --cursor x", 2, "cursor is not valid")
        self.fails("history fills --limit 0", 2, "--limit must be")

        self.serve()
        served = self.rows("anna", "fills")
        self.assertEqual([row["cursor"] for row in served], [row["cursor"] for row in fills])
        index = self.folder / "data/journal/cache/history"
        shutil.rmtree(index)
        self.trade(DAYS + 1)
        self.assertEqual(self.rows("anna", "fills")[1:], served)
        self.kill(self.console)
        self.kill(self.node)
        self.assertEqual(self.read("history fills --investor ann")[1:], fills)
        (index / "account-demo/index.sqlite").write_bytes(b"damaged" * 9000)
        self.node = self.start_node("data")
        self.start_console()
        self.assertEqual(self.rows("anna", "fills")[1:], served)


if __name__ == "__main__":
    main()
