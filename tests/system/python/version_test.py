"""The version and the commit: in the programs, in the cluster's status and in the build."""

import json
import re
import shutil
import socket
import socketserver
import subprocess
import threading

from support import ROOT, TALLY, VERSION, ProgramTest, free_port, main

PROJECT = """cmake_minimum_required(VERSION 3.25)
include(tools/cmake/version.cmake)
project(sample VERSION ${tally_version} LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 23)
include_directories(.)
add_executable(program main.cpp)
add_executable(bystander main.cpp)
add_dependencies(bystander program)
link_commit(program)
"""
MAIN = """#include <cstdio>
#include "actors/host/live/build_version.hpp"
int main() { std::puts(tally::build_commit); }
"""
OUTER_PROJECT = """cmake_minimum_required(VERSION 3.25)
project(outer LANGUAGES CXX)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
include(FetchContent)
FetchContent_Declare(sample SOURCE_DIR ${PROJECT_SOURCE_DIR}/sources)
FetchContent_MakeAvailable(sample)
"""


class Programs(ProgramTest):
    def version_of(self, program):
        line = subprocess.check_output([TALLY.with_name(program), "--version"], text=True)
        match = re.fullmatch(program + r" (\S+), journals up to format (\d+), rules \d+, commit (\w+)(, unoptimized)?\n", line)
        self.assertTrue(match, line)
        return match[1], match[3], int(match[2])

    def test_the_programs_the_python_package_and_the_docs_have_one_version(self):
        version, commit, _ = self.version_of("tally")
        self.assertEqual((version, self.version_of("tallyd")), (VERSION, self.version_of("tally")))
        if (ROOT / ".git").exists():
            self.assertRegex(commit, "^[0-9a-f]{12}$")
        self.assertEqual(set(re.findall(r"tallystick_(.*?)_amd64", (ROOT / "docs/install.md").read_text())), {VERSION})

    def test_tallyd_contains_no_command_drill_backtest_or_console(self):
        symbols = {name: subprocess.check_output(["nm", "--demangle", "--defined-only", TALLY.with_name(name)], text=True)
                   for name in ("tally", "tallyd")}
        for name in ("tally::drill::", "tally::backtest::run_backtest(", "tally::run_job(", "tally::add_command(",
                     "tally::add_investor_commands(", "tally::run_conformance(", "tally::page_file("):
            self.assertEqual({program for program in symbols if name in symbols[program]}, {"tally"}, name)

    def test_the_cluster_status_has_the_version_of_each_reachable_node(self):
        version, commit, _ = self.version_of("tallyd")
        venue, first, second = (f"127.0.0.1:{free_port()}" for _ in range(3))
        profile = (ROOT / "cfg/default.yaml").read_text().replace("  venue: paper", f"  address: {venue}\n  venue: paper")
        self.tally("cluster", "init", "--data", "a", "--name", "a", "--listen", first, "--profile", self.write("p.yaml", profile))
        self.tally("cluster", "join", "--data", "b", "--name", "b", "--listen", second, "--via", first)
        first_node = self.start_node("a")
        self.start_node("b")

        def versions():
            nodes = json.loads(self.tally("cluster", "status", "--json", "--data", "b"))["nodes"]
            return {node["name"]: (node["version"], node["commit"]) for node in nodes}

        self.eventually(lambda: versions() == {"a": (version, commit), "b": (version, commit)})
        self.assertRegex(self.tally("cluster", "status", "--data", "b"), rf"this node.* {version} +{commit}\n")
        self.kill(first_node)
        self.assertEqual(versions()["a"], (None, None))
        self.assertEqual(self.tally("cluster", "status", "--data", "b").count(commit), 1)

    def test_a_console_of_another_release_is_told_so_by_its_node(self):
        self.start_node("data", "--profile", ROOT / "cfg/default.yaml")

        def mismatches(**stated):
            with socket.socket(socket.AF_UNIX) as control, control.makefile() as responses:
                control.connect(str(self.folder / "data/node.sock"))
                control.sendall(json.dumps({"op": "health", "console": "", **stated}).encode() + b"\n")
                return [row["text"] for row in json.loads(responses.readline())["problems"] if row["code"] == "VERSION_MISMATCH"]

        self.assertEqual(mismatches(release=VERSION), [])
        self.assertIn(f"runs Tallystick 99.0.0, but the node runs {VERSION}", *mismatches(release="99.0.0"))
        self.assertIn(f"runs Tallystick 0.5.0 or earlier, but the node runs {VERSION}", *mismatches())

    def test_the_status_reports_a_node_of_another_release(self):
        self.start_node("data", "--profile", ROOT / "cfg/default.yaml")
        running = self.folder / "running.sock"
        (self.folder / "data/node.sock").rename(running)

        class OtherRelease(socketserver.StreamRequestHandler):
            def handle(self):
                with socket.socket(socket.AF_UNIX) as control, control.makefile("rb") as responses:
                    control.connect(str(running))
                    for line in self.rfile:
                        control.sendall(line)
                        self.wfile.write(responses.readline().replace(f'"release":"{VERSION}"'.encode(), b'"release":"0.4.9"'))

        proxy = socketserver.ThreadingUnixStreamServer(str(self.folder / "data/node.sock"), OtherRelease)
        self.addCleanup(proxy.server_close)
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.shutdown)
        status = self.run_tally("status", "--data", "data")
        self.assertEqual(status.returncode, 6)
        self.assertIn("but the node runs 0.4.9.", " ".join(status.stdout.split()))
        self.assertIn("but the node runs 0.4.9.", self.run_tally("config", "show", "--data", "data").stderr)

    def test_a_console_does_not_start_beside_a_node_of_another_release(self):
        class EarlierNode(socketserver.StreamRequestHandler):
            def handle(self):
                for _ in self.rfile:
                    self.wfile.write(b'{"ok": true, "account": "demo", "accounts": []}\n')

        (self.folder / "data").mkdir()
        node = socketserver.ThreadingUnixStreamServer(str(self.folder / "data/node.sock"), EarlierNode)
        self.addCleanup(node.server_close)
        threading.Thread(target=node.serve_forever).start()
        self.addCleanup(node.shutdown)
        ended = self.run_tally("console", "--data", "data", "--listen", "127.0.0.1:0")
        self.assertEqual(ended.returncode, 1)
        self.assertIn(f"this console runs Tallystick {VERSION}, but the node runs 0.5.0 or earlier. Install", ended.stderr)


