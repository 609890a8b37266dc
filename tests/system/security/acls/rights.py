"""Sends every version of every API as users with different rights, and compares with Kafka 4.4.

An outcome lists the topics, groups and transactions that a response names, with their error codes
and authorized operations. If the response refuses nothing, its error codes do not count.
"""

import argparse
import base64
import itertools
import os
import random
import sys
from collections.abc import Iterator
from typing import Any

from api_table import BEFORE_LOGIN, FIRST_VERSIONS, KNOWN_DIFFERENCES, OWN_APIS, table_of
from support.host import CHECKOUT
from support.kafka_codes import (
    ALLOW,
    CLUSTER_AUTHORIZATION_FAILED,
    DELEGATION_TOKEN_AUTHORIZATION_FAILED,
    DENY,
    GROUP,
    GROUP_AUTHORIZATION_FAILED,
    LITERAL,
    PREFIXED,
    TOPIC,
    TOPIC_AUTHORIZATION_FAILED,
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
)
from support.kafka_wire import Message, api_key
from support.wait import wait_for
from world import USERS, World, acl, error_codes

RECORDING = CHECKOUT / "tests/vectors/acls/rights.tsv"
REFUSALS = {
    TOPIC_AUTHORIZATION_FAILED,
    GROUP_AUTHORIZATION_FAILED,
    CLUSTER_AUTHORIZATION_FAILED,
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    DELEGATION_TOKEN_AUTHORIZATION_FAILED,
}
# Kafka does not serve them without a metrics reporter, and Muster only relays them.
NOT_RECORDED = ("GetTelemetrySubscriptions", "PushTelemetry")
NAMES = ("open", "hidden", "absent", "classic", "consumer", "share", "streams", "unknown", "transaction")

Outcomes = dict[tuple[str, int, str], str]  # By row, version and user.


def facts(value: Any, labels: dict[Any, str], owner: str, with_errors: bool) -> Iterator[str]:
    if isinstance(value, list):
        for part in value:
            yield from facts(part, labels, owner, with_errors)
    elif isinstance(value, dict):
        named = [labels[part] for part in value.values() if isinstance(part, str | bytes) and part in labels]
        owner = named[0] if named else owner
        yield from named
        for key, part in value.items():
            if key.endswith("ErrorCode") and part != 0 and with_errors:
                yield f"{owner}{'~' if key.startswith('Ack') else ':'}{part}"
            elif key.endswith("AuthorizedOperations") and part >= 0:
                yield f"{owner}={part:x}"
            elif isinstance(part, dict | list):
                yield from facts(part, labels, owner, with_errors)


def outcome_of(world: World, api: str, response: Message) -> str:
    labels: dict[Any, str] = {world.name(short): short for short in NAMES}
    labels |= {topic_id: short for short, topic_id in world.ids.items()}
    found = set(facts(response, labels, "", not REFUSALS.isdisjoint(error_codes(response))))
    detailed = {fact.replace("=", ":").replace("~", ":").split(":")[0] for fact in found if fact not in NAMES}
    if api == "ShareFetch":  # It may leave out a partition that has neither records nor an error.
        detailed.update(NAMES)
    return " ".join(sorted(found - detailed)) or "-"


def send(world: World, user: str, api: str, request: Message, version: int) -> Message:
    connection = world.connection(user)
    if "MaxRecords" not in request:
        return connection.call(api, request, version)
    session = {
        "GroupId": request["GroupId"],
        "MaxRecords": 1,
        "BatchSize": 1,
        "MemberId": base64.urlsafe_b64encode(os.urandom(16)).decode()[:22],
    }
    if request.get("ShareSessionEpoch"):
        connection.call("ShareFetch", session, version)
    response = connection.call(api, request | session, version)
    connection.call("ShareFetch", session | {"ShareSessionEpoch": -1}, version)
    return response


