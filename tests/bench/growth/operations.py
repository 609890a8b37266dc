"""Every command, admin route and admin request, with the worlds in which it is timed. They run in this order."""

from collections.abc import Callable, Collection
from dataclasses import dataclass

from bench.growth.worlds import GROUP, IDLE_GROUP, LARGE_TYPES, World
from support.kafka_wire import Message

EMBEDDED = ("many", *LARGE_TYPES)
GATEWAYS = ("gateway-many", "gateway-large")
MANY = ("many",)
ASSIGNED = ("many", "consumer", "share", "streams")
COMMITTING = ("many", "consumer", "classic", "streams")
GROUP_PATH = "/api/v1/groups/{key}"


@dataclass(frozen=True)
class Command:
    name: str
    arguments: str = ""  # {work} is a scratch folder, and {assignor} one that suits the group.
    worlds: Collection[str] = EMBEDDED
    reaches: str = "server"  # or "files" for the host's configuration, "stopped" if no host may run, or "nothing"
    output: str = "output"  # the file in {work}
    interrupted_s: float | None = None
    refusal: str = ""  # that is expected


@dataclass(frozen=True)
class Route:
    name: str  # the method and the path, as in openapi.yaml
    query: str = ""
    worlds: Collection[str] = EMBEDDED
    status: int = 200


@dataclass(frozen=True)
class Request:
    name: str
    body: Callable[[World], Message]
    worlds: Collection[str] = EMBEDDED
    version: int | None = None


