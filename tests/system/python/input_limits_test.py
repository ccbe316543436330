"""Oversized JSON tables, strategies and plans are refused with their limit."""

import gzip
import os

from support import ProgramTest, main


class InputLimits(ProgramTest):
    def huge(self, name, line):
        os.truncate(self.write(name, line * 100_000), 1 << 30)

    def assert_refused(self, command, limit):
        finished = self.run_tally(*command.split())
        self.assertIn(finished.returncode, (1, 2))
        self.assertIn(limit, finished.stdout + finished.stderr)

    def test_a_json_table_is_limited_after_decompression_too(self):
        row = '{"time": 1704205800, "open": 1, "high": 1, "low": 1, "close": 1}\n'
        self.huge("bars.json", row)
        (self.folder / "bars.json.gz").write_bytes(gzip.compress(row.encode() * 16_384) * 513)
        for name in ("bars.json", "bars.json.gz"):
            self.assert_refused(f"backtest --strategy crossing --bars X={name}", "512 MiB")

    def test_strategies_and_plans_are_limited(self):
        for name in ("huge.yaml", "huge.py"):
            self.huge(name, "# a comment\n")
            self.assert_refused(f"backtest --strategy {name} --bars X=generate:100", "8 MiB")
        self.assert_refused("strategy check huge.yaml", "8 MiB")
        self.assert_refused("init --yes --strategy huge.yaml", "8 MiB")
        self.tally("init", "--yes")
        self.assert_refused("plan create large --file huge.yaml", "8 MiB")


if __name__ == "__main__":
    main()
