"""A host with a jar that misbehaves, or whose files change."""

import subprocess
import unittest

from support.wait import wait_for
from system.bridges import faults, jars

LIBRARY = "Own$Library.class"


class JavaHost(faults.Faults):
    trace_text = hang_text = "Own$Faulty.assign(Own.java:"

    @classmethod
    def setUpClass(cls):
        cls.classes = jars.compile_java([jars.FIXTURES / "Own.java"])
        cls.library = cls.classes.pop(LIBRARY)

    def write_faulty(self):
        self.write_library(1)
        return jars.write_jar(
            self.work / "faulty.jar", self.classes, "Muster-Assignor: Own$Faulty\nClass-Path: library.jar\n"
        )

    def write_library(self, partition):
        return jars.write_jar(self.work / "library.jar", {LIBRARY: self.library.replace(b"0001", b"%04d" % partition)})

    def test_overwritten_jars_take_effect_only_at_a_reload_that_can_load_them(self):
        files = self.write_faulty(), self.write_library(1)
        with self.serving(files[0], 'classpath = ["library.jar"]') as host:
            self.join(host, "before", [0])
            for file in files:
                file.write_bytes(b"half a deployment")
            self.join(host, "depends", [1])
            refused = self.muster("reload", "--data-dir", host.data_dir)
            self.assertNotEqual(refused.returncode, 0)
            self.assertIn("faulty.jar' is corrupt or not a jar", refused.stdout)
            faults.kill_runtimes(host)
            self.join(host, "depends-after-restart", [1])

            self.write_faulty()
            self.write_library(2)
            self.assertEqual(self.muster("reload", "--data-dir", host.data_dir).returncode, 0)
            wait_for(
                "the reassignment",
                lambda: self.muster("group", "history", "depends", "--server", host.bootstrap).stdout,
                until=lambda history: "assignor-change" in history,
            )
            self.join(host, "depends-too", [2])
            self.assertNotIn("fallback", host.log())

    def test_a_new_jvm_runs_the_jar_and_its_manifests_class_path_after_they_were_deleted(self):
        with self.serving(self.write_faulty()) as host:
            for file in self.work.glob("*.jar"):
                file.unlink()
            faults.kill_runtimes(host)
            self.join(host, "depends", [1])


class JavaParsers(unittest.TestCase):
    def test_damaged_input_is_refused_or_parsed(self):
        subprocess.run(
            ["java", "-XX:TieredStopAtLevel=1", "-cp", jars.API, jars.FIXTURES / "ParsersFuzz.java"], check=True
        )


if __name__ == "__main__":
    jars.require_jdk()
    unittest.main()
