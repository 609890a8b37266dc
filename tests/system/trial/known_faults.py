"""Faults of Muster that do not fail the trial. It prints each one that it meets. Remove an entry with its fix."""

ENDLESS_WARMUP = "a warm-up never ends while one of its task's changelogs is empty"
SKIPPED_WARMUP = "a task moves without a warm-up to an instance that has had no offsets to report"
MISROUTED_QUERY = "queries use the wrong number of partitions while one is paused"
