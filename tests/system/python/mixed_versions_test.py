"""The drill `mixed-versions`, with a script in place of a release that has an older journal format."""

import json

from support import TALLY, ProgramTest, main


class MixedVersions(ProgramTest):
    def drill(self, version):
        old = self.write("tallyd", f'''#!/bin/sh
[ "$1" != --version ] || exec echo "{version}"
exec "{TALLY.with_name("tallyd")}" "$@"
''')
        old.chmod(0o700)
        return self.run_tally("drill", "run", "mixed-versions", "--nodes", 3, "--old-tallyd", old, "--data", "drill")

    def test_the_cluster_keeps_the_format_of_the_older_program(self):
        finished = self.drill("tallyd 0.3.0, journals up to format 9, rules 9")
        self.assertRegex(finished.stdout, r"I1 +held", finished.stderr)
        for node in "123":
            self.assertEqual(json.loads((self.folder / f"drill/node-{node}/cluster.json").read_text())["knows"], 9)

    def test_a_newer_program_or_another_one_is_refused(self):
        for version in ("tallyd 9.0.0, journals up to format 999, rules 999", "something else"):
            finished = self.drill(version)
            self.assertNotEqual(finished.returncode, 0)
            self.assertIn("tallyd of an earlier release", finished.stdout + finished.stderr)


if __name__ == "__main__":
    main()
