// A share group's deliveries: records in flight, renewals, redeliveries and dead letters.
import { number, sum } from "../../format.js";
import { html } from "../../libraries.js";
import { empty, name, notice, panel, tiles } from "../../parts/basics.js";
import { pagedHere, table } from "../../parts/table.js";

/** @import {ShareCounter, SharePartition} from "../../types.js" */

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

/** @param {number} value It is -1 until the first fetch. */
const offset = (value) => number(value < 0 ? null : value);

/** @param {SharePartition[]} rows */
const partitionTable = (rows) => table(rows, { key: ({ topic, partition }) => `${partition} ${topic}` }, [
  { title: "Topic", cell: ({ topic }) => name(topic) },
  { title: "Partition", kind: "number", cell: ({ partition }) => partition },
  { title: "Start", kind: "number", cell: (row) => offset(row.start_offset) },
  { title: "End", kind: "number", cell: (row) => offset(row.end_offset) },
  ...counters.map(([counter, title]) => (
    { title, kind: "number", cell: (/** @type {SharePartition} */ row) => number(row[counter]) })),
]);

/** @param {import("./context.js").Context} context */
export function shareTab({ report }) {
  const { share_partitions: partitions = [], share_partition_count: total = 0, dead_letter_topic: topic } = report;
  const none = empty("No partitions yet", "A partition appears here once it has been assigned to a member.");
  const note = html`
    <span>Counts start when the shard is loaded or the offset is reset. End is the end of the delivered records.</span>
    <span>${topic ? html`Dead letters go to ${name(topic)}.` : "The group has no dead-letter topic."}</span>`;
  return panel({ title: "Delivery", note }, html`
    ${partitions.length < total &&
      notice("busy", `These figures cover ${number(partitions.length)} of ${number(total)} partitions.`)}
    ${partitions.length > 0 &&
      tiles(counters.map(([counter, title]) => [title, number(sum(partitions.map((row) => row[counter])))]))}
    ${pagedHere(partitions, { limit: 100, noun: "partitions", none }, partitionTable)}`);
}
