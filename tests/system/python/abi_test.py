"""No function of ours has parameters that g++ and clang pass differently."""

import itertools
import re
import shutil

from scripts import ScriptTest
from support import ROOT, TALLY, main

CHECK = ROOT / "tools/check_abi"


class Abi(ScriptTest):
    def test_the_programs_and_libraries_have_no_affected_function(self):
        libraries = [file for folder in ("messages", "persistence", "actors", "lib", "node")
                     for file in (TALLY.parent / folder).rglob("libtally_*.a")]
        self.assertRegex(self.output(CHECK, TALLY, TALLY.with_name("tallyd"), *libraries), r": 0 of \d\d+ functions")

    def test_every_function_that_gets_wrong_arguments_is_reported(self):
        if not shutil.which("clang++-22"):
            self.skipTest("clang 22 is not installed")
        callee = caller = "struct Wide { __int128 v; Wide(int x) : v(x) {} operator __int128() { return v; } };\n"
        calls = ""
        for number, types in enumerate(itertools.product(("long", "__int128", "Wide"), repeat=5)):
            head = f"bool f{number}({', '.join(f'{kind} a{at}' for at, kind in enumerate(types))})"
            values = range(5 * number, 5 * number + 5)
            callee += f"{head} {{ return {' && '.join(f'a{at} == {value}' for at, value in enumerate(values))}; }}\n"
            caller += head + ";\n"
            calls += f'if (!f{number}{tuple(values)}) __builtin_printf("f{number} ");\n'
        self.put("callee.cpp", callee)
        self.put("caller.cpp", f"{caller}int main() {{ {calls} }}")
        self.output("g++", "-c", "callee.cpp")
        self.output("clang++-22", "caller.cpp", "callee.o", "-o", "mixed")
        checked = self.run_script(CHECK, "mixed")
        self.assertEqual(checked.returncode, 1)
        self.assertIn("(long, __int128, __int128, __int128, long)", checked.stdout)
        self.assertLessEqual(set(self.output("./mixed").split()), set(re.findall(r"^f\d+", checked.stdout, re.MULTILINE)))
        self.output("strip", "mixed")
        self.assertIn("not stripped", self.run_script(CHECK, "mixed").stderr)


if __name__ == "__main__":
    main()
