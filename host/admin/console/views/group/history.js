// The timeline of a group's rebalances, with their causes and moves.
import { count, duration, number, sentence, time } from "../../format.js";
import { html } from "../../libraries.js";
import { watch } from "../../live.js";
import { badge, empty, loaded, name, opener, panel, some } from "../../parts/basics.js";
import { pagedHere, table } from "../../parts/table.js";
import { link } from "../../route.js";
import { memberLabel } from "./context.js";
import { moveTable } from "./moves.js";

/** @import {History, HistoryEntry} from "../../types.js" */
/** @import {Context} from "./context.js" */

const memberCauses = new Map([
  ["join", "joined"],
  ["leave", "left"],
  ["timeout", "timed out"],
  ["disconnect", "disconnected"],
  ["rejoin", "joined again"],
  ["member-change", "changed its subscription or metadata"],
  ["user-data", "changed its user data"],
  ["warmup", "caught up on a warm-up task"],
]);
const groupCauses = new Map([
  ["metadata", "Topics changed"],
  ["topology", "The group switched its topology"],
  ["config", "A config changed"],
  ["conversion", "The group returned to the classic protocol"],
  ["assignor-change", "The assignor changed"],
  ["fallback", "The assignor failed, and a fallback took over"],
  ["recovery", "The assignor recovered"],
  ["load", "The load shifted"],
  ["periodic", "A periodic run changed the target"],
  ["operator", "An operator asked for it"],
  ["other", "The cause is not known"],
]);

/** The detail "client ID" names a member that may have left long ago. @param {HistoryEntry} entry */
const clientOf = ({ member, detail }) => (member == null ? undefined : /^client (\S+)$/.exec(detail ?? "")?.[1]);

/** @param {HistoryEntry} entry */
const detailOf = (entry) => (clientOf(entry) ? null : entry.detail);

/**
 * The host names the members that came or went together only if the moves show them all.
 * @param {History} history @param {HistoryEntry} entry
 */
function unnamedChange({ rebalances }, entry) {
  const before = rebalances[rebalances.indexOf(entry) + 1]?.member_count;
  const named = 1 + entry.also_joined.length + entry.also_left.length;
  return before != null && Math.abs(entry.member_count - before) > named &&
    `; the group went from ${number(before)} to ${count(entry.member_count, "member")}`;
}

/** @param {Context} context @param {History} history @param {HistoryEntry} entry */
function cause({ memory }, history, entry) {
  memory.addName(entry.member ?? "", clientOf(entry) ?? "");
  const member = entry.member != null && memberLabel(memory, entry.member);
  const deed = memberCauses.get(entry.cause);
  /** @param {string[]} ids @param {string} verb */
  const others = (ids, verb) => ids.length > 0 && html`; ${some(ids, (id) => memberLabel(memory, id))} also ${verb}`;
  const together = [others(entry.also_joined, "joined"), others(entry.also_left, "left")];
  if (deed) return html`${member || "A member"} ${deed}${together}${unnamedChange(history, entry)}`;
  return html`${groupCauses.get(entry.cause) ?? entry.cause}${member && html` (${member})`}`;
}

/** @param {Context} context @param {History} history @param {HistoryEntry} entry */
function outcome({ group }, { rebalances: [newest] }, entry) {
  if (entry.settled_ms != null) {
    const ms = entry.settled_ms - entry.at_ms;
    return ms > 0 ? `settled in ${duration(ms)}` : "settled at once";
  }
  if (entry !== newest) return "superseded";
  return /^(stable|empty)$/i.test(group.state) ? "ended" : badge("busy", "in progress");
}

/** @param {HistoryEntry} entry */
const entryKey = ({ at_ms: at, type, epoch, cause: why }) => `${at} ${type} ${epoch} ${why}`;

/** @param {History} history */
const noRebalances = ({ since_ms: since, note }) => (note ? empty("No rebalances are known", sentence(note))
  : empty("No rebalances", `The host has recorded none since ${time(since)}.`));

/** @param {Context} context @returns {import("../../live.js").Reading<History>} */
const watchHistory = ({ path }) => watch(`${path}/history`);

/** @param {Context} context */
export function recentRebalances(context) {
  /** @param {History} history */
  const timeline = (history) => (history.rebalances.length === 0 ? noRebalances(history) : html`
    <ol class="timeline">${history.rebalances.slice(0, 5).map((entry) => html`
      <li key=${entryKey(entry)}>
        <div>${cause(context, history, entry)}</div>
        ${detailOf(entry) && html`<p class="clipped muted" title=${entry.detail}>${name(entry.detail ?? "")}</p>`}
        <small>
          ${time(entry.at_ms)}${entry.move_count != null && ` · ${count(entry.move_count, "move")}`}${" · "}
          ${outcome(context, history, entry)}
        </small>
      </li>`)}
    </ol>`);
  const tools = html`<a href=${link(`${context.path}/rebalances`)}>Show all</a>`;
  return panel({ title: "Latest rebalances", tools }, loaded(watchHistory(context), timeline));
}

/** @param {Context} context @param {History} history */
function historyTable(context, history) {
  const options = { key: entryKey, details: (/** @type {HistoryEntry} */ entry) => moveTable(context, entry) };
  return pagedHere(history.rebalances, { limit: 50, noun: "rebalances", none: noRebalances(history) }, (rows) =>
    table(rows, options, [
      { title: "Time", kind: "tight", cell: (entry) => opener(entryKey(entry), time(entry.at_ms)) },
      { title: "Epoch", kind: "number tight wide-only", cell: ({ epoch, type }) =>
        `${type === context.group.type ? "" : `${type} `}${number(epoch)}` },
      { title: "Cause", cell: (entry) => html`
        ${cause(context, history, entry)}
        ${detailOf(entry) && html`<p class="muted">${name(entry.detail ?? "")}</p>`}` },
      { title: "Members", kind: "number", cell: (entry) => number(entry.member_count) },
      { title: "Moves", kind: "number", cell: (entry) => number(entry.move_count) },
      { title: "Assignor", kind: "wide-only", cell: ({ assignor, build, elapsed_us: us }) => html`
        ${assignor ? name(build ?? assignor) : "–"}
        ${" "}<span class="muted">${us != null && duration(us / 1000)}</span>` },
      { title: "Outcome", kind: "tight", cell: (entry) => outcome(context, history, entry) },
    ]));
}

/** @param {History} history */
const actionTable = ({ actions }) => table(actions, { key: (one) => JSON.stringify(one) }, [
  { title: "Time", kind: "tight", cell: ({ at_ms: at }) => time(at) },
  { title: "Action", cell: ({ action, subject }) => html`${action} ${subject && name(subject)}` },
  { title: "From", cell: ({ from }) => (from == null ? "–" : name(from)) },
  { title: "To", cell: ({ to }) => (to == null ? "–" : name(to)) },
  { title: "By", cell: ({ by }) => (by == null ? "–" : name(by)) },
]);

/** @param {Context} context */
export function historyTab(context) {
  const reading = watchHistory(context);
  const { data } = reading;
  const note = data && `The host has recorded this group's shard since ${time(data.since_ms)}.` +
    (data.dropped > 0 ? ` It has dropped ${count(data.dropped, "older rebalance")}.` : "");
  return html`
    ${data && data.actions.length > 0 && panel({ title: "What operators did" }, actionTable(data))}
    ${panel({ title: "Rebalances", note }, loaded(reading, (history) => historyTable(context, history)))}`;
}
