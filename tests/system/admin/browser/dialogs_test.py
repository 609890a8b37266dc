"""The console's dialogs speak of their own fields, take what the page shows, and outlast a host that is away."""

import re
from typing import Any

from browser import TOKEN, Console, chromium
from confluent_kafka.admin import NewPartitions
from playwright.sync_api import expect
from support.wait import wait_for
from system.admin.admin_host import Host, group_path
from system.admin.previewed_groups import start_host, start_pair

POLICY = "The members' auto.offset.reset"


def ask(console: Console, title: str, fields: dict[str, str] | None = None) -> Any:
    console.button(f"{title}…").click()
    dialog = console.page.get_by_role("dialog")
    for label, value in (fields or {}).items():
        dialog.get_by_label(label).fill(value)
    return dialog


def confirm(console: Console) -> None:
    expect(console.page.get_by_role("dialog").locator(".primary")).to_be_enabled()
    console.page.keyboard.press("Enter")
    expect(console.page.get_by_role("dialog")).to_have_count(0)


def errors_name_the_fields(console: Console) -> None:
    for title, fields, error in [
        ("Pause", {"Topics": "orders:x"}, "“Topics and partitions” 'orders:x' must list partitions"),
        ("Drain", {"Instance id": "east", "Duration": "a --for"}, "“Duration” 'a --for' is not a duration"),
        ("Skip a record", {"Topic": "orders:0", "Offset": "-1"}, "“Offset” '-1' is negative"),
        ("Reset offsets", {"Value": "x"}, "“Shift by a number of records” 'x' is not a whole number"),
    ]:
        expect(ask(console, title, fields).get_by_role("alert")).to_contain_text(error)
        console.button("Cancel").click()


def a_pause_is_put_in_words(console: Console, host: Host) -> None:
    expect(ask(console, "Pause").get_by_label("Topics")).to_have_attribute("placeholder", re.compile("empty for all"))
    confirm(console)
    expect(console.page.get_by_role("alert")).to_contain_text("Paused: everything.")
    dialog = ask(console, "Resume", {"Topics": "orders:1"})
    expect(dialog).to_contain_text("afterwards, everything but orders:1 is paused.")
    console.button("Cancel").click()
    host.succeed("group", "resume", "readers")


def a_member_is_named_as_the_page_shows_it(console: Console, host: Host) -> None:
    twins = [host.consumer("twins", ["orders"]) for _ in range(2)]
    wait_for("the members", lambda: [len(member.owned) for member in twins] == [2, 2])
    console.open("groups/twins")
    label = console.rows("Assignment").first.get_by_role("button")
    member = label.locator("[title]").get_attribute("title")
    short = label.locator(".member-id").inner_text()
    measured = console.rows("Does it keep up?", f"#{member[-4:]}").locator("td").first.inner_text()
    for shown in label.inner_text(), measured:
        expect(ask(console, "Remove a member", {"Member id": shown})).to_contain_text("can be removed")
        console.button("Cancel").click()
    expect(ask(console, "Drain", {"Instance id": short})).to_contain_text("it drains 1 member")
    confirm(console)
    expect(console.page.get_by_role("alert")).to_contain_text(f"Draining: rdkafka {short}, until its members leave.")
    assert [drain["member"] for drain in host.get(group_path("twins", "steering"))["drains"]] == [member]


def no_record_is_lost_when_a_drain_ends(console: Console, host: Host) -> None:
    host.create_topic("events", 1)
    host.produce("events", {0: 3})
    member = host.consumer("latest", ["events"], config={"client.id": "only", "auto.offset.reset": "latest"})
    wait_for("the member", lambda: member.owned)
    console.open("groups/latest")
    ask(console, "Drain", {"Instance id": "only"}).get_by_label("Drain even the last").check()
    confirm(console)
    expect(console.page.locator(".notice.busy", has_text="no committed offset")).to_contain_text(
        "End this with “latest” or “earliest”"
    )
    wait_for("the drain", lambda: not member.owned)
    host.produce("events", {0: 14})
    dialog = ask(console, "End the drain")
    expect(dialog.get_by_role("alert")).to_contain_text("Say which they use: “latest” starts such partitions")
    console.check_view("dialogs-policy")
    dialog.get_by_label(POLICY).select_option("assume_latest")
    dialog.get_by_label(POLICY).focus()
    confirm(console)
    expect(console.page.locator(".notice.good")).to_contain_text("The drain has ended.")
    wait_for("the 14 records", lambda: member.offsets.get(0) == list(range(3, 17)))


