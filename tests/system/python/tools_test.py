"""The scripts that size the build and that keep CI's checks from passing without running."""

import json
import re
import shutil

from scripts import ScriptTest
from support import ROOT, TALLY, main

GIB = 2 ** 30


class Jobs(ScriptTest):
    def jobs(self, cores, available_gib, groups="", files=(), size=(1, 2000), **variables):
        shutil.rmtree(self.folder / "sys", ignore_errors=True)
        self.put("bin/nproc", f'#!/bin/sh\necho "${{OMP_NUM_THREADS:-{cores}}}"\n', executable=True)
        self.put("proc/meminfo", f"MemTotal: 999999999 kB\nMemAvailable: {int(available_gib * 2 ** 20)} kB\n")
        self.put("proc/self/cgroup", groups)
        for name, text in dict(files).items():
            self.put("sys/fs/cgroup/" + name, f"{text}\n")
        return int(self.output(ROOT / "tools/jobs", *size, self.folder, **variables))

    def test_the_cores_or_the_available_memory_limit_the_jobs(self):
        self.assertEqual(self.jobs(16, 64), 16)
        self.assertEqual(self.jobs(16, 64, OMP_NUM_THREADS="1"), 16)
        self.assertEqual(self.jobs(8, 5.5), 2)  # an 8 GB laptop with a desktop
        self.assertEqual(self.jobs(8, 1), 1)
        self.assertEqual(self.jobs(2, 20, size=(3, 500)), 6)

    def test_the_limits_of_a_container_count_at_every_level(self):
        for groups, files, expected in [
            ("0::/\n", {"cpu.max": "max 100000", "memory.max": "max"}, 32),
            ("0::/\n", {"cpu.max": "250000 100000"}, 3),
            ("0::/a/b\n", {"a/cpu.max": "400000 100000", "a/b/cpu.max": "max 100000"}, 4),
            ("0::/a/b\n", {"a/memory.max": 9 * GIB, "a/memory.stat": f"anon {2 * GIB}\nfile {6 * GIB}"}, 3),
            ("0::/a\n", {"a/memory.max": "max", "a/memory.high": 5 * GIB}, 2),
            ("3:cpu,cpuacct:/docker/x\n", {"cpu,cpuacct/cpu.cfs_quota_us": 200000, "cpu,cpuacct/cpu.cfs_period_us": 100000}, 2),
            ("3:cpu:/\n", {"cpu/cpu.cfs_quota_us": -1, "cpu/cpu.cfs_period_us": 100000}, 32),
            ("4:memory:/x\n", {"memory/x/memory.limit_in_bytes": 8 * GIB, "memory/x/memory.stat": f"total_rss {GIB}"}, 3),
            ("4:memory:/\n", {"memory/memory.limit_in_bytes": 9223372036854771712}, 32),
        ]:
            with self.subTest(files):
                self.assertEqual(self.jobs(32, 128, groups, files), expected)

    def test_an_environment_variable_overrides_the_job_limits(self):
        self.assertEqual(self.jobs(2, 1, TALLY_JOBS="5"), 5)
        refused = self.run_script(ROOT / "tools/jobs", TALLY_JOBS="many")
        self.assertEqual(refused.returncode, 2)
        self.assertIn("Set it to a number", refused.stderr)


class Progress(ScriptTest):
    def test_the_build_shows_the_time_left_and_the_compilers_messages(self):
        self.put("ninja.txt", "[1/80 30.1] a\n[8/80 120.5] b\nb.cpp:1: warning: unused\n[9/80 130.0] c\n[79/80 900.0] d\n")
        self.assertEqual(self.output("bash", "-c", f"source '{ROOT}/tools/setup.sh'; show_progress <ninja.txt").splitlines(),
                         ["Building: step 1 of 80", "Building: step 8 of 80, about 18 minutes left", "b.cpp:1: warning: unused",
                          "Building: step 79 of 80, less than a minute left"])


