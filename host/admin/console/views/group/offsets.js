// A group's offsets and lag by partition.
import { count, number, sentence } from "../../format.js";
import { html } from "../../libraries.js";
import { watch } from "../../live.js";
import { badge, commas, empty, loaded, name, panel } from "../../parts/basics.js";
import { lagFigure, lagLegend, lagTime } from "../../parts/lag.js";
import { listQuery, paged, searchBox, table } from "../../parts/table.js";
import { memberLink } from "./context.js";

const limit = 100;
const mostMembers = 5;

/** @param {string} reason @param {number} deleted */
const reasonText = (reason, deleted) => ({
  unassigned: "assigned to no member",
  restarts: "members restart",
  open_transaction: "waits for an open transaction",
  no_commit: "no commit yet",
  records_deleted: `${count(deleted, "record")} deleted unread`,
  nothing_to_read: "nothing to read",
  unwatched: "not watched",
})[reason] ?? reason;

/** @param {import("./context.js").Context} context @param {string | null} member */
function owners(context, member) {
  if (!member) return html`<span class="muted">no owner</span>`;
  // Only a share group gives a partition to several members. Elsewhere a comma is part of the id.
  const ids = context.group.type === "share" ? member.split(",") : [member];
  return html`${commas(ids.slice(0, mostMembers).map((id) => memberLink(context, id)))}
    ${ids.length > mostMembers && ` and ${number(ids.length - mostMembers)} more`}`;
}

/** @param {import("./context.js").Context} context */
export function offsetsTab(context) {
  /** @type {import("../../live.js").Reading<import("../../types.js").OffsetList>} */
  const reading = watch(`${context.path}/offsets`, listQuery(limit));
  const none = empty("No offsets", "The group has committed no offset, and no member has a partition.");
  return panel({ title: "Offsets", tools: searchBox("Search topics"), note: lagLegend() }, loaded(reading, (list) =>
    paged(list, { limit, noun: "partitions", none }, () =>
      table(list.offsets, { key: ({ topic, partition }) => `${partition} ${topic}` }, [
        { title: "Topic", sort: "", cell: ({ topic }) => name(topic) },
        { title: "Partition", kind: "number", cell: ({ partition }) => partition },
        { title: context.group.type === "share" ? "Start" : "Committed", kind: "number",
          cell: ({ committed }) => number(committed) },
        { title: "End", kind: "number wide-only", cell: ({ end }) => number(end) },
        { title: "Lag", kind: "number", sort: "lag", cell: lagFigure },
        { title: "Member", cell: ({ member, stuck_seconds: stuck, reasons, deleted }) => html`
          ${owners(context, member)} ${stuck != null && badge("bad", `stuck for ${lagTime(stuck)}`)}
          ${reasons.length > 0 && html`
            <small class="below">${reasons.map((reason) => reasonText(reason, deleted)).join("; ")}</small>`}` },
        { title: "Metadata", kind: "muted", cell: ({ metadata, error }) => html`
          ${metadata && html`<p class="clipped" title=${metadata}>${name(metadata)}</p>`}${error && sentence(error)}` },
      ]))));
}
