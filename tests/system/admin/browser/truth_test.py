"""The console reads times in the zone that it shows, passes on what the host says, and drops what is no longer true."""

import re
import time
from datetime import datetime
from zoneinfo import ZoneInfo

from browser import TOKEN, ZONE, Console, chromium
from playwright.sync_api import expect
from support.wait import wait_for
from system.admin.admin_host import Host, Member, group_path
from system.admin.previewed_groups import start_host, start_pair

ASSIGNORS = "Assignors side by side"
INTERVAL = "consumer.assignment.interval.ms"


def ask_reset(console: Console, position: str, value: str):
    console.button("Reset offsets…").click()
    dialog = console.page.get_by_role("dialog")
    dialog.get_by_label("New position").select_option(position)
    dialog.get_by_label("Value").fill(value)
    return dialog


def a_typed_time_is_local(console: Console, host: Host) -> None:
    now = int(time.time())
    for age_s in 900, 300:
        host.produce("orders", dict.fromkeys(range(4), 10), (now - age_s) * 1000)
    console.open("groups/readers/offsets")
    console.sign_in()
    expect(console.page.get_by_text(f"Times are in {ZONE}.")).to_be_visible()
    local = datetime.fromtimestamp(now - 600, ZoneInfo(ZONE))
    dialog = ask_reset(console, "to_datetime", f"{local:%Y-%m-%d %H:%M}")
    expect(dialog).to_contain_text(f"{local:%H:%M}:00. It passes over 40 unread records.")
    console.page.keyboard.press("Enter")
    expect(console.rows("Offsets").nth(0).locator("td").nth(2)).to_have_text("10")

    dialog = ask_reset(console, "shift_by", "-99")
    expect(dialog).to_contain_text("It reads 40 records again.")
    expect(dialog).to_contain_text("In 4 partitions, that position is not in the log, so its start is used.")
    console.check_view("truth-reset")
    dialog.get_by_label("New position").select_option("to_offset")
    dialog.get_by_label("Value").fill("99")
    expect(dialog).to_contain_text("In 4 partitions, that position is not in the log, so its end is used.")
    expect(dialog).to_contain_text("It passes over 40 unread records.")
    host.produce("orders", {0: 2})
    expect(dialog).to_contain_text("It passes over 42 unread records.")
    console.button("Cancel").click()


def a_reset_is_cancelled_from_its_own_tab(console: Console, pair: list[Member]) -> None:
    pair[0].may_revoke.clear()
    expect(ask_reset(console, "shift_by", "1")).to_contain_text("It passes over 4 unread records.")
    console.page.keyboard.press("Enter")
    console.button("Cancel the reset…").click()
    console.button("Cancel").click()
    expect(console.page.get_by_role("status").filter(has_text="Reset offsets…")).to_be_visible()
    console.button("Cancel the reset…").click()
    console.button("Cancel the reset").click()
    expect(console.page.locator(".notice.good")).to_contain_text("The reset was cancelled.")
    pair[0].may_revoke.set()
    wait_for("the partitions", lambda: [len(member.owned) for member in pair] == [2, 2])


def a_notice_ends_with_its_truth(console: Console, host: Host) -> None:
    console.button("Pause…").click()
    expect(console.page.get_by_role("dialog")).to_contain_text("afterwards, everything is paused.")
    console.button("Pause").click()
    expect(console.page.locator(".notice.good")).to_contain_text("Paused.")
    expect(console.button("Resume…")).to_be_visible()
    console.open("groups?steered=true")
    expect(console.rows("All groups")).to_have_count(1)
    host.succeed("group", "resume", "readers")
    console.link("Show all").click()
    console.link("readers").click()
    console.button("Pause…").click()
    console.button("Pause").click()
    expect(console.button("Resume…")).to_be_visible()
    expect(console.page.locator(".notice.good")).to_have_count(1)
    host.succeed("group", "resume", "readers")
    expect(console.page.locator(".notice.good")).to_have_count(0)


def a_preview_follows_the_group_and_there_is_a_way_back(console: Console, host: Host) -> None:
    console.link("Assignors").click()
    expect(console.rows(ASSIGNORS, "host's default")).to_contain_text("uniform")
    console.button("Apply failover").click()
    dialog = console.page.get_by_role("dialog")
    expect(dialog).to_contain_text("A dry run moves 2 partitions.")
    for _ in range(2):
        host.consumer("readers", ["orders"])
    expect(dialog).to_contain_text("A dry run moves 3 partitions.")
    console.button("Apply").click()
    expect(console.rows(ASSIGNORS, "failover")).to_contain_text("in use")
    console.button("Return to the default…").click()
    console.button("Return to the default").click()
    expect(console.rows(ASSIGNORS, "uniform")).to_contain_text("in use")
    expect(console.page.get_by_text("Applied failover")).to_have_count(0)
    expect(console.rows(ASSIGNORS, "Current target")).to_have_count(0)

    console.button("Apply lag-aware").click()
    expect(dialog).to_contain_text("only after it has measured the members")
    console.button("Cancel").click()
    console.button("Apply range").click()
    console.button("Apply").click()
    expect(console.page.locator(".notice.good")).to_have_text([re.compile(r"\d\d:\d\d:\d\d: Applied range\.")])
    expect(console.figure("Assignor")).to_have_text("range")
    host.succeed("group", "config", "readers", "--delete", "consumer.assignor.name")
    expect(console.page.locator(".notice.good")).to_have_count(0)


