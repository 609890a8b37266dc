"""What the trial does only to share groups."""

from random import Random

from support.wait import wait_for
from system.trial.group import PATIENCE_S, Group, Refused
from system.trial.moves import move, selector

FLOOD = 4500  # More than a partition's locks, even after its key has been worked on for PATIENCE_S.


def skip_in_flight(group: Group, _: Random) -> None:
    """Skips a record that is delayed or being renewed. Its member may be quicker, and then the skip must be refused."""
    seen = len(group.events)

    def candidates() -> list[tuple[int, int]]:
        return [
            (event["partition"], event["offset"])
            for event in group.events[seen:]
            if event.get("releases") or event["type"] == "renewing"
        ]

    wait_for("a release or a renewal", lambda: group.sees(lambda _: candidates()), PATIENCE_S, pause=0.1)
    partition, offset = candidates()[-1]
    try:
        move(group, {partition: offset + 1}, "skip", *selector(group, [partition]), "--offset", offset)
    except Refused as refusal:
        if not any(text in str(refusal) for text in ("already", "has passed", "meanwhile")):
            raise


def flood_and_purge(group: Group, random: Random) -> None:
    """Other keys must pass the flood of one, and a purge must end it. It comes last, because rewinds need the first records."""
    partition = random.choice(sorted(group.traffic.busy))
    settled = group.traffic.committed(partition)
    wait_for(
        "the records so far to be settled",
        lambda: any(
            row["partition"] == partition and (row["committed"] or 0) > settled[-1]
            for row in group.describe()["offsets"] or []
        ),
        PATIENCE_S,
        pause=1,
    )
    group.announce(f"flood one key of partition {partition}")
    group.traffic.write([partition], FLOOD, "hot")
    end, seen = group.traffic.ends[partition], len(group.events)
    wait_for(
        "another key to pass the flood",
        lambda: group.sees(
            lambda _: any(
                event["type"] == "read" and event["partition"] == partition and event["offset"] >= end
                for event in group.events[seen:]
            )
        ),
        PATIENCE_S,
        pause=0.5,
    )
    group.record("purging", partition=partition, end=end)
    group.traffic.delete_before(partition, end)
    group.record("purged", partition=partition, end=end, settled=settled)
    group.settle()
