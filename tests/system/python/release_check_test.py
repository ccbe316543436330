"""tools/release_check, with stand-ins for the slow programs that it runs."""

import json
import re

from scripts import ScriptTest
from support import ROOT, main


class ReleaseCheck(ScriptTest):
    def setUp(self):
        super().setUp()
        self.put("tools/release_check", (ROOT / "tools/release_check").read_text(), executable=True)
        self.put(".gitignore", "build\n")
        self.put("tools/setup.sh", "install_missing() { :; }\nbuild() { mkdir -p build/release; }\nbuild_optimized() { :; }\n")
        self.put(".ci/linted", "")
        self.put("tests/messages/page_test.cpp", "docs/page.md")
        self.put("tests/system/python/manual_test.py", "README.md")
        self.put("tests/actors/treasury/fees/fee_test.cpp", "")
        history = ["sh", "-c", "echo seed $TALLY_SIMULATION_FIRST; exit ${HISTORY:-0}"]
        listing = json.dumps({"tests": [{"name": "a history", "command": history}]})
        for name, script in (("tools/test_on_debian", 'echo "on $1:" $(bash -c "$2")'), ("run", "true"),
                             ("test", 'echo "test$1 turn=$TALLY_TURN."'), ("tools/arm64/check", "echo equal"),
                             ("tools/container/check", "echo ran"), ("tools/lint", "echo $1 | tee .ci/linted"),
                             ("tools/list_skips", 'printf "${SKIPS:-}"'),
                             ("tools/jobs", "echo 1"), ("tests/system/python/rehearse.py", "true"),
                             ("tools/fuzz", 'echo zip plan; [ "$2" != "${CRASH:-none}" ]'),
                             ("bin/ctest", f"echo \"$*\" >>build/ctest; echo '{listing}'")):
            self.put(name, f"#!/bin/sh\n{script}\n", executable=True)
        self.commit()

    def failing(self, *arguments, **variables):
        finished = self.run_script("tools/release_check", *arguments, **variables)
        self.assertNotEqual(finished.returncode, 0)
        return finished.stdout + finished.stderr

    def test_it_passes_only_after_every_step_has_passed(self):
        table = self.failing("tests", "docs", TALLY_TURN="3")
        self.assertEqual(table.count("NOT RUN"), 6)
        self.assertIn("on trixie: test turn=. test--release turn=.", table)
        self.assertIn("-R ^(messages: |python: manual_test)", (self.folder / "build/ctest").read_text())
        rest = self.run_script("tools/release_check", "--first-seed", 77)
        self.assertEqual(rest.returncode, 0, rest.stdout + rest.stderr)
        self.assertIn("seed 77", rest.stdout)
        self.assertIn("test--asan turn=.", rest.stdout)
        self.assertNotIn("Debian 13", rest.stderr, "a step that has passed does not run again")
        self.put("edit", "")
        self.assertIn("Commit or stash", self.failing("--table"))

    def test_a_change_voids_only_the_steps_that_depend_on_it(self):
        for file, voided in [("docs/page.md", "docs"), ("README.md", "docs"), ("tools/bench/README.md", "docs"),
                             ("compose.yaml", "docs lint image"),
                             ("tests/system/python/manual_test.py", "tests docs lint"),
                             ("tests/actors/treasury/fees/fee_test.cpp", "tests asan docs seeds lint"),
                             ("tests/system/fuzz/zip.cpp", "tests asan docs fuzz lint"),
                             ("new_folder/a.cpp", "tests asan docs seeds fuzz lint image arm64")]:
            with self.subTest(file):
                self.output("tools/release_check")
                self.put(file, "docs, changed")
                self.commit()
                self.assertEqual(" ".join(re.findall(r"(\w+) +NOT RUN", self.failing("--table"))), voided)

    def test_committed_results_count_in_another_checkout(self):
        self.failing("lint", "fuzz")
        self.commit()
        self.output("git", "clean", "-dfx")
        self.assertEqual(" ".join(re.findall(r"(\w+) +NOT RUN", self.failing("--table"))), "tests asan docs seeds image arm64")

    def test_a_failed_skipped_or_empty_check_is_no_pass(self):
        self.assertRegex(self.failing(CRASH="plan"), "passed +zip.*\nfuzz +FAILED +plan")
        self.assertRegex(self.failing("seeds", HISTORY="77"), "NOT RUN +a history")
        self.assertRegex(self.failing("docs", SKIPS="no browser"), "docs +NOT RUN")
        self.put("bin/ctest", "#!/bin/sh\necho '{\"tests\": []}'\n")
        self.commit()
        self.assertRegex(self.failing(), "seeds +NOT RUN")
        self.assertIn("no step fuz", self.failing("fuz"))


if __name__ == "__main__":
    main()
