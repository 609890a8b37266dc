"""The console says where a group's configs come from, and returns one to the file's value."""

import tempfile
from pathlib import Path

from browser import TOKEN, Console, chromium
from playwright.sync_api import expect
from system.admin.admin_host import Host
from system.faults.reload.deployments import table

NAME = "lag.stuck.timeout.ms"


def an_override_returns_to_the_file(console: Console, host: Host) -> None:
    host.create_topic("orders", 1)
    host.commit("readers", "orders", {0: 0})
    host.set_group_config("readers", NAME, "2000")
    console.open("groups/readers/configs")
    console.sign_in()
    expect(console.rows("Configs").first).to_contain_text(f"{NAME}2000group, overrides <b>.toml:3")
    console.check_view("configs-override")
    console.button(f"Edit {NAME}").click()
    console.page.get_by_label("Return to the file's value").check()
    console.button("Save").click()
    expect(console.rows("Configs").first).to_contain_text(f"{NAME}1000file <b>.toml:3")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as work:
        (file := Path(work, "<b>.toml")).write_text(table("read*", {NAME: 1000}))
        with (
            chromium() as browser,
            Host(token=TOKEN, arguments=[str(file)]) as started,
            Console(browser, started.url, failures="401") as tab,
        ):
            an_override_returns_to_the_file(tab, started)
