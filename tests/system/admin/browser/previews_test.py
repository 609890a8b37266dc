"""Previews, shadows and failing assignors in the console."""

import re

from browser import TOKEN, Console, chromium
from playwright.sync_api import expect
from system.admin.admin_host import Host, group_path
from system.admin.previewed_groups import start_host, start_pair, warming_group
from system.admin.wire_members import join_streams_group

ASSIGNORS = "Assignors side by side"


def lists_show_a_fallback_and_a_shadow(console: Console, host: Host) -> None:
    console.open("plugins")
    console.sign_in()
    expect(console.figure("Need attention")).to_have_text("0")
    host.set_group_config("readers", "consumer.assignor.name", "assign_fails")
    host.set_group_config("old", "consumer.assignor.shadow", "failover")
    expect(console.figure("Need attention")).to_have_text("1")
    expect(console.rows("Plugins of this host").first).to_contain_text(re.compile("failing.*1 on a fallback"))
    expect(console.rows("Plugins of this host", "failover")).to_contain_text("shadow of 1 consumer group, 2 moves")
    console.check_view("failing-plugin")

    console.link("1 failing").click()
    expect(console.rows("All groups")).to_contain_text(["uniform assigns, because assign_fails fails"])
    console.page.get_by_label("Filter by assignor").select_option("")
    expect(console.rows("All groups", "shadow")).to_contain_text("failover would make 2 moves")
    expect(console.rows("All groups", "shadow")).to_contain_text(
        re.compile("range on the client.*busiest member would have lag 0", re.S)
    )
    expect(console.rows("All groups", "streams")).to_contain_text("sticky")
    expect(console.figure("Assignor fails")).to_have_text("1")
    console.check_view("failing-groups")
    console.link("readers").click()
    expect(console.figure("Assignor")).to_have_text("uniform fallback")


def a_classic_group_is_compared_on_one_reading_of_lag(console: Console, host: Host) -> None:
    console.open("groups/old/assignors")
    expect(console.page.locator(".notice", has_text="shadow")).to_contain_text(
        "failover would make 2 moves. Members would differ by up to 4 partitions. The busiest member"
    )
    host.produce("orders", dict.fromkeys(range(4), 10))
    console.button("Dry run uniform").click()
    expect(console.rows(ASSIGNORS, "uniform")).to_contain_text("20 each")
    host.produce("orders", dict.fromkeys(range(4), 5))
    console.button("Dry run failover").click()
    expect(console.rows(ASSIGNORS, "failover")).to_contain_text("0 to 40")
    expect(console.rows(ASSIGNORS, "Current target")).to_contain_text("20 each")
    expect(console.rows(ASSIGNORS, "failover")).to_contain_text(re.compile(r"rate [\d.]+/s\s*lag 40"))
    expect(console.rows(ASSIGNORS, "failover")).to_contain_text("piles up")
    console.rows(ASSIGNORS, "failover").get_by_role("button", expanded=False).click()
    expect(console.page.locator(".topic-balance")).to_contain_text(
        re.compile(r"orders\s*piled.*0 to 4 \(before: 2\)", re.S)
    )
    console.check_view("classic-previews")
    console.button("Dry run all").click()
    expect(console.rows(ASSIGNORS, "failover")).to_contain_text("0 to 60")
    expect(console.rows(ASSIGNORS, "uniform")).to_contain_text("30 each")

    console.button("Apply failover").click()
    expect(console.page.get_by_role("dialog")).to_contain_text("consumer.assignor.name")
    console.button("Apply").click()
    expect(console.figure("Assignor")).to_have_text("failover")


def warm_ups_are_shown_apart(console: Console) -> None:
    console.open("groups/app/assignors")
    console.button("Dry run all").click()
    expect(console.rows(ASSIGNORS, "sticky in use")).to_contain_text("0 at first, 2 after warm-ups")
    expect(console.panel(ASSIGNORS).locator("th")).to_contain_text(["Unassigned", "Standbys"])
    expect(console.rows(ASSIGNORS, "sticky in use")).to_contain_text("lag at least 30")
    expect(console.rows(ASSIGNORS, "balanced")).to_contain_text("not in group.streams.assignors")
    expect(console.rows(ASSIGNORS, "rack-aware")).to_contain_text("after warm-ups")
    expect(console.panel(ASSIGNORS)).not_to_contain_text("failed")
    console.button("Apply rack-aware").click()
    expect(console.page.get_by_role("dialog")).to_contain_text("2 would wait for tasks to warm up")
    console.button("Apply").click()
    expect(console.page.locator(".notice.good")).to_contain_text("Tasks are warming up: 0 of 2 tasks move at first")
    console.check_view("warm-up-previews")


def a_streams_shadow_counts_tasks(console: Console, host: Host) -> None:
    host.set_group_config("app", "streams.assignor.shadow", "sticky")
    console.open("groups/app/assignors")
    expect(console.page.locator(".notice", has_text="shadow")).to_contain_text(
        "All members would have the same number of active tasks. It would place"
    )


def what_waits_is_listed(console: Console, host: Host) -> None:
    host.set_group_config("app", "streams.topology.replace", "rolling")
    topic = host.get(group_path("app", "topology"))["subtopologies"][0]["source_topics"][0]
    join_streams_group(host, "app", "<b>canary", "renumbered", topic)
    console.open("groups/app/topology")
    expect(console.rows("Tasks that wait for their state", "restoring")).to_have_count(2)
    expect(console.rows("Instances that wait with another topology", "<b>canary")).to_have_count(1)
    console.check_view("streams-progress")


def main() -> None:
    with chromium() as browser, start_host(TOKEN) as host:
        start_pair(host, "readers")
        start_pair(host, "old", "classic")
        # The dry runs of assign_fails get a 409.
        with warming_group(host, "app"), Console(browser, host.url, failures="401|409") as console:
            lists_show_a_fallback_and_a_shadow(console, host)
            a_classic_group_is_compared_on_one_reading_of_lag(console, host)
            warm_ups_are_shown_apart(console)
            a_streams_shadow_counts_tasks(console, host)
            what_waits_is_listed(console, host)


if __name__ == "__main__":
    main()
