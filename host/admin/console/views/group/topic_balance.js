// How a dry run spreads each topic or sub-topology over the members, worst first.
import { number } from "../../format.js";
import { html } from "../../libraries.js";
import { badge, name } from "../../parts/basics.js";
import { table } from "../../parts/table.js";

/** @import {Rebalance, TopicBalance} from "../../types.js" */

const mostRows = 10;

/** @param {TopicBalance["after"]} counts */
const range = ({ least, most }) => (least === most ? number(most) : `${number(least)} to ${number(most)}`);

/** @param {number | null} value */
const percent = (value) => (value == null ? "unknown" : `${value}%`);

/** @param {import("./context.js").Context} context @param {Rebalance} result */
export function topicTable({ unit }, { topics }) {
  if (!topics?.count) return null;
  const rows = topics.worst.slice(0, mostRows);
  const hasTasks = unit === "task";
  return html`
    <div class="topic-balance">${table(rows, { key: (topic) => topic.name }, [
      { title: hasTasks ? "Sub-topology" : "Topic",
        cell: (topic) => html`${name(topic.name)} ${topic.piled && badge("bad", "piled")}` },
      { title: hasTasks ? "Tasks" : "Partitions", kind: "number", cell: (topic) => number(topic.partitions) },
      { title: "Members", kind: "number", cell: (topic) => number(topic.subscribers) },
      { title: "Per member", cell: ({ before, after }) => `${range(after)} (before: ${range(before)})` },
      { title: "Busiest member's rate", cell: ({ busiest_rate_percent: { before, after } }) =>
        ((before ?? after) == null ? "unknown" : `${percent(after)} (before: ${percent(before)})`) },
    ])}</div>
    ${rows.length < topics.count &&
      html`<p class="muted">These are the worst ${number(rows.length)} of ${number(topics.count)}.</p>`}`;
}
