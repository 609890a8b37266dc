"""Live updates, links, paging, the keyboard, themes, a proxy's prefix, and the empty and error states."""

import http.client
import re
from http.server import BaseHTTPRequestHandler
from typing import Any

from browser import TOKEN, Console, chromium, web_server
from playwright.sync_api import expect
from support.wait import wait_for
from system.admin.admin_host import Host, group_path
from system.admin.wire_members import join_streams_group

# The tests that show that nothing is requested wait for more than two polls.
TWO_POLLS_MS = 5000


def an_empty_host_says_so(browser: Any, host: Host) -> None:
    with Console(browser, host.url, failures="404") as console:
        main = console.page.locator("main")
        console.open("groups")
        expect(main).to_contain_text("There are no groups yet")
        console.check_view("no-groups")
        console.open("nowhere")
        expect(main).to_contain_text("The console has no such view")
        console.open("groups/late")
        expect(main).to_contain_text("Group not found")
        console.check_view("not-found")
        host.commit("late", "orders", {0: 0})
        expect(console.panel("Assignment")).to_contain_text("The group has no members")
        expect(console.page.get_by_label("orders, partition 0: lag 0, no owner")).to_be_visible()
        console.open("groups/late/topology")
        expect(main).to_contain_text("A classic group has no such view")
        host.admin_client().delete_consumer_groups(["late"])["late"].result()
        expect(main).to_contain_text("Group not found")


def every_id_has_a_working_link(browser: Any, host: Host) -> None:
    ids = [".", "..", "=", "a/b", "a\\b", "50%", "a b+c", "__proto__", "\u202egroup \U0001f600", "long" * 200]
    for group in ids:
        host.commit(group, "orders", {0: 0})
    with Console(browser, host.url) as console:
        for group in ids:
            console.open("groups")
            console.link(group).click()
            expect(console.panel("Assignment")).to_contain_text("No owner")
            console.page.reload()
            expect(console.page.get_by_role("heading", level=1)).to_have_text(group)
        console.check_view("long-id")


def a_link_holds_search_sort_and_page(browser: Any, host: Host) -> None:
    host.create_topic("backlog", 1)
    host.produce("backlog", {0: 100})
    for number in range(60):
        host.commit(f"batch-{number:02}", "backlog", {0: 100 - number})
    with Console(browser, host.url) as console:
        page, rows = console.page, console.rows("All groups")
        console.open("groups")
        expect(rows).to_have_count(50)
        page.keyboard.press("/")
        page.keyboard.type("batch-")
        expect(page.get_by_label("Pages")).to_contain_text("1–50 of 60 groups")
        console.link("Lag").click()
        expect(rows.first).to_contain_text("batch-59")
        page.keyboard.press("]")
        expect(page).to_have_url(re.compile(r"#/groups\?search=batch-&sort=lag&page=2$"))
        page.reload()
        expect(rows).to_contain_text([f"batch-{number:02}" for number in range(9, -1, -1)])
        expect(page.get_by_label("Search groups")).to_have_value("batch-")
        page.go_back()
        expect(rows).to_have_count(50)
        console.open("groups?page=99")
        expect(page.locator("main")).to_contain_text("There is no page 99")
        expect(page.get_by_label("Search groups")).to_have_value("")
        console.open("groups?type=share&page=x&sort=y")
        expect(page.locator("main")).to_contain_text("No groups match")


def a_large_group_is_paged(browser: Any, host: Host) -> None:
    host.create_topic("wide", 60)
    join_streams_group(host, "crowd", "member-00", "0", "wide")
    with Console(browser, host.url) as console:
        cells = console.panel("Assignment").locator(".cell")
        console.open("groups/crowd")
        expect(cells).to_have_count(40)
        expect(console.panel("Assignment")).to_contain_text("20 more are not shown")
        console.rows("Assignment").get_by_role("button").click()
        expect(cells).to_have_count(60)
        for number in range(1, 55):
            join_streams_group(host, "crowd", f"member-{number:02}", "0", "wide")
        console.link("Next").click()
        expect(console.rows("Assignment")).to_contain_text([f"member-{number}" for number in range(50, 55)])
        console.page.get_by_label("Search members").fill("member-07")
        expect(console.rows("Assignment")).to_have_count(1)


