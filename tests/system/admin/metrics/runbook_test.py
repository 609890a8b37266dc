"""Every alert has an entry in the runbook and a panel, and no tile of the dashboard is green without data."""

# mypy: disable-error-code="import-not-found"
import re
import unittest

from monitoring import ALERTS, DASHBOARD, FIRST_ROW, PANELS
from support.host import CHECKOUT

RUNBOOK = (CHECKOUT / "docs/runbook.md").read_text()
ENTRIES = re.findall(r"^### (\w+)\n(.*?)(?=^#|\Z)", RUNBOOK, re.MULTILINE | re.DOTALL)


def metrics(query: str) -> list[str]:
    return re.findall(r"\b(?:up|muster_\w+|process_\w+)\b", query)


class Alerts(unittest.TestCase):
    def test_each_alert_has_one_entry(self) -> None:
        self.assertCountEqual([name for name, _ in ENTRIES], ALERTS)

    def test_each_alert_is_named_by_one_panel(self) -> None:
        descriptions = " ".join(panel.get("description", "") for panel in PANELS.values())
        self.assertCountEqual(re.findall(r"\bMuster[A-Z]\w+", descriptions), ALERTS)

    def test_each_entry_has_advice_and_names_the_panel_that_shows_the_metric_of_its_alert(self) -> None:
        for alert, entry in ENTRIES:
            with self.subTest(alert):
                ((advice, title),) = re.findall(r"\A(.*)^Panel: \*(.+)\*\.$", entry, re.MULTILINE | re.DOTALL)
                self.assertTrue(advice.strip())
                self.assertRegex(PANELS[title]["description"], rf"\b{alert}\b")
                shown = [metric for target in PANELS[title]["targets"] for metric in metrics(target["expr"])]
                self.assertIn(metrics(ALERTS[alert])[0], shown)


class Panels(unittest.TestCase):
    def test_their_ids_and_titles_are_unique(self) -> None:
        panels = DASHBOARD["panels"]
        self.assertEqual(len({panel["id"] for panel in panels}), len(panels))
        self.assertCountEqual([panel["title"] for panel in panels if panel["type"] != "row"], PANELS)

    def test_the_runbook_explains_each_tile_of_the_first_row(self) -> None:
        self.assertEqual(re.findall(r"^\| \*(.+?)\* \|", RUNBOOK, re.MULTILINE), FIRST_ROW)

    def test_a_tile_without_data_shows_neither_an_earlier_value_nor_green(self) -> None:
        for title, panel in PANELS.items():
            if panel["type"] == "stat":
                with self.subTest(title):
                    look = panel["fieldConfig"]["defaults"]
                    self.assertEqual(look["noValue"], "Unknown")
                    self.assertTrue(all(target["instant"] for target in panel["targets"]))
                    # Grafana gives a tile without a value the colour of the lowest step.
                    colour = look["color"].get("fixedColor") or look["thresholds"]["steps"][0]["color"]
                    self.assertNotIn("green", colour)


if __name__ == "__main__":
    unittest.main()