def notes_outlast_a_resume(console: Console, host: Host) -> None:
    host.succeed("group", "pause", "latest", "--wait")
    host.admin_client().create_partitions([NewPartitions("events", 2)])["events"].result()
    host.produce("events", {1: 2})
    ask(console, "Resume").get_by_label(POLICY).select_option("assume_latest")
    console.button("Resume").click()
    expect(console.button("Resume…")).to_have_count(0)
    expect(console.page.locator(".notice.good + .notice.busy")).to_contain_text("start at their first record")


def notes_outlast_the_end_of_a_drain(console: Console, host: Host) -> None:
    """The drain of another member goes on, and leaves a partition without an offset unread."""
    host.create_topic("audit", 1)
    host.produce("audit", {0: 3})
    other = host.consumer("latest", ["audit"], config={"client.id": "other", "auto.offset.reset": "latest"})
    wait_for("the other member", lambda: other.owned)
    for name in "only", "other":
        host.succeed("group", "drain", "latest", "--member", name, "--force", "--wait")
    wait_for("the host's note", lambda: host.get(group_path("latest", "steering"))["notes"])
    draining = console.page.get_by_role("alert").filter(has_text="Draining: only")
    draining.get_by_role("button").click()
    console.button("End the drain").click()
    expect(console.page.locator(".notice.good")).to_contain_text("The drain has ended.")
    expect(draining).to_have_count(0)
    expect(console.page.locator(".notice.good ~ .notice.busy")).to_contain_text(
        ["leaves 1 partition unread", re.compile("inside the log of audit:0.* until “latest” or “earliest” says")]
    )


def a_hung_host_dates_the_figures(console: Console, host: Host) -> None:
    console.open("groups/readers/assignors")
    expect(console.button("Apply range")).to_be_visible()
    with host.paused():
        expect(console.page.get_by_text(re.compile(r"The host is slow\. This is from \d\d:"))).to_be_visible()
    expect(console.page.locator(".freshness")).to_have_text("Live")


def a_dialog_recovers_with_the_host(console: Console) -> None:
    dialog = console.page.get_by_role("dialog")
    for opener in "Pause…", "Apply range":
        console.page.route("**/api/**", lambda route: route.abort())
        console.button(opener).click()
        expect(dialog).to_contain_text("The host cannot be reached.")
        console.page.unroute_all()
        expect(dialog.locator(".primary")).to_be_enabled()
        console.page.keyboard.press("Escape")
        expect(dialog).to_have_count(0)
    console.button("Apply range").click()
    confirm(console)
    expect(console.figure("Assignor")).to_have_text("range")


def a_refused_token_names_no_header(console: Console) -> None:
    expect(ask(console, "Pause")).to_contain_text("everything is paused")
    console.page.route("**/pause", lambda route: route.continue_(headers={"Authorization": "Bearer replaced"}))
    console.button("Pause").click()
    console.sign_in()
    expect(console.page.get_by_text("That failed.").locator("..")).to_have_text(
        "That failed. The host did not accept the token."
    )


if __name__ == "__main__":
    with chromium() as browser, start_host(TOKEN) as started, Console(browser, started.url, "40[019]|ERR_") as tab:
        start_pair(started, "readers")
        tab.open("groups/readers")
        tab.sign_in()
        errors_name_the_fields(tab)
        a_pause_is_put_in_words(tab, started)
        a_member_is_named_as_the_page_shows_it(tab, started)
        no_record_is_lost_when_a_drain_ends(tab, started)
        notes_outlast_a_resume(tab, started)
        notes_outlast_the_end_of_a_drain(tab, started)
        a_hung_host_dates_the_figures(tab, started)
        a_dialog_recovers_with_the_host(tab)
        a_refused_token_names_no_header(tab)