def run_table(world: World, is_muster: bool) -> Outcomes:
    table = table_of(world)
    covered = {api_key(row.split("/")[0]) for row in (*table, *BEFORE_LOGIN, *NOT_RECORDED)}
    if missing := set(world.admin.versions) - covered:
        sys.exit(f"api_table.py has no request for the API keys {sorted(missing)}")
    outcomes: Outcomes = {}
    for row, request in table.items():
        api = row.split("/")[0]
        # Kafka lists Produce from version 0 but closes the connection below 3.
        first = 3 if api == "Produce" else FIRST_VERSIONS.get(row, 0)
        # Muster does not list its administrative APIs in ApiVersions.
        unlisted = [0] if row in OWN_APIS and is_muster else []
        versions = [one for one in world.admin.versions.get(api_key(api), unlisted) if one >= first]
        for version, user in itertools.product(versions, USERS):
            world.keep_members()
            try:
                response = send(world, user, api, request, version)
            except ConnectionError:
                world.connections.pop(user).close()
                outcomes[row, version, user] = "closed"
                continue
            if row in OWN_APIS:
                code = response.get("Groups", [response])[0]["ErrorCode"]
                outcomes[row, version, user] = str(code if code in REFUSALS else 0)
            else:
                outcomes[row, version, user] = outcome_of(world, api, response)
    return outcomes


def lines_of(outcomes: Outcomes) -> list[str]:
    """Makes a line of the row, versions, users and outcome, for all that share an outcome."""
    users: dict[tuple[str, int, str], list[str]] = {}
    for (row, version, user), outcome in outcomes.items():
        users.setdefault((row, version, outcome), []).append(user)
    versions: dict[tuple[str, str, str], list[str]] = {}
    for (row, version, outcome), names in users.items():
        versions.setdefault((row, ",".join(names), outcome), []).append(str(version))
    return [f"{row}\t{','.join(numbers)}\t{names}\t{outcome}" for (row, names, outcome), numbers in versions.items()]


def read_recording() -> Outcomes:
    rows = [line.split("\t") for line in RECORDING.read_text().splitlines()]
    return {
        (row, int(version), user): outcome
        for row, versions, users, outcome in rows
        for version in versions.split(",")
        for user in users.split(",")
    }


def compare(outcomes: Outcomes, known: dict[tuple[str, str], str]) -> list[str]:
    recorded = read_recording()
    differences: Outcomes = {}
    for (row, version, user), outcome in outcomes.items():
        if row in OWN_APIS:
            usual, special = OWN_APIS[row]
            expected = str(special.get(user, usual))
        else:
            expected = recorded.get((row, version, user), "a version that is not recorded")
        expected = known.get((row, expected), expected)
        if outcome != expected:
            differences[row, version, user] = f"\n    got      {outcome}\n    expected {expected}"
    return lines_of(differences)


def check_regex(world: World) -> list[str]:
    """A regular expression matches only the topics that its subscriber may describe."""
    request = {
        "GroupId": world.name("regex"),
        "MemberId": "member",
        "RebalanceTimeoutMs": 60_000,
        "SubscribedTopicRegex": world.name("(open|hidden)"),
        "TopicPartitions": [],
    }
    assigned: list[bytes] = []

    def has_assignment() -> bool:
        response = world.connection("partial").call("ConsumerGroupHeartbeat", request)
        request["MemberEpoch"] = response["MemberEpoch"]
        assignment = response["Assignment"] or {"TopicPartitions": []}
        assigned.extend(topic["TopicId"] for topic in assignment["TopicPartitions"])
        return bool(assigned)

    wait_for("assignment by regular expression", has_assignment)
    return [] if assigned == [world.ids["open"]] else ["a pattern matched a hidden topic"]


def check_history(world: World) -> list[str]:
    """A group's history lists the moves of only those topics that the user may describe."""

    def topics_for(user: str) -> set[str]:
        request = {"GroupIds": [world.name("consumer")], "IncludeHistory": True}
        group = world.connection(user).call("InspectGroups", request, 0)["Groups"][0]
        return {
            move["Topic"].removeprefix(world.prefix) for rebalance in group["Rebalances"] for move in rebalance["Moves"]
        }

    expected = {"all": {"open", "hidden"}, "partial": {"open"}, "groups": set()}
    return [
        f"the history shows {user} the topics {topics_for(user)}"
        for user, topics in expected.items()
        if topics_for(user) != topics
    ]