class Build(ProgramTest):
    def setUp(self):
        super().setUp()
        for name in (".gitattributes", "tools/cmake/version.cmake", "tools/cmake/write_commit.cmake",
                     "actors/host/live/build_version.hpp"):
            (self.folder / "sources" / name).parent.mkdir(parents=True, exist_ok=True)
            text = (ROOT / name).read_text()
            self.write(f"sources/{name}", re.sub("[0-9a-f]{40}", "$Format:%H$", text))  # ROOT may be an archive itself
        self.write("sources/CMakeLists.txt", PROJECT)
        self.write("sources/main.cpp", MAIN)

    def output(self, command):
        return subprocess.check_output(command.split(), cwd=self.folder, text=True).strip()

    def commit(self, folder):
        for command in ("init -q", "add .", "commit -q --allow-empty -m Next"):
            self.output(f"git -C {folder} -c user.name=test -c user.email=test@localhost {command}")
        return self.output(f"git -C {folder} rev-parse HEAD")[:12]

    def rebuilt(self):
        return [path.split("/")[-1] for path in re.findall(r"(?:Building|Linking) CXX \w+ (\S+)", self.output("ninja -C build"))]

    def commit_in_build_of(self, folder):
        self.output(f"cmake -S {folder} -B build -G Ninja")
        self.rebuilt()
        return self.output("build/program")

    def test_a_commit_rebuilds_one_source_and_only_the_programs_that_print_it(self):
        self.assertEqual(self.commit("sources"), self.commit_in_build_of("sources"))
        self.assertIn(f"CMAKE_PROJECT_VERSION:STATIC={VERSION}\n", (self.folder / "build/CMakeCache.txt").read_text())
        self.assertEqual(self.rebuilt(), [])
        commit = self.commit("sources")
        self.assertEqual(self.rebuilt(), ["build_commit.cpp.o", "program"])
        self.assertEqual(self.output("build/program"), commit)

    def test_a_source_archive_knows_its_commit(self):
        commit = self.commit("sources")
        self.output("git -C sources archive -o ../sources.zip HEAD")
        shutil.unpack_archive(self.folder / "sources.zip", self.folder / "unpacked")
        self.assertEqual(self.commit_in_build_of("unpacked"), commit)

    def test_the_commit_of_an_enclosing_project_is_not_taken(self):
        self.write("CMakeLists.txt", OUTER_PROJECT)
        self.commit(".")
        self.assertEqual(self.commit_in_build_of("."), "unknown")
        self.assertEqual(self.commit("sources"), self.commit_in_build_of("."))


if __name__ == "__main__":
    main()
