"""tallystick.sweep() on this machine, on an executor, and on a Dask cluster that loses a worker."""

import io
import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import distributed

from support import TALLY, ProgramTest, main
import tallystick

BARS = {"BTC-USD": "generate:4500"}
RANGES = {"fast": range(10, 31, 10), "slow": (200, 300, 100)}


class Sweep(ProgramTest):
    def setUp(self):
        super().setUp()
        self.enterContext(mock.patch("tallystick.sweeping._pandas", lambda: None))

    def expected(self):
        printed = self.tally("backtest", "--bars", "BTC-USD=generate:4500", "--strategy", "crossing", "--json",
                             "--sweep", "fast=10:30:10", "--sweep", "slow=200:300:100")
        rows = [{**row, "error": ""} for row in json.loads(printed)["rows"]]
        self.assertEqual(len({row["deflated_sharpe"] for row in rows}), 6)
        return rows

    def test_a_local_sweep_returns_the_same_rows_as_the_cli_in_a_dataframe(self):
        with mock.patch("tallystick.sweeping._pandas", tallystick.backtesting._pandas):
            table = tallystick.sweep("crossing", BARS, RANGES)
        self.assertEqual(list(table.deflated_sharpe), [float(row["deflated_sharpe"]) for row in self.expected()])
        with self.assertRaisesRegex(tallystick.BacktestError, "cannot sweep fsat"):
            tallystick.sweep("crossing", BARS, {"fsat": range(3)})

    def test_failed_runs_and_batches_keep_their_rows_and_a_worker_reads_only_what_it_was_sent(self):
        source = ("from tallystick import long\ndef decide(bars, parameters, state):\n"
                  "    return long(stop=0.1 / parameters['n'] ** 2)\n")
        strategy = self.write("x.py", source)

        class Remote(ThreadPoolExecutor):
            def submit(self, batch):
                def without_the_file():
                    if "--batch=3/3" in batch.args[0]:
                        raise OSError("the worker is lost")
                    strategy.unlink()
                    result = batch()
                    strategy.write_text(source)
                    return result
                return super().submit(without_the_file)

        with Remote(1) as executor, self.assertWarnsRegex(UserWarning, "2 of 5 runs failed"):
            rows = tallystick.sweep(strategy, {"BTC-USD": "generate:9"}, {"n": (-1, 3, 1)}, lookback=1,
                                    executor=executor, batches=3)
        self.assertEqual([row["fills"] for row in rows], ["1", "0", "0", "1", "1"])
        self.assertIn("ZeroDivisionError", rows[1]["error"])
        self.assertEqual(rows[2]["error"], "OSError: the worker is lost")

    def test_a_batch_of_other_inputs_is_not_merged(self):
        command = ["backtest", "--strategy", "crossing", "--sweep", "fast=10:20:10", "--bars"]
        self.write("batches", self.tally(*command, "BTC-USD=generate:9", "--batch", "1/2"))
        self.assertEqual(self.run_tally(*command, "BTC-USD=generate:9", "--merge", "batches").returncode, 8)
        self.assertIn("other inputs", self.run_tally(*command, "BTC-USD=generate:8", "--merge", "batches").stderr)

    def test_a_batch_of_version_0_1_is_merged(self):
        command = ["backtest", "--strategy", "crossing", "--sweep", "fast=10:20:10", "--bars", "BTC-USD=generate:9"]
        batch = json.loads(self.tally(*command, "--batch", "1/1"))
        self.write("batches", json.dumps({**batch, "fingerprint": "0.1.0 " + batch["fingerprint"].split()[1]}))
        self.assertEqual(len(json.loads(self.tally(*command, "--merge", "batches", "--json"))["rows"]), 2)

    def test_a_statistic_outside_the_table_is_computed_on_request_and_must_be_in_the_batches(self):
        single = ["backtest", "--strategy", "crossing", "--bars", "BTC-USD=generate:4500", "--json"]
        expected = json.loads(self.tally(*single, "--param", "fast=10"))["statistics"]
        sweep = [*single, "--sweep", "fast=10:10:1"]
        for name in ("mean_exposure", "value_at_risk_95"):
            self.write("batches", self.tally(*sweep, "--statistic", name, "--batch", "1/1"))
            [row] = json.loads(self.tally(*sweep, "--statistic", name, "--merge", "batches"))["rows"]
            self.assertEqual(float(row[name]), expected[name])
        self.assertIn("another --statistic", self.run_tally(*sweep, "--statistic", "best_day", "--merge", "batches").stderr)

    def test_a_long_sweep_prints_its_progress(self):
        self.enterContext(mock.patch("tallystick.sweeping.PROGRESS_INTERVAL_S", 0))
        for executor, unit in ((None, "runs"), (self.enterContext(ThreadPoolExecutor(1)), "batches")):
            with mock.patch("sys.stderr", io.StringIO()) as printed:
                tallystick.sweep("crossing", {"BTC-USD": "generate:9"}, {"fast": range(2, 4)}, executor=executor)
            self.assertEqual(printed.getvalue().splitlines()[:2], [f"sweep: {done} of 2 {unit}" for done in (1, 2)])

    def test_dask_gives_the_local_result_although_a_worker_is_killed_during_a_batch(self):
        cluster = self.enterContext(distributed.LocalCluster(n_workers=0, host="127.0.0.1", dashboard_address="127.0.0.1:0"))
        client = self.enterContext(distributed.Client(cluster))
        workers = []
        for number in range(2):
            command = [sys.executable, "-m", "distributed.cli.dask_worker", cluster.scheduler_address, "--no-nanny",
                       "--nthreads=1", "--no-dashboard", "--host=127.0.0.1", "--dashboard-address=127.0.0.1:0",
                       f"--local-directory=w{number}"]
            workers.append(subprocess.Popen(["sh", "-c", 'WORKER=$$ exec "$@"', "sh", *command], cwd=self.folder,
                                            env={**os.environ, "TMPDIR": str(self.folder)}, stderr=subprocess.DEVNULL))
            self.addCleanup(self.kill, workers[-1])
        client.wait_for_workers(2, timeout=120)
        # The first batch that starts kills its own worker.
        program = self.write("tally", f'#!/bin/sh\nif mkdir "{self.folder}/killed" 2>/dev/null; then kill -9 "$WORKER"; exit\n'
                                      f'fi\nexec "{TALLY}" "$@"\n')
        program.chmod(0o755)
        rows = tallystick.sweep("crossing", BARS, RANGES, executor=client.get_executor(), batches=4, tally=program)
        self.assertEqual(rows, self.expected())
        self.assertCountEqual([worker.poll() for worker in workers], [None, -9])


if __name__ == "__main__":
    main()
