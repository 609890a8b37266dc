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

/** @param {SharePartition[]} rows */
const partitionTable = (rows) => table(rows, { key: ({ topic, partition }) => `${partition} ${topic}` }, [
  { title: "Topic", cell: ({ topic }) => name(topic) },
  { title: "Partition", kind: "number", cell: ({ partition }) => partition },
  { title: "Start", kind: "number", cell: (row) => number(row.start_offset) },
  { title: "End", kind: "number", cell: (row) => number(row.end_offset) },
  ...counters.map(([counter, title]) => (
    { title, kind: "number", cell: (/** @type {SharePartition} */ row) => number(row[counter]) })),
]);

/** @param {import("./context.js").Context} context */
export function shareTab({ report }) {
  const { share_partitions: partitions = [], share_partition_count: total = 0, dead_letter_topic: topic } = report;
  const none = empty("No partition is loaded", "The host loads a partition when a member first fetches from it.");
  const note = html`
    <span>Counts start when the host loads the partition. Start and End bound the records that it tracks.</span>
    <span>${topic ? html`Dead letters go to ${name(topic)}.` : "The group has no dead-letter topic."}</span>`;
  return panel({ title: "Delivery", note }, html`
    ${partitions.length < total &&
      notice("busy", `These figures cover ${number(partitions.length)} of ${number(total)} partitions.`)}
    ${partitions.length > 0 &&
      tiles(counters.map(([counter, title]) => [title, number(sum(partitions.map((row) => row[counter])))]))}
    ${pagedHere(partitions, { limit: 100, noun: "partitions", none }, partitionTable)}`);
}
