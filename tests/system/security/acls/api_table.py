"""One or more requests for every API. They leave the world's topics and members as they are."""

from support.kafka_codes import ALL, ALLOW, BROKER_CONFIG, GROUP_CONFIG, LITERAL, TOPIC, TOPIC_CONFIG
from support.kafka_wire import Message
from world import World, acl

Table = dict[str, Message]  # By API, or by "API/variant".

# They precede the login and need no right. Every connection of the test sends them.
BEFORE_LOGIN = ("ApiVersions", "SaslHandshake", "SaslAuthenticate")

GROUP_DENIED, CLUSTER_DENIED, TOPIC_DENIED = 30, 31, 29
READERS = ("read", "groups", "sees-topics", "partial", "all")
DESCRIBERS = (*READERS, "write", "delete", "alter", "describe")
OWNERS = ("groups", "sees-topics", "partial", "all")
BLIND = dict.fromkeys(("groups", "partial"), TOPIC_DENIED)

# Kafka lacks these APIs. Each has the error of most users, and the users with another one or none.
OWN_APIS: dict[str, tuple[int, dict[str, int]]] = {
    "Reload": (CLUSTER_DENIED, {}),  # Only the local socket accepts it.
    "DescribeHosts": (
        CLUSTER_DENIED,
        dict.fromkeys(("read", "write", "delete", "alter", "describe", "cluster", "all"), 0),
    ),
    "RebalanceGroup": (GROUP_DENIED, dict.fromkeys(OWNERS, 0) | BLIND),
    "RebalanceGroup/share": (GROUP_DENIED, dict.fromkeys(OWNERS, 0) | BLIND),
    "RebalanceGroup/streams": (GROUP_DENIED, dict.fromkeys(OWNERS, 0) | BLIND),
    "DescribeAssignor": (GROUP_DENIED, dict.fromkeys(DESCRIBERS, 0)),
    "InspectGroups": (GROUP_DENIED, dict.fromkeys(DESCRIBERS, 0)),
    "InspectGroups/report": (
        GROUP_DENIED,
        dict.fromkeys(DESCRIBERS, 0) | dict.fromkeys(("groups", "sees-topics", "partial"), CLUSTER_DENIED),
    ),
    "RegisterLookup": (GROUP_DENIED, dict.fromkeys(DESCRIBERS, 0)),
    "RegisterConsumer": (GROUP_DENIED, dict.fromkeys(READERS, 0) | BLIND),
    "RegisterHeartbeat": (GROUP_DENIED, dict.fromkeys(READERS, 0)),
}

# Muster's outcome where it differs on purpose, by row and Kafka's outcome.
KNOWN_DIFFERENCES: dict[str, dict[tuple[str, str], str]] = {
    "kafka": {},
    "embedded": {
        # It refuses the whole request without repeating its partitions.
        ("AlterPartitionReassignments", ":31 absent:31 hidden:31 open:31"): ":31",
        ("ListPartitionReassignments", ":31 absent hidden open"): ":31",
    },
    "gateway": {
        # It checks the member before the upstream sees whether the topic exists.
        ("OffsetCommit/member", "absent:3 hidden:29 open:25"): "absent:25 hidden:29 open:25",
        # It offers no share coordinator, so everyone gets INVALID_REQUEST.
        ("FindCoordinator/share", ":31"): "-",
    },
}
KNOWN_DIFFERENCES["asked"] = KNOWN_DIFFERENCES["gateway"]


def topics(world: World, rest: Message, shorts: str = "open hidden absent") -> list[Message]:
    return [world.topic(short) | rest for short in shorts.split()]


