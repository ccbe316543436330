"""tools/release_check, with stand-ins for the slow programs that it runs."""

import json

from scripts import ScriptTest
from support import ROOT, main


class ReleaseCheck(ScriptTest):
    def setUp(self):
        super().setUp()
        self.put("tools/release_check", (ROOT / "tools/release_check").read_text(), executable=True)
        self.put(".gitignore", "build\n")
        self.put("tools/setup.sh", "install_missing() { :; }\nbuild() { :; }\n")
        history = ["sh", "-c", "echo seed $TALLY_SIMULATION_FIRST; exit ${HISTORY:-0}"]
        listing = json.dumps({"tests": [{"name": "a history", "command": history}]})
        for name, script in (("tools/test_on_debian", "echo on $1"), ("test", 'echo "$1 round=$TALLY_ROUND."'),
                             ("tools/jobs", "echo 1"), ("tests/system/python/rehearse.py", "true"),
                             ("tools/fuzz", 'echo zip plan; [ "$2" != "${CRASH:-none}" ]'), ("bin/ctest", f"echo '{listing}'")):
            self.put(name, f"#!/bin/sh\n{script}\n", executable=True)
        self.commit()

    def failing(self, *arguments, **variables):
        finished = self.run_script("tools/release_check", *arguments, **variables)
        self.assertNotEqual(finished.returncode, 0)
        return finished.stdout + finished.stderr

    def test_it_passes_only_after_every_step_has_passed_on_this_commit(self):
        table = self.failing("debian13", "tests", TALLY_ROUND="3")
        self.assertEqual(table.count("NOT RUN"), 2)
        self.assertIn("--all round=.", table)
        self.assertIn("seed 77", self.output("tools/release_check", "seeds", "fuzz", "--first-seed", 77))
        self.put("edit", "")
        self.assertIn("Commit or stash", self.failing("--table"))
        self.commit()
        self.assertEqual(self.failing("--table").count("NOT RUN"), 4)

    def test_a_failed_skipped_or_empty_check_is_no_pass(self):
        self.assertRegex(self.failing(CRASH="plan"), "passed +zip.*\nfuzz +FAILED +plan")
        self.assertRegex(self.failing(HISTORY="77"), "NOT RUN +a history")
        self.put("bin/ctest", "#!/bin/sh\necho '{\"tests\": []}'\n")
        self.commit()
        self.assertRegex(self.failing(), "seeds +NOT RUN")
        self.assertIn("no step fuz", self.failing("fuz"))


if __name__ == "__main__":
    main()
