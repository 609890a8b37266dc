"""Progress, the memo and reasons in a Java assignor of each kind, as a test with Trial sees them."""

import json
import subprocess
import unittest

from system.bridges import jars

PROGRESS = {
    "ages_ms": [None, 40],
    "advanced_ms": [None, 7],
    "commit_rates": [None, 0],
    "paused": [0],
    "age_at_least": [1],
}
CONSUMER = {"type": "consumer", "topics": {"t": {"partitions": 2, **PROGRESS}}, "members": ["a"]}


class JavaTrial(jars.JarTest):
    def count(self, memo_size: int, *groups: object) -> subprocess.CompletedProcess[str]:
        jar = jars.write_jar(self.work / "counter.jar", jars.compile_java([jars.FIXTURES / "Counter.java"]))
        files = [f"// A {{comment}}.\n{json.dumps(group)}" for group in groups]
        words = ["java", "-cp", jars.joined([jars.API, jar]), "Counter", str(memo_size), *files]
        return subprocess.run(words, capture_output=True, text=True, check=False)

    def test_every_kind_sees_progress_and_its_memo_and_gives_reasons(self) -> None:
        streams = {"subtopologies": {"t": {"tasks": 2, **PROGRESS}}, "members": ["a"]}
        done = self.count(0, CONSUMER, CONSUMER | {"type": "share"}, streams)
        reasons = "{t-0=.empty false .empty .empty true, t-1=[40] true [7] [0.0] false}"
        expected = [f"1 {reasons}", f"2 {reasons}", f"3 {reasons.replace('t-', 't_')}"]
        self.assertEqual(done.stdout.splitlines(), expected, done.stderr)

    def test_a_memo_over_the_limit_fails_the_run(self) -> None:
        self.assertIn("the memo has 4194305 bytes", self.count(4 << 20, CONSUMER).stderr)


if __name__ == "__main__":
    jars.require_jdk()
    unittest.main()