class FakeProjectTest(ScriptTest):
    """./test in a project whose build does nothing and whose tests are shell commands."""

    def run_tests(self, commands, *arguments, table="", short="a: .*\n", **variables):
        self.put("tests/support/schedule/longest.txt", "# A comment\n" + table)
        self.put("tests/support/schedule/short.txt", "# A comment\n\n" + short)
        self.put("tests/CMakeLists.txt", "tally_test(lib/a PURE LIBRARIES x)\ntally_test(b LIBRARIES x)\n")
        shutil.copy(ROOT / "test", self.folder)
        shutil.copytree(ROOT / "tools", self.folder / "tools", dirs_exist_ok=True)
        self.put("tools/setup.sh", "install_missing() { :; }\ncheck_system() { :; }\ncheck_toolchain() { :; }\n"
                 "unit_times() { :; }\n"
                 'build() { echo "built $*"; [[ $1 != "${BROKEN:-}" ]]; }\ncompile() { build tests "${@:2}"; }\n'
                 'build_optimized() { build release; }\n')
        self.put("allowed", "# A comment\nno tmpfs\n")
        self.put("build/release/CTestTestfile.cmake", "".join(
            f'add_test("a: {name}" sh -c [[{command}]])\nset_tests_properties("a: {name}" PROPERTIES SKIP_RETURN_CODE 77)\n'
            for name, command in {"passes": "true", **commands}.items())
            + 'set_tests_properties("a: passes" PROPERTIES LABELS script)\n'
            + 'set_tests_properties("a: pinned seed" PROPERTIES LABELS "pure;regression")')
        for preset in "clang-asan", "clang-tsan":
            self.put(f"build/{preset}/CTestTestfile.cmake", "".join(
                f'add_test("{name}: sanitized" sh -c "echo {preset}-{name} >>../ran")\n' for name in ("a", "live_host")))
        return self.run_script("./test", *arguments, **variables)


class Skips(FakeProjectTest):
    def test_a_failure_in_either_phase_or_in_a_background_build_fails_the_run(self):
        self.assertIn("\n2 passed, 0 failed, 0 skipped\n", self.run_tests({"second": "true"}).stdout)
        for commands in {"passes": "false", "second": "true"}, {"second": "false"}:
            finished = self.run_tests(commands)
            self.assertEqual(finished.returncode, 1)
            self.assertIn("\n1 passed, 1 failed, 0 skipped\n", finished.stdout)
        for broken in "tests", "clang-asan", "clang-tsan":
            finished = self.run_tests({"second": "true"}, BROKEN=broken, TALLY_SANITIZERS="a", TALLY_THREAD_SANITIZER="1")
            self.assertEqual(finished.returncode, 1)
            self.assertRegex(finished.stdout, f"built {broken} .*\n$")

    def test_the_names_of_failed_tests_follow_their_output(self):
        lines = self.run_tests({"passes": "false", "second": "seq 50 && false"}).stdout.splitlines()
        self.assertRegex(lines[-4], "^failed: a: passes ")
        self.assertRegex(lines[-3], "^failed: a: second ")

    def test_a_skip_is_reported_and_fails_only_if_it_is_not_allowed(self):
        commands = {"disk": "echo SKIPPED: no tmpfs && exit 77", "page": "echo SKIPPED: npm failed && exit 77"}
        lenient = self.run_tests(commands)
        self.assertEqual(lenient.returncode, 0, lenient.stdout + lenient.stderr)
        self.assertIn("a: page (npm failed)\n", lenient.stdout)
        self.assertIn("\n1 passed, 0 failed, 2 skipped\n", lenient.stdout)
        strict = self.run_tests(commands, TALLY_ALLOWED_SKIPS="allowed")
        self.assertEqual(strict.returncode, 1)
        self.assertIn("not in allowed:\na: page (npm failed)\n1 passed, 1 failed", strict.stdout)
        del commands["page"]
        self.assertEqual(self.run_tests(commands, TALLY_ALLOWED_SKIPS="allowed").returncode, 0)
        self.assertNotEqual(self.run_tests(commands, TALLY_ALLOWED_SKIPS="mistyped").returncode, 0)

    def test_every_kind_of_skipped_test_is_reported(self):
        for command, reason in [("exit 77", "no reason given"), ("echo SKIPPED: a part", "a part"),
                                ("echo SKIPPED: no tmpfs && echo SKIPPED: no browser && exit 77", "no browser")]:
            with self.subTest(command):
                finished = self.run_tests({"hides": command}, TALLY_ALLOWED_SKIPS="allowed")
                self.assertEqual(finished.returncode, 1)
                self.assertIn(f"not in allowed:\na: hides ({reason})\n", finished.stdout)

    def test_ci_accepts_a_skip_for_the_shared_folder_only_if_that_folder_is_missing(self):
        shared = self.folder / "shared"
        self.folder /= "project"
        self.run_tests({"bars": "echo SKIPPED: needs ../shared/data && exit 77"})
        self.put(".ci/run", (ROOT / ".ci/run").read_text(), executable=True)
        self.put(".ci/allowed_skips", "no tmpfs\n")
        self.put("tools/lint", "#!/bin/sh\n", executable=True)
        self.assertIn("were skipped:\n  a: bars (needs ../shared/data)", self.output(".ci/run"))
        shared.mkdir()
        self.assertEqual(self.run_script(".ci/run").returncode, 1)


