"""The stages of ./run, in a project whose build only copies a script."""

import os
import shutil
import signal
import subprocess

from scripts import ScriptTest
from support import ROOT, main

# A build fails if BROKEN names its first target, and waits for a signal if SLOW does.
SETUP = """
install_missing() { [[ $1 != "${BROKEN:-}"* || -z ${BROKEN:-} ]]; }
check_system() { untested_system=${UNTESTED:-}; [[ -z ${UNSUPPORTED:-} ]]; }
configure() { echo "configure $*" >>calls; }
compile() {
  shift
  echo "compile $*" >>calls
  [[ $1 != "${BROKEN:-}" ]] || return 1
  [[ $1 != "${SLOW:-}" ]] || sh -c 'trap "exit 2" INT; touch waiting; while :; do sleep 0.1; done' || return
  mkdir -p build/release/unoptimized
  for target; do cp program "build/release/${target/quick_/unoptimized/}"; done
}
optimized_build_time() { echo "7 minutes"; }
"""
PROGRAM = """#!/bin/sh
echo "$0 $*" >>calls
echo result
case $0 in */demo) exit "${DEMO_STATUS:-0}" ;; esac
"""
CONFIGURE, QUICK_DEMO = "configure release -UTALLY_CLANG_FAILED", "build/quick/demo demo"
OPTIMIZED = ["configure release", "compile tally tallyd"]
AS_ONE_STAGE = [*OPTIMIZED, "build/release/tally demo"]
WITHOUT_CLANG = "configure release -DTALLY_CLANG_FAILED=ON"


