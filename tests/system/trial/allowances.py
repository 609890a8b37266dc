"""All that the trial lets a group get away with. A run counts each use.

An allowance needs evidence. Either on_kafka.py shows the same on plain Kafka, with the same client and fault, or the entry quotes
the manual. checks_test.py checks that.
"""

from dataclasses import dataclass


@dataclass(frozen=True)
class Allowance:
    what: str
    limit: str = ""  # Words of docs/limits.md.


ALLOWANCES = {
    "faulty member": Allowance(
        "A member that has crashed, hung or been removed may be fenced, share a partition and repeat records."
    ),
    "long outage": Allowance(
        "If no coordinator responds for longer than a session bears, members may be fenced and repeat records."
    ),
    "unreleased instance id": Allowance(
        "A static KIP-848 member fails while the session of its crashed predecessor lasts."
    ),
    "refused commit": Allowance("A few commits in a row may be refused."),
    "commit in a rebalance": Allowance("A classic member repeats the records whose commit a rebalance has refused."),
    "close in a rebalance": Allowance(
        "A classic Java member that closes during a rebalance loses its partitions, without a commit."
    ),
    "close after a refused sync": Allowance("So does one whose SyncGroup has just got REBALANCE_IN_PROGRESS."),
    "unannounced join": Allowance(
        "KafkaJS reports no revocation before a join that it begins itself, although it stops reading."
    ),
    "dropped commit": Allowance("KafkaJS does not repeat a commit while its coordinator changes, so a batch repeats."),
    "overtaken commit": Allowance(
        "librdkafka can repeat a commit whose response was lost after a newer one, so records repeat."
    ),
    "blocked commit": Allowance(
        "A new coordinator starts a dead member's session again. A synchronous commit of cooperative librdkafka"
        " waits for that rebalance, and can exceed the poll interval."
    ),
    "stale start": Allowance(
        "If librdkafka loses a partition while it looks up its start, it fetches from there all the same."
        " It can return those records when it gets the partition back."
    ),
    "lost leave": Allowance("librdkafka does not leave if it closes while it reconnects."),
    "lost static leave": Allowance("If that was a static KIP-848 member, its successor fails while the session lasts."),
    "close in a join": Allowance(
        "librdkafka does not leave if it closes during its first KIP-848 heartbeat, so a static successor fails."
    ),
    "endless close": Allowance(
        "A librdkafka share consumer leaves and then hangs if it closes while it looks up its first assignment's topic."
    ),
    "close without a server": Allowance("franz-go closes without a commit if new connections close at once."),
    "no server: franz-go": Allowance(
        "franz-go loses its partitions, without a commit, if new connections close at once."
    ),
    "no server: kafka-python": Allowance("kafka-python fails if new connections close at once."),
    "closed connections: sarama": Allowance("sarama returns an error if its connections close during a join."),
    "closed connections: kafkajs": Allowance("KafkaJS crashes if all its connections close."),
    "late rejoin": Allowance(
        "sarama sends its requests one by one. On a late link it can miss every rebalance, so its group need not settle."
    ),
    "failed late rejoin": Allowance("A cooperative sarama member that was removed for that returns an error."),
    "abandoned join": Allowance(
        "A kafka-python leader that rejoins for new partitions stops for good if its poll ends before the SyncGroup does."
    ),
    "resumed reading": Allowance("KafkaJS reads its old partitions again if its connection closes during a join."),
    "closed connections: java": Allowance(
        "A classic Java leader asks for a rebalance if all its connections close.",
        "a classic Java leader can ask for a rebalance",
    ),
    "blocked thread": Allowance("A Streams thread that takes over tasks on a late link can miss its poll timeout."),
    "lost acknowledgement": Allowance("A share group delivers a record again if its member's connection closes."),
    "moved leader": Allowance(
        "A share consumer drops its acknowledgements for a partition whose leader has changed, so records repeat."
    ),
    "fetch ahead": Allowance(
        "Work on a key may overlap if franz-go loses its connection.", "a consumer that fetches while it works"
    ),
    "lock expires behind a renewal": Allowance("Java holds records back while it renews one, so their locks expire."),
    "late copy behind a renewal": Allowance("Java returns such a record although another member has got it since."),
    "two copies behind a renewal": Allowance("Java returns such a record twice in one poll, and fails in the next."),
    "commitSync with a renewal": Allowance(
        "Java can stop polling after it, so RenewingMember.java commits renewals asynchronously."
    ),
    "slow settling": Allowance("A group may take a session and a few heartbeat intervals to settle."),
    "upstream without hosts": Allowance(
        "After a long outage, a partition of a relayed group may have two readers.",
        "the upstream removes the members of relayed groups",
    ),
    "older backup": Allowance(
        "After its restore, members may be fenced, share a partition and repeat records. None may fail.",
        "Members that have changed since a backup",
    ),
    "short poll": Allowance(
        "kafka-python gives up its commit before a join when its poll ends, so it loses it if it must reconnect.",
        "So may kafka-python with short polls",
    ),
    "failed command": Allowance(
        "A command fails while its group has no coordinator.", "A command fails if no host serves"
    ),
    "unrepeated command": Allowance(
        "A live reset, a skip or a change of topics fails if its host stops.", "must not happen twice"
    ),
    "refused preview": Allowance(
        "A classic group may rebalance after an outage or when its steering ends, for longer than a dry run waits.",
        "A dry run fails if a classic group rebalances for over 8 s",
    ),
    "called-off move": Allowance(
        "If a restore calls a move off, the next is refused while the group settles.",
        "A restore calls a running move off",
    ),
    "stale topic": Allowance(
        "A command may not find a partition that was just added.", "A host learns of a new topic or partition"
    ),
    "unconfirmed reset": Allowance("A reset may end without a known result beside another.", "cannot confirm its own"),
}
