"""Each rule of the checker accepts a small history that is right, and refuses one that is wrong."""

import base64
import struct
import tempfile
import unittest
from pathlib import Path

import checker
from history import Event, History, Progress, longest_pauses


def at(time: float, kind: str, **fields: object) -> Event:
    return {"type": kind, "time": time, "start": time - 0.1, "group": "consumer", "ok": True, **fields}


def commit(time: float, member: str, offset: int, **fields: object) -> Event:
    return at(time, "commit", member=member, offsets={"0": offset}, **{"epoch": 1, **fields})


def read(time: float, offset: int, **fields: object) -> Event:
    return at(time, "offsets", offsets={"0": offset}, **fields)


def callback(time: float, kind: str, member: str) -> Event:
    return at(time, kind, member=member, partitions=[0])


def config(time: float, **fields: object) -> Event:
    return at(time, "config", group="config-1-x", host="host", shard=0, **fields)


def audit(time: float, found: bool, **fields: object) -> Event:
    return at(time, "configs", present=["config-1-x"] * found, absent=["config-1-x"] * (not found), **fields)


def count(time: float, value: int) -> Event:
    return at(time, "count", key="0", value=value)


def share(time: float, kind: str, member: str, **fields: object) -> Event:
    return at(time, kind, member=member, records={"0": [0]}, **fields)


CLAIM = b"\x89MST\0\1\0host"
PUT, DELETE = b"\x02\x01\x2aconfig-1-x\x01v", b"\x04\x01\x28config-1-x"
END = at(99, "end", offsets={"0": 1})


def write(expected: int, runs: bytes, previous: int = -1) -> bytes:
    return b"\x89MST\0\1\1" + struct.pack(">qqq", expected, previous, 0) + runs


def log(*values: bytes, first: int = 0) -> list[Event]:
    return [
        at(0, "state", shard=0, offset=offset, value=base64.b64encode(value).decode())
        for offset, value in enumerate(values, first)
    ] + [END]


