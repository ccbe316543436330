"""A result is on the disk before it gets its name, and its name is on the disk before the command ends."""

import os
import re
import subprocess
import time

from support import TALLY, ProgramTest, main


class DurableFiles(ProgramTest):
    def published_by(self, *arguments):
        """Checks the order of the command's system calls. Returns the numbers of files in `out` and of syncs."""
        if subprocess.run("strace -o /dev/null true", shell=True).returncode != 0:
            self.skipTest("failing syncs (strace may not trace here)")
        out = self.folder.resolve() / "out"
        subprocess.run(["strace", "-y", "-o", "calls", "-e", "trace=/^(write|rename|fsync|syncfs)", TALLY, *arguments, out],
                       cwd=self.folder, check=True, stdout=subprocess.DEVNULL)
        unsynced, published, syncs = set(), 0, 0
        for call, path in re.findall(rf'^(\w+)\(.*?[<"]({out}[^>"]*)', (self.folder / "calls").read_text(), re.MULTILINE):
            if call.startswith("write"):
                unsynced.add(path)
            elif call.startswith("rename"):
                self.assertNotIn(path, unsynced)
                unsynced.add(os.path.dirname(path))
                published += 1
            else:
                unsynced = set() if call == "syncfs" else unsynced - {path}
                syncs += 1
        self.assertEqual(unsynced, set())
        self.assertEqual(published, sum(file.is_file() for file in out.rglob("*")))
        return published, syncs

    def test_statements_are_synced_one_by_one_or_together(self):
        self.tally("init", "--yes", "--no-console")
        export = ("period", "export", time.strftime("%Y-%m", time.gmtime()), "--out")
        self.assertEqual(self.published_by(*export)[0], 3)
        self.start_node("data")
        for number in range(69):
            self.tally("investor", "deposit", f"investor-{number}", 100 + number)
        export = ("period", "export", time.strftime("%Y-%m", time.gmtime()), "--out")
        (self.folder / "out").rename(self.folder / "first")
        self.assertEqual(self.published_by(*export), (210, 3))


if __name__ == "__main__":
    main()
