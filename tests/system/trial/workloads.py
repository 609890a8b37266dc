"""The kinds of groups that a seed draws from, and the timers that they share with the hosts."""

from dataclasses import dataclass
from random import Random

SESSION_MS, POLL_MS, LOCK_MS, METADATA_MS = 15000, 18000, 8000, 4000
# A member's last heartbeat may be Kafka's interval old, and it needs a moment to reconnect. So every session outlasts this silence.
BEARABLE_S = SESSION_MS / 1000 - 5 - 2
RETENTION_S = 60  # The shortest that offsets.retention.minutes allows, and the longest of the timers.
REPORT_INTERVAL_S, ACCEPTABLE_LAG = 2, 300
# The topologies of StreamsMember.java that can replace each other, with the id of the sub-topology that reads the group's topic.
TOPOLOGIES = {"first": "0", "retention": "0", "renumbered": "1"}
BACKOFF_MS, DELIVERY_LIMIT = 1500, 10
ABORTED_KEY = "aborted"
BACKLOG = 10  # Every partition starts with at least so many records.

CLASSIC = ("eager", "cooperative")
PROTOCOLS = {
    "java": (*CLASSIC, "consumer", "share", "streams"),
    "librdkafka": (*CLASSIC, "consumer", "share"),
    "franz-go": (*CLASSIC, "consumer", "share"),
    "sarama": CLASSIC,
    "kafka-python": CLASSIC,
    "kafkajs": ("eager",),
}


@dataclass(frozen=True)
class Workload:
    client: str
    protocol: str
    members: int = 2
    partitions: int = 6
    static: bool = False
    # Or never; each-poll, on top of the automatic commits; only on revocation; or only then and in a transaction.
    commits: str = "auto"
    delay_ms: int = 0  # Of the link, in each direction.
    heartbeat_ms: int = 3000  # Of classic members.
    old: bool = False  # Whether it outlives every timer before its first round.
    standbys: int = 0
    idle_partition: int | None = None
    remains: bool = False  # Whether a Streams instance closes without a leave.
    unused_store: bool = False
    transaction_ms: int = SESSION_MS  # The timeout of a Streams instance.
    classic_streams: bool = False
    starts_direct: bool = False  # Whether its first members connect to the upstream.
    ordered: bool = False  # Whether it is a share group with order by key, a retry delay and a transactional producer.
    relayed: bool = False  # Whether upstream.groups leaves it out.
    default_timers: bool = False  # Whether its members have the timeouts of the Java client.
    assignor: str = ""  # Muster's, which then also assigns for classic members.
    portable: bool = False  # Whether it gets only the actions that plain Kafka has too.
    quiet: bool = False  # Whether only its first partition gets records by itself.
    reset: str = "earliest"  # The auto.offset.reset of librdkafka members.

    def is_idle(self, partition: int) -> bool:
        return partition == self.idle_partition or (self.quiet and partition > 0)

    @property
    def member_fields(self) -> dict[str, object]:
        session_ms, poll_ms, metadata_ms = (
            (45000, 300000, 300000) if self.default_timers else (SESSION_MS, POLL_MS, METADATA_MS)
        )
        return {
            **vars(self),
            "session_ms": session_ms,
            "poll_ms": poll_ms,
            "metadata_ms": metadata_ms,
            "lock_ms": LOCK_MS,
            "commits_automatically": self.commits in ("auto", "each-poll"),
        }

    @property
    def type(self) -> str:
        """The prefix of its group configs."""
        return "consumer" if self.protocol in CLASSIC else self.protocol

    @property
    def renews(self) -> bool:
        return (self.client, self.protocol) == ("java", "share") and not self.ordered

    @property
    def max_members(self) -> int:
        return 8 if self.type == "consumer" else 5 if self.ordered else 3

    @property
    def restarts_unseen(self) -> bool:
        """As on Kafka, a static classic leader that restarts keeps the assignment, even if the topic has changed meanwhile."""
        return self.static and self.protocol in CLASSIC

    @property
    def session_s(self) -> float:
        return 45 if self.default_timers else SESSION_MS / 1000

    @property
    def busy_s(self) -> float:
        """For so long, a member can stop polling and keep its membership and its locks. KafkaJS sends no heartbeat meanwhile."""
        if self.default_timers:
            return 300
        return (
            LOCK_MS / 1000 - 3
            if self.type == "share"
            else BEARABLE_S
            if self.client == "kafkajs"
            else POLL_MS / 1000 - 5
        )

    @property
    def settling_s(self) -> float:
        """A dead member's session, and then four of Kafka's heartbeat intervals. Other types must also wait for locks or transactions, and catch up."""
        return self.session_s + 20 + 25 * (self.type != "consumer")

    @property
    def rounds(self) -> int:
        """So many that all groups of a seed take about the same time."""
        return 3 if self.old or self.type == "streams" else 5

    def __str__(self) -> str:
        plain = vars(Workload(self.client, self.protocol))
        return " ".join(
            [
                self.client,
                self.protocol,
                *(f"{name}={value}" for name, value in vars(self).items() if value != plain[name]),
            ]
        )


RELAYED = Workload("java", "eager", partitions=2, relayed=True, default_timers=True)


def draw(random: Random, protocol: str) -> Workload:
    client = random.choice([client for client, protocols in PROTOCOLS.items() if protocol in protocols])
    delay_ms, old = random.choice([0, 0, 10, 50]), random.random() < 0.25
    if protocol == "share":
        return Workload(random.choice([client, "java"]), protocol, delay_ms=delay_ms, old=old)
    if protocol == "streams":
        return Workload(
            client,
            protocol,
            delay_ms=min(delay_ms, 10),
            old=old,
            standbys=random.randint(0, 1),
            idle_partition=random.choice([None, None, 5]),
            unused_store=random.random() < 0.3,
        )
    members, partitions = random.choice([(1, 2), (2, 4), (3, 6), (6, 18)])
    return Workload(
        client,
        protocol,
        members,
        partitions,
        static=random.random() < 0.4 and client != "kafkajs",
        commits=random.choice(["auto", "each-poll", "never"]),
        delay_ms=delay_ms,
        heartbeat_ms=random.choice([1000, 3000]),
        old=old,
    )


def draw_ordered(random: Random) -> Workload:
    """Its members share partitions."""
    return Workload(
        random.choice(["java", "librdkafka", "franz-go"]),
        "share",
        members=4,
        partitions=2,
        delay_ms=random.choice([0, 10]),
        ordered=True,
    )


def draw_all(random: Random) -> list[Workload]:
    protocols = ["consumer", "consumer", "eager", "eager", "cooperative", random.choice(["share", "streams"])]
    return [draw(random, protocol) for protocol in protocols]
