"""render.py URL ROUTE PANEL...: prints how long each view takes in a new tab of Chromium until its panel has a row."""
# mypy: disable-error-code="import-not-found"
import sys
import time

from browser.browser import Console, chromium


def main() -> None:
    url, *views = sys.argv[1:]
    with chromium() as browser:
        print("  a view in Chromium, in ms", flush=True)
        for route, panel in zip(views[::2], views[1::2], strict=True):
            with Console(browser, url) as console:
                started = time.monotonic()
                console.open(route)
                console.rows(panel).first.wait_for()
                print(f"  #/{route:<40}{(time.monotonic() - started) * 1000:8.0f}", flush=True)


if __name__ == "__main__":
    main()
