"""The console reads times in the zone that it shows, passes on what the host says, and drops what is no longer true."""

import time
from datetime import datetime
from zoneinfo import ZoneInfo

from browser import TOKEN, ZONE, Console, chromium
from playwright.sync_api import expect
from support.wait import wait_for
from system.admin.admin_host import Host, Member
from system.admin.previewed_groups import start_host, start_pair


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

    dialog = ask_reset(console, "", "-99")
    expect(dialog).to_contain_text("It reads 40 records again.")
    expect(dialog).to_contain_text("In 4 partitions, that position is not in the log, so its start is used.")
    console.check_view("truth-reset")
    console.button("Cancel").click()


def a_reset_is_cancelled_from_its_own_tab(console: Console, pair: list[Member]) -> None:
    pair[0].may_revoke.clear()
    expect(ask_reset(console, "", "1")).to_contain_text("It passes over 4 unread records.")
    console.page.keyboard.press("Enter")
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
    title = "Assignors side by side"
    console.link("Assignors").click()
    expect(console.rows(title, "host's default")).to_contain_text("uniform")
    console.button("Apply failover").click()
    dialog = console.page.get_by_role("dialog")
    expect(dialog).to_contain_text("A dry run moves 2 partitions.")
    for _ in range(2):
        host.consumer("readers", ["orders"])
    expect(dialog).to_contain_text("A dry run moves 3 partitions.")
    console.button("Apply").click()
    expect(console.rows(title, "failover")).to_contain_text("in use")
    console.button("Return to the default…").click()
    console.button("Return to the default").click()
    expect(console.rows(title, "uniform")).to_contain_text("in use")
    expect(console.page.get_by_text("Applied failover")).to_have_count(0)


def a_config_shows_its_warning(console: Console) -> None:
    console.link("Configs").click()
    console.button("Edit consumer.assignor.name").click()
    console.page.get_by_label("Value").fill("failover")
    expect(console.page.get_by_role("dialog")).to_contain_text("but warns")
    expect(console.page.get_by_role("dialog").locator(".notice.busy")).to_have_count(1)
    console.button("Cancel").click()


def the_list_finds_the_longest_wait(console: Console, host: Host) -> None:
    host.create_topic("rare", 1)
    host.produce("rare", {0: 1}, int(time.time() - 9000) * 1000)
    host.commit("z-forgotten", "rare", {0: 0})
    for number in range(60):
        host.commit(f"busy-{number}", "orders", {0: 0})
    console.open("groups")
    console.link("Oldest unread").click()
    expect(console.rows("All groups").first).to_contain_text("z-forgotten")
    console.check_view("truth-list")


if __name__ == "__main__":
    with chromium() as browser, start_host(TOKEN) as started, Console(browser, started.url, failures="40[019]") as tab:
        members = start_pair(started, "readers")
        a_typed_time_is_local(tab, started)
        a_reset_is_cancelled_from_its_own_tab(tab, members)
        a_notice_ends_with_its_truth(tab, started)
        a_preview_follows_the_group_and_there_is_a_way_back(tab, started)
        a_config_shows_its_warning(tab)
        the_list_finds_the_longest_wait(tab, started)
