"""Pausing, resetting, draining and configuring a group in the console."""

import time

from browser import TOKEN, Console, chromium
from playwright.sync_api import expect
from support.wait import wait_for
from system.admin.admin_host import Host, Member
from system.admin.previewed_groups import start_host, start_pair


def fill_and_confirm(console: Console, title: str, fields: dict[str, str], forecast: str) -> None:
    console.button(f"{title}…").click()
    dialog = console.page.get_by_role("dialog")
    for label, value in fields.items():
        dialog.get_by_label(label).fill(value)
    expect(dialog).to_contain_text(forecast)
    console.check_view(f"steering-{title.lower().replace(' ', '-')}")
    dialog.get_by_role("button", name=title, exact=True).click()


def a_pause_shows_everywhere(console: Console, pair: list[Member]) -> None:
    console.open("groups/readers")
    console.sign_in()
    expect(console.figure("Oldest unread")).to_have_text("2 h 4 stuck")
    console.button("Pause…").click()
    console.page.get_by_label("Topics and partitions").fill("order")
    expect(console.page.get_by_role("dialog")).to_contain_text("There is no topic order")
    expect(console.page.get_by_role("dialog").get_by_role("button", name="Pause", exact=True)).to_have_attribute(
        "aria-disabled", "true"
    )
    console.button("Cancel").click()
    fill_and_confirm(console, "Pause", {"Topics and partitions": "orders:1"}, "orders:1 is paused")
    expect(console.page.get_by_role("alert")).to_contain_text("Paused: orders:1")
    wait_for("the revocation", lambda: sum(len(member.owned) for member in pair) == 3)
    expect(console.panel("Assignment")).to_contain_text("No owner")
    console.check_view("steering-paused")
    console.open("groups")
    expect(console.rows("All groups", "readers")).to_contain_text("paused")
    console.check_view("steering-groups")
    console.link("readers").click()
    fill_and_confirm(console, "Resume", {}, "nothing is paused")
    wait_for("the partition", lambda: sum(len(member.owned) for member in pair) == 4)


def offsets_are_reset(console: Console) -> None:
    console.open("groups/readers/offsets")
    fill_and_confirm(
        console, "Reset offsets", {"Value": "7", "Topics and partitions": "orders:2"}, "orders 2 from 0 to 7"
    )
    expect(console.page.locator(".notice.good")).to_contain_text("The offsets were reset")
    expect(console.rows("Offsets").nth(2).locator("td").nth(2)).to_have_text("7")
    console.check_view("steering-offsets")


def the_record_that_was_shown_is_skipped(console: Console, host: Host) -> None:
    console.button("Skip a record…").click()
    dialog = console.page.get_by_role("dialog")
    dialog.get_by_label("Topic and partition").fill("orders:2")
    expect(dialog).to_contain_text("it skips offset 7 (1 byte")
    host.command("group", "skip", "readers", "--topic", "orders:2").check_returncode()
    dialog.get_by_role("button", name="Skip a record", exact=True).click()
    expect(console.page.get_by_text("has passed offset 7")).to_be_visible()
    fill_and_confirm(console, "Skip a record", {"Topic and partition": "orders:2"}, "it skips offset 8")
    expect(console.rows("Offsets").nth(2).locator("td").nth(2)).to_have_text("9")


def a_member_is_drained_and_removed(console: Console, pair: list[Member]) -> None:
    console.open("groups/readers")
    fill_and_confirm(console, "Drain", {"Instance id": "east"}, "it drains 1 member")
    wait_for("the drain", lambda: [len(member.owned) for member in pair] == [0, 4])
    fill_and_confirm(console, "End the drain", {}, "0 drains would be left")
    wait_for("its end", lambda: [len(member.owned) for member in pair] == [2, 2])
    fill_and_confirm(console, "Remove a member", {"Member id": "west"}, "can be removed")
    expect(console.page.locator(".notice.good")).to_contain_text("The member was removed")


def a_config_is_edited_and_recorded(console: Console) -> None:
    name = "consumer.session.timeout.ms"
    console.link("Configs").click()
    console.button(f"Edit {name}").click()
    console.page.get_by_label("Value").fill("5")
    expect(console.page.get_by_role("dialog")).to_contain_text("INVALID_CONFIG")
    console.page.get_by_label("Value").fill("50000")
    console.button("Save").click()
    expect(console.rows("Configs").first).to_contain_text(f"{name}50000group")
    console.check_view("steering-configs")
    console.link("Rebalances").click()
    expect(console.rows("What operators did")).to_contain_text(
        ["config", "remove-member", "drain-cancel", "drain", "reset"]
    )
    console.check_view("steering-history")


def offsets_name_the_reasons_for_lag(console: Console, host: Host) -> None:
    member = host.consumer("newcomers", ["orders"])
    wait_for("the member", lambda: member.owned)
    host.produce("orders", {0: 3})
    console.open("groups/newcomers/offsets")
    expect(console.panel("Offsets")).to_contain_text("no commit yet")
    console.check_view("steering-reasons")


def steer(console: Console, host: Host) -> None:
    host.produce("orders", dict.fromkeys(range(4), 10), int(time.time() - 7300) * 1000)
    pair = start_pair(host, "readers")
    host.set_group_config("readers", "lag.stuck.timeout.ms", "1000")
    a_pause_shows_everywhere(console, pair)
    offsets_are_reset(console)
    the_record_that_was_shown_is_skipped(console, host)
    a_member_is_drained_and_removed(console, pair)
    a_config_is_edited_and_recorded(console)
    offsets_name_the_reasons_for_lag(console, host)


if __name__ == "__main__":
    with chromium() as browser, start_host(TOKEN) as started, Console(browser, started.url, failures="40[019]") as tab:
        steer(tab, started)
