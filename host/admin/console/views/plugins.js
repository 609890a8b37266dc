// The responding host's plugins and their health.
import { count, number, sentence, sum, time } from "../format.js";
import { html } from "../libraries.js";
import { watch } from "../live.js";
import { badge, commas, empty, facts, heading, loaded, name, notice, opener, panel, tiles } from "../parts/basics.js";
import { pagedHere, searchBox, table } from "../parts/table.js";
import { link, parameter } from "../route.js";

/** @import {Plugin} from "../types.js" */

/** @param {Plugin} plugin */
const needsAttention = ({ state, problem }) => Boolean(problem) || state === "refused";

/** @param {Plugin} plugin */
const rowKey = (plugin) => JSON.stringify([plugin.name, plugin.id, plugin.state]);

/** @param {Plugin} plugin */
function health(plugin) {
  const isLoaded = plugin.state === "loaded";
  const why = plugin.problem ?? plugin.why;
  const tone = needsAttention(plugin) ? "bad" : isLoaded ? "good" : "idle";
  return html`${badge(tone, isLoaded && plugin.problem ? "failing" : plugin.state)}
    ${why && html`<p class="muted">${sentence(why)}</p>`}`;
}

/** How the groups of all hosts use a plugin's assignors. @param {Plugin} plugin */
const uses = (plugin) => plugin.assignors?.map(({ name: assignor, type, groups, failing, fallbacks, shadow }) => html`
  <div key=${`${type} ${assignor}`}>
    ${groups > 0 && html`<p>${name(assignor)}: ${count(groups, `${type} group`)}${failing > 0 && html`,
      ${" "}<a href=${link("groups", { assignor: "failing" })}>${number(failing)} failing</a>,
      ${" "}${number(fallbacks)} on a fallback`}</p>`}
    ${shadow.groups > 0 && html`<p>${name(assignor)}:
      ${" "}<a href=${link("groups", { assignor: "shadow" })}>shadow of ${count(shadow.groups, `${type} group`)}</a>
      ${shadow.failing > 0 && `, ${number(shadow.failing)} failing`}
      ${shadow.results > 0 && `, ${count(shadow.moves, "move")}, ${number(shadow.unassigned)} unassigned`}
      ${shadow.standbys_missing > 0 && `, ${count(shadow.standbys_missing, "standby")} missing`}</p>`}
  </div>`);

/** @param {Plugin} plugin */
const details = (plugin) => facts([
  ["Id", name(plugin.id)],
  ["File", plugin.file && name(plugin.file)],
  ["Licence", plugin.license],
  ["Optional", plugin.optional ? "yes" : "no"],
  ["Last fault", plugin.last_fault && `${time(plugin.last_fault.at_ms)}: ${plugin.last_fault.why}`],
]);

/** @param {Plugin[]} plugins */
function pluginTable(plugins) {
  const search = parameter("search").toLowerCase();
  const found = plugins.filter((one) => [one.name, one.id, ...one.exports].join("\n").toLowerCase().includes(search));
  found.sort((a, b) => Number(needsAttention(b)) - Number(needsAttention(a)));
  const none = empty(search ? "No plugins match" : "This host has no plugins");
  return pagedHere(found, { limit: 100, noun: "plugins", none }, (rows) => table(rows, { key: rowKey, details }, [
    { title: "Plugin", cell: (plugin) => opener(rowKey(plugin), name(plugin.name)) },
    { title: "Health", cell: health },
    { title: "Groups", cell: uses },
    { title: "Faults", kind: "number", cell: ({ faults }) => number(faults) },
    { title: "Version", cell: ({ version }) => version },
    { title: "Runs in", cell: ({ isolation, state }) =>
      state === "loaded" && (isolation === "process" ? "child process" : "host") },
    { title: "Provides", kind: "muted", cell: ({ exports }) => commas(exports.map(name)) },
  ]));
}

export function pluginsView() {
  /** @type {import("../live.js").Reading<Plugin[]>} */
  const reading = watch("plugins");
  const plugins = reading.data;
  const incomplete = plugins?.find((one) => one.assignors_incomplete)?.assignors_incomplete;
  return html`
    ${heading("Plugins")}
    ${incomplete && notice("busy", html`<strong>Failing assignors may be missing.</strong> ${sentence(incomplete)}`)}
    ${plugins && tiles([
      ["Loaded", number(plugins.filter(({ state }) => state === "loaded").length), `of ${plugins.length}`],
      ["Need attention", number(plugins.filter(needsAttention).length)],
      ["Faults since the start", number(sum(plugins.map(({ faults }) => faults)))],
    ])}
    ${panel({ title: "Plugins of this host", tools: searchBox("Search plugins") }, loaded(reading, pluginTable))}`;
}
