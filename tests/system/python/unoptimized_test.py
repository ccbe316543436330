"""The unoptimized programs that ./run builds first: they give the same results, and nobody mistakes them for the others."""

import filecmp
import json
import shutil
import subprocess
import unittest

from support import ROOT, TALLY, ProgramTest, contents, main

BUILD = TALLY.parent
QUICK = BUILD / "unoptimized"
BACKTESTS = [["--bars", "BTC-USD=generate:3000", "--strategy", "crossing", "--slippage", "0.0005"],
             ["--config", ROOT / "cfg/backtests/crossing.yaml", "--no-fast-path"]]


@unittest.skipUnless(b"quick_demo" in contents(BUILD / "build.ninja"), "this build has no second compiler")
class Unoptimized(ProgramTest):
    @classmethod
    def setUpClass(cls):
        jobs = subprocess.check_output([ROOT / "tools/jobs"], text=True).strip()
        subprocess.run(["nice", "ninja", "-C", BUILD, "-j", jobs, "quick_demo", "quick_tally", "quick_tallyd"], check=True)

    def run_program(self, *command):
        return subprocess.run(list(map(str, command)), cwd=self.folder, capture_output=True, text=True, timeout=600)

    def output(self, *command):
        finished = self.run_program(*command)
        self.assertEqual(finished.returncode, 0, finished.stdout + finished.stderr)
        return finished.stdout

    def test_the_version_output_marks_unoptimized_programs(self):
        for name in "tally", "tallyd":
            self.assertTrue(self.output(QUICK / name, "--version").endswith(", unoptimized\n"))
            self.assertNotIn("unoptimized", self.output(BUILD / name, "--version"))

    def test_an_unoptimized_node_logs_a_warning(self):
        for folder, data in (QUICK, "quick"), (BUILD, "optimized"):
            with open(self.folder / f"{data}.log", "w") as log:
                node = subprocess.Popen([folder / "tallyd", "--data", data, "--profile", ROOT / "cfg/default.yaml"],
                                        cwd=self.folder, stderr=log)
            self.addCleanup(self.kill, node)
            self.eventually(lambda: b" runs in " in contents(log.name))
            self.assertEqual(b"is unoptimized" in contents(log.name), folder == QUICK)

    def test_the_unoptimized_demo_produces_the_same_books(self):
        quick, optimized = (json.loads(self.output(program, "demo", "--json", "--data", program.name))
                            for program in (QUICK / "demo", TALLY))
        self.assertTrue(quick["sound"])
        for part in "statement", "happened", "denials":
            self.assertEqual(quick[part], optimized[part])
        self.tally("replay", "--verify", "--data", "demo")
        self.assertEqual(self.run_program(QUICK / "demo", "demo", "--typo").returncode, 2)  # ./run depends on this code

    def test_a_backtest_has_the_same_results_and_mentions_the_slow_program(self):
        for number, arguments in enumerate(BACKTESTS):
            with self.subTest(arguments):
                quick, optimized = self.folder / f"quick{number}", self.folder / f"optimized{number}"
                self.assertIn("unoptimized", self.output(QUICK / "tally", "backtest", *arguments, "--out", quick))
                self.assertNotIn("unoptimized", self.tally("backtest", *arguments, "--out", optimized))
                tables = [file.name for file in optimized.glob("*.csv")]
                self.assertGreater(len(tables), 2)
                self.assertEqual(filecmp.cmpfiles(quick, optimized, tables, shallow=False)[0], tables)

    def test_json_output_stays_json(self):
        finished = self.run_program(QUICK / "tally", "backtest", *BACKTESTS[0], "--json")
        self.assertIn("happened", json.loads(finished.stdout))
        self.assertIn("unoptimized", finished.stderr)

    def test_the_commands_of_the_manual_work(self):
        finished = self.run_program(ROOT / "tests/system/first_hour/check_manual", QUICK)
        self.assertEqual(finished.stdout.count("commands passed"), 2, finished.stdout + finished.stderr)

    def test_benchmarks_refuse_unoptimized_programs(self):
        for script, *arguments in [("age.py", QUICK), ("history.py", QUICK), ("soak.py", QUICK), ("starts.sh", QUICK),
                                   ("idle.py", "--build", QUICK), ("whole_commands.py", "--tally", QUICK / "tally"),
                                   ("peers/compare.py", "--programs", QUICK)]:
            with self.subTest(script):
                finished = self.run_program(ROOT / "tools/bench" / script, *arguments)
                self.assertEqual(finished.returncode, 1)
                self.assertIn("is unoptimized", finished.stderr)

    def test_packaging_refuses_unoptimized_programs(self):
        (self.folder / "staged/usr/bin").mkdir(parents=True)
        shutil.copy(QUICK / "tallyd", self.folder / "staged/usr/bin")
        finished = self.run_program("cpack", "--config", BUILD / "CPackConfig.cmake", "-D", "CPACK_INSTALL_CMAKE_PROJECTS=",
                                    "-D", f"CPACK_INSTALLED_DIRECTORIES={self.folder}/staged/usr;.", "-B", self.folder)
        self.assertNotEqual(finished.returncode, 0)
        self.assertIn("are unoptimized", finished.stderr)
        self.assertEqual(list(self.folder.glob("*.deb")), [])


if __name__ == "__main__":
    main()
