"""Makes groups with a known lag, and reads the lag metrics."""

import re
from collections.abc import Mapping
from typing import Any
from support.kafka_codes import COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR

FEW_SHARDS = {"offsets.topic.num.partitions": 4}
LOADING = (COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR)


def commit(connection: Any, group: str, offsets: Mapping[str, Mapping[int, int]]) -> bool:
    """Commits offsets[topic][partition] for a group without members. Returns False while its shard is not ready."""
    response = connection.call(
        "OffsetCommit",
        {
            "GroupId": group,
            "GenerationIdOrMemberEpoch": -1,
            "Topics": [
                {
                    "Name": topic,
                    "Partitions": [
                        {"PartitionIndex": index, "CommittedOffset": offset} for index, offset in partitions.items()
                    ],
                }
                for topic, partitions in offsets.items()
            ],
        },
        version=9,
    )
    errors = {partition["ErrorCode"] for topic in response["Topics"] for partition in topic["Partitions"]}
    assert errors <= {0, *LOADING}, response
    if errors != {0}:
        connection.call("FindCoordinator", {"CoordinatorKeys": [group]})
    return errors == {0}


class Scrape:
    def __init__(self, host: Any) -> None:
        self.text: str = host.get("/metrics")

    def value(self, name: str) -> float | None:
        found = re.search(rf"^{name} (\S+)$", self.text, re.MULTILINE)
        return float(found[1]) if found else None

    def by_group(self, name: str) -> dict[str, float]:
        return {group: value for (group, _), value in self.by_labels(name).items()}

    def by_labels(self, name: str) -> dict[tuple[str, str], float]:
        """The key is the group and its type or topic, escaped as in the scrape."""
        found = re.findall(rf'^{name}{{group="(.*)",(?:type|topic)="(.*)"}} (\S+)$', self.text, re.MULTILINE)
        return {(group, other): float(value) for group, other, value in found}
