"""Signs in, visits every view and swaps an assignor, with markup in every name that a client can choose."""

import re
import time
from http.server import BaseHTTPRequestHandler
from typing import Any
from urllib.parse import quote

from browser import TOKEN, Console, chromium, web_server
from playwright.sync_api import expect
from support.wait import wait_for
from system.admin.admin_host import Host, Member, group_path
from system.admin.wire_members import join_streams_group


def markup(name: str) -> str:
    return f"""{name}"'><img src=x class=injected>&amp;"""


GROUP = markup("readers/?#%2F")
STREAMS_GROUP = markup("app")


def stays_text(console: Console, place: Any, *names: str) -> None:
    for name in names:
        expect(place).to_contain_text(name)
    expect(console.page.locator(".injected")).to_have_count(0)


def start_readers(host: Host) -> list[Member]:
    host.create_topic("orders", 4)
    host.produce("orders", {0: 5, 1: 150}, int(time.time() - 1200) * 1000)
    host.produce("orders", {2: 1500}, int(time.time() - 7200) * 1000)
    host.commit(GROUP, "orders", dict.fromkeys(range(4), 0))
    # No topic can have such a name, but a member can subscribe to it.
    members = [host.consumer(GROUP, ["orders", markup("topic")], config={"client.id": markup("first")})]
    wait_for("the first assignment", lambda: len(members[0].owned) == 4)
    members.append(host.consumer(GROUP, ["orders"], config={"client.id": "second", "group.instance.id": markup("pod")}))
    wait_for("two partitions each", lambda: [len(member.owned) for member in members] == [2, 2])
    return members


def signing_in_needs_the_right_token(console: Console) -> None:
    console.page.goto(console.base + "/")
    console.sign_in("not-the-token-of-this-host")
    expect(console.page.get_by_role("alert")).to_have_text("The host did not accept the token.")
    console.check_view("sign-in")
    console.sign_in()
    expect(console.page.get_by_role("heading", level=1)).to_have_text("Groups")
    assert console.page.evaluate("[sessionStorage.length, localStorage.length, document.cookie]") == [1, 0, ""]


def the_list_leads_to_the_map(console: Console) -> None:
    expect(console.rows("All groups")).to_have_count(2)
    console.page.get_by_label("Search groups").fill("READERS/?#")
    expect(console.rows("All groups").locator("td")).to_have_text(
        [GROUP, "consumer", "Stable", "uniform", "2", "2 h", "1,655", ""]
    )
    console.link(GROUP).click()
    expect(console.page).to_have_title(f"{GROUP} · Muster")
    expect(console.figure("Lag")).to_have_text("1,655 records")
    for partition, lag, step in [(0, "5", 4), (1, "150", 4), (2, "1,500", 5), (3, "0", 0)]:
        cell = console.page.get_by_label(re.compile(f"^orders, partition {partition}: lag {lag}($|, )"))
        expect(cell).to_have_class(f"cell owned lag-{step}")
    console.rows("Assignment", markup("first")).get_by_role("button").click()
    stays_text(console, console.panel("Assignment"), markup("first"), markup("pod"), markup("topic"))
    expect(console.panel("Lag over time").locator("canvas")).to_be_visible()
    console.check_view("markup")


def offsets_and_rebalances_name_the_members(console: Console, second: Member) -> None:
    console.link("Offsets").click()
    console.panel("Offsets").get_by_role("link", name="Lag").click()
    expect(console.rows("Offsets").first.locator("td")).to_contain_text(["orders", "2", "0", "1,500", "1,500"])
    stays_text(console, console.panel("Offsets"), markup("first"))

    console.link("Rebalances").click()
    newest = console.rows("Rebalances").first
    expect(newest).to_contain_text(re.compile(f"{re.escape(markup('pod'))} .* joined.*settled"))
    newest.get_by_role("button").click()
    moved = ", ".join(str(partition) for _, partition in sorted(second.owned))
    expect(newest.locator("tbody td")).to_contain_text([markup("first"), markup("pod"), f"orders [{moved}]"])


def an_assignor_is_applied_only_after_confirmation(console: Console, members: list[Member]) -> None:
    console.link("Assignors").click()
    title = "Assignors side by side"
    expect(console.rows(title, "uniform")).to_contain_text("in use")
    assert console.calls("/dry-run") == 0
    console.button("Dry run failover").click()
    expect(console.rows(title, "Current target")).to_contain_text("2 each")
    expect(console.rows(title, "failover").locator("td")).to_contain_text(["failover", "2", "0 to 4", "0 to 1,655"])

    dialog = console.page.get_by_role("dialog")
    console.button("Apply failover").click()
    stays_text(console, dialog, GROUP, "A dry run moves 2 partitions.")
    console.page.keyboard.press("Escape")
    expect(dialog).to_have_count(0)
    expect(console.button("Apply failover")).to_be_focused()
    assert console.calls("/rebalance") == 0

    console.button("Apply failover").click()
    console.button("Apply").click()
    expect(console.page.locator(".notice.good")).to_contain_text("Applied failover. The new target moves 2 partitions.")
    expect(console.rows(title, "failover")).to_contain_text("in use")
    wait_for("one member to own all", lambda: sorted(len(member.owned) for member in members) == [0, 4])
    console.link("Watch the members follow it").click()
    expect(console.panel("Latest rebalances")).to_contain_text("The assignor changed")