def updates_keep_the_users_place(browser: Any, host: Host) -> None:
    host.commit("readers", "orders", dict.fromkeys(range(4), 0))
    members = {name: host.consumer("readers", ["orders"], config={"client.id": name}) for name in ("ant", "bee")}
    wait_for("two partitions each", lambda: [len(member.owned) for member in members.values()] == [2, 2])
    host.produce("orders", {min(members["ant"].owned)[1]: 10})
    with Console(browser, host.url) as console:
        page, rows = console.page, console.rows("Assignment")
        page.set_viewport_size({"width": 1280, "height": 400})
        console.open("groups/readers?sort=lag")
        expect(console.figure("Lag")).to_have_text("10 records")
        bee = page.get_by_role("button", name=re.compile("^bee "))
        bee.click()
        page.evaluate("getSelection().selectAllChildren(document.querySelector('h1')); scrollTo(0, 150)")
        # Each of the two rows overtakes the other once.
        for name, records, lag, order in [("bee", 20, 30, ["bee", "ant"]), ("ant", 20, 50, ["ant", "bee"])]:
            host.produce("orders", {min(members[name].owned)[1]: records})
            expect(console.figure("Lag")).to_have_text(f"{lag} records")
            expect(rows.get_by_role("button")).to_contain_text(order)
            expect(bee).to_be_focused()
            expect(bee).to_have_attribute("aria-expanded", "true")
            assert page.evaluate("[String(getSelection()), scrollY]") == ["readers", 150]
        expect(page.get_by_label(re.compile(r"Lag went from [\d.]+ m?s to [\d.]+ m?s; at most"))).to_be_visible()


def a_stuck_rebalance_names_who_holds_what(browser: Any, host: Host) -> None:
    slow = host.consumer("stuck", ["orders"], config={"client.id": "slow"})
    wait_for("the first assignment", lambda: len(slow.owned) == 4)
    slow.may_revoke.clear()
    new = host.consumer("stuck", ["orders"], config={"client.id": "new"})
    with Console(browser, host.url) as console:
        console.open("groups/stuck")
        blockers = console.rows("What holds the rebalance back")
        expect(blockers.locator("td")).to_contain_text(["slow", "Give up what it holds", "orders [", "new"])
        held = blockers.locator("td").nth(2).inner_text()
        expect(console.rows("Assignment", "slow").locator(".cell.losing")).to_have_count(2)
        expect(console.rows("Assignment", "new").locator(".cell.gaining")).to_have_count(2)
        expect(console.panel("Latest rebalances")).to_contain_text("in progress")
        slow.may_revoke.set()
        expect(blockers).to_have_count(0)
        wait_for("the handover", lambda: new.owned)
        assert held == f"orders [{', '.join(str(partition) for _, partition in sorted(new.owned))}]"


def polling_rests_and_never_overlaps(browser: Any, host: Host) -> None:
    with Console(browser, host.url, failures="503") as console:
        page, freshness = console.page, console.page.locator(".freshness")

        def assert_no_requests() -> None:
            page.wait_for_timeout(200)
            before = console.calls("/api/")
            page.wait_for_timeout(TWO_POLLS_MS)
            assert console.calls("/api/") == before

        def set_hidden(value: bool) -> None:
            # Headless Chromium hides no tab by itself.
            page.evaluate(
                """(value) => {
                Object.defineProperty(document, "hidden", { value, configurable: true });
                document.dispatchEvent(new Event("visibilitychange"));
            }""",
                value,
            )

        console.open("groups/readers/assignors")
        expect(page.locator("main")).to_contain_text("This host accepts no changes")
        expect(console.button("Apply range")).to_be_disabled()
        console.button("Dry run range").click()
        expect(console.rows("Assignors side by side", "range")).to_contain_text("2 each")
        set_hidden(True)
        assert_no_requests()
        with page.expect_request("**/groups/readers"):
            set_hidden(False)
        console.button("Pause updates").click()
        expect(freshness).to_have_text("Paused")
        assert_no_requests()
        assert console.calls("/dry-run") == 1

        held: list[Any] = []
        page.route("**/groups/readers", lambda route: held.append(route))
        console.button("Resume updates").click()
        expect(freshness).to_have_text("Waiting")
        page.wait_for_timeout(TWO_POLLS_MS)
        assert len(held) == 1
        held[0].fulfill(status=503, content_type="text/plain", body="the shard is loading\n")
        expect(freshness).to_have_text("Stale")
        expect(page.get_by_role("alert")).to_contain_text("The shard is loading. This is from")
        expect(console.figure("Members")).to_have_text("2")
        console.check_view("stale")
        page.unroute_all()
        expect(page.get_by_role("alert")).to_have_count(0)


def the_keyboard_reaches_the_views(browser: Any, host: Host) -> None:
    with Console(browser, host.url) as console:
        page, press = console.page, console.page.keyboard.press
        heading = page.get_by_role("heading", level=1)
        console.open("hosts")
        expect(heading).to_have_text("Hosts and shards")
        press("Tab")
        expect(console.button("Skip to the content")).to_be_focused()
        press("Enter")
        expect(heading).to_be_focused()
        press("g")
        expect(heading).to_have_text("Groups")
        press("/")
        page.keyboard.type("readers")
        expect(console.rows("All groups")).to_have_count(1)
        press("Enter")
        press("Enter")
        expect(heading).to_have_text("readers")
        expect(heading).to_be_focused()
        expect(console.rows("Assignment")).to_have_count(2)
        for key in ("j", "j", "k", "Enter"):
            press(key)
        expect(console.rows("Assignment").first).to_contain_text("Member id")
        press("3")
        expect(console.panel("Rebalances")).to_be_visible()
        press("?")
        expect(page.get_by_role("dialog", name="Keyboard")).to_be_visible()
        console.check_view("keyboard")
        press("Escape")
        expect(page.get_by_role("dialog")).to_have_count(0)


