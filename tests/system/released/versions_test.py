"""versions_test.py VERSION: where the version and the commit show, and which versions a plugin may ask for."""

import json
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path

from support.host import BUILD, CHECKOUT, MUSTER, Host
from support.scratch_repository import ScratchRepository

VERSION = sys.argv.pop(1)


def output(*words):
    return subprocess.check_output(words, text=True)


class Versions(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_the_command_the_metrics_and_the_list_of_hosts_agree(self):
        commit = re.search(r'build_commit.*"(.*)"', (BUILD / "host/service/version.cpp").read_text())[1]
        self.assertEqual(output(MUSTER, "--version"), f"muster {VERSION}{commit and f' (commit {commit})'}\n")
        with Host(self.work).start() as host:
            host.await_ready()
            label = commit and f'commit="{commit}",'
            self.assertRegex(
                host.http("GET", "/metrics").text, f'muster_build_info{{{label}plugin_abi=.*,version="{VERSION}"}} 1'
            )
            (listed,) = json.loads(host.http("GET", "/api/v1/hosts").text)["hosts"]
            self.assertEqual((listed["version"], listed.get("commit")), (VERSION, commit or None))
            self.assertIn(
                f" {VERSION}{commit and '+' + commit} ", output(MUSTER, "cluster", "status", "--server", host.bootstrap)
            )

    def test_the_cmake_packages_satisfy_requests_up_to_their_version(self):
        good = ["", "0.1", "0.4", "0.4.0", f"{VERSION} EXACT"]  # The manual of 0.4.0 asks for 0.1.
        bad = [f"{VERSION}.1", "99", "0.1.0 EXACT"]
        for package, folder in ("muster_sdk", "share/cmake/muster_sdk"), ("muster_protocol", "protocol"):
            shutil.copy(BUILD / folder / f"{package}-config-version.cmake", self.work)
            (self.work / f"{package}-config.cmake").touch()  # A script cannot define the package's targets.
            script = self.work / "find.cmake"
            script.write_text(
                "".join(
                    f'find_package({package} {request} QUIET PATHS "{self.work}" NO_DEFAULT_PATH)\n'
                    f'message(STATUS "{request}=${{{package}_FOUND}}")\n'
                    for request in good + bad
                )
            )
            self.assertEqual(re.findall("-- (.*)=1", output("cmake", "-P", script)), good)

    def test_cargo_lock_files_of_the_last_release_still_match(self):
        self.assertEqual(tomllib.loads((CHECKOUT / "sdk/rust/Cargo.toml").read_text())["package"]["version"], "0.1.0")

    def test_the_python_package_has_the_version_of_the_release(self):
        self.assertEqual(
            tomllib.loads((CHECKOUT / "sdk/python/pyproject.toml").read_text())["project"]["version"], VERSION
        )

    def test_a_commit_recompiles_one_file_and_a_tree_without_git_builds(self):
        tree = ScratchRepository(self.work)
        tree.copy("cmake/MusterVersion.cmake", "cmake/write_version.cmake")
        tree.write(
            "CMakeLists.txt",
            """cmake_minimum_required(VERSION 3.25)
            project(p VERSION 7.8.9 LANGUAGES C)
            include(cmake/MusterVersion.cmake)
            add_library(p STATIC other.c)
            muster_version_source(p version.c.in)""",
        )
        tree.write("other.c", "int other;\n")
        tree.write("version.c.in", 'char version[] = "<@VERSION@ @COMMIT@>";\n')
        tree.run("cmake", "-GNinja", "-Bbuild", "-DCMAKE_UNITY_BUILD=ON")

        def compiled_for(commit):
            log = tree.run("ninja", "-Cbuild")
            self.assertIn(f"<7.8.9 {commit}>".encode(), (tree.root / "build/libp.a").read_bytes())
            return re.findall(r"Building .*/(.*)\.o", log)

        self.assertEqual(len(compiled_for("")), 2)
        commit = tree.commit()[:8]
        self.assertEqual(compiled_for(commit), ["version.c"])
        self.assertEqual(compiled_for(commit), [])
        tree.write(".gitignore", "")
        self.assertEqual(compiled_for(f"{commit}-dirty"), ["version.c"])
        (tree.root / ".git").rename(self.work / ".git")
        self.assertEqual(compiled_for(""), ["version.c"])


if __name__ == "__main__":
    unittest.main()