class Rules(unittest.TestCase):
    def rules(self, *events: Event) -> set[str]:
        return {violation.rule for violation in checker.check(list(events))}

    def right(self, *events: Event) -> None:
        self.assertEqual(self.rules(*events) - {"unfinished"}, set())

    def wrong(self, rule: str, *events: Event) -> None:
        self.assertEqual(self.rules(*events) - {"unfinished"}, {rule})

    def test_a_client_may_not_give_up(self) -> None:
        self.wrong("failed_client", at(1, "failed", what="a thread ended"))

    def test_an_acknowledged_offset_stays(self) -> None:
        self.right(commit(1, "a", 5), commit(2, "a", 9), read(3, 9))
        self.wrong("lost_offset", commit(1, "a", 5), commit(2, "a", 9), read(3, 5))
        self.wrong("lost_offset", commit(1, "a", 5), at(2, "offsets", offsets={}))

    def test_a_read_need_not_see_a_concurrent_or_failed_commit(self) -> None:
        self.right(commit(1, "a", 5), commit(2, "a", 9), read(3, 5, start=1.5))
        self.right(commit(1, "a", 5), commit(2, "a", 9, ok=False), read(3, 5))

    def test_a_late_commit_may_overwrite_only_those_of_its_own_member(self) -> None:
        self.right(commit(1, "a", 5, ok=False), commit(2, "a", 9), read(3, 5))
        self.right(commit(11, "a", 5, start=1), commit(12, "a", 9), read(13, 5))
        self.wrong("lost_offset", commit(1, "a", 5, ok=False), commit(2, "b", 9), read(3, 5))

    def test_a_config_that_was_acknowledged_or_read_stays(self) -> None:
        self.right(config(1), audit(2, True))
        self.right(config(1), audit(2, False, start=0.5))
        self.right(config(1, ok=False), audit(2, False), audit(3, True))
        self.wrong("lost_config", config(1), audit(2, False), audit(3, True))
        self.wrong("lost_config", config(1, ok=False), audit(2, True), audit(3, False))

    def test_counts_rise_by_one(self) -> None:
        self.right(count(1, 1), count(2, 2))
        self.wrong("wrong_count", count(1, 1), count(2, 1))
        self.wrong("wrong_count", count(1, 1), count(2, 3))

    def test_a_replaced_owner_may_learn_late_but_may_not_commit(self) -> None:
        replaced = [callback(1, "assigned", "a"), callback(2, "assigned", "b"), commit(3, "b", 5)]
        self.right(*replaced, commit(4, "a", 6, ok=False), callback(5, "lost", "a"))
        self.right(*replaced, commit(4, "a", 4, start=1.5))
        self.right(
            *replaced,
            callback(4, "lost", "a"),
            callback(5, "revoked", "b"),
            callback(6, "assigned", "a"),
            commit(7, "a", 6),
        )
        self.wrong("two_owners", *replaced, commit(4, "a", 6))

    def test_no_heartbeat_is_confirmed_after_its_member_was_seen_to_be_gone(self) -> None:
        beats = [at(1, "heartbeat", member="a"), at(3, "heartbeat", member="a")]
        self.right(*beats, at(2, "members", groups={"consumer": ["a"]}), at(4, "members", groups={"consumer": []}))
        self.right(*beats, at(2, "members", start=0.5, groups={"consumer": []}))
        self.wrong("late_heartbeat", *beats, at(2, "members", groups={"consumer": []}))

    def test_an_accepted_record_is_not_delivered_again(self) -> None:
        accepted = [share(1, "delivered", "a"), share(2, "accepted", "a")]
        self.wrong("redelivered", *accepted, share(3, "delivered", "b"), share(4, "accepted", "b"))
        self.wrong("redelivered", *accepted, share(60, "delivered", "b"))

    def test_a_record_may_be_delivered_again_until_it_is_accepted(self) -> None:
        self.right(
            share(1, "delivered", "a"),
            share(2, "accepted", "a", ok=False),
            share(60, "delivered", "b"),
            share(61, "accepted", "b"),
        )
        self.right(
            share(1, "delivered", "a"), share(2, "delivered", "b"), share(3, "accepted", "b"), share(4, "accepted", "a")
        )
        self.right(
            share(1, "delivered", "a"),
            share(2, "accepted", "a"),
            share(3, "delivered", "b"),
            share(4, "accepted", "b", ok=False),
        )

    def test_clients_see_only_writes_that_count(self) -> None:
        counted, deposed = log(CLAIM, write(1, PUT)), log(CLAIM, CLAIM, write(1, PUT))
        self.right(config(1), audit(2, True), *counted)
        self.right(config(1, ok=False), audit(2, False), *deposed)
        self.wrong("deposed_write", config(1, ok=False), audit(2, True), *deposed)
        self.wrong("deposed_write", config(1), *deposed)
        self.wrong("deposed_write", config(1), *log(CLAIM, write(1, PUT), write(2, DELETE, previous=1)))

    def test_the_state_topic_is_well_formed(self) -> None:
        self.wrong("deposed_write", *log(CLAIM, first=1))
        self.wrong("deposed_write", *log(b"not Muster's"))
        self.wrong("deposed_write", *log(CLAIM, write(1, PUT[:-1])))
        self.wrong("deposed_write", *log(CLAIM, write(1, PUT), write(2, PUT)))

    def test_a_stable_group_keeps_its_epochs_and_partitions(self) -> None:
        before, after = at(2, "stable", groups={"share": {"epoch": 1}}), at(9, "stable", groups={"share": {"epoch": 1}})
        self.right(callback(1, "assigned", "a"), before, commit(3, "a", 1), after, callback(10, "revoked", "a"))
        self.wrong("rebalance", before, at(9, "stable", groups={"share": {"epoch": 2}}))
        self.wrong("rebalance", commit(1, "a", 1), before, commit(3, "a", 2, epoch=2), after)
        self.wrong("rebalance", before, at(3, "streams", state="REBALANCING"), after)
        for kind in ("assigned", "revoked", "lost"):
            self.wrong("rebalance", before, callback(3, kind, "a"), after)

    def test_every_workload_ends_with_all_events_processed(self) -> None:
        whole = [read(1, 1), read(1, 1, group="classic"), count(1, 1), share(1, "delivered", "a"), audit(2, False), END]
        self.assertEqual(self.rules(config(1, ok=False), *whole), set())
        for missing in whole:
            rest = [event for event in whole if event is not missing]
            self.assertEqual(self.rules(config(1, ok=False), *rest), {"unfinished"})


class Following(unittest.TestCase):
    def test_progress_needs_new_work_in_all_partitions_but_one(self) -> None:
        progress, ends = Progress(shards=1), {"0": 5, "1": 5}
        for event in [
            config(1),
            commit(3, "a", 5),
            commit(3, "a", 9, ok=False),
            commit(3, "a", 9, group="classic"),
            count(3, 9),
            at(3, "accepted", records={"1": [8]}),
        ]:
            progress.add(event)
        self.assertEqual(progress.stuck(2, ends), ["configs of shard 0", "group consumer in partitions 0,1"])
        progress.add(config(4))
        progress.add(commit(4, "a", 9))
        self.assertEqual(progress.stuck(2, ends), [])

    def test_a_pause_ends_with_confirmed_work(self) -> None:
        events = [commit(0, "a", 1), commit(9, "a", 2), commit(11, "a", 3, ok=False), commit(13, "a", 3)]
        self.assertEqual(longest_pauses(events, 10, 20)["consumer"], 4)

    def test_half_a_line_is_read_once_it_is_whole(self) -> None:
        with tempfile.NamedTemporaryFile(buffering=0) as file:
            history = History(Path(file.name))
            file.write(b'{"n": 1}\n{"n"')
            self.assertEqual(history.read(), [{"n": 1}])
            self.assertEqual(history.read(), [])
            file.write(b": 2}\n")
            self.assertEqual(history.read(), [{"n": 2}])


if __name__ == "__main__":
    unittest.main()