def luminance(colour: str) -> float:
    """As WCAG defines it, of "rgb(R, G, B)"."""
    channels = [int(value) / 255 for value in re.findall(r"\d+", colour)]
    linear = [value / 12.92 if value <= 0.04045 else ((value + 0.055) / 1.055) ** 2.4 for value in channels]
    return 0.2126 * linear[0] + 0.7152 * linear[1] + 0.0722 * linear[2]


def both_themes_have_a_legible_lag_scale(browser: Any, host: Host) -> None:
    with Console(browser, host.url) as console:
        page = console.page

        def check(theme: str) -> None:
            expect(page.locator("html")).to_have_attribute("data-theme", theme)
            steps = page.evaluate("""() => [0, 1, 2, 3, 4, 5].map((step) => {
                const cell = document.body.appendChild(document.createElement("li"));
                cell.className = `cell lag-${step}`;
                const { backgroundColor, color } = getComputedStyle(cell);
                cell.remove();
                return [backgroundColor, color];
            })""")
            fills = [luminance(fill) for fill, _ in steps]
            assert fills == sorted(set(fills), reverse=theme == "light"), f"{theme}: lightness does not order {steps}"
            for step in steps:
                darker, lighter = sorted(map(luminance, step))
                assert (lighter + 0.05) / (darker + 0.05) >= 4.5, f"{theme}: too little contrast in {step}"

        console.open("groups")
        check("light")
        page.emulate_media(color_scheme="dark")
        check("dark")
        console.button("Light theme").click()
        page.reload()
        check("light")


def it_works_below_a_proxys_prefix(browser: Any) -> None:
    with Host(token=TOKEN) as host:

        class Proxy(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                upstream = http.client.HTTPConnection(host.admin)
                headers = {name: value for name, value in self.headers.items() if name != "Host"}
                upstream.request(self.command, self.path.removeprefix("/tools/muster"), headers=headers)
                response = upstream.getresponse()
                self.send_response_only(response.status)
                for name, value in response.getheaders():
                    self.send_header(name, value)
                self.send_header("Connection", "close")
                self.end_headers()
                self.wfile.write(response.read())
                upstream.close()

            do_POST = do_GET

        host.create_topic("orders", 2)
        member = host.consumer("readers", ["orders"])
        wait_for("the assignment", lambda: member.owned)
        with web_server(Proxy) as origin, Console(browser, origin + "/tools/muster", failures="401") as console:
            console.page.goto(console.base + "/")
            console.sign_in()
            console.link("readers").click()
            console.link("Assignors").click()
            console.button("Apply range").click()
            console.button("Apply").click()
            expect(console.figure("Assignor")).to_have_text("range")
        assert host.get(group_path("readers"))["assignor"]["name"] == "range"


def a_stopped_host_is_reported_until_it_returns(browser: Any) -> None:
    host = Host()
    with Console(browser, host.url, failures="ERR_|503") as console:
        page = console.page
        with host:
            console.open("hosts")
            expect(console.figure("Hosts up")).to_have_text("1 of 1")
        expect(page.locator(".freshness")).to_have_text("Offline")
        expect(page.locator(".host-notice")).to_contain_text("The host cannot be reached. What you see is from")
        expect(console.figure("Hosts up")).to_be_visible()
        console.check_view("host-down")
        console.link("Groups").click()
        expect(console.panel("All groups")).to_contain_text("This could not be loaded")
        with Host({"admin.bind": host.admin}):
            expect(console.panel("All groups")).to_contain_text("There are no groups yet")
            expect(page.locator(".freshness")).to_have_text("Live")


def main() -> None:
    with chromium() as browser:
        with Host() as host:
            host.create_topic("orders", 4)
            # The later ones use the group `readers` of updates_keep_the_users_place.
            for test in (
                an_empty_host_says_so,
                every_id_has_a_working_link,
                a_link_holds_search_sort_and_page,
                a_large_group_is_paged,
                updates_keep_the_users_place,
                a_stuck_rebalance_names_who_holds_what,
                polling_rests_and_never_overlaps,
                the_keyboard_reaches_the_views,
                both_themes_have_a_legible_lag_scale,
            ):
                print(test.__name__, flush=True)
                test(browser, host)
        it_works_below_a_proxys_prefix(browser)
        a_stopped_host_is_reported_until_it_returns(browser)


if __name__ == "__main__":
    main()
