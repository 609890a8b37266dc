"""render.py URL ROUTE PANEL...: prints how long each view takes in Chromium until its panel has a row."""

# mypy: disable-error-code="import-not-found"
import sys

from system.admin.browser.browser import Console, chromium

# Playwright's own waiting polls only every 500 ms, so the page takes the time itself. Without a route to go to, the time
# counts from the start of the navigation.
TIMER = """([panel, route]) => new Promise(resolve => {
  const started = route ? performance.now() : 0;
  if (route) location.hash = `/${route}`;
  const has_row = section => section.querySelector("h2")?.textContent === panel && section.querySelector("tbody tr");
  const look = () => [...document.querySelectorAll("section")].some(has_row)
    ? setTimeout(() => resolve(performance.now() - started)) : requestAnimationFrame(look);
  look();
})"""


def main() -> None:
    url, *views = sys.argv[1:]
    with chromium() as browser:
        print(f"  {'a view in Chromium, in ms':<42}{'open console':>14}{'new tab':>10}", flush=True)
        for route, panel in zip(views[::2], views[1::2], strict=True):
            with Console(browser, url) as console:
                console.open("plugins")
                console.page.locator("tbody tr").first.wait_for()
                switch_ms = console.page.evaluate(TIMER, [panel, route])
            with Console(browser, url) as console:
                console.open(route)
                print(
                    f"  #/{route:<40}{switch_ms:14.0f}{console.page.evaluate(TIMER, [panel, None]):10.0f}", flush=True
                )


if __name__ == "__main__":
    main()
