"""What ./dev and CMake install, use and say on systems that lack something."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.host import CHECKOUT
from support.scratch_repository import ScratchRepository

DEBIAN_12 = {
    "libboost-dev": "1.74.0.3",
    "libboost1.81-dev": "1.81.0-5+deb12u1",
    "rustc": "1.63.0+dfsg1-2",
    "rustc-web": "1.85.0",
}
DEBIAN_13 = {"libboost-dev": "1.83.0.2+b2", "libboost1.81-dev": "(none)", "rustc": "1.85.0+dfsg3-1"}
BOOST_AND_RUST = "install 'libboost-dev>=1.81|libboost1.81-dev' 'rustc>=1.85|rustc-web'"


class Dev(unittest.TestCase):
    def setUp(self):
        self.tree = ScratchRepository(Path(self.enterContext(tempfile.TemporaryDirectory())))
        self.tree.copy("dev", "cmake/packages.sh", "cmake/jobs.sh", "CMakePresets.json")
        self.tree.environment["PATH"] = f"{self.tree.root}/bin:{os.environ['PATH']}"
        self.program("bin/sudo", 'exec "$@"')
        self.program("bin/apt-get", 'echo "apt-get $*" >>calls')
        self.program("bin/cmake", 'echo "cmake $*" >>calls; mkdir -p build/release; touch build/release/build.ninja')
        self.program("bin/ninja", "")

    def program(self, name, script):
        self.tree.write(name, f"#!/bin/sh\n{script}\n")
        (self.tree.root / name).chmod(0o755)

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
        for offered, names in (DEBIAN_12, "libboost1.81-dev rustc-web"), (DEBIAN_13, "libboost-dev rustc"):
            self.system(offered)
            self.assertRegex(self.calls(BOOST_AND_RUST), f"install .*=0 {names}\n")

    def test_only_a_sufficient_version_counts_as_installed(self):
        self.system(DEBIAN_12, "installed libboost-dev 1.74.0.3\ninstalled rustc-web 1.85.0\n")
        self.assertRegex(self.calls(BOOST_AND_RUST), "=0 libboost1.81-dev\n")
        self.system(DEBIAN_13, "installed libboost-dev 1.83.0.2\ninstalled rustc 1.85.0\n")
        self.assertEqual(self.calls(BOOST_AND_RUST), "")

    def test_a_package_that_apt_lacks_is_named_and_the_others_are_installed(self):
        self.system(DEBIAN_13)
        self.assertRegex(self.calls("install absent rustc", 1), "=0 rustc\n")
        self.assertIn("do not have absent\n", self.said)

    def test_a_failed_installation_prints_the_requirements(self):
        self.system(DEBIAN_13)
        self.program("bin/apt-get", "exit 100")
        self.program("bin/cmake", "exit 1")
        for command in "CXX=absent ./dev run", "./dev run":
            self.calls(command, 1)
            self.assertRegex(self.said, "(?s)as root, run: .*libboost-dev.*Muster needs GCC 12.*environment.yml")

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
        self.assertRegex(self.said, "with 1 jobs .* about 24 minutes for ./dev run")
        self.calls("./dev build")
        self.assertNotIn("minutes", self.said)

    def test_an_old_go_downloads_a_recent_one_once(self):
        self.program(
            "bin/go",
            'case $2 in GOVERSION) echo go1.19.8 ;; GOARCH) echo amd64 ;; download) echo "$3" >>"$OLDPWD/calls"\n'
            'mkdir -p "$3/bin" "$3/pkg/tool"; echo "echo go1.27.3" >"$3/bin/go" ;; esac',
        )
        self.assertRegex(self.calls("fetch_go; go env GOVERSION"), "^golang.org/toolchain@.*linux-amd64\n$")
        self.assertEqual((self.calls("fetch_go; go env GOVERSION"), self.said), ("", "go1.27.3\n"))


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
