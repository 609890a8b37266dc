"""Consumer and share groups, as an assignor sees them. Their objects belong to one run, and must not be changed."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cached_property

from ._fields import Fields
from ._view import BaseMember, Group, Indexed, Unit, read_lists, read_pairs, run_base


class Topic(Indexed):
    __slots__ = ("_group", "id", "name", "partitions")
    name: str
    id: bytes
    """The 16 bytes of the topic id."""
    partitions: Sequence[Partition]

    def __init__(self, group: PartitionGroup, index: int, name: str, topic_id: bytes) -> None:
        self._group, self.index, self.name, self.id = group, index, name, topic_id

    @property
    def subscribers(self) -> Sequence[Member]:
        """The members that subscribe to it, of which there is at least one."""
        return self._group._subscribers[self.index]

    def __repr__(self) -> str:
        return f"<topic {self.name}>"


class Partition(Unit):
    """Partition `number` of `topic`. `index` is its place in `group.partitions`."""

    __slots__ = ("topic",)
    _group: PartitionGroup

    def __init__(self, group: PartitionGroup, index: int, topic: Topic, number: int) -> None:
        self._group, self.index, self.topic, self.number = group, index, topic, number

    @property
    def owner(self) -> Member | None:
        """Its member in the previous target, who may no longer subscribe to it. Share groups use `owners`."""
        owners = self._group._owners[self.index]
        return owners[0] if owners else None

    @property
    def owners(self) -> Sequence[Member]:
        return self._group._owners[self.index]

    @property
    def assignable(self) -> bool:
        """False in a share group while the partition's state is not initialized."""
        flags = self._group._view.raw("assignable")
        return not flags or flags[self.index] != 0

    @property
    def racks(self) -> Sequence[str]:
        """The racks of its replicas."""
        return self._group._partition_racks[self.index]

    @property
    def leader_rack(self) -> str | None:
        """The rack of its leader, if that is known."""
        return self._group._leader_racks[self.index]

    def __repr__(self) -> str:
        return f"<partition {self.topic.name}-{self.number}>"


class Member(BaseMember):
    """A member of a consumer or share group. `index` is its place in `group.members`."""

    __slots__ = ("_group", "_subscription", "instance_rank", "user_data")
    instance_rank: int
    """Its place in Kafka's range order: static members by instance id, then the others."""
    user_data: bytes
    """The user data in a classic member's subscription."""

    def __init__(self, group: PartitionGroup, index: int, member_id: str, subscription: int) -> None:
        self._group, self.index, self.id, self._subscription = group, index, member_id, subscription

    @property
    def topics(self) -> frozenset[Topic]:
        """The topics that it subscribes to."""
        return self._group._subscriptions[self._subscription]

    @property
    def partitions(self) -> Sequence[Partition]:
        """Its partitions in the previous target."""
        return self._group._held[self.index]


class PartitionGroup(Group):
    members: Sequence[Member]
    """In the order of their ids."""
    topics: Mapping[str, Topic]
    """The subscribed topics that exist, by name."""
    partitions: Sequence[Partition]
    """The partitions of all those topics."""

    def __init__(self, view: Fields, flags: int, call_base: Callable[[bytes], Fields]) -> None:
        super().__init__(view, flags, call_base)
        self.members = tuple(
            Member(self, index, *row)
            for index, row in enumerate(zip(view.strings("member_ids"), view.numbers("member_subscription")))
        )
        self._describe(self.members)
        count = len(self.members)
        tags = list(zip(view.strings("tag_keys"), view.strings("tag_values")))
        for member, rank, own_tags, user_data in zip(
            self.members,
            view.numbers("instance_rank") or range(count),
            view.split("tag_first", tags, count),
            view.split("user_data_first", view.raw("user_data"), count),
        ):
            member.instance_rank, member.tags, member.user_data = rank, dict(own_tags), user_data

        ids, first = view.raw("topic_ids"), view.numbers("topic_first")
        self._topics = [
            Topic(self, t, name, ids[16 * t : 16 * t + 16]) for t, name in enumerate(view.strings("topic_names"))
        ]
        for topic, start, end in zip(self._topics, first, first[1:]):
            topic.partitions = tuple([Partition(self, start + p, topic, p) for p in range(end - start)])
        self.topics = {topic.name: topic for topic in self._topics}
        self.partitions = tuple([partition for topic in self._topics for partition in topic.partitions])

    @cached_property
    def _subscriptions(self) -> list[frozenset[Topic]]:
        topics = [self._topics[t] for t in self._view.numbers("subscription_topics")]
        return list(map(frozenset, self._view.split("subscription_first", topics, 1)))

    @cached_property
    def _subscribers(self) -> list[Sequence[Member]]:
        subscriptions = self._view.split("subscription_first", self._view.numbers("subscription_topics"), 1)
        if len(subscriptions) == 1:
            return [self.members] * len(self._topics)
        lists: list[list[Member]] = [[] for _ in self._topics]
        for member in self.members:
            for topic in subscriptions[member._subscription]:
                lists[topic].append(member)
        return list(map(tuple, lists))

    @cached_property
    def _partition_racks(self) -> list[Sequence[str]]:
        racks = tuple([self._racks[rack] for rack in self._view.numbers("partition_racks")])
        return self._view.split("partition_rack_first", racks, len(self.partitions))

    @cached_property
    def _leader_racks(self) -> list[str | None]:
        racks = self._view.numbers("leader_racks") or [-1] * len(self.partitions)
        return [None if rack < 0 else self._racks[rack] for rack in racks]

    @cached_property
    def _held(self) -> list[Sequence[Partition]]:
        lists: list[list[Partition]] = [[] for _ in self.members]
        for partition, owners in zip(self.partitions, self._owners):
            for member in owners:
                lists[member.index].append(partition)
        return list(map(tuple, lists))

    @cached_property
    def _owners(self) -> list[tuple[Member, ...]]:
        view = self._view
        if "current_owner" in view:
            choices: list[tuple[Member, ...]] = [(member,) for member in self.members]
            choices.append(())  # for the index -1
            return [choices[owner] for owner in view.numbers("current_owner")]
        owners: list[tuple[Member, ...]] = [()] * len(self.partitions)
        for member, held in zip(self.members, view.split("current.first", view.numbers("current.partitions"), 0)):
            for partition in held:
                owners[partition] += (member,)
        return owners


class ConsumerGroup(PartitionGroup):
    def assign_with(
        self, name: str, *, members: Iterable[Member] | None = None, partitions: Iterable[Partition] | None = None
    ) -> dict[Partition, Member]:
        """Returns the result of the assignor `name` for these members and partitions, by default all.

        It leaves out a partition to which none of these members subscribes. Raises BaseAssignorError.
        """
        done = run_base(self, name, members=(self.members, members), partitions=(self.partitions, partitions))
        return dict(read_pairs(done, "assigned", self.partitions, self.members))


class ShareGroup(PartitionGroup):
    def assign_with(
        self, name: str, *, members: Iterable[Member] | None = None, partitions: Iterable[Partition] | None = None
    ) -> dict[Partition, list[Member]]:
        """Returns the result of the assignor `name` for these members and partitions, by default all.

        It leaves out a partition that none of these members can have. Raises BaseAssignorError.
        """
        done = run_base(self, name, members=(self.members, members), partitions=(self.partitions, partitions))
        return read_lists(done, "assigned", self.partitions, self.members)
