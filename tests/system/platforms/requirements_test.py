"""What ./dev and CMake install, use and say on systems that lack something."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.host import CHECKOUT
from support.scratch_repository import ScratchRepository

DEBIAN_12 = {"libboost-dev": "1.74.0.3", "libboost1.81-dev": "1.81.0-5+deb12u1", "mold": "1.10.1+dfsg-1"}
DEBIAN_13 = {"libboost-dev": "1.83.0.2+b2", "libboost1.81-dev": "(none)", "mold": "2.37.1+dfsg-1"}
BOOST_AND_MOLD = "install 'libboost-dev>=1.81|libboost1.81-dev' mold"


class Dev(unittest.TestCase):
    def setUp(self):
        self.tree = ScratchRepository(Path(self.enterContext(tempfile.TemporaryDirectory())))
        self.tree.copy("dev", "cmake/packages.sh", "cmake/jobs.sh", "CMakePresets.json")
        self.tree.environment["PATH"] = f"{self.tree.root}/bin:{os.environ['PATH']}"
        self.program("bin/sudo", 'exec "$@"')
        self.program("bin/apt-get", 'echo "apt-get $*" >>calls')
        self.cmake('echo "cmake $*" >>calls; mkdir -p build/release; touch build/release/build.ninja')
        self.program("bin/ninja", "")

    def program(self, name, script):
        self.tree.write(name, f"#!/bin/sh\n{script}\n")
        (self.tree.root / name).chmod(0o755)

    def cmake(self, script, version="4.4.0"):
        self.program("bin/cmake", f'[ "$1" != --version ] || exec echo cmake version {version}\n{script}')

    def system(self, offered, installed=""):
        self.tree.write(
            "policy", "".join(f"{name}:\n  Installed: (none)\n  Candidate: {offered[name]}\n" for name in offered)
        )
        self.program("bin/apt-cache", "cat policy")
        self.program("bin/dpkg-query", f"printf '{installed}'; exit 1")

    def calls(self, command, status=0):
        self.tree.write("calls", "")
        self.said = self.tree.run("bash", "-ec", f". cmake/packages.sh; {command}", status=status)
        return (self.tree.root / "calls").read_text()

    def test_apt_decides_which_name_has_a_sufficient_version(self):
        for offered, names in (DEBIAN_12, "libboost1.81-dev mold"), (DEBIAN_13, "libboost-dev mold"):
            self.system(offered)
            self.assertRegex(self.calls(BOOST_AND_MOLD), f"install .*=0 {names}\n")

    def test_only_a_sufficient_version_counts_as_installed(self):
        self.system(DEBIAN_12, "installed libboost-dev 1.74.0.3\ninstalled mold 1.10.1\n")
        self.assertRegex(self.calls(BOOST_AND_MOLD), "=0 libboost1.81-dev\n")
        self.system(DEBIAN_13, "installed libboost-dev 1.83.0.2\ninstalled mold 2.37.1\n")
        self.assertEqual(self.calls(BOOST_AND_MOLD), "")

    def test_a_package_that_apt_lacks_is_named_and_the_others_are_installed(self):
        self.system(DEBIAN_13)
        self.assertRegex(self.calls("install absent mold", 1), "=0 mold\n")
        self.assertIn("do not have absent\n", self.said)

    def test_a_failed_installation_prints_the_requirements(self):
        self.system(DEBIAN_13)
        self.program("bin/apt-get", "exit 100")
        self.cmake("exit 1")
        for command in "CXX=absent ./dev run", "./dev run":
            self.calls(command, 1)
            self.assertRegex(self.said, "(?s)as root, run: .*libboost-dev.*Muster needs GCC 16.*environment.yml")

    def test_the_build_follows_the_active_conda_environment(self):
        self.system(DEBIAN_13)
        self.program("with/bin/c++", "")
        self.assertRegex(
            self.calls("CONDA_PREFIX=base ./dev build"), "(?s)apt-get.*--fresh -DCMAKE_IGNORE_PREFIX_PATH=base"
        )
        self.assertRegex(self.calls("CONDA_PREFIX=with ./dev build"), r"\Acmake .*--fresh -DCMAKE_PREFIX_PATH=with")
        self.assertEqual(self.calls("CONDA_PREFIX=with ./dev build"), "")
        self.assertRegex(self.calls("./dev build"), "--fresh( -DMUSTER_WERROR=ON)?\n")

    def test_the_jobs_follow_the_tightest_memory_limit(self):
        def jobs(files):
            for name, text in files.items():
                self.tree.write(f"root/{name}", f"{text}\n")
            return int(self.tree.run("bash", "-euc", ". cmake/jobs.sh; job_count 10 root"))

        v2, v1, gb = "sys/fs/cgroup", "sys/fs/cgroup/memory", 1 << 30
        self.assertEqual(jobs({}), 10)
        self.assertEqual(jobs({"proc/meminfo": "MemAvailable: 7500000 kB"}), 3)
        self.assertEqual(jobs({"proc/meminfo": "MemAvailable: 64000000 kB", "proc/self/cgroup": "0::/a/b"}), 10)
        self.assertEqual(jobs({f"{v2}/a/b/memory.max": "max", f"{v2}/a/memory.max": 16 * gb}), 7)
        self.assertEqual(jobs({f"{v2}/a/memory.stat": f"anon {4 * gb}\nfile {12 * gb}"}), 5)
        self.assertEqual(jobs({"proc/self/cgroup": "0::/", f"{v2}/memory.max": gb}), 1)
        self.assertEqual(jobs({"proc/self/cgroup": "4:memory:/docker/x", f"{v1}/memory.limit_in_bytes": 2**63 - 1}), 10)
        self.assertEqual(jobs({f"{v1}/memory.limit_in_bytes": 5 * gb}), 2)

    def test_a_first_build_says_how_long_it_takes(self):
        self.system(DEBIAN_13)
        self.calls("CMAKE_BUILD_PARALLEL_LEVEL=1 ./dev build")
        self.assertRegex(self.said, "with 1 jobs .* about 40 minutes for ./dev run")
        self.calls("./dev build")
        self.assertNotIn("minutes", self.said)

    def test_an_old_cmake_is_named(self):
        self.system(DEBIAN_13)
        self.cmake("", version="3.31.6")
        self.calls("./dev build", 1)
        self.assertIn("cannot find CMake 4.4 or later", self.said)

    def test_only_the_toolchains_that_are_missing_or_too_old_are_named(self):
        self.program("bin/python3", "echo 3.9.2")
        self.program("bin/javac", "echo javac 25")
        self.program("bin/mvn", "echo 3.9.16")
        self.program("bin/node", "exit 127")
        self.program("bin/cargo", "echo cargo 1.100.0")
        self.program("bin/go", "echo go version go1.19.8 linux/amd64")
        self.calls("name_missing_toolchains go")
        self.assertEqual([line.split()[2] for line in self.said.splitlines()], ["Python", "Maven", "Node.js", "Go"])


class CMake(unittest.TestCase):
    def test_one_error_names_all_that_is_missing_or_too_old(self):
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (work / "include/rocksdb").mkdir(parents=True)
        (work / "include/rocksdb/version.h").write_text("#define ROCKSDB_MAJOR 6\n#define ROCKSDB_MINOR 29\n")
        (work / "lib").mkdir()
        shutil.copy("/dev/null", work / "lib/librocksdb.so")
        hidden = [f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON" for name in ("Boost", "fmt", "GTest")]
        ran = subprocess.run(
            ["cmake", "-GNinja", "-S", CHECKOUT, "-B", work / "build", f"-DCMAKE_PREFIX_PATH={work}", *hidden],
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertEqual((ran.returncode, ran.stderr.count("CMake Error")), (1, 1), ran.stderr)
        for line in (
            "Boost 1.81 or later: not found",
            "fmt 9.1 or later: not found",
            "GTest 1.12 or later: not found",
            "rocksdb 7.8 or later: found 6.29",
        ):
            self.assertIn(line, ran.stderr)
        self.assertNotIn("re2", ran.stderr)

    def test_a_jemalloc_without_aligned_alloc_is_not_linked(self):
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(
            ["cc", "-shared", "-xc", "-", "-o", work / "libjemalloc.so"], input=b"void mallctl(void) {}", check=True
        )
        subprocess.run(
            [
                "cmake",
                "-GNinja",
                "-S",
                CHECKOUT,
                "-B",
                work / "build",
                f"-DCMAKE_LIBRARY_PATH={work}",
                "-DMUSTER_ONLY=protocol;sdk;client;host;plugins",
            ],
            stdout=subprocess.DEVNULL,
            check=True,
        )
        self.assertNotIn(str(work / "libjemalloc.so"), (work / "build/build.ninja").read_text())


if __name__ == "__main__":
    unittest.main()
