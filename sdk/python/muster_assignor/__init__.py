"""Server-side assignors for Muster. A script defines a subclass of one of the three assignor classes:

    class RoundRobin(ConsumerAssignor):
        def assign(self, group):
            return {p: p.topic.subscribers[p.index % len(p.topic.subscribers)] for p in group.partitions}

Muster runs it with `muster serve --plugin round_robin.py`. `muster_assignor.testing` runs it in a test.
"""

from ._assignors import ConsumerAssignor, ShareAssignor, StreamsAssignor
from ._options import BoolOption, FloatOption, IntOption, ListOption, StringOption
from ._partitions import ConsumerGroup, Member, Partition, ShareGroup, Topic
from ._tasks import StreamsGroup, StreamsMember, Subtopology, Task, TaskPlan
from ._view import BaseAssignorError

__all__ = [
    "BaseAssignorError",
    "BoolOption",
    "ConsumerAssignor",
    "ConsumerGroup",
    "FloatOption",
    "IntOption",
    "ListOption",
    "Member",
    "Partition",
    "ShareAssignor",
    "ShareGroup",
    "StreamsAssignor",
    "StreamsGroup",
    "StreamsMember",
    "StringOption",
    "Subtopology",
    "Task",
    "TaskPlan",
    "Topic",
]
