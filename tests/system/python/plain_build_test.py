"""A plain CMake build must need only g++. The preset `release` compiles rarely run (cold) units with clang instead."""

import json
import shlex
import subprocess

from support import ROOT, ProgramTest, in_turn, main


class PlainBuild(ProgramTest):
    def test_a_single_compiler_can_build_the_unoptimized_units(self):
        subprocess.run(["cmake", "-S", ROOT, "-B", self.folder, "-G", "Ninja", "--log-level=WARNING",
                        "-DCMAKE_BUILD_TYPE=Release", "-DCMAKE_CXX_COMPILER=g++", "-DCMAKE_UNITY_BUILD=ON", "-DTALLY_WERROR=ON",
                        "-DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON"], check=True)
        self.assertNotIn("clang++", (self.folder / "build.ninja").read_text())
        subprocess.run(["ninja", "-C", self.folder, "console_page"], check=True)
        units = [unit for unit in json.loads((self.folder / "compile_commands.json").read_text()) if " -Og " in unit["command"]]
        self.assertGreater(len(units), 10)
        for unit in in_turn(units):
            with self.subTest(unit["file"]):
                subprocess.run(["nice", *shlex.split(unit["command"]), "-fsyntax-only"], cwd=unit["directory"], check=True)


if __name__ == "__main__":
    main()