def group_requests(world: World) -> Table:
    name = world.name
    groups = [name(short) for short in ("classic", "consumer", "share", "streams", "unknown")]
    stranger = {"MemberId": "stranger", "GenerationId": 9, "MemberEpoch": 9, "GenerationIdOrMemberEpoch": 9}
    commits = topics(world, {"Partitions": [{"CommittedMetadata": ""}]})
    describe = {"Groups": groups, "GroupIds": groups, "IncludeAuthorizedOperations": True}
    table: Table = {
        "FindCoordinator": {"Key": groups[0], "CoordinatorKeys": groups[:1]},
        "DescribeGroups": describe,
        "ListGroups": {},
        "DeleteGroups": {"GroupsNames": groups[1:]},
        "OffsetCommit": {"GroupId": groups[0], "GenerationIdOrMemberEpoch": -1, "Topics": commits},
        "OffsetCommit/member": stranger | {"GroupId": groups[1], "Topics": commits},
        "OffsetDelete": {"GroupId": groups[0], "Topics": topics(world, {"Partitions": [{"PartitionIndex": 7}]})},
    }
    for variant, asked in ("", topics(world, {"PartitionIndexes": [0]})), ("/all", None):
        fetch = {"GroupId": groups[0], "Topics": asked}
        table["OffsetFetch" + variant] = fetch | {"Groups": [fetch]}
    # The classic plugin serves the first group, and the consumer plugin the second.
    for variant, group in ("", groups[0]), ("/consumer", groups[1]):
        member = stranger | {"GroupId": group, "ProtocolType": "consumer", "ProtocolName": "range"}
        table["JoinGroup" + variant] = member | {
            "SessionTimeoutMs": 30_000,
            "ProtocolType": "other",
            "Protocols": [{"Name": "range"}],
        }
        table["SyncGroup" + variant] = table["Heartbeat" + variant] = member
        table["LeaveGroup" + variant] = member | {"Members": [stranger]}
    for kind in "Consumer", "Share", "Streams":
        table[kind + "GroupDescribe"] = describe
        # An authorized join fails, because the group is of another type.
        other = "consumer" if kind != "Consumer" else "share"
        table[kind + "GroupHeartbeat"] = world.heartbeat(kind, other, "stranger")
        table[kind + "GroupHeartbeat/steady"] = stranger | {"GroupId": name(kind.lower())}
    table["StreamsGroupTopologyDescriptionUpdate"] = stranger | {"GroupId": name("streams")}
    return table


def share_requests(world: World) -> Table:
    group = {"GroupId": world.name("share")}
    state = {"GroupId": world.name("unknown"), "Topics": topics(world, {"Partitions": [{}]}, "absent")}
    acknowledged = topics(
        world,
        {"Partitions": [{"AcknowledgementBatches": [{"FirstOffset": 5, "LastOffset": 5, "AcknowledgeTypes": [1]}]}]},
        "open hidden",
    )
    # The test gives each request a new member. Before an epoch of 1 it opens a session.
    session = group | {"MaxBytes": 1000, "MaxRecords": 1, "BatchSize": 1}
    coordinator = world.name("share:AAAAAAAAAAAAAAAAAAAAAg:0")
    table: Table = {
        "ShareFetch": session | {"Topics": topics(world, {"Partitions": [{}]}, "open hidden")},
        "ShareFetch/acknowledge": session | {"ShareSessionEpoch": 1, "Topics": acknowledged},
        "ShareAcknowledge": session | {"ShareSessionEpoch": 1, "Topics": acknowledged},
        "DescribeShareGroupOffsets": {"Groups": [group | {"Topics": topics(world, {"Partitions": [0]})}]},
        "DescribeShareGroupOffsets/all": {"Groups": [group]},
        "AlterShareGroupOffsets": group | {"Topics": topics(world, {"Partitions": [{}]})},
        "AlterShareGroupOffsets/empty": {
            "GroupId": world.name("empty-share"),
            "Topics": topics(world, {"Partitions": [{}]}),
        },
        "DeleteShareGroupOffsets": group | {"Topics": topics(world, {})},
        "DeleteShareGroupOffsets/empty": {"GroupId": world.name("empty-share"), "Topics": topics(world, {})},
        "FindCoordinator/share": {"KeyType": 2, "CoordinatorKeys": [coordinator]},
    }
    return table | dict.fromkeys(
        (
            "InitializeShareGroupState",
            "ReadShareGroupState",
            "WriteShareGroupState",
            "DeleteShareGroupState",
            "ReadShareGroupStateSummary",
        ),
        state,
    )


