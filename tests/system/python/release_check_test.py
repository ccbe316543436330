"""tools/release_check, with stand-ins for the slow programs that it runs."""

import json
import re

from scripts import ScriptTest
from support import ROOT, main


class ReleaseCheck(ScriptTest):
    def setUp(self):
        super().setUp()
        self.put(".gitignore", "build\n")
        self.put("tools/setup.sh", "install_missing() { :; }\nbuild() { mkdir -p build/release; }\nbuild_optimized() { :; }\n")
        self.put(".ci/linted", "")
        history = ["sh", "-c", "echo seed $TALLY_SIMULATION_FIRST; exit ${HISTORY:-0}"]
        listing = json.dumps({"tests": [{"name": "a history", "command": history}]})
        for name, script in (("tools/test_on_debian", 'echo "on $1:" $(bash -c "$2")'), ("run", "true"),
                             ("test", 'echo "test$1 turn=$TALLY_TURN."'), ("tools/arm64/check", "echo equal"),
                             ("tools/container/check", "echo ran"), ("tools/lint", "echo $1 | tee .ci/linted"),
                             ("tools/jobs", "echo 1"), ("tests/system/python/rehearse.py", "true"),
                             ("tools/fuzz", 'echo zip plan; [ "$2" != "${CRASH:-none}" ]'),
                             ("bin/ctest", f"echo '{listing}'")):
            self.put(name, f"#!/bin/sh\n{script}\n", executable=True)
        self.put("tests/system/python/cluster_upgrade_test.py", "import os; print('from', os.environ['TALLY_OLD_BUILD'][-22:])")
        script = re.sub(r'(?<=PREVIOUS_RELEASE = ")\w+', self.commit(), (ROOT / "tools/release_check").read_text())
        self.put("tools/release_check", script, executable=True)
        self.commit()

    def failing(self, *arguments, **variables):
        finished = self.run_script("tools/release_check", *arguments, **variables)
        self.assertNotEqual(finished.returncode, 0)
        return finished.stdout + finished.stderr

    def test_it_runs_every_step_with_all_seeds(self):
        finished = self.run_script("tools/release_check", "--first-seed", 77, TALLY_TURN="3")
        self.assertEqual(finished.returncode, 0, finished.stdout + finished.stderr)
        steps = dict.fromkeys(re.findall(r"(\w+) +passed", finished.stdout))
        self.assertEqual(" ".join(steps), "tests asan upgrade seeds fuzz lint image arm64")
        self.assertIn("on trixie: test turn=. test--release turn=.", finished.stdout)
        self.assertIn("test--asan turn=.", finished.stdout)
        self.assertIn("seed 77", finished.stdout)
        self.assertIn("from previous/build/release", finished.stdout)

    def test_it_runs_only_the_named_steps_and_leaves_no_record(self):
        self.assertEqual(re.findall(r"(\w+) +passed", self.output("tools/release_check", "lint", "image")), ["lint", "image"])
        self.assertEqual(self.output("git", "status", "--porcelain"), "")

    def test_it_refuses_changes_that_a_clone_would_lack(self):
        self.put("edit", "")
        self.assertIn("Commit or stash", self.failing("lint"))

    def test_a_failed_skipped_or_empty_check_is_no_pass(self):
        self.assertRegex(self.failing(CRASH="plan"), "passed +zip.*\nfuzz +FAILED +plan")
        self.assertRegex(self.failing("seeds", HISTORY="77"), "NOT RUN +a history")
        self.put("bin/ctest", "#!/bin/sh\necho '{\"tests\": []}'\n")
        self.commit()
        self.assertRegex(self.failing(), "seeds +NOT RUN")
        self.assertIn("no step fuz", self.failing("fuz"))


if __name__ == "__main__":
    main()
