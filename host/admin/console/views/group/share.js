// A share group's deliveries: what its records wait for, records in flight, renewals, redeliveries and dead letters.
import { count, number, sentence, sum } from "../../format.js";
import { html } from "../../libraries.js";
import { badge, empty, name, notice, panel, tiles } from "../../parts/basics.js";
import { pagedHere, table } from "../../parts/table.js";

/** @import {Report, ShareCounter, SharePartition} from "../../types.js" */
/** @import {Context} from "./context.js" */

/** @type {[ShareCounter, string][]} */
const counters = [
  ["in_flight", "In flight"],
  ["accepted", "Accepted"],
  ["released", "Released"],
  ["rejected", "Rejected"],
  ["renewals", "Renewals"],
  ["lock_timeouts", "Lock timeouts"],
  ["redeliveries", "Redeliveries"],
  ["dead_letters", "Dead letters"],
];

/** @type {["delayed" | "blocked" | "deliverable", string][]} */
const waits = [["delayed", "Delayed"], ["blocked", "Blocked"], ["deliverable", "Deliverable"]];

const stops = new Map([
  ["window", "Window full"],
  ["span", "Span full"],
  ["cache", "Cache full"],
  ["members", "Waits for members that may still be working"],
]);

/** @param {SharePartition} row */
const key = ({ topic, partition }) => `${partition} ${topic}`;

/** @param {SharePartition} row */
const isUnreadable = ({ queue }) => queue?.stopped_by === "error";

/** @param {number} value It is -1 until the first fetch. */
const offset = (value) => number(value < 0 ? null : value);

/** @param {SharePartition[]} rows */
const partitionTable = (rows) => table(rows, { key }, [
  { title: "Topic", cell: ({ topic }) => name(topic) },
  { title: "Partition", kind: "number", cell: ({ partition }) => partition },
  { title: "Start", kind: "number", cell: (row) => offset(row.start_offset) },
  { title: "End", kind: "number", cell: (row) => offset(row.end_offset) },
  ...counters.map(([counter, title]) => (
    { title, kind: "number", cell: (/** @type {SharePartition} */ row) => number(row[counter]) })),
  { title: "Given up", kind: "number", cell: (row) =>
    (row.given_up ? `${number(row.given_up)}, last at offset ${row.last_given_up_offset}` : "0") },
]);

/** @param {SharePartition} row */
function queueNote(row) {
  const { queue } = row;
  if (!queue) return badge("idle", "No consumer reads it");
  if (isUnreadable(row)) return html`${badge("bad", "Unreadable")} ${sentence(queue.problem)}`;
  return queue.stopped_by && badge("busy", stops.get(queue.stopped_by) ?? queue.stopped_by);
}

/** @param {SharePartition[]} rows */
const queueTable = (rows) => table(rows, { key }, [
  { title: "Topic", cell: ({ topic }) => name(topic) },
  { title: "Partition", kind: "number", cell: ({ partition }) => partition },
  ...waits.map(([wait, title]) => (
    { title, kind: "number", cell: (/** @type {SharePartition} */ row) => number(row.queue?.[wait]) })),
  { title: "Longest key queue", kind: "number", cell: ({ queue }) =>
    (queue?.longest_key_queue ? `${number(queue.longest_key_queue)} from offset ${queue.longest_key_offset}` : "–") },
  { title: "Note", cell: queueNote },
]);

/** @param {Context} context */
function queuePanel({ report, members: { data: list } }) {
  const { share_partitions: partitions = [], ordering, release_backoff: backoff } = report;
  if (partitions.length === 0 || !(ordering || backoff)) return null;
  const note = html`
    <span>Delayed records wait for a retry, blocked ones for their key, and deliverable ones for a consumer.</span>
    <span>Ordering: ${ordering ?? "none"}. Retry delay: ${backoff ?? "off"}.</span>`;
  const tools = list?.lag != null &&
    `${count(list.lag, "record")} in all. The table has only those that were read ahead for a consumer.`;
  return panel({ title: "Waiting records", tools, note },
    pagedHere(partitions, { limit: 100, noun: "partitions", none: null }, queueTable));
}

/** @param {Context} context */
export function unreadableNotice({ report }) {
  const rows = report.share_partitions?.filter(isUnreadable) ?? [];
  const [first] = rows;
  return first && notice("bad", html`<strong>${count(rows.length, "partition")} cannot be read.</strong>
    ${" "}Partition ${first.partition} of ${name(first.topic)}: ${first.queue?.problem}.`);
}

/** @param {Context} context */
export function waitingLettersNotice({ report: { waiting_dead_letters: letters } }) {
  return letters && notice("bad", html`<strong>${count(letters.count, "dead letter")} cannot be written yet.</strong>
    ${" "}${sentence(letters.problem)}`);
}

/** @param {Context} context */
export const upstreamNotice = ({ report: { upstream_problem: problem } }) => problem && notice("bad", problem);

/** @param {Context} context */
export function givenUpNotice({ report: { given_up: lost } }) {
  return lost && notice("bad", html`
    <strong>${count(sum(Object.values(lost)), "record")} given up without a dead letter.</strong>
    ${" "}${number(lost.delivery_limit)} at the delivery limit, ${number(lost.rejected)} rejected,
    ${" "}${number(lost.dead_letter_failed)} whose dead letters failed,
    ${" "}${number(lost.deleted)} deleted from the topic.`);
}

/** @param {Report} report */
function deliveryPanel(report) {
  const { share_partitions: partitions = [], share_partition_count: total = 0, dead_letter_topic: topic } = report;
  const none = empty("No partitions yet", "A partition appears here once it has been assigned to a member.");
  const note = html`
    <span>Counts start when the shard is loaded or the offset is reset.
      End follows the delivered or waiting records.</span>
    <span>${topic ? html`Dead letters go to ${name(topic)}.` : "The group has no dead-letter topic."}</span>`;
  return panel({ title: "Delivery", note }, html`
    ${partitions.length < total &&
      notice("busy", `These figures cover ${number(partitions.length)} of ${number(total)} partitions.`)}
    ${partitions.length > 0 &&
      tiles(counters.map(([counter, title]) => [title, number(sum(partitions.map((row) => row[counter])))]))}
    ${pagedHere(partitions, { limit: 100, noun: "partitions", none }, partitionTable)}`);
}

/** @param {Context} context */
export const shareTab = (context) => [queuePanel(context), deliveryPanel(context.report)];
