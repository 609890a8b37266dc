// The page's frame, and the drawing of the view that the URL names.
import { hasToken, needsToken, setToken } from "./api.js";
import { sentence, time, timeZone } from "./format.js";
import { keyboardHelp, onKey, showHelp } from "./keyboard.js";
import { html, render } from "./libraries.js";
import { dropUnwatched, isPaused, isSlow, readings, togglePause, watch } from "./live.js";
import { badge, button, empty, heading, notice } from "./parts/basics.js";
import { link, route } from "./route.js";
import { closeRows, onRedraw, redraw, stored } from "./state.js";
import { groupView, leaveGroup } from "./views/group/group.js";
import { groupsView } from "./views/groups.js";
import { hostsView } from "./views/hosts.js";
import { pluginsView } from "./views/plugins.js";
import { tokenView } from "./views/token.js";

/** @import {Content} from "./libraries.js" */
/** @typedef {import("./live.js").Reading<import("./types.js").Status>} StatusReading */

const root = /** @type {HTMLElement} */ (document.getElementById("console"));
const theme = stored("localStorage", "muster.theme");
const prefersDark = matchMedia("(prefers-color-scheme: dark)");
const isDark = () => (theme.get() ? theme.get() === "dark" : prefersDark.matches);

function switchTheme() {
  const dark = !isDark();
  // Choosing the system's theme means following the system again.
  theme.set(dark === prefersDark.matches ? "" : dark ? "dark" : "light");
  redraw();
}

/** @param {StatusReading} status */
function currentView(status) {
  const { section, key } = route();
  if (section !== "groups" || !key) leaveGroup();
  if (section === "groups") return key ? groupView(key, status) : groupsView();
  if (section === "plugins") return pluginsView();
  if (section === "hosts") return hostsView(status);
  return [heading("Not found"), empty("The console has no such view", html`<a href="#/groups">Go to the groups</a>`)];
}

function freshness() {
  if (readings().some(({ error }) => error?.status === 0)) return badge("bad", "Offline");
  if (readings().some(({ error, data }) => error && data != null)) return badge("bad", "Stale");
  if (isPaused()) return badge("idle", "Paused");
  return isSlow() ? badge("busy", "Waiting") : badge("good", "Live");
}

/** @param {StatusReading} status */
function hostNotice(status) {
  const lost = readings().find(({ error, data }) => error?.status === 0 && data != null);
  if (lost) {
    const retry = isPaused() ? "" : " The console keeps trying.";
    return notice("bad", `${lost.error?.message} What you see is from ${time(lost.at)}.${retry}`);
  }
  const oldest = Math.min(...readings().filter(({ data }) => data != null).map(({ at }) => at));
  const problem = status.data?.problem;
  if (problem) return notice("bad", html`<strong>This host is not ready.</strong> ${sentence(problem)}`);
  return oldest < Infinity && (isPaused() || isSlow()) &&
    notice("idle", `${isPaused() ? "Updates are paused" : "The host is slow"}. This is from ${time(oldest)}.`);
}

/** @param {{tools?: Content, notices?: Content}} parts @param {Content} view */
function frame({ tools, notices }, view) {
  const { section, key } = route();
  return html`
    <button class="button skip" onClick=${focusHeading}>Skip to the content</button>
    <header class="top">
      <a class="brand" href="#/groups"><img src="icon.svg" alt="" width="22" height="22" />Muster</a>
      <nav aria-label="Views">${["Groups", "Plugins", "Hosts"].map((title) => html`
        <a href=${link(title.toLowerCase())} aria-current=${title.toLowerCase() === section && "page"}>${title}</a>`)}
      </nav>
      <div class="tools">
        <div class="tools">${tools}</div>
        ${button(isDark() ? "Light" : "Dark", switchTheme, { label: `${isDark() ? "Light" : "Dark"} theme` })}
        ${button("?", () => showHelp(true), { label: "Keyboard shortcuts" })}
      </div>
    </header>
    <main>
      <div class="host-notice">${notices}</div>
      <div class="stack" key=${needsToken() ? "token" : `${section}/${key}`}>${view}</div>
      <p class="muted"><small>Times are in ${timeZone}.</small></p>
    </main>
    ${keyboardHelp()}`;
}

function page() {
  if (needsToken()) return frame({}, tokenView());
  const status = watch("status");
  const view = currentView(status);
  const tools = html`
    <span role="status" class="freshness">${freshness()}</span>
    ${button(isPaused() ? "Resume updates" : "Pause updates", togglePause)}
    ${hasToken() && button("Sign out", () => setToken(""))}`;
  return frame({ tools, notices: hostNotice(status) }, view);
}

function focusHeading() {
  /** @type {HTMLElement | null} */ (root.querySelector("main input[type=password]") ?? root.querySelector("h1"))
    ?.focus({ preventScroll: true });
}

let drawn = { path: route().path, page: route().query.page, locked: false };

function draw() {
  const now = { path: route().path, page: route().query.page, locked: needsToken() };
  const focused = document.activeElement;
  if (now.path !== drawn.path) closeRows();
  document.documentElement.dataset.theme = isDark() ? "dark" : "light";
  try {
    render(page(), root);
  } catch (error) {
    // A plugin writes its own report, so a response can have a shape that no view expects.
    render(frame({}, empty("The console cannot show this view", String(error))), root);
    reportError(error);
  }
  dropUnwatched();
  document.title = [root.querySelector("h1")?.textContent, "Muster"].filter(Boolean).join(" · ");

  // An element loses the focus when its row moves.
  if (focused instanceof HTMLElement && focused.isConnected && document.activeElement === document.body) {
    focused.focus({ preventScroll: true });
  }
  if (now.path !== drawn.path || now.page !== drawn.page) scrollTo(0, 0);
  if (now.locked !== drawn.locked || (now.path !== drawn.path && !focused?.isConnected)) focusHeading();
  drawn = now;
}

onRedraw(draw);
addEventListener("hashchange", redraw);
addEventListener("keydown", onKey);
prefersDark.addEventListener("change", redraw);
redraw();