class Stages(ScriptTest):
    def setUp(self):
        super().setUp()
        shutil.copy(ROOT / "run", self.folder)
        self.put("tools/setup.sh", (ROOT / "tools/setup.sh").read_text() + SETUP)
        self.put("program", PROGRAM, executable=True)
        self.put("bin/clang++-22", "", executable=True)

    def calls(self, *arguments, status=0, **variables):
        self.put("calls", "")
        self.finished = self.run_script("./run", *arguments, **variables)
        self.assertEqual(self.finished.returncode, status, self.finished.stderr)
        return (self.folder / "calls").read_text().replace(f"{self.folder}/", "").splitlines()

    def quick_folder(self):
        return str((self.folder / "build/quick").resolve().relative_to(self.folder.resolve()))

    def test_the_first_run_shows_the_demo_once_and_ends_with_optimized_programs(self):
        self.assertEqual(self.calls("--json"), [CONFIGURE, "compile quick_demo", QUICK_DEMO + " --json",
                                                "compile quick_tally quick_tallyd", *OPTIMIZED])
        self.assertTrue(self.finished.stdout.endswith("result\n"), "the demo's output must come last")
        for fact in "every command", f"PATH={self.folder}/build/quick:", "7 minutes", "Ctrl-C is safe":
            self.assertIn(fact, self.finished.stderr)
        self.assertEqual(self.quick_folder(), "build/release")
        self.assertEqual(self.calls(), AS_ONE_STAGE)

    def test_a_failed_first_stage_ends_with_the_optimized_demo(self):
        demo = [CONFIGURE, "compile quick_demo"]
        for variables, first in [({"BROKEN": "quick_demo"}, [*demo, WITHOUT_CLANG]),
                                 ({"DEMO_STATUS": "6"}, [*demo, QUICK_DEMO]),
                                 ({"BROKEN": "quick_tally"},
                                  [*demo, QUICK_DEMO, "compile quick_tally quick_tallyd", WITHOUT_CLANG])]:
            with self.subTest(variables):
                shutil.rmtree(self.folder / "build", ignore_errors=True)
                self.assertEqual(self.calls(**variables), first + AS_ONE_STAGE)
                self.assertNotIn("every command", self.finished.stderr)

    def test_the_first_build_stage_needs_clang_but_no_permission_to_install_packages(self):
        self.assertIn(QUICK_DEMO, self.calls(BROKEN="clang-22"))
        shutil.rmtree(self.folder / "build")
        self.put("tools/setup.sh", (ROOT / "tools/setup.sh").read_text() + SETUP + "command() { false; }\n")
        self.assertEqual(self.calls(), AS_ONE_STAGE)

    def test_a_failed_optimized_build_fails_the_run(self):
        self.calls(status=1, BROKEN="tally")
        self.assertEqual(self.quick_folder(), "build/release/unoptimized")

    def test_a_wrong_argument_ends_the_run_at_once(self):
        self.assertEqual(self.calls("--typo", status=2, DEMO_STATUS="2")[-1], QUICK_DEMO + " --typo")

    def test_the_year_runs_with_the_whole_unoptimized_program(self):
        self.assertEqual(self.calls("--year")[:3], [CONFIGURE, "compile quick_tally", "build/quick/tally demo --year"])

    def test_a_running_demo_node_does_not_stop_the_build(self):
        self.assertEqual(self.calls(DEMO_STATUS="7")[3:], ["compile quick_tally quick_tallyd", *OPTIMIZED])

    def test_an_unsupported_system_builds_nothing_and_an_untested_one_is_named_if_the_build_fails(self):
        self.assertEqual(self.calls(status=1, UNSUPPORTED="1"), [])
        self.calls(status=1, UNTESTED="Ubuntu 24.04", BROKEN="tally")
        self.assertRegex(self.finished.stderr, "This failed on Ubuntu 24.04.\n.*\n  docker compose up demo\n$")

    def test_an_old_or_missing_toolchain_builds_nothing_and_names_the_remedy(self):
        self.put("bin/c++", "#!/bin/sh\necho 9\n", executable=True)
        self.put("bin/cmake", "#!/bin/sh\nexit 127\n", executable=True)
        self.assertEqual(self.calls(status=1, CXX="c++"), [])
        self.assertRegex(self.finished.stderr, "GCC 16 or newer, and found 9.*install_toolchain.*\n.*CMake 4.4 .* found none")
        self.put("bin/c++", "#!/bin/sh\necho 16.2.0\n", executable=True)
        self.put("bin/cmake", "#!/bin/sh\necho cmake version 4.10.1\n", executable=True)
        self.assertIn(QUICK_DEMO, self.calls(CXX="c++"))

    def test_help_builds_nothing(self):
        for flag in "--help", "-h":
            self.assertEqual(self.calls(flag), [])
            self.assertIn("./run cluster", self.finished.stdout)

    def test_the_cluster_drill_gets_only_optimized_programs(self):
        self.assertEqual(self.calls("cluster"), [*OPTIMIZED, "build/release/tally drill run laptop-lost"])

    def test_ctrl_c_starts_no_other_build_and_the_next_run_continues(self):
        for target in "quick_demo", "tally":
            with self.subTest(target):
                environment = os.environ | {"SLOW": target, "PATH": f"{self.folder}/bin:{os.environ['PATH']}"}
                run = subprocess.Popen(["env", "--default-signal=INT", "./run"], cwd=self.folder, env=environment,
                                       start_new_session=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
                self.eventually((self.folder / "waiting").exists)
                (self.folder / "waiting").unlink()
                os.killpg(run.pid, signal.SIGINT)
                self.assertEqual(run.wait(30), 130)
                self.assertIn("compile " + target, (self.folder / "calls").read_text().splitlines()[-1])
        self.assertTrue((self.folder / "build/quick/tallyd").exists())
        self.calls()
        self.assertEqual(self.quick_folder(), "build/release")


class Systems(ScriptTest):
    UBUNTU = 'ID=ubuntu\nID_LIKE=debian\nVERSION_ID="24.04"\nPRETTY_NAME="Ubuntu 24.04 LTS"\n'

    def check(self, os_release, **variables):
        """Runs check_system on a machine where nothing is installed, and every package but LACKING is offered."""
        self.put("bin/apt-get", "#!/bin/sh\n", executable=True)
        self.put("bin/sudo", '#!/bin/sh\n"$@"\n', executable=True)
        self.put("bin/dpkg-query", "#!/bin/sh\nexit 1\n", executable=True)
        self.put("bin/apt-cache", '#!/bin/sh\n[ "$2" = "${LACKING:-}" ] || echo "$2 | 1.0"\n', executable=True)
        self.put("bin/uname", "#!/bin/sh\necho Darwin\n", executable=True)
        if os_release:
            self.put("os-release", os_release)
        finished = self.run_script("bash", "-euc", f"source '{ROOT}/tools/setup.sh'; check_system os-release", **variables)
        return finished.returncode, finished.stderr

    def test_debian_12_and_13_go_ahead_silently(self):
        for version in 12, 13:
            self.assertEqual(self.check(f'ID=debian\nVERSION_ID="{version}"\n'), (0, ""))

    def test_another_system_learns_what_is_supported_and_the_container_command(self):
        for os_release, name in ("", "Darwin"), ('ID=fedora\nPRETTY_NAME="Fedora Linux 41"\n', "Fedora Linux 41"):
            code, message = self.check(os_release)
            self.assertEqual(code, 1)
            self.assertRegex(message, f"^Tallystick supports Debian 12 and 13, and this is {name}.\n.*\n  docker compose up demo")
        self.assertEqual(self.check("", TALLY_ANY_SYSTEM="1")[0], 0)

    def test_ubuntu_goes_ahead_as_untested_only_if_it_has_every_package(self):
        code, message = self.check(self.UBUNTU)
        self.assertEqual(code, 0)
        self.assertIn("Ubuntu 24.04 LTS, which is untested", message)
        code, message = self.check(self.UBUNTU, LACKING="libcaf-dev")
        self.assertEqual(code, 1)
        self.assertRegex(message, "lacks these packages: libcaf-dev.\n.*\n  docker compose up demo")


class Compiler(ScriptTest):
    def configure(self, version, *options):
        self.put("CMakeLists.txt", "cmake_minimum_required(VERSION 4.4)\nproject(sample CXX)\nset(TALLY_PROGRAMS ON)\n"
                                   f"set(CMAKE_CXX_COMPILER_VERSION {version})\ninclude({ROOT}/tools/cmake/compiler.cmake)\n")
        finished = self.run_script("cmake", "-B", "build", "-G", "Ninja", *options)
        return finished.returncode, " ".join(finished.stderr.split())

    def test_cmake_refuses_an_old_compiler_and_one_whose_programs_do_not_start_until_that_is_repaired(self):
        for version, flags, remedy in ("15.2", "", "needs GCC 16"), ("16.1", "-Wl,--dynamic-linker=/missing", "sudo ldconfig"):
            code, message = self.configure(version, f"-DCMAKE_EXE_LINKER_FLAGS={flags}")
            self.assertEqual(code, 1)
            self.assertIn(remedy, message)
        self.assertEqual(self.configure("16.1", "-DCMAKE_EXE_LINKER_FLAGS="), (0, ""))


class Estimate(ScriptTest):
    def estimate(self, jobs):
        self.put("tools/jobs", f"#!/bin/sh\necho {jobs}\n", executable=True)
        return self.output("bash", "-c", f"source '{ROOT}/tools/setup.sh'; optimized_build_time")

    def test_the_build_time_estimate_counts_performance_critical_units_that_are_not_yet_optimized(self):
        rows = [(5, "a_quick.dir/a_quick_1"), (200, "a_quick.dir/a_quick_1"), (100, "a_quick.dir/a_quick_2"),
                (900, "a_cold.dir/a_cold_3")]
        self.put("build/release/.ninja_log", "# ninja log v5\n" + "".join(
            f"1000\t{1000 + 1000 * seconds}\t0\t{unit}.cpp.o\t0\n" for seconds, unit in rows))
        whole = int(self.estimate(1).removesuffix(" minutes"))
        self.assertGreater(whole, 5)
        self.assertAlmostEqual(int(self.estimate(16).removesuffix(" minutes")), whole * 2 / 3, delta=1)  # the longest unit
        self.put("build/release/a.dir/a_1.cpp.o", "")
        self.assertAlmostEqual(int(self.estimate(1).removesuffix(" minutes")), whole / 3, delta=1)
        self.put("build/release/a.dir/a_2.cpp.o", "")
        self.assertEqual(self.estimate(1), "a minute")


if __name__ == "__main__":
    main()
