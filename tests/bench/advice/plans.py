"""The twenty groups. Each one's true verdict follows from how it is built, with a wide margin."""

from dataclasses import dataclass
from itertools import product
from random import Random

# The traffic begins at second 0, and the advice this much later.
WARM_UP_S = 90
FALLING_BEHIND = ("slow member", "hot partition", "too few members", "stuck")
CLIENTS = list(product(("java", "librdkafka"), ("classic", "consumer")))
# Records a second of a healthy member. A busy Java member commits once in 500 records, so it gets the higher speeds.
SPEEDS = {"java": (30, 50), "librdkafka": (10, 20)}
# The share of the members' time that the even part of the traffic takes.
LOADS = {
    "keeps up": (0.4, 0.7),
    "catching up": (0.5, 0.65),
    "slow member": (0.55, 0.65),
    "hot partition": (0.55, 0.6),
    "too few members": (1.3, 1.6),
    "stuck": (0.4, 0.7),
    "not known yet": (0.4, 0.7),
}
# A group's verdict, and the traits that make its name.
GROUPS = [
    ("keeps up", "steady"),
    ("keeps up", "steady rare"),
    ("keeps up", "steady bursts"),
    ("keeps up", "steady transactions"),
    ("keeps up", "quiet transactions"),
    ("catching up", "outage"),
    ("catching up", "import transactions"),
    ("slow member", "slow"),
    ("slow member", "slow transactions"),
    ("slow member", "slow bursts"),
    ("slow member", "slow rare"),
    ("slow member", "slow outage"),
    ("hot partition", "warm"),
    ("hot partition", "warm transactions"),
    ("hot partition", "hot"),
    ("too few members", "few"),
    ("too few members", "few rare"),
    ("stuck", "hung all"),
    ("stuck", "hung one"),
    ("not known yet", "uncommitted"),
]


@dataclass
class Plan:
    name: str
    verdict: str
    client: str
    protocol: str
    speeds: dict[str, float]  # records a second, by member
    rates: list[float]  # records a second, by partition
    commit_s: int = 5  # 0 if the members never commit
    transaction_s: int = 0
    burst_s: int = 0  # Half of the records come at once, with this period.
    outage_s: int = 0  # At second 0, the traffic of this many earlier seconds is waiting.
    import_s: int = 0  # At second 0, as many records arrive as otherwise do in this time.
    quiet_from_s: int | None = None  # a multiple of `transaction_s`, so that no transaction stays open
    hung: tuple[str, ...] = ()
    hung_from_s: int = WARM_UP_S - 30  # A hung member stays in its group for 300 s, which outlasts the advice.


def draw(verdict: str, traits: list[str], client: str, protocol: str, random: Random) -> Plan:
    members = [f"pod-{number + 1}" for number in range(random.randint(4, 5) if "slow" in traits else 4)]
    if verdict not in ("slow member", "hot partition"):
        members = members[: random.randint(2, 4)]
    each, speed, load = random.randint(4, 6), random.uniform(*SPEEDS[client]), random.uniform(*LOADS[verdict])
    rates = [load * speed / each] * (each * len(members))
    plan = Plan("-".join(traits), verdict, client, protocol, dict.fromkeys(members, speed), rates)
    # A healthy group needs over 450 s for such a backlog, so it is still at it when the advice ends.
    backlog_s = round(random.uniform(450, 700) * (1 - load) / load)
    for trait in traits:
        match trait:
            case "rare":
                plan.commit_s = 60
            case "uncommitted":
                plan.commit_s = 0
            case "transactions":
                plan.transaction_s = random.randint(1, 3)
            case "bursts":
                plan.burst_s = random.randint(20, 40)
            case "quiet":
                plan.quiet_from_s = 30
            case "outage":
                plan.outage_s = random.randint(30, 60) if "slow" in traits else backlog_s
            case "import":
                plan.import_s = backlog_s
            case "slow":
                plan.speeds[random.choice(members)] *= random.uniform(0.25, 0.4)
            case "warm":  # One member could read this partition, but not beside its others.
                rates[random.randrange(len(rates))] = speed * random.uniform(0.85, 0.9)
            case "hot":  # No member could.
                rates[random.randrange(len(rates))] = speed * random.uniform(1.3, 1.6)
            case "hung":
                plan.hung = tuple(members) if "all" in traits else (random.choice(members),)
    return plan


def plans(seed: int) -> list[Plan]:
    """Four seeds in a row give each group each client and protocol."""
    random = Random(seed)
    return [
        draw(verdict, traits.split(), *CLIENTS[(index + seed) % len(CLIENTS)], random)
        for index, (verdict, traits) in enumerate(GROUPS)
    ]
