"""The console shows why a share group stands still."""

from contextlib import closing

from browser import Console, chromium
from playwright.sync_api import expect
from support.wait import wait_for
from system.admin.admin_host import Host
from system.admin.waiting_queue import KEY, WaitingQueue


def a_paused_queue_counts_what_waits(console: Console, host: Host) -> None:
    host.create_topic("mails", 1)
    for name, value in ("share.auto.offset.reset", "earliest"), ("share.release.backoff.mode", "fixed"):
        host.set_group_config("mailers", name, value)
    member = host.consumer("mailers", ["mails"], "share")
    host.produce("mails", {0: 1})
    wait_for("the first record", lambda: member.received)
    host.succeed("group", "pause", "mailers", "--wait")
    host.produce("mails", {0: 9})
    console.open("groups/mailers/delivery")
    expect(console.panel("Waiting records")).to_contain_text("9 records in all.")
    console.check_view("paused-queue")


def the_list_shows_what_was_given_up(console: Console, queue: WaitingQueue) -> None:
    console.open("groups")
    expect(console.rows("All groups", "workers").locator(".badge")).to_contain_text(["Stable", "3 given up"])
    console.check_view("given-up")
    queue.close()
    expect(console.rows("All groups", "workers").locator(".badge")).to_contain_text(["Empty", "3 given up"])
    expect(console.rows("All groups", "mailers")).not_to_contain_text("given up")


def main():
    with (
        Host() as host,
        closing(WaitingQueue(host)) as queue,
        chromium() as browser,
        Console(browser, host.url) as console,
    ):
        queue.block_key()
        queue.damage_batch()
        console.open("groups/workers")
        expect(console.page.get_by_role("alert")).to_contain_text(
            "1 partition cannot be read. Partition 2 of jobs: cannot decode"
        )
        console.link("Delivery").click()
        expect(console.rows("Waiting records").first).to_contain_text("Unreadable")
        expect(console.rows("Waiting records", "from offset").locator("td")).to_have_text(
            ["jobs", "0", "1", "2", "0", "3 from offset 1", ""]
        )
        assert KEY not in console.page.content()
        console.check_view("waiting-records")

        queue.steer("skip", "--topic", "jobs:0", "--offset", "1")
        queue.give_up(3)
        expect(console.page.get_by_role("alert").filter(has_text="given up")).to_contain_text(
            "3 records given up without a dead letter. 3 at the delivery limit, 0 rejected"
        )
        expect(console.rows("Delivery", "last at offset")).to_contain_text("3, last at offset 2")

        queue.command("config", "--set", "errors.deadletterqueue.topic.name=dlq.jobs")
        queue.put(1, "key", "bad")
        queue.work_until("a letter to wait", lambda: queue.host.metric("muster_share_dead_letters_waiting"))
        expect(console.page.get_by_role("alert").filter(has_text="cannot be written")).to_contain_text(
            "1 dead letter cannot be written yet. Dead-letter topic dlq.jobs: it does not exist"
        )
        a_paused_queue_counts_what_waits(console, host)
        the_list_shows_what_was_given_up(console, queue)


if __name__ == "__main__":
    main()