def check_internal_topics(world: World) -> list[str]:
    """A streams group's topics are created only for a member that may create them."""

    def is_created_for(user: str) -> bool:
        topic = {"Name": world.name("changelog-" + user)}
        request = world.heartbeat("Streams", "streams-" + user, "member")
        request["Topology"]["Subtopologies"][0]["StateChangelogTopics"] = [topic]
        if any(error_codes(world.connection(user).call("StreamsGroupHeartbeat", request))):
            raise RuntimeError(f"{user} cannot join a streams group")
        return not any(error_codes(world.admin.call("Metadata", {"Topics": [topic], "AllowAutoTopicCreation": False})))

    is_created_for("sees-topics")
    wait_for("internal topic", lambda: is_created_for("all"))
    return ["a topic was created without the right"] if is_created_for("sees-topics") else []


def check_random_sets(world: World, count: int) -> list[str]:
    """Compares Muster's rights on groups with the upstream's rights on topics of the same names."""
    seeded = random.Random(1)
    users = ["none", "read"]
    principals = ["User:*", *("User:" + world.name(user) for user in users)]
    patterns = [world.name(short) for short in ("open", "op", "o", "hidden", "hid", "opener")]
    names = [world.name("open"), world.name("hidden")]
    on_both = sum(1 << operation for operation in (3, 6, 8, 10, 11))
    differences, seen = [], set()
    for number in range(count):
        rules = [
            (
                seeded.choice(principals),
                seeded.choice((LITERAL, PREFIXED)),
                seeded.choice(patterns),
                seeded.randint(2, 11),
                seeded.choice((ALLOW, ALLOW, DENY)),
            )
            for _ in range(seeded.randint(3, 25))
        ]
        world.set_acls(
            [
                acl(principal, (kind, pattern, name), operation, permission)
                for principal, pattern, name, operation, permission in sorted(set(rules))
                for kind in (TOPIC, GROUP)
            ]
        )
        for user, name in itertools.product(users, names):
            topic = world.connection(user).call(
                "Metadata", {"Topics": [{"Name": name}], "IncludeTopicAuthorizedOperations": True}
            )["Topics"][0]
            group = world.connection(user).call(
                "DescribeGroups", {"Groups": [name], "IncludeAuthorizedOperations": True}, 5
            )
            theirs, ours = (
                0 if one["ErrorCode"] else one[key] & on_both
                for one, key in ((topic, "TopicAuthorizedOperations"), (group["Groups"][0], "AuthorizedOperations"))
            )
            seen.add(theirs)
            if ours != theirs:
                differences.append(f"set {number}: {user} has {ours:x}, not {theirs:x}, on {name}")
    return differences + (["the random sets gave too few verdicts"] if len(seen) < 4 else [])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server", choices=KNOWN_DIFFERENCES)
    parser.add_argument("address", help="HOST:PORT of a SASL listener")
    parser.add_argument("--ca", help="use TLS and trust this file")
    parser.add_argument("--record", action="store_true", help="record the outcomes of Kafka 4.4")
    arguments = parser.parse_args()
    world = World(arguments.address, arguments.ca)
    try:
        world.create()
        world.grant_rights()
        outcomes = run_table(world, arguments.server != "kafka")
        if arguments.record:
            RECORDING.write_text("".join(line + "\n" for line in lines_of(outcomes)))
        differences = compare(outcomes, KNOWN_DIFFERENCES[arguments.server])
        differences += check_regex(world) + check_internal_topics(world)
        if arguments.server != "kafka":
            differences += check_history(world)
        if arguments.server in ("gateway", "asked"):
            differences += check_random_sets(world, 30)
    finally:
        world.remove()
    print(*differences, f"{len(outcomes)} requests, {len(differences)} differences", sep="\n")
    sys.exit(1 if differences else 0)


if __name__ == "__main__":
    main()
