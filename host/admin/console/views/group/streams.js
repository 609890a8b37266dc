// A streams group's status, topology, standby tasks and warm-up progress.
import { duration, number } from "../../format.js";
import { html } from "../../libraries.js";
import { watch } from "../../live.js";
import { badge, empty, loaded, name, notice, opener, panel } from "../../parts/basics.js";
import { lagFigure, lagLegend } from "../../parts/lag.js";
import { paged, searchBox, table } from "../../parts/table.js";
import { memberLink, membersPerPage } from "./context.js";
import { restoredPercent } from "./member_map.js";
import { outputTopics, topologyGraph } from "./topology_graph.js";

/** @import {MemberList, Placement, Subtopology, Topology} from "../../types.js" */
/** @import {Context} from "./context.js" */

const mostRows = 500;

/** @param {number} total @param {number} listed */
const overflow = (total, listed = mostRows) =>
  total > listed && html`<div class="pager">This lists ${number(listed)} of ${number(total)}.</div>`;

/** @param {Context} context */
function waitingPanel({ report }) {
  const { waiting_instances: rows = [], waiting_instance_count: total = 0, switching_to: next } = report;
  const note = next ? `The group is switching to topology ${next}.`
    : `The group runs topology ${report.topology_fingerprint} until another one has more instances.`;
  return rows.length > 0 && panel({ title: "Instances that wait with another topology", note }, html`
    ${table(rows, { key: (row) => row.fingerprint + row.process_id }, [
      { title: "Topology", cell: (row) => name(row.fingerprint) },
      { title: "Client", cell: (row) => name(row.client_id) },
      { title: "Waited", kind: "number", cell: (row) => duration(row.waited_ms) },
      { title: "Silent for", kind: "number", cell: (row) => duration(row.silent_ms) },
    ])}
    ${overflow(total, rows.length)}`);
}

/** @param {Context} context */
function warmupPanel(context) {
  const { warmups: rows = [], warmup_count: total = 0 } = context.report;
  for (const row of rows) context.memory.addName(row.member, row.client_id);
  /** @param {typeof rows[0]} row */
  const task = (row) => `${row.subtopology}_${row.partition}`;
  return rows.length > 0 && panel({ title: "Tasks that wait for their state" }, html`
    ${table(rows, { key: task }, [
      { title: "Task", cell: (row) => name(task(row)) },
      { title: "Moves to", cell: (row) => memberLink(context, row.member) },
      { title: "State", cell: ({ state }) => badge(state === "queued" ? "idle" : "busy", state) },
      { title: "Lag", kind: "number", cell: (row) => number(row.lag) },
      { title: "Waited", kind: "number", cell: (row) => duration(row.waited_ms) },
    ])}
    ${overflow(total, rows.length)}`);
}

/** @param {Context} context */
export const streamsStatus = (context) => html`
  ${context.report.status?.map(({ code, detail }) =>
    notice(code === "ASSIGNMENT_DELAYED" ? "busy" : "bad", html`<strong>${code}</strong> ${name(detail)}`))}
  ${waitingPanel(context)}
  ${warmupPanel(context)}`;

/** @param {string[]} names */
const lines = (names) => (names.length === 0 ? "–" : names.map((text) => html`<p>${name(text)}</p>`));

/** @param {Subtopology} subtopology */
const processorTable = ({ processors = [] }) => (processors.length === 0
  ? html`<p class="muted">No member has described its processors.</p>`
  : table(processors, { key: (node) => node.name }, [
    { title: "Processor", cell: (node) => name(node.name) },
    { title: "Topics", cell: (node) => lines(node.sink_topic == null ? node.source_topics : [node.sink_topic]) },
    { title: "Stores", cell: ({ stores }) => lines(stores) },
    { title: "Forwards to", cell: ({ successors }) => lines(successors) },
  ]));

/** @param {Topology} topology @param {string} group */
const topologyView = ({ subtopologies }, group) => (subtopologies.length === 0 ? empty("No topology yet") : html`
  ${topologyGraph(subtopologies, group)}
  ${table(subtopologies.slice(0, mostRows), { key: ({ id }) => id, details: processorTable }, [
    { title: "Sub-topology", cell: ({ id }) => opener(id, name(id)) },
    { title: "Tasks", kind: "number", cell: ({ tasks }) => number(tasks) },
    { title: "Lag", kind: "number", cell: lagFigure },
    { title: "Reads", cell: (one) => lines([...one.source_topics, ...one.repartition_source_topics]) },
    { title: "Writes", cell: (one) => lines([...one.repartition_sink_topics, ...outputTopics(one)]) },
    { title: "Changelogs", cell: (one) => lines(one.changelog_topics) },
  ])}
  ${overflow(subtopologies.length)}`);

/** @param {Placement} task */
function progress(task) {
  const percent = restoredPercent(task);
  return percent == null ? html`<span class="muted">not reported</span>`
    : html`<progress max="100" value=${percent} aria-label="Restored" /> ${percent}%`;
}

/** @param {Context} context @param {MemberList} list */
function copies(context, { members, matched }) {
  const rows = members.flatMap(({ id, placements }) =>
    placements.filter(({ role }) => role !== "active").map((task) => ({ id, task })));
  rows.sort((a, b) => Number(b.task.role === "warmup") - Number(a.task.role === "warmup"));
  if (rows.length === 0) {
    return empty(`${members.length < matched ? "These members have no" : "No"} standby or warm-up tasks`,
      html`The group config <code>streams.num.standby.replicas</code> sets the number of standbys.`);
  }
  /** @param {typeof rows[0]} row */
  const key = ({ id, task }) => JSON.stringify([id, task.name, task.partition, task.role]);
  return html`
    ${table(rows.slice(0, mostRows), { key }, [
      { title: "Task", cell: ({ task }) => name(`${task.name}_${task.partition}`) },
      { title: "Role", cell: ({ task: { role, state } }) => html`
        ${role === "warmup" ? badge("busy", "warm-up") : badge("idle", "standby")}
        <span class="muted">
          ${state === "gaining" ? " only in the target" : state === "losing" && " to be given up"}
        </span>` },
      { title: "Member", cell: ({ id }) => memberLink(context, id) },
      { title: "Restored", cell: ({ task }) => progress(task) },
      { title: "Records behind", kind: "number", cell: ({ task: { restored, restore_end: end } }) =>
        number(restored == null || end == null ? null : Math.max(0, end - restored)) },
    ])}
    ${overflow(rows.length)}`;
}

/** @param {Context} context */
export function streamsTab(context) {
  /** @type {import("../../live.js").Reading<Topology>} */
  const reading = watch(`${context.path}/topology`);
  const epoch = reading.data?.epoch;
  const tools = html`
    ${context.report.status?.length === 0 && badge("good", "No problems reported")}
    <span class="muted">${epoch != null && `topology epoch ${epoch}`} ${context.report.topology_fingerprint}</span>`;
  const options = { limit: membersPerPage, noun: "members", none: empty("The group has no members") };
  return html`
    ${streamsStatus(context)}
    ${panel({ title: "Topology", tools, note: lagLegend() },
      loaded(reading, (topology) => topologyView(topology, context.group.group)))}
    ${panel({ title: "Standby and warm-up tasks", tools: searchBox("Search members") },
      loaded(context.members, (list) => paged(list, options, () => copies(context, list))))}`;
}