class Selection(FakeProjectTest):
    def ran(self, *arguments, **variables):
        """The tests that ran, each with the share of the seeds that it got."""
        self.put("build/ran", "")
        commands = {name: f"echo {name}$TALLY_TURN >>../ran" for name in ("short", "long", "longest", "longest too")}
        self.finished = self.run_tests(commands, *arguments, table="9 | all     | a: long\n99 | release | a: longest\n",
                                       short="a: .*\nnot a: long.*\n", **variables)
        self.assertEqual(self.finished.returncode, 0, self.finished.stdout + self.finished.stderr)
        return set((self.folder / "build/ran").read_text().splitlines())

    def test_the_default_builds_and_runs_only_the_short_list_and_ends_with_what_all_adds(self):
        self.assertEqual(self.ran(), {"short0"})
        self.assertIn("built tests test_a\n", self.finished.stdout)
        self.assertRegex(self.finished.stdout.splitlines()[-1], r"^\./test --all adds ")
        self.assertEqual(self.ran(TALLY_TURN="3"), {"short3"})

    def test_only_the_default_leaves_out_the_regression_seeds(self):
        commands = {"second": "true", "pinned seed": "false"}
        self.assertIn("\n2 passed, 0 failed", self.run_tests(commands).stdout)
        self.assertIn("\nfailed: a: pinned seed ", self.run_tests(commands, "--all").stdout)

    def test_the_all_option_runs_the_same_tests_and_seeds_on_every_commit(self):
        for _ in range(2):
            self.assertEqual(self.ran("--all"), {"short0", "long0", "longest too0"})
            self.assertIn("built tests\n", self.finished.stdout)
            self.commit()

    def test_the_release_option_runs_every_test_and_every_seed(self):
        self.assertEqual(self.ran("--release", TALLY_TURN="1"),
                         {"short", "long", "longest", "longest too", "clang-asan-a", "clang-tsan-live_host"})

    def test_a_mistyped_argument_runs_no_tests(self):
        finished = self.run_tests({}, "--al")
        self.assertEqual(finished.returncode, 2)
        self.assertNotIn("built", finished.stdout)


class Schedule(ScriptTest):
    def setUp(self):
        super().setUp()
        # A folder of its own, because ctest writes its log also when it only lists the tests.
        self.put("CTestTestfile.cmake", f'subdirs("{TALLY.parent}")\n')
        self.tests = json.loads(self.output("ctest", "--show-only=json-v1"))["tests"]

    def lines_of(self, name):
        return [line for line in (ROOT / "tests/support/schedule" / name).read_text().splitlines() if line and line[0] != "#"]

    def test_every_long_test_exists_and_starts_before_the_others(self):
        costs = {test["name"]: one["value"] for test in self.tests for one in test["properties"] if one["name"] == "COST"}
        rows = [[cell.strip() for cell in line.split("|")] for line in self.lines_of("longest.txt")]
        self.assertEqual(sorted(costs, key=costs.get, reverse=True), [title for _, _, title in rows])
        for _, mode, title in rows:
            self.assertRegex(title, r"^[\w ,:'-]+$", "./test uses a title as a regular expression")
            self.assertIn(mode, ("all", "release"))

    def test_every_line_of_the_short_list_matches_a_test(self):
        for line in self.lines_of("short.txt"):
            self.assertTrue(any(re.fullmatch(line.removeprefix("not "), test["name"]) for test in self.tests), line)


class Commits(ScriptTest):
    def test_a_commit_that_lacks_a_header_is_named(self):
        self.put("a.cpp", '#include "generated.hpp"\n')
        base = self.commit()
        self.put("b.cpp", '#include "b.hpp"\n#include "generated.hpp"\n')
        broken = self.commit()
        self.put("b.hpp", "")
        complete = self.commit()
        self.commit()
        finished = self.run_script(ROOT / "tools/check_commits", base)
        self.assertEqual(finished.returncode, 1)
        self.assertEqual([line.split(",")[0] for line in finished.stdout.splitlines()], [f"commit {broken[:8]} includes b.hpp"])
        self.output(ROOT / "tools/check_commits", complete)
        self.assertNotEqual(self.run_script(ROOT / "tools/check_commits", "unknown").returncode, 0)


