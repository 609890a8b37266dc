"""Tests that the documentation checks detect the faults they exist for."""

import random
import tempfile
import unittest
from pathlib import Path

import links
import option_tables


class ToolsTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.page = self.root / "page.md"

    def broken(self, text):
        self.page.write_text(text, "utf-8")
        problems = links.broken_links(self.root, self.page)
        return [problem.removeprefix(f"{self.page}:") for problem in problems]

    def test_reports_missing_files_and_headings(self):
        self.assertEqual(
            self.broken("[a](gone.md)\n[b](page.md#code)\n```\n# code\n```"),
            ["1: no such file: gone.md", "2: no such heading: page.md#code"],
        )

    def test_accepts_valid_links_and_ignores_code_and_urls(self):
        text = "# A `b_c.h`\n# D\n# D\n[a](#a-b_ch) [d](page.md#d-1)\n"
        self.assertEqual(self.broken(text + "`[](int)` [u](https://example.org)"), [])

    def test_only_the_manual_may_not_link_to_sources(self):
        (self.root / "docs").mkdir()
        for name in ("LICENSE", "dev"):
            (self.root / name).touch()
        self.assertEqual(self.broken("[a](dev)"), [])
        self.page = self.root / "docs/page.md"
        self.assertEqual(
            self.broken("[a](../LICENSE) [b](page.md) [c](../dev)"),
            ["1: not installed with the manual: ../dev"],
        )

    def test_finds_a_broken_link_after_random_markup(self):
        rng = random.Random(1)
        tokens = ["[", "](", ")", "#", "# ", "` ", "\n", "%00", "é", "x" * 300]
        for _ in range(500):
            text = "".join(rng.choices(tokens, k=30)) + "\n[a](gone.md)"
            self.assertIn("no such file: gone.md", self.broken(text)[-1])

    def test_row_shows_inherited_default_and_limit(self):
        option = {"name": "a", "default_of": "b", "min": "0", "max_of": "c"}
        table = option_tables.option_table("Option", [option | {"doc": "x|y"}] * 2)
        self.assertEqual(table.splitlines()[3:], [r"| `a` | `b` | `0` to `c` | x\|y. |"])

    def test_rejects_an_undocumented_option(self):
        with self.assertRaisesRegex(ValueError, "a has no description"):
            option_tables.option_row({"name": "a"})

    def test_rejects_an_incomplete_build(self):
        with self.assertRaisesRegex(ValueError, "not built.*org.muster.offsets"):
            option_tables.read_manifests(self.root)

    def test_rejects_a_stale_page(self):
        self.page.write_text("old\n")
        option_tables.check(self.page, "old\n")
        with self.assertRaisesRegex(ValueError, "out of date"):
            option_tables.check(self.page, "new\n")


if __name__ == "__main__":
    unittest.main()