def a_topology_stays_text(console: Console) -> None:
    console.open(f"groups/{quote(STREAMS_GROUP, safe='')}/topology")
    stays_text(console, console.panel("Topology").locator("svg"), markup("sub"))
    expect(console.page.get_by_role("alert")).to_contain_text(re.compile("MISSING_SOURCE_TOPICS.*absent"))


def plugins_and_hosts_are_listed(console: Console) -> None:
    console.link("Plugins").click()
    expect(console.rows("Plugins of this host", "failover")).to_contain_text("loaded")
    console.check_view("plugins")
    console.link("Hosts").click()
    expect(console.figure("Hosts up")).to_have_text("1 of 1")
    expect(console.figure("Shards active")).to_have_text(re.compile(r"^([1-9]\d*) of \1$"))
    console.check_view("hosts")


class OtherSite(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.end_headers()
        self.wfile.write(b"<!doctype html><title>Another site</title><body>")


def another_origin_gets_nothing(browser: Any, host: Host) -> None:
    """The page even knows the token, so it is the origin alone that stops it."""
    read = host.url + group_path(GROUP)
    change = host.url + group_path(GROUP, "rebalance") + "?assignor=range"
    with web_server(OtherSite) as origin, browser.new_page() as page:
        page.goto(origin)
        attempt = "([url, options]) => fetch(url, options).then((response) => response.type, () => 'refused')"
        token = {"Authorization": f"Bearer {TOKEN}", "X-Muster-Console": "1"}
        assert page.evaluate(attempt, [origin, {}]) == "basic"
        for url, options in [
            (read, {}),
            (read, {"headers": token}),
            (host.url + "/metrics", {}),
            (change, {"method": "POST", "headers": token}),
        ]:
            assert page.evaluate(attempt, [url, options]) == "refused", (url, options)
        assert page.evaluate(attempt, [change, {"method": "POST", "mode": "no-cors"}]) in ("opaque", "refused")

        page.evaluate(
            """(src) => new Promise((onload) =>
            document.body.append(Object.assign(document.createElement("iframe"), { src, onload })))""",
            host.url + "/console/",
        )
        assert page.frames[1].locator("#console").count() == 0, "the console can be framed"

        with page.expect_response(change) as posted:
            page.evaluate(
                """(action) => document.body.appendChild(
                Object.assign(document.createElement("form"), { action, method: "post" })).submit()""",
                change,
            )
        assert posted.value.status == 403
    assert host.get(group_path(GROUP))["assignor"]["name"] == "failover"


def the_hosts_own_token_only_reads(browser: Any) -> None:
    with Host({"authorizer.class.name": "standard", "super.users": "User:ANONYMOUS"}) as host:
        client = host.connect()
        wait_for("a coordinator", lambda: client.call("FindCoordinator", {"Key": "app"}, 3)["ErrorCode"] == 0)
        join_streams_group(host, "app", "member", "sub", "absent")
        with Console(browser, host.url, failures="401") as console:
            console.open("groups/app/configs")
            expect(console.page.get_by_text("admin-read.token")).to_be_visible()
            console.sign_in(host.authorization()["Authorization"].removeprefix("Bearer "))
            expect(console.page.get_by_text("This host accepts no changes")).to_be_visible()


def main() -> None:
    with chromium() as browser, Host(token=TOKEN) as host:
        members = start_readers(host)
        join_streams_group(host, STREAMS_GROUP, markup("member"), markup("sub"), "absent")
        with Console(browser, host.url, failures="401") as console:
            signing_in_needs_the_right_token(console)
            the_list_leads_to_the_map(console)
            offsets_and_rebalances_name_the_members(console, members[1])
            an_assignor_is_applied_only_after_confirmation(console, members)
            a_topology_stays_text(console)
            plugins_and_hosts_are_listed(console)
            console.button("Sign out").click()
            expect(console.page.get_by_label("Admin token")).to_be_focused()
            assert console.page.evaluate("sessionStorage.length") == 0
        another_origin_gets_nothing(browser, host)
        the_hosts_own_token_only_reads(browser)


if __name__ == "__main__":
    main()
