"""The consoles of two hosts, while the one that owns a group is killed."""

from contextlib import ExitStack

from browser import Console, chromium
from playwright.sync_api import expect
from support.wait import wait_for
from system.admin.admin_host import Host
from system.admin.metrics.metered_hosts import FEW_SHARDS, start_deployment


def main() -> None:
    with ExitStack() as stack:
        upstream = stack.enter_context(Host(FEW_SHARDS))
        upstream.create_topic("orders", 2)
        upstream.produce("orders", {0: 5})
        hosts = start_deployment(stack, upstream, 2)
        both = {"bootstrap.servers": ",".join(host.bootstrap for host in hosts), "log_level": 2}
        hosts[0].commit("readers", "orders", {0: 0, 1: 0})
        member = upstream.consumer("readers", ["orders"], config=both)
        stack.callback(member.close)
        wait_for("the member", lambda: len(member.owned) == 2)
        hosts.sort(key=lambda host: 'muster_group_lag{group="readers"' not in host.get("/metrics"))
        browser = stack.enter_context(chromium())
        lost, kept = (stack.enter_context(Console(browser, host.url, failures="503|ERR_")) for host in hosts)
        for console in lost, kept:
            console.open("groups/readers")
            expect(console.figure("Lag")).to_have_text("5 records")

        hosts[0].kill()
        upstream.produce("orders", {1: 2})
        expect(lost.page.get_by_role("alert")).to_contain_text("The host cannot be reached. What you see is from")
        expect(lost.figure("Lag")).to_have_text("5 records")
        expect(kept.figure("Lag")).to_have_text("7 records")
        expect(kept.figure("Members")).to_have_text("1")
        expect(kept.page.locator(".freshness")).to_have_text("Live")
        expect(kept.page.get_by_text("To steer groups here")).to_be_visible()
        kept.link("Hosts").click()
        expect(kept.figure("Hosts up")).to_contain_text("1 of")


if __name__ == "__main__":
    main()
