// The moves of a rebalance or a dry run, by the members that they go from and to.
import { count, number, sum } from "../../format.js";
import { html } from "../../libraries.js";
import { name } from "../../parts/basics.js";
import { table } from "../../parts/table.js";
import { groupBy, memberLink, partitionList, partitionsOf } from "./context.js";

const mostRows = 100;

/**
 * @param {import("./context.js").Context} context
 * @param {{moves: import("../../types.js").Move[], move_count: number | null}} rebalance
 */
export function moveTable(context, { moves, move_count: total }) {
  if (total == null) return html`<p class="muted">The moves are not known.</p>`;
  if (total === 0) return html`<p class="muted">No ${context.unit} moves.</p>`;
  const rows = groupBy(moves, ({ from, to, reason }) => JSON.stringify([from, to, reason])).slice(0, mostRows);
  const listed = sum(rows.map(([, some]) => some.length));
  /** @param {string | null} id */
  const owner = (id) => (id == null ? html`<span class="muted">no owner</span>` : memberLink(context, id));
  return html`
    ${rows.length > 0 && table(rows, { key: ([key]) => key }, [
      { title: "From", cell: ([, [{ from }]]) => owner(from) },
      { title: "To", cell: ([, [{ to }]]) => owner(to) },
      { title: "Moved", cell: ([, some]) => html`
        ${partitionList(context, partitionsOf(some, (move) => move.topic ?? move.subtopology ?? ""))}
        ${some[0].reason && html`<p class="muted">${name(some[0].reason)}</p>`}` },
    ])}
    ${listed < total && html`<p class="muted">This lists ${number(listed)} of ${count(total, "move")}.</p>`}`;
}
