"""A host's verdict on groups with real members, in `describe`, the admin API, the metrics and the console."""

import json
import re
import threading
from contextlib import ExitStack

from browser import Console, chromium
from confluent_kafka import Consumer, Producer
from playwright.sync_api import expect
from support.wait import wait_for
from system.admin.admin_host import Host, group_path

# Each member gets 10 records a second.
SECONDS_PER_RECORD = {"pod-1": 0.01, "<b>pod-2": 0.25}


def consume(host: Host, group: str, protocol: str, name: str, seconds: float, stop: threading.Event) -> None:
    settings = {"group.id": group, "group.protocol": protocol, "client.id": name, "auto.offset.reset": "earliest"}
    consumer = Consumer({"bootstrap.servers": host.bootstrap, "auto.commit.interval.ms": 1000, **settings})
    consumer.subscribe(["orders"])
    while not stop.is_set():
        if consumer.poll(0.2) is not None:
            stop.wait(seconds)
    consumer.close()


def produce(host: Host, stop: threading.Event) -> None:
    producer = Producer({"bootstrap.servers": host.bootstrap})
    while not stop.wait(0.2):
        for partition in range(4):
            producer.produce("orders", b"order", partition=partition)
        producer.poll(0)


def await_verdict(host: Host, group: str, verdict: str) -> dict:
    return wait_for(
        f"the verdict '{verdict}' on {group}",
        lambda: host.get(group_path(group))["assessment"],
        until=lambda found: found and found["verdict"] == verdict,
        seconds=150,
        pause=1,
    )


def a_slow_member_is_shown_everywhere(host: Host, console: Console, group: str) -> None:
    found = await_verdict(host, group, "slow member")
    slow, quick = found["members"]
    assert (slow["name"], quick["name"], quick["speed"]) == ("<b>pod-2", "pod-1", None), found
    assert 3 < slow["speed"] < 5 and slow["wait_s"] > 10 > quick["wait_s"], found

    assert re.search(
        r"(?m)^verdict +slow member: <b>pod-2, \d+% of others$", host.command("group", "describe", group).stdout
    )
    assert (
        json.loads(host.command("group", "describe", group, "--json").stdout)["assessment"]["verdict"] == "slow member"
    )

    speeds = wait_for(
        "the members' series",
        lambda: re.findall(
            rf'(?m)^muster_member_speed{{group="{group}",member="(.*)"}} ', host.http("GET", "/metrics").text
        ),
    )
    assert speeds == ["<b>pod-2"], speeds

    console.open(f"groups/{group}")
    expect(console.panel("Does it keep up?")).to_contain_text("Slow member: <b>pod-2")
    expect(console.rows("Does it keep up?")).to_have_count(2)
    console.check_view(f"verdict-{group}")


def main() -> None:
    stop = threading.Event()
    with chromium() as browser, Host() as host, Console(browser, host.url) as console, ExitStack() as threads:

        def start(work, *arguments):
            thread = threading.Thread(target=work, args=(host, *arguments, stop))
            thread.start()
            threads.callback(thread.join)
            threads.callback(stop.set)

        host.create_topic("orders", 4)
        start(produce)
        for name, seconds in SECONDS_PER_RECORD.items():
            start(consume, "classic", "classic", name, seconds)
            start(consume, "consumer", "consumer", name, seconds)
            start(consume, "paused", "consumer", name, 0.01)
        for group in "classic", "consumer", "paused":
            await_verdict(host, group, "not known yet")
        await_verdict(host, "paused", "keeps up")
        host.succeed("group", "pause", "paused", "--topic", "orders:0")
        for group in "classic", "consumer":
            a_slow_member_is_shown_everywhere(host, console, group)

        def evidence() -> str:
            found = host.get(group_path("paused"))["assessment"]
            assert found["verdict"] != "stuck", found
            return found["evidence"]

        wait_for("the pause as the evidence", evidence, until=lambda text: "paused" in text, seconds=150, pause=1)


if __name__ == "__main__":
    main()
