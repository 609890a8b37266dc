"""What the lint trusts and what it checks again, in a scratch repository with nothing to install or compile."""

import shutil
import tempfile
import unittest
from pathlib import Path

from support.scratch_repository import ScratchRepository

RECORD = "tests/tidy/lint-passed.txt"
CLEAN, FINDING = '#!/bin/sh\necho "$1"\n', "#!/bin/sh\necho $1\n"


class Dev(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.tree = tree = ScratchRepository(self.home)
        tree.copy(
            "dev",
            "cmake/jobs.sh",
            "tests/ctest.sh",
            "tests/tidy/lint.sh",
            "tests/tidy/headers.py",
            "tests/support/python.sh",
            "tests/support/graph.py",
            ".clang-tidy",
            "CMakePresets.json",
        )
        idle = (
            "install",
            "install_for_build",
            "install_for_tests",
            "install_test_compiler",
            "builds_with_gcc_16",
            "cmake",
            "ninja",
        )
        tree.write(
            "cmake/packages.sh", "builds_with_conda() { false; }\n" + "".join(f"{name}() {{ :; }}\n" for name in idle)
        )
        tree.run("git", "tag", "7fe69bc", tree.commit())  # the name of the first release

    def dev(self, words, status=0):
        return self.tree.run("./dev", *words.split(), status=status)


class Lint(Dev):
    def record(self):
        return (self.tree.root / RECORD).read_text()

    def test_only_a_passing_run_on_a_commit_advances_the_record(self):
        self.tree.write("host/a.sh", CLEAN)
        self.assertIn("needs a clean working tree", self.dev("lint --record", 1))
        first = self.tree.commit()
        self.assertIn("takes no file names", self.dev("lint --record host/a.sh", 1))
        self.dev("lint --no-cache --record")
        self.tree.write("host/b.sh", FINDING)
        faulty = self.tree.commit()
        self.assertIn("host/b.sh failed", self.dev("lint --record", 1))
        self.assertIn(first, self.record())
        self.tree.write(RECORD, self.record().replace(first, faulty))
        self.assertIn("not written by a passing run", self.dev("lint", 1))
        self.tree.run("git", "checkout", RECORD)
        self.tree.write("host/b.sh", CLEAN)
        mended = self.tree.commit()
        self.dev("lint")
        self.assertEqual(self.tree.run("git", "status", "--porcelain"), "")
        self.dev("lint --record")
        self.assertIn(mended, self.record())

    def test_without_the_cache_it_finds_what_a_trusted_commit_and_the_cache_hide(self):
        self.tree.write("host/old.sh", FINDING)
        self.tree.commit()
        self.tree.run("env", "SHELLCHECK_OPTS=--exclude=SC2086", "./dev", "lint", "--no-cache", "--record")
        self.tree.commit()
        self.assertIn("host/old.sh failed", self.dev("lint --no-cache", 1))
        shutil.rmtree(self.home / ".cache")
        self.assertIn("1 more passed at the commit", self.dev("lint"))
        self.tree.write("host/old.sh", CLEAN)
        self.assertIn("no findings", self.dev("lint --no-cache"))

    def test_a_changed_header_has_its_dependents_checked(self):
        for tool in "clang-format-22", "clang-tidy-22":
            self.tree.write(f"build/tools/{tool}", '#!/bin/bash\necho "${@: -1}" >>build/linted\n')
            (self.tree.root / "build/tools" / tool).chmod(0o755)
        self.tree.environment["PATH"] = f"{self.tree.root}/build/tools:{self.tree.environment['PATH']}"
        self.tree.write("tests/tidy/includes.py", "import sys\nprint('compiled', *sys.argv[2:])\n")
        self.tree.write("host/old.cpp", '#include "inner.hpp"\n')
        self.tree.run("git", "tag", "--force", "7fe69bc", self.tree.commit())
        for name, text in {
            "host/inner.hpp": "",
            "host/a/outer.hpp": '#include "inner.hpp"\n',
            "host/other.cpp": "int other;\n",
            "plugins/user.cpp": '#include "a/outer.hpp"\n',
            ".clang-format": "",
        }.items():
            self.tree.write(name, text)
        self.tree.commit()
        self.dev("lint --no-cache --record")
        self.tree.write("host/inner.hpp", "int inner;\n")
        self.tree.write("build/linted", "")
        self.assertIn("compiled host/old.cpp plugins/user.cpp\n", self.dev("lint --dependents"))
        self.assertEqual(
            set((self.tree.root / "build/linted").read_text().split()),
            {"host/inner.hpp", "host/a/outer.hpp", "plugins/user.cpp"},
        )


if __name__ == "__main__":
    unittest.main()
