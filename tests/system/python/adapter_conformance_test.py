"""`tally broker conformance`: it passes the example adapter, and fails adapters with typical defects.

TALLY_BROKER_KILLS sets the number of random kills.
"""

import json
import os
import shutil

import jsonschema

from support import ROOT, ProgramTest, main

SCHEMA = json.loads((ROOT / "docs/reference/adapter-protocol.schema.json").read_text())


class Conformance(ProgramTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "examples/adapter", self.folder, dirs_exist_ok=True)
        shutil.copy(self.folder / "adapter.py", self.folder / "tested.py")  # the mock imports the original
        self.edit("broker.yaml", "adapter.py]", "tested.py]\n  keyFile: absent.yaml\n  orderWindowMs: 2000")

    def edit(self, name, old, new):
        text = (self.folder / name).read_text()
        self.assertIn(old, text)
        self.write(name, text.replace(old, new))

    def conformance(self, *arguments):
        finished = self.run_tally("broker", "conformance", "--config", "broker.yaml", "--mock", "python3 mock_broker.py",
                                  "--json", *arguments)
        return finished, {row["scenario"]: row for row in json.loads(finished.stdout or "[]")}

    def assert_fails(self, scenario, text):
        finished, rows = self.conformance("--only", scenario)
        self.assertEqual(finished.returncode, 6, finished.stdout + finished.stderr)
        self.assertIn(text, rows[scenario]["text"])

    def test_the_example_passes_every_scenario(self):
        finished, rows = self.conformance("--kills", os.environ.get("TALLY_BROKER_KILLS", "5"))
        undeclared = [name for name in rows if name.startswith(("adjusted-bars", "stop-"))]
        self.assertEqual([rows.pop(name)["result"] for name in undeclared], ["skipped"] * 6)
        self.assertEqual([row["result"] for row in rows.values()], ["passed"] * 18, finished.stdout + finished.stderr)
        self.assertEqual(finished.returncode, 0)

    def test_every_line_follows_the_published_schema(self):
        self.edit("tested.py", "        try:\n            method = getattr",
                  "        log = open('requests.jsonl', 'a', buffering=1)\n"
                  "        def write(response):\n"
                  "            log.write(json.dumps([request, response]) + '\\n')\n"
                  "            globals()['write'](response)\n"
                  "        try:\n            method = getattr")
        for scenario in "check", "change", "rate-limit", "clock", "quote":
            self.assertEqual(self.conformance("--only", scenario)[0].returncode, 0)
        validator = jsonschema.Draft202012Validator(SCHEMA)
        methods = set()
        for line in (self.folder / "requests.jsonl").read_text().splitlines():
            request, response = json.loads(line)
            validator.validate(request)
            validator.validate(response)
            if "result" in response:
                name = request["method"].title().replace("_", "") + "Result"
                validator.evolve(schema=SCHEMA["$defs"][name]).validate(response["result"])
            methods.add(request["method"])
        published = {request["properties"]["method"]["const"] for request in SCHEMA["$defs"]["Request"]["oneOf"]}
        self.assertEqual(published - methods, {"history"})
        self.assertFalse(validator.is_valid({"id": "1", "method": "fills", "params": {"since": 1767623400}}))

    def test_an_adapter_that_repeats_an_order_fails(self):
        self.edit("tested.py", 'raise ProtocolError("unknown", f"no response from the broker: {error}")',
                  "return self.request(verb, path, **fields)")
        self.assert_fails("lost-response", "sent twice")

    def test_an_adapter_that_reports_a_lost_response_as_a_rejection_fails(self):
        self.edit("tested.py", 'ProtocolError("unknown", f"no response', 'ProtocolError("rejected", f"no response')
        self.assert_fails("lost-response", "Respond `unknown`")

    def test_an_adapter_that_omits_the_filled_quantity_of_a_cancelled_order_fails(self):
        self.edit("tested.py", '"filled_quantity": row["filled"]', '"filled_quantity": "0"')
        self.assert_fails("late-fill", "before its last fill")

    def test_an_adapter_that_drops_fees_fails(self):
        self.edit("tested.py", '"amount": row["commission"]', '"amount": "0"')
        self.assert_fails("partial-fills", "fees of 0 ")

    def test_an_adapter_that_prints_to_standard_output_fails(self):
        self.edit("tested.py", '        self.request("DELETE"', '        write("cancelling")\n        self.request("DELETE"')
        self.assert_fails("duplicates", "not a JSON object")

    def test_an_adapter_that_lacks_a_capability_it_declared_fails(self):
        self.edit("tested.py", ', expires=params["deadline"]', "")
        self.assert_fails("late-order", "after its deadline")
        self.edit("tested.py", '"late_orders": "deadline"', '"late_orders": "unique_id"')
        self.assert_fails("late-order", "client id of a filled order")
        self.edit("mock_broker.py", 'fault == "reject"', 'fault == "repeated_id"')
        self.assert_fails("late-order", "Respond `unknown`")
        self.edit("tested.py", '{"time": self.request("GET", "/account")["time"]}',
                  '{"time": datetime.now(timezone.utc).strftime("%FT%TZ")}')
        self.assert_fails("clock", "while the broker was down")
        self.edit("tested.py", '"price": trade["price"]', '"price": trade["size"]')
        self.assert_fails("quote", "the mock trades at 100")
        self.edit("mock_broker.py", "CENT, ROUND_HALF_UP", 'CENT, "ROUND_DOWN"')
        self.assert_fails("rounding", "`cash_rounding` is 0.01")
        self.edit("mock_broker.py", "TRADES_PER_PAGE = 100", "TRADES_PER_PAGE = 3")
        self.edit("tested.py", 'params.get("paged") or not cursor', "True")
        self.assert_fails("paging", "without `paged`, the adapter lists 3 fills")

    def test_an_adapter_that_ignores_a_request_for_adjusted_bars_fails(self):
        self.edit("tested.py", '"quotes": True', '"adjusted_history": True')
        self.edit("tested.py", '"bars": page["bars"]',
                  '"bars": [{"time": (datetime.now() - timedelta(6)).strftime("%FT00:00:00Z"), '
                  '**dict.fromkeys(["open", "high", "low", "close", "volume"], "100")}]')
        self.edit("mock_broker.py", "def on_release", "def on_split_prices(self, symbol): return {}\n    def on_release")
        self.assert_fails("adjusted-bars", "a close of 100 is adjusted to 100")

    def test_an_order_id_is_shortened_for_a_broker_that_limits_its_length(self):
        self.edit("tested.py", '"client_id_max_length": "32"', '"client_id_max_length": "16"')
        self.edit("mock_broker.py", 'if fault == "reject":', 'if fault == "reject" or len(order["tag"]) > 16:')
        for scenario in "restart", "change":
            finished, _ = self.conformance("--only", scenario)
            self.assertEqual(finished.returncode, 0, finished.stdout)

    def test_a_mock_that_does_not_start_is_an_error(self):
        self.write("mock_broker.py", "import sys; sys.exit('no such exchange')")
        finished, rows = self.conformance()
        self.assertEqual((finished.returncode, rows), (1, {}))
        self.assertIn("no such exchange", finished.stderr)


if __name__ == "__main__":
    main()