def topic_requests(world: World) -> Table:
    partitions = {"Topics": topics(world, {"Partitions": [{"Timestamp": -1}]}), "ReplicaId": -1}
    indexes = topics(world, {"Partitions": [0], "PartitionIndexes": [0]})
    names = [{"Name": world.name(short)} for short in ("open", "hidden", "absent")]
    metadata = {
        "AllowAutoTopicCreation": False,
        "IncludeTopicAuthorizedOperations": True,
        "IncludeClusterAuthorizedOperations": True,
    }
    timeout = {"TimeoutMs": 30_000, "timeoutMs": 30_000}
    # A batch with no records, which is refused after the authorization.
    batch = bytes(11) + b"\x31" + bytes(4) + b"\x02" + bytes(44)
    transactional = batch[:22] + b"\x10" + batch[23:]
    return {
        "Produce": timeout
        | {"Acks": 1, "TopicData": topics(world, {"PartitionData": [{"Index": 7, "Records": batch}]})},
        "Produce/transaction": timeout
        | {
            "Acks": -1,
            "TransactionalId": world.name("transaction"),
            "TopicData": topics(world, {"PartitionData": [{"Index": 7, "Records": transactional}]}, "open hidden"),
        },
        "Fetch": partitions,
        "ListOffsets": partitions | timeout,
        "OffsetForLeaderEpoch": partitions,
        "Metadata": metadata | {"Topics": names},
        "Metadata/ids": metadata | {"Topics": [{"TopicId": one} for one in world.ids.values()]},
        "Metadata/all": metadata,
        "DescribeTopicPartitions": {"Topics": names},
        "DescribeProducers": {"Topics": indexes},
        "CreateTopics": timeout
        | {"validateOnly": True, "Topics": topics(world, {"NumPartitions": 1, "ReplicationFactor": 1})},
        "CreatePartitions": timeout | {"ValidateOnly": True, "Topics": topics(world, {"Count": 2})},
        "DeleteTopics": timeout | {"Topics": names[2:], "TopicNames": [world.name("absent")]},
        "DeleteRecords": partitions | timeout,
        "ElectLeaders": timeout | {"TopicPartitions": indexes},
        "AlterPartitionReassignments": timeout | {"Topics": topics(world, {"Partitions": [{}]})},
        "ListPartitionReassignments": timeout | {"Topics": indexes},
        "AlterReplicaLogDirs": {"Dirs": [{"Path": "/absent", "Topics": indexes}]},
        "DescribeLogDirs": {"Topics": []},
    }


def transaction_requests(world: World) -> Table:
    name = world.name("transaction")
    producer = {"TransactionalId": name, "ProducerId": 1 << 40, "GroupId": world.name("classic")}
    indexes = topics(world, {"Partitions": [0], "PartitionIndexes": [0]}, "open hidden")
    return {
        "FindCoordinator/transaction": {"KeyType": 1, "Key": name, "CoordinatorKeys": [name]},
        "InitProducerId": {},
        "InitProducerId/transaction": {"TransactionalId": name, "TransactionTimeoutMs": 60_000},
        "AddPartitionsToTxn": {
            "Transactions": [producer | {"Topics": indexes}],
            "V3AndBelowTransactionalId": name,
            "V3AndBelowProducerId": 1 << 40,
            "V3AndBelowTopics": indexes,
        },
        "AddOffsetsToTxn": producer,
        "EndTxn": producer,
        "TxnOffsetCommit": producer
        | {"Topics": topics(world, {"Partitions": [{"PartitionIndex": 7, "CommittedMetadata": ""}]})},
        "WriteTxnMarkers": {"Markers": [producer | {"Topics": topics(world, {"PartitionIndexes": [0]}, "absent")}]},
        "DescribeTransactions": {"TransactionalIds": [name]},
        "ListTransactions": {},
    }