def each_group(key: str, **fields: object) -> Callable[[World], Message]:
    """A request may name 1,000 groups."""
    return lambda world: {key: world.groups[: len(world.groups) // 10 or 1], **fields}


def the_group(**fields: object) -> Callable[[World], Message]:
    return lambda _: {"GroupId": GROUP, **fields}


def resources(world: World, **fields: object) -> Message:
    return {
        "Resources": [{"ResourceType": 32, "ResourceName": name, **fields} for name in each_group("ids")(world)["ids"]]
    }


def share_offsets(world: World) -> list[Message]:
    return [{"TopicName": topic["Name"], **topic} for topic in world.offsets(StartOffset=0)]


TIMEOUT = [{"Name": "lag.stuck.timeout.ms", "Value": "70000"}]
OPERATIONS: list[Command | Route | Request] = [
    Request("ListGroups", lambda _: {}),
    Request("DescribeGroups", each_group("Groups"), ("classic",)),
    Request("ConsumerGroupDescribe", each_group("GroupIds"), ("many", "consumer")),
    Request("ShareGroupDescribe", each_group("GroupIds"), ("share",)),
    Request("StreamsGroupDescribe", each_group("GroupIds"), ("streams",)),
    Request(
        "OffsetFetch",
        lambda world: {"Groups": [{"GroupId": name} for name in each_group("ids")(world)["ids"]]},
        COMMITTING,
    ),
    Request("DescribeShareGroupOffsets", lambda _: {"Groups": [{"GroupId": GROUP}]}, ("share",)),
    Request("AlterShareGroupOffsets", lambda world: {"GroupId": "jobs", "Topics": share_offsets(world)}, ("share",)),
    Request("DeleteShareGroupOffsets", lambda world: {"GroupId": "jobs", "Topics": share_offsets(world)}, ("share",)),
    Request("OffsetCommit", lambda world: {"GroupId": "other", "Topics": world.offsets()}, ("many", "consumer"), 8),
    Request("OffsetDelete", lambda world: {"GroupId": "other", "Topics": world.offsets()[1:]}, ("many", "consumer")),
    Request("DeleteGroups", lambda _: {"GroupsNames": ["other"]}, ("many", "consumer")),
    Request("AlterConfigs", lambda world: resources(world, Configs=TIMEOUT)),
    Request("IncrementalAlterConfigs", lambda world: resources(world, Configs=TIMEOUT)),
    Request("DescribeConfigs", resources),
    Request("ListConfigResources", lambda _: {"ResourceTypes": [32]}),
    Request("DescribeHosts", lambda _: {}, version=0),
    Request("DescribeAssignor", the_group(IncludeMembers=True, IncludeTopics=True), ASSIGNED, 0),
    Request("InspectGroups", each_group("GroupIds", IncludeReport=True, IncludeHistory=True), version=0),
    Request("RebalanceGroup", the_group(DryRun=True), ASSIGNED, 0),
    Request("SteerGroup", the_group(), version=0),
    Request("MoveGroup", the_group(), GATEWAYS, 0),
    *(Route(f"GET {path}", worlds=MANY) for path in ("/healthz", "/readyz", "/api/v1/openapi.yaml")),
    *(Route(f"GET /api/v1/{path}") for path in ("status", "hosts", "plugins", "assignors")),
    Route("GET /api/v1/groups", "sort=lag", (*EMBEDDED, *GATEWAYS)),
    Route(f"GET {GROUP_PATH}/members", "sort=lag"),
    Route(f"GET {GROUP_PATH}/offsets", "sort=lag"),
    *(Route(f"GET {GROUP_PATH}{path}") for path in ("/history", "/configs")),
    Route(f"GET {GROUP_PATH}/topology", worlds=("streams",)),
    Route(f"GET {GROUP_PATH}/dry-run", "assignor={assignor}"),
    Route(f"POST {GROUP_PATH}/rebalance", worlds=ASSIGNED),
    Route(f"POST {GROUP_PATH}/set-config", "name=lag.stuck.timeout.ms&value=80000"),
    # A live reset can name only about 14,000 partitions, so it takes half of the topics.
    Route(f"POST {GROUP_PATH}/reset-offsets", "to_latest=true&live=true&dry_run=true&topic={half_listed}"),
    Route(f"POST {GROUP_PATH}/cancel-reset", "dry_run=true", status=409),
    Route(f"POST {GROUP_PATH}/skip", "topic=topic-0:0&dry_run=true"),
    Route(f"POST {GROUP_PATH}/remove-member", "member=pod-1&dry_run=true"),
    Route(f"POST {GROUP_PATH}/drain", "member=pod-1&dry_run=true"),
    Route("POST /api/v1/drain", "member=pod-1&dry_run=true"),
    Route(f"POST {GROUP_PATH}/move", "to=upstream&dry_run=true&assume_earliest=true", GATEWAYS),
    Command("group move", "--all --to upstream --dry-run --assume-earliest", GATEWAYS),
    Command("group list", worlds=(*EMBEDDED, *GATEWAYS)),
    Command("group offsets", GROUP),
    Command("group history", f"{GROUP} --moves"),
    Command("group advise", worlds=COMMITTING, interrupted_s=8),
    Command("group export", f"{GROUP} --sample-ms 1000", output="group.json"),
    Command("assign", "--assignor {assignor} --input {work}/group.json --join new", reaches="nothing"),
    Command("simulate", "--assignor {assignor} --input {work}/group.json --seconds 30", COMMITTING, "nothing"),
    Command("group rebalance", "--all --assignor {assignor} --dry-run"),
    Command("group reset-offsets", GROUP + " --to-latest --live --dry-run {half}"),
    Command("group skip", f"{GROUP} --topic topic-0:0 --dry-run"),
    Command("group drain", "--all-groups --member pod-1 --dry-run"),
    Command("group remove-member", f"{GROUP} pod-1 --dry-run"),
    Command("reload", "--data-dir {work}/host", reaches="nothing"),
    Command("cluster status"),
    Route(f"POST {GROUP_PATH}/pause", "dry_run=true"),
    Command("group pause", GROUP),
    Route(f"GET {GROUP_PATH}/steering"),
    Route(f"POST {GROUP_PATH}/resume", "dry_run=true&assume_earliest=true"),
    Command("group resume", f"{GROUP} --assume-earliest"),
    Command("group delete", IDLE_GROUP),
    # After these, the host goes on measuring the group.
    Route(f"GET {GROUP_PATH}"),
    Route("GET /metrics", worlds=(*EMBEDDED, *GATEWAYS)),
    Command("group describe", GROUP, (*EMBEDDED, *GATEWAYS)),
    Command("group config", f"{GROUP} --set autoscaling.enable=true"),
    Command("topic list"),
    Command("topic describe", "topic-0"),
    Command("topic create", "fresh --partitions 2"),
    Command("topic add-partitions", "topic-0 --total 9000"),
    Command("topic delete", "topic-0"),
    *(Command(name, worlds=MANY, reaches="nothing") for name in ("version", "help", "manual", "plugin list")),
    *(Command(f"plugin {name}", "uniform", MANY, "nothing") for name in ("describe", "options", "probe", "check")),
    Command("plugin new", "fresh --lang python", MANY, "nothing"),
    *(Command(f"config {name}", worlds=MANY, reaches="files") for name in ("show", "plugins")),
    *(Command(name, reaches="stopped") for name in ("check", "data verify", "data repair")),
    Command("state export", "{work}/state", reaches="stopped"),
    Command("state import", "{work}/state --replace", reaches="stopped"),
    Command("state discard", "--damaged", ("gateway-many",), "stopped", refusal="no shard is damaged"),
    Command("group release", "--all --dry-run", GATEWAYS, "stopped"),
    Command("serve", reaches="stopped"),
]