def a_config_shows_its_warning(console: Console) -> None:
    console.link("Configs").click()
    console.button("Edit consumer.assignor.name").click()
    console.page.get_by_label("Value").fill("failover")
    expect(console.page.get_by_role("dialog")).to_contain_text("but warns")
    expect(console.page.get_by_role("dialog").locator(".notice.busy")).to_have_count(1)
    console.button("Cancel").click()
    console.button("Edit errors.deadletterqueue.topic.name").click()
    console.page.get_by_label("Value").fill("dlq.absent")
    expect(console.page.get_by_role("dialog")).to_contain_text("The topic 'dlq.absent' will take no dead letters")
    console.button("Cancel").click()


def a_new_group_inherits_nothing(console: Console, host: Host) -> None:
    """The page sees neither the end of the first group nor a lower epoch."""

    def start(offset: int) -> Member:
        host.commit("reborn", "single", {0: offset})
        member = host.consumer("reborn", ["single"])
        wait_for("the member", lambda: member.owned)
        return member

    host.create_topic("single", 1)
    host.produce("single", {0: 7})
    first = start(0)
    console.open("groups/reborn/assignors")
    console.button("Dry run uniform").click()
    expect(console.rows(ASSIGNORS, "Current target")).to_contain_text("7 each")
    epoch = host.get(group_path("reborn"))["report"]["epoch"]
    console.button("Pause…").click()
    console.button("Pause").click()
    expect(console.button("Resume…")).to_be_visible()
    expect(console.page.locator(".notice.good")).to_contain_text("Paused.")

    console.button("Pause updates").click()
    expect(console.page.get_by_text(re.compile(r"Updates are paused\. This is from \d\d:"))).to_be_visible()
    first.close()
    host.succeed("group", "delete", "reborn")
    start(6)
    assert host.get(group_path("reborn"))["report"]["epoch"] == epoch
    console.button("Resume updates").click()
    expect(console.figure("Lag")).to_have_text("1 record")
    expect(console.page.locator(".notice.good")).to_have_count(0)
    expect(console.rows(ASSIGNORS, "Current target")).to_have_count(0)


def the_history_names_all_that_came_or_went(console: Console, host: Host) -> None:
    def start(names: list[str]) -> list[Member]:
        return [host.consumer("together", ["orders"], config={"client.id": name}) for name in names]

    def await_members(count: int) -> None:
        """No target was made while the members came or went, so they share one rebalance."""
        wait_for(f"{count} members", lambda: host.get(group_path("together"))["report"]["member_count"] == count)
        host.set_group_config("together", INTERVAL, "0")
        wait_for("the target", lambda: host.get(group_path("together"))["state"] == "Stable")
        host.set_group_config("together", INTERVAL, "15000")

    console.open("groups/together/rebalances")
    start(["stays"])
    wait_for("the group", lambda: host.get(group_path("together")))
    await_members(1)
    others = start(["ant", "bee", "cat"])
    await_members(4)
    newest = console.rows("Rebalances").first
    expect(newest).to_contain_text(
        re.compile(r"(ant|bee|cat) \S+ joined; (ant|bee|cat) \S+, (ant|bee|cat) \S+ also joined")
    )
    for member in others[:2]:
        member.close()
    await_members(2)
    expect(newest).to_contain_text(re.compile(r"(ant|bee) \S+ left; (ant|bee) \S+ also left"))
    newest.get_by_role("button").click()
    expect(newest.locator("tbody td:first-child")).to_have_text([re.compile("^(ant|bee) ")] * 2)
    console.check_view("truth-history")
    # The moves cannot show a member that gets no partition.
    start(["dog", "eel", "fox"])
    await_members(5)
    expect(newest).to_contain_text("joined; the group went from 2 to 5 members")


def a_classic_groups_causes_are_words(console: Console, host: Host) -> None:
    start_pair(host, "old", "classic")
    console.open("groups/old")
    for title in "Pause", "Resume":
        console.button(f"{title}…").click()
        console.button(title).click()
    expect(console.panel("Latest rebalances")).to_contain_text("The group returned to the classic protocol")


def the_list_finds_the_longest_wait(console: Console, host: Host) -> None:
    host.create_topic("rare", 1)
    host.produce("rare", {0: 1}, int(time.time() - 9000) * 1000)
    host.commit("z-forgotten", "rare", {0: 0})
    host.commit("a_name_without_any_break", "orders", {0: 0})
    for number in range(60):
        host.commit(f"busy-{number}", "orders", {0: 0})
    console.open("groups")
    console.link("Oldest unread").click()
    expect(console.rows("All groups").first).to_contain_text("z-forgotten")
    console.check_view("truth-list")


if __name__ == "__main__":
    with chromium() as browser, start_host(TOKEN) as started, Console(browser, started.url, failures="40[0149]") as tab:
        members = start_pair(started, "readers")
        a_typed_time_is_local(tab, started)
        a_reset_is_cancelled_from_its_own_tab(tab, members)
        a_notice_ends_with_its_truth(tab, started)
        a_preview_follows_the_group_and_there_is_a_way_back(tab, started)
        a_config_shows_its_warning(tab)
        a_new_group_inherits_nothing(tab, started)
        the_history_names_all_that_came_or_went(tab, started)
        a_classic_groups_causes_are_words(tab, started)
        the_list_finds_the_longest_wait(tab, started)
