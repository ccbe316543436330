"""The base of the tests that run the project's scripts in a folder of their own."""

import os
import subprocess

from support import ProgramTest


class ScriptTest(ProgramTest):
    def put(self, name, text, executable=False):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        if executable:
            path.chmod(0o755)

    def run_script(self, *command, **variables):
        """Programs in the test's folder `bin` replace those of the machine."""
        environment = {name: value for name, value in os.environ.items() if not name.startswith(("TALLY_", "GIT_"))}
        environment.update(variables, TALLY_IGNORE_SERVICE="1", PATH=f"{self.folder}/bin:{os.environ['PATH']}")
        return subprocess.run(list(map(str, command)), cwd=self.folder, env=environment, capture_output=True, text=True)

    def output(self, *command, **variables):
        finished = self.run_script(*command, **variables)
        self.assertEqual(finished.returncode, 0, finished.stdout + finished.stderr)
        return finished.stdout.strip()

    def commit(self, **variables):
        self.output("git", "init", "--quiet")
        self.output("git", "add", "--all")
        self.output("git", "-c", "user.name=test", "-c", "user.email=test@example.invalid", "-c", "commit.gpgsign=false",
                    "commit", "--quiet", "--allow-empty", "--message", "Change", **variables)
        return self.output("git", "rev-parse", "HEAD")