class Lint(ScriptTest):
    """tools/lint in a small repository, with linters that only record their arguments."""

    def setUp(self):
        super().setUp()
        self.sources = {f"new/{number:02}.cpp" for number in range(80)}
        for name in [*self.sources, "old/moved.cpp", "new/script.py"]:
            self.put(name, "")
        self.put(".gitignore", "/bin\n/calls\n")
        self.put(".ci/lint_exempt", "# A comment\nold/moved.cpp\n")
        self.put(".ci/linted", "")
        for program in ("bin/clang-format", "bin/shellcheck", "bin/flake8", "bin/mypy", "tools/tidy", "tools/check_commits",
                        "app/console/build.sh", "app/console/lint/run.sh", "adapters/lint.sh"):
            name = program.split("/")[-1]
            self.put(program, f'#!/bin/sh\necho "$@" >calls/{name}\n[ "$BROKEN" != {name} ]\n', executable=True)
        (self.folder / "calls").mkdir()
        self.put("tools/lint", (ROOT / "tools/lint").read_text().replace("ed3cc77", self.commit()), executable=True)
        self.put(".ci/linted", self.commit())

    def given_to(self, linter):
        return (self.folder / "calls" / linter).read_text().split()

    def test_only_clang_tidy_is_limited_to_files_changed_since_the_last_lint(self):
        self.put("new/07.cpp", "changed")
        self.output("tools/lint")
        self.assertEqual({word for word in self.given_to("clang-format") if word.endswith(".cpp")}, self.sources)
        for linter, file in (("flake8", "new/script.py"), ("mypy", "new/script.py"), ("shellcheck", "tools/lint")):
            self.assertIn(file, self.given_to(linter))
        self.assertEqual(self.given_to("tidy"), ["new/07.cpp"])

    def test_clang_tidy_gets_a_moved_file_only_if_more_than_its_includes_changed(self):
        def source(name, folder):
            return f'#include "{folder}/a.hpp"\n' + "".join(f"int {name}{number};\n" for number in range(20))
        for name in "moved", "edited", "guarded":
            self.put(f"old/{name}_source.cpp", source(name, "old"))
        self.put(".ci/linted", self.commit())
        for name, more in ("moved", ""), ("edited", "int more;\n"), ("guarded", "#if 0\n"):
            (self.folder / f"old/{name}_source.cpp").unlink()
            self.put(f"new/{name}_source.cpp", source(name, "new") + more)
        self.commit()
        self.output("tools/lint")
        self.assertEqual(self.given_to("tidy"), ["new/edited_source.cpp", "new/guarded_source.cpp"])

    def test_clang_tidy_ignores_a_changed_comment_unless_it_suppressed_a_finding(self):
        for name, comment in ("reworded", "old"), ("suppressed", "NOLINT"):
            self.put(f"{name}.cpp", f"int a;  // {comment}\n")
        self.put(".ci/linted", self.commit())
        for name in "reworded", "suppressed":
            self.put(f"{name}.cpp", "int a;  // new\n")
        self.commit()
        self.output("tools/lint")
        self.assertEqual(self.given_to("tidy"), ["suppressed.cpp"])

    def test_the_all_option_gives_clang_tidy_every_file_without_its_cache(self):
        self.output("tools/lint", "--all")
        self.assertEqual(self.given_to("tidy"), ["--uncached", *sorted(self.sources)])

    def test_a_failing_linter_fails_the_run_and_does_not_update_the_last_lint_marker(self):
        head = self.commit()
        for linter in ("clang-format", "tidy", "shellcheck", "flake8", "mypy", "check_commits"):
            self.assertEqual(self.run_script("tools/lint", "--record", BROKEN=linter).returncode, 1, linter)
        self.assertNotEqual((self.folder / ".ci/linted").read_text().strip(), head)
        self.output("tools/lint", "--record")
        self.assertEqual((self.folder / ".ci/linted").read_text().strip(), head)

    def test_a_lint_exemption_must_be_removed_with_its_file(self):
        self.output("git", "mv", "old/moved.cpp", "new/moved.cpp")
        refused = self.run_script("tools/lint")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("old/moved.cpp", refused.stderr)


if __name__ == "__main__":
    main()
