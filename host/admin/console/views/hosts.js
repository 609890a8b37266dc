// The hosts of the deployment, and which of them owns each shard.
import { duration, number, sentence } from "../format.js";
import { html } from "../libraries.js";
import { watch } from "../live.js";
import { badge, commas, facts, heading, loaded, name, notice, opener, panel, tiles } from "../parts/basics.js";
import { table } from "../parts/table.js";

/** @import {Host, Hosts, Shard, Status} from "../types.js" */

/** @param {Host} host */
const hostName = (host) => name(host.address ?? "this host");

/** @param {Host} host */
const details = (host) => facts([
  ["Id", host.id],
  ["Hash of its assignors", host.assignors],
  ["Plugins", host.plugins.length > 0 && commas(host.plugins.map(({ id, version }) => name(`${id} ${version}`)))],
]);

/** @param {Hosts} deployment */
const hostTable = ({ hosts, differences }) => html`
  ${differences.length > 0 && notice("busy", html`The hosts differ in: ${commas(differences.map(name))}.`)}
  ${table(hosts, { key: ({ id }) => id, details }, [
    { title: "Host", cell: (host) => opener(host.id, hostName(host)) },
    { title: "State", cell: ({ state }) =>
      badge(state === "up" ? "good" : state === "leaving" ? "busy" : "bad", state) },
    { title: "Version", cell: ({ version, commit }) => (commit ? `${version}+${commit}` : version) },
    { title: "Shards", kind: "number", cell: ({ shards }) => number(shards) },
    { title: "Note", kind: "muted", cell: ({ problem, responded }) =>
      (problem ? sentence(problem) : responded && "Serves this page.") },
  ])}`;

/** @param {Shard} shard */
const shardCell = ({ shard, state, epoch }) => html`
  <li key=${shard} class="shard ${state === "active" ? "" : "inactive"}"
    title="Shard ${shard}: ${state}${epoch == null ? "" : `, epoch ${epoch}`}">
    ${shard}${state !== "active" && ` ${state}`}
  </li>`;

/** @param {Hosts} deployment */
function shardMap({ hosts, spaces }) {
  const rows = spaces.flatMap((space) => [...hosts, null].map((host) => (
    { space: space.name, host, shards: space.shards.filter(({ owner }) => owner === (host?.id ?? null)) })));
  const key = (/** @type {typeof rows[0]} */ { space, host }) => JSON.stringify([space, host?.id]);
  return table(rows.filter(({ shards }) => shards.length > 0), { key }, [
    { title: "Space", kind: "tight", cell: ({ space }) => space },
    { title: "Owner", kind: "tight", cell: ({ host }) => (host ? hostName(host) : badge("bad", "No owner")) },
    { title: "Shards", cell: ({ shards }) => html`<ul class="cells">${shards.map(shardCell)}</ul>` },
  ]);
}

/** @param {import("../live.js").Reading<Status>} status */
export function hostsView({ data: status }) {
  /** @type {import("../live.js").Reading<Hosts>} */
  const reading = watch("hosts");
  /** @param {Hosts} deployment */
  const show = (deployment) => {
    const { hosts } = deployment;
    const shards = deployment.spaces.flatMap((space) => space.shards);
    const note = "A shard is active unless it names another state.";
    return html`<div class="stack">
      ${tiles([
        ["Hosts up", number(hosts.filter(({ state }) => state === "up").length), `of ${hosts.length}`],
        ["Shards active", number(shards.filter(({ state }) => state === "active").length), `of ${shards.length}`],
        ["Mode", status?.mode ?? "–", deployment.name && name(deployment.name)],
        ["Uptime of this host", status ? duration(status.now_ms - status.started_ms) : "–"],
      ])}
      ${panel({ title: "Hosts" }, hostTable(deployment))}
      ${panel({ title: "Shards", note }, shardMap(deployment))}
    </div>`;
  };
  return [heading("Hosts and shards"), loaded(reading, show)];
}
