"""Finding a group's side, and moving it there and back, in the console."""

from browser import TOKEN, Console, chromium
from playwright.sync_api import expect
from steering_test import fill_and_confirm
from support.wait import wait_for
from system.admin.admin_host import Host
from system.admin.previewed_groups import start_host, start_pair


def move(console: Console, host: Host) -> None:
    pair = start_pair(host, "readers")
    start_pair(host, "others")
    host.set_group_config("readers", "consumer.assignor.name", "uniform")
    page = console.page.locator("main")
    console.open("groups/readers")
    console.sign_in()
    expect(page).to_contain_text("Muster coordinates this group")
    console.button("Move to the upstream…").click()
    expect(console.page.get_by_role("dialog")).to_contain_text("can move")
    assert console.page.get_by_role("dialog").inner_text().count("stay behind on Muster") == 1
    console.button("Cancel").click()
    pair[0].may_revoke.clear()
    fill_and_confirm(console, "Move to the upstream", {}, "stay behind on Muster: consumer.assignor.name")
    expect(page).to_contain_text("revoking, and waits for")
    console.check_view("moves-running")
    fill_and_confirm(console, "Force the move", {}, "may lose their last commit")
    expect(page).to_contain_text("The upstream coordinates this group")
    pair[0].may_revoke.set()
    expect(console.figure("Members")).to_have_text("2")
    expect(console.button("Pause…")).to_have_count(0)
    console.check_view("moves-upstream")
    console.link("Configs").click()
    expect(page).to_contain_text("which is upstream now")

    console.open("groups")
    expect(console.rows("All groups")).to_contain_text(["not opted in", "upstream"])
    console.check_view("moves-groups")
    console.link("others").click()
    expect(page).to_contain_text("add it to upstream.groups")
    expect(console.button("Move to Muster…")).to_have_count(0)
    console.open("groups/readers/rebalances")
    fill_and_confirm(console, "Move to Muster", {}, "2 members can move")
    expect(page).to_contain_text("Muster coordinates this group")
    wait_for("the members", lambda: [len(member.owned) for member in pair] == [2, 2])
    expect(console.rows("What operators did", "move")).to_contain_text(["2 members", "forced"])
    console.check_view("moves-history")
    host.succeed("group", "move", "readers", "--to", "upstream")
    expect(page).to_contain_text("The upstream coordinates this group")
    expect(page).not_to_contain_text("The move was started.")


if __name__ == "__main__":
    with (
        chromium() as browser,
        start_host(TOKEN) as upstream,
        Host(
            {"upstream.groups": "readers", "offsets.topic.num.partitions": 2},
            token=TOKEN,
            arguments=["--upstream", upstream.bootstrap],
        ) as gateway,
        Console(browser, gateway.url, failures="401|503") as tab,
    ):  # The members cannot be read while the side changes.
        move(tab, gateway)
