"""The OpenAPI document: a client from a public generator works, and every list that it describes can be paged."""

import json
import re
import shutil
import subprocess
import urllib.parse
import urllib.request

from support import ROOT, ProgramTest, free_port, main

OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class GeneratedClient(ProgramTest):
    def setUp(self):
        super().setUp()
        self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        self.write("password", "correct horse battery staple")
        self.settled("user", "add", "ada", "--role", "operator", "--password-file", "password")
        self.token = self.settled("user", "token", "ada", "--description", "test").strip()
        self.show_bar(0)
        address = f"127.0.0.1:{free_port()}"
        self.base = "http://" + address
        self.start("tally", "console", "--listen", address, "--data", "data")
        self.eventually(self.has_loaded)
        self.document = self.get("/v1/openapi.json")

    def show_bar(self, minute):
        self.write("bar.csv", f"ts_utc,open,high,low,close,volume\n2026-03-02T15:0{minute}:00Z,100,100,100,100,1000000\n")
        self.settled("play", "--bars", "SPY=bar.csv")

    def get(self, path, **query):
        request = urllib.request.Request(f"{self.base}{path}?{urllib.parse.urlencode(query)}",
                                         headers={"Authorization": "Bearer " + self.token})
        with OPENER.open(request, timeout=60) as response:
            return json.load(response)

    def has_loaded(self):
        try:
            return self.get("/v1/accounts/demo/span")
        except OSError:
            return None

    def test_a_generated_client_compiles_and_trades(self):
        if not shutil.which("npm"):
            self.skipTest("npm is not installed")
        project = shutil.copytree(ROOT / "tests/system/api_client", self.folder / "client")
        if subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--silent"], cwd=project).returncode:
            self.skipTest("npm cannot get oazapfts")

        def run(*command):
            finished = subprocess.run(command, cwd=project, capture_output=True, text=True, timeout=600)
            self.assertEqual(finished.returncode, 0, finished.stdout + finished.stderr)
            return finished.stdout

        (project / "openapi.json").write_text(json.dumps(self.document))
        run("node_modules/.bin/oazapfts", "--optimistic", "openapi.json", "client.ts")
        run("node_modules/.bin/tsc", "--strict", "--skipLibCheck", "--target", "es2022", "--module", "esnext",
            "--moduleResolution", "bundler", "use_client.ts")
        self.assertEqual(json.loads(run("node", "use_client.js", self.base, self.token)),
                         {"repeated": True, "signal": "first", "token": "generated", "pages": [["ann", "bob"], ["cyd"]]})

    def test_operations_have_unique_ids_and_every_list_is_paged(self):
        operations = {(verb, path): one for path, verbs in self.document["paths"].items() for verb, one in verbs.items()}
        self.assertEqual(len({one["operationId"] for one in operations.values()}), len(operations))
        references = set(re.findall(r'"#/components/schemas/([^"]+)"', json.dumps(self.document)))
        self.assertLessEqual(references, set(self.document["components"]["schemas"]))

        self.settled("user", "add", "aud", "--role", "auditor", "--no-password")
        for name in ("ann", "bob", "cyd"):
            self.settled("investor", "deposit", name, 10000)
            self.settled("subscription", "add", name + "-spy", "--investor", name, "--source", "trend", "--product", "SPY",
                         "--capital", 10000, "--risk", "0.01", "--leverage", 1)
        for minute, direction in enumerate(("long", "flat", "long"), 1):
            self.settled("signal", "send", "--source", "trend", "--product", "SPY", "--direction", direction, "--stop", "0.02")
            self.show_bar(minute)
        self.eventually(lambda: len(self.get("/v1/accounts/demo/fills")["rows"]) == 9)

        values = {"account": "demo", "investor": "ann", "kind": "subscription", "key": "ann-spy", "source": "trend"}
        paged = set()
        for (_, template), operation in operations.items():
            if not operation["operationId"].startswith("list"):
                continue
            with self.subTest(template):
                self.assertLessEqual({"limit", "cursor"}, {parameter["name"] for parameter in operation["parameters"]})
                if operation["operationId"] in ("listStrategies", "listModels"):
                    continue  # not found on a node that runs no strategies
                path = template.format(**values)

                def same_rows_in_pages():  # retried, because live lists may change between the requests
                    complete = self.get(path, limit=1000)["rows"]
                    size = max(1, len(complete) // 3)
                    pages = [self.get(path, limit=size)]
                    while "next" in pages[-1] and len(pages) <= len(complete):
                        pages.append(self.get(path, limit=size, cursor=pages[-1]["next"]))
                    self.assertTrue(all(len(page["rows"]) <= size for page in pages))
                    return [row for page in pages for row in page["rows"]] == complete and len(pages)

                if self.eventually(same_rows_in_pages) > 1:
                    paged.add(operation["operationId"])
        self.assertLessEqual({"listInvestors", "listSubscriptions", "listFills", "listActors", "listUsers", "listAuditEvents"},
                             paged)


if __name__ == "__main__":
    main()
