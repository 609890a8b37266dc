"""The console in headless Chromium. With MUSTER_SCREENSHOTS=FOLDER, the tests save a picture of each view there."""

# mypy: disable-error-code="import-not-found,import-untyped"
import os
import re
import shutil
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from playwright.sync_api import expect, sync_playwright
from support.host import CHECKOUT
from support.wait import TIMEOUT_S

TOKEN = "the-admin-token-of-this-test"
# Without these, Chromium contacts its makers' servers.
FLAGS = [
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
]
# It is far from UTC, and not by whole hours.
ZONE = "America/St_Johns"
WIDE = {"width": 1280, "height": 800}
NARROW = {"width": 390, "height": 800}


@contextmanager
def chromium() -> Iterator[Any]:
    path = shutil.which("chromium") or shutil.which("chromium-browser")
    if path is None:
        sys.exit(subprocess.call([CHECKOUT / "tests/skip.sh", "there is no chromium on PATH"]))
    expect.set_options(timeout=TIMEOUT_S * 1000)
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=path, args=FLAGS)
        try:
            yield browser
        finally:
            browser.close()


@contextmanager
def web_server(handler: type[BaseHTTPRequestHandler]) -> Iterator[str]:
    """Serves on a free loopback port, and yields the origin."""
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


class Console:
    """A tab with storage of its own. It must log no error, and must request nothing outside `base`.

    Chromium logs each request that fails. `failures` is a pattern for those that the test causes, such as "401".
    """

    def __init__(self, browser: Any, base: str, failures: str = "") -> None:
        self.base = base
        self.requests: list[Any] = []
        self._failures = failures
        self._errors: list[str] = []
        self.page = browser.new_page(viewport=WIDE, color_scheme="light", timezone_id=ZONE)
        self.page.set_default_timeout(TIMEOUT_S * 1000)
        self.page.on("request", lambda request: self.requests.append(request))
        self.page.on("pageerror", lambda error: self._errors.append(str(error)))
        self.page.on("console", lambda message: self._logged(message))

    def __enter__(self) -> Console:
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        if failure is not None:
            print(f"{self.page.url} shows:\n{self.page.inner_text('body')[:4000]}\nerrors: {self._errors}")
        self.page.close()
        if failure is None:
            assert not self._errors, self._errors
            for request in self.requests:
                assert request.url.startswith(self.base + "/") and TOKEN not in request.url, request.url

    def open(self, route: str) -> None:
        self.page.goto(f"{self.base}/console/#/{route}")

    def sign_in(self, token: str = TOKEN) -> None:
        self.page.get_by_label("Admin token").fill(token)
        self.page.keyboard.press("Enter")

    def link(self, name: str) -> Any:
        return self.page.get_by_role("link", name=name, exact=True)

    def button(self, name: str) -> Any:
        return self.page.get_by_role("button", name=name, exact=True)

    def panel(self, title: str) -> Any:
        return self.page.get_by_role("region", name=title, exact=True)

    def rows(self, panel: str, text: str = "") -> Any:
        """The rows of a panel's table that contain `text`. A row includes its details while it is open."""
        return self.panel(panel).locator("tbody:not(tbody tbody)").filter(has_text=text)

    def figure(self, label: str) -> Any:
        return self.page.locator(f'.tiles dt:text-is("{label}") + dd')

    def calls(self, part: str) -> int:
        """How many requests so far have had `part` in their URL."""
        return sum(part in request.url for request in self.requests)

    def check_view(self, name: str) -> None:
        """Waits until the view has loaded, and checks that it fits a wide and a narrow window."""
        expect(self.page.locator("[aria-busy=true]")).to_have_count(0)
        assert not re.search(r"\b(undefined|NaN|null)\b|\[object ", self.page.inner_text("body")), name
        for suffix, size, scheme in [("narrow", NARROW, "light"), ("dark", WIDE, "dark"), ("light", WIDE, "light")]:
            self.page.set_viewport_size(size)
            assert self.page.evaluate("document.documentElement.scrollWidth") <= size["width"], f"{name} is too wide"
            for dialog in self.page.get_by_role("dialog").all():
                assert dialog.evaluate("(one) => one.scrollWidth <= one.clientWidth"), f"{name}'s dialog is cut off"
            for box in (header.bounding_box() for header in self.page.locator('th:has(a:text-is("Lag"))').all()):
                assert box["x"] + box["width"] <= size["width"], f"the lag in {name} is off the screen"
            if folder := os.environ.get("MUSTER_SCREENSHOTS"):
                self.page.emulate_media(color_scheme=scheme)
                expect(self.page.locator("html")).to_have_attribute("data-theme", scheme)
                self.page.screenshot(path=Path(folder) / f"{name}-{suffix}.png", full_page=True, caret="initial")

    def _logged(self, message: Any) -> None:
        expected = self._failures and re.match(f"Failed to load resource: .*({self._failures})", message.text)
        if message.type in ("error", "warning") and not expected:
            self._errors.append(f"{message.text} at {message.location['url']}")
