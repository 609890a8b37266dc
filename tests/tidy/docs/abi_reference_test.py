"""Tests that the check of the ABI reference detects the faults that it exists for."""

import unittest

import abi_reference

HEADER = """
typedef void (*muster_free)(void* owner);
typedef struct muster_table {
  uint32_t struct_size; /* not (*this)(one); */
  void (*send)(void* self,
               void (*done)(void* owner));
  muster_free free;
} muster_table;
"""
PAGE = """
### `muster_table`
| Callback | Precondition | Result | Ownership | Thread |
|---|---|---|---|---|
| `send(done)` | Open. | Sends. | Copied. | Worker |
| `send.done(owner)` | Sent. | Ends. | Freed. | Any |
### `muster_free`
| Function | Precondition | Result | Ownership | Thread |
|---|---|---|---|---|
| `free(owner)` | Unused. | Frees. | Once. | Any |
"""


def problems(header: str = HEADER, page: str = PAGE) -> list[str]:
    return list(abi_reference.problems(header, page))


class AbiReferenceTest(unittest.TestCase):
    def test_accepts_a_complete_page(self) -> None:
        self.assertEqual(problems(), [])

    def test_reports_members_parameters_and_typedefs_without_an_entry(self) -> None:
        names = ["muster_free", "muster_table.send", "muster_table.send.done"]
        self.assertEqual(problems(page=""), [f"{name} has no entry" for name in names])

    def test_reports_each_empty_cell(self) -> None:
        cells = ["Open.", "Sends.", "Copied.", "Worker"]
        for column, cell in zip(abi_reference.COLUMNS, cells, strict=True):
            self.assertEqual(
                problems(page=PAGE.replace(cell, "-")),
                [f"muster_table.send has no {column.lower()}"],
            )

    def test_reports_a_missing_column(self) -> None:
        self.assertIn(
            "muster_free.free has no thread",
            problems(page=PAGE.replace("Thread", "Notes")),
        )

    def test_reports_stale_and_repeated_entries(self) -> None:
        self.assertIn(
            "muster_table.send is not in the headers",
            problems(header=HEADER.replace("send", "post")),
        )
        self.assertIn("muster_table.send has two entries", problems(page=PAGE * 2))


if __name__ == "__main__":
    unittest.main()