def cluster_requests(world: World) -> Table:
    nobody = world.name("nobody")
    binding = acl("User:" + nobody, (TOPIC, LITERAL, nobody), ALL, ALLOW)
    configs = {
        "ValidateOnly": True,
        "Resources": [
            {"ResourceType": kind, "ResourceName": name}
            for kind, name in (
                (TOPIC_CONFIG, world.name("open")),
                (TOPIC_CONFIG, world.name("hidden")),
                (GROUP_CONFIG, world.name("classic")),
                (BROKER_CONFIG, str(world.node)),
            )
        ],
    }
    voter = {"VoterId": 9999, "VoterDirectoryId": b"\x07" * 16, "ClusterId": "another"}
    return {
        "DescribeAcls": binding,
        "CreateAcls": {"Creations": [binding | {"Principal": "untyped"}]},
        "DeleteAcls": {"Filters": [binding]},
        "DescribeConfigs": configs,
        "AlterConfigs": configs,
        "IncrementalAlterConfigs": configs,
        "ListConfigResources": {"ResourceTypes": [TOPIC_CONFIG, GROUP_CONFIG]},
        "DescribeCluster": {"IncludeClusterAuthorizedOperations": True},
        "DescribeQuorum": {"Topics": [{"TopicName": "__cluster_metadata", "Partitions": [{}]}]},
        "UpdateFeatures": {
            "timeoutMs": 30_000,
            "FeatureUpdates": [{"Feature": "absent.version", "MaxVersionLevel": 1}],
        },
        "UnregisterBroker": {"BrokerId": 9999},
        "UnregisterController": {"ControllerId": 9999},
        "AddRaftVoter": voter | {"TimeoutMs": 30_000},
        "RemoveRaftVoter": voter,
        "DescribeClientQuotas": {"Components": [{"EntityType": "user", "Match": nobody}]},
        "AlterClientQuotas": {
            "ValidateOnly": True,
            "Entries": [
                {
                    "Entity": [{"EntityType": "user", "EntityName": nobody}],
                    "Ops": [{"Key": "producer_byte_rate", "Remove": True}],
                }
            ],
        },
        "DescribeUserScramCredentials": {"Users": [{"Name": nobody}]},
        "AlterUserScramCredentials": {"Deletions": [{"Name": nobody, "Mechanism": 1}]},
        "CreateDelegationToken": {},
        "RenewDelegationToken": {},
        "ExpireDelegationToken": {},
        "DescribeDelegationToken": {},
    }


def own_requests(world: World) -> Table:
    group = {"GroupId": world.name("consumer"), "DryRun": True}
    return {
        "Reload": {},
        "DescribeHosts": {},
        "RebalanceGroup": group,
        "RebalanceGroup/share": group | {"GroupId": world.name("share")},
        "RebalanceGroup/streams": group | {"GroupId": world.name("streams")},
        "DescribeAssignor": group,
        "InspectGroups": {"GroupIds": [group["GroupId"]], "IncludeHistory": True},
        "InspectGroups/report": {"GroupIds": [group["GroupId"]], "IncludeReport": True},
        "RegisterLookup": group,
        "RegisterConsumer": group
        | {
            "SessionTimeout": 30_000,
            "HeartbeatFrequency": 3,
            "FailedHeartbeatThreshold": 3,
            "Topics": [world.name("open"), world.name("hidden")],
        },
        "RegisterHeartbeat": {"GroupId": world.name("unknown")},
    }


# The first version in which a variant makes sense.
FIRST_VERSIONS = {
    "OffsetFetch/all": 2,
    "Metadata/ids": 12,
    "Metadata/all": 1,
    "Metadata": 4,
    "FindCoordinator/transaction": 1,
    "FindCoordinator/share": 6,
}


def table_of(world: World) -> Table:
    return (
        group_requests(world)
        | share_requests(world)
        | topic_requests(world)
        | transaction_requests(world)
        | cluster_requests(world)
        | own_requests(world)
    )
