"""The API's allow-list, the names and sizes of uploads, and the audit of refusals."""

import base64
import gzip
import io
import json
import struct
import zipfile

from config_test import CODE, PROGRAM
from strategy_loop_test import PROFILE, SLOWER, TREND, Console, new, prices
from support import ProgramTest, main

FORBIDDEN = "COMMAND_LINE_ONLY"
HOLIDAYS = "date\n2024-01-01\n"
MIB = 1 << 20


def profile(price_file=None, strategy=None):
    text = PROFILE.replace("tick: 0.01\n", f"tick: 0.01\n    prices: {json.dumps(price_file)}\n") if price_file else PROFILE
    return text + (f"strategies: [{{file: {strategy}, bind: {{main: SPY}}}}]\n" if strategy else "")


def zstd_of_blanks(size):
    """A zstd frame of run-length blocks that expands to `size` blanks."""
    def block(last):
        return (128 << 13 | 2 | last).to_bytes(3, "little") + b" "
    return b"\x28\xb5\x2f\xfd\x00\x38" + block(0) * (size // (128 << 10) - 1) + block(1)


def zip_of_blanks(size):
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED) as archive, archive.open("a.csv", "w") as file:
        for _ in range(size // MIB):
            file.write(b" " * MIB)
    return packed.getvalue()


def ascii_zip_of_newlines():
    """The beginning of a zip with over ten million lines. It is valid text, so it fits into a JSON string."""
    empty_block, block, newline, repeat_99 = "0100000000", "010", "00111010", "0010111000000000"
    bits = empty_block * 2 + block + newline + repeat_99 * 104_000
    stream = bytes(int(bits[i:i + 8][::-1], 2) for i in range(0, len(bits), 8))
    directory = struct.pack("<4s6xH8xI22x", b"PK\1\2", 8, 1)
    header, end = struct.pack("<4s24xH", b"PK\3\4", len(directory)), struct.pack("<4s8xII2x", b"PK\5\6", len(directory), 30)
    return (header + directory + stream + end).decode("ascii")


class Guard(Console, ProgramTest):
    def setUp(self):
        super().setUp()
        self.start_node("data", "--profile", self.write("first.yaml", PROFILE))
        self.serve("data", "--data-files", self.folder / "data")
        self.program = TREND.split("rules")[0] + f"program: {{run: [touch, {self.folder}/started], files: [], lookback: 2}}\n"

    def tearDown(self):
        self.assertFalse((self.folder / "started").exists())

    def edit(self, text, files=None):
        files = {"profile.yaml": text, **(files or {})}
        return {"base": self.call("config")["version"], "files": [{"name": name, "text": files[name]} for name in files]}

    def apply_locally(self, text):
        return self.tally("config", "apply", self.write("next.yaml", text), "--data", "data")

    def stored(self, name):
        return base64.b64decode(self.call("config/file?name=" + name)["base64"]).decode()

    def audit(self):
        return self.call("/audit?event=change_rejected&limit=500")["rows"]

    def audited(self, cause, path, **body):
        before = len(self.audit())
        self.refuses(cause, path, **body)
        rows = self.audit()
        self.assertEqual(len(rows), before + 1)
        self.assertEqual((rows[0]["by"], rows[0]["address"], rows[0]["applied"]), ("ada", "127.0.0.1", True))
        self.assertIn(cause, rows[0]["text"])

    def run_backtest(self, bars):
        config = (f"{{backtest: b, timeframe: 1d, bars: [{{product: SPY, file: {bars}}}], "
                  "strategies: [{file: s.yaml, bind: {main: SPY}}]}")
        run = self.response("/runs", {"kind": "backtest", "config": config})[1]["id"]
        return run, self.eventually(lambda: self.call("/runs/" + run)["run"].get("outcome"))

    def test_an_uploaded_strategy_that_runs_a_program_is_refused_however_it_is_referenced(self):
        listed = profile(strategy="x.yaml")
        for text, strategy in ((profile("x.yaml", "x.yaml"), self.program),
                               (profile("./a/../x.yaml", "x.yaml"), self.program),
                               (listed.replace("SPY}}", "SPY}, history: {main: x.yaml}}"), self.program),
                               (listed, self.program + "calendar: {holidays: x.yaml}\n"),
                               (listed, self.program.replace("program:", '"progr\\x61m":')),
                               (listed, self.program.replace("program:", "description: &key program\n*key :"))):
            for dry_run in (True, False):
                self.audited("a program", "config", dry_run=dry_run, **self.edit(text, {"x.yaml": strategy}))
        self.refuses("twice", "config", **self.edit(listed, {"x.yaml": self.program + "strategy: again\n"}))
        self.refuses("lists x.yaml twice", "config", **self.edit(listed.replace("}}]", "}}, {file: x.yaml, bind: {}}]")))
        self.audited("two roles", "config", **self.edit(profile("x.yaml", "x.yaml"), {"x.yaml": TREND}))
        self.call("config", **self.edit(profile("x.yaml"), {"x.yaml": self.program}))
        self.audited("a program", "config", **self.edit(listed))

    def test_the_api_can_change_only_allow_listed_configuration_keys(self):
        feed = "{feed: f, tape: t, begin: now, latenessMs: 0, products: [{product: SPY, seenAs: S, bars: 1m, from: venue}]}"
        for text in (PROFILE + "service: {console: true}", PROFILE + "console: {names: [other]}", PROFILE + f"feeds: [{feed}]",
                     PROFILE.replace("takerFee: 0.001", "unencrypted: true"),
                     PROFILE.replace("storage: {", "storage: {dataDirectory: other, "),
                     profile(strategy="x.yaml").replace("main: SPY", "main: {underlying: SPY, right: call, rank: atm, tick: 1, "
                                                        "multiplier: 1, chain: a.csv, underlyingBars: b.csv}")):
            self.audited("cannot change", "config", dry_run=True, **self.edit(text))
        before = self.audit()
        for text in (PROFILE.replace("takerFee: 0.001", ""), PROFILE.replace("takerFee: 0.001", "seed: 7, allowShort: false"),
                     PROFILE.replace("storage: {", "storage: {snapshotEvery: 9, "), PROFILE + "monitoring: {topSymbols: 3}",
                     PROFILE + "netting: {windowMs: &ms 5, midWaitMs: *ms}"):
            self.assertEqual(self.call("config", dry_run=True, **self.edit(text))["outcome"], "valid")
        self.refuses("Did you mean 'rules'", "config",
                     **self.edit(profile(strategy="x.yaml"), {"x.yaml": TREND.replace("rules", "rule")}))
        self.assertEqual(self.audit(), before)

    def test_the_name_of_an_upload_cannot_refer_to_a_local_file(self):
        private = self.write("private.csv", HOLIDAYS)
        self.write("data/keys.json", "{}")
        (self.folder / "prices").mkdir()
        (self.folder / "prices/link.csv").symlink_to(private)
        (self.folder / "data/out").symlink_to(self.folder)
        for name, cause in ((str(private), "absolute"), ("../private.csv", "'..'"), ("private.csv", "local file"),
                            ("keys.json", "local file"), ("prices/link.csv", "local file"), ("out/later.csv", "symbolic link"),
                            ("cluster.json", "reserved"), ("console/people.json", "reserved"), ("broker.key", "does not end"),
                            ("broker.key\0.csv", "control character"), ("a" * 300 + ".csv", "too long"),
                            ("profile.yaml/a.csv", "another file")):
            with self.subTest(name):
                self.audited(cause, "config", **self.edit(profile(name), {name: prices()}))
        for path in (private, "../private.csv", "a/../h.csv"):
            files = {"x.yaml": TREND + f"calendar: {{holidays: {path}}}\n"}
            self.audited(FORBIDDEN, "config", **self.edit(profile(strategy="x.yaml"), files))
        files = {"my rules/x.yaml": TREND + "calendar: {holidays: ../h.csv}\n", "h.csv": HOLIDAYS}
        self.call("config", **self.edit(profile(strategy="my rules/x.yaml"), files))

    def test_the_node_tracks_a_local_copy_of_an_upload_but_ignores_other_files_of_that_name(self):
        def stored_after_writing(text):
            self.write("prices/SPY.csv", text)
            self.tally("strategy", "reload", "--data", "data")
            return self.stored("prices/SPY.csv")
        (self.folder / "prices").mkdir()
        self.write("prices/SPY.csv", "private 1\n")
        self.upload("SPY", prices())
        self.change("deployments", draft=new())
        self.tally("strategy", "reload", "--data", "data")
        self.assertEqual(stored_after_writing("private 2\n"), prices())
        stored_after_writing(prices())
        self.assertEqual(stored_after_writing(prices(91)), prices(91))

    def test_sparse_json_records_do_not_become_gigabytes_of_cells(self):
        content = json.dumps([{f"k{i}": 1 for i in range(999)}, *[{}] * 20_000]).encode()
        self.refuses("too few keys", "products/SPY/prices", base="1", base64=base64.b64encode(content).decode())

    def test_config_apply_ignores_a_local_file_that_is_older_than_the_upload(self):
        (self.folder / "next/prices").mkdir(parents=True)
        self.write("next/prices/SPY.csv", "private\n")
        self.upload("SPY", prices())
        self.write("next/profile.yaml", profile("prices/SPY.csv"))
        self.assertIn("older than the upload", self.tally("config", "apply", "next/profile.yaml", "--data", "data"))
        self.assertEqual(self.stored("prices/SPY.csv"), prices())

    def test_a_strategy_configured_on_the_node_can_be_edited_backtested_and_restored(self):
        calendar = f"calendar: {{holidays: {self.write('holidays.csv', HOLIDAYS)}}}\n"
        file = str(self.write("own.yaml", TREND + calendar))
        self.apply_locally(profile(strategy=file))
        self.upload("SPY", prices())
        self.assertGreater(self.backtest({"text": SLOWER + calendar, "replaces": "trend"})["happened"]["fills"], 0)
        self.apply_locally(profile(str(self.folder / "holidays.csv"), file))
        climbing = TREND + f"calendar: {{holidays: {'../' * 30}{self.folder}/holidays.csv}}\n"
        self.audited("calendar.holidays", "config", **self.edit(self.call("config")["profile"], {file: climbing}))
        edited = self.change("deployments", draft={"text": SLOWER, "replaces": "trend"})["version"]
        self.change("deployments", remove="trend")
        self.change("config", rollback=edited)
        self.assertEqual(self.stored(file), SLOWER)
        self.audited("calendar.holidays", "config", base=self.call("config")["version"], rollback="2")

    def test_the_strategy_editor_and_backtests_apply_the_same_allow_list(self):
        self.audited("a program", "drafts/backtest", draft=new(self.program))
        self.audited("a program", "deployments", base="1", draft=new(self.program))
        for _ in range(2):
            self.assertIn(FORBIDDEN, self.call("drafts/check", text=self.program)["errors"][0]["message"])
        self.assertEqual(len(self.audit()), 3)
        private = self.write("private.csv", HOLIDAYS)
        for name in ("spy.csv", "broker.key"):
            self.write("data/" + name, prices())
        for bars, strategy in (("spy.csv", self.program), ("spy.csv", TREND + f"calendar: {{holidays: {private}}}\n"),
                               (private, TREND), ("broker.key", TREND), ("console/users.log", TREND),
                               (next(self.folder.glob("data/config/**/profile.yaml")), TREND)):
            self.write("data/s.yaml", strategy)
            run, outcome = self.run_backtest(bars)
            self.assertIn(FORBIDDEN, outcome)
            self.assertIn(f"Run {run} by ada was refused", self.audit()[0]["text"])
        self.assertIn("null character", self.run_backtest('"broker.key\\0.csv"')[1])
        offered = {file["name"].split("/")[0] for file in self.call("/runs/choices")["data_files"]}
        self.assertEqual(offered & {"spy.csv", "broker.key", "console", "config", "journal"}, {"spy.csv"})

    def test_a_local_copy_does_not_block_an_upload_or_its_rollback(self):
        self.write("x.yaml", TREND)
        version = self.call("config", **self.edit(profile(strategy="x.yaml"), {"x.yaml": TREND}))["version"]
        self.call("config", **self.edit(PROFILE))
        self.write("x.yaml", SLOWER)
        self.change("config", rollback=version)
        self.tally("strategy", "reload", "--data", "data")
        self.assertEqual(self.stored("x.yaml"), TREND)

    def test_a_dry_run_does_not_start_a_configured_program(self):
        self.write("mine.py", f"open('{self.folder}/starts', 'a').write('.')\n" + CODE)
        self.write("x.yaml", PROGRAM)
        self.apply_locally(profile(strategy="x.yaml"))
        self.eventually(lambda: self.call("strategies")["rows"][0]["state"] not in ("starting", "catching_up"))
        starts = (self.folder / "starts").read_text()
        edit = self.edit(profile(strategy="x.yaml"), {"x.yaml": PROGRAM + "parameters: {n: {default: 1, min: 1, max: 2}}\n"})
        self.assertEqual(self.call("config", dry_run=True, **edit)["outcome"], "valid")
        self.assertEqual((self.folder / "starts").read_text(), starts)
        self.call("config", **edit)
        self.assertGreater((self.folder / "starts").read_text(), starts)

    def test_an_approved_change_is_checked_again(self):
        self.tally("user", "add", "bob", "--role", "operator", "--password-file", "password", "--data", "data")
        self.apply_locally(PROFILE + "transfers: {approvalAbove: 100}")
        request = self.call("config", **self.edit(profile("p.csv") + "transfers: {approvalAbove: 900}", {"p.csv": prices()}))
        self.write("p.csv", "private\n")
        self.tally("transfer", "approve", request["transfer"], "--by", "bob", "--data", "data")
        self.eventually(lambda: self.call("config/history")["rows"][0]["status"] == "dropped")
        self.assertIn("by ada was refused after its approval. " + FORBIDDEN, self.audit()[0]["text"])

    def test_audit_log_entries_for_refused_requests_are_bounded(self):
        edit = self.edit(PROFILE + "service: {console: true}")
        for _ in range(202):
            self.assertEqual(self.response("config", edit)[0], 422)
        self.assertEqual(len(self.audit()), 200)
        self.assertIn("Further refusals", self.audit()[0]["text"])

    def test_unpacked_size_limits_apply_to_uploads_but_not_to_local_files(self):
        many_lines = gzip.compress(prices().encode() + b"\n" * 10_000_001)
        for content, limit in ((gzip.compress(b" " * MIB) * 257, "256 MiB"), (zstd_of_blanks(2_560 * MIB), "256 MiB"),
                               (zip_of_blanks(257 * MIB), "256 MiB"), (many_lines, "10 million"),
                               (gzip.compress(b"[[" + b"0," * 10_000_001), "10 million")):
            self.audited(limit, "products/SPY/prices", base="1", base64=base64.b64encode(content).decode())
        self.audited("10 million", "config", **self.edit(profile("p.csv"), {"p.csv": ascii_zip_of_newlines()}))
        self.audited("10 million", "opening-balances", csv=ascii_zip_of_newlines())
        self.assertIn("UPLOAD_TOO_LARGE", self.audit()[0]["text"])
        (self.folder / "SPY.csv.gz").write_bytes(many_lines)
        result = self.tally("backtest", "--bars", "SPY.csv.gz", "--strategy", self.write("t.yaml", TREND), "--json")
        self.assertEqual(json.loads(result)["happened"]["bars"], 90)


if __name__ == "__main__":
    main()
