// What the tabs of a group share, and what the console remembers of a group while its page is open.
import { ranges } from "../../format.js";
import { html } from "../../libraries.js";
import { commas, name } from "../../parts/basics.js";
import { link } from "../../route.js";

/** @import {Reading} from "../../live.js" */
/** @import {Group, MemberList, Report} from "../../types.js" */

/**
 * @typedef {object} Context
 * @property {string} path Of the group, both in the API and in the console.
 * @property {Group} group
 * @property {number} readAt When `group` was requested, by the browser's clock.
 * @property {Report} report
 * @property {Reading<MemberList>} members
 * @property {Memory} memory
 * @property {"partition" | "task"} unit What the group assigns.
 * @property {number} now By the host's clock.
 * @property {boolean | undefined} acceptsChanges Undefined until the host has said.
 */

/** The type whose assignors can run for a group. @param {Group} group */
export const assignorType = ({ type, protocol_type: protocol }) =>
  (type === "classic" && protocol === "consumer" ? protocol : type);

export const membersPerPage = 50;
const mostNames = 20_000;
const mostSamples = 1800;

export class Memory {
  /** Client or instance ids by member id. They outlast the members. @type {Map<string, string>} */
  names = new Map();
  /** @type {{at: number, lag: number | null}[]} */
  samples = [];
  /** By assignor. @type {Map<string, import("./dry_runs.js").Run>} */
  dryRuns = new Map();
  /** The reading of lag that the dry runs share. @type {number | undefined} */
  lagReadMs;
  /** @type {import("./apply.js").Change | null} */
  change = null;
  /** @type {import("./orders.js").Order | null} */
  order = null;
  /** The highest that the group has had. */
  epoch = 0;

  /** Drops the previews and outcomes, which nothing keeps true while the page is closed. */
  forgetResults() {
    this.dryRuns.clear();
    if (this.change?.step !== "sent") this.change = null;
    if (this.order?.step !== "sent") this.order = null;
  }

  /** @param {string} id @param {string} label */
  addName(id, label) {
    if (this.names.has(id) || label === "") return;
    if (this.names.size >= mostNames) this.names.delete(this.names.keys().next().value ?? "");
    this.names.set(id, label);
  }

  /** @param {MemberList} list */
  record({ members, read_ms: at, lag_seconds: lag }) {
    for (const { id, instance_id: instance, client_id: client } of members) {
      // Only this list has instance ids, so its names replace the others.
      this.names.delete(id);
      this.addName(id, instance ?? client);
    }
    if (at <= (this.samples.at(-1)?.at ?? 0)) return;
    this.samples = [...this.samples.slice(1 - mostSamples), { at, lag }];
  }
}

/** @param {string} id */
const shortId = (id) => [...id].slice(-5).join("");

/**
 * Returns the id of the one member that the page shows as `typed`, since the host does not know these short forms.
 * Any other text stays as it is, for the host to judge.
 * @param {Context} context
 * @param {string} typed
 */
export function memberMeant({ group, memory: { names } }, typed) {
  if (names.has(typed) || [...names.values()].includes(typed)) return typed;
  const meant = [...names].filter(([id, known]) => [shortId(id), `${known} ${shortId(id)}`].includes(typed.trim()));
  if (meant.length === 1) return meant[0][0];
  // The panel "Does it keep up?" tells namesakes apart as in "rdkafka@10.0.0.7#5c1e".
  return group.assessment?.members.find((one) => typed.includes("@") && one.name === typed.trim())?.id ?? typed;
}

/** Client ids need not be unique, so the end of the member id follows. @param {Memory} memory @param {string} id */
export function memberLabel({ names }, id) {
  const known = names.get(id);
  return html`<span title=${id}>${known == null ? name(id)
    : html`${name(known)} <bdi class="member-id">${shortId(id)}</bdi>`}</span>`;
}

/** @param {Context} context @param {string} id */
export const memberLink = ({ path, memory }, id) =>
  html`<a href=${link(path, { search: id })}>${memberLabel(memory, id)}</a>`;

/** @param {Context} context @param {string} source A topic or a sub-topology. */
export const sourceName = ({ unit }, source) => html`${unit === "task" && "sub-topology "}${name(source)}`;

/** @param {Context} context @param {Iterable<[string, number[]]>} partitions */
export const partitionList = (context, partitions) => commas([...partitions].map(([source, numbers]) =>
  html`${sourceName(context, source)} <span class="numbers">[${ranges(numbers)}]</span>`));

/**
 * Groups `items` in the order of their first appearance.
 * @template T
 * @param {T[]} items
 * @param {(item: T) => string} keyOf
 */
export function groupBy(items, keyOf) {
  /** @type {Map<string, T[]>} */
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.get(key)?.push(item)) groups.set(key, [item]);
  }
  return [...groups];
}

/**
 * @template {{partition: number}} T
 * @param {T[]} items
 * @param {(item: T) => string} sourceOf
 * @returns {[string, number[]][]}
 */
export const partitionsOf = (items, sourceOf) =>
  groupBy(items, sourceOf).map(([source, some]) => [source, some.map(({ partition }) => partition)]);
