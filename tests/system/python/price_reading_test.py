"""A backtest reads each price file once, and keeps few of them open."""

import datetime
import hashlib
import resource
from pathlib import Path

from support import ProgramTest, main


def prices(days, padding=0):
    first = datetime.date(2020, 1, 1)
    return "date,open,high,low,close,dividends,remark\n" + "".join(
        f"{first + datetime.timedelta(day)},100,110,90,{100 + day % 7},{0.1 if day == 50 else 0},{'x' * padding}\n"
        for day in range(days))


def bytes_read():
    """The bytes read by this process and by its finished children."""
    return int(Path("/proc/self/io").read_text().split()[1])


class PriceReadingTest(ProgramTest):
    def bytes_read_by(self, options):
        before = bytes_read()
        self.tally("backtest", *options, "--out", "out", "--overwrite", "--progress")
        return bytes_read() - before

    def test_runs_and_sweeps_read_small_and_large_files_once(self):
        default = ["--bars", "X=x.csv", "--strategy", "crossing"]
        self.write("x.csv", prices(200))
        other_files = self.bytes_read_by([*default, "--write-config", "run.yaml"])
        sweep = ["--sweep", "fast=2:3:1"]
        for padding, with_config in (10_000, []), (25_000, sweep):
            text = prices(200, padding)
            self.write("x.csv", text)
            for options in [*default, *sweep], ["--config", "run.yaml", *with_config], default:
                self.assertAlmostEqual((self.bytes_read_by(options) - other_files) / len(text), 1, delta=0.3, msg=options)
            self.assertIn(hashlib.sha256(text.encode()).hexdigest(), (self.folder / "out/run.json").read_text())

    def test_a_run_may_have_more_files_than_descriptors(self):
        limits = resource.getrlimit(resource.RLIMIT_NOFILE)
        self.addCleanup(resource.setrlimit, resource.RLIMIT_NOFILE, limits)
        resource.setrlimit(resource.RLIMIT_NOFILE, (170, limits[1]))
        (self.folder / "bars").mkdir()
        files = [self.write(f"bars/s{number}.csv", prices(8)) for number in range(180)]
        self.write("signals.csv", "date,product,direction\n2020-01-02,s99,1\n")
        self.tally("backtest", "--bars", "bars", "--signals", "signals.csv", "--until", "2020-01-06", "--out", "held")
        for file in files:  # an invalid row after the end of the run makes it stream the file
            file.write_text(prices(8) + "2020-01-09,100,1,90,100,0,\n")
        self.tally("backtest", "--config", "held/config.yaml", "--until", "2020-01-06", "--out", "streamed")
        self.assertIn("s99", (self.folder / "streamed/trades.csv").read_text())
        self.assertEqual((self.folder / "streamed/equity.csv").read_text(), (self.folder / "held/equity.csv").read_text())


if __name__ == "__main__":
    main()
