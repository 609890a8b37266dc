"""Every view of the demo's groups, whose members are Kafka's Java clients."""

import re

from browser import TOKEN, Console, chromium
from playwright.sync_api import expect
from system.admin.admin_host import Host
from system.demo.workloads import GROUPS, HOST_CONFIG, Workloads

POSITIVE = re.compile(r"^[1-9]")
ASSIGNORS = "Assignors side by side"


def compare_assignors(console: Console, workload: str) -> None:
    console.link("Assignors").click()
    console.button("Dry run all").click()
    rows = console.rows(ASSIGNORS, "version")
    expect(rows.last).to_contain_text(re.compile(r"\d m?s"))
    expect(console.rows(ASSIGNORS, "failed")).to_have_count(0)
    console.check_view(f"{workload}-assignors")


def apply_assignor(console: Console, workload: str, name: str) -> None:
    console.button(f"Apply {name}").click()
    expect(console.page.get_by_role("dialog")).to_contain_text("A dry run moves")
    console.check_view(f"{workload}-confirmation")
    console.button("Apply").click()
    expect(console.page.locator(".notice.good")).to_contain_text(f"Applied {name}.")
    expect(console.figure("Assignor")).to_have_text(name)


def consumer_group(console: Console, workloads: Workloads) -> None:
    console.open(f"groups/{GROUPS['consumer']}")
    expect(console.rows("Assignment", "order-service-")).to_have_count(4)
    workloads.join("consumer")
    expect(console.figure("Members")).to_have_text("5")
    newest = console.panel("Latest rebalances").locator("li").first
    expect(newest).to_contain_text(re.compile("order-service-5 .* joined.*settled"))
    workloads.leave("consumer")
    expect(newest).to_contain_text(re.compile("order-service-5 .* left.*settled"))
    console.check_view("consumer")
    console.link("Offsets").click()
    expect(console.rows("Offsets", "shipments").first).to_contain_text("order-service-")
    console.check_view("consumer-offsets")
    compare_assignors(console, "consumer")
    apply_assignor(console, "consumer", "range")
    console.link("Rebalances").click()
    swap = console.rows("Rebalances", "The assignor changed")
    swap.get_by_role("button").click()
    expect(swap.locator("tbody").first).to_contain_text("order-service-")
    console.check_view("consumer-rebalances")


def classic_stuck_and_empty_groups(console: Console) -> None:
    console.open(f"groups/{GROUPS['classic']}")
    expect(console.rows("Assignment", "billing-worker-")).to_contain_text(["payments", "payments"])
    expect(console.panel("Latest rebalances")).to_contain_text("joined")
    console.rows("Assignment").first.get_by_role("button").click()
    console.check_view("classic")
    compare_assignors(console, "classic")

    console.open(f"groups/{GROUPS['stuck']}")
    expect(console.rows("What holds the rebalance back").locator("td")).to_contain_text(
        ["indexer-1", "Give up what it holds", "product-updates [", "indexer-2"]
    )
    console.check_view("stuck")

    console.open(f"groups/{GROUPS['empty']}")
    expect(console.panel("Assignment")).to_contain_text("No owner")
    expect(console.figure("Lag")).to_have_text(POSITIVE)
    console.check_view("empty")


def share_group(console: Console) -> None:
    console.open(f"groups/{GROUPS['share']}")
    expect(console.rows("Assignment", "mailer-")).to_contain_text(["emails"] * 3)
    console.check_view("share")
    console.link("Delivery").click()
    for label in ("In flight", "Accepted", "Renewals", "Redeliveries", "Dead letters"):
        expect(console.figure(label)).to_have_text(POSITIVE)
    expect(console.panel("Delivery")).to_contain_text("Dead letters go to dlq.emails.")
    console.check_view("share-delivery")
    compare_assignors(console, "share")


def streams_group(console: Console, workloads: Workloads) -> None:
    copies = "Standby and warm-up tasks"
    console.open(f"groups/{GROUPS['streams']}/topology")
    graph = console.panel("Topology").locator("svg")
    expect(graph.locator(".node.sub-topology")).to_have_count(2)
    expect(graph.locator(".node.changelog")).to_have_count(2)
    expect(graph.locator(".node.source", has_text="clicks")).to_be_visible()
    expect(console.rows(copies, "standby").first).to_contain_text("analytics-")
    workloads.join("streams")
    expect(console.rows(copies, "warm-up").first).to_contain_text(re.compile(r"\d%"))
    console.rows("Topology").first.get_by_role("button").click()
    expect(console.rows("Topology").first).to_contain_text("Forwards to")
    console.check_view("streams-topology")
    console.link("Overview").click()
    expect(console.panel("Assignment").get_by_label(re.compile(r"^Task 0_0: lag \d")).first).to_be_visible()
    console.check_view("streams")
    compare_assignors(console, "streams")
    apply_assignor(console, "streams", "rack-aware")


def main() -> None:
    with (
        chromium() as browser,
        Host({}, token=TOKEN, arguments=[str(HOST_CONFIG)]) as host,
        Workloads(host.bootstrap) as workloads,
        Console(browser, host.url, failures="401") as console,
    ):
        console.open("groups")
        console.sign_in()
        expect(console.rows("All groups")).to_contain_text(sorted(GROUPS.values()))
        console.check_view("groups")
        console.page.get_by_label("Filter by type").select_option("share")
        expect(console.rows("All groups").get_by_role("link")).to_have_text([GROUPS["share"]])
        consumer_group(console, workloads)
        classic_stuck_and_empty_groups(console)
        share_group(console)
        streams_group(console, workloads)


if __name__ == "__main__":
    main()
